import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { dataTable } from "../../views/tables/data-table.ts";
import type { Cell, CodeCell, Notebook, Output } from "../notebook-file.ts";
import { injectParameters } from "../notebook-parameters.ts";
import { withMark } from "../out-of-date.ts";
import { highlight } from "./code.ts";
import type { Provenance } from "./provenance.ts";
import { notebookReport, type ReportOptions } from "./report.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-report-"));
after(() => rmSync(folder, { recursive: true }));

let ids = 0;
const text = (source: string, attachments?: Record<string, Record<string, string>>): Cell => ({
  cell_type: "markdown",
  id: `m${ids++}`,
  metadata: {},
  source,
  ...(attachments === undefined ? {} : { attachments }),
});
const code = (source: string, outputs: readonly Output[] = [], tags: readonly string[] = []): Cell => ({
  cell_type: "code",
  id: `c${ids++}`,
  metadata: tags.length > 0 ? { tags } : {},
  source,
  execution_count: 3,
  outputs,
});
const shown = (data: Record<string, unknown>): Output => ({
  output_type: "display_data",
  data,
  metadata: {},
});
const report = (cells: readonly Cell[], options?: ReportOptions): string => {
  const notebook: Notebook = { nbformat: 4, nbformat_minor: 5, metadata: {}, cells };
  return notebookReport(notebook, options);
};
/** Returns the content of <main>, which excludes the Plotly script. */
const main = (html: string): string => /<main>([\s\S]*)<\/main>/.exec(html)?.[1]?.trim() ?? "";
const FIGURE = {
  data: [{ type: "bar", y: [1], name: "</script><b>" }],
  layout: { title: { text: "A & <b>B</b>" }, width: 640, height: 300 },
};

test("typesets formulas with MathML, and leaves dollar amounts alone", () => {
  const html = main(
    report([
      text(
        "Cost $5 and $6, `$x$`, \\$y$, wait $E[W]=\\frac{\\rho}{1-\\rho}$.\n\n$$a < b$$\n\n\\begin{align}\nx &= 1\n\\end{align}",
      ),
    ]),
  );
  assert.match(
    html,
    /Cost \$5 and \$6, <code>\$x\$<\/code>, \$y\$, wait <span class="katex"><span class="katex-mathml"><math/,
  );
  assert.match(html, /<mfrac><mi>ρ<\/mi><mrow><mn>1<\/mn><mo>−<\/mo><mi>ρ<\/mi><\/mrow><\/mfrac>/);
  assert.equal(html.match(/<math /g)?.length, 3);
  assert.equal(html.match(/display="block"/g)?.length, 2);
  assert.match(html, /<annotation encoding="application\/x-tex">a &lt; b<\/annotation>/);
  const overCode = main(report([text("$f(`x`)$ and `$` or `$`")]));
  assert.equal(overCode.includes("<math"), false);
  assert.equal(html.match(/class="katex-html" aria-hidden="true"/g)?.length, 3);
  assert.doesNotMatch(html, /[\ue000\ue001]/);
});

test("a page with math has the licenses of KaTeX and its fonts", () => {
  const notice =
    /<style>\/\*! KaTeX \d[^*]+Khan Academy[^*]+Permission is hereby[^*]+Open Font License[^*]+\*\//;
  assert.match(report([text("$x$")]), notice);
  assert.doesNotMatch(report([text("no formula")]), /Khan Academy/);
});

