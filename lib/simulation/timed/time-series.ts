/** Measures one run in consecutive intervals of time. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { CustomCounts } from "../custom-metrics.ts";
import type { WithProcesses } from "../processes/engine.ts";
import type { QuantityInfo } from "../processes/model.ts";
import { Periods } from "../processes/periods.ts";
import { profileOf } from "../profile.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { TimedEngine } from "./engine.ts";
import { OK } from "./history.ts";
import { MACHINE_RESOURCES, type Reading } from "./load-watch.ts";
import { readingsOf } from "./readings.ts";
import { isLag, lagValues, lagWatchFor } from "./replica-lag.ts";
import { type SimulateOptions, simulateWith } from "./run.ts";

/** The measurements of one interval, by metric. */
export interface TimeSlice {
  readonly values: Record<string, number>;
  /** The samples that ended in the interval, for the wanted metrics. */
  readonly samples: Record<string, number[]>;
}

export interface TimeSeries {
  /** The intervals that the run lasted. */
  readonly slices: readonly TimeSlice[];
  /** Describes the quantities of processes and of the nodes' resources. */
  readonly quantities: Readonly<Record<string, QuantityInfo>>;
}

export interface TimeGrid {
  readonly interval: number;
  readonly count: number;
  /** The metrics whose samples to keep, without a label. */
  readonly wanted: readonly string[];
}

/** The state of a run at the border between two intervals. */
interface Border {
  readonly readings: readonly Reading[];
  readonly down: readonly number[];
  /** The protocol's own metrics in the interval that ends here. */
  readonly own: Readonly<Record<string, number>> | undefined;
}

type Engine = TimedEngine & Partial<WithProcesses>;

const SHORT_NAMES: Readonly<Record<string, string>> = {
  CPU: "cpu",
  "outgoing link": "egress",
  "incoming link": "ingress",
};

/** Returns a resource's name in a metric, such as `workerPool` in `workerPool.waiting`. */
const nameOf = (resource: string): string =>
  SHORT_NAMES[resource] ??
  resource.toLowerCase().replace(/\W+(\w)/g, (_, first: string) => first.toUpperCase());

/** Adds the utilization and the queue of each node's resources. A queue is read at the end of its interval. */
function addNodeSeries(
  engine: Engine,
  borders: readonly Border[],
  interval: number,
  series: TimeSeries,
): void {
  const hasOwnQueues = Object.values(series.quantities).some(({ isAutomatic }) => isAutomatic);
  const keyOf = ({ node, name }: Reading): string => `${node} ${name}`;
  const byKey = borders.map(({ readings }) => new Map(readings.map((one) => [keyOf(one), one])));
  for (const [key, { node, name }] of new Map(byKey.flatMap((map) => [...map]))) {
    const isMachine = MACHINE_RESOURCES.includes(name);
    // Processes report their own queues.
    if (hasOwnQueues && !isMachine) continue;
    const countsJobs = !isMachine || (name === "CPU" && engine.cores !== null);
    for (const suffix of ["utilization", "waiting"]) {
      const of = `${nameOf(name)}.${suffix}`;
      const metric = `${of}(node=${node})`;
      const dimension = suffix === "waiting" && !countsJobs ? "time" : "one";
      Object.assign(series.quantities, {
        [metric]: { kind: "level", dimension, part: { of, label: "node", value: node } },
      });
      for (const [i, { values }] of series.slices.entries()) {
        const [before, after] = [byKey[i].get(key), byKey[i + 1].get(key)];
        const used = Math.min(1, Math.max(0, (after?.busy ?? 0) - (before?.busy ?? 0)) / interval);
        const isKnown = !borders[i].down.includes(node) && !borders[i + 1].down.includes(node);
        values[metric] = !isKnown ? Number.NaN : suffix === "waiting" ? (after?.waiting ?? 0) : used;
      }
    }
  }
}

/** Simulates a run from its start, without a warm-up. A run without clients keeps its last state once it has ended. */
export function simulateSeries(
  protocol: AnyProtocol,
  system: SystemSpec,
  workload: WorkloadSpec | null,
  options: SimulateOptions,
  { interval, count, wanted }: TimeGrid,
): TimeSeries {
  const slices = Array.from({ length: count }, (): TimeSlice => ({ values: {}, samples: {} }));
  const borders: Border[] = [{ readings: [], down: [], own: undefined }];
  let [engine, counts] = [undefined as unknown as Engine, undefined as CustomCounts | undefined];
  let periods: Periods | undefined;
  const lag = wanted.some(isLag) ? lagWatchFor(protocol, system.settings) : undefined;
  const current = (): TimeSlice | undefined => slices[borders.length - 1];
  const keep = (name: string, value: number): void => {
    const samples = current()?.samples;
    if (samples === undefined || !wanted.some((one) => name === one || name.startsWith(`${one}(`))) return;
    samples[name] ??= [];
    samples[name].push(value);
  };
  const completion: SimulateOptions["completion"] = (commit, client, _isRead, outcome) => {
    const values = current()?.values;
    if (outcome !== OK || values === undefined) return;
    values.throughput += 1 / interval;
    keep("commitLatency", commit);
    keep("clientLatency", client);
  };
  const look = (): void => {
    const time = borders.length * interval;
    const down = engine.states.flatMap((_, node) => (engine.isNodeUp(node) ? [] : node));
    const own = (counts ?? engine.own)?.measures(time);
    borders.push({
      readings: readingsOf(engine, protocol, time),
      down,
      own: lag ? { ...lagValues([lag.cut(time)]), ...own } : own,
    });
    periods?.next(time);
    counts = engine.own?.from(time);
    if (borders.length > count) engine.stop();
  };
  const prepare = (made: Engine): void => {
    engine = made;
    periods = engine.world && new Periods(engine.world.quantities);
    // These events precede all others at their times, so that an interval includes its start and not its end.
    for (let i = 1; i <= count; i++) engine.at(i * interval, { fire: look });
  };
  if (workload !== null) for (const { values } of slices) values.throughput = 0;
  simulateWith(prepare, protocol, system, workload, {
    ...options,
    history: "off",
    completion,
    observation: keep,
    lag,
  });
  while (workload === null && borders.length <= count) look();
  const series: TimeSeries = { slices: slices.slice(0, borders.length - 1), quantities: {} };
  for (const [i, { values }] of series.slices.entries()) Object.assign(values, borders[i + 1].own);
  for (const [i, { own, quantities }] of periods?.values(interval).entries() ?? []) {
    Object.assign(series.slices[i].values, own);
    Object.assign(series.quantities, quantities);
  }
  if (profileOf(protocol).hasNodes) addNodeSeries(engine, borders, interval, series);
  return series;
}
