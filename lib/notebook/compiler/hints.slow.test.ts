/** Tries a newcomer's guesses in a real kernel. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { KernelClient } from "../kernel/client.ts";
import { topic } from "../notebook-run.fixture.ts";
import { filledIn, GLOBALS, MEMBERS } from "./habits.ts";

let kernel: KernelClient;
before(async () => {
  kernel = await KernelClient.start({ folder: topic });
});
after(() => kernel.shutdown());

async function errorOf(code: string): Promise<string[]> {
  const { traceback = [] } = await kernel.execute(code);
  return traceback as string[];
}

/** Asserts that each guess fails with one hint, which contains the given text. */
async function assertHints(guesses: Readonly<Record<string, string>>): Promise<void> {
  const missed: string[] = [];
  for (const [code, wanted] of Object.entries(guesses)) {
    const lines = await errorOf(code);
    const hints = lines.filter((line) => line.startsWith("Hint: "));
    if (hints.length !== 1 || !hints[0].includes(wanted)) missed.push(`${code} gives ${lines.join("\n")}`);
  }
  assert.deepEqual(missed, []);
}

test("a new notebook names the missing imports, and the study behind the shell's verbs", () =>
  assertHints({
    'await study(scenario("raft")).run()': 'import { scenario, study } from "protolab"',
    "let result: StudyResult": "import { StudyResult }",
    "cdfFigur({})": "import { cdfFigure }",
    'simulate("raft")': 'await study(scenario("raft")).sweep(',
    'import { sweep } from "protolab"': 'await study(scenario("raft")).sweep(',
    "log(2)": "Math.log",
  }));

test("habits from pandas, matplotlib, and NumPy lead to their equivalents", async () => {
  const start = `import { scenario, study, displayFigure, panels } from "protolab";
const sizes = study(scenario("raft", { operations: 100, warmUp: 10 })).sweep({ nodes: [3, 5] });
const r = await sizes.run({ seed: 1, workers: 1 });
const df = r.records(), chart = r.plot(), table = r.table(), pending = Promise.resolve(r);`;
  assert.deepEqual(await errorOf(start), []);
  await assertHints({
    "r.head()": "r.records().slice(0, 5)",
    "df.shape": "df.length",
    'r.groupby("nodes")': "Object.groupBy(r.records()",
    'r["commitLatency"]': "r.records().map(",
    'df["estimate"]': "df.map(",
    'df[["nodes", "estimate"]]': "df.map(",
    "r.rows.commitLatency": "r.records().map(",
    "df.map((row) => row.commitLatency)": "row.estimate",
    "r.records({ nodes: 3 })": "where",
    "r.to_latex()": "r.table().latex()",
    'table.to_csv("a.csv")': 'await table.save("table.csv")',
    "r.map((row) => row)": "r.records().map()",
    "r.rows()": "omit the parentheses",
    'r.save("result.json")': "loadResult(",
    "r.concat(r)": "overlay({ first, second })",
    "df.plot()": "plot(df, { x:",
    'chart.savefig("a.pdf")': 'await chart.save("figure.pdf")',
    'chart.set_title("a")': "r.plot({ title:",
    'r.plot({ kind: "bar" })': "bars: true",
    'r.plot("nodes", "commitLatency")': 'plot({ x: "nodes"',
    'plt.xlabel("a")': "xLabel",
    "np.linspace(1, 2, 3)": "import { linspace }",
    "r.rows.map((row) => row.commitLatency.mean)": 'r.records({ metrics: "commitLatency" })',
    "r.rows[0].nodes": "r.records()",
    'r.assign("a", 1)': "r.withColumn(",
    'df.withColumn("a", 1)': "df.map(",
    'import { interact } from "protolab"': "Mark as parameters",
    'scenario("raft", { faults: [] })': "third argument",
    'df.map((row) => ({ ...row, a: 1 })).save("rows.tex")': "dataTable(df.map(",
    '[{ a: 1 }].save("rows.tex")': "dataTable([",
    "r.nonsense()": "records, record,",
    "({ a: 1 }).title": "has: a",
  });
});

test("Python's syntax leads to TypeScript's", () =>
  assertHints({
    "print(r)": "console.log",
    "for (const one of [chart]) display(one)": "displayFigure(chart)",
    "const on = True": "true, false, null",
    "n = 5\nn": "const n =",
    'r.plot(x="nodes", y="throughput")': '{ x: "nodes", y: "throughput" }',
    "for (row of df) {}": "for (const row of",
    'scenario("raft", { rtt: 10ms })': '"10 ms"',
    'import protolab from "protolab"': "import * as protolab",
    'fs.readFileSync("a")': '"node:fs"',
    "study?": "Shift+Tab",
    "%time sizes.run()": "console.time",
    "import pandas as pd": "r.records()",
    "from protolab import *": 'import { scenario, study } from "protolab"',
    "const n = 5 # nodes": "//",
    "[row.estimate for row in df]": ".map(",
  }));

test("a forgotten step or a misspelled name leads to the fix", () =>
  assertHints({
    "await sizes.run().plot()": "(await sizes.run())",
    "for (const row of pending) row": "(await pending)",
    "sizes.plot()": "await sizes.run()",
    'sizes.compare("mm1")': "sizes.compareWith()",
    'scenario("raft").run()': 'study(scenario("raft"))',
    'study("raft")': 'study(scenario(["raft"',
    'study(scenario("raft"), scenario("zab"))': 'scenario(["raft", "zab"]',
    'String(await study(scenario("raft")).sweep([{ nodes: 3 }, { nodes: 5 }]).run())':
      "Adds axes to the grid",
    'scenario("raft", { bandwith: 1 })': "Did you mean bandwidth?",
    'scenario("raft", { node: 3 })': "Did you mean nodes?",
    'scenario("raft", { replicas: 3 })': "Did you mean nodes?",
  }));

