/**
 * Simulates each load balancing policy at each utilization and server count, and compares the results with
 * theory. The runs execute on workers.
 */

import { controlledInterval } from "../../../lib/evidence/published/supermarket-simulation.ts";
import { callTask } from "../../../lib/runs/call-task.ts";
import { runCalls } from "../../../lib/runs/run-calls.ts";
import { type Interval, replicationInterval } from "../../../lib/statistics/interval.ts";
import { type Verdict, verdict } from "../../../lib/statistics/verdict.ts";
import { type Load, ORDERS, type Order, type PolicyCase, type Theory } from "./cases.ts";
import { type PolicyResult, type PolicyRun, policyRuns } from "./policy-run.ts";

/** Runs per point. Load-sharing and adaptive policies use `FEWER_REPLICATIONS` with ten or more servers. */
const REPLICATIONS = 16;
const FEWER_REPLICATIONS = 6;
/** Warm-up length, in M/M/1 relaxation times of (1 − √ρ)^−2 mean service times each. */
const WARM_UP_RELAXATIONS = 3;
const MIN_WARM_UP = 1000;
/** Minimum numbers of control intervals that an adaptive policy spends in warm-up and in measurement. */
const WARM_UP_PERIODS = 4;
const MEASURED_PERIODS = 6;

/** The simulated and theoretical latency of one policy at one utilization and server count. */
export interface GridRow {
  readonly policy: PolicyCase["policy"];
  readonly servers: number;
  readonly load: number;
  /** Mean response time, in mean service times. */
  readonly simulated: Interval;
  readonly theory: Theory;
  readonly tolerance: number;
  /**
   * The result of comparing the simulation with theory. If theory gives a single value, the comparison allows
   * the tolerance. If theory gives bounds, no tolerance is allowed. Null if theory gives no number.
   */
  readonly verdict: Verdict | null;
  readonly operations: number;
}

/**
 * A comparison of two policies at one utilization and server count, with the same arrivals and service times.
 */
export interface OrderRow extends Order {
  readonly servers: number;
  readonly load: number;
  /** Mean response time of `better` minus that of `worse`, from paired runs. */
  readonly difference: Interval;
  readonly verdict: "holds" | "fails" | "undecided";
}

export interface Grid {
  readonly rows: readonly GridRow[];
  readonly orders: readonly OrderRow[];
  /** False if the run was aborted, in which case only the finished points are included. */
  readonly complete: boolean;
  /** Number of points in the requested grid, whether or not they finished. */
  readonly points: number;
}

export interface GridOptions {
  readonly policies: readonly PolicyCase[];
  readonly sizes: readonly number[];
  readonly loads: readonly Load[];
  /** Multiplier for the number of operations. */
  readonly effort: number;
  /** Whether to simulate every message instead of only the queues. */
  readonly messages: boolean;
  readonly workers: number;
  /** The backend, as in `study.run`: `threads` (the default) or Redis workers. */
  readonly on?: string | undefined;
  readonly signal: AbortSignal;
  readonly progress?: (fraction: number, text: string) => void;
}

/**
 * Plans one policy's runs. The policies that `ORDERS` compares get equal run lengths at each utilization and
 * server count, so that their runs can be paired by seed.
 */
export function tasksOf(
  one: PolicyCase,
  servers: number,
  load: Load,
  { effort, messages }: Pick<GridOptions, "effort" | "messages">,
): PolicyRun[] {
  const { rho, operations } = load;
  const period = servers * rho * (one.period?.(rho) ?? 0);
  const count = (one.independent && period === 0) || servers < 10 ? REPLICATIONS : FEWER_REPLICATIONS;
  const relaxation = servers / (1 - Math.sqrt(rho)) ** 2;
  const windows = {
    warmUp: Math.ceil(Math.max(MIN_WARM_UP + WARM_UP_RELAXATIONS * relaxation, WARM_UP_PERIODS * period)),
    operations: Math.ceil(effort * Math.max(operations / REPLICATIONS, MEASURED_PERIODS * period)),
  };
  return Array.from({ length: count }, (_, seed) => ({
    policy: one.policy,
    servers,
    rho,
    ...windows,
    seed,
    messages,
  }));
}

