import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import type { Step } from "../../semantics/transaction.ts";
import { PlainSource } from "../../simulation/timed/clients/operation-source.ts";
import { slow } from "../../slow.fixture.ts";
import { readSystem } from "../systems.ts";

/** Returns the keys of each of a number of transactions. */
function keysOf(count: number, ...settings: string[]): number[][] {
  const source = new PlainSource(
    readSystem("x", "transaction-store", settings).workload,
    randomStreams(1),
    count,
  );
  return Array.from({ length: count }, (_, id) =>
    (source.draw(id, 0, 0, -1, 0).call!.given as Step[]).map(([, key]) => key),
  );
}

slow("conflictRate is the fraction of transactions that use the shared key", () => {
  for (const keys of [8, 1e6])
    for (const rate of [0.1, 0.6]) {
      const all = keysOf(10_000, `conflictRate=${rate}`, `keys=${keys}`);
      const fraction = all.filter((one) => one.includes(0)).length / all.length;
      // The tolerance is four standard errors of a fraction of one half.
      assert.ok(Math.abs(fraction - rate) < 0.02, `${fraction} for ${rate} with ${keys} keys`);
    }
});

test("a distribution with too few likely keys still gives transactions of distinct keys", () => {
  for (const setting of ["conflictRate=1", "popularity=hot:1:2", "zipfExponent=20"]) {
    const all = keysOf(50, setting, "keys=1000");
    assert.ok(
      all.every((one) => one.includes(0) && new Set(one).size === 4),
      setting,
    );
    assert.ok(new Set(all.flat()).size > 30, setting);
  }
});

test("a default that exceeds the keys is named as a default", () => {
  assert.throws(() => keysOf(1, "keys=1"), /the default transactionSize of 4 exceeds keys=1;/);
  assert.throws(
    () => readSystem("x", "raft", ["ycsb=e", "keys=10"]),
    /the default scanLength of 100 exceeds keys=10;/,
  );
});
