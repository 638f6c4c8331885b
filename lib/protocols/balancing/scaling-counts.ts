/** The interface and metrics shared by all autoscalers. */
import type { OwnMeasure } from "../../simulation/custom-metrics.ts";
import type { LoadHistory } from "../../simulation/settling.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { fleetAfter } from "./fleet-history.ts";
import type { ServerView } from "./knowledge.ts";
import type { BalancerContext } from "./server-node.ts";

/** A server's usage report: its total busy seconds since it started, and its local time. */
export interface Usage {
  readonly busy: number;
  readonly at: number;
}

/** The interface between a dispatcher and its autoscaler. */
export interface Scaler {
  /** Number of servers that are in use or starting up. */
  readonly target: number;
  readonly counts: ScalingCounts;
  /**
   * Whether a server is ready and part of the fleet. Such a server may nevertheless be ejected from the load
   * balancer's rotation.
   */
  uses(server: number): boolean;
  /** Called at the end of each `scaleInterval`. */
  look(know: ServerView, context: BalancerContext): void;
  handleUsage(server: number, usage: Usage, know: ServerView, context: BalancerContext): void;
  /** Called when new servers finish starting up. */
  arrive(know: ServerView, context: BalancerContext): void;
}

export class ScalingCounts {
  /** Total time for which servers were in use or starting, in server-seconds. */
  serverSeconds = 0;
  /** Seconds for which utilization exceeded the autoscaler's target by more than the tolerance. */
  secondsAbove = 0;
  /** Number of times that scaling changed direction (flapping). */
  reversals = 0;
  private since = 0;
  private servers = 0;
  private lastStep = 0;
  private readonly highest: number;

  constructor({ scaleTarget, scaleTolerance }: BalancerSettings) {
    this.highest = scaleTarget * (1 + scaleTolerance);
  }

  /** Records that `servers` servers are billed from `now` on. */
  setBilledServers(servers: number, now: number): void {
    this.serverSeconds += this.servers * (now - this.since);
    this.since = now;
    this.servers = servers;
  }

  /** Records the mean utilization over an interval of `seconds`. */
  seen(utilisation: number, seconds: number): void {
    if (utilisation > this.highest) this.secondsAbove += seconds;
  }

  /** Records a scaling decision that changes the fleet size by `change`. */
  step(change: number): void {
    const step = Math.sign(change);
    if (step === 0) return;
    if (step === -this.lastStep) this.reversals++;
    this.lastStep = step;
  }

  /** Returns the counters as of `now`, for the protocol's `counts`. */
  all(now: number): Readonly<Record<string, number>> {
    const { serverSeconds, secondsAbove, reversals, servers, since } = this;
    const scaledSeconds = serverSeconds + servers * (now - since);
    return { scaledSeconds, scalerClock: now, secondsAbove, reversals };
  }
}

/** Estimates how long the autoscaler takes to adapt to a load, and the fleet size that it settles at. */
export const scalingTime = {
  seconds: ({ autoscaler, scaleInterval, scaleDelay, scaleWindow, metricAge }: BalancerSettings): number =>
    scaleInterval === 0
      ? 0
      : 2 * scaleInterval + scaleDelay + (autoscaler === "kubernetes" ? metricAge + scaleWindow : 0),
  to(settings: BalancerSettings, rate: number): Readonly<Record<string, number>> {
    const { scaleInterval, scaleTarget, servers, workers, fanOut, serviceTime } = settings;
    if (scaleInterval === 0) return {};
    const needed = Math.ceil((rate * fanOut * serviceTime) / workers / scaleTarget);
    return { scaleFrom: Math.min(servers, Math.max(1, needed)) };
  },
  after: (settings: BalancerSettings, history: LoadHistory): Readonly<Record<string, number>> =>
    settings.scaleInterval === 0 ? {} : { scaleFrom: fleetAfter(settings, history) },
};

const whenScaled =
  (name: string): OwnMeasure["of"] =>
  (nodes) => {
    const total = (key: string): number => nodes.reduce((sum, counts) => sum + (counts[key] ?? 0), 0);
    return total("scaledSeconds") === 0 ? Number.NaN : total(name);
  };

export const scalingMeasures: Readonly<Record<string, OwnMeasure>> = {
  machineTime: {
    dimension: "time",
    title: "machine time",
    better: "lower",
    meaning: "total time for which servers were in use or starting (machine hours); only with an autoscaler",
    addsUp: true,
    of: whenScaled("scaledSeconds"),
  },
  serversInUse: {
    dimension: "one",
    title: "servers in use",
    better: "lower",
    meaning:
      "mean number of servers or pods that are in use or starting, and therefore billed; only with an autoscaler",
    of: (nodes, seconds) =>
      whenScaled("scaledSeconds")(nodes, seconds) / whenScaled("scalerClock")(nodes, seconds),
  },
  timeAboveTarget: {
    dimension: "time",
    title: "time above target",
    better: "lower",
    meaning: "time for which utilization exceeded the autoscaler's target plus its tolerance",
    addsUp: true,
    of: whenScaled("secondsAbove"),
  },
  scalingReversals: {
    dimension: "one",
    title: "scaling reversals",
    better: "lower",
    meaning: "number of times that the autoscaler switched between scaling up and scaling down (flapping)",
    addsUp: true,
    of: whenScaled("reversals"),
  },
};
