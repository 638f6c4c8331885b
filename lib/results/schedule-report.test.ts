/** A fault schedule's report matches the run that it describes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed } from "../protocols/index.ts";
import { reportSchedule } from "./schedule-report.ts";

test("the hash depends on the seed, and the report says whether clients fail over", () => {
  const protocol = protocolNamed("epaxos");
  const [first, again, other] = [4, 4, 5].map((seed) => reportSchedule(protocol, seed));
  assert.deepEqual(again, first);
  assert.notEqual(other.hash, first.hash);
  assert.deepEqual([first.violation, first.unserved], [null, []]);
  assert.match(first.clients.join("; "), /^3, at node 0, node 1, node 2; .*each client stays with one node/);
  assert.match(other.clients.join("; "), /retry at the next node after 400 ms/);
});
