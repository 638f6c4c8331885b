/** Studies a situation, and counts how its result relates to the known answer. */
import { type Interval, type StudyRow, study } from "protolab";
import { type Executor, inThisThread } from "../../../lib/runs/executor.ts";
import { answerOf, loadOf } from "./queues.ts";
import { SITUATIONS, type Situation } from "./situations.ts";
import { metricOf, scenarioOf } from "./ways.ts";

/** Numbers of studies, apart from `events`. A trusted one has a mean and a p99, and no warning. */
export const NO_COUNTS = {
  stable: 0,
  trusted: 0,
  meanCovered: 0,
  p99Covered: 0,
  farOff: 0,
  healthy: 0,
  falseAlarms: 0,
  calledUnstable: 0,
  overloaded: 0,
  calledSteady: 0,
  events: 0,
};
export type Counts = typeof NO_COUNTS;

export function added(all: readonly Partial<Counts>[]): Counts {
  const sum = { ...NO_COUNTS };
  for (const one of all) for (const name of Object.keys(sum) as (keyof Counts)[]) sum[name] += one[name] ?? 0;
  return sum;
}

export const isOverloaded = ({ queues }: Situation): boolean => queues.room === 0 && loadOf(queues) >= 1;

/** Whether the load is at most 80%, the tail is light, and nothing is slower than a default run. */
const isHealthy = ({ queues }: Situation): boolean =>
  loadOf(queues) < 0.801 && queues.scv <= 1 && queues.shape + queues.down + queues.late === 0;

/** The warnings that state the rejections of a bounded queue, which are part of its answer. */
const REJECTIONS = ["lost-requests", "counted-rejections"];

export async function studied(
  situation: Situation,
  seed: number,
): Promise<{ row: StudyRow; events: number }> {
  const { way, queues, faults, options, requests } = situation;
  let events = 0;
  const counting: Executor = {
    workers: 1,
    async run(...task) {
      const outcomes = await inThisThread.run(...task);
      for (const one of outcomes) events += (one as { value?: { events?: number } }).value?.events ?? 0;
      return outcomes;
    },
  };
  // A fault makes the outages in place of the system's own code.
  const system = scenarioOf(way, faults ? { ...queues, up: 0, down: 0 } : queues, faults, requests);
  const { rows } = await study(system).runWith(
    { seed, progress: false, measure: metricOf(way), ...options },
    counting,
  );
  return { row: rows[0], events };
}

const answers = new Map<string, ReturnType<typeof answerOf>>();

export function countsOf(situation: Situation, { state, warnings, measures }: StudyRow): Partial<Counts> {
  const { way, queues, faults, regime, name } = situation;
  if (isOverloaded(situation)) return { overloaded: 1, calledSteady: Number(state === "steady") };
  const { mean, p99 } = answers.get(regime + name) ?? answerOf(queues, faults !== undefined);
  answers.set(regime + name, { mean, p99 });
  const found = measures[metricOf(way)];
  const isWarned = warnings.some(({ code = "" }) => queues.room === 0 || !REJECTIONS.includes(code));
  const healthy = Number(isHealthy(situation));
  if (isWarned || !found?.quantiles.p99)
    return { stable: 1, healthy, falseAlarms: healthy, calledUnstable: Number(state === "unstable") };
  const covers = ({ low, high }: Interval, value: number): number => Number(low <= value && value <= high);
  const meanCovered = covers(found, mean);
  const p99Covered = covers(found.quantiles.p99, p99);
  const farOff = Number(Math.abs(found.mean - mean) > Math.max(2 * found.halfWidth, 0.1 * mean));
  return { stable: 1, healthy, trusted: 1, meanCovered, p99Covered, farOff };
}

/** Number of trusted studies that a regime needs, and the limits on the seeds of a stable and an overloaded situation. */
const TRUSTED = 200;
const MAX_SEEDS = 20;
const OVERLOAD_SEEDS = 3;

/** Studies all situations of a regime with one seed after another, until enough results are trusted. */
export async function scoreOf(regime: string, firstSeed: number): Promise<Counts> {
  const all: Partial<Counts>[] = [];
  for (let round = 0; round < MAX_SEEDS && added(all).trusted < TRUSTED; round++)
    for (const [i, situation] of SITUATIONS.entries()) {
      if (situation.regime !== regime || (isOverloaded(situation) && round >= OVERLOAD_SEEDS)) continue;
      const { row, events } = await studied(situation, firstSeed + round * SITUATIONS.length + i);
      all.push({ ...countsOf(situation, row), events });
    }
  return added(all);
}
