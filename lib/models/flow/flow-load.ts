/**
 * Computes the load that a protocol's message flow puts on each CPU, NIC, and disk. Queueing and delays are
 * not involved.
 *
 * The loads are exact, because a flow specifies how often each message is sent. Whether the cluster can
 * sustain a request rate depends only on these loads.
 */
import { type Action, type Carried, type Flow, OPERATION } from "./message-flow.ts";

/** Message sizes, in bytes, and processing costs, in seconds. */
export interface FlowCosts {
  readonly headerBytes: number;
  readonly payload: number;
  readonly payloadScv: number;
  readonly replyPayload: number;
  readonly egressPerByte: number;
  readonly ingressPerByte: number;
  /** See the inputs of the same names. All default to 0. */
  readonly valuesOnLink?: number;
  readonly writesOnLink?: number;
  readonly requestMore?: number;
  readonly replyMore?: number;
  readonly splitBytes?: number;
  readonly tcpWindow?: number;
  readonly outsideWindow?: number;
  readonly packetBytes?: number;
  readonly packetHeader?: number;
  /** The mean bytes on the wire that a message between nodes saves in shared packets. */
  readonly savedBytes?: number;
  readonly diskPerByte: number;
  readonly cpuReceive: number;
  readonly cpuReceiveScv: number;
  readonly cpuSend: number;
  readonly cpuSendScv: number;
  readonly cpuPerByte: number;
  readonly cores: number;
  /** Whether nodes persist their state to disk. */
  readonly durable: boolean;
}

/**
 * The operations that follow one message flow. `rate` is in operations per second. `remoteShare` is the
 * fraction of these operations whose client is not colocated with the node that receives the request.
 */
export interface FlowClass {
  readonly flow: Flow;
  readonly rate: number;
  readonly remoteShare: number;
}

/**
 * Messages per second on a link. `rate` counts all messages. `written` counts those that are sent when a disk
 * write completes.
 */
export interface LinkLoad {
  readonly rate: number;
  readonly written: number;
}

/** A stream of equal-sized messages into a node. `sender` is −1 for clients, and `rate` is per second. */
export interface Received {
  readonly sender: number;
  readonly rate: number;
  readonly bytes: number;
  /** The part of `bytes` that does not occupy a TCP window. */
  readonly outside?: number;
}

/**
 * The load on one node. `cpu`, `egress`, and `ingress` are busy seconds per second. `records` and
 * `recordBytes` count the data written to disk per second.
 */
export interface NodeLoad {
  cpu: number;
  egress: number;
  /** The sum over handlers of their rate times the square of their time on the egress link. */
  egressSquare: number;
  ingress: number;
  records: number;
  recordBytes: number;
  /** The part of `cpu` that executes commands. */
  commands: number;
  /** CPU seconds per second spent on work that runs when a disk write completes. */
  releasedCpu: number;
  /** Like `releasedCpu`, for the egress link. */
  releasedEgress: number;
  readonly received: Received[];
}

export interface FlowLoad {
  readonly nodes: readonly NodeLoad[];
  /** Indexed by sender and then by receiver. */
  readonly links: readonly (readonly LinkLoad[])[];
}

export const bytesOf = ({ operations, bytes = 0 }: Carried, costs: FlowCosts): number =>
  costs.headerBytes + operations * costs.payload + bytes;
/** Returns the bytes that a message between nodes takes on a link. */
export const onWire = (bytes: number, { savedBytes = 0 }: FlowCosts): number =>
  Math.max(0, bytes - savedBytes);
export const receiveTime = (bytes: number, costs: FlowCosts): number =>
  costs.cpuReceive + bytes * costs.cpuPerByte;
export const sendTime = (bytes: number, costs: FlowCosts): number => costs.cpuSend + bytes * costs.cpuPerByte;
export const replyBytes = (costs: FlowCosts): number => costs.headerBytes + costs.replyPayload;
export const replyTime = (costs: FlowCosts): number =>
  sendTime(replyBytes(costs), costs) + (costs.replyMore ?? 0);
export const requestBytes = (costs: FlowCosts, flow?: Flow): number =>
  bytesOf(flow?.request ?? OPERATION, costs);

/** Returns the fraction of replies that use the link, if the fraction `remoteShare` of the clients is not colocated. */
export const linkShare = ({ valuesOnLink, replyPayload }: FlowCosts, remoteShare: number): number =>
  valuesOnLink && replyPayload > 0 ? 1 : remoteShare;

/** Returns the fraction of a node's replies that use its link. Of several replies, only that of node `flow.at` can be local. */
export const replyLinkShare = (costs: FlowCosts, flow: Flow, node: number, remoteShare: number): number =>
  (flow.replies ?? 1) > 1 && node !== flow.at ? 1 : linkShare(costs, remoteShare);

/** Returns the fraction of a flow's requests that use the link. Those of colocated clients do only if they carry a value. */
export const requestShare = ({ writesOnLink }: FlowCosts, remoteShare: number, flow?: Flow): number =>
  writesOnLink && (flow?.request ?? OPERATION).operations > 0 ? 1 : remoteShare;

/** Returns the costs with the size of one flow's reply. */
export function costsOfFlow(costs: FlowCosts, { replyFactor = 1, replySaves = 0 }: Flow): FlowCosts {
  if (replyFactor === 1 && replySaves === 0) return costs;
  return {
    ...costs,
    replyPayload: replyFactor * costs.replyPayload - Math.min(replySaves, costs.headerBytes),
  };
}

