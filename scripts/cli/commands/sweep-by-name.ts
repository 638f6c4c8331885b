/** Turns `sweep raft,epaxos --over nodes=3,5` into a study, or into a file that exports it. */

import { relative, resolve } from "node:path";
import { UsageError } from "../../../lib/core/errors.ts";
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import { quoted } from "../../../lib/core/shell-word.ts";
import { readDesigns, systemsOf } from "../../../lib/scenario/designs.ts";
import { readAxes, type StatedModel, type SweepPlan, studyFileOf } from "../../../lib/scenario/sweep-plan.ts";
import { inParts, savePartsFile } from "../../../lib/study/backends/parts-folder.ts";
import { modelArgument, splitModel } from "./model-argument.ts";
import { protocolArgument } from "./protocol-argument.ts";

const WHERE = "sweep";

export interface NamedSweepFlags {
  readonly design?: readonly string[];
  readonly model?: readonly string[];
  readonly tolerance?: string;
  readonly over?: readonly string[];
  readonly set?: readonly string[];
  readonly fault?: readonly string[];
}

/**
 * Parses a sweep over a comma-separated list of systems or over designs, and loads any protocol files. With
 * designs, the list may be empty. Otherwise, it names the system of the designs that name none.
 */
export async function readSweep(
  list: string,
  { design = [], over = [], set = [], fault = [], ...flags }: NamedSweepFlags,
): Promise<SweepPlan> {
  const systems: string[] = [];
  for (const text of list === "" ? [] : list.split(",")) systems.push(await protocolArgument(text.trim()));
  const contenders = design.length === 0 ? { systems } : await designsOf(design, systems);
  const fixed = { ...contenders, settings: readSettings(WHERE, "--set", set), faults: fault };
  const labels = design.length === 0 ? systems : Object.keys((contenders as SweepPlan).designs ?? {});
  const models = await readModels(flags, labels);
  return {
    ...fixed,
    ...(models.length > 0 && { models }),
    axes: readAxes(WHERE, fixed, readSettings(WHERE, "--over", over)),
  };
}

/** Parses `--model` and `--tolerance`. `systems` are the names that `SYSTEM=MODEL` accepts. */
export async function readModels(
  { model: texts = [], tolerance }: NamedSweepFlags,
  systems: readonly string[],
): Promise<StatedModel[]> {
  if (tolerance !== undefined && texts.length === 0)
    throw new UsageError(`${WHERE}: --tolerance needs --model`);
  const rule = { dimension: "one", above: 0, max: 1, meaning: "tolerance" } as const;
  const options =
    tolerance === undefined
      ? {}
      : { tolerance: readParameter(WHERE, "--tolerance", tolerance, rule, true) as number };
  const stated = texts.map((text) => splitModel(text, systems));
  // Load the files now, so that only allowed ones reach the study.
  for (const { model } of stated) await modelArgument(model);
  return [...new Set(stated.map(({ model }) => model))].map((model) => {
    const system = stated.flatMap((one) => (one.model === model ? (one.system ?? systems) : []));
    return [model, system.length < systems.length ? { ...options, where: { system } } : options];
  });
}

async function designsOf(
  texts: readonly string[],
  listed: readonly string[],
): Promise<Pick<SweepPlan, "systems" | "designs">> {
  const given = Object.entries(await readDesigns(WHERE, texts, protocolArgument));
  const designs = Object.fromEntries(given.map(([label, own]) => [label, { system: listed[0], ...own }]));
  const systems = systemsOf(WHERE, designs);
  const unused = listed[1] ?? listed.find((name) => !systems.includes(name));
  if (unused !== undefined)
    throw new UsageError(
      `${WHERE}: with --design, write every system as a design, such as --design ${quoted(unused)}`,
    );
  return { systems, designs };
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
export const fileForParts = (folder: string, plan: SweepPlan): string =>
  savePartsFile(folder, "sweep.ts", scriptIn(inParts(folder, ""), plan));
