/** Checks that the rows of a file carry the units of their cells to every function that takes a row. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  type Chart,
  cpu,
  dataTable,
  formula,
  models,
  network,
  overlay,
  plot,
  raft,
  readRows,
  scenario,
  seriesFigure,
  simulation,
  study,
} from "protolab";
import { costly, slow } from "../../slow.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-carried-"));
after(() => rmSync(folder, { recursive: true }));

function read(text: string, options: object = {}): ReturnType<typeof readRows> {
  writeFileSync(join(folder, "table.csv"), text);
  return readRows(join(folder, "table.csv"), { warn() {}, ...options });
}

const drawn = ({ data }: Chart): unknown => (data.at(-1) as { y: number[] }).y;

const CELLS = "rtt,commit latency\n0.5 ms,600 us\n2 ms,2.1 ms";
const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 20, warmUp: 2 };

test("readRows names the units that it took from the cells in one line, with the option that keeps them", () => {
  const notes = (text: string, options = {}): string[] => {
    const lines: string[] = [];
    read(text, { ...options, warn: (line: string) => lines.push(line) });
    return lines;
  };
  const [note, ...more] = notes(CELLS);
  assert.match(note, /"rtt" \(ms\) and "commit latency" \(us\).*\{ keepUnits: true \}/);
  const stated = [
    notes("rtt (ms),n\n500 us,1"),
    notes("rtt\n500 us", { units: { rtt: "ms" } }),
    notes(CELLS, { keepUnits: true }),
  ];
  assert.deepEqual([more, ...stated], [[], [], [], []]);
  assert.deepEqual(read(CELLS, { keepUnits: true }), [
    { rtt: "0.5 ms", "commit latency": "600 us" },
    { rtt: "2 ms", "commit latency": "2.1 ms" },
  ]);
  assert.equal(read(CELLS, { keepUnits: true, units: { rtt: "us" } })[0].rtt, 500);
});

test("a row whose headings state its units is a plain object", () => {
  assert.deepEqual(read("n,rtt (ms),p99_us\n3,0.05,1 ms"), [{ n: 3, "rtt (ms)": 0.05, p99_us: 1000 }]);
});

test("a copy keeps the unit of each cell that it has not changed, also if it joins two rows", (t) => {
  const { mock } = t.mock.method(console, "error", () => {});
  const y = "commit latency";
  const yLabel = "latency (ms)";
  const copies = read(CELLS).map((row, i) => ({ ...row, rtt: i }));
  assert.deepEqual(drawn(plot(copies, { x: "rtt", y, yLabel })), [0.6, 2.1]);
  const sizes = read("size\n1 kB\n2 MB");
  assert.deepEqual(
    dataTable(copies.map((row, i) => ({ ...row, ...sizes[i] }))).columns.map(({ heading }) => heading),
    ["rtt", "commit latency (us)", "size (kB)"],
  );
  const changed = (factor: number): object[] => read(CELLS).map((row) => ({ ...row, [y]: row[y] / factor }));
  assert.deepEqual([drawn(plot(changed(1000), { x: "rtt", y, yLabel })), mock.callCount()], [[0.6, 2.1], 0]);
  plot(changed(2), { x: "rtt", y, yUnit: "ms" });
  assert.match(
    String(mock.calls[0]?.arguments),
    /was changed, so it is read in s; .* "commit latency \(us\)"/,
  );
});

test("one file for each run gives one unit, however many files there are", () => {
  const rows = Array.from({ length: 65 }, (_, i) => ({
    ...read(`latency\n${i + 1}.5 ms`)[0],
    clients: i + 1,
  }));
  assert.deepEqual(drawn(plot(rows.slice(0, 2), { x: "clients", yUnit: "ms" })) as number[], [1.5, 2.5]);
  assert.throws(() => plot([...read("n,size\n1,5 KB"), ...read("n,size\n2,5 MB")]), /size is in KB and MB/);
});

test("a row serves as the settings of a scenario, a builder, or a model", () => {
  const [row] = read("rtt,bandwidth\n500 usec,10 Mbps");
  const texts = { rtt: "0.5 ms", bandwidth: "10 Mbit/s" };
  const systemOf = (settings: object): string =>
    JSON.stringify(study(scenario("raft", settings)).systemAt({}).network);
  assert.equal(systemOf({ ...row }), systemOf(texts));
  const lan = network.lan({ ...row, nodes: 3 } as never);
  assert.deepEqual(lan, network.lan({ ...texts, nodes: 3 } as never));
  assert.deepEqual(cpu(read("send\n20 us")[0]).send, cpu({ send: "20 us" }).send);
  assert.equal(
    raft({ network: lan, ...read("heartbeatInterval\n20 ms")[0] }).settings.heartbeatInterval,
    0.02,
  );
  assert.equal(formula("commitLatency = rtt + 1 kB / bandwidth")(row).commitLatency, 0.0013);
  assert.equal(models.mm1(read("arrivalRate,serviceTime\n100/s,5 ms")[0] as never).utilisation, 0.5);
});

test("a count per second is a rate, and the defaults of a simulation may be a row", () => {
  const rateOf = (cell: string): unknown =>
    study(scenario("raft", read(`rate\n${cell}`)[0])).workloadAt({}).arrivals;
  assert.deepEqual(rateOf("900 txn/s"), rateOf("900"));
  assert.throws(() => study(scenario("raft", read("bandwidth\n900 KB/s")[0])).systemAt({}), /KB\/s/);
  const own = simulation("carried", read("work\n2 ms")[0] as { work: number }, (sim) =>
    sim.result("seen", sim.settings.work),
  );
  assert.equal(study(scenario(own)).systemAt({}).settings.work, 0.002);
});

test("a baseline may have a unit, and the label of transformed values replaces their column's unit", () => {
  const x = "rtt";
  const y = "commit latency";
  assert.deepEqual(drawn(plot(read(CELLS), { x, y, baseline: { rtt: "500 us" } })), [1, 3.5]);
  const chart = plot(read(CELLS), { x, y, transform: (value) => value / 1000, yLabel: "Latency (ms)" });
  assert.deepEqual([chart.layout.yaxis?.title?.text, drawn(chart)], ["Latency (ms)", [0.6, 2.1]]);
});

test("rows serve as the points of a builder, as a selection, and as a study's point", (t) => {
  const simulated = read("x,y\n1,600 us\n2,2 ms") as { x: number; y: number }[];
  const figure = (y: object): unknown =>
    drawn(seriesFigure({ x: { name: "n" }, y: { name: "lag", ...y }, series: [{ simulated }] }));
  assert.deepEqual(
    [figure({ dimension: "time" }), figure({})],
    [
      [0.6, 2],
      [600, 2000],
    ],
  );
  const [point] = read("rtt\n500 us");
  assert.deepEqual(
    drawn(plot(read("n,rtt,ops\n1,0.5 ms,7\n2,0.5 ms,8\n1,2 ms,9"), { x: "n", y: "ops", at: point })),
    [7, 8],
  );
  const raft = study(scenario("raft"));
  assert.deepEqual(
    [raft.settingsAt(point).rtt, raft.systemAt(point).network],
    [0.0005, raft.systemAt({ rtt: 0.0005 }).network],
  );
  const { mock } = t.mock.method(console, "error", () => {});
  plot([...simulated, { x: 3, y: 0.002 }]);
  assert.match(String(mock.calls[0]?.arguments), /y is in us only in some rows/);
});

costly("the point of a derivation may be a row", async () => {
  const { rows } = await study(scenario("raft")).perRequest({
    at: read("payload\n64 KiB")[0],
    progress: false,
  });
  const sent = rows.find(({ role, quantity }) => role === "leader" && quantity === "bytes sent")?.simulated
    ?.mean;
  assert.ok(Math.abs(Number(sent) / (2 * 65_600) - 1) < 0.01, String(sent));
});

slow("an overlay refuses a metric to which its results give different units", async () => {
  const results = await Promise.all(
    ["cost [s]", "cost [B]"].map((name) =>
      study(simulation("costly", {}, (sim) => sim.result(name, 4))).run({
        seed: 1,
        workers: 1,
        progress: false,
        runs: 5,
      }),
    ),
  );
  assert.throws(
    () => overlay({ a: results[0], b: results[1] }).plot(),
    /cost must have one unit in all results, got s in costly and B in/,
  );
});

slow("cells that stay text can be swept, and rows with units are measurements and points", async () => {
  const rtt = read(CELLS, { keepUnits: true }).map((row) => row.rtt);
  const result = await study(scenario("raft", { rate: 1, clients: "leader" }))
    .sweep({ rtt })
    .run(RUN);
  assert.equal(result.records()[0].estimate.toPrecision(2), "0.00054");
  const measured = (rows: object[], options = {}): number[] =>
    result
      .withMeasurements(rows as never, options)
      .records()
      .map((record) => record.measured);
  const rows = read(CELLS);
  for (const given of [
    rows,
    rows.map((row) => ({ ...row })),
    read(CELLS, { units: { rtt: "us", "commit latency": "s" } }),
  ])
    assert.deepEqual(measured(given), [0.0006, 0.0021]);
  for (const value of [2, "2 ms"])
    assert.deepEqual(measured(rows, { where: { rtt: value } }), [Number.NaN, 0.0021]);
  assert.deepEqual(measured([rows[0], { rtt: 0.002, "commit latency": 0.003 }]), [0.0006, 0.003]);
  const inSeconds = rows.map((row) => ({ ...row, "commit latency": row["commit latency"] / 1e6 }));
  assert.deepEqual(measured(inSeconds), [0.0006, 0.0021]);
  assert.match(String(result.withMeasurements(inSeconds).table()), /was changed, so it is read in SI units/);
  assert.throws(() => measured([rows[0], inSeconds[1]]), /"commit latency" was changed in some rows/);
  const [point] = read("rtt\n2 ms");
  assert.deepEqual([result.record(point).rtt, result.records({ where: point }).length], [0.002, 1]);
});
