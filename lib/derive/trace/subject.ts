/**
 * The system under derivation, and its copies with other cluster sizes and costs.
 *
 * A copy starts from the user's system, so it has every setting that this file does not name.
 */

import { meanOf } from "../../core/distributions.ts";
import { DomainError, LimitError, messageOf, succeeds } from "../../core/errors.ts";
import { type ParameterTable, readParameters, type ValuesOf } from "../../core/settings/parameters.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { scaledSpec, withScaledDelays } from "../../core/spec/scaled-delays.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { sharesLinks, unsplitBytes, windowOf } from "../../core/spec/tcp.ts";
import { givenOf } from "../../protocols/given-settings.ts";
import { changedSettings } from "../../protocols/idle-settings.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type AnyProtocol, requireHandlers } from "../../simulation/protocol.ts";
import { factsOf } from "../../simulation/timed/layout-facts.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { NamedCounts, type Shape } from "../algebra/named-counts.ts";
import { inputName } from "../algebra/symbols.ts";
import type { Values } from "../algebra/terms.ts";
import { type Cost, type CostValues, type FixedSizes, machineCosts, machineCostsOf } from "./costs.ts";
import { type HandlerCost, withHandlerTimes } from "./handler-time.ts";
import type { JobBackend } from "./jobs.ts";
import { clientsAt, sitesAt } from "./layout.ts";

/** Everything that a formula depends on, except the request rate. */
export interface Point {
  readonly shape: Shape;
  readonly costs: CostValues;
  readonly payload: number;
  /** Fraction of operations that are reads. */
  readonly reads: number;
  /**
   * A system and a workload of this shape. If present, probes run them as they are, with their costs scaled to the
   * point's. Otherwise, all costs are constant and all delays are equal, so that they can be counted.
   */
  readonly real?: Pick<Subject, "system" | "workload">;
}

export interface Subject extends FixedSizes {
  readonly protocol: AnyProtocol;
  /** The protocol's title without its description, such as "Raft". */
  readonly title: string;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** The protocol's settings before it derives the defaults that depend on the cluster. */
  readonly given: Readonly<Record<string, unknown>>;
  readonly costs: readonly Cost[];
  /** CPU time that the protocol's code fixes. It is also among `costs`. */
  readonly handler: HandlerCost | null;
  /** The settings of a shape that probes choose freely. The protocol derives the others from the cluster size. */
  readonly variables: readonly string[];
  /** Whether probes keep the nodes' regions. */
  readonly readsRegions: boolean;
  /** Whether probes send messages one after another, as links that are shared fairly do with those of a few packets. */
  readonly sendsWhole: boolean;
  /** The user's operating point. */
  readonly at: Point;
  readonly seed: number;
  /** The counts that have been given a name. */
  readonly counts: NamedCounts;
  /** Number of events simulated so far. Searches are limited by events, so that their results are repeatable. */
  readonly spent: { events: number };
  /** Returns the utilization of the resources that a run does not sample, such as locks and pipelines. */
  readonly unsampledUse?: (system: SystemSpec, workload: WorkloadSpec, run: RunResult) => number;
  /** Reports progress and lets the event loop run. It throws if the derivation was canceled. */
  readonly pause: () => Promise<void>;
  /** Runs the long probes. Without it, they run on this thread. */
  readonly backend?: JobBackend | undefined;
}

const DEFAULT_HEADER = 64;
/** The size of an identifier or a counter. */
const DEFAULT_FIELD = 8;

/** Returns the largest payload that leaves a link in one piece. It is negative if every message is split. */
export const unsplitPayload = ({ network }: SystemSpec): number => unsplitBytes(network) - DEFAULT_HEADER;

/**
 * Describes a system for derivation.
 *
 * @throws DomainError if the workload has no requests or has several roles
 */
export function subjectOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  { seed, pause, backend }: Pick<Subject, "seed" | "pause" | "backend">,
): Subject {
  const protocol = protocolNamed(system.protocol);
  requireHandlers(
    "derive",
    protocol,
    "run it with attribution: true to see where its time goes, and write a formula",
  );
  if (!hasClients(workload))
    throw new DomainError(
      `derive ${protocol.name}: the system must have clients that send requests, got none`,
    );
  if (workload.roles !== undefined)
    throw new DomainError(
      `derive ${protocol.name}: the workload must not have roles; derive one role at a time`,
    );
  const changed = changedSettings(system).map((name) => [name, system.settings[name]]);
  return {
    protocol,
    title: protocol.title.split(/: | with /)[0],
    system,
    workload,
    given:
      givenOf(system)?.settings ?? readParameters("derive", protocol.parameters, Object.fromEntries(changed)),
    costs: machineCostsOf(system, true),
    handler: null,
    variables: [],
    readsRegions: false,
    sendsWhole: sharesLinks(system.network) && meanOf(workload.payload) <= unsplitPayload(system),
    at: {
      shape: { nodes: system.network.placement.length },
      costs: machineCosts(system),
      payload: Math.round(meanOf(workload.payload)),
      reads: workload.reads,
    },
    header: Number(system.settings["headerBytes"] ?? 0) || DEFAULT_HEADER,
    field: DEFAULT_FIELD,
    seed,
    counts: new NamedCounts(),
    spent: { events: 0 },
    pause,
    backend,
  };
}

