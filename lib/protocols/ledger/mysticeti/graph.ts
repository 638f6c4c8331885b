/**
 * Mysticeti's block DAG and the commit rule that each node applies to it (Babel et al. 2023).
 *
 * Each round has a number of leader slots. A block in the next round votes for a leader's block by
 * referencing it. A block in the round after that certifies the leader's block by referencing a quorum of
 * votes.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { addAll, addBit, type Bits, covers, hasBit, noBits } from "../bits.ts";
import { byzantineQuorum } from "../ledger.ts";

/** A reference to a block, equivalent to its digest. */
export interface Ref {
  readonly author: NodeId;
  readonly round: number;
  readonly id: number;
  /**
   * Whether this is an extra block of a Byzantine author. The author and the round identify any other block,
   * so sets of those can be stored as bits. No decision of the protocol depends on this field.
   */
  readonly isTwin: boolean;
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
  /** The authors of the parents that are not twins. Entry k is for the round k + 1 before this block's. */
  readonly parentsByAge: readonly Bits[];
  readonly twinParents: readonly Ref[];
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
   * For each block that the slot's leader proposed, the number of nodes that certify that block. The entry
   * with the key null counts the nodes that did not vote for the leader.
   */
  readonly tally: Map<Ref | null, number>;
  decision: Decision;
}

/**
 * The blocks of one round. The first block received from each author is at that author's index. Equivocating
 * blocks follow after the last author.
 */
interface Round {
  readonly blocks: (Block | undefined)[];
  /** The blocks' references, at the same indices. */
  readonly refs: (Ref | undefined)[];
  readonly isOrdered: boolean[];
  /** The authors of the blocks that are not twins. */
  readonly present: Bits;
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

const NO_BLOCKS: readonly Block[] = [];

/** The parents of a growing set of blocks, all in or below the round `top`. */
class Parents {
  /** Entry k holds the authors of the parents in round `top` - 1 - k, apart from twins. */
  private readonly byAge: Bits[] = [];
  private readonly twins: Ref[] = [];
  private readonly top: number;

  constructor(top: number) {
    this.top = top;
  }

  get oldestRound(): number {
    return this.top - this.byAge.length;
  }

  addParentsOf({ ref, parentsByAge, twinParents }: Block): void {
    const offset = this.top - ref.round;
    for (let age = 0; age < parentsByAge.length; age++) {
      if (offset + age < this.byAge.length) addAll(this.byAge[offset + age], parentsByAge[age]);
      else this.byAge.push(parentsByAge[age].slice());
    }
    for (const twin of twinParents) this.twins.push(twin);
  }

  has(ref: Ref): boolean {
    return ref.isTwin ? this.twins.includes(ref) : hasBit(this.byAge[this.top - 1 - ref.round], ref.author);
  }
}

/** Returns the block that has at least `quorum` of the votes, or null if there is none. */
function winnerOf(votes: readonly (Ref | null)[], quorum: number): Ref | null {
  const winner = votes.find(
    (vote, i) => votes.indexOf(vote) === i && votes.filter((other) => other === vote).length >= quorum,
  );
  return winner ?? null;
}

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

  constructor(group: Committee) {
    this.group = group;
    this.next = group.leaders;
  }

  leaderOf(round: number, slot: number): NodeId {
    return (round + slot) % this.group.nodes;
  }

  private round(round: number): Round | undefined {
    return round > this.floor ? this.rounds[round - this.floor - 1] : undefined;
  }

  /** Returns a block's index in its round, or -1 if the block is not in the DAG. */
  private indexOf(ref: Ref): number {
    const refs = this.round(ref.round)?.refs;
    if (refs === undefined || refs[ref.author] === undefined) return -1;
    return refs[ref.author] === ref ? ref.author : refs.indexOf(ref, this.group.nodes);
  }

  block(ref: Ref): Block | undefined {
    const index = this.indexOf(ref);
    return index < 0 ? undefined : this.round(ref.round)?.blocks[index];
  }

