/**
 * The return type of all figure builders: plain Plotly JSON with a `save` method and a one-line description.
 *
 * A chart keeps its input, so `save` can redraw it with the text laid out for another width, such as a
 * paper's column.
 */
import { inspect } from "./display-symbols.ts";
import { IS_EDITED } from "./drawing.ts";
import type { Figure } from "./figure.ts";
import { checkInput, type FigureText, type Framed, withOverrides } from "./figure-text.ts";
import { type SaveOptions, saveEdited, saveFigure } from "./save-figure.ts";
import { escapeText, plainLines } from "./text.ts";

/** A Plotly figure that can save itself. `JSON.stringify` outputs only `data`, `layout`, and `config`. */
export interface Chart extends Figure {
  /**
   * Saves the chart as SVG, PNG, PDF, HTML, or JSON, depending on the file extension.
   *
   * @param file a path such as `latency.pdf` or `figures/latency.svg`
   * @param options.width `"column"` (3.5 in), `"two columns"`, a length such as `"89 mm"`, or a number of
   *   pixels
   * @param options.fontSize printed font size, in points
   * @returns the path of the file
   * @throws UsageError for an unknown extension or option
   * @throws DataError if the file cannot be written, or if edits to its JSON need a browser and none is available
   * @example
   * cdfFigure({ x: { name: "latency" }, series: [{ name: "a", samples: [1, 2] }] }).save.length; // => 1
   */
  save(file: string, options?: SaveOptions): Promise<string>;
}

/** Validates a builder's input, draws the figure, and adds the `Chart` methods. */
export function chart<Input extends FigureText>(
  where: string,
  keys: readonly string[],
  input: Input,
  draw: (where: string, input: Framed<Input>) => Figure,
): Chart {
  const text = checkInput(where, input, keys);
  const { title, subtitle, note, warning, xLabel, yLabel, width, height, ...own } = input;
  const figure = withAxisLabels(draw(where, { ...own, ...text } as Framed<Input>), xLabel, yLabel);
  const redraw = (changes: FigureText): Figure => chart(where, keys, withOverrides(input, changes), draw);
  const isEdited = (): boolean => JSON.stringify(redraw({})) !== JSON.stringify(figure);
  // The methods are non-enumerable, so the figure is plain JSON when copied, compared, or stored.
  return Object.defineProperties(figure, {
    save: {
      value: async (file: string, options: SaveOptions = {}) =>
        isEdited() ? saveEdited(figure, file, options) : saveFigure(redraw, file, options),
    },
    [IS_EDITED]: { value: isEdited },
    [inspect.custom]: { value: () => describeFigure(figure) },
  }) as Chart;
}

/**
 * Overrides the axis titles. The axis's unit is appended to a new title that does not already include a unit.
 */
function withAxisLabels(figure: Figure, x: string | undefined, y: string | undefined): Figure {
  if (x === undefined && y === undefined) return figure;
  const layout = Object.fromEntries(
    Object.entries(figure.layout).map(([key, part]: [string, unknown]) => {
      const label = key.startsWith("xaxis") ? x : key.startsWith("yaxis") ? y : undefined;
      const title = (part as { title?: { text: string } } | undefined)?.title;
      if (label === undefined || title === undefined) return [key, part];
      const unit = / \[[^\]]*\]$/.exec(title.text)?.[0] ?? "";
      const text = `${escapeText(label)}${label.endsWith("]") ? "" : unit}`;
      return [key, { ...(part as object), title: { ...title, text } }];
    }),
  );
  return { ...figure, layout };
}

/** Returns the one-line description that `console.log` prints: title, size, and how to save the figure. */
function describeFigure({ layout }: Figure): string {
  const title = plainLines((layout.title as { text?: string } | undefined)?.text ?? "").join(" ");
  const name = title === "" ? "Figure" : `Figure "${title}"`;
  return `${name} (${layout.width} × ${layout.height} px): save it with await figure.save("figure.svg"), or as png, pdf, or html`;
}
