/** The default charts of varied sweeps can go into a paper as they are. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { sized } from "../../cases.fixture.ts";
import { captionParts, sentences } from "../../charts/caption.ts";
import { oklchOf } from "../../charts/color.ts";
import { figureHtml } from "../../charts/export/html.ts";
import { printed } from "../../charts/export/save-figure.ts";
import type { Figure } from "../../charts/figure.ts";
import { textCollisions } from "../../charts/overlaps.fixture.ts";
import { viewOf } from "../../charts/svg/view.ts";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import { StudyResult } from "../../study/study-result.ts";
import { tracesNamed } from "./plots.fixture.ts";
import { defaultFigures } from "./result-figure-set.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-print-"));
after(() => rmSync(folder, { recursive: true }));

async function sweep(
  names: string | string[],
  settings: object,
  values: Record<string, (number | string)[]>,
  faults: string[] = [],
): Promise<StudyResult> {
  const subject = study(scenario(names, { runs: 5, operations: 200, warmUp: 50, ...settings }, faults));
  return (await subject
    .sweep(values)
    .run({ seed: 1, workers: 1, progress: false })) as unknown as StudyResult;
}

const SITES = { testbed: "regions", nodes: 5, by: "site" };
const results = {
  variants: await sweep(["raft", "epaxos"], { testbed: "lan" }, { nodes: [3, 5], rate: [100, 1000, 3000] }),
  sites: await sweep(["raft", "epaxos"], SITES, { rate: [50] }),
  users: await sweep(sized("raft", "mencius"), { testbed: "lan", fsync: "none" }, { users: [2, 24, 50] }),
  machines: await sweep("raft", { users: 20 }, { machine: ["node 0: cores=1", "node 0: cores=4"] }),
  payloads: await sweep("raft", { fsync: "0.3 ms" }, { payload: ["1 KiB", "32 KiB"], rate: [100, 1e5] }),
  crash: await sweep("raft", { retry: "100 ms", clients: "node 1" }, { rate: [100] }, ["crash node=2 at=1s"]),
};

const keysOf = (figure: Figure) => viewOf(figure).traces.filter(({ showlegend }) => showlegend);

for (const [name, result] of Object.entries(results))
  test(`the default charts of ${name} have captions of at most 45 words, and no text collides`, () => {
    const charts = Object.entries(defaultFigures(result));
    assert.ok(charts.length > 0);
    for (const [file, chart] of charts)
      for (const width of [860, "column"]) {
        const { figure } = printed("test", chart, { width });
        const { note, marks } = captionParts(figure);
        const caption = sentences([note, ...marks]);
        assert.ok(caption.split(" ").length <= 45, `${file}: ${caption}`);
        assert.deepEqual(textCollisions(figure), [], `${file}, ${width}`);
      }
  });

test("the setup and method are folded in HTML and saved in their own file, and warnings are not", async () => {
  const chart = results.payloads.plot({ x: "rate" });
  assert.match(
    chart.method ?? "",
    /model “Commit latency of a stable leader”.*seed 1.*Setup: .*fsync=0.3 ms/,
  );
  assert.doesNotMatch(chart.caption, /Setup|seed|stable leader/);
  assert.match(
    chart.method ?? "",
    /No simulated value at payload = 1 KiB and 32 KiB with rate = 100000\/s, where the backlog grows without bound/,
  );
  assert.match(
    results.payloads.plot({ x: "rate", note: "Mine", width: "column" }).caption,
    /Mine\..*Triangles.*: overloaded/,
  );
  assert.match(
    figureHtml(chart),
    /<details><summary><small>Setup and method.*Setup: .*<\/details><\/figcaption>/,
  );
  await chart.save(join(folder, "a.svg"));
  assert.equal(readFileSync(join(folder, "a.method.txt"), "utf8"), `${chart.method}\n`);
});

test("variants of a protocol share its hue, the title lists no systems, and the load is on a linear axis", () => {
  const chart = results.variants.plot({ x: "rate" });
  const hues = keysOf(chart).map(({ marker }) => oklchOf(String(marker.color))[2]);
  assert.ok(Math.abs(hues[0] - hues[1]) < 3 && Math.abs(hues[2] - hues[3]) < 3, `${hues}`);
  assert.ok(Math.abs(hues[0] - hues[2]) > 90);
  assert.equal(new Set(keysOf(chart).map(({ marker }) => marker.symbol)).size, 4);
  assert.equal(chart.layout.title?.text, "Mean client latency by rate");
  assert.deepEqual(
    [chart.layout.xaxis?.type, chart.layout.xaxis?.title?.text],
    ["linear", "requests per second"],
  );
  assert.equal(results.variants.plot({ x: "rate", xLabel: "load" }).layout.xaxis?.title?.text, "load [1/s]");
});

test("latency against throughput is connected in the order of the load, even if the curve bends back", () => {
  const { users } = results;
  const rows = users.rows.map((row, i) => {
    const mean = [100, 300, 200][i];
    const own = row.measures.throughput;
    return { ...row, measures: { ...row.measures, throughput: own && { ...own, mean } } };
  });
  const chart = new StudyResult(users.study, rows.reverse(), users.facts).latencyThroughputPlot({
    models: false,
  });
  assert.deepEqual(tracesNamed(chart, "simulated")[0].x, [100, 300, 200]);
});

test("a default model is not drawn over a setting that it ignores", () => {
  assert.ok(
    results.machines.rows.every(({ comparisons }) => comparisons.some(({ prediction }) => prediction)),
  );
  assert.doesNotMatch(
    JSON.stringify(results.machines.plot({ y: "throughput" })),
    /(Ticks|Diamonds): model|show the model/,
  );
});

test("distributions that are too many for one chart get a panel for each system, on one scale", () => {
  const { layout } = defaultFigures(results.sites)["cdf-by-site"];
  assert.deepEqual(layout.xaxis2?.range, layout.xaxis?.range);
  assert.deepEqual(
    layout.annotations?.flatMap(({ text = "" }) => (text.startsWith("(") ? [text] : [])),
    ["(a) Raft", "(b) EPaxos"],
  );
});

test("a whisker reaches from each bar to a percentile", async () => {
  assert.throws(() => results.sites.plot({ bars: true, whisker: "p99" }), /whisker needs clientLatency.p99/);
  const result = await sweep("raft", { operations: 2000 }, { rate: [20_000] });
  const chart = result.plot({ x: "rate", bars: true, whisker: "p99", models: false, yUnit: "s" });
  const { mean, quantiles } = result.rows[0].measures.commitLatency ?? assert.fail();
  assert.ok(viewOf(chart).traces.some(({ y }) => y[0] === mean && y[1] === quantiles["p99"].mean));
  assert.equal(chart.layout.annotations?.[0].text, "Whiskers: p99.");
  assert.doesNotMatch(chart.caption, /confidence/);
});

test("a latency component has the same color in every breakdown, and slivers are merged", () => {
  const colors = ["1 KiB", "32 KiB"].map((payload) => {
    const { traces } = viewOf(results.payloads.breakdownPlot({ at: { payload }, models: false }));
    return new Map(
      traces.filter(({ type }) => type === "bar").map(({ name, marker }) => [name, marker.color]),
    );
  });
  assert.notDeepEqual([...colors[0].keys()], [...colors[1].keys()]);
  assert.deepEqual(colors[0].get("disk write"), colors[1].get("disk write"));
  assert.ok(colors[0].has("other"));
});
