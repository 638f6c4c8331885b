import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { descendantsOf, leftOf } from "../../../scripts/tests/e2e/command.fixture.ts";
import type { Figure } from "../figure.ts";
import { panels } from "../figures/panels.ts";
import { allFigures, payloadFigure } from "../figures.fixture.ts";
import { plainLines, textWidth } from "../text.ts";
import { illFormed } from "../xml.fixture.ts";
import { launchBrowser, skip } from "./browser.fixture.ts";
import { findBrowser } from "./browser.ts";
import { cleanSvg } from "./browser-images.ts";
import { openPage } from "./browser-page.ts";
import { type ExportJob, exportFigures, type FigureFormat } from "./export.ts";
import { standaloneHtml } from "./html.ts";
import { plotlyLibrary } from "./plotly-file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-charts-"));
after(() => rmSync(folder, { recursive: true }));
const ALL: readonly FigureFormat[] = ["json", "html", "svg", "png", "pdf"];

/** Runs `work` with one environment variable overridden. */
async function withEnv<T>(name: string, value: string | undefined, work: () => Promise<T>): Promise<T> {
  const before = process.env[name];
  const set = (v: string | undefined) => {
    if (v === undefined) delete process.env[name];
    else process.env[name] = v;
  };
  set(value);
  try {
    return await work();
  } finally {
    set(before);
  }
}

test("a browser renders plain Plotly JSON in every format, and repeated exports are byte-identical", {
  skip,
}, async () => {
  const figure = { ...payloadFigure({ warning: "unsafe: R+W<=N" }) };
  const job = (name: string): ExportJob => ({ figure, path: join(folder, name), formats: ALL, scale: 1.5 });
  const small: ExportJob = {
    figure,
    path: join(folder, "deep/er/small"),
    formats: ["png"],
    width: 600,
    height: 400,
    scale: 1,
  };
  const result = await exportFigures([job("one"), job("two"), small]);
  assert.equal(result.files.length, 11);
  assert.deepEqual([result.skipped, result.hint], [[], undefined]);
  for (const format of ALL)
    assert.ok(
      readFileSync(join(folder, `one.${format}`)).equals(readFileSync(join(folder, `two.${format}`))),
      format,
    );

  const png = readFileSync(join(folder, "one.png"));
  assert.equal(png.subarray(1, 4).toString("latin1"), "PNG");
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [1290, 750]);
  const other = readFileSync(join(folder, "deep/er/small.png"));
  assert.deepEqual([other.readUInt32BE(16), other.readUInt32BE(20)], [600, 400]);

  const pdf = readFileSync(join(folder, "one.pdf")).toString("latin1");
  assert.ok(pdf.startsWith("%PDF-"));
  assert.equal(pdf.match(/\/Type\s*\/Page\b(?!s)/g)?.length, 1);
  const box = /\/MediaBox\s*\[([^\]]+)\]/.exec(pdf)?.[1].trim().split(/\s+/).map(Number) ?? [];
  assert.ok(Math.abs(box[2] - 860 * 0.75) < 1 && Math.abs(box[3] - 500 * 0.75) < 1, `${box}`);
  assert.match(pdf, /\/CreationDate \(D:20000101000000/);
  assert.match(pdf, /\/Font/); // Text is not rasterized.
  assert.doesNotMatch(pdf, /\/Subtype\s*\/Image/);

  const svg = readFileSync(join(folder, "one.svg"), "utf8");
  assert.equal(illFormed(svg), undefined);
  assert.ok(svg.includes("commit latency [ms]") && svg.includes("unsafe: R+W&#60;=N"));
  assert.doesNotMatch(svg, /https?:\/\/(?!www\.w3\.org)/);
  assert.deepEqual(JSON.parse(readFileSync(join(folder, "one.json"), "utf8")), figure);
  assert.equal(readFileSync(join(folder, "one.html"), "utf8"), standaloneHtml([figure]));
  assert.deepEqual(
    readdirSync(folder).filter((name) => name.endsWith(".tmp")),
    [],
  );
});

