/**
 * EPaxos settings (Moraru, Andersen & Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP
 * 2013, §4).
 */

import type { ParameterTable, ValuesOf } from "../../../core/parameters.ts";
import { knownAs } from "../../../core/preferred-names.ts";
import { headerBytesSetting } from "../settings.ts";

export const parameters = {
  headerBytes: headerBytesSetting,
  fastQuorum: {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "q_f",
    meaning:
      "number of replicas, including the command leader, that must agree to commit on the fast path; 0 means the minimum (2 of 3, 3 of 5, or 5 of 7)",
    source:
      "Moraru et al., SOSP 2013, §4.3: F + floor((F + 1)/2) for n = 2F + 1; 2·floor(n/2) for more than 7 replicas",
  },
  fastVotes: {
    kind: "choice",
    choices: ["first", "named"],
    default: "first",
    meaning:
      "how the fast quorum is chosen. first: the first replicas to reply, which must match the command leader's attributes; the client gets its reply before the commit is durable. named: the historically fastest replicas, which must match each other; the client gets its reply after the commit is durable",
    source:
      "the authors' code uses the first replies and responds before it syncs the commit (efficient/epaxos, src/epaxos/epaxos.go, handlePreAcceptReply); Protolab also requires them to match the leader's attributes, which recovery depends on",
  },
  patience: knownAs("rpcTimeout", {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "timeout for a stalled command, which then takes the slow path, is retransmitted, or is recovered; a command that waits this long for its dependencies also holds back new commands on its key; if the timeout is shorter than one round trip, recoveries can livelock; 0 means twice the longest round trip plus 20 ms",
    source: "Protolab's choice",
  }),
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;
