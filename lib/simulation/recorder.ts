/**
 * Records a time window of a run as plain data for a space-time diagram.
 *
 * The recorder wraps the protocol's handlers and the engine's methods from outside, so unrecorded runs pay
 * nothing for it. It draws no random numbers, so recording does not change a run.
 */

import type { SystemSpec } from "../core/spec/system.ts";
import type { SpaceTime, TraceMark, TraceMessage, TraceSpan } from "../core/trace.ts";
import { nodeNames } from "./node-names.ts";
import { type AnyProtocol, type MessageShape, type Operation, timerName } from "./protocol.ts";
import type { Clients } from "./timed/clients/clients.ts";
import type { TimedEngine } from "./timed/engine.ts";
import { FaultEngine } from "./timed/faults/fault-engine.ts";
import { cutsOf, nodeSpansOf } from "./timed/faults/fault-trace.ts";

/** A time window within a run, in virtual seconds. */
export interface Window {
  readonly from: number;
  readonly to: number;
}

type Draft = { -readonly [K in keyof TraceMessage]: TraceMessage[K] };
type Span = { -readonly [K in keyof TraceSpan]: TraceSpan[K] };
type Mark = { -readonly [K in keyof TraceMark]: TraceMark[K] };

/**
 * Names passed to `context.claim` that do not represent a commit. The diagram draws every other claim as a
 * commit.
 */
const NON_COMMIT_CLAIMS: readonly string[] = ["leader", "proposed"];
/** Maximum number of messages recorded in a window. */
const MAX_MESSAGES = 1_000_000;

/** Records one run. */
export class Recorder {
  private readonly window: Window;
  private readonly protocol: AnyProtocol;
  private readonly messages: Draft[] = [];
  /** The message or operation behind each entry of `messages`. */
  private readonly bodies: object[] = [];
  private readonly spans: Span[] = [];
  private readonly marks: TraceMark[] = [];
  /** The reply that each mark of an answer stands for. */
  private readonly replies = new Map<Mark, Draft>();
  private readonly quorumEdges = new Set<number>();
  private readonly committed = new Set<string>();
  /**
   * The commits that the current handler has made since its last reply. Each entry has the name passed to
   * `context.claim` and the commit's mark in the diagram.
   */
  private commitsSinceReply: { readonly what: string; readonly mark: Mark }[] = [];
  /** Indexes of unhandled messages, by message object and receiver. A broadcast shares one object. */
  private readonly inFlight = new Map<MessageShape, Map<number, number[]>>();
  private readonly leading: (Span | null)[] = [];
  private readonly terms = new Map<number, number>();
  /** Index of the message being handled, or -1. */
  private handling = -1;
  private engine: TimedEngine | null = null;
  private clients: Clients | null = null;

  constructor(protocol: AnyProtocol, window: Window) {
    this.protocol = protocol;
    this.window = window;
  }

  /** Returns the protocol with every handler wrapped for recording. */
  listening(): AnyProtocol {
    const { protocol } = this;
    const messages = Object.entries(protocol.messages as Record<string, (...args: unknown[]) => void>).map(
      ([kind, handler]) => [
        kind,
        (node: unknown, message: unknown, from: unknown, ctx: unknown): void => {
          this.beginHandling(message as MessageShape, from as number);
          handler(node, message, from, ctx);
          this.endHandling(node as object);
        },
      ],
    );
    const timers = Object.entries(protocol.timers).map(([name, handler]) => [
      name,
      (node: object, ctx: never, set = 0): void => {
        this.mark("timer", timerName(set, name));
        handler(node, ctx, set);
        this.endHandling(node);
      },
    ]);
    return {
      ...protocol,
      messages: Object.fromEntries(messages) as AnyProtocol["messages"],
      timers: Object.fromEntries(timers) as AnyProtocol["timers"],
      request: (node, operation, ctx) => {
        this.recordRequest(operation);
        protocol.request(node, operation, ctx);
        this.endHandling(node);
      },
    };
  }

