/**
 * Simulates a retry storm: all servers behind a load balancer pause briefly, and the service may or may not
 * recover.
 */
import { seriesFigure } from "../../charts/figures/series.ts";
import { svgWithTips } from "../../charts/svg/svg.ts";
import { fault } from "../../core/spec/faults.ts";
import { parseQuantity } from "../../core/units.ts";
import { retryThreshold } from "../../models/balancing/retry-threshold.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import type { Storm } from "../messages.ts";
import { asLines } from "./single-run.ts";
import { Explored } from "./study.ts";
import type { ExploreState } from "./table.ts";

/**
 * These times are in multiples of the mean service time, so that a run takes equally long to simulate for any
 * service time.
 */
const TIMEOUT = 10;
const PAUSE_AT = 1000;
const PAUSE_LENGTH = 50;
const RUN_LENGTH = 4000;
/** The number of time buckets in the chart. */
const BUCKETS = 80;
const RECOVERY_CONDITION = "recoveredAfterPause";

/** The parameters of a retry storm run. Units are seconds and requests per second. */
export interface StormRun {
  /** Additional settings for `balancer`. */
  readonly settings: { readonly tryTimeout: number; readonly retries: number; readonly retryBudget?: number };
  readonly at: number;
  readonly lasts: number;
  readonly seconds: number;
  readonly rate: number;
  readonly operations: number;
}

export function stormRun({ values, storm }: ExploreState): StormRun {
  if (storm === null) throw new Error("explore: the state has no retry storm settings");
  const service = parseQuantity("explore: service", values["serviceTime"], "time");
  // Round, because these numbers appear in generated notebooks.
  const round = (value: number): number => Number(value.toPrecision(6));
  const [tryTimeout, at, lasts, seconds] = [TIMEOUT, PAUSE_AT, PAUSE_LENGTH, RUN_LENGTH].map((n) =>
    round(n * service),
  );
  const budget = storm["budget"] === "none" ? {} : { retryBudget: Number(storm["budget"]) };
  const rate = round((Number(storm["load"]) * Number(values["servers"])) / (100 * service));
  const settings = { tryTimeout, retries: Number(storm["retries"]), ...budget };
  return { settings, at, lasts, seconds, rate, operations: Math.round(rate * seconds) };
}

/**
 * Simulates one retry storm. Also uses the model to predict the lowest load at which retries keep the system
 * overloaded.
 */
export function storm(state: ExploreState, width: number, height = 340): Storm {
  const explored = new Explored(state);
  const { settings, at, lasts, seconds, rate, operations } = stormRun(state);
  const faults = Array.from({ length: Number(state.values["servers"]) }, (_, i) =>
    fault.pause({ node: i + 1, at, lasts }),
  );
  const system = { ...explored.system, settings: { ...explored.system.settings, ...settings }, faults };
  const options = { seed: state.seed, operations, history: "keep", moments: [RECOVERY_CONDITION] } as const;
  const run = simulateRun(protocolNamed(system.protocol), system, explored.load(rate), options);
  const figure = seriesFigure({
    title: false,
    x: { name: "time", dimension: "time" },
    y: { name: "successful requests [%]" },
    series: [{ measure: "successful", simulated: successRates(run.history, seconds) }],
    knees: [{ x: at, label: "pause starts" }],
    width,
    height,
  });
  const { retries, retryBudget: budget } = settings;
  return {
    svg: svgWithTips({ ...figure, data: asLines(figure.data) }),
    threshold: retryThreshold({ retries, ...(budget === undefined ? {} : { budget }) }).threshold,
    recovered: run.own[RECOVERY_CONDITION],
    stop: lasts,
    seconds,
  };
}

/** Returns the percentage of requests that succeeded, bucketed by start time. */
export function successRates(
  history: readonly Pick<RunResult["history"][number], "invoked" | "outcome">[],
  seconds: number,
): { readonly x: number; readonly y: number }[] {
  const parts = Array.from({ length: BUCKETS }, () => ({ all: 0, good: 0 }));
  for (const { invoked, outcome } of history) {
    const part = parts[Math.floor((invoked / seconds) * BUCKETS)];
    if (part === undefined) continue;
    part.all++;
    if (outcome === "ok") part.good++;
  }
  return parts.flatMap(({ all, good }, i) =>
    all === 0 ? [] : [{ x: ((i + 0.5) * seconds) / BUCKETS, y: (100 * good) / all }],
  );
}
