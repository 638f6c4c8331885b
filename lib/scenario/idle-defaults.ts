/** Drops default settings that have no effect, such as the bandwidth of a single node that sends nothing. */
import { calibrationOf } from "../core/spec/calibration.ts";
import { IdleError, type IdlePart } from "../measure/planning/idle-machines.ts";
import type { SimulateInput } from "./input.ts";

/**
 * For each part of the simulated hardware, the settings that configure it. `without` is the value shown for
 * those settings if the part is removed because it has no effect.
 */
const SETTINGS: Readonly<Record<IdlePart, { readonly keys: readonly string[]; readonly without: string }>> = {
  egress: { keys: ["bandwidth", "egress"], without: "none" },
  ingress: { keys: ["bandwidth", "ingress"], without: "none" },
  disk: { keys: ["fsync"], without: "none" },
  payload: { keys: ["payload"], without: "0 B" },
};

/**
 * Returns the parts of the simulated hardware that the user left at their defaults. `stated` holds the
 * settings that the user specified.
 */
export const defaultParts = (stated: readonly object[]): IdlePart[] =>
  (Object.keys(SETTINGS) as IdlePart[]).filter(
    (part) => !SETTINGS[part].keys.some((key) => stated.some((one) => key in one)),
  );

/**
 * Runs a simulation. If some default hardware settings turn out to have no effect, removes those settings and
 * runs the simulation again.
 *
 * @throws IdleError if a setting that the user specified has no effect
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
      if (!(error instanceof IdleError) || isExplicit(given, error.part)) throw error;
      // Drop all such defaults at once, because each retry is a full simulation.
      for (const part of error.parts) if (!isExplicit(given, part)) input = without(input, part);
    }
  }
}

const isExplicit = ({ used, system }: SimulateInput, part: IdlePart): boolean =>
  used.some(
    ({ key, default: isDefault }) =>
      !isDefault && SETTINGS[part].keys.includes(key) && !calibrationOf(system).costs.includes(key),
  );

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
