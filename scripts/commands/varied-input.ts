/** Systems of a command that simulates one protocol with several settings: what is shared, and what differs. */

import { UsageError } from "../../lib/core/errors.ts";
import { readSettings } from "../../lib/core/setting-texts.ts";
import type { SimulateInput } from "../../lib/scenario/input.ts";
import { readSystem } from "../../lib/scenario/systems.ts";

/** The shared settings with some of them replaced, as `key=value` texts. */
export function replaced(shared: readonly string[], changes: readonly string[]): string[] {
  const changed = Object.keys(readSettings("settings", "--set", changes));
  return [...shared.filter((text) => !changed.includes(text.split("=")[0].trim())), ...changes];
}

/** Settings that say how often to simulate: here the precision of the differences decides. */
const IDLE = ["runs", "replications", "warmUp", "horizon"] as const;

/** Reads the settings of one of the systems. */
export function readVaried(
  where: string,
  name: string,
  texts: readonly string[],
  faults: readonly string[] = [],
): SimulateInput {
  const input = readSystem(where, name, texts, faults);
  const given = readSettings(where, "--set", texts);
  const idle = IDLE.find((key) => Object.hasOwn(given, key));
  if (idle !== undefined)
    throw new UsageError(
      `${where}: ${idle} has no effect here; precision says how exact differences must be`,
    );
  if (input.decidesOnce) throw new UsageError(`${where}: ${name} decides once and has no steady state`);
  return input;
}

/** What the settings say of the run, as the library takes it. */
export const runOf = ({ seed, measure, precision, operations }: SimulateInput) => ({
  seed,
  ...(measure === null ? {} : { measure }),
  ...(precision === null ? {} : { precision }),
  ...(operations === null ? {} : { operations }),
});
