/**
 * The graph of Narwhal's headers: rounds of certificates, each of which refers to a quorum of the round before.
 *
 * No two certificates have the same author and round, since nodes vote once for each: so one bit stands for a certificate, and a
 * header's references are a few words, however many nodes there are.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Certificate } from "../../parts/certificates.ts";

/** A set of nodes. */
export type Bits = Int32Array;

export const noBits = (nodes: number): Bits => new Int32Array((nodes + 31) >> 5);
export const hasBit = (bits: Bits, node: NodeId): boolean => ((bits[node >> 5] >>> (node & 31)) & 1) === 1;
export function addBit(bits: Bits, node: NodeId): void {
  bits[node >> 5] |= 1 << (node & 31);
}

export function countBits(bits: Bits): number {
  let count = 0;
  for (let i = 0; i < bits.length; i++) for (let word = bits[i]; word !== 0; word &= word - 1) count++;
  return count;
}

/** Whether all of `part` are in `whole`. */
export function covers(whole: Bits, part: Bits): boolean {
  for (let i = 0; i < part.length; i++) if ((part[i] & ~whole[i]) !== 0) return false;
  return true;
}

/** Transactions that travel together. The object stands for its digest, too: only nodes that stored the batch read `operations`. */
export interface Batch {
  readonly id: number;
  readonly by: NodeId;
  readonly operations: readonly Operation[];
  readonly bytes: number;
}

export interface Header {
  readonly author: NodeId;
  readonly round: number;
  /** Differs between any two headers. */
  readonly id: number;
  readonly batches: readonly Batch[];
  /** Authors of the certificates of the round before that it refers to, and how many. */
  readonly links: Bits;
  readonly parents: number;
}

/** What a node knows of a round. */
export interface Level {
  readonly certificates: (Certificate<Header> | undefined)[];
  /** Authors whose certificates are here, with all that those refer to. */
  readonly here: Bits;
  count: number;
  /** The first of them that were a quorum. */
  first: Bits | null;
  readonly ordered: Bits;
  /** By author: the header that this node has voted for. */
  readonly voted: (Header | undefined)[];
  /** Headers and certificates that refer to what is not here yet, and which certificates of this round were asked for. */
  headers: Header[];
  waiting: Certificate<Header>[];
  asked: Bits;
}

export const newLevel = (nodes: number): Level => ({
  certificates: new Array<undefined>(nodes).fill(undefined),
  here: noBits(nodes),
  count: 0,
  first: null,
  ordered: noBits(nodes),
  voted: new Array<undefined>(nodes).fill(undefined),
  headers: [],
  waiting: [],
  asked: noBits(nodes),
});

/** Rounds by their number. Of those up to `floor` nothing is needed any more. */
export class Dag {
  readonly nodes: number;
  floor = 0;
  private readonly levels = new Map<number, Level>();

  constructor(nodes: number) {
    this.nodes = nodes;
  }

  /** A round as it is; undefined where nothing is known of it. */
  get(round: number): Level | undefined {
    return this.levels.get(round);
  }

  /** A round to write to, above the floor. */
  at(round: number): Level {
    let level = this.levels.get(round);
    if (level === undefined) {
      level = newLevel(this.nodes);
      this.levels.set(round, level);
    }
    return level;
  }

  header(round: number, author: NodeId): Header | undefined {
    return this.levels.get(round)?.certificates[author]?.of;
  }

  /** Whether everything is here that a header refers to. */
  hasParents({ round, links }: Header): boolean {
    if (round - 1 <= this.floor) return true;
    const level = this.levels.get(round - 1);
    return level !== undefined && covers(level.here, links);
  }

  /** Takes in a certificate whose ancestors are here; `quorum` of them let the next round begin. */
  add(certificate: Certificate<Header>, quorum: number): Level {
    const { round, author } = certificate.of;
    const level = this.at(round);
    if (level.certificates[author] !== undefined) return level;
    level.certificates[author] = certificate;
    addBit(level.here, author);
    level.count++;
    if (level.count === quorum) level.first = level.here.slice();
    return level;
  }

  /** Certificates of the next round that refer to a header. */
  support({ round, author }: Header): number {
    let support = 0;
    for (const next of this.levels.get(round + 1)?.certificates ?? [])
      if (next !== undefined && hasBit(next.of.links, author)) support++;
    return support;
  }

