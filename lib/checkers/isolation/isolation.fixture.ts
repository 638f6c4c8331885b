/**
 * A small history for each isolation anomaly, and similar histories that are valid.
 *
 * Each line is a transaction whose ID is the line number. It gives the start and end times, the accesses, and
 * the outcome if that is not ok. `x5` writes 5 to x, `x5<3` also reports that it replaced 3, and `x5<-` that
 * it replaced the initial value. `x=5` reads 5 from x, and `x=-` reads the initial value.
 */
import type { Access, CheckedTransaction, IsolationLevel } from "../../core/history-types.ts";
import type { IsolationAnomaly } from "./anomalies.ts";

const numberOf = (text: string): number => (text === "-" ? -1 : Number(text));

function accessOf(text: string): Access {
  const [, name, read, value, replaced] = /^([x-z])(=?)(-|\d+)(?:<(-|\d+))?$/.exec(text) ?? [];
  const access = { key: "xyz".indexOf(name), value: numberOf(value) };
  if (read === "=") return { kind: "read", ...access };
  return { kind: "write", ...access, ...(replaced === undefined ? {} : { replaced: numberOf(replaced) }) };
}

/** Parses lines such as `0 2 x=- y5<- unknown`. */
export function transactionsOf(text: string): CheckedTransaction[] {
  const lines = text.trim().split("\n");
  return lines.map((line, row) => {
    const [from, to, ...rest] = line.trim().split(/\s+/);
    const outcome = (["failed", "unknown"] as const).find((word) => word === rest[rest.length - 1]) ?? "ok";
    const accesses = rest.filter((word) => word !== outcome).map(accessOf);
    return { id: row + 1, client: row + 1, accesses, invoked: Number(from), completed: Number(to), outcome };
  });
}

export interface IsolationFixture {
  readonly story: string;
  /** Null if the history is valid at every level. */
  readonly anomaly: IsolationAnomaly | null;
  /** The weakest level that forbids the anomaly. */
  readonly level: IsolationLevel;
  readonly history: readonly CheckedTransaction[];
  /** The dependencies in the minimal witness. */
  readonly witness: readonly string[];
}

function fixture(
  anomaly: IsolationAnomaly | null,
  level: IsolationLevel,
  story: string,
  text: string,
  ...witness: string[]
): IsolationFixture {
  return { anomaly, level, story, history: transactionsOf(text), witness };
}

