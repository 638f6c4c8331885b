/**
 * Stores the results of calls while their replies are in flight. A reply carries only a number, which is an
 * index into this store.
 *
 * A retried operation can get two replies, and they can differ if the protocol has a bug. The first to arrive
 * wins.
 */
import type { Plain } from "../../../semantics/semantics.ts";
import type { Operation } from "../../protocol.ts";

export class CallReplies {
  private readonly results = new Map<number, Plain[]>();

  /** Stores a result and returns the index for its reply to carry. */
  keep({ id }: Operation, answer: Plain): number {
    const answers = this.results.get(id);
    if (answers !== undefined) return answers.push(answer) - 1;
    this.results.set(id, [answer]);
    return 0;
  }

  /** Returns the result for the reply that arrived, and discards the operation's other results. */
  take({ id }: Operation, value: number): Plain | undefined {
    const answers = this.results.get(id);
    this.results.delete(id);
    return answers?.[value];
  }

  clear(): void {
    this.results.clear();
  }
}
