/**
 * Checks a transaction history against an isolation level.
 *
 * Each level is defined by the anomalies it forbids, most of which are cycles in the dependency graph.
 * Source: A. Adya, "Weak consistency: a generalized theory and optimistic implementations for distributed
 * transactions", PhD thesis, MIT 1999. The levels, with Adya's names:
 *
 * - `read-uncommitted` (PL-1) forbids dirty writes (G0).
 * - `read-committed` (PL-2) also forbids aborted reads, intermediate reads, and circular information flow
 *   (G1).
 * - `snapshot` (PL-SI without real-time constraints) requires that each transaction can be given a start and
 *   a commit point that explain its reads, and that the first committer wins. Snapshots may be stale.
 * - `strong-snapshot` also requires that a transaction sees everything committed before it began (K. Daudjee
 *   & K. Salem, "Lazy database replication with snapshot isolation", VLDB 2006).
 * - `repeatable-read` (PL-2.99) and `serializable` (PL-3) forbid all dependency cycles (G2). They differ only
 *   for predicate reads, which these histories do not contain, so the checker treats them as the same level.
 * - `strict-serializable` also forbids cycles that include real-time edges. If one transaction ends at the
 *   exact instant another begins, the two count as concurrent.
 *
 * A key's version order comes from each write's `replaced` field or, failing that, from the value that the
 * transaction read before it wrote. For blind writes, where neither is available, the checker searches for a
 * valid order and returns `unknown` if the search exceeds `steps`.
 *
 * Aborted transactions have no effect. A transaction with an unknown outcome counts as committed if and only
 * if a committed transaction read or replaced one of its writes.
 */
import { checkKeys, DomainError, show } from "../../core/errors.ts";
import type { CheckedTransaction, IsolationLevel } from "../../core/history-types.ts";
import type { IsolationAnomaly } from "./anomalies.ts";
import { checkTransactions } from "./check-transactions.ts";
import { Dependencies, type Link } from "./dependencies.ts";
import { ForbiddenCycles, nameCycle } from "./forbidden-cycles.ts";
import { stageOfAnomaly, stagesOfLevel } from "./levels.ts";
import { tryOrders } from "./orders.ts";
import { ISOLATION_RULES, type IsolationRules, KIND, STAGE } from "./rules.ts";
import { NO_TRANSACTION } from "./versions.ts";

/** An edge in the dependency graph: the reason that transaction `from` must precede transaction `to`. */
export interface Dependency {
  /**
   * - `ww` (write dependency): `to` overwrote a version that `from` wrote.
   * - `wr` (read dependency): `to` read a version that `from` wrote.
   * - `rw` (anti-dependency): `to` wrote a later version than the one that `from` read.
   * - `rt` (real time): `from` ended before `to` began.
   */
  readonly kind: "ww" | "wr" | "rw" | "rt";
  /** Transaction ID. Null if no transaction wrote the version: the key's initial value, or a garbage read. */
  readonly from: number | null;
  readonly to: number;
  readonly key?: number;
  /**
   * The version involved. Absent on `rt` edges. Also absent if both transactions overwrote the same version
   * in an unknown order.
   */
  readonly value?: number;
}

/** A counterexample: an anomaly and a small set of transactions that exhibits it. */
export interface IsolationWitness {
  readonly anomaly: IsolationAnomaly;
  /**
   * The transactions involved, in order of appearance in `dependencies`. For the `no order` anomaly, they are
   * in order of completion.
   */
  readonly transactions: readonly CheckedTransaction[];
  /** For a cycle, each edge leads to the next and the last leads back to the first. */
  readonly dependencies: readonly Dependency[];
}

/** The result of an isolation check. Only `holds` is a pass; `unknown` is inconclusive. */
export interface Isolation {
  /**
   * The verdict is `unknown` if no transaction committed or the search for a version order exceeded `steps`.
   * At `read-uncommitted` and `read-committed`, it is also `unknown` if that search finds no order.
   */
  readonly verdict: "holds" | "violation" | "unknown";
  readonly level: IsolationLevel;
  /**
   * Number of transactions checked. Excludes aborted transactions. Also excludes those with an unknown
   * outcome whose writes no committed transaction observed.
   */
  readonly transactions: number;
  readonly keys: number;
  /**
   * Present on a violation. Shows an anomaly at the weakest level that the history violates. If the anomaly
   * is a cycle, it is the shortest one that a bounded search found.
   */
  readonly witness?: IsolationWitness;
}

/** Options for `isolation`. */
export interface IsolationOptions {
  readonly level: IsolationLevel;
  /** Step limit for the version-order search. Defaults to 1,000,000, which takes about a second. */
  readonly steps?: number;
}

