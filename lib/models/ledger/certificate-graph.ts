/** Rounds of a graph of certificates where nothing takes time but the ways between nodes: who refers to whom, and when leaders commit. */
import type { Delays } from "../flow/flow-inputs.ts";
import { quorumOf } from "./byzantine-costs.ts";

export type Rule = "tusk" | "bullshark";

/** Turns of each node as leader that are followed. Headers of the first do not count, nor those of the last two, which may still wait. */
const TURNS = 7;

const ranked = (times: readonly number[], rank: number): number => [...times].sort((a, b) => a - b)[rank - 1];
const mean = (times: readonly number[]): number => times.reduce((sum, time) => sum + time, 0) / times.length;

/** By node: when it proposes, when it has the certificate of each other, and to whose of the round before it refers. */
interface Round {
  readonly begun: readonly number[];
  readonly arrivals: readonly (readonly number[])[];
  readonly links: readonly (readonly boolean[])[];
}

const leaderOf = (round: number, nodes: number): number => (round / 2) % nodes;

/** Headers follow a quorum of certificates; where batches fill them at once (`pace` 0), bullshark waits for the leader's, too. */
export function roundsOf(rule: Rule, delays: Delays, pace: number): Round[] {
  const nodes = delays.length;
  const quorum = quorumOf(nodes);
  const way = (from: number, to: number): number => (from === to ? 0 : delays[from][to].mean);
  const votes = delays.map((_, author) =>
    ranked(
      delays.map((_, voter) => way(author, voter) + way(voter, author)),
      quorum,
    ),
  );
  const certified = (begun: readonly number[], links: Round["links"]): Round => ({
    begun,
    links,
    arrivals: delays.map((_, to) => begun.map((time, author) => time + votes[author] + way(author, to))),
  });
  const all = [certified(new Array<number>(nodes).fill(0), [])];
  while (all.length < 2 * TURNS * nodes) {
    const { begun, arrivals } = all[all.length - 1];
    const round = all.length - 1;
    const waits = rule === "bullshark" && pace === 0 && round % 2 === 0;
    const first = arrivals.map((times) => ranked(times, quorum));
    const next = arrivals.map((times, node) =>
      Math.max(begun[node] + pace, first[node], waits ? times[leaderOf(round, nodes)] : 0),
    );
    // Tusk refers to the first quorum and no more, Bullshark to all that have come.
    const links = arrivals.map((times, node) => {
      const inTurn = times.map((_, author) => author).sort((a, b) => times[a] - times[b] || a - b);
      const count = rule === "tusk" ? quorum : times.filter((time) => time <= next[node]).length;
      const linked = new Set(inTurn.slice(0, count));
      return times.map((_, author) => linked.has(author));
    });
    all.push(certified(next, links));
  }
  return all;
}

/** Mean time between two rounds. */
export function roundTime(rule: Rule, delays: Delays, pace: number): number {
  const all = roundsOf(rule, delays, pace);
  const from = 2 * delays.length;
  return (mean(all[all.length - 1].begun) - mean(all[from].begun)) / (all.length - 1 - from);
}

/** When the first node sees that a leader has support; null if it never has. */
function committed(rule: Rule, all: readonly Round[], round: number, leader: number): number | null {
  const { arrivals, links } = all[round + 1];
  const support = arrivals.length - quorumOf(arrivals.length) + 1;
  const voters = links.flatMap((refers, node) => (refers[leader] ? [node] : []));
  if (voters.length < support) return null;
  if (rule === "tusk") return Math.min(...all[round + 3].arrivals.flat());
  return Math.min(
    ...arrivals.map((times) =>
      ranked(
        voters.map((node) => times[node]),
        support,
      ),
    ),
  );
}

/** Mean time from a header until the first node has ordered it, with the first leader that refers to it, over others or not. */
export function orderTime(rule: Rule, delays: Delays, pace: number): number {
  const nodes = delays.length;
  const all = roundsOf(rule, delays, pace);
  const ordered = all.map(() => new Set<number>());
  const waits: number[] = [];
  for (let round = 2; round + 3 < all.length; round += 2) {
    const end = committed(rule, all, round, leaderOf(round, nodes));
    if (end === null) continue;
    let reached = [leaderOf(round, nodes)];
    for (let at = round; at > 0 && reached.length > 0; at--) {
      const { begun, links } = all[at];
      const found = reached.filter((author) => !ordered[at].has(author));
      for (const author of found) ordered[at].add(author);
      if (at > 2 * nodes && at < all.length - 4 * nodes)
        waits.push(...found.map((author) => end - begun[author]));
      reached = begun.flatMap((_, author) => (found.some((node) => links[node][author]) ? [author] : []));
    }
  }
  return mean(waits);
}