test("Plotly leads to a figure as a value, and a missing module does not print the loader", async () => {
  await assertHints({
    'Plotly.newPlot("d", [])': "({ data, layout })",
    'import Plotly from "plotly.js"': "({ data, layout })",
    'import nothing from "no-such-package"': "npm install no-such-package",
  });
  const text = (await errorOf('require("no-such-package")')).join("\n");
  assert.ok(/^Error: Cannot find module/.test(text) && text.length < 500, text);
});

test("valid selections still compile, and displayFigure shows only its figure", async () => {
  assert.deepEqual(
    await errorOf(
      'df[0]["nodes"]; r["rows"]; df["length"]; ({})["a"]; df["note"] = 1; r.rows[0].measures.commitLatency;',
    ),
    [],
  );
  const shown: [string, boolean][] = [];
  kernel.onMessage = ({ header, content: { data } }) =>
    void (data && shown.push([header.msg_type, "image/svg+xml" in Object(data)]));
  await kernel.execute("for (const one of [chart]) displayFigure(one);\ndisplayFigure(chart);");
  assert.deepEqual(shown, [
    ["display_data", true],
    ["display_data", true],
  ]);
});

test("a variable may hold a nested await, and a copied record keeps its system", async () => {
  assert.deepEqual(
    await errorOf('const later = await (await pending).compareWith("commitLatency = rtt")'),
    [],
  );
  assert.deepEqual(
    await errorOf("const copies = df.map((row) => ({ ...row, twice: 2 })); copies[0].system"),
    [],
  );
  await assertHints({ "copies[0].rtt": 'copies[0]["rtt"]', "copies[0].throughput": "metrics:" });
});

test("advice for a user's own rows names no result", async () => {
  await errorOf("const own = [{ a: 1 }];");
  await assertHints({ "own.describe()": "Use own.map(", 'own.to_csv("a.csv")': "dataTable(own)" });
});

test("advice for plot names the user's rows, and every wrong option", async () => {
  await errorOf('import { exportFigures, plot, seriesFigure } from "protolab";');
  await assertHints({
    'plot(own, { hue: "a" })': "plot(own, { series:",
    'plot(own, { hue: "a", logx: true })': "plot(own, { xScale:",
    'plot("a,b", { x: "a" })': "readRows(",
    "plot([1, 2], [3, 4])": "plot({ x: [1, 2], y: [3, 4] })",
    "plot(own, { y: (row) => row.a })": "Add the column first",
    "plot(own).axhline(2)": "target:",
    'import { table } from "protolab"': "dataTable(rows)",
  });
});

test("a first protocol needs no type for its messages", async () => {
  const code = `import { defineProtocol } from "protolab";
    defineProtocol({ name: "ping", entry: "leader", boot: () => ({}),
      request(node, op, ctx) { ctx.send(1, { kind: "ping", op }); },
      messages: { ping(node, { op }, from, ctx) { ctx.reply(op, op.id); } } });`;
  assert.deepEqual(await errorOf(code), []);
});

test("an example in a hint ends with the call", async () => {
  const hintOf = async (code: string): Promise<string> => String((await errorOf(code)).at(-1));
  assert.match(await hintOf('exportFigures(own, "own.pdf")'), /exportFigures\(\[\{ figure, .*\}\]\)$/);
  assert.match(await hintOf('seriesFigure(own, { x: "a" })'), /simulated: .*\}\)$/);
});

test("console.table shows only the columns of records that a cell would", async () => {
  const printed: unknown[] = [];
  kernel.onMessage = ({ content }) => void printed.push(content["text"]);
  await kernel.execute("console.table(df.slice())");
  const text = printed.join("");
  assert.match(text, /estimate \[/);
  assert.doesNotMatch(text, /bandwidth/);
});

test("the calls that the advice quotes compile", async () => {
  const advice = [...Object.values(GLOBALS), ...Object.values(MEMBERS)].join("\n");
  const calls = advice.match(/(?:RESULT|ROWS|CHART)(?:\.\w+(?:\((?:[^()]|\([^()]*\))*\))?)+/g) ?? [];
  assert.ok(calls.length > 25);
  assert.deepEqual(await errorOf(`() => [${filledIn(calls.join(",\n"), "r")}];`), []);
});

test("a cell that throws keeps its variables, and habits from SymPy lead to a formula's methods", async () => {
  await errorOf(`import { formula, models } from "protolab";
    const trip = formula("Trip", "commitLatency = rtt"); throw new Error("late");`);
  assert.deepEqual(await errorOf("trip({ rtt: 1 })"), []);
  await assertHints({
    "trip.subs({ rtt: 1 })": "trip({ name",
    'trip.diff("rtt")': "trip.derivative(",
    "trip.simplify()": "trip.toMathjs()",
    "trip.nonsense()": "trip has: ",
  });
});

test("a cell may begin with await and a parenthesis", async () => {
  assert.deepEqual(await errorOf("await (await Promise.resolve({ next: async () => 1 })).next()"), []);
});