interface Part {
  readonly name: string;
  readonly text: string;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/**
 * Page script that returns the bounding boxes of a figure's titles, labels, annotations, legend, color bar,
 * and plots.
 */
const MEASURE = `(async (figure) => {
  const div = document.body.appendChild(document.createElement("div"));
  await Plotly.newPlot(div, figure.data, figure.layout, { staticPlot: true });
  const origin = div.getBoundingClientRect();
  const kinds = ["gtitle", "annotation", "legend", "colorbar"];
  for (const axis of ["x", "x2", "x3", "x4", "x5", "y", "y4"]) kinds.push(axis + "title", axis + "tick text");
  const boxes = kinds.flatMap((name) => [...div.querySelectorAll("." + name)].map((e) => {
    const box = e.getBoundingClientRect();
    return {
      name, text: e.textContent,
      left: box.left - origin.left, right: box.right - origin.left,
      top: box.top - origin.top, bottom: box.bottom - origin.top,
    };
  }));
  const plots = Object.values(div._fullLayout._plots).map(({ id, xaxis, yaxis }) => ({
    name: "plot", text: id,
    left: xaxis._offset, right: xaxis._offset + xaxis._length,
    top: yaxis._offset, bottom: yaxis._offset + yaxis._length,
  }));
  div.remove();
  return [...plots, ...boxes].filter((part) => part.right > part.left);
})`;

/** Describes the first overlap between two parts or the first part outside the figure, if any. */
function collision(parts: readonly Part[], { layout }: Figure): string | undefined {
  const { width = 0, height = 0, annotations = [] } = layout;
  const labels = annotations.flatMap((note) =>
    "name" in note && note.name === "label" ? plainLines(note.text ?? "").join("") : [],
  );
  for (const [i, a] of parts.entries()) {
    if (a.left < 0 || a.top < 0 || a.right > width || a.bottom > height)
      return `${a.name} "${a.text}" leaves the figure`;
    for (const b of parts.slice(0, i)) {
      // Labels at lines lie in the plot on purpose.
      if (b.name === "plot" && labels.includes(a.text)) continue;
      const across = Math.min(a.right, b.right) - Math.max(a.left, b.left);
      const down = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
      if (across > 1 && down > 1) return `${a.name} "${a.text}" touches ${b.name} "${b.text}"`;
    }
  }
  return undefined;
}

/** Sample text with a typical mix of characters. */
const SAMPLE = "The model is within 5 % of the simulation: latency of 10,000 operations in ms";

/**
 * Replaces Helvetica with a bundled font, scaled to the width that `textWidth` assumes and to Helvetica's
 * height. Otherwise, overlaps would depend on the installed fonts.
 */
async function useOneFont(page: Page): Promise<void> {
  const faces = [false, true].map((bold) => {
    const file = `katex/dist/fonts/KaTeX_SansSerif-${bold ? "Bold" : "Regular"}.woff2`;
    const font = readFileSync(createRequire(import.meta.url).resolve(file)).toString("base64");
    return { font, weight: bold ? "bold" : "normal", width: textWidth(SAMPLE, 100, bold) };
  });
  await page.evaluate(`(async () => {
    const pen = document.createElement("canvas").getContext("2d");
    for (const { font, weight, width } of ${JSON.stringify(faces)}) {
      const source = "url(data:font/woff2;base64," + font + ")";
      document.fonts.add(await new FontFace("Bare", source, { weight }).load());
      pen.font = weight + " 100px Bare";
      const wider = width / pen.measureText(${JSON.stringify(SAMPLE)}).width;
      const rule = "@font-face { font-family: Helvetica; font-weight: " + weight + "; src: " + source
        + "; size-adjust: " + 100 * wider + "%; ascent-override: " + 92 / wider + "%; descent-override: "
        + 23 / wider + "%; line-gap-override: 0% }";
      document.head.appendChild(document.createElement("style")).textContent = rule;
      if ((await document.fonts.load(weight + " 12px Helvetica")).length !== 1) throw new Error("no font");
    }
  })()`);
}

const DRAWN = "in a browser, no figure's text overlaps other text, the data, or the edge";

test(DRAWN, { skip }, async () => {
  const browser = await launchBrowser("--font-render-hinting=none");
  try {
    const page = await browser.newPage({ offline: true });
    await page.setContent("<!DOCTYPE html>");
    await page.addScriptTag({ content: plotlyLibrary() });
    await useOneFont(page);
    const joined = panels(Object.values(allFigures()).slice(0, 2), { title: "Two panels" });
    const titleTops: number[] = [];
    const narrow = join(folder, "narrow.json");
    const drawn = Object.entries(allFigures()).map(([name, figure]) => [name, figure] as [string, Figure]);
    for (const [name, figure] of Object.entries(allFigures())) {
      await figure.save(narrow, { width: 400 });
      drawn.push([`${name} in a column`, JSON.parse(readFileSync(narrow, "utf8")) as Figure]);
    }
    for (const [name, figure] of [...drawn, ["panels", joined] as const]) {
      const parts = (await page.evaluate(`${MEASURE}(${JSON.stringify(figure)})`)) as Part[];
      for (const kind of [/^plot$/, /^gtitle$/, /^x\d?tick text$/, /^ytick text$/])
        assert.ok(
          parts.some((part) => kind.test(part.name)),
          `${name} has no ${kind}`,
        );
      const hasLegend = parts.some((part) => part.name === "legend");
      assert.equal(hasLegend, figure.layout.showlegend, name);
      assert.equal(collision(parts, figure), undefined, name);
      titleTops.push(...parts.filter((part) => part.name === "gtitle").map((part) => part.top));
    }
    // One-line and two-line titles start at the same height.
    assert.ok(Math.max(...titleTops) - Math.min(...titleTops) < 3, `${titleTops}`);
  } finally {
    await browser.close();
  }
});

test("the page has no network access, reports errors, and stops on an abort", {
  skip,
}, async (t) => {
  let requests = 0;
  const server = createServer((_, response) => response.end(String(++requests)));
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  t.after(() => server.close());
  const controller = new AbortController();
  const page = await openPage(controller.signal);
  t.after(() => page.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  await assert.rejects(page.evaluate(`fetch("${url}", { mode: "no-cors" })`), /Failed to fetch/);
  assert.equal(requests, 0);
  const endless = page.evaluate("new Promise((resolve) => { globalThis.keep = resolve; })");
  const reason = new Error("stopped by hand");
  controller.abort(reason);
  await assert.rejects(endless, /the browser exited/);

  const job: ExportJob = { figure: payloadFigure(), path: join(folder, "never"), formats: ALL };
  await assert.rejects(exportFigures([job], { signal: controller.signal }), reason);
  assert.ok(!readdirSync(folder).some((name) => name.startsWith("never")));
});

test("a browser does not outlive a process that is killed", {
  skip: process.platform === "win32" || skip,
}, async () => {
  const source = JSON.stringify(new URL("./browser-page.ts", import.meta.url).href);
  const program = `await (await import(${source})).openPage(); console.log("open");`;
  const child = spawn(process.execPath, ["--import", "tsx", "--input-type=module", "-e", program], {
    env: { ...process.env, TMPDIR: folder },
  });
  await once(child.stdout, "data");
  const started = descendantsOf(child.pid as number);
  assert.ok(started.length > 0);
  child.kill("SIGKILL");
  assert.deepEqual(await leftOf(started, 20_000), []);
});

test("treats a browser that fails to start as missing, and names it in the warning", {
  skip: process.platform === "win32",
}, async () => {
  const broken = join(folder, "broken-browser");
  writeFileSync(broken, "#!/bin/sh\nexit 3\n");
  chmodSync(broken, 0o755);
  await withEnv("PROTOLAB_BROWSER", broken, async () => {
    const lines: string[] = [];
    const job: ExportJob = {
      figure: { ...payloadFigure() },
      path: join(folder, "failed"),
      formats: ["json", "png"],
    };
    const result = await exportFigures([job], { warn: (line) => lines.push(line) });
    assert.deepEqual(result.files, [`${job.path}.json`, `${job.path}.png`]);
    assert.equal(lines.length, 1);
    assert.match(
      lines[0],
      /\. The browser .*broken-browser \(PROTOLAB_BROWSER\) did not start: the browser exited with code 3$/,
    );
  });
});

test("searches for a browser in the documented order", { skip: process.platform === "win32" }, () => {
  const program = (name: string) => {
    const path = join(folder, name);
    writeFileSync(path, "");
    chmodSync(path, 0o755);
    return path;
  };
  const [own, chrome, system] = ["own", "chrome", "chromium"].map(program);
  const env = { PROTOLAB_BROWSER: own, CHROME_PATH: chrome, PATH: folder };
  assert.deepEqual(findBrowser({ env }), { path: own, source: "PROTOLAB_BROWSER" });
  assert.deepEqual(findBrowser({ env: { ...env, PROTOLAB_BROWSER: "" } }), {
    path: chrome,
    source: "CHROME_PATH",
  });
  const lost = { ...env, PROTOLAB_BROWSER: "", CHROME_PATH: "/nowhere" };
  assert.deepEqual(findBrowser({ env: lost, platform: "linux" }), { path: system, source: "system" });
  assert.equal(findBrowser({ env: { ...env, PROTOLAB_BROWSER: "none" } }), undefined);
  assert.throws(
    () => findBrowser({ env: { PROTOLAB_BROWSER: "/nowhere" } }),
    /^UsageError: export: PROTOLAB_BROWSER must be the path of a browser or none, got "\/nowhere"$/,
  );
});

test("renames SVG IDs consistently, and differently for different figures", () => {
  const svg = (id: string, text: string) =>
    `<svg><clipPath id="${id}"/><g clip-path="url(#${id})" style="clip-path: url(&quot;#${id}&quot;)"><use href="#${id}"/>${text}</g></svg>`;
  const [a, b, c] = [svg("x1y", "one"), svg("q9z", "one"), svg("x1y", "two")].map(cleanSvg);
  assert.equal(a, b);
  const id = (text: string) => / id="([^"]+)"/.exec(text)?.[1] ?? "";
  assert.notEqual(id(a), id(c));
  assert.equal(a.split(id(a)).length, 5);
  assert.doesNotMatch(a, /x1y/);
});