export const ISOLATION_FIXTURES: readonly IsolationFixture[] = [
  fixture(
    "dirty write",
    "read-uncommitted",
    "two transactions write two keys without locks",
    `0 3 x1<- y2<3
     0 3 y3<- x4<1`,
    "1 ww 2",
    "2 ww 1",
  ),
  fixture(
    "dirty write",
    "read-uncommitted",
    "one transaction writes a key between two writes by another",
    `0 3 x1<- x3<2
     0 3 x2<1`,
    "1 ww 2",
    "2 ww 1",
  ),
  fixture(
    "dirty update",
    "read-uncommitted",
    "a write overwrites one that is rolled back",
    `0 3 x1<- failed
     0 3 x2<1`,
    "1 ww 2",
  ),
  fixture(
    "forked versions",
    "read-uncommitted",
    "two leaders each append to the same version",
    `0 1 x1<-
     2 3 x2<1
     2 3 x3<1`,
    "1 ww 2",
    "1 ww 3",
  ),
  fixture(
    "garbage read",
    "read-uncommitted",
    "a read returns a value that was never written",
    "0 1 x=7",
    "null wr 1",
  ),
  fixture(
    "garbage read",
    "read-uncommitted",
    "a write replaces a version that was never written",
    "0 1 x1<7",
    "null ww 1",
  ),
  fixture(
    "internal inconsistency",
    "read-uncommitted",
    "a transaction does not see its own write",
    "0 1 x1<- x=-",
    "null wr 1",
  ),
  fixture(
    "aborted read",
    "read-committed",
    "a dirty read, then a rollback",
    `0 3 x1<- failed
     1 2 x=1`,
    "1 wr 2",
  ),
  fixture(
    "intermediate read",
    "read-committed",
    "a dirty read of a key that its writer then writes again",
    `0 3 x1<- x2<-
     1 2 x=1`,
    "1 wr 2",
  ),
  fixture(
    "circular information flow",
    "read-committed",
    "two transactions read each other's writes",
    `0 3 x1<- y=2
     0 3 y2<- x=1`,
    "1 wr 2",
    "2 wr 1",
  ),
  fixture(
    "lost update",
    "snapshot",
    "two clients increment one counter, with a known version order",
    `0 3 x=- x1<-
     0 3 x=- x2<1`,
    "1 ww 2",
    "2 rw 1",
  ),
  fixture(
    "lost update",
    "snapshot",
    "two clients increment one counter, with an unknown version order",
    `0 3 x=- x1
     0 3 x=- x2`,
    "1 ww 2",
    "2 rw 1",
  ),
  fixture(
    "write conflict",
    "snapshot",
    "the second committer wins although its snapshot predates the first",
    `0 3 x1<- y2<-
     0 3 x=- y3<2`,
    "1 ww 2",
    "2 rw 1",
  ),
  fixture(
    "non-repeatable read",
    "snapshot",
    "a key is written between two reads of it",
    `0 3 x=- x=1
     1 2 x1<-`,
    "1 rw 2",
    "2 wr 1",
  ),
  fixture(
    "non-repeatable read",
    "snapshot",
    "two reads return different values whose order is unknown",
    `0 1 x1
     0 1 x2
     2 3 x=1 x=2`,
    "2 wr 3",
    "3 rw 2",
  ),
  fixture(
    "fractured read",
    "snapshot",
    "only one of a transaction's two writes is seen",
    `0 1 x1<- y2<-
     0 1 x=1 y=-`,
    "1 wr 2",
    "2 rw 1",
  ),
  fixture(
    "read skew",
    "snapshot",
    "a reply is seen but the post that it depends on is not",
    `0 1 x1<-
     2 3 x=1 y2<-
     2 4 y=2 x=-`,
    "1 wr 2",
    "2 wr 3",
    "3 rw 1",
  ),
  fixture(
    "long fork",
    "snapshot",
    "two sites replicate to each other with a delay",
    `0 1 x1<-
     0 1 y2<-
     0 3 x=1 y=-
     0 3 x=- y=2`,
    "1 wr 3",
    "3 rw 2",
    "2 wr 4",
    "4 rw 1",
  ),
  fixture(
    "write skew",
    "serializable",
    "two doctors each go off call because the other is on call",
    `0 1 x=- y=- x1<-
     0 1 x=- y=- y2<-`,
    "1 rw 2",
    "2 rw 1",
  ),
  fixture(
    "write skew",
    "serializable",
    "the read-only transaction anomaly of snapshot isolation",
    `0 5 x=- y=- x1<-
     1 2 y=- y2<-
     3 4 x=- y=2`,
    "1 rw 2",
    "2 wr 3",
    "3 rw 1",
  ),
  fixture(
    "stale read",
    "strict-serializable",
    "a lagging replica misses a committed write",
    `0 1 x1<-
     2 3 x=-`,
    "1 rt 2",
    "2 rw 1",
  ),
  fixture(
    "immortal write",
    "strict-serializable",
    "a slow clock orders the later write first",
    `0 1 x1<2
     2 3 x2<-`,
    "1 rt 2",
    "2 ww 1",
  ),
  fixture(
    "read from the future",
    "strict-serializable",
    "a transaction reads from one that has not begun",
    `0 1 x=1
     2 3 x1<-`,
    "1 rt 2",
    "2 wr 1",
  ),
  fixture(
    "causal reverse",
    "strict-serializable",
    "the later write is seen and the earlier is not",
    `0 1 x1<-
     2 3 y2<-
     0 4 x=- y=2`,
    "1 rt 2",
    "2 wr 3",
    "3 rw 1",
  ),
  fixture(
    "no order",
    "strict-serializable",
    "a blind write fits nowhere in real-time order",
    `0 2 x=- x1
     1 2.5 x2
     4 5 x=1`,
    "1 wr 3",
    "1 rt 3",
    "2 rt 3",
  ),
  fixture(
    null,
    "strict-serializable",
    "transactions that only touch in time are concurrent",
    `0 1 x1<-
     1 2 x=-`,
  ),
  fixture(
    null,
    "strict-serializable",
    "an unobserved transaction with an unknown outcome is ignored",
    `0 1 x1<- x=7 unknown
     2 3 x=- x2<-`,
  ),
  fixture(
    null,
    "strict-serializable",
    "a transaction with an unknown outcome may take effect late",
    `0 1 x1<- unknown
     2 3 x=-
     4 5 x=1`,
  ),
  fixture(
    null,
    "strict-serializable",
    "the reads of an aborted transaction are ignored",
    `0 1 x1<-
     2 3 x=- y=9 failed`,
  ),
];
