/** Conditions under which the settings of the consensus protocols take effect. */
import { DomainError, orElse } from "../../core/errors.ts";
import type { Conditions, Requirement, Shortfall } from "../../simulation/conditions.ts";
import type { epaxos } from "../consensus/epaxos/epaxos.ts";
import type { fastPaxos } from "../consensus/fast-paxos/fast-paxos.ts";
import type { flexiblePaxos } from "../consensus/flexible-paxos/flexible-paxos.ts";
import type { mencius } from "../consensus/mencius/mencius.ts";
import type { multiPaxos } from "../consensus/multi-paxos/multi-paxos.ts";
import type { pigPaxos } from "../consensus/pig-paxos/pig-paxos.ts";
import type { raft } from "../consensus/raft/raft.ts";
import { check as checkRaft } from "../consensus/raft/settings.ts";
import type { zab } from "../consensus/zab/zab.ts";
import {
  anyOf,
  BATCHES,
  batching,
  type ConditionsOf,
  contactServers,
  disk,
  FORWARDED_BATCHES,
  faults,
  given,
  hasClientsElsewhere,
  hasFault,
  peers,
  reads,
  rejecting,
  type SettingsOf,
  writes,
} from "./common.ts";

const peersOrFaults = anyOf(peers, faults);
/**
 * The condition under which election settings have an effect. These settings can matter even for a single
 * node, which waits for an election timeout after a restart or if there is no initial leader.
 */
const elections: Requirement<{ readonly initialLeader: number }> = {
  unless: peersOrFaults.unless,
  holds: (setup) => peersOrFaults.holds(setup) || setup.settings.initialLeader < 0,
};
/** The condition under which a thrifty leader can leave out a node. A fault may change the quorum. */
const spareNodes = rejecting<{ readonly quorum: number }>({
  unless: "the quorum is smaller than the cluster",
  holds: (setup) => setup.settings.quorum < setup.nodes || faults.holds(setup),
});
const COMMITS = { commitMessages: [rejecting(peers)], syncCommit: [rejecting(anyOf(disk, faults))] };
const UNSAFE = "another setting or a fault would be rejected without it";

const raftNeedsUnsafe: Requirement<SettingsOf<typeof raft>> = {
  unless: UNSAFE,
  holds(setup) {
    if (hasFault(setup, ({ fault }) => fault === "clock")) return true;
    return orElse([DomainError], true, () => {
      checkRaft({ ...setup.settings, unsafe: false }, setup.nodes);
      return false;
    });
  },
};

/**
 * Warns that the chosen read mode serves no requests if the workload has no reads. The warning does not claim
 * that the read mode has no effect at all, because leases are still renewed, which changes runs slightly.
 */
const unusedReadPath: Shortfall<{ readonly reads: string }> = {
  shortfall: (setup) =>
    reads.holds(setup)
      ? null
      : `reads=${setup.settings.reads} serves no request, because the workload has no reads; set readShare`,
};

const oneProposer = <Name extends string>(name: Name): Shortfall<Readonly<Record<Name, string>>> => ({
  shortfall: (setup) =>
    hasClientsElsewhere(setup)
      ? null
      : `${name}=${setup.settings[name]} matters little, because all clients are at node 0; set clients="every node"`,
});

const raftConditions: ConditionsOf<typeof raft> = {
  ...COMMITS,
  thrifty: [spareNodes],
  batchDelay: [batching],
  batchAt: [contactServers],
  heartbeatInterval: [elections],
  electionTimeoutMin: [elections],
  electionTimeoutMax: [elections],
  preVote: [elections],
  checkQuorum: [elections],
  reads: [unusedReadPath],
  clockDriftBound: [given("reads=lease", (s) => s.reads === "lease")],
  sessions: [
    {
      unless: "clients retry requests (retry)",
      // Client sessions can matter even without retries, because the session table makes snapshots larger.
      holds: (setup) =>
        setup.workload.retry !== undefined || setup.settings.snapshotAfter > 0 || faults.holds(setup),
    },
  ],
  forwarding: [
    {
      shortfall: (setup) =>
        hasClientsElsewhere(setup) || setup.settings.initialLeader !== 0
          ? null
          : "forwarding carries no request, because all clients are at the leader; set clients",
    },
  ],
  // Without a disk, a follower's reply can still wait for the entry.
  durableReplies: [
    rejecting(peers),
    rejecting(
      anyOf(
        disk,
        faults,
        given("forwarding=true", (s: SettingsOf<typeof raft>) => s.forwarding),
      ),
    ),
  ],
  unsafe: [raftNeedsUnsafe],
};

const paxosConditions: Conditions<Omit<SettingsOf<typeof multiPaxos>, "thrifty">> = {
  ...COMMITS,
  batchDelay: [batching],
  batchAt: [contactServers],
  heartbeatInterval: [elections],
  checkQuorum: [elections],
  answerWhen: [writes],
};

const multiPaxosConditions: ConditionsOf<typeof multiPaxos> = { ...paxosConditions, thrifty: [spareNodes] };

const flexiblePaxosConditions: ConditionsOf<typeof flexiblePaxos> = {
  ...multiPaxosConditions,
  unsafe: [given(UNSAFE, (s) => s.quorum + s.prepareQuorum <= s.members)],
};

const pigPaxosConditions: ConditionsOf<typeof pigPaxos> = {
  ...paxosConditions,
  relaySlack: [{ unless: "there are more than two nodes", holds: ({ nodes }) => nodes > 2 }],
  relayTimeout: [peers],
};

const fastPaxosConditions: ConditionsOf<typeof fastPaxos> = {
  ...BATCHES,
  unsafe: [
    {
      unless: UNSAFE,
      holds: ({ settings: { quorum, fastQuorum }, nodes }) =>
        2 * quorum <= nodes || quorum + 2 * fastQuorum <= 2 * nodes,
    },
  ],
};

const epaxosConditions: ConditionsOf<typeof epaxos> = {
  ...BATCHES,
  ...COMMITS,
  preset: [rejecting(anyOf(peers, disk))],
  answerWhen: [rejecting(writes), oneProposer("answerWhen")],
  rpcTimeout: [peersOrFaults],
  thrifty: [rejecting(peers)],
  execution: [rejecting(peersOrFaults), oneProposer("execution")],
};

const zabConditions: ConditionsOf<typeof zab> = {
  ...FORWARDED_BATCHES,
  ...COMMITS,
  batchMax: [rejecting(writes)],
  reads: [reads],
  heartbeatInterval: [elections],
};

const menciusConditions: ConditionsOf<typeof mencius> = {
  ...BATCHES,
  ...COMMITS,
  syncCommit: [
    rejecting(anyOf(disk, peersOrFaults)),
    {
      shortfall: (setup) =>
        anyOf(disk, faults).holds(setup)
          ? null
          : "without a disk (fsync), syncCommit only moves a reply before the commit's messages",
    },
  ],
  answerWhen: [rejecting(writes), oneProposer("answerWhen")],
  suspectAfter: [peersOrFaults],
  execution: [rejecting(peersOrFaults), oneProposer("execution")],
  writeFirst: [anyOf(disk, faults)],
};

export const CONSENSUS: Readonly<Record<string, object>> = {
  raft: raftConditions,
  "multi-paxos": multiPaxosConditions,
  "flexible-paxos": flexiblePaxosConditions,
  "pig-paxos": pigPaxosConditions,
  "fast-paxos": fastPaxosConditions,
  epaxos: epaxosConditions,
  zab: zabConditions,
  mencius: menciusConditions,
};
