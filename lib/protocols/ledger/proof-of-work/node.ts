/** What a node of a proof-of-work chain does with blocks: it checks, chooses and relays them, and says which payments are final. */
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Attack } from "./attacks.ts";
import { type ChainSettings, minersOf } from "./settings.ts";
import { type Block, BlockTree, forkOf } from "./tree.ts";

export type ChainMessage =
  | { readonly kind: "connect" }
  | { readonly kind: "announce" | "request"; readonly block: Block }
  /** `isShort`: numbers instead of transactions, which the receiver has. */
  | { readonly kind: "block"; readonly block: Block; readonly isShort: boolean };

/** The decisions on which the chain rests. */
export const chainRules = {
  /** How much work speaks for the branch from `root`, its first block, to `tip`. */
  work: (tree: BlockTree, root: Block, tip: Block, rule: ChainSettings["rule"]): number =>
    rule === "longest" ? tip.height - root.height + 1 : tree.weight(root),
  /** Whether a node leaves its chain for one with as much work. */
  changesOnTie: (chance: number, draw: () => number): boolean => chance > 0 && draw() < chance,
  /** Whether a payment is final after a number of blocks, its own included. */
  isFinal: (blocks: number, confirmations: number): boolean => blocks >= confirmations,
};

export type ChainContext = Context<ChainSettings, ChainMessage, typeof chainRules>;

/** A payment: the next block after `height` has it. Without an operation only its time is measured. */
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
  /** Blocks that were requested, or that are being checked. */
  readonly requested = new Set<Block>();
  private readonly unchecked: { readonly block: Block; readonly from: NodeId }[] = [];
  /** Blocks whose parent is missing, by parent. */
  private readonly orphans = new Map<Block, Block[]>();
  private payments: Payment[] = [];
  /** Blocks that this node found, and how many of them are in its chain. */
  found = 0;
  inChain = 0;
  /** Blocks that became final here, and how many of them were dropped later. */
  final = 0;
  reversed = 0;
  reorganisations = 0;
  /** The fewest blocks after which a payment was final. */
  leastBlocks = Number.POSITIVE_INFINITY;
  /** Counts what happens to the blocks and payments. */
  changes = 0;

  constructor(self: NodeId, peers: NodeId[], settings: ChainSettings) {
    this.self = self;
    this.peers = peers;
    this.settings = settings;
  }

  /** The next block after `parent` is found here. */
  mine(parent: Block, { nodes }: ChainContext): Block {
    return { id: ++this.found * nodes + this.self, height: parent.height + 1, parent, miner: this.self };
  }

  /** An honest miner has found a block. */
  find(context: ChainContext): void {
    const block = this.mine(this.tree.best, context);
    // A payment made now is in the next block.
    context.began?.("confirmationTime", block.id);
    this.payments.push({ height: block.height, id: block.id, operation: null });
    this.take(block, context);
    this.publish(block, context);
  }

  /** Sends a block of this node to its connections. */
  publish(block: Block, context: ChainContext): void {
    const { nodes, settings, self } = context;
    for (let node = 0; node < nodes; node++)
      if (node !== self) context.began?.("propagationTime", block.id * nodes + node);
    const miners = minersOf(settings, nodes);
    const { betweenMiners } = settings;
    for (const peer of this.peers)
      if (betweenMiners === "unasked") context.send(peer, { kind: "block", block, isShort: false });
      else if (betweenMiners === "short-blocks" && peer < miners)
        context.send(peer, { kind: "block", block, isShort: true });
      else context.send(peer, { kind: "announce", block });
  }

  /** A block has come: blocks are checked one after the other. */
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
      context.ended?.("propagationTime", next.id * context.nodes + this.self);
      const { best } = this.tree;
      this.take(next, context);
      // By the rule of the heaviest subtree, blocks beside the chain count, too.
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

  /** Takes in a block whose parent is known, and changes to its chain if there is more work in it. */
  take(block: Block, context: ChainContext): void {
    const { tree } = this;
    const { rules, settings, random } = context;
    tree.add(block);
    this.changes++;
    if (block.parent === tree.best) {
      this.follow(block, tree.best, context);
      return;
    }
    const { common, roots } = forkOf(tree.best, block);
    const [own, other] = roots as [Block, Block];
    const lead =
      rules.work(tree, other, block, settings.rule) - rules.work(tree, own, tree.best, settings.rule);
    if (lead < 0 || (lead === 0 && !rules.changesOnTie(settings.tieSwitch, () => random.uniform()))) return;
    this.follow(settings.rule === "longest" ? block : tree.heaviestTip(other), common, context);
  }

  /** The chain now ends at `tip`; `common` is the last block that stays. */
  private follow(tip: Block, common: Block, context: ChainContext): void {
    const { best } = this.tree;
    const dropped = best.height - common.height;
    if (dropped > 0) {
      this.reorganisations++;
      context.observed?.("reorganisationDepth", dropped);
    }
    if (this.attack === null) this.recount(best, tip, common);
    const finalBefore = Math.max(0, best.height + 1 - context.settings.confirmations);
    const finalNow = Math.max(0, tip.height + 1 - context.settings.confirmations);
    this.reversed += Math.max(0, finalBefore - common.height);
    this.final += Math.max(0, finalNow - Math.min(common.height, finalBefore));
    this.tree.best = tip;
    this.settle(context);
  }

  /** Counts the blocks of this node that leave its chain, and those that come into it. */
  recount(from: Block, to: Block, common: Block): void {
    for (let one = from; one !== common; one = one.parent as Block)
      if (one.miner === this.self) this.inChain--;
    for (let one = to; one !== common; one = one.parent as Block) if (one.miner === this.self) this.inChain++;
  }

  /** Accepts a payment, which is final some blocks later. */
  pay(operation: Operation): void {
    this.payments.push({ height: this.tree.best.height, id: operation.id, operation });
  }

  private settle(context: ChainContext): void {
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
      if (payment.operation === null) context.ended?.("confirmationTime", payment.id);
      else context.reply(payment.operation, payment.operation.id);
    }
    this.payments = waiting;
  }
}
