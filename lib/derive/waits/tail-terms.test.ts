import assert from "node:assert/strict";
import { test } from "node:test";
import { type Values, valueAt } from "../algebra/terms.ts";
import { basisFor, nearValues, singleQueue, situationFor, systemFor } from "../bases.fixture.ts";
import { kind, load, role, structureFor } from "../structures.fixture.ts";
import type { Basis } from "../terms/basis.ts";
import { tailTermsOf } from "./tail-terms.ts";

/** Returns the value of each term of a p99, by its index and its rarity. */
function termsAt(basis: Basis, values: Values): Values {
  const system = systemFor(Object.fromEntries(Object.keys(values).map((name) => [name, "1"])));
  const terms = tailTermsOf(basis, system, 0.99);
  return Object.fromEntries(terms.map(({ index, rarity, term }) => [index + rarity, valueAt(term, values)]));
}

test("a queue has the quantiles of M/D/1 and of M/M/1, of which the second is rarer", () => {
  const terms = termsAt(basisFor(singleQueue()), { rate: 0.25, cpuDemand: 2, wait: 7 });
  assert.deepEqual(Object.keys(terms), ["cpu0", "cpu1", "mean4"]);
  nearValues(terms, { cpu1: 4 * Math.log(50), mean4: 7 });
  assert.ok(terms["cpu0"] < terms["cpu1"]);
});

test("each disk on the path adds the rest of an fsync", () => {
  const values = { fsync: 2, syncLoad: 1, wait: 0 };
  const rest = 2 * (1 - 0.01 * (1 + Math.exp(-1)));
  for (const fsync of [1, 3]) {
    const write = kind(load(role("leader", { cpu: { cpuSend: 1 } })), { fsync });
    nearValues(termsAt(basisFor(structureFor({ write })), values), { fsync0: fsync * rest });
  }
});

test("the spread of the delays is a term only where there is one", () => {
  const basis = basisFor(singleQueue());
  const indexesWith = (setupSpread: number): string[] =>
    Object.keys(termsAt({ ...basis, situations: [situationFor(undefined, { setupSpread })] }, { wait: 0 }));
  assert.deepEqual([indexesWith(0), indexesWith(1)], [["mean4"], ["spread0", "mean4"]]);
});
