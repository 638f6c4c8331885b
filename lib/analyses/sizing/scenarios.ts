/**
 * Parses the failures that a system must survive: `"1 server"`, `"2 nodes"`, `"1 zone"`, `"Frankfurt"`,
 * `"node 3"`, or `"1 server within 30 s"`.
 *
 * Each failure expands into one scenario for every distinct way that it can happen. For example, "1 node" can
 * be the leader or a follower. A candidate must meet its targets in all of these scenarios.
 */
import { DomainError, show, UsageError, unknownName } from "../../core/errors.ts";
import { nodesAtSite, realSites } from "../../core/spec/real-sites.ts";
import type { NodeId, SystemSpec } from "../../core/spec/system.ts";
import { parseQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type Crash, crashesOf, siteCrashes } from "./crashes.ts";
import { replicasByZone, zonesOf } from "./zones.ts";

/** The conditions under which a candidate is simulated: the nodes that are down, and the load. */
export interface Scenario {
  /** The failure as the user wrote it. Null if nothing is down. */
  readonly asked: string | null;
  /** Description, such as "1 server is down", "Frankfurt is down", or "nothing is down". */
  readonly text: string;
  readonly down: readonly NodeId[];
  /**
   * Recovery deadline: the targets must hold from this many seconds after the crash. If null, they must hold
   * once the system has adapted to the crash.
   */
  readonly within: number | null;
  /** Multiplier on the stated load. */
  readonly load: number;
}

/**
 * Expands one failure into scenarios for a given candidate, since node IDs depend on the candidate's size.
 */
export type Failure = (system: SystemSpec) => Scenario[];

export const NO_FAILURE: Scenario = {
  asked: null,
  text: "nothing is down",
  down: [],
  within: null,
  load: 1,
};

const WHERE = "study: survive";
const SITE_WORDS = ["zone", "region", "site", "place"];
/** Role of the nodes that represent a system's users. They are excluded from failures. */
const CLIENT_ROLE = "clients";

/**
 * Parses the failures, and sorts them so that the order in which they were given cannot affect the result.
 * @param system any one of the candidates, used to validate role and site names
 * @throws UsageError for a role or site that the system does not have
 */
export function readFailures(given: string | readonly string[], system: SystemSpec): Failure[] {
  const list = typeof given === "string" ? [given] : given;
  if (!Array.isArray(list) || list.some((text) => typeof text !== "string"))
    throw new UsageError(
      `${WHERE} must be a string such as "1 server", or a list of strings, got ${show(given)}`,
    );
  const texts = [...new Set(list.map((text: string) => text.trim()))].sort((a, b) => (a < b ? -1 : 1));
  return texts.map((asked) => {
    const [, machines, time] = /^(.*?)(?:\s+within\s+(.+))?$/.exec(asked) ?? [];
    const within = time === undefined ? null : parseQuantity(`${WHERE}: within`, time, "time");
    if (within !== null && within < 0) throw new DomainError(`${WHERE}: within must be >= 0 s, got ${time}`);
    const since = time === undefined ? "" : `, starting ${time} after the crash`;
    const crashes = readMachines(machines, system);
    return (candidate) =>
      crashes(candidate).map(({ name, isPlural, nodes }) => ({
        asked,
        text: `${name} ${isPlural ? "are" : "is"} down${since}`,
        down: nodes,
        within,
        load: 1,
      }));
  });
}

function readMachines(text: string, system: SystemSpec): (candidate: SystemSpec) => Crash[] {
  const { sites, placement } = system.network;
  const zones = [...new Set(zonesOf(system).flatMap((one) => one ?? []))];
  const zone = [text, text.replace(/^zone /, "")].find((one) => sites.includes(one) || zones.includes(one));
  if (zone !== undefined)
    return (candidate) => [{ name: text, isPlural: false, nodes: nodesAt(candidate, zone) }];
  const node = /^node (\d+)$/.exec(text);
  if (node !== null) {
    if (Number(node[1]) >= placement.length)
      throw new DomainError(`${WHERE}: node must be from 0 to ${placement.length - 1}, got ${node[1]}`);
    return ({ network }) => [
      {
        name: text,
        isPlural: false,
        nodes: [Number(node[1])].filter((one) => one < network.placement.length),
      },
    ];
  }
  const roles = [...new Set(failingNodes(system).map((one) => roleOf(system, one)))];
  const [, number, word = ""] = /^(\d+) (.+)$/.exec(text) ?? [];
  const noun = [word, word.toLowerCase()]
    .flatMap((one) => [one, one.replace(/s$/, "")])
    .find((one) => [...roles, "node", ...SITE_WORDS].includes(one));
  if (noun === undefined) {
    const real = realSites(system.network);
    const places = real.length > 1 || zones.length > 1 ? ["1 zone", ...(real.length > 1 ? real : zones)] : [];
    throw unknownName(WHERE, "machine", text, [...roles.map((role) => `1 ${role}`), ...places, "node 0"]);
  }
  const count = Number(number);
  if (count === 0) throw new DomainError(`${WHERE}: at least 1 machine must be down, got ${show(text)}`);
  if (!roles.includes(noun) && noun !== "node") return (candidate) => zoneCrashes(candidate, count);
  return (candidate) => {
    const members = failingNodes(candidate).filter(
      (one) => noun === "node" || roleOf(candidate, one) === noun,
    );
    return crashesOf(candidate, members, count, text);
  };
}

const roleOf = ({ protocol, settings }: SystemSpec, node: NodeId): string =>
  protocolNamed(protocol).role?.(node, settings) ?? "node";

const failingNodes = (system: SystemSpec): NodeId[] =>
  zonesOf(system).flatMap((zone, node) =>
    zone === null || roleOf(system, node) === CLIENT_ROLE ? [] : [node],
  );

/** Whether a failure, as the user wrote it, is the loss of some number of zones. */
export const isZoneFailure = (text: string): boolean =>
  SITE_WORDS.includes(/^\s*\d+ (\w+?)s?\b/.exec(String(text).toLowerCase())?.[1] ?? "");

function zoneCrashes(system: SystemSpec, count: number): Crash[] {
  const sites = realSites(system.network);
  if (sites.length > 1 || protocolNamed(system.protocol).deployment === undefined)
    return siteCrashes(
      sites.map((site) => [site, nodesAt(system, site)]),
      count,
    );
  // Zones within one site differ only in their replicas. The loss of one zone therefore covers the loss of any
  // zone that has no more replicas of any service.
  const zones = [...replicasByZone(system)];
  const isCovered = (roles: ReadonlyMap<string, number>, i: number): boolean =>
    zones
      .slice(0, i)
      .some(([, other]) => [...roles].every(([role, replicas]) => (other.get(role) ?? 0) >= replicas));
  const distinct = zones.filter(([, roles], i) => count > 1 || !isCovered(roles, i));
  return siteCrashes(
    distinct.map(([zone]) => [`zone ${zone}`, nodesAt(system, zone)]),
    count,
  );
}

function nodesAt(system: SystemSpec, site: string): NodeId[] {
  const zones = zonesOf(system);
  // A name such as `Tokyo 2` is no zone, but one server.
  const named = zones.includes(site) || !system.network.partOf ? [] : nodesAtSite(system.network, site);
  return failingNodes(system).filter((node) => zones[node] === site || named.includes(node));
}
