/** The first view of a sweep: its figure of latency and load, its formulas, and a few lines that judge them. */
import type { Chart } from "../charts/chart.ts";
import { INNER_CHART_MIME, inspect, NARROW_MIME, RICH_DISPLAY } from "../charts/display-symbols.ts";
import { captionHtml, figureTitle, svgImage } from "../charts/export/html.ts";
import { NARROW_WIDTH } from "../charts/narrow.ts";
import { staticSvg } from "../charts/svg/svg.ts";
import { isRejection, orElse, REJECTIONS } from "../core/errors.ts";
import { escapeHtml } from "../core/html-text.ts";
import { counted } from "../core/words.ts";
import type { Comparison } from "../measure/comparison/comparison.ts";
import { modelLabel } from "../measure/comparison/model-names.ts";
import { UTILIZATION } from "../measure/metrics/load-metrics.ts";
import { withLoadModels } from "../results/load-models.ts";
import { busiestText } from "../results/load-notes.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { withShownModels } from "../results/shown-models.ts";
import { closedFormsHtml, closedFormsText, type Typeset } from "./closed-forms.ts";
import { shownMetric } from "./highest-load.ts";
import { causesText, largestErrorText } from "./largest-error.ts";
import { capitalized } from "./plots/figure-text.ts";
import { defaultLoad, hasLoadPlot, type LoadPlotOptions, loadPlot } from "./plots/load-plot.ts";
import { leadingMetric, rowsAt, studyPlot } from "./plots/main-figure.ts";
import { studyMetric } from "./study-metric.ts";

/** What `StudyResult.overview` returns. A cell that ends with it shows all parts side by side. */
export interface Overview {
  /** The figure of latency and load, or the main figure if the runs measured no load. */
  readonly figure: Chart;
  /** At most three sentences: how far the formulas are off for the latency and the load, and the busiest resource. */
  readonly findings: readonly string[];
  /** Returns the findings and the formulas. */
  toString(): string;
}

/** Says how one model fared at some points. */
function judgment(name: string, found: readonly Comparison[], rows: readonly StudyRow[]): string {
  const count = (verdict: string): number => found.filter((one) => one.verdict === verdict).length;
  const of = `of ${counted(rows.length, "point")}`;
  const error = largestErrorText(found);
  const largest = error ? `; its ${error}` : "";
  if (count("differs") > 0)
    return `${name} differs at ${count("differs")} ${of}${causesText(rows, found)}${largest}`;
  const undecided = count("undecided") > 0 ? `, and is undecided at ${count("undecided")}` : "";
  return `${name} agrees at ${count("agrees")} ${of}${undecided}${largest}`;
}

function findingOn(result: ResultData, rows: readonly StudyRow[], metric: string): string[] {
  const { study, facts } = result;
  const nameOf = ({ model: id }: Comparison): string => {
    if (facts.closedForms?.some(({ model }) => model === id)) return "the derived formula";
    const spec = study.compared.find(({ model }) => model.id === id);
    return spec === undefined || spec.protocols ? "the default model" : modelLabel(spec.model);
  };
  const judged = rows.flatMap(({ comparisons }) =>
    comparisons.filter(({ measure, verdict }) => measure === metric && verdict !== null),
  );
  const each = [...Map.groupBy(judged, nameOf)].map(([name, found]) => judgment(name, found, rows));
  const title = metric === UTILIZATION ? "load" : studyMetric("overview", metric, rows).title;
  return each.length === 0 ? [] : [`${capitalized(title)}: ${each.join(". For comparison, ")}.`];
}

export function findingsOf(
  given: ResultData,
  { y, load = defaultLoad(given), at }: LoadPlotOptions = {},
): string[] {
  const metrics = [...new Set([y ?? leadingMetric(given), load ?? []].flat())];
  const result = withShownModels(withLoadModels(given, metrics));
  const rows = rowsAt(result, at);
  // The runs that measure a load are not those that find a capacity.
  const busiest = metrics.join() === "capacity" ? undefined : busiestText(rows);
  return [
    ...metrics.flatMap((metric) => findingOn(result, rows, metric)),
    ...(busiest ? [`${busiest}.`] : []),
  ];
}

