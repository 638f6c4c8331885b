import assert from "node:assert/strict";
import { test } from "node:test";
import { harmonicNumber } from "../core/math/harmonic.ts";
import { hottestShare, popularity } from "../core/random/key-popularity.ts";
import { randomStreams } from "../core/random/random.ts";
import type { Operation } from "../simulation/protocol.ts";
import { PlainSource } from "../simulation/timed/clients/operation-source.ts";
import { readSystem } from "./systems.ts";

const { scrambled } = popularity;
const COUNT = 10_000;
const KEYS = 1000;
/** The probability of the hottest key. */
const HOTTEST = 1 / harmonicNumber(KEYS, 0.99);

function drawn(...settings: string[]): Operation[] {
  const source = new PlainSource(
    readSystem("x", "raft", [...settings, `keys=${KEYS}`]).workload,
    randomStreams(1),
    COUNT,
  );
  return Array.from({ length: COUNT }, (_, id) => source.draw(id, 0, 0, -1, 0));
}

const isRead = ({ kind }: Operation): boolean => kind === "read";
/** The tolerance is four standard errors of a fraction of one half. */
const isNear = (count: number, fraction: number): void =>
  assert.ok(Math.abs(count / COUNT - fraction) < 0.02, `${count}`);

test("each workload has its fraction of reads", () => {
  for (const [name, reads] of Object.entries({ a: 0.5, B: 0.95, c: 1, d: 0.95, e: 0.95, f: 0.5 }))
    isNear(drawn(`ycsb=${name}`).filter(isRead).length, reads);
  assert.throws(() => drawn("ycsb=g"), /unknown YCSB workload "g"/);
});

test("keys follow Zipf's law, unless a stated setting replaces it", () => {
  isNear(drawn("ycsb=a").filter(({ key }) => key === 0).length, 0.038);
  isNear(drawn("ycsb=a", "popularity=zipf").filter(({ key }) => key === 0).length, HOTTEST);
  isNear(drawn("ycsb=a", "conflictRate=0.4").filter(({ key }) => key === 0).length, 0.4);
});

test("D and E insert a new key with each write, D prefers the newest, and E scans", () => {
  for (const name of ["d", "e"]) {
    const written = drawn(`ycsb=${name}`).flatMap((one) => (isRead(one) ? [] : one.key));
    assert.equal(new Set(written).size, written.length);
  }
  let newest = -1;
  let hits = 0;
  for (const operation of drawn("ycsb=d"))
    if (!isRead(operation)) newest = operation.key;
    else if (operation.key === newest) hits++;
  isNear(hits, 0.95 * HOTTEST);
  isNear(drawn("ycsb=e").filter(({ span = 1 }) => span > 50).length, 0.95 / 2);
});

test("A, B, C, and F have the skew of YCSB's scrambled generator", () => {
  // That generator divides the weight of each rank by 26.469, which is the sum over its 10¹⁰ ranks.
  for (const name of ["a", "b", "c", "f"]) {
    const keys = readSystem("x", "raft", [`ycsb=${name}`]).workload.popularity;
    const [first, thousand, all] = [1, 1000, 1e6].map((count) => hottestShare(keys!, count));
    assert.ok(
      Math.abs(first * 26.469 - 1) < 1e-4 && Math.abs(thousand - 0.3) < 0.01 && Math.abs(all - 1) < 1e-12,
      name,
    );
  }
  assert.deepEqual(
    readSystem("x", "raft", ["ycsb=a", "zipfExponent=0.9"]).workload.popularity,
    scrambled(1e6, 0.9),
  );
});
