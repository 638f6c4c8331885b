/** Measures and reports the CPU time of tests. It never decides whether a test runs or passes. */
import { existsSync, readFileSync } from "node:fs";
import { SLOW_MARK } from "../../../lib/slow.fixture.ts";

/** The CPU time of a test, or of a file's code outside its tests. */
export interface Cost {
  readonly file: string;
  readonly test?: string | undefined;
  readonly seconds: number;
}

/** The CPU seconds that one test may take in each tier, and the remedy for a test that takes more. */
const TIERS = {
  quick: { budget: 2, remedy: "shrink it, or declare it with slow()" },
  slow: { budget: 30, remedy: "shrink it, and keep its full size for npm run campaign" },
  ci: { budget: 90, remedy: "give it a smaller size for CI" },
  campaign: { budget: Number.POSITIVE_INFINITY, remedy: "" },
};
export type Tier = keyof typeof TIERS;

/** Number of entries in a list of the costliest tests or parts. */
export const LISTED = 10;
const TICKS_PER_SECOND = 100;

/** Returns the fields of a file in Linux's `/proc`. There are none on other systems, or if the process has ended. */
function fieldsOf(path: string): string[] {
  try {
    return (
      readFileSync(`/proc/${path}`, "utf8")
        .replace(/^.*\) /, "")
        .match(/\S+/g) ?? []
    );
  } catch {
    return [];
  }
}

/** Returns the CPU ticks of a process and of its descendants, whether they are running or have ended. */
function ticksOf(pid: string): number {
  // These are `utime`, `stime`, `cutime`, and `cstime`.
  const own = fieldsOf(`${pid}/stat`).slice(11, 15).map(Number);
  return [...own, ...fieldsOf(`${pid}/task/${pid}/children`).map(ticksOf)].reduce((sum, one) => sum + one, 0);
}

/** Returns the CPU time of all threads of this process. On Linux, it includes the processes that it has started. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return ticksOf(`${process.pid}`) / TICKS_PER_SECOND || (user + system) / 1e6;
}

export const totalSeconds = (costs: readonly Cost[]): number =>
  costs.reduce((sum, { seconds }) => sum + seconds, 0);

/** Formats one line of a list of costs. */
export const costLine = (seconds: number, label: string): string =>
  `${seconds.toFixed(1).padStart(7)} s  ${label}`;

const labelOf = ({ file, test = "(outside its tests)" }: Cost): string => `${file}: ${test}`;

/** Reads the costs that a test process has logged, with one entry for each test. */
export function readCosts(path: string): Cost[] {
  const sums = new Map<string, Cost>();
  for (const line of existsSync(path) ? readFileSync(path, "utf8").split("\n").slice(0, -1) : []) {
    const cost: Cost = JSON.parse(line);
    sums.set(labelOf(cost), { ...cost, seconds: cost.seconds + (sums.get(labelOf(cost))?.seconds ?? 0) });
  }
  return [...sums.values()];
}

const tierOf = ({ file, test }: Cost): Tier =>
  file.endsWith(".slow.test.ts") || test?.endsWith(SLOW_MARK) ? "slow" : "quick";

/**
 * Lists the costliest tests, and names those that exceed their tier's budget.
 *
 * @param tier the tier of all tests. By default, each one is quick or slow, as it was declared.
 */
export function costLines(costs: readonly Cost[], tier?: Tier, listed = LISTED): string[] {
  const sorted = costs.filter(({ seconds }) => seconds >= 0.05).sort((a, b) => b.seconds - a.seconds);
  const list = sorted.slice(0, listed).map((one) => costLine(one.seconds, labelOf(one)));
  const excessive = sorted.flatMap((one) => {
    const { budget, remedy } = TIERS[tier ?? tierOf(one)];
    return one.seconds > budget
      ? `too costly: ${labelOf(one)} took ${one.seconds.toFixed(1)} s of its ${budget} s; ${remedy}`
      : [];
  });
  return list.length === 0 ? [] : ["costliest tests, by CPU time:", ...list, ...excessive];
}
