/** The name node, which tracks block locations and data node liveness, and schedules re-replication. */
import type { NodeId } from "../../../simulation/protocol.ts";
import type { BlockContext, BlockMessage, BlockSettings, BlockStoreRules } from "./block-store.ts";
import type { Transfer } from "./data-node.ts";

/**
 * A re-replication in progress. `slot` is the lost replica's index in `holders`, and `at` is the time of the
 * last progress.
 */
interface ReplicationTask {
  readonly slot: number;
  readonly source: NodeId;
  readonly target: NodeId;
  at: number;
}

/** Node 0 is the name node and stores no blocks, so its ID can mean "no node." */
const NO_NODE = 0;
/** Number of random picks to try before scanning all nodes. */
const RANDOM_PICKS = 8;

/** The administrative states of a data node: in service, decommissioning, and decommissioned. */
const IN_SERVICE = 0;
const LEAVING = 1;
const GONE = 2;
/**
 * A write is abandoned if it makes no progress for this many times the client's timeout (the `rpcTimeout`
 * setting).
 */
const ABANDON_AFTER_TIMEOUTS = 10;

/** Returns the number of nodes that store blocks, which excludes the name node and client-only nodes. */
export const dataNodesOf = ({ clientNodes }: BlockSettings, nodes: number): number => nodes - 1 - clientNodes;

/**
 * The name node's durable state: the locations of replicas created since the run began, and decommissioning
 * states.
 */
export interface NameNodeDisk {
  readonly moved: Map<number, NodeId>;
  readonly service: Map<NodeId, number>;
}
export type NameNodeRecord =
  | { readonly first: number; readonly holders: readonly NodeId[] }
  | { readonly node: NodeId; readonly service: number };

/** A block that is being written. */
interface Writing {
  readonly attempt: number;
  readonly chain: readonly NodeId[];
  at: number;
}

export class NameNode {
  readonly role = "name node";
  /** The node that stores each replica. Each block has `copies` consecutive slots. */
  holders: Int32Array;
  /** Number of slots in use. The rest of `holders` is spare capacity for new blocks. */
  private usedSlots: number;
  readonly copies: number;
  /** Number of replicas needed to rebuild a block. */
  private readonly needed: number;
  readonly racks: number;
  readonly isUp: Uint8Array;
  readonly lastHeartbeat: Float64Array;
  /**
   * Re-replication queues. Queue i lists the missing replicas of blocks that have i readable replicas left.
   * Each missing replica is identified by its index in `holders`.
   */
  private underReplicated: number[][];
  readonly copying = new Map<number, ReplicationTask>();
  /** Writes in progress, keyed by operation ID and writer. */
  private readonly writing = new Map<number, Writing>();
  /** For each node, its administrative state and the number of replicas that it stores. */
  private readonly service: Uint8Array;
  private readonly held: Int32Array;
  /** Number of replicas on dead or decommissioning nodes. */
  missing = 0;
  written = 0;
  gone = 0;
  /** Number of replicas that were committed on nodes that had already been decommissioned. */
  stranded = 0;
  deaths = 0;
  restored = 0;
  /**
   * `atOneCopy` counts the blocks that a node failure left with just enough replicas to be rebuilt. `lost`
   * counts the blocks that a node failure left with too few replicas to be rebuilt.
   */
  atOneCopy = 0;
  lost = 0;
  /** Number of re-replications that left a block in a single rack although another rack had a live node. */
  singleRackRepairs = 0;

  constructor(context: BlockContext, { moved, service }: NameNodeDisk) {
    const { nodes, settings } = context;
    const dataNodes = dataNodesOf(settings, nodes);
    this.copies = Math.min(settings.copies, dataNodes);
    this.needed = settings.rebuiltFrom;
    this.racks = settings.racks;
    this.underReplicated = Array.from({ length: this.copies + 1 }, () => []);
    this.isUp = new Uint8Array(dataNodes + 1).fill(1, 1);
    this.lastHeartbeat = new Float64Array(dataNodes + 1).fill(context.localTime());
    this.service = new Uint8Array(dataNodes + 1);
    this.held = new Int32Array(dataNodes + 1);
    this.usedSlots = Math.floor((settings.blocks * dataNodes) / this.copies) * this.copies;
    this.holders = new Int32Array(this.usedSlots);
    const random = context.lots(0);
    for (let slot = 0; slot < this.usedSlots; slot++) {
      // Put the second replica in a different rack than the first, and the third in the same rack as the
      // second (Shvachko et al. 2010, §III.E).
      const rack = slot % this.copies === 2 ? this.rackOf(this.holders[slot - 1]) : undefined;
      this.holders[slot] = this.nodeFor(this.othersOf(slot), random, otherRack, rack);
    }
    for (const [slot, holder] of moved) {
      this.ensureCapacity(slot + 1);
      this.holders[slot] = holder;
      this.usedSlots = Math.max(this.usedSlots, slot + 1);
    }
    for (let slot = 0; slot < this.usedSlots; slot++) this.held[this.holders[slot]]++;
    for (const [node, state] of service) this.service[node] = state;
    if (service.size > 0 || moved.size > 0) this.rescanBlocks();
  }

