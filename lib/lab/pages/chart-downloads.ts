/** Lets the user of an app save a chart with the current parameter values. */
import { messageOf } from "../../core/errors.ts";
import { element } from "./dom.ts";
import { notebookPath } from "./notebook-path.ts";
import { savePng, saveSvg } from "./save-figure.ts";

const SVG_URL = "data:image/svg+xml;base64,";

function svgOf(chart: Element): string {
  if (!(chart instanceof HTMLImageElement)) return new XMLSerializer().serializeToString(chart);
  const bytes = Uint8Array.from(atob(chart.src.slice(SVG_URL.length)), (byte) => byte.charCodeAt(0));
  return new TextDecoder().decode(bytes);
}

const baseName = (): string => (notebookPath() || decodeURI(location.pathname)).replace(/^.*\/|\.\w+$/g, "");

/** Adds the buttons to each chart in `container` that lacks them. */
export function offerDownloads(container: HTMLElement, complain: (text: string) => void): void {
  for (const chart of container.querySelectorAll(`.figure > svg, .picture img[src^="${SVG_URL}"]`)) {
    const frame = chart.closest(".figure, .picture");
    if (frame?.querySelector(".downloads") !== null) continue;
    const button = (text: string, click: () => void): HTMLElement =>
      element("button", { type: "button", on: { click } }, text);
    frame.append(
      element(
        "div",
        { class: "downloads" },
        button("Save SVG", () => saveSvg(svgOf(chart), baseName())),
        button("Save PNG", () =>
          savePng(svgOf(chart), baseName()).catch((error) => complain(messageOf(error))),
        ),
      ),
    );
  }
}
