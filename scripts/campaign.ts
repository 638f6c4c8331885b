/**
 * `npm run campaign`: runs the long-running tests, which are divided into parts. With arguments, it runs only
 * the parts whose names contain one of them. Each part's result is written to `data/golden/campaigns.csv` as
 * soon as the part finishes. Commit that file.
 *
 * - `--due` runs only the parts that are new, failed, or changed since their last run, least recently run
 *   first.
 * - `--minutes N` stops after N minutes.
 * - `--list` lists the parts that are due without running them.
 */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { UsageError } from "../lib/core/errors.ts";
import { type CampaignPart, campaignParts } from "./test-runner/parts.ts";
import { dueParts, readRecord, type TriedPart, updateRecord } from "./test-runner/record.ts";
import { type BatchResult, runBatches } from "./test-runner/run-batches.ts";

// Makes tests that use `lib/cases.fixture.ts` run all their cases.
process.env["PROTOLAB_CASES"] = "all";

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof Error) || !(error instanceof UsageError || "code" in error)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}

async function main(): Promise<number> {
  const { values, positionals: words } = parseArgs({
    allowPositionals: true,
    options: {
      due: { type: "boolean", default: false },
      list: { type: "boolean", default: false },
      minutes: { type: "string" },
    },
  });
  const all = campaignParts();
  // Keep the order of the arguments, so that the user can start the slowest part first.
  const requested =
    words.length === 0
      ? all
      : [...new Set(words.flatMap((word) => all.filter(({ name }) => name.includes(word))))];
  if (requested.length === 0)
    throw new UsageError(
      `campaign: at least one argument must occur in the name of a part, got ${words.join(" ")}`,
    );
  const due = dueParts(requested, readRecord());
  const chosen = values.due || values.list ? due : requested;
  const failed = values.list ? [] : await runParts(all, chosen, minutesOf(values.minutes));
  const left = dueParts(all, readRecord()).map(({ name }) => `\n  ${name}`);
  if (left.length === 0) console.log("no campaign is due");
  else if (values.list) console.log(`due, least recently run first:${left.join("")}`);
  else console.log(`${left.length} of ${all.length} parts are due; --list names them`);
  for (const name of failed) console.log(`failed: ${name}`);
  return failed.length > 0 ? 1 : 0;
}

function minutesOf(text = "Infinity"): number {
  const minutes = Number(text);
  if (!(minutes > 0)) throw new UsageError(`campaign: minutes must be > 0, got ${text}`);
  return minutes;
}

/** Runs the parts and records each one as it finishes. Resolves to the names of the tests that failed. */
async function runParts(
  all: readonly CampaignPart[],
  parts: readonly CampaignPart[],
  minutes: number,
): Promise<string[]> {
  const timer = Number.isFinite(minutes) ? setTimeout(() => stop.abort(), minutes * 60_000) : undefined;
  const tried: TriedPart[] = [];
  // Serialize the writes. Concurrent updates of the record could lose a result.
  let written = Promise.resolve();
  const results = await runBatches(
    parts.map(({ name, file, test }) => ({
      files: [file],
      title: name,
      names: test === undefined ? [] : [`^${test.replaceAll(".", "\\.")}$`],
    })),
    {
      // Use one more process than cores, as `npm test` does. Tests often wait for kernels, browsers, and
      // servers.
      atOnce: availableParallelism() + 1,
      minutes: 45,
      signal: stop.signal,
      done(result) {
        const part = parts.find(({ name }) => name === result.batch.title) as CampaignPart;
        tried.push(triedPart(part, result));
        written = written.then(() => updateRecord(all, tried));
      },
    },
  );
  clearTimeout(timer);
  await written;
  return results.flatMap(({ failed }) => failed);
}

function triedPart({ name, sources }: CampaignPart, { failed, notes }: BatchResult): TriedPart {
  const seeds = (kind: string): string =>
    notes.flatMap((note) => new RegExp(`(\\d+) ${kind}`).exec(note)?.[1] ?? []).join("+");
  return {
    part: name,
    tried: `${new Date().toISOString().slice(0, 16)}Z`,
    sources,
    walks: seeds("walks"),
    schedules: seeds("schedules"),
    outcome: failed.length === 0 ? "passed" : `failed: ${failed.join("; ")}`,
  };
}
