/** Hand-made points, runs, and simulators for testing the decisions of a search. */

import { constant, MACHINES, WORKLOAD } from "../../derive/structures.fixture.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import { UNDIAGNOSED } from "../../measure/diagnosis/diagnose.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import type { RunSummary, StudyTask } from "../../measure/estimation/task.ts";
import { planPoints } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { station } from "../../protocols/builders.ts";
import type { Executor } from "../../runs/executor.ts";
import { atOnce } from "../../runs/yielding.ts";
import { PARTS, type Part } from "../../simulation/timed/tracer.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { Duel, Winner } from "../crossover/duel.ts";
import type { Agreement, Checked, Claim, ValidityRow } from "./agreement.ts";
import { rangeAxis } from "./axis.ts";
import type { Line } from "./regions.ts";
import { type Sampled, type Simulator, settingsOf } from "./simulator.ts";
import { type Subject, specOf } from "./subject.ts";
import { MM1, RUN } from "./validity.fixture.ts";

export const COMMIT = { measure: "commitLatency", statistic: "mean" };
export const CLIENT = { measure: "clientLatency", statistic: "mean" };
export const OPTIONS = { ...RUN, over: "rate" } as const;
export const RATE = rangeAxis({ name: "rate", dimension: "rate", scale: "linear" }, [100, 900], {
  grid: 3,
  refine: 4,
});

export const interval = (mean: number, halfWidth = 0): Interval => ({
  mean,
  low: mean - halfWidth,
  high: mean + halfWidth,
  halfWidth,
  level: 0.99,
  n: 5,
});

const SYSTEM = station({
  network: { ...MACHINES.network, placement: [0], egress: null },
  serviceTime: 0.001,
  serviceScv: 0,
});

/** A server with the parameters `serviceTime` (1 ms) and `rate` (100/s). Even arrivals rule out control variates. */
export const STATION: Subject = {
  systemAt: ({ serviceTime = 0.001 }) => ({
    ...SYSTEM,
    settings: { ...SYSTEM.settings, serviceTime: Number(serviceTime) },
  }),
  workloadAt: ({ rate = 100 }) => ({
    ...WORKLOAD,
    payload: constant(0),
    arrivals: { process: "deterministic", rate: Number(rate) },
  }),
  points: [{}],
  compared: [],
  unitOf: () => "one",
  defaultModels: () => [],
};

/** The claim that a model is within 10% of the mean commit latency. */
export const claimFor = (model: ComparableModel = MM1): Claim => ({
  spec: specOf("test", model),
  output: "commitLatency",
  reference: COMMIT,
  tolerance: 0.1,
  precision: 0.01,
});

/** A run in which 500 requests succeed, with the given mean latencies. */
export function runWith(commit: number, changes: Partial<RunSummary> = {}, client = commit): RunSummary {
  const sample = (mean: number) => ({
    moments: { count: 500, mean, m2: 500 * mean ** 2, min: 0, max: 9 * mean },
    histogram: { bits: 9, zeros: 0, min: null, max: null, gaps: [], counts: [] },
  });
  return {
    latencies: { commitLatency: sample(commit), clientLatency: sample(client) },
    scalars: { throughput: 100 } as RunSummary["scalars"],
    own: {},
    halves: [commit, commit],
    load: null,
    seconds: 5,
    eighths: changes.halves?.flatMap((half) => [half, half, half, half]) ?? null,
    unfinished: {},
    postponedTimeouts: 0,
    orderDelay: 0,
    successRate: 1,
    open: 0,
    cut: false,
    ok: 500,
    failed: 0,
    unknown: 0,
    parts: null,
    untraced: 0,
    partsError: 0,
    seen: [],
    used: { disk: false, egress: false, ingress: false },
    events: 0,
    ...changes,
  };
}

/** A simulator whose runs come from a function. */
export function running(run: (index: number, task: StudyTask) => RunSummary): Simulator {
  const settings = settingsOf("test", OPTIONS, COMMIT, 5);
  const executor = {
    workers: 1,
    run: async (_: unknown, task: StudyTask) =>
      task.seeds.map((_seed, i) => ({ is: "done", value: run(task.first + i, task) })),
  } as unknown as Executor;
  return {
    context: {
      settings,
      measures: [COMMIT],
      executor,
      codes: new Map(),
      work: studyRuns,
      signal: undefined,
      finished() {},
      looked() {},
    },
    operations: () => 0,
    plan: (point, from = STATION) =>
      atOnce(planPoints([point], { system: from.systemAt, workload: from.workloadAt }, settings, [], []))[0],
    sample: () => Promise.reject(new Error("unexpected sample")),
    capacity: () => Promise.reject(new Error("unexpected search")),
  };
}

/** A simulator that fails the test if it is used. */
export const UNUSED = running(() => {
  throw new Error("unexpected run");
});

/** A simulator whose samples repeat one run per point. */
export const sampling = (
  at: (point: PointShape, isTraced: boolean) => readonly [RunSummary, Partial<Sampled["diagnosis"]>?],
): Simulator => ({
  ...UNUSED,
  async sample({ point }, count, isTraced = false) {
    const [run, diagnosis] = at(point, isTraced);
    return {
      summaries: Array.from({ length: count }, () => run),
      diagnosis: { ...UNDIAGNOSED, ...diagnosis },
    };
  },
});

export type Parts = Partial<Record<Part, number>>;

export const tracing = (at: (point: PointShape) => Parts): Simulator =>
  sampling((point, isTraced) => [
    runWith(1, { parts: isTraced ? PARTS.map((part) => at(point)[part] ?? 0) : null }),
  ]);

/** A simulator of a system whose capacity is within 1% of the point's `limit`. */
export const LIMITED: Simulator = {
  ...UNUSED,
  capacity: async ({ point: { limit } }) => interval(Number(limit), Number(limit) / 100),
};

const PLAN = UNUSED.plan({});

/** A point at which the model predicts 10 s. */
export function checked(
  rate: number,
  verdict: Agreement,
  error: number | null = null,
  changes: Partial<ValidityRow> = {},
): Checked {
  const simulated = error === null ? null : interval(10 + 10 * error, 0.25);
  const row: ValidityRow = {
    point: { rate },
    load: null,
    verdict,
    reason: null,
    state: "steady",
    predicted: 10,
    simulated,
    error,
    bottleneck: null,
    runs: 5,
    operations: 0,
    ...changes,
  };
  return {
    row,
    plan: { ...PLAN, point: row.point },
    prediction: {
      model: "test",
      outputs: { commitLatency: 10 },
      unstable: null,
      inapplicable: null,
      notRepresented: [],
    },
    warnings: [],
  };
}

export const lineThrough = (...points: Checked[]): Line => ({
  axis: RATE,
  at: 0,
  samples: points.map((one) => [Number(one.row.point.rate), one]),
});

const MARKS: Readonly<Record<string, readonly [Agreement, number | null]>> = {
  "=": ["inside", 0.05],
  "+": ["outside", 0.5],
  "-": ["outside", -0.25],
  "?": ["undecided", 0.1],
  "!": ["overloaded", null],
};

/** A line with one point per character (see `MARKS`), at 100/s, 200/s, and so on. */
export const lineOf = (marks: string): Line =>
  lineThrough(...[...marks].map((mark, i) => checked(100 * (i + 1), ...MARKS[mark])));

export const duelOf = (winner: Winner, changes: Partial<Duel> = {}): Duel => ({
  winner,
  simulated: [null, null],
  overloaded: [false, false],
  difference: null,
  warnings: [[], []],
  ...changes,
});
