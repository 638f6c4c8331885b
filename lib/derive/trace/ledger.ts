/** The uses of CPUs, links, and disks that requests cause, and the chain of them for which a reply waits. */

/** The kinds of use. `out` and `in` are its links, `delay` is the network, and `work` is a worker beside the CPU. */
export type Activity =
  | "request"
  | "receive"
  | "send"
  | "reply"
  | "compute"
  | "execute"
  | "work"
  | "timer"
  | "disk"
  | "out"
  | "delay"
  | "in";

export interface Use {
  readonly activity: Activity;
  /** The node, or the location of a client, whose number follows those of the nodes. */
  readonly node: number;
  /** The other end of a message, or -1. */
  readonly peer: number;
  /** The kind of message that is sent, received, or handled. */
  readonly kind: string;
  readonly bytes: number;
  readonly seconds: number;
  /** The time at which the use could have begun if its resource had been free. */
  readonly ready: number;
  readonly end: number;
  readonly cause: Use | null;
}

/** All uses from the start of one request until that of the next. */
export interface Booked {
  readonly place: number;
  readonly start: Use;
  /** The last use before the client had its reply. Null if it got none. */
  reply: Use | null;
  readonly uses: Use[];
}

/** The kinds of the messages between clients and nodes. */
export const REQUEST = "request";
export const REPLY = "reply";

export const byCodePoint = (a: string, b: string): number => Number(a > b) - Number(a < b);

export const ON_CPU: readonly Activity[] = ["receive", "send", "reply", "compute", "execute"];

/** Times that differ by less are equal. The costs of a probe are far larger. */
const ROUNDING = 2 ** -44;
export const isSameTime = (a: number, b: number): boolean => Math.abs(a - b) < ROUNDING;

/** The activities that do not use the CPU. Each one has a separate resource at every node. */
const OFF_CPU: readonly Activity[] = ["out", "delay", "in", "disk", "work", "timer", "request"];

/** Returns a number that identifies the resource and the node of a use. */
const resourceOf = ({ activity, node }: Use): number =>
  node * (OFF_CPU.length + 1) + OFF_CPU.indexOf(activity) + 1;

/**
 * Returns the copies whose transmission a message waited for, ending with its own or a later one. They are those ahead
 * of it on a link that takes turns, and all that overlap with it on a link that is shared fairly.
 */
export function copiesUntil(copy: Use, onLink: readonly Use[]): Use[] {
  let busy: Use[] = [];
  let free = Number.NEGATIVE_INFINITY;
  for (const one of [...onLink].sort((a, b) => a.ready - b.ready)) {
    if (one.ready > free - ROUNDING) {
      if (busy.includes(copy)) break;
      busy = [];
      free = one.ready;
    }
    busy.push(one);
    free += one.seconds;
  }
  const inTurn = busy.filter(({ end }) => end <= copy.end + ROUNDING);
  const together = busy.filter(({ ready }) => ready < copy.end);
  const missOf = (copies: readonly Use[]): number =>
    Math.abs(copies.reduce((end, { seconds }) => end + seconds, copies[0].ready) - copy.end);
  return [inTurn, together, [copy]].reduce((best, one) =>
    missOf(one) < missOf(best) - ROUNDING ? one : best,
  );
}

export interface Chain {
  /** The uses that the reply waited for, in order. */
  readonly uses: readonly Use[];
  /** False if they do not lead back to the request, because the reply waited for a round or a timer. */
  readonly isWhole: boolean;
}

/** Walks back from a reply. After a wait, it follows the resource's previous user, and otherwise the cause. */
export function chainOf({ start, reply, uses }: Booked): Chain {
  const busy = Map.groupBy(
    uses.filter(({ seconds }) => seconds > 0),
    resourceOf,
  );
  const previous = (use: Use): Use | undefined =>
    busy.get(resourceOf(use))?.find((one) => one !== use && isSameTime(one.end, use.end - use.seconds));
  const chain: Use[] = [];
  // A slower incoming link passes a message while it is being sent.
  let isOverlapped = false;
  let at = reply;
  while (at !== null && at !== start && at.end >= start.end) {
    const use: Use = at;
    if (use.activity === "out") {
      const copies = copiesUntil(use, busy.get(resourceOf(use)) ?? [use]);
      chain.push(...copies.filter((one) => !(isOverlapped && one === use)).reverse());
      at = copies[0].cause;
    } else if (use.activity === "in") {
      const waited = !isSameTime(use.end, (use.cause as Use).end);
      if (waited) chain.push(use);
      at = (waited && previous(use)) || use.cause;
      isOverlapped = waited && at === use.cause;
    } else {
      chain.push(use);
      const waited = use.end - use.seconds > use.ready + ROUNDING;
      at = (waited && previous(use)) || use.cause;
      isOverlapped &&= use.activity === "delay";
    }
  }
  return { uses: chain.reverse(), isWhole: at === start };
}