  /** What a header refers to, itself included, round by round down to the one after `end`: `visit` is told of each, and may end the search there. */
  private descend(
    last: Header,
    end: number,
    visit: (level: Level, round: number, reached: Bits) => void,
  ): void {
    let reached = noBits(this.nodes);
    addBit(reached, last.author);
    for (let { round } = last; round > end; round--) {
      const level = this.levels.get(round);
      if (level === undefined) return;
      visit(level, round, reached);
      const below = noBits(this.nodes);
      let isEmpty = true;
      for (let author = 0; author < this.nodes; author++) {
        if (!hasBit(reached, author)) continue;
        const links = level.certificates[author]?.of.links;
        if (links === undefined) continue;
        isEmpty = false;
        for (let i = 0; i < below.length; i++) below[i] |= links[i];
      }
      if (isEmpty) return;
      reached = below;
    }
  }

  /** Whether a header refers to an earlier one, over others. */
  isLinked(last: Header, first: Header): boolean {
    let isLinked = false;
    this.descend(last, first.round - 1, (_, round, reached) => {
      if (round === first.round) isLinked = hasBit(reached, first.author);
    });
    return isLinked;
  }

  /** What a header refers to after round `end` and is not ordered yet, itself included: by round, then by author. They are now. */
  order(last: Header, end: number): Header[] {
    const rounds: Header[][] = [];
    this.descend(last, Math.max(end, this.floor), (level, _, reached) => {
      // What those refer to that are ordered is ordered, too, or too old.
      for (let i = 0; i < reached.length; i++) {
        reached[i] &= ~level.ordered[i];
        level.ordered[i] |= reached[i];
      }
      const found: Header[] = [];
      for (let author = 0; author < this.nodes; author++) {
        const header = hasBit(reached, author) ? level.certificates[author]?.of : undefined;
        if (header !== undefined) found.push(header);
      }
      rounds.push(found);
    });
    return rounds.reverse().flat();
  }

  /** Forgets the rounds up to `floor`. */
  cut(floor: number): void {
    if (floor <= this.floor) return;
    this.floor = floor;
    for (const round of this.levels.keys()) if (round <= floor) this.levels.delete(round);
  }

  /** The last round with a quorum of certificates; 0 where there is none. */
  get top(): number {
    let top = 0;
    for (const [round, { first }] of this.levels) if (first !== null && round > top) top = round;
    return top;
  }

  /** Rounds of which something is known, in order. */
  rounds(): number[] {
    return [...this.levels.keys()].sort((a, b) => a - b);
  }

  /** Certificates that wait for their ancestors. */
  waiting(): Certificate<Header>[] {
    return this.rounds().flatMap((round) => this.levels.get(round)?.waiting.splice(0) ?? []);
  }

  /** Headers, certified or not, that refer to what is not here; from now on that may be asked for again. */
  lacking(): Header[] {
    const lacking: Header[] = [];
    for (const { asked, waiting, headers } of this.levels.values()) {
      asked.fill(0);
      for (const { of } of waiting) lacking.push(of);
      lacking.push(...headers);
    }
    return lacking;
  }

  /** All certificates after a round, the oldest first. */
  after(round: number): Certificate<Header>[] {
    const rounds = this.rounds().filter((at) => at > round);
    return rounds.flatMap((at) => this.at(at).certificates.flatMap((one) => one ?? []));
  }

  /** The same certificates and votes, for a node that starts from its disk. */
  copy(): Dag {
    const copy = new Dag(this.nodes);
    copy.floor = this.floor;
    for (const [round, level] of this.levels)
      copy.levels.set(round, {
        ...newLevel(this.nodes),
        certificates: level.certificates.slice(),
        here: level.here.slice(),
        count: level.count,
        first: level.first?.slice() ?? null,
        ordered: level.ordered.slice(),
        voted: level.voted.slice(),
      });
    return copy;
  }

  /** Takes over the certificates of another node, which is ahead; votes stay this node's. */
  adopt(other: Dag): void {
    this.cut(other.floor);
    for (const [round, level] of this.levels) {
      const { voted, headers, waiting } = level;
      this.levels.set(round, { ...newLevel(this.nodes), voted, headers, waiting });
    }
    for (const [round, { certificates, here, count, first, ordered }] of other.levels) {
      const own = this.at(round);
      this.levels.set(round, {
        ...own,
        certificates: certificates.slice(),
        here: here.slice(),
        count,
        first: first?.slice() ?? null,
        ordered: ordered.slice(),
      });
    }
  }
}
