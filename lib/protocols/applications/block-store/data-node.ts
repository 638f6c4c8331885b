/**
 * A data node, which streams and stores blocks packet by packet. Each stream is limited by its bandwidth cap,
 * the disks, and the network links.
 *
 * The node also acts as the client library for its local clients. It looks up block locations at the name
 * node and performs their reads and writes.
 */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { ResourceState } from "../../../simulation/capacity.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import type { BlockContext } from "./block-store.ts";

/** A block being streamed through a pipeline of nodes. The object's identity distinguishes streams. */
export interface Flow {
  readonly purpose: "copy" | "write" | "read";
  /** The block ID for a re-replication, or the operation ID for a read or write. */
  readonly id: number;
  readonly attempt: number;
  readonly client: NodeId;
  readonly chain: readonly NodeId[];
  /** Bytes to send: a full block, or the size of the client's read or write. */
  readonly bytes: number;
}

/** Identifies the re-replication or request attempt that a flow belongs to. */
export type Transfer = Pick<Flow, "purpose" | "id" | "attempt" | "client">;

/** Returns the size of a packet in bytes. The last packet of a flow may be smaller than the rest. */
export const packetSize = ({ bytes }: Flow, number: number, packetBytes: number): number =>
  Math.min(packetBytes, bytes - number * packetBytes);

/** Returns the number of packets in a flow. An empty flow is sent as one empty packet. */
const packetsOf = ({ bytes }: Flow, packetBytes: number): number =>
  Math.max(1, Math.ceil(bytes / packetBytes));

interface Sending {
  readonly flow: Flow;
  next: number;
  /** The earliest time at which the bandwidth cap allows the next packet. */
  due: number;
}

/** A client request in progress. */
interface ClientRequest {
  operation: Operation;
  tries: number;
  /**
   * Attempt number. It starts at a random value, so that replies to requests sent before a crash are ignored.
   */
  attempt: number;
  /** Time of the last progress. */
  since: number;
  copies: number;
  readonly stored: NodeId[];
}

const BITS = 8;
const ATTEMPTS = 1e9;
/** Number of progress reports that a slow transfer sends per timeout period. */
const REPORTS_PER_TIMEOUT = 4;

export class DataNode {
  readonly role = "data node";
  private readonly sending: Sending[] = [];
  /** Number of packets received for each stream. */
  private readonly received = new WeakMap<Flow, number>();
  private readonly ended = new WeakSet<Flow>();
  private readonly requests = new Map<number, ClientRequest>();
  /** The time at which the disk finishes its queued work. */
  private diskFree = 0;
  /** Total work given to the disk, in seconds. */
  private diskWork = 0;
  /** Fully received flows, with the time at which each will be on disk. */
  private readonly flushing: { readonly flow: Flow; readonly at: number }[] = [];
  /**
   * Block transfers that this node has handled since its last heartbeat. Each transfer is mapped to the time
   * at which its packets will have left the send queue.
   */
  private readonly active = new Map<Flow, number>();
  /**
   * The time at which this node last reported each transfer's progress, or first saw the transfer if it has
   * not reported yet.
   */
  private readonly reportedAt = new WeakMap<Flow, number>();
  /** For each block being reconstructed, the number of source fragments received. */
  private readonly pieces = new Map<number, number>();
  /** Blocks re-replicated to this node since its last heartbeat. */
  private copied: number[] = [];

  beat(context: BlockContext): void {
    const copies = this.sending.filter(({ flow }) => flow.purpose === "copy").length;
    const { rpcTimeout } = context.settings;
    const isCongested = adaptiveTimeout(rpcTimeout, context) > rpcTimeout;
    context.send(0, { kind: "beat", sending: copies, copied: this.copied, isCongested });
    this.copied = [];
    this.reportProgress(context);
    this.checkTimeouts(context);
  }

  /**
   * Reports the progress of slow or queued transfers to their clients and the name node, so that the
   * transfers do not time out. In a real system, acknowledgments and keep-alives serve this purpose.
   */
  private reportProgress(context: BlockContext): void {
    const { rpcTimeout, copyTimeout } = context.settings;
    const now = context.localTime();
    for (const { flow } of [...this.sending, ...this.flushing])
      if (!this.active.has(flow)) this.active.set(flow, now);
    for (const [flow, leftAt] of this.active) {
      if (leftAt <= now) this.active.delete(flow);
      const since = this.reportedAt.get(flow) ?? now;
      const isDue = now - since >= (flow.purpose === "copy" ? copyTimeout : rpcTimeout) / REPORTS_PER_TIMEOUT;
      this.reportedAt.set(flow, isDue ? now : since);
      if (!isDue) continue;
      if (flow.purpose !== "copy") context.send(flow.client, { kind: "progress", flow });
      if (flow.purpose !== "read") context.send(0, { kind: "progress", flow });
    }
  }

