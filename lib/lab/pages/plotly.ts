/** Draws the figures that have no static image. Plotly is loaded when the first one appears. */
import { element } from "./dom.ts";

declare const Plotly: { newPlot(place: HTMLElement, figure: unknown): Promise<unknown> };
let loaded: Promise<unknown> | undefined;

export async function drawPlotlyFigures(outputs: Element): Promise<void> {
  for (const place of outputs.querySelectorAll<HTMLElement>("[data-plotly]")) {
    loaded ??= new Promise((resolve) =>
      document.head.appendChild(element("script", { src: "/plotly.js" })).addEventListener("load", resolve),
    );
    await loaded;
    place.replaceChildren();
    await Plotly.newPlot(place, JSON.parse(place.dataset["plotly"] ?? "{}"));
  }
}
