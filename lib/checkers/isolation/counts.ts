/**
 * Counts how many transactions exhibit each isolation anomaly.
 *
 * A transaction is counted if it read or overwrote a version illegally, or if it closed a dependency cycle
 * with transactions that completed before it. These are the transactions that a serialization graph testing
 * (SGT) scheduler would abort at commit (P. A. Bernstein, V. Hadzilacos & N. Goodman, "Concurrency control
 * and recovery in database systems", 1987, ch. 4). A lost update or write skew between two transactions
 * therefore counts once.
 */
import type { CheckedTransaction } from "../../core/history-types.ts";
import { ISOLATION_ANOMALIES, type IsolationAnomaly } from "./anomalies.ts";
import { checkTransactions } from "./check-transactions.ts";
import { Dependencies } from "./dependencies.ts";
import { ForbiddenCycles, nameCycle } from "./forbidden-cycles.ts";
import type { IsolationOptions } from "./isolation.ts";
import { stageOfAnomaly, stagesOfLevel } from "./levels.ts";
import { ISOLATION_RULES } from "./rules.ts";

/** The number of transactions in a history that exhibit each isolation anomaly. */
export interface IsolationCounts {
  /** Number of transactions that are known to have committed. */
  readonly transactions: number;
  /**
   * Number of transactions that exhibit each anomaly. A transaction with several anomalies is counted once,
   * under the anomaly that the weakest isolation level forbids.
   */
  readonly anomalies: Readonly<Record<IsolationAnomaly, number>>;
}

/**
 * Counts the transactions that exhibit each isolation anomaly.
 *
 * The count for `no order` is always 0, because only `isolation` searches for it.
 *
 * @param history a transaction history, as for `isolation`
 * @param options.level counts only anomalies that this level forbids. Defaults to `strict-serializable`,
 *   which forbids all of them.
 * @throws DomainError if the history is empty or malformed
 * @throws UsageError if the level is unknown
 * @example
 * isolationAnomalies([{ id: 0, client: 1, accesses: [{ kind: "read", key: 3, value: 7 }], invoked: 0, completed: 0.5, outcome: "ok" }]).anomalies["garbage read"]; // => 1
 */
export function isolationAnomalies(
  history: readonly CheckedTransaction[],
  options: Partial<IsolationOptions> = {},
): IsolationCounts {
  const stages = stagesOfLevel("isolationAnomalies", options.level ?? "strict-serializable");
  checkTransactions("isolationAnomalies", history);
  const found = new Dependencies("isolationAnomalies", history, ISOLATION_RULES);
  const names = Object.keys(ISOLATION_ANOMALIES) as IsolationAnomaly[];
  const anomalies = Object.fromEntries(names.map((name) => [name, 0])) as Record<IsolationAnomaly, number>;
  const counted = new Uint8Array(found.transactions.length);
  for (const stage of stages) {
    for (const { anomaly, by } of found.faults) {
      if (counted[by] === 1 || stageOfAnomaly(anomaly) !== stage) continue;
      counted[by] = 1;
      anomalies[anomaly]++;
    }
    new ForbiddenCycles(found, stage, ISOLATION_RULES, counted).eachClosing((_, links) => {
      anomalies[nameCycle(stage, links, found)]++;
    });
  }
  return { transactions: found.counts.filter((counts) => counts).length, anomalies };
}
