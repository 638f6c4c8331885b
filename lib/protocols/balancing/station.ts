/**
 * Classic queueing models. Each node is a service station that does nothing but serve requests.
 *
 * Source: Kleinrock, "Queueing Systems" vol. 1, 1975, ch. 3 and 5; vol. 2, 1976, ch. 3 and 4; Erlang 1917.
 *
 * Promises: Every admitted request is served once, according to the discipline. All other requests are
 * rejected.
 *
 * Assumes: No failures.
 *
 * Leaves out: Class-based routing, more than two priority classes, and size-based scheduling. A slow-node
 * fault does not affect `serviceTime`.
 *
 * With Poisson arrivals, the settings select these models:
 * - `fcfs` gives M/G/c, and `sharing` gives M/G/1-PS.
 * - `priority` and `preemptive` give M/G/1 with reads prioritized over writes.
 * - `places` gives M/M/c/K, or Erlang's loss system if it equals `servers`.
 * - `onward` gives a Jackson network.
 *
 * Without a `serviceTime`, the CPU's receive time acts as the service time, which tests the simulation engine
 * itself against theory.
 */
import type { Distribution } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import { lawOfSetting, type ValuesOf } from "../../core/settings/parameters.ts";
import { serviceDistribution, serviceOf, stayOf } from "../../core/spec/service-distribution.ts";
import type { Demand } from "../../simulation/capacity.ts";
import { perOther } from "../../simulation/custom-metrics.ts";
import type { Context, NodeId, Operation, Protocol, ServedLoad } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { refusedShare } from "../measure-shapes.ts";
import { countSetting, nodeCountSetting, serviceScvSetting, timeSetting } from "../setting-shapes.ts";
import { DISCIPLINES, ServiceStation } from "./service-station.ts";

const parameters = {
  discipline: {
    kind: "choice",
    choices: DISCIPLINES,
    default: "fcfs",
    meaning:
      'scheduling discipline: first come, first served ("fcfs"); processor sharing ("sharing"); reads before writes ("priority"); or reads that interrupt writes ("preemptive")',
  },
  servers: nodeCountSetting("number of servers at each station", 1, 1),
  places: countSetting(
    "capacity K: maximum number of requests at a station, including those in service; 0 means no limit",
    "automatic",
  ),
  serviceTime: {
    isCost: true,
    ...timeSetting(
      "service time, as a mean or a distribution; 0 uses the CPU time to receive a request",
      "automatic",
    ),
    varies: true,
  },
  serviceScv: serviceScvSetting,
  readTime: timeSetting("mean service time of a read; 0 uses `serviceTime`", "automatic"),
  onward: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0,
    meaning:
      "probability that a served request moves on to the next station; the last station feeds the first",
  },
  headerBytes: { ...headerBytesSetting, default: 0 },
} as const;

type Settings = ValuesOf<typeof parameters>;

interface Job {
  readonly operation: Operation;
  /** The station that the client contacted. */
  readonly home: NodeId;
  /** Arrival time at the current station. */
  readonly came: number;
}

export interface StationNode {
  readonly station: ServiceStation<Job>;
  readonly laws: Readonly<Record<Operation["kind"], Distribution>>;
  readonly counts: {
    asked: number;
    refused: number;
    served: number;
    reads: number;
    readSeconds: number;
    writes: number;
    writeSeconds: number;
  };
}

export type StationMessage =
  | { readonly kind: "pass"; readonly operation: Operation; readonly home: NodeId }
  | { readonly kind: "leave"; readonly operation: Operation; readonly served: boolean };

type Ctx = Context<Settings, StationMessage>;

function admit(
  { station: here, laws, counts }: StationNode,
  operation: Operation,
  home: NodeId,
  ctx: Ctx,
): void {
  const { serviceTime, places } = ctx.settings;
  if (serviceTime === 0) {
    counts.served++;
    ctx.reply(operation, operation.id);
  } else if (places > 0 && here.length >= places) {
    counts.refused++;
    leave(operation, home, false, ctx);
  } else {
    const work = laws[operation.kind].sample(ctx.random);
    const rank = operation.kind === "read" ? 0 : 1;
    here.arrive({ operation, home, came: ctx.localTime() }, work, rank, ctx);
  }
}

/** Returns the outcome to the client, through the station that the client contacted. */
function leave(operation: Operation, home: NodeId, served: boolean, ctx: Ctx): void {
  if (home !== ctx.self) ctx.send(home, { kind: "leave", operation, served });
  else if (served) ctx.reply(operation, operation.id);
  else ctx.refuse(operation, null);
}

/**
 * Returns the demand on the busiest station, including requests that `onward` routes around the ring of
 * stations.
 */
function busiestStation(settings: Settings, { rates, reads }: ServedLoad): Demand[] {
  const { serviceTime, readTime, servers, places, onward } = settings;
  const mean = reads * (readTime || serviceTime) + (1 - reads) * serviceTime;
  const visits = rates.map((_, node) =>
    rates.reduce((sum, __, back) => sum + (rates.at(node - back) ?? 0) * onward ** back, 0),
  );
  const utilization = (Math.max(...visits) * mean) / (1 - onward ** rates.length) / servers;
  const resource = rates.length === 1 ? "station" : "busiest station";
  const traits = { isBounded: places > 0, isConstant: settings.serviceScv === 0 };
  // Whatever the order of the two classes, a write waits for the write in service.
  const blocks = servers === 1 && settings.discipline !== "sharing" && (readTime === 0 || reads < 1);
  return [{ resource, utilization, ...traits, ...(blocks && { blocksFor: serviceOf(settings) }) }];
}

