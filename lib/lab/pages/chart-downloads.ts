/** Lets the user save a chart as it is shown. */
import { messageOf } from "../../core/errors.ts";
import { element } from "./dom.ts";
import { isPublished } from "./hosting.ts";
import { changedSvg } from "./live-charts.ts";
import { notebookPath } from "./notebook-path.ts";
import { savePdf, savePng, saveSvg } from "./save-figure.ts";

const SVG_URL = "data:image/svg+xml;base64,";

function svgOf(chart: Element): string {
  if (!(chart instanceof HTMLImageElement)) return new XMLSerializer().serializeToString(chart);
  const bytes = Uint8Array.from(atob(chart.src.slice(SVG_URL.length)), (byte) => byte.charCodeAt(0));
  return new TextDecoder().decode(bytes);
}

const baseName = (): string => (notebookPath() || decodeURI(location.pathname)).replace(/^.*\/|\.\w+$/g, "");

const CHARTS = `.figure > svg, :is(.picture, .overview) img[src^="${SVG_URL}"]`;

/** Adds the buttons to each chart in `container` that lacks them. Only the workbench's server can write a PDF. */
export function offerDownloads(container: HTMLElement, complain: (text: string) => void): void {
  for (const chart of container.querySelectorAll(CHARTS)) {
    const frame = chart.closest(".figure, .picture, .overview > div");
    if (frame?.querySelector(".downloads") !== null) continue;
    const button = (text: string, save: (svg: string, name: string) => unknown): HTMLElement => {
      const click = (): void =>
        void changedSvg(chart)
          .then((svg) => save(svg ?? svgOf(chart), baseName()))
          .catch((error) => complain(messageOf(error)));
      return element("button", { type: "button", on: { click } }, text);
    };
    const pdf = isPublished ? null : button("Save PDF", savePdf);
    frame.append(
      element("div", { class: "downloads" }, button("Save SVG", saveSvg), button("Save PNG", savePng), pdf),
    );
  }
}
