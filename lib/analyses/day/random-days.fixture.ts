/** Generates random days with spikes, overloads, and caches, and simulates each in full as a reference. */

import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import { networks } from "../../core/spec/networks.ts";
import type { ScheduleSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancer, station } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { OK } from "../../simulation/timed/history.ts";
import { simulateRun } from "../../simulation/timed/run.ts";

export interface RandomDay {
  readonly label: string;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  readonly within: number;
  readonly effort: number;
}

const DAY = 86_400;
export const PIECE = 120;

class Draw {
  private readonly random: RandomStream;
  constructor(seed: number) {
    this.random = randomStreams(seed).stream("random day");
  }
  between(low: number, high: number): number {
    return low + (high - low) * this.random.uniform();
  }
  /** Draws from a log-uniform distribution. */
  scale(low: number, high: number): number {
    return Math.exp(this.between(Math.log(low), Math.log(high)));
  }
  oneOf<const Item>(items: readonly Item[]): Item {
    return items[this.random.integer(items.length)];
  }
}

/** Returns a diurnal load curve that stays below capacity, plus up to three spikes or long overloads. */
function scheduleOf(draw: Draw, capacity: number): { at: number; rate: number }[] {
  const top = draw.between(0.3, 0.85);
  const swing = draw.between(0, 0.8);
  const phase = draw.between(0, DAY);
  const wave = (at: number): number =>
    capacity * top * (1 - (swing * (1 + Math.cos((2 * Math.PI * (at - phase)) / DAY))) / 2);
  const events = Array.from({ length: draw.oneOf([0, 1, 1, 1, 2, 2, 3]) }, () => {
    const isSpike = draw.oneOf([true, false]);
    const length = isSpike ? draw.scale(15, 600) : draw.scale(900, 9000);
    const from = draw.between(10, DAY - length - 10);
    return {
      from,
      to: from + length,
      rate: capacity * (isSpike ? draw.scale(1.1, 5) : draw.between(0.9, 1.4)),
    };
  });
  const times = [
    ...Array.from({ length: 48 }, (_, i) => i * 1800),
    ...events.flatMap(({ from, to }) => [from - 5, from, to, to + 5]),
  ].sort((a, b) => a - b);
  return times.map((at) => ({
    at,
    rate: Math.max(wave(at), ...events.map(({ from, to, rate }) => (at >= from && at <= to ? rate : 0))),
  }));
}

interface Drawn {
  readonly label: string;
  readonly system: SystemSpec;
  readonly serviceTime: number;
  readonly options?: Parameters<typeof workload.schedule>[1];
}

const lan = (nodes: number) => networks.lan({ nodes, rtt: 0 });

function balancerDay(draw: Draw, capacity: number): Drawn {
  const servers = draw.oneOf([1, 2, 4]);
  const serviceTime = servers / capacity;
  const limit = draw.oneOf(["none", "none", "timeout", "bounded queue"]);
  const system = balancer({
    network: lan(servers + 1),
    serviceTime,
    policy: draw.oneOf(["random", "round-robin", "least-connections"]),
    ...(limit === "bounded queue" ? { queueLimit: draw.oneOf([3, 20, 200]) } : {}),
  });
  const options = limit === "timeout" ? { timeout: serviceTime * draw.scale(8, 100) } : {};
  return { label: `balancer, ${limit}`, system, serviceTime, options };
}

function autoscaledDay(draw: Draw, capacity: number): Drawn {
  const serviceTime = draw.oneOf([3, 6]) / capacity;
  const rule = draw.oneOf([
    { autoscaler: "kubernetes" },
    { autoscaler: "kubernetes" },
    { scaleInterval: 60 },
  ]);
  const system = balancer({
    network: lan(1 + draw.oneOf([7, 16])),
    serviceTime,
    policy: "least-connections",
    ...rule,
    scaleDelay: draw.oneOf([30, 60, 180]),
    scaleFrom: draw.oneOf([0, 3]),
  });
  return { label: `autoscaler, ${"autoscaler" in rule ? "kubernetes" : "immediate"}`, system, serviceTime };
}

function stationDay(draw: Draw, capacity: number): Drawn {
  const servers = draw.oneOf([1, 3]);
  const places = draw.oneOf([0, 0, 10, 100]);
  const serviceTime = servers / capacity;
  const system = station({
    network: lan(1),
    servers,
    serviceTime,
    places,
    serviceScv: draw.oneOf([0, 1, 3]),
  });
  return { label: places > 0 ? "station, bounded queue" : "station", system, serviceTime };
}

