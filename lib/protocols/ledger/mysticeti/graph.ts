/**
 * Mysticeti's block DAG and the commit rule that each node applies to it (Babel et al. 2023).
 *
 * Each round has a number of leader slots. A block in the next round votes for a leader's block by
 * referencing it. A block in the round after that certifies the leader's block by referencing a quorum of
 * votes.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { byzantineQuorum } from "../ledger.ts";

/** A reference to a block, equivalent to its digest. */
export interface Ref {
  readonly author: NodeId;
  readonly round: number;
  readonly id: number;
}

export interface Block {
  readonly ref: Ref;
  readonly parents: readonly Ref[];
  readonly operations: readonly Operation[];
  /**
   * For each leader slot, the leader's block that this block votes for. Likewise, `certifies` lists the
   * leader's block that this block certifies. Both are derived from `parents`, so they add nothing to the
   * message size.
   */
  readonly votes: readonly (Ref | null)[];
  readonly certifies: readonly (Ref | null)[];
}

export interface MysticetiRules {
  /** Returns whether certificates from this many nodes commit a leader. */
  commits(certifiers: number, nodes: number): boolean;
  /** Returns whether a leader is skipped when `against` nodes have sent blocks that do not vote for it. */
  skips(against: number, nodes: number): boolean;
  /**
   * Minimum number of rounds between an undecided slot and its anchor. The anchor is the later leader whose
   * causal history decides the slot indirectly.
   */
  readonly anchorDistance: number;
  /**
   * Returns the identity under which a block's vote is counted. A node with two blocks in a round must count
   * only once.
   */
  voterOf(ref: Ref): unknown;
}

export const mysticetiRules: MysticetiRules = {
  commits: (certifiers, nodes) => certifiers >= byzantineQuorum(nodes),
  skips: (against, nodes) => against >= byzantineQuorum(nodes),
  anchorDistance: 3,
  voterOf: ({ author }) => author,
};

/** Configuration shared by all nodes. */
export interface Committee {
  readonly nodes: number;
  readonly leaders: number;
  readonly depth: number;
  readonly rules: MysticetiRules;
}

/** A slot's committed block, null if the slot is skipped, or undefined if it is undecided. */
type Decision = Ref | null | undefined;

interface Slot {
  /**
   * For each block that the slot's leader proposed, the nodes that certify that block. The entry with the key
   * null holds the nodes that did not vote for the leader.
   */
  readonly tally: Map<Ref | null, Set<unknown>>;
  decision: Decision;
}

interface Entry {
  readonly block: Block;
  isOrdered: boolean;
}

interface Round {
  /** The first block received from each author. Equivocating blocks go in `others`. */
  readonly first: (Entry | undefined)[];
  readonly others: Entry[];
  authors: number;
  readonly slots: readonly Slot[];
}

/** A decided slot and the blocks that it orders. A skipped slot orders none. */
export interface Commit {
  readonly slot: number;
  readonly leader: Ref | null;
  readonly blocks: readonly Block[];
}

const inOrder = ({ ref: a }: Block, { ref: b }: Block): number =>
  a.round - b.round || a.author - b.author || a.id - b.id;

export class Graph {
  readonly group: Committee;
  /** Rounds up to and including this one have been garbage-collected. */
  floor = 0;
  /** Highest round with blocks from a quorum. */
  top = 0;
  /** First slot not yet executed. Slot k of round r has the number r · leaders + k. */
  next: number;
  /** The rounds above `floor`, in order. */
  private rounds: Round[] = [];
  /** Each author's highest-round block. */
  private latest: (Ref | undefined)[];

  constructor(group: Committee) {
    this.group = group;
    this.next = group.leaders;
    this.latest = new Array<undefined>(group.nodes).fill(undefined);
  }

  leaderOf(round: number, slot: number): NodeId {
    return (round + slot) % this.group.nodes;
  }

  private round(round: number): Round | undefined {
    return round > this.floor ? this.rounds[round - this.floor - 1] : undefined;
  }

  private entry(ref: Ref): Entry | undefined {
    const round = this.round(ref.round);
    const first = round?.first[ref.author];
    if (first === undefined || first.block.ref === ref) return first;
    return round?.others.find(({ block }) => block.ref === ref);
  }

  block(ref: Ref): Block | undefined {
    return this.entry(ref)?.block;
  }

  /** Returns whether a block is missing. A garbage-collected block does not count as missing. */
  lacks(ref: Ref): boolean {
    return ref.round > this.floor && this.entry(ref) === undefined;
  }

  hasBlockOf(round: number, author: NodeId): boolean {
    return this.round(round)?.first[author] !== undefined;
  }

  /** Returns all blocks above a round, oldest first. */
  after(round: number): Block[] {
    return this.rounds
      .slice(Math.max(0, round - this.floor))
      .flatMap(({ first, others }) => [...first, ...others].flatMap((entry) => entry?.block ?? []));
  }

  /**
   * Returns the parents for a new block, at most one per author. For each author, the parent is its block in
   * the highest round that has a quorum. If the author has no block in that round, its latest earlier block
   * is used, unless that block is already ordered.
   */
  parents(): Ref[] {
    const parents: Ref[] = [];
    for (const [author, last] of this.latest.entries()) {
      const ref = this.round(this.top)?.first[author]?.block.ref;
      if (ref !== undefined) parents.push(ref);
      else if (last !== undefined && last.round < this.top && this.entry(last)?.isOrdered === false)
        parents.push(last);
    }
    return parents;
  }

