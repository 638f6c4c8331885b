/**
 * Handlers that run at the client. They are merged into the protocol's own, so every driver can run them. A client
 * on a node's machine shares that node's address, and the kind of a message decides which of the two receives it.
 */
import { DomainError } from "../core/errors.ts";
import type { AnyProtocol, Context, MessageShape, NodeId, Operation } from "../simulation/protocol.ts";

const METHODS = [
  ...(["send", "setTimer", "clearTimer", "reply", "refuse", "tag", "isAwaited"] as const),
  ...(["localTime", "wallTime", "roundTripTo", "regionOf", "began", "ended", "observed"] as const),
];

/** The context of a client's handlers. Its `broadcast` reaches every node. A client has no disk. */
export type ClientContext<Settings, Message extends MessageShape, Rules = unknown> = Pick<
  Context<Settings, Message, Rules>,
  (typeof METHODS)[number] | "broadcast" | "self" | "nodes" | "settings" | "rules" | "random"
>;

/** The part of a protocol that runs at the client. All users at one location share one `Client` state. */
export interface ClientHandlers<Settings, Client, Message extends MessageShape, Rules = unknown> {
  /** Creates the state of a client location, just before its first event. */
  boot(context: ClientContext<Settings, Message, Rules>): Client;
  /** Starts a request, or retries it. Finish it with `context.reply`, in this or a later handler. */
  request(client: Client, operation: Operation, context: ClientContext<Settings, Message, Rules>): void;
  /** Handlers of the message kinds that nodes send to clients. */
  readonly messages: {
    readonly [Kind in Message["kind"]]?: (
      client: Client,
      message: Extract<Message, { kind: Kind }>,
      from: NodeId,
      context: ClientContext<Settings, Message, Rules>,
    ) => void;
  };
  readonly timers?: Readonly<
    Record<string, (client: Client, context: ClientContext<Settings, Message, Rules>, value: number) => void>
  >;
}

type Driver = Context<unknown, MessageShape>;
type AnyContext = ClientContext<unknown, MessageShape>;
export type AnyClient = ClientHandlers<unknown, unknown, MessageShape>;

function clientContext(driver: Driver): AnyContext {
  const { self, nodes, settings, rules, random } = driver;
  const methods = Object.fromEntries(METHODS.map((name) => [name, driver[name].bind(driver)]));
  const broadcast = (message: MessageShape): void => {
    for (let to = 0; to < nodes; to++) driver.send(to, message);
  };
  return { ...methods, self, nodes, settings, rules, random, broadcast } as AnyContext;
}

/** Returns a protocol whose requests start in the client's handlers. */
export function withClient(protocol: AnyProtocol, client: AnyClient): AnyProtocol {
  // A restarted node has a new state object, so its client starts afresh too.
  const hosted = new WeakMap<object, readonly [state: unknown, context: AnyContext]>();
  const clientAt = (host: object, driver: object): readonly [unknown, AnyContext] => {
    const known = hosted.get(host);
    if (known !== undefined) return known;
    const context = clientContext(driver as Driver);
    // Event logs and the exhaustive search see only state that the host holds.
    const { clientState } = Object.assign(host, { clientState: client.boot(context) });
    hosted.set(host, [clientState, context]);
    return clientAt(host, driver);
  };
  for (const table of ["messages", "timers"] as const)
    for (const name of Object.keys(client[table] ?? {}))
      if (Object.hasOwn(protocol[table], name))
        throw new DomainError(
          `${protocol.name}: ${name} must be in only one of ${table} and client.${table}`,
        );
  const messages = { ...protocol.messages };
  const timers = { ...protocol.timers };
  for (const [kind, handle] of Object.entries(client.messages))
    messages[kind] = (host, message, from, driver) => {
      const [state, context] = clientAt(host, driver);
      handle?.(state, message, from, context);
    };
  for (const [name, fire] of Object.entries(client.timers ?? {}))
    timers[name] = (host, driver, value = 0) => fire(...clientAt(host, driver), value);
  const request: AnyProtocol["request"] = (host, operation, driver) => {
    const [state, context] = clientAt(host, driver);
    client.request(state, operation, context);
  };
  return {
    ...protocol,
    entry: "any",
    request,
    messages,
    timers,
    clientMessages: Object.keys(client.messages),
  };
}
