/**
 * Renders a study as a self-contained HTML page with its table, charts, settings, and provenance. The page
 * works offline.
 */

import type { Chart } from "../../charts/chart.ts";
import { isAsBuilt } from "../../charts/drawing.ts";
import {
  captionHtml,
  figureHtml,
  figureTitle,
  htmlPage,
  inScript,
  svgImage,
  withNarrowSource,
} from "../../charts/export/html.ts";
import { plotlyLibrary } from "../../charts/export/plotly-file.ts";
import type * as Typesetter from "../../charts/export/typeset.ts";
import type { Figure } from "../../charts/figure.ts";
import { isNarrow } from "../../charts/narrow.ts";
import { DEFAULT_WIDTH } from "../../charts/page-width.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { FONT_FAMILY } from "../../charts/text.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { listed } from "../../core/words.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { isTraced } from "../../results/breakdowns.ts";
import type { ResultData } from "../../results/result-data.ts";
import { findingsOf, OVERVIEW_WIDTH, opensWithLoad, overviewHtml, phoneSvg } from "../overview.ts";
import { parameterTitle, studyTitle } from "../plots/figure-text.ts";
import { leadingMetric } from "../plots/main-figure.ts";
import { LOAD_FIGURE } from "../plots/result-figure-set.ts";
import { varyingIn } from "../plots/source.ts";
import { studyMetric } from "../study-metric.ts";
import { attributionTable } from "../tables/detail-tables.ts";
import { studyTable } from "../tables/study-table.ts";
import { figureData, OUTPUT_STYLE, reportScript } from "./report-parts.ts";
import { resultJson } from "./result-json.ts";
import { resultProvenance } from "./result-provenance.ts";

const STYLE = `body{margin:24px auto;padding:0 20px;max-width:1200px;color:#1c1c1c;background:#fff;font:15px/1.5 ${FONT_FAMILY}}
h1{font-size:22px;line-height:1.25;margin:0 0 8px}summary{cursor:pointer}h2{font-size:19px;margin-top:36px}
.chart{margin:0 0 24px}
.scroll{overflow-x:auto}table{border-collapse:collapse;font-size:13px;font-variant-numeric:tabular-nums}
th,td{padding:3px 8px;border-bottom:1px solid #ddd}th{border-bottom:2px solid #888}
p.note{color:#555;font-size:13px;margin:6px 0}details pre{background:#f6f6f6;padding:10px;white-space:pre-wrap;overflow-wrap:anywhere;font-size:12px}
@media print{body{margin:0;padding:0}.raw:not([open]){display:none}section:not(:has(>:not(h2,.raw:not([open])))){display:none}}`;

/** Maximum number of table rows, to keep the page readable and fast to render. */
const MAX_ROWS = 2000;

function section(heading: string, body: string): string {
  return `<section>\n<h2>${escapeHtml(heading)}</h2>\n${body}\n</section>`;
}

function details(heading: string, value: unknown): string {
  const text = escapeHtml(JSON.stringify(value, null, 2));
  return `<details class="raw"><summary>${escapeHtml(heading)}</summary><pre>${text}</pre></details>`;
}

/** Returns the section that lists the ID and title of each compared model. */
function modelList(result: ResultData): string {
  const items = result.study.compared.map(
    ({ model }) => `<li><b>${escapeHtml(model.id)}</b>: ${escapeHtml(model.title)}</li>`,
  );
  return items.length === 0 ? "" : section("Models compared", `<ul>\n${items.join("\n")}\n</ul>`);
}

/**
 * Returns a chart as a still image that responds once it is used. A chart with edits needs Plotly from the start.
 *
 * @param width replaces the usual width, in pixels
 */
function chartHtml(given: Figure, id: string, width?: number): string {
  if (!isAsBuilt(given)) return figureHtml(given, { id });
  const figure = width !== undefined && hasUsualWidth(given) ? given.withLayout({ width }) : given;
  const { data, layout, config } = figure;
  const narrow = isNarrow(layout.width) ? undefined : phoneSvg(given as Chart);
  const still = withNarrowSource(svgImage(staticSvg(figure), figureTitle(figure)), narrow);
  return `<figure class="chart" data-figure="${id}">${still}${figureData(id, { data, layout, config })}${captionHtml(figure)}</figure>`;
}

const hasUsualWidth = (figure: Figure): figure is Chart =>
  isAsBuilt(figure) && figure.layout.width === DEFAULT_WIDTH;

/** Says what was measured and swept, as in `Raft: mean commit latency by nodes and rate`. */
function titleOf(result: ResultData): string {
  if (result.rows.length === 0) return result.study.title;
  const { title } = studyMetric("export", leadingMetric(result), result.rows);
  const swept = varyingIn(result.rows).map(parameterTitle);
  return studyTitle(result, swept.length === 0 ? title : `${title} by ${listed(swept)}`);
}

/**
 * Returns the HTML of the report.
 *
 * @param math typesets the formulas. It is slow to load, so a result without them has none.
 */
export function reportPage(
  result: ResultData,
  figures: Readonly<Record<string, Figure>>,
  math?: typeof Typesetter,
): string {
  const { rows, facts } = result;
  const title = titleOf(result);
  const first = LOAD_FIGURE in figures && opensWithLoad(result) ? LOAD_FIGURE : Object.keys(figures)[0];
  const names = [first ?? [], Object.keys(figures).filter((name) => name !== first)].flat();
  const findings = rows.length === 0 ? [] : findingsOf(result);
  const drawn = names.map((name, i) =>
    chartHtml(figures[name], `figure-${i + 1}`, i === 0 ? OVERVIEW_WIDTH : undefined),
  );
  const opening = overviewHtml(
    result,
    drawn[0] ?? "",
    findings,
    (latex, isDisplay) => math?.typeset(latex, isDisplay) ?? "",
  );
  const table =
    rows.length === 0
      ? "<p>No points finished.</p>"
      : `<div class="scroll">${studyTable(result, { first: MAX_ROWS }).html()}</div>${rows.length > MAX_ROWS ? `<p class="note">Showing the first ${MAX_ROWS} of ${rows.length} points. See rows.csv for all of them.</p>` : ""}`;
  const traced = rows.some((row) => isTraced(row) && hasMeans(row.state));
  const stopped = facts.complete
    ? ""
    : `<p><b>Stopped early: ${rows.length} of ${facts.points} points finished.</b></p>`;
  const script = drawn.length === 0 ? "" : `<script>${inScript(plotlyLibrary())}</script>`;
  const body = [
    `<h1>${escapeHtml(title)}</h1>`,
    stopped,
    opening,
    section("Results", table),
    drawn.length < 2 ? "" : section("More figures", drawn.slice(1).join("\n")),
    traced
      ? section("Latency breakdown", `<div class="scroll">${attributionTable(result).html()}</div>`)
      : "",
    modelList(result),
    section(
      "Reproducibility",
      [
        details("Provenance", resultProvenance(facts, rows)),
        details("Run settings", resultJson(result).settings),
        rows.length === 0
          ? ""
          : details("System and workload of the first point", {
              system: rows[0].system,
              workload: rows[0].workload,
            }),
      ].join("\n"),
    ),
    `<script>${reportScript()}</script>`,
  ];
  const style = `<style>${math?.formulaStyle(opening) ?? ""}${STYLE}${OUTPUT_STYLE}</style>`;
  return htmlPage(title, [style, script], body);
}
