/**
 * Multi-key transactions, expressed as a list of steps.
 *
 * Each step reads a key and optionally writes it. Because every write reads first, the checker can infer each
 * key's version order from the results alone. The step format follows Kingsbury & Alvaro, "Elle: Inferring
 * Isolation Anomalies from Experimental Observations", VLDB 14(3), 2020, §2.
 */
import { type Access, NO_VALUE } from "../core/history-types.ts";
import type { RandomStream } from "../core/random/random.ts";
import type { KeySelection, Plain, SemanticsDefinition } from "./semantics.ts";
import { SharedArray } from "./shared-array.ts";

/** A transaction step. `["r", 3]` reads key 3, and `["w", 3, 17]` reads it and then writes 17. */
export type Step = readonly [kind: "r", key: number] | readonly [kind: "w", key: number, value: number];

export const readsOf = (steps: readonly Step[]): number => steps.filter(([kind]) => kind === "r").length;

/** The result of a committed transaction. */
export interface TransactionAnswer {
  /** The value that each step read, or -1 for a key that was never written. */
  readonly saw: readonly number[];
  /**
   * The value that was written, if it differs from the values in the steps. This happens in a store that
   * retries a transaction, because each attempt writes its own value.
   */
  readonly wrote?: number;
}

/** After this many repeated keys, the rest are drawn uniformly, because the distribution may have too few keys. */
const MAX_REPEATS = 1000;

/** Generates a transaction's steps on distinct random keys. */
function drawSteps(
  random: RandomStream,
  id: number,
  { size, reads, key, count = size }: KeySelection,
): Step[] {
  const keys = new Set<number>();
  for (let repeats = 0; keys.size < size;) {
    const before = keys.size;
    keys.add(repeats < MAX_REPEATS ? key() : random.integer(count));
    if (keys.size === before) repeats++;
  }
  return Array.from(keys, (one) => (random.uniform() < reads ? ["r", one] : ["w", one, id]));
}

/** Placeholder for a read that is missing from the result. No transaction writes this value. */
const UNREPORTED = -2;

/** Returns a transaction's reads and writes for the checker, or null if its result is unknown. */
export function accessesOf(steps: readonly Step[], answer: Plain | undefined): readonly Access[] | null {
  if (answer === undefined) return null;
  const { saw, wrote } = answer as unknown as TransactionAnswer;
  return steps.flatMap(([kind, key, value], i): Access[] => {
    const read: Access = { kind: "read", key, value: saw[i] ?? UNREPORTED };
    return kind === "r" ? [read] : [read, { kind: "write", key, value: wrote ?? (value as number) }];
  });
}

/** Transaction semantics. All keys share one state, to which replicas apply transactions one at a time. */
export const transaction: SemanticsDefinition<SharedArray> = {
  name: "transaction",
  initial: new SharedArray(NO_VALUE),
  together: true,
  calls: {
    transact: {
      meaning: "atomically reads `transactionSize` keys and writes some of them; returns the values read",
      reads: (...steps: readonly Step[]) => steps.every(([kind]) => kind === "r"),
      draw: (random, { id, keys }) => (keys === undefined ? [["w", 0, id]] : drawSteps(random, id, keys)),
      apply(values, ...steps: readonly Step[]) {
        const saw = steps.map(([, key]) => values.get(key));
        let after = values;
        for (const [kind, key, value] of steps) if (kind === "w") after = after.with(key, value as number);
        return [after, { saw }];
      },
    },
  },
};