class LoadWalk {
  readonly nodes: NodeLoad[];
  readonly links: { rate: number; written: number }[][];
  private readonly meanCosts: FlowCosts;
  /** The costs of the flow that is being added. */
  private costs: FlowCosts;
  private flow!: Flow;

  constructor(nodes: number, costs: FlowCosts) {
    this.meanCosts = this.costs = costs;
    this.nodes = Array.from({ length: nodes }, () => ({
      cpu: 0,
      egress: 0,
      egressSquare: 0,
      ingress: 0,
      records: 0,
      recordBytes: 0,
      commands: 0,
      releasedCpu: 0,
      releasedEgress: 0,
      received: [],
    }));
    this.links = this.nodes.map(() => this.nodes.map(() => ({ rate: 0, written: 0 })));
  }

  add({ flow, rate, remoteShare }: FlowClass): void {
    this.flow = flow;
    this.costs = costsOfFlow(this.meanCosts, flow);
    const { costs } = this;
    const load = this.nodes[flow.at];
    const onLink = requestShare(costs, remoteShare, flow);
    const meanRequestBytes = onLink * requestBytes(costs, flow);
    load.cpu += rate * (receiveTime(meanRequestBytes, costs) + (costs.requestMore ?? 0));
    load.ingress += rate * meanRequestBytes * costs.ingressPerByte;
    load.received.push({ sender: -1, rate: rate * onLink, bytes: requestBytes(costs, flow) });
    const written = new Map<string, boolean>();
    this.act(flow.does, flow.at, rate, remoteShare, false, written);
    for (const { name, at, chance = 1, does, verifies } of flow.quorums) {
      if (verifies) this.nodes[at].cpu += rate * chance * verifies.votes * verifies.each;
      this.act(does, at, rate * chance, remoteShare, written.get(name) ?? false, written);
    }
  }

  /**
   * Adds the load of `actions`, which run `rate` times per second on `node`.
   *
   * @param written whether these actions run when a disk write on this node completes
   * @param votes for each quorum, whether every vote so far was triggered by a completed disk write, either
   *   on the collecting node or on the voter
   * @param inBurst whether the message being handled was sent when a disk write on its sender completed
   */
  private act(
    actions: readonly Action[],
    node: number,
    rate: number,
    remoteShare: number,
    written: boolean,
    votes: Map<string, boolean>,
    inBurst = false,
  ): void {
    const { costs } = this;
    const load = this.nodes[node];
    const spend = (time: number): void => {
      load.cpu += rate * time;
      if (afterWrite) load.releasedCpu += rate * time;
    };
    let afterWrite = written;
    let burst = 0;
    for (const action of actions) {
      if ("send" in action) {
        const bytes = bytesOf(action.send, costs);
        const receiver = this.nodes[action.to];
        spend(sendTime(bytes, costs));
        const transmission = onWire(bytes, costs) * costs.egressPerByte;
        burst += transmission;
        load.egress += rate * transmission;
        if (afterWrite) load.releasedEgress += rate * transmission;
        receiver.ingress += rate * onWire(bytes, costs) * costs.ingressPerByte;
        receiver.cpu += rate * receiveTime(bytes, costs);
        const outside = action.send.operations === 0 ? (costs.outsideWindow ?? 0) : 0;
        receiver.received.push({ sender: node, rate, bytes, outside });
        const link = this.links[node][action.to];
        link.rate += rate;
        if (afterWrite) link.written += rate;
        this.act(action.does, action.to, rate, remoteShare, false, votes, afterWrite);
      } else if ("persist" in action) {
        if (!costs.durable) continue;
        load.records += rate;
        load.recordBytes += rate * bytesOf(action.persist, costs);
        afterWrite = true;
      } else if ("answer" in action) {
        spend(replyTime(costs));
        const onLink = replyLinkShare(costs, this.flow, node, remoteShare);
        load.egress += rate * onLink * replyBytes(costs) * costs.egressPerByte;
      } else if ("compute" in action) {
        spend(action.compute);
      } else if ("execute" in action) {
        load.cpu += rate * action.execute;
        load.commands += rate * action.execute;
      } else if ("oneOf" in action) {
        for (const branch of action.oneOf)
          this.act(branch, node, rate / action.oneOf.length, remoteShare, afterWrite, votes);
      } else if ("vote" in action) {
        votes.set(action.vote, (afterWrite || inBurst) && (votes.get(action.vote) ?? true));
      }
    }
    load.egressSquare += rate * burst ** 2;
  }
}

/** Returns the total load that the given classes of operations put on each node and link. */
export function flowLoad(nodes: number, classes: readonly FlowClass[], costs: FlowCosts): FlowLoad {
  const walk = new LoadWalk(nodes, costs);
  for (const one of classes) if (one.rate > 0) walk.add(one);
  return { nodes: walk.nodes, links: walk.links };
}

/** Returns the bytes per second that occupy the TCP window from one node to another. */
export const byteRate = ({ nodes }: FlowLoad, from: number, to: number): number =>
  nodes[to].received.reduce(
    (sum, { sender, rate, bytes, outside = 0 }) => sum + (sender === from ? rate * (bytes - outside) : 0),
    0,
  );
