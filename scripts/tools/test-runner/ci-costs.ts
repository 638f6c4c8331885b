/**
 * Reports the CPU time of all steps of `.ci/run`.
 *
 * The steps share a log with one JSON object per line. The test runner appends the parts of a step, and then
 * `.ci/run` appends the step itself.
 */
import { appendFileSync, readFileSync } from "node:fs";
import { costLine, LISTED, totalSeconds } from "./costs.ts";
import type { BatchResult } from "./results.ts";

/** The CPU time of a long-running part, or of one file's quick or slow tests. */
export interface PartCost {
  readonly part: string;
  readonly seconds: number;
}

/** The times of one command and of the processes that it waited for, in seconds. */
export interface StepCost {
  readonly step: string;
  readonly wall: number;
  readonly user: number;
  readonly system: number;
}

export type CostLog = readonly (PartCost | StepCost)[];

export function partCosts(results: readonly BatchResult[]): PartCost[] {
  return results.flatMap(({ batch, costs = [] }) => {
    const byPart = Map.groupBy(costs, ({ file }) => batch.title ?? file);
    return [...byPart].map(([part, own]) => ({ part, seconds: totalSeconds(own) }));
  });
}

export function logPartCosts(path: string, results: readonly BatchResult[]): void {
  const lines = partCosts(results).map((cost) => `${JSON.stringify(cost)}\n`);
  appendFileSync(path, lines.join(""));
}

export function readCostLog(path: string): CostLog {
  const lines = readFileSync(path, "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line));
}

const cpuOf = ({ user, system }: StepCost): number => user + system;

/** Names each part with its step. A step without tests, such as the static checks, is one part. */
function partsOf(log: CostLog): PartCost[] {
  const parts: PartCost[] = [];
  let pending: PartCost[] = [];
  for (const entry of log) {
    if ("part" in entry) {
      pending.push(entry);
      continue;
    }
    if (pending.length === 0) parts.push({ part: entry.step, seconds: cpuOf(entry) });
    for (const { part, seconds } of pending) parts.push({ part: `${part} (${entry.step})`, seconds });
    pending = [];
  }
  return parts;
}

/**
 * Returns the closing lines of a run that passed. The total is that of the steps, so it includes compiling the tests.
 *
 * @param wallSeconds the duration of the whole run
 */
export function ciCostLines(log: CostLog, wallSeconds: number): string[] {
  const costliest = partsOf(log)
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, LISTED);
  const steps = log.filter((entry): entry is StepCost => "step" in entry);
  const total = steps.reduce((sum, step) => sum + cpuOf(step), 0);
  return [
    "ci: costliest parts, by CPU time:",
    ...costliest.map(({ part, seconds }) => costLine(seconds, part)),
    ...steps.map((step) => `ci: ${step.wall} s, and ${cpuOf(step)} s of CPU time, for ${step.step}`),
    `ci: passed in ${wallSeconds} s, and ${total} s of CPU time`,
  ];
}
