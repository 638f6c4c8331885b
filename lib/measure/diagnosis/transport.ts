/**
 * Warns if a result depends on the default, ideal transport.
 *
 * The effect of TCP depends on the protocol: sharing a link delays a quorum, but not a chain. So wherever links
 * matter, the diagnosis plans trial runs, which decide once the point is finished.
 */

import { meanOf } from "../../core/distributions.ts";
import { changes, mayFillWindow } from "../../core/spec/features.ts";
import { DEFAULT_WINDOW, INITIAL_WINDOW, windowOf } from "../../core/spec/tcp.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { percent } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import { SITE_LINK } from "../../simulation/timed/load-watch.ts";
import { NOTABLE, TRIAL_EVENTS, type Trials } from "../estimation/transport-trials.ts";
import { LATENCY_NAMES } from "../metrics/metrics.ts";
import { CLIENTS, COMPLETE } from "./regime.ts";
import type { Rule } from "./rule.ts";
import type { Runs } from "./state.ts";

/** Utilization from which the headers of tiny messages can saturate a link. */
const BUSY_LINK = 0.4;
const MIN_TRIAL_OPERATIONS = 400;

const NO_TIMEOUTS =
  "latencies under packetLoss are lower bounds, because a small message that no other one follows would wait about 200 ms for its retransmission";

export const packetLoss: Rule = {
  code: "packet-loss",
  regimes: COMPLETE,
  effect: "warn",
  check: (e) => omitsTimeouts(e) && { metrics: LATENCY_NAMES, message: NO_TIMEOUTS },
};

const omitsTimeouts = ({ system, workload }: Runs): boolean =>
  system.network.packetLoss !== undefined && meanOf(workload.payload) <= INITIAL_WINDOW;

/** Plans the trials that show whether a point's latency or capacity would differ over TCP. */
export function transportTrials(runs: Runs, isOverloaded: boolean): Trials[] {
  const { system, workload } = runs;
  const { transport, order, placement } = system.network;
  if (transport !== undefined || order !== "stream" || placement.length < 2 || omitsTimeouts(runs)) return [];
  if (changes(workload)) return [];
  const operations = trialLength(runs);
  const own = operations === 0 ? [] : [{ workload, operations, isOverloaded }];
  if (isOverloaded) return own;
  const metrics = [...LATENCY_NAMES, ...("clients" in workload.arrivals ? ["throughput"] : [])];
  return [...own.map((one) => ({ ...one, metrics })), ...capacityOverTcp(runs)];
}

/** Tries the load at which the capacity was found, if a link or a window may limit it. */
function capacityOverTcp({ system, saturation }: Runs): Trials[] {
  if (saturation === undefined) return [];
  const { run, limit } = saturation;
  if (!isLink(limit?.name) && !mayFillWindow(system, run.workload, DEFAULT_WINDOW)) return [];
  return [{ workload: run.workload, operations: run.operations, isOverloaded: true, metrics: ["capacity"] }];
}

const isLink = (resource = ""): boolean => ["outgoing link", "incoming link", SITE_LINK].includes(resource);

/** @param cause the part of TCP that changed the trials most */
export function idealTransport({ isOverloaded, metrics }: Trials, cause: string): Warning {
  const message = `over TCP, the ${isOverloaded ? "capacity" : "latency"} would differ by more than ${percent(NOTABLE)}, because ${cause}; set transport=tcp, or transport=ideal to keep this network`;
  return warningOf("ideal-transport", message, { ...(metrics && { metrics }) });
}

/** A value exceeds the window on the way from a distant client, whose connection has no window here. */
export const clientWindow: Rule = {
  code: "client-window",
  regimes: CLIENTS,
  effect: "warn",
  check({ system, workload }) {
    const { network, protocol } = system;
    const isDistant = ({ at }: { readonly at: string }): boolean => {
      const { site, target } = placeOf(system, at, protocolNamed(protocol).entry);
      return site !== network.placement[target];
    };
    const message =
      "client latency is too low, because values exceed tcpWindow and the connections of clients have no window";
    const isLarge = network.transport === "tcp" && meanOf(workload.payload) > windowOf(network);
    return isLarge && workload.clients.some(isDistant) && { metrics: ["clientLatency"], message };
  },
};

/** Returns the number of operations for a trial run, or 0 if the runs show that links hardly matter. */
function trialLength({ system, workload, summaries: [run], operations, warmUp }: Runs): number {
  if (!run?.load) return 0;
  const { resources, byArrival } = run.load;
  const busy = Math.max(
    0,
    ...resources.filter(({ name }) => isLink(name)).map(({ utilization }) => utilization),
  );
  const latency = byArrival.latency.reduce((sum, part) => sum + part, 0) / byArrival.latency.length;
  const inFlight = run.scalars.throughput * latency;
  if (!(inFlight > 0)) return 0;
  // By Little's law, busy / inFlight is an operation's time on the link as a fraction of its latency.
  const linksMatter = busy > BUSY_LINK || busy / (1 - busy) / inFlight > NOTABLE;
  if (!linksMatter && !mayFillWindow(system, workload, DEFAULT_WINDOW)) return 0;
  // A backlog needs several round trips to build up.
  const length = Math.min(operations, Math.max(MIN_TRIAL_OPERATIONS, Math.ceil(10 * inFlight)));
  // A trial that reaches its limit on events shows nothing.
  return (length * run.events) / (operations + warmUp) > 2 * TRIAL_EVENTS ? 0 : length;
}
