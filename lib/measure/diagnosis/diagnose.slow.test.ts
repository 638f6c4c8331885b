/**
 * Tests the diagnosis on systems with hand-calculated capacities, and checks that results show its warnings.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareDesigns } from "../../analyses/difference/designs.ts";
import { thorough } from "../../cases.fixture.ts";
import type { Figure } from "../../charts/figure.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { popularity } from "../../core/random/key-popularity.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancer, log, multiPaxos, raft, station } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { services } from "../../protocols/services/describe-services.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { study } from "../../study/study.ts";
import type { RunOptions } from "../planning/options.ts";

const lan = (nodes: number, more: object = {}) => ({
  network: networks.lan({ nodes, rtt: "0.5 ms", ...more }),
});
const QUIET = { seed: 1, workers: 1, progress: false } as const;
const FIVE = { ...QUIET, minRuns: 5, maxRuns: 5, histories: false } as const;
const SHORT = { operations: 1500, warmUp: { rule: "fixed", operations: 300 } } as const;

async function rowOf(
  system: SystemSpec,
  load: WorkloadSpec,
  more: Partial<RunOptions> = SHORT,
): Promise<StudyRow> {
  return (await study({ system, workload: load }).run({ ...FIVE, ...more })).rows[0];
}

const warningsOf = ({ warnings }: Pick<StudyRow, "warnings">, kind: string): string =>
  warnings.flatMap((warning) => (warning.kind === kind ? [warning.message] : [])).join("\n");

/** Skewed keys hide the load of the busiest partition or shard from the check before the run. */
const SKEWED = { popularity: popularity.zipf(50, 2) };

test("a healthy system has no warnings, and its bottleneck has the utilization that was calculated by hand", async () => {
  // The leader sends two copies of 10 kB per write: 500/s × 20 kB × 8 / 200 Mbit/s = 40%.
  const row = await rowOf(
    raft(lan(3, { egress: "200 Mbit/s", transport: "ideal" })),
    workload.poisson(500, { payload: "10 kB" }),
  );
  assert.deepEqual(
    [row.state, row.warnings, row.bottleneck?.resource],
    ["steady", [], "outgoing link of node 0"],
  );
  assert.ok(Math.abs((row.bottleneck?.utilization?.mean ?? 0) - 0.4) < 0.03);
});

test("a disk that is always busy with group commits is limited only by its bandwidth", async () => {
  const system = raft({ ...lan(3), disk: disk.fsync("2 ms", { bandwidth: "100 MB/s" }) });
  const { bottleneck, measures } = await rowOf(system, workload.poisson(3000, { payload: "10 kB" }));
  assert.ok((measures.diskUtilisationMax?.mean ?? 0) > 0.99);
  assert.match(bottleneck?.resource ?? "", /^disk bandwidth of /);
  assert.ok(Math.abs((bottleneck?.utilization?.mean ?? 0) - 0.3) < 0.03);
});

test("an overloaded consumer makes the log unstable, and its lag has no mean", async () => {
  const system = log({ ...lan(5), work: "2 ms" });
  const row = await rowOf(system, workload.poisson(800, { clients: "node 3" }));
  assert.deepEqual(
    [row.state, row.bottleneck?.demand, row.measures.endToEndLatency],
    ["unstable", 1.6, null],
  );
  assert.ok(row.unfinished.endToEndLatency > 5 * 1500 * (1 - 1 / 1.6));
  assert.match(warningsOf(row, "unfinished"), /measurements of the end-to-end latency never finished/);
});

test("growing consumer lag is detected from the runs when only one partition is overloaded", async () => {
  // The even keys get 58% of the requests, which loads their consumer to 950/s × 0.58 × 2 ms = 110%.
  const system = log({ ...lan(6), work: "2 ms", partitions: 2, consumers: 2 });
  const load = workload.poisson(950, { clients: "node 3", popularity: popularity.zipf(50, 1) });
  const row = await rowOf(system, load, {});
  assert.deepEqual([row.state, row.bottleneck?.demand], ["unstable", null]);
  assert.match(row.reason ?? "", /^the end-to-end latency grows through the run/);
});

