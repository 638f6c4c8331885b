/** Keeps numbers on the axes of a zoomed chart. */
import type * as Plotly from "plotly-types";

/** Whether an axis has fixed ticks that state their own positions, and not names or other units. */
const hasPlainTicks = ({ tickmode, tickvals = [], ticktext = [] }: Partial<Plotly.LayoutAxis>): boolean =>
  tickmode === "array" &&
  tickvals.every((at, i) => !ticktext[i] || Number(ticktext[i].replaceAll(",", "").replace("−", "-")) === at);

/** Lets Plotly choose an axis's ticks while fewer than two of its fixed ones are in view. */
export function keepTicks(plotly: typeof Plotly, plot: Plotly.PlotlyHTMLElement): void {
  const axisNamed = (name: string): Partial<Plotly.LayoutAxis> => Reflect.get(plot.layout, name);
  const names = Object.keys(plot.layout).filter(
    (name) => /^[xy]axis/.test(name) && hasPlainTicks(axisNamed(name)),
  );
  plot.on("plotly_relayout", () => {
    const changes = names.flatMap((name) => {
      const { type, range = [], tickvals = [], ticktext = [], tickmode } = axisNamed(name);
      const positions = tickvals
        .filter((_, i) => ticktext[i])
        .map((at) => (type === "log" ? Math.log10(at) : at));
      const inView = positions.filter((at) => at >= range[0] && at <= range[1]);
      const wanted = inView.length < Math.min(2, positions.length) ? "auto" : "array";
      return wanted === tickmode ? [] : [[`${name}.tickmode`, wanted]];
    });
    if (changes.length > 0) void plotly.relayout(plot, Object.fromEntries(changes));
  });
}
