/** Overloads that begin during the runs, and bottlenecks that hide behind blocked workers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancer, log } from "../../protocols/builders.ts";
import { services } from "../../protocols/services/describe-services.ts";
import type { StudyRow } from "../../results/row.ts";
import { study } from "../../study/study.ts";

const RUNS = { seed: 2, workers: 1, progress: false, minRuns: 5, maxRuns: 5 } as const;
const LENGTH = { operations: 3000, warmUp: { rule: "fixed", operations: 400 }, histories: false } as const;

const rowOf = async (system: SystemSpec, load: WorkloadSpec): Promise<StudyRow> =>
  (await study({ system, workload: load }).run({ ...RUNS, ...LENGTH })).rows[0];

/** Each of four servers gets 50 requests of 10 ms per second, for 17 s. */
function withFault(one: FaultSpec): Promise<StudyRow> {
  const network = networks.lan({ nodes: 5, rtt: "0.5 ms" });
  const system = balancer({ network, policy: "round-robin", serviceTime: "10 ms", faults: [one] });
  return rowOf(system, workload.poisson(200));
}

test("a permanently slowed server is unstable at 125% load and steady at 70%", async () => {
  const slow = await withFault(fault.slowNode({ node: 1, factor: 2.5, at: "5 s" }));
  assert.deepEqual([slow.state, slow.bottleneck?.resource], ["unstable", "worker pool of node 1 (server)"]);
  const mild = await withFault(fault.slowNode({ node: 1, factor: 1.4, at: "5 s" }));
  assert.deepEqual([mild.state, mild.warnings], ["steady", []]);
});

test("a lasting fault near the end of the runs gets a warning", async () => {
  const { warnings } = await withFault(fault.slowNode({ node: 3, factor: 2.2, at: "15 s" }));
  assert.match(
    warnings.find(({ kind }) => kind === "short-run")?.message ?? "",
    /at 15 s begins in the second half/,
  );
});

test("a fault that ends during the warm-up of 2 s gets a warning, and a later one does not", async () => {
  const warningsAt = async (at: string): Promise<string> =>
    JSON.stringify((await withFault(fault.slowNode({ node: 3, factor: 1.2, at, lasts: "1 s" }))).warnings);
  assert.match(await warningsAt("0.2 s"), /at 200 ms ends during the warm-up/);
  assert.equal(await warningsAt("1.5 s"), "[]");
});

test("the bottleneck is the pool or the service that blocks the workers", async () => {
  const bottleneck = async (pool: number, workers: number): Promise<string | undefined> => {
    const graph = {
      web: { workers: 16, steps: [{ work: "1 ms" }, { call: "db", pool, timeout: "5 s" }] },
      db: { workers, steps: [{ work: "20 ms" }] },
    };
    const system = services(graph, { network: networks.lan({ nodes: 3, rtt: "0.5 ms" }) });
    return (await rowOf(system, workload.poisson(240))).bottleneck?.resource;
  };
  // Four connections or four workers serve at most 200 calls per second.
  assert.equal(await bottleneck(4, 32), "connection pool to db of node 1 (web)");
  assert.equal(await bottleneck(8, 4), "worker pool of node 2 (db)");
});

test("an overload with only idle resources reports no bottleneck", async () => {
  // A fetch returns 10 records per 100 ms round trip.
  const system = log({
    network: networks.lan({ nodes: 5, rtt: "100 ms" }),
    acks: "leader",
    inFlight: 100,
    replicas: 1,
  });
  const row = await rowOf(system, workload.poisson(130, { clients: "node 3", payload: "100 KiB" }));
  assert.deepEqual([row.state, row.bottleneck], ["unstable", null]);
});
