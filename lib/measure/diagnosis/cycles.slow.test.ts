/**
 * Tests faults whose period exceeds the default run length, and messages that are lost after the client gets
 * its reply.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancer, log, station } from "../../protocols/builders.ts";
import { services } from "../../protocols/services/describe-services.ts";
import type { StudyRow } from "../../results/row.ts";
import { study } from "../../study/study.ts";

const QUIET = { seed: 1, workers: 1, progress: false } as const;
const lan = (nodes: number) => networks.lan({ nodes, rtt: 0 });

/** An M/M/1 queue at 50% load, whose mean response time is 2 ms without faults. */
async function paused(pause: FaultSpec, maxRuns = 5): Promise<StudyRow> {
  const system = station({ network: lan(1), serviceTime: "1 ms", faults: [pause] });
  const { rows } = await study({ system, workload: workload.poisson(500) }).run({
    ...QUIET,
    maxRuns,
  });
  return rows[0];
}

test("default runs give a recurring pause its long-run weight, wherever it begins", async () => {
  // A pause of D seconds every T adds D² / (2 T (1 - 0.5)) to the mean. The tolerance is 12%.
  const exact = 0.002 + 0.5 ** 2 / 20;
  for (const at of [0, 3, 50]) {
    const { measures, warnings } = await paused(fault.pause({ node: 0, at, lasts: 0.5, every: 20 }), 12);
    const mean = measures.clientLatency?.mean ?? Number.NaN;
    assert.ok(Math.abs(mean / exact - 1) < 0.12, `at ${at}: ${mean}`);
    assert.deepEqual(warnings, []);
  }
});

test("a period that is too long to simulate gets a warning", async () => {
  const { warnings } = await paused(fault.pause({ node: 0, at: 3, lasts: 1, every: "10 h" }));
  assert.match(warnings[0].message, /instead of 0.00278%.*which takes about 18,000,000 requests per run$/);
});

test("sizing is uncertain if its runs are too short to contain a random crash", async () => {
  const faults = [fault.crash({ node: 1, mttf: "10 h", mttr: "60 s" })];
  const answer = await study({
    system: ({ servers }) => balancer({ network: lan(servers + 1), serviceTime: "2 ms", faults }),
    workload: workload.poisson(300, { timeout: 1 }),
  }).size({ servers: [1, 2] }, { ...QUIET, meet: ["unansweredShare <= 0.1%"] });
  assert.ok(answer.confidence <= 0.5);
  assert.match(String(answer), /too short, so the verdict is uncertain/);
});

thorough("sizing waits for the backlog of a crash to drain", async () => {
  // Three surviving consumers take two partitions each and are 83% busy.
  const { answer } = await study({
    system: ({ consumers }) => log({ network: lan(10), consumers, partitions: 6, work: "25 ms" }),
    workload: workload.poisson(100, { clients: "node 3", keys: 6000 }),
  }).size({ consumers: [3, 4] }, { ...QUIET, meet: ["endToEndLatency.p99 <= 500 ms"], survive: ["node 9"] });
  assert.deepEqual(answer, { consumers: 4 });
});

test("messages rejected by a full queue are counted and cause a warning", async () => {
  const graph = {
    web: { workers: 8, steps: [{ work: "1 ms" }, { queue: "mailer" }] },
    mailer: { workers: 1, queue: 2, steps: [{ work: "10 ms" }] },
  };
  const system = services(graph, { network: lan(3) });
  const [row] = (await study({ system, workload: workload.poisson(80) }).run({ ...QUIET, maxRuns: 5 })).rows;
  // M/M/1/3 at 80% load rejects 17.3%.
  assert.ok(Math.abs((row.measures.lostMessageShare?.mean ?? 0) - 0.173) < 0.015);
  assert.deepEqual([row.state, row.warnings.map(({ kind }) => kind)], ["steady", ["losses"]]);
});
