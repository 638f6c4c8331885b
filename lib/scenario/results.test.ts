/** Tests the records and the charts of a scenario's result. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import type { Chart } from "../charts/chart.ts";
import { lossWarning } from "../measure/estimation/requests.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { StudyResult } from "../study/study-result.ts";
import { captionWarnings } from "../views/plots/figure-text.ts";
import { defaultFigures } from "../views/plots/result-figure-set.ts";
import { scenario } from "./scenario.ts";

const short = {
  seed: 1,
  operations: 200,
  warmUp: { rule: "fixed", operations: 20 },
  maxRuns: 5,
  workers: 1,
  progress: false,
} as const;
const sweep = study(scenario("raft", { transport: "ideal" })).sweep({
  nodes: [3, 5, 7],
  rtt: ["0.1 ms", "20 ms"],
  rate: [100, 200],
});
const result = await sweep.run(short);
const near = (got: number, expected: number, within: number): void =>
  assert.ok(Math.abs(got / expected - 1) < within, `${got} is not ${expected}`);
const traces = ({ data }: Chart) =>
  data as { name?: string; x: number[]; y: number[]; fill?: string; marker?: { color: string } }[];
const colorOf = (chart: Chart, name: string): string =>
  traces(chart).find((one) => one.name === name)?.marker?.color ?? assert.fail(name);
const textOf = ({ layout }: Chart): string =>
  JSON.stringify([layout.title, layout.annotations, layout.yaxis]);

test("a record has the settings, the estimate, and the prediction, and prints with its unit", () => {
  const one = result.record({ nodes: 3, rtt: "20 ms", rate: 100 });
  assert.deepEqual(
    [one.rate * 60, one.rtt, one.bandwidth, one.unit, one.verdict],
    [6000, 0.02, 1e9, "s", "agrees"],
  );
  for (const value of [one.estimate, one.low, one.high, one.prediction]) near(value, 0.02, 0.005);
  assert.equal(`${one}`, "20 ms");
  const some = result.records({ where: ({ nodes }) => nodes > 3, metrics: ["p50", "throughput"] });
  assert.equal(some.length, 16);
  assert.match(inspect(some), /commitLatency\.p50 +20\.\d+ ms/);
  assert.ok(result.largestError() >= Math.abs(one.error) && result.largestError() < 0.05);
  assert.deepEqual([result.lowest().rtt, result.highest({ nodes: 3 }, "throughput").rate], [1e-4, 200]);
  assert.ok(result.agrees({ where: { rtt: 0.02 } }));
  assert.throws(() => result.differs({ metrics: "failedShare" }), /no model has a verdict/);
  assert.throws(() => result.records({ where: { nodes: 4 } }), /at least 1 point/);
  assert.throws(() => result.records({ model: "mm1" }), /unknown model/);
});

slow("the values of the runs average to the estimate, with and without clients", async () => {
  const crash = scenario("raft", { clients: "none", measure: "leaderElectedAfterCrash", runs: 5 }, [
    "crash node=leader at=1s",
  ]);
  const elections = await study(crash).run({ seed: 1, workers: 1, progress: false });
  const where = { nodes: 5, rtt: 1e-4, rate: 200 };
  for (const runs of [result.records({ where, runs: true }), elections.records({ runs: true })]) {
    assert.equal(new Set(runs.map(({ value }) => value)).size, 5);
    near(runs.reduce((sum, { value = 0 }) => sum + value, 0) / 5, runs[0].estimate, 1e-9);
  }
});

test("a filter that compares a quantity with its text gets a warning", (t) => {
  const { mock } = t.mock.method(console, "warn", () => {});
  sweep.filter(({ rtt }) => rtt !== 0.02);
  sweep.filter(({ rtt }) => rtt !== "20 ms");
  assert.equal(mock.callCount(), 1);
  assert.match(mock.calls[0].arguments[0], /never equal "20 ms"/);
});

slow("a series keeps its color, and the user can choose it", async () => {
  const plot = (nodes: number[], more = {}): Chart =>
    result.plot({ x: "rate", at: { nodes, rtt: "20 ms" }, ...more });
  assert.equal(colorOf(plot([3, 5]), "n = 5"), colorOf(plot([3, 5, 7]), "n = 5"));
  assert.equal(colorOf(plot([3, 5], { colors: { 5: "#123456" } }), "n = 5"), "#123456");
  assert.equal(colorOf(plot([3, 5]).withLayout({ colorway: ["red", "black"] }), "n = 3"), "#ff0000");
  assert.throws(() => plot([3, 5], { colors: ["reddish"] }), /must be #rrggbb/);
  assert.throws(() => plot([3, 5], { colors: { raft: "red" } }), /colors: unknown series "raft" .*n = 3/);
  const ofRaft = async (systems: string[]): Promise<string> =>
    colorOf(
      (
        await study(scenario(systems))
          .sweep({ rate: [100, 200] })
          .run(short)
      ).plot({ x: "rate", models: false }),
      "Raft",
    );
  assert.equal(await ofRaft(["raft", "zab"]), await ofRaft(["multi-paxos", "raft"]));
});

test("bars relative to a baseline end at the ratios", () => {
  const chart = result.plot({
    x: "nodes",
    y: "throughput",
    at: { rtt: 0.02 },
    bars: true,
    baseline: { rate: 100 },
  });
  const ends = traces(chart)
    .filter(({ fill }) => fill === "toself")
    .map(({ y }) => y[1]);
  assert.deepEqual(ends.map(Math.round), [1, 1, 1, 2, 2, 2]);
  assert.throws(() => result.plot({ baseline: { rate: 1 } }), /"baseline" option must match/);
});

slow("exported panels are labeled and share a unit", () => {
  const figures = defaultFigures(result);
  assert.match(textOf(figures.commitLatency), /RTT = 100.*RTT = 20 ms/);
  assert.match(textOf(figures["commitLatency-1"]), /RTT = 100.*\[ms\]/);
  assert.match(textOf(figures["commitLatency-2"]), /RTT = 20 ms.*\[ms\]/);
});

test("a latency warning covers only latency charts, and a minor one is only a caveat", () => {
  const plot = (refused: number, y: string): Chart => {
    const lost = lossWarning({ requests: 1000, answers: 1000 - refused, refused, unanswered: 0 });
    const rows = result.rows.map((row) => ({ ...row, warnings: [lost] }));
    return new StudyResult(sweep, rows, result.facts).plot({ y, models: false });
  };
  assert.match(plot(50, "commitLatency").caption, /Warning: .*rejected/);
  assert.doesNotMatch(plot(50, "throughput").caption, /rejected/);
  assert.doesNotMatch(plot(2, "commitLatency").caption, /Warning/);
  assert.match(plot(2, "commitLatency").caption, /rejected/);
});

slow("a table explains many zero shares in one note", async () => {
  const timeouts = await study(scenario("raft", { timeout: "5 ms" }))
    .sweep({ rtt: [0.001, 0.002, 0.003, 0.01] })
    .run(short);
  assert.equal(String(timeouts.table()).match(/none seen/g)?.length, 1);
});

slow("colors for the rows of one series are rejected", async () => {
  const policies = await study(scenario("balancer"))
    .sweep({ policy: ["random", "round-robin"] })
    .run(short);
  const options = { bars: true, y: "clientLatency", colors: { random: "#123456" } } as const;
  assert.throws(() => policies.plot(options), /"random" is a row.* such as \["red"\]/);
  assert.match(JSON.stringify(policies.plot({ ...options, colors: ["#123456"] })), /#123456/);
});

slow("constant delays that hide stale reads get a warning", async () => {
  const warningsWith = async (settings: object): Promise<string> => {
    const store = scenario("quorum-store", {
      readShare: 0.5,
      read: 1,
      write: 1,
      clients: "leader",
      ...settings,
    });
    return JSON.stringify((await study(store).run({ ...short, measure: "staleShare" })).warnings);
  };
  assert.match(await warningsWith({}), /constant delays can hide stale reads/);
  assert.doesNotMatch(await warningsWith({ oneWay: "exponential(mean=1 ms)" }), /hide stale/);
  assert.doesNotMatch(await warningsWith({ read: 2, write: 2 }), /hide stale/);
  assert.match(await warningsWith({ keys: 1e6, jitter: 0.5 }), /among 1000000 keys/);
});

test("a chart states a warning of several points once", () => {
  const warnings = [{ kind: "assumption", message: "it rains" }] as const;
  const points = [[], warnings, warnings, warnings].map((own, i) => ({ label: `day ${i}`, warnings: own }));
  assert.deepEqual(
    captionWarnings(points).map(({ message }) => message),
    ["at day 1, day 2, and day 3, it rains"],
  );
  assert.deepEqual(
    captionWarnings(points.slice(1)).map(({ message }) => message),
    ["it rains"],
  );
});

test("a result iterates over its records, and a selection of nothing lists the swept values", () => {
  assert.deepEqual([...result], result.records());
  assert.throws(
    () => result.records({ where: { nodes: 4 } }),
    /none for \{"nodes":4\}; the sweep has nodes \[3,5,7\]/,
  );
});

slow("comparing a log with single-decree Paxos warns of the different workloads", async () => {
  const { warnings } = await study(scenario(["raft", "paxos"])).run({
    seed: 1,
    maxRuns: 5,
    workers: 1,
    progress: false,
  });
  assert.match(JSON.stringify(warnings), /differ in workload .*use multi-paxos/);
});
