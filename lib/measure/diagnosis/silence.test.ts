/** Tests that a completely unavailable system is reported as such, with the likely cause. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { Gbps, ms } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import { study } from "../../study/study.ts";

const network = networks.lan({ nodes: 3, rtt: ms(1), bandwidth: Gbps(1) });
const load = workload.poisson(100, { timeout: "1 s" });

const cases = {
  "every message is lost": { faults: [fault.loss({ probability: 1 })] },
  "2 of 3 nodes are down from the start": {
    faults: [fault.crash({ node: 1, at: 0 }), fault.crash({ node: 2, at: 0 })],
  },
  "electionTimeoutMin equals electionTimeoutMax, so every election may end in a split vote": {
    faults: [fault.crash({ node: 0, at: 0 })],
    electionTimeoutMin: "150 ms",
    electionTimeoutMax: "150 ms",
  },
};

test("a system that serves no requests gets the state 'no answers' and a reason", async () => {
  for (const [why, settings] of Object.entries(cases)) {
    const system = buildSystem(protocolNamed("raft"), { network, ...settings } as never);
    const run = { seed: 1, operations: 100, workers: 1, progress: false, quantiles: [0.5] } as const;
    const [row] = (await study({ system, workload: load }).run(run)).rows;
    assert.equal(row.state, "no answers");
    assert.match(row.reason ?? "", /^no request succeeded in run 0 \(.*\); /);
    assert.ok(row.reason?.endsWith(why), `${row.reason}`);
    assert.equal(row.measures.clientLatency, null);
  }
});
