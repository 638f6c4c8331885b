/** Converts recorded transaction calls to the form that the isolation checker takes. */
import type {
  Access,
  CheckedOperation,
  CheckedTransaction,
  IsolationLevel,
} from "../../core/history-types.ts";
import { accessesOf, type Step, type TransactionAnswer } from "../../semantics/transaction.ts";
import { type CallColumns, calledRows } from "../linearizability/call-monitor.ts";
import type { CalledOperation } from "../linearizability/call-search.ts";
import { isolationAnomalies } from "./counts.ts";
import { isolation } from "./isolation.ts";
import { describeIsolation } from "./witness.ts";

/**
 * Converts a history of calls to transactions.
 *
 * A store that retries a transaction writes different values on each attempt. An observed value from an
 * attempt other than the acknowledged one is attributed to a separate, aborted transaction. If a transaction
 * got no reply, its last observed attempt is the one that may have committed.
 */
export function transactionsOf(history: readonly CalledOperation[]): CheckedTransaction[] {
  const answered = history.map(({ call, answer }) => accessesOf(call.given as readonly Step[], answer));
  // Maps each value that was read to the keys that it was read from.
  const seen = new Map<number, Set<number>>();
  const last = new Map<number, number>();
  for (const { kind, key, value } of answered.flatMap((accesses) => accesses ?? [])) {
    if (kind === "read") seen.set(value, (seen.get(value) ?? new Set()).add(key));
    last.set(Math.floor(value), Math.max(value, last.get(Math.floor(value)) ?? value));
  }
  // A store that retries transactions reports the values that it actually wrote. A log-based store writes
  // exactly the values given in the transaction's steps.
  const attempts = history.some(
    ({ answer }) => (answer as TransactionAnswer | undefined)?.wrote !== undefined,
  );
  const transactions = history.map(({ id, client, call, invoked, completed, outcome }, i) => {
    const blind = (call.given as readonly Step[]).flatMap(([kind, key, value]): Access[] =>
      kind === "w"
        ? [{ kind: "write", key, value: attempts ? (last.get(id) ?? id) : (value as number) }]
        : [],
    );
    const accesses = answered[i] ?? blind;
    for (const access of accesses) if (access.kind === "write") seen.delete(access.value);
    return { id, client, invoked, completed, outcome, accesses };
  });
  const byId = new Map(attempts ? transactions.map((one) => [one.id, one]) : []);
  const aborted = [...seen].flatMap(([value, keys]): CheckedTransaction[] => {
    const later = byId.get(Math.floor(value));
    if (later === undefined) return [];
    const accesses = later.accesses.flatMap(({ kind, key }): Access[] =>
      kind === "write" && keys.has(key) ? [{ kind, key, value }] : [],
    );
    // Give aborted attempts negative IDs, so that all IDs stay unique.
    return [{ ...later, id: -1 - value, outcome: "failed", accesses }];
  });
  return [...transactions, ...aborted];
}

/** Describes a violation of the isolation level, or returns null if none is found. */
export function isolationViolation(
  history: readonly CheckedOperation[],
  level: IsolationLevel,
  onVerdict?: (isDecided: boolean) => void,
): string | null {
  if (history.length === 0) return null;
  const { verdict, witness, transactions } = isolation(
    transactionsOf(history as readonly CalledOperation[]),
    { level },
  );
  onVerdict?.(verdict !== "unknown" || transactions === 0);
  return witness === undefined ? null : describeIsolation(witness);
}

/** Collects the transactions of a run and checks their isolation when it ends. */
export class TransactionMonitor {
  private readonly history: CalledOperation[] = [];
  private readonly level: IsolationLevel;

  constructor(level: IsolationLevel) {
    this.level = level;
  }

  add(columns: CallColumns): void {
    for (const row of calledRows(columns)) this.history.push(row);
  }

  /** @param inProgress operations that were still in progress when the run ended */
  finish(inProgress: readonly CheckedOperation[] = []): {
    readonly violation?: { readonly message: string };
  } {
    for (const row of inProgress) this.history.push(row as CalledOperation);
    const message = isolationViolation(this.history, this.level);
    return message === null ? {} : { violation: { message } };
  }

  /**
   * Counts all transactions and those that violate serializability. If the isolation level is serializable or
   * stronger, skips the check and reports 0 violations.
   */
  counts(): Readonly<Record<"transactions" | "anomalous", number>> {
    if (this.history.length === 0) return { transactions: 0, anomalous: 0 };
    if (this.level.endsWith("serializable")) return { transactions: this.history.length, anomalous: 0 };
    const { transactions, anomalies } = isolationAnomalies(transactionsOf(this.history), {
      level: "serializable",
    });
    return { transactions, anomalous: Object.values(anomalies).reduce((sum, count) => sum + count, 0) };
  }
}
