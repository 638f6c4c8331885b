/**
 * Warns if a result depends on the default, ideal transport.
 *
 * The effect of TCP depends on the protocol: sharing a link delays a quorum, but not a chain. So wherever links
 * matter, short trial runs with and without TCP decide. They use fixed seeds and leave out faults.
 */

import { meanOf } from "../../core/distributions.ts";
import { DomainError, LimitError } from "../../core/errors.ts";
import { changes, mayFillWindow } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { NetworkSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { DEFAULT_WINDOW, ETHERNET, INITIAL_WINDOW, windowOf } from "../../core/spec/tcp.ts";
import type { Warning } from "../../core/warning.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { probedProtocol } from "../../runs/code/protocol-code.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import { OK } from "../../simulation/timed/history.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { saturationOf, wantsCapacity } from "../capacity/saturation.ts";
import { LATENCY_NAMES } from "../metrics/metrics.ts";
import { percent, type Runs } from "./state.ts";

/** Relative change of the mean latency that causes a warning. */
const NOTABLE = 0.1;
/** Utilization from which the headers of tiny messages can saturate a link. */
const BUSY_LINK = 0.4;
const SEEDS = [1, 2, 3];
const TRIAL = { operations: 400, maxEvents: 300_000 };

/** A point is diagnosed after each batch of runs, but needs only one set of trials for latency, and one for capacity. */
const causes = [0, 1].map(() => new WeakMap<SystemSpec, WeakMap<WorkloadSpec, string | null>>());

const NO_TIMEOUTS =
  "latencies under packetLoss are lower bounds, because a small message that no other one follows would wait about 200 ms for its retransmission";

/** @param isOverloaded whether the trials compare throughput, because the latency has no mean */
export function transportWarnings(runs: Runs, isOverloaded: boolean): Warning[] {
  const { system, workload } = runs;
  const { transport, order, placement, packetLoss } = system.network;
  if (packetLoss !== undefined && meanOf(workload.payload) <= INITIAL_WINDOW)
    return [{ kind: "assumption", code: "packet-loss", metrics: LATENCY_NAMES, message: NO_TIMEOUTS }];
  if (transport === "tcp") return clientWindows(runs);
  if (transport !== undefined || order !== "stream" || placement.length < 2) return [];
  if (!hasClients(workload) || changes(workload)) return [];
  if (isOverloaded) return idealTransport(system, workload, trialLength(runs), true);
  const metrics = [...LATENCY_NAMES, ...("clients" in workload.arrivals ? ["throughput"] : [])];
  return [
    ...idealTransport(system, workload, trialLength(runs), false).map((one) => ({ ...one, metrics })),
    ...(wantsCapacity(runs.measures, system.protocol) ? capacityOverTcp(runs) : []),
  ];
}

/** Tries the load at which the capacity was found, if a link or a window may limit it. */
function capacityOverTcp({ system, workload }: Runs): Warning[] {
  const { run, limit } = saturationOf(system, workload);
  if (!isLink(limit?.name) && !mayFillWindow(system, run.workload, DEFAULT_WINDOW)) return [];
  const warnings = idealTransport(system, run.workload, run.operations, true);
  return warnings.map((one) => ({ ...one, metrics: ["capacity"] }));
}

const isLink = (resource?: string): boolean => resource === "outgoing link" || resource === "incoming link";

function idealTransport(
  system: SystemSpec,
  workload: WorkloadSpec,
  operations: number,
  isOverloaded: boolean,
): Warning[] {
  if (operations === 0) return [];
  const known = causes[Number(isOverloaded)].get(system) ?? new WeakMap<WorkloadSpec, string | null>();
  causes[Number(isOverloaded)].set(system, known);
  if (!known.has(workload)) known.set(workload, causeOf(system, workload, operations, isOverloaded));
  const cause = known.get(workload);
  if (cause === null) return [];
  const message = `over TCP, the ${isOverloaded ? "capacity" : "latency"} would differ by more than ${percent(NOTABLE)}, because ${cause}; set transport=tcp, or transport=ideal to keep this network`;
  return [{ kind: "assumption", code: "ideal-transport", message }];
}

/** Warns if a value exceeds the window on the way from a distant client, whose connection has no window here. */
function clientWindows({ system, workload }: Runs): Warning[] {
  const { network } = system;
  if (!hasClients(workload) || meanOf(workload.payload) <= windowOf(network)) return [];
  const isDistant = workload.clients.some(({ at }) => {
    const { site, target } = placeOf(system, at, protocolNamed(system.protocol).entry);
    return site !== network.placement[target];
  });
  const message =
    "client latency is too low, because values exceed tcpWindow and the connections of clients have no window";
  return isDistant
    ? [{ kind: "assumption", code: "client-window", metrics: ["clientLatency"], message }]
    : [];
}

/** Returns the number of operations for a trial run, or 0 if the runs show that links hardly matter. */
function trialLength({ system, workload, replications: [run], operations, warmUp }: Runs): number {
  if (!run?.load) return 0;
  const { resources, byArrival } = run.load;
  const busy = resources.find(({ name }) => isLink(name))?.utilization ?? 0;
  const latency = byArrival.latency.reduce((sum, part) => sum + part, 0) / byArrival.latency.length;
  const inFlight = run.scalars.throughput * latency;
  if (!(inFlight > 0)) return 0;
  // By Little's law, busy / inFlight is an operation's time on the link as a fraction of its latency.
  const linksMatter = busy > BUSY_LINK || busy / (1 - busy) / inFlight > NOTABLE;
  if (!linksMatter && !mayFillWindow(system, workload, DEFAULT_WINDOW)) return 0;
  // A backlog needs several round trips to build up.
  const length = Math.min(operations, Math.max(TRIAL.operations, Math.ceil(10 * inFlight)));
  // A trial that reaches its limit on events shows nothing.
  return (length * run.events) / (operations + warmUp) > 2 * TRIAL.maxEvents ? 0 : length;
}

/** Names the part of TCP that changes the latency most. Returns null if TCP as a whole changes it little. */
function causeOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  operations: number,
  isOverloaded: boolean,
): string | null {
  const { framing, linkSharing = "fifo" } = system.network;
  const latency = (links: Partial<NetworkSpec>, seed = SEEDS[0]): number =>
    trialLatency(
      { ...system, faults: [], network: { ...system.network, ...links } },
      workload,
      operations,
      seed,
    )?.[isOverloaded ? "perRequest" : "latency"] ?? Number.NaN;
  const headers = { framing: framing ?? ETHERNET };
  const pairs: (readonly [ideal: number, tcp: number])[] = [];
  let change = 0;
  for (const seed of SEEDS) {
    const ideal = latency({}, seed);
    const tcp = ideal > 0 ? latency({ ...headers, transport: "tcp" }, seed) : Number.NaN;
    const own = tcp / ideal - 1;
    // A change that does not show with every seed is sampling noise.
    if (!(Math.abs(own) > NOTABLE / 2) || own * change < 0) return null;
    change += own / SEEDS.length;
    pairs.push([ideal, tcp]);
  }
  if (Math.abs(change) <= NOTABLE) return null;
  const [[ideal, tcp]] = pairs;
  const [framed, windowed] = [latency(headers), latency({ ...headers, linkSharing, transport: "tcp" })];
  const effects = [
    [tcp - windowed, "connections share a link instead of taking turns (linkSharing)"],
    [framed - ideal, "packets have headers (framing)"],
    [windowed - framed, "a connection sends only one window per round trip (tcpWindow)"],
  ] as const;
  return effects.reduce((most, one) => (Math.abs(one[0]) > Math.abs(most[0]) ? one : most))[1];
}

/** Returns the mean client latency of a short run and the time between its replies, or null if the run fails or is too expensive. */
function trialLatency(
  system: SystemSpec,
  workload: WorkloadSpec,
  operations: number,
  seed: number,
): Record<"latency" | "perRequest", number> | null {
  let [sum, count] = [0, 0];
  try {
    const { throughput } = simulateRun(probedProtocol(system), system, workload, {
      ...TRIAL,
      seed,
      operations,
      history: "off",
      completion(_commit, latency, _isRead, outcome) {
        if (outcome !== OK) return;
        sum += latency;
        count++;
      },
    });
    return { latency: sum / count, perRequest: 1 / throughput };
  } catch (error) {
    if (error instanceof LimitError || error instanceof DomainError) return null;
    throw error;
  }
}
