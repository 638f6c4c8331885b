import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../algebra/read-term.ts";
import { textOf, valueAt } from "../algebra/terms.ts";
import type { Values } from "../trace/inputs.ts";
import { withOwnPackets, withPackets } from "./packets.ts";

const LARGE = {
  payload: 900,
  header: 100,
  bandwidth: 1,
  setupPackets: 1.125,
  cpuPerByte: 1,
  packetOverhead: 125,
};
const SMALL = { ...LARGE, packetHeader: 125 };

function bytesOf(demand: string, points: readonly Values[], term = demand): number {
  return Math.round(valueAt(withPackets(points, termOf(demand))(termOf(term)), points[0]));
}

test("messages without a value get their own packets if they share the busiest link with the values", () => {
  const mixed = "(payload + 4 * header) / bandwidth";
  assert.equal(bytesOf(mixed, [SMALL]), 900 + 4 * 225);
  assert.equal(bytesOf(mixed, [SMALL], "header * cpuPerByte + header / bandwidth"), 100 + 225);
  assert.equal(bytesOf(mixed, [SMALL, LARGE]), 1125 + 3 * 225);
});

test("one factor serves a link that carries mostly values, but not the votes on another link", () => {
  const values = "(40 * payload + 41 * header) / bandwidth";
  assert.equal(bytesOf(values, [SMALL]), Math.round(40_100 * 1.125));
  assert.equal(bytesOf(values, [SMALL], "8 * header / bandwidth"), 8 * 225);
});

test("a value without a header takes no header away from the other messages", () => {
  assert.equal(
    textOf(withOwnPackets(termOf("(3 * payload + 2 * header) / bandwidth"))),
    "(3 * payload + 2 * header) * setupPackets / bandwidth",
  );
});
