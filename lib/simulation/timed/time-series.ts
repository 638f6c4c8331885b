/** Measures one run in consecutive intervals of time. */

import type { RequestOutcomes } from "../../core/general-metrics.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { WithProcesses } from "../processes/engine.ts";
import type { QuantityInfo } from "../processes/model.ts";
import { Periods } from "../processes/periods.ts";
import { profileOf } from "../profile.ts";
import type { AnyProtocol } from "../protocol.ts";
import { type Border, borderAt, type Counters, countersBetween, firstBorder } from "./borders.ts";
import type { Clients } from "./clients/clients.ts";
import type { TimedEngine } from "./engine.ts";
import { type HistoryRecorder, OK } from "./history.ts";
import type { LoadProfile } from "./load-watch.ts";
import { busiestOver, MACHINE_RESOURCES, type Reading } from "./load-watch.ts";
import { trafficBetween } from "./network/traffic.ts";
import { resourceSampler, trafficUntil } from "./readings.ts";
import { lagWatchIn } from "./replicas/replica-lag.ts";
import type { RoleWatch, SeatedTotals } from "./roles/role-watch.ts";
import type { Totals } from "./roles/seating.ts";
import type { RunResult } from "./run.ts";
import { type SimulateOptions, simulateWith } from "./run.ts";

/** The measurements of one interval. */
export interface TimeSlice {
  /** The values of the protocol's own metrics, and of the nodes' resources. */
  readonly values: Record<string, number>;
  /** The samples that ended in the interval, for the wanted metrics. */
  readonly samples: Record<string, number[]>;
  readonly counters: Counters &
    Pick<RunResult, "throughput" | "busyTimes" | "traffic" | "lag" | "byRole"> & {
      readonly load: Pick<LoadProfile, "from" | "to" | "busiest" | "peers" | "byNode" | "serial">;
    };
  readonly outcomes: RequestOutcomes;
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

/** The resources and the traffic at the start, in the middle, or at the end of an interval. */
interface Look extends Totals {
  readonly down: readonly number[];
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
  resource
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_]+([\p{L}\p{N}_])/gu, (_, first: string) => first.toUpperCase());

/** Adds the utilization and the queue of each node's resources. A queue is read at the end of its interval. */
function addNodeSeries(engine: Engine, borders: readonly Look[], interval: number, series: TimeSeries): void {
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
        const before = byKey[i].get(key);
        const after = byKey[i + 1].get(key);
        const used = Math.min(1, Math.max(0, (after?.busy ?? 0) - (before?.busy ?? 0)) / interval);
        const isKnown = !borders[i].down.includes(node) && !borders[i + 1].down.includes(node);
        values[metric] = !isKnown ? Number.NaN : suffix === "waiting" ? (after?.waiting ?? 0) : used;
      }
    }
  }
}

/** Reads a running engine, and describes each interval when it ends. */
class Slicer {
  readonly slices: TimeSlice[] = [];
  /** The looks at the borders of the intervals. */
  readonly borders: Look[];
  /** The samples and the throughput of the current interval. */
  samples: TimeSlice["samples"] = {};
  throughput = 0;
  private middle: Look | undefined;
  private border: Border;
  private readonly engine: Engine;
  private readonly clients: Clients | null;
  private readonly options: SimulateOptions;
  private readonly sampleAt: ReturnType<typeof resourceSampler>;
  private readonly roles: RoleWatch;
  /** The totals by seat at the start of the current interval, and then at its middle. */
  private seated: SeatedTotals[];

  constructor(
    engine: Engine,
    clients: Clients | null,
    roles: RoleWatch,
    protocol: AnyProtocol,
    options: SimulateOptions,
  ) {
    this.roles = roles;
    this.engine = engine;
    this.clients = clients;
    this.options = options;
    this.sampleAt = resourceSampler(engine, protocol);
    const traffic = options.traffic ? trafficUntil(engine, clients, 0) : undefined;
    this.border = firstBorder(engine);
    this.borders = [{ time: 0, readings: [], down: [], busy: this.border.busy, traffic }];
    this.seated = [roles.seated(this.borders[0])];
  }

  private look(time: number): Look {
    const { engine, clients, options } = this;
    return {
      ...this.sampleAt(time),
      down: engine.states.flatMap((_, node) => (engine.isNodeUp(node) ? [] : node)),
      busy: engine.busyUntil(time),
      traffic: options.traffic ? trafficUntil(engine, clients, time) : undefined,
    };
  }

