/** The script of a report. It makes the charts respond, fits wide outputs into the page, and adds the buttons that save them. */
import type { Figure } from "../../charts/figure.ts";
import { messageOf } from "../../core/errors.ts";
import { element } from "./dom.ts";
import { offerDownloads } from "./outputs/downloads.ts";
import { keepWhole } from "./outputs/fitting.ts";
import { respondOnUse } from "./outputs/live-charts.ts";
import { loadPlotly } from "./outputs/plotly.ts";
import { stemOf } from "./outputs/save-figure.ts";
import { pdfInPage } from "./outputs/svg-pdf.ts";

const figureNamed = (id: string): Figure =>
  JSON.parse(document.getElementById(`${id}-data`)?.textContent ?? "") as Figure;

/** The workbench serves a report under its path. */
const name = (): string =>
  stemOf(new URLSearchParams(location.search).get("path") ?? decodeURIComponent(location.pathname));

/** Scales a plot that has a width of its own down to that of the page. */
function fit(plot: HTMLElement): void {
  const scale = Math.min(1, Number(plot.parentElement?.clientWidth) / Number.parseFloat(plot.style.width));
  plot.style.transform = scale < 1 ? `scale(${scale})` : "";
  plot.style.marginBottom = `${Math.ceil(Number.parseFloat(plot.style.height) * (scale - 1))}px`;
}

/** Draws a chart that has no still image in SVG. If that fails, it says why, and shows any other image. */
async function draw(plot: HTMLElement): Promise<void> {
  const isFixed = plot.matches(".fixed");
  if (isFixed) {
    fit(plot);
    addEventListener("resize", () => fit(plot));
  }
  try {
    const { data, layout = {}, config } = figureNamed(plot.id);
    await (await loadPlotly()).newPlot(plot, data, layout, {
      displaylogo: false,
      responsive: !isFixed,
      ...config,
    });
  } catch (error) {
    const text = `${plot.getAttribute("aria-label")}: this chart cannot be drawn (${messageOf(error)})`;
    const note = element("p", { class: "failed" }, text);
    const still = plot.parentElement?.querySelector("noscript")?.textContent ?? "";
    plot.replaceWith(note);
    if (still.startsWith("<img")) note.insertAdjacentHTML("afterend", still);
  }
}

for (const chart of document.querySelectorAll<HTMLElement>("[data-figure]"))
  respondOnUse(
    chart,
    () => figureNamed(chart.dataset["figure"] ?? ""),
    (text) => chart.append(element("p", { class: "failed" }, text)),
  );
const offer = (): void => offerDownloads(document.body, name, pdfInPage);
offer();
void Promise.all([...document.querySelectorAll<HTMLElement>("div.plot[id^=figure-]")].map(draw)).then(offer);
// A font starts to load only once the page is laid out.
document.body.getBoundingClientRect();
void document.fonts.ready.then(keepWhole);
