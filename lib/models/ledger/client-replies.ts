/** The f + 1 replies that the client of a BFT protocol waits for (Castro and Liskov 1999, §4.1). */
import { type Cluster, shareAt } from "../flow/cycle-model.ts";
import { overClients } from "../flow/flow-inputs.ts";
import { replyTime } from "../flow/flow-load.ts";
import { span } from "../flow/flow-model.ts";
import { meanReplyDelays } from "../flow/reply-delays.ts";
import { quorumOf } from "./byzantine-costs.ts";

export const REPLIES = {
  replies: {
    kind: "choice",
    choices: ["quorum", "contact"],
    default: "quorum",
    tex: "\\mathit{replies}",
    meaning:
      "whether a client waits for f + 1 replies from any nodes, or for that of the node that it contacted",
  },
} as const;
export type Replies = { readonly replies: (typeof REPLIES.replies.choices)[number] };

export const REPLY_WAIT = {
  replyWait: span("W_r", "mean time from the reply of the client's node until the client has enough replies"),
} as const;

/** Returns the number of replies that a client waits for. */
export const repliesNeeded = (nodes: number, { replies }: Replies): number =>
  replies === "quorum" ? nodes - quorumOf(nodes) + 1 : 1;

/** A cluster whose clients wait for `needed` replies. If that is more than 1, every node replies to every request. */
export interface ReplyingCluster extends Cluster {
  readonly needed: number;
}

export const replying = (cluster: Cluster, own: Replies): ReplyingCluster => ({
  ...cluster,
  needed: repliesNeeded(cluster.delays.length, own),
});

/** Returns the fraction of all requests that a node replies to. */
export const repliedAt = (cluster: ReplyingCluster, node: number): number =>
  cluster.needed > 1 ? 1 : shareAt(cluster, node);

/** Returns the mean time to send the replies of a block of `size` requests, up to a given request's own. */
export const repliesTime = (cluster: ReplyingCluster, size: number): number =>
  overClients(cluster.clients, ({ replica }) => 1 + (size * repliedAt(cluster, replica)) / 2) *
  replyTime(cluster.costs);

/**
 * Returns the mean time from the arrival of the contacted node's reply until a client has enough replies.
 *
 * @param commits when each node commits the request
 */
export function replyWait({ clients, delays, needed }: ReplyingCluster, commits: readonly number[]): number {
  if (needed === 1) return 0;
  return overClients(clients, (place) => {
    const arrivals = meanReplyDelays(delays, place).map((delay, node) => commits[node] + delay);
    return arrivals.toSorted((a, b) => a - b)[needed - 1] - arrivals[place.replica];
  });
}
