/**
 * Commit latency of a stable leader that batches operations and limits the number of messages in flight.
 *
 * Evaluates the `leaderCommitLatency` model at the batch size that batching.ts predicts. Timer-based batching
 * adds no error to that model. A limited pipeline is approximated. At loads of up to 80% of the pipeline's
 * capacity, the result is within 10% of simulation (tested on Raft, and on Multi-Paxos with one and four
 * slots).
 */

import { DomainError, show } from "../../core/errors.ts";
import { readParameter } from "../../core/settings/parameters.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { ModelInput, StructuredInput } from "../../formula/model.ts";
import { defineModel, type ModelFunction } from "../../formula/model.ts";
import { ANY_OPERATIONS, FLOW_FEATURES } from "../readers/coverage.ts";
import { type BatchSolution, type LeaderGiven, PIPELINES, settleBatches } from "./batch-solution.ts";
import { LEADER_PROTOCOLS, readCommitInputs } from "./commit-inputs.ts";
import { COMMIT_INPUTS, COMMIT_OUTPUTS } from "./commit-symbols.ts";

/**
 * Parses the numeric inputs and links of `leaderCommitLatency`, which the batch solver needs. That model
 * validates the other inputs itself.
 */
function readLeader(where: string, given: LeaderGiven): LeaderGiven {
  if (given === null || typeof given !== "object")
    throw new DomainError(
      `${where} must be an object with the inputs of leaderCommitLatency, got ${show(given)}`,
    );
  const read = Object.entries(given).map(([name, value]): [string, unknown] => {
    const input = (COMMIT_INPUTS as Readonly<Record<string, ModelInput>>)[name];
    if (name === "links") return [name, COMMIT_INPUTS.links.read(`${where}.links`, value as Links)];
    const isNumber = value !== undefined && input !== undefined && "dimension" in input;
    return [name, isNumber ? readParameter(where, name, value, input) : value];
  });
  return Object.fromEntries(read) as unknown as LeaderGiven;
}
type Links = LeaderGiven["links"];

const leaderInput: StructuredInput<LeaderGiven, LeaderGiven> = {
  kind: "structured",
  type: "leader",
  tex: "\\mathcal{M}",
  meaning: "inputs of leaderCommitLatency",
  unit: "as there",
  read: readLeader,
};

type Output = keyof typeof COMMIT_OUTPUTS;
const NAMES = (Object.keys(COMMIT_OUTPUTS) as Output[]).filter((name) => name !== "leaderUtilisation");

const read = (
  symbol: string,
  result: string,
  meaning: string,
  compute: (s: BatchSolution) => number,
): ModelFunction => ({
  tex: `\\mathrm{${symbol}}`,
  arguments: ["solution"],
  result,
  meaning,
  compute,
});

/** One accessor function per output, such as `commitLatencyOf(solution)`. */
const readers = Object.fromEntries(
  NAMES.map((name) => [
    `${name}Of`,
    read(
      name,
      COMMIT_OUTPUTS[name].dimension,
      `${name} of leaderCommitLatency at the equilibrium batch size`,
      (s) => (s.outputs === undefined ? Number.NaN : s.outputs[name]),
    ),
  ]),
);

/**
 * Predicts commit latency, client latency, and mean batch size for a leader with batching and a limited
 * pipeline.
 *
 * @example
 * models.batchedCommitLatency({ leader: { links: [{ out: 0.005, back: 0.005 }, { out: 0.01, back: 0.01 }], arrivalRate: 100 }, pipeline: 0 }).commitLatency; // => 0.01
 */