/**
 * Checks a transaction history against an isolation level.
 *
 * @param history transactions in any order. Written values must be unique per key. Give transactions that are
 *   still in progress the outcome `unknown`.
 * @returns the verdict and, on a violation, a witness that `describeIsolation` can print
 * @throws DomainError if the history is empty or malformed, a transaction ends before it begins, an ID is
 *   repeated, a value is written to the same key twice, or `steps` is less than 1
 * @throws UsageError if the level or an option is unknown
 * @example
 * isolation([{ id: 0, client: 1, accesses: [{ kind: "read", key: 3, value: 7 }], invoked: 0, completed: 0.5, outcome: "ok" }], { level: "serializable" }).witness?.anomaly; // => "garbage read"
 */
export function isolation(history: readonly CheckedTransaction[], options: IsolationOptions): Isolation {
  checkKeys("isolation", "option", options, ["level", "steps"]);
  return checkIsolationWithRules(ISOLATION_RULES, history, options);
}

/** Like `isolation`, but with replaceable rules, so that tests can inject bugs into the checker. */
export function checkIsolationWithRules(
  rules: IsolationRules,
  history: readonly CheckedTransaction[],
  { level, steps = 1e6 }: IsolationOptions,
): Isolation {
  const stages = stagesOfLevel("isolation", level);
  if (!(steps >= 1)) throw new DomainError(`isolation: steps must be >= 1, got ${show(steps)}`);
  checkTransactions("isolation", history);
  const graph = new Dependencies("isolation", history, rules);
  const transactions = graph.counts.filter((counts) => counts).length;
  const summary = { level, transactions, keys: graph.versions.size };
  const violation = findWeakestViolation(graph, stages, rules);
  if (violation !== null) return { verdict: "violation", ...summary, witness: witnessOf(violation, graph) };
  if (transactions === 0) return { verdict: "unknown", ...summary };
  const orderSearch = tryOrders(
    graph.transactions.filter((_, at) => graph.counts[at]),
    level,
    rules,
    steps,
  );
  if (orderSearch.verdict !== "violation") return { verdict: orderSearch.verdict, ...summary };
  return {
    verdict: "violation",
    ...summary,
    witness: noValidOrderWitness(orderSearch.transactions, level, rules),
  };
}

/** Builds the witness for transactions that no version order can explain, with their known dependencies. */
function noValidOrderWitness(
  transactions: readonly CheckedTransaction[],
  level: IsolationLevel,
  rules: IsolationRules,
): IsolationWitness {
  const graph = new Dependencies("isolation", transactions, rules);
  const links = graph.kind.map((kind, i): Link => {
    const version = graph.version[i];
    const from = graph.from[i];
    const to = graph.to[i];
    return { kind, from, to, key: graph.versions.key[version], value: graph.versions.value[version] };
  });
  const members = graph.transactions;
  const isStrict = stagesOfLevel("isolation", level).some(
    (stage) => stage === STAGE.strict || stage === STAGE.recent,
  );
  for (const [from, before] of isStrict ? members.entries() : [])
    for (const [to, after] of members.entries())
      if (rules.precedes(rules.ended(before), after.invoked)) links.push({ kind: KIND.time, from, to });
  return { ...witnessOf({ anomaly: "no order", links }, graph), transactions: members };
}

/** An anomaly and the edges that demonstrate it. */
interface Violation {
  readonly anomaly: IsolationAnomaly;
  readonly links: readonly Link[];
}

/** Returns the first anomaly at the weakest violated level, or null. Non-cycle anomalies take precedence. */
function findWeakestViolation(
  graph: Dependencies,
  stages: readonly number[],
  rules: IsolationRules,
): Violation | null {
  const requestedStage = stages[stages.length - 1];
  const forbiddenCycles = new ForbiddenCycles(graph, requestedStage, rules);
  for (const stage of stages) {
    const violation = graph.faults.find((candidate) => stageOfAnomaly(candidate.anomaly) === stage);
    if (violation !== undefined) return violation;
    if (forbiddenCycles.none) continue;
    const links = (
      stage === requestedStage ? forbiddenCycles : new ForbiddenCycles(graph, stage, rules)
    ).shortest();
    if (links !== null) return { anomaly: nameCycle(stage, links, graph), links };
  }
  return null;
}

const EDGE_LABELS = {
  [KIND.write]: "ww",
  [KIND.overwrite]: "ww",
  [KIND.read]: "wr",
  [KIND.anti]: "rw",
  [KIND.time]: "rt",
} as const;

function witnessOf({ anomaly, links }: Violation, { transactions }: Dependencies): IsolationWitness {
  const members = new Set(links.flatMap(({ from, to }) => (from === NO_TRANSACTION ? [to] : [from, to])));
  const dependencies = links.map(({ kind, from, to, key, value }: Link): Dependency => {
    return {
      kind: EDGE_LABELS[kind as keyof typeof EDGE_LABELS],
      from: from === NO_TRANSACTION ? null : transactions[from].id,
      to: transactions[to].id,
      ...(key === undefined ? {} : { key }),
      ...(value === undefined || kind === KIND.overwrite ? {} : { value }),
    };
  });
  return { anomaly, transactions: [...members].map((at) => transactions[at]), dependencies };
}
