/** The commands that a log orders: single operations and batches, and the keys that they access. */
import type { Step } from "../../semantics/transaction.ts";
import type { Context, Operation } from "../../simulation/protocol.ts";

/** Several operations that a protocol replicates as one. `bytes` is the total size of the written values. */
interface Batch extends Operation {
  readonly members: readonly Operation[];
}

/** Lowest ID of a batch, far above the ID of any operation. */
const FIRST_BATCH_ID = 2 ** 52;

/**
 * Returns a 51-bit digest of the operations' IDs. Protocols compare commands by ID, and a retried operation
 * can be in several batches, so no member's ID can identify a batch.
 */
function digest(operations: readonly Operation[]): number {
  let low = 1;
  let high = 2;
  for (const { id } of operations) {
    low = Math.imul(low ^ (low >>> 15), 0x85ebca6b) + id + 1;
    high = Math.imul(high ^ (high >>> 13) ^ low, 0xc2b2ae35);
  }
  return (high >>> 13) * 2 ** 32 + (low >>> 0);
}

/** Returns the total size of the values that the operations write, in bytes. */
export function writtenBytes(operations: readonly Operation[]): number {
  let bytes = 0;
  for (const operation of operations) if (operation.kind === "write") bytes += operation.bytes;
  return bytes;
}

/** Returns the size of the values in an operation's reply, in bytes. */
export const readBytes = ({ kind, bytes, span = 1 }: Operation): number =>
  kind === "read" ? bytes * span : 0;

/** Combines operations into one command. Apply and answer its members, never the command itself. */
export function commandOf(members: readonly Operation[]): Operation {
  if (members.length === 1) return members[0];
  const batch: Batch = {
    id: FIRST_BATCH_ID + digest(members),
    kind: members.some(({ kind }) => kind === "write") ? "write" : "read",
    key: members[0].key,
    bytes: writtenBytes(members),
    client: -1,
    handle: -1,
    members,
  };
  return batch;
}

/** Returns the client operations in a command. A no-op (null) has none. */
export const operationsOf = (command: Operation | null): readonly Operation[] =>
  command === null ? [] : ((command as Partial<Batch>).members ?? [command]);

/** Returns whether an operation's result does not depend on the state, so that it is known at the commit. */
export const isPlainWrite = ({ kind, call }: Operation): boolean => kind === "write" && call === undefined;

/** Replies to the plain writes of a committed command, which need not have executed. */
export function acknowledgeWrites(
  command: Operation | null,
  ctx: Pick<Context<unknown, never>, "reply">,
): void {
  for (const operation of operationsOf(command))
    if (isPlainWrite(operation)) ctx.reply(operation, operation.id);
}

/** A read or write of one key. */
export type KeyAccess = Pick<Operation, "key" | "kind">;

const stepsOf = ({ call }: Operation): readonly Step[] | null =>
  call?.semantics.name === "transaction" ? (call.given as readonly Step[]) : null;

/** Returns whether a command is neither a batch, a scan, nor a transaction. */
export const hasOneKey = (command: Operation): boolean =>
  command.id < FIRST_BATCH_ID && command.span === undefined && stepsOf(command) === null;

interface Footprint {
  readonly accesses: readonly KeyAccess[];
  readonly kinds: ReadonlyMap<number, KeyAccess["kind"]>;
}

/** Cache of the keys of each command with several keys, which every replica looks up many times. */
const footprints = new WeakMap<Operation, Footprint>();

function footprintOf(command: Operation): Footprint {
  const known = footprints.get(command);
  if (known !== undefined) return known;
  const kinds = new Map<number, KeyAccess["kind"]>();
  const add = (key: number, kind: KeyAccess["kind"]): void => {
    if (kinds.get(key) !== "write") kinds.set(key, kind);
  };
  for (const member of operationsOf(command)) {
    const steps = stepsOf(member);
    if (steps !== null) for (const [kind, key] of steps) add(key, kind === "w" ? "write" : "read");
    else for (let i = 0; i < (member.span ?? 1); i++) add(member.key + i, member.kind);
  }
  const footprint = { kinds, accesses: Array.from(kinds, ([key, kind]) => ({ key, kind })) };
  footprints.set(command, footprint);
  return footprint;
}

/** Returns one access for each key of a command. A key that is both read and written counts as written. */
export function keyAccesses(command: Operation | null): readonly KeyAccess[] {
  if (command === null) return [];
  return hasOneKey(command) ? [command] : footprintOf(command).accesses;
}

/** Returns whether two commands interfere: they access a common key, and at least one of them writes it. */
export function interfere(a: Operation | null, b: Operation | null): boolean {
  if (a === null || b === null || (a.kind === "read" && b.kind === "read")) return false;
  if (hasOneKey(b)) return hasOneKey(a) ? a.key === b.key : interfere(b, a);
  const { kinds } = footprintOf(b);
  return keyAccesses(a).some(({ key, kind }) =>
    kind === "write" ? kinds.has(key) : kinds.get(key) === "write",
  );
}