  /** Resets the timeout of the request that a flow belongs to. */
  progress({ purpose, id, attempt }: Transfer, context: BlockContext): void {
    const request = this.requests.get(id);
    if (request !== undefined && (purpose === "read" || request.attempt === attempt))
      request.since = context.localTime();
  }

  begin(flow: Flow, context: BlockContext): void {
    this.sending.push({ flow, next: 0, due: context.localTime() });
    this.scheduleNextPacket(context);
  }

  /**
   * Sends the next packet of the stream that is due first.
   *
   * A packet's transmission overlaps with its disk read and its rate-limit delay. After the last packet, the
   * end-of-stream marker is sent once both the disk read and the rate-limit delay have finished.
   */
  sendNext(context: BlockContext): void {
    if (this.sending.length === 0) return;
    const { packetBytes, streamRate, clientRate } = context.settings;
    let at = 0;
    for (let i = 1; i < this.sending.length; i++) if (this.sending[i].due < this.sending[at].due) at = i;
    const stream = this.sending[at];
    const { flow } = stream;
    if (stream.next === packetsOf(flow, packetBytes)) {
      context.send(flow.chain[0], { kind: "end", flow });
      this.sending.splice(at, 1);
    } else {
      const size = packetSize(flow, stream.next, packetBytes);
      // A client's write comes from memory, not from disk.
      if (flow.purpose !== "write") this.useDisk(size, context);
      context.send(flow.chain[0], { kind: "packet", flow, number: stream.next++ });
      stream.due += (BITS * size) / (flow.purpose === "copy" ? streamRate : clientRate);
    }
    this.scheduleNextPacket(context);
  }

  receive(flow: Flow, number: number, context: BlockContext): void {
    // Ignore everything after a lost packet. The whole block is resent after a timeout.
    if ((this.received.get(flow) ?? 0) !== number) return;
    this.received.set(flow, number + 1);
    if (flow.purpose !== "read")
      this.useDisk(packetSize(flow, number, context.settings.packetBytes), context);
    const next = flow.chain[flow.chain.indexOf(context.self) + 1];
    if (next !== undefined) context.send(next, { kind: "packet", flow, number });
    this.active.set(flow, context.localTime() + context.backlog());
    this.completeIfWhole(flow, context);
  }

  /** Handles an end-of-stream marker, which may overtake packets on links that reorder messages. */
  end(flow: Flow, context: BlockContext): void {
    if (this.ended.has(flow)) return;
    this.ended.add(flow);
    const next = flow.chain[flow.chain.indexOf(context.self) + 1];
    if (next !== undefined) context.send(next, { kind: "end", flow });
    this.completeIfWhole(flow, context);
  }

  private completeIfWhole(flow: Flow, context: BlockContext): void {
    if (!this.ended.has(flow) || this.received.get(flow) !== packetsOf(flow, context.settings.packetBytes))
      return;
    if (flow.purpose === "read") {
      this.answer(flow.id, context);
      return;
    }
    this.flushing.push({ flow, at: this.diskFree });
    if (this.flushing.length === 1) this.waitForDisk(context);
  }

  private waitForDisk(context: BlockContext): void {
    context.setTimer("flushed", Math.max(0, this.flushing[0].at - context.localTime()));
  }

  /** Acknowledges the oldest received block, which has just reached the disk. */
  flushed(context: BlockContext): void {
    const [{ flow }] = this.flushing.splice(0, 1);
    if (flow.purpose === "copy") this.gather(flow.id, context);
    else context.send(flow.client, { kind: "stored", flow });
    if (this.flushing.length > 0) this.waitForDisk(context);
  }

  /**
   * Records that one of the sources needed to rebuild `block` has been received. The new replica is complete
   * once the number of sources reaches the `rebuiltFrom` setting.
   */
  private gather(block: number, { settings }: BlockContext): void {
    const pieces = (this.pieces.get(block) ?? 0) + 1;
    this.pieces.set(block, pieces);
    if (pieces < settings.rebuiltFrom) return;
    this.pieces.delete(block);
    this.copied.push(block);
  }

