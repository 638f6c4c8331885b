/** `protolab derive` finds the formulas of protocols, and `protolab place` searches placements with them. */

import { resolve } from "node:path";
import { checkModelFile, type Derivation } from "../../../lib/analyses/derive/derivation.ts";
import { formulaTable } from "../../../lib/analyses/derive/formula-table.ts";
import type { PerRequest } from "../../../lib/analyses/derive/per-request.ts";
import { show, UsageError } from "../../../lib/core/errors.ts";
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import { sharedRow } from "../../../lib/core/settings/shared-settings.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { protocolOf } from "../../../lib/scenario/systems.ts";
import { checkOutputFile } from "./output-paths.ts";
import { protocolArgument } from "./protocol-argument.ts";
import { numberOf, runMethod } from "./questions.ts";
import type { ScenarioFlags } from "./shared-options.ts";
import { print, type Terminal } from "./terminal.ts";

export interface DeriveFlags extends ScenarioFlags {
  readonly perRequest?: true;
  readonly out?: string;
  readonly verbose?: true;
  readonly diagram?: string;
  readonly table?: string;
}

function checkFiles({ out, diagram, table }: DeriveFlags, systems: readonly string[]): void {
  if (systems.length > 1 && (out ?? diagram) !== undefined)
    throw new UsageError(`derive: --out and --diagram need one protocol, got ${systems.join(", ")}`);
  if (out !== undefined) checkModelFile("derive: --out", out);
  if (out !== undefined && systems.some((system) => resolve(system) === resolve(out)))
    throw new UsageError(`derive: --out must not be the protocol's own file, got ${show(out)}`);
  if (table !== undefined && !/\.(tex|md|csv)$/i.test(table))
    throw new UsageError(`derive: --table must end with .tex, .md, or .csv, got ${show(table)}`);
  for (const file of [out, diagram, table]) checkOutputFile(file);
}

/** Leaves out the settings that only the other systems have. */
function flagsFor(name: string, names: readonly string[], flags: DeriveFlags): DeriveFlags {
  const has = (system: string, key: string): boolean => Object.hasOwn(protocolOf(system).parameters, key);
  const isOwn = (key: string): boolean =>
    has(name, key) || sharedRow(key) !== undefined || !names.some((other) => has(other, key));
  return {
    ...flags,
    set: flags.set.filter((text) => Object.keys(readSettings("derive", "--set", [text])).every(isOwn)),
  };
}

async function perRequest(terminal: Terminal, names: readonly string[], flags: DeriveFlags): Promise<number> {
  if ((flags.out ?? flags.diagram ?? (names.length > 1 ? flags.table : undefined)) !== undefined)
    throw new UsageError("derive: --per-request writes only the --table of one protocol");
  const results: PerRequest[] = [];
  for (const name of names) {
    const result = await runMethod(terminal, name, flagsFor(name, names, flags), {
      method: "perRequest",
      options: {},
    });
    if (result !== null) results.push(result);
  }
  if (results.length === 0) return 0;
  const files = flags.table === undefined ? [] : [await results[0].table().save(flags.table)];
  return print(terminal, flags, names.length === 1 ? results[0] : results, () => [
    [...results.map((one) => `${one.title}\n\n${one.table()}`), ...files].join("\n\n"),
  ]);
}

export async function derive(terminal: Terminal, given: string, flags: DeriveFlags): Promise<number> {
  const systems = given.split(",");
  checkFiles(flags, systems);
  const names: string[] = [];
  for (const system of systems) names.push(await protocolArgument(system));
  // Reject a setting that no system has before any of them is derived.
  if (names.length > 1) scenario(names, readSettings("derive", "--set", flags.set), flags.fault);
  if (flags.perRequest) return perRequest(terminal, names, flags);
  const results: Derivation[] = [];
  for (const name of names) {
    const result = await runMethod(terminal, name, flagsFor(name, names, flags), {
      method: "derive",
      options: {},
    });
    if (result !== null) results.push(result);
  }
  if (results.length === 0) return 0;
  const [first] = results;
  const table = formulaTable(results);
  const files = [
    ...(flags.out === undefined ? [] : [await first.save(flags.out)]),
    ...(flags.diagram === undefined ? [] : [await first.diagram().save(flags.diagram)]),
    ...(flags.table === undefined ? [] : [await table.save(flags.table)]),
  ];
  const isOne = results.length === 1;
  const findings = results.map(({ title, validation }) => `${title}: ${validation.text}`);
  return print(terminal, flags, isOne ? first : results, () => [
    ...(isOne ? [first.toString({ verbose: flags.verbose === true })] : [String(table), "", ...findings]),
    ...(files.length === 0 ? [] : ["", ...files]),
  ]);
}

export interface PlaceFlags
  extends ScenarioFlags,
    Readonly<Partial<Record<"minimize" | "survive" | "minRegions" | "top" | "out", string>>> {
  readonly require: readonly string[];
  readonly exclude: readonly string[];
}

export async function place(terminal: Terminal, given: string, flags: PlaceFlags): Promise<number> {
  const { minimize, survive, out } = flags;
  if (out !== undefined && !/\.(svg|png|pdf|html)$/i.test(out))
    throw new UsageError(`place: --out must end with .svg, .png, .pdf, or .html, got ${show(out)}`);
  checkOutputFile(out);
  const systems: string[] = [];
  for (const system of given.split(",")) systems.push(await protocolArgument(system));
  const options = {
    minimize,
    survive,
    require: flags.require.join() || undefined,
    exclude: flags.exclude.join() || undefined,
    minRegions: numberOf("place: --min-regions", flags.minRegions),
    top: numberOf("place: --top", flags.top),
  };
  const result = await runMethod(terminal, { systems }, flags, { method: "place", options });
  if (result === null) return 0;
  const file = out === undefined ? [] : ["", await result.plot().save(out)];
  return print(terminal, flags, result, () => [result.headline, "", String(result.table()), ...file]);
}
