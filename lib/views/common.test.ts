/** Checks the `Result` contract for every kind of result. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { inspect } from "node:util";
import { parse } from "csv-parse/sync";
import * as protolab from "../index.ts";
import { slow } from "../slow.fixture.ts";
import type { Result } from "./common.ts";

const { fault, ms, network, raft, scenario, study, workload } = protolab;
const folder = mkdtempSync(join(tmpdir(), "protolab-results-"));
after(() => rmSync(folder, { recursive: true }));
process.env["PROTOLAB_BROWSER"] = "none";

const RUN = { seed: 1, workers: 1, progress: false } as const;
const SHORT = { operations: 300, warmUp: 50 };
const lan = network.lan({ nodes: 3, rtt: ms(1) });
const queue = study(scenario("station", { serviceTime: "1 ms", rate: "500/s" }));

const RESULTS: Readonly<Record<string, () => Result | Promise<Result>>> = {
  point: () => study(scenario("raft", SHORT)).run(RUN),
  sweep: () =>
    study(scenario("raft", SHORT))
      .sweep({ rate: [100, 200] })
      .run(RUN),
  size: () => queue.size({ servers: "1:4" }, { ...RUN, meet: "clientLatency <= 1.5 ms" }),
  sensitivity: () => queue.sensitivity({ rate: "±20%" }, { ...RUN, precision: 0.5, operations: 500 }),
  difference: () =>
    queue.difference(
      { one: { servers: 1 }, two: { servers: 2 } },
      { ...RUN, precision: 0.5, operations: 500 },
    ),
  derive: () => study(scenario("station")).derive({ seed: 1, progress: false }),
  whereItHolds: () =>
    queue.whereItHolds({ ...RUN, over: { rate: [100, 500] }, grid: 2, tolerance: 0.3, operations: 200 }),
  crossover: () =>
    study(scenario(["raft", "chain"], { operations: 50, warmUp: 10, rate: "100/s" })).crossover({
      ...RUN,
      over: { payload: "1KiB:2KiB" },
      grid: 2,
    }),
  best: () =>
    queue.best(
      { servers: [1, 3] },
      { ...RUN, ...SHORT, measure: "utilization", model: "utilization = rate * serviceTime / servers" },
    ),
  day: () => study(scenario("station", { serviceTime: "1 ms", schedule: "0 s=2/s,10 min=4/s" })).day(RUN),
  elections: () => protolab.elections({ system: raft({ network: lan }), elections: 10, seed: 1 }),
  availability: () =>
    protolab.availability({
      system: raft({ network: lan, faults: [fault.crash({ node: "each", mttf: "10 s", mttr: "1 s" })] }),
      span: "50 s",
      replications: 2,
      seed: 1,
    }),
  partitions: () =>
    protolab.runPartitions({
      ...RUN,
      systems: { majority: protolab.quorumStore({ network: lan }) },
      workload: workload.poisson(50, { clients: ["node 0", "node 2"], timeout: "1 s" }),
      sides: { most: ["node 0", "node 1"], one: ["node 2"] },
      lasts: "2 s",
      replications: 2,
    }),
  queues: () => protolab.simulateQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1, customers: 1000 }),
  storage: () => protolab.simulateStorage({ nodes: 9, lifetime: 10, rebuildTime: 1, time: 100 }, { seed: 1 }),
};
const TYPED = ["elections", "availability", "partitions", "queues", "storage"];

for (const [kind, make] of Object.entries(RESULTS))
  slow(`the result of ${kind} has rows, warnings, a table, a chart, JSON, and files`, async () => {
    const result = await make();
    assert.ok(result.rows.length > 0);
    assert.ok(result.table().cells.some((row) => row.some((cell) => /\d/.test(cell))));
    assert.doesNotMatch(protolab.staticSvg(result.plot()), /NaN|undefined/);
    assert.doesNotMatch(inspect(result), /\[Function|\[Circular/);
    const { warnings, assumptions } = JSON.parse(JSON.stringify(result));
    assert.deepEqual([warnings, assumptions], [result.warnings, result.assumptions]);
    const into = join(folder, kind);
    const exported = result as Result & { export(folder: string, options: object): Promise<unknown> };
    await exported.export(into, { onFile: () => {}, formats: ["csv", "json", "tex", "svg"] });
    assert.equal(parse(readFileSync(join(into, "rows.csv"))).length, result.rows.length + 1);
    assert.equal(JSON.parse(readFileSync(join(into, "provenance.json"), "utf8")).seed, 1);
    assert.ok(existsSync(join(into, "table.tex")));
    if (TYPED.includes(kind)) assert.throws(() => result.toCommand(), /need a result from study\(scenario/);
    else assert.match(`${result.toCommand()}\n${result.toScript()}`, /^npx protolab .* seed=1.*\nimport /);
  });

slow("a result lists the resources that cost nothing, and scenario defaults leave none", async () => {
  const run = { ...RUN, operations: 100, warmUp: { rule: "fixed", operations: 10 } } as const;
  const typed = await study({ system: raft({ network: lan }), workload: workload.poisson(30_000) }).run(run);
  assert.match(String(typed.table()), /CPU time, link bandwidth, and payloads are free here/);
  assert.match((await study(scenario("raft")).run(run)).assumptions.join("\n"), /^Setup: .*$/);
  const mixed = await study(scenario("raft"))
    .sweep({ bandwidth: ["none", "1 Gbit/s"] })
    .run(run);
  assert.match(mixed.assumptions[1], /^link bandwidth and payloads are free at some points/);
  assert.deepEqual((await queue.run(run)).assumptions.slice(1), []);
});

slow(
  "notes on input files reach the assumptions and the JSON, and appear once in a sweep's table",
  async () => {
    const times = join(folder, "times.csv");
    const rtt = join(folder, "rtt.csv");
    writeFileSync(times, `latency_ms,status\n${"1,200\n2,200\n".repeat(100)}1,500\n`);
    writeFileSync(rtt, ",a,b,c\na,0,10,20\nb,10,0,30\nc,20,30,0\n");
    const sweep = await study(
      scenario("raft", { ...SHORT, fsync: times, rttMatrix: rtt, place: "a=1,b=1,c=1", rate: 50 }),
    ).run({
      ...RUN,
      maxRuns: 5,
    });
    const derived = await study(scenario("station", { cpuSend: times, rate: 50 })).derive(RUN);
    for (const [result, note] of [
      [sweep, "1 of 201 requests"],
      [sweep, "Network file: "],
      [derived, "1 of 201 requests"],
    ] as const) {
      const sentence = result.assumptions.find((one) => one.includes(note));
      assert.ok(sentence, note);
      assert.ok(JSON.parse(JSON.stringify(result)).assumptions.includes(sentence));
      if (result === sweep) assert.equal(sweep.table().notes.filter((one) => one === sentence).length, 1);
    }
  },
);
