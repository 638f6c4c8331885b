/** Fills in the optional fields of a user's protocol definition. */
import { withStoredKeys } from "../core/settings/preferred-names.ts";
import type { AnyProtocol, Operation } from "../simulation/protocol.ts";

/** The fields of a definition that the defaults depend on. */
interface PartialDefinition {
  readonly name: string;
  readonly answers?: unknown;
  readonly durable?: unknown;
}

/** Default message size excluding values, the same as in the built-in protocols. */
const HEADER_BYTES = 64;

/**
 * Estimates the size of a message or record: a header plus any writes found in its fields or array fields.
 */
function estimateBytes(body: object): number {
  let bytes = HEADER_BYTES;
  for (const part of Object.values(body) as unknown[])
    for (const value of Array.isArray(part) ? (part as unknown[]) : [part]) {
      const { kind, bytes: size } = (value ?? {}) as Partial<Operation>;
      if (typeof size === "number" && kind !== "read") bytes += size;
    }
  return bytes;
}

/** The fields of `Protocol` that are named differently in a user's protocol definition. */
const RENAMED_FIELDS = {
  asksOnce: { preferredName: "noWriteRetry" },
  liars: { preferredName: "maxByzantine" },
  moments: { preferredName: "recoveryConditions" },
};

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
    ...withStoredKeys(definition.name, RENAMED_FIELDS, given),
  } as unknown as AnyProtocol;
}