test("embeds only the math fonts that the page uses", () => {
  const fonts = (source: string): string[] =>
    [
      ...report([text(source)]).matchAll(/font-family:KaTeX_(\w+);[^}]*src:url\(data:font\/woff2;base64,/g),
    ].map(([, name]) => name);
  assert.deepEqual(fonts("no formula"), []);
  assert.deepEqual(fonts("$x$"), ["Main", "Math", "Size1", "Size2", "Size3", "Size4"]);
  assert.ok(fonts("$\\mathcal{R}$").includes("Caligraphic"));
  assert.doesNotMatch(report([text("$x$")]), /url\(fonts/);
});

test("invalid TeX is shown verbatim and marked as an error", () => {
  assert.match(
    main(report([text("$\\frac{1}$")])),
    /<code class="formula-error">\\frac\{1\}<\/code> <small class="formula-error">\(LaTeX: Unexpected end/,
  );
});

test("the title, table of contents, and anchors come from the headings", () => {
  const html = report([text("# Does $n$ *matter* & why?\n\n## A\n### Ü b\n## A\n")], {
    provenance: PROVENANCE,
  });
  assert.match(html, /<title>Does n matter &amp; why\?<\/title>/);
  assert.deepEqual(
    [...html.matchAll(/<a href="#([^"]*)">([^<]*)</g)].map((m) => [m[1], m[2]]),
    [
      ["section-a", "A"],
      ["section-ü-b", "Ü b"],
      ["section-a-2", "A"],
      ["provenance", "Provenance"],
    ],
  );
  for (const id of ["section-a", "section-ü-b", "section-a-2", "provenance"])
    assert.equal(html.split(`id="${id}"`).length, 2, id);
  assert.match(report([text("no heading")], { title: "<Own>" }), /<title>&lt;Own&gt;<\/title>/);
  assert.doesNotMatch(report([text("## one")]), /<nav/);
});

test("sanitizes raw HTML, inlines local images, and drops other images", () => {
  writeFileSync(join(folder, "p.png"), "png");
  mkdirSync(join(folder, "inner"));
  writeFileSync(join(folder, "secret.png"), "secret");
  const inner = { folder: join(folder, "inner") };
  writeFileSync(join(inner.folder, "a b.svg"), "<svg/>");
  const source =
    "<b onclick=x()>t</b><script>alert(1)</script>\n\n![file](a%20b.svg) ![web](https://x.org/p.png) ![out](../secret.png) ![att](attachment:q.png) ![gone](none.png)";
  const html = main(report([text(source, { "q.png": { "image/png": "QUJD" } })], inner));
  assert.match(html, /<b>t<\/b>/);
  assert.doesNotMatch(html, /alert|onclick|x\.org|c2VjcmV0/);
  assert.deepEqual(
    [...html.matchAll(/<img ([^>]*)>/g)].map((m) => m[1]),
    [
      `src="data:image/svg+xml;base64,${Buffer.from("<svg/>").toString("base64")}" alt="file"`,
      'alt="web"',
      'alt="out"',
      'src="data:image/png;base64,QUJD" alt="att"',
      'alt="gone"',
    ],
  );
});

test("finds images with unusual file names, and tolerates a missing one", () => {
  const png = Buffer.from("\x89PNG\r\n", "latin1");
  const names = ["100%.png", "50%25 of.png", "figure", "é.png", "a+b#1.PNG", "plot: 1.png"];
  for (const name of names) writeFileSync(join(folder, name), png);
  const links = [...names.slice(0, 5), "e\u0301.png", "50%2525%20of.png", "%E0%A4%A.png"];
  const html = main(
    report(
      [text(`${links.map((name) => `![x](<${name}>)`).join("\n")}\n\n<img width="9" src='plot: 1.png'>`)],
      {
        folder,
      },
    ),
  );
  assert.equal(html.split(`src="data:image/png;base64,${png.toString("base64")}"`).length - 1, 8);
});

test("a pipe inside a formula does not end the table cell", () => {
  const rows = "| a | b |\n| --- | --- |\n| $P(A|B)$ | `$x|y$` |\n| $5 | $6 |\n| $\\{x|x>0\\}$ | c |";
  const html = main(report([text(`${rows}\n\n$|x|$`)]));
  const cells = [...html.matchAll(/<td>([\s\S]*?)<\/td>/g)].map(
    ([, cell]) => /x-tex">([^<]*)</.exec(cell!)?.[1] ?? cell,
  );
  assert.deepEqual(cells, ["P(A|B)", "`$x", "$5", "$6", "\\{x|x&gt;0\\}", "c"]);
  assert.match(html, /x-tex">\|x\|</);
});

slow("upgrades old-style Plotly titles and embeds map outlines", () => {
  const mime = "application/vnd.plotly.v1+json";
  const old = {
    data: [{ type: "scattermapbox", lat: [1], lon: [2] }],
    layout: { title: "T", xaxis: { title: "x", titlefont: { size: 9 } } },
  };
  const html = report([code("f", [shown({ [mime]: old })])]);
  const drawn = JSON.parse(/-data">([\s\S]*?)<\/script>/.exec(html)![1]!) as typeof FIGURE;
  const { title, xaxis } = drawn.layout as Record<string, unknown>;
  assert.deepEqual([title, xaxis], [{ text: "T" }, { title: { text: "x", font: { size: 9 } } }]);
  assert.equal(drawn.data[0]!.type, "scattergeo");
  assert.match(html, /<script>window\.PlotlyGeoAssets=\{"topojson":\{"world_110m":\{"type":"Topology"/);
});

test("attributes removed in Plotly 3 are renamed, or reported below the chart", () => {
  const old = {
    data: [
      { type: "bar", x: [3], y: ["a"], bardir: "h" },
      { type: "heatmapgl", z: [[1, 2]], transforms: [{ type: "filter", target: "x" }] },
      { type: "pointcloud", xy: [1, 10, 2, 20] },
      { type: "surface", z: [[1]], zmin: 0, cmax: 5 },
      { y: [1], error_y: { array: [1], opacity: 0.5 } },
    ],
    layout: {
      xaxis: { autotick: false, dtick: 2 },
      yaxis: { autotick: true, tickmode: "array" },
      annotations: [{ text: "a", ref: "paper", yref: "y" }],
    },
  };
  const html = report([code("f", [shown({ "application/vnd.plotly.v1+json": old })])]);
  const { data, layout } = JSON.parse(/-data">([\s\S]*?)<\/script>/.exec(html)![1]!) as typeof FIGURE;
  const [bar, heat, points, surface] = data;
  assert.deepEqual(bar, { type: "bar", x: [3], y: ["a"], orientation: "h" });
  assert.equal(heat!.type, "heatmap");
  assert.deepEqual(points, {
    type: "scattergl",
    mode: "markers",
    xy: [1, 10, 2, 20],
    x: [1, 2],
    y: [10, 20],
  });
  assert.deepEqual(surface, { type: "surface", z: [[1]], cmin: 0, cmax: 5 });
  assert.deepEqual(layout, {
    xaxis: { tickmode: "linear", dtick: 2 },
    yaxis: { tickmode: "array" },
    annotations: [{ text: "a", xref: "paper", yref: "y" }],
  });
  assert.match(
    html,
    /does not support transforms, so the data is not filtered[^<]*<\/p><p[^>]*>[^<]*not support error bar opacity/,
  );
});

test("code is collapsed, labeled, and highlighted by default, and can be expanded or hidden", () => {
  const cells = [
    code('let a = "<b>"; // x', [], ["parameters"]),
    code("a = 1", [], ["injected-parameters"]),
    code("f()"),
    code("  "),
  ];
  const html = main(report(cells));
  assert.deepEqual(
    [...html.matchAll(/<summary>([^<]*)</g)].map((m) => m[1]),
    ["Parameters [3]", "Parameters of this run [3]", "Code [3]"],
  );
  assert.match(
    html,
    /<details class="code"><summary>Parameters \[3\]<\/summary><pre><code><span class="keyword">let<\/span> a = <span class="text">&quot;&lt;b&gt;&quot;<\/span>; <span class="comment">\/\/ x<\/span><\/code>/,
  );
  assert.match(main(report(cells, { code: "open" })), /<details class="code" open>/);
  assert.equal(main(report(cells, { code: "hidden" })), "");
  assert.equal(
    // biome-ignore lint/suspicious/noTemplateCurlyInString: TypeScript as text
    highlight("const é = /'<\\/\\//; a.from; { type: 1e3, of } `x\n${y}` // of\nformat /* if */ 0x1F"),
    // biome-ignore lint/suspicious/noTemplateCurlyInString: TypeScript as text
    '<span class="keyword">const</span> é = /\'&lt;\\/\\//; a.from; { type: <span class="number">1e3</span>, of } <span class="text">`x</span>\n${y}<span class="text">`</span> <span class="comment">// of</span>\nformat <span class="comment">/* if */</span> <span class="number">0x1F</span>',
  );
});

test("shows an output's richest supported MIME type", () => {
  const one = (data: Record<string, unknown>): string =>
    main(report([code("", [shown(data)])]))
      .replace(/<\/?section[^>]*>/g, "")
      .trim();
  assert.equal(
    one({ "text/html": ["<table><tr>", "<td>1</table>"], "text/plain": "t" }),
    '<div class="html"><table><tbody><tr><td>1</td></tr></tbody></table></div>',
  );
  assert.equal(
    one({ "text/html": "<script>draw()</script><div></div>", "text/plain": "a < b" }),
    '<pre class="result">a &lt; b</pre>',
  );
  assert.equal(
    one({ "image/png": "QU\nJD", "text/plain": "a picture" }),
    '<figure class="picture"><img src="data:image/png;base64,QUJD" alt="a picture"></figure>',
  );
  assert.match(
    one({ "image/svg+xml": ["<svg onload='x()'>", "</svg>"] }),
    /^<figure class="picture"><img src="data:image\/svg\+xml;base64,[A-Za-z0-9+/=]+" alt="picture"><\/figure>$/,
  );
  assert.match(
    one({ "text/latex": "$x^2$" }),
    /^<div class="formula"><span class="katex-display fleqn"><span class="katex">/,
  );
  assert.match(
    one({ "text/markdown": "| a | b |\n| --- | --- |\n| $x$ | <b>1</b> |", "text/plain": "x 1" }),
    /^<div class="html"><table>[\s\S]*<td><span class="katex">/,
  );
  assert.equal(one({ "application/x-unknown": 1 }), "");
});

test("collapses a model's equations with their symbol table, but not other formulas", () => {
  const equation = shown({ "text/latex": "$x = 1$" });
  const symbols = shown({
    "text/markdown": [
      "| symbol | unit | name | meaning |\n",
      "| --- | --- | --- | --- |\n",
      "| $x$ | s | x | time |",
    ],
  });
  const folded =
    /<details class="code equations"><summary>All equations and symbols of the model<\/summary>/g;
  const html = main(report([code("", [equation, symbols, equation, symbols]), code("", [equation])]));
  assert.equal(html.match(folded)?.length, 1);
  assert.match(
    html,
    /<\/table>\s*<\/div>\n<\/details>\n<\/section>\n<section class="cell">\n<div class="formula">/,
  );
});

test("a run with other parameters warns that the text was written for the defaults", () => {
  const notebook: Notebook = {
    nbformat: 4,
    nbformat_minor: 5,
    metadata: {},
    cells: [
      text("# How long?\n\n**Answer.** Five nodes take 2.0 ms."),
      text("## Parameters\n\nTry 40000."),
      code("let nodes = 5;\nlet after = ms(10);\nlet reportFolder = 'r';", [], ["parameters"]),
      text("The verdict says whether they agree."),
      text("Here the formula is within 1.5%."),
      text("## Sources\n\nA. Author: *Title*. JACM 27(2), 1998."),
    ],
  };
  const page = (given: Record<string, string>): string =>
    main(notebookReport(injectParameters(notebook, given, "n").notebook));
  const marked = page({ nodes: "7", after: "20 ms", reportFolder: "x" });
  const note = "Written for nodes = 5, after = 10 ms. This run uses nodes = 7, after = 20 ms";
  assert.equal(marked.split(note).length - 1, 2, "the answer and the sentence with a result");
  assert.match(marked, /How long\?<\/h1>\n<div class="old"><p class="old-note">Written for/);
  assert.match(marked, /<div class="old"><p class="old-note">[^<]*<\/p><p>Here the formula/);
  for (const same of [{}, { nodes: "5", after: "10 ms" }, { reportFolder: "x" }])
    assert.doesNotMatch(page(same), /Written for/, JSON.stringify(same));
});

test("marks stale outputs and adds a notice at the top of the page", () => {
  const printed: Output = { output_type: "stream", name: "stdout", text: "2.03 ms" };
  const old = withMark(code("run(nodes)", [printed]) as CodeCell, true);
  const html = main(report([text("# T"), old, code("now()", [printed])]));
  assert.match(html, /^<p class="failed"><strong>Parts of this page are out of date/);
  assert.match(html, /<div class="old"><p class="old-note">Out of date[^<]*<\/p><pre class="stdout">2.03 ms/);
  assert.equal(html.match(/class="old"/g)?.length, 1);
  // Simulate another tool rerunning the cell and leaving the marker in place.
  const again = { ...old, outputs: [{ ...printed, text: "2.44 ms" }] };
  for (const cell of [again, withMark(old, false)])
    assert.doesNotMatch(main(report([text("# T"), cell])), /out of date/i);
  assert.deepEqual(withMark(old, false).metadata, {});
});

test("shows text as a terminal would, and reports errors at the top of the page", () => {
  const outputs: Output[] = [
    { output_type: "stream", name: "stdout", text: "10%\r50%\r100%\r\n\u001b[31mred\u001b[0m <x>\n\n" },
    { output_type: "stream", name: "stderr", text: ["w\n"] },
    { output_type: "stream", name: "stdout", text: " \n" },
    {
      output_type: "error",
      ename: "RangeError",
      evalue: "n < 1",
      traceback: ["RangeError: n < 1", "    at f"],
    },
  ];
  const html = main(report([text("# T"), code("", outputs)]));
  assert.match(
    html,
    /<pre class="stdout">100%\nred &lt;x&gt;<\/pre>\n<pre class="stderr">w<\/pre>\n<pre class="error">RangeError: n &lt; 1\n {4}at f<\/pre>/,
  );
  assert.match(
    html,
    /^<p class="failed"><strong>This run failed in cell \[3\]:<\/strong> RangeError: n &lt; 1/,
  );
  assert.doesNotMatch(main(report([text("# T"), code("", outputs.slice(0, 3))])), /failed/);
});

test("embeds figure data, one copy of Plotly, and a still image, and takes a missing title from the first chart", () => {
  const bundle = {
    "application/vnd.plotly.v1+json": FIGURE,
    "text/html": "<b>no</b>",
    "image/svg+xml": "<svg/>",
  };
  const html = report([text("# T"), code("f", [shown(bundle), shown(bundle)])]);
  const data = [
    ...html.matchAll(/<script type="application\/json" id="(figure-\d)-data">([\s\S]*?)<\/script>/g),
  ];
  assert.deepEqual(
    data.map((m) => [m[1], JSON.parse(m[2]!)]),
    [
      ["figure-1", { ...FIGURE, config: { showSendToCloud: false } }],
      ["figure-2", { ...FIGURE, config: { showSendToCloud: false } }],
    ],
  );
  assert.equal(html.match(/ data-figure="figure-\d"><img src="data:image\/svg\+xml;base64,/g)?.length, 2);
  assert.match(html, /<title>T<\/title>/);
  assert.match(
    report([code("f", [shown({ "application/vnd.plotly.v1+json": FIGURE })])]),
    /<h1>A &amp; B<\/h1>.*<div class="plot fixed" id="figure-1" role="img" aria-label="A &amp; B" style="width:640px;height:300px;--width:640">/s,
  );
  assert.equal(html.match(/plotly\.js \(cartesian/g)?.length, 1);
  assert.ok(html.length < 2_000_000, `${html.length} characters`);
  assert.doesNotMatch(main(html), /<b>no<\/b>/);
  const none = report([text("# T")]);
  assert.ok(none.length < 20_000 && !none.includes("<script"), `${none.length} characters`);
});

test("uses the full Plotly bundle if the cartesian bundle lacks a trace type", () => {
  const surface = { data: [{ type: "surface", z: [[1]] }], layout: {} };
  const html = report([code("f", [shown({ "application/vnd.plotly.v1+json": surface })])]);
  assert.match(html.slice(0, 60_000), /plotly\.js \(strict/);
});

test("the CSP allows only the page's own scripts, by hash", () => {
  const html = report([code("f", [shown({ "application/vnd.plotly.v1+json": FIGURE })])]);
  const policy = /Content-Security-Policy" content="([^"]*)"/.exec(html)?.[1] ?? "";
  const scripts = [...html.matchAll(/<script>([\s\S]*?)<\/script>/g)].map((m) => m[1]!);
  assert.equal(scripts.length, 2);
  const hashes = scripts.map((script) => `'sha256-${createHash("sha256").update(script).digest("base64")}'`);
  assert.ok(policy.includes(`default-src 'none'; script-src ${hashes.join(" ")};`), policy);
  assert.doesNotMatch(policy, /unsafe-eval|https?:|\*/);
});

test("the page loads no external resources", () => {
  const cells = [
    text(
      "# T\n\n[a link](https://raft.github.io) ![p](https://x.org/p.png)\n<link rel=stylesheet href=https://x.org/s.css>",
    ),
    code("f", [
      shown({ "application/vnd.plotly.v1+json": FIGURE }),
      shown({
        "text/html":
          '<table background="https://x.org/b.png"><td style="background:url(https://x.org)">1</table><img srcset="https://x.org/i.png 2x">',
      }),
    ]),
  ];
  const page = report(cells, { provenance: PROVENANCE }).replace(/<script>[\s\S]*?<\/script>/g, "");
  assert.doesNotMatch(page, /<(?:link|iframe|object|embed|audio|video|source|base)\b/i);
  assert.doesNotMatch(page, /(?:\bsrc|srcset|background|poster|action|data)\s*=\s*["']?\s*(?:https?:)?\/\//i);
  assert.doesNotMatch(page, /url\(|@import/i);
  assert.deepEqual(
    [...page.matchAll(/https?:\/\/[^"'\s<>)]*/g)]
      .map((m) => m[0])
      .filter((url) => !url.startsWith("http://www.w3.org/")),
    ["https://raft.github.io"],
  );
});

const PROVENANCE: Provenance = {
  protolab: "0.1.0",
  node: "v20.20.0",
  tslab: "1.0.22",
  typescript: "5.0.4",
  platform: "linux x64",
  notebook: "notebooks/a.ipynb",
  notebookHash: "ab",
  commit: "c0ffee",
  modified: true,
  seed: 7,
  parameters: { nodes: 7, mode: "<b>" },
  defaults: { precision: "0.02", sizes: "[KiB(1), 3]" },
  started: "2026-01-01T00:00:00.000Z",
  seconds: 12.34,
};

test("the provenance section lists the known fields and omits the rest", () => {
  const rows = (from: Provenance): string[][] =>
    [
      ...main(report([text("# T")], { provenance: from })).matchAll(
        /<th scope="row">([^<]*)<\/th><td>([^<]*)</g,
      ),
    ].map((m) => [m[1]!, m[2]!]);
  assert.deepEqual(rows(PROVENANCE), [
    ["Notebook", "notebooks/a.ipynb"],
    ["SHA-256 of its text", "ab"],
    ["Commit", "c0ffee with uncommitted changes"],
    ["Parameters given", "nodes = 7, mode = &quot;&lt;b&gt;&quot;"],
    ["Other parameters", "precision = 0.02, sizes = [KiB(1), 3]"],
    ["Seed", "7"],
    ["Started", "2026-01-01T00:00:00.000Z"],
    ["Took", "12.3 s"],
    ["Protolab", "0.1.0"],
    ["Kernel", "tslab 1.0.22, TypeScript 5.0.4"],
    ["Node", "v20.20.0 on linux x64"],
  ]);
  const { protolab, node, tslab, typescript, platform } = PROVENANCE;
  assert.deepEqual(
    rows({ protolab, node, tslab, typescript, platform, parameters: {} }).map(([name]) => name),
    ["Parameters given", "Protolab", "Kernel", "Node"],
  );
});

test("the notes below a table are as small as captions", () => {
  const table = dataTable([{ nodes: 3 }], { notes: ["Nodes never fail."] });
  const html = report([code("table", [shown({ "text/html": table.html() })])]);
  assert.match(html, /<div class="html">(?:(?!<\/div>).)*<p class="note">Nodes never fail/s);
  const sizeOf = (selector: string): string | undefined =>
    new RegExp(`^${selector} {[^}]*font-size: ([^;]+);`, "m").exec(html)?.[1];
  assert.equal(sizeOf(".html .note"), sizeOf("figcaption") ?? "a size");
});

test("links to notebooks and Markdown pages become text, because a report is saved without them", () => {
  const links =
    "[*next*](next.ipynb) [up](../a/b.ipynb#c) [guide](../docs/a.md) [web](https://x.org/a.ipynb) [data](a.csv)";
  const html = main(report([text(links)]));
  assert.ok(html.includes("<em>next</em> up guide <a "), html);
  assert.deepEqual(html.match(/(?<=href=")[^"]*/g), ["https://x.org/a.ipynb", "a.csv"]);
});
