/** Explains how the load of a result's rows was set. */

import { longestRtt } from "../core/spec/longest-rtt.ts";
import type { WorkloadSpec } from "../core/spec/system.ts";
import type { Note } from "../core/warning.ts";
import { counted, listed } from "../core/words.ts";
import { loadInfo, UTILIZATION } from "../measure/metrics/load-metrics.ts";
import { CAPACITY_HINT, isLoad, loadAmong } from "../measure/metrics/metrics.ts";
import { findProtocol } from "../protocols/index.ts";
import type { StudyRow } from "./row.ts";

/** Round-trip time from which sites count as far apart, in seconds. */
const FAR = 5e-3;

/** Most resources that a note names. */
const MAX_NAMED = 3;

const busiestIn = ({ measures, system, busiest, bottleneck }: StudyRow): string | undefined =>
  measures[UTILIZATION] &&
  loadAmong([{ measure: UTILIZATION, statistic: "mean" }], system.protocol).length > 0
    ? (busiest ?? bottleneck?.resource)
    : undefined;

/** Names the busiest resource. If the rows differ in it, it names each system's, or else counts the points of each. */
export function busiestText(all: readonly StudyRow[]): string | undefined {
  const rows = all.filter(busiestIn);
  const groups = [...Map.groupBy(rows, busiestIn)].sort(([, a], [, b]) => b.length - a.length);
  if (groups.length < 2) return groups[0] && `The busiest resource is the ${groups[0][0]}`;
  const systemsIn = (own: readonly StudyRow[]): string[] => [
    ...new Set(own.map(({ point }) => String(point["system"]))),
  ];
  const isBySystem = groups.flatMap(([, own]) => systemsIn(own)).length === systemsIn(rows).length;
  const named = groups
    .slice(0, MAX_NAMED)
    .map(
      ([name, own]) =>
        `the ${name} ${isBySystem ? `in ${listed(systemsIn(own))}` : `at ${counted(own.length, "point")}`}`,
    );
  const others = groups.slice(MAX_NAMED).flatMap(([, own]) => own).length;
  return `The busiest resource is ${listed([...named, ...(others > 0 ? [`others at ${counted(others, "point")}`] : [])])}`;
}

export function loadNotes(rows: readonly StudyRow[]): Note[] {
  const notes: Note[] = [];
  if (rows.some(({ limitedBy }) => limitedBy !== undefined))
    notes.push({
      code: "capacity",
      brief: "Capacity is the peak rate at any latency",
      text: "Capacity is the peak rate of successful requests, at any latency, in separate runs; its interval includes the resolution of the search",
    });
  else if (new Set(rows.flatMap(({ workload }) => workload.load?.capacity ?? [])).size > 1)
    notes.push({
      code: "load",
      brief: "Equal loads are different rates",
      text: "Load is a fraction of each point's own measured capacity, so equal loads are different rates",
    });
  const busiest = busiestText(rows);
  // A caption has room for only one resource. Its method names the others.
  const isOne = new Set(rows.map(busiestIn).filter(Boolean)).size === 1;
  if (busiest !== undefined) notes.push({ code: "busiest", text: busiest, brief: isOne ? busiest : "" });
  if (
    rows.some(({ measures }) =>
      Object.keys(measures).some((name) => isLoad(name) && loadInfo(name)?.meanWord),
    )
  )
    notes.push({
      code: "time-average",
      text: "The replica lag is averaged over time, and is 0 while no write is pending; replicationDelay times each write",
    });
  const unstored = rows.find(
    ({ system, measures }) =>
      Object.keys(measures).some((name) => isLoad(name) && loadInfo(name)?.watches === "lag") &&
      findProtocol(system.protocol)?.replicatedLog?.storesFirst === undefined &&
      (system.disk !== null || system.machines?.some(({ disk }) => disk)),
  );
  if (unstored !== undefined) {
    const text = `A replica of ${unstored.system.protocol} applies a write without waiting for its own disk, so its lag omits that fsync`;
    notes.push({ code: "lag-without-disk", text, brief: "The lag omits the replica's fsync" });
  }
  const isUneven = ({ system, workload: { arrivals, clients } }: StudyRow): boolean =>
    arrivals.process === "closed" &&
    arrivals.clients > 1 &&
    clients.length > 1 &&
    longestRtt(system.network, "sites") > FAR;
  if (rows.some((row) => row.comparisons.length > 0 && row.warmUp > 0 && isUneven(row)))
    notes.push({
      code: "uneven-users",
      text: "Near users send more requests, so the mean latency per request is below the mean over sites",
    });
  return notes;
}

/** Relative difference up to which a throughput counts as equal to the offered rate. */
const SAME_RATE = 0.1;

type Throughput = readonly [workload: WorkloadSpec, state: string | null, mean: number | undefined];

/** Returns a note if the main metric is the throughput, and every row only repeats its offered rate. */
export function offeredRateNotes(main: string | undefined, rows: readonly Throughput[]): Note[] {
  const keepsUp = ([{ arrivals }, state, throughput = 0]: Throughput): boolean =>
    state === "steady" && "rate" in arrivals && Math.abs(throughput / arrivals.rate - 1) <= SAME_RATE;
  const text = `Throughput equals the offered rate here; ${CAPACITY_HINT}`;
  return main === "throughput" && rows.every(keepsUp) ? [{ code: "offered-rate", text }] : [];
}
