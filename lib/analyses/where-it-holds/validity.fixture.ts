/** Textbook models of a queue, whose boundaries and crossovers are known in closed form. */
import { defineModel } from "../../formula/model.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";

export const RUN = {
  seed: 1,
  workers: 1,
  progress: false,
  operations: 500,
  warmUp: { rule: "fixed", operations: 50 },
} as const;

/**
 * Defines a model of a station from an equation in the service time `S` and the utilization `rho`.
 * @param parts equations of latency components, by name
 */
export function formula(
  id: string,
  latency: string,
  stable = "rho < 1",
  parts: Readonly<Record<string, string>> = {},
): ComparableModel {
  const times = { commitLatency: latency, ...parts };
  return defineModel({
    id,
    title: id,
    cites: ["Kleinrock 1975"],
    assumes: ["Poisson arrivals"],
    inputs: {
      S: { tex: "S", dimension: "time", above: 0, meaning: "mean service time" },
      rho: { tex: "\\rho", dimension: "one", min: 0, meaning: "utilization" },
    },
    outputs: Object.fromEntries(
      Object.keys(times).map((name, i) => [
        name,
        { tex: `T_${i}`, dimension: "time", meaning: name } as const,
      ]),
    ),
    equations: Object.entries(times).map(([name, text]) => `${name} = ${text}`),
    stable: [stable],
    fromSystem({ settings }, { arrivals }) {
      const S = settings.serviceTime as number;
      return { S, rho: S * (arrivals as { rate: number }).rate };
    },
  }) as unknown as ComparableModel;
}

/** Against an M/G/1 queue, this model's relative error is exactly ρ(C² − 1)/2. */
export const MM1 = formula("mm1Latency", "S / (1 - rho)");
export const MD1_LATENCY = "S * (1 + rho / (2 * (1 - rho)))";
