/**
 * The summary at the top of a notebook: its key chart, its findings, and its main equation.
 *
 * The results exist only after the last cell has run. The first cell therefore reserves three outputs, and a
 * later cell fills them in with Jupyter's `update_display_data` message.
 */

import { titleOf } from "../charts/figures/plain-plotly.ts";
import { checkKeys, DomainError, show } from "../core/errors.ts";
import { watchClaims } from "./claim.ts";
import { updatableDisplay } from "./display.ts";
import { type EquationSource, mainEquation } from "./main-equation.ts";
import {
  figureBundle,
  isPlotlyFigure,
  type MimeBundle,
  narrowSvg,
  type PlotlyFigure,
  redrawOf,
} from "./mime.ts";
import { CAUTION, findingsBundle, NO_LONGER, SUMMARY_MIME, type SummaryPart } from "./summary-outputs.ts";

/** The contents of a notebook's summary. */
export interface Summary {
  /** The chart that answers the notebook's question. */
  readonly chart: PlotlyFigure;
  /**
   * One short sentence per finding, computed from the results. The first one answers the title's question and
   * serves as the notebook's teaser. Text in backticks is shown as code.
   */
  readonly findings: readonly string[];
  /** The main equation. It is shown with the meaning of each of its symbols. */
  readonly equation?: EquationSource;
}

/** The place that `summaryDisplay` reserves. */
export interface SummaryDisplay {
  /** Fills in the summary, or replaces it. Outside a notebook, prints the findings. */
  show(summary: Summary): void;
  /** Returns the chart, with "Unconfirmed" in its title if a claim is false. Use it before saving the key chart. */
  mark<Shown extends PlotlyFigure>(chart: Shown): Shown;
}

const PENDING = "The summary appears here when the notebook has run.";

const asPart = (part: SummaryPart, bundle: MimeBundle): MimeBundle => ({ ...bundle, [SUMMARY_MIME]: part });

/**
 * Reserves a place for the notebook's key chart, findings, and main equation. Call it in the first cell, and
 * call `show` on its result once the results are known. Reports open on this summary.
 *
 * @example typeof summaryDisplay().show; // => "function"
 */
export function summaryDisplay(): SummaryDisplay {
  const showChart = updatableDisplay();
  const showFindings = updatableDisplay();
  const showEquation = updatableDisplay();
  showChart({ "text/plain": PENDING });
  showFindings({ "text/plain": "" });
  showEquation({ "text/plain": "" });
  let stated: readonly string[] = [];
  let refuted: readonly string[] = [];
  const listFindings = (): void => {
    const findings = [...refuted.map((text) => `${NO_LONGER}${text}.`), ...stated];
    const caution = refuted.length > 0 && stated.length > 0 ? [CAUTION] : [];
    const list = findingsBundle([...findings.slice(0, refuted.length), ...caution, ...stated]);
    if (!showFindings(asPart({ part: "findings", findings }, list))) console.log(list["text/plain"]);
  };
  watchClaims((claims) => {
    refuted = claims;
    listFindings();
  });
  const mark: SummaryDisplay["mark"] = (chart) =>
    refuted.length > 0 ? (unconfirmed(chart) as typeof chart) : chart;
  return {
    mark,
    show(summary) {
      checkSummary(summary);
      const { findings, equation } = summary;
      const chart = mark(summary.chart);
      const typeset = equation === undefined ? { "text/plain": "" } : mainEquation(equation);
      const narrow = narrowSvg(chart);
      showChart(asPart({ part: "chart", ...(narrow && { narrow }) }, figureBundle(chart)));
      showEquation(asPart({ part: "equation" }, typeset));
      stated = findings;
      listFindings();
    },
  };
}

/** Marks a chart's title, which states a finding that a false claim may contradict. */
function unconfirmed(chart: PlotlyFigure): PlotlyFigure {
  const redraw = redrawOf(chart);
  const text = titleOf(chart.layout);
  if (text.startsWith("Unconfirmed:")) return chart;
  if (redraw) return redraw({ title: `Unconfirmed: ${text.replaceAll("<br>", " ").replace(/<\/?b>/g, "")}` });
  const { title } = (chart.layout ?? {}) as { readonly title?: object | string };
  const marked = { ...(typeof title === "object" && title), text: `Unconfirmed: ${text}` };
  return { ...chart, layout: { ...chart.layout, title: marked } };
}

function checkSummary(summary: Summary): void {
  checkKeys("summary", "field", summary, ["chart", "findings", "equation"]);
  const { chart, findings } = summary;
  if (!isPlotlyFigure(chart))
    throw new DomainError(`summary: chart must be a figure, such as result.plot(), got ${show(chart)}`);
  if (!Array.isArray(findings) || findings.length === 0)
    throw new DomainError(`summary: findings must be a list of at least one sentence, got ${show(findings)}`);
  const blank = findings.findIndex((text) => typeof text !== "string" || text.trim() === "");
  if (blank >= 0)
    throw new DomainError(`summary: finding ${blank + 1} must be a sentence, got ${show(findings[blank])}`);
}
