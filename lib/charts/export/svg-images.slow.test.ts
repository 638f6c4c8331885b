/** Tests PNG and PDF export on a machine without a browser. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { inflateSync } from "node:zlib";
import type { Chart } from "../chart.ts";
import type { Figure } from "../figure.ts";
import { cdfFigure } from "../figures/cdf.ts";
import { staticSvg } from "../svg/svg.ts";
import { NO_BROWSER_HINT } from "./browser.ts";
import { type ExportResult, exportFigures } from "./export.ts";
import { missingCharacters } from "./image-fonts.ts";
import { pngOf } from "./svg-images.ts";

process.env["PROTOLAB_BROWSER"] = "none";
const folder = mkdtempSync(join(tmpdir(), "protolab-images-"));
after(() => rmSync(folder, { recursive: true }));
const at = (name: string): string => join(folder, name);

const titled = (title: string): Chart =>
  cdfFigure({ title, x: { name: "latency" }, series: [{ name: "a", samples: [1, 2] }] });

/** Exports a figure's three images, and checks that the hint and the given notes are the only warnings. */
async function exportImages(figure: Figure, name: string, notes: string[] = []): Promise<ExportResult> {
  const lines: string[] = [];
  const job = { figure, path: at(name), formats: ["svg", "png", "pdf"], scale: 0.5 } as const;
  const result = await exportFigures([job], { warn: (line) => lines.push(line) });
  assert.deepEqual(lines, result.hint === undefined ? [] : [result.hint, ...notes]);
  return result;
}

test("a chart needs no browser, and its bytes do not depend on the time or on earlier exports", async (t) => {
  const first = await exportImages(titled("ρ ∝ λ"), "first");
  assert.deepEqual(first, { files: ["svg", "png", "pdf"].map((end) => at(`first.${end}`)), skipped: [] });
  await exportImages(titled("Other glyphs"), "other");
  t.mock.timers.enable({ apis: ["Date"], now: 1e12 });
  await exportImages(titled("ρ ∝ λ"), "second");
  for (const end of ["svg", "png", "pdf"])
    assert.ok(readFileSync(at(`first.${end}`)).equals(readFileSync(at(`second.${end}`))), end);
});

test("a PDF is one vector page of the requested width, and embeds every font and symbol", async () => {
  const pdf = readFileSync(await titled("ρ ≤ ⌈μ⌉ ✓").save(at("a.pdf"), { width: "column" }), "latin1");
  assert.equal(pdf.match(/\/Type \/Page\b/g)?.length, 1);
  assert.match(pdf, /\/MediaBox \[0 0 252 /);
  assert.doesNotMatch(pdf, /\/Subtype \/(Image|Type1|Type3)\b/);
  const fonts = [...pdf.matchAll(/\/FontName \/\w+\+(\S+)/g)].map(([, name]) => name);
  assert.deepEqual(
    new Set(fonts),
    new Set(["Arimo-Regular", "Arimo-Bold", "KaTeX_Main-Regular", "KaTeX_AMS-Regular"]),
  );
  assert.equal(pdf.match(/\/FontFile2 /g)?.length, fonts.length);
  const unicodeMaps = [...pdf.matchAll(/\nstream\n(.*?)\nendstream/gs)]
    .map(([, stream]) => inflateSync(Buffer.from(stream, "latin1")).toString("latin1"))
    .filter((stream) => stream.includes("begincmap"))
    .join("");
  for (const symbol of "ρ≤⌈μ⌉✓")
    assert.ok(unicodeMaps.includes(`<${symbol.charCodeAt(0).toString(16).padStart(4, "0")}>`), symbol);
});

test("a PNG draws a different glyph for each symbol and weight", async () => {
  const texts = [">", ">ρ", ' font-weight="bold">ρ', ">∝", ">✓", ">速"];
  const images = new Set<string>();
  for (const text of texts) {
    const root = '<svg xmlns="http://www.w3.org/2000/svg" width="20" height="20" font-family="Helvetica">';
    images.add(Buffer.from(await pngOf(`${root}<text y="15"${text}</text></svg>`, 1)).toString("hex"));
  }
  assert.equal(images.size, texts.length);
});

test("the fonts cover Greek letters and the symbols of labels", () => {
  const symbols = "αβγδεζηθκλμπρστφωΓΔΠΣΦΩµ°±·×÷–—’…⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻₀₁₂ₙℓ←→↔∂−√∝∞≈≠≤≥≫⋅⌈⌉⌊⌋∈✓";
  assert.deepEqual(missingCharacters(`<text>${symbols}</text>`, "pdf"), []);
});

test("warns about characters that an image cannot show", async () => {
  const { hint, skipped } = await exportImages(titled("速度"), "chinese");
  assert.deepEqual(skipped, []);
  assert.equal(hint, `${at("chinese")}: the PNG cannot show "速度". ${NO_BROWSER_HINT}`);
  assert.match(
    String((await exportImages(titled("x\u0304 e\u0301"), "bar")).hint),
    /the PDF cannot show "\u0304"\./,
  );
});

test("an edited chart is approximated with a warning", async (t) => {
  const figure = titled("T");
  (figure.layout.title as { text: string }).text = "By hand";
  const warn = t.mock.method(console, "warn", () => {});
  assert.equal(readFileSync(await figure.save(at("edited.svg")), "utf8"), staticSvg(figure));
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments),
    [[`${at("edited")}: images may omit edits to the JSON. ${NO_BROWSER_HINT}`]],
  );
});

test("hand-written Plotly JSON is skipped with a warning, and its stale images are named", async () => {
  writeFileSync(at("pie.png"), "of an earlier run");
  const pie: Figure = { data: [{ type: "pie", values: [1, 2] }], layout: {}, config: {} };
  const stale = `Note: not updated, and possibly stale: ${at("pie.png")}`;
  assert.deepEqual(await exportImages(pie, "pie", [stale]), {
    files: [],
    skipped: ["svg", "png", "pdf"].map((end) => at(`pie.${end}`)),
    hint: `${at("pie")}: no image was written. ${NO_BROWSER_HINT}`,
  });
  assert.ok(existsSync(at("pie.png")));
  const chart = titled("T");
  chart.data.push(...pie.data);
  await assert.rejects(chart.save(at("pie.pdf")), { name: "DataError", message: /no image was written/ });
});
