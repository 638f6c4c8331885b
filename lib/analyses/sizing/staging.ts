/**
 * Prepares a failure scenario for simulation. Injects the crashes, and adds any health checks, timeouts, and
 * retries that the system needs to handle them.
 */

import type { FaultSpec, ScheduledTimes } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { inEveryRole } from "../../core/spec/load-roles.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { realPlacement } from "../../core/spec/real-sites.ts";
import type { NodeId, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { defaultLengths } from "../../measure/planning/run-lengths.ts";
import { givenOf } from "../../protocols/given-settings.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import { clientWait, mayRetry, RETRIES_PER_TIMEOUT } from "../../simulation/timed/clients/failover-times.ts";
import { entryOf } from "../../simulation/timed/clients/places.ts";
import { scaled } from "./loads.ts";
import type { Scenario } from "./scenarios.ts";

export interface Staged {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** Simulated time from which the targets must hold, in seconds. */
  readonly measureFrom: number;
  /** Descriptions of the settings that Protolab added, such as "a client timeout of 10 s". */
  readonly added: readonly string[];
}

/** Health check interval in seconds for scenarios with a recovery deadline. This is HAProxy's default. */
const DEFAULT_CHECK_INTERVAL = 2;
/**
 * Minimum number of client requests between two health checks, so that the checks add little load.
 * `REQUESTS_PER_CHECK` counts requests to all servers together, and the next constant counts requests per
 * server. Both minimums apply only to scenarios without a recovery deadline.
 */
const REQUESTS_PER_CHECK = 100;
const REQUESTS_PER_CHECK_AND_SERVER = 10;
/** Number of retries that a client is assumed to need to find the new leader. */
const RETRIES_TO_FIND_LEADER = 3;
/** Maximum time allowed for a system to detect a crash and adapt to it, in seconds. */
const MAX_RECOVERY_TIME = 900;

const timeText = (seconds: number): string => formatQuantity(seconds, "time", 3);

/**
 * Returns the arrival rate in requests per second. Assumes that each closed-loop client sends one per second.
 */
export const rateOf = ({ arrivals }: WorkloadSpec): number =>
  (arrivals.process === "closed" || arrivals.process === "mixed" ? arrivals.clients : 0) +
  (arrivals.process === "closed" ? 0 : arrivals.rate);

/**
 * Applies a failure scenario to a candidate's system and workload.
 * @param longestLimit the largest time limit among the targets, in seconds
 */
export function stage(
  scenario: Scenario,
  stated: SystemSpec,
  load: WorkloadSpec,
  longestLimit: number,
): Staged {
  const { down, within } = scenario;
  const workload = scaled(load, scenario.load);
  if (down.length === 0) return { system: stated, workload, measureFrom: 0, added: [] };
  const crashedAt = (system: SystemSpec, at: number): SystemSpec => ({
    ...system,
    faults: [...(system.faults ?? []), ...down.map((node) => worstCrash(node, at))],
  });
  if (!hasClients(workload)) return { system: crashedAt(stated, 0), workload, measureFrom: 0, added: [] };
  const added: string[] = [];
  let { settings } = stated;
  // A product that turns health checks off does not have them.
  if (settings.checkInterval === 0 && !givenOf(stated)?.product?.preset.includes("checkInterval")) {
    const checkInterval = within === null ? fastCheckInterval(stated, workload) : DEFAULT_CHECK_INTERVAL;
    settings = { ...settings, checkInterval };
    added.push(`health checks every ${timeText(checkInterval)}`);
  }
  const at =
    within === null ? 0 : defaultLengths({ ...stated, settings }, workload).warmUp / rateOf(workload);
  const system = crashedAt({ ...stated, settings }, at);
  const wait = clientWait(protocolNamed(system.protocol), system, longestLimit);
  const clients = withClientFailover(system, workload, down, wait);
  const measureFrom = within === null ? recoveryTime(system, clients.workload) : at + within;
  return { system, workload: clients.workload, measureFrom, added: [...added, ...clients.added] };
}

/** Crashes a node at the start, or else just after a heartbeat or a health check, which delays the detection most. */
function worstCrash(node: NodeId, at: number): FaultSpec {
  const crash = fault.crash({ node, at });
  return at === 0 ? crash : { ...crash, when: { ...(crash.when as ScheduledTimes), phase: "worst" } };
}

/** Returns a health check interval that detects crashes quickly, but leaves healthy servers time to reply. */
function fastCheckInterval({ network }: SystemSpec, workload: WorkloadSpec): number {
  const requests = Math.max(REQUESTS_PER_CHECK, REQUESTS_PER_CHECK_AND_SERVER * network.placement.length);
  return Math.max(requests / rateOf(workload), 4 * longestRtt(network, "nodes"));
}

/**
 * Adds retries or timeouts, or moves clients to a live node, so that clients do not wait forever on a dead
 * node. A workload that already has `retry` is left unchanged.
 */
function withClientFailover(
  system: SystemSpec,
  stated: WorkloadSpec,
  down: readonly NodeId[],
  seconds: number,
): Pick<Staged, "workload" | "added"> {
  if (stated.retry !== undefined) return { workload: stated, added: [] };
  const protocol = protocolNamed(system.protocol);
  const places = stated.clients.map(({ at }) => placeOf(system, at, protocol.entry));
  const stranded = places.filter(({ target }) => down.includes(target));
  const needsLeader = [protocol.entry, entryOf(system, protocol.entry)].includes("leader");
  const mustRetry = needsLeader
    ? stated.timeout === null || stranded.length > 0
    : stranded.some(({ colocated, target }) => colocated < 0 && peerOf(system, target, down) !== null);
  if (mustRetry && mayRetry(protocol, system, stated)) {
    const retry = Math.min(seconds, (stated.timeout ?? Number.POSITIVE_INFINITY) / RETRIES_PER_TIMEOUT);
    const retries = `client retries after ${timeText(retry)}`;
    if (stated.timeout !== null) return { workload: { ...stated, retry }, added: [retries] };
    const timeout = RETRIES_PER_TIMEOUT * retry;
    const workload = {
      ...inEveryRole(stated, (one) => ({ ...one, timeout: one.timeout ?? timeout })),
      retry,
    };
    return { workload, added: [retries, `a client timeout of ${timeText(timeout)}`] };
  }
  const added = new Set<string>();
  const workload = inEveryRole(stated, (one) => {
    if (one.timeout === null) added.add(`a client timeout of ${timeText(seconds)}`);
    const clients = one.clients.map((client) => {
      const { target } = placeOf(system, client.at, protocol.entry);
      const peer = !needsLeader && down.includes(target) ? peerOf(system, target, down) : null;
      if (peer === null) return client;
      added.add(`clients moved from node ${target} to node ${peer}`);
      return { ...client, at: `node ${peer}` };
    });
    return { ...one, clients, timeout: one.timeout ?? seconds };
  });
  return { workload, added: [...added] };
}

/**
 * Returns a live node with the same role as `node`, preferably in the same site, or null if there is none.
 */
function peerOf(
  { protocol, settings, network }: SystemSpec,
  node: NodeId,
  down: readonly NodeId[],
): NodeId | null {
  const { role } = protocolNamed(protocol);
  const placement = realPlacement(network);
  const peers = [...placement.keys()].filter(
    (other) => !down.includes(other) && role?.(other, settings) === role?.(node, settings),
  );
  return peers.find((other) => placement[other] === placement[node]) ?? peers[0] ?? null;
}

/** Estimates how many seconds the system and its clients need to adapt to a crash at time 0. */
export function recoveryTime({ protocol, settings }: SystemSpec, { retry = 0 }: WorkloadSpec): number {
  const { noticesCrash, parameters, adapts } = protocolNamed(protocol);
  // If the protocol does not declare its failure detection time, estimate it from its longest time setting.
  const times = Object.entries(parameters).flatMap(([name, parameter]) =>
    "dimension" in parameter && parameter.dimension === "time" && Number.isFinite(settings[name])
      ? [Number(settings[name])]
      : [],
  );
  const noticed = noticesCrash?.(settings) ?? 1.5 * Math.max(0, ...times);
  return Math.min(
    MAX_RECOVERY_TIME,
    Math.max(noticed + (adapts?.seconds(settings) ?? 0), RETRIES_TO_FIND_LEADER * retry),
  );
}
