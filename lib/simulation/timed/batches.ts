/** Cuts the measured part of a run into consecutive batches, and reports each as if it were a run of its own. */

import type { BusyTimes } from "../../core/general-metrics.ts";
import type { WithProcesses } from "../processes/engine.ts";
import type { AnyProtocol } from "../protocol.ts";
import { type Border, borderAt, type Counters, countersBetween } from "./borders.ts";
import type { Clients } from "./clients/clients.ts";
import type { TimedEngine } from "./engine.ts";
import { OK } from "./history.ts";
import type { LoadProfile } from "./load-watch.ts";
import { type TrafficCounts, trafficBetween } from "./network/traffic.ts";
import { trafficUntil, watchLoad } from "./readings.ts";
import type { LagPeriod } from "./replicas/lag-meter.ts";
import { lagWatchIn } from "./replicas/replica-lag.ts";
import type { RoleWatch, SeatedTotals } from "./roles/role-watch.ts";
import type { RunResult, SimulateOptions } from "./run.ts";

/** The fields in which a batch differs from its run. `seconds` is its own length. */
export type Batch = Counters &
  Pick<RunResult, "throughput" | "measured" | "load" | "busyTimes" | "byRole"> & {
    readonly traffic?: readonly TrafficCounts[];
    readonly lag?: readonly LagPeriod[];
  };

/** Starts sampling a run and its batches. Returns a function that describes them after the run. */
export function watchBatches(
  engine: TimedEngine & Partial<WithProcesses>,
  protocol: AnyProtocol,
  clients: Clients | null,
  roles: RoleWatch,
  options: Pick<SimulateOptions, "traffic" | "lag">,
  onBorder: () => void,
): (
  throughput: number,
) => Pick<RunResult, "load" | "batches" | "busyTimes" | "traffic" | "lag" | "afterWarmUp" | "byRole"> {
  const hasTraffic = options.traffic;
  const lag = lagWatchIn(options);
  const batches = clients && new Batches(engine, clients);
  const totals: TrafficCounts[] = [];
  const busy: BusyTimes["samples"][number][] = [];
  /** The lag before each sample. */
  const lags: LagPeriod[] = [];
  const seated: SeatedTotals[] = [];
  const loadsOf = watchLoad(engine, protocol, clients, (sample, isBorder) => {
    const { time } = sample;
    const ofNodes = engine.busyUntil(time);
    busy.push(ofNodes);
    if (hasTraffic) totals.push(trafficUntil(engine, clients, time));
    seated.push(roles.seated({ ...sample, busy: ofNodes, traffic: totals.at(-1) }));
    if (lag) lags.push(lag.cut(time));
    if (!isBorder) return;
    batches?.cut(time);
    onBorder();
  });
  const sinceWarmUp = watchWarmUp(engine, clients, hasTraffic);
  const requestsIn = (samples: number): number => ((clients?.measured ?? 0) * samples) / (busy.length - 1);
  /** Returns the counters of a period, given the samples at its start, its middle, and its end. */
  const halves = (
    ...[from, middle, to]: number[]
  ): Pick<RunResult, "busyTimes" | "traffic" | "lag" | "byRole"> => ({
    busyTimes: { samples: [busy[from], busy[middle], busy[to]], requests: requestsIn(to - from) },
    ...roles.between([seated[from], seated[middle], seated[to]], requestsIn(to - from)),
    ...(hasTraffic && {
      traffic: [trafficBetween(totals[from], totals[middle]), trafficBetween(totals[middle], totals[to])],
    }),
    ...(lag && { lag: lags.slice(from + 1, to + 1) }),
  });
  return (throughput) => {
    const loads = loadsOf();
    // Requests that all arrive at one instant span no time, so the whole run counts.
    if (loads === null || (loads.whole.to === loads.whole.from && loads.batches.length === 0))
      return {
        load: loads?.whole ?? null,
        ...sinceWarmUp(),
        ...roles.untilEnd(seated[0] ?? null),
        ...(lag && { lag: [...lags, lag.cut(engine.end)].slice(Math.min(1, lags.length)) }),
      };
    const { length } = loads.batches;
    if (!batches || length === 0) return { load: loads.whole, ...halves(0, 1, 3) };
    return {
      load: loads.whole,
      ...halves(0, 2 * length, 4 * length),
      batches: batches
        .results(loads.batches, throughput)
        .map((batch, i) => ({ ...batch, ...halves(4 * i, 4 * i + 2, 4 * i + 4) })),
    };
  };
}

/** Returns a function that describes a run without a window of requests. Processes then have a warm-up of their own. */
function watchWarmUp(
  engine: TimedEngine & Partial<WithProcesses>,
  clients: Clients | null,
  hasTraffic = false,
): () => Pick<RunResult, "traffic" | "afterWarmUp"> {
  let busy: ReturnType<TimedEngine["busyUntil"]> | undefined;
  let traffic: TrafficCounts | undefined;
  if (clients === null && engine.window !== undefined)
    engine.window.onOpen = () => {
      busy = engine.busyUntil(engine.eventTime);
      if (hasTraffic) traffic = trafficUntil(engine, null, engine.eventTime);
    };
  return () => {
    const total = hasTraffic ? trafficUntil(engine, clients, engine.end) : undefined;
    return {
      ...(total && { traffic: [traffic ? trafficBetween(traffic, total) : total] }),
      ...(busy && { afterWarmUp: engine.utilisationBetween(busy, engine.busyUntil(engine.end)) }),
    };
  };
}

class Batches {
  private readonly borders: Border[] = [];
  private readonly engine: TimedEngine;
  private readonly clients: Clients;

  constructor(engine: TimedEngine, clients: Clients) {
    this.engine = engine;
    this.clients = clients;
  }

  /** Ends a batch, if one has begun, and begins the next. */
  cut(time: number): void {
    const { engine, clients } = this;
    this.borders.push(borderAt(engine, clients, time, this.borders.at(-1)?.counts, clients.batches));
  }

  /**
   * Describes each batch.
   *
   * @param throughput that of the whole run. Counting a batch's replies is biased if they come in bursts, so the
   *   counts only divide this estimate among the batches.
   */
  results(loads: readonly LoadProfile[], throughput: number): Batch[] {
    const { borders, engine, clients } = this;
    const first = borders[0];
    const last = borders[borders.length - 1];
    const counted = (last.outcomes[OK] - first.outcomes[OK]) / (last.busy.time - first.busy.time);
    return loads.map((load, i) => {
      const from = borders[i];
      const to = borders[i + 1];
      const counters = countersBetween(engine, from, to);
      const rate = (to.outcomes[OK] - from.outcomes[OK]) / counters.seconds;
      return {
        ...counters,
        load,
        measured: clients.sentInBatch(i),
        throughput: counted > 0 ? (rate * throughput) / counted : 0,
      };
    });
  }
}
