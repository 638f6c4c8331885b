/**
 * Tests the steady-state diagnosis with many parallel queues, each of which sees only a small part of a run's
 * requests.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import type { StudyRow } from "../../../../lib/results/row.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

/**
 * Sweeps the load on servers that each handle 100 requests per second, behind a dispatcher with no network
 * delay.
 */
async function rows(servers: number, policy: string, loads: readonly number[]): Promise<readonly StudyRow[]> {
  const result = await study({
    system: balancer({
      network: network.lan({ nodes: servers + 1, rtt: 0 }),
      policy: policy as "random",
      serviceTime: ms(10),
    }),
    workload: (p) => workload.poisson(p.load * 100 * servers),
    units: { load: "one" },
  })
    .sweep({ load: [...loads] })
    .run({ seed: 7, progress: false });
  return result.rows;
}

test("100 randomly routed servers match M/M/1 up to 90% load, and warm-up is not mistaken for overload", async () => {
  const [easy, busy, over] = await rows(100, "random", [0.8, 0.9, 1.05]);
  for (const [row, truth] of [
    [easy, 0.05],
    [busy, 0.1],
  ] as const) {
    assert.equal(row.state, "steady", `${row.key}: ${row.reason}`);
    const latency = row.measures.commitLatency;
    assert.ok(latency !== null && Math.abs(latency.mean / truth - 1) < 0.08, `${row.key}: ${latency?.mean}`);
  }
  assert.equal(over.state, "unstable");
  assert.match(over.reason ?? "", /^demand on the server pool is at least 105% of its capacity/);
});

test("round robin, two choices, and shortest-queue are steady at 90% load and unstable at 105%", async () => {
  for (const [servers, policy] of [
    [2, "round-robin"],
    [10, "d-choices"],
    [100, "shortest-queue"],
  ] as const) {
    const states = (await rows(servers, policy, [0.9, 1.05])).map(({ state }) => state);
    assert.deepEqual(states, ["steady", "unstable"], `${servers} ${policy}`);
  }
});
