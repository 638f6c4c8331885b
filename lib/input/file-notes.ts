/**
 * Tracks the assumptions made while reading input files, so that results can report them.
 *
 * A network spec has a `notes` field. Latency and arrival specs do not, so their notes are kept here, keyed
 * by the spec object.
 */
import { roundTripBehind } from "../core/spec/one-way-delay.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";

type Rows = readonly { readonly system: SystemSpec; readonly workload: WorkloadSpec | null }[];

const notes = new WeakMap<object, readonly string[]>();

/** Attaches notes about a file to the object that holds the file's data. */
export function noteFile(numbers: object, path: string, guessed: readonly string[]): void {
  notes.set(
    numbers,
    guessed.map((note) => `${path}: ${note}`),
  );
}

/** Attaches the notes of a stored result to its rows again. */
export function restoreNotes(rows: Rows, stored: readonly string[]): void {
  const inSpecs = networkNotes(rows);
  const others = stored.filter((note) => !inSpecs.includes(note));
  for (const { system } of rows) notes.set(system, others);
}

/** Attaches notes that already name their files, and returns the object. */
export function withFileNotes<T extends object>(numbers: T, named: readonly string[]): T {
  notes.set(numbers, named);
  return numbers;
}

/** Returns the notes attached to an object, each prefixed with its file's path. */
export const fileNotes = (numbers: object): readonly string[] => notes.get(numbers) ?? [];

/** Yields the notes attached to a value or to anything nested in it. Skips the elements of numeric arrays. */
function* notesWithin(value: unknown, seen: Set<object>): Generator<string, void, undefined> {
  if (value === null || typeof value !== "object" || seen.has(value)) return;
  seen.add(value);
  yield* notes.get(value) ?? [];
  yield* notesWithin(roundTripBehind(value), seen);
  if (Array.isArray(value) && typeof value[0] !== "object") return;
  for (const part of Object.values(value)) yield* notesWithin(part, seen);
}

/** Returns the distinct notes on the network files that a result's rows were built from. */
export const networkNotes = (rows: Rows): string[] => [
  ...new Set(rows.flatMap(({ system }) => system.network.notes ?? [])),
];

/**
 * Returns the distinct notes on the latency and arrival files that a result's rows were built from. Each note
 * is prefixed with its file's path.
 */
export function measuredNotes(rows: Rows): string[] {
  const seen = new Set<object>();
  return [
    ...new Set(
      rows.flatMap(({ system, workload }) => [...notesWithin(system, seen), ...notesWithin(workload, seen)]),
    ),
  ];
}
