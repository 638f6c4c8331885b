/** Tests the values that replays, stored results, and computed columns give. `scripts/tests/laws` checks that they stay fixed. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  dataTable,
  defineProtocol,
  loadResult,
  network,
  overlay,
  plot,
  scenario,
  simulation,
  study,
} from "protolab";
import { mean } from "simple-statistics";
import { assertClose, tracesNamed } from "../plots/plots.fixture.ts";

const QUIET = { seed: 1, workers: 1, progress: false } as const;
const RUN = { ...QUIET, runs: 5, operations: 100, warmUp: 10 };
const folder = mkdtempSync(join(tmpdir(), "protolab-replays-"));
after(() => rmSync(folder, { recursive: true }));

/** Saves and loads a result. An older file lacks the fields of version 0.4.0. */
function reloaded(
  result: object,
  isOlder: boolean,
  edit = (text: string): string => text,
): ReturnType<typeof loadResult> {
  const text = JSON.stringify(result, (key, value) =>
    isOlder && ["kept", "standalone"].includes(key) ? undefined : value,
  );
  writeFileSync(join(folder, "result.json"), edit(text));
  return loadResult(folder);
}

const server = (name: string, seconds: () => number) =>
  study(
    scenario(
      defineProtocol({
        name,
        boot: () => ({}),
        messages: {},
        request(_node, operation, context) {
          context.compute(seconds());
          context.reply(operation, operation.id);
        },
      }),
      { nodes: 1, hardware: "ideal", rate: 1 },
    ),
  );

const raft = await study(scenario("raft", { payload: 10_000 }))
  .sweep({ nodes: [3, 5], bandwidth: ["100 Mbit/s", "1 Gbit/s"], rate: [10, 50] })
  .compareWith("commitLatency = rtt + floor(nodes / 2) * payload / bandwidth")
  .run(RUN);

test("studies that start together each keep the values of their own start", async () => {
  const config = { service: 0 };
  const tuned = server("tuned", () => config.service);
  const [before, later] = await Promise.all(
    [0.001, 0.05].map((service) => Object.assign(config, { service }) && tuned.run(RUN)),
  );
  for (const options of [{}, { runs: 2 }]) {
    const chart = overlay({ before, later }).cdfPlot(options);
    assertClose(
      ["before", "later"].map((name) => tracesNamed(chart, name)[0].x[0]),
      [1, 50],
      1e-6,
    );
    assert.equal(chart.layout.xaxis?.title?.text, "commit latency [ms]");
  }
  assertClose([before.overTime()[3].estimate], [0.001], 1e-6);
});

test("an older file is replayed if its rows confirm that, refused if they refute it, and marked otherwise", async (t) => {
  t.mock.method(console, "error", () => {});
  const config = { service: 0.1 };
  const [few, many] = await Promise.all(
    [5, 21].map((runs) => server(`older${runs}`, () => config.service).run({ ...RUN, runs })),
  );
  assert.doesNotMatch(reloaded(few, true).cdfPlot().caption, /too old/);
  assert.match(reloaded(many, true).cdfPlot().caption, /too old to confirm/);
  config.service = 0.1001;
  assert.throws(
    () => reloaded(few, true).cdfPlot(),
    /^DomainError: cdfPlot: older5 no longer repeats the runs/,
  );
  const withoutRanges = reloaded(few, true, (text) => text.replace("runRanges", "unknown"));
  assert.match(withoutRanges.cdfPlot().caption, /too old to confirm/);
  for (config.service of [0.08, 0.12]) assert.throws(() => withoutRanges.overTime(), /no longer repeats/);
});

