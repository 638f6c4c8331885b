import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageGuard } from "./message-guard.ts";

const sample = () => ({
  kind: "copy",
  entries: [{ term: 1 }],
  table: new Map([[1, 2]]),
  votes: new Set([0]),
  rate: Number.NaN,
});
const CHANGES: Record<string, (message: ReturnType<typeof sample>) => unknown> = {
  "entries[0].term": ({ entries }) => entries[0].term++,
  "entries[1]": ({ entries }) => entries.push({ term: 2 }),
  table: ({ table }) => table.set(1, 3),
  votes: ({ votes }) => votes.clear(),
  extra: (message) => Object.assign(message, { extra: 1 }),
};

test("the guard names the changed field, even in a rare kind of message", () => {
  for (const [field, change] of Object.entries(CHANGES)) {
    const guard = new MessageGuard("sample");
    const message = sample();
    for (let i = 0; i < 1000; i++) guard.sent({ kind: "frequent" });
    guard.sent(message);
    assert.equal(guard.change(), null);
    change(message);
    assert.equal(guard.change()?.split(" changed")[0], `field ${field} of message copy`);
  }
});
