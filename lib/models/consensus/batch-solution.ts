/**
 * Solves for the steady-state batch size as a fixed point: larger batches make rounds longer, and longer
 * rounds collect larger batches.
 */
import type { Distribution } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import type { Gathered } from "../../core/math/gathering.ts";
import { gather } from "../../core/math/gathering.ts";
import { incompleteGammaQ } from "../../core/math/special.ts";
import type { ModelAnswer, ModelGiven, ModelOutputs } from "../../formula/model.ts";
import { stationWait } from "../queueing/station-wait.ts";
import { backlog, driftsApart, pipeline, restartedTimerWait } from "./batching.ts";
import { type COMMIT_INPUTS, type COMMIT_OUTPUTS, readDelay } from "./commit-symbols.ts";
import { leaderCommitLatency } from "./leader-commit-latency.ts";
import type { SlotWait } from "./quorums/quorum-round.ts";

export type LeaderGiven = ModelGiven<typeof COMMIT_INPUTS>;
type Outputs = ModelOutputs<typeof COMMIT_OUTPUTS>;

/** The scope of the pipeline limit: log slots shared by all followers, or in-flight appends per follower. */
export const PIPELINES = ["shared", "each follower"] as const;
export type PipelineKind = (typeof PIPELINES)[number];

/** The result of the fixed-point iteration. */
export interface BatchSolution {
  readonly batch: number;
  /**
   * Number of operations that arrive during one replication round, divided by the number that the pipeline
   * can carry per round. This ratio is below 1 if the system is stable.
   */
  readonly pipelineUtilisation: number;
  readonly leaderUtilisation: number;
  /** Whether the phases of the followers' pipelines decide the latency. Defaults to false. */
  readonly drifts?: boolean;
  /**
   * Outputs of the `leaderCommitLatency` model, or undefined if the system is unstable at every batch size
   * tried.
   */
  readonly outputs: Outputs | undefined;
}

interface Limits {
  readonly batchMax: number;
  readonly pipeline: number;
  readonly kind: PipelineKind;
}

const MAX_ITERATIONS = 60;
const TOLERANCE = 1e-7;

function meanOf(delay: unknown): number {
  return typeof delay === "number" ? delay : (delay as Distribution).mean;
}

function varianceOf(delay: unknown): number {
  return typeof delay === "number" ? 0 : (delay as Distribution).variance;
}

/** Returns the mean round-trip time of each link. */
function roundTrips(leader: LeaderGiven): number[] {
  return leader.links.map(({ out, back }) => meanOf(out) + meanOf(back));
}

/**
 * Returns true if all followers reply in lockstep, so that their pipelines fill and drain together. This
 * requires equal, constant round trips, and a constant fsync time if there is a disk.
 */
function repliesInLockstep(leader: LeaderGiven): boolean {
  const trips = roundTrips(leader);
  const constant = leader.links.every(({ out, back }) => [out, back].every((leg) => varianceOf(leg) === 0));
  const isSteady = !leader.storage || readDelay("storage", leader.storage.fsync).variance === 0;
  return isSteady && constant && trips.every((trip) => trip === trips[0]);
}

/**
 * Returns the fraction of rounds in which followers with their own pipelines get the same batch at once.
 *
 * An operation that arrives between two followers' replies starts the batching timer, which holds back the second
 * follower's append. The followers meet again when a timer expires after the round, with all pipelines empty.
 */
function lockstepFraction(leader: LeaderGiven, gathered: Gathered, limits: Limits, outputs: Outputs): number {
  if (limits.pipeline > 1 || !repliesInLockstep(leader)) return 0;
  const rate = Number(leader.arrivalRate);
  const spacing = Math.max(Number(leader.cpuReceive ?? 0), outputs.egressTransmission);
  const splits = -Math.expm1(-rate * spacing * (leader.links.length - 1));
  if (gathered.wait === 0 || splits <= 0) return 1;
  const meets = Math.exp(
    Math.min(0, gathered.batch - 1 - rate * (outputs.commitLatency - outputs.batchWait)),
  );
  return meets / (meets + splits);
}

function evaluateAtBatch(
  leader: LeaderGiven,
  gathered: Gathered,
  batch: number,
  extra: object,
): ModelAnswer<typeof COMMIT_OUTPUTS> {
  const natural = Math.max(1, batch / gathered.batch);
  return leaderCommitLatency.evaluate({
    ...leader,
    batch,
    // A batch that forms behind a full pipeline holds its first operation plus a Poisson number of others.
    batchScv: gathered.batchScv / natural + (natural - 1) / (natural * batch),
    gatherWait: gathered.wait,
    gatherLongest: gathered.longest,
    arrivalScv: gathered.wait === 0 && batch === 1 ? (leader.arrivalScv ?? 1) : gathered.gapScv,
    waiting: gathered.wait === 0 && batch === 1 ? (leader.waiting ?? "mg1") : "gg1",
    ...extra,
  });
}

