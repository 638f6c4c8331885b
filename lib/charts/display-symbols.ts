/** Symbols that let a value customize how it appears in the console and in notebooks. */
import type * as util from "node:util";

/** Node's `inspect.custom` symbol, redefined here because browsers have no `node:util`. */
export const inspect: Pick<typeof util.inspect, "custom"> = {
  custom: Symbol.for("nodejs.util.inspect.custom") as typeof util.inspect.custom,
};

/**
 * The key of the method that renders a value in a notebook: `[RICH_DISPLAY](): MimeBundle`.
 *
 * Deno's Jupyter kernel uses the same symbol, so such values also get rich output there.
 */
export const RICH_DISPLAY: unique symbol = Symbol.for("Jupyter.display");

/** The MIME type of Plotly figures, supported by JupyterLab, VS Code, and Protolab's reports. */
export const PLOTLY_MIME = "application/vnd.plotly.v1+json";

/** The MIME type of a chart's second layout, `{ svg }`, for phones and thumbnails. Other viewers ignore it. */
export const NARROW_MIME = "application/vnd.protolab.narrow+json";

/** The MIME type of the figure behind the first image of an HTML output. Under Plotly's, a viewer would drop the HTML. */
export const INNER_CHART_MIME = "application/vnd.protolab.chart+json";
