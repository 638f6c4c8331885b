/** Checks that every shipped notebook opens on its answer and has no raw output. See CONTRIBUTING.md. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { median } from "simple-statistics";
import { CHECKED_NOTEBOOKS } from "../../../lib/notebook/compiler/checked-notebooks.ts";
import {
  type Cell,
  joined,
  type MultilineText,
  type Notebook,
  readNotebook,
} from "../../../lib/notebook/notebook-file.ts";
import {
  findingsOf,
  keyChartOf,
  liftedSummary,
  summaryPartOf,
} from "../../../lib/notebook/summary-outputs.ts";
import { notebookFiles } from "../../tools/test-runner/test-files.ts";
import { checkedList, formatted } from "./notebook-code.ts";

/** Text that a reader should never see, with the reason. */
const RAW: readonly (readonly [RegExp, string])[] = [
  [/\b\d+ of \d+ points$/m, "a progress line"],
  [/\d\.\d{9}/, "an unrounded number"],
  [/\b(?:NaN|undefined|Infinity)\b|\[object /, "a raw value"],
  [/\d %/, "a space before a percent sign"],
  [/\d 1\/s\b/, "a rate that is not written as 2000/s"],
];

/** Returns the text that a cell shows, without its code. */
function shownBy(cell: Cell): string[] {
  if (cell.cell_type !== "code") return [joined(cell.source)];
  return cell.outputs.map((output) =>
    joined(
      ("data" in output ? output.data["text/plain"] : "text" in output ? output.text : "") as MultilineText,
    ),
  );
}

const sourceOf = ({ cells }: Notebook, type: Cell["cell_type"]): string =>
  cells.flatMap(({ cell_type, source }) => (cell_type === type ? joined(source) : [])).join("\n");
const codeOf = (notebook: Notebook): string => sourceOf(notebook, "code");

for (const file of notebookFiles())
  test(`${file} opens on its answer`, () => {
    const notebook = readNotebook(file);
    const [title, first] = notebook.cells;
    assert.match(joined(title.source), /^# .*\?\n\n[^\n]{1,400}$/, "a question and its answer");
    const summary = liftedSummary(notebook);
    assert.deepEqual(
      summary.map((output) => summaryPartOf(output)?.part),
      ["chart", "findings", "equation"],
    );
    assert.ok(keyChartOf(notebook), "the key chart has a static image");
    assert.doesNotMatch(codeOf(notebook), /\bwidth: [1-5]\d\d\b/, "charts fill their column");
    assert.match(
      shownBy({ ...first, cell_type: "code", outputs: summary } as Cell)[2],
      /\S/,
      "the summary has an equation",
    );
    const findings = findingsOf(notebook);
    assert.ok(findings.length >= 1 && findings.length <= 5, `${findings.length} findings`);
    assert.doesNotMatch(codeOf(notebook), /!\s*[\w.]+\.differs\(/, "a claim of agreement needs agrees");
    assert.match(joined(notebook.cells.at(-1)?.source ?? ""), /## Exercises\n.*\?.*<details>.*## Sources\n/s);
    for (const finding of findings) assert.match(finding, /^.{20,220}\.$/);
    for (const text of notebook.cells.flatMap(shownBy))
      for (const [pattern, reason] of RAW)
        assert.doesNotMatch(text, pattern, `${reason}: ${pattern.exec(text)}`);
  });

test("the notebooks are short, and most derive an equation in their prose", () => {
  const linesOf = (notebook: Notebook): number => codeOf(notebook).split("\n").length;
  assert.ok(linesOf(readNotebook("notebooks/start-here.ipynb")) <= 25);
  const paper = "notebooks/consensus/epaxos-paper.ipynb";
  assert.ok(linesOf(readNotebook(paper)) <= 150);
  const others = notebookFiles().flatMap((file) => (file === paper ? [] : readNotebook(file)));
  assert.ok(median(others.map(linesOf)) <= 65);
  assert.ok(others.map(codeOf).join("").replace(/\s/g, "").length <= 150_000);
  assert.ok(others.filter((notebook) => sourceOf(notebook, "markdown").includes("$$")).length >= 35);
});

test("the code of the notebooks is formatted like the source", () => {
  const notebooks = notebookFiles().map((file) => readNotebook(file));
  const expected = formatted(notebooks);
  const unformatted = notebookFiles().filter((_, i) =>
    notebooks[i].cells.some(({ source }, at) => joined(source) !== joined(expected[i].cells[at].source)),
  );
  assert.deepEqual(unformatted, [], `run npm run format for ${unformatted.join(", ")}`);
});

test("each exercise names a variable or function that its notebook has, and sets only parameters", () => {
  const missing = notebookFiles().flatMap((file) => {
    const { cells } = readNotebook(file);
    const code = cells
      .flatMap(({ cell_type, source }) => (cell_type === "code" ? joined(source) : []))
      .join();
    const [last] = joined(cells[cells.length - 1].source).split("## Sources");
    const names = last.matchAll(
      /\b(?:Set|set|Call|Evaluate|Change|Replace|in|of|to) `(?:await )?([a-z]\w*)/g,
    );
    const set = [...last.matchAll(/^\d\. Set `(\w+)`/gm)].map(([, name]) => ["", `let ${name} `]);
    return [...names, ...set].flatMap(([, name]) =>
      code.includes(name) || name === "true" ? [] : `${file}: ${name}`,
    );
  });
  assert.deepEqual(missing, []);
});

test("the list of notebooks whose types need no check is current", () => {
  assert.equal(readFileSync(CHECKED_NOTEBOOKS, "utf8"), checkedList(notebookFiles()), "run npm run format");
});