  private ensureCapacity(slots: number): void {
    if (slots <= this.holders.length) return;
    const holders = new Int32Array(2 * slots);
    holders.set(this.holders);
    this.holders = holders;
  }

  private rackOf(node: NodeId): number {
    return (node - 1) % this.racks;
  }

  /**
   * Picks a random node for a new replica, preferring a node in `rack` if given. The predicate `may` says
   * which racks are allowed. If no allowed rack has a suitable node, `may` is ignored. Returns `NO_NODE` if
   * no node is available.
   */
  private nodeFor(
    others: readonly NodeId[],
    random: BlockContext["random"],
    may: BlockStoreRules["mayHold"],
    rack = -1,
  ): NodeId {
    const racks = this.racks === 1 ? [] : others.map(this.rackOf, this);
    const count = this.isUp.length - 1;
    for (let i = 0; i < RANDOM_PICKS; i++) {
      const node =
        rack < 0
          ? 1 + random.integer(count)
          : 1 + rack + this.racks * random.integer(Math.ceil((count - rack) / this.racks));
      if (this.isFree(node, others) && may(this.rackOf(node), racks)) return node;
    }
    const from = random.integer(count);
    let other = NO_NODE;
    for (let i = 0; i < count; i++) {
      const node = 1 + ((from + i) % count);
      if (!this.isFree(node, others)) continue;
      if (may(this.rackOf(node), racks)) return node;
      other = node;
    }
    return other;
  }

  /** Whether a node is alive and in service, so that its replicas count toward the replication factor. */
  private isInService(node: NodeId): boolean {
    return this.isUp[node] === 1 && this.service[node] === IN_SERVICE;
  }

  /** Whether replicas can be read from a node. */
  private canRead(node: NodeId): boolean {
    return this.isUp[node] === 1 && this.service[node] !== GONE;
  }

  private isFree(node: NodeId, others: readonly NodeId[]): boolean {
    return this.isInService(node) && !others.includes(node);
  }

  /** Returns the nodes that store the other replicas of the same block, in slot order. */
  private othersOf(slot: number): NodeId[] {
    const first = slot - (slot % this.copies);
    const others: NodeId[] = [];
    for (let other = first; other < first + this.copies; other++)
      if (other !== slot && this.holders[other] !== NO_NODE) others.push(this.holders[other]);
    return others;
  }

  /**
   * Rebuilds the re-replication queues after nodes fail or recover. `died` lists the nodes that have just
   * failed. Also counts the blocks that their failure has put at risk or destroyed.
   */
  private rescanBlocks(died: readonly NodeId[] = []): void {
    const { copies } = this;
    this.underReplicated = Array.from({ length: copies + 1 }, () => []);
    this.missing = 0;
    for (let first = 0; first < this.usedSlots; first += copies) this.inspect(first, died);
  }

  private inspect(first: number, died: readonly NodeId[]): void {
    const { holders, copies } = this;
    let good = 0;
    for (let slot = first; slot < first + copies; slot++) if (this.isInService(holders[slot])) good++;
    if (good === copies) return;
    this.missing += copies - good;
    let live = 0;
    let hits = 0;
    for (let slot = first; slot < first + copies; slot++) {
      if (this.canRead(holders[slot])) live++;
      if (died.includes(holders[slot])) hits++;
    }
    for (let slot = first; slot < first + copies; slot++)
      if (!this.isInService(holders[slot]) && this.copying.get(first / copies)?.slot !== slot)
        this.underReplicated[live].push(slot);
    if (hits > 0 && live === this.needed) this.atOneCopy++;
    if (live < this.needed && live + hits >= this.needed) this.lost++;
  }

  /** Counts the blocks that are lost on nodes that are down but have not been declared dead yet. */
  undetectedLosses(isDown: (node: NodeId) => boolean): number {
    if (!this.isUp.some((isUp, node) => isUp === 1 && isDown(node))) return 0;
    let count = 0;
    for (let first = 0; first < this.usedSlots; first += this.copies) {
      const known = this.holders.subarray(first, first + this.copies).filter((node) => this.canRead(node));
      if (known.length >= this.needed && known.filter((node) => !isDown(node)).length < this.needed) count++;
    }
    return count;
  }

