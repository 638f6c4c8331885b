import assert from "node:assert/strict";
import { test } from "node:test";
import { Seating, type Totals } from "./seating.ts";

/** Returns totals in which every counter of the nodes has these values. The traffic also has a client. */
function totalsOf(values: readonly number[]): Totals {
  const all = [...values, 99];
  const amounts = { messages: all, bytes: all.map((value) => 10 * value), framing: all };
  const directions = {
    sent: amounts,
    received: amounts,
    crossed: amounts,
    offered: amounts,
    fromClients: amounts,
    fromNodes: amounts,
  };
  return {
    time: 1,
    busy: { time: 1, cpu: [...values], egress: [...values], ingress: [...values], disk: [...values] },
    traffic: { seconds: 1, requests: 1, ...directions, local: { requests: [], replies: [] } },
    readings: values.flatMap((busy, node) =>
      busy > 0 ? { node, name: "CPU", busy, extra: 2 * busy, waiting: 0 } : [],
    ),
  };
}

test("a seat adds up what each node did while it sat there", () => {
  const seating = new Seating(3, 0);
  const first = totalsOf([5, 1, 0]);
  assert.equal(seating.bySeat(first), first);
  // In each of three terms, the leader does 5 units of work. Its successor does 1, and the third node nothing.
  seating.handOver(1, first);
  seating.handOver(2, totalsOf([5, 6, 1]));
  const { busy, traffic, readings } = seating.bySeat(totalsOf([6, 6, 6]));
  assert.equal(seating.holder, 2);
  for (const resource of [busy.cpu, busy.egress, busy.ingress, busy.disk])
    assert.deepEqual(resource, [15, 2, 1]);
  assert.deepEqual(traffic?.sent.bytes, [150, 20, 10, 990]);
  assert.deepEqual(traffic?.received.messages, [15, 2, 1, 99]);
  assert.deepEqual(
    readings.map(({ node, busy: seconds, extra }) => [node, seconds, extra]),
    [
      [0, 15, 30],
      [1, 2, 4],
      [2, 1, 2],
    ],
  );
});

test("a resource that only one node has used keeps its name in every seat", () => {
  const seating = new Seating(2, 0);
  seating.handOver(1, totalsOf([3, 0]));
  const { readings } = seating.bySeat(totalsOf([4, 0]));
  assert.deepEqual(
    readings.map(({ name, busy }) => `${name} ${busy}`),
    ["CPU 3", "CPU 1"],
  );
});
