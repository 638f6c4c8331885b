/** What studies measure of an autoscaler, whichever rule it follows. */
import type { OwnMeasure } from "../../simulation/own-measures.ts";
import type { LoadHistory } from "../../simulation/settling.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { fleetAfter } from "./fleet-history.ts";
import type { Knowledge } from "./knowledge.ts";
import type { BalancerContext } from "./server-node.ts";

/** What a server has measured: seconds at work since its start, and when by its clock. */
export interface Usage {
  readonly busy: number;
  readonly at: number;
}

/** An autoscaler, as its dispatcher and the balancer use it. */
export interface Scaler {
  /** Servers in use, or ordered. */
  readonly target: number;
  readonly counts: ScalingCounts;
  /** Whether requests may go to a server, unless it is ejected. */
  uses(server: number): boolean;
  /** An interval has ended. */
  look(know: Knowledge, context: BalancerContext): void;
  hear(server: number, usage: Usage, know: Knowledge, context: BalancerContext): void;
  /** Ordered servers are ready. */
  arrive(know: Knowledge, context: BalancerContext): void;
}

export class ScalingCounts {
  /** Servers in use or starting, times seconds. */
  serverSeconds = 0;
  /** Seconds in which servers were busier than the target allows. */
  secondsAbove = 0;
  /** Decisions to grow after one to shrink, and the reverse. */
  reversals = 0;
  private since = 0;
  private servers = 0;
  private lastStep = 0;
  private readonly highest: number;

  constructor({ scaleTarget, scaleTolerance }: BalancerSettings) {
    this.highest = scaleTarget * (1 + scaleTolerance);
  }

  /** From now on so many servers cost money. */
  pay(servers: number, now: number): void {
    this.serverSeconds += this.servers * (now - this.since);
    [this.since, this.servers] = [now, servers];
  }

  /** Servers have measured their utilisation over some seconds. */
  seen(utilisation: number, seconds: number): void {
    if (utilisation > this.highest) this.secondsAbove += seconds;
  }

  /** The number of servers is to change. */
  step(change: number): void {
    const step = Math.sign(change);
    if (step === 0) return;
    if (step === -this.lastStep) this.reversals++;
    this.lastStep = step;
  }

  /** For `counts`. */
  all(now: number): Readonly<Record<string, number>> {
    const { serverSeconds, secondsAbove, reversals, servers, since } = this;
    const scaledSeconds = serverSeconds + servers * (now - since);
    return { scaledSeconds, scalerClock: now, secondsAbove, reversals };
  }
}

/** How long an autoscaler takes to follow the load, and how many servers it then has. */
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
    meaning: "servers in use or starting, times the time: machine hours; only with an autoscaler",
    addsUp: true,
    of: whenScaled("scaledSeconds"),
  },
  serversInUse: {
    dimension: "one",
    title: "servers in use",
    meaning:
      "mean number of servers that are in use or starting, which is the number billed; only with an autoscaler",
    of: (nodes, seconds) =>
      whenScaled("scaledSeconds")(nodes, seconds) / whenScaled("scalerClock")(nodes, seconds),
  },
  timeAboveTarget: {
    dimension: "time",
    title: "time above target",
    meaning: "time in which servers were busier than the autoscaler's target and tolerance allow",
    addsUp: true,
    of: whenScaled("secondsAbove"),
  },
  scalingReversals: {
    dimension: "one",
    title: "scaling reversals",
    meaning: "decisions of the autoscaler to add servers after removing some, and the reverse",
    addsUp: true,
    of: whenScaled("reversals"),
  },
};
