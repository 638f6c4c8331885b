/** A proof-of-work node: block validation, fork choice, relay, and payment confirmation. */
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Attack } from "./attacks.ts";
import { type ChainSettings, minersOf } from "./settings.ts";
import { type Block, BlockTree, forkOf } from "./tree.ts";

export type ChainMessage =
  | { readonly kind: "connect" }
  | { readonly kind: "announce" | "request"; readonly block: Block }
  /**
   * `isShort` marks a compact block, which has only short IDs of transactions that the receiver already has.
   */
  | { readonly kind: "block"; readonly block: Block; readonly isShort: boolean };

/** The fork choice and confirmation rules. Mutants override them one at a time. */
export const chainRules = {
  /**
   * Returns the work in the branch from `root` to `tip`: its length or, for GHOST, the size of the subtree.
   */
  work: (tree: BlockTree, root: Block, tip: Block, rule: ChainSettings["rule"]): number =>
    rule === "longest" ? tip.height - root.height + 1 : tree.weight(root),
  /** Returns whether a node switches to a chain with equal work. */
  changesOnTie: (probability: number, draw: () => number): boolean => probability > 0 && draw() < probability,
  /** Returns whether a payment is final after `blocks` blocks, including the one that contains it. */
  isFinal: (blocks: number, confirmations: number): boolean => blocks >= confirmations,
};

export type ChainContext = Context<ChainSettings, ChainMessage, typeof chainRules>;

/**
 * A payment, which is included in the block after `height`. If `operation` is null, no client made the
 * payment, and it exists only to measure the confirmation time.
 */
interface Payment {
  readonly height: number;
  readonly id: number;
  readonly operation: Operation | null;
}

export class ChainNode {
  readonly tree = new BlockTree();
  readonly self: NodeId;
  readonly peers: NodeId[];
  readonly settings: ChainSettings;
  /** Null for honest nodes. */
  attack: Attack | null = null;
  /** Blocks that have been requested or are being validated. */
  readonly requested = new Set<Block>();
  private readonly unchecked: { readonly block: Block; readonly from: NodeId }[] = [];
  /** Orphan blocks, keyed by their missing parent. */
  private readonly orphans = new Map<Block, Block[]>();
  private payments: Payment[] = [];
  /** Number of blocks that this node has mined. `inChain` counts those that are in its best chain. */
  found = 0;
  inChain = 0;
  /** Number of blocks that became final on this node. `reversed` counts those later lost in a reorg. */
  final = 0;
  reversed = 0;
  reorganisations = 0;
  /** The fewest confirmations with which any payment was treated as final. */
  leastBlocks = Number.POSITIVE_INFINITY;
  /** Incremented for each block added, so that invariants are rechecked. */
  changes = 0;

  constructor(self: NodeId, peers: NodeId[], settings: ChainSettings) {
    this.self = self;
    this.peers = peers;
    this.settings = settings;
  }

  /** Creates a block on top of `parent`. */
  mine(parent: Block, { nodes }: ChainContext): Block {
    return { id: ++this.found * nodes + this.self, height: parent.height + 1, parent, miner: this.self };
  }

  /** Mines a block on the best chain and publishes it, as an honest miner. */
  find(context: ChainContext): void {
    const block = this.mine(this.tree.best, context);
    // Start measuring the confirmation time of a hypothetical payment that is made now and included in the
    // next block.
    context.began("confirmationTime", block.id);
    this.payments.push({ height: block.height, id: block.id, operation: null });
    this.take(block, context);
    this.publish(block, context);
  }

  /** Sends or announces a block mined by this node to its peers. */
  publish(block: Block, context: ChainContext): void {
    const { nodes, settings, self } = context;
    for (let node = 0; node < nodes; node++)
      if (node !== self) context.began("propagationTime", block.id * nodes + node);
    const miners = minersOf(settings, nodes);
    const { betweenMiners } = settings;
    for (const peer of this.peers)
      if (betweenMiners === "unasked") context.send(peer, { kind: "block", block, isShort: false });
      else if (betweenMiners === "short-blocks" && peer < miners)
        context.send(peer, { kind: "block", block, isShort: true });
      else context.send(peer, { kind: "announce", block });
  }

  /** Queues a received block for validation. Blocks are validated one at a time. */
  check(block: Block, from: NodeId, context: ChainContext): void {
    if (this.tree.has(block) || this.unchecked.some((other) => other.block === block)) return;
    this.requested.add(block);
    if (context.settings.checkTime === 0) this.receive(block, from, context);
    else if (this.unchecked.push({ block, from }) === 1)
      context.setTimer("checked", context.settings.checkTime);
  }

