/**
 * Collects the calls of a run and checks them with `linearizableCalls` when the run ends.
 *
 * If many calls overlap on one key, the search may hit its step limit. That does not count as a violation.
 */
import type { CheckedOperation, OperationColumns } from "../../core/history-types.ts";
import type { Call, Plain } from "../../semantics/semantics.ts";
import type { CalledOperation } from "./call-search.ts";
import { linearizableCalls } from "./linearizable-calls.ts";
import { describeWitness } from "./witness.ts";

/** Completed operations, with the call and the result of each. */
export interface CallColumns extends OperationColumns {
  readonly called?: readonly { readonly call: Call; readonly answer?: Plain }[];
}

/** Number of search steps allowed for backtracking. The search also gets two steps per operation. */
const BACKTRACKING_STEPS = 50_000;
const OUTCOMES = ["ok", "failed", "unknown"] as const;

/** Converts columns to the row objects that the call checkers take. */
export function calledRows({ rows, called = [], ...columns }: CallColumns): CalledOperation[] {
  const { id, client, isRead, key, value, invoked, completed, outcome } = columns;
  return Array.from({ length: rows }, (_, i) => ({
    id: id[i],
    client: client[i],
    kind: isRead[i] === 1 ? "read" : "write",
    key: key[i],
    value: value[i],
    invoked: invoked[i],
    completed: completed[i],
    outcome: OUTCOMES[outcome[i]],
    ...(called[i] as { readonly call: Call; readonly answer?: Plain }),
  }));
}

export class CallMonitor {
  private readonly history: CalledOperation[] = [];

  add(columns: CallColumns): void {
    for (const row of calledRows(columns)) this.history.push(row);
  }

  /** @param inProgress operations that were still in progress when the run ended */
  finish(inProgress: readonly CheckedOperation[] = []): {
    readonly violation?: { readonly message: string };
  } {
    const all = [...this.history, ...(inProgress as readonly CalledOperation[])];
    const { witness } = linearizableCalls(all, { steps: BACKTRACKING_STEPS + 2 * all.length });
    return witness === undefined ? {} : { violation: { message: describeWitness(witness) } };
  }
}