test("a generator outside the simulation gets a warning and refutes nothing, but a cache gets none", async (t) => {
  t.mock.method(console, "error", () => {});
  const own = { state: 12_345 };
  const cache = new Map<number, number>();
  const draw = (): number =>
    Object.assign(own, { state: (own.state * 16_807) % 2_147_483_647 }).state / 2_147_483_647;
  const race = await study(simulation("race", {}, () => ({ slowest: draw() })))
    .compareWith("slowest = 0.5")
    .run(QUIET);
  assert.equal(race.record().verdict, "undecided");
  assert.match(race.warnings[0].message, /the same own, .* sim\.random/);
  assert.match(
    (await server("drawn", () => draw() / 1000).run(RUN)).warnings.map(({ message }) => message).join(),
    /the same own, .* context\.random/,
  );
  assert.deepEqual((await server("cached", () => Number(cache.set(1, 0.001).get(1))).run(RUN)).warnings, []);
});

test("a saved simulation takes a formula without its code, and a formula changes no other score", async () => {
  const ask = simulation("ask", { nodes: 2, rate: "10/s", rtt: "10 ms", work: "5 ms" }, (sim) => {
    sim.arrivals(function* () {
      const start = sim.now;
      yield* sim.call(1, () => sim.sleep(sim.settings.work));
      sim.record("answer", sim.now - start);
    });
  });
  const measured = [0.01, 0.02, 0.08].map((rtt) => ({ rtt, answer: 1.5 * rtt }));
  const asks = await study(ask)
    .sweep({ rtt: [0.01, 0.02] })
    .compareWith("answer = rtt")
    .withMeasurements(measured)
    .run(RUN);
  for (const isOlder of [false, true]) {
    const loaded = reloaded(asks, isOlder, (text) =>
      text.replaceAll('"ask"', `"ask-${isOlder}"`),
    ).compareWith("answer = rtt + work");
    assertClose(
      loaded.records({ model: "formula2" }).map(({ prediction }) => prediction),
      [0.015, 0.025],
    );
    assert.deepEqual(
      loaded.score().summary.map(({ points }) => points),
      [3, isOlder ? 2 : 3, 2],
    );
    assert.throws(() => loaded.overTime(), /needs the code of ask-/);
  }
});

test("the samples of a point have the mean and the interval of its row", () => {
  const where = { rate: 50, bandwidth: 1e8 };
  const samples = raft.samples("commitLatency", { where });
  const records = raft.records({ where });
  assert.deepEqual(
    [samples.length, Object.keys(samples[0]).join()],
    [1000, "nodes,bandwidth,rate,run,metric,unit,value"],
  );
  assertClose([mean(samples.slice(500).map(({ value }) => value))], [records[1].estimate]);
  const bars = plot(samples, { x: "nodes" }).data.find((trace) => "error_y" in trace) as {
    error_y: { array: number[] };
  };
  assertClose(
    bars.error_y.array,
    records.map(({ high, estimate }) => 1000 * (high - estimate)),
    1e-6,
  );
  assert.equal(raft.samples(undefined, { where, runs: 2 }).length, 400);
  assert.throws(() => raft.samples("throughput"), /no single values; records/);
});

test("a computed column has its unit and its interval in tables, charts, and files", async () => {
  const computed = raft.withColumn("perNode = commitLatency / nodes");
  await computed.export(folder, { formats: ["csv", "json", "tex"], onFile() {}, warn() {} });
  const [{ estimate, low, high }] = raft.records();
  for (const result of [computed, loadResult(folder)]) {
    const [first] = result.records();
    assertClose([first.estimate, first.low, first.high], [estimate / 3, low / 3, high / 3]);
    assert.match(String(result.table()), /per node \[us\]/);
    assert.match(JSON.stringify(result.plot().layout), /per node \[[mµ]s\]/);
    assert.match(result.plot().caption, /perNode = commitLatency \/ nodes/);
  }
  assert.match(readFileSync(join(folder, "rows.csv"), "utf8"), /perNode_mean,perNode_low,perNode_high/);
  const byHand = dataTable(raft.records().map((r) => ({ ...r, perNode: r.estimate / r.nodes })));
  for (const table of [computed.table(), byHand]) assert.equal(table.latex().match(/toprule/g)?.length, 1);
  const [{ unit, estimate: sent }] = raft.withColumn("sent = rate * payload").records();
  assert.deepEqual([unit, sent], ["bit/s", 800_000]);
  assert.match(String(computed.withColumn("area = perNode * commitLatency.p50").table()), /area \[s\^2\]/);
  assert.throws(() => raft.withColumn("throughput = rate"), /already a metric/);
  assert.throws(
    () => raft.withColumn("tail = commitLatency.p99"),
    /commitLatency\.p99 has no single value or estimate/,
  );
  assert.throws(() => raft.record({ ...raft.rows[0].point }, "perNode"), /unknown metric/);
});