/** Rejects invalid settings, and settings that would have no effect on the result. */
function check(settings: Settings): void {
  const { serviceTime, servers, places, ...rest } = settings;
  const given = { servers, places, ...rest };
  for (const name of ["discipline", "servers", "places", "serviceScv", "readTime", "onward"] as const) {
    if (serviceTime > 0 || given[name] === parameters[name].default) continue;
    throw new DomainError(
      `station: ${name} must be used with a serviceTime to have an effect, got ${show(given[name])}`,
    );
  }
  if (lawOfSetting(settings, "serviceTime") !== null && given.serviceScv !== parameters.serviceScv.default)
    throw new DomainError(
      `station: serviceScv must be used with a serviceTime given as a mean to have an effect, got ${given.serviceScv}`,
    );
  if (places > 0 && places < servers)
    throw new DomainError(`station: places must be >= servers ${servers}, got ${places}`);
}

/**
 * Queueing stations for classic models such as M/M/1, M/G/c, and M/M/c/K, with optional priorities, processor
 * sharing, or a finite queue.
 *
 * @example station({ network: network.lan({ nodes: 1, rtt: 0 }), cpu: cpu({ receive: exponential(ms(1)) }) }).cpu.cores; // => 1
 */
export const station: Protocol<typeof parameters, StationNode, StationMessage> = {
  name: "station",
  commits: false,
  title: "Service stations (M/G/c, M/M/c/K, priorities, processor sharing, networks)",
  source: "Kleinrock, Queueing Systems vol. 1, 1975, and vol. 2, 1976",
  promises: "every admitted request is served once, according to the discipline; all others are rejected",
  assumes: "nodes do not fail",
  leavesOut:
    "class-based routing, more than two priority classes, size-based scheduling, the effect of slow-node faults on the serviceTime setting",
  parameters,
  // Remove every delay except the service time. The default is an M/M/1 queue at 80% load.
  defaults: ({ serviceTime }) => ({
    nodes: 1,
    rtt: "0 s",
    bandwidth: "none",
    transport: "ideal",
    rate: "800 1/s",
    payload: "0 B",
    cpuSend: "0 s",
    cpuReceive: serviceTime === undefined ? "exponential(mean=1 ms)" : "0 s",
  }),
  check,
  answers: "none",
  brings: (settings, streams) =>
    settings.serviceTime === 0 || settings.readTime > 0 || settings.onward > 0
      ? null
      : { law: serviceOf(settings), random: streams.stream("protocol"), servers: settings.servers },
  demands: busiestStation,
  resources: ({ station: here }) => [{ name: "station", ...here.load }],
  stay: (settings) => stayOf(serviceOf(settings)),
  entry: "any",
  refuses: true,
  boot: ({ settings }) => ({
    station: new ServiceStation(settings.discipline, settings.servers, "served"),
    laws: {
      write: serviceOf(settings),
      read:
        settings.readTime > 0
          ? serviceDistribution(settings.readTime, settings.serviceScv)
          : serviceOf(settings),
    },
    counts: { asked: 0, refused: 0, served: 0, reads: 0, readSeconds: 0, writes: 0, writeSeconds: 0 },
  }),
  ready: () => true,
  request(node, operation, ctx) {
    node.counts.asked++;
    admit(node, operation, ctx.self, ctx);
  },
  timers: {
    served({ station: here, counts }, ctx) {
      const { operation, home, came } = here.leave(ctx);
      const seconds = ctx.localTime() - came;
      counts.served++;
      if (operation.kind === "read") {
        counts.reads++;
        counts.readSeconds += seconds;
      } else {
        counts.writes++;
        counts.writeSeconds += seconds;
      }
      const { onward } = ctx.settings;
      if (onward === 0 || ctx.random.uniform() >= onward) leave(operation, home, true, ctx);
      else ctx.send((ctx.self + 1) % ctx.nodes, { kind: "pass", operation, home });
    },
  },
  messages: {
    pass: (node, { operation, home }, _from, ctx) => admit(node, operation, home, ctx),
    leave: (_node, { operation, served }, _from, ctx) => leave(operation, ctx.self, served, ctx),
  },
  bytes: ({ kind, operation }, settings) =>
    settings.headerBytes + (kind === "pass" && operation.kind === "write" ? operation.bytes : 0),
  always: {},
  sometimes: { somethingServed: (nodes) => nodes.some(({ counts }) => counts.served > 0) },
  counts: ({ counts, station: here }) => ({ ...counts, busySeconds: here.busySeconds }),
  measures: {
    refusedShare: refusedShare("refused", "asked"),
    readResponseTime: {
      dimension: "time",
      title: "response time of reads",
      better: "lower",
      meaning:
        "mean time that a read spends queued and in service at a station, excluding waits for a paused node or its CPU",
      of: perOther("readSeconds", "reads"),
    },
    writeResponseTime: {
      dimension: "time",
      title: "response time of writes",
      better: "lower",
      meaning:
        "mean time that a write spends queued and in service at a station, excluding waits for a paused node or its CPU",
      of: perOther("writeSeconds", "writes"),
    },
    busyServers: {
      dimension: "one",
      title: "busy servers",
      better: "lower",
      meaning: "mean number of busy servers, summed over all stations",
      of: (counts, seconds) => counts.reduce((sum, count) => sum + count.busySeconds, 0) / seconds,
    },
  },
  outcome: (nodes) => ({ served: nodes.reduce((sum, { counts }) => sum + counts.served, 0) }),
};
