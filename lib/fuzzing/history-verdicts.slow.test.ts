import assert from "node:assert/strict";
import type { CheckedOperation } from "../core/history-types.ts";
import { protocolNamed } from "../protocols/index.ts";
import { costly } from "../slow.fixture.ts";
import { campaignSystem, rowsJudge } from "./campaign.ts";

const raft = protocolNamed("raft");

/** Returns concurrent writes with repeated values, and then two reads that no order can explain. */
function history(writes: number): CheckedOperation[] {
  const row = (id: number, kind: "read" | "write", value: number, invoked: number): CheckedOperation => ({
    id,
    client: id,
    kind,
    key: 0,
    value,
    invoked,
    completed: invoked + 1,
    outcome: "ok",
  });
  const concurrent = Array.from({ length: writes }, (_, id) => row(id, "write", id >> 1, 0));
  return [...concurrent, row(writes, "read", 0, 2), row(writes + 1, "read", 1, 4)];
}

costly("a history that exhausts the checker's steps is undecided, and no violation", () => {
  const decided: boolean[] = [];
  const check = rowsJudge(raft, campaignSystem(raft).settings, undefined, (is) => decided.push(is));
  assert.equal(typeof check?.(history(4)), "string");
  assert.equal(check?.(history(60)), null);
  assert.deepEqual(decided, [true, false]);
});