  request(operation: Operation, context: BlockContext): void {
    const known = this.requests.get(operation.id);
    if (known !== undefined) {
      known.operation = operation;
      return;
    }
    const attempt = context.random.integer(ATTEMPTS);
    const request = { operation, since: context.localTime(), attempt, tries: 0, copies: 0, stored: [] };
    this.requests.set(operation.id, request);
    this.queryNameNode(request, context);
  }

  private queryNameNode({ operation, attempt, tries }: ClientRequest, context: BlockContext): void {
    const { id, key, kind } = operation;
    if (kind === "write") context.send(0, { kind: "place", id, attempt });
    else context.send(0, { kind: "find", id, key, isFirst: tries === 0 });
  }

  /** Starts writing a block to the pipeline that the name node allocated. */
  write(id: number, attempt: number, chain: readonly NodeId[], context: BlockContext): void {
    const request = this.requests.get(id);
    if (request === undefined || request.attempt !== attempt || request.copies > 0) return;
    request.copies = chain.length;
    request.since = context.localTime();
    const { bytes } = request.operation;
    this.begin({ purpose: "write", id, attempt, client: context.self, chain, bytes }, context);
  }

  /** Fetches a block from the node that the name node returned. The read fails if `holder` is 0, for no node. */
  read(id: number, holder: NodeId, context: BlockContext): void {
    const request = this.requests.get(id);
    if (request === undefined) return;
    if (holder === 0) {
      this.requests.delete(id);
      context.refuse(request.operation, null);
    } else context.send(holder, { kind: "fetch", id, bytes: request.operation.bytes });
  }

  /** Records a pipeline node's acknowledgment. Once all have arrived, commits the block at the name node. */
  stored({ id, attempt }: Flow, from: NodeId, context: BlockContext): void {
    const request = this.requests.get(id);
    if (request === undefined || request.attempt !== attempt || request.stored.includes(from)) return;
    request.stored.push(from);
    request.since = context.localTime();
    if (request.stored.length === request.copies) this.close(request, context);
  }

  private close({ operation, attempt, stored }: ClientRequest, context: BlockContext): void {
    context.send(0, { kind: "close", id: operation.id, attempt, stored: [...stored] });
  }

  answer(id: number, context: BlockContext): void {
    const request = this.requests.get(id);
    if (request === undefined) return;
    this.requests.delete(id);
    context.reply(request.operation, request.operation.kind === "write" ? id : -1);
  }

  /**
   * Retries a request with a new attempt number, so that late replies to the previous attempt are ignored.
   */
  retry(id: number, attempt: number, context: BlockContext): void {
    const request = this.requests.get(id);
    if (request === undefined || request.attempt !== attempt) return;
    request.tries++;
    Object.assign(request, { attempt: attempt + 1, copies: 0, since: context.localTime() });
    request.stored.length = 0;
    this.queryNameNode(request, context);
  }

  /**
   * Handles stalled requests. If some nodes of a write's pipeline have acknowledged the block, the write
   * commits with only those replicas. Other stalled requests are retried.
   */
  private checkTimeouts(context: BlockContext): void {
    const now = context.localTime();
    const timeout = adaptiveTimeout(context.settings.rpcTimeout, context);
    for (const [id, request] of this.requests) {
      if (!context.isAwaited(request.operation)) this.requests.delete(id);
      else if (now - request.since <= timeout) continue;
      else if (request.stored.length > 0 && request.stored.length < request.copies) {
        Object.assign(request, { copies: request.stored.length, since: now });
        this.close(request, context);
      } else this.retry(id, request.attempt, context);
    }
  }

  /** Returns the disk's queue length and busy time as of `now`. */
  disk(now: number): ResourceState {
    const reads = this.sending.filter(({ flow }) => flow.purpose !== "write").length;
    const busy = Math.max(0, this.diskWork - Math.max(0, this.diskFree - now));
    return { name: "disk", waiting: reads + this.flushing.length, busy };
  }

  private useDisk(bytes: number, context: BlockContext): void {
    const seconds = (BITS * bytes) / context.settings.diskRate;
    this.diskWork += seconds;
    this.diskFree = Math.max(this.diskFree, context.localTime()) + seconds;
  }

  private scheduleNextPacket(context: BlockContext): void {
    if (this.sending.length === 0) return;
    let due = this.sending[0].due;
    for (const stream of this.sending) due = Math.min(due, stream.due);
    const now = context.localTime();
    context.setTimer("packet", Math.max(0, due - now, this.diskFree - now, context.backlog()));
  }
}
