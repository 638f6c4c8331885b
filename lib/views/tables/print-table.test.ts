/** Tables for print have unique headings, one format per column, and one note. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { ms, us } from "../../core/units.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { AS_FAST, QUICK, twoServers, withFastModel } from "../../results/two-systems.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { readStoredResult } from "../../study/stored-result.ts";
import { StudyResult } from "../../study/study-result.ts";
import { latexNumbers } from "../export/latex-numbers.ts";
import { intervalFormat, parameterDecimals, sharedDecimals } from "./print-numbers.ts";
import { TextTable } from "./text-table.ts";

const result = await withFastModel.run(QUICK);
const measured = result.withMeasurements([
  { server: "Fast", rate: 200, latency: "2 ± 0.1 ms" },
  { server: "Fast", rate: 150, latency: "1.5 ± 0.1 ms" },
]);
const simulated = result.at({ server: "Fast", rate: 200 }).measures.commitLatency?.mean ?? 0;
const folder = mkdtempSync(join(tmpdir(), "print-table-"));
after(() => rmSync(folder, { recursive: true }));

/** Returns the heading and the rows of a table's Markdown. */
const grid = (table: TextTable): string[][] =>
  table
    .markdown({ note: false })
    .split("\n")
    .filter((_, i) => i !== 1)
    .map((line) => line.slice(2, -2).split(" | "));
const noteOf = (table: TextTable): string => table.markdown().split("\n\n").slice(1).join("\n");

test("the default layout has unique headings in words, and a model only where it applies", () => {
  const [head, ...rows] = grid(result.table());
  const metric = "Response time (ms)";
  assert.deepEqual(head, [
    "Server",
    "Rate (1/s)",
    `${metric}, Simulated`,
    `${metric}, Model`,
    "Response time, Error (%)",
  ]);
  // M/M/1 predicts 1/(1000 - 200) s.
  assert.match(rows[1].join("|"), /^Fast\|200\|1\.\d\d ± 0\.\d\d\|1\.25\|[+-]\d+\.\d$/);
  assert.deepEqual(rows[5], ["Slow", "700", "unstable", "–", "–"]);
  assert.match(
    noteOf(result.table()),
    /^Estimates with 95% confidence intervals from 5 simulated runs\. .*Model for Fast: [^\n]* within 20% in \d of 3 cases.*Unstable: the backlog grows without bound\. Warning: .* busy periods, [^.]*\.$/,
  );
  assert.doesNotMatch(result.table().latex().replace(/^%.*/gm, ""), /mm1|commitLatency|none seen/);
});

test("across gives a system per column or per row", () => {
  const perColumn = grid(
    result.table({
      columns: ["commitLatency"],
      across: "server",
      headings: { commitLatency: "Delay", Slow: "Old" },
    }),
  );
  assert.deepEqual(perColumn[0], ["Rate (1/s)", "Delay (ms), Fast", "Delay (ms), Old"]);
  const perRow = grid(result.table({ columns: ["commitLatency"], across: "rate" }));
  assert.equal(perRow[0][2], "Response time (ms), Rate (1/s), 200");
  const transposed = [1, 2].map((i) => perColumn.slice(1).map((row) => row[i]));
  assert.deepEqual(
    perRow.slice(1).map((row) => row.slice(1)),
    transposed,
  );
  assert.ok(Math.abs(Number.parseFloat(perRow[1][2]) - 1e3 * simulated) <= 0.005);
});

test("rows keep the order of the sweep, unless the columns name a parameter", () => {
  const reversed = new StudyResult(result.study, [...result.rows].reverse(), result.facts);
  const first = (...columns: string[]): string[] => grid(reversed.table({ columns }))[1].slice(0, 2);
  assert.deepEqual(first("commitLatency"), ["Slow", "700"]);
  assert.deepEqual(first("rate", "commitLatency"), ["100", "Slow"]);
});

test("constant parameters, bounds on unseen events, and omitted intervals go into the note", () => {
  const table = result.table({
    where: { server: "Fast" },
    columns: ["commitLatency.p99", "failedShare"],
    intervals: false,
  });
  assert.deepEqual(grid(table)[0], [
    "Rate (1/s)",
    "p99 response time (ms)",
    "Requests rejected or aborted (%)",
  ]);
  assert.doesNotMatch(grid(table).join(), /±|none seen/);
  assert.match(
    noteOf(table),
    /^Server = Fast\. .*intervals are within \d+% of their estimates\. .*0 means none seen, at most 0\.13%\. Warning: at rate = 700\/s, [^.]*\.$/,
  );
});

