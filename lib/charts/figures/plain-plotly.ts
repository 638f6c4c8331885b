/** Lays out simple hand-written Plotly figures for the static renderer, so that viewers without Plotly show them. */
import type { Data } from "plotly-types";
import { isFields } from "../../core/collections/records.ts";
import { UsageError } from "../../core/errors.ts";
import { axesIn, makeAxis, tickWidth, withTicks } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import type { FigureText, FrameText } from "../figure-text.ts";
import { seriesStyles } from "../palette.ts";
import { escapeText } from "../text.ts";
import { rectangle } from "./dot-marks.ts";

interface Trace {
  readonly type?: string;
  readonly mode?: string;
  readonly name?: string;
  readonly x: readonly (number | string)[];
  readonly y: readonly number[];
}
interface Titled {
  readonly title?: string | { readonly text?: string };
}

export const titleOf = ({ title }: Titled = {}): string =>
  typeof title === "string" ? title : (title?.text ?? "");

const hasOnly = (given: object, paths: RegExp, prefix = ""): boolean =>
  Object.entries(given).every(([key, value]) =>
    isFields(value) ? hasOnly(value, paths, `${prefix}${key}.`) : paths.test(prefix + key),
  );

/** Whether a trace is bars over names, or points over numbers. Plotly reads text with a leading digit as numbers or dates. */
function isSimple(trace: Trace, isBar: boolean): boolean {
  const { type = "scatter", x, y } = trace;
  const isName = (one: unknown, i: number): boolean => /^[a-z]/i.test(`${one}`) && x.indexOf(`${one}`) === i;
  return (
    hasOnly(trace, /^(?:type|mode|name|x|y)$/) &&
    type === (isBar ? "bar" : "scatter") &&
    Array.isArray(x) &&
    Array.isArray(y) &&
    x.length === y.length &&
    x.every(isBar ? isName : Number.isFinite) &&
    y.some(Number.isFinite) &&
    y.every((one) => one === null || typeof one === "number")
  );
}

/** Returns the figure with a complete layout, or undefined if it has any attribute that only Plotly can draw. */
export function laidOut(
  given: readonly object[],
  layout: Titled & {
    xaxis?: Titled;
    yaxis?: Titled & { rangemode?: string };
    width?: number;
    height?: number;
  } = {},
  size: Partial<FrameText> = {},
): Figure | undefined {
  const traces = given as readonly Trace[];
  const isBar = traces[0]?.type === "bar";
  if (
    !hasOnly(layout, /^(?:(?:[xy]axis\.)?title(?:\.text)?|width|height|yaxis\.rangemode)$/) ||
    !traces.every((one) => isSimple(one, isBar))
  )
    return undefined;
  const { width, height } = layout;
  const styles = seriesStyles(traces.length);
  const xs = [...new Set(traces.flatMap((one) => one.x))];
  const xName = titleOf(layout.xaxis) || "x";
  const yName = titleOf(layout.yaxis) || "y";
  const x = isBar
    ? withTicks(
        makeAxis("x", { name: xName, range: [-0.5, xs.length - 0.5] }, []),
        xs.map((text, at) => ({ at, text: `${text}` })),
      )
    : makeAxis("x", { name: xName }, xs as number[]);
  const y = makeAxis(
    "y",
    { name: yName },
    traces.flatMap((one) => (isBar ? [0, ...one.y] : one.y)).filter(Number.isFinite),
    { fromZero: isBar || layout.yaxis?.rangemode === "tozero" },
  );
  const data = traces.flatMap((trace, i): object[] => {
    const { color } = styles[i];
    const key = { name: trace.name ?? `trace ${i}`, showlegend: traces.length > 1 };
    if (!isBar)
      return [
        {
          type: "scatter",
          mode: "lines+markers",
          ...trace,
          y: trace.y.map((one) => (Number.isFinite(one) ? one : null)),
          ...key,
          line: { color },
          marker: { color, size: 7 },
        },
      ];
    return trace.x.map((name, j) => {
      const sides = [i, i + 1].map((edge) => xs.indexOf(name) + 0.8 * (edge / traces.length - 0.5));
      return {
        ...rectangle(sides, [0, Number.isFinite(trace.y[j]) ? trace.y[j] : 0], color),
        ...(j === 0 && key),
        legendgroup: `trace ${i}`,
        hoveron: "fills",
        hoverinfo: "text",
        text: escapeText(`${key.name}, ${name}: ${trace.y[j]}`),
      };
    });
  }) as Data[];
  const text = { ...(width && { width }), ...(height && { height }), title: titleOf(layout), ...size };
  const needs = { tickWidth: tickWidth(y, 12) };
  const area = areaOf(text, data, needs);
  return { data, layout: { ...baseLayout(text, data, area, needs), ...axesIn(area, x, y) }, config: CONFIG };
}

/**
 * Turns plain Plotly lines or bars into a chart, which can be saved and joined with others.
 *
 * @throws UsageError if only Plotly can draw the figure
 */
export function plainChart(where: string, { data, layout = {} }: Figure, options: FigureText = {}): Chart {
  const own = layout as Parameters<typeof laidOut>[1] & object;
  if (data.length === 0 || laidOut(data, own) === undefined)
    throw new UsageError(
      `${where}: a Plotly figure must have only plain lines or bars, with x, y, and name; save any other with exportFigures([{ figure, path, formats: ["pdf"] }])`,
    );
  const { width, height } = own;
  const text = { title: titleOf(own), ...(width && { width }), ...(height && { height }), ...options };
  return chart(where, [], text, (_, frame) => laidOut(data, own, frame) as Figure);
}
