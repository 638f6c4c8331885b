/**
 * Adds up the messages of an average request, and times them in an open network of M/G/c queues.
 *
 * Unlike a message flow, this takes fractional message counts and computes only means. That suits requests
 * that visit random nodes, restart, or spend most of their time outside the network.
 */
import { meanOf } from "../../core/distributions.ts";
import { majority, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import type { ModelInputs } from "../../formula/model.ts";
import { messageDelay, readMachines } from "../consensus/commit-inputs.ts";
import { clientGroupAt, type Entry, FLOW_INPUTS } from "../flow/flow-inputs.ts";
import { mostSaved, packetsOf, sharingProbability } from "../flow/shared-packets.ts";
import { stationWait } from "../queueing/station-wait.ts";
import { requireThat } from "./settings.ts";

const { oneWay, clients, payload, headerBytes, egressPerByte, ingressPerByte } = FLOW_INPUTS;
const { cpuReceive, cpuSend, cpuPerByte, cores, packetBytes, packetHeader, writesOnLink } = FLOW_INPUTS;

/** Declares a model's input or output that is a duration. */
export const duration = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, meaning }) as const;

/** The inputs that describe a cluster and its clients. */
export const CLUSTER_INPUTS = {
  oneWay,
  clients,
  writesOnLink,
  payload,
  headerBytes,
  egressPerByte,
  ingressPerByte,
  packetBytes,
  packetHeader,
  cpuReceive,
  cpuSend,
  cpuPerByte,
  cores,
  fsync: { ...duration("F", "mean time of a disk write"), default: 0 },
} as const;
export type Cluster = ModelInputs<typeof CLUSTER_INPUTS>;

/** The inputs of a model that represents message handling by its bottleneck alone. */
export const LOAD_INPUTS = {
  arrivalRate: { tex: "\\lambda", dimension: "rate", min: 0, default: 0, meaning: "requests per second" },
  messageTime: { ...duration("D_m", "time per request at the busiest CPU or network link"), default: 0 },
  clientDelay: { ...duration("o_c", "round-trip time between a client and its node"), default: 0 },
} as const;
export const MESSAGE_LOAD = {
  tex: "\\rho_m",
  dimension: "one",
  meaning: "utilization of the busiest CPU or network link",
} as const;
/** The M/D/1 wait at that bottleneck, as equation text. */
export const MESSAGE_WAIT = "messageLoad * messageTime / (2 * (1 - messageLoad))";
/** The input of a model whose entry node forwards each request to a server, and then receives the server's reply. */
export const REQUEST_TIME = {
  ...duration("D_q", "time per request that clients' bytes take on the busiest incoming link"),
  default: 0,
} as const;
/** The M/D/1 wait of that reply behind later requests, as equation text. */
export const REPLY_WAIT = "arrivalRate * requestTime^2 / (2 * (1 - arrivalRate * requestTime))";
export const CLIENT_LATENCY = duration("T_{\\mathrm{client}}", "mean latency seen by the client");

/** Returns the mean latency that clients see in addition to the response time at their node. */
export function clientDelayOf(
  where: string,
  system: SystemSpec,
  workload: WorkloadSpec,
  entry: Entry = "any",
): number {
  const { requestDelay } = system.cpu;
  return workload.clients
    .map(({ at, share }) => clientGroupAt(where, system, entry, at, share))
    .reduce(
      (sum, { share, roundTrip }) => sum + share * (roundTrip ?? 0),
      requestDelay === undefined ? 0 : meanOf(requestDelay),
    );
}

/** Reads a system's cluster. The payload is the size of one value, whatever the fraction of reads. */
export function clusterOf(
  where: string,
  system: SystemSpec,
  workload: WorkloadSpec,
  entry: Entry = "any",
): Cluster {
  const { placement, sites } = system.network;
  const rows = sites.map((_, from) => placement.map((to) => messageDelay(system, from, to)));
  const all: Record<string, unknown> = {
    writesOnLink: 0,
    ...readMachines(system, { ...workload, reads: 0 }),
    packetBytes: 0,
    packetHeader: 0,
    ...packetsOf(system.network),
    oneWay: placement.map((site) => rows[site]),
    clients: workload.clients.map(({ at, share }) => clientGroupAt(where, system, entry, at, share)),
    fsync: system.disk === null ? 0 : meanOf(system.disk.fsync),
  };
  return Object.fromEntries(Object.keys(CLUSTER_INPUTS).map((name) => [name, all[name]])) as Cluster;
}

/** Returns the rate of an open-loop workload. */
export function rateOf(where: string, { arrivals }: WorkloadSpec): number {
  requireThat(
    where,
    arrivals.process !== "closed",
    "arrivals must be open-loop with a rate, got closed-loop clients",
  );
  return arrivals.rate;
}