test("rejects invalid jobs before writing anything", async () => {
  const figure = payloadFigure();
  const job = (change: object): ExportJob => ({
    figure,
    path: join(folder, "bad"),
    formats: ["json"],
    ...change,
  });
  const cases: readonly [readonly ExportJob[], RegExp][] = [
    [
      [job({ formats: ["jpg"] })],
      /^UsageError: exportFigures: unknown format "jpg" \(known: json, html, svg, png, pdf; did you mean svg\?\)$/,
    ],
    [[job({}), job({})], /exportFigures: each file must be written once, got ".*bad\.json" twice/],
    [[job({ path: "" })], /exportFigures: path must be a file path without an extension, got ""/],
    [[job({ width: 10 })], /exportFigures: width must be an integer from 200 to 8000 pixels, got 10/],
    [[job({ scale: 0 })], /exportFigures: scale must be 0\.5 to 8, got 0/],
  ];
  for (const [jobs, message] of cases) await assert.rejects(exportFigures(jobs), message);
  assert.ok(!readdirSync(folder).some((name) => name.startsWith("bad")));
});

test("a character that no font has is reported, and one that the browser can draw is not", {
  skip,
}, async () => {
  const hintFor = async (text: string): Promise<string | undefined> => {
    const figure = {
      data: [{ x: [1], y: [1] }],
      layout: { title: { text }, width: 400, height: 300 },
    } as Figure;
    const job: ExportJob = { figure, path: join(folder, "fonts"), formats: ["pdf"] };
    return (await exportFigures([job], { warn: () => {} })).hint;
  };
  // No font has the unassigned code point U+40000. The bundled fonts cannot place a combining accent in a PDF.
  assert.match(String(await hintFor("\u{40000}")), /the PDF cannot show ".+"\. Install a font/);
  assert.equal(await hintFor("x\u0302"), undefined);
});
