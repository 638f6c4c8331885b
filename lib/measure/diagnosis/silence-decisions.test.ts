import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { workload } from "../../core/spec/workloads.ts";
import { message } from "./rules.fixture.ts";
import { lan, PLAIN, type RunParts, run, runs } from "./runs.fixture.ts";
import { causes, endsOf, silence as rule } from "./silence.ts";

function silence(each: RunParts[]) {
  const reason = message(rule)(runs([...each, {}]));
  return reason === null ? null : { state: rule.effect, reason };
}
const causesOf = (nodes: number, ...faults: FaultSpec[]) => causes({ ...PLAIN, network: lan(nodes), faults });

test("a run without a success shows unavailability, unless some resource is half busy", () => {
  assert.deepEqual(silence([{}, { ok: 0 }]), {
    state: "no answers",
    reason: "no request succeeded in run 1 (none completed)",
  });
  assert.deepEqual(silence([{ ok: 1 }]), null);
  for (const name of ["cpuUtilisationMax", "egressUtilisationMax", "diskUtilisationMax"]) {
    assert.ok(silence([{ ok: 0 }, { scalars: { [name]: 0.499 } }]));
    assert.deepEqual(silence([{ ok: 0 }, { scalars: { [name]: 0.5 } }]), null);
  }
});

test("timeouts and rejections are listed only if they occurred", () => {
  const ends = (parts: RunParts, timeout: number | null = null) =>
    endsOf(run({ ok: 0, ...parts }), { ...workload.poisson(1), timeout });
  assert.deepEqual([ends({ unknown: 1 }), ends({ ok: 1 })], ["1 got no reply in time", ""]);
  assert.match(ends({ failed: 1 }), /^1 \w+ rejected$/);
  assert.deepEqual(
    ends({ unknown: 3, failed: 3 }, 2),
    "3 got no reply within the clients' timeout of 2 s, 3 were rejected",
  );
});

test("message loss is a cause only if it is total, on all links, and permanent", () => {
  const partial = fault.loss({ probability: 0.9 });
  const total = fault.loss({ probability: 1 });
  assert.deepEqual(causesOf(3, partial, total), ["every message is lost"]);
  assert.deepEqual(
    causesOf(
      3,
      partial,
      { ...total, links: [[0, 1]] },
      { ...total, fault: "duplication" },
      fault.loss({ probability: 1, at: 5 }),
    ),
    [],
  );
});

test("crashes and isolation are a cause if they leave no majority", () => {
  const crash = fault.crash({ node: 0, at: 0 });
  const isolation: FaultSpec = { ...crash, fault: "isolation", node: 1, way: "both" };
  assert.deepEqual(causesOf(4, crash, isolation), ["2 of 4 nodes are down from the start"]);
  assert.deepEqual(
    causesOf(5, crash, crash, isolation, { ...crash, fault: "pause", node: 2 }, { ...crash, node: "random" }),
    [],
  );
  assert.match(causesOf(5, { ...crash, node: "each" })[0], /^5 of 5/);
  assert.match(causesOf(5, { ...crash, node: "each", nodes: [1, 2, 3] })[0], /^3 of 5/);
});

test("election timeouts are a cause only if they are not randomized", () => {
  const count = (electionTimeoutMax: number) =>
    causes({ ...PLAIN, settings: { electionTimeoutMin: 1, electionTimeoutMax } }).length;
  assert.deepEqual([count(1), count(2)], [1, 0]);
});
