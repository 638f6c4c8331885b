/**
 * An append-only journal of simulation runs. Each result is written to disk as soon as it is available, so a
 * study that restarts after a kill or a power failure can resume. A run depends only on its task and seed, so
 * the resumed study produces byte-identical output.
 *
 * A journal consists of sections. Each starts with a header line that names the file format and the version
 * of the simulator code. Every other line is one run: the hash of its task and seed, a checksum,
 * and its outcome. Different code can give different numbers, so only sections with the current code
 * version are used. Runs from other sections are repeated and appended in a new section.
 */

import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readSync,
  statSync,
  truncateSync,
} from "node:fs";
import { dirname } from "node:path";
import { deserialize, serialize } from "node:v8";
import { crc32 } from "node:zlib";
import { DataError } from "../core/errors.ts";
import { FILE_FORMATS, readFormat } from "../core/file-format.ts";
import { counted } from "../core/words.ts";
import { upgradeJournalLine } from "../upgrade/journal.ts";
import type { Executor } from "./executor.ts";
import { reasonOf } from "./file-error.ts";
import type { Outcome, Outcomes, Task } from "./task.ts";
import { keyOf } from "./task-key.ts";

type StoredOutcome = Outcome<unknown>;

const TITLE = "protolab journal ";
const HEADER = /^protolab journal (\d+), code (\S+)$/;
/** Matches the start of a run's line. */
const RUN_LINE = /^[\w-]{43} [\w+/]/;
/** Terminates a line that a killed process left incomplete, so that the next entry starts on a new line. */
const CUT = " cut\n";
/** Bytes to read at a time. A journal can exceed the maximum length of a string. */
const CHUNK = 1 << 20;

/** The contents of a section header. */
interface Section {
  readonly format: number;
  readonly code: string;
}

/** The position of a line in the file. */
interface LinePosition {
  readonly at: number;
  readonly length: number;
  readonly section: Section;
}

/** An index of a journal. The outcomes themselves stay on disk. */
interface Contents {
  /** Positions of the runs with the requested code version, by the hash of their task and seed. */
  readonly places: ReadonlyMap<string, LinePosition>;
  /** Number of runs from other code versions. */
  readonly foreign: number;
  /** Number of corrupt lines. */
  readonly damaged: number;
  /** Whether the last line is incomplete. */
  readonly isCut: boolean;
  /** The header of the last section. */
  readonly header: string;
}

const keyOfRun = (task: Task, seed: number): string => keyOf({ ...task, seeds: [seed] });

/**
 * Computes a line's checksum. The checksum includes the simulator's code version, so a line can still be
 * matched to its version if the section header is corrupt.
 */
const checksum = (code: string, key: string, data: string): string =>
  crc32(`${code} ${key} ${data}`).toString(16).padStart(8, "0");

function lineOf(code: string, key: string, one: StoredOutcome): string {
  const data = serialize(one).toString("base64");
  return `${key} ${checksum(code, key, data)} ${data}\n`;
}

/** Copies a substring, which would otherwise keep its entire parent string in memory. */
const detach = (text: string): string => Buffer.from(text, "latin1").toString("latin1");

/** Parses a run's line in the given section's format. Returns undefined if the line is corrupt. */
function readLine(
  line: string,
  { format, code }: Section,
): { readonly key: string; readonly one: () => StoredOutcome } | undefined {
  const [key, sum, data, ...extra] = upgradeJournalLine(line, format, (...fields) =>
    checksum(code, ...fields),
  );
  const one = (): StoredOutcome => deserialize(Buffer.from(data, "base64")) as StoredOutcome;
  return data !== undefined && extra.length === 0 && sum === checksum(code, key, data)
    ? { key, one }
    : undefined;
}

