/** Charts the candidates of a sizing search against its first target. */
import { sentences } from "../../charts/caption.ts";
import type { Chart } from "../../charts/chart.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import { DomainError, refuseUnknown } from "../../core/errors.ts";
import type { Warning } from "../../core/warning.ts";
import { isMinor } from "../diagnosis/caveats.ts";
import { statisticTitle } from "../metrics/metrics.ts";
import { type FigureWords, minorNotes, WORD_KEYS, warned } from "../plots/figure-text.ts";
import { plotEstimates } from "../presentation/common.ts";
import type { SearchFindings } from "./facts.ts";

/** Number of colors in the chart palette. */
const MAX_LINES = 8;

/**
 * Charts the first target's metric for each candidate. Overloaded candidates are marked at the edge.
 * @throws DomainError if no candidate reached a steady state
 */
export function sizingPlot(
  facts: SearchFindings,
  warnings: readonly Warning[],
  words: FigureWords = {},
): Chart {
  const { sought, protocol, points, index, targets } = facts;
  refuseUnknown("size: plot", "option", Object.getOwnPropertyNames(words), WORD_KEYS);
  const measured = facts.trials.flatMap(({ point, scenario, failure, judgements: [first] }) =>
    first?.estimate === undefined || failure !== null || scenario.load !== 1
      ? []
      : [
          {
            value: point[sought.name],
            scenario: scenario.text,
            estimate: first.estimate,
            ...first.requirement,
          },
        ],
  );
  if (measured.length === 0)
    throw new DomainError("size: there is nothing to plot, because no candidate reached a steady state");
  const [{ reference, dimension, limit }] = measured;
  const metric = { name: statisticTitle(reference, [protocol]), dimension };
  const title = `Candidates for ${targets[0]}`;
  if (measured.some(({ value }) => typeof value !== "number")) {
    const entries = measured.map((one) => [`${one.value}, ${one.scenario}`, one.estimate] as const);
    return plotEstimates({ title, name: sought.name, metric, entries, warnings }, words);
  }
  const series = [...new Set(measured.map(({ scenario }) => scenario))].slice(0, MAX_LINES).map((name) => ({
    series: name,
    simulated: measured
      .filter(({ scenario }) => scenario === name)
      .map(({ value, estimate: { mean, low, high } }) => ({ x: Number(value), y: mean, low, high })),
    overloaded: facts.trials
      .filter(({ scenario, state }) => scenario.text === name && scenario.load === 1 && state === "unstable")
      .map(({ point }) => Number(point[sought.name])),
  }));
  const major = warnings.filter((warning) => !isMinor(warning));
  return seriesFigure({
    title,
    note: sentences(minorNotes([], warnings)),
    ...words,
    ...warned(major),
    x: { name: sought.name, dimension: sought.dimension },
    y: metric,
    series,
    level: Math.round(100 * measured[0].estimate.level),
    target: { y: limit },
    knees:
      index === null
        ? []
        : [{ x: Number(points[index][sought.name]), label: sought.highest ? "at most" : "needed" }],
  });
}
