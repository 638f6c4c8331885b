/** Protocols whose handlers a test writes in place, and hand-made uses. */
import type { SystemSpec } from "../../core/spec/system.ts";
import { defineProtocol, type ProtocolDefinition } from "../../protocols/define-protocol.ts";
import type { Operation } from "../../simulation/protocol.ts";
import { MACHINES } from "../structures.fixture.ts";
import type { Activity, Booked, Use } from "./ledger.ts";
import type { Subject } from "./subject.ts";

interface Body {
  readonly operation: Operation;
  /** The size in bytes. Defaults to 40. */
  readonly size?: number;
}
type Note = ({ readonly kind: "ping" } & Body) | ({ readonly kind: "pong" } & Body);

interface State {
  count: number;
  readonly waiting: Operation[];
}

type Definition = ProtocolDefinition<Record<never, never>, State, Note>;
export type Program = Partial<Omit<Definition, "messages">> & Partial<Definition["messages"]>;

let programs = 0;

/** Builds a system. By default, a request pings node 1, a ping causes a pong, and a pong causes the reply. */
export function programmed(
  { ping, pong, ...fields }: Program,
  machines: Partial<SystemSpec> = {},
): SystemSpec {
  const definition: Definition = {
    name: `test-program-${++programs}`,
    entry: "leader",
    answers: "none",
    boot: () => ({ count: 0, waiting: [] }),
    bytes: ({ size = 40 }) => size,
    request: (_node, operation, context) => context.send(1, { kind: "ping", operation }),
    messages: {
      ping:
        ping ?? ((_node, { operation }, from, context) => context.send(from, { kind: "pong", operation })),
      pong: pong ?? ((_node, { operation }, _from, context) => context.reply(operation, operation.id)),
    },
    ...fields,
  };
  return { ...defineProtocol(definition)(MACHINES), ...machines };
}

/** Returns a use of node 0 that takes one second. */
export const use = (activity: Activity, changes: Partial<Use> = {}): Use => ({
  activity,
  node: 0,
  peer: -1,
  kind: "data",
  bytes: 0,
  seconds: 1,
  ready: 0,
  end: 1,
  cause: null,
  ...changes,
});

export const bookedOf = (...uses: Use[]): Booked => ({
  place: 0,
  start: use("request", { seconds: 0, end: 0 }),
  reply: null,
  uses,
});

/** Returns a request whose uses each cause the next, without a wait. The last one ends the reply. */
export function inSequence(...uses: Use[]): Booked {
  const booked = bookedOf();
  for (const one of uses) {
    const cause = booked.reply ?? booked.start;
    booked.reply = { ...one, cause, ready: cause.end, end: cause.end + one.seconds };
    booked.uses.push(booked.reply);
  }
  return booked;
}

/** Returns a subject whose protocol counts as shipped with Protolab, instead of as a user's. */
export function asShipped(subject: Subject): Subject {
  const { isUserDefined: _, ...protocol } = subject.protocol;
  return { ...subject, protocol };
}
