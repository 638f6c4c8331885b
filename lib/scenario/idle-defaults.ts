/** Defaults of the command line that change nothing in a system: a bandwidth where a single node sends nothing. */
import { IdleError, type IdlePart } from "../study/idle-machines.ts";
import type { SimulateInput } from "./input.ts";

/** The settings from which each part comes, and how they read without it. */
const SETTINGS: Readonly<Record<IdlePart, { readonly keys: readonly string[]; readonly without: string }>> = {
  egress: { keys: ["bandwidth", "egress"], without: "none" },
  ingress: { keys: ["bandwidth", "ingress"], without: "none" },
  disk: { keys: ["fsync"], without: "none" },
  payload: { keys: ["payload"], without: "0 B" },
};

/** Lists the parts of the machines that keep their defaults, given the names of the stated settings. */
export const defaultParts = (stated: readonly string[]): IdlePart[] =>
  (Object.keys(SETTINGS) as IdlePart[]).filter(
    (part) => !SETTINGS[part].keys.some((key) => stated.includes(key)),
  );

/**
 * Runs as asked. What proves to change nothing is refused if the user has set it; if it is a default, it is left out and the run starts again.
 */
export async function withoutIdleDefaults<Outcome>(
  given: SimulateInput,
  run: (input: SimulateInput) => Promise<Outcome>,
): Promise<{ readonly input: SimulateInput; readonly outcome: Outcome }> {
  let input = given;
  for (;;) {
    try {
      return { input, outcome: await run(input) };
    } catch (error) {
      if (!(error instanceof IdleError) || isStated(given, error.part)) throw error;
      // All at once: each attempt is a whole run.
      for (const part of error.parts) if (!isStated(given, part)) input = without(input, part);
    }
  }
}

const isStated = ({ used }: SimulateInput, part: IdlePart): boolean =>
  used.some(({ key, default: isDefault }) => !isDefault && SETTINGS[part].keys.includes(key));

function without(input: SimulateInput, part: IdlePart): SimulateInput {
  const { keys, without: text } = SETTINGS[part];
  const { system, workload } = input;
  const used = input.used.map((setting) => (keys.includes(setting.key) ? { ...setting, text } : setting));
  if (part === "payload")
    return {
      ...input,
      used,
      workload: { ...workload, payload: { distribution: "deterministic", value: 0 } },
    };
  if (part === "disk") return { ...input, used, system: { ...system, disk: null } };
  return { ...input, used, system: { ...system, network: { ...system.network, [part]: null } } };
}
