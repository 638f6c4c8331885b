/** Tests split latencies, the setup line, and the tables and figures of faults and overload. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Chart } from "../charts/chart.ts";
import { network, raft, scenario, study, workload } from "../index.ts";
import { slow } from "../slow.fixture.ts";
import { readStoredResult } from "../study/stored-result.ts";
import { columnsOf } from "../views/export/columns.ts";
import { defaultFigures } from "../views/plots/result-figure-set.ts";

const RUN = {
  seed: 1,
  workers: 1,
  maxRuns: 5,
  operations: 200,
  warmUp: { rule: "fixed", operations: 50 },
} as const;
/** The leader's quorum is 20 ms away, and leases serve reads at once. */
const STAR = { rtts: "20ms,60ms", clients: "every node", readShare: 0.5, reads: "lease", rate: 50 };

/** Returns the distinct x values of the traces with a matching name, rounded to integers. */
function xsOf({ data }: Chart, name: RegExp): number[] {
  const traces = data as readonly { name?: string; x: (number | null)[] }[];
  const xs = traces
    .filter((one) => name.test(one.name ?? ""))
    .flatMap(({ x }) => x.flatMap((value) => value ?? []));
  return [...new Set(xs.map(Math.round))];
}

slow("latencies are split by site and kind, and the pooled numbers stay the same", async () => {
  const result = await study(scenario("raft", { ...STAR, by: "site,kind" })).run(RUN);
  const [{ measures }] = result.rows;
  const ms = (name: string): number => Math.round(1000 * Number(measures[name]?.mean));
  const groups = ["site 1 reads", "site 1 writes", "site 2 reads", "site 2 writes"];
  assert.deepEqual(
    groups.map((group) => ms(`clientLatency(${group})`)),
    [20, 40, 60, 80],
  );
  assert.deepEqual(
    groups.map((group) => ms(`commitLatency(${group})`)),
    [0, 20, 0, 20],
  );
  assert.deepEqual(
    measures.clientLatency,
    (await study(scenario("raft", STAR)).run(RUN)).rows[0].measures.clientLatency,
  );
  assert.match(String(result.table()), /site 2 writes \[ms\]/);
  assert.deepEqual(xsOf(result.cdfPlot({ xScale: "linear" }), /site 2, writes/), [80]);
  assert.deepEqual(xsOf(result.cdfPlot({ split: false }), /site/), []);
  assert.deepEqual(Object.keys(defaultFigures(result)), [
    "clientLatency-by-site-kind",
    "cdf-by-site-kind",
    "comparison-routedCommitLatency",
  ]);
});

slow("a role has a distribution, and a split that cannot apply is rejected", async () => {
  const roles = workload.roles({
    readers: workload.poisson(90, { reads: 1 }),
    writers: workload.poisson(30),
  });
  const system = raft({ network: network.lan({ nodes: 3, rtt: 0.007 }), reads: "lease" });
  const result = await study({ system, workload: roles }).run({ ...RUN, by: "role" });
  assert.deepEqual(xsOf(result.cdfPlot(), /writers/), [7]);
  assert.deepEqual(xsOf(result.cdfPlot({ y: "latencyOfWriters" }), /Raft/), [7]);
  const plain = study(scenario("raft"));
  await assert.rejects(plain.run({ ...RUN, by: "role" }), /needs clients from workload.roles/);
  await assert.rejects(plain.run({ ...RUN, measure: "clientLatency(reads)" }), /needs a sweep that is split/);
  await assert.rejects(plain.run({ ...RUN, by: "kind", measure: "clientLatency(reads)" }), /unknown metric/);
});

slow("tables, charts' methods, columns, and stored results state the fixed settings", async (t) => {
  const designs = { Leases: "raft reads=lease", Zab: "zab" };
  const result = await study(scenario(designs, { rtt: 0.017, payload: "3KiB", readShare: 0.5, rate: 123 }))
    .sweep({ nodes: [3, 5] })
    .run(RUN);
  const folder = mkdtempSync(join(tmpdir(), "protolab-setup-"));
  t.after(() => rmSync(folder, { recursive: true }));
  await result.export(folder, { formats: ["json", "tex", "svg"], onFile: () => {} });
  const stored = readStoredResult(join(folder, "result.json"));
  const files = ["table.tex", "figures/clientLatency.method.txt"].map((file) =>
    readFileSync(join(folder, file), "utf8"),
  );
  for (const text of [...[result, stored].map((one) => String(one.table({ verbose: true }))), ...files])
    assert.match(
      text,
      /Setup: rtt=17.{1,2}ms, payload=3KiB, .*keys=1, clients=near every node \(no distance\); Leases: system=raft, reads=lease/,
    );
  const cells = (name: string): unknown =>
    columnsOf(stored)
      .find((one) => one.name === name)
      ?.values.slice();
  assert.deepEqual(cells("payload"), [3072, 3072, 3072, 3072]);
  assert.deepEqual(cells("reads"), ["lease", "lease", "local", "local"]);
  assert.deepEqual(cells("nodes"), [3, 5, 3, 5]);
});

slow("a crash adds the recovery time and a timeline, and a reconfiguration has a timeline too", async () => {
  const crash = await study(scenario("raft", { rate: 100, retry: 0.5 }, ["crash node=leader at=1s"])).run(
    RUN,
  );
  // The election ends before the first retry, which follows the first lost request after 500 ms.
  assert.ok(Math.abs(Number(crash.rows[0].measures.everyoneServedAfterCrash?.mean) - 0.51) < 0.03);
  assert.match(String(crash.table()), /^client latency.*time from crash until everyone served/);
  assert.ok("timeline" in defaultFigures(crash));
  const add = ["command node=leader command=add argument=3 at=0.15s"];
  const grown = await study(scenario("raft", { nodes: 5, members: 3 }, add)).run(RUN);
  assert.match(JSON.stringify(grown.timelinePlot().layout), /add 3/);
});

test("overloaded points are marked, and their groups have no latency", async () => {
  // The leader's CPU sustains 1/(6 × 1 ms) = 167 requests per second.
  const result = await study(scenario("raft", { cpuSend: 0.001, cpuReceive: 0.001, by: "kind" }))
    .sweep({ rate: [20, 250] })
    .run(RUN);
  assert.deepEqual(xsOf(result.plot(), /overloaded/), [250]);
  const throughput = result.plot({ y: "throughput" });
  assert.deepEqual([xsOf(throughput, /overloaded/), xsOf(throughput, /simulated/)], [[250], [20, 250]]);
  assert.equal(result.at({ rate: 250 }).measures["clientLatency(writes)"], null);
});
