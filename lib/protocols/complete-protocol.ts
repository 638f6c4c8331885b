/** Fills in the optional fields of a user's protocol definition. */
import { contentsOf } from "../simulation/inspection/message-guard.ts";
import type { AnyProtocol, Operation } from "../simulation/protocol.ts";

/** The fields of a definition that the defaults depend on. */
interface PartialDefinition {
  readonly name: string;
  readonly answers?: unknown;
  readonly durable?: unknown;
}

/** Default message size excluding values, the same as in the built-in protocols. */
const HEADER_BYTES = 64;

/** Returns the payload of a write, or of any other object with a field `bytes`. */
const statedBytes = ({ kind, bytes }: Partial<Operation>): number | undefined =>
  typeof bytes !== "number" ? undefined : kind === "read" ? 0 : bytes;

/** Returns the size of a string or a list of numbers, or 0 if it fits into the header. */
function bulkBytes(part: unknown): number {
  const isNumbers = Array.isArray(part) && typeof part[0] === "number";
  const size = typeof part === "string" ? part.length : isNumbers ? 8 * part.length : 0;
  return size > HEADER_BYTES ? size : 0;
}

/**
 * Returns the default size of a message or record: 64 B, plus the payloads, long strings, and long lists of numbers
 * that it holds at any depth.
 *
 * @example
 * estimateBytes({ kind: "store", entries: [{ bytes: 1000 }] }); // => 1064
 */
export function estimateBytes(body: object): number {
  let bytes = 0;
  let inner: Set<object> | undefined;
  const add = (object: object): void => {
    for (const part of contentsOf(object)) {
      bytes += bulkBytes(part);
      if (typeof part !== "object" || part === null || part === body) continue;
      const size = ArrayBuffer.isView(part) ? part.byteLength : statedBytes(part);
      if (size === undefined) inner = (inner ?? new Set()).add(part);
      else bytes += size;
    }
  };
  add(body);
  // The loop also visits the objects that it adds, each of them once.
  if (inner !== undefined) for (const object of inner) add(object);
  return HEADER_BYTES + Math.max(bytes, statedBytes(body) ?? 0);
}

/** Returns a complete protocol, with defaults for the fields that the definition omits. */
export function completeProtocol(definition: PartialDefinition): AnyProtocol {
  const given = Object.fromEntries(
    Object.entries(definition).filter(([key, value]) => value !== undefined && key !== "mutants"),
  );
  const isRegister = (definition.answers ?? "register") === "register";
  return {
    title: definition.name.replaceAll("-", " "),
    source: "user-defined",
    promises: isRegister ? "every read returns the last value written" : "not stated",
    assumes: definition.durable === undefined ? "nodes do not crash" : "persisted records survive crashes",
    leavesOut: "not stated",
    parameters: {},
    entry: "any",
    ready: () => true,
    timers: {},
    always: {},
    sometimes: {},
    bytes: estimateBytes,
    recordBytes: estimateBytes,
    refuses: true,
    ...given,
  } as unknown as AnyProtocol;
}
