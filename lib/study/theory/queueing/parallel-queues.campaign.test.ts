/** Whether a load is carried where requests spread over many servers: each hears a part of them only. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { ms } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { network } from "../../../input/rtt-matrix.ts";
import { balancer } from "../../../protocols/builders.ts";
import { closeWorkers } from "../../../runs/threads.ts";
import type { StudyRow } from "../../results/row.ts";
import { study } from "../../study.ts";

after(closeWorkers);

/** Servers of 100 requests a second each, behind a dispatcher without network between. */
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

test("100 servers, requests spread at random: M/M/1 each up to load 0.9, and overload is told from filling", async () => {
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
  assert.match(over.reason ?? "", /^the servers are 100 % busy/);
});

test("policies that look at queues are settled sooner, and overload is overload for them too", async () => {
  for (const [servers, policy] of [
    [2, "round-robin"],
    [10, "d-choices"],
    [100, "shortest-queue"],
  ] as const) {
    const states = (await rows(servers, policy, [0.9, 1.05])).map(({ state }) => state);
    assert.deepEqual(states, ["steady", "unstable"], `${servers} ${policy}`);
  }
});
