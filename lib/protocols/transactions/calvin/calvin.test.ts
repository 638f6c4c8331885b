import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaignOf } from "../../../fuzzing/campaign.fixture.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { calvin } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

const protocol = protocolNamed("calvin");
const EPOCH = 0.01;

/** Runs one transaction at a time on three servers, with 5 ms links and 1 ms disk writes. */
function run(client: string, reads: number): RunResult {
  const network = networks.lan({ nodes: 4, oneWay: ms(5) });
  const system = calvin({ network, disk: disk.fsync(ms(1)), servers: 3, epoch: EPOCH });
  const load = workload.deterministic(7.3, { clients: client, reads, keys: 3, transactionSize: 3 });
  return simulateRun(protocol, system, load, { seed: 1, operations: 30, history: "keep" });
}

/** Returns the latencies in microseconds, measured from the end of each transaction's epoch. */
const latencies = ({ history }: RunResult): Set<number> =>
  new Set(
    history.map(({ invoked, completed }) =>
      Math.round(1e6 * (completed - EPOCH * Math.floor(invoked / EPOCH + 1 + 1e-9))),
    ),
  );

test("after its epoch ends, a transaction takes one disk write and three message delays", () => {
  assert.deepEqual(latencies(run("node 3", 0)), new Set([16_000]));
  // A read-only transaction skips the exchange of reads. A client on a writing server skips the last hop.
  assert.deepEqual(latencies(run("node 3", 1)), new Set([11_000]));
  assert.deepEqual(latencies(run("node 0", 0)), new Set([11_000]));
});

test("each epoch sends one batch per pair of nodes, and reads go to every writer and once to the client", () => {
  for (const [client, reads, each] of [
    ["node 3", 0, 3 * 2 + 1],
    ["node 3", 1, 3],
  ] as const) {
    const { messages, operations, seconds } = run(client, reads);
    const { batch, reads: told, resend, ask } = messages.byKind;
    const epochs = Math.floor(seconds / EPOCH + 1e-9);
    // The last epoch's batches may still be in flight. Each node also sends a batch to itself.
    assert.ok(4 * 4 * (epochs - 1) <= batch && batch <= 4 * 4 * epochs, `${batch} in ${epochs} epochs`);
    assert.deepEqual([told, resend, ask], [each * operations.ok, 0, 0]);
  }
});

slow("short fuzzing runs find no violation", () => {
  const { walks, schedules } = campaignOf(protocol, {
    walks: cases(500),
    schedules: 2,
    semantics: "transaction",
  });
  assert.deepEqual([walks.violation, schedules.violation], [null, null]);
});
