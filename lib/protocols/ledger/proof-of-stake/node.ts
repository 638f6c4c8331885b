/** A proof-of-stake validator, with LMD-GHOST fork choice and Casper FFG finality. */
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { StakeSettings } from "./settings.ts";

export interface SlotBlock {
  readonly id: number;
  readonly slot: number;
  /** Null for the genesis block. */
  readonly parent: SlotBlock | null;
  readonly proposer: NodeId;
}

/**
 * A justified checkpoint: an epoch's boundary block, linked by a supermajority to the checkpoint `source`.
 */
export interface Checkpoint {
  readonly epoch: number;
  readonly block: SlotBlock;
  readonly source: Checkpoint | null;
}

export interface Vote {
  readonly validator: NodeId;
  readonly epoch: number;
  readonly source: Checkpoint;
  readonly target: SlotBlock;
  readonly head: SlotBlock;
}

export type StakeMessage =
  { readonly kind: "block"; readonly block: SlotBlock } | { readonly kind: "vote"; readonly vote: Vote };

/** The rules that finality depends on (Casper FFG). Mutants override them one at a time. */
export const stakeRules = {
  isEnough: (votes: number, validators: number): boolean => 3 * votes >= 2 * validators,
  /** A validator votes at most once per epoch. */
  mayVote: (epoch: number, last: number): boolean => epoch > last,
  /** Returns the block at which fork choice starts. */
  start: (justified: Checkpoint): SlotBlock => justified.block,
};

export type StakeContext = Context<StakeSettings, StakeMessage, typeof stakeRules>;

export const GENESIS: SlotBlock = { id: 0, slot: 0, parent: null, proposer: -1 };
const GENESIS_CHECKPOINT: Checkpoint = { epoch: 0, block: GENESIS, source: null };

export const isAncestor = (ancestor: SlotBlock, descendant: SlotBlock): boolean => {
  let one: SlotBlock | null = descendant;
  while (one !== null && one.slot > ancestor.slot) one = one.parent;
  return one === ancestor;
};

interface Tally {
  readonly epoch: number;
  readonly target: SlotBlock;
  readonly source: Checkpoint;
  readonly voters: Set<NodeId>;
}

export class StakeNode {
  slot = 0;
  justified = GENESIS_CHECKPOINT;
  final = GENESIS_CHECKPOINT;
  /** Incremented whenever a checkpoint is justified or finalized. */
  changes = 0;
  /** Known blocks from slots after the last finalized block. */
  private readonly known = new Set<SlotBlock>();
  private readonly latest = new Map<NodeId, Vote>();
  private tallies: Tally[] = [];
  private lastVoted = 0;
  private payments: { readonly slot: number; readonly operation: Operation }[] = [];

  beginSlot(context: StakeContext): void {
    const { self, nodes, settings } = context;
    const { slotTime, slotsPerEpoch } = settings;
    this.slot++;
    context.setTimer("slot", slotTime);
    if (this.slot % slotsPerEpoch === 0) this.endEpoch(context);
    if (self >= Math.round(nodes * (1 - settings.offline))) return;
    if (context.lots(this.slot).integer(nodes) === self) this.propose(context);
    if (this.slot % slotsPerEpoch === self % slotsPerEpoch) context.setTimer("vote", slotTime / 3);
  }

  private propose(context: StakeContext): void {
    const parent = this.head(context);
    if (parent.slot >= this.slot) return;
    const { self, nodes } = context;
    const block = { id: this.slot * nodes + self, slot: this.slot, parent, proposer: self };
    context.began("finalityTime", block.id);
    this.learn(block);
    context.broadcast({ kind: "block", block });
  }

  /** Attests to the head block and to its ancestor that is this epoch's checkpoint. */
  vote(context: StakeContext): void {
    const { slotsPerEpoch } = context.settings;
    const epoch = Math.floor(this.slot / slotsPerEpoch);
    if (epoch <= this.justified.epoch || !context.rules.mayVote(epoch, this.lastVoted)) return;
    this.lastVoted = epoch;
    const head = this.head(context);
    let target = head;
    while (target.slot > epoch * slotsPerEpoch) target = target.parent as SlotBlock;
    const vote = { validator: context.self, epoch, source: this.justified, target, head };
    this.handleVote(vote, context);
    context.broadcast({ kind: "vote", vote });
  }

