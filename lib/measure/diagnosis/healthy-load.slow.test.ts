/**
 * Tests that no protocol collapses because its own timers fire too early. The long-running tests try random
 * configurations of every protocol.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import {
  type Configuration,
  capacityOf,
  drawConfiguration,
  SERVING,
  studyAt,
} from "./healthy-load.fixture.ts";

async function assertHealthy(configuration: Configuration, leastOperations: number): Promise<StudyRow> {
  const capacity = capacityOf(configuration);
  const row = await studyAt(configuration, capacity, 0.4, leastOperations);
  const { state, reason, answers, requests } = row;
  const where = JSON.stringify({ ...configuration, capacity });
  assert.equal(state, "steady", `${reason}: ${where}`);
  assert.ok(answers >= 0.99 * requests, `${answers} of ${requests} requests succeed: ${where}`);
  return row;
}

test("the default service graph works with round trips above its usual timeout", () => {
  const system = buildSystem(protocolNamed("services"), {
    network: networks.lan({ nodes: 3, rtt: ms(300) }),
  });
  const run = simulateRun(protocolNamed("services"), system, workload.poisson(10), {
    seed: 1,
    operations: 50,
  });
  assert.equal(run.operations.failed, 0);
});

/** Protocols with different kinds of timers. `ledger/large-payloads.test.ts` covers Byzantine consensus. */
const QUICK = ["zab", "multi-raft", "dynamo-store", "primary-backup", "sentinel"];

for (const protocol of QUICK)
  test(`${protocol} is steady at 40% of its capacity while transfers outlast its timers`, async () => {
    const drawn = drawConfiguration(protocol, 0);
    const load = { ...drawn.load, payload: 5e6, reads: 0, keys: 1e4, clients: ["leader"] };
    const bandwidth = protocol === "sentinel" ? 100e6 : 500e6;
    const nodes = protocol === "sentinel" ? 6 : 5;
    const configuration = { ...drawn, nodes, rtt: ms(5), bandwidth, diskBandwidth: 800e6, load };
    const { measures } = await assertHealthy(configuration, 40);
    const utilization = measures.egressUtilisationMax?.mean ?? Number.NaN;
    assert.ok(utilization < 0.55, `retransmissions raise the link utilization to ${utilization}`);
  });

for (const protocol of SERVING)
  thorough(`${protocol} is steady and serves 99% of requests at 40% of its capacity`, async () => {
    for (let seed = 0; seed < 3; seed++) await assertHealthy(drawConfiguration(protocol, seed), 400);
  });