/** Streams the lines of a file with their byte offsets. `ends` is false if the last line has no newline. */
function* linesOf(
  path: string,
): Generator<{ readonly at: number; readonly text: string; readonly ends: boolean }> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.alloc(CHUNK);
    let at = 0;
    let rest = "";
    for (let read = readSync(file, chunk); read > 0; read = readSync(file, chunk)) {
      const lines = (rest + chunk.toString("latin1", 0, read)).split("\n");
      rest = lines.pop() as string;
      for (const text of lines) {
        yield { at, text, ends: true };
        at += text.length + 1;
      }
    }
    if (rest !== "") yield { at, text: rest, ends: false };
  } finally {
    closeSync(file);
  }
}

/**
 * Returns whether a file starts like a journal. Tolerates a truncated header, or corruption in one of the
 * first two lines.
 */
function isJournal(path: string): boolean {
  const begin = Buffer.alloc(1000);
  const file = openSync(path, "r");
  const text = begin.toString("latin1", 0, readSync(file, begin));
  closeSync(file);
  const lines = text.split("\n", 2);
  const isBegun = lines.length === 1 && (TITLE.startsWith(text) || text.startsWith(TITLE));
  return isBegun || lines.some((line) => HEADER.test(line) || RUN_LINE.test(line));
}

/**
 * Scans a journal and builds its index.
 *
 * @param code the code version whose runs to index, or null for all versions
 * @throws DataError if the file is not a journal, or a newer version of Protolab wrote it
 */
export function readJournal(path: string, code: string | null): Contents {
  if (!isJournal(path))
    throw new DataError(`${path}:1: file is not a Protolab journal; choose another path or delete the file`);
  const places = new Map<string, LinePosition>();
  let foreign = 0;
  let damaged = 0;
  let number = 0;
  let isCut = false;
  let header = "";
  const wanted = code === null ? undefined : { format: FILE_FORMATS.journal, code };
  let section: Section | undefined;
  for (const { at, text, ends } of linesOf(path)) {
    number++;
    const [, format, by] = HEADER.exec(text) ?? [];
    isCut = !ends;
    if (ends && format !== undefined) {
      readFormat(`${path}:${number}`, "journal", Number(format));
      section = { format: Number(format), code: by };
      header = text;
    } else if (ends && !text.endsWith(CUT.trimEnd())) {
      const lineSection = [wanted, section].find(
        (one) => one !== undefined && readLine(text, one) !== undefined,
      );
      if (lineSection === undefined) damaged++;
      else if (code === null || lineSection.code === code)
        places.set(detach(text.split(" ", 1)[0]), { at, length: text.length, section: lineSection });
      else foreign++;
    }
  }
  return { places, foreign, damaged, isCut, header };
}

/** Reads the outcome of one run from a journal. */
export function storedRunAt(path: string, { at, length, section }: LinePosition): StoredOutcome {
  const bytes = Buffer.alloc(length);
  const file = openSync(path, "r");
  try {
    readSync(file, bytes, 0, length, at);
  } finally {
    closeSync(file);
  }
  const line = readLine(bytes.toString("latin1"), section);
  if (line === undefined) throw new DataError(`${path}: journal was modified while a study was using it`);
  return line.one();
}

/** Appends text and returns only once it is durable. */
function append(path: string, text: string): void {
  appendFileSync(path, text, { flag: "as" });
}

/**
 * Opens a journal for appending and returns its index. Creates the file or starts a new section if needed.
 */
function open(path: string, code: string, warn: (line: string) => void): Contents["places"] {
  const wanted = `${TITLE}${FILE_FORMATS.journal}, code ${code}`;
  try {
    mkdirSync(dirname(path), { recursive: true });
    if (!existsSync(path)) append(path, `${wanted}\n`);
    if (!statSync(path).isFile()) throw new DataError(`${path}: journal must be a file`);
    const { places, foreign, damaged, isCut, header } = readJournal(path, code);
    if (header === "" && places.size + damaged === 0) truncateSync(path, 0);
    else if (isCut) append(path, CUT);
    if (header !== wanted) append(path, `${wanted}\n`);
    if (foreign > 0)
      warn(
        `${path}: ${counted(foreign, "run")} from another version of the simulator will be repeated, because results may differ; the journal keeps both versions`,
      );
    if (damaged > 0)
      warn(`${path}: found ${counted(damaged, "damaged line")}; the affected runs will be repeated`);
    return places;
  } catch (error) {
    if (error instanceof DataError) throw error;
    throw new DataError(`${path}: cannot be used as a journal (${reasonOf(error)})`);
  }
}