test("a backlog that no client waits for is still an overload", async () => {
  const graph = (work: string): SystemSpec =>
    services({
      web: { steps: [{ cache: { entries: 1 } }, { queue: "mailer" }] },
      mailer: { steps: [{ work }] },
    });
  // A request misses unless it repeats the previous key: 1 - Σp² = 59%. That loads the mailer to 130% or 60%.
  const [over, under] = await Promise.all(
    ["22 ms", "10 ms"].map((work) => rowOf(graph(work), workload.poisson(100, SKEWED))),
  );
  assert.equal(over.reason, "the worker pool of node 2 (mailer) is saturated, and its backlog keeps growing");
  assert.deepEqual([over.state, under.state, under.warnings], ["unstable", "steady", []]);
});

test("a follower that falls behind gives a warning, and the latency is still reported", async () => {
  const system = raft({
    ...lan(3),
    machines: { "node 2": { cpu: cpu({ receive: "1.5 ms" }) } },
    electionTimeoutMin: 20,
    electionTimeoutMax: 40,
  });
  const row = await rowOf(system, workload.poisson(1000));
  assert.deepEqual([row.state, row.measures.clientLatency?.mean.toFixed(4)], ["steady", "0.0005"]);
  assert.equal(warningsOf(row, "overload"), "the CPU of node 2 is saturated, and its backlog keeps growing");
});

test("an overload without a saturated resource is blamed on the protocol", async () => {
  const { state, reason } = await rowOf(
    multiPaxos({ ...lan(3), alpha: 1, cpu: cpu({ receive: "5 us" }) }),
    workload.poisson(3000),
  );
  assert.equal(state, "unstable");
  assert.match(reason ?? "", /so the limit probably lies in the protocol/);
});

const SLOW = services({ api: { workers: 2000, steps: [{ work: "1 s" }] } });

thorough("M/M/2000 at 90% is steady, with the p99 of its service time", async () => {
  for (const more of [{}, { operations: 20_000, warmUp: { rule: "fixed", operations: 10_000 } } as const]) {
    const { state, warnings, measures } = await rowOf(SLOW, workload.poisson(1800), more);
    // The measured utilization falls on either side of 90%, above which a deployment names its bottleneck.
    const others = warnings.filter(({ message }) => !/^the bottleneck is .*, 90\.\d% busy/.test(message));
    assert.deepEqual([state, others], ["steady", []]);
    assert.ok(Math.abs((measures.clientLatency?.quantiles.p99.mean ?? 0) / Math.log(100) - 1) < 0.03);
  }
});

test("a warm-up that is too short for the requests in flight, the caches, or the autoscaler gives a warning", async () => {
  const slow = await rowOf(SLOW, workload.poisson(1800));
  assert.equal(slow.state, "steady");
  assert.match(
    warningsOf(slow, "short-run"),
    /^about 1[78]\d\d requests are in flight at a time, more than the warm-up of 300/,
  );
  const cached = services({ web: { workers: 9, steps: [{ cache: { entries: 50_000 } }, { work: "1 ms" }] } });
  const cold = await rowOf(cached, workload.poisson(100, { keys: 100_000 }));
  assert.match(warningsOf(cold, "short-run"), /too short for the caches to fill/);
  const scaled = balancer({ ...lan(9), autoscaler: "kubernetes", serviceTime: "10 ms" });
  assert.match(
    warningsOf(await rowOf(scaled, workload.poisson(20)), "short-run"),
    /too short for the autoscaler/,
  );
});

thorough("by default, a run outlasts the autoscaler's removal of idle servers", async () => {
  const system = balancer({ ...lan(9), autoscaler: "kubernetes", serviceTime: "50 ms" });
  const row = await rowOf(system, workload.poisson(20), {});
  assert.equal(
    row.measures.serversInUse?.mean.toFixed(1),
    "2.0",
    "one busy server at a target of 70% needs two",
  );
});