  /** Creates a block. The parents must be in the DAG, with at most one per author. */
  blockOn(ref: Ref, parents: readonly Ref[], operations: readonly Operation[]): Block {
    const before = parents.filter(({ round }) => round === ref.round - 1);
    const votes: (Ref | null)[] = [];
    const certifies: (Ref | null)[] = [];
    for (let slot = 0; slot < this.group.leaders; slot++) {
      votes.push(before.find(({ author }) => author === this.leaderOf(ref.round - 1, slot)) ?? null);
      const counts = new Map<Ref | null, number>();
      let certified: Ref | null = null;
      for (const parent of before) {
        const vote = this.block(parent)?.votes[slot] ?? null;
        const count = (counts.get(vote) ?? 0) + 1;
        counts.set(vote, count);
        if (count >= byzantineQuorum(this.group.nodes)) certified = vote;
      }
      certifies.push(certified);
    }
    return { ref, parents, operations, votes, certifies };
  }

  /** Adds a new block whose parents are present. Returns true if this decides a slot. */
  add(block: Block): boolean {
    const { nodes, leaders } = this.group;
    const { ref, votes, certifies } = block;
    while (this.floor + this.rounds.length < ref.round)
      this.rounds.push({
        first: new Array<undefined>(nodes).fill(undefined),
        others: [],
        authors: 0,
        slots: Array.from({ length: leaders }, () => ({ tally: new Map(), decision: undefined })),
      });
    const round = this.round(ref.round) as Round;
    if (round.first[ref.author] !== undefined) round.others.push({ block, isOrdered: false });
    else {
      round.first[ref.author] = { block, isOrdered: false };
      if (++round.authors >= byzantineQuorum(nodes)) this.top = Math.max(this.top, ref.round);
    }
    if (ref.round > (this.latest[ref.author]?.round ?? 0)) this.latest[ref.author] = ref;
    let decides = false;
    for (let slot = 0; slot < leaders; slot++) {
      if (votes[slot] === null && this.count(ref.round - 1, slot, null, ref)) decides = true;
      if (certifies[slot] !== null && this.count(ref.round - 2, slot, certifies[slot], ref)) decides = true;
    }
    return decides;
  }

  /**
   * Applies the direct decision rule. Counts block `by` as a certificate for `leader` or, if `leader` is
   * null, as a block that did not vote for the slot's leader. Returns true if this decides the slot.
   */
  private count(round: number, index: number, leader: Ref | null, by: Ref): boolean {
    const { nodes, rules } = this.group;
    const slot = this.round(round)?.slots[index];
    if (slot === undefined || slot.decision !== undefined) return false;
    const voters = slot.tally.get(leader) ?? new Set();
    slot.tally.set(leader, voters.add(rules.voterOf(by)));
    if (!(leader === null ? rules.skips : rules.commits)(voters.size, nodes)) return false;
    slot.decision = leader;
    slot.tally.clear();
    return true;
  }

  /**
   * Applies the indirect decision rule to a slot. The slot's anchor is the first leader that is at least
   * `anchorDistance` rounds later and is not skipped. The slot commits if the anchor's causal history
   * contains a certificate for the slot's block. Otherwise, the slot is skipped.
   */
  private decide(number: number): Decision {
    const { leaders, rules } = this.group;
    const [round, index] = [Math.floor(number / leaders), number % leaders];
    const slot = this.round(round)?.slots[index];
    if (slot === undefined || slot.decision !== undefined) return slot?.decision;
    let anchor: Decision = null;
    for (let later = (round + rules.anchorDistance) * leaders; anchor === null; later++)
      anchor = this.decide(later);
    if (anchor === undefined) return undefined;
    const seen = new Set([anchor]);
    slot.decision = null;
    for (const ref of seen) {
      const { parents, certifies } = this.block(ref) as Block;
      if (ref.round === round + 2) slot.decision ??= certifies[index];
      for (const parent of parents) if (parent.round >= round + 2) seen.add(parent);
    }
    return slot.decision;
  }

  /**
   * Orders all blocks in the causal history of the leader's block that have not been ordered yet. First
   * discards the rounds that are `depth` or more below the leader's round.
   */
  private order(leader: Ref): Block[] {
    const floor = Math.max(this.floor, leader.round - this.group.depth);
    this.rounds.splice(0, floor - this.floor);
    this.floor = floor;
    const blocks: Block[] = [];
    const take = (ref: Ref): void => {
      const entry = this.entry(ref);
      if (entry === undefined || entry.isOrdered) return;
      entry.isOrdered = true;
      blocks.push(entry.block);
    };
    take(leader);
    for (let i = 0; i < blocks.length; i++) for (const parent of blocks[i].parents) take(parent);
    return blocks.sort(inOrder);
  }

  /** Returns the newly decided slots in order, stopping at the first undecided one. */
  commit(): Commit[] {
    const commits: Commit[] = [];
    for (let leader = this.decide(this.next); leader !== undefined; leader = this.decide(++this.next))
      commits.push({ slot: this.next, leader, blocks: leader === null ? [] : this.order(leader) });
    return commits;
  }

  /** Returns an independent copy. */
  copy(): Graph {
    const copy = new Graph(this.group);
    [copy.floor, copy.top, copy.next, copy.latest] = [this.floor, this.top, this.next, this.latest.slice()];
    copy.rounds = this.rounds.map(({ first, others, authors, slots }) => ({
      first: first.map((entry) => entry && { ...entry }),
      others: others.map((entry) => ({ ...entry })),
      authors,
      slots: slots.map(({ tally, decision }) => ({
        tally: new Map([...tally].map(([leader, voters]) => [leader, new Set(voters)])),
        decision,
      })),
    }));
    return copy;
  }
}
