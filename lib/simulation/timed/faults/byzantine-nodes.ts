/**
 * Byzantine nodes. Such a node either runs one of the protocol's known bugs or runs the normal handlers with
 * `context.isByzantine` set, which lets them equivocate.
 *
 * The protocol is wrapped only in runs that have such a fault. Once a node has been Byzantine, its claims are
 * ignored, and its state is excluded from invariants and recovery conditions.
 */
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import type { NodeId } from "../../../core/spec/system.ts";
import type { AnyProtocol, Context, MessageShape } from "../../protocol.ts";

/** The context fields that are read or overridden while a Byzantine node's handler runs. */
type MutableContext = {
  -readonly [K in keyof Pick<Context<never, MessageShape>, "self" | "rules" | "isByzantine">]: Context<
    never,
    MessageShape
  >[K];
};
type Handler = (...given: readonly unknown[]) => unknown;
type Handlers = Readonly<Record<string, Handler>>;

export class Deviants {
  /**
   * The nodes that are currently Byzantine, each with the buggy protocol that it runs, or null if it
   * equivocates.
   */
  private readonly active = new Map<NodeId, AnyProtocol | null>();
  private readonly ever = new Set<NodeId>();
  private readonly protocol: AnyProtocol;

  constructor(protocol: AnyProtocol) {
    this.protocol = protocol;
  }

  /** Returns whether a node has been Byzantine at any point in the run. */
  has(node: NodeId): boolean {
    return this.ever.has(node);
  }

  begin(node: NodeId, bug: string | undefined): void {
    this.ever.add(node);
    this.active.set(node, bug === undefined ? null : (this.protocol.bugs?.[bug] ?? null));
  }

  end(node: NodeId): void {
    this.active.delete(node);
  }

  /** Returns a protocol that dispatches each handler to the version that the current node is running. */
  wrapProtocol(): AnyProtocol {
    const { protocol } = this;
    const table = (name: "messages" | "timers" | "commands", context: number): never =>
      Object.fromEntries(
        Object.keys(protocol[name] ?? {}).map((key) => [
          key,
          (...given: readonly unknown[]) =>
            this.dispatch(given[context] as MutableContext, (own) =>
              ((own[name] ?? {}) as Handlers)[key](...given),
            ),
        ]),
      ) as never;
    return {
      ...protocol,
      messages: table("messages", 3),
      timers: table("timers", 1),
      ...(protocol.commands === undefined ? {} : { commands: table("commands", 2) }),
      request: (node, operation, context) =>
        this.dispatch(context as MutableContext, (own) => own.request(node, operation, context)),
      boot: (context, durable) =>
        this.dispatch(context as MutableContext, (own) => own.boot(context, durable)),
    };
  }

  private dispatch<Result>(context: MutableContext, handle: (own: AnyProtocol) => Result): Result {
    const bug = this.active.get(context.self);
    if (bug === undefined) return handle(this.protocol);
    const { rules } = context;
    context.isByzantine = bug === null;
    if (bug !== null) context.rules = bug.rules;
    try {
      return handle(bug ?? this.protocol);
    } finally {
      context.isByzantine = false;
      context.rules = rules;
    }
  }
}

/** Creates the tracker of Byzantine nodes. Returns null if there is no Byzantine fault. */
export const deviantsOf = (protocol: AnyProtocol, faults: readonly FaultSpec[] = []): Deviants | null =>
  faults.some((spec) => spec.fault === "lying") ? new Deviants(protocol) : null;
