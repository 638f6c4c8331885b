/** Cuts the measured part of a run into consecutive batches, and reports each as if it were a run of its own. */
import type { CustomCounts } from "../custom-metrics.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { Clients } from "./clients/clients.ts";
import type { TimedEngine } from "./engine.ts";
import { OK } from "./history.ts";
import type { LoadProfile } from "./load-watch.ts";
import { type TrafficCounts, trafficBetween } from "./network/traffic.ts";
import { trafficUntil, watchLoad } from "./readings.ts";
import type { LagPeriod } from "./replica-lag.ts";
import type { RunResult, SimulateOptions } from "./run.ts";

/** The totals of a run at the border between two batches. */
interface Border {
  readonly busy: ReturnType<TimedEngine["busyUntil"]>;
  readonly events: number;
  readonly messages: number;
  readonly issued: number;
  readonly succeeded: number;
  readonly carried: readonly number[];
  /** Counts the protocol's metrics from here on. */
  readonly counts: CustomCounts | undefined;
  /** The protocol's metrics in the batch that ends here. */
  readonly ended: Pick<RunResult, "own" | "tallies"> | undefined;
}

/** The fields in which a batch differs from its run. `seconds` is its own length. */
export type Batch = Pick<
  RunResult,
  "seconds" | "events" | "throughput" | "utilisation" | "carried" | "own" | "tallies" | "measured" | "load"
> & {
  readonly issued: number;
  readonly messages: number;
  readonly traffic?: readonly TrafficCounts[];
  readonly lag?: readonly LagPeriod[];
};

/** Starts sampling a run and its batches. Returns a function that describes them after the run. */
export function watchBatches(
  engine: TimedEngine,
  protocol: AnyProtocol,
  clients: Clients | null,
  { traffic: hasTraffic, lag }: Pick<SimulateOptions, "traffic" | "lag">,
  onBorder: () => void,
): (throughput: number) => Pick<RunResult, "load" | "batches" | "traffic" | "lag"> {
  const batches = clients && new Batches(engine, clients);
  const totals: TrafficCounts[] = [];
  /** The lag before each sample. */
  const lags: LagPeriod[] = [];
  const loadsOf = watchLoad(engine, protocol, clients, (time, isBorder) => {
    if (hasTraffic) totals.push(trafficUntil(engine, clients, time));
    if (lag) lags.push(lag.cut(time));
    if (!isBorder) return;
    batches?.cut(time);
    onBorder();
  });
  /** Returns the traffic and the lag of a period, given the samples at its start, its middle, and its end. */
  const halves = (...[from, middle, to]: number[]): Pick<RunResult, "traffic" | "lag"> => ({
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
        ...(hasTraffic && { traffic: [trafficUntil(engine, clients, engine.end)] }),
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

class Batches {
  private readonly borders: Border[] = [];
  private readonly engine: TimedEngine;
  private readonly clients: Clients;

  constructor(engine: TimedEngine, clients: Clients) {
    [this.engine, this.clients] = [engine, clients];
  }

  /** Ends a batch, if one has begun, and begins the next. */
  cut(time: number): void {
    const { engine, clients } = this;
    this.borders.push({
      busy: engine.busyUntil(time),
      events: engine.events,
      messages: engine.sent,
      issued: clients.issued,
      succeeded: clients.ended[OK],
      carried: Array.from(engine.network.traffic?.bySites ?? []),
      ended: this.borders.at(-1)?.counts?.ofBatch(time, clients.batches),
      counts: engine.own?.from(time),
    });
  }

  /**
   * Describes each batch.
   *
   * @param throughput that of the whole run. Counting a batch's replies is biased if they come in bursts, so the
   *   counts only divide this estimate among the batches.
   */
  results(loads: readonly LoadProfile[], throughput: number): Batch[] {
    const { borders, engine, clients } = this;
    const [first, last] = [borders[0], borders[borders.length - 1]];
    const counted = (last.succeeded - first.succeeded) / (last.busy.time - first.busy.time);
    return loads.map((load, i) => {
      const [from, to] = [borders[i], borders[i + 1]];
      const seconds = to.busy.time - from.busy.time;
      const rate = (to.succeeded - from.succeeded) / seconds;
      return {
        ...(to.ended ?? { own: {}, tallies: {} }),
        seconds,
        load,
        events: to.events - from.events,
        issued: to.issued - from.issued,
        messages: to.messages - from.messages,
        measured: clients.sentInBatch(i),
        throughput: counted > 0 ? (rate * throughput) / counted : 0,
        utilisation: engine.utilisationBetween(from.busy, to.busy),
        carried: to.carried.map((bytes, pair) => bytes - from.carried[pair]),
      };
    });
  }
}