  /** Detects dead nodes, and expires stalled re-replications and writes. */
  look(context: BlockContext): void {
    const { deadAfter, copyTimeout } = context.settings;
    const now = context.localTime();
    const died: NodeId[] = [];
    for (let node = 1; node < this.isUp.length; node++)
      if (this.isUp[node] === 1 && now - this.lastHeartbeat[node] > deadAfter) died.push(node);
    for (const node of died) this.isUp[node] = 0;
    this.deaths += died.length;
    let isChanged = died.length > 0;
    for (const [block, { source, target, at }] of this.copying)
      if (this.isUp[source] === 0 || this.isUp[target] === 0 || now - at > copyTimeout) {
        this.copying.delete(block);
        isChanged = true;
      }
    if (isChanged) this.rescanBlocks(died);
    for (const [id, { at }] of this.writing)
      if (now - at > ABANDON_AFTER_TIMEOUTS * context.settings.rpcTimeout) this.writing.delete(id);
    this.finishDecommissions(context);
  }

  /**
   * Starts decommissioning a node, which first re-replicates its blocks. Does nothing if too few nodes would
   * remain.
   */
  decommission(node: NodeId, context: BlockContext): void {
    let others = 0;
    for (let other = 1; other < this.isUp.length; other++)
      if (other !== node && this.isInService(other)) others++;
    if (!(node >= 1 && node < this.isUp.length) || this.service[node] !== IN_SERVICE || others < this.copies)
      return;
    this.service[node] = LEAVING;
    context.persist({ node, service: LEAVING });
    this.rescanBlocks();
    this.finishDecommissions(context);
  }

  /** Finishes decommissioning the nodes that have been drained. */
  private finishDecommissions(context: BlockContext): void {
    for (let node = 1; node < this.service.length; node++) {
      if (this.service[node] !== LEAVING || this.held[node] > 0) continue;
      const isWritten = [...this.writing.values()].some(({ chain }) => chain.includes(node));
      if (!context.rules.mayLeave(isWritten)) continue;
      this.service[node] = GONE;
      this.gone++;
      context.persist({ node, service: GONE });
    }
  }

  /**
   * Allocates the pipeline for a new block. The first replica goes on the writer, if the writer is a data
   * node.
   */
  place(request: { id: number; attempt: number }, writer: NodeId, context: BlockContext): void {
    const key = request.id * context.nodes + writer;
    const known = this.writing.get(key);
    // Ignore a duplicate request. A second pipeline would replace the first, whose nodes could then be
    // decommissioned mid-write.
    if (known?.attempt === request.attempt) return;
    const chain: NodeId[] = [];
    if (writer < this.isUp.length && this.isInService(writer)) chain.push(writer);
    while (chain.length < this.copies) {
      const rack = chain.length === 2 && this.racks > 1 ? this.rackOf(chain[1]) : undefined;
      const node = this.nodeFor(chain, context.random, otherRack, rack);
      if (node === NO_NODE) break;
      chain.push(node);
    }
    if (chain.length === 0) return;
    this.writing.set(key, {
      attempt: request.attempt,
      chain,
      at: context.localTime(),
    });
    context.send(writer, { kind: "placed", id: request.id, attempt: request.attempt, chain });
  }

  /**
   * Commits a written block. Returns false if the write is unknown, in which case the client must restart it.
   */
  close(
    { id, attempt, stored }: { id: number; attempt: number; stored: readonly NodeId[] },
    writer: NodeId,
    context: BlockContext,
  ): boolean {
    const key = id * context.nodes + writer;
    if (this.writing.get(key)?.attempt !== attempt) return false;
    this.writing.delete(key);
    const first = this.usedSlots;
    this.ensureCapacity(first + this.copies);
    this.usedSlots += this.copies;
    const holders = Array.from({ length: this.copies }, (_, i) => stored[i] ?? NO_NODE);
    for (const [i, holder] of holders.entries()) {
      this.holders[first + i] = holder;
      this.held[holder]++;
      if (this.service[holder] === GONE) this.stranded++;
    }
    this.written++;
    this.inspect(first, []);
    context.persist({ first, holders });
    return true;
  }

  /**
   * Picks a replica for a reader. A first attempt prefers the local node, then the local rack. A retry picks
   * at random.
   */
  find(key: number, isFirst: boolean, reader: NodeId, context: BlockContext): NodeId {
    const blocks = this.usedSlots / this.copies;
    if (blocks === 0) return NO_NODE;
    const first = (key % blocks) * this.copies;
    const live = [...this.holders.subarray(first, first + this.copies)].filter((node) => this.canRead(node));
    if (live.length === 0) return NO_NODE;
    if (isFirst && reader < this.isUp.length) {
      if (live.includes(reader)) return reader;
      const near = live.filter((node) => this.rackOf(node) === this.rackOf(reader));
      if (near.length > 0) return near[context.random.integer(near.length)];
    }
    return live[context.random.integer(live.length)];
  }

