/** Raft's settings, their derived defaults, and their validation. */

import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { SystemFacts } from "../../../simulation/protocol.ts";
import { flagged } from "../../setting-shapes.ts";
import { raftCommits } from "../commit-messages.ts";
import {
  checkGroup,
  deriveCommon,
  headerBytesSetting,
  heartbeatIntervalSetting,
  initialLeaderSetting,
  leaderBatchSettings,
  pipelineSetting,
  quorumSetting,
  thriftySetting,
} from "../settings.ts";

const THESIS = "Ongaro, Consensus: Bridging Theory and Practice, Stanford 2014";
const electionSource =
  "Ongaro & Ousterhout 2014, extended version, §9.3: 150–300 ms on a LAN; otherwise Protolab's choice of 5 to 10 round trips";

export const parameters = {
  quorum: quorumSetting,
  members: flagged(["zeroIsAutomatic", "countsNodes"], {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    meaning:
      "number of initial cluster members, which are the lowest-numbered nodes. The other nodes wait to be added. 0 means that all nodes are members",
    source: `${THESIS}, §4`,
  }),
  initialLeader: {
    ...initialLeaderSetting,
    min: -1,
    meaning: "node that starts the first election; -1 means that the randomized election timeouts decide",
  },
  headerBytes: headerBytesSetting,
  ...leaderBatchSettings,
  pipeline: pipelineSetting,
  thrifty: thriftySetting,
  ...raftCommits,
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "minimum election timeout; 0 means the largest of 150 ms, 3 heartbeat intervals, and 5 times the longest round trip",
    source: electionSource,
  }),
  electionTimeoutMax: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "maximum election timeout; 0 means twice the minimum",
    source: electionSource,
  }),
  tick: flagged(["zeroIsAutomatic"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "length of a clock tick. If a tick is set, nodes measure election timeouts and the time since the last leader contact in whole ticks, as etcd does. Ticks are not synchronized across nodes. 0 means that time is continuous",
    source: "etcd/raft, Config.ElectionTick: 100 ms ticks, with timeouts of 10 to 19 ticks",
  }),
  preVote: {
    kind: "boolean",
    default: false,
    meaning: "PreVote: a node checks that it could win an election before it increments its term",
    source: `${THESIS}, §9.6`,
  },
  checkQuorum: {
    kind: "boolean",
    default: false,
    meaning:
      "CheckQuorum: a leader steps down if it does not hear from a quorum within the minimum election timeout, and nodes ignore vote requests while they have a live leader",
    source: `${THESIS}, §6.2 and §4.2.3`,
  },
  reads: {
    kind: "choice",
    choices: ["log", "readIndex", "lease"],
    default: "log",
    meaning:
      "how the leader makes reads linearizable: by appending them to the log, by confirming its leadership with a quorum (ReadIndex), or by holding a lease",
    source: `${THESIS}, §6.4`,
  },
  clockDriftBound: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.1,
    tex: "\\epsilon",
    meaning: "maximum fraction by which any clock runs fast or slow; leases are shortened to allow for it",
    source: `${THESIS}, §6.4.1; the default is Protolab's choice, far above the drift of a quartz clock`,
  },
  sessions: {
    kind: "boolean",
    default: true,
    meaning: "client sessions deduplicate retries, so that each write is applied at most once",
    source: `${THESIS}, §6.3`,
  },
  forwarding: {
    kind: "boolean",
    default: false,
    meaning:
      "clients use their nearest node, which forwards requests to the leader over its own link and passes replies back; otherwise, clients connect to the leader. With reads=readIndex, the nearest node gets only an index, and serves the read from its own copy",
    source: `${THESIS}, §6.2`,
  },
  durableReplies: {
    kind: "boolean",
    default: false,
    meaning:
      "the leader commits an entry, and a follower passes on its reply, only after its own disk write; otherwise, any quorum of disks suffices",
    source: "measured on etcd 3.4.16 with one slow disk",
  },
  snapshotAfter: {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    meaning:
      "number of applied entries in the log that triggers a snapshot and log compaction; with 0, entries are dropped at no cost once every node has stored them",
    source: `${THESIS}, §5`,
  },
  unsafe: {
    kind: "boolean",
    default: false,
    meaning: "allow settings that violate the protocol's safety guarantees",
  },
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Resolves the defaults that depend on the cluster size and the network's round-trip times. */
export function derive(settings: Settings, facts: SystemFacts): Settings {
  const members = settings.members || facts.nodes;
  const common = deriveCommon(settings, { ...facts, nodes: members });
  const min =
    settings.electionTimeoutMin || Math.max(0.15, 3 * common.heartbeatInterval, 5 * facts.longestRtt);
  const max = settings.electionTimeoutMax || 2 * min;
  return { ...common, members, electionTimeoutMin: min, electionTimeoutMax: max };
}

/**
 * Rejects settings that cannot work and, unless `unsafe` is set, settings that could violate safety.
 *
 * @throws DomainError if a setting is invalid
 */
export function check(settings: Settings, nodes: number): void {
  const { members, heartbeatInterval: beat, electionTimeoutMin: min, electionTimeoutMax: max } = settings;
  if (members > nodes) throw new DomainError(`raft: members must be <= nodes ${nodes}, got ${members}`);
  checkGroup("raft", settings, members);
  if (max < min)
    throw new DomainError(`raft: electionTimeoutMin must be <= electionTimeoutMax ${max} s, got ${min} s`);
  if (beat >= min)
    throw new DomainError(`raft: heartbeatInterval must be < electionTimeoutMin ${min} s, got ${beat} s`);
  const { tick } = settings;
  if (tick > min) throw new DomainError(`raft: tick must be <= electionTimeoutMin ${min} s, got ${tick} s`);
  if (settings.unsafe) return;
  if ((settings.forwarding || settings.batchAt === "contact") && !settings.sessions)
    throw new DomainError(
      `raft: ${settings.forwarding ? "forwarding" : "batchAt=contact"} needs sessions, because a duplicated request would be applied twice (set unsafe to allow it)`,
    );
  if (settings.reads === "lease" && tick === min)
    throw new DomainError(
      `raft: tick must be < electionTimeoutMin ${min} s with lease reads (a follower may vote one tick early), got ${tick} s`,
    );
  if (settings.reads === "lease" && settings.clockDriftBound === 0)
    throw new DomainError(
      "raft: clockDriftBound must be > 0 with lease reads (real clocks drift; set unsafe to allow it), got 0",
    );
}
