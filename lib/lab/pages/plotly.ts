/** Loads Plotly on its first use, and draws the figures that have no static image. */
import type * as PlotlyLibrary from "plotly.js";
import { element } from "./dom.ts";

declare const Plotly: typeof PlotlyLibrary;
let loaded: Promise<typeof PlotlyLibrary> | undefined;

/** Returns Plotly. After a failure, the next call tries again. */
export function loadPlotly(): Promise<typeof PlotlyLibrary> {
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
  for (const place of outputs.querySelectorAll<HTMLElement>("[data-plotly]")) {
    const plotly = await loadPlotly();
    place.replaceChildren();
    await plotly.newPlot(place, JSON.parse(place.dataset["plotly"] ?? "{}"));
  }
}