  /** Intercepts the engine's sends, claims, replies, and disk writes. */
  listenTo(engine: TimedEngine, clients: Clients | null): void {
    this.engine = engine;
    this.clients = clients;
    const send = engine.send.bind(engine);
    engine.send = (to, message) => {
      const { sent, dropped, duplicated } = engine;
      send(to, message);
      if (engine.sent > sent)
        this.recordSend(to, message, engine.dropped > dropped, engine.duplicated > duplicated);
    };
    engine.broadcast = (message) => {
      for (let to = 0; to < engine.nodes; to++) if (to !== engine.self) engine.send(to, message);
    };
    const claim = engine.claim.bind(engine);
    engine.claim = (what, slot, value) => {
      claim(what, slot, value);
      this.claimed(what, slot, value);
    };
    const reply = engine.reply.bind(engine);
    engine.reply = (operation, value, seen, answer) => {
      const wasOpen = !engine.holdsReply(operation) && clients?.isOpen(operation) === true;
      this.labelCommit(operation);
      reply(operation, value, seen, answer);
      if (wasOpen) this.recordReply(operation);
    };
    engine.disks.forEach((disk, node) => {
      if (disk === null) return;
      const start = disk.startNext.bind(disk);
      disk.startNext = (now) => {
        const before = disk.busy;
        const end = start(now);
        if (end >= 0)
          this.span({ process: node, kind: "writes", from: end - (disk.busy - before), to: end, label: "" });
        return end;
      };
    });
  }

  private get clock(): number {
    return (this.engine as TimedEngine).reached;
  }

  private inWindow(time: number): boolean {
    return time >= this.window.from && time <= this.window.to;
  }

  private recordSend(to: number, message: MessageShape, dropped: boolean, duplicated: boolean): void {
    const engine = this.engine as TimedEngine;
    const { network } = engine;
    const sent = this.clock;
    if (!this.inWindow(sent) || this.messages.length >= MAX_MESSAGES) return;
    const left = sent + network.egressWait + network.transmission;
    const arrivals =
      engine instanceof FaultEngine ? engine.arrivalsOfLast : [network.firstBit + network.transmission];
    const bytes = this.protocol.bytes(message, engine.settings);
    const draft = (arrived: number | null, fate?: Draft["fate"]): Draft => ({
      from: engine.self,
      to,
      kind: message.kind,
      bytes,
      sent,
      left,
      arrived,
      handled: null,
      ...(fate === undefined ? {} : { fate }),
    });
    if (dropped) {
      const cut = engine instanceof FaultEngine && engine.isCutNow(engine.self, to);
      this.add(message, draft(null, cut ? "cut" : "lost"));
      return;
    }
    this.trackInFlight(message, draft(arrivals[0]));
    if (duplicated) this.trackInFlight(message, draft(arrivals[1], "copy"));
  }

  private add(body: object, draft: Draft): number {
    this.bodies.push(body);
    return this.messages.push(draft) - 1;
  }

  private trackInFlight(message: MessageShape, draft: Draft): void {
    const at = this.add(message, draft);
    const ways = this.inFlight.get(message) ?? new Map<number, number[]>();
    this.inFlight.set(message, ways);
    const known = ways.get(draft.to);
    if (known === undefined) ways.set(draft.to, [at]);
    else known.push(at);
  }

  private beginHandling(message: MessageShape, from: number): void {
    const engine = this.engine as TimedEngine;
    const ways = this.inFlight.get(message);
    const here = ways?.get(engine.self);
    this.handling = -1;
    if (ways === undefined || here === undefined || from === engine.self) return;
    // If the message was duplicated, pick the copy that arrived first. A message that was sent before the
    // recorded time window has no entry.
    let best = -1;
    for (const at of here) {
      const { arrived } = this.messages[at];
      if ((arrived ?? 0) > this.clock) continue;
      if (best < 0 || (arrived ?? 0) < (this.messages[best].arrived ?? 0)) best = at;
    }
    if (best < 0) return;
    this.messages[best].handled = this.clock;
    this.handling = best;
    here.splice(here.indexOf(best), 1);
    if (here.length === 0) ways.delete(engine.self);
    if (ways.size === 0) this.inFlight.delete(message);
  }