/** A CPU or link: its jobs per request, the sums of their times and squared times, and its mean wait. */
class Resource {
  jobs = 0;
  time = 0;
  square = 0;
  /** The part of `time` that messages would save if all of them shared packets. */
  spare = 0;
  wait = 0;
  /** The utilization behind `wait`. */
  private busy = 0;

  /** Adds `count` jobs per request, and returns the response time of one. */
  use(count: number, time: number): number {
    this.jobs += count;
    this.time += count * time;
    this.square += count * time * time;
    return this.wait + time;
  }

  /**
   * Returns the part of the mean wait that a request avoids if it was here `gap` seconds ago. It meets only the
   * work that has arrived since, so its wait rises from utilization × gap to the mean.
   */
  avoided(gap: number): number {
    return this.wait === 0 ? 0 : this.wait * Math.exp((-this.busy * gap) / this.wait);
  }

  /** @param sharing the probability that a message shares a packet */
  settle(rate: number, servers: number, sharing = 0): void {
    const { jobs, square } = this;
    const time = this.time - sharing * this.spare;
    this.busy = (rate * time) / servers;
    this.wait = time === 0 ? 0 : stationWait("mg1", rate * jobs, time / jobs, square / jobs, 1, servers);
    this.jobs = this.time = this.square = this.spare = 0;
  }
}

/** An incoming link. Messages of one sender have queued at its outgoing link, and so do not wait for each other again. */
class Ingress extends Resource {
  /** The part of `time` that carries clients' requests. */
  ofClients = 0;
  private times: number[] = [];
  /** Each sender's fraction of the work behind `wait`. */
  private shares: number[] = [];

  /** Adds `count` messages per request from a node, and returns the response time of one. */
  receive(from: number, count: number, time: number): number {
    this.times[from] = (this.times[from] ?? 0) + count * time;
    return this.use(count, time) - this.shareOf(from) * this.wait;
  }

  shareOf(from: number): number {
    return this.shares[from] ?? 0;
  }

  override settle(rate: number, servers: number, sharing = 0): void {
    this.shares = this.times.map((time) => time / this.time || 0);
    this.times = [];
    this.ofClients = 0;
    super.settle(rate, servers, sharing);
  }
}

/**
 * Each method records `count` events per request and returns the mean time of one. The times include no
 * queueing until `settle` is called.
 */
