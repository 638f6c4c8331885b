/** Reads the flow-model inputs of systems in which reads and writes follow different flows. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { type Entry, readCluster, readFlowInputs } from "../flow/flow-inputs.ts";
import { type Action, type Flow, HEADER } from "../flow/message-flow.ts";

/**
 * Like `readFlowInputs`, but the payload is the size of a whole value rather than the mean over reads and
 * writes.
 *
 * @throws DomainError if the system does not run `protocol`
 */
export function readRegisterInputs(
  where: string,
  protocol: string,
  system: SystemSpec,
  workload: WorkloadSpec,
  entry: Entry = "any",
): ReturnType<typeof readFlowInputs> {
  readFlowInputs(where, protocol, entry, system, workload);
  return readWholeValues(where, entry, system, workload);
}

/** Like `readRegisterInputs`, for a model that checks the protocol and its options itself. */
export function readWholeValues(
  where: string,
  entry: Entry,
  system: SystemSpec,
  workload: WorkloadSpec,
): ReturnType<typeof readCluster> {
  const { replyPayload, requestDelay } = readCluster(where, entry, system, workload);
  return { ...readCluster(where, entry, system, { ...workload, reads: 0 }), replyPayload, requestDelay };
}

export const READS = {
  tex: "\\rho",
  dimension: "one",
  min: 0,
  max: 1,
  default: 0,
  meaning: "fraction of operations that are reads",
} as const;

/** Returns the flow of a write, whose value is in the request alone. `reads` is the workload's fraction of reads. */
export const asWrite = (reads: number, flow: Flow): Flow => ({ ...flow, replyFactor: reads > 0 ? 0 : 1 });

/** Returns the flow of a read, whose value is in the reply alone. */
export const asRead = (reads: number, flow: Flow): Flow => ({
  ...flow,
  request: HEADER,
  replyFactor: reads > 0 ? 1 / reads : 1,
});

/** Splits a fraction `share` of the operations into writes and reads. */
export const writesAndReads = (reads: number, write: Flow, read: Flow, share = 1): Flow[] => [
  asWrite(reads, { ...write, share: share * (1 - reads) }),
  asRead(reads, { ...read, share: share * reads }),
];

/** Adds reads that run `does` at the node of a write. Without reads, the write stays the only flow. */
export const withReads = (reads: number, write: Flow, does: readonly Action[]): Flow[] =>
  reads > 0 ? writesAndReads(reads, write, { at: write.at, does, quorums: [] }) : [write];

/** Returns the fraction of uniformly chosen keys that equal each node's index, modulo the number of nodes. */
export const ringShares = (keys: number, nodes: number): number[] =>
  Array.from({ length: Math.min(keys, nodes) }, (_, node) => Math.ceil((keys - node) / nodes) / keys);
