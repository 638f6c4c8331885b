/** Tests that a summary that is shown late ends up in the first cell, and that the report opens on it. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { cdfFigure } from "../charts/figures/cdf.ts";
import { defineModel } from "../formula/model.ts";
import { OutputCollector } from "./cell-outputs.ts";
import { claim } from "./claim.ts";
import { studyProgress } from "./display.ts";
import type { WireMessage } from "./kernel/jupyter-wire.ts";
import { mainEquation } from "./main-equation.ts";
import { symbolTable } from "./model-display.ts";
import type { Cell, Notebook } from "./notebook-file.ts";
import { notebookReport } from "./report/report.ts";
import { type SummaryDisplay, summaryDisplay } from "./summary.ts";
import { findingsOf, keyChartOf, summaryPartOf } from "./summary-outputs.ts";

const chart = cdfFigure({ title: "Key", x: { name: "latency" }, series: [{ name: "a", samples: [1, 2] }] });

/** Runs functions as the code cells of a notebook, with the display hook that the kernel installs. */
function notebookOf(...cells: readonly (() => void)[]): Notebook {
  const jupyter = createRequire(import.meta.url)("tslab/dist/jupyter.js") as Record<string, unknown>;
  const collector = new OutputCollector();
  Object.assign(globalThis, { __tslab__: {} });
  const collected = cells.map((run, i) => {
    const { outputs } = collector.open(`c${i}`);
    jupyter["lastWriteDisplayData"] = (content: object, update: boolean): void => {
      const header = { msg_type: update ? "update_display_data" : "display_data" };
      collector.take({ header, parent: { msg_id: `c${i}` }, content } as unknown as WireMessage);
    };
    run();
    return outputs;
  });
  Reflect.deleteProperty(globalThis, "__tslab__");
  const code = collected.map(
    (outputs, i): Cell => ({
      cell_type: "code",
      id: `c${i}`,
      metadata: {},
      source: "x",
      execution_count: i,
      outputs,
    }),
  );
  const title: Cell = { cell_type: "markdown", id: "t", metadata: {}, source: "# Why?" };
  return { nbformat: 4, nbformat_minor: 5, metadata: {}, cells: [title, ...code] };
}

test("the report opens on the latest summary, without progress lines", () => {
  let summary: SummaryDisplay;
  const notebook = notebookOf(
    () => {
      summary = summaryDisplay();
    },
    () => studyProgress().done("study: 4 of 4 points"),
    () => summary.show({ chart, findings: ["Old."] }),
    () =>
      summary.show({
        chart,
        findings: ["`a` < b.", "Second."],
        equation: { latex: "x=1", symbols: { x: "load" } },
      }),
  );
  assert.deepEqual(findingsOf(notebook), ["`a` < b.", "Second."]);
  assert.match(keyChartOf(notebook) ?? "", /^<svg [^>]*width="400"/);
  const html = notebookReport(notebook);
  const opening = /<header class="opening">([\s\S]*?)<\/header>/.exec(html)?.[1] ?? "";
  assert.match(
    opening,
    /Why\?[\s\S]*class="plot[\s\S]*<li><code>a<\/code> &lt; b\.<\/li>[\s\S]*katex[\s\S]*: load/,
  );
  assert.doesNotMatch(html, /4 of 4 points|Old\.<|appears here/);
});

test("a model's equation lists the symbols and functions that it uses, and no others", () => {
  const time = { dimension: "time", min: 0 } as const;
  const model = defineModel({
    id: "twice",
    title: "Twice",
    cites: [],
    assumes: [],
    inputs: { a: { ...time, tex: "A", meaning: "first" }, b: { ...time, tex: "B", meaning: "second" } },
    outputs: {
      y: { tex: "Y", dimension: "time", meaning: "result" },
      z: { tex: "Z", dimension: "time", meaning: "sum" },
    },
    functions: {
      g: { tex: "G", arguments: ["time"], result: "time", meaning: "doubles", compute: (x: number) => 2 * x },
    },
    equations: ["y = g(a)", "z = y + b"],
  });
  const text = String(mainEquation({ model, output: "y" })["text/markdown"]);
  assert.equal(text.split("\n\n")[1], "- $Y$: result\n- $G$: doubles\n- $A$: first");
  assert.match(symbolTable(model), /\| \$G\$ \| {2}\| g \| doubles \|$/);
});

test("an incomplete summary is rejected with the cause", () => {
  const { show } = summaryDisplay();
  assert.throws(() => show({ chart: {} as never, findings: ["a"] }), /chart must be a figure/);
  assert.throws(() => show({ chart, findings: [] }), /findings must be a list of at least one sentence/);
  assert.throws(() => show({ chart, findings: ["a", " "] }), /finding 2 must be a sentence/);
  assert.throws(
    () => show({ chart, findings: ["a"], equation: { latex: "x" } as never }),
    /equation must be/,
  );
});

test("a plain Plotly chart is also redrawn for phones, and marked after a false claim", (t) => {
  t.mock.method(console, "log", () => {});
  const { cells } = notebookOf(() => {
    const summary = summaryDisplay();
    claim("bars are round", false);
    const bars = { data: [{ type: "bar", x: ["a", "b"], y: [1, 2] }], layout: { title: "Round bars" } };
    summary.show({ chart: bars, findings: ["Round."] });
  });
  const { narrow = "" } = (cells[1].cell_type === "code" && summaryPartOf(cells[1].outputs[0])) || {};
  assert.match(narrow, /^<svg[^>]* width="400".*Unconfirmed: Round bars/s);
});

test("a chart to be saved is marked once, and only after a false claim", (t) => {
  t.mock.method(console, "log", () => {});
  notebookOf(() => {
    const summary = summaryDisplay();
    assert.equal(summary.mark(chart), chart);
    claim("two is odd", false);
    const marked = summary.mark(summary.mark(chart));
    assert.match(JSON.stringify(marked.layout.title), /"(?:<b>)?Unconfirmed: Key/);
    assert.equal(typeof marked.save, "function");
  });
});

test("a study's progress line and its notice disappear when it ends", () => {
  const textAfter = (isDone: boolean): unknown[] => {
    const { cells } = notebookOf(() => {
      const line = studyProgress();
      line.note?.("this will take 2 min");
      line.update("1 of 4 points");
      if (isDone) line.done("4 of 4 points");
    });
    return cells.flatMap((cell) =>
      cell.cell_type === "code" ? cell.outputs.map((one) => "data" in one && one.data["text/plain"]) : [],
    );
  };
  assert.deepEqual(textAfter(false), ["this will take 2 min\n1 of 4 points"]);
  assert.deepEqual(textAfter(true), [""]);
});
