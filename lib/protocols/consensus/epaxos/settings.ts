/**
 * EPaxos settings (Moraru, Andersen & Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP
 * 2013, §4).
 */

import { type ParameterTable, type ValuesOf, withPresets } from "../../../core/settings/parameters.ts";
import { flagged } from "../../setting-shapes.ts";
import { separateCommits } from "../commit-messages.ts";
import { answerWhenSetting, batchSettings, headerBytesSetting, thriftySetting } from "../settings.ts";

const PAPER = { thrifty: true, fastVotes: "named", execution: "single-thread" };

export const parameters = {
  preset: withPresets(
    { paper: PAPER },
    {
      kind: "choice",
      choices: ["protolab", "paper"],
      default: "protolab",
      meaning:
        '"paper" selects the EPaxos that the paper evaluates, in which three replicas always commit in one round trip. It changes the defaults to thrifty=true, fastVotes=named, and execution=single-thread',
      source: "Moraru et al., SOSP 2013, §6.2 and §7.2",
    },
  ),
  headerBytes: headerBytesSetting,
  ...batchSettings,
  fastQuorum: flagged(["zeroIsAutomatic"], {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "q_f",
    meaning:
      "number of replicas, including the command leader, that must agree to commit on the fast path; 0 means the minimum (2 of 3, 3 of 5, or 5 of 7)",
    source:
      "Moraru et al., SOSP 2013, §4.3: F + floor((F + 1)/2) for n = 2F + 1; 2·floor(n/2) for more than 7 replicas",
  }),
  fastVotes: {
    kind: "choice",
    choices: ["first", "named"],
    default: "first",
    meaning:
      'how the fast quorum is chosen. With "first", the quorum is the first replicas to reply. Their replies must match the attributes of the command leader, and the client gets its reply before the commit is durable. With "named", the quorum is the replicas that have been fastest so far. Their replies must match each other, and the client gets its reply after the commit is durable',
    source:
      "the authors' code uses the first replies and responds before it syncs the commit (efficient/epaxos, src/epaxos/epaxos.go, handlePreAcceptReply); Protolab also requires them to match the leader's attributes, which recovery depends on",
  },
  thrifty: {
    ...thriftySetting,
    meaning:
      "send PreAccept and Accept only to the nearest responsive quorum, and to all replicas after rpcTimeout. The other replicas get the command with its commit",
  },
  execution: {
    kind: "choice",
    choices: ["per-key", "single-thread"],
    default: "per-key",
    meaning:
      'how committed commands execute. With "per-key", a command waits only for interfering commands. With "single-thread", one thread executes all commands and blocks on every uncommitted instance up to a dependency, which also delays commands without conflicts',
    source: "the authors' code has one thread (efficient/epaxos, src/epaxos/epaxos-exec.go)",
  },
  visitTime: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "CPU time for each command that a search of the dependency graph visits. Every replica visits a command once. With per-key execution, a search that meets an uncommitted command is repeated later",
  },
  ...separateCommits,
  syncCommit: { ...separateCommits.syncCommit, default: true },
  answerWhen: {
    ...answerWhenSetting,
    meaning: "when a write is acknowledged: after it is applied, or as soon as it is committed (chosen)",
    source: "Moraru et al., SOSP 2013, §7.2",
  },
  rpcTimeout: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "timeout for a stalled command. After the timeout, the command takes the slow path, is retransmitted, or is recovered. A command that waits this long for its dependencies also holds back new commands on its key. If the timeout is shorter than one round trip, recoveries can livelock. 0 means twice the longest round trip plus 20 ms",
    source: "Protolab's choice",
  }),
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;
