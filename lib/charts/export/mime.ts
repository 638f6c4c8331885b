/** Converts figures to Jupyter MIME bundles. */
import { withFootnote } from "../caption.ts";
import { PLOTLY_MIME } from "../display-symbols.ts";
import type { Figure } from "../figure.ts";
import { staticSvg } from "../svg/svg.ts";
import { captionHtml, figureTitle, svgImage } from "./html.ts";

/**
 * Returns a figure's MIME bundle, richest format first:
 * - Plotly JSON, for VS Code and JupyterLab with the Plotly extension
 * - an HTML image and an SVG, for GitHub, plain JupyterLab, and exported documents
 * - the title, as plain text
 *
 * The HTML shows the caption as text. Plotly viewers show nothing but the figure, so it has the caption as a
 * footnote. The HTML embeds the SVG as a data URL, because notebook viewers strip the text from inline SVG.
 *
 * @param options.svg an SVG rendered by a browser; defaults to the output of `staticSvg`
 */
export function figureBundle(
  figure: Figure,
  options: { readonly svg?: string } = {},
): Record<string, unknown> {
  const svg = options.svg ?? staticSvg(figure);
  const title = figureTitle(figure);
  return {
    [PLOTLY_MIME]: {
      data: figure.data,
      layout: withFootnote(figure).layout,
      config: figure.config,
    },
    "text/html": svgImage(svg, title) + captionHtml(figure, "p"),
    "image/svg+xml": svg,
    "text/plain": `Figure: ${title}`,
  };
}
