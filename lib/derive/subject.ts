/** The system under derivation, and its copies with other cluster sizes and costs. */

import { meanOf } from "../core/distributions.ts";
import { DomainError, messageOf } from "../core/errors.ts";
import { type ParameterTable, readParameters, type ValuesOf } from "../core/settings/parameters.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { ClientSpec, SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { changedSettings } from "../protocols/idle-settings.ts";
import { protocolNamed } from "../protocols/index.ts";
import { factsOf } from "../protocols/system.ts";
import { type AnyProtocol, requireHandlers } from "../simulation/protocol.ts";
import { placeOf } from "../simulation/timed/clients/clients.ts";
import { type Cost, type CostValues, machineCosts, machineCostsOf } from "./costs.ts";
import { hasClientsEverywhere } from "./derived-inputs.ts";
import { type HandlerCost, withHandlerTimes } from "./handler-time.ts";
import { inputName } from "./symbols.ts";

/** The cluster size, as `nodes`, and the integer settings that a formula may contain, by their input names. */
export type Shape = Readonly<Record<string, number>> & { readonly nodes: number };

/** Everything that a formula depends on, except the request rate. */
export interface Point {
  readonly shape: Shape;
  readonly costs: CostValues;
  readonly payload: number;
  /** Fraction of operations that are reads. */
  readonly reads: number;
}

export interface Subject {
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
  /** The user's operating point. */
  readonly at: Point;
  /** Fixed size of a message, in bytes. Other fixed sizes are expressed as multiples of it. */
  readonly header: number;
  readonly seed: number;
  /** Number of events simulated so far. Searches are limited by events, so that their results are repeatable. */
  readonly spent: { events: number };
  /** Reports progress and lets the event loop run. It throws if the derivation was canceled. */
  readonly pause: () => Promise<void>;
}

const SITE = "lan";
const DEFAULT_HEADER = 64;

/**
 * Describes a system for derivation.
 *
 * @throws DomainError if the workload has no requests or has several roles
 */
export function subjectOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  { seed, pause }: Pick<Subject, "seed" | "pause">,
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
    at: {
      shape: { nodes: system.network.placement.length },
      costs: machineCosts(system),
      payload: Math.round(meanOf(workload.payload)),
      reads: workload.reads,
    },
    header: Number(system.settings["headerBytes"] ?? 0) || DEFAULT_HEADER,
    seed,
    spent: { events: 0 },
    pause,
  };
}

const constant = (value: number): { readonly distribution: "deterministic"; readonly value: number } => ({
  distribution: "deterministic",
  value,
});

/** Completes and checks a protocol's settings. Whatever its code throws there means that it rejects them. */
function checkedSettings(
  protocol: AnyProtocol,
  stated: ValuesOf<ParameterTable>,
  facts: ReturnType<typeof factsOf>,
  nodes: number,
): ValuesOf<ParameterTable> {
  try {
    const filled = protocol.derive?.(stated, facts) ?? stated;
    protocol.check?.(filled, nodes);
    return filled;
  } catch (error) {
    throw new DomainError(messageOf(error), { cause: error });
  }
}

/**
 * Builds the system at a point, with identical links and constant costs.
 *
 * @throws DomainError if the protocol does not allow the point's shape
 */
export function systemAt(subject: Subject, { shape, costs }: Point): SystemSpec {
  const { protocol, system, given } = subject;
  const { nodes } = shape;
  const variables = Object.fromEntries(subject.variables.map((name) => [name, shape[inputName(name)]]));
  const { egress, ingress, order } = system.network;
  const isUnlimited = egress === null && ingress === null;
  const speed = costs["bandwidth"] > 0 ? 8 / costs["bandwidth"] : null;
  const share = (own: number | null): number | null =>
    speed === null || isUnlimited ? speed : own && (speed * own) / (egress ?? own);
  const has = (name: string): boolean => subject.costs.some((cost) => cost.name === name);
  const transfer = has("diskBandwidth") && costs["diskBandwidth"] > 0 ? 8 / costs["diskBandwidth"] : null;
  const machines = {
    network: {
      ...sitesAt(subject, nodes, costs["delay"]),
      egress: share(egress),
      ingress: share(ingress),
      order,
    },
    cpu: {
      receive: constant(costs["cpuReceive"]),
      send: constant(costs["cpuSend"]),
      perByte: costs["cpuPerByte"],
      cores: system.cpu.cores,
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
  const [own, real] = [factsOf(machines), factsOf(system)];
  const facts = {
    ...own,
    longestRtt: Math.max(own.longestRtt, real.longestRtt),
    write: Math.max(own.write, real.write),
  };
  const stated = { ...given, ...variables } as ValuesOf<ParameterTable>;
  const filled = checkedSettings(protocol, stated, facts, nodes);
  const times = subject.costs.flatMap(({ name, setting }) =>
    setting === undefined ? [] : [[setting, costs[name]]],
  );
  return { protocol: protocol.name, settings: { ...filled, ...Object.fromEntries(times) }, ...machines };
}

/** Returns the protocol with the time that its handlers spend scaled to the point's cost. */
export function protocolAt({ protocol, handler }: Subject, { costs }: Point): AnyProtocol {
  if (handler === null) return protocol;
  const factor = costs[handler.name] / handler.value;
  return withHandlerTimes(protocol, (seconds) =>
    handler.only?.has(seconds) === false ? seconds : seconds * factor,
  );
}

/** Whether every node has its own remote clients, as in a leaderless protocol on a testbed. */
function entersEverywhere({ protocol, system, workload: { clients } }: Subject): boolean {
  if (clients.length < 2 || system.network.sites.length < 2) return false;
  const remote = clients
    .map(({ at }) => placeOf(system, at, protocol.entry))
    .filter(({ colocated }) => colocated < 0);
  return new Set(remote.map(({ target }) => target)).size === Math.max(2, system.network.placement.length);
}

/** Puts all nodes at one site, unless each needs a site whose clients find it to be the nearest by a hair. */
function sitesAt(
  subject: Subject,
  nodes: number,
  delay: number,
): Pick<SystemSpec["network"], "sites" | "placement" | "oneWay"> {
  const all = Array.from({ length: nodes }, (_, node) => node);
  if (!entersEverywhere(subject))
    return { sites: [SITE], placement: all.fill(0), oneWay: [[constant(delay)]] };
  const oneWay = all.map((from) => all.map((to) => constant(from === to ? delay * (1 - 2 ** -30) : delay)));
  return { sites: all.map(siteOf), placement: all, oneWay };
}

const siteOf = (node: number): string => (node === 0 ? SITE : `${SITE} ${node}`);

function clientsAt(subject: Subject, nodes: number): readonly ClientSpec[] {
  const { system, workload } = subject;
  if (entersEverywhere(subject))
    return Array.from({ length: nodes }, (_, node) => ({ at: siteOf(node), share: 1 / nodes }));
  if (hasClientsEverywhere(system, workload))
    return Array.from({ length: nodes }, (_, node) => ({ at: `node ${node}`, share: 1 / nodes }));
  return workload.clients.map(({ at, share }) => ({ at: /^(leader|node \d+)$/.test(at) ? at : SITE, share }));
}

/** Builds the workload at a point. Its clients wait forever, and the caller supplies the arrivals. */
export function workloadAt(subject: Subject, { shape, payload, reads }: Point): WorkloadSpec {
  const { retry: _, ...workload } = subject.workload;
  return {
    ...workload,
    arrivals: { process: "poisson", rate: 1 },
    payload: constant(payload),
    reads,
    clients: clientsAt(subject, shape.nodes),
    timeout: null,
  };
}
