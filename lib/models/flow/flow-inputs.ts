/** The inputs that all message-flow models share, and how to read them from a system and its workload. */
import { type Distribution, meanOf, type toDistribution } from "../../core/distributions.ts";
import { checkNames, DomainError, show, unknownName } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { windowOf } from "../../core/spec/tcp.ts";
import type { NumberInput, StructuredInput } from "../../formula/model.ts";
import {
  arrivalMoments,
  delayBetween,
  loopbackTime,
  messageDelay,
  readMachines,
} from "../consensus/commit-inputs.ts";
import { COMMIT_INPUTS, readDelay } from "../consensus/commit-symbols.ts";
import { requireModeledOptions } from "./log-options.ts";
import { packetsOf } from "./shared-packets.ts";

type Delay = Parameters<typeof toDistribution>[1];

/** One-way delays between nodes, indexed by sender and then by receiver. */
export type Delays = readonly (readonly Distribution[])[];

/**
 * A group of clients at one location. `replica` is the node that the clients send requests to, and `share` is
 * their fraction of all requests. `roundTrip` is the mean round-trip time to that node in seconds, or null if
 * the clients are colocated with the node.
 */
export interface ClientPlace {
  readonly replica: number;
  readonly share: number;
  readonly roundTrip: number | null;
  /** The mean delay from each node to these clients, in seconds. It matters only if they wait for several replies. */
  readonly replyDelays?: readonly number[];
}

const delaysAmong = (fewest: 1 | 2): StructuredInput<Delays, readonly (readonly Delay[])[]> => ({
  kind: "structured",
  type: "delays",
  tex: "D_{ij}",
  meaning: "matrix of one-way delays between nodes; the diagonal is ignored",
  unit: "s",
  read(where, given) {
    if (!Array.isArray(given) || given.length < fewest)
      throw new DomainError(
        `${where} must be a matrix of delays between ${fewest === 1 ? "" : "at least 2 "}nodes, got ${given?.length === 1 ? "1 node" : show(given)}`,
      );
    return given.map((row: readonly Delay[], i): Distribution[] => {
      if (!Array.isArray(row) || row.length !== given.length)
        throw new DomainError(`${where}[${i}] must have ${given.length} delays, got ${show(row)}`);
      return row.map((one, j) => readDelay(`${where}[${i}][${j}]`, i === j ? 0 : one));
    });
  },
});

/** Replaces the shared input `oneWay` in a model whose flows also work on a single node. */
export const MAY_BE_ALONE = { oneWay: delaysAmong(1) } as const;

/** Tolerance for the sum of the client fractions, which users type as rounded decimals. */
const SHARE_SUM_TOLERANCE = 1e-6;

const clients: StructuredInput<readonly ClientPlace[], readonly ClientPlace[]> = {
  kind: "structured",
  type: "places",
  tex: "\\mathcal{C}",
  meaning:
    "client groups, each with its target node, fraction of requests, and mean round-trip time (null if colocated)",
  unit: "1, 1, s",
  read(where, given) {
    if (!Array.isArray(given) || given.length === 0)
      throw new DomainError(`${where} must be a non-empty list of client groups, got ${show(given)}`);
    const places = given.map((place: ClientPlace, i): ClientPlace => {
      const at = `${where}[${i}]`;
      checkNames(at, "field", Object.keys(place), ["replica", "share", "roundTrip", "replyDelays"]);
      const count = { dimension: "one", integer: true, min: 0, meaning: "replica" } as const;
      const share = { dimension: "one", min: 0, max: 1, meaning: "share" } as const;
      const time = { dimension: "time", min: 0, meaning: "round trip" } as const;
      return {
        replica: checkNumber(at, "replica", place.replica, count),
        share: checkNumber(at, "share", place.share, share),
        roundTrip: place.roundTrip === null ? null : checkNumber(at, "roundTrip", place.roundTrip, time),
        ...(place.replyDelays && {
          replyDelays: place.replyDelays.map((delay) => checkNumber(at, "replyDelays", delay, time)),
        }),
      };
    });
    const sum = places.reduce((all, { share }) => all + share, 0);
    if (Math.abs(sum - 1) > SHARE_SUM_TOLERANCE)
      throw new DomainError(`${where} must have shares that add up to 1, got ${sum}`);
    return places;
  },
};

const { payload, payloadScv, replyPayload, headerBytes, egressPerByte, ingressPerByte } = COMMIT_INPUTS;
const { cpuReceive, cpuReceiveScv, cpuSend, cpuSendScv, cpuPerByte, cores, storage, order } = COMMIT_INPUTS;

/** Declares an optional input that is a duration. */
export const timeInput = (tex: string, meaning: string, fallback = 0) =>
  ({ tex, dimension: "time", min: 0, default: fallback, meaning }) as const;

/** Declares an optional input that is a positive integer. */
export const countInput = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min: 1, default: fallback, meaning }) as const;

