/** Warns if a swept setting that adds nodes also moves the clients, or adds nodes that serve nobody. */
import { meanOf } from "../../core/distributions.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { counted, listed } from "../../core/words.ts";
import { traitsOf } from "../../protocols/declarations.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import type { PointValue } from "../planning/points.ts";
import { MAX_PROBED, NOTABLE_CHANGE, spreadDemand, wouldSpreadLoad } from "./entry-nodes.ts";
import { probe } from "./probe.ts";

/** One system at one value of a swept parameter. */
export interface Size {
  readonly name: string;
  readonly parameter: string;
  readonly value: PointValue;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

/** Fraction of the busiest node's CPU time or incoming traffic from which a node counts as working on the requests. */
const WORKING = 0.05;
/** A node with a smaller fraction of the incoming traffic only exchanges heartbeats. */
const RECEIVING = 0.01;
/** The settings with which protocols divide their data. The warning only quotes them. */
const SPREADING_SETTINGS = ["brokers", "servers", "partitions", "shards", "groups", "chains"];
/** Change in the clients' mean round trip to the first node that matters: in seconds, and as a fraction. */
export const NOTABLE_DISTANCE = 1e-3;
export const NOTABLE_SHIFT = 0.05;

const nodesOf = ({ system }: Size): number => system.network.placement.length;
const pointOf = ({ parameter, value }: Size): string => `${parameter}=${value}`;
const busiestIn = ({ utilisation }: RunResult): number => Math.max(...utilisation.cpu);

/** Counts the servers that receive a notable part of the requests, or that process one and receive some. */
function workingIn({ protocol, settings }: SystemSpec, { utilisation }: RunResult): number {
  const { role } = protocolNamed(protocol);
  const [cpu, ingress] = [utilisation.cpu, utilisation.ingress].map((busy) =>
    busy.filter((_, node) => role?.(node, settings) !== "client"),
  );
  const isAbove = (busy: readonly number[], node: number, fraction: number): boolean =>
    busy[node] > fraction * Math.max(...busy);
  const receives = (node: number): boolean => Math.max(...ingress) === 0 || isAbove(ingress, node, RECEIVING);
  return cpu.filter(
    (_, node) => isAbove(ingress, node, WORKING) || (isAbove(cpu, node, WORKING) && receives(node)),
  ).length;
}

/** Names the settings that decide how many nodes work, apart from the swept one. */
function remedyOf({ system, workload, parameter }: Size): string {
  const { parameters } = protocolNamed(system.protocol);
  const names = SPREADING_SETTINGS.filter((name) => name in parameters && name !== parameter);
  const values = [
    ...names.map((name) => `${name}=${system.settings[name]}`),
    ...(workload.keys === 1 ? ["keys=1"] : []),
  ];
  return values.length === 0 ? "" : `; check ${listed(values)}`;
}

/** Returns the mean round trip from the clients to the first node, or NaN unless all clients are at sites. */
function distanceOf({ system: { network }, workload }: Size): number {
  const { sites, placement, oneWay } = network;
  const rttOf = (site: number): number => (site < 0 ? Number.NaN : 2 * meanOf(oneWay[site][placement[0]]));
  return workload.clients.reduce((sum, { at, share }) => sum + share * rttOf(sites.indexOf(at)), 0);
}

function movedClients(small: Size, large: Size): Warning | undefined {
  const [before, after] = [small, large].map(distanceOf);
  const known = small.workload.clients.map(({ at }) => at);
  const added = large.workload.clients.map(({ at }) => at).filter((at) => !known.includes(at));
  const isNotable = Math.abs(after - before) > Math.max(NOTABLE_DISTANCE, NOTABLE_SHIFT * before);
  if (added.length === 0 || !isNotable || large.workload.by?.includes("site")) return undefined;
  const finding = `more nodes also add clients (${added.join(", ")}), which changes the mean latency by itself`;
  const message = `${finding}; keep them fixed with clients="${known.join()}", or use by=site`;
  return warningOf("moved-clients", message, { metrics: ["clientLatency", "commitLatency"], finding });
}

/** @param isExplained true if only the clients' location remains to be checked */
function unusedNodes(small: Size, large: Size, isExplained: boolean): Warning | undefined {
  const { name, system, workload } = large;
  // A single decision has no load to spread.
  if (protocolNamed(system.protocol).answers === "decision") return undefined;
  const { copies } = traitsOf(system);
  const asksThroughput = workload.load !== undefined || workload.arrivals.process === "closed";
  // Added nodes that keep a copy get every write, so probes could show nothing else.
  if (!asksThroughput && workload.reads === 0 && Number(copies) > Number(traitsOf(small.system).copies))
    return undefined;
  const run = system.network.placement.length > MAX_PROBED ? undefined : probe(large);
  const before = run && probe(small);
  if (run === undefined || before === undefined || busiestIn(run) === 0) return undefined;
  const isFlat = workingIn(system, run) <= workingIn(small.system, before);
  if ((isFlat || asksThroughput) && wouldSpreadLoad(large)) {
    const finding = `all clients use one node, so ${name} cannot spread the load`;
    const message = `by default, ${finding}; set testbed=lan, or clients="every node"`;
    // Only a relief that grows with the size changes the trend.
    if (NOTABLE_CHANGE * spreadDemand(large) < (spreadDemand(small) || 1))
      return warningOf("handicap", message, { finding });
  }
  if (!isFlat || isExplained) return undefined;
  const kept =
    copies === undefined
      ? ""
      : `, and it keeps ${copies === 1 ? "one copy" : `${copies} copies`} of each value`;
  const message = `the added nodes get no requests: ${name} uses ${counted(workingIn(system, run), "node")} with ${pointOf(large)}, no more than with ${pointOf(small)}${kept}${remedyOf(large)}`;
  return warningOf("unused-nodes", message);
}

function countedMasters({ name, parameter, value, system }: Size): Warning | undefined {
  const nodes = parameter === "nodes" ? Number(value) : Number.NaN;
  const { masters = 0 } = protocolNamed(system.protocol);
  const isCounted = masters > 0 && system.network.placement.length === nodes;
  if (!isCounted || traitsOf(system).copies !== nodes - masters) return undefined;
  const message = `nodes includes ${counted(masters, "master")} without data, so ${name} keeps the data on only ${counted(nodes - masters, "node")} at nodes=${nodes}; in a scenario, nodes counts the copies`;
  return warningOf("counted-masters", message);
}

/**
 * Compares the smallest and the largest size of one system, and returns at most one warning.
 *
 * @param isExplained true if another warning already describes how the system uses its nodes
 * @param isAlone true if the system has no contender, so that no other warning names the clients' location
 */
export function sweptSizeWarnings(sizes: readonly Size[], isExplained: boolean, isAlone: boolean): Warning[] {
  const sorted = sizes.filter(({ workload }) => hasClients(workload)).sort((a, b) => nodesOf(a) - nodesOf(b));
  if (new Set(sorted.map(nodesOf)).size < 2) return [];
  const small = sorted[0];
  const large = sorted[sorted.length - 1];
  const found =
    movedClients(small, large) ??
    (isExplained && !isAlone ? undefined : unusedNodes(small, large, isExplained)) ??
    (isExplained ? undefined : countedMasters(small));
  return found ? [found] : [];
}
