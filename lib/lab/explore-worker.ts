/**
 * Explore's web worker, which draws the model's curve and runs simulations. The page starts several
 * instances, so that the sliders never wait for a simulation.
 */
import { nextTurn } from "../runs/turns.ts";
import { exploreFigure, type StateWithCurve } from "./explore-figure.ts";
import { findSmallestSize } from "./explore-sizing.ts";
import { curveOf, Explored, ratesUpTo, sketchOf } from "./explore-study.ts";
import { type ExploreState, readState, TOLERANCE } from "./explore-table.ts";
import { exploredNotebook } from "./explored-notebook.ts";
import type { Answer, ExploredPoint, Question } from "./messages.ts";
import { motion } from "./motion.ts";
import { messagesAt, timeLine } from "./single-run.ts";
import { storm } from "./storm.ts";

/** The part of the worker's global scope that this module uses. */
declare const self: {
  onmessage: (event: { readonly data: Question }) => void;
  postMessage(answer: Answer): void;
};

let shown: StateWithCurve | undefined;
let running = new AbortController();
let sizing = new AbortController();
/** The id of the most recently requested curve. */
let latest = 0;
/** Options for a quick preview at the lowest rate. Its result is shown until the full runs finish. */
const PREVIEW_OPTIONS = {
  operations: 200,
  warmUp: { rule: "fixed", operations: 40 },
  precision: TOLERANCE,
} as const;

const renderChart = (points: readonly ExploredPoint[], width: number, titled: boolean): string =>
  shown === undefined ? "" : exploreFigure(shown, points, width, titled);

async function simulate(id: number, state: ExploreState): Promise<void> {
  const { signal } = running;
  const explored = new Explored(state);
  const rates = ratesUpTo(explored.limit());
  self.postMessage({ is: "rates", id, rates });
  const run = { ...explored.run, histories: false, progress: false, signal };
  for (const [i, rate] of [rates[0], ...rates].entries()) {
    // Skip the preview for percentiles, which need full-length runs.
    if (i === 0 && explored.measure !== "commitLatency") continue;
    const result = await explored.study([rate]).run(i === 0 ? { ...run, ...PREVIEW_OPTIONS } : run);
    const [row] = result.rows;
    if (signal.aborted || row === undefined) return;
    const estimate = row.measures.commitLatency;
    const compared = row.comparisons.find(({ measure }) => measure === explored.measure);
    const { prediction = null, error = null, verdict = null } = compared ?? {};
    const value = explored.measure === "commitLatency" ? estimate : estimate?.quantiles["p99"];
    const simulated = value == null ? null : { mean: value.mean, low: value.low, high: value.high };
    // The preview run may end before a slow disk's first writes complete. A missing result therefore does not
    // indicate overload.
    if (i === 0 && simulated === null) continue;
    const warnings = i === 0 ? [] : row.warnings;
    self.postMessage({
      is: "point",
      id,
      point: { rate, simulated, model: prediction, error, verdict, warnings },
    });
  }
  self.postMessage({ is: "done", id });
}

async function drawCurve(id: number, state: ExploreState, width: number, sketch: boolean): Promise<void> {
  latest = id;
  const explored = new Explored(state);
  if (sketch) shown = { state, curve: sketchOf(explored) };
  else {
    const steps = curveOf(explored);
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) {
      await nextTurn();
      if (latest !== id) return;
    }
    shown = { state, curve: step.value };
  }
  self.postMessage({ is: "curve", id, svg: renderChart([], width, false) });
}

async function handleRequest(request: Question): Promise<void> {
  const { id } = request;
  if (request.ask === "draw") {
    const { points, width, titled } = request;
    self.postMessage({ is: "drawn", id, svg: renderChart(points, width, titled), titled });
    return;
  }
  if (request.ask === "simulate") {
    running.abort();
    running = new AbortController();
    if (request.state !== null) await simulate(id, readState(request.state));
    return;
  }
  if (request.ask === "notebook") {
    const { state, rates, crash } = request.study;
    const text = `${JSON.stringify(exploredNotebook(readState(state), rates, crash), null, 1)}\n`;
    self.postMessage({ is: "notebook", id, text });
    return;
  }
  const state = readState(request.state);
  if (request.ask === "size") {
    sizing.abort();
    sizing = new AbortController();
    const { headline, reasons } = await findSmallestSize(state, sizing.signal);
    self.postMessage({ is: "sized", id, headline, reasons });
    return;
  }
  if (request.ask === "motion") {
    self.postMessage({ is: "motion", id, trace: motion(state, request.faults) });
    return;
  }
  const { width } = request;
  if (request.ask === "curve") await drawCurve(id, state, width, request.sketch);
  else if (request.ask === "timeLine") self.postMessage({ is: "timeLine", id, line: timeLine(state, width) });
  else if (request.ask === "messages")
    self.postMessage({ is: "messages", id, svg: messagesAt(state, request.rate, width) });
  else self.postMessage({ is: "storm", id, storm: storm(state, width) });
}

self.onmessage = ({ data }) => {
  handleRequest(data).catch((error: unknown) => {
    const message = error instanceof Error ? error.message : String(error);
    self.postMessage({ is: "wrong", id: data.id, message });
  });
};
