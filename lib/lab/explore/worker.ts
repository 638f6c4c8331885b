/**
 * Explore's web worker, which draws the model's curve and runs simulations. The page starts several
 * instances, so that the sliders never wait for a simulation.
 */

import { messageOf } from "../../core/errors.ts";
import { yieldToEventLoop } from "../../runs/yielding.ts";
import type { Answer, ExploredPoint, Question } from "../messages.ts";
import { exploreFigure, type StateWithCurves } from "./figure.ts";
import { simulatePoints } from "./points.ts";
import { rangeOf, type SliderRange } from "./slider-ranges.ts";
import { type Curve, curveOf, Explored, sketchOf } from "./study.ts";
import { type ExploreState, readState, variantsOf } from "./table.ts";
import { handleTool } from "./tools.ts";

/** The part of the worker's global scope that this module uses. */
declare const self: {
  onmessage: (event: { readonly data: Question }) => void;
  postMessage(answer: Answer): void;
};

const reply = (answer: Answer): void => self.postMessage(answer);

let shown: StateWithCurves | undefined;
let running = new AbortController();
/** The id of the most recently requested curve. */
let latest = 0;

const renderChart = (points: readonly ExploredPoint[], width: number, titled: boolean): string =>
  shown === undefined ? "" : exploreFigure(shown, points, { width, titled });

async function drawCurve(id: number, state: ExploreState, width: number, sketch: boolean): Promise<void> {
  latest = id;
  shown = undefined;
  const all = variantsOf(state).map((variant) => new Explored(variant.state));
  const curves: Curve[] = sketch ? all.map(sketchOf) : [];
  for (const explored of sketch ? [] : all) {
    const steps = curveOf(explored);
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) {
      await yieldToEventLoop();
      if (latest !== id) return;
    }
    curves.push(step.value);
  }
  shown = { state, curves };
  const [{ inapplicable }] = all;
  const why =
    inapplicable === null
      ? "Explore has no model of this system."
      : `The model does not apply (${inapplicable}).`;
  const noModel = all.some(({ hasModel }) => hasModel) ? null : why;
  reply({ is: "curve", id, svg: renderChart([], width, false), noModel });
  if (!sketch) await reportRanges(id, state);
}

/** Sends the sliders' ranges, unless a slider moves first. */
async function reportRanges(id: number, state: ExploreState): Promise<void> {
  const ranges: Record<string, SliderRange> = {};
  for (const knob of state.system.knobs.filter(({ choices }) => choices === undefined)) {
    await yieldToEventLoop();
    if (latest !== id) return;
    ranges[knob.name] = rangeOf(state, knob);
  }
  reply({ is: "ranges", id, ranges });
}

async function handleRequest(request: Question): Promise<void> {
  const { id } = request;
  if (request.ask === "draw") {
    const { points, width, titled } = request;
    reply({ is: "drawn", id, svg: renderChart(points, width, titled), titled });
  } else if (request.ask === "simulate") {
    running.abort();
    running = new AbortController();
    if (request.state !== null) await simulatePoints(id, readState(request.state), running.signal, reply);
  } else if (request.ask === "curve")
    await drawCurve(id, readState(request.state), request.width, request.sketch);
  else await handleTool(request, reply);
}

self.onmessage = ({ data }) => {
  handleRequest(data).catch((error: unknown) => {
    reply({ is: "wrong", id: data.id, message: messageOf(error) });
  });
};
