/** Turns `sweep raft,epaxos --over nodes=3,5` into a study, or into a file that exports it. */
import { dirname, relative, resolve } from "node:path";
import { readSettings } from "../../lib/core/settings/setting-texts.ts";
import { writeAtomic } from "../../lib/files/atomic-file.ts";
import { readAxes, type SweepPlan, studyFileOf } from "../../lib/scenario/sweep-plan.ts";
import { inParts } from "../../lib/study/backends/parts-folder.ts";
import { protocolArgument } from "./protocol-argument.ts";

const WHERE = "sweep";

export interface NamedSweepFlags {
  readonly over?: readonly string[];
  readonly set?: readonly string[];
  readonly fault?: readonly string[];
}

/** Parses a sweep over a comma-separated list of systems, and loads any that are protocol files. */
export async function readSweep(
  list: string,
  { over = [], set = [], fault = [] }: NamedSweepFlags,
): Promise<SweepPlan> {
  const systems: string[] = [];
  for (const text of list.split(",")) systems.push(await protocolArgument(text.trim()));
  const fixed = { systems, settings: readSettings(WHERE, "--set", set), faults: fault };
  return { ...fixed, axes: readAxes(WHERE, fixed, readSettings(WHERE, "--over", over)) };
}

/** Returns the sweep as a TypeScript module whose imports are relative to `folder`. */
export function scriptIn(folder: string, plan: SweepPlan, run: object = {}): string {
  const pathOf = (file: string): string => {
    const path = relative(resolve(folder), resolve(file)).replaceAll("\\", "/");
    return path.startsWith("../") ? path : `./${path}`;
  };
  return studyFileOf(plan, pathOf, run);
}

/**
 * Writes the sweep to a study file in the output folder, so that all parts can load it. Returns the file's
 * path.
 */
export async function fileForParts(folder: string, plan: SweepPlan): Promise<string> {
  const file = inParts(folder, "sweep.ts");
  await writeAtomic(file, scriptIn(dirname(file), plan));
  return file;
}
