/** Compares `SlidingLog` with a plain map. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { SlidingLog } from "./sliding-log.ts";

test("any sequence of operations gives the same entries as a plain map", async () => {
  const step = fc.oneof(
    fc.record({ what: fc.constant("append" as const), n: fc.integer({ min: 1, max: 90 }) }),
    fc.record({ what: fc.constant("drop" as const), n: fc.integer({ min: 0, max: 60 }) }),
    fc.record({ what: fc.constant("cut" as const), n: fc.integer({ min: 0, max: 30 }) }),
    fc.record({ what: fc.constant("set" as const), n: fc.integer({ min: 0, max: 100 }) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const log = new SlidingLog<number>(1);
      const plain = new Map<number, number>();
      let first = 1;
      let end = 1;
      let value = 0;
      for (const { what, n } of steps) {
        const before = { end, rewrites: log.rewrites, entries: new Map(plain) };
        if (what === "append") {
          for (let i = 0; i < n; i++) {
            log.append(++value);
            plain.set(end++, value);
          }
        } else if (what === "drop") {
          log.dropBefore(first + n);
          for (const upTo = Math.min(first + n, end); first < upTo; first++) plain.delete(first);
        } else if (what === "cut") {
          const from = Math.max(end - n, first);
          log.truncateFrom(from);
          while (end > from) plain.delete(--end);
        } else {
          log.set(first + n, ++value);
          plain.set(first + n, value);
          end = Math.max(end, first + n + 1);
        }
        assert.deepEqual([log.first, log.end], [first, end]);
        for (let i = first - 1; i <= end; i++) assert.equal(log.get(i), plain.get(i));
        // `rewrites` must increase whenever an existing entry changes or is truncated.
        let same = end >= before.end;
        for (let i = first; i < Math.min(end, before.end); i++)
          same &&= plain.get(i) === before.entries.get(i);
        if (!same) assert.ok(log.rewrites > before.rewrites, `${what} of ${n}`);
        if (what === "append" || what === "drop") assert.equal(log.rewrites, before.rewrites);
      }
    }),
    { seed: 1, numRuns: cases(300) },
  );
});

test("setting a dropped index throws", () => {
  const log = new SlidingLog<string>(1);
  log.append("a");
  log.dropBefore(2);
  assert.throws(() => log.set(1, "b"), { message: "log: index must be >= 2, got 1" });
});