  /** Returns whether a block is missing. A garbage-collected block does not count as missing. */
  lacks(ref: Ref): boolean {
    const round = this.round(ref.round);
    if (round === undefined) return ref.round > this.floor;
    return ref.isTwin ? this.indexOf(ref) < 0 : !hasBit(round.present, ref.author);
  }

  /** Returns whether any parent of a block is missing. */
  lacksParentOf({ ref, parentsByAge, twinParents }: Block): boolean {
    for (let age = 0; age < parentsByAge.length && ref.round - 1 - age > this.floor; age++) {
      const round = this.round(ref.round - 1 - age);
      if (round === undefined || !covers(round.present, parentsByAge[age])) return true;
    }
    for (const twin of twinParents) if (this.lacks(twin)) return true;
    return false;
  }

  private isUnordered(ref: Ref): boolean {
    return this.round(ref.round)?.isOrdered[this.indexOf(ref)] === false;
  }

  hasBlockOf(round: number, author: NodeId): boolean {
    return this.round(round)?.refs[author] !== undefined;
  }

  /** Returns all blocks above a round, oldest first. */
  after(round: number): Block[] {
    return this.rounds
      .slice(Math.max(0, round - this.floor))
      .flatMap(({ blocks }) => blocks.flatMap((block) => block ?? []));
  }

  /** Returns an author's first block in the highest round in which it has one. */
  private latestOf(author: NodeId): Ref | undefined {
    for (let i = this.rounds.length - 1; i >= 0; i--) {
      const ref = this.rounds[i].refs[author];
      if (ref !== undefined) return ref;
    }
    return undefined;
  }

  /**
   * Returns the parents for a new block, at most one per author. For each author, the parent is its block in
   * the highest round that has a quorum. If the author has no block in that round, its latest earlier block
   * is used, unless that block is already ordered.
   */
  parents(): Ref[] {
    const parents: Ref[] = [];
    const refs = this.round(this.top)?.refs;
    for (let author = 0; author < this.group.nodes; author++) {
      const ref = refs?.[author] ?? this.latestOf(author);
      if (ref === undefined || ref.round > this.top) continue;
      if (ref.round === this.top || this.isUnordered(ref)) parents.push(ref);
    }
    return parents;
  }

  /** Creates a block. The parents must be in the DAG, with at most one per author. */
  blockOn(ref: Ref, parents: readonly Ref[], operations: readonly Operation[]): Block {
    const { nodes, leaders } = this.group;
    const parentsByAge: Bits[] = [];
    const twinParents: Ref[] = [];
    const before: (Block | undefined)[] = [];
    for (const parent of parents) {
      const age = ref.round - 1 - parent.round;
      while (parentsByAge.length <= age) parentsByAge.push(noBits(nodes));
      if (parent.isTwin) twinParents.push(parent);
      else addBit(parentsByAge[age], parent.author);
      if (age === 0) before.push(this.block(parent));
    }
    const votes: (Ref | null)[] = [];
    const certifies: (Ref | null)[] = [];
    for (let slot = 0; slot < leaders; slot++) {
      const leader = this.leaderOf(ref.round - 1, slot);
      votes.push(parents.find(({ author, round }) => author === leader && round === ref.round - 1) ?? null);
      const earlierVotes = before.map((block) => block?.votes[slot] ?? null);
      certifies.push(winnerOf(earlierVotes, byzantineQuorum(nodes)));
    }
    return { ref, parents, operations, votes, certifies, parentsByAge, twinParents };
  }

  private emptyRound(): Round {
    const { nodes, leaders } = this.group;
    const slots: Slot[] = [];
    while (slots.length < leaders) slots.push({ tally: new Map(), decision: undefined });
    return {
      blocks: new Array<undefined>(nodes).fill(undefined),
      refs: new Array<undefined>(nodes).fill(undefined),
      isOrdered: new Array<boolean>(nodes).fill(false),
      present: noBits(nodes),
      authors: 0,
      slots,
    };
  }

