/**
 * Queueing at the leader's CPU. Each operation creates one job that receives the request and sends the
 * appends, and then one job per follower vote.
 */
import { type ClusterJob, clusterWaits } from "../queueing/cluster-wait.ts";
import type { Waiting } from "../queueing/station-wait.ts";
import type { Round } from "./quorums/quorum-round.ts";

/** Mean waits at the leader's CPU. */
export interface CpuWaits {
  /** Time that a request waits behind other operations. */
  readonly others: number;
  /** Extra time that the vote that completes the quorum waits behind other CPU jobs of the same operation. */
  readonly deciding: number;
  readonly typicalJob: number;
}

/**
 * Returns the mean waits at the leader's CPU.
 *
 * @param takeIn time to receive a request; the vote times in `round` are measured from its end
 * @param request CPU time to receive a request and send its appends, with variance `requestVariance`
 * @param vote CPU time to receive a vote, with variance `voteVariance`
 * @param answer CPU time to send the client reply, which is added to the deciding vote
 * @param peak for on-off arrivals, the rate while on divided by the mean rate
 */
export function leaderCpu(
  round: Round,
  waiting: Waiting,
  rate: number,
  takeIn: number,
  request: number,
  requestVariance: number,
  vote: number,
  voteVariance: number,
  answer: number,
  arrivalScv: number,
  cores: number,
  peak: number,
): CpuWaits {
  const jobs: ClusterJob[] = [{ time: 0, visit: 0, mean: request, variance: requestVariance }];
  for (const time of round.votes)
    jobs.push({ time: takeIn + time, visit: 1, mean: vote, variance: voteVariance });
  // Job 0 is the request and job k is the k-th vote. With no followers, the request's job sends the reply.
  const answering = Math.min(jobs.length - 1, round.late > 0.5 ? round.quorum : round.quorum - 1);
  jobs[answering] = { ...jobs[answering], mean: jobs[answering].mean + answer };
  const { others, own, typicalJob } = clusterWaits(waiting, rate, jobs, arrivalScv, cores, peak);
  const { byFollower, late, quorum } = round;
  const deciding = (byFollower - late) * (own[quorum - 1] ?? 0) + late * (own[quorum] ?? 0);
  return { others, deciding, typicalJob };
}
