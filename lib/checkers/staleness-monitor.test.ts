import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../cases.fixture.ts";
import type { OperationColumns } from "../core/history-types.ts";
import { type Staleness, StalenessMonitor } from "./staleness-monitor.ts";

interface Row {
  readonly id: number;
  readonly isRead: boolean;
  readonly key: number;
  readonly value: number;
  readonly invoked: number;
  readonly completed: number;
  readonly ok: boolean;
}

const columns = (rows: readonly Row[]): OperationColumns => ({
  rows: rows.length,
  id: Float64Array.from(rows, (row) => row.id),
  client: new Int32Array(rows.length),
  isRead: Uint8Array.from(rows, (row) => Number(row.isRead)),
  key: Int32Array.from(rows, (row) => row.key),
  value: Float64Array.from(rows, (row) => row.value),
  invoked: Float64Array.from(rows, (row) => row.invoked),
  completed: Float64Array.from(rows, (row) => row.completed),
  outcome: Uint8Array.from(rows, (row) => (row.ok ? 0 : 2)),
});

/** Brute-force oracle that compares every read with every write. */
function byDefinition(rows: readonly Row[], from: number): Staleness {
  const writes = rows.filter((row) => !row.isRead && row.ok);
  const counts = { reads: 0, staleReads: 0, versionsMissed: 0, secondsStale: 0 };
  for (const read of rows.filter((row) => row.isRead && row.ok && row.id >= from)) {
    counts.reads++;
    const source = writes.find((write) => write.id === read.value);
    const since = read.value < 0 ? Number.NEGATIVE_INFINITY : (source?.completed ?? Number.POSITIVE_INFINITY);
    const missed = writes.filter(
      ({ key, invoked, completed }) => key === read.key && completed < read.invoked && invoked > since,
    );
    if (missed.length === 0) continue;
    counts.staleReads++;
    counts.versionsMissed += missed.length;
    counts.secondsStale += read.invoked - Math.min(...missed.map(({ completed }) => completed));
  }
  return counts;
}

test("the monitor matches the brute-force oracle on random histories", async () => {
  const operation = fc.record({
    isRead: fc.boolean(),
    key: fc.nat(1),
    invoked: fc.nat(60),
    lasts: fc.integer({ min: 1, max: 20 }),
    ok: fc.integer({ min: 0, max: 9 }).map((n) => n > 0),
    reads: fc.nat(30),
  });
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 30 }), fc.nat(10), (list, from) => {
      const rows = list
        .map(({ isRead, key, invoked, lasts, ok, reads }, id): Row => {
          const written = list[reads];
          const value = written !== undefined && !written.isRead && written.key === key ? reads : -1;
          return { id, isRead, key, value: isRead ? value : id, invoked, completed: invoked + lasts, ok };
        })
        .sort((a, b) => a.completed - b.completed || a.id - b.id);
      // Drop reads of writes that have not completed yet, which the monitor never counts as stale.
      const seen = rows.filter(
        (row, i) => !row.isRead || row.value < 0 || rows.slice(0, i).some(({ id }) => id === row.value),
      );
      const monitor = new StalenessMonitor(from);
      for (const row of seen) monitor.add(columns([row]));
      assert.deepEqual(monitor.result(), byDefinition(seen, from));
    }),
    { seed: 1, numRuns: cases(2000) },
  );
});

test("missing a write with an unknown outcome is not a stale read", () => {
  const write = { id: 0, isRead: false, key: 0, value: 0, invoked: 0, completed: 1, ok: false };
  const read = { id: 1, isRead: true, key: 0, value: -1, invoked: 2, completed: 3, ok: true };
  const monitor = new StalenessMonitor();
  monitor.add(columns([write, read]));
  assert.deepEqual(monitor.result(), { reads: 1, staleReads: 0, versionsMissed: 0, secondsStale: 0 });
});
