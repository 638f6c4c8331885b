/**
 * One replication round, from when the leader has received a request until the quorum is complete.
 *
 * The leader sends appends in node order. The k-th append is therefore delayed by k CPU sends or k
 * transmissions, whichever is slower (two queues in series with constant service times). Each follower's vote
 * then takes an outbound delay, a disk write, and a return delay. These are independent but not identically
 * distributed. The leader's own write counts as one more vote. `kthVotes` finds which vote completes the
 * quorum, when it does, and the components of its delay.
 */
import type { Distribution } from "../../../core/distributions.ts";
import { isSplit, lastFlight, sharedEnds, windowWait } from "../../flow/tcp-delays.ts";
import { type KthVote, kthVotes, type VoteMeans, type Voter } from "../decision.ts";
import { type GroupCommit, groupCommit, type ModelDisk } from "../group-commit.ts";
import {
  type Atoms,
  addDelays,
  constantDelay,
  cutDelay,
  cutQuantile,
  meanDelay,
  mixDelays,
  partsOf,
  shiftLevels,
} from "./atoms.ts";
import { diskStates, mixOverStates, overStates, ownWait, waitInStep } from "./disks-in-step.ts";
import { inOrder, notHeldBack } from "./link-order.ts";

/** The one-way delays from the leader to one follower and back. */
export interface Link {
  readonly out: Distribution;
  readonly back: Distribution;
}

/** The leader's links, in the order in which it sends appends. */
export type Links = readonly Link[];

/**
 * The time that an append waits because the leader's pipeline to a follower is full. With probability
 * `chance`, the wait is uniform between 0 and `longest`. Otherwise, the wait is 0.
 */
export interface SlotWait {
  readonly chance: number;
  readonly longest: number;
}

/** The parameters of a round other than its links. Times are in seconds. */
export interface RoundCosts {
  /** Messages per second to each follower. */
  readonly messageRate: number;
  /** For on-off arrivals, the rate while on divided by the mean rate; otherwise 1. */
  readonly arrivalPeak: number;
  readonly arrivalScv: number;
  readonly quorum: number;
  /** The wait for a free pipeline slot on each link. Empty if pipelines are unlimited. */
  readonly slotWaits: readonly SlotWait[];
  /** Whether an append is sent only after the previous one is durable, so that it finds the follower's disk idle. */
  readonly isStopAndWait?: boolean;
  /** Size of one record on disk, in bytes. */
  readonly recordBytes: number;
  /** Leader CPU time to send one append. */
  readonly send: number;
  /** Whether replies go out in log order, so that an operation waits for all earlier ones. */
  readonly inOrderAnswers: boolean;
  /** Transmission time of one append. */
  readonly transmission: number;
  /** Delay added to every follower's vote by queues, NICs, and CPUs along its path. */
  readonly overhead: number;
  /** Link sharing and the window, with the part of `overhead` that is spent queueing for the egress link. */
  readonly tcp?: { readonly splitBytes: number; readonly tcpWindow: number; readonly egressQueue: number };
}

/** The outcome of a round. Times are means, measured from when the leader has received the request. */
export interface Round {
  /** Distribution of the time at which the leader can reply. `weights` holds the probabilities. */
  readonly times: Float64Array;
  readonly weights: Float64Array;
  /**
   * Mean time from when an operation completes its quorum until all earlier operations have also completed
   * their quorums.
   */
  readonly orderWait: number;
  /** Probability that a follower's vote completes the quorum. */
  readonly byFollower: number;
  /**
   * Mean position, in the leader's send order, of the follower whose vote completes the quorum. The position
   * counts as 0 if the leader's own vote completes the quorum.
   */
  readonly copies: number;
  /**
   * 1 if the leader handles the completion of the quorum as a separate CPU job, or 0 if the quorum completes
   * within the request handler.
   */
  readonly decisions: number;
  /**
   * Mean time that the leader spends sending appends before it counts its own vote. This time is included
   * only in rounds where the leader's own vote completes the quorum.
   */
  readonly ownSends: number;
  readonly propagation: number;
  /** Propagation delay of the first vote to return. */
  readonly nearest: number;
  readonly disk: number;
  readonly diskWait: number;
  readonly slotWait: number;
  /** Mean time by which TCP delays the deciding append, compared with a FIFO link. */
  readonly tcpWait: number;
  /** Fraction of time that a disk is writing. */
  readonly diskBusy: number;
  /**
   * Mean number of other votes that are sent at the same time as a given vote, because the same disk write
   * made them durable.
   */
  readonly companions: number;
  /** Mean arrival time of the k-th follower vote, for every k. */
  readonly votes: readonly number[];
  readonly quorum: number;
  /** Probability that the quorum completes before the leader's own write does. */
  readonly late: number;
}