  /** Opens or closes a leadership span if the handler changed whether its node is the leader. */
  private endHandling(node: object): void {
    const { leads } = this.protocol;
    const { self, nodes } = this.engine as TimedEngine;
    this.handling = -1;
    this.commitsSinceReply = [];
    if (leads === undefined || self >= nodes) return;
    const now = leads(node);
    const before = this.leading[self] ?? null;
    if (now && before === null) {
      const term = this.terms.get(self);
      const label = term === undefined ? "leads" : `term ${term}`;
      const to = Number.POSITIVE_INFINITY;
      const span: Span = { process: self, kind: "leads", from: this.clock, to, label };
      this.leading[self] = span;
      this.spans.push(span);
    } else if (!now && before !== null) {
      before.to = this.clock;
      this.leading[self] = null;
    }
  }

  private claimed(what: string, slot: number, value: number): void {
    if (what === "leader") this.terms.set(value, slot);
    if (NON_COMMIT_CLAIMS.includes(what)) return;
    const name = `${what} ${slot}`;
    if (this.committed.has(name)) return;
    this.committed.add(name);
    const mark = this.mark("commit", name);
    this.commitsSinceReply.push({ what, mark });
    if (this.handling >= 0) this.quorumEdges.add(this.handling);
  }

  /**
   * Relabels a commit in the diagram if a reply immediately follows it. The commit then shows the operation's
   * ID instead of the log index, so that the commit and the reply carry the same number.
   */
  private labelCommit(operation: Operation): void {
    const [committed, another] = this.commitsSinceReply;
    this.commitsSinceReply = [];
    if (committed !== undefined && another === undefined)
      committed.mark.label = `${committed.what} ${operationLabel(operation)}`;
  }

  private recordRequest(operation: Operation): void {
    const clients = this.clients as Clients;
    const engine = this.engine as TimedEngine;
    this.handling = -1;
    if (!clients.isOpen(operation)) return;
    const process = engine.nodes + clients.placeOf(operation);
    const invoked = clients.invoked[operation.handle];
    const arrived = clients.reachedBy(operation, this.clock);
    const last = engine instanceof FaultEngine ? engine.lastSentAt(operation) : invoked;
    const sentAt = last <= arrived ? last : invoked; // A later retry is still in flight.
    if (!this.inWindow(sentAt)) return;
    const isRetry = sentAt > invoked;
    this.marks.push({
      process,
      time: sentAt,
      kind: "invoke",
      label: `${operationLabel(operation)}${isRetry ? " again" : ""}`,
      ...(isRetry && { isRetry }),
    });
    if (process === engine.self) return;
    this.add(operation, {
      from: process,
      to: engine.self,
      kind: operation.kind,
      bytes: this.clientBytes(operation, "write"),
      sent: sentAt,
      left: sentAt,
      arrived,
      handled: this.clock,
    });
  }

  /** Returns the size of a request or a reply, which has a value only for operations of the kind `carrier`. */
  private clientBytes({ kind, bytes }: Operation, carrier: Operation["kind"]): number {
    return Number((this.engine as TimedEngine).settings.headerBytes ?? 0) + (kind === carrier ? bytes : 0);
  }

  private recordReply(operation: Operation): void {
    const engine = this.engine as TimedEngine;
    const clients = this.clients as Clients;
    const place = clients.placeOf(operation);
    const beside = clients.places[place].colocated === engine.self;
    const sent = this.clock;
    if (!this.inWindow(sent)) return;
    const { network } = engine;
    const arrived = beside ? sent : network.firstBit + network.transmission;
    const process = engine.nodes + place;
    const left = beside ? sent : sent + network.egressWait + network.transmission;
    const bytes = this.clientBytes(operation, "read");
    const mark: Mark = { process, time: arrived, kind: "answer", label: operationLabel(operation) };
    this.marks.push(mark);
    if (process === engine.self) return;
    const reply = {
      from: engine.self,
      to: process,
      kind: "answer",
      bytes,
      sent,
      left,
      arrived,
      handled: arrived,
    };
    this.replies.set(mark, reply);
    this.add(operation, reply);
  }

