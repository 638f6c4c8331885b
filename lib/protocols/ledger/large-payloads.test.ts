/** Tests the BFT protocols with default timeouts when transfers take longer than those timeouts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { TransferDelays } from "../../simulation/timed/network/transfer-delays.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { hotstuff, mysticeti, narwhal, pbft, tendermint } from "../builders.ts";
import { protocolNamed } from "../index.ts";
import type { Machines } from "../system.ts";

const machines = (nodes: number, bandwidth: number, rtt = ms(0.5)): Machines => ({
  network: networks.lan({ nodes, rtt, bandwidth }),
  cpu: cpu({ receive: us(5), send: us(5) }),
});
const everyNode = (nodes: number): string[] => Array.from({ length: nodes }, (_, node) => `node ${node}`);

/** Runs a workload and asserts that every request gets a reply. */
function serveAll(
  system: SystemSpec,
  load: WorkloadSpec,
  operations: number,
  warmUp = 0,
  seed = 1,
): RunResult {
  const run = simulateRun(protocolNamed(system.protocol), system, load, {
    seed,
    operations,
    warmUp,
    maxEvents: 1e6,
  });
  assert.deepEqual([run.operations.failed, run.operations.unknown], [0, 0], system.protocol);
  return run;
}

test("hotstuff and pbft keep their view while a large block is in transit", () => {
  for (const [build, payload] of [
    [hotstuff, "5 MB"],
    [pbft, "10 MB"],
  ] as const) {
    const load = workload.poisson(1, { payload, timeout: 60 });
    const run = serveAll(build(machines(4, 1e9)), load, 30);
    const patient = serveAll(build({ ...machines(4, 1e9), viewTimeout: 5 }), load, 30);
    assert.deepEqual(run.messages.sentByKind, patient.messages.sentByKind);
  }
});

slow("mysticeti sends each block once", () => {
  const load = workload.poisson(70, { payload: "100 kB", clients: everyNode(7), timeout: 10 });
  assert.equal(serveAll(mysticeti(machines(7, 100e6)), load, 700).messages.sentByKind["blocks"], 0);
});

slow("mysticeti orders a block that takes longer to send than 50 normal rounds", () => {
  serveAll(
    mysticeti(machines(7, 20e6, ms(30))),
    workload.deterministic(0.08, { payload: "2 MB", timeout: 60 }),
    3,
  );
});

slow("narwhal resends no batch while its links are 84% busy", () => {
  const load = workload.poisson(140, { payload: "100 kB", clients: everyNode(4), timeout: 10 });
  const run = serveAll(narwhal(machines(4, 100e6)), load, 1400, 0, 2);
  const patient = serveAll(narwhal({ ...machines(4, 100e6), resendDelay: 30 }), load, 1400, 0, 2);
  assert.equal(run.messages.sentByKind["batch"], patient.messages.sentByKind["batch"]);
});

slow("tendermint with 20 distant nodes carries 200 requests per second at 36% link utilization", () => {
  const load = workload.poisson(200, { payload: "1 KiB", timeout: 60 });
  const { utilisation, throughput } = serveAll(tendermint(machines(20, 100e6, ms(200))), load, 3000, 400);
  assert.ok(throughput > 180, `${throughput}/s`);
  assert.ok(Math.abs(utilisation.egress[0] - 0.36) < 0.04, `${utilisation.egress[0]}`);
});

test("tendermint sends 90 messages per block among 7 nodes, even on long links", () => {
  const load = workload.deterministic(0.2, { payload: "1 KiB" });
  const { messages } = serveAll(tendermint(machines(7, 1e9, ms(300))), load, 20);
  assert.equal(messages.sent - messages.sentByKind["transactions"], 90 * 20);
});

slow("nodes that time out during a partition send digests, and recover all requests afterward", () => {
  const faults = [
    fault.partition({
      groups: [
        [0, 1],
        [2, 3],
      ],
      at: 0,
      lasts: 20,
    }),
  ];
  const load = workload.deterministic(0.25, { payload: "1 MB", clients: ["node 2"], timeout: 60 });
  const forwardingPbft: typeof pbft = (given) => pbft({ ...given, forwarding: true });
  for (const build of [hotstuff, forwardingPbft, tendermint, narwhal, mysticeti]) {
    const system = build({ ...machines(4, 1e9), faults });
    const { utilisation, seconds } = serveAll(system, load, 5);
    // A payload goes to three nodes at most three times: into the partition, when it is fetched, and in a block.
    const copies = (utilisation.egress[2] * seconds * 1e9) / 8e6 / 5;
    assert.ok(copies <= 9.5, `${system.protocol}: ${copies} copies of each payload`);
  }
});

slow("large blocks do not lengthen the time that tendermint waits for a dead proposer", ({ mock }) => {
  const system = tendermint({ ...machines(4, 100e6), faults: [fault.crash({ node: 1, at: 0 })] });
  const load = workload.poisson(5, { payload: "200 kB", clients: ["node 0"], timeout: 60 });
  const adaptive = serveAll(system, load, 300).own["blockInterval"];
  mock.method(TransferDelays.prototype, "of", () => 0);
  const fixed = serveAll(system, load, 300).own["blockInterval"];
  assert.ok(Math.abs(adaptive / fixed - 1) < 0.05, `${adaptive} s, and ${fixed} s with fixed timeouts`);
});

slow("pbft replaces a Byzantine primary with one view change", () => {
  const system = pbft({ ...machines(4, 1e9, ms(10)), faults: [fault.byzantine({ node: [0], at: 0 })] });
  const { own } = serveAll(system, workload.poisson(10, { clients: ["node 2"], timeout: 60 }), 200);
  assert.equal(Math.round(200 * own["viewChangesPerBatch"]), 1);
});
