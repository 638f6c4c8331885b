/** Completes the counters of a run, a batch, or an interval, and reads the metrics of load from them. */
import { type RequestOutcomes, SCALARS } from "../../core/general-metrics.ts";
import type { Peers } from "../../core/math/peers.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { firstLeader, nodeRoles } from "../../simulation/timed/node-roles.ts";
import type { DelayNames } from "../../simulation/timed/replicas/delay-meter.ts";
import { hasOneLog, LagWatch } from "../../simulation/timed/replicas/replica-lag.ts";
import type { SimulateOptions } from "../../simulation/timed/run.ts";
import { loadInfo, UTILIZATION } from "../metrics/load-metrics.ts";
import type { Metric, Period } from "../metrics/metric.ts";
import { readNode } from "../metrics/metric.ts";
import { unsampledDemands } from "../planning/offered-load.ts";
import type { RunSummary, StudyTask } from "./task.ts";

type Point = Pick<StudyTask, "system" | "workload">;
type Counters = Omit<Period, "system" | "ofLeader" | "unsampled" | "roles" | "outcomes">;

function leaderLoad({ system }: Point, { byRole, utilisation }: Counters): Period["ofLeader"] {
  const { cpu, egress, ingress, disk } = byRole?.ofLeader ?? utilisation;
  const seat = firstLeader(system);
  return { cpu: cpu[seat], egress: egress[seat], ingress: ingress[seat], disk: disk[seat] };
}

export const periodOf = (
  point: Point,
  protocol: AnyProtocol,
  counters: Counters,
  outcomes: RequestOutcomes,
): Period => ({
  ...counters,
  outcomes,
  system: point.system,
  ofLeader: leaderLoad(point, counters),
  unsampled: unsampledDemands(point.system, point.workload, protocol),
  roles: () => nodeRoles(protocol, point.system, point.workload),
});

/** Returns the options with which a run keeps the counters of some metrics of load. */
export function watchesFor(
  names: readonly string[],
  protocol: AnyProtocol,
  { system }: Point,
): Pick<SimulateOptions, "traffic" | "lag"> {
  const lags = names.filter((name) => loadInfo(name)?.watches === "lag");
  const nodes = new Set(lags.flatMap((name) => readNode(name).node ?? []));
  const hasLag = lags.length > 0 && hasOneLog(protocol, system.settings);
  return {
    traffic: names.some((name) => loadInfo(name)?.watches === "traffic"),
    lag: hasLag ? new LagWatch([...nodes], delaysAmong(lags)) : undefined,
  };
}

function delaysAmong(lags: readonly string[]): DelayNames | undefined {
  const sampled = lags.filter((name) => loadInfo(name)?.source === "samples");
  if (sampled.length === 0) return undefined;
  const ofNodes = sampled.filter((name) => readNode(name).node !== undefined);
  return {
    all: sampled.find((name) => !ofNodes.includes(name)),
    byNode: Object.fromEntries(ofNodes.map((name) => [readNode(name).node, name])),
  };
}

/** Lists the metrics that a run has without a request: the utilization, which its samples already hold. Processes report their own. */
export const usualLoad = ({ measures = {}, profile }: AnyProtocol, { load }: Period): string[] =>
  load && profile === undefined && !(UTILIZATION in measures) ? [UTILIZATION] : [];

/** @param observed the period's samples, whose mean is the value of a metric without a function */
export const loadValues = (
  names: readonly string[],
  period: Period,
  observed: RunSummary["observed"] = {},
): Record<string, number> =>
  Object.fromEntries(
    names.map((name) => [name, loadInfo(name)?.of?.(period) ?? observed[name]?.moments.mean ?? Number.NaN]),
  );

/** Reads one kind of evidence from each metric of load that has it. Returns undefined if none has. */
function evidenceOf<Evidence>(
  names: readonly string[],
  read: (metric: Metric | undefined) => Evidence | undefined,
): Record<string, Evidence> | undefined {
  const entries = names.map((name) => [name, read(loadInfo(name))]).filter(([, one]) => one !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

export function coursesOf(
  names: readonly string[],
  period: Period,
): Pick<RunSummary, "courses" | "censored"> {
  const courses = evidenceOf(names, (metric) => metric?.course?.(period));
  const censored = evidenceOf(names, (metric) => metric?.censored?.(period) || undefined);
  return { ...(courses && { courses }), ...(censored && { censored }) };
}

/** Returns the rivals behind the highest utilizations, and behind those of the named metrics of load that have any. */
export function peersOf(names: readonly string[], period: Period): Record<string, Peers> {
  const ofNodes = Object.entries(SCALARS).flatMap(([name, metric]) =>
    "peers" in metric ? [[name, metric.peers(period)] as const] : [],
  );
  return { ...Object.fromEntries(ofNodes), ...evidenceOf(names, (metric) => metric?.peers?.(period)) };
}
