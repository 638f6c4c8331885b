/** The way of replies from every node to a client that waits for several of them. */
import { type Distribution, deterministic, scaled } from "../../core/distributions.ts";
import type { ClientPlace, Delays } from "./flow-inputs.ts";

/** Returns the mean delay from each node to some clients. Unless they state it, they are taken to be at their node's site. */
export function meanReplyDelays(
  delays: Delays,
  { replica, roundTrip, replyDelays }: ClientPlace,
): readonly number[] {
  return replyDelays ?? delays.map((row) => Math.max(row[replica].mean, (roundTrip ?? 0) / 2));
}

/** Returns the distributions of those delays. Each varies like another link of its node. */
export function replyLinks(delays: Delays, place: ClientPlace): Distribution[] {
  return meanReplyDelays(delays, place).map((mean, node) => {
    const like = delays[node][node === place.replica ? (node + 1) % delays.length : place.replica];
    return mean > 0 && like.mean > 0 ? scaled(like, mean / like.mean) : deterministic(mean);
  });
}