/** Combines one policy's runs into a row with a verdict. */
export function rowOf(
  one: PolicyCase,
  servers: number,
  load: Load,
  runs: readonly PolicyResult[],
  operations: number,
): GridRow {
  const simulated = controlledInterval(runs);
  const theory = one.theory(servers, load.rho);
  const base = { policy: one.policy, servers, load: load.rho, simulated, theory, operations };
  return {
    ...base,
    tolerance: load.tolerance,
    verdict: verdictAgainstTheory(simulated, theory, load.tolerance),
  };
}

function verdictAgainstTheory(simulated: Interval, theory: Theory, tolerance: number): Verdict | null {
  if (theory.kind === "orders") return null;
  if (theory.kind === "formula") return verdict(simulated, theory.time, tolerance);
  const { low, high } = theory;
  return verdict(simulated, (low + high) / 2, { absolute: (high - low) / 2 });
}

/** Compares two policies using runs paired by seed, so that their common sampling noise cancels. */
export function orderOf(
  order: Order,
  servers: number,
  load: number,
  better: readonly PolicyResult[],
  worse: readonly PolicyResult[],
): OrderRow {
  const pairs = Math.min(better.length, worse.length);
  const difference = replicationInterval(
    Array.from({ length: pairs }, (_, i) => better[i].time - worse[i].time),
  );
  const verdict = difference.high <= 0 ? "holds" : difference.low > 0 ? "fails" : "undecided";
  return { ...order, servers, load, difference, verdict };
}

/**
 * Runs the grid. The results and their order do not depend on the number of workers. After an abort, the
 * finished points are still evaluated.
 */
export async function runGrid(options: GridOptions): Promise<Grid> {
  const { policies, sizes, loads } = options;
  const points = sizes.flatMap((servers) => loads.map((load) => ({ servers, load })));
  const plans = points.map(({ servers, load }) =>
    policies.map((one) => tasksOf(one, servers, load, options)),
  );
  return evaluateGrid(options, points, plans, await runPlans(plans, options));
}

/**
 * Executes the runs and returns their results by point and policy. After an abort, some results are missing.
 */
async function runPlans(
  plans: readonly (readonly PolicyRun[][])[],
  { workers, on, signal, progress }: GridOptions,
): Promise<PolicyResult[][][]> {
  const results = plans.map((plan) => plan.map((): PolicyResult[] => []));
  const queue = plans.flatMap((plan, i) =>
    plan.flatMap((tasks, j) => tasks.map((task, k) => ({ task, k, into: results[i][j] }))),
  );
  const total = queue.reduce((sum, { task }) => sum + task.operations + task.warmUp, 0);
  let done = 0;
  const pieces = queue.map(({ task }) =>
    callTask("replication", `${task.policy}, ${task.servers} servers at ${task.rho}`, task.seed, task),
  );
  await runCalls(policyRuns, pieces, {
    workers,
    on,
    signal,
    finished(index, result) {
      const { task, k, into } = queue[index];
      into[k] = result;
      done += task.operations + task.warmUp;
      progress?.(done / total, pieces[index].point);
    },
  });
  return results;
}

function evaluateGrid(
  { policies }: GridOptions,
  points: readonly { readonly servers: number; readonly load: Load }[],
  plans: readonly (readonly PolicyRun[][])[],
  results: readonly (readonly PolicyResult[][])[],
): Grid {
  const rows: GridRow[] = [];
  const orders: OrderRow[] = [];
  // A run that did not finish leaves a hole in the array, which `flat` skips.
  const isComplete = (i: number, j: number): boolean => results[i][j].flat().length === plans[i][j].length;
  for (const [i, { servers, load }] of points.entries()) {
    for (const [j, one] of policies.entries()) {
      if (!isComplete(i, j)) continue;
      const operations = plans[i][j].reduce((sum, task) => sum + task.operations, 0);
      rows.push(rowOf(one, servers, load, results[i][j], operations));
    }
    for (const order of ORDERS) {
      const [better, worse] = [order.better, order.worse].map((name) =>
        policies.findIndex(({ policy }) => policy === name),
      );
      if (better < 0 || worse < 0 || servers <= (order.above ?? 0)) continue;
      if (!isComplete(i, better) || !isComplete(i, worse)) continue;
      orders.push(orderOf(order, servers, load.rho, results[i][better], results[i][worse]));
    }
  }
  const all = points.length * policies.length;
  return { rows, orders, complete: rows.length === all, points: all };
}