export const batchedCommitLatency = defineModel({
  id: "batchedCommitLatency",
  title: "Commit latency of a stable leader with batching and a limited pipeline",
  cites: [
    "Bailey 1954 (bulk service)",
    "Spitzer 1956 (random walk)",
    "Santos and Schiper 2012 (tuning batching and pipelining)",
  ],
  assumes: [
    "all assumptions of leaderCommitLatency apply, and all messages are treated as identical",
    "operations that find the pipeline full are batched into the next free slot",
    "pipeline slots become free at times that are spread evenly, not in bursts",
  ],
  covers: [
    ...FLOW_FEATURES,
    ...ANY_OPERATIONS,
    "non-Poisson arrivals",
    "batching",
    "batch delay",
    "limited pipeline",
    "requests timed by replies",
  ],
  inputs: {
    leader: leaderInput,
    batchMax: {
      tex: "B",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "maximum number of operations in one message",
    },
    batchDelay: {
      tex: "T_B",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time that the leader waits to fill a batch",
    },
    pipeline: {
      tex: "P",
      dimension: "one",
      integer: true,
      min: 0,
      max: 1000,
      default: 0,
      meaning: "maximum number of unacknowledged messages in flight; 0 means unlimited",
    },
    sharing: {
      kind: "choice",
      choices: PIPELINES,
      default: "shared",
      tex: "\\mathit{sharing}",
      meaning: "whether the pipeline limit applies to the whole log (Multi-Paxos) or to each follower (Raft)",
    },
  },
  between: {
    solution: {
      tex: "\\mathcal{B}",
      type: "solution",
      meaning: "leaderCommitLatency evaluated at the steady-state batch size",
    },
  },
  outputs: {
    batch: { tex: "m", dimension: "one", meaning: "mean number of operations per message" },
    pipelineUtilisation: {
      tex: "\\rho_P",
      dimension: "one",
      meaning: "pipeline utilization: operations that arrive per round, divided by the capacity per round",
    },
    pipelinesDrift: {
      tex: "\\delta_P",
      dimension: "one",
      meaning:
        "1 if a batching timer shifts the followers' full pipelines against each other, so that the latency is rough; else 0",
    },
    ...COMMIT_OUTPUTS,
  },
  functions: {
    settleBatches: {
      tex: "\\mathrm{Settle}",
      arguments: ["leader", "one", "time", "one", "choice"],
      result: "solution",
      meaning:
        "finds the batch size and round time that are consistent with each other, using damped fixed-point iteration with a tolerance of 1e-7 (batch-solution.ts)",
      compute: settleBatches,
    },
    batchOf: read("batch", "one", "equilibrium batch size", (s) => s.batch),
    pipelineUtilisationOf: read(
      "pipeline",
      "one",
      "utilization of the pipeline",
      (s) => s.pipelineUtilisation,
    ),
    driftOf: read("drift", "one", "1 if the followers' pipelines drift apart", (s) =>
      Number(s.drifts === true),
    ),
    leaderUtilisationOf: read(
      "bottleneck",
      "one",
      "utilization of the bottleneck",
      (s) => s.leaderUtilisation,
    ),
    ...readers,
  },
  equations: [
    "solution = settleBatches(leader, batchMax, batchDelay, pipeline, sharing)",
    "batch = batchOf(solution)",
    "pipelineUtilisation = pipelineUtilisationOf(solution)",
    "pipelinesDrift = driftOf(solution)",
    "leaderUtilisation = leaderUtilisationOf(solution)",
    ...NAMES.map((name) => `${name} = ${name}Of(solution)`),
  ],
  stable: ["pipelineUtilisation < 1", "leaderUtilisation < 1"],
  loads: ["leaderUtilisation", "followerUtilisation"],
  reads: LEADER_PROTOCOLS,
  fromSystem(system: SystemSpec, workload: WorkloadSpec) {
    const { settings } = system;
    return {
      leader: readCommitInputs(system, workload),
      batchMax: Number(settings.batchMax ?? 1),
      batchDelay: Number(settings.batchDelay ?? 0),
      pipeline: Number(settings.pipeline ?? 0),
      sharing: system.protocol === "raft" ? ("each follower" as const) : ("shared" as const),
    };
  },
});
