/** Tests in a real browser that each kind of page saves its charts, tables, and formulas, and that reports print whole. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import { parse } from "csv-parse/sync";
import type { Locator, Page } from "playwright-core";
import { thorough } from "../../../lib/cases.fixture.ts";
import { skip } from "../../../lib/charts/export/browser.fixture.ts";
import { dataTable, formula, scenario, study } from "../../../lib/index.ts";
import { newNotebook } from "../../../lib/lab/explore/explored-notebook.ts";
import { Explored } from "../../../lib/lab/explore/study.ts";
import { readState } from "../../../lib/lab/explore/table.ts";
import { writeSite } from "../../../lib/lab/site/site.ts";
import { asMimeBundle, type MimeBundle } from "../../../lib/notebook/mime.ts";
import { writeNotebook } from "../../../lib/notebook/notebook-file.fixture.ts";
import type { Cell } from "../../../lib/notebook/notebook-file.ts";
import { notebookReport } from "../../../lib/notebook/report/report.ts";
import { choose, LabInBrowser } from "./lab.fixture.ts";

const copies = formula(
  "Copies",
  `commitLatency = nodes * (rtt / 2 + payload / bandwidth)
  utilization = rate * payload / bandwidth`,
);
const result = await study(scenario("chain", { rtt: "2 ms", payload: "16 kB" }))
  .sweep({ nodes: [3, 4, 6], bandwidth: ["400 Mbit/s", "1 Gbit/s"], rate: [30, 120, 200] })
  .compareWith(copies)
  .run({ seed: 1, runs: 3, operations: 100, warmUp: 20, workers: 1, progress: false, warn() {} });
const TITLE = "Chain: mean commit latency and utilization by rate";
/** A table that is wider than paper, and so long that an editor folds it. */
const wide = dataTable(
  Array.from({ length: 101 }, (_, row) =>
    Object.fromEntries(Array.from({ length: 16 }, (_, i) => [`column${i}`, 100_000 + 100 * row + i])),
  ),
);

const ROWS = Array.from({ length: 150 }, (_, i) => ({ x: i === 0 ? 1234567.891 : 1000.125 + i }));

interface Saved {
  readonly name: string;
  readonly bytes: Buffer;
  readonly text: string;
}

async function saved(buttons: Locator, format: string): Promise<Saved> {
  const [download] = await Promise.all([
    buttons.page().waitForEvent("download"),
    buttons.getByText(`Save ${format}`).click(),
  ]);
  const bytes = readFileSync(await download.path());
  return { name: download.suggestedFilename(), bytes, text: bytes.toString() };
}

const lacksPoppler = spawnSync("pdftotext", ["-v"]).status !== 0 && "no pdftotext found";

/** Returns the text that is within the pages of a PDF, in the order in which it is drawn. */
function textIn(pdf: Buffer): string {
  const { stdout, stderr } = spawnSync("pdftotext", ["-raw", "-", "-"], { input: pdf, encoding: "utf8" });
  assert.equal(stderr, "");
  return stdout.replace(/\s+/g, " ");
}