test("a column has one form and as many digits as its intervals support", () => {
  const column = (...values: (readonly [number, number, number])[]): string[] => {
    const all = values.map(([mean, low, high]) => ({ mean, low, high }));
    const format = intervalFormat(all, sharedDecimals(all));
    return all.map((value) => format(value));
  };
  assert.deepEqual(column([2.4631, 2.45, 2.4762], [8.424, 6.49, 10.358]), ["2.46 ± 0.02", "8.42 ± 1.94"]);
  assert.deepEqual(column([2712.3, 2582.3, 2842.3]), ["2712 ± 131"]);
  assert.deepEqual(column([2.4, 0.4, 8.4], [5, 4.5, 5.5]), ["2.4 [0.4, 8.4]", "5.0 [4.5, 5.5]"]);
  assert.deepEqual(column([1.23456, 1.23455, 1.23457]), ["1.235 ± 0.001"]);
  assert.deepEqual(column([1.23456, 1.23456, 1.23456]), ["1.23"]);
  assert.deepEqual(
    [
      [100, 316.228, 1000],
      [0.5, 2],
      [1000.01, 1000.02],
    ].map(parameterDecimals),
    [0, 1, 2],
  );
});

test("a wrong name gets one line", () => {
  assert.throws(() => result.table({ columns: ["verdit"] }), /unknown column "verdit".*did you mean verdict/);
  assert.throws(
    () => result.table({ across: "sever" }),
    /across: unknown swept parameter.*did you mean server/,
  );
  assert.throws(() => result.table({ headings: { rat: "Load" } }), /headings: unknown name "rat"/);
  assert.throws(() => result.table({ where: { rate: 5 } }), /where must match at least 1 point/);
  assert.throws(() => result.table({ columns: ["commitLatency.p42"] }), /no value .* quantiles option/);
});

test("tables show a measurement, the errors against it, and a point that was only measured", () => {
  const [head, , only, both] = grid(measured.table());
  assert.deepEqual(
    head.slice(4).map((name) => name.replace(/^.*?, /, "")),
    ["Measured", "Simulation error (%)", "Model error (%)"],
  );
  // M/M/1 gives 1 / (1000 - 150) s.
  assert.deepEqual(only, ["Fast", "150", "–", "1.18", "1.50 ± 0.10", "–", "-21.6"]);
  assert.deepEqual(both.slice(4), ["2.00 ± 0.10", (100 * (simulated / 0.002 - 1)).toFixed(1), "-37.5"]);
  assert.match(
    String(measured.table()),
    /^Fast +150 +not simulated +1\.176 +1\.50 ± 0\.10 +-21\.6%\nFast +200 .* 2\.00 ± 0\.10 +-[\d.]+% +-37\.5%/m,
  );
  assert.ok(measured.table().notes.includes("measured: errors are (value - measured)/measured"));
});

slow("measurements reach the exported files and survive reopening", async () => {
  const options = { formats: ["csv", "json", "tex"], onFile: () => {} } as const;
  await measured.export(folder, options);
  const text = (name: string): string => readFileSync(join(folder, name), "utf8");
  assert.match(
    text("rows-measured.csv"),
    /^Fast,200,measured,commitLatency,0\.002,0\.0019,0\.0021,1,[\d.]+,-[\d.]+,0\.00125,-0\.375\r$/m,
  );
  const at = "result:server=Fast, rate=200:commitLatency";
  for (const macro of [
    ".measured\\endcsname{2.00~$\\pm$~0.10~ms}",
    ".measured.mm1.error\\endcsname{$-$37.5\\%}",
    ".mm1\\endcsname{1.25~ms}",
  ])
    assert.ok(text("numbers.tex").includes(`${at}${macro}`), macro);
  const stored = readStoredResult(join(folder, "result.json"));
  assert.deepEqual(new Set(stored.measurements), new Set(measured.measurements));
  assert.equal(`${stored.table().latex()}\n`, text("table.tex"));
  const before = text("rows-measured.csv");
  await result.export(folder, options);
  assert.equal(text("rows-measured.csv"), before, "an export of chosen formats removes nothing");
});