  /**
   * Handles a data node's heartbeat. Marks the node alive, records its new replicas, and schedules more
   * re-replications with this node as the source.
   */
  handleHeartbeat(from: NodeId, beat: Extract<BlockMessage, { kind: "beat" }>, context: BlockContext): void {
    const { settings } = context;
    if (from >= this.isUp.length) return;
    this.lastHeartbeat[from] = context.localTime();
    if (this.isUp[from] === 0) {
      this.isUp[from] = 1;
      this.rescanBlocks();
    }
    for (const block of beat.copied) this.finish(block, from, context);
    if (beat.isCongested) this.keepWritesAlive(from, context);
    if (!this.canRead(from)) return;
    for (let left = Math.min(settings.nodeOrders, settings.nodeStreams - beat.sending); left > 0; left--) {
      if (settings.streams > 0 && this.copying.size >= settings.streams) return;
      if (!this.scheduleReplication(from, context)) return;
    }
  }

  /**
   * Keeps the writes that pass through a congested node from timing out, by reporting progress to their
   * clients. The congested node cannot report progress itself, because it has not yet seen the packets that
   * are queued at its link.
   */
  private keepWritesAlive(node: NodeId, context: BlockContext): void {
    for (const [key, { chain, attempt }] of this.writing) {
      if (!chain.includes(node)) continue;
      const id = Math.floor(key / context.nodes);
      const client = key % context.nodes;
      context.send(client, { kind: "progress", flow: { purpose: "write", id, attempt, client } });
    }
  }

  /** Resets the timeout of a re-replication or a write. */
  progress({ purpose, id, client }: Transfer, context: BlockContext): void {
    const known = purpose === "copy" ? this.copying.get(id) : this.writing.get(id * context.nodes + client);
    if (known !== undefined) known.at = context.localTime();
  }

  private finish(block: number, from: NodeId, context: BlockContext): void {
    const task = this.copying.get(block);
    if (task?.target !== from) return;
    this.copying.delete(block);
    const dead = this.holders[task.slot];
    // The original node has recovered, so the new replica is redundant.
    if (this.isInService(dead)) return;
    if (this.isUp[dead] === 0 && dead !== NO_NODE)
      context.observed("repairTime", context.localTime() - this.lastHeartbeat[dead]);
    this.holders[task.slot] = from;
    this.held[dead]--;
    this.held[from]++;
    this.missing--;
    this.restored++;
    context.persist({ first: task.slot, holders: [from] });
    if (this.service[dead] === LEAVING) this.finishDecommissions(context);
  }

  /**
   * Tells `source` to re-replicate the most under-replicated block that it stores. Returns false if there is
   * none.
   */
  private scheduleReplication(source: NodeId, context: BlockContext): boolean {
    const { copies, holders, needed } = this;
    for (let live = needed; live < this.underReplicated.length; live++) {
      const queue = this.underReplicated[live];
      for (let i = 0; i < queue.length; i++) {
        const slot = queue[i];
        const block = Math.floor(slot / copies);
        if (!this.holds(block, source) || this.copying.has(block)) continue;
        const target = this.nodeFor(this.othersOf(slot), context.random, context.rules.mayHold);
        if (target === NO_NODE) break;
        queue[i] = queue[queue.length - 1];
        queue.pop();
        this.copying.set(block, { slot, source, target, at: context.localTime() });
        const held = holders.subarray(block * copies, (block + 1) * copies);
        this.checkRackDiversity(target, held, slot % copies);
        const others = [...held].filter((node) => node !== source && this.canRead(node));
        for (const node of [source, ...others.slice(0, needed - 1)])
          context.send(node, { kind: "copy", block, target });
        return true;
      }
    }
    return false;
  }

  private holds(block: number, node: NodeId): boolean {
    for (let slot = block * this.copies; slot < (block + 1) * this.copies; slot++)
      if (this.holders[slot] === node) return true;
    return false;
  }

  /** Counts a violation if a new replica leaves a block in one rack when it could span two. */
  private checkRackDiversity(target: NodeId, holders: Int32Array, place: number): void {
    const rack = this.rackOf(target);
    const others = holders.filter((node, i) => i !== place && node !== NO_NODE);
    if (others.length === 0 || others.some((node) => this.rackOf(node) !== rack)) return;
    if (this.isUp.some((_isUp, node) => this.isInService(node) && this.rackOf(node) !== rack))
      this.singleRackRepairs++;
  }
}

/**
 * Whether a block spans more than one rack after adding a replica in `rack`. Always true for the first
 * replica.
 */
export const otherRack = (rack: number, others: readonly number[]): boolean =>
  others.length === 0 || others.some((other) => other !== rack);
