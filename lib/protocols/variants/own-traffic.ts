/** Charges for the messages and records that a variant's own handlers create, whose fields its base does not know. */
import type { AnyProtocol, Context, MessageShape } from "../../simulation/protocol.ts";
import { estimateBytes } from "../complete-protocol.ts";

type Driver = Context<unknown, MessageShape>;

const ownMessages = new WeakSet<object>();
const contexts = new WeakMap<Driver, Driver>();

function marked(message: MessageShape): MessageShape {
  ownMessages.add(message);
  return message;
}

/** Returns the context for a variant's handlers, which marks their messages and records. */
export function variantContext(driver: Driver): Driver {
  const known = contexts.get(driver);
  if (known !== undefined) return known;
  const own: Partial<Driver> = {
    send: (to, message) => driver.send(to, marked(message)),
    broadcast: (message) => driver.broadcast(marked(message)),
    persist: (record) => driver.persist({ ...record, isOfVariant: true }),
  };
  const get = (_: Driver, name: keyof Driver): unknown => {
    const member = own[name] ?? driver[name];
    return typeof member === "function" ? member.bind(driver) : member;
  };
  const context = new Proxy(driver, { get });
  contexts.set(driver, context);
  return context;
}

/** Returns the base's sizes and disk, extended to a variant's traffic. Its records cost a write, but restore nothing. */
export function withOwnTraffic(base: AnyProtocol): Partial<AnyProtocol> {
  const { durable } = base;
  return {
    bytes(message, settings) {
      const usual = message.kind in base.messages ? base.bytes(message, settings) : 0;
      return ownMessages.has(message) ? Math.max(usual, estimateBytes(message)) : usual;
    },
    recordBytes: (record, settings) =>
      "isOfVariant" in record ? estimateBytes(record) : (base.recordBytes?.(record, settings) ?? 0),
    ...(durable && {
      durable: {
        ...durable,
        store(disk, record, rules) {
          if (!("isOfVariant" in record)) durable.store(disk, record, rules);
        },
      },
    }),
  };
}
