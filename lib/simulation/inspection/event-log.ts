/** Logs handler calls with their inputs, actions, and resulting states, under any driver. Runs are unaffected. */

import { formatQuantity } from "../../core/units.ts";
import { type AnyProtocol, type MessageShape, readTimerName, timerName } from "../protocol.ts";
import type { MessageGuard } from "./message-guard.ts";
import { abridged, type Focus, mentions, valueText } from "./value-text.ts";

/** One call of a handler. */
export interface LoggedEvent {
  /** Seconds since the start of the run. In a random walk, the number of the action. */
  readonly time: number;
  /** The handler's location, such as `node 2` or `client 0`. */
  readonly at: string;
  /** The request, message, or timer that was handled. */
  readonly trigger: string;
  /** The handler's sends, disk writes, timers, and replies, in order. */
  readonly actions: readonly string[];
  /** The state after the handler. */
  readonly state: string;
}

export interface LogOptions {
  /** Logs only the events that carry this request or that it causes. By default, the latest events are kept. */
  readonly request?: number;
  /** The key of that request, whose entries are shown in states. */
  readonly key?: number;
  readonly from?: number;
  readonly to?: number;
  /** Stops the run at the first handler that changes a sent message. */
  readonly guard?: MessageGuard;
}

type Driver = Readonly<Record<"self" | "nodes" | "step", number>> & { readonly reached?: number };
type Call = readonly [method: string, ...given: unknown[]];
type Handler = (...given: never[]) => unknown;

const MAX_EVENTS = 200;
const LOGGED = [
  "send",
  "broadcast",
  "persist",
  "setTimer",
  "setWorkTimer",
  "work",
  "clearTimer",
  "reply",
  "refuse",
  "tag",
];

const nameOf = ({ nodes }: Driver, at: number): string =>
  at < nodes ? `node ${at}` : `client ${at - nodes}`;
const messageText = ({ kind, ...fields }: MessageShape): string => `${kind} ${valueText(fields)}`;

export class EventLog {
  readonly events: LoggedEvent[] = [];
  /** Whether events were left out because there were too many. */
  isTruncated = false;
  /** The messages that logged events sent and nobody has handled, and the timers that they left running. */
  readonly pending: { readonly at: number; readonly cause: unknown; readonly text: string }[] = [];
  /** The messages that logged events sent or received. */
  readonly messages = new Set<unknown>();
  readonly options: LogOptions;
  private readonly contexts = new WeakMap<Driver, Driver>();
  private calls: Call[] = [];

  constructor(options: LogOptions = {}) {
    this.options = options;
  }

  /** Returns the protocol with its handlers logged. */
  attach(protocol: AnyProtocol): AnyProtocol {
    const table = (field: "messages" | "timers" | "commands", position: number): never =>
      Object.fromEntries(
        Object.entries(protocol[field] ?? {}).map(([name, handler]) => [
          name,
          this.logged(protocol, field, name, handler, position),
        ]),
      ) as never;
    return {
      ...protocol,
      boot: this.logged(protocol, "boot", "boot", protocol.boot, 0) as never,
      request: this.logged(protocol, "request", "request", protocol.request, 2),
      messages: table("messages", 3),
      timers: table("timers", 1),
      ...(protocol.commands && { commands: table("commands", 2) }),
    };
  }

  /** Returns a context that notes the calls of `LOGGED` methods and forwards everything to the driver. */
  private contextOf(driver: Driver): Driver {
    const get = (_: Driver, name: string): unknown => {
      const member = Reflect.get(driver, name);
      if (typeof member !== "function") return member;
      return (...given: unknown[]) => {
        if (LOGGED.includes(name)) this.calls.push([name, ...given]);
        if (name === "broadcast" || (name === "send" && given[0] !== driver.self))
          this.options.guard?.sent(given.at(-1) as MessageShape);
        return member.apply(driver, given);
      };
    };
    if (!this.contexts.has(driver)) this.contexts.set(driver, new Proxy(driver, { get }));
    return this.contexts.get(driver) as Driver;
  }

