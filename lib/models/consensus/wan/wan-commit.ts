/**
 * Commit latency across regions, computed from the round-trip time matrix alone.
 *
 * - Multi-Paxos takes a round trip from the client to the leader, plus one to the leader's nearest majority.
 * - EPaxos (Moraru, Andersen, and Kaminsky, SOSP 2013, §4.3 and §7) takes a round trip from the client's
 *   replica to the nearest F + ⌊(F + 1)/2⌋ − 1 others, where F = ⌊(n − 1)/2⌋. With three sites, that is the
 *   nearest peer.
 * - Mencius and three-site Generalized Paxos are bounded by the round trip to the farthest peer.
 */
import { DomainError, show } from "../../../core/errors.ts";
import { parseQuantity } from "../../../core/units.ts";
import { defineModel, type StructuredInput } from "../../../formula/model.ts";

type Matrix = readonly (readonly number[])[];

const matrix: StructuredInput<Matrix, readonly (readonly (number | string)[])[]> = {
  kind: "structured",
  type: "matrix",
  tex: "R_{ij}",
  meaning: "matrix of round-trip times between sites, with one replica per site; the diagonal is ignored",
  unit: "s",
  read(where, given) {
    if (!Array.isArray(given) || given.length === 0)
      throw new DomainError(`${where} must be a square matrix of times, got ${show(given)}`);
    return given.map((row: readonly (number | string)[], i) => {
      if (!Array.isArray(row) || row.length !== given.length)
        throw new DomainError(`${where}[${i}] must have ${given.length} times, got ${show(row)}`);
      return row.map((one, j) => {
        const time = parseQuantity(`${where}[${i}][${j}]`, one, "time");
        if (!(time >= 0) || !Number.isFinite(time))
          throw new DomainError(`${where}[${i}][${j}] must be >= 0 s, got ${show(one)}`);
        return time;
      });
    });
  },
};

/** Returns the round-trip time from a site to its k-th nearest peer, or 0 if k is 0. */
function nearest(times: Matrix, site: number, k: number): number {
  if (k < 1) return 0;
  return times[site].filter((_, other) => other !== site).sort((a, b) => a - b)[k - 1];
}

const site = (tex: string, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min: 0, meaning }) as const;

/**
 * Predicts the commit latency at a client's site for three designs: a leader-based protocol, EPaxos, and a
 * protocol that waits for all sites.
 *
 * @example
 * models.wanCommit({ roundTrips: [["0 ms", "85 ms", "156 ms"], ["85 ms", "0 ms", "90 ms"], ["156 ms", "90 ms", "0 ms"]], client: 2, leader: 1 }).leaderLatency; // => 0.175
 */
export const wanCommit = defineModel({
  id: "wanCommit",
  title: "Commit latency across regions",
  cites: ["Moraru, Andersen, Kaminsky 2013, §7"],
  assumes: [
    "there is one replica per site",
    "only propagation delays count; there is no queueing, disk, or jitter",
    "no conflicts",
  ],
  inputs: {
    roundTrips: matrix,
    client: site("i", "index of the client's site, starting at 0"),
    leader: site("l", "index of the leader's site, starting at 0"),
  },
  between: {
    sites: { tex: "n", dimension: "one", meaning: "number of sites" },
    faults: { tex: "F", dimension: "one", meaning: "number of site failures tolerated" },
    fastPeers: { tex: "k", dimension: "one", meaning: "number of other replicas in the EPaxos fast quorum" },
  },
  outputs: {
    leaderLatency: {
      tex: "T_l",
      dimension: "time",
      meaning: "commit latency through the leader (Multi-Paxos, Raft)",
    },
    leaderlessLatency: {
      tex: "T_e",
      dimension: "time",
      meaning: "commit latency of the EPaxos fast path from the client's site",
    },
    farthestLatency: {
      tex: "T_f",
      dimension: "time",
      meaning: "commit latency if the client's site must hear from all sites",
    },
  },
  functions: {
    size: {
      tex: "\\#",
      arguments: ["matrix"],
      result: "one",
      meaning: "number of sites",
      compute: (times: Matrix) => times.length,
    },
    between: {
      tex: "R",
      arguments: ["matrix", "one", "one"],
      result: "time",
      meaning: "round-trip time between two sites; 0 within a site",
      compute: (times: Matrix, a: number, b: number) => (a === b ? 0 : times[a][b]),
    },
    nearest: {
      tex: "R_{(k)}",
      arguments: ["matrix", "one", "one"],
      result: "time",
      meaning: "round-trip time to the k-th nearest other site",
      compute: nearest,
    },
  },
  equations: [
    "sites = size(roundTrips)",
    "faults = floor((sites - 1) / 2)",
    "fastPeers = max(0, faults + floor((faults + 1) / 2) - 1)",
    "leaderLatency = between(roundTrips, client, leader) + nearest(roundTrips, leader, floor(sites / 2))",
    "leaderlessLatency = nearest(roundTrips, client, max(fastPeers, floor(sites / 2)))",
    "farthestLatency = nearest(roundTrips, client, sites - 1)",
  ],
  requires: ["client < size(roundTrips)", "leader < size(roundTrips)"],
});
