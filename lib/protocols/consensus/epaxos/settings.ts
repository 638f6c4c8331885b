/**
 * EPaxos settings (Moraru, Andersen & Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP
 * 2013, §4).
 */
import type { ParameterTable, ValuesOf } from "../../../core/parameters.ts";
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
      "replicas, the command's leader among them, that commit in one round when they agree; 0 is the fewest: 2, 3, 5 of 3, 5, 7",
    source:
      "Moraru et al., SOSP 2013, §4.3: F + floor((F + 1)/2) of n = 2F + 1; above 7 replicas 2·floor(n/2)",
  },
  fastVotes: {
    kind: "choice",
    choices: ["first", "named"],
    default: "first",
    meaning:
      "which replicas commit a command in one round. first: the first ones to answer, if they agree with its leader's attributes; the client is answered before the commit is on the disk. named: replicas chosen beforehand because they have been the fastest, if their answers are equal; the client is answered once the commit is on the disk",
    source:
      "the authors' code, which takes the first answers and answers before it syncs the commit (efficient/epaxos, src/epaxos/epaxos.go, handlePreAcceptReply); that they must equal the leader's is ours: otherwise a recovery could not decide",
  },
  patience: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "time without progress after which a replica takes the slow path, resends, or takes over (below a round trip replicas keep taking over from each other, and no client may be served), and holds new commands back for old ones of their key; 0 is two longest round trips plus 20 ms",
    source: "own choice",
  },
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;
