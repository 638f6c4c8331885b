/** Records which long-running tests have passed on which source, and at what cost. A campaign resumes from it. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { DataError } from "../../../lib/core/errors.ts";
import { git } from "./changed-files.ts";
import { totalSeconds } from "./costs.ts";
import { isManual, MANUAL_READERS } from "./manual-readers.ts";
import { type BatchResult, titleOf } from "./results.ts";

/** The record is committed, so that the parts can run on several machines and days. It has one line per part. */
export const RECORD = "data/golden/campaign.jsonl";

/** The state of a checkout. */
export interface Revision {
  readonly commit: string;
  /** A hash of all files except the record. Unlike the commit, it covers uncommitted changes. */
  readonly withManual: string;
  /** The same hash, without the files of the manual. */
  readonly withoutManual: string;
}

/** The latest complete run of a part. */
export interface Entry {
  readonly part: string;
  readonly result: "passed" | "failed" | "skipped";
  readonly commit: string;
  /** The hash of the files that the part depends on. */
  readonly source: string;
  /** The CPU time of its tests. */
  readonly cpuSeconds?: number;
}

function hashOf(files: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of files) hash.update(`\0${file}\0`).update(readFileSync(file));
  return hash.digest("hex").slice(0, 12);
}

export function currentRevision(): Revision {
  const files = git("ls-files", "--cached", "--others", "--exclude-standard")
    .filter((file) => file !== RECORD && statSync(file, { throwIfNoEntry: false })?.isFile())
    .sort((a, b) => (a < b ? -1 : 1));
  return {
    commit: git("rev-parse", "--short=8", "HEAD")[0],
    withManual: hashOf(files),
    withoutManual: hashOf(files.filter((file) => !isManual(file))),
  };
}

const sourceOf = (part: string, revision: Revision): string =>
  MANUAL_READERS.includes(part) ? revision.withManual : revision.withoutManual;

/** @throws DataError for a damaged line, such as a merge conflict */
export function readRecord(path = RECORD): Entry[] {
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  return lines.flatMap((line, i) => {
    try {
      return line.trim() === "" ? [] : (JSON.parse(line) as Entry);
    } catch {
      throw new DataError(`must be JSON, got ${line.trim()}`, { where: path, line: i + 1 });
    }
  });
}

/** Replaces a part's entry. A part has not passed if any of its tests was skipped. */
export function recordPart(outcome: BatchResult, revision: Revision, path = RECORD): void {
  const { batch, passed, failed, skipped, costs = [] } = outcome;
  const result = failed.length > 0 ? "failed" : skipped.length > 0 || passed === 0 ? "skipped" : "passed";
  const entry: Entry = {
    part: titleOf(batch),
    result,
    commit: revision.commit,
    source: sourceOf(titleOf(batch), revision),
    cpuSeconds: Number(totalSeconds(costs).toFixed(1)),
  };
  const entries = [...readRecord(path).filter(({ part }) => part !== entry.part), entry];
  const lines = entries.sort((a, b) => (a.part < b.part ? -1 : 1)).map((one) => `${JSON.stringify(one)}\n`);
  const temporary = `${path}.${process.pid}.tmp`;
  writeFileSync(temporary, lines.join(""));
  renameSync(temporary, path);
}

/** The parts that have not passed on a given source. */
export interface OpenParts {
  readonly unpassed: readonly { readonly part: string; readonly result: Entry["result"] | "missing" }[];
  /** The parts that passed on another source. */
  readonly older: readonly Entry[];
}

export function openParts(parts: readonly string[], record: readonly Entry[], revision: Revision): OpenParts {
  const entries = parts.map(
    (part) => record.find((entry) => entry.part === part) ?? { part, result: "missing" as const },
  );
  return {
    unpassed: entries.filter(({ result }) => result !== "passed"),
    older: entries.filter(
      (entry): entry is Entry => entry.result === "passed" && entry.source !== sourceOf(entry.part, revision),
    ),
  };
}
