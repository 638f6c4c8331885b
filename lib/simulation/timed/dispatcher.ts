/**
 * Dispatches each message to the handler for its kind.
 *
 * This is the hottest path in the engine. The first four kinds are matched by comparing interned strings,
 * which is a pointer comparison and faster than a keyed property load.
 */
import { unknownName } from "../../core/errors.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import type { AnyProtocol, Context, MessageShape } from "../protocol.ts";

type AnyContext = Context<ValuesOf<ParameterTable>, MessageShape>;
type Handler = (node: object, message: MessageShape, from: number, context: AnyContext) => void;

export class Dispatcher {
  readonly kinds: readonly string[];
  private readonly name: string;
  // Counters for the first four kinds are plain fields, which are the cheapest to increment.
  private count0 = 0;
  private count1 = 0;
  private count2 = 0;
  private count3 = 0;
  private readonly counts: number[];
  private readonly handlers: readonly Handler[];
  /**
   * Maps a message kind to its index, for the kinds after the first four. Composite protocols have dozens of
   * kinds.
   */
  private readonly indexOf: ReadonlyMap<string, number>;
  private readonly k0: string;
  private readonly k1: string;
  private readonly k2: string;
  private readonly k3: string;
  private readonly h0: Handler;
  private readonly h1: Handler;
  private readonly h2: Handler;
  private readonly h3: Handler;

  constructor(protocol: AnyProtocol) {
    this.name = protocol.name;
    this.kinds = Object.keys(protocol.messages);
    this.handlers = this.kinds.map((kind) => (protocol.messages as Record<string, Handler>)[kind]);
    this.counts = this.kinds.map(() => 0);
    this.indexOf = new Map(this.kinds.map((kind, i) => [kind, i]));
    const none: Handler = (_node, message) => {
      throw unknownName(this.name, "message", message.kind, this.kinds);
    };
    const kind = (i: number): string => this.kinds[i] ?? "";
    const handler = (i: number): Handler => this.handlers[i] ?? none;
    [this.k0, this.k1, this.k2, this.k3] = [kind(0), kind(1), kind(2), kind(3)];
    [this.h0, this.h1, this.h2, this.h3] = [handler(0), handler(1), handler(2), handler(3)];
  }

  /** Number of messages handled, in the order of `kinds`. */
  get handled(): readonly number[] {
    const first = [this.count0, this.count1, this.count2, this.count3];
    return this.counts.map((count, i) => first[i] ?? count);
  }

  run(node: object, message: MessageShape, from: number, context: AnyContext): void {
    const kind = message.kind;
    if (kind === this.k0) {
      this.count0++;
      this.h0(node, message, from, context);
    } else if (kind === this.k1) {
      this.count1++;
      this.h1(node, message, from, context);
    } else if (kind === this.k2) {
      this.count2++;
      this.h2(node, message, from, context);
    } else if (kind === this.k3) {
      this.count3++;
      this.h3(node, message, from, context);
    } else {
      this.runRest(node, message, from, context);
    }
  }

  private runRest(node: object, message: MessageShape, from: number, context: AnyContext): void {
    const i = this.indexOf.get(message.kind);
    if (i === undefined) throw unknownName(this.name, "message", message.kind, this.kinds);
    this.counts[i]++;
    const handle = this.handlers[i];
    handle(node, message, from, context);
  }
}