/** Returns the batch size, pipeline load, and extra model inputs implied by the round times in `outputs`. */
function throughPipeline(
  leader: LeaderGiven,
  gathered: Gathered,
  limits: Limits,
  outputs: Outputs,
): { readonly batch: number; readonly load: number; readonly extra: object; readonly drifts?: boolean } {
  const rate = Number(leader.arrivalRate);
  const most = limits.batchMax;
  const shared = outputs.commitLatency - outputs.batchWait;
  const rest = shared - outputs.propagation - outputs.quorumWait;
  const rounds = roundTrips(leader).map((trip) => trip + rest);
  const nearest = [...rounds].sort((a, b) => a - b);
  const deciding = nearest[Math.min(rounds.length, Math.max(1, Number(leader.quorum ?? 0) - 1)) - 1] ?? 0;
  if (limits.batchMax === 1) {
    // Each operation holds a slot for one round, so the pipeline is an M/D/c queue.
    const round = limits.kind === "shared" ? shared : deciding;
    const load = (rate * round) / limits.pipeline;
    const gatherWait = load < 1 ? stationWait("md1", rate, round, round ** 2, 1, limits.pipeline) : 0;
    return { batch: 1, load, extra: { gatherWait, gatherLongest: Math.max(round, 3 * gatherWait) } };
  }
  const arrivals = (rate * shared) / limits.pipeline;
  // A full batch starts no timer.
  const unused =
    limits.kind === "shared" && gathered.batch > 1
      ? incompleteGammaQ(most, arrivals) *
        restartedTimerWait(rate, shared, limits.pipeline, (gathered.batch - 1) / rate)
      : 0;
  const common = pipeline(rate, shared + unused, limits.pipeline, gathered);
  const inStep = limits.kind === "shared" ? 1 : lockstepFraction(leader, gathered, limits, outputs);
  const together = {
    gatherWait: gathered.wait + inStep * (common.wait + backlog(arrivals, most) / rate),
    gatherLongest: Math.max(gathered.longest, inStep * shared),
  };
  if (inStep === 1)
    return {
      batch: Math.min(common.growth, most),
      load: arrivals / most,
      extra: { ...together, arrivalScv: gathered.gapScv * (1 - common.full) },
    };
  const each = rounds.map((round) => pipeline(rate, round, limits.pipeline, gathered));
  const slotWaits: SlotWait[] = each.map(({ full, wait }, i) => {
    const mean = wait + (full * backlog((rate * rounds[i]) / limits.pipeline, most)) / rate;
    return { chance: full, longest: full > 0 ? (2 * (1 - inStep) * mean) / full : 0 };
  });
  const messages = each.reduce((sum, { growth }) => sum + 1 / Math.min(growth, most), 0);
  const full = each.reduce((sum, one) => sum + one.full, 0) / Math.max(1, each.length);
  return {
    batch: messages > 0 ? each.length / messages : gathered.batch,
    load: (rate * deciding) / limits.pipeline / most,
    drifts: driftsApart(rate, deciding, limits.pipeline, gathered),
    extra: { ...together, slotWaits, arrivalScv: gathered.gapScv * (1 - full) },
  };
}

/**
 * Finds the steady-state batch size by damped fixed-point iteration.
 *
 * @throws DomainError if the iteration does not converge
 */
export function settleBatches(
  leader: LeaderGiven,
  batchMax: number,
  batchDelay: number,
  slots: number,
  kind: PipelineKind,
): BatchSolution {
  const poisson = gather(Number(leader.arrivalRate), batchDelay, batchMax);
  // Evenly spaced requests form batches of even sizes at even times.
  const spread = Math.min(1, Number(leader.arrivalScv ?? 1));
  const gathered = { ...poisson, gapScv: spread * poisson.gapScv, batchScv: spread * poisson.batchScv };
  const limits: Limits = { batchMax, pipeline: slots, kind };
  let { batch } = gathered;
  let extra: object = {};
  let load = 0;
  for (let i = 0; i < MAX_ITERATIONS; i++) {
    const answer = evaluateAtBatch(leader, gathered, batch, { ...extra, inFlight: slots });
    if (!answer.stable) {
      // When operations queue up, batches get larger, which may bring the CPU load back below capacity.
      if (slots === 0 || batch >= batchMax) {
        return {
          batch,
          pipelineUtilisation: load,
          leaderUtilisation: answer.utilisation,
          outputs: undefined,
        };
      }
      batch = Math.min(batchMax, batch * 1.5 + 0.5);
      continue;
    }
    const { outputs } = answer;
    const settled = {
      batch,
      pipelineUtilisation: load,
      leaderUtilisation: outputs.leaderUtilisation,
      outputs,
    };
    if (slots === 0) return settled;
    const next = throughPipeline(leader, gathered, limits, outputs);
    if (next.load >= 1) return { ...settled, pipelineUtilisation: next.load };
    const done =
      i > 0 && Math.abs(next.batch - batch) <= TOLERANCE * batch && Math.abs(next.load - load) <= TOLERANCE;
    load = next.load;
    extra = next.extra;
    if (done) return { ...settled, pipelineUtilisation: load, drifts: next.drifts === true };
    batch += 0.7 * (next.batch - batch);
  }
  throw new DomainError(
    `batchedCommitLatency: batch must converge within ${MAX_ITERATIONS} iterations, got ${show(batch)} in the last one`,
  );
}
