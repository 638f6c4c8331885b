/** Charts the candidates of a sizing search against its first target. */
import type { Chart } from "../../charts/chart.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { DomainError } from "../../core/errors.ts";
import type { Warning } from "../../core/warning.ts";
import { statisticTitle } from "../../measure/metrics/metrics.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import { groupRows, isNumeric, plainSource } from "../../views/plots/source.ts";
import { checkOptions } from "../../views/plots/sweep-options.ts";
import { sweepPlot } from "../../views/plots/sweep-plot.ts";
import type { SearchFindings } from "./facts.ts";

/**
 * Charts the first target's metric for each candidate. Overloaded candidates are marked at the edge.
 * @throws DomainError if no candidate reached a steady state
 */
export function sizingPlot(
  { sought, protocol, points, index, targets, trials }: SearchFindings,
  warnings: readonly Warning[],
  words: FigureWords = {},
): Chart {
  checkOptions("size: plot", words, []);
  const x = sought.name;
  const title = `Candidates for ${targets[0]}`;
  const tried = trials
    .filter(({ scenario }) => scenario.load === 1)
    .map(({ point, scenario, state, failure, judgements: [first] }) => {
      const judged = failure === null && first?.estimate !== undefined ? first : undefined;
      const own = { point: { [x]: point[x], scenario: scenario.text }, isOverloaded: state === "unstable" };
      return { ...own, judged, estimate: () => judged?.estimate };
    });
  const { requirement, estimate } = tried.find(({ judged }) => judged)?.judged ?? {};
  if (requirement === undefined || estimate === undefined)
    throw new DomainError("size: there is nothing to plot, because no candidate reached a steady state");
  // A candidate that was simulated again shows its last result.
  const rows = groupRows(tried, ["scenario"])
    .slice(0, SERIES_COLOURS.length)
    .flatMap((line) => groupRows(line, [x]).flatMap((same) => same.slice(-1)));
  const source = plainSource(
    rows,
    { metric: [statisticTitle(requirement.reference, [protocol]), requirement.dimension] },
    {
      warnings,
      level: estimate.level,
      hasLegendHeading: true,
      unitOf: () => sought.dimension,
    },
  );
  const knees =
    index === null ? [] : [{ x: Number(points[index][x]), label: sought.highest ? "at most" : "needed" }];
  const references = isNumeric(rows, x) && { knees, target: { y: requirement.limit } };
  return sweepPlot("size: plot", source, { title, ...words, ...references, x, series: "scenario" });
}