/** Saves a chart in each format, and checks that the files have its size and its words. Returns the SVG. */
async function checkChart(buttons: Locator, words: readonly string[]): Promise<Saved> {
  const svg = await saved(buttons, "SVG");
  const pdf = textIn((await saved(buttons, "PDF")).bytes);
  for (const text of words) assert.ok(svg.text.includes(text) && pdf.includes(text), `${text} in ${pdf}`);
  const width = Number(/<svg [^>]*?\bwidth="(\d+)/.exec(svg.text)?.[1]);
  assert.equal((await saved(buttons, "PNG")).bytes.readUInt32BE(16), 2 * width);
  return svg;
}

/** Checks the files of the result's table against the result. */
async function checkTable(buttons: Locator): Promise<void> {
  const { text } = await saved(buttons, "CSV");
  assert.equal(text, result.table().csv());
  const rows = parse(text, { columns: true }) as Record<string, string>[];
  assert.equal(rows.length, result.rows.length);
  for (const [i, { measures, comparisons }] of result.rows.entries()) {
    const { mean, low, high } = measures.commitLatency ?? assert.fail();
    const [value, half] = ["", " ±"].map((part) => Number(rows[i][`commit latency [ms]${part}`]) / 1000);
    assert.ok(
      Math.abs(value - mean) < (high - low) / 10 + 1e-8 && half < 0.7 * (high - low) + 2e-8,
      `row ${i}`,
    );
    assert.equal(rows[i]["verdict"], comparisons.find(({ measure }) => measure === "commitLatency")?.verdict);
  }
  const latex = (await saved(buttons, "LaTeX")).text;
  for (const row of rows) assert.ok(latex.includes(`${row["commit latency [ms]"]} $\\pm$`), latex);
}

/** Saves the chart, the formula, and the table of a page that shows the result's overview and its table. */
async function checkOutputs(page: Page): Promise<void> {
  await checkChart(page.locator(".overview > div:first-child .downloads"), [TITLE, "n = 6"]);
  const equation = await saved(page.locator(".overview .katex-display + .downloads").first(), "LaTeX");
  assert.ok(equation.text.includes(`\\begin{equation}\n${copies.latex()}\n\\end{equation}`), equation.text);
  await checkTable(page.locator("table + .downloads").first());
}

/** Prints a report, and checks that the PDF has each row of its tables and each of their notes, in a legible size. */
async function checkPrinted(page: Page): Promise<void> {
  const pdf = await page.pdf({ format: "A4" });
  const wanted: string[] =
    await page.evaluate(`[...document.querySelectorAll("tbody tr, p.note:not(:has(.katex))")]
    .map((part) => part.textContent)`);
  const bare = (text: string): string => text.normalize("NFKC").replace(/\s/g, "");
  const printed = bare(textIn(pdf));
  assert.ok(wanted.length > result.rows.length);
  assert.deepEqual(
    wanted.filter((text) => !printed.includes(bare(text))),
    [],
  );
  const boxes = spawnSync("pdftotext", ["-bbox", "-", "-"], { input: pdf, encoding: "utf8", maxBuffer: 1e8 });
  // The numbers of six digits are those of the wide table.
  for (const [, top, bottom] of boxes.stdout.matchAll(/yMin="([\d.]+)" \S+ yMax="([\d.]+)">1[01]\d{4}</g))
    assert.ok(Number(bottom) - Number(top) > 7, `a line is ${Number(bottom) - Number(top)} pt high`);
}

/** Returns the tables and formulas of which a part is out of view. */
const CUT = `[...document.querySelectorAll("table, .katex-display")].filter((one) => one.checkVisibility()).filter((one) => {
  for (let box = one; box !== document.body; box = box.parentElement)
    if (box.scrollWidth > box.clientWidth + 3 || box.scrollHeight > box.clientHeight + 20) return true;
}).map((one) => one.textContent.slice(0, 40))`;

describe("saving outputs", { skip: skip || lacksPoppler }, () => {
  let lab: LabInBrowser;
  const pathOf = (...parts: string[]): string => join(lab.folder, ...parts);
  const fromDisk = (...parts: string[]): Promise<Page> => lab.open(pathToFileURL(pathOf(...parts)).href);

  const rowsReport = (): string => pathToFileURL(pathOf("rows.html")).href;

  before(async () => {
    lab = await LabInBrowser.start();
    const values = [result.overview(), result, result.plot({ x: "rate", title: "Load ρ ≤ 1" }), wide];
    const cells = values.map(
      (value, i): Cell => ({
        cell_type: "code",
        id: `c${i}`,
        source: String(i),
        metadata: i === 0 ? { tags: ["key-chart"] } : {},
        execution_count: i + 1,
        outputs: [{ output_type: "display_data", metadata: {}, data: asMimeBundle(value) as MimeBundle }],
      }),
    );
    writeNotebook(pathOf("sweep.ipynb"), newNotebook(cells));
    const shares = [{ config: "Quorum (2, 3)", share: 1 / 3 }];
    const text = "| city | ms |\n| --- | --- |\n| Oslo | 3 |\n\n$$a = 1 \\\\ b = 2$$";
    const outputs = [
      { output_type: "display_data", metadata: {}, data: asMimeBundle(dataTable(shares)) as MimeBundle },
    ];
    writeNotebook(
      pathOf("own.ipynb"),
      newNotebook([
        { cell_type: "markdown", id: "text", source: text, metadata: {} },
        { ...cells[1], outputs } as Cell,
      ]),
    );
    const headings = `| wait $W_q$ |${" a_long_heading |".repeat(6)}\n|${"---|".repeat(7)}\n| 1 |${" 2 |".repeat(6)}`;
    const listed = newNotebook([
      { cell_type: "markdown", id: "text", source: headings, metadata: {} },
      { ...cells[1], outputs: [{ ...outputs[0], data: asMimeBundle(ROWS) as MimeBundle }] } as Cell,
    ]);
    writeNotebook(pathOf("rows.ipynb"), listed);
    writeFileSync(pathOf("rows.html"), notebookReport(listed));
    await writeSite(pathOf("site"), { pages: lab.pages, notebooks: [pathOf("sweep.ipynb")] });
    await lab.logIn();
  });
  after(async () => {
    await lab?.end();
    assert.deepEqual(lab.wrong, []);
  });

  test("a notebook saves each output under its own name, a folded table whole, and its report", async () => {
    const page = await lab.open("/notebook?path=sweep.ipynb");
    await checkOutputs(page);
    const charts = page.locator('.downloads:has-text("SVG")');
    const names = [(await saved(charts.first(), "SVG")).name, (await saved(charts.last(), "SVG")).name];
    assert.deepEqual(names, ["sweep-chart-1.svg", "sweep-chart-2.svg"]);
    assert.equal((await saved(page.locator("table + .downloads").last(), "CSV")).text, wide.csv());
    const [report] = await Promise.all([page.waitForEvent("download"), choose(page, "Report")]);
    assert.equal(report.suggestedFilename(), "sweep.html");
    await report.saveAs(pathOf("attached.html"));
    await page.close();
  });

  test("a notebook and an app save the table and the formula of a text, and all digits of a user's number", async () => {
    for (const kind of ["notebook", "app"]) {
      const page = await lab.open(`/${kind}?path=own.ipynb`);
      const tables = page.locator("table + .downloads");
      assert.match((await saved(page.locator(".katex-display + .downloads"), "LaTeX")).text, /gathered/);
      assert.equal((await saved(tables.first(), "CSV")).text, "city,ms\r\nOslo,3\r\n");
      assert.equal((await saved(tables.last(), "CSV")).text, `config,share\r\n"Quorum (2, 3)",${1 / 3}\r\n`);
      await page.close();
    }
  });

  test("a notebook, an app, and a report save every row of a list, with all digits", async () => {
    const csv = `x\r\n${ROWS.map(({ x }) => `${x}\r\n`).join("")}`;
    for (const address of ["/notebook?path=rows.ipynb", "/app?path=rows.ipynb", rowsReport()]) {
      const page = await lab.open(address);
      assert.equal((await saved(page.locator("table + .downloads").last(), "CSV")).text, csv, address);
      await page.close();
    }
  });

  test("a card has its typeset heading, which a saved table does not repeat", async () => {
    const page = await lab.open(rowsReport());
    await page.setViewportSize({ width: 390, height: 800 });
    await page.waitForSelector(".stacked td .katex");
    const { text } = await saved(page.locator("table + .downloads").first(), "CSV");
    assert.match(text, /^wait \$W_q\$,.*\r\n1,2,2,2,2,2,2\r\n$/);
    await page.close();
  });

  test("an app saves them, in the workbench and on a site", async () => {
    for (const page of [
      await lab.open("/app?path=sweep.ipynb"),
      await fromDisk("site/notebooks/sweep.html"),
    ]) {
      await checkOutputs(page);
      await checkChart(page.locator('[data-cell="c2"] .downloads'), ["Load", "n = 6"]);
      await page.close();
    }
  });

  test("a report that has left its folder saves them, opens with the overview, and shows and prints every cell", async () => {
    await result.export(pathOf("out"), { formats: ["html"], onFile() {} });
    writeFileSync(pathOf("alone.html"), readFileSync(pathOf("out", "report.html")));
    for (const name of ["attached.html", "alone.html"]) {
      const page = await fromDisk(name);
      assert.match(await page.innerText("h1"), /^Chain: mean commit latency/);
      assert.ok(Number((await page.locator(".overview img").boundingBox())?.y) < 200, name);
      await checkOutputs(page);
      await checkPrinted(page);
      for (const width of [1280, 390]) {
        await page.setViewportSize({ width, height: 800 });
        for (let i = 0; i < 50 && (await page.evaluate<string[]>(CUT)).length > 0; i++)
          await page.waitForTimeout(100);
        assert.deepEqual(await page.evaluate(CUT), [], `${name} at ${width} px`);
      }
      await page.close();
    }
  });

  test("the legend's entry of a model hides all its lines, also in the saved chart", async () => {
    const page = await fromDisk("alone.html");
    const chart = page.locator(".overview figure");
    await chart.hover();
    const dashed = chart.locator('.cartesianlayer path.js-line[style*="dasharray"]');
    await dashed.first().waitFor({ state: "attached" });
    await chart.locator('.traces:has-text("Copies") .legendtoggle').click();
    await dashed.first().waitFor({ state: "detached" });
    const { text } = await checkChart(chart.locator(".downloads"), [TITLE]);
    assert.doesNotMatch(text.slice(0, text.indexOf('class="infolayer"')), /js-line[^>]*dasharray/);
    await page.close();
  });

  thorough("Explore saves its table and each chart, in the workbench and on a site", async () => {
    const query = "system=mmc&servers=2&serviceTime=10ms&need=mean,12ms,150/s";
    const explored = new Explored(readState(query));
    const run = { ...explored.run, workers: 1, progress: false };
    const [{ measures, point }] = (await explored.study(explored.steps().slice(0, 1)).run(run)).rows;
    for (const address of [`/explore?${query}`, `${pathToFileURL(pathOf("site/explore.html"))}#${query}`]) {
      const page = await lab.open(address);
      await page.waitForSelector(".points tbody tr:nth-child(2)");
      await checkChart(page.locator(".curve .downloads"), ["How long does a request take", "limit: 200/s"]);
      await checkChart(page.locator(".sizing .downloads"), ["target: 12 ms"]);
      const table = page.locator(".points + .downloads");
      const [, [rate, ...estimate]] = parse((await saved(table, "CSV")).text) as string[][];
      const { mean, low, high } = measures.commitLatency ?? assert.fail();
      assert.equal(Number(rate), point["rate"]);
      for (const [i, seconds] of [mean, low, high].entries())
        assert.ok(Math.abs(Number(estimate[i]) / 1000 - seconds) < (high - low) / 50, `${estimate}`);
      assert.ok((await saved(table, "LaTeX")).text.includes(estimate[0]));
      await page.close();
    }
  });
});
