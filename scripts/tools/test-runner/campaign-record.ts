/** Records which long-running tests have passed on which source, so that a campaign can be resumed. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { DataError } from "../../../lib/core/errors.ts";
import { git } from "./changed-files.ts";
import { type BatchResult, titleOf } from "./results.ts";

/** The record is committed, so that the parts can run on several machines and days. It has one line per part. */
export const RECORD = "data/golden/campaign.jsonl";

/** The state of a checkout. */
export interface Revision {
  readonly commit: string;
  /** A hash of all files except the record. Unlike the commit, it covers uncommitted changes. */
  readonly source: string;
}

/** The latest complete run of a part. */
export interface Entry extends Revision {
  readonly part: string;
  readonly result: "passed" | "failed" | "skipped";
}

export function currentRevision(): Revision {
  const hash = createHash("sha256");
  const files = git("ls-files", "--cached", "--others", "--exclude-standard");
  for (const file of files.sort((a, b) => (a < b ? -1 : 1)))
    if (file !== RECORD && statSync(file, { throwIfNoEntry: false })?.isFile())
      hash.update(`\0${file}\0`).update(readFileSync(file));
  return { commit: git("rev-parse", "--short=8", "HEAD")[0], source: hash.digest("hex").slice(0, 12) };
}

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
  const { batch, passed, failed, skipped } = outcome;
  const result = failed.length > 0 ? "failed" : skipped.length > 0 || passed === 0 ? "skipped" : "passed";
  const entry: Entry = { part: titleOf(batch), result, ...revision };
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

export function openParts(parts: readonly string[], record: readonly Entry[], source: string): OpenParts {
  const entries = parts.map(
    (part) => record.find((entry) => entry.part === part) ?? { part, result: "missing" as const },
  );
  return {
    unpassed: entries.filter(({ result }) => result !== "passed"),
    older: entries.filter((entry): entry is Entry => entry.result === "passed" && entry.source !== source),
  };
}
