/**
 * The committed record of long-running tests, with the time, source hash, seeds, and outcome of each part's
 * last run.
 */
import { existsSync, readFileSync } from "node:fs";
import { parse } from "csv-parse/sync";
import { DataError } from "../../lib/core/errors.ts";
import { writeAtomic } from "../../lib/files/atomic-file.ts";
import type { CampaignPart } from "./parts.ts";

export const RECORD = "data/golden/campaigns.csv";

/** The most recent run of one part. */
export interface TriedPart {
  readonly part: string;
  /** Finish time in UTC, to the minute. */
  readonly tried: string;
  /** Hash of the source files that were tested. */
  readonly sources: string;
  /**
   * Number of seeds that were tested with random walks, for each system. `160000+40000` means seeds 0 to
   * 159,999 for one system and 0 to 39,999 for another.
   */
  readonly walks: string;
  readonly schedules: string;
  /** `passed`, or `failed:` followed by the names of the failed tests. */
  readonly outcome: string;
}

const COLUMNS = ["part", "tried", "sources", "walks", "schedules", "outcome"] as const;

/**
 * Reads the record. Returns no rows if the file does not exist.
 *
 * @throws DataError if the columns are not the expected ones
 */
export function readRecord(path = RECORD): TriedPart[] {
  if (!existsSync(path)) return [];
  const [header, ...rows] = parse(readFileSync(path, "utf8")) as string[][];
  if (header?.join() !== COLUMNS.join())
    throw new DataError(`${path}:1: columns must be ${COLUMNS.join()}, got ${header?.join()}`);
  return rows.map((cells) => Object.fromEntries(COLUMNS.map((name, i) => [name, cells[i]])) as never);
}

/** Merges new results into the record, and drops the rows of parts that no longer exist. */
export async function updateRecord(
  parts: readonly CampaignPart[],
  tried: readonly TriedPart[],
  path = RECORD,
): Promise<void> {
  const rows = new Map([...readRecord(path), ...tried].map((row) => [row.part, row]));
  const lines = parts.flatMap(({ name }) => {
    const row = rows.get(name);
    return row === undefined ? [] : [COLUMNS.map((column) => cell(row[column])).join()];
  });
  await writeAtomic(path, `${[COLUMNS.join(), ...lines].join("\n")}\n`);
}

const cell = (text: string): string => (/[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);

/**
 * Returns the parts that have never run, failed, or changed since their last run, least recently run first.
 */
export function dueParts(parts: readonly CampaignPart[], record: readonly TriedPart[]): CampaignPart[] {
  const last = new Map(record.map((row) => [row.part, row]));
  const since = ({ name }: CampaignPart): string => last.get(name)?.tried ?? "";
  return parts
    .filter((part) => {
      const row = last.get(part.name);
      return row?.outcome !== "passed" || row.sources !== part.sources;
    })
    .sort((a, b) => (since(a) < since(b) ? -1 : since(a) > since(b) ? 1 : 0));
}
