/** Names the latency component that accounts for a model's error, from traced runs. */

import { LATENCY_NAMES } from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { PARTS, type Part } from "../../simulation/timed/tracer.ts";
import type { Checked, Claim } from "./agreement.ts";
import { quantityText } from "./axis.ts";
import type { Simulator } from "./simulator.ts";

/** The latency component that a model misses at a point. Times are means, in seconds. */
export interface MissedComponent {
  readonly point: PointShape;
  readonly component: Part;
  /**
   * The evidence for the component:
   *
   * - `model`: the model predicts it, and this prediction has the largest error.
   * - `growth`: of the components that the model does not predict, its change since the point where the model
   *   fits best is closest to the change in the error.
   * - `size`: the error is about the same everywhere, and the component's size is closest to the error.
   */
  readonly basis: "model" | "growth" | "size";
  readonly simulated: number;
  /** The model's value of the component, its value where the model fits best, or 0, depending on `basis`. */
  readonly baseline: number;
  /** Simulated minus predicted latency. */
  readonly missing: number;
}

const LABELS: Readonly<Record<Part, string>> = {
  clientPropagation: "the delay between client and server",
  ingress: "time on the receiver's link",
  cpuWait: "CPU queueing",
  cpu: "CPU time",
  egressWait: "queueing at the sender's link",
  egressTransmission: "transmission time",
  propagation: "propagation delay",
  quorumWait: "the wait for the rest of the quorum",
  diskWait: "disk queueing",
  disk: "disk write time",
  batchWait: "the wait for a batch or pipeline slot",
};
const TRACED_RUNS = 5;
/** A component must amount to at least this fraction of the error to be named. */
const MIN_FRACTION = 0.4;

type Times = Readonly<Record<Part, number>>;

async function trace(on: Simulator, { plan }: Checked): Promise<Times | null> {
  const { summaries } = await on.sample(plan, TRACED_RUNS, true);
  const runs = summaries.flatMap(({ parts }) => (parts === null ? [] : [parts]));
  if (runs.length < TRACED_RUNS) return null;
  const mean = (i: number): number => runs.reduce((sum, parts) => sum + parts[i], 0) / runs.length;
  return Object.fromEntries(PARTS.map((part, i) => [part, mean(i)])) as Times;
}

const isMeanLatency = ({ measure, statistic }: Claim["reference"]): boolean =>
  (LATENCY_NAMES as string[]).includes(measure) && statistic === "mean";

const partsOf = ({ measure }: Claim["reference"]): Part[] =>
  PARTS.filter((part) => part !== "clientPropagation" || measure === "clientLatency");

const missingAt = ({ row }: Checked): number => (row.simulated?.mean ?? 0) - (row.predicted ?? 0);

/**
 * Traces a point at which the model fails. Returns null if the metric is not a mean latency, or if no single
 * component accounts for the error.
 * @param best the point at which the model fits best, if it holds anywhere
 */
export async function missedComponent(
  on: Simulator,
  { reference }: Claim,
  outside: Checked,
  best: Checked | undefined,
): Promise<MissedComponent | null> {
  const { outputs } = outside.prediction;
  const times = isMeanLatency(reference) && outside.row.error !== null ? await trace(on, outside) : null;
  if (times === null || outputs === null) return null;
  const missing = missingAt(outside);
  const known = { point: outside.row.point, missing };
  const parts = partsOf(reference);
  const modeled = parts.filter((part) => Object.hasOwn(outputs, part));
  // A model without a separate quorum wait counts it as propagation.
  const isMerged = modeled.includes("propagation") && !modeled.includes("quorumWait");
  const simulated = (part: Part): number =>
    times[part] + (isMerged && part === "propagation" ? times.quorumWait : 0);
  const explained = (part: Part): number => (simulated(part) - outputs[part]) / missing;
  const [worst] = [...modeled].sort((a, b) => explained(b) - explained(a));
  const others = parts.filter((part) => !modeled.includes(part) && !(isMerged && part === "quorumWait"));
  const rest = others.length === 0 ? 0 : 1 - modeled.reduce((sum, part) => sum + explained(part), 0);
  if (worst !== undefined && explained(worst) >= Math.max(rest, MIN_FRACTION))
    return {
      ...known,
      component: worst,
      basis: "model",
      simulated: simulated(worst),
      baseline: outputs[worst],
    };
  // A model that is too high everywhere includes time that the trace does not have.
  // If the model misses about as much where it fits best, no component's growth can explain the error.
  const hasGrown = best !== undefined && Math.abs((missing - missingAt(best)) / missing) >= MIN_FRACTION;
  if (rest < MIN_FRACTION || (!hasGrown && missing < 0)) return null;
  const before = hasGrown ? await trace(on, best) : null;
  const amount = missing - (best === undefined || before === null ? 0 : missingAt(best));
  const ratio = (part: Part): number => Math.abs((times[part] - (before?.[part] ?? 0)) / amount);
  const [component] = others
    .filter((part) => ratio(part) >= MIN_FRACTION && (hasGrown || ratio(part) <= 1 / MIN_FRACTION))
    .sort((a, b) => Math.abs(Math.log(ratio(a))) - Math.abs(Math.log(ratio(b))));
  if (component === undefined) return null;
  const basis = before === null ? "size" : "growth";
  return { ...known, component, basis, simulated: times[component], baseline: before?.[component] ?? 0 };
}

/** States the component as a sentence. */
export function missedText({ component, basis, simulated, baseline, missing }: MissedComponent): string {
  const time = (seconds: number): string => (Math.abs(seconds) < 1e-12 ? "0" : quantityText(seconds, "time"));
  const label = LABELS[component];
  const error = time(Math.abs(missing));
  if (basis === "model")
    return `It ${missing > 0 ? "underestimates" : "overestimates"} ${label}: ${time(baseline)} predicted, ${time(simulated)} simulated.`;
  const gap = `The ${missing > 0 ? "missing" : "excess"} ${error} best matches ${label}`;
  return basis === "size"
    ? `${gap}, which takes ${time(simulated)}.`
    : `${gap}, which takes ${time(simulated)} here and ${time(baseline)} where the model fits best.`;
}

/** A component below this fraction of the latency is not listed. */
const MIN_LISTED = 0.02;

/** Lists the components of a point's mean latency as a sentence. Returns null for any other metric. */
export async function componentsText(
  on: Simulator,
  { reference }: Claim,
  at: Checked,
): Promise<string | null> {
  const times = isMeanLatency(reference) && at.row.error !== null ? await trace(on, at) : null;
  if (times === null) return null;
  const parts = partsOf(reference).sort((a, b) => times[b] - times[a]);
  const total = parts.reduce((sum, part) => sum + times[part], 0);
  const listed = parts.filter((part) => times[part] > MIN_LISTED * total);
  if (listed.length === 0) return null;
  return `The simulated latency consists of ${listed.map((part) => `${LABELS[part]} (${quantityText(times[part], "time")})`).join(", ")}. Look for each in the model.`;
}
