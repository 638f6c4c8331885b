import { runInNewContext } from "node:vm";
import { plotlyFile } from "../../charts/export/plotly-file.ts";
import type { Fields } from "../../core/collections/records.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { upgradeFigure } from "../../upgrade/figure.ts";
import { isPlotlyFigure, type MimeBundle, PLOTLY_MIME, type PlotlyFigure } from "../mime.ts";

/**
 * Offline replacements for tile map traces, which need the network: outline maps that accept the same data.
 */
const OFFLINE_MAP_TYPES: Readonly<Record<string, string>> = {
  scattermap: "scattergeo",
  scattermapbox: "scattergeo",
  choroplethmap: "choropleth",
  choroplethmapbox: "choropleth",
};
const GEO = new Set(Object.values(OFFLINE_MAP_TYPES));
const typeOf = (trace: object): string => String((trace as { type?: unknown }).type ?? "scatter");

/** Adapts a figure for an offline report: upgrades it to Plotly 3 and replaces tile maps. */
export function pageFigure(figure: PlotlyFigure): PlotlyFigure {
  const { data, layout } = upgradeFigure(figure);
  // Plotly would offer to upload the user's data to its cloud.
  const config = { ...figure.config, showSendToCloud: false };
  if (!data.some((trace) => Object.hasOwn(OFFLINE_MAP_TYPES, typeOf(trace))))
    return { ...figure, data, layout, config };
  const traces = data.map((trace) => {
    const type = OFFLINE_MAP_TYPES[typeOf(trace)];
    if (type === undefined) return trace;
    const { subplot: _, below: __, ...kept } = trace as Fields;
    return { ...kept, type };
  });
  const grey = { landcolor: "#f2f2f2", countrycolor: "#cccccc", coastlinecolor: "#999999" };
  const geo = { fitbounds: "locations", showcountries: true, showland: true, ...grey };
  return { ...figure, data: traces, layout: { geo, ...layout }, config };
}

/**
 * Returns a script that embeds the TopoJSON that the figures' maps need, or `undefined` if there are no maps.
 */
export function mapOutlines(figures: readonly PlotlyFigure[]): string | undefined {
  const names = new Set(figures.flatMap(outlinesOf));
  if (names.size === 0) return undefined;
  const page: { Plotly?: { topojson: Fields } } = {};
  runInNewContext(plotlyFile("plotly-geo-assets.js"), { window: page, self: page });
  const all = page.Plotly?.topojson ?? {};
  const topojson = Object.fromEntries([...names].map((name) => [name, all[name]]));
  return `window.PlotlyGeoAssets=${JSON.stringify({ topojson }).replaceAll("<", "\\u003c")};`;
}

/** Returns Plotly's names for the TopoJSON files that a figure uses, such as `europe_50m`. */
function outlinesOf({ data, layout = {} }: PlotlyFigure): string[] {
  if (!data.some((trace) => GEO.has(typeOf(trace)))) return [];
  const { template } = layout as { readonly template?: { readonly layout?: { readonly geo?: Fields } } };
  const maps = Object.entries(layout).filter(([name]) => /^geo\d*$/.test(name));
  const first = Object.hasOwn(layout, "geo") ? [] : [["geo", {}] as const];
  return [...first, ...maps].map(([, map]) => {
    const { scope = "world", resolution = 110 } = { ...template?.layout?.geo, ...(map as Fields) };
    return `${String(scope).replaceAll(" ", "-")}_${String(resolution)}m`;
  });
}

/** Trace types in Plotly's cartesian bundle (1.4 MB). Any other type needs the full bundle (5.2 MB). */
const CARTESIAN = new Set(
  "bar box contour heatmap histogram histogram2d histogram2dcontour image pie scatter scatterternary violin".split(
    " ",
  ),
);

/** Returns the smallest Plotly bundle that draws the figures, for a script element. */
export function plotlySource(figures: readonly PlotlyFigure[]): string {
  const types = figures.flatMap(({ data }) =>
    data.map((trace) => (trace as { type?: string }).type ?? "scatter"),
  );
  const file = types.every((type) => CARTESIAN.has(type))
    ? "plotly-cartesian.min.js"
    : "plotly-strict.min.js";
  // `</script` and `<!--` would break the script element. In strings and regular expressions, \x3c equals
  // `<`.
  return plotlyFile(file).replace(/<(?=\/script|!--)/gi, "\\x3c");
}

/** Adds a sandboxed page with Plotly to a figure that has no image, because plain JupyterLab lacks Plotly. */
export function withPlotlyPage(bundle: MimeBundle): MimeBundle {
  const given = bundle[PLOTLY_MIME];
  if (!isPlotlyFigure(given) || Object.keys(bundle).some((mime) => /^image|html$/.test(mime))) return bundle;
  const figure = pageFigure(given);
  const draw = `Plotly.newPlot("figure", ${JSON.stringify(figure).replaceAll("<", "\\u003c")})`;
  const scripts = [plotlySource([figure]), mapOutlines([figure]) ?? "", draw];
  const page = `<body style="margin:0"><div id="figure"></div><script>${scripts.join("</script><script>")}</script>`;
  const style = `border:0;width:100%;height:${Number((figure.layout as Fields)["height"]) || 450}px`;
  const html = `<iframe sandbox="allow-scripts allow-downloads" style="${style}" srcdoc="${escapeHtml(page)}"></iframe>`;
  return { ...bundle, "text/html": html };
}
