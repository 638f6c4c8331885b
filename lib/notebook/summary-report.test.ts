/** Tests that a report opens on the summary in a notebook's outputs, and that progress lines disappear. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { cdfFigure } from "../charts/figures/cdf.ts";
import { defineModel } from "../formula/model.ts";
import { OutputCollector } from "./cell-outputs.ts";
import { displayBundle, studyProgress } from "./display.ts";
import type { WireMessage } from "./kernel/jupyter-wire.ts";
import { figureBundle, type MimeBundle, narrowSvg } from "./mime.ts";
import { symbolTable } from "./model-display.ts";
import type { Cell, Notebook } from "./notebook-file.ts";
import { notebookReport } from "./report/report.ts";
import { findingsBundle, findingsOf, keyChartOf, SUMMARY_MIME, type SummaryPart } from "./summary-outputs.ts";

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

test("the report opens on the outputs that are marked as a summary, without progress lines", () => {
  const findings = ["`a` < b.", "Second."];
  const show = (part: SummaryPart, data: MimeBundle): unknown =>
    displayBundle({ ...data, [SUMMARY_MIME]: part });
  const notebook = notebookOf(
    () => {
      show({ part: "chart", narrow: narrowSvg(chart) ?? "" }, figureBundle(chart));
      show({ part: "findings", findings }, findingsBundle(findings));
      show({ part: "equation" }, { "text/markdown": "$$x=1$$\n\n- $x$: load", "text/plain": "x=1" });
    },
    () => studyProgress().done("study: 4 of 4 points"),
  );
  assert.deepEqual(findingsOf(notebook), ["`a` < b.", "Second."]);
  assert.match(keyChartOf(notebook) ?? "", /^<svg [^>]*width="400"/);
  const html = notebookReport(notebook);
  const opening = /<header class="opening">([\s\S]*?)<\/header>/.exec(html)?.[1] ?? "";
  assert.match(
    opening,
    /Why\?[\s\S]*class="chart[\s\S]*<li><code>a<\/code> &lt; b\.<\/li>[\s\S]*katex[\s\S]*: load/,
  );
  assert.doesNotMatch(html, /4 of 4 points/);
});

test("a model's table of symbols lists its functions", () => {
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
  assert.match(symbolTable(model), /\| \$G\$ \| {2}\| g \| doubles \|$/);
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