  endCheck(context: ChainContext): void {
    const [{ block, from }] = this.unchecked.splice(0, 1);
    this.receive(block, from, context);
    if (this.unchecked.length > 0) context.setTimer("checked", context.settings.checkTime);
  }

  private receive(block: Block, from: NodeId, context: ChainContext): void {
    this.requested.delete(block);
    if (this.tree.has(block)) return;
    const parent = block.parent as Block;
    if (!this.tree.has(parent)) {
      const siblings = this.orphans.get(parent) ?? [];
      if (!siblings.includes(block)) this.orphans.set(parent, [...siblings, block]);
      context.send(from, { kind: "request", block: parent });
      return;
    }
    const { height } = this.tree.best;
    const queue = [block];
    for (const next of queue) {
      context.ended("propagationTime", next.id * context.nodes + this.self);
      const { best } = this.tree;
      this.take(next, context);
      // Under GHOST, blocks outside the best chain also affect fork choice, so relay them too.
      if (this.tree.best !== best || context.settings.rule === "heaviest") this.relay(next, from, context);
      queue.push(...(this.orphans.get(next) ?? []));
      this.orphans.delete(next);
    }
    if (this.tree.best.height > height) this.attack?.react(this, context);
  }

  private relay(block: Block, from: NodeId, context: ChainContext): void {
    const message: ChainMessage = { kind: "announce", block };
    for (const peer of this.peers) if (peer !== from) context.send(peer, message);
  }

  /** Adds a block whose parent is known, and switches to its branch if fork choice prefers it. */
  take(block: Block, context: ChainContext): void {
    const { tree } = this;
    const { rules, settings, random } = context;
    tree.add(block);
    this.changes++;
    if (block.parent === tree.best) {
      this.switchTip(block, tree.best, context);
      return;
    }
    const { common, roots } = forkOf(tree.best, block);
    const [own, other] = roots as [Block, Block];
    const lead =
      rules.work(tree, other, block, settings.rule) - rules.work(tree, own, tree.best, settings.rule);
    if (lead < 0 || (lead === 0 && !rules.changesOnTie(settings.tieSwitch, () => random.uniform()))) return;
    this.switchTip(settings.rule === "longest" ? block : tree.heaviestTip(other), common, context);
  }

  /** Switches the best chain to `tip`. `common` is the last block that both chains share. */
  private switchTip(tip: Block, common: Block, context: ChainContext): void {
    const { best } = this.tree;
    const dropped = best.height - common.height;
    if (dropped > 0) {
      this.reorganisations++;
      context.observed("reorganisationDepth", dropped);
    }
    if (this.attack === null) this.recount(best, tip, common);
    const finalBefore = Math.max(0, best.height + 1 - context.settings.confirmations);
    const finalNow = Math.max(0, tip.height + 1 - context.settings.confirmations);
    this.reversed += Math.max(0, finalBefore - common.height);
    this.final += Math.max(0, finalNow - Math.min(common.height, finalBefore));
    this.tree.best = tip;
    this.confirmPayments(context);
  }

  /**
   * Updates `inChain`, the number of this node's own blocks in its best chain, when the tip changes from
   * `from` to `to`.
   */
  recount(from: Block, to: Block, common: Block): void {
    for (let one = from; one !== common; one = one.parent as Block)
      if (one.miner === this.self) this.inChain--;
    for (let one = to; one !== common; one = one.parent as Block) if (one.miner === this.self) this.inChain++;
  }

  /** Accepts a payment. The client gets a reply once the payment has enough confirmations. */
  pay(operation: Operation): void {
    this.payments.push({ height: this.tree.best.height, id: operation.id, operation });
  }

  private confirmPayments(context: ChainContext): void {
    const { height } = this.tree.best;
    const { rules, settings } = context;
    const waiting: Payment[] = [];
    for (const payment of this.payments) {
      const blocks = height - payment.height;
      if (!rules.isFinal(blocks, settings.confirmations)) {
        waiting.push(payment);
        continue;
      }
      this.leastBlocks = Math.min(this.leastBlocks, blocks);
      if (payment.operation === null) context.ended("confirmationTime", payment.id);
      else context.reply(payment.operation, payment.operation.id);
    }
    this.payments = waiting;
  }
}
