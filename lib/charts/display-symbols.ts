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
