/**
 * A data node. It sends and stores blocks in packets, and no stream is faster than its cap, its disks, or its links.
 *
 * It also serves the clients next to it: it asks the name node where a block is or goes, and reads or writes it for them.
 */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { ResourceState } from "../../../simulation/capacity.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import type { BlockContext } from "./block-store.ts";

/** A block on its way down a chain of nodes. Streams are told apart by this object. */
export interface Flow {
  readonly purpose: "copy" | "write" | "read";
  /** The block that is copied, or the operation. */
  readonly id: number;
  readonly attempt: number;
  readonly client: NodeId;
  readonly chain: readonly NodeId[];
  /** Size of what is sent: a whole block, or what the client reads or writes. */
  readonly bytes: number;
}

/** Identifies the copy or the attempt at a request that a flow serves. */
export type Transfer = Pick<Flow, "purpose" | "id" | "attempt" | "client">;

/** Size of a packet: the last one may be smaller. */
export const packetSize = ({ bytes }: Flow, number: number, packetBytes: number): number =>
  Math.min(packetBytes, bytes - number * packetBytes);

/** Number of packets of a flow. An empty one is sent as one empty packet. */
const packetsOf = ({ bytes }: Flow, packetBytes: number): number =>
  Math.max(1, Math.ceil(bytes / packetBytes));

interface Sending {
  readonly flow: Flow;
  next: number;
  /** When the cap lets its next packet go. */
  due: number;
}

/** A client's request. */
interface Asked {
  operation: Operation;
  tries: number;
  /** Drawn, so that answers to what this node asked before a crash do not count. */
  attempt: number;
  /** When it last made progress. */
  since: number;
  copies: number;
  readonly stored: NodeId[];
}

const BITS = 8;
const ATTEMPTS = 1e9;
/** Number of progress reports per timeout for a transfer that takes long. */
const REPORTS_PER_TIMEOUT = 4;

export class DataNode {
  readonly role = "data node";
  private readonly sending: Sending[] = [];
  /** Packets received of each stream. */
  private readonly received = new WeakMap<Flow, number>();
  private readonly ended = new WeakSet<Flow>();
  private readonly asked = new Map<number, Asked>();
  /** When its disk has done what it was given. */
  private diskFree = 0;
  /** Seconds of work that its disk was given. */
  private diskWork = 0;
  /** Flows that have arrived in full, with the time at which the disk has written them. */
  private readonly flushing: { readonly flow: Flow; readonly at: number }[] = [];
  /** Flows that this node has worked on since its last heartbeat, with the time at which their packets have left. */
  private readonly active = new Map<Flow, number>();
  /** When this node first saw each flow, or last reported its progress. */
  private readonly reportedAt = new WeakMap<Flow, number>();
  /** Pieces that have come of blocks that are made from several. */
  private readonly pieces = new Map<number, number>();
  /** Blocks copied to this node since its last heartbeat. */
  private copied: number[] = [];

  beat(context: BlockContext): void {
    const copies = this.sending.filter(({ flow }) => flow.purpose === "copy").length;
    const { patience } = context.settings;
    const isCongested = adaptiveTimeout(patience, context) > patience;
    context.send(0, { kind: "beat", sending: copies, copied: this.copied, isCongested });
    this.copied = [];
    this.reportProgress(context);
    this.lookAtRequests(context);
  }

  /** Keeps slow and queued transfers from timing out, as the acknowledgments and keep-alives of real streams do. */
  private reportProgress(context: BlockContext): void {
    const { patience, copyTimeout } = context.settings;
    const now = context.localTime();
    for (const { flow } of [...this.sending, ...this.flushing])
      if (!this.active.has(flow)) this.active.set(flow, now);
    for (const [flow, leftAt] of this.active) {
      if (leftAt <= now) this.active.delete(flow);
      const since = this.reportedAt.get(flow) ?? now;
      const isDue = now - since >= (flow.purpose === "copy" ? copyTimeout : patience) / REPORTS_PER_TIMEOUT;
      this.reportedAt.set(flow, isDue ? now : since);
      if (!isDue) continue;
      if (flow.purpose !== "copy") context.send(flow.client, { kind: "progress", flow });
      if (flow.purpose !== "read") context.send(0, { kind: "progress", flow });
    }
  }

  /** Restarts the timeout of the request that the flow serves. */
  progress({ purpose, id, attempt }: Transfer, context: BlockContext): void {
    const asked = this.asked.get(id);
    if (asked !== undefined && (purpose === "read" || asked.attempt === attempt))
      asked.since = context.localTime();
  }

  begin(flow: Flow, context: BlockContext): void {
    this.sending.push({ flow, next: 0, due: context.localTime() });
    this.wait(context);
  }

