/**
 * EPaxos on the wire and on the disk: sizes, records of instances, and a command as one number.
 *
 * Source: Moraru et al., SOSP 2013, §4; sizes are own estimates, settings tell them.
 */

import type { Settings } from "./settings.ts";
import type { Ctx, EPaxosCheckpoint, EPaxosDurable, EPaxosMessage, EPaxosRecord, Instance } from "./state.ts";

export const messageBytes = (m: EPaxosMessage | EPaxosRecord, settings: Settings): number => {
  const operation = "operation" in m && !("brief" in m && m.brief) ? m.operation : null;
  const deps = "deps" in m ? 4 * m.deps.length : 0;
  return settings.headerBytes + deps + (operation?.kind === "write" ? operation.bytes : 0);
};

const recordsOf = (record: object): readonly EPaxosRecord[] =>
  "commits" in record ? (record as EPaxosCheckpoint).commits : [record as EPaxosRecord];

/** A commit's record tells the attributes; the command stands on the disk with the vote, where there was one. */
function bytesOfRecord(record: EPaxosRecord, settings: Settings): number {
  const isKnown = record.voted >= 0 && (record.status === "committed" || record.status === "executed");
  return messageBytes(isKnown ? { ...record, operation: null } : record, settings);
}

export function recordBytes(record: object, settings: Settings): number {
  return recordsOf(record).reduce((bytes, one) => bytes + bytesOfRecord(one, settings), 0);
}

/** One number of a command and its attributes, for claims. */
export function fingerprint({ operation, seq, deps }: Pick<Instance, "operation" | "seq" | "deps">): number {
  let hash = seq;
  for (const dep of deps) hash = (Math.imul(hash, 31) + dep + 1) | 0;
  return (operation === null ? 0 : operation.id + 1) * 2 ** 20 + ((hash >>> 0) % 2 ** 20);
}

export function recordOf(instance: Instance): EPaxosRecord {
  const { replica, index, operation, seq, deps, status, ballot, voted, quorum } = instance;
  return { replica, index, operation, seq, deps, status, ballot, voted, quorum };
}

/** Writes an instance down as it is. */
export function save(instance: Instance, ctx: Ctx): void {
  ctx.persist(recordOf(instance));
}

/** Above every replica's number: an instance is told by its index and its replica in one number. */
const MOST_REPLICAS = 2 ** 20;

export const durable = {
  empty: (): EPaxosDurable => ({ instances: new Map() }),
  store(disk: EPaxosDurable, record: object): void {
    for (const one of recordsOf(record)) disk.instances.set(one.index * MOST_REPLICAS + one.replica, one);
  },
};
