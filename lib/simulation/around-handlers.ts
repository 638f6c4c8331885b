/** Adds hooks around a protocol's handlers. */
import type { AnyProtocol } from "./protocol.ts";

type Handler = (node: object, what?: unknown, from?: unknown, context?: unknown) => void;
type Handlers = Readonly<Record<string, Handler>>;

/**
 * Returns a copy of the protocol that calls two hooks around every handler that can modify a node.
 *
 * @param before called with the node before each handler runs
 * @param after called with the node after each handler, and after `boot`
 */
export function aroundHandlers(
  protocol: AnyProtocol,
  before: (node: object) => void,
  after: (node: object) => void,
): AnyProtocol {
  const around =
    (handler: Handler): Handler =>
    (node, what, from, context) => {
      if (protocol.clientMessages && "isRemoteClient" in node) return handler(node, what, from, context);
      before(node);
      handler(node, what, from, context);
      after(node);
    };
  const all = (handlers: object): never =>
    Object.fromEntries(
      Object.entries(handlers as Handlers).map(([name, handler]) => [name, around(handler)]),
    ) as never;
  return {
    ...protocol,
    messages: all(protocol.messages),
    timers: all(protocol.timers),
    ...(protocol.commands === undefined ? {} : { commands: all(protocol.commands) }),
    request: around(protocol.request as Handler) as AnyProtocol["request"],
    boot: (context, durable) => {
      const node = protocol.boot(context, durable);
      after(node);
      return node;
    },
  };
}
