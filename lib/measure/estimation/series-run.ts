/** Replays a run, and computes metrics in each interval of time as in any other period. */

import type { Peers } from "../../core/math/peers.ts";
import { sum } from "../../core/math/sum.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { type Counts, combined } from "../../simulation/custom-metrics.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { countedGroups, groupMetric } from "../../simulation/request-groups.ts";
import type { SimulateOptions } from "../../simulation/timed/run.ts";
import { simulateSeries, type TimeGrid, type TimeSeries } from "../../simulation/timed/time-series.ts";
import { loadAmong, metricInfo } from "../metrics/metrics.ts";
import { peersOf, periodOf, watchesFor } from "./period.ts";
import { historyChecker, measuresOf } from "./single-run.ts";
import type { StudyTask } from "./task.ts";

export interface MeasuredSeries extends TimeSeries {
  /** For each interval, the rivals behind each metric that describes the busiest of many resources. */
  readonly peers: readonly Readonly<Record<string, Peers>>[];
}

export function measureSeries(
  protocol: AnyProtocol,
  task: StudyTask,
  options: SimulateOptions,
  grid: TimeGrid,
): MeasuredSeries {
  const { system, workload } = task;
  const references = grid.wanted.map((measure) => ({ measure, statistic: "mean" }));
  const load = loadAmong(references, system.protocol);
  const needsHistory = task.histories && grid.wanted.some((name) => name in (protocol.measures ?? {}));
  const { counted, ...checker }: ReturnType<typeof historyChecker> = needsHistory
    ? historyChecker(protocol, { ...task, warmUp: 0 })
    : {};
  const atBorders: (Counts | undefined)[] = [];
  const tags = countedGroups(system, workload);
  const series = simulateSeries(
    protocol,
    system,
    hasClients(workload) ? workload : null,
    { ...options, ...(counted && { ...checker, history: "stream" }), ...watchesFor(load, protocol, task) },
    { ...grid, wanted: tags.length > 0 ? [...grid.wanted, "clientLatency"] : grid.wanted },
    () => atBorders.push(counted?.()),
  );
  const peers = series.slices.map(({ values, samples, counters, outcomes }, i) => {
    const ofHistory = atBorders[i];
    if (ofHistory !== undefined)
      Object.assign(values, measuresOf(protocol, counters, combined(ofHistory, -1, atBorders[i - 1])).own);
    const period = periodOf(task, protocol, counters, outcomes);
    for (const name of grid.wanted) {
      const value = name in values ? undefined : metricInfo(name, [system.protocol])?.of?.(period);
      if (value !== undefined) values[name] = value;
    }
    const tagged = tags.map((tag) => samples[groupMetric("clientLatency", tag)]?.length ?? 0);
    for (const [at, tag] of tags.entries()) values[groupMetric("fraction", tag)] = tagged[at] / sum(tagged);
    const all = Object.entries(peersOf(load, period));
    return Object.fromEntries(all.filter(([name]) => grid.wanted.includes(name)));
  });
  return { ...series, peers };
}
