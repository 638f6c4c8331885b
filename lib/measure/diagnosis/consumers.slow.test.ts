/**
 * Tests the diagnosis of consumer lag, and of work that is lost or left undone after the client gets its
 * reply.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateDay } from "../../analyses/day/simulate-day.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { log } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { study } from "../../study/study.ts";

const QUIET = { seed: 1, workers: 1, progress: false } as const;
const network = networks.lan({ nodes: 5, rtt: "0.1 ms" });

test("consumer lag does not depend on the number of records per poll", () => {
  const lag = (pollRecords: number): number => {
    const system = log({ network, work: "50 ms", pollRecords });
    const load = workload.poisson(18, { clients: "node 3" });
    const options = { seed: 1, operations: 3000, warmUp: 0 };
    return simulateRun(protocolNamed("log"), system, load, options).own["endToEndLatency"];
  };
  // Both are the same M/D/1 queue with the same arrivals.
  assert.ok(Math.abs(lag(500) / lag(1) - 1) < 0.02, `${lag(500)}, ${lag(1)}`);
});

test("a log without a live consumer is unstable", async () => {
  const system = log({ network, work: "1 ms", faults: [fault.crash({ node: 4, at: 0 })] });
  const load = workload.poisson(100, { clients: "node 3", timeout: 10 });
  const options = { ...QUIET, measure: "endToEndLatency.p99", operations: 500, maxRuns: 5 };
  const [{ state, reason }] = (await study({ system, workload: load }).run(options)).rows;
  assert.equal(state, "unstable");
  assert.match(
    reason ?? "",
    /^the number of unfinished measurements of the end-to-end latency keeps growing/,
  );
});

test("a simulated day warns of queued messages that were lost", async () => {
  const graph = {
    web: { workers: 8, steps: [{ work: "1 ms" }, { queue: "mail" }] },
    mail: { workers: 1, queue: 2, steps: [{ work: "10 s" }] },
  };
  const system = services(graph, { network: networks.lan({ nodes: 3, rtt: 0 }) });
  const points = [
    { at: 0, rate: 0.05 },
    { at: "1 h", rate: 0.3 },
  ];
  const { warnings } = await simulateDay({
    ...QUIET,
    system,
    workload: workload.schedule(points, { every: "2 h" }),
  });
  assert.match(warnings.find(({ kind }) => kind === "losses")?.message ?? "", /queued messages lost/);
});
