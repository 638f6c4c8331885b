/**
 * Mysticeti's graph of blocks, and the order that each node reads from it (Babel et al. 2023).
 *
 * Each round has some slots, each for the block of one leader. A block of the next round votes for the leader's block by referring to
 * it. A block of the round after that certifies it by referring to a quorum of votes.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { byzantineQuorum } from "../ledger.ts";

/** The name of a block, as its digest is. */
export interface Ref {
  readonly author: NodeId;
  readonly round: number;
  readonly id: number;
}

export interface Block {
  readonly ref: Ref;
  readonly parents: readonly Ref[];
  readonly operations: readonly Operation[];
  /** By slot, the leader's block that it votes for and the one that it certifies. Both follow from `parents` and are not sent. */
  readonly votes: readonly (Ref | null)[];
  readonly certifies: readonly (Ref | null)[];
}

export interface MysticetiRules {
  /** Whether the blocks of this many nodes that certify a leader commit it. */
  commits(certifiers: number, nodes: number): boolean;
  /** Whether the blocks of this many nodes that do not vote for a leader skip it. */
  skips(against: number, nodes: number): boolean;
  /** Rounds from an open slot to the first leader that may decide it. */
  readonly anchorDistance: number;
  /** Whom a block counts for: a node with two blocks in a round counts once. */
  voterOf(ref: Ref): unknown;
}

export const mysticetiRules: MysticetiRules = {
  commits: (certifiers, nodes) => certifiers >= byzantineQuorum(nodes),
  skips: (against, nodes) => against >= byzantineQuorum(nodes),
  anchorDistance: 3,
  voterOf: ({ author }) => author,
};

/** What all nodes agree on before they start. */
export interface Group {
  readonly nodes: number;
  readonly leaders: number;
  readonly depth: number;
  readonly rules: MysticetiRules;
}

/** The block that a slot commits; null if it is skipped, undefined while it is open. */
type Decision = Ref | null | undefined;

interface Slot {
  /** Nodes that certify each block of the leader, and under null those that vote for none. */
  readonly tally: Map<Ref | null, Set<unknown>>;
  decision: Decision;
}

interface Entry {
  readonly block: Block;
  isOrdered: boolean;
}

interface Round {
  /** By author, the first block that came; further ones of lying nodes are in `others`. */
  readonly first: (Entry | undefined)[];
  readonly others: Entry[];
  authors: number;
  readonly slots: readonly Slot[];
}

/** A decided slot by its number, with the blocks that it orders: none if it is skipped. */
export interface Commit {
  readonly slot: number;
  readonly leader: Ref | null;
  readonly blocks: readonly Block[];
}

const inOrder = ({ ref: a }: Block, { ref: b }: Block): number =>
  a.round - b.round || a.author - b.author || a.id - b.id;

export class Graph {
  readonly group: Group;
  /** Rounds up to this one are forgotten. */
  floor = 0;
  /** The last round with blocks of a quorum. */
  top = 0;
  /** The first slot that is not executed; slot k of round r has the number r · leaders + k. */
  next: number;
  /** The rounds after `floor`. */
  private rounds: Round[] = [];
  /** By author, its block of the highest round. */
  private latest: (Ref | undefined)[];

  constructor(group: Group) {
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

  /** Whether a block is neither here nor forgotten. */
  lacks(ref: Ref): boolean {
    return ref.round > this.floor && this.entry(ref) === undefined;
  }

  hasBlockOf(round: number, author: NodeId): boolean {
    return this.round(round)?.first[author] !== undefined;
  }

  /** All blocks after a round, the oldest first. */
  after(round: number): Block[] {
    return this.rounds
      .slice(Math.max(0, round - this.floor))
      .flatMap(({ first, others }) => [...first, ...others].flatMap((entry) => entry?.block ?? []));
  }

  /** What a new block refers to: each node's block of the top round, or else its last one that is not ordered yet. */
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

  /** Makes a block from parents that are here, at most one of each author. */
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

  /** Adds a new block whose parents are here; true if that decides a slot. */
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

  /** The direct rule: counts a block for a leader's block, or against all of them; true if that decides the slot. */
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

  /** The indirect rule: the next leader that is not skipped commits an open slot if it refers to a certificate, and else skips it. */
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

  /** Orders what a leader refers to and what is not ordered yet, and forgets rounds that are `depth` before it. */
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

  /** Takes the slots that are decided, up to the first open one. */
  commit(): Commit[] {
    const commits: Commit[] = [];
    for (let leader = this.decide(this.next); leader !== undefined; leader = this.decide(++this.next))
      commits.push({ slot: this.next, leader, blocks: leader === null ? [] : this.order(leader) });
    return commits;
  }

  /** The same graph, which changes separately. */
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
