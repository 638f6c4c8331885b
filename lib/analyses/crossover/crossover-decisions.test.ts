import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import {
  CLIENT,
  COMMIT,
  duelOf,
  interval,
  LIMITED,
  OPTIONS,
  runWith,
  STATION,
  sampling,
} from "../where-it-holds/search.fixture.ts";
import { type Subject, specOf } from "../where-it-holds/subject.ts";
import { formula, MM1 } from "../where-it-holds/validity.fixture.ts";
import type { CrossoverOptions } from "./crossover.ts";
import { checkMeaning, findCrossover, isOpen, prepare, upToCapacity } from "./crossover.ts";
import type { Duel } from "./duel.ts";

const spec = specOf("test", MM1);
const AUTO = { name: "rate", unit: undefined, values: [], isList: false };

function assertOpen(a: Duel, b: Duel, expected: boolean): void {
  assert.deepEqual([isOpen(a, b), isOpen(b, a)], [expected, expected]);
}

test("bisection continues between opposite winners, and next to a tie if the lead is over four of its widths", () => {
  const tie = duelOf(null, { difference: interval(0.25, 1) });
  assertOpen(duelOf(0), duelOf(1), true);
  assertOpen(duelOf(1), duelOf(1), false);
  assertOpen(tie, duelOf(1, { difference: interval(-8.1, 3) }), true);
  assertOpen(tie, duelOf(0, { difference: interval(8, 0.5) }), false);
  assertOpen(tie, duelOf(0), true);
  assertOpen(duelOf(null), duelOf(0), false);
});

test("an automatic range goes from 1% of the lower capacity to 95% of the higher", async () => {
  const { values } = await upToCapacity(
    LIMITED,
    STATION,
    AUTO,
    [2000, 500].map((limit) => ({ limit })),
  );
  assert.deepEqual(values, [5, 1900]);
});

test("a search compares client latency by default, and needs equal workloads", () => {
  const from = { ...STATION, compared: [spec], points: [{ serviceTime: 0.001 }, { serviceTime: 0.002 }] };
  const { fineness, margin, reference, points } = prepare(from, AUTO, OPTIONS);
  assert.deepEqual([fineness, margin, reference, points.length], [{ grid: 5, refine: 32 }, 0.1, CLIENT, 10]);
  const span = { ...AUTO, name: "serviceTime", values: [0.001, 0.002] };
  assert.equal(
    prepare({ ...from, points: [{ side: 1 }, { side: 2 }] }, span, { ...OPTIONS, measure: "capacity" })
      .reference,
    null,
  );
  assert.throws(
    () => prepare({ ...from, points: [{ rate: 1 }, { rate: 2 }] }, span, OPTIONS),
    /differ in arrivals/,
  );
});

test("a search follows the metric's direction, unless the call states another", () => {
  const from = { ...STATION, points: [{ serviceTime: 0.001 }, { serviceTime: 0.002 }] };
  const betterIn = (options: Partial<CrossoverOptions>): string | undefined =>
    prepare(from, AUTO, { ...OPTIONS, ...options }).better;
  assert.equal(betterIn({ measure: "throughput" }), "higher");
  assert.equal(betterIn({ measure: "utilization" }), "lower");
  assert.equal(betterIn({ measure: "utilization", better: "higher" }), "higher");
  assert.throws(() => betterIn({ better: "more" as never }), /unknown value of better "more"/);
});

/** Clients wait 100 s for A and 200 s for B, of which `gaps` are not part of the commit latency. */
const meaning = (gaps: number[], reference = COMMIT, usesCommit = [false, false]) =>
  checkMeaning(
    sampling(({ client, gap }) => [runWith(Number(client) - Number(gap), {}, Number(client))]),
    ["A", "B"].map((name) => ({ name, key: name, point: {} })),
    usesCommit.map((usesCommitLatency) => ({ spec, usesCommitLatency, valueAt: () => null })),
    gaps.map((gap, i) => ({ gap, client: 100 * (i + 1) })),
    reference,
  );

test("comparing commit latencies warns if they omit different parts of the client latency", async () => {
  assert.deepEqual(await meaning([5, 6]), []);
  assert.match((await meaning([0, 1.1]))[0].message, /wait no longer with A, and 1.1 s longer with B/);
  assert.equal((await meaning([6.1, 5])).length, 1);
  assert.deepEqual(await meaning([0, 50], CLIENT), []);
});

test("a model's commit latency substitutes for client latency only if they are within 1%", async () => {
  assert.deepEqual(await meaning([1, 50], CLIENT, [true, false]), []);
  await assert.rejects(meaning([1.1, 0], CLIENT, [true, false]), /clients of A wait 1.1 s longer/);
  await assert.rejects(meaning([9, 2.1], CLIENT, [false, true]), /clients of B wait 2.1 s longer/);
});

slow("the simulation bisects a crossing only if the models misplace it", async () => {
  // Without randomness, no request queues. A takes 4 ms, and B takes x ms.
  const from: Subject = {
    ...STATION,
    points: [{ side: "A" }, { side: "B" }],
    systemAt: ({ side, x }) => STATION.systemAt({ serviceTime: (side === "A" ? 4 : Number(x)) / 1000 }),
  };
  const search = (latency: string) =>
    findCrossover(
      from,
      { ...AUTO, name: "x", values: [1.5, 7.5] },
      {
        ...OPTIONS,
        operations: 100,
        maxRuns: 5,
        grid: 2,
        refine: 32,
        models: { A: formula("first", latency), B: formula("second", "S") },
      },
    );
  const right = await search("S");
  assert.deepEqual(
    right.rows.map(({ value, winner }) => `${value} ${winner}`),
    ["1.5 B", "3.6 B", "4.4 A", "7.5 A"],
  );
  assert.equal(right.crossings[0].status, "confirmed");
  for (const latency of ["S / 2", "1.5 * S"]) {
    const [{ status, simulated }] = (await search(latency)).crossings;
    assert.equal(status, "contradicted");
    assert.ok(simulated && simulated.low < 4 && simulated.high > 4 && simulated.high - simulated.low < 0.3);
  }
});