function cachedDay(draw: Draw, capacity: number): Drawn {
  const keys = Math.round(draw.scale(300, 10_000));
  const kind = draw.oneOf(["all keys fit", "evictions", "expiry", "skewed keys"]);
  const entries = kind === "all keys fit" ? keys : Math.round(keys * draw.between(0.2, 0.6));
  const cache = kind === "expiry" ? { entries, expires: draw.scale(20, 600) } : { entries };
  const serviceTime = 2 / capacity / (kind === "expiry" ? 1 : 0.7);
  const system = services({
    web: { workers: 1000, steps: [{ cache }, { call: "db" }] },
    db: { workers: 2, steps: [{ work: serviceTime }] },
  });
  const options =
    kind === "skewed keys" ? { popularity: { kind: "zipf", keys, exponent: 0.9 } as const } : { keys };
  return { label: `cache, ${kind}`, system, serviceTime, options };
}

function callingDay(draw: Draw, capacity: number): Drawn {
  const serviceTime = 2 / capacity;
  const queue = draw.oneOf([{}, { queue: 30 }]);
  const retries = "queue" in queue ? draw.oneOf([0, 1]) : 0;
  const system = services({
    web: { workers: 100_000, steps: [{ call: "db", timeout: serviceTime * draw.scale(20, 100), retries }] },
    db: { workers: 2, ...queue, steps: [{ work: serviceTime }] },
  });
  return { label: `services, timeout${"queue" in queue ? ", bounded queue" : ""}`, system, serviceTime };
}

const KINDS = [balancerDay, cachedDay, autoscaledDay, stationDay, balancerDay, cachedDay, callingDay];

/**
 * Generates a random day. One seed in 20 gives a day with millions of requests, and another gives a small
 * day, both at the default effort. The rest use an effort far too low for a full simulation.
 */
export function randomDay(seed: number): RandomDay {
  const draw = new Draw(seed);
  const isLarge = seed % 20 === 0;
  const isSmall = seed % 20 === 10;
  const capacity = isLarge ? draw.between(90, 120) : isSmall ? draw.between(1, 3) : draw.scale(3, 12);
  const { label, system, serviceTime, options } = KINDS[seed % KINDS.length](draw, capacity);
  return {
    label,
    system,
    within: serviceTime * draw.scale(4, 40),
    workload: workload.schedule(scheduleOf(draw, capacity), { every: DAY, ...options }),
    effort: isLarge || isSmall ? 1 : draw.scale(0.001, 0.02),
  };
}

/** Simulates a day in a single ordinary run, and computes its metrics independently of `simulateDay`. */
export function plainRun(
  { system, workload: load, within }: RandomDay,
  seed: number,
): Record<string, number> {
  const operations = Math.round(new LoadSchedule(load.arrivals as ScheduleSpec).whole);
  const latencies = new Float64Array(operations);
  const sent = new Float64Array(DAY / PIECE);
  const late = new Float64Array(DAY / PIECE);
  let answered = 0;
  let inTime = 0;
  const { own } = simulateRun(protocolNamed(system.protocol), system, load, {
    seed,
    operations,
    history: "off",
    completion(_commit, latency, _isRead, outcome, _attribution, sentAt) {
      const piece = Math.min(sent.length - 1, Math.floor(sentAt / PIECE));
      sent[piece]++;
      if (outcome === OK) latencies[answered++] = latency;
      if (outcome === OK && latency <= within) inTime++;
      else late[piece]++;
    },
  });
  const sorted = latencies.subarray(0, answered).sort((a, b) => a - b);
  const quantile = (p: number): number => sorted[Math.ceil(p * answered) - 1];
  return {
    clientLatency: sorted.reduce((sum, latency) => sum + latency, 0) / answered,
    "clientLatency.p50": quantile(0.5),
    "clientLatency.p90": quantile(0.9),
    "clientLatency.p99": quantile(0.99),
    "clientLatency.p99.9": quantile(0.999),
    answeredShare: answered / operations,
    inTimeShare: inTime / operations,
    missedTime: PIECE * late.filter((count, piece) => count > 0.01 * sent[piece]).length,
    cacheHitShare: own["cacheHitShare"] ?? Number.NaN,
    machineTime: (own["serversInUse"] ?? Number.NaN) * DAY,
  };
}
