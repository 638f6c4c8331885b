import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { unsampledDemands, unsampledUse } from "./offered-load.ts";

function demandsOf(settings: Record<string, string | number>): ReturnType<typeof unsampledDemands> {
  const subject = study(scenario("raft", { rtt: "10 ms", rate: 60, ...settings }));
  return unsampledDemands(subject.systemAt({}), subject.workloadAt({}));
}

test("a pipeline of one slot is busy for a round trip per write, and an unlimited one never", () => {
  const [pipeline] = demandsOf({ pipeline: 1 });
  near(unsampledUse(pipeline, 60, null), 0.6, 0.02);
  assert.equal(unsampledUse(pipeline, 600, null), 1);
  assert.deepEqual(demandsOf({}), []);
});