export const longestTrip = (links: Links): number =>
  Math.max(0, ...links.map(({ out, back }) => out.mean + back.mean));

/** Returns when the append with index `i` has left a FIFO link. */
const fifoEnd = ({ send, transmission }: RoundCosts, i: number): number =>
  Math.max(send + (i + 1) * transmission, (i + 1) * send + transmission);

/** Returns the time by which TCP delays each append. The waits for the link and for the window overlap. */
function tcpWaits(links: Links, costs: RoundCosts): number[] {
  const { send, transmission, recordBytes, messageRate, tcp } = costs;
  if (tcp === undefined) return links.map(() => 0);
  const ends = isSplit(recordBytes, tcp.splitBytes)
    ? sharedEnds(links.map((_, i) => ({ start: (i + 1) * send, seconds: transmission })))
    : links.map((_, i) => fifoEnd(costs, i));
  return links.map(({ out, back }, i) => {
    const held = windowWait(messageRate, recordBytes, out.mean + back.mean, tcp.tcpWindow);
    return (
      Math.max(ends[i], held + lastFlight(recordBytes, tcp.tcpWindow) * transmission - tcp.egressQueue) -
      fifoEnd(costs, i)
    );
  });
}

/** Adds the disk delay to an outbound delay. */
type AtDisk = (out: Atoms) => Atoms;

/**
 * Returns the delay of a follower's vote: outbound link, disk, and return link.
 *
 * In-order links add head-of-line blocking. Messages that were blocked together, or made durable by the same
 * write, return as one burst.
 */
function voteDelay(link: Link, ordered: boolean, rate: number, batch: number, atDisk: AtDisk): Atoms {
  const out = cutDelay(link.out, "propagation");
  const back = cutDelay(link.back, "propagation");
  if (!ordered) return addDelays(atDisk(out), back);
  const alone = Math.min(notHeldBack(out, rate), 1 / batch);
  return addDelays(atDisk(inOrder(out, rate)), inOrder(back, rate, alone));
}

/** Returns the distribution of the wait for a pipeline slot. */
function slotDelay({ chance, longest }: SlotWait): Atoms {
  const none = constantDelay(0, "slotWait");
  if (chance === 0 || longest === 0) return none;
  return mixDelays(
    none,
    cutQuantile((p) => p * longest, longest / 2, "slotWait"),
    chance,
  );
}

/** Returns the delay of each follower's vote. Identical links share one result. */
function voteDelays(
  links: Links,
  ordered: boolean,
  costs: RoundCosts,
  batch: number,
  atDisk: AtDisk,
): Atoms[] {
  const known = new Map<string, Atoms>();
  return links.map((link, i) => {
    const slot = costs.slotWaits[i] ?? { chance: 0, longest: 0 };
    const key = JSON.stringify([link.out.spec, link.back.spec, slot]);
    const way =
      known.get(key) ??
      addDelays(voteDelay(link, ordered, costs.messageRate, batch, atDisk), slotDelay(slot));
    known.set(key, way);
    return way;
  });
}

/** Returns the distribution of a vote's arrival time, omitting times that have zero probability. */
function lawOf({ times, weights }: KthVote): Atoms {
  const kept = [...times.keys()].filter((i) => weights[i] > 0);
  const values = new Float64Array(kept.map((i) => times[i]));
  const zero = new Float64Array(kept.length);
  return {
    values,
    weights: new Float64Array(kept.map((i) => weights[i])),
    parts: partsOf(zero),
  };
}