test("a stable queue with timeouts is partly answered, and an overloaded one is unstable", async () => {
  const system = station({ ...lan(1), cpu: cpu({ receive: "exponential(mean=10 ms)" }) });
  const stable = await rowOf(system, workload.poisson(50, { timeout: "60 ms" }));
  assert.equal(stable.state, "partly answered");
  assert.ok(Math.abs((stable.measures.unansweredShare?.mean ?? 0) - Math.exp(-3)) < 0.015);
  // The leader receives the request and two acknowledgments: 400/s × 3 ms = 120%.
  const group = raft({
    ...lan(3),
    cpu: cpu({ receive: "1 ms" }),
    electionTimeoutMin: 5,
    electionTimeoutMax: 10,
  });
  const swamped = await rowOf(group, workload.poisson(400, { timeout: "1 s" }));
  assert.equal(swamped.state, "unstable");
  assert.match(swamped.reason ?? "", /the bottleneck is the CPU of node 0/);
});

test("a fault that comes after the runs have ended is reported", async () => {
  const system = raft({ ...lan(3), faults: [fault.pause({ node: 1, at: 100, lasts: 1 })] });
  const row = await rowOf(system, workload.poisson(1000), { ...SHORT, operations: 100 });
  assert.match(warningsOf(row, "no-effect"), /^the pause fault at 100 s has no effect/);
});

test("a run fails its audit if a resource does more work than it can", () => {
  const honest = protocolNamed("station");
  const cheating = {
    ...honest,
    resources: (_: object, now: number) => [{ name: "disk", waiting: 0, busy: 2 * now }],
  };
  const run = (protocol: typeof honest): unknown =>
    simulateRun(protocol, station({ ...lan(1), serviceTime: "1 ms" }), workload.poisson(100), {
      seed: 1,
      operations: 50,
    });
  run(honest);
  assert.throws(() => run(cheating), /audit work done <= capacity must hold/);
});

/** M/M/1/1 at 75% load rejects 0.75 / 1.75 = 43% of the requests. */
const bounded = (places: number): SystemSpec => station({ ...lan(1), serviceTime: "10 ms", places });
const drawnText = (figure: Figure): string => staticSvg(figure).replace(/(?:<[^>]*>|\s)+/g, " ");
const REJECTED = /4[234][\d.]*% (of the requests )?were rejected/;

test("a study shows its warnings in the table, the chart, and the JSON", async () => {
  const result = await study({ system: ({ places }) => bounded(places), workload: workload.poisson(75) })
    .sweep({ places: [1, 40] })
    .run({ ...FIVE, ...SHORT });
  assert.match(result.warnings[0].message, /^at places 1, 43% of the requests were rejected/);
  const texts = [result.table(), drawnText(result.plot({ x: "places" })), JSON.stringify(result)];
  for (const text of texts) assert.match(String(text), REJECTED);
});

test("a comparison and a sensitivity analysis state the losses beside the latencies", async () => {
  const options = { ...QUIET, operations: 1000, precision: 0.9 };
  const found = await compareDesigns(
    { open: bounded(40), shut: bounded(1) },
    { ...options, workload: workload.poisson(75) },
  );
  assert.match(
    found.headline,
    /^shut is .* faster .* shut loses 4[23][\d.]*% of its requests, and open loses none\.$/,
  );
  assert.match(String(found.table()), /requests lost/);
  const moved = await study({
    system: bounded(1),
    workload: ({ rate }) => workload.poisson(rate),
  }).sensitivity({ rate: [75, 80] }, options);
  for (const text of [moved, moved.table(), drawnText(moved.plot()), JSON.stringify(moved)])
    assert.match(String(text), REJECTED);
});

test("a result says when it depends on timeouts that were extended for large messages", async () => {
  // A 5 MB entry takes 400 ms per follower, which is longer than the election timeout.
  const slow = raft(lan(3, { bandwidth: "100 Mbit/s" }));
  const few = { operations: 20, warmUp: { rule: "fixed", operations: 2 } } as const;
  const warned = async (payload: string): Promise<string> =>
    warningsOf(await rowOf(slow, workload.deterministic(0.3, { payload, timeout: 60 }), few), "assumption");
  assert.match(await warned("5 MB"), /^timeouts were extended while messages queued at links or disks/);
  assert.equal(await warned("1 kB"), "");
});
