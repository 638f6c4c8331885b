/** Settings shared by the consensus protocols, with their derived defaults and validation. */

import { DomainError } from "../../core/errors.ts";
import type { NumberParameter } from "../../core/settings/parameters.ts";
import { majority } from "../../core/spec/system.ts";
import type { SystemFacts } from "../../simulation/protocol.ts";
import { flagged } from "../setting-shapes.ts";

export const quorumSetting = flagged(["zeroIsAutomatic"], {
  dimension: "one",
  integer: true,
  min: 0,
  default: 0,
  tex: "q",
  meaning:
    "number of nodes, including the leader, that must store an entry before it commits; 0 means a majority",
  source: "Lamport, The Part-Time Parliament, ACM TOCS 16(2), 1998",
});

export const headerBytesSetting = {
  dimension: "size",
  min: 0,
  default: 64,
  tex: "h",
  meaning: "size of each message, excluding the values that it carries",
  source: "Protolab's estimate for a term or ballot, log indices, and framing",
} as const satisfies NumberParameter;

export const initialLeaderSetting = {
  dimension: "one",
  integer: true,
  min: 0,
  default: 0,
  meaning: "node that starts an election at time 0",
} as const satisfies NumberParameter;

const batchMaxSetting = {
  dimension: "one",
  integer: true,
  min: 1,
  default: 1,
  tex: "B",
  meaning:
    "maximum number of operations per message and per disk write; batches form while the server is busy; 1 disables batching",
} as const satisfies NumberParameter;

const batchDelaySetting = {
  dimension: "time",
  min: 0,
  default: 0,
  meaning: "how long a server waits for a batch to fill; with 0, it sends a batch as soon as its CPU is free",
} as const satisfies NumberParameter;

/** The batching settings of every replicated log. */
export const batchSettings = { batchMax: batchMaxSetting, batchDelay: batchDelaySetting } as const;

/** The batching settings of a log in which one server orders all writes. */
export const leaderBatchSettings = {
  ...batchSettings,
  batchAt: {
    kind: "choice",
    choices: ["leader", "contact"],
    default: "leader",
    meaning:
      "which server collects a batch: the one that orders writes, or the one that the client contacts, which then forwards the batch in one message",
    source: "Whittaker et al., Scaling Replicated State Machines with Compartmentalization, VLDB 2021",
  },
} as const;

export const thriftySetting = {
  kind: "boolean",
  default: false,
  meaning:
    "send each proposal only to the nearest responsive quorum. The other nodes get the proposals in bulk, at least once per heartbeat interval, and their votes replace those of a failed node",
  source: "Moraru, Andersen & Kaminsky, There Is More Consensus in Egalitarian Parliaments, SOSP 2013",
} as const;

export const answerWhenSetting = {
  kind: "choice",
  choices: ["applied", "chosen"],
  default: "applied",
  meaning:
    "when a write is acknowledged: after its slot and all earlier slots are applied, or as soon as its slot is chosen",
} as const;

export const pipelineSetting = flagged(["zeroIsAutomatic"], {
  dimension: "one",
  integer: true,
  min: 0,
  default: 0,
  meaning: "maximum number of unacknowledged batches in flight; 0 means unlimited, and 1 means stop-and-wait",
});

export const heartbeatIntervalSetting = flagged(["zeroIsAutomatic"], {
  dimension: "time",
  min: 0,
  default: 0,
  meaning:
    "interval between an idle leader's heartbeats, which also carry the commit index; 0 means 50 ms or the longest round trip, whichever is longer",
  source: "Protolab's choice: max(50 ms, longest round trip)",
});

/**
 * Resolves a `quorum` of 0 to a majority, and a `heartbeatInterval` of 0 to a value that suits the network.
 */
export function deriveCommon<S extends { readonly quorum: number; readonly heartbeatInterval?: number }>(
  settings: S,
  facts: SystemFacts,
): S {
  const quorum = settings.quorum === 0 ? majority(facts.nodes) : settings.quorum;
  if (settings.heartbeatInterval === undefined) return { ...settings, quorum };
  const heartbeatInterval =
    settings.heartbeatInterval === 0 ? Math.max(0.05, facts.longestRtt) : settings.heartbeatInterval;
  return { ...settings, quorum, heartbeatInterval };
}

/**
 * Throws a `DomainError` unless `quorum` is between a majority and `nodes`, and the initial leader exists.
 */
export function checkGroup(
  where: string,
  settings: { readonly quorum: number; readonly initialLeader?: number },
  nodes: number,
): void {
  if (settings.quorum > nodes) {
    throw new DomainError(`${where}: quorum must be <= nodes ${nodes}, got ${settings.quorum}`);
  }
  if (2 * settings.quorum <= nodes) {
    throw new DomainError(
      `${where}: quorum must be > nodes/2 = ${nodes / 2} so that any two quorums intersect, got ${settings.quorum}`,
    );
  }
  if (settings.initialLeader !== undefined && settings.initialLeader >= nodes) {
    throw new DomainError(`${where}: initialLeader must be < nodes ${nodes}, got ${settings.initialLeader}`);
  }
}
