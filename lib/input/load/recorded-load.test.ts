/** Tests replayed and scheduled workloads: their arrival times, and how studies handle them. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { raft, station } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { resultProvenance } from "../../views/export/result-provenance.ts";
import { measuredLatency } from "../latency/file.ts";
import { workload } from "./recorded-load.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-replay-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const server = station({ network: networks.lan({ nodes: 1, rtt: 0 }), cpu: cpu({ receive: 0.001 }) });

/** Simulates a workload and returns its arrival times relative to the first. */
function arrivals(load: WorkloadSpec, operations: number): number[] {
  const { history } = simulateRun(protocolNamed("station"), server, load, {
    seed: 1,
    operations,
    history: "keep",
  });
  const times = history.map(({ invoked }) => invoked).sort((a, b) => a - b);
  return times.slice(0, operations).map((time) => Number((time - times[0]).toFixed(6)));
}

function file(text: string): string {
  const path = join(folder, "sent.txt");
  writeFileSync(path, text);
  return path;
}

test("a file of arrival times is replayed to the microsecond and then repeats", () => {
  const seconds = "1764583200.25\n1764583200.5\n1764583201.25\n";
  assert.deepEqual(arrivals(workload.replay(file(seconds)), 3), [0, 0.25, 1]);
  // Repeats after one mean gap.
  assert.deepEqual(arrivals(workload.replay(file(seconds)), 5), [0, 0.25, 1, 1.5, 1.75]);
  assert.deepEqual(arrivals(workload.replay(file(seconds), { speed: 2 }), 3), [0, 0.125, 0.5]);
  const dates =
    "\uFEFFsent\r\n2026-12-01 10:00:00.250\r\n\r\n2026-12-01 10:00:01.250\r\n2026-12-01 10:00:00.500";
  assert.deepEqual(arrivals(workload.replay(file(dates)), 3), [0, 0.25, 1]);
  assert.deepEqual(arrivals(workload.replay(file("# sent\n100 ms\n350 ms\n1.1 s\n")), 3), [0, 0.25, 1]);
});

test("invalid, too few, or unordered arrival times are rejected", () => {
  const path = file("1\n2\nthree\n");
  assert.throws(() => workload.replay(path), {
    message: `${path}:3: column "1" must be a number, got "three"`,
  });
  assert.throws(() => workload.replay(file("1\n")), /at least 2 arrival times, got 1/);
  assert.throws(
    () => workload.replay([2, 1]),
    /instants must be in ascending order, got 1 s after 2 s at index 1/,
  );
});

slow("a schedule produces the expected number of arrivals in each interval", () => {
  const day = workload.schedule(
    [
      { at: 0, rate: 100 },
      { at: 10, rate: 100 },
      { at: 20, rate: 500 },
    ],
    { every: 40 },
  );
  // Expect 1,000 on the flat part, 3,000 on the way up, and 6,000 on the way down. Then the cycle repeats.
  const times = arrivals(day, 12_000);
  const between = (from: number, to: number): number => times.filter((at) => at >= from && at < to).length;
  for (const [from, to, expected] of [
    [0, 10, 1000],
    [10, 20, 3000],
    [20, 40, 6000],
    [40, 50, 1000],
  ])
    assert.ok(
      Math.abs(between(from, to) - expected) < 4 * Math.sqrt(expected),
      `${from} ${between(from, to)}`,
    );
});

slow(
  "a study replays the recording once per run, and reports overload only if the backlog does not drain",
  async () => {
    const run = (load: WorkloadSpec) =>
      study({ system: server, workload: load }).run({
        seed: 1,
        minRuns: 5,
        maxRuns: 5,
        workers: 1,
      });
    const steady = Array.from({ length: 2000 }, (_, i) => i / 800);
    const [row] = (await run(workload.replay(steady))).rows;
    assert.equal(row.state, "steady");
    assert.ok(Math.abs((row.measures.clientLatency?.mean ?? 0) - 0.001) < 1e-9);
    const tooMuch = await run(workload.replay(steady, { speed: 2 }));
    assert.equal(tooMuch.rows[0].state, "unstable");
    // The peak exceeds the capacity of 1000/s, but the backlog drains, so the result is latency and not
    // overload.
    const peak = [
      { at: 0, rate: 200 },
      { at: 2, rate: 1500 },
      { at: 4, rate: 200 },
    ];
    const day = (await run(workload.schedule(peak, { every: 8 }))).rows[0];
    assert.equal(day.state, "steady");
    assert.ok((day.measures.clientLatency?.quantiles.p99.mean ?? 0) > 0.1);
  },
);

slow("the latency of a single burst can be measured", async () => {
  const costs = async (instants: readonly number[], options: { operations?: number } = {}) => {
    const system = station({
      network: networks.lan({ nodes: 1, rtt: 0 }),
      serviceTime: "1 s",
      serviceScv: 0,
    });
    const { rows } = await study({ system, workload: workload.replay(instants) }).run({
      seed: 1,
      workers: 1,
      minRuns: 5,
      maxRuns: 5,
      ...options,
    });
    return rows[0];
  };
  // Nine requests arrive at once and a tenth 0.2 s later. They complete at 1 s, 2 s, …, 10 s.
  const burst = await costs([0, 0, 0, 0, 0, 0, 0, 0, 0, 0.2]);
  assert.equal(burst.state, "steady");
  assert.ok(Math.abs((burst.measures.clientLatency?.mean ?? 0) - 5.48) < 1e-9);
  const atOnce = await costs([3, 3, 3, 3]);
  assert.deepEqual([atOnce.state, atOnce.measures.clientLatency?.mean], ["steady", 2.5]);
  // Requesting more operations repeats the recording, which overloads the server.
  assert.equal((await costs([0, 0, 0, 0, 0, 0, 0, 0, 0, 0.2], { operations: 200 })).state, "unstable");
});

slow("notes on latency and arrival files appear in the provenance and below the table", async () => {
  const [ping, sent] = ["lan.csv", "sent.csv"].map((name) => join(folder, name));
  writeFileSync(ping, "host;latency\na;1,5\nb;2,5\n");
  writeFileSync(sent, "sent;bytes\n1764583200,25;10\n1764583200,5;10\n1764583201,25;20\n");
  const rtt = measuredLatency(ping).distribution;
  const result = await study({
    system: (p: { nodes: number }) => raft({ network: networks.lan({ nodes: p.nodes, rtt }) }),
    workload: workload.replay(sent),
  })
    .sweep({ nodes: [3, 5] })
    .run({ seed: 1, progress: false });
  const notes = [
    `${ping}: column "latency"`,
    `${ping}: columns separated by semicolons`,
    `${ping}: decimal commas`,
    `${ping}: times in ms`,
    "rtt: no independent one-way delays add up to these round trips, so their simulated p99 is 3.5 ms instead of 2.5 ms; set oneWay instead",
    `${sent}: column "sent"`,
    `${sent}: columns separated by semicolons`,
    `${sent}: decimal commas`,
    `${sent}: times in s`,
  ];
  assert.deepEqual(resultProvenance(result.facts, result.rows).notes, notes);
  assert.deepEqual(result.table().notes.slice(-notes.length), notes);
});
