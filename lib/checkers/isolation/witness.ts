/** Formats isolation witnesses as text. */
import { type CheckedTransaction, NO_VALUE } from "../../core/history-types.ts";
import { describeSpan } from "../linearizability/witness.ts";
import { ISOLATION_ANOMALIES } from "./anomalies.ts";
import type { Dependency, IsolationWitness } from "./isolation.ts";

const shown = (value: number): string => (value === NO_VALUE ? "nothing" : `${value}`);

function describeTransaction(transaction: CheckedTransaction): string {
  const accesses = transaction.accesses.map(({ kind, key, value }) =>
    kind === "read" ? `read key ${key} → ${shown(value)}` : `write key ${key} = ${value}`,
  );
  const { id, client } = transaction;
  return `T${id}, client ${client}: ${accesses.join(", ")}; ${describeSpan(transaction)}`;
}

function describeDependency({ kind, from, to, key, value }: Dependency): string {
  const a = from === null ? "no transaction" : `T${from}`;
  const b = `T${to}`;
  const version = value === undefined ? "" : value === NO_VALUE ? "the initial value" : `version ${value}`;
  const why = {
    ww:
      value === undefined
        ? `both overwrote the same version of key ${key}`
        : `${b} overwrote ${version} of key ${key}, which ${a} wrote`,
    wr: `${b} read ${version} of key ${key}, which ${a} wrote`,
    rw: `${a} read ${version} of key ${key}, and ${b} wrote a later one`,
    rt: `${a} had ended before ${b} began`,
  }[kind];
  return `${a} → ${b} (${kind}): ${why}`;
}

/**
 * Formats an isolation witness as text: the anomaly, the transactions, and their dependencies.
 *
 * Dependencies are labeled `ww` (write), `wr` (read), `rw` (anti-dependency), and `rt` (real time).
 *
 * @example
 * describeIsolation({ anomaly: "garbage read", transactions: [], dependencies: [{ kind: "wr", from: null, to: 2, key: 3, value: 7 }] }).split("\n")[1]; // => "  no transaction → T2 (wr): T2 read version 7 of key 3, which no transaction wrote"
 */
export function describeIsolation({ anomaly, transactions, dependencies }: IsolationWitness): string {
  return [
    `${anomaly}: ${ISOLATION_ANOMALIES[anomaly]}`,
    ...transactions.map((transaction) => `  ${describeTransaction(transaction)}`),
    ...dependencies.map((dependency) => `  ${describeDependency(dependency)}`),
  ].join("\n");
}