const constant = (value: number): { readonly distribution: "deterministic"; readonly value: number } => ({
  distribution: "deterministic",
  value,
});

/** Completes and checks a protocol's settings, whose counts a probe may have changed. Whatever its code throws there means that it rejects them. */
function checkedSettings(
  protocol: AnyProtocol,
  stated: ValuesOf<ParameterTable>,
  facts: ReturnType<typeof factsOf>,
  nodes: number,
): ValuesOf<ParameterTable> {
  try {
    for (const [name, value] of Object.entries(stated)) {
      const parameter = protocol.parameters[name];
      const isCount = parameter && "dimension" in parameter && parameter.dimension === "one";
      if (isCount && typeof value === "number" && value !== parameter.default)
        readParameters("derive", { [name]: parameter }, { [name]: value });
    }
    const filled = protocol.derive?.(stated, facts) ?? stated;
    protocol.check?.(filled, nodes);
    return filled;
  } catch (error) {
    throw new DomainError(messageOf(error), { cause: error });
  }
}

/** The fields that cannot be counted, because their times do not shrink with the costs or are random. */
const UNCOUNTED = {
  network: [
    "partOf",
    "pairDelays",
    "siteLinks",
    "framing",
    "packetLoss",
    "tcpSlowStart",
    "tcpWindow",
    "tcpAckBytes",
    "pacing",
    "jitterMode",
    "jitterPeriod",
    "sharesRoute",
    "notes",
  ],
  cpu: ["delay", "requestDelay", "readDelay", "stalls"],
} as const;

/** Lists the parts of a setup that counting drops, and that no symbol stands for. */
export function leftOutOf({ system: { network, cpu, faults = [] }, workload }: Subject): string[] {
  const parts = {
    "the bandwidth between sites": network.siteLinks,
    packetLoss: network.packetLoss,
    tcpSlowStart: network.tcpSlowStart,
    "the round trips of a payload that exceeds the TCP window": meanOf(workload.payload) > windowOf(network),
    pacing: network.pacing === "bbr" && meanOf(workload.payload) > unsplitBytes(network),
    "the bursts of the arrivals": !["poisson", "deterministic", "closed"].includes(workload.arrivals.process),
    faults: faults.length > 0,
    "the CPU's stalls": cpu.stalls,
    retries: workload.retry,
  };
  return Object.entries(parts).flatMap(([name, value]) => (value ? name : []));
}

const without = <Fields extends object, Key extends keyof Fields>(
  fields: Fields,
  keys: readonly Key[],
): Omit<Fields, Key> =>
  Object.fromEntries(Object.entries(fields).filter(([key]) => !keys.includes(key as Key))) as never;

/** Returns the values of the protocol's own times at a point, by setting. */
const timesAt = ({ costs }: Subject, point: Point): Record<string, number> =>
  Object.fromEntries(
    costs.flatMap(({ name, setting }) => (setting === undefined ? [] : [[setting, point.costs[name]]])),
  );

/** Scales the costs of a real system to those of a point. */
function scaledSystem(subject: Subject, point: Point, system: SystemSpec): SystemSpec {
  const own = machineCosts(system);
  const factorOf = (name: string): number => point.costs[name] / own[name] || 1;
  const { network, cpu, disk } = withScaledDelays(system, factorOf("delay"));
  const slower = (bandwidth: number | null, name: string): number | null =>
    bandwidth && bandwidth / factorOf(name);
  return {
    ...without(system, ["faults"]),
    settings: { ...system.settings, ...timesAt(subject, point) },
    network: {
      ...network,
      egress: slower(network.egress, "bandwidth"),
      ingress: slower(network.ingress, "bandwidth"),
    },
    cpu: {
      ...cpu,
      receive: scaledSpec(cpu.receive, factorOf("cpuReceive")),
      send: scaledSpec(cpu.send, factorOf("cpuSend")),
      perByte: point.costs["cpuPerByte"],
      ...(cpu.request && { request: scaledSpec(cpu.request, factorOf("cpuRequest")) }),
      ...(cpu.reply && { reply: scaledSpec(cpu.reply, factorOf("cpuReply")) }),
      ...(cpu.execute && { execute: scaledSpec(cpu.execute, factorOf("cpuExecute")) }),
    },
    disk: disk && {
      ...disk,
      fsync: scaledSpec(disk.fsync, factorOf("fsync")),
      bandwidth: slower(disk.bandwidth, "diskBandwidth"),
    },
  };
}

/**
 * Builds the system at a point.
 *
 * @throws DomainError if the protocol does not allow the point's shape
 */