  /** Each half of an interval chooses the busiest resource for the other, as in a run. */
  halve(time: number): void {
    this.middle = this.look(time);
    this.seated.push(this.roles.seated(this.middle));
  }

  cut(time: number): void {
    const { engine, clients, border: from } = this;
    const watch = lagWatchIn(this.options);
    watch?.cut(time);
    const lag = watch?.periods.splice(0);
    const start = this.borders.at(-1) as Look;
    const end = this.look(time);
    const { middle = end } = this;
    const seatedEnd = this.roles.seated(end);
    const [seatedStart, seatedMiddle = seatedEnd] = this.seated;
    const to = borderAt(engine, clients, time, from.counts, 1);
    const counters = countersBetween(engine, from, to);
    const [ok, failed, unanswered] = to.outcomes.map((count, i) => count - from.outcomes[i]);
    const requests = ok + failed + unanswered;
    const { busiest, peers, byNode } = busiestOver([start, middle, end], requests);
    const serial = clients?.serial?.cut(counters.seconds);
    const totals = [start, middle, end].flatMap(({ traffic }) => traffic ?? []);
    this.slices.push({
      values: { ...(clients && { throughput: this.throughput }), ...counters.own },
      samples: this.samples,
      outcomes: { ok, failed, unanswered },
      counters: {
        ...counters,
        throughput: this.throughput,
        ...this.roles.between([seatedStart, seatedMiddle, seatedEnd], requests),
        busyTimes: { samples: [start.busy, middle.busy, end.busy], requests },
        load: { from: start.time, to: time, busiest, peers, byNode, ...(serial && { serial }) },
        ...(totals.length > 0 && { traffic: [0, 1].map((i) => trafficBetween(totals[i], totals[i + 1])) }),
        ...(lag && { lag }),
      },
    });
    this.borders.push(end);
    this.border = to;
    this.seated = [seatedEnd];
    this.middle = undefined;
    this.samples = {};
    this.throughput = 0;
  }
}

/**
 * Simulates a run from its start, without a warm-up. A run without clients keeps its last state once it has ended.
 *
 * @param onBorder called at the end of each interval, once the history's sink has all of its operations
 */
export function simulateSeries(
  protocol: AnyProtocol,
  system: SystemSpec,
  workload: WorkloadSpec | null,
  options: SimulateOptions,
  { interval, count, wanted }: TimeGrid,
  onBorder: () => void,
): TimeSeries {
  let engine!: Engine;
  let slicer!: Slicer;
  let history: HistoryRecorder | null = null;
  let periods: Periods | undefined;
  const keep = (name: string, value: number): void => {
    if (!wanted.some((one) => name === one || name.startsWith(`${one}(`))) return;
    slicer.samples[name] ??= [];
    slicer.samples[name].push(value);
  };
  const completion: SimulateOptions["completion"] = (commit, client, _isRead, outcome) => {
    if (outcome !== OK) return;
    slicer.throughput += 1 / interval;
    keep("commitLatency", commit);
    keep("clientLatency", client);
  };
  const endInterval = (): void => {
    const time = slicer.borders.length * interval;
    slicer.cut(time);
    periods?.next(time);
    history?.flush();
    onBorder();
    if (slicer.slices.length === count) engine.stop();
  };
  const prepare = (
    made: Engine,
    clients: Clients | null,
    recorder: HistoryRecorder | null,
    roles: RoleWatch,
  ): void => {
    engine = made;
    history = recorder;
    slicer = new Slicer(engine, clients, roles, protocol, options);
    periods = engine.world && new Periods(engine.world.quantities);
    // These events precede all others at their times, so that an interval includes its start and not its end.
    for (let i = 1; i <= count; i++) {
      const middle = (i - 0.5) * interval;
      engine.at(middle, { fire: () => slicer.halve(middle) });
      engine.at(i * interval, { fire: endInterval });
    }
  };
  simulateWith(prepare, protocol, system, workload, {
    history: "off",
    ...options,
    completion,
    observation: keep,
  });
  while (workload === null && slicer.slices.length < count) endInterval();
  const series: TimeSeries = { slices: slicer.slices, quantities: {} };
  for (const [i, { own, quantities }] of periods?.values(interval).entries() ?? []) {
    Object.assign(series.slices[i].values, own);
    Object.assign(series.quantities, quantities);
  }
  if (profileOf(protocol).hasNodes) addNodeSeries(engine, slicer.borders, interval, series);
  return series;
}