test("\\result boxes its value for math mode, and finds a parameter without its rounding noise", () => {
  const noisy = new StudyResult(result.study, [{ ...result.rows[0], point: { rtt: us(10) } }], result.facts);
  assert.match([...latexNumbers(noisy)].join(""), /\\mbox\{\\csname result:#1:#2\\endcsname\}/);
  assert.match([...latexNumbers(noisy)].join(""), /result:rtt=0\.00001:commitLatency\\endcsname/);
});

test("save chooses the format by the extension, and CSV holds plain numbers", async () => {
  const table = measured.table({
    columns: ["commitLatency", "measured"],
    where: { rate: 150 },
    headings: { commitLatency: "a|b" },
  });
  const saved = async (name: string): Promise<string> =>
    readFileSync(await table.save(join(folder, "new", name)), "utf8");
  assert.equal(await saved("t.csv"), '"a|b (ms), Measured","a|b (ms), Measured ±"\r\n1.50,0.10\r\n');
  assert.match(
    await saved("t.md"),
    /^\| a\\\|b \(ms\), Measured \|\n\| --: \|\n\| 1\.50 ± 0\.10 \|\n\nServer = Fast, Rate = 150\/s\./,
  );
  assert.match(
    await saved("t.tex"),
    /^\\multicolumn\{1\}\{c\}\{a\$\|\$b \(ms\)\} \\\\\n\\cmidrule\(lr\)\{1-1\}$/m,
  );
  await assert.rejects(saved("t.pdf"), /must end with \.tex, \.md, or \.csv/);
});

test("a table that is too wide or too tall is split, and every part has the key column", () => {
  const columns = [
    { heading: "key", isKey: true },
    ...Array.from({ length: 8 }, (_, i) => ({ heading: `c${i}` })),
  ];
  const cells = Array.from({ length: 40 }, (_, row) =>
    columns.map((_, i) => (i === 0 ? `k${row}` : `${i}${row}.00 ± 0.10`)),
  );
  const parts = (width?: string): string[] =>
    new TextTable(columns, cells, []).latex(width ? { width } : {}).split("\\par\\medskip");
  assert.deepEqual([parts("two columns").length, parts().length, parts("column").length], [2, 6, 6]);
  assert.ok(parts().every((part) => /^key & /m.test(part)));
  assert.equal(parts().join().match(/\\pm/g)?.length, 8 * 40);
});

const short = await twoServers
  .resweep({ server: ["Slow"], rate: [100, 2000] })
  .compareWith(mm1, { ...AS_FAST, inputs: (p) => ({ arrivalRate: p.rate, serviceTime: ms(2) }) })
  .run({ ...QUICK, operations: 300 });

slow("LaTeX pivots a grid of two settings, unless it is too long for a paper", () => {
  const pages = (rates: number): string => {
    const rows = ["Fast", "Slow"].flatMap((server) =>
      Array.from({ length: rates }, (_, i) => ({ ...result.rows[0], point: { server, rate: i + 1 } })),
    );
    return new StudyResult(result.study, rows, result.facts)
      .table({ intervals: false })
      .latex({ width: "two columns" });
  };
  assert.doesNotMatch(pages(3), /^Slow & /m);
  assert.match(pages(2501), /^Slow & 2501 & /m);
});

test("a percentile that the runs are too short for is explained, and a label keeps its case", () => {
  const cause = "because it needs runs of at least 500 operations, and these had 300";
  const columns = ["commitLatency.p99", "measured"];
  assert.throws(() => short.table({ columns }), new RegExp(`${cause}; raise the operations option of run$`));
  assert.throws(() => short.table({ columns: ["commitLatency.p99.9"] }), /5000 .* and add 0\.999 to/);
  assert.match(
    String(short.table({ measures: ["commitLatency.p99"] })).replace(/\s+/g, " "),
    new RegExp(cause),
  );
  const table = short.withMeasurements([{ rate: 100, p99_ms: 9 }], { label: "etcd" }).table({ columns });
  assert.match(noteOf(table), new RegExp(`p99 response time was not simulated, ${cause}\\.`));
  assert.deepEqual(grid(table)[0], ["Rate (1/s)", "p99 response time (ms), etcd"]);
});

test("the note does not count two unstable results as agreement within the tolerance", () => {
  const both = "case, both the model and the simulation are unstable";
  assert.match(noteOf(short.table()), new RegExp(`within 20% in [01] of 1 case\\b.*\\. In 1 more ${both}`));
  const only = noteOf(short.table({ where: { rate: 2000 } }));
  assert.ok(only.includes(`In 1 ${both}`) && !only.includes("within"), only);
});

test("\\result writes a rate per second, and says that a latency has no steady state", () => {
  const text = [...latexNumbers(short)].join("");
  assert.match(text, /rate=100:throughput\\endcsname\{[\d.]+~\$\\pm\$~[\d.]+\/s\}/);
  for (const name of ["commitLatency", "clientLatency.p90", "commitLatency.mm1"])
    assert.ok(text.includes(`rate=2000:${name}\\endcsname{no steady state}`), name);
});

test("names with capitals of their own keep them in headings", () => {
  const point = { maxIOPS: 1, fsyncMode: "etcd" };
  const one = new StudyResult(result.study, [{ ...result.rows[0], point }], result.facts);
  const [head, row] = grid(one.table({ columns: ["maxIOPS", "fsyncMode", "commitLatency"] }));
  assert.deepEqual([head[0], head[1], row[1]], ["Max IOPS", "Fsync mode", "etcd"]);
});

test("errors against measurements have their own heading, and a part omits its empty rows", () => {
  const [values, errors] = measured.table().latex({ width: "column", note: false }).split("\\par\\medskip");
  const rows = (part: string): string[] => part.match(/^(?:Fast|Slow) & \d+/gm) ?? [];
  assert.equal(rows(values).length, 7);
  assert.deepEqual(rows(errors), ["Fast & 150", "Fast & 200"]);
  assert.match(errors.replaceAll("\\\\", " "), /Response time error \(\\%\)/);
  assert.doesNotMatch(errors, /\(ms\)/);
  const narrow = measured.table({ columns: ["model", "measured"] }).latex({ width: "column" });
  assert.equal(narrow.match(/toprule/g)?.length, 1);
});

test("\\result rounds an asymmetric interval outward, as the table does", () => {
  const skewed = result.withMeasurements([
    { server: "Fast", rate: 200, latency_ms: 3.71, low: 3.428, high: 4.892 },
  ]);
  assert.match(skewed.table().markdown(), /3\.71 \[3\.42, 4\.90\]/);
  assert.match([...latexNumbers(skewed)].join(""), /3\.71 \(3\.42 to 4\.9\)/);
});
