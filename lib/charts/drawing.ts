/** The interface for graphics that are not Plotly figures, such as space-time diagrams. */

/** A graphic that renders its own static and interactive forms, without Plotly. */
export interface Drawing {
  readonly title: string;
  /** Returns a complete, static SVG document. */
  svg(): string;
  /** Returns a self-contained HTML page that works offline. */
  html(): string;
  /** Returns an HTML fragment for embedding in another page. */
  fragment(): string;
  /** Returns a Jupyter MIME bundle. */
  bundle(): Readonly<Record<string, unknown>>;
  /** Returns the underlying data in JSON-serializable form. */
  data(): unknown;
}

/** Returns true if `value` is a `Drawing` rather than a Plotly figure. */
export function isDrawing(value: object): value is Drawing {
  return "svg" in value && typeof value.svg === "function";
}

/** The key of a chart method that returns whether the chart has edits that only Plotly can draw. */
export const IS_EDITED: unique symbol = Symbol.for("protolab.isEdited");

/** The key of a chart method that draws the chart again with other text and size options. */
export const REDRAW: unique symbol = Symbol.for("protolab.redraw");

/** Returns true for a chart that is unchanged since it was built, so that `staticSvg` can draw all of it. */
export function isAsBuilt(figure: object): boolean {
  return (figure as { [IS_EDITED]?: () => boolean })[IS_EDITED]?.() === false;
}
