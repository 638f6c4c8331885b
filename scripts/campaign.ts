/**
 * The long campaigns, `npm run campaign`: all parts, or those whose name contains one of the words given. What a part came
 * to is written into `data/golden/campaigns.csv` as soon as it ends: commit it.
 *
 * `--due` runs only what has changed since it was last tried, the longest untried first; `--minutes N` stops in time;
 * `--list` says what is due and runs nothing.
 */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { UsageError } from "../lib/core/errors.ts";
import { type CampaignPart, campaignParts } from "./campaign/parts.ts";
import { dueParts, readRecord, type TriedPart, updateRecord } from "./campaign/record.ts";
import { type BatchResult, runBatches } from "./tests/run-batches.ts";

// For `lib/cases.fixture.ts`.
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
  // In the order of the words: what takes longest is begun first.
  const asked =
    words.length === 0
      ? all
      : [...new Set(words.flatMap((word) => all.filter(({ name }) => name.includes(word))))];
  if (asked.length === 0)
    throw new UsageError(`campaign: words must be part of a part's name, got ${words.join(" ")}`);
  const due = dueParts(asked, readRecord());
  const chosen = values.due || values.list ? due : asked;
  const failed = values.list ? 0 : await runParts(all, chosen, minutesOf(values.minutes));
  const left = dueParts(all, readRecord()).map(({ name }) => `\n  ${name}`);
  console.log(left.length === 0 ? "no campaign is due" : `due, the longest untried first:${left.join("")}`);
  return failed > 0 ? 1 : 0;
}

function minutesOf(text = "Infinity"): number {
  const minutes = Number(text);
  if (!(minutes > 0)) throw new UsageError(`campaign: minutes must be > 0, got ${text}`);
  return minutes;
}

/** Runs parts and records each as it ends; resolves to how many failed. */
async function runParts(
  all: readonly CampaignPart[],
  parts: readonly CampaignPart[],
  minutes: number,
): Promise<number> {
  const timer = Number.isFinite(minutes) ? setTimeout(() => stop.abort(), minutes * 60_000) : undefined;
  const tried: TriedPart[] = [];
  // One after the other: a record that two write at once would lose a part.
  let written = Promise.resolve();
  const results = await runBatches(
    parts.map(({ name, file, test }) => ({
      files: [file],
      title: name,
      names: test === undefined ? [] : [`^${test.replaceAll(".", "\\.")}$`],
    })),
    {
      // One more than there are cores, as in `npm test`: kernels, browsers and servers are waited for.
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
  return results.filter(({ failed }) => failed.length > 0).length;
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
