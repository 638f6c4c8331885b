/** Helpers that compare a model with simulations of random systems. */
import assert from "node:assert/strict";
import { exponential } from "../../../../lib/core/distributions.ts";
import { RandomStream } from "../../../../lib/core/random/random.ts";
import { cpu } from "../../../../lib/core/spec/machines.ts";
import type { SystemSpec, WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { us } from "../../../../lib/core/units.ts";
import { modelNamed } from "../../../../lib/models/index.ts";
import { study } from "../../../../lib/study/study.ts";

/** Picks one of its arguments uniformly at random. */
export type Choose = <T>(...of: T[]) => T;

/** Draws link bandwidths: unlimited, 1 Gbit/s for egress only, or 1 Gbit/s in both directions. */
export const drawPorts = (one: Choose): Partial<Record<"egress" | "bandwidth", number>> =>
  one({}, { egress: 1e9 }, { bandwidth: 1e9 });

/** Draws CPU costs: none, constant, or exponential for either receiving or sending. */
export const drawProcessor = (one: Choose, cores = 1): { readonly cpu?: SystemSpec["cpu"] } =>
  one(
    {},
    { cpu: cpu({ receive: us(10), send: us(10) }) },
    { cpu: cpu({ receive: exponential(50e-6), send: us(10) }) },
    { cpu: cpu({ receive: us(20), send: exponential(20e-6), cores }) },
  );

/** Draws a random system and its workload. */
export type Draw = (
  one: Choose,
  random: RandomStream,
) => { readonly system: SystemSpec; readonly load: WorkloadSpec };

/**
 * Asserts that a model predicts the mean commit latency of random systems within 5%, with a median error
 * below `half`.
 * @param name the model's name
 * @param busiest the model's utilization outputs. A system is skipped if any of them exceeds `limit`.
 */
export async function assertAgreesAtRandom(
  name: string,
  systems: number,
  limit: number,
  busiest: readonly string[],
  draw: Draw,
  half = 0.01,
): Promise<void> {
  const model = modelNamed(name);
  const random = new RandomStream(1, 2, 3, 4);
  const errors: number[] = [];
  for (let seed = 0; errors.length < systems; seed++) {
    random.restart(seed);
    const { system, load } = draw((...of) => of[random.integer(of.length)], random);
    const formula = model.evaluate(model.fromSystem?.(system, load) ?? {});
    if (!formula.stable || busiest.some((name) => formula.outputs[name] > limit)) continue;
    const result = await study({ title: `system ${seed}`, system, workload: load })
      .compareWith(model, { tolerance: 0.05, map: { commitLatency: "commitLatency" } })
      .run({ seed, precision: 0.02, maxRuns: 30, operations: 3000, progress: false });
    const [{ verdict, error }] = result.rows[0].comparisons;
    assert.equal(verdict, "agrees", `system ${seed}: error ${error}`);
    errors.push(Math.abs(Number(error)));
  }
  errors.sort((a, b) => a - b);
  assert.ok(errors[systems >> 1] < half, `median error ${errors[systems >> 1]}`);
}
