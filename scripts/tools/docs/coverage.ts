/**
 * Generates the tables in `docs/reference/coverage.md` that show how often confidence intervals contain the true value.
 */
import { percent } from "../../../lib/core/words.ts";
import { readCells } from "./cells.ts";
import { table } from "./markdown.ts";

/**
 * Pivots a coverage CSV file into a table, with one row per value of `down` and one column per value of
 * `across`.
 */
function pivotCoverage(file: string, down: string, across: string): string {
  const cells = readCells(file);
  const distinct = (column: string): string[] => [...new Set(cells.map((row) => row[column]))];
  const columns = distinct(across);
  const rows = distinct(down).map((name) => [
    name,
    ...columns.map((column) => {
      const found = cells.find((row) => row[down] === name && row[across] === column);
      return found === undefined ? "" : percent(Number(found.share));
    }),
  ]);
  return table(
    [down.replace("measure", "metric"), ...columns.map((name) => `>${name.replace(" %", "%")}`)],
    rows,
  );
}

/** Tabulates confidence interval coverage for latencies, by load and statistic, and then for their differences. */
export const coverageTable = (): string =>
  `${pivotCoverage("data/golden/coverage.csv", "load", "statistic")}\n\n${differenceCoverageTable()}`;

/** Tabulates confidence interval coverage for event counts, by metric and event frequency. */
export const countedCoverageTable = (): string =>
  pivotCoverage("data/golden/coverage-counted.csv", "measure", "level");

/** Tabulates confidence interval coverage for differences, by the change to a queue. */
const differenceCoverageTable = (): string =>
  table(
    ["change", ">load", "statistic", ">covered"],
    readCells("data/golden/coverage-differences.csv").map(({ change, load, statistic, share }) => [
      change,
      load,
      statistic,
      percent(Number(share)),
    ]),
  );

/** Tabulates the scores of the diagnosis by regime. */
export function yardstickTable(): string {
  const cells = readCells("data/golden/yardstick.csv");
  const scoresOf = (regime: string): string[] => {
    const rows = cells.filter((row) => [row.regime, "all"].includes(regime));
    const total = (name: string): number => rows.reduce((sum, row) => sum + Number(row[name]), 0);
    const share = (part: number, whole: string): string => `${((100 * part) / total(whole)).toFixed(1)}%`;
    const count = (part: string, whole: string): string => `${total(part)}/${total(whole)}`;
    return [
      String(total("trusted")),
      share(total("stable") - total("trusted"), "stable"),
      ...["meanCovered", "p99Covered"].map((name) => share(total(name), "trusted")),
      String(total("farOff")),
      count("falseAlarms", "healthy"),
      count("calledSteady", "overloaded"),
      (total("events") / (total("stable") + total("overloaded")) / 1000).toFixed(0),
    ];
  };
  const rows = [...new Set(cells.map((row) => row.regime)), "all"].map((regime) => [
    regime,
    ...scoresOf(regime).map((score) => (score === "0/0" ? "" : score)),
  ]);
  const head = [
    "intervals",
    "warned",
    "mean covered",
    "p99 covered",
    "far off",
    "false alarms",
    "missed overloads",
    "1,000 events",
  ];
  return table(["regime", ...head.map((title) => `>${title}`)], rows);
}