  /** @param position the index of the context among the handler's arguments */
  private logged(
    protocol: AnyProtocol,
    field: string,
    name: string,
    handler: Handler,
    position: number,
  ): (...given: unknown[]) => unknown {
    const { request, from = 0, to = Number.POSITIVE_INFINITY, guard } = this.options;
    return (...given) => {
      const driver = given[position] as Driver;
      const time = driver.reached ?? driver.step;
      given[position] = this.contextOf(driver);
      this.calls = [];
      if (time < from || time > to || (request !== undefined && this.isTruncated))
        return handler(...(given as never[]));
      const cause =
        field === "timers" ? timerName(Number(given[2] ?? 0), name) : field === "boot" ? null : given[1];
      const isCaused = this.settle(driver.self, cause);
      let node = field === "boot" ? null : given[0];
      try {
        const result = handler(...(given as never[]));
        node ??= result;
        const change = guard?.change();
        if (change) throw new Error(change);
        return result;
      } finally {
        const { calls } = this;
        for (const [method, timer] of calls)
          if (/Timer|work/.test(method)) this.settle(driver.self, timerKey(timer));
        if (
          request === undefined ||
          isCaused ||
          [cause, ...calls.flat()].some((one) => mentions(one, request))
        ) {
          this.messages.add(cause);
          const trigger =
            field === "messages"
              ? `${messageText(cause as MessageShape)} from ${nameOf(driver, given[2] as number)}`
              : field === "timers"
                ? `timer ${cause}`
                : field === "boot"
                  ? name
                  : `${name} ${valueText(cause)}`;
          const actions = calls.map((call) => this.noteCall(driver, call));
          this.add({
            time,
            at: nameOf(driver, driver.self),
            trigger,
            actions,
            state: stateText(protocol, node, { id: request, key: this.options.key }),
          });
        }
      }
    };
  }

  private add(event: LoggedEvent): void {
    if (this.events.push(event) <= MAX_EVENTS) return;
    this.isTruncated = true;
    this.events.splice(this.options.request === undefined ? 0 : MAX_EVENTS, 1);
  }

  /** Removes a message or timer from `pending`, and returns whether it was there. */
  private settle(node: number, cause: unknown): boolean {
    const index = this.pending.findIndex((one) => one.at === node && one.cause === cause);
    if (index >= 0) this.pending.splice(index, 1);
    return index >= 0;
  }

  /** Updates `pending` for a call of a logged handler, and describes the call. */
  private noteCall(driver: Driver, [method, first, second]: Call): string {
    const { self, nodes } = driver;
    if (method === "send" || method === "broadcast") {
      const message = (second ?? first) as MessageShape;
      const receivers =
        method === "send" ? [first as number] : [...Array(nodes).keys()].filter((to) => to !== self);
      this.messages.add(message);
      for (const at of receivers)
        this.pending.push({ at, cause: message, text: `${message.kind} to ${nameOf(driver, at)}` });
      return `${method} ${messageText(message)}${method === "send" ? ` to ${nameOf(driver, receivers[0])}` : ""}`;
    }
    if (/Timer|work/.test(method)) {
      const cause = timerKey(first);
      this.settle(self, cause);
      if (second === undefined) return `clear timer ${first}`;
      this.pending.push({ at: self, cause, text: `timer ${first} at ${nameOf(driver, self)}` });
      return `set timer ${first} to ${formatQuantity(second as number, "time")}`;
    }
    return `${method} ${valueText(first)}${second === undefined ? "" : ` with ${valueText(second)}`}`;
  }
}

/** Returns a timer's name as its handler sees it, which cannot tell `retry/0` from `retry`. */
function timerKey(name: unknown): string {
  const [handler, value] = readTimerName(String(name));
  return timerName(value, handler);
}

function stateText({ describe }: AnyProtocol, node: unknown, focus: Focus): string {
  const { isRemoteClient, clientState } = Object(node);
  if (isRemoteClient) return valueText(clientState, focus);
  return node === null || describe === undefined
    ? valueText(node, focus)
    : abridged(describe(node as object));
}

/** Says which messages and timers of a request could still lead to a reply. */
export function pendingText({ pending, isTruncated }: EventLog): string {
  if (isTruncated) return `it caused over ${MAX_EVENTS} events`;
  if (pending.length === 0) return "no message or timer is pending for it";
  return `in flight, lost, or pending: ${[...new Set(pending.map(({ text }) => text))].join(", ")}`;
}
