import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../../core/random/random.ts";
import { slow } from "../../../slow.fixture.ts";
import { LinkOrder } from "./link-order.ts";

slow("the hash table delays messages exactly as the dense table does, despite evictions", () => {
  const random = randomStreams(1).stream("test");
  const endpoints = 300;
  const table = new LinkOrder(endpoints);
  const hashed = new LinkOrder(endpoints, 0);
  let held = 0;
  for (let now = 0; now < 200_000; now++) {
    const from = random.integer(endpoints);
    const to = random.integer(endpoints);
    const arrival = now + 60_000 * random.uniform() ** 8;
    const expected = table.keep(from, to, arrival);
    assert.equal(hashed.keep(from, to, arrival), expected);
    if (expected > arrival) held++;
    if (now % 1000 === 0) hashed.pass(now);
  }
  assert.ok(held > 1000, `${held} messages held back`);
});

test("a million endpoints need no table of all pairs", () => {
  const order = new LinkOrder(1e6);
  assert.equal(order.keep(999_999, 999_998, 5), 5);
  assert.equal(order.keep(999_999, 999_998, 4), 5);
  assert.equal(order.keep(999_998, 999_999, 4), 4);
});
