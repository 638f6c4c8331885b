/**
 * The return type of all figure builders: plain Plotly JSON with a `save` method and a one-line description.
 *
 * A chart keeps its input, so `save` can redraw it with the text laid out for another width, such as a
 * paper's column.
 */

import { longTitle, TITLE_UNIT, titleWithUnit, withUnit } from "./axis.ts";
import { captionOf, methodOf } from "./caption.ts";
import { forCoordinates } from "./coordinates.ts";
import { inspect } from "./display-symbols.ts";
import { IS_EDITED, REDRAW } from "./drawing.ts";
import { type SaveOptions, saveEdited, saveFigure } from "./export/save-figure.ts";
import type { Figure } from "./figure.ts";
import {
  checkInput,
  type FigureText,
  type Framed,
  frameText,
  withLayoutOptions,
  withOverrides,
  withoutDefaultTitle,
} from "./figure-text.ts";
import { drawAdjusted } from "./layout-adjust.ts";
import { checkLayout, isStaticLayout, type LayoutChanges, mergeLayout } from "./layout-changes.ts";
import { titleSize } from "./narrow.ts";
import { inSiUnits } from "./si-input.ts";
import { plotBox, viewOf } from "./svg/view.ts";
import { escapeText, plainLines } from "./text.ts";
import { watchInput } from "./watch-input.ts";

/** A Plotly figure that can save itself. `JSON.stringify` outputs only `data`, `layout`, and `config`. */
export interface Chart extends Figure {
  /**
   * What a reader needs to know about the marks, as plain text. It includes the title if the figure does not show it. `save` writes it to
   * `NAME.caption.txt` and `NAME.caption.tex`.
   */
  readonly caption: string;
  /** The setup and method, as plain text. `save` writes it to `NAME.method.txt`. */
  readonly method?: string;
  /**
   * Returns a copy with changes to its Plotly layout. As in Plotly, a range is in the unit of the axis, and in
   * powers of ten on a log axis. An axis that is logarithmic only to suit its data may become linear, with a note.
   *
   * @throws DomainError for an invalid range, axis type, or font size
   * @example
   * cdfFigure({ x: { name: "latency" }, series: [{ name: "a", samples: [1, 2] }] }).withLayout({ width: 600 }).layout.width; // => 600
   */
  withLayout(changes: LayoutChanges): Chart;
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
  given: Input,
  draw: (where: string, input: Framed<Input>) => Figure,
): Chart {
  const input = withLayoutOptions(inSiUnits(given));
  checkInput(where, input, keys);
  const text = frameText(where, withoutDefaultTitle(where, input));
  const {
    title,
    subtitle,
    note,
    method,
    warning,
    xLabel,
    yLabel,
    width,
    height,
    layout = {},
    ...own
  } = forCoordinates(input);
  checkLayout(where, layout);
  const colorway = Array.isArray(layout.colorway) && { colors: layout.colorway };
  const changedAxes = (["x", "y"] as const).filter(
    (axis) => input[`${axis}Label`] !== undefined || `${axis}axis` in layout,
  );
  const figure = drawAdjusted(where, { ...text, changedAxes }, layout, (frame) =>
    withAxisLabels(draw(where, { ...own, ...colorway, ...frame } as Framed<Input>), xLabel, yLabel),
  );
  const redraw = (changes: FigureText): Chart => chart(where, keys, withOverrides(input, changes), draw);
  const built = JSON.stringify(figure);
  const mayInputDiffer = watchInput(input);
  // A changed input counts as an edit, because a redrawn chart would show other data.
  const isEdited = (): boolean =>
    JSON.stringify(figure) !== built || (mayInputDiffer() && JSON.stringify(redraw({})) !== built);
  const withLayout = (changes: LayoutChanges): Chart => {
    checkLayout("figure.withLayout", changes);
    if (!isEdited()) return redraw({ layout: changes });
    const copy = redraw({});
    return Object.assign(copy, structuredClone({ ...figure, layout: mergeLayout(figure.layout, changes) }));
  };
  // The methods are non-enumerable, so the figure is plain JSON when copied, compared, or stored.
  return Object.defineProperties(figure, {
    caption: { get: () => captionOf(figure) },
    method: { get: () => methodOf(figure) },
    withLayout: { value: withLayout },
    save: {
      value: async (file: string, options: SaveOptions = {}) =>
        isEdited() ? saveEdited(figure, file, options) : saveFigure(redraw, file, options),
    },
    [REDRAW]: { value: redraw },
    [IS_EDITED]: { value: () => !isStaticLayout(layout) || isEdited() },
    [inspect.custom]: { value: () => describeFigure(figure) },
  }) as Chart;
}

/**
 * Overrides the axis titles. The axis's unit is appended to a new title that does not already include a unit.
 */
export function withAxisLabels(figure: Figure, x: string | undefined, y: string | undefined): Figure {
  if (x === undefined && y === undefined) return figure;
  const layout = Object.fromEntries(
    Object.entries(figure.layout).map(([key, part]: [string, unknown]) => {
      const label = key.startsWith("xaxis") ? x : key.startsWith("yaxis") ? y : undefined;
      const title = (part as { title?: { [TITLE_UNIT]?: string } } | undefined)?.title;
      if (label === undefined || title === undefined) return [key, part];
      const axis = { name: label, unit: label.endsWith("]") ? "" : (title[TITLE_UNIT] ?? "") };
      const text = titleWithUnit(label, axis.unit);
      const [from, to] = (part as { domain?: number[] }).domain ?? [0, 1];
      const { width, height } = plotBox(viewOf(figure).layout);
      const font = { size: titleSize(text, (to - from) * (key.startsWith("x") ? width : height)) };
      const broken = key.startsWith("y") && longTitle({ ...axis, title: text }, (to - from) * height);
      return [
        key,
        {
          ...(part as object),
          title: withUnit({ text: escapeText(text), standoff: 10, font }, axis),
          ...broken,
        },
      ];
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
