/** Overload is detected under faults too, and a latency spike from a fault is not mistaken for overload. */

import assert from "node:assert/strict";
import { few, thorough } from "../../../lib/cases.fixture.ts";
import type { FaultSpec } from "../../../lib/core/spec/fault-types.ts";
import { fault } from "../../../lib/core/spec/faults.ts";
import { cpu } from "../../../lib/core/spec/machines.ts";
import { networks } from "../../../lib/core/spec/networks.ts";
import { type WorkloadOptions, workload } from "../../../lib/core/spec/workloads.ts";
import type { LoadState } from "../../../lib/measure/diagnosis/state.ts";
import { raft } from "../../../lib/protocols/builders.ts";
import { costly } from "../../../lib/slow.fixture.ts";
import { study } from "../../../lib/study/study.ts";

/** Returns the state of a Raft cluster whose leader's CPU sustains about 319 requests per second. */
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
    minRuns: 5,
    maxRuns: 5,
    workers: 1,
    warmUp: { rule: "fixed", operations: 200 },
  });
  return rows[0].state;
}

const ALL_ALONG = fault.delay({ extra: 1e-6 });
const ONCE = fault.pause({ node: 1, at: 2, lasts: 1 });
const AGAIN = fault.slowNode({ node: "leader", factor: 1.5, at: 0.5, lasts: 0.1, every: 1 });

thorough("400 requests per second at a capacity of 319 are unstable under any fault", async () => {
  for (const faults of few([[ALL_ALONG], [ONCE], [AGAIN]]))
    assert.equal(await stateUnder(faults, 400), "unstable", JSON.stringify(faults));
  // Timeouts bound the latency, but the leader is still saturated.
  assert.equal(await stateUnder([ONCE], 400, { timeout: 0.5 }), "unstable");
});

costly(
  "a permanent fault that causes overload is unstable, but a temporary or recurring one is not",
  async () => {
    const slow = { node: 0, factor: 2 } as const;
    assert.equal(await stateUnder([fault.slowNode({ ...slow, at: 6 })], 220), "unstable");
    assert.equal(await stateUnder([fault.slowNode({ ...slow, at: 6, lasts: 2 })], 220), "steady");
    for (const faults of [[ALL_ALONG], [ONCE], [AGAIN]])
      assert.equal(await stateUnder(faults, 220), "steady", JSON.stringify(faults));
    const crash = fault.crash({ node: 0, at: 10, lasts: 2 });
    assert.equal(await stateUnder([crash], 200, { retry: 20 }), "steady");
  },
);