/**
 * Returns true if link delays and write times are all constant. Every disk then sees the same arrivals and is
 * in the same state, so the disk wait is common to all votes.
 */
function disksInStep(links: Links, disk: ModelDisk | null): boolean {
  return (
    disk !== null &&
    disk.fsync.variance === 0 &&
    links.every(({ out, back }) => out.variance === 0 && back.variance === 0)
  );
}

/** Votes in arrival order, both including the leader's own (`all`) and excluding it (`followers`). */
interface Votes {
  readonly all: readonly VoteMeans[];
  readonly followers: readonly VoteMeans[];
  /** Arrival time of the vote that completes the quorum. */
  readonly decided: Atoms;
}

/**
 * Returns the order statistics of the votes.
 *
 * @param atDisk adds a follower's disk delay to its outbound delay
 * @param own the leader's own disk delay, or null if there is no disk
 */
function votesOf(
  links: Links,
  ordered: boolean,
  costs: RoundCosts,
  batch: number,
  atDisk: AtDisk,
  own: Atoms | null,
): Votes {
  const { quorum, send, overhead } = costs;
  const waits = tcpWaits(links, costs);
  const followers: Voter[] = voteDelays(links, ordered, costs, batch, atDisk).map((delay, i) => ({
    offset: fifoEnd(costs, i) + waits[i] + overhead,
    delay,
  }));
  // The leader's own vote needs no message. However, if that vote completes the quorum, the leader can act on
  // it only after it has sent all the appends.
  const offset = own === null && quorum > 1 ? 0 : links.length * send;
  const leader = { offset, delay: own ?? constantDelay(0, "disk") };
  const all = kthVotes([leader, ...followers]);
  return { all, followers: kthVotes(followers), decided: lawOf(all[quorum - 1]) };
}

/**
 * Like `votesOf`, but for the case in which all disks write in lockstep. The result is averaged over the
 * states in which an arriving operation can find the disks.
 */
function votesInStep(links: Links, ordered: boolean, costs: RoundCosts, commit: GroupCommit): Votes {
  const { busy, write } = commit;
  const [length] = write.values;
  const states = diskStates(busy, length);
  const each = states.map((state) =>
    votesOf(
      links,
      ordered,
      costs,
      commit.batch,
      (out) => addDelays(waitInStep(out, state, length), write),
      addDelays(ownWait(state), write),
    ),
  );
  const over = (list: readonly (readonly VoteMeans[])[]): VoteMeans[] =>
    list[0].map((_, k) =>
      overStates(
        states,
        list.map((votes) => votes[k]),
      ),
    );
  return {
    all: over(each.map(({ all }) => all)),
    followers: over(each.map(({ followers }) => followers)),
    decided: mixOverStates(
      states,
      each.map(({ decided }) => decided),
    ),
  };
}

/**
 * Adds the time that an operation waits for earlier operations to commit, if links can reorder messages.
 *
 * Disks write records in arrival order, so they cause no reordering. The extra wait is therefore computed for
 * a round without disks, and added to the full round quantile by quantile. An operation whose messages were
 * slow waits little, because earlier operations have usually finished by then.
 */
function answeredInOrder(law: Atoms, links: Links, disk: ModelDisk | null, costs: RoundCosts): Atoms {
  const { messageRate } = costs;
  if (disk === null) return inOrder(law, messageRate);
  const alone = votesOf(links, false, { ...costs, slotWaits: [] }, 1, (out) => out, null).decided;
  return shiftLevels(law, alone, inOrder(alone, messageRate));
}

/**
 * Returns the mean message rate during the `horizon` seconds before a typical message.
 *
 * With on-off arrivals, a typical message is part of a burst. The rate just before it is therefore the peak
 * rate, `arrivalPeak` times the mean rate. Over longer horizons, the rate decays to the mean.
 */
