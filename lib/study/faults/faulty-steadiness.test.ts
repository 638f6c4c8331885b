/** Whether a load is carried is judged under faults too; what a fault does to latency is no overload. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few, thorough } from "../../cases.fixture.ts";
import type { FaultSpec } from "../../core/fault-types.ts";
import { fault } from "../../core/faults.ts";
import { cpu } from "../../core/machines.ts";
import { networks } from "../../core/networks.ts";
import { type WorkloadOptions, workload } from "../../core/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import type { LoadState } from "../diagnosis/state.ts";
import { study } from "../study.ts";

/** The leader takes in a request and an answer of each follower but the one it need not wait for: some 319 a second. */
async function stateUnder(
  faults: readonly FaultSpec[],
  rate: number,
  more: WorkloadOptions = {},
): Promise<LoadState> {
  const network = networks.lan({ nodes: 3, rtt: 0.0001 });
  const system = raft({
    network,
    cpu: cpu({ receive: 0.001 }),
    electionTimeoutMin: 5,
    electionTimeoutMax: 10,
    faults,
  });
  const { rows } = await study({ system, workload: workload.poisson(rate, more) }).run({
    seed: 1,
    operations: 4000,
    minReplications: 5,
    maxReplications: 5,
    workers: 1,
    warmUp: { rule: "fixed", operations: 200 },
  });
  return rows[0].state;
}

const ALL_ALONG = fault.delay({ extra: 1e-6 });
const ONCE = fault.pause({ node: 1, at: 2, lasts: 1 });
const AGAIN = fault.slowNode({ node: "leader", factor: 1.5, at: 0.5, lasts: 0.1, every: 1 });

thorough(
  "more than is served is unstable, whatever else goes wrong: 400 a second where 319 are served",
  async () => {
    for (const faults of few([[ALL_ALONG], [ONCE], [AGAIN]]))
      assert.equal(await stateUnder(faults, 400), "unstable", JSON.stringify(faults));
    // Clients that give up keep latency in bounds; the leader has no rest all the same.
    assert.equal(await stateUnder([ONCE], 400, { timeout: 0.5 }), "unstable");
  },
);

test("a fault that overloads what was carried is unstable; one that passes is not, nor one that recurs", async () => {
  const slow = { node: 0, factor: 2 } as const;
  assert.equal(await stateUnder([fault.slowNode({ ...slow, at: 6 })], 220), "unstable");
  assert.equal(await stateUnder([fault.slowNode({ ...slow, at: 6, lasts: 2 })], 220), "steady");
  for (const faults of [[ALL_ALONG], [ONCE], [AGAIN]])
    assert.equal(await stateUnder(faults, 220), "steady", JSON.stringify(faults));
  const crash = fault.crash({ node: 0, at: 10, lasts: 2 });
  assert.equal(await stateUnder([crash], 200, { retry: 20 }), "steady");
});
