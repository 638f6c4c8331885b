/** Minimizes and formats witnesses: small sets of operations that demonstrate a violation. */
import { type CheckedOperation, NO_VALUE } from "../../core/history-types.ts";
import { ANOMALIES, type Anomaly } from "./anomalies.ts";
import type { CalledOperation } from "./call-search.ts";

/** A minimal counterexample to linearizability: removing any one of its operations removes the violation. */
export interface Witness {
  /**
   * The kind of anomaly, classified from the key's full history. The witness's operations may not be enough
   * to identify the kind. For example, they may include only one of the reads that reveal a lost write.
   */
  readonly anomaly: Anomaly;
  readonly key: number;
  /** In order of invocation. */
  readonly operations: readonly CheckedOperation[];
}

/**
 * Minimizes a violating history by removing ever smaller chunks of operations, as in delta debugging.
 *
 * When the last write of a value is removed, the reads of that value are removed too. Otherwise, those reads
 * would create a different anomaly.
 */
export function shrink(
  operations: readonly CheckedOperation[],
  isWrong: (operations: readonly CheckedOperation[]) => boolean,
): readonly CheckedOperation[] {
  let kept = operations;
  for (let size = Math.max(1, kept.length >> 1); ;) {
    const before = kept.length;
    for (let at = kept.length - size; at > -size; at -= size) {
      const rest = without(kept, kept.slice(Math.max(0, at), at + size));
      if (rest.length > 0 && isWrong(rest)) kept = rest;
    }
    if (size === 1 && kept.length === before) return kept;
    size = Math.max(1, size >> 1);
  }
}

function without(
  operations: readonly CheckedOperation[],
  dropped: readonly CheckedOperation[],
): readonly CheckedOperation[] {
  const gone = new Set(dropped);
  const rest = operations.filter((operation) => !gone.has(operation));
  const written = new Set(rest.filter(({ kind }) => kind === "write").map(({ value }) => value));
  const orphaned = new Set(dropped.filter(({ kind }) => kind === "write").map(({ value }) => value));
  return rest.filter(({ kind, value }) => kind === "write" || written.has(value) || !orphaned.has(value));
}

/** Sorts operations by invocation time, then by completion time, then by ID. */
export function inOrder(operations: readonly CheckedOperation[]): readonly CheckedOperation[] {
  return [...operations].sort((a, b) => a.invoked - b.invoked || a.completed - b.completed || a.id - b.id);
}

/** Formats a time in seconds with nine significant digits, enough to distinguish operations. */
function seconds(time: number): string {
  return `${Number(time.toPrecision(9))} s`;
}

/** Formats an operation's start time, end time, and outcome. */
export function describeSpan({
  invoked,
  completed,
  outcome,
}: Pick<CheckedOperation, "invoked" | "completed" | "outcome">): string {
  const end = { ok: "to", failed: "rejected at", unknown: "no reply by" }[outcome];
  return `${seconds(invoked)} ${end} ${seconds(completed)}`;
}

/** Formats an operation: its client, its action and result, and its times. */
export function describeOperation(operation: CheckedOperation): string {
  const { client, kind, value, outcome } = operation;
  const { call, answer: result } = operation as Partial<CalledOperation>;
  const answer = value === NO_VALUE ? "nothing" : `${value}`;
  const resultText = outcome === "ok" && result !== undefined ? ` → ${JSON.stringify(result)}` : "";
  const callText = call === undefined ? null : `${call}${resultText}`;
  const action =
    callText !== null
      ? callText
      : kind === "write"
        ? `write ${value}`
        : `read ${outcome === "ok" ? `→ ${answer}` : ""}`;
  return `client ${client}: ${action.trim()}, ${describeSpan(operation)}`;
}

/**
 * Formats a linearizability witness as text: the key and the anomaly, then one line per operation.
 *
 * @example
 * describeWitness({ anomaly: "phantom value", key: 3, operations: [{ id: 0, client: 1, kind: "read", key: 3, value: 7, invoked: 0, completed: 0.5, outcome: "ok" }] }).split("\n")[1]; // => "  client 1: read → 7, 0 s to 0.5 s"
 */
export function describeWitness(witness: Witness): string {
  return [
    `key ${witness.key}: ${witness.anomaly}: ${ANOMALIES[witness.anomaly]}`,
    ...witness.operations.map((operation) => `  ${describeOperation(operation)}`),
  ].join("\n");
}
