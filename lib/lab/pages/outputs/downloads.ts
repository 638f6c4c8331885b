/** The buttons that save a chart, a table, or a formula as it is shown. Every kind of page uses them. */
import { messageOf } from "../../../core/errors.ts";
import { equationOf } from "../../saved-formula.ts";
import { actionButton, element } from "../dom.ts";
import { changedSvg, plotSvg } from "./live-charts.ts";
import { download, savePng, saveSvg } from "./save-figure.ts";
import { csvOf, latexOf, readTable, type ShownTable, texOf } from "./shown-table.ts";

/** Converts a chart to PDF. */
export type PdfWriter = (svg: string, title: string) => Promise<Blob>;

type Saver = () => void | Promise<void>;

/** Creates a button for each format. A failure is reported beside them. */
function buttonRow(savers: Readonly<Record<string, Saver>>): HTMLElement {
  const problem = element("span", { class: "wrong", role: "alert" });
  const buttons = Object.entries(savers).map(([format, save]) =>
    actionButton(`Save ${format}`, async () => {
      problem.textContent = "";
      try {
        await save();
      } catch (error) {
        problem.textContent = messageOf(error);
      }
    }),
  );
  return element("div", { class: "downloads" }, ...buttons, problem);
}

const saveText = (text: string, name: string): void => download(new Blob([text]), name);

/** @param name returns the file's name without its extension */
export const chartButtons = (
  svg: () => string | Promise<string>,
  name: () => string,
  pdfOf: PdfWriter,
): HTMLElement =>
  buttonRow({
    SVG: async () => saveSvg(await svg(), name()),
    PNG: async () => savePng(await svg(), name()),
    PDF: async () => download(await pdfOf(await svg(), name()), `${name()}.pdf`),
  });

export const tableButtons = (table: () => ShownTable, name: () => string): HTMLElement =>
  buttonRow({
    CSV: () => saveText(csvOf(table()), `${name()}.csv`),
    LaTeX: () => saveText(latexOf(table()), `${name()}.tex`),
  });

const SVG_URL = "data:image/svg+xml;base64,";

/** Returns the SVG of a chart, which is a still image, an inline drawing, or a plot of Plotly. */
export async function svgOf(chart: Element): Promise<string> {
  if (chart instanceof SVGElement) return new XMLSerializer().serializeToString(chart);
  if (!(chart instanceof HTMLImageElement)) return plotSvg(chart);
  const bytes = Uint8Array.from(atob(chart.src.slice(SVG_URL.length)), (byte) => byte.charCodeAt(0));
  return (await changedSvg(chart)) ?? new TextDecoder().decode(bytes);
}

/** The elements that hold a chart together with its caption. */
const FRAMES = ".figure, figure, .overview > div, .html";
const KINDS = {
  chart: `.figure > svg, :is(${FRAMES}) img[src^="${SVG_URL}"], .js-plotly-plot:not(.live-chart *)`,
  table: "table:not(.provenance *)",
  formula: ".katex-display:not(table *)",
};

const offered = new WeakSet<Element>();

/**
 * Adds the buttons to each chart, table, and formula in `container` that lacks them.
 *
 * @param pageName returns the start of the files' names. The position of an output in the page completes them.
 */
export function offerDownloads(container: Element, pageName: () => string, pdfOf: PdfWriter): void {
  for (const [kind, selector] of Object.entries(KINDS))
    for (const output of container.querySelectorAll(selector)) {
      if (offered.has(output)) continue;
      offered.add(output);
      const position = (): number =>
        [...document.querySelectorAll(selector)].filter((one) => offered.has(one)).indexOf(output) + 1;
      const name = (): string => `${pageName()}-${kind}-${position()}`;
      if (output instanceof HTMLTableElement) output.after(tableButtons(() => readTable(output), name));
      else if (kind === "formula")
        output.after(buttonRow({ LaTeX: () => saveText(equationOf(texOf(output)), `${name()}.tex`) }));
      else output.closest(FRAMES)?.append(chartButtons(() => svgOf(output), name, pdfOf));
    }
}
