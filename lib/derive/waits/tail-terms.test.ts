import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { ONE, type Values, valueAt } from "../algebra/terms.ts";
import { basisFor, nearValues, singleQueue, situationFor, systemFor } from "../bases.fixture.ts";
import { rivals } from "../behaviors.fixture.ts";
import {
  clientsAt,
  kind,
  load,
  MACHINES,
  MIXED,
  role,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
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

test("longer jobs are rarer: those of a node's own clients, and then those of the path", () => {
  const basis = basisFor(structureFor({}, subjectFor(rivals(MACHINES), clientsAt(0, 1))));
  const values = { rate: 0.25, cpuDemand: 2, cpuOnPath: 6, nodes: 5, wait: 0 };
  const terms = tailTermsOf(
    basis,
    mapValues(values, () => ONE),
    0.99,
  ).filter(({ index }) => index === "cpu");
  assert.deepEqual(
    terms.map(({ rarity }) => rarity),
    [0, 1, 1, 2, 2, 3],
  );
  for (const [i, job] of [2, 10, 6].entries())
    near(valueAt(terms[2 * i + 1].term, values), 2 * job * Math.log(50));
  const alone = basisFor(structureFor({}, subjectFor(rivals(MACHINES), clientsAt(0))));
  assert.deepEqual(Object.keys(termsAt(alone, { rate: 0.25, cpuDemand: 2 })), ["cpu0", "cpu1", "mean4"]);
});

test("a percentile may add the requests that an fsync releases, a write's excess, and a batch's timer", () => {
  const values = {
    rate: 0.25,
    cpuDemand: 2,
    fsync: 3,
    syncLoad: 1,
    readShare: 0.25,
    writeLatency: 9,
    readLatency: 1,
    batchWait: 7,
  };
  nearValues(termsAt(basisFor(MIXED), values), { group2: 1.5, kind0: 2, batch0: 7 });
});