export class Traffic {
  readonly cluster: Cluster;
  private readonly nodes: (Record<"cpu" | "egress" | "disk", Resource> & { ingress: Ingress })[];

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.nodes = cluster.oneWay.map(() => ({
      cpu: new Resource(),
      egress: new Resource(),
      ingress: new Ingress(),
      disk: new Resource(),
    }));
  }

  /** Sends a message that carries `values` payloads. A message to the sender itself is free. */
  send(from: number, to: number, count: number, values = 0): number {
    if (from === to) return 0;
    const { cluster, nodes } = this;
    const bytes = cluster.headerBytes + values * cluster.payload;
    // A send is part of the CPU job that a received message started, so it does not queue again.
    const sending = cluster.cpuSend + bytes * cluster.cpuPerByte;
    nodes[from].cpu.time += count * sending;
    nodes[from].egress.spare += count * mostSaved(bytes, cluster) * cluster.egressPerByte;
    nodes[to].ingress.spare += count * mostSaved(bytes, cluster) * cluster.ingressPerByte;
    return (
      sending +
      nodes[from].egress.use(count, bytes * cluster.egressPerByte) +
      cluster.oneWay[from][to].mean -
      // The two links transmit at the same time.
      bytes * Math.min(cluster.egressPerByte, cluster.ingressPerByte) +
      nodes[to].ingress.receive(from, count, bytes * cluster.ingressPerByte) +
      nodes[to].cpu.use(count, cluster.cpuReceive + bytes * cluster.cpuPerByte)
    );
  }

  /** Sends a request that carries `values` payloads, and an acknowledgment back. */
  call(from: number, to: number, count: number, values = 0): number {
    return this.send(from, to, count, values) + this.send(to, from, count);
  }

  /** Returns the waits at a node's links that a call to or from `peer` avoids, if it follows another one after `gap` seconds. */
  avoided(node: number, peer: number, gap: number): number {
    const { egress, ingress } = this.nodes[node];
    return egress.avoided(gap) + (1 - ingress.shareOf(peer)) * ingress.avoided(gap);
  }

  /** Records bytes that a node sends in batches, at no cost per message. */
  stream(node: number, bytes: number): void {
    this.nodes[node].egress.use(1, bytes * this.cluster.egressPerByte);
  }

  /** Accounts for messages of uneven size or in bursts. `square` is their extra second moment, in payloads². */
  vary(node: number, link: "egress" | "ingress", square: number): void {
    this.nodes[node][link].square += square * (this.cluster.payload * this.cluster[`${link}PerByte`]) ** 2;
  }

  persist(node: number, count: number): number {
    return this.nodes[node].disk.use(count, this.cluster.fsync);
  }

  /** Commits a log entry at a majority of `members`, of which the first leads. */
  replicate(members: readonly number[], count: number, values = 0): number {
    const copies = members.length - 1;
    this.vary(members[0], "egress", count * values ** 2 * copies * (copies - 1));
    const acks = members.map(
      (node) => this.call(members[0], node, count, values) + this.persist(node, count),
    );
    return acks.sort((a, b) => a - b)[majority(members.length) - 1];
  }

  /**
   * Receives the clients' requests and replies to them. `handle` returns the time in between.
   *
   * @param writes the fraction of requests that carry a value
   */
  serve(handle: (node: number, share: number) => number, writes = 1): number {
    const { cluster, nodes } = this;
    return cluster.clients.reduce((sum, { replica, share, roundTrip }) => {
      const { cpu, egress, ingress } = nodes[replica];
      let time = cpu.use(share, cluster.cpuReceive + cluster.cpuSend);
      if (roundTrip !== null || cluster.writesOnLink === 1) {
        const bytes = cluster.headerBytes + writes * cluster.payload;
        cpu.time += share * bytes * cluster.cpuPerByte;
        ingress.ofClients += share * bytes * cluster.ingressPerByte;
        time += ingress.use(share, bytes * cluster.ingressPerByte) + bytes * cluster.cpuPerByte;
      }
      if (roundTrip !== null) egress.use(share, cluster.headerBytes * cluster.egressPerByte);
      return sum + share * (time + handle(replica, share));
    }, 0);
  }

  /**
   * Adds values to the replies of `serve`, and returns their mean time on the link.
   *
   * @param keys the number of keys per request
   * @param readShare the probability that the reply has a key's value
   * @param isOnLink whether the values for a client at the node cross its link too
   */
  returnValues(keys: number, readShare: number, isOnLink: boolean): number {
    const { clients, payload, headerBytes, egressPerByte, cpuPerByte, packetBytes, packetHeader } =
      this.cluster;
    const values = keys * readShare;
    const hasValues = 1 - (1 - readShare) ** keys;
    // The payload includes the headers of one value's full packets. Each further value also fills a part of one.
    const partial = packetBytes > 0 ? packetHeader * (((headerBytes + payload) / packetBytes) % 1) : 0;
    const valueBytes = (values / hasValues) * (payload + partial) - partial;
    let total = 0;
    for (const { replica, share, roundTrip } of clients) {
      const { cpu, egress } = this.nodes[replica];
      cpu.time += share * values * payload * cpuPerByte;
      if (values === 0 || (roundTrip === null && !isOnLink)) continue;
      // `serve` has counted the header of a reply to a distant client.
      const bytes = (roundTrip === null ? headerBytes : 0) + valueBytes;
      total += share * hasValues * egress.use(share * hasValues, bytes * egressPerByte);
      this.vary(replica, "egress", share * values * (1 - readShare + values - values / hasValues));
    }
    return total;
  }

  /** The time per request at the busiest CPU or link. */
  get messageTime(): number {
    return this.nodes.reduce(
      (most, { cpu, egress, ingress }) =>
        Math.max(most, cpu.time / this.cluster.cores, egress.time, ingress.time),
      0,
    );
  }

  /** The time per request that clients' bytes take on the busiest incoming link. */
  get requestTime(): number {
    return this.nodes.reduce((most, { ingress }) => Math.max(most, ingress.ofClients), 0);
  }

  /** Computes the waits that the recorded events cause at `rate` requests per second, and clears the record. */
  settle(rate: number): void {
    for (const { cpu, egress, ingress, disk } of this.nodes) {
      // All CPU jobs count as equally long.
      cpu.square = cpu.time ** 2 / cpu.jobs;
      cpu.settle(rate, this.cluster.cores);
      const sharing = sharingProbability({
        perConnection: (rate * egress.jobs) / Math.max(1, this.nodes.length - 1),
        busy: rate * egress.time,
        spare: rate * egress.spare,
        square: rate * egress.square,
      });
      for (const link of [egress, ingress]) link.settle(rate, 1, sharing);
      // With group commit, a record waits only for the rest of the write in progress.
      const offered = rate * disk.time;
      disk.wait = ((offered / (offered + Math.exp(-offered))) * this.cluster.fsync) / 2;
      disk.time = 0;
    }
  }
}

/** Returns the values of `LOAD_INPUTS` after the messages of a request have been recorded. */
export function loadOf(
  where: string,
  system: SystemSpec,
  workload: WorkloadSpec,
  { messageTime }: Traffic,
  entry: Entry = "any",
): ModelInputs<typeof LOAD_INPUTS> {
  return {
    arrivalRate: rateOf(where, workload),
    messageTime,
    clientDelay: clientDelayOf(where, system, workload, entry),
  };
}

/** Returns the nodes 0 to `length` − 1. */
export const firstNodes = (length: number): number[] => Array.from({ length }, (_, node) => node);