function rateBefore({ messageRate, arrivalPeak, arrivalScv }: RoundCosts, horizon: number): number {
  if (arrivalPeak === 1) return messageRate;
  const paused = 1 - 1 / arrivalPeak;
  // Derive the correlation time of the arrival rate from the squared coefficient of variation of interarrival
  // times. By Kuczura (1973), that coefficient is 1 + 2·r·on·paused². Here, r is the peak rate, `on` is the
  // mean length of a burst, and `paused` is the fraction of time between bursts. The correlation time is
  // on·paused.
  const memory = Math.max(0, arrivalScv - 1) / (2 * messageRate * arrivalPeak * paused);
  const kept = horizon > 0 ? (memory / horizon) * (1 - Math.exp(-horizon / memory)) : 1;
  return messageRate * (1 + (arrivalPeak - 1) * (memory > 0 ? kept : 0));
}

/**
 * Returns how long a message can affect the timing of later messages. This is the mean time of a disk write
 * plus the largest standard deviation of any link's round-trip time.
 */
const horizonOf = (links: Links, disk: ModelDisk | null): number =>
  (disk?.fsync.mean ?? 0) +
  Math.max(0, ...links.map(({ out, back }) => Math.sqrt(out.variance + back.variance)));

/** Computes the timing and latency components of one replication round. */
export function quorumRound(links: Links, disk: ModelDisk | null, ordered: boolean, mean: RoundCosts): Round {
  const costs = { ...mean, messageRate: rateBefore(mean, horizonOf(links, disk)) };
  const { messageRate, quorum, send } = costs;
  const commit =
    disk === null ? null : groupCommit(disk, costs.isStopAndWait ? 0 : messageRate, costs.recordBytes);
  const allAlike = disksInStep(links, disk);
  const common = commit === null || !allAlike ? null : commit.wait;
  const commonWait = common === null ? 0 : meanDelay(common);
  const delay = commit === null ? null : allAlike ? commit.write : commit.delay;
  const voted =
    commit !== null && commit.busy > 0 && disk?.fsync.variance === 0 && !allAlike
      ? votesInStep(links, ordered, costs, commit)
      : votesOf(
          links,
          ordered,
          costs,
          commit?.batch ?? 1,
          (out) => (delay === null ? out : addDelays(out, delay)),
          delay,
        );
  const { all, followers: votes, decided: alone } = voted;
  const decided = all[quorum - 1];
  const byFollower = 1 - decided.byVoter[0];
  const law = common === null ? alone : addDelays(alone, common);
  // On in-order links, each voter's votes arrive in order, so quorums already complete in order.
  const answered = costs.inOrderAnswers && !ordered ? answeredInOrder(law, links, disk, costs) : law;
  return {
    times: answered.values,
    weights: answered.weights,
    orderWait: answered === law ? 0 : Math.max(0, meanDelay(answered) - meanDelay(law)),
    byFollower,
    copies: decided.byVoter.reduce((sum, p, i) => sum + p * i, 0),
    decisions: commit === null && quorum === 1 ? 0 : 1,
    ownSends: (1 - byFollower) * (commit === null && quorum > 1 ? 0 : links.length * send),
    propagation: decided.parts.propagation,
    nearest: Math.min(votes[0]?.parts.propagation ?? 0, decided.parts.propagation),
    disk: decided.parts.disk,
    diskWait: decided.parts.diskWait + commonWait,
    slotWait: decided.parts.slotWait,
    tcpWait: tcpWaits(links, costs).reduce((sum, wait, i) => sum + decided.byVoter[i + 1] * wait, 0),
    // Writes per second equal messages per second divided by the records per write.
    diskBusy: commit === null ? 0 : (mean.messageRate * meanDelay(commit.write)) / commit.batch,
    companions: commit?.companions ?? 0,
    votes: votes.map((vote) => vote.mean + commonWait),
    quorum,
    late: all.slice(quorum).reduce((sum, vote) => sum + vote.byVoter[0], 0),
  };
}
