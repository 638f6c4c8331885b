/**
 * How a log announces its commits, and whether it syncs them.
 *
 * The node that counts the votes first replies to its own client. With `syncCommit`, it then syncs a commit record
 * before it tells the other nodes. The Mencius and EPaxos of the EPaxos authors have this order (efficient/epaxos).
 *
 * As in that code, such a node commits only what its own disk holds. Otherwise, the others could form every quorum,
 * while the backlog of its disk grew without bound.
 */
import type { NodeId } from "../../simulation/protocol.ts";

/** Like `NoInfer`, which older compilers lack. */
type NotInferred<T> = [T][T extends unknown ? 0 : never];

export const commitMessagesSetting = {
  kind: "choice",
  choices: ["piggybacked", "separate", "with-value"],
  default: "piggybacked",
  meaning:
    'how the other nodes learn of a commit: with the next message that goes to them anyway ("piggybacked"), from a message of its own ("separate"), or from such a message that repeats the value ("with-value")',
} as const;

export const syncCommitSetting = {
  kind: "boolean",
  default: false,
  meaning: "whether the node that decides a commit syncs a record of it before it announces the commit",
  source: "the logs of the EPaxos authors sync every commit (efficient/epaxos)",
} as const;

/** The commit settings of a log whose leader piggybacks commits by default. */
export const piggybackedCommits = {
  commitMessages: commitMessagesSetting,
  syncCommit: syncCommitSetting,
} as const;

/** The commit settings of a log that sends commit messages by default. */
export const separateCommits = {
  ...piggybackedCommits,
  commitMessages: { ...commitMessagesSetting, default: "separate" },
} as const;

/** The commit settings of Raft, whose leader can also announce a commit with an empty AppendEntries. */
export const raftCommits = {
  ...piggybackedCommits,
  commitMessages: {
    ...commitMessagesSetting,
    choices: [...commitMessagesSetting.choices, "acknowledged"],
    meaning: `${commitMessagesSetting.meaning}. With "acknowledged", the leader sends an empty append, which each follower acknowledges, unless new entries are about to carry the commit`,
    source: "etcd's raft, stepLeader; nats-server, trackResponse; Ra, make_pipelined_rpc_effects",
  },
} as const;

interface CommitSettings {
  readonly commitMessages: (typeof raftCommits.commitMessages.choices)[number];
  readonly syncCommit: boolean;
}

export const piggybacks = ({ commitMessages }: CommitSettings): boolean => commitMessages === "piggybacked";
export const repeatsValue = ({ commitMessages }: CommitSettings): boolean => commitMessages === "with-value";

/** Whether a commit causes neither a message nor a disk write. */
export const commitsAreFree = (settings: CommitSettings): boolean =>
  piggybacks(settings) && !settings.syncCommit;

/** For each peer, the commits that wait for the next message to it. */
export type Unannounced<Commit> = Map<NodeId, Commit[]>;

/** The field of a message that can carry commits. */
export interface Carrier<Commit> {
  readonly commits?: readonly Commit[];
}

export function deferCommit<Commit>(waiting: Unannounced<Commit>, peer: NodeId, commit: Commit): void {
  if (waiting.get(peer)?.push(commit) === undefined) waiting.set(peer, [commit]);
}

/** Returns a message with the commits that wait for its receiver, and forgets them. */
export function withCommits<Commit, const Message extends object>(
  waiting: Unannounced<Commit>,
  to: NodeId,
  message: Message,
): Message & Carrier<Commit> {
  const commits = waiting.size === 0 ? undefined : waiting.get(to);
  if (commits === undefined) return message;
  waiting.delete(to);
  return { commits, ...message };
}

/** Broadcasts a message, and adds the commits that wait for each receiver. */
export function broadcastWithCommits<Commit, const Message extends object>(
  waiting: Unannounced<Commit>,
  message: Message,
  ctx: {
    readonly self: NodeId;
    readonly nodes: number;
    send(to: NodeId, message: NotInferred<Message>): void;
    broadcast(message: NotInferred<Message>): void;
  },
): void {
  if (waiting.size === 0) ctx.broadcast(message);
  else
    for (let peer = 0; peer < ctx.nodes; peer++)
      if (peer !== ctx.self) ctx.send(peer, withCommits(waiting, peer, message));
}
