/** Lays out the nodes and the clients of a probe that counts costs. All of its delays are equal. */

import { deterministic } from "../../core/distributions.ts";
import { realPlacement } from "../../core/spec/real-sites.ts";
import type { ClientSpec, NetworkSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { serversOf } from "../../protocols/usual-load.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import type { Subject } from "./subject.ts";

const SITE = "lan";
/** A node's own clients are nearer to it by this fraction, so that they choose it. */
const HAIR = 2 ** -30;

const siteOf = (node: number): string => (node === 0 ? SITE : `${SITE} ${node}`);

const isAtNode = ({ at }: ClientSpec): boolean => /^(leader|node \d+)$/.test(at);

/** Returns the node at which each location's requests enter. It is 0 if they go to the leader. */
const entriesOf = ({ protocol, system, workload }: Subject): number[] =>
  workload.clients.map((one) =>
    isAtNode(one) ? 0 : Math.max(0, placeOf(system, one.at, protocol.entry).home),
  );

/** Moves each location of clients onto the node at which its requests enter. */
export function clientsAtEntries(subject: Subject): ClientSpec[] {
  const entries = entriesOf(subject);
  return subject.workload.clients.map((one, i) =>
    isAtNode(one) ? one : { ...one, at: `node ${entries[i]}` },
  );
}

const serverCount = ({ protocol }: Subject, nodes: number): number => nodes - (protocol.masters ?? 0);

/** Whether every server has its own remote clients, as in a leaderless protocol on a testbed. */
function entersEverywhere(subject: Subject): boolean {
  const servers = serverCount(subject, subject.system.network.placement.length);
  return new Set(entriesOf(subject)).size >= Math.max(2, servers);
}

/** Returns the shortest list whose repetition gives the real sites of the user's servers. */
function patternOf(subject: Subject): readonly number[] {
  const { network } = subject.system;
  const sites = realPlacement(network).slice(0, serverCount(subject, network.placement.length));
  const period = sites.findIndex((_, i) => sites.every((site, node) => site === sites[node % (i + 1)])) + 1;
  return sites.slice(0, period);
}

/** Puts all nodes at one site, unless clients must tell them apart, or the protocol reads their regions. */
export function sitesAt(
  subject: Subject,
  nodes: number,
  delay: number,
): Pick<NetworkSpec, "sites" | "placement" | "partOf" | "oneWay"> {
  const { spec } = deterministic(delay);
  const all = Array.from({ length: nodes }, (_, node) => node);
  const pattern = subject.readsRegions ? patternOf(subject) : [0];
  if (pattern.length === 1 && entriesOf(subject).every((node) => node === 0))
    return { sites: [SITE], placement: all.fill(0), oneWay: [[spec]] };
  const servers = all.slice(0, serverCount(subject, nodes));
  const near = deterministic(delay * (1 - HAIR)).spec;
  return {
    sites: servers.map(siteOf),
    placement: all.map((node) => (node < servers.length ? node : 0)),
    partOf: servers.map((node) => pattern.indexOf(pattern[node % pattern.length])),
    oneWay: servers.map((from) => servers.map((to) => (from === to ? near : spec))),
  };
}

/**
 * Lets requests enter where the user's do. Locations whose requests take the same way become one.
 *
 * @param settings returns the protocol's settings at this size
 */
export function clientsAt(
  subject: Subject,
  nodes: number,
  settings: () => SystemSpec["settings"],
): readonly ClientSpec[] {
  const { system, workload } = subject;
  const servers = serverCount(subject, nodes);
  if (entersEverywhere(subject))
    return Array.from({ length: servers }, (_, node) => ({ at: siteOf(node), share: 1 / servers }));
  if (hasClientsEverywhere(system, workload)) {
    const isAtAll = workload.clients.length === system.network.placement.length;
    const entries = isAtAll ? [...new Array(nodes).keys()] : serversOf(subject.protocol, settings(), nodes);
    return entries.map((node) => ({ at: `node ${node}`, share: 1 / entries.length }));
  }
  const entries = entriesOf(subject);
  const shares = new Map<string, number>();
  for (const [i, one] of workload.clients.entries()) {
    const at = isAtNode(one) ? one.at : siteOf(entries[i] % servers);
    shares.set(at, (shares.get(at) ?? 0) + one.share);
  }
  return [...shares].map(([at, share]) => ({ at, share: shares.size === 1 ? 1 : share }));
}

/** Whether clients are colocated with every node, or with every server. */
export function hasClientsEverywhere(system: SystemSpec, { clients }: WorkloadSpec): boolean {
  const nodes = system.network.placement.length;
  const servers = serversOf(protocolNamed(system.protocol), system.settings, nodes);
  const isAtEach = servers.every((node) => clients.some(({ at }) => at === `node ${node}`));
  return (
    isAtEach &&
    (clients.length === nodes ? nodes > 1 : clients.length === servers.length && servers.length > 1)
  );
}