/** The inputs that every message-flow model takes: link delays, clients, arrival rate, and machine costs. */
export const FLOW_INPUTS = {
  oneWay: delaysAmong(2),
  clients,
  arrivalRate: COMMIT_INPUTS.arrivalRate,
  payload: { ...payload, meaning: "mean payload that an operation carries between nodes" },
  payloadScv,
  replyPayload,
  valuesOnLink: COMMIT_INPUTS.valuesOnLink,
  writesOnLink: COMMIT_INPUTS.writesOnLink,
  headerBytes,
  egressPerByte,
  ingressPerByte,
  splitBytes: COMMIT_INPUTS.splitBytes,
  tcpWindow: COMMIT_INPUTS.tcpWindow,
  outsideWindow: {
    ...COMMIT_INPUTS.tcpWindow,
    tex: "s_{\\mathrm{out}}",
    meaning: "packet headers of a message without a payload that do not count toward that limit",
  },
  packetBytes: {
    ...COMMIT_INPUTS.tcpWindow,
    tex: "s_p",
    meaning: "size of a full packet on the wire; 0 if waiting messages share no packets",
  },
  packetHeader: { ...COMMIT_INPUTS.tcpWindow, tex: "h_p", meaning: "headers of such a packet" },
  cpuReceive,
  cpuReceiveScv,
  cpuSend,
  cpuSendScv,
  cpuPerByte,
  requestMore: {
    ...COMMIT_INPUTS.requestMore,
    meaning: "extra CPU time to receive a request, compared with a peer's message",
  },
  replyMore: {
    ...COMMIT_INPUTS.requestMore,
    tex: "t_a",
    meaning: "extra CPU time to send a reply, compared with a peer's message",
  },
  requestDelay: timeInput("D_r", "mean software delay of a request, which occupies no resource"),
  cores,
  storage,
  order,
} as const;

const count = { dimension: "one", integer: true, min: 0, default: 0 } as const;
type Count = NumberInput & { readonly default: number };

/** Declares the input that selects the leader or coordinator. The default is node 0. */
export const leaderInput = (meaning = "index of the leader node"): Count => ({ ...count, tex: "L", meaning });

/** Declares a quorum-size input. `who` is the input's description. The default, 0, means a majority. */
export const quorumInput = (who: string): Count => ({
  ...count,
  tex: "q",
  meaning: `${who}; 0 means a majority`,
});

/** The node that clients send requests to: a fixed node such as the leader, or the nearest node ("any"). */
export type Entry = number | "any";

/**
 * Returns the node that clients at location `at` send requests to, and the mean round-trip time to that node.
 * Simulated clients choose their node by the same rule.
 */
export function clientGroupAt(
  where: string,
  system: SystemSpec,
  entry: Entry,
  at: string,
  share: number,
): ClientPlace {
  const { sites, placement } = system.network;
  const node = at === "leader" ? leaderOf(system) : Number(/^node (\d+)$/.exec(at)?.[1] ?? -1);
  if (node >= 0 && (entry === "any" || entry === node)) return { replica: node, share, roundTrip: null };
  const site = node >= 0 ? placement[node] : sites.indexOf(at);
  if (site < 0) throw unknownName(where, "client place", at, ["leader", "node 0", ...sites]);
  const delays = placement.map((other) => delayBetween(system, site, other).mean);
  const replica = entry === "any" ? delays.indexOf(Math.min(...delays)) : entry;
  const back = delayBetween(system, placement[replica], site).mean;
  return { replica, share, roundTrip: delays[replica] + back };
}

/**
 * Returns the initial leader. For a leaderless protocol, returns the node that clients use if their location
 * is given as "leader".
 */
export const leaderOf = ({ settings }: SystemSpec): number =>
  Math.max(0, Number(settings.initialLeader ?? 0));

/**
 * Reads the shared flow inputs from a system and its workload.
 *
 * @param assumed the settings that the model requires, if they are not the usual ones for the protocol
 * @throws DomainError if the system does not run `protocol`
 */
export function readFlowInputs(
  where: string,
  protocol: string,
  entry: Entry,
  system: SystemSpec,
  workload: WorkloadSpec,
  assumed?: Readonly<Record<string, unknown>>,
) {
  if (system.protocol !== protocol)
    throw new DomainError(`${where}: protocol must be ${protocol}, got ${JSON.stringify(system.protocol)}`);
  requireModeledOptions(where, system, assumed);
  return readCluster(where, entry, system, workload);
}

/** Like `readFlowInputs`, for a model that checks the protocol and its options itself. */
export function readCluster(where: string, entry: Entry, system: SystemSpec, workload: WorkloadSpec) {
  const { placement } = system.network;
  const {
    receive,
    send,
    request = receive,
    reply = send,
    requestDelay,
    readDelay = requestDelay,
  } = system.cpu;
  const machines = readMachines(system, workload);
  const clients = workload.clients.map(({ at, share }) => clientGroupAt(where, system, entry, at, share));
  const [ofWrite, ofRead] = [requestDelay, readDelay].map((delay) => (delay ? meanOf(delay) : 0));
  // `tcpWindow` has room for the packet headers of messages with a payload. Small messages have more of them per byte.
  const inWindow =
    (Number(system.settings.headerBytes ?? 0) * (machines.tcpWindow ?? 0)) / windowOf(system.network);
  return {
    ...machines,
    ...(inWindow > 0 ? { outsideWindow: Math.max(0, machines.headerBytes - inWindow) } : {}),
    ...packetsOf(system.network),
    requestMore: meanOf(request) - meanOf(receive) + loopbackTime(system, machines, remoteShareOf(clients)),
    replyMore: meanOf(reply) - meanOf(send),
    requestDelay: ofWrite + workload.reads * (ofRead - ofWrite),
    oneWay: placement.map((from) => placement.map((to) => messageDelay(system, from, to))),
    clients,
    arrivalRate: arrivalMoments(where, workload.arrivals).rate,
  };
}

/** Averages a value over all requests. */
export const overClients = (places: readonly ClientPlace[], of: (place: ClientPlace) => number): number =>
  places.reduce((sum, place) => sum + place.share * of(place), 0);

/** Returns the fraction of requests that reach their node over the network. */
export const remoteShareOf = (places: readonly ClientPlace[]): number =>
  overClients(places, ({ roundTrip }) => (roundTrip === null ? 0 : 1));
