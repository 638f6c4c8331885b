/**
 * A small history for each linearizability anomaly, and similar histories that are linearizable.
 *
 * Each line gives the client, the operation, its start and end times, and its outcome if that is not ok. `w5`
 * writes 5, `r5` reads 5, and `r-` reads the initial value. A write's ID is its value.
 */
import type { CheckedOperation } from "../../core/history-types.ts";
import type { Anomaly } from "./anomalies.ts";

/** Parses lines such as `c1 w5 0 2 unknown`. The key is 0 unless it follows `@`, as in `w5@3`. */
export function historyOf(text: string): CheckedOperation[] {
  return text
    .trim()
    .split("\n")
    .map((line, row): CheckedOperation => {
      const [client, what, from, to, outcome = "ok"] = line.trim().split(/\s+/);
      const [, kind, value, key = "0"] = /^([rw])(-|\d+)(?:@(\d+))?$/.exec(what) ?? [];
      const number = value === "-" ? -1 : Number(value);
      return {
        id: kind === "w" ? number : 1000 + row,
        client: Number(client.slice(1)),
        kind: kind === "w" ? "write" : "read",
        key: Number(key),
        value: number,
        invoked: Number(from),
        completed: Number(to),
        outcome: outcome as CheckedOperation["outcome"],
      };
    });
}

export interface AnomalyFixture {
  readonly story: string;
  /** Null if the history is linearizable. */
  readonly anomaly: Anomaly | null;
  readonly history: readonly CheckedOperation[];
  /** IDs of the operations in the minimal witness. */
  readonly witness?: readonly number[];
}

function fixture(
  anomaly: Anomaly | null,
  story: string,
  text: string,
  witness?: readonly number[],
): AnomalyFixture {
  return { anomaly, story, history: historyOf(text), ...(witness === undefined ? {} : { witness }) };
}

export const ANOMALY_FIXTURES: readonly AnomalyFixture[] = [
  fixture(
    "stale read",
    "a deposed leader serves one stale read from its local state",
    `c1 w1 0 1
     c1 w2 2 3
     c2 r1 4 5
     c3 r2 6 7`,
    [1, 2, 1002],
  ),
  fixture(
    "stale read",
    "clock drift extends a lease, so a read misses an acknowledged write",
    `c1 w1 0 1
     c2 r- 2 3`,
    [1, 1001],
  ),
  fixture(
    "stale read",
    "a lagging replica serves two stale reads before the new value appears",
    `c1 w1 0 1
     c1 w2 2 3
     c2 r1 4 5
     c2 r1 6 7
     c3 r2 8 9`,
    [1, 2, 1003],
  ),
  fixture(
    "lost write",
    "an acknowledged write is truncated from its leader's log",
    `c1 w1 0 1
     c1 w2 2 3
     c2 r1 4 5
     c3 r1 6 7`,
    [1, 2, 1003],
  ),
  fixture(
    "lost write",
    "a write that was acknowledged and read is gone after all nodes restart without their disks",
    `c1 w1 0 1
     c2 r1 2 3
     c2 r- 4 5
     c3 r- 6 7`,
    [1, 1003],
  ),
  fixture(
    "new-old inversion",
    "a quorum read without write-back sees a value that is on only one of three replicas",
    `c1 w1 0 1
     c1 w2 2 9
     c2 r2 3 4
     c3 r1 5 6`,
    [1, 2, 1002, 1003],
  ),
  fixture(
    "new-old inversion",
    "two readers see two concurrent writes in different orders",
    `c1 w1 0 9
     c2 w2 0 9
     c3 r1 1 2
     c4 r2 1 2
     c3 r2 3 4
     c4 r1 3 4`,
  ),
  fixture(
    "read from the future",
    "a value is read before its write begins",
    `c1 r7 0 1
     c2 w7 2 3`,
    [1000, 7],
  ),
  fixture(
    "phantom value",
    "a read returns a value that was never written",
    `c1 w1 0 1
     c2 r9 2 3`,
    [1001],
  ),
  fixture(
    "phantom value",
    "a read returns a value that was written to another key",
    `c1 w1@5 0 1
     c2 r1@6 2 3`,
    [1001],
  ),
  fixture(
    "read of a failed write",
    "a rejected write takes effect anyway",
    `c1 w1 0 1
     c1 w2 2 3 failed
     c2 r2 4 5`,
    [2, 1002],
  ),
  fixture(
    "double apply",
    "a retried write is applied twice, with another write in between",
    `c1 w5 0 20
     c2 r5 2 3
     c2 w6 4 5
     c3 r6 6 7
     c3 r5 8 9
     c3 r5 21 22`,
    [5, 1001, 6, 1005],
  ),
  fixture(
    "double apply",
    "two concurrent writes each appear twice, and the one still in progress appears last",
    `c1 w5 0 3.5
     c2 w6 0 20
     c3 r5 1 2
     c3 r6 2.1 3
     c3 r5 4 4.5
     c3 r6 5 6`,
  ),
  fixture(
    "double apply",
    "a retry is applied again after the client timed out",
    `c1 w5 0 1 unknown
     c2 r5 2 3
     c2 w6 4 5
     c3 r5 8 9`,
    [5, 1001, 6, 1003],
  ),
  fixture(
    null,
    "a write takes effect once, long after the client timed out",
    `c1 w5 0 1 unknown
     c2 w6 4 5
     c3 r6 6 7
     c3 r5 8 9
     c2 r5 10 11`,
  ),
  fixture(
    null,
    "reads that are concurrent with a write may miss it or see it",
    `c1 w1 0 1
     c1 w2 2 9
     c2 r1 3 4
     c3 r2 4 6
     c4 r1 4 6
     c2 r2 7 8`,
  ),
  fixture(
    null,
    "a read that began before the newer write had ended may return the older value",
    `c1 w1 0 1
     c1 w2 2 5
     c2 r1 5 8`,
  ),
];
