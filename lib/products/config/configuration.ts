/** Reads a product's settings from its native configuration files, and accounts for every directive. */

import { DataError, isRejection, UsageError, unknownName } from "../../core/errors.ts";
import { quoted } from "../../core/shell-word.ts";
import type { ConfigAccount, ConfigPlace } from "../../core/spec/origin.ts";
import { canonicalValue } from "../origin.ts";
import { type Assignments, type Product, simulationSettings } from "../product.ts";
import type { Alternatives, ConfigFile, Entry, Gap, Scope, Section, Value } from "./entries.ts";
import { skippedSettings } from "./foreign-forms.ts";
import { type Disk, Includes } from "./includes.ts";
import { READERS, readProperties } from "./readers.ts";

export interface ConfigSource {
  readonly files: readonly ConfigFile[];
  /** The section names that followed the paths, as in `FILE#NAME`. */
  readonly sections?: readonly string[];
  readonly disk?: Disk;
}

/** Settings that give the number of nodes. If the user states one, it replaces the count in a file. */
const NODE_SETTINGS = ["nodes", "servers", "rtts", "rttMatrix"];
/** Matches a variable or a template expression, whose value is known only where the product is deployed. */
const PLACEHOLDER = /\$[{(A-Za-z_]|\{\{|<%/;
/** Matches a value that turns a feature off. */
const OFF = /^(?:0\s*[a-z]*|off|no|false|ignore)$/i;
/** Maximum number of names in a list in a note or an error. */
const MAX_LISTED = 12;

const assignmentsOf = (values: readonly Value[]): Assignments =>
  Object.fromEntries(values.map(({ setting, value }) => [setting, value]));

const listed = (names: readonly string[]): string =>
  names.slice(0, MAX_LISTED).join(", ") +
  (names.length > MAX_LISTED ? `, and ${names.length - MAX_LISTED} more` : "");

/**
 * Returns the settings in a product's configuration files, and an account of what was read and ignored.
 *
 * @param sections further section names that the user chose
 * @param stated the settings that the user gave directly; they replace those in the files
 * @throws UsageError if the user must choose a section, or chose one that does not exist
 * @throws DataError for a syntax error or an invalid value
 */
export function readConfiguration(
  product: Product,
  source: ConfigSource,
  sections: readonly string[] = [],
  stated: readonly string[] = [],
): { readonly settings: Assignments; readonly account: ConfigAccount } {
  const includes = new Includes(source.disk);
  const parsed = (READERS[product.name] ?? readProperties)(source.files, includes, product);
  const groups = (parsed.alternatives ?? []).filter((group) => group.sections.length > 0);
  const everywhere: Scope[] = [parsed, ...groups.flatMap((group) => group.sections)];
  const found = {
    entries: everywhere.flatMap((scope) => scope.entries),
    values: everywhere.flatMap((scope) => scope.values),
    gaps: everywhere.flatMap((scope) => scope.gaps ?? []),
  };
  const skipped = source.files.flatMap((file) => skippedSettings(product, file, found, stated));
  const wanted = [...(source.sections ?? []), ...sections];
  checkSections(source.files[0].path, groups, wanted);
  const chosen = groups.map((group) => choose(product, source, group, wanted));
  const scopes: Scope[] = [parsed, ...chosen];
  const values = scopes.flatMap((scope) => scope.values);
  const last = [...new Map(values.map((value) => [value.setting, value])).values()];
  const isStated = ({ setting }: Value): boolean =>
    stated.some((name) => name === setting || [name, setting].every((key) => NODE_SETTINGS.includes(key)));
  const unknown = last.filter((one) => PLACEHOLDER.test(one.value) && !isStated(one));
  const used = last.filter((one) => !isStated(one) && !unknown.includes(one));
  for (const value of used) checkValue(product, value);
  const applying = scopes.flatMap((scope) => scope.entries);
  const gaps = [
    ...includes.gaps,
    ...skipped,
    ...scopes.flatMap((scope) => scope.gaps ?? []),
    ...unknown.map(({ setting, value, from }) => ({
      entry: from[0],
      reason: `the value of ${value} is not known, so the default is used; set ${setting} yourself`,
    })),
    ...omissions(product, applying),
  ];
  // A later reason replaces an earlier one.
  const reasons = new Map<Entry, string>();
  const explain = (entries: readonly Entry[], reason: string): void => {
    for (const entry of entries) reasons.set(entry, reason);
  };
  for (const { kind, sections } of groups)
    for (const { entries } of sections) explain(entries, `in another ${kind}`);
  explain(applying, "not used by the simulation");
  for (const value of values)
    explain(value.from, isStated(value) ? "replaced by your settings" : "overridden");
  for (const { entry } of gaps) explain([entry], "not simulated");
  for (const { from } of used) for (const entry of from) reasons.delete(entry);
  const account = {
    files: [...new Set([...source.files.map(({ path }) => path), ...includes.paths])],
    sections: chosen.map(({ name }, i) => `${groups[i].kind} ${name}`),
    read: used.map(({ setting, value, from: [{ file, line }] }) => ({ file, line, setting, value })),
    ignored: [...reasons].map(([{ file, line, name }, reason]) => ({ file, line, name, reason })),
    notes: scopes.flatMap((scope) => scope.notes ?? []),
    warnings: gapMessages(gaps),
  };
  return { settings: assignmentsOf(used), account };
}

function checkSections(path: string, groups: readonly Alternatives[], wanted: readonly string[]): void {
  const names = groups.flatMap(({ sections }) => sections.map(({ name }) => name));
  const missing = wanted.find((name) => !names.includes(name));
  if (missing === undefined) return;
  if (names.length === 0)
    throw new UsageError(`${path}: file has no sections to choose from, got #${missing}`);
  throw unknownName(path, groups.map(({ kind }) => kind).join(" or "), missing, names);
}

/** Returns the section that the user named. If there is none, asks only if the choice would matter. */
function choose(
  product: Product,
  source: ConfigSource,
  group: Alternatives,
  wanted: readonly string[],
): Section {
  const { kind, sections, fallback } = group;
  const { path } = source.files[0];
  const picked = sections.filter(({ name }) => wanted.includes(name));
  if (picked.length > 1)
    throw new UsageError(`${path}: choose one ${kind}, got ${listed(picked.map(({ name }) => name))}`);
  const found = picked[0] ?? fallback;
  if (found !== undefined) return found;
  const effectOf = ({ values }: Section): string => {
    const given = assignmentsOf(values);
    try {
      return JSON.stringify(
        Object.entries(simulationSettings(product, given)).sort(([a], [b]) => (a < b ? -1 : 1)),
      );
    } catch {
      // `checkValue` reports the error with its location if this section is chosen.
      return JSON.stringify(given);
    }
  };
  if (new Set(sections.map(effectOf)).size === 1) return sections[0];
  const names = sections.map(({ name }) => name);
  const file =
    sections
      .flatMap(({ entries }) => entries)
      .find((entry) => source.files.some((one) => one.path === entry.file))?.file ?? path;
  const example =
    source.disk === undefined
      ? `configSection=${quoted(names[0])}`
      : `config=${quoted(file)}#${quoted(names[0])}`;
  throw new UsageError(`${file}: choose one ${kind} of ${listed(names)}, as in ${example}`);
}

/** Translates one value by itself, so that an error can name its line. */
function checkValue(product: Product, { setting, value, from: [{ file, line }] }: Value): void {
  try {
    for (const [key, text] of Object.entries(simulationSettings(product, { [setting]: value })))
      canonicalValue(product, key, text);
  } catch (error) {
    if (!isRejection(error)) throw error;
    throw new DataError(error.problem, { where: file, line });
  }
}

/** Finds the directives that configure a feature that the product declares as not simulated. */
const omissions = ({ notSimulated = [] }: Product, entries: readonly Entry[]): Gap[] =>
  notSimulated.flatMap(({ what, effect, settings = [] }) =>
    entries
      .filter(
        ({ name, args, isNeutral }) => settings.includes(name) && !(isNeutral ?? OFF.test(args.join(" "))),
      )
      .map((entry) => ({ entry, reason: `the simulation leaves out ${what}; ${effect}` })),
  );

/** Formats one warning per reason, at the first directive that has it. */
function gapMessages(gaps: readonly Gap[]): string[] {
  const first = new Map<string, Entry>();
  for (const { entry, reason } of gaps) if (!first.has(reason)) first.set(reason, entry);
  return [...first].map(([reason, { file, line, name }]) => `${file}:${line}: ${name}: ${reason}`);
}

/** Summarizes an account in a few lines. */
export function accountNotes({ files, sections, read, ignored, notes }: ConfigAccount): string[] {
  const place = ({ file, line }: ConfigPlace): string =>
    line === 0
      ? "default in files"
      : file === files[0]
        ? `line ${line}`
        : `${file.split("/").at(-1)}:${line}`;
  const scope = sections.length === 0 ? "" : ` for ${sections.join(" and ")}`;
  const values = read.map((one) => `${one.setting}=${one.value || '""'} (${place(one)})`);
  const reasons = [...new Set(ignored.map(({ reason }) => reason))].map((reason) => {
    const own = ignored.filter((one) => one.reason === reason);
    const first = new Map(own.reverse().map((one) => [one.name, one]));
    const names = own.reverse().filter((one) => first.get(one.name) === one);
    return `ignored (${reason}): ${listed(names.map((one) => `${one.name} (${place(one)})`))}`;
  });
  return [
    values.length === 0
      ? `no simulated setting was found${scope}, so the defaults apply`
      : `read${scope}: ${values.join(", ")}`,
    ...notes,
    ...reasons,
  ];
}
