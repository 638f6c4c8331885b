/**
 * Maintains the record of the public API and CLI, and detects breaking changes.
 *
 * - `data/golden/library.txt` and `commands.txt` have one line per public item, so that changes show up in
 *   diffs.
 * - `released.json.gz` holds the released type declarations, which the type checker compares against.
 * - `given-up.txt` lists the intentional breaking changes, worded exactly as the test reports them.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commandRecord } from "./command-lines.ts";
import { type Break, compareDeclarations, GONE } from "./compatibility.ts";
import { emitDeclarations, readDeclarations, writeDeclarations } from "./declarations.ts";

const FOLDER = join("data", "golden");
const RELEASED = join(FOLDER, "released.json.gz");
const GIVEN_UP = join(FOLDER, "given-up.txt");

/** Paths of the recorded lists of library names and of CLI features. */
const FILES = { library: join(FOLDER, "library.txt"), commands: join(FOLDER, "commands.txt") } as const;

type Lists = Readonly<Record<keyof typeof FILES, readonly string[]>>;

/** The differences between the current code and the record. */
export interface RecordDiff {
  /** The breaking changes, one per line. */
  readonly broken: readonly string[];
  /** Lines that are not yet in the record. */
  readonly grown: readonly string[];
  readonly lists: Lists;
}

const readLines = (path: string): string[] =>
  existsSync(path)
    ? readFileSync(path, "utf8")
        .split("\n")
        .filter((line) => line !== "")
    : [];

/**
 * Returns the name at the start of a line in `library.txt`, such as `Study.run`, `type Verdict`, or
 * `StudyResult.[inspect.custom]`.
 */
const nameOf = (line: string): string => /^(?:new |type )?(?:[^(:<?=\s]|\s(?![=(]))+/.exec(line)?.[0] ?? line;

/**
 * Returns a message for each name that was removed. The type checker covers changes to the remaining names.
 */
export function lostNames(known: readonly string[], now: readonly string[]): string[] {
  const present = new Set(now.map(nameOf));
  const lost = known.map(nameOf).filter((name) => !present.has(name));
  return [...new Set(lost)].map((name) => `${name}: is gone`);
}

/** Backward-compatible changes to the properties in `commands.txt`, as `[before, after]` pairs. */
const COMPATIBLE_CHANGES = [
  ["required", "optional"],
  ["one", "any number"],
  ["sometimes", "always"],
  ["with a value", "with or without a value"],
] as const;

function parseLine(line: string): readonly [name: string, words: readonly string[]] {
  const at = line.indexOf(": ");
  return at < 0 ? [line, []] : [line.slice(0, at), line.slice(at + 2).split(", ")];
}

const isCompatible = (before: readonly string[], after: readonly string[]): boolean =>
  before.length === after.length &&
  before.every(
    (word, i) =>
      word === after[i] || COMPATIBLE_CHANGES.some(([less, more]) => word === less && after[i] === more),
  );

/**
 * Returns a message for each command, option, setting, or field that was removed, changed incompatibly, or
 * added as required.
 */
export function lostCommands(known: readonly string[], now: readonly string[]): string[] {
  const before = new Map(known.map(parseLine));
  const after = new Map(now.map(parseLine));
  const changed = [...before].flatMap(([name, words]) => {
    const present = after.get(name);
    if (present === undefined) return [`${name}: is gone`];
    return isCompatible(words, present) ? [] : [`${name}: was ${words.join(", ")}; is ${present.join(", ")}`];
  });
  // A new required item is a breaking change only if the thing that it belongs to already existed. For
  // example, a new `model mm1 input servers` breaks scripts only if `model mm1` is not new itself.
  const newlyRequired = [...after].flatMap(([name, words]) => {
    const owner = name.split(" ").slice(0, -2).join(" ");
    return words[0] === "required" && !before.has(name) && before.has(owner)
      ? [`${name}: is new and required`]
      : [];
  });
  return [...changed, ...newlyRequired];
}

/** Maximum number of names to list for one cause. */
const MAX_NAMES = 4;

/**
 * Groups breaking changes by cause, because one newly required option breaks every function that takes it.
 */
function groupByCause(breaks: readonly Break[]): string[] {
  const names = new Map<string, string[]>();
  for (const { name, reason } of breaks) names.set(reason, [...(names.get(reason) ?? []), name]);
  return [...names].map(([reason, all]) => {
    const more = all.length > MAX_NAMES ? ` and ${all.length - MAX_NAMES} more` : "";
    return `${all.slice(0, MAX_NAMES).join(", ")}${more}: ${reason}`;
  });
}

/** Compares the code under `root` with the record. */
export async function compareWithRecord(root: string): Promise<RecordDiff> {
  const current = emitDeclarations(root);
  const released = existsSync(RELEASED) ? readDeclarations(RELEASED) : current;
  const { lines, breaks } = compareDeclarations(root, released, current);
  const lists = { library: lines, commands: await commandRecord() };
  const known = { library: readLines(FILES.library), commands: readLines(FILES.commands) };
  const givenUp = readLines(GIVEN_UP);
  const broken = [
    ...breaks.filter(({ reason }) => reason === GONE).map(({ name }) => `${name}: ${GONE}`),
    ...groupByCause(breaks.filter(({ reason }) => reason !== GONE)),
    ...lostNames(known.library, lists.library),
    ...lostCommands(known.commands, lists.commands),
  ].filter((line) => !givenUp.includes(line));
  const grown = (["library", "commands"] as const).flatMap((list) =>
    lists[list].filter((line) => !known[list].includes(line)),
  );
  return { broken: [...new Set(broken)], grown, lists };
}

/** Writes the current lists, and adds any breaking changes to `given-up.txt`. */
export function writeRecord({ lists, broken }: RecordDiff): void {
  for (const list of ["library", "commands"] as const)
    writeFileSync(FILES[list], `${lists[list].join("\n")}\n`);
  if (broken.length > 0)
    writeFileSync(
      GIVEN_UP,
      `${[...readLines(GIVEN_UP), ...broken].sort((a, b) => (a < b ? -1 : 1)).join("\n")}\n`,
    );
}

/** Saves the current declarations as the release that future changes must stay compatible with. */
export function writeRelease(root: string): void {
  writeDeclarations(RELEASED, emitDeclarations(root));
  rmSync(GIVEN_UP, { force: true });
}
