/** Hides and names the series of a responding chart, where Plotly's legend does not. */
import type * as Plotly from "plotly-types";
import type { LineLabel } from "../../../charts/line-labels.ts";
import { escapeText } from "../../../charts/text.ts";
import { element } from "../dom.ts";

type Plot = Plotly.PlotlyHTMLElement;
type Trace = Partial<Plotly.PlotData> & { readonly meta?: LineLabel };

const tracesOf = (plot: Plot): readonly Trace[] => plot.data as Trace[];
const indexesIn = (plot: Plot, test: (trace: Trace) => boolean): number[] =>
  tracesOf(plot).flatMap((trace, i) => (test(trace) ? i : []));

/** Returns the labels of each series that is named at its line, by legend group. A chart with a legend has none. */
function labelsOf(plot: Plot): Map<string, LineLabel[]> {
  const labels = new Map<string, LineLabel[]>();
  if (plot.layout.showlegend !== false && tracesOf(plot).some(({ showlegend }) => showlegend)) return labels;
  for (const { meta, legendgroup } of tracesOf(plot))
    if (meta?.label && !meta.isReference && legendgroup)
      labels.set(legendgroup, [...(labels.get(legendgroup) ?? []), meta]);
  return labels;
}

/** Returns a checkbox for each series that is named at its line. */
export function seriesSwitches(plotly: typeof Plotly, plot: Plot): HTMLElement {
  const switches = [...labelsOf(plot)].map(([group, labels]) => {
    const box = element("input", { type: "checkbox", checked: true });
    box.style.accentColor = labels[0].color;
    box.addEventListener("change", () => {
      const texts = labels.map(({ label }) => escapeText(label));
      const notes = (plot.layout.annotations ?? []).flatMap(({ text = "" }, i) =>
        texts.includes(text) ? [[`annotations[${i}].visible`, box.checked]] : [],
      );
      const own = indexesIn(plot, ({ legendgroup }) => legendgroup === group);
      void plotly.update(plot, { visible: box.checked }, Object.fromEntries(notes), own);
    });
    return element("label", {}, box, labels[0].label);
  });
  return element("div", { class: "series" }, ...(switches.length < 2 ? [] : switches));
}

/**
 * Returns the dash patterns of the lines in other groups that a legend's entry stands for. An entry that has a group of its
 * own lists them as its `customdata`.
 */
function dashesOf(key: Trace, traces: readonly Trace[]): readonly unknown[] {
  if (!key.showlegend || [...(key.x ?? [])].some((at) => at !== null)) return [];
  const isAlone = traces.every((trace) => trace === key || trace.legendgroup !== key.legendgroup);
  return key.customdata ?? (isAlone && key.line?.dash !== undefined ? [key.line.dash] : []);
}

/** Lets the legend's entry of a model hide its lines, which belong to the groups of their series. */
export function hideModelsByKey(plotly: typeof Plotly, plot: Plot): void {
  plot.on("plotly_legendclick", ({ curveNumber }) => {
    // The legend's heading stands for no series.
    if (!(curveNumber in plot.data)) return false;
    const traces = tracesOf(plot);
    if (traces.every((trace) => dashesOf(trace, traces).length === 0)) return true;
    // A line is shown only if the entries of both its series and its model are.
    const hidden = traces.filter(
      ({ showlegend, visible }, i) => showlegend && (visible === "legendonly") !== (i === curveNumber),
    );
    const dashes = hidden.flatMap((key) => dashesOf(key, traces));
    const isHidden = (trace: Trace): boolean =>
      hidden.includes(trace) ||
      (!trace.showlegend &&
        (dashes.includes(trace.line?.dash) ||
          hidden.some(({ legendgroup }) => legendgroup && legendgroup === trace.legendgroup)));
    const visible = traces.map((trace) => (isHidden(trace) ? "legendonly" : true));
    void plotly.restyle(plot, { visible } as unknown as Plotly.Data);
    return false;
  });
}

/** Height of the line that names the series below a downloaded chart, in pixels. */
const KEY_HEIGHT = 24;

/** Returns a plot's layout with a line that names its visible series, because a zoom can cut off their labels. */
export function withSeriesKey(plot: Plot): Partial<Plotly.Layout> {
  const { height = 0, margin = {}, annotations = [] } = plot.layout;
  const isShown = (group: string): boolean =>
    tracesOf(plot).some(({ legendgroup, visible }) => legendgroup === group && visible !== false);
  const names = [...labelsOf(plot)]
    .filter(([group]) => isShown(group))
    .map(([, [{ label, color }]]) => `<span style="color:${color}">— ${escapeText(label)}</span>`);
  if (labelsOf(plot).size < 2) return plot.layout;
  const { b = 0 } = margin;
  const key: Partial<Plotly.Annotations> = {
    text: names.join("   "),
    showarrow: false,
    xref: "paper",
    yref: "paper",
    x: 0,
    y: 0,
    xanchor: "left",
    yanchor: "top",
    yshift: -b,
  };
  return {
    ...plot.layout,
    height: height + KEY_HEIGHT,
    margin: { ...margin, b: b + KEY_HEIGHT },
    annotations: [...annotations, key],
  };
}
