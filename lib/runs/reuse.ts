/**
 * Keeps the results of simulation runs on disk, so that rerunning a notebook simulates only what changed.
 *
 * A result depends only on its task and on the simulator's code, and a file is named by the hash of both. The
 * task contains the seeds, the values read from input files, and the source of a user's own protocol, so a
 * change to any of them leads to another file.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync } from "node:fs";
import { join, resolve } from "node:path";
import { deserialize, serialize } from "node:v8";
import { gunzipSync, gzipSync } from "node:zlib";
import writeFileAtomic from "write-file-atomic";
import { libraryVersion } from "./code/public-values.ts";
import type { Executor } from "./executor.ts";
import type { Outcomes, Task } from "./task.ts";
import { keyOf, keyOfValue } from "./task-key.ts";

/** Size at which the least recently used results are deleted, until half of it remains. */
const MAX_BYTES = 500e6;
/** The kinds of task that studies repeat exactly. Each has one implementation, whichever function runs it. */
const STUDY_KINDS: readonly string[] = ["measure", "pilot", "capacity", "trials"];
/**
 * Matches code that can read a value which its text does not show, such as an environment variable. Any use of
 * the four ambiguous names counts, except as a function, as a key, or as a word in a sentence.
 */
const OUTSIDE_VALUES =
  /\b(?:(?:process|global|performance|crypto)\b(?![(:]| [a-z])|globalThis\b|Date\b|Math\W+random|import\.meta)/;

/**
 * Returns the folder of reusable results, or null if reuse is off. Reuse is on in notebooks and off elsewhere,
 * unless the environment variable `PROTOLAB_REUSE` is `on` or `off`.
 */
export function reuseFolder(): string | null {
  const wanted = process.env["PROTOLAB_REUSE"] ?? ("__tslab__" in globalThis ? "on" : "off");
  return wanted === "on" ? resolve(".protolab", "runs") : null;
}

/**
 * Wraps an executor so that it stores its results in a folder and reuses them. This covers the runs of studies
 * and the jobs of `runInParts`, but not fuzzing. A damaged or unwritable file only means that its runs are
 * repeated.
 *
 * @param code the version of the simulator's code
 */
export function reusing(executor: Executor, folder: string, code: string): Executor {
  if (!pruned.has(folder)) prune(folder, MAX_BYTES);
  async function stored<Value>(
    name: string,
    task: Task & { readonly code?: string },
    run: () => Promise<Outcomes<Value>>,
  ): Promise<Outcomes<Value>> {
    if (OUTSIDE_VALUES.test(task.code ?? "")) return run();
    const hash = createHash("sha256").update(`${code} ${name} ${keyOf(task)}`);
    const file = join(folder, hash.digest("hex").slice(0, 40));
    const earlier = read(file);
    if (earlier !== undefined) return earlier as Outcomes<Value>;
    const fresh = await run();
    // A run that exceeds a limit does so every time, and overloaded points are among the slowest.
    if (fresh.every(({ is }) => is !== "error")) write(folder, file, fresh);
    return fresh;
  }
  return {
    get workers() {
      return executor.workers;
    },
    async run(work, task, signal) {
      signal?.throwIfAborted();
      const run = () => executor.run(work, task, signal);
      return STUDY_KINDS.includes(task.kind) ? stored("study", task, run) : run();
    },
    reuse: (work, task, run) => stored(`${work.name} ${task.first}`, task, run),
  };
}

/**
 * Returns the stored result of some work on this thread, or does the work and stores it. Without a bundle, the
 * library's version is unknown, so nothing is reused.
 *
 * @param inputs all that the result depends on, besides the library
 * @param code the source of a user's protocol, or undefined if it cannot be copied
 */
export async function reused<Value>(
  inputs: object,
  code: string | undefined,
  work: () => Promise<Value>,
): Promise<Value> {
  const folder = reuseFolder();
  const version = libraryVersion();
  if (folder === null || version === undefined || code === undefined || OUTSIDE_VALUES.test(code))
    return work();
  const hash = createHash("sha256").update(`${version} ${keyOfValue({ inputs, code })}`);
  const file = join(folder, hash.digest("hex").slice(0, 40));
  const earlier = read(file);
  if (earlier !== undefined) return earlier as Value;
  const fresh = await work();
  write(folder, file, fresh);
  return fresh;
}

function read(file: string): unknown {
  try {
    // The checksum of gzip detects a damaged file.
    const outcomes: unknown = deserialize(gunzipSync(readFileSync(file)));
    const now = new Date();
    utimesSync(file, now, now);
    return outcomes;
  } catch {
    return undefined;
  }
}

function write(folder: string, file: string, outcomes: unknown): void {
  try {
    mkdirSync(folder, { recursive: true });
    writeFileAtomic.sync(file, gzipSync(serialize(outcomes), { level: 1 }), { fsync: false });
  } catch {
    // The study does not depend on the stored copy.
  }
}

const pruned = new Set<string>();

/** If a folder exceeds `maxBytes`, deletes its least recently used files until it is half that size. */
export function prune(folder: string, maxBytes: number): void {
  pruned.add(folder);
  try {
    const files = readdirSync(folder).map((name) => {
      const { size, mtimeMs } = statSync(join(folder, name));
      return { name, size, mtimeMs };
    });
    let total = files.reduce((sum, { size }) => sum + size, 0);
    if (total <= maxBytes) return;
    for (const { name, size } of files.sort((a, b) => a.mtimeMs - b.mtimeMs)) {
      if (total <= maxBytes / 2) return;
      rmSync(join(folder, name), { force: true });
      total -= size;
    }
  } catch {
    // The folder does not exist yet, or another process is pruning it.
  }
}