/** Lists the user's own formulas. */
const statedIn = ({ study, facts }: ResultData): { label: string; text: string; latex: string }[] =>
  study.compared.flatMap(({ model, protocols }) =>
    model.text && model.latex && !protocols && !facts.closedForms?.some((form) => form.model === model.id)
      ? { label: modelLabel(model), text: model.text, latex: model.latex() }
      : [],
  );

export const hasFormulas = (result: ResultData): boolean =>
  Boolean(result.facts.closedForms?.length) || statedIn(result).length > 0;

/** Lays out a figure, and beside it the findings and the formulas. On a narrow page, they follow it. */
export function overviewHtml(
  result: ResultData,
  figure: string,
  findings: readonly string[],
  typeset: Typeset,
): string {
  const stated = statedIn(result).map(
    ({ label, text, latex }) =>
      `<p><b>${escapeHtml(label)}</b></p><div style="overflow-x:auto">${typeset(latex, true, text)}</div>`,
  );
  const lines = findings.map((line) => `<p style="margin:0 0 0.4em">${escapeHtml(line)}</p>`);
  const beside = [...lines, ...stated, closedFormsHtml(result, typeset)].filter(Boolean);
  return [
    '<div class="overview" style="display:flex;flex-wrap:wrap;gap:0 2rem;align-items:flex-start">',
    `<div style="flex:9 1 32rem;min-width:0;max-width:46rem">${figure}</div>`,
    beside.length > 0
      ? `<div style="flex:1 1 min-content;min-width:min(21rem,100%);max-width:100%">\n${beside.join("\n")}\n</div>`
      : "",
    "</div>",
  ].join("\n");
}

/** The width at which the figure is laid out beside the formulas, in pixels. */
export const OVERVIEW_WIDTH = 700;

/** Draws a chart for a phone. Returns undefined if its panels do not fit. */
export const phoneSvg = (chart: Chart): string | undefined =>
  orElse(REJECTIONS, undefined, () => staticSvg(chart.withLayout({ width: NARROW_WIDTH })));

/** Marks math for the workbench and for reports, which typeset it. Other viewers show its text. */
const marked: Typeset = (latex, isDisplay, text) =>
  `<span class="tex${isDisplay ? "" : " inline"}" title="${escapeHtml(latex)}">${escapeHtml(text)}</span>`;

/** Whether the figure of latency and load comes first. A sweep with a fault leads with its outage. */
export const opensWithLoad = (result: ResultData): boolean =>
  hasLoadPlot(result) && leadingMetric(result) === shownMetric(result);

function figureOf(result: ResultData, options: LoadPlotOptions): Chart {
  const { load, titles, columns, ...shared } = options;
  if (load !== undefined || opensWithLoad(result))
    try {
      return loadPlot(result, options);
    } catch (error) {
      // A sweep of many names may not fit two panels.
      if (!isRejection(error) || Object.keys(options).length > 0) throw error;
    }
  return studyPlot(result, shared);
}

export function overview(result: ResultData, options: LoadPlotOptions = {}): Overview {
  const figure = figureOf(result, options);
  const findings = findingsOf(result, options);
  const text = (): string => {
    const stated = statedIn(result).map(
      ({ label, text }) => `${label}:\n${text.trim().replace(/^\s*/gm, "  ")}`,
    );
    return [findings.join("\n"), ...stated, closedFormsText(result, { isBrief: true })]
      .filter(Boolean)
      .join("\n\n");
  };
  const rich = (): object => {
    const sized = options.width === undefined ? figure.withLayout({ width: OVERVIEW_WIDTH }) : figure;
    const image = svgImage(staticSvg(sized), figureTitle(sized)) + captionHtml(sized, "p");
    const svg = phoneSvg(figure);
    return {
      ...(svg && { [NARROW_MIME]: { svg } }),
      "text/html": overviewHtml(result, image, findings, marked),
      "text/plain": text(),
      [INNER_CHART_MIME]: { data: sized.data, layout: sized.layout, config: sized.config },
    };
  };
  return Object.defineProperties(
    { figure, findings },
    { toString: { value: text }, [inspect.custom]: { value: text }, [RICH_DISPLAY]: { value: rich } },
  );
}
