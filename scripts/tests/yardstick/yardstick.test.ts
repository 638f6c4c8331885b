import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../../lib/slow.fixture.ts";
import { answerOf, generalService } from "./queues.ts";
import { added, type Counts, countsOf, studied } from "./score.ts";
import { atLoad, SITUATIONS } from "./situations.ts";

const near = (value: number, exact: number): void =>
  assert.ok(Math.abs(value / exact - 1) < 0.002, `${value} is not ${exact}`);

test("the exact answers reduce to those of M/M/1, and to values by hand", () => {
  const p99 = 0.02 * Math.log(100);
  near(generalService(atLoad({}, 0.5)).tail(p99), 0.01);
  for (const changes of [{}, { room: 60 }, { shards: 9 }]) near(answerOf(atLoad(changes, 0.5)).p99, p99);
  near(answerOf(atLoad({ slots: 2 }, 0.5)).mean, 0.01 / 0.75);
  near(answerOf(atLoad({ people: 2 }, 1)).mean, 0.015);
  near(answerOf(atLoad({ slots: 100, up: 58, down: 2 }, 0.01)).p99, 1.41);
});

slow("a sample of the situations has no silent miss, false alarm, or steady overload", async () => {
  const all: Partial<Counts>[] = [];
  for (const [seed, situation] of SITUATIONS.entries())
    if (seed % 13 === 0) {
      const options = { ...(!situation.options?.runs && { maxRuns: 10 }), ...situation.options };
      all.push(countsOf(situation, (await studied({ ...situation, options }, seed)).row));
    }
  const { trusted, meanCovered, p99Covered, farOff, falseAlarms, calledSteady, calledUnstable } = added(all);
  assert.deepEqual([farOff, falseAlarms, calledSteady, calledUnstable], [0, 0, 0, 0]);
  assert.ok(trusted >= 10 && Math.min(meanCovered, p99Covered) >= trusted - 3);
});