  private mark(kind: TraceMark["kind"], label: string): Mark {
    const mark = { process: (this.engine as TimedEngine).self, time: this.clock, kind, label };
    if (this.inWindow(mark.time)) this.marks.push(mark);
    return mark;
  }

  private span(span: Span): void {
    if (span.to >= this.window.from && span.from <= this.window.to) this.spans.push(span);
  }

  /** Returns the recorded trace. Call it after the run. */
  trace(system: SystemSpec, title: string, shows = (_body: object): boolean => true): SpaceTime {
    const shown = [...this.messages.keys()].filter((i) => shows(this.bodies[i]));
    const engine = this.engine as TimedEngine;
    const { from } = this.window;
    const to = Math.min(this.window.to, engine.end);
    const { sites, placement } = system.network;
    const nodes = nodeNames(
      this.protocol,
      system.settings,
      placement.map((site) => sites[site]),
    );
    const clients = (this.clients?.places ?? []).map(
      (place, i) => `clients${(this.clients?.places.length ?? 0) > 1 ? ` ${i}` : ""} (${sites[place.site]})`,
    );
    const log = engine instanceof FaultEngine ? engine.log : null;
    const spans = [...this.spans, ...(log === null ? [] : nodeSpansOf(log, to))];
    const down = new Map<number, TraceSpan[]>();
    for (const span of spans)
      if (span.kind === "down") down.set(span.process, [...(down.get(span.process) ?? []), span]);
    const clip = <T extends { from: number; to: number }>(list: readonly T[]): T[] =>
      list
        .filter((span) => span.to >= from && span.from <= to)
        .map((span) => ({ ...span, from: Math.max(from, span.from), to: Math.min(to, span.to) }));
    return {
      title,
      processes: [...nodes, ...clients],
      from,
      to,
      messages: shown.map((i) => this.withFate(this.messages[i], down, to)),
      spans: clip(endedByCrash(spans, down)),
      marks: [
        ...this.marks.filter((mark) => !isUnsent(this.replies.get(mark), down)),
        ...(log?.marks ?? []).map(({ node, time, kind, label }) => ({ process: node, time, kind, label })),
      ].filter(({ time }) => time >= from && time <= to),
      cuts: log === null ? [] : clip(cutsOf(log, placement.length, this.messages)),
      quorumEdges: [...shown.keys()].filter((i) => this.quorumEdges.has(shown[i])),
    };
  }

  /**
   * Annotates a message with the reason why it was never handled. A message that arrives after the recorded
   * time window is shown as in flight.
   */
  private withFate(message: Draft, down: DownSpans, end: number): TraceMessage {
    if (isUnsent(message, down)) return { ...message, arrived: null, handled: null, fate: "lost" };
    const { to, arrived, handled, fate } = message;
    if (handled !== null || fate === "lost" || fate === "cut" || arrived === null) return message;
    if (arrived > end) return { ...message, arrived: null };
    if (down.get(to)?.some((span) => span.to >= arrived)) return { ...message, fate: "receiver down" };
    return message;
  }
}

/** Formats an operation, such as `write 7` or `add(1) 7`. */
const operationLabel = ({ id, kind, call }: Operation): string =>
  `${call === undefined ? kind : String(call)} ${id}`;

/** Span kinds that a crash ends. Others, such as a slow CPU or a skewed clock, persist through it. */
const ENDED_BY_CRASH: readonly TraceSpan["kind"][] = ["leads", "writes", "paused"];

/** The intervals during which each crashed node was down. */
type DownSpans = ReadonlyMap<number, readonly TraceSpan[]>;

/** Whether a message's sender crashed before its last bit had left. */
const isUnsent = (message: Draft | undefined, down: DownSpans): boolean =>
  message !== undefined &&
  (message.handled === null || message.kind === "answer") &&
  (down.get(message.from) ?? []).some(({ from }) => from >= message.sent && from < message.left);

function endedByCrash(spans: readonly Span[], down: DownSpans): Span[] {
  return spans.map((span) => {
    if (!ENDED_BY_CRASH.includes(span.kind)) return span;
    const crash = down.get(span.process)?.find((d) => d.from > span.from && d.from < span.to);
    return crash === undefined ? span : { ...span, to: crash.from };
  });
}
