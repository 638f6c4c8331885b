/** Divides the uses that a reply waited for into steps, each of which ends when a message has crossed the network. */
import { type Booked, chainOf, REPLY, REQUEST, type Use } from "./ledger.ts";

export const CLIENT = "client";

/** The message with which a step ends, between two roles. */
export interface Hop {
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  /** Whether the step is part of the client's latency only. */
  readonly isOfClient: boolean;
  /** Whether the sender sent this kind of message to several nodes. */
  readonly isBroadcast?: boolean;
}

/** Hops of one kind are one step, because a path that repeats them may visit the roles in any order. */
export const hopKey = ({ kind, isOfClient }: Hop): string => `${kind} ${isOfClient}`;

export interface TracedStep {
  readonly hop: Hop;
  readonly uses: readonly Use[];
}

/** @param roles the role of each node */
export function stepsOf(
  booked: Booked,
  roles: readonly string[],
): { readonly steps: TracedStep[]; readonly isWhole: boolean } {
  const roleOf = (node: number): string => roles[node] ?? CLIENT;
  const back: Use[] = [];
  let last = booked.reply;
  for (; last?.kind === REPLY && ["out", "delay"].includes(last.activity); last = last.cause)
    back.unshift(last);
  const { uses, isWhole } = chainOf({ ...booked, reply: last });
  const steps: TracedStep[] = [];
  let begun = 0;
  for (const [i, { activity, node, peer, kind }] of uses.entries()) {
    if (activity !== "delay") continue;
    const isOfClient = i === 0 && kind === REQUEST;
    const isCopy = (use: Use): boolean => use.activity === "delay" && use.node === node && use.kind === kind;
    const isBroadcast = booked.uses.some((use) => isCopy(use) && use.peer !== peer);
    steps.push({
      hop: { from: roleOf(node), to: roleOf(peer), kind, isOfClient, isBroadcast },
      uses: uses.slice(begun, i + 1),
    });
    begun = i + 1;
  }
  const reply = { from: roleOf(last?.node ?? -1), to: CLIENT, kind: REPLY };
  steps.push({ hop: { ...reply, isOfClient: false }, uses: uses.slice(begun) });
  if (back.length > 0) steps.push({ hop: { ...reply, isOfClient: true }, uses: back });
  return { steps, isWhole };
}
