import assert from "node:assert/strict";
import { test } from "node:test";
import { number } from "../algebra/terms.ts";
import type { Counts } from "../structures.fixture.ts";
import { form, roughly, structureFor } from "../structures.fixture.ts";
import { fromItems } from "./batch-items.ts";
import { itemFor, textsOf } from "./items.fixture.ts";
import type { Item } from "./items.ts";

const explained = (measured: Counts, items: readonly Item[]) =>
  textsOf(fromItems(structureFor(), form(measured), items));
const SENDS = [itemFor("send", "a", 4), itemFor("send", "b", 6), itemFor("send", "c", 20)];

test("a fitted count becomes the sum of some items, if that is within 3% of the resource's time", () => {
  assert.deepEqual(
    [10.3, 9.72, 10.32].map((sends) => explained({ cpuSend: roughly(sends) }, SENDS)["cpuSend"]),
    ["10", "10", "≈(10.32)"],
  );
  assert.deepEqual(explained({ cpuSend: roughly(10.32), cpuReceive: 5 }, SENDS), {
    cpuSend: "10",
    cpuReceive: "5",
  });
  assert.deepEqual(explained({ cpuSend: roughly(0.01), cpuReceive: 5 }, SENDS), { cpuReceive: "5" });
});

test("an exact count stays, and the items must match at every size", () => {
  assert.deepEqual(explained({ cpuSend: 10.25 }, SENDS), { cpuSend: "41 / 4" });
  assert.deepEqual(explained({ cpuSend: roughly(5) }, [itemFor("send", "a", "nodes")]), { cpuSend: "≈(5)" });
});

test("more than ten items could match by accident, but those of other costs do not count", () => {
  const among = (sends: number): string =>
    explained({ cpuSend: roughly(sends) }, [
      itemFor("receive", "a"),
      ...Array(sends).fill(itemFor("send", "a")),
    ])["cpuSend"];
  assert.deepEqual([among(10), among(11)], ["10", "≈(11)"]);
});

test("measured headers may turn out to be fields", () => {
  const items = [itemFor("out", "a", 1, { bytes: number(56) })];
  assert.deepEqual(explained({ "bandwidth:header": roughly(1.4) }, items), {
    "bandwidth:header": "1",
    "bandwidth:field": "2",
  });
});