  /**
   * Sends the packet that is due first.
   *
   * A packet leaves while the disk reads it and its share of the cap elapses. The end of the stream follows the last
   * packet once that time has passed.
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
      // A client writes from memory.
      if (flow.purpose !== "write") this.useDisk(size, context);
      context.send(flow.chain[0], { kind: "packet", flow, number: stream.next++ });
      stream.due += (BITS * size) / (flow.purpose === "copy" ? streamRate : clientRate);
    }
    this.wait(context);
  }

  receive(flow: Flow, number: number, context: BlockContext): void {
    // After a lost packet the rest is worth nothing: the block is sent again.
    if ((this.received.get(flow) ?? 0) !== number) return;
    this.received.set(flow, number + 1);
    if (flow.purpose !== "read")
      this.useDisk(packetSize(flow, number, context.settings.packetBytes), context);
    const next = flow.chain[flow.chain.indexOf(context.self) + 1];
    if (next !== undefined) context.send(next, { kind: "packet", flow, number });
    this.active.set(flow, context.localTime() + context.backlog());
    this.completeIfWhole(flow, context);
  }

  /** Handles the end of a stream. It may overtake packets where links do not keep their order. */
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

  /** Reports the oldest received block, which the disk has now written. */
  flushed(context: BlockContext): void {
    const [{ flow }] = this.flushing.splice(0, 1);
    if (flow.purpose === "copy") this.gather(flow.id, context);
    else context.send(flow.client, { kind: "stored", flow });
    if (this.flushing.length > 0) this.waitForDisk(context);
  }

  /** A lost copy is whole once all have come from which it is made. */
  private gather(block: number, { settings }: BlockContext): void {
    const pieces = (this.pieces.get(block) ?? 0) + 1;
    this.pieces.set(block, pieces);
    if (pieces < settings.rebuiltFrom) return;
    this.pieces.delete(block);
    this.copied.push(block);
  }

  request(operation: Operation, context: BlockContext): void {
    const known = this.asked.get(operation.id);
    if (known !== undefined) {
      known.operation = operation;
      return;
    }
    const attempt = context.random.integer(ATTEMPTS);
    const asked = { operation, since: context.localTime(), attempt, tries: 0, copies: 0, stored: [] };
    this.asked.set(operation.id, asked);
    this.ask(asked, context);
  }

  private ask({ operation, attempt, tries }: Asked, context: BlockContext): void {
    const { id, key, kind } = operation;
    if (kind === "write") context.send(0, { kind: "place", id, attempt });
    else context.send(0, { kind: "find", id, key, isFirst: tries === 0 });
  }

  /** The name node has said where the new block goes. */
  write(id: number, attempt: number, chain: readonly NodeId[], context: BlockContext): void {
    const asked = this.asked.get(id);
    if (asked === undefined || asked.attempt !== attempt || asked.copies > 0) return;
    asked.copies = chain.length;
    asked.since = context.localTime();
    const { bytes } = asked.operation;
    this.begin({ purpose: "write", id, attempt, client: context.self, chain, bytes }, context);
  }

  /** The name node has said which node has the block; 0: none. */
  read(id: number, holder: NodeId, context: BlockContext): void {
    const asked = this.asked.get(id);
    if (asked === undefined) return;
    if (holder === 0) this.answer(id, context);
    else context.send(holder, { kind: "fetch", id, bytes: asked.operation.bytes });
  }

  /** A node has the whole block; when all have it, the name node is told. */
  stored({ id, attempt }: Flow, from: NodeId, context: BlockContext): void {
    const asked = this.asked.get(id);
    if (asked === undefined || asked.attempt !== attempt || asked.stored.includes(from)) return;
    asked.stored.push(from);
    asked.since = context.localTime();
    if (asked.stored.length === asked.copies) this.close(asked, context);
  }

  private close({ operation, attempt, stored }: Asked, context: BlockContext): void {
    context.send(0, { kind: "close", id: operation.id, attempt, stored: [...stored] });
  }

  answer(id: number, context: BlockContext): void {
    const asked = this.asked.get(id);
    if (asked === undefined) return;
    this.asked.delete(id);
    context.reply(asked.operation, asked.operation.kind === "write" ? id : -1);
  }

  /** Begins a request again, under another number, so that late answers to the first attempt do not count. */
  repeat(id: number, attempt: number, context: BlockContext): void {
    const asked = this.asked.get(id);
    if (asked === undefined || asked.attempt !== attempt) return;
    asked.tries++;
    Object.assign(asked, { attempt: attempt + 1, copies: 0, since: context.localTime() });
    asked.stored.length = 0;
    this.ask(asked, context);
  }

  /** Requests without progress: a write ends with the copies that exist, all others begin again. */
  private lookAtRequests(context: BlockContext): void {
    const now = context.localTime();
    const timeout = adaptiveTimeout(context.settings.patience, context);
    for (const [id, asked] of this.asked) {
      if (context.isAwaited?.(asked.operation) === false) this.asked.delete(id);
      else if (now - asked.since <= timeout) continue;
      else if (asked.stored.length > 0 && asked.stored.length < asked.copies) {
        Object.assign(asked, { copies: asked.stored.length, since: now });
        this.close(asked, context);
      } else this.repeat(id, asked.attempt, context);
    }
  }

  /** Returns the load on its disk at the given time. */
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

  private wait(context: BlockContext): void {
    if (this.sending.length === 0) return;
    let due = this.sending[0].due;
    for (const stream of this.sending) due = Math.min(due, stream.due);
    const now = context.localTime();
    context.setTimer("packet", Math.max(0, due - now, this.diskFree - now, context.backlog()));
  }
}