  /** Adds a block and any unknown ancestors. */
  learn(block: SlotBlock): void {
    let one: SlotBlock | null = block;
    while (one !== null && one.slot > this.final.block.slot && !this.known.has(one)) {
      this.known.add(one);
      one = one.parent;
    }
  }

  /**
   * Returns the head of the chain according to LMD-GHOST. Starting at the justified block, it repeatedly
   * moves to the child with the most votes. Only each validator's latest vote counts.
   */
  private head({ rules }: StakeContext): SlotBlock {
    const children = new Map<SlotBlock | null, SlotBlock[]>();
    for (const block of this.known) {
      const siblings = children.get(block.parent);
      if (siblings === undefined) children.set(block.parent, [block]);
      else siblings.push(block);
    }
    let tip = rules.start(this.justified);
    let weights: Map<SlotBlock, number> | undefined;
    const weight = (block: SlotBlock): number => {
      // The votes are counted only if the chain has a fork.
      weights ??= this.weights();
      return weights.get(block) ?? 0;
    };
    for (let next = children.get(tip); next !== undefined; next = children.get(tip))
      tip = next.reduce((a, b) =>
        weight(b) > weight(a) || (weight(b) === weight(a) && b.id < a.id) ? b : a,
      );
    return tip;
  }

  /** Returns the number of latest votes for each known block or its descendants. */
  private weights(): Map<SlotBlock, number> {
    const weights = new Map<SlotBlock, number>();
    for (const { head } of this.latest.values())
      for (let one: SlotBlock | null = head; one !== null && this.known.has(one); one = one.parent)
        weights.set(one, (weights.get(one) ?? 0) + 1);
    return weights;
  }

  handleVote(vote: Vote, context: StakeContext): void {
    const { validator, epoch, source, target, head } = vote;
    this.learn(head);
    // A vote is assumed to carry the proof that its source checkpoint is justified.
    this.justify(source, context);
    if (epoch > (this.latest.get(validator)?.epoch ?? 0)) this.latest.set(validator, vote);
    const same = (tally: Tally): boolean =>
      tally.epoch === epoch && tally.target === target && tally.source.block === source.block;
    const tally = this.tallies.find(same);
    if (tally === undefined) this.tallies.push({ epoch, target, source, voters: new Set([validator]) });
    else tally.voters.add(validator);
  }

  private endEpoch(context: StakeContext): void {
    for (const { epoch, target, source, voters } of this.tallies)
      if (context.rules.isEnough(voters.size, context.nodes))
        this.justify({ epoch, block: target, source }, context);
    const epoch = Math.floor(this.slot / context.settings.slotsPerEpoch);
    // Keep the previous epoch's tallies, because late votes still count.
    this.tallies = this.tallies.filter((tally) => tally.epoch >= epoch - 1);
  }

  private justify(checkpoint: Checkpoint, context: StakeContext): void {
    if (checkpoint.epoch <= this.justified.epoch) return;
    context.claim("justified", checkpoint.epoch, checkpoint.block.id);
    this.justified = checkpoint;
    this.changes++;
    // A checkpoint is finalized when it is the source of a justified checkpoint in the very next epoch.
    let one = checkpoint;
    while (one.source !== null && one.source.epoch > this.final.epoch) {
      if (one.epoch === one.source.epoch + 1) {
        this.finalize(one.source, context);
        return;
      }
      one = one.source;
    }
  }

  private finalize(checkpoint: Checkpoint, context: StakeContext): void {
    const last = this.final.block;
    this.final = checkpoint;
    let one: SlotBlock | null = checkpoint.block;
    for (; one !== null && one.slot > last.slot; one = one.parent)
      if (one.proposer === context.self) context.ended("finalityTime", one.id);
    const { slot } = checkpoint.block;
    for (const block of this.known) if (block.slot <= slot) this.known.delete(block);
    for (const { operation } of this.payments.filter((payment) => payment.slot < slot))
      context.reply(operation, operation.id);
    this.payments = this.payments.filter((payment) => payment.slot >= slot);
  }

  /** Accepts a payment, which is assumed to be included in the next block. */
  pay(operation: Operation): void {
    this.payments.push({ slot: this.slot, operation });
  }
}
