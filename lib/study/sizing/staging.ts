/** Turns a scenario into a system and a workload to simulate, and records everything that had to be added. */
import { fault } from "../../core/faults.ts";
import { inEveryRole } from "../../core/load-roles.ts";
import { longestRtt } from "../../core/longest-rtt.ts";
import { hasClients } from "../../core/no-clients.ts";
import type { NodeId, SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { isAskedOnce } from "../../simulation/protocol.ts";
import { placeOf } from "../../simulation/timed/clients.ts";
import { defaultLengths } from "../plan.ts";
import { scaled } from "./loads.ts";
import type { Scenario } from "./scenarios.ts";

export interface Staged {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** Virtual seconds before which the targets need not hold. */
  readonly measureFrom: number;
  /** Additions that the user did not state: "a client timeout of 10 s". */
  readonly added: readonly string[];
}

/** Seconds between health checks if the time until a crash is noticed matters. This is HAProxy's default. */
const USUAL_CHECK = 2;
/** Otherwise, requests between two checks: at least, and per server, so that the checks add little load. */
const REQUESTS_PER_CHECK = 100;
const REQUESTS_PER_CHECK_AND_SERVER = 10;
/** Retries that a client needs to find the new leader. */
const SEARCHES = 3;
/** The longest time, in seconds, that a system is given to notice a crash. */
const LONGEST_RECOVERY = 900;

const timeText = (seconds: number): string => formatQuantity(seconds, "time", 3);

/** Requests per second. Closed-loop clients are assumed to send one each. */
export const rateOf = ({ arrivals }: WorkloadSpec): number =>
  (arrivals.process === "closed" || arrivals.process === "mixed" ? arrivals.clients : 0) +
  (arrivals.process === "closed" ? 0 : arrivals.rate);

/**
 * Applies a scenario to a candidate.
 *
 * @param longestLimit the longest time that a target allows, in seconds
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
    faults: [...(system.faults ?? []), ...down.map((node) => fault.crash({ node, at }))],
  });
  if (!hasClients(workload)) return { system: crashedAt(stated, 0), workload, measureFrom: 0, added: [] };
  const added: string[] = [];
  let { settings } = stated;
  if (settings.checkInterval === 0) {
    const checkInterval = within === null ? quickCheck(stated, workload) : USUAL_CHECK;
    settings = { ...settings, checkInterval };
    added.push(`health checks every ${timeText(checkInterval)}`);
  }
  const at = within === null ? 0 : worstInstant({ ...stated, settings }, workload);
  const system = crashedAt({ ...stated, settings }, at);
  const clients = failingOver(system, workload, down, timeoutFor(system, longestLimit));
  const measureFrom = within === null ? recoveryTime(system, clients.workload) : at + within;
  return { system, workload: clients.workload, measureFrom, added: [...added, ...clients.added] };
}

/** The time of a crash with a deadline: after the warm-up, and just after a health check has succeeded. */
function worstInstant(system: SystemSpec, workload: WorkloadSpec): number {
  const warm = defaultLengths(system, workload).warmUp / rateOf(workload);
  const interval = Number(system.settings.checkInterval ?? 0);
  if (interval === 0) return warm;
  return (Math.ceil(warm / interval) + 0.01) * interval + longestRtt(system.network, "nodes");
}

/** An interval that notices a crash soon, but that a healthy server's reply always meets. */
function quickCheck({ network }: SystemSpec, workload: WorkloadSpec): number {
  const requests = Math.max(REQUESTS_PER_CHECK, REQUESTS_PER_CHECK_AND_SERVER * network.placement.length);
  return Math.max(requests / rateOf(workload), 4 * longestRtt(network, "nodes"));
}

/** A timeout that ends requests sent to a dead node, but is too long to affect requests that would succeed. */
function timeoutFor({ protocol, settings, network }: SystemSpec, longestLimit: number): number {
  const stay = protocolNamed(protocol).stay?.(settings) ?? 0;
  return Math.max(1, 10 * longestLimit, 10 * stay, 10 * longestRtt(network, "sites"));
}

/** Lets clients leave a dead node, and keeps them from waiting forever. A stated retry already does both. */
function failingOver(
  system: SystemSpec,
  stated: WorkloadSpec,
  down: readonly NodeId[],
  seconds: number,
): Pick<Staged, "workload" | "added"> {
  if (stated.retry !== undefined) return { workload: stated, added: [] };
  const protocol = protocolNamed(system.protocol);
  const places = stated.clients.map(({ at }) => placeOf(system, at, protocol.entry));
  const stranded = places.filter(({ target }) => down.includes(target));
  const mustRetry =
    protocol.entry === "leader"
      ? stated.timeout === null || stranded.length > 0
      : stranded.some(({ colocated, target }) => colocated < 0 && peerOf(system, target, down) !== null);
  if (mustRetry && (stated.reads === 1 || !isAskedOnce(protocol, system.settings))) {
    const retry = Math.min(seconds, (stated.timeout ?? Number.POSITIVE_INFINITY) / 2);
    const retries = `client retries after ${timeText(retry)}`;
    if (stated.timeout !== null) return { workload: { ...stated, retry }, added: [retries] };
    // Unlimited retries could turn the backlog of the failover into a retry storm that the user never described.
    const timeout = 2 * retry;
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
      const peer = protocol.entry === "any" && down.includes(target) ? peerOf(system, target, down) : null;
      if (peer === null) return client;
      added.add(`clients moved from node ${target} to node ${peer}`);
      return { ...client, at: `node ${peer}` };
    });
    return { ...one, clients, timeout: one.timeout ?? seconds };
  });
  return { workload, added: [...added] };
}

/** A live node with the same role, in the same site if possible. Null if there is none. */
function peerOf(
  { protocol, settings, network }: SystemSpec,
  node: NodeId,
  down: readonly NodeId[],
): NodeId | null {
  const { role } = protocolNamed(protocol);
  const { placement } = network;
  const peers = [...placement.keys()].filter(
    (other) => !down.includes(other) && role?.(other, settings) === role?.(node, settings),
  );
  return peers.find((other) => placement[other] === placement[node]) ?? peers[0] ?? null;
}

/** Seconds until the system and its clients have adapted to a crash at the start. */
export function recoveryTime({ protocol, settings }: SystemSpec, { retry = 0 }: WorkloadSpec): number {
  const { noticesCrash, parameters, adapts } = protocolNamed(protocol);
  // If the protocol does not say, its failure detector takes about as long as its longest time setting.
  const times = Object.entries(parameters).flatMap(([name, parameter]) =>
    "dimension" in parameter && parameter.dimension === "time" && Number.isFinite(settings[name])
      ? [Number(settings[name])]
      : [],
  );
  const noticed = noticesCrash?.(settings) ?? 1.5 * Math.max(0, ...times);
  return Math.min(LONGEST_RECOVERY, Math.max(noticed + (adapts?.seconds(settings) ?? 0), SEARCHES * retry));
}