test("a column without a valid interval shows none, and says so", async () => {
  const computed = raft.withColumn(
    `odd = 1 ms / (commitLatency - ${1.00001 * raft.records()[0].estimate} s)`,
  );
  await computed.export(folder, { formats: ["csv", "json", "tex", "svg", "html"], onFile() {}, warn() {} });
  for (const result of [computed, loadResult(folder)]) {
    assert.deepEqual(
      [result.records()[0].low, /^-\d+$/.test(result.table().cells[0][3])],
      [Number.NaN, true],
    );
    for (const text of [String(result.table()), result.table().latex(), result.plot().caption]) {
      assert.match(text, /no valid confidence interval at \d of 8 points/);
      assert.doesNotMatch(text, /NaN/);
    }
  }
  assert.doesNotMatch(readFileSync(join(folder, "numbers.tex"), "utf8"), /NaN/);
});

const FIVE = { ...QUIET, runs: 5 };

test("a built system and a difference keep the values of their start", async () => {
  const config = { size: 1 };
  const drawn = simulation("drawn", { times: 1 }, (sim) => ({ size: config.size * sim.settings.times }));
  const system = () => drawn({ network: network.lan({ nodes: 1, rtt: 0 }) });
  const swept = study({ system }).run(FIVE);
  const paired = study(drawn).difference(
    { a: { times: 1 }, b: { times: 3 } },
    { seed: 1, workers: 1, progress: false, measure: "size" },
  );
  config.size = 5;
  assert.deepEqual([(await swept).record().estimate, (await paired).differences[0].difference?.mean], [1, 2]);
});

test("a split by a label keeps a computed column", async () => {
  const sized = simulation("sized", {}, (sim) => {
    for (const group of [1, 2]) sim.record("size", group, { group });
  });
  const split = (await study(sized).run(FIVE)).withColumn("twice = 2 * size").by("group");
  assert.deepEqual(
    split.records({ metrics: "twice" }).map(({ estimate }) => estimate),
    [2, 4],
  );
});

test("a list that serves as a dictionary is restored, and a variable that may be two is named", async () => {
  const seen = [] as unknown as Record<string, number>;
  const policy = (isUp: boolean): (() => number) => {
    let step = 0;
    return isUp ? () => ++step : () => --step;
  };
  const policies = [policy(true), policy(false)];
  const counting = simulation("counting", {}, () => {
    seen.runs = (seen.runs ?? 0) + 1;
    return { seen: seen.runs * policies[0]() };
  });
  const notes: string[] = [];
  assert.equal(
    (await study(counting).run({ ...FIVE, warn: (note) => notes.push(note) })).record().estimate,
    1,
  );
  assert.match(String(notes), /has one step\d* in policies/);
});

test("a simulation without arrivals is replayed for its distribution, but a breakdown needs requests", async () => {
  const worker = simulation("lone-worker", { duration: "100 s" }, function* (sim) {
    for (;;) {
      const start = sim.now;
      yield* sim.sleep("exponential(mean=1 s)");
      sim.record("job", sim.now - start);
    }
  });
  const result = await study(worker).run({ ...QUIET, runs: 5 });
  const counted = (runs?: number): number =>
    Number(/(\d+) simulated samples/.exec(result.cdfPlot(runs ? { runs } : {}).caption)?.[1]);
  assert.ok(Math.abs(counted(1) - 100) < 30, `${counted(1)} jobs in 100 s`);
  assert.equal(counted(5), counted());
  const gossip = await study(scenario("gossip", { nodes: 8 })).run({ ...QUIET, runs: 5 });
  assert.throws(() => gossip.breakdownPlot(), /needs a study with a workload, got none$/);
});
