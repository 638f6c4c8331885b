/** The script, the style, and the markup of charts that the reports of sweeps and of notebooks share. */
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { inScript, jsonInScript } from "../../charts/export/html.ts";
import { PAPER_WIDTH } from "../../charts/page-width.ts";
import { withNotices } from "../../files/license-notices.ts";
import { cachePath, codePath } from "../../files/package-paths.ts";
import { attempt } from "../../files/written-files.ts";
import { loadEsbuild } from "../../runs/code/esbuild.ts";
import { keepBundle, keptBundle } from "../../runs/code/worker-bundle.ts";

/** The path of the bundled script within the built package. */
export const BUILT_SCRIPT = "lib/lab/report-script.js";

let script: string | undefined;

/** Bundles the script of a checkout, unless the cache has it. */
function bundledScript(): string {
  const source = codePath("lib/lab/pages/report.ts");
  const folder = cachePath("report");
  const kept = keptBundle(source, folder);
  if (kept !== null) return readFileSync(kept, "utf8");
  const begun = Date.now();
  const { outputFiles, metafile } = loadEsbuild().buildSync({
    entryPoints: [source],
    absWorkingDir: codePath(),
    bundle: true,
    minify: true,
    format: "iife",
    target: "es2022",
    metafile: true,
    write: false,
  });
  const text = withNotices(outputFiles[0].text, Object.values(metafile.outputs)[0], codePath());
  const contents = Buffer.from(text);
  const inputs = Object.keys(metafile.inputs).map((input) => resolve(codePath(), input));
  attempt(() => keepBundle(source, folder, { contents, inputs, begun, ending: "js" }));
  return text;
}

/** Returns the content of a report's last script element. Plotly must be in the page before it, if there is a chart. */
export function reportScript(): string {
  const built = codePath(BUILT_SCRIPT);
  script ??= inScript(existsSync(built) ? readFileSync(built, "utf8") : bundledScript());
  return script;
}

/** Returns the element that holds the Plotly figure of the chart with this ID. */
export const figureData = (id: string, figure: object): string =>
  `<script type="application/json" id="${id}-data">${jsonInScript(figure)}</script>`;

/** Returns the rules that show each row of some tables as a card. */
const cardStyle = (
  table: string,
): string => `${table}, ${table} tbody, ${table} caption { display: block; zoom: 1; }
  ${table} thead, ${table} td:empty { display: none; }
  ${table} tr { display: flex; flex-wrap: wrap; gap: 0.15rem 0.9rem; padding: 0.5rem 0; border-bottom: 1px solid #8c959f; }
  ${table} tr > * { padding: 0; border: 0; text-align: left !important; white-space: normal !important; overflow-wrap: anywhere; }
  ${table} .card-name { display: block; font-size: 0.85em; color: color-mix(in srgb, currentColor 75%, transparent); }`;

/** The rules for charts, tables, formulas, and their buttons. `lab/pages/outputs/fitting.ts` sets their variables. */
export const OUTPUT_STYLE = `
.downloads, .series { display: flex; flex-wrap: wrap; align-items: center; gap: 0.3rem 0.5rem; margin: 0.3rem 0 0.6rem; font: 0.78rem/1.4 system-ui, sans-serif; }
.downloads button, .series button { padding: 0.1rem 0.55rem; font: inherit; color: inherit; background: none; border: 1px solid #8c959f; border-radius: 5px; cursor: pointer; }
.live-chart { overflow: hidden; background: #fff; }
.live-chart > div { transform-origin: 0 0; }
.katex-display { white-space: normal; }
.katex-display.fleqn > .katex { padding-left: 0; }
.card-name { display: none; }
@media screen {
  table, .katex-display { zoom: var(--scale, 1); }
  ${cardStyle(".stacked")}
}
@media screen and (max-width: 36rem) {
  /* A picture without a layout for phones stays legible, and scrolls. */
  :is(figure, div):has(> img[src^="data:image/svg"]) { overflow-x: auto; }
  :is(figure, div) > img[src^="data:image/svg"] { max-width: 40rem !important; }
}
@page { margin: 18mm 16mm; }
@media print {
  table, .katex-display, .live-chart > div, .plot.fixed { zoom: min(1, calc(${PAPER_WIDTH} / var(--width, 1))); }
  ${cardStyle(".stacked-on-paper")}
  .live-chart > div, .plot.fixed { transform: none !important; margin: 0 !important; }
  .protolab-figure > div { zoom: 0.55; }
  .downloads, .series, .modebar { display: none !important; }
  div, figure { overflow: visible !important; }
  h1, h2, h3, h4, summary { break-after: avoid; }
  img, .live-chart, .plot, tr, .katex-display { break-inside: avoid; }
}`;
