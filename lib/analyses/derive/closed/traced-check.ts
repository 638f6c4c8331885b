/** Checks a derived formula where nothing was simulated, against a few traced requests. */
import { Memo } from "../../../core/collections/memo.ts";
import { LimitError, orElse, REJECTIONS } from "../../../core/errors.ts";
import { largest } from "../../../core/general-metrics.ts";
import { canonicalJson } from "../../../core/spec/system.ts";
import { subjectOf } from "../../../derive/trace/subject.ts";
import { type TracedCosts, tracedCosts } from "../../../derive/trace/traced-costs.ts";
import type { EquationModel } from "../../../formula/short-equations.ts";
import { boundInputs, type Case } from "../../../measure/comparison/bound-inputs.ts";
import type { ComparableModel, Traced } from "../../../measure/comparison/comparison.ts";
import { IDLE_RATE } from "../../../measure/comparison/operational-laws.ts";
import { UTILIZATION } from "../../../measure/metrics/load-metrics.ts";
import { metricIn } from "../../../measure/metrics/metrics.ts";
import { membersOf, readNodeSet } from "../../../measure/metrics/node-sets.ts";
import { possibleWait } from "./unchecked-wait.ts";
import { tailsAmong } from "./wanted.ts";

/** The number of traces that a formula keeps. */
const KEPT = 64;

type Metrics = Readonly<Record<string, number | undefined>>;

/** Returns the metrics that a formula gives with some other inputs. */
function metricsAt(model: EquationModel, at: Case, changes: Readonly<Record<string, number>> = {}): Metrics {
  const own = Object.entries(changes).filter(([name]) => name in model.inputs);
  const answer = model.evaluate({ ...boundInputs(model, at, null), ...Object.fromEntries(own) });
  const metrics = Object.entries(model.predicts ?? {}).map(([name, output]) => [
    name,
    answer.stable ? answer.outputs[output] : undefined,
  ]);
  return Object.fromEntries(metrics);
}

/** Returns the metrics that a formula gives for a request that is alone, and the rate at which it gives them. */
const aloneAt = (model: EquationModel, at: Case): Metrics => ({
  throughput: IDLE_RATE,
  ...metricsAt(model, at, { rate: IDLE_RATE, users: 1, idleCpu: 0, idleLink: 0 }),
});

/** Returns a latency's wait as a fraction of the idle one. It is the formula's wait or the traced demand's, whichever is longer. */
function uncheckedIn(model: EquationModel, at: Case, metric: string, traced: TracedCosts): number {
  const measure = metricIn(metric);
  if (measure !== "commitLatency" && measure !== "clientLatency") return 0;
  const [tail] = tailsAmong([metric]);
  const loaded = metricsAt(model, at)[tail?.name ?? measure] ?? Number.POSITIVE_INFINITY;
  const alone = { latency: traced.clientLatency, demand: largest(traced.demands) };
  const waits = [
    loaded - Number(aloneAt(model, at)[measure]),
    possibleWait(at.workload.arrivals, alone, tail?.p),
  ];
  return largest(waits) / traced[measure];
}

/** Returns the traced value over the formula's, for each cost behind a metric. A latency has its path and its bottleneck. */
function ratiosOf(metric: string, alone: Metrics, traced: TracedCosts): number[] {
  const ofLoad = (name: string): number => {
    const demand = largest(membersOf(readNodeSet(name), traced.roles).map((node) => traced.demands[node]));
    return (demand * Number(alone["throughput"])) / Number(alone[name]);
  };
  const measure = metricIn(metric);
  if (measure === "commitLatency" || measure === "clientLatency")
    return [traced[measure] / Number(alone[measure]), ofLoad(UTILIZATION)];
  if (measure === "capacity") return [largest(traced.demands) * Number(alone[measure])];
  return readNodeSet(measure).stem === UTILIZATION ? [ofLoad(measure)] : [];
}

export function tracerOf(model: EquationModel, seed: number): NonNullable<ComparableModel["traceAt"]> {
  const known = new Memo<readonly [TracedCosts, events: number]>(KEPT);
  return (at, metric) =>
    orElse([...REJECTIONS, LimitError], undefined, (): Traced | undefined => {
      const { system, workload } = at;
      const [traced, events] = known.get(canonicalJson([system, workload]), () => {
        const subject = subjectOf(system, workload, { seed, pause: async () => {} });
        return [tracedCosts(subject), subject.spent.events];
      });
      const errors = ratiosOf(metric, aloneAt(model, at), traced).map((ratio) => Math.abs(ratio - 1));
      return errors.length > 0 && errors.every(Number.isFinite)
        ? { error: largest(errors), unchecked: uncheckedIn(model, at, metric, traced), events }
        : undefined;
    });
}
