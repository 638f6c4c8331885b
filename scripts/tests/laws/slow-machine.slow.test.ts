/** The law "slow machine": if one node is much slower, a default model is near the simulation or gives no value. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "protolab";
import { sampled } from "../../../lib/cases.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 200, warmUp: 40 } as const;
const METRICS = ["commitLatency", "utilization"];

/** The factor by which a model of equal machines may be off before it must give no value. */
const FACTOR = 2;

const SYSTEMS: readonly (readonly [name: string, settings: object])[] = [
  ["primary-backup", { mode: "synchronous" }],
  ["primary-backup", { mode: "semi-synchronous", acks: 1 }],
  ["primary-backup", { mode: "semi-synchronous", acks: 1, backups: "2" }],
  ["primary-backup", { mode: "asynchronous" }],
  ["primary-backup", { mode: "asynchronous", testbed: "lan" }],
  ["raft", {}],
  ["raft", { clients: "node 2" }],
  ["raft", { testbed: "lan" }],
  ["multi-paxos", {}],
  ["zab", {}],
  ["zab", { clients: "node 2" }],
  ["zab", { testbed: "lan" }],
  ["etcd", {}],
  ["etcd", { testbed: "lan" }],
  ["etcd", { transport: "tcp" }],
  ["nats", {}],
  ["zookeeper", {}],
  ["postgres", {}],
  ["sentinel", {}],
  ["chain", {}],
  ["epaxos", {}],
  ["fast-paxos", { clients: "node 0" }],
];
const MACHINES = ["bandwidth=10 Mbit/s", "cpuReceive=3 ms"];

for (const [index, [name, settings]] of SYSTEMS.entries())
  for (const hardware of sampled(MACHINES, 2, index))
    test(`slow machine: ${name} ${JSON.stringify(settings)} with ${hardware} at node 2`, async () => {
      const given = { nodes: 3, payload: "10 kB", rate: 40, machine: `node 2: ${hardware}`, ...settings };
      const { rows } = await study(scenario(name, given)).run({ ...RUN, measure: METRICS });
      const [{ measures, comparisons }] = rows;
      for (const metric of METRICS) {
        const simulated = measures[metric]?.mean ?? Number.NaN;
        assert.ok(simulated > 0, `${metric} was not measured`);
        const predicted = comparisons.find(({ measure }) => measure === metric)?.prediction ?? null;
        if (predicted === null) continue;
        const ratio = Math.max(predicted / simulated, simulated / predicted);
        assert.ok(ratio <= FACTOR, `${metric}: predicted ${predicted}, simulated ${simulated}`);
      }
    });