  /** Adds a new block whose parents are present. Returns true if this decides a slot. */
  add(block: Block): boolean {
    const { nodes, leaders } = this.group;
    const { ref, votes, certifies } = block;
    while (this.floor + this.rounds.length < ref.round) this.rounds.push(this.emptyRound());
    const round = this.round(ref.round) as Round;
    const isFirst = round.refs[ref.author] === undefined;
    const earlier = isFirst ? NO_BLOCKS : this.blocksOfVoter(round, ref);
    const index = isFirst ? ref.author : round.refs.length;
    round.blocks[index] = block;
    round.refs[index] = ref;
    round.isOrdered[index] = false;
    if (!ref.isTwin) addBit(round.present, ref.author);
    if (isFirst && ++round.authors >= byzantineQuorum(nodes)) this.top = Math.max(this.top, ref.round);
    let decides = false;
    for (let slot = 0; slot < leaders; slot++) {
      // Do not count a voter again if one of its other blocks in this round says the same.
      let isAgainst = votes[slot] === null;
      let isCertificate = certifies[slot] !== null;
      for (const other of earlier) {
        if (other.votes[slot] === null) isAgainst = false;
        if (other.certifies[slot] === certifies[slot]) isCertificate = false;
      }
      if (isAgainst && this.count(ref.round - 1, slot, null)) decides = true;
      if (isCertificate && this.count(ref.round - 2, slot, certifies[slot])) decides = true;
    }
    return decides;
  }

  /** Returns the blocks of a round that count as the same voter as `ref`. */
  private blocksOfVoter({ blocks }: Round, ref: Ref): Block[] {
    const { rules } = this.group;
    return blocks.flatMap((block) => (block && rules.voterOf(block.ref) === rules.voterOf(ref) ? block : []));
  }

  /**
   * Applies the direct decision rule. Counts one more node that certifies `leader` or, if `leader` is null,
   * that did not vote for the slot's leader. Returns true if this decides the slot.
   */
  private count(round: number, index: number, leader: Ref | null): boolean {
    const { nodes, rules } = this.group;
    const slot = this.round(round)?.slots[index];
    if (slot === undefined || slot.decision !== undefined) return false;
    const voters = (slot.tally.get(leader) ?? 0) + 1;
    slot.tally.set(leader, voters);
    if (!(leader === null ? rules.skips : rules.commits)(voters, nodes)) return false;
    slot.decision = leader;
    return true;
  }

  /**
   * Applies the indirect decision rule to a slot. The slot's anchor is the first leader that is at least
   * `anchorDistance` rounds later and is not skipped. The slot commits if the anchor's causal history
   * contains a certificate for the slot's block. Otherwise, the slot is skipped.
   */
  private decide(number: number): Decision {
    const { leaders, rules } = this.group;
    const round = Math.floor(number / leaders);
    const index = number % leaders;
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
    if (!this.isUnordered(leader)) return [];
    (this.round(leader.round) as Round).isOrdered[this.indexOf(leader)] = true;
    const taken = [this.block(leader) as Block];
    const parents = new Parents(leader.round);
    parents.addParentsOf(taken[0]);
    let hasTwins = false;
    for (let number = leader.round - 1; number >= parents.oldestRound && number > floor; number--) {
      const { blocks, isOrdered } = this.round(number) as Round;
      hasTwins ||= blocks.length > this.group.nodes;
      for (let index = blocks.length - 1; index >= 0; index--) {
        const block = blocks[index];
        if (isOrdered[index] || block === undefined || !parents.has(block.ref)) continue;
        isOrdered[index] = true;
        taken.push(block);
        parents.addParentsOf(block);
      }
    }
    // Without twins, the blocks were taken in exactly the reverse order.
    return hasTwins ? taken.sort(inOrder) : taken.reverse();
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
    copy.floor = this.floor;
    copy.top = this.top;
    copy.next = this.next;
    copy.rounds = this.rounds.map(({ blocks, refs, isOrdered, present, authors, slots }) => ({
      blocks: blocks.slice(),
      refs: refs.slice(),
      isOrdered: isOrdered.slice(),
      present: present.slice(),
      authors,
      slots: slots.map(({ tally, decision }) => ({ tally: new Map(tally), decision })),
    }));
    return copy;
  }
}
