import assert from "node:assert/strict";
import { test } from "node:test";
import { NARROW_MIME } from "../charts/display-symbols.ts";
import { cdfFigure } from "../charts/figures/cdf.ts";
import { formula } from "../scenario/formula.ts";
import { slow } from "../slow.fixture.ts";
import { asMimeBundle, type MimeBundle } from "./mime.ts";
import type { Cell, Notebook, Output } from "./notebook-file.ts";
import { notebookReport } from "./report/report.ts";
import { findingsOf, keyChartOf, liftedSummary, withoutSpareLayouts } from "./summary-outputs.ts";

const shown = (data: MimeBundle): Output => ({ output_type: "display_data", metadata: {}, data });
const chart = (name: string): Output => shown({ "image/svg+xml": `<svg id="${name}"/>`, "text/plain": name });
const typeset = (name: string): Output =>
  shown(asMimeBundle(formula(name, "commitLatency = rtt")) as MimeBundle);
const code = (outputs: Output[], tags: string[] = []): Cell =>
  ({ cell_type: "code", id: "cell", source: "1", execution_count: 1, metadata: { tags }, outputs }) as Cell;

const notebookWith = (tags: string[]): Notebook =>
  ({
    nbformat: 4,
    nbformat_minor: 5,
    metadata: {},
    cells: [
      { cell_type: "markdown", source: "# How fast?", metadata: {} },
      code([chart("early"), typeset("First guess")]),
      code([typeset("Last guess")]),
      code(
        [
          { output_type: "stream", name: "stdout", text: "holds: it is fast\ndoes not hold: it is free\n" },
          chart("key"),
        ],
        tags,
      ),
      code([chart("late"), typeset("Afterthought")]),
    ],
  }) as Notebook;

slow(
  "R27: a tagged cell supplies the key chart, and the claims are the findings, with false ones first",
  () => {
    const notebook = notebookWith(["key-chart"]);
    assert.equal(keyChartOf(notebook), '<svg id="key"/>');
    assert.deepEqual(findingsOf(notebook), ["No longer holds: it is free.", "It is fast."]);
    assert.deepEqual([keyChartOf(notebookWith([])), findingsOf(notebookWith([]))], [undefined, []]);
  },
);

test("R27: a report opens on that chart and the formula before it, and keeps both under their cells", () => {
  const [opening, rest] = notebookReport(notebookWith(["key-chart"]))
    .split('<header class="opening">')[1]
    .split("</header>");
  assert.match(opening, /How fast\?.*key-chart.*key-findings.*key-equation.*Last guess.*katex/s);
  assert.doesNotMatch(opening, /First guess|Afterthought/);
  assert.match(rest, /First guess.*Last guess.*Afterthought/s);
});

test("without a displayed formula, the summary has the last equation of the prose above the key chart", () => {
  const prose = (source: string): Cell => ({ cell_type: "markdown", id: "text", source, metadata: {} });
  const cells = [prose("$$a = 1$$ and $$b = 2$$"), code([chart("key")], ["key-chart"]), prose("$$c = 3$$")];
  const equation = liftedSummary({ cells }).at(-1);
  assert.equal(equation && "data" in equation && equation.data["text/markdown"], "$$b = 2$$");
});

test("a key chart keeps its width under its cell, and has a narrow layout for lists and phones", () => {
  const wide = cdfFigure({ x: { name: "latency" }, series: [{ name: "a", samples: [1, 2] }] });
  const [bundle, narrow] = [wide, wide.withLayout({ width: 400 })].map(
    (one) => asMimeBundle(one) as MimeBundle,
  );
  const outputs = [shown(bundle)];
  const key = code(outputs, ["key-chart"]);
  assert.match(String(bundle["image/svg+xml"]), /^<svg [^>]*width="860"/);
  assert.match(keyChartOf({ ...notebookWith([]), cells: [key] }) ?? "", /^<svg [^>]*width="400"/);
  assert.ok(!(NARROW_MIME in narrow));
  const { [NARROW_MIME]: _, ...others } = bundle;
  const { cells } = withoutSpareLayouts({ ...notebookWith([]), cells: [key, code(outputs)] });
  assert.deepEqual(cells, [key, code([shown(others)])]);
});
