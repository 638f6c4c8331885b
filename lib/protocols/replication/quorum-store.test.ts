import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { quorumStore } from "../builders.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";

type Given = Omit<Parameters<typeof quorumStore>[0], "network">;

const run = (given: Given, nodes = 3, reads = 0) =>
  simulateRun(
    protocolNamed("quorum-store"),
    quorumStore({ network: networks.lan({ nodes, oneWay: ms(1) }), ...given }),
    workload.deterministic(10, { reads, clients: "node 0" }),
    { seed: 1, operations: 20, history: "keep" },
  );

test("a write waits for W replicas, including the coordinator, and costs two messages per remote replica", () => {
  const latencyOf = (given: Given, nodes?: number): number =>
    Math.max(...run(given, nodes).history.map(({ invoked, completed }) => completed - invoked));
  assert.ok(latencyOf({ write: 1 }) < 1e-9);
  assert.ok(Math.abs(latencyOf({ write: 2 }) - 0.002) < 1e-9);
  assert.ok(Math.abs(latencyOf({ write: 5 }, 5) - 0.002) < 1e-9);
  // With W = N, no message is still in flight when the run ends.
  const { messages, operations } = run({ write: 5 }, 5);
  assert.equal(messages.sent, operations.issued * 2 * 4);
});

test("a non-replica coordinator contacts every replica", () => {
  const { history, messages, operations } = simulateRun(
    protocolNamed("quorum-store"),
    quorumStore({ network: networks.lan({ nodes: 4, oneWay: ms(1) }), replicas: 3, read: 1 }),
    workload.deterministic(10, { reads: 1, clients: "node 3" }),
    { seed: 1, operations: 20, history: "keep" },
  );
  assert.equal(messages.sent, operations.issued * 6);
  assert.ok(history.every(({ value, invoked, completed }) => value === -1 && completed - invoked > 0.0019));
});

test("invalid replica and quorum sizes are rejected", () => {
  const refused = (given: Given, message: string): void =>
    assert.throws(() => run(given), { name: "DomainError", message });
  refused({ replicas: 4 }, "quorum-store: replicas must be <= nodes 3, got 4");
  refused({ replicas: 2, read: 3 }, "quorum-store: read must be <= replicas 2, got 3");
});

/**
 * Counts the divergent keys 20 s after a 5 s partition. Each of the 100 keys is written about once every 20
 * s.
 */
function divergentAfter(given: Given) {
  const faults = [fault.partition({ groups: [[0, 1], [2]], at: 1, lasts: 5 })];
  const run = simulateRun(
    protocolNamed("quorum-store"),
    quorumStore({ network: networks.lan({ nodes: 3, oneWay: ms(1) }), read: 1, write: 1, faults, ...given }),
    workload.poisson(500, { reads: 0.99, keys: 100, clients: ["node 0", "node 2"], timeout: 1 }),
    { seed: 1, operations: 500 * 26 },
  );
  return { keys: Number(run.outcome.divergentKeys), byKind: run.messages.byKind };
}

slow("replicas converge after a partition with read repair or anti-entropy, but not without either", () => {
  const ways: readonly Given[] = [{}, { readRepair: true }, { antiEntropy: 1 }];
  const [left, read, compared] = ways.map(divergentAfter);
  assert.ok(left.keys >= 5, `${left.keys} keys`);
  assert.equal(left.byKind.repair + left.byKind.versions + left.byKind.cells, 0);
  assert.equal(read.keys, 0);
  assert.ok(read.byKind.repair > 0 && read.byKind.versions === 0);
  assert.equal(compared.keys, 0);
  // Each of the three replicas starts one exchange per second.
  assert.ok(Math.abs(compared.byKind.versions - 3 * 26) <= 25, `${compared.byKind.versions} comparisons`);
});

slow("operations with lost replies are garbage-collected once their clients time out", () => {
  const nodes: { readonly pending: ReadonlyMap<number, object> }[] = [];
  for (const name of ["quorum-store", "abd"]) {
    const protocol = protocolNamed(name);
    const boot: typeof protocol.boot = (ctx, disk) => {
      const node = protocol.boot(ctx, disk);
      nodes.push(node as (typeof nodes)[number]);
      return node;
    };
    const network = networks.lan({ nodes: 3, rtt: ms(1) });
    const faults = [fault.loss({ probability: 0.2, at: 0, lasts: 100 })];
    const system = buildSystem({ ...protocol, boot }, { network, faults });
    const load = workload.poisson(1000, { clients: "node 0", reads: 0.5, timeout: 0.05 });
    simulateRun({ ...protocol, boot }, system, load, { seed: 1, operations: 5000, history: "off" });
  }
  for (const { pending } of nodes) assert.ok(pending.size < 200, `${pending.size} of 5000`);
});

test("a replica acknowledges a repeated write only behind its pending disk writes", () => {
  const { messages, rules } = protocolNamed("quorum-store");
  const calls: string[] = [];
  const note = (call: string) => () => calls.push(call);
  const context = { rules, persist: note("persist"), barrier: note("barrier"), send: note("send") };
  const node = { cells: new Map() };
  const put = { kind: "put", id: 1, cell: { key: 0, version: 1, value: 1, writer: 1 } };
  for (let i = 0; i < 2; i++) messages.put(node, put as never, 1, context as never);
  assert.deepEqual(calls, ["persist", "send", "barrier", "send"]);
});
