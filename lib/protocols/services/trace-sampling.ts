/** Estimates how far the load on a resource may be off because it rests on a limited sample of traces. */
import type { Duration, ServiceCall, ServiceGraph, ServiceStep, Steps } from "../../core/services/graph.ts";
import { branchAt, recordedAt } from "./step-draws.ts";

/** The 97.5% quantile of the normal distribution. */
const Z = 1.96;
/** Relative difference up to which an endpoint's share counts as the traced one, which is rounded. */
const SAME_SHARE = 0.002;
/** Largest number of an endpoint's requests from which the variance is estimated. */
const MAX_REPLAYED = 2000;

export interface SamplingError {
  readonly traces: number;
  /** Half-width of the load's 95% confidence interval, relative to the load. */
  readonly error: number;
}

/** Returns the seconds for which the request at the position `draw` holds a resource when nothing queues. */
function holdingTime({ services }: ServiceGraph, resource: string, entry: ServiceCall, draw: number): number {
  let held = 0;
  const use = (name: string, seconds: number): void => {
    if (name === resource) held += seconds;
  };
  const timeOf = (time: Duration, at: number): number =>
    time.distribution === null ? recordedAt(time.recorded, at) : time.mean;
  const visit = ({ to, steps, delay }: ServiceCall, at: number, times: number): number => {
    const seconds = inSteps(steps, to, at, times);
    if (!services[to].async) use(`worker pool of ${services[to].name}`, times * seconds);
    return seconds + (delay === null ? 0 : timeOf(delay, at));
  };
  const inSteps = (steps: Steps, index: number, at: number, times: number): number =>
    steps.reduce((sum, step) => sum + inStep(step, index, at, times), 0);
  const inStep = (step: ServiceStep, index: number, at: number, times: number): number => {
    const { name, async: isAsync } = services[index];
    const route = (to: number): string => `pool from ${name} to ${services[to].name}`;
    if (step.kind === "cache") return 0;
    if ("time" in step) {
      const seconds = timeOf(step.time, at);
      if (step.kind === "work") use(`CPU limit of ${name}`, times * seconds);
      if (step.kind === "work" && isAsync) use(`worker pool of ${name}`, times * seconds);
      return seconds;
    }
    if ("calls" in step) {
      const waits = step.calls.map((call) => {
        const seconds = visit(call, at, times);
        use(`socket ${route(call.to)}`, times * seconds);
        if (!call.isHeld) use(`connection ${route(call.to)}`, times * seconds);
        return seconds;
      });
      return step.kind === "queue" ? 0 : Math.max(...waits);
    }
    if (step.kind === "oneOf" && step.replays > 0) {
      const [{ steps }, position] = branchAt(step.blocks, at);
      return inSteps(steps, index, position, times);
    }
    const lanes = step.blocks.map((block) => inSteps(block.steps, index, at, times * block.times));
    if (step.kind === "background") return 0;
    if (step.kind === "hold") use(`connection ${route(step.to)}`, times * lanes[0]);
    if (step.kind === "parallel" || (step.kind === "repeat" && step.fanOut)) return Math.max(...lanes);
    return lanes.reduce((sum, seconds, i) => sum + step.blocks[i].times * seconds, 0);
  };
  visit(entry, draw, 1);
  return held;
}

/**
 * Returns the sampling error of the load on a resource, such as "worker pool of stock". It covers the traced
 * durations, and the mix of endpoints unless that differs from the traces. Null if no traces use the resource.
 */
export function samplingError(graph: ServiceGraph, resource: string): SamplingError | null {
  if (!graph.isTraced) return null;
  const endpoints = graph.entries.map(({ share, call }) => {
    const [first] = call.steps;
    const count = first?.kind === "oneOf" ? first.replays : 0;
    const length = Math.max(1, Math.min(MAX_REPLAYED, Math.round(count)));
    const times = Array.from({ length }, (_, i) => holdingTime(graph, resource, call, (i + 0.5) / length));
    const mean = times.reduce((sum, one) => sum + one, 0) / length;
    const squares = times.reduce((sum, one) => sum + (one - mean) ** 2, 0);
    return { share, count, mean, ofMean: length > 1 ? squares / (length - 1) / count : 0 };
  });
  const total = (of: (one: (typeof endpoints)[number]) => number): number =>
    endpoints.reduce((sum, one) => sum + of(one), 0);
  const traces = total(({ count }) => count);
  const load = total(({ share, mean }) => share * mean);
  if (traces === 0 || !(load > 0)) return null;
  const isTracedMix = endpoints.every(
    ({ share, count }) => Math.abs(share - count / traces) <= SAME_SHARE * share,
  );
  const ofMix = isTracedMix ? total(({ share, mean }) => share * (mean - load) ** 2) / traces : 0;
  return { traces, error: (Z * Math.sqrt(ofMix + total(({ share, ofMean }) => share ** 2 * ofMean))) / load };
}