/**
 * Wraps an executor so that results are recorded in a journal, and recorded runs are not repeated.
 *
 * @param path the journal, which is created if it does not exist
 * @param code the version of the simulator code
 * @param warn receives one-line warnings about unusable entries and failed writes. Defaults to standard
 *   error.
 * @throws DataError if the file is not a journal, or a newer version of Protolab wrote it
 */
export function journalled(
  executor: Executor,
  path: string,
  code: string,
  warn: (line: string) => void = (line) => console.error(line),
): Executor {
  const places = open(path, code, warn);
  let lastWriteOk = true;
  /** Appends lines. If the disk is full, the journal misses some runs, but the study continues. */
  const keep = (lines: string): void => {
    try {
      append(path, lastWriteOk ? lines : CUT + lines);
      lastWriteOk = true;
    } catch (error) {
      if (lastWriteOk)
        warn(`${path}: cannot be written (${reasonOf(error)}); the study continues without it`);
      lastWriteOk = false;
    }
  };
  const find = (key: string): StoredOutcome | undefined => {
    const place = places.get(key);
    return place && storedRunAt(path, place);
  };
  return withStoredOutcomes(executor, find, (task, seeds, fresh) =>
    keep(fresh.map((one, i) => lineOf(code, keyOfRun(task, seeds[i]), one)).join("")),
  );
}

/**
 * Wraps an executor so that stored outcomes are reused and only the missing runs are executed.
 *
 * @param find looks up a stored outcome by the run's key
 * @param keep receives the newly computed outcomes
 */
function withStoredOutcomes(
  executor: Executor,
  find: (key: string) => StoredOutcome | undefined,
  keep: (task: Task, seeds: readonly number[], fresh: Outcomes<unknown>) => void,
): Executor {
  return {
    get workers() {
      return executor.workers;
    },
    async run(work, task, signal) {
      // The lookup key is a hash of the task, so a stored outcome is known to have this task's result type.
      const results: Outcome<never>[] = [];
      for (const seed of task.seeds) {
        const one = find(keyOfRun(task, seed)) as Outcome<never> | undefined;
        if (one === undefined) break;
        results.push(one);
        if (one.is !== "done") return results;
      }
      const seeds = task.seeds.slice(results.length);
      if (seeds.length === 0) return results;
      const rest = { ...task, first: task.first + results.length, seeds };
      const fresh = await executor.run(work, rest, signal);
      keep(task, seeds, fresh);
      return [...results, ...fresh];
    },
  };
}

/** The combined contents of several read-only journals. */
export interface Recalled {
  /** Number of runs with the current code version. */
  readonly count: number;
  /** Number of runs from other code versions, which are not used. */
  readonly foreign: number;
  /** Wraps an executor so that it executes only those runs that are not in the journals. */
  over(executor: Executor): Executor;
}

/**
 * Opens journals for reading only.
 *
 * @throws DataError if a file is not a journal, or a newer version of Protolab wrote it
 */
export function recallJournals(paths: readonly string[], code: string): Recalled {
  const found = new Map<string, { readonly path: string; readonly place: LinePosition }>();
  let foreign = 0;
  for (const path of paths) {
    const contents = readJournal(path, code);
    foreign += contents.foreign;
    for (const [key, place] of contents.places) found.set(key, { path, place });
  }
  const find = (key: string): StoredOutcome | undefined => {
    const one = found.get(key);
    return one && storedRunAt(one.path, one.place);
  };
  return { count: found.size, foreign, over: (executor) => withStoredOutcomes(executor, find, () => {}) };
}