export function systemAt(subject: Subject, point: Point): SystemSpec {
  if (point.real !== undefined) return scaledSystem(subject, point, point.real.system);
  const { protocol, system, given } = subject;
  const { shape, costs } = point;
  const { nodes } = shape;
  const variables = Object.fromEntries(subject.variables.map((name) => [name, shape[inputName(name)]]));
  const { egress, ingress } = system.network;
  const isUnlimited = egress === null && ingress === null;
  const speed = costs["bandwidth"] > 0 ? 8 / costs["bandwidth"] : null;
  const share = (own: number | null): number | null =>
    speed === null || isUnlimited ? speed : own && speed * (own / (egress ?? own));
  const has = (name: string): boolean => subject.costs.some((cost) => cost.name === name);
  const transfer = has("diskBandwidth") && costs["diskBandwidth"] > 0 ? 8 / costs["diskBandwidth"] : null;
  const machines = {
    network: {
      ...without(system.network, UNCOUNTED.network),
      ...sitesAt(subject, nodes, costs["delay"]),
      ...(subject.sendsWhole && { linkSharing: "fifo" as const }),
      egress: share(egress),
      ingress: share(ingress),
    },
    cpu: {
      ...without(system.cpu, [...UNCOUNTED.cpu, "request", "reply", "execute"]),
      receive: constant(costs["cpuReceive"]),
      send: constant(costs["cpuSend"]),
      perByte: costs["cpuPerByte"],
      ...(has("cpuRequest") ? { request: constant(costs["cpuRequest"]) } : {}),
      ...(has("cpuReply") ? { reply: constant(costs["cpuReply"]) } : {}),
      ...(has("cpuExecute") ? { execute: constant(costs["cpuExecute"]) } : {}),
    },
    disk:
      costs["fsync"] > 0 || transfer !== null
        ? { ...system.disk, fsync: constant(costs["fsync"]), bandwidth: transfer }
        : null,
  };
  // Timeouts must not shrink with the tiny costs of a probe, or they would fire.
  const own = factsOf(machines);
  const real = factsOf(system);
  const facts = {
    ...own,
    longestRtt: Math.max(own.longestRtt, real.longestRtt),
    write: Math.max(own.write, real.write),
  };
  const stated = { ...given, ...variables } as ValuesOf<ParameterTable>;
  const filled = checkedSettings(protocol, stated, facts, nodes);
  return { protocol: protocol.name, settings: { ...filled, ...timesAt(subject, point) }, ...machines };
}

/** Returns the protocol with the time that its handlers spend scaled to the point's cost. */
export function protocolAt(subject: Subject, point: Point): AnyProtocol {
  const { protocol, handler } = subject;
  if (handler === null) return protocol;
  const factor = point.costs[handler.name] / handler.value;
  const only = handler.only?.(subject, point);
  return withHandlerTimes(protocol, (seconds) => (only?.has(seconds) === false ? seconds : seconds * factor));
}

/** Builds the workload at a point. Its clients wait forever, and the caller supplies the arrivals. */
export function workloadAt(subject: Subject, point: Point): WorkloadSpec {
  const { shape, payload, reads, real } = point;
  const open: WorkloadSpec = {
    ...without((real ?? subject).workload, ["retry"]),
    arrivals: { process: "poisson", rate: 1 },
    reads,
    timeout: null,
  };
  if (real) return open;
  const clients = clientsAt(subject, shape.nodes, () => systemAt(subject, point).settings);
  return { ...open, payload: constant(payload), clients };
}

/** Returns the number of locations that take turns in a probe. It is 1 if their shares differ, and are drawn. */
export function turnsAt(subject: Subject, point: Point): number {
  const { clients } = workloadAt(subject, point);
  return clients.every(({ share }) => Math.abs(share - clients[0].share) < 1e-9) ? clients.length : 1;
}

/** Runs `attempt`, and returns null if the protocol rejects its settings or does not come to rest. */
export function ifAllowed<Value>(attempt: () => Value): Value | null {
  try {
    return attempt();
  } catch (error) {
    // A protocol's own code often throws a plain `Error` for a cluster size that it does not support.
    const isPlain = error instanceof Error && error.name === "Error";
    if (isPlain || error instanceof DomainError || error instanceof LimitError) return null;
    throw error;
  }
}

/** The most nodes that a probe gets in order to fit its settings. */
const MAX_FITTED_SIZE = 130;

/** Returns the first cluster size, from `least` on, that passes the protocol's `check` with other values of some settings. */
export function allowedSize(
  { protocol, system }: Subject,
  values: Values,
  least: number,
): number | undefined {
  const settings = { ...system.settings, ...values };
  for (let nodes = least; nodes <= Math.max(MAX_FITTED_SIZE, 2 * least); nodes++)
    if (succeeds([Error], () => protocol.check?.(settings, nodes))) return nodes;
  return undefined;
}

/** The changes of the cluster size that must all be rejected for the settings to count as fixing it. */
const OTHER_SIZES = [1, 2, 3, 4, -1, -2];

/** Whether `check` ties the cluster size to the settings, so that it must follow them. */
export function isTied(subject: Subject): boolean {
  const { at, system, variables } = subject;
  const own = Object.fromEntries(variables.map((name) => [inputName(name), Number(system.settings[name])]));
  const sizes = OTHER_SIZES.map((more) => at.shape.nodes + more).filter((nodes) => nodes > 0);
  return !sizes.some((nodes) =>
    ifAllowed(() => systemAt(subject, { ...at, shape: { ...own, ...at.shape, nodes } })),
  );
}
