/**
 * A brute-force linearizability oracle. It tries every subset of the unknown writes in every order, against
 * one store for all keys, and shares no code with the checkers.
 */
import type { CheckedOperation } from "../../core/history-types.ts";

/**
 * Returns true if some completion of the history has an order that respects real time and explains all reads.
 */
export function bruteForceLinearizable(history: readonly CheckedOperation[]): boolean {
  const done = history.filter(({ outcome }) => outcome === "ok");
  const perhaps = history.filter(({ outcome, kind }) => outcome === "unknown" && kind === "write");
  for (let choice = 0; choice < 1 << perhaps.length; choice++) {
    const chosen = perhaps.filter((_, i) => (choice >> i) & 1);
    if (someOrder([...done, ...chosen], [])) return true;
  }
  return false;
}

function someOrder(left: readonly CheckedOperation[], order: readonly CheckedOperation[]): boolean {
  if (left.length === 0) return explains(order);
  return left.some((next) =>
    someOrder(
      left.filter((operation) => operation !== next),
      [...order, next],
    ),
  );
}

function explains(order: readonly CheckedOperation[]): boolean {
  const store = new Map<number, number>();
  for (const [i, operation] of order.entries()) {
    // No later operation in the order may have ended before this one was invoked.
    if (order.slice(i + 1).some((late) => late.outcome === "ok" && late.completed < operation.invoked))
      return false;
    if (operation.kind === "write") store.set(operation.key, operation.value);
    else if ((store.get(operation.key) ?? -1) !== operation.value) return false;
  }
  return true;
}

/** Returns the verdict to expect from a checker. It is `unknown` if no operation could have taken effect. */
export function verdictOf(
  history: readonly Pick<CheckedOperation, "kind" | "outcome">[],
  isExplained: boolean,
): "linearizable" | "violation" | "unknown" {
  if (!isExplained) return "violation";
  return history.some((row) => row.outcome === "ok" || (row.outcome === "unknown" && row.kind === "write"))
    ? "linearizable"
    : "unknown";
}
