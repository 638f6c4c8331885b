/** Loads Plotly on its first use, and draws the figures that have no static image. */
import type * as PlotlyLibrary from "plotly-types";
import { element } from "../dom.ts";

declare const Plotly: typeof PlotlyLibrary;
let loaded: Promise<typeof PlotlyLibrary> | undefined;

/** Returns Plotly, which a report has from the start. After a failure, the next call tries again. */
export function loadPlotly(): Promise<typeof PlotlyLibrary> {
  if ("Plotly" in globalThis) return Promise.resolve(Plotly);
  loaded ??= new Promise((resolve, reject) => {
    const load = (): void => resolve(Plotly);
    const error = (): void => {
      loaded = undefined;
      reject(new Error("Plotly could not be loaded, because the workbench is not responding"));
    };
    document.head.append(element("script", { src: "/plotly.js", on: { load, error } }));
  });
  return loaded;
}

export async function drawPlotlyFigures(outputs: Element): Promise<void> {
  for (const place of outputs.querySelectorAll<HTMLElement>("[data-plotly]:not(:has(.js-plotly-plot))")) {
    const plotly = await loadPlotly();
    const plot = element("div");
    place.replaceChildren(plot);
    await plotly.newPlot(plot, JSON.parse(place.dataset["plotly"] ?? "{}"));
  }
}
