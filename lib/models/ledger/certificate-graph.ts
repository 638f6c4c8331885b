/**
 * Builds the certificate DAG of Tusk or Bullshark from mean network delays alone, and finds when each leader
 * commits.
 */
import type { Delays } from "../flow/flow-inputs.ts";
import { quorumOf } from "./byzantine-costs.ts";

export type Rule = "tusk" | "bullshark";

/**
 * Number of full leader rotations to compute. All averages skip the first rotation as warm-up. The mean time
 * until a header is ordered also excludes the last two rotations, whose headers may not have been ordered
 * yet.
 */
const ROTATIONS = 7;

const kthSmallest = (times: readonly number[], rank: number): number =>
  [...times].sort((a, b) => a - b)[rank - 1];
const mean = (times: readonly number[]): number => times.reduce((sum, time) => sum + time, 0) / times.length;

/**
 * One round of the DAG. For each node, it records:
 *
 * - when the node proposes its header
 * - when the node receives each author's certificate
 * - which certificates of the previous round the node's header references
 */
interface Round {
  readonly proposedAt: readonly number[];
  readonly arrivals: readonly (readonly number[])[];
  readonly links: readonly (readonly boolean[])[];
}

const leaderOf = (round: number, nodes: number): number => (round / 2) % nodes;

/**
 * Computes the rounds of the DAG. A node proposes once it has a quorum of certificates and `pace` seconds
 * have passed since its last header. If `pace` is 0, Bullshark also waits for the leader's certificate.
 */
export function roundsOf(rule: Rule, delays: Delays, pace: number): Round[] {
  const nodes = delays.length;
  const quorum = quorumOf(nodes);
  const meanDelay = (from: number, to: number): number => (from === to ? 0 : delays[from][to].mean);
  const votes = delays.map((_, author) =>
    kthSmallest(
      delays.map((_, voter) => meanDelay(author, voter) + meanDelay(voter, author)),
      quorum,
    ),
  );
  const certified = (proposedAt: readonly number[], links: Round["links"]): Round => ({
    proposedAt,
    links,
    arrivals: delays.map((_, to) =>
      proposedAt.map((time, author) => time + votes[author] + meanDelay(author, to)),
    ),
  });
  const all = [certified(new Array<number>(nodes).fill(0), [])];
  while (all.length < 2 * ROTATIONS * nodes) {
    const { proposedAt, arrivals } = all[all.length - 1];
    const round = all.length - 1;
    const waits = rule === "bullshark" && pace === 0 && round % 2 === 0;
    const first = arrivals.map((times) => kthSmallest(times, quorum));
    const next = arrivals.map((times, node) =>
      Math.max(proposedAt[node] + pace, first[node], waits ? times[leaderOf(round, nodes)] : 0),
    );
    // A Tusk header references only the first certificates to arrive, just enough for a quorum. A Bullshark
    // header references all certificates that have arrived.
    const links = arrivals.map((times, node) => {
      const byArrival = times.map((_, author) => author).sort((a, b) => times[a] - times[b] || a - b);
      const count = rule === "tusk" ? quorum : times.filter((time) => time <= next[node]).length;
      const linked = new Set(byArrival.slice(0, count));
      return times.map((_, author) => linked.has(author));
    });
    all.push(certified(next, links));
  }
  return all;
}

/** Returns the mean duration of a round. */
export function roundTime(rule: Rule, delays: Delays, pace: number): number {
  const all = roundsOf(rule, delays, pace);
  const from = 2 * delays.length;
  return (mean(all[all.length - 1].proposedAt) - mean(all[from].proposedAt)) / (all.length - 1 - from);
}

/**
 * Returns the time at which the first node commits the header that `leader` proposed in `round`. Returns null
 * if that header never gets f + 1 references.
 */
function commitTime(rule: Rule, all: readonly Round[], round: number, leader: number): number | null {
  const { arrivals, links } = all[round + 1];
  const support = arrivals.length - quorumOf(arrivals.length) + 1;
  const voters = links.flatMap((refers, node) => (refers[leader] ? [node] : []));
  if (voters.length < support) return null;
  if (rule === "tusk") return Math.min(...all[round + 3].arrivals.flat());
  return Math.min(
    ...arrivals.map((times) =>
      kthSmallest(
        voters.map((node) => times[node]),
        support,
      ),
    ),
  );
}

/**
 * Returns the mean time from proposing a header until the first node adds the header to the total order. A
 * header is ordered when a node first commits a leader that references the header, directly or transitively.
 */
export function orderTime(rule: Rule, delays: Delays, pace: number): number {
  const nodes = delays.length;
  const all = roundsOf(rule, delays, pace);
  const ordered = all.map(() => new Set<number>());
  const waits: number[] = [];
  for (let round = 2; round + 3 < all.length; round += 2) {
    const end = commitTime(rule, all, round, leaderOf(round, nodes));
    if (end === null) continue;
    let reached = [leaderOf(round, nodes)];
    for (let at = round; at > 0 && reached.length > 0; at--) {
      const { proposedAt, links } = all[at];
      const found = reached.filter((author) => !ordered[at].has(author));
      for (const author of found) ordered[at].add(author);
      if (at > 2 * nodes && at < all.length - 4 * nodes)
        waits.push(...found.map((author) => end - proposedAt[author]));
      reached = proposedAt.flatMap((_, author) =>
        found.some((node) => links[node][author]) ? [author] : [],
      );
    }
  }
  return mean(waits);
}
