/** `holds`, `crossover`, and `best`: each turns its flags into one call of a method of `Study`. */

import { AUTO } from "../../../lib/analyses/where-it-holds/axis.ts";
import type { SearchResult } from "../../../lib/analyses/where-it-holds/search-result.ts";
import { show, UsageError } from "../../../lib/core/errors.ts";
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import { metricNamed } from "../../../lib/measure/comparison/stated-model.ts";
import { isLoad } from "../../../lib/measure/metrics/metrics.ts";
import { gridFactors } from "../../../lib/measure/planning/points.ts";
import { readDesigns, splitDesign, systemsOf } from "../../../lib/scenario/designs.ts";
import { readAxes } from "../../../lib/scenario/sweep-plan.ts";
import { modelArgument, splitModel } from "./model-argument.ts";
import { checkOutputFile } from "./output-paths.ts";
import { protocolArgument } from "./protocol-argument.ts";
import { numberOf, runMethod } from "./questions.ts";
import type { ScenarioFlags } from "./shared-options.ts";
import { print, type Terminal } from "./terminal.ts";

interface SearchFlags extends ScenarioFlags {
  readonly over: readonly string[];
  readonly grid?: string;
  readonly out?: string;
}

export interface HoldsFlags extends SearchFlags {
  readonly model?: string;
  readonly tolerance?: string;
}

export interface CrossoverFlags extends SearchFlags {
  readonly model: readonly string[];
  readonly capacity?: true;
  readonly better?: string;
}

export interface BestFlags extends SearchFlags, Pick<HoldsFlags, "model" | "tolerance"> {
  readonly find: readonly string[];
  readonly better?: string;
}

function readOver(
  where: string,
  { over, set }: SearchFlags,
  example: string,
  flag = "--over",
): Readonly<Record<string, string>> {
  if (over.length === 0)
    throw new UsageError(`${where}: ${flag} is missing: the setting to search, such as ${example}`);
  const texts = over.map((text) => (text.includes("=") ? text : `${text}=${AUTO}`));
  const ranges = readSettings(where, flag, texts);
  const both = Object.keys(readSettings(where, "--set", set)).find((key) => Object.hasOwn(ranges, key));
  if (both !== undefined) throw new UsageError(`${where}: ${both} must be either set or searched, got both`);
  return ranges;
}

async function report(terminal: Terminal, flags: SearchFlags, result: SearchResult | null): Promise<number> {
  if (result === null) return 0;
  const file = flags.out === undefined ? [] : ["", await result.plot().save(flags.out)];
  return print(terminal, flags, result, () => [String(result), "", String(result.table()), ...file]);
}

export async function holds(terminal: Terminal, given: string, flags: HoldsFlags): Promise<number> {
  const name = await protocolArgument(given);
  const over = readOver("holds", flags, "rate or payload=1KiB:1MiB");
  checkOutputFile(flags.out);
  const options = {
    over,
    model: flags.model === undefined ? undefined : await modelArgument(flags.model),
    tolerance: numberOf("holds: --tolerance", flags.tolerance),
    grid: numberOf("holds: --grid", flags.grid),
  };
  return report(terminal, flags, await runMethod(terminal, name, flags, { method: "whereItHolds", options }));
}

export async function crossover(
  terminal: Terminal,
  given: readonly [string, string],
  flags: CrossoverFlags,
): Promise<number> {
  if (given[0] === given[1] || given.some((text) => splitDesign(text).system === undefined))
    throw new UsageError(
      `crossover: needs two different systems, such as raft chain, got ${show(given.join(" "))}`,
    );
  const designs = await readDesigns("crossover", given, protocolArgument);
  const systems = systemsOf("crossover", designs);
  const isPlain = given.every((text) => splitDesign(text).system === text);
  const names = isPlain ? systems : Object.keys(designs);
  const over = readOver("crossover", flags, "payload=1KiB:1MiB");
  checkOutputFile(flags.out);
  const models: Record<string, unknown> = {};
  // A model or an equation without a system's name applies to both systems.
  const isShared = (text: string): boolean => {
    if (splitModel(text, [...given, ...names]).system !== undefined) return false;
    const target = text.split(/[.=(]/)[0].trim();
    return !text.includes("=") || metricNamed(target) !== undefined || isLoad(target);
  };
  const [shared, another] = flags.model.filter(isShared);
  if (another !== undefined)
    throw new UsageError(
      `crossover: --model must give one model for both systems, got ${show([shared, another])}`,
    );
  const stated = flags.model.filter((text) => !isShared(text));
  for (const [system, text] of Object.entries(readSettings("crossover", "--model", stated)))
    models[names[given.indexOf(system)] ?? system] = await modelArgument(text);
  const options = {
    over,
    model: shared === undefined ? undefined : await modelArgument(shared),
    models: stated.length > 0 ? models : undefined,
    grid: numberOf("crossover: --grid", flags.grid),
    measure: flags.capacity && "capacity",
    better: flags.better,
  };
  return report(
    terminal,
    flags,
    await runMethod(terminal, isPlain ? { systems } : { systems, designs }, flags, {
      method: "crossover",
      options,
    }),
  );
}

export async function best(terminal: Terminal, given: string, flags: BestFlags): Promise<number> {
  const systems: string[] = [];
  for (const system of given.split(",")) systems.push(await protocolArgument(system));
  const subject = readOver("best", { ...flags, over: flags.find }, "relays or batchDelay=0ms:5ms", "--find");
  const fixed = { systems, settings: readSettings("best", "--set", flags.set), faults: flags.fault };
  const factors = gridFactors(readAxes("best", fixed, readSettings("best", "--over", flags.over)));
  checkOutputFile(flags.out);
  const options = {
    model: flags.model === undefined ? undefined : await modelArgument(flags.model),
    tolerance: numberOf("best: --tolerance", flags.tolerance),
    better: flags.better,
  };
  return report(
    terminal,
    flags,
    await runMethod(terminal, { systems }, flags, { method: "best", subject, options, factors }),
  );
}
