/**
 * Lets Plotly take over a chart's still image when the user first points at it, for tooltips, zoom, and hidden
 * series. Opening a notebook thus loads no Plotly, and the notebook's outputs never change.
 */
import type { HoverLabel, LayoutAxis, PlotlyHTMLElement } from "plotly-types";
import type { Figure } from "../../../charts/figure.ts";
import { messageOf } from "../../../core/errors.ts";
import { element } from "../dom.ts";
import { hideModelsByKey, seriesSwitches, withSeriesKey } from "./chart-series.ts";
import { keepTicks } from "./chart-ticks.ts";
import { loadPlotly } from "./plotly.ts";

/** The smallest scale at which a chart's text is legible. A narrower page scrolls. */
const MIN_SCALE = 0.7;

/** Text on a series' own color is hard to read. */
const TOOLTIP: Partial<HoverLabel> = {
  bgcolor: "white",
  align: "left",
  font: { color: "#222222", size: 14 },
};

/** The plots that the user has zoomed or changed, by the still image that they replace. */
const changedPlots = new WeakMap<Element, PlotlyHTMLElement>();

const decoded = (url: string): string => decodeURIComponent(url.slice(url.indexOf(",") + 1));

/** Returns the SVG of a plot that Plotly has drawn, at its present size. */
export async function plotSvg(plot: Element): Promise<string> {
  const size = { width: plot.clientWidth, height: plot.clientHeight };
  return decoded(await (await loadPlotly()).toImage(plot as HTMLElement, { format: "svg", ...size }));
}

/** Returns the SVG of a chart as the user has changed it, or undefined if it still looks like its image. */
export async function changedSvg(image: Element): Promise<string | undefined> {
  const plot = changedPlots.get(image);
  if (plot === undefined) return undefined;
  const layout = withSeriesKey(plot);
  const size = { width: Number(layout.width), height: Number(layout.height) };
  return decoded(await (await loadPlotly()).toImage({ data: plot.data, layout }, { format: "svg", ...size }));
}

/**
 * Prepares an output whose first image is a chart.
 *
 * @param figureOf returns the figure behind that image
 */
export function respondOnUse(
  output: HTMLElement,
  figureOf: () => Figure | undefined,
  complain: (text: string) => void,
): void {
  const image = output.querySelector("img");
  if (image === null) return;
  let isStarted = false;
  const start = (): void => {
    if (isStarted) return;
    isStarted = true;
    const figure = figureOf();
    if (figure === undefined) return;
    takeOver(image, figure).catch((error) => {
      isStarted = false;
      complain(messageOf(error));
    });
  };
  // A finger that only scrolls past a chart leaves it still.
  image.addEventListener("pointermove", ({ pointerType }) => pointerType !== "touch" && start());
  image.addEventListener("click", start);
  // After a click, new controls would move the button from under the pointer.
  output.addEventListener(
    "focusin",
    ({ target }) => (target as Element).matches(":focus-visible") && start(),
  );
}

async function takeOver(image: HTMLImageElement, figure: Figure): Promise<void> {
  const plotly = await loadPlotly();
  if (!image.isConnected) return;
  const { width = image.naturalWidth, height = image.naturalHeight } = figure.layout;
  const plot = element("div", { role: "img", "aria-label": image.alt });
  plot.style.cssText = `width:${width}px;height:${height}px;--width:${width}`;
  const frame = element("div", { class: "live-chart" }, plot);
  const still = image.closest("picture") ?? image;
  frame.style.height = "0";
  still.after(frame);
  const fit = (): void => {
    const scale = Math.max(MIN_SCALE, Math.min(1, frame.clientWidth / width));
    plot.style.transform = `scale(${scale})`;
    // A transform leaves the layout as it was.
    plot.style.margin = `0 ${(scale - 1) * width}px ${(scale - 1) * height}px 0`;
    frame.style.overflowX = scale * width > frame.clientWidth + 1 ? "auto" : "hidden";
  };
  // Plotly's own buttons would cover the legend of a chart without a title.
  const config = { ...figure.config, displayModeBar: false, responsive: false, showTips: false };
  const ranges = Object.entries(figure.layout as Record<string, Partial<LayoutAxis>>).flatMap(
    ([name, axis]) =>
      /^[xy]axis/.test(name)
        ? [axis?.range ? [`${name}.range`, [...axis.range]] : [`${name}.autorange`, true]]
        : [],
  );
  // The strokes that lead to labels would not follow a zoom.
  const shapes = (figure.layout.shapes ?? []).filter(({ name }) => name !== "leader");
  const drawn = await plotly.newPlot(
    plot,
    figure.data,
    { ...figure.layout, width, height, shapes, hoverlabel: TOOLTIP },
    config,
  );
  still.hidden = true;
  frame.style.height = "";
  fit();
  new ResizeObserver(fit).observe(frame);
  // Plotly's types lack the last of these events.
  for (const change of ["plotly_relayout", "plotly_restyle", "plotly_update"])
    drawn.on(change as "plotly_relayout", () => void changedPlots.set(image, drawn));
  keepTicks(plotly, drawn);
  hideModelsByKey(plotly, drawn);
  const controls = seriesSwitches(plotly, drawn);
  const click = (): void => void plotly.relayout(drawn, Object.fromEntries(ranges));
  controls.append(element("button", { type: "button", on: { click } }, "Reset zoom"));
  frame.after(controls);
}
