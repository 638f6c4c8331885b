/** The result of `place`: the best placements of each system, with their predicted and simulated latencies. */
import type { Chart } from "../../charts/chart.ts";
import { dotsFigure } from "../../charts/figures/dots.ts";
import { checkNames } from "../../core/errors.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import type { Statistic } from "../../derive/causal/sampling.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import { type FigureWords, WORD_KEYS, warned } from "../../views/plots/figure-text.ts";
import { TextTable } from "../../views/tables/text-table.ts";
import { intervalText, largestMiss, type SiteLatency, timeText } from "../derive/sites.ts";

/** One simulated placement. */
export interface PlacementRow {
  readonly system: string;
  /** 1 for the system's best placement. */
  readonly rank: number;
  /** The site of each node, in the order of the node numbers. */
  readonly placement: readonly string[];
  /** The site of the leader or fixed entry node, or null if there is neither. */
  readonly leader: string | null;
  /** The latency of all clients and then, if there are several, of each site. */
  readonly sites: readonly SiteLatency[];
  /** The worst regional failure that needs no timeout apart from an election. Null without one, or without `survive`. */
  readonly failure: { readonly region: string; readonly sites: readonly SiteLatency[] } | null;
  /** The regions after whose failure requests get no reply without a timeout. */
  readonly critical: readonly string[];
  /** Number of placements that the search evaluated for this system. */
  readonly evaluated: number;
  readonly exhaustive: boolean;
}

const placementText = ({ placement, leader }: PlacementRow): string =>
  placement
    .map((site, node) => (node === placement.indexOf(leader ?? "") ? `${site} (leader)` : site))
    .join(", ");

function caveatsOf(
  { system, sites, failure, critical, evaluated, exhaustive }: PlacementRow,
  minimize: Statistic,
): string[] {
  const missOf = (own: readonly SiteLatency[]): string | null =>
    own[0].mean.simulated === null
      ? "the simulation has no steady state"
      : (largestMiss(own, [minimize]) ?? largestMiss(own));
  const miss = missOf(sites);
  const later = failure && missOf(failure.sites);
  return [
    (miss ?? later) &&
      `${miss ?? `after ${failure?.region} fails, ${later}`}, so another placement may be better`,
    critical.length > 0 &&
      `no placement that was found survives every regional failure; without ${new Intl.ListFormat("en", { type: "disjunction" }).format(critical)}, recovery needs a timeout or is impossible`,
    !exhaustive &&
      `the search was not exhaustive (${evaluated.toLocaleString("en-US")} placements evaluated)`,
  ].flatMap((text) => (text ? `${system}: ${text}` : []));
}

/** The best placements of one or more systems. */
export class PlacementResult extends BaseResult implements Result<PlacementRow> {
  /** One line per reason to doubt the search, and then one per system. */
  readonly headline: string;
  readonly minimize: Statistic;
  readonly rows: readonly PlacementRow[];
  readonly warnings: readonly Warning[];
  readonly seed: number;
  /** The constraints and the weights of the clients, as sentences. */
  readonly conditions: readonly string[];

  constructor(
    rows: readonly PlacementRow[],
    minimize: Statistic,
    warnings: readonly Warning[],
    seed: number,
    conditions: readonly string[] = [],
  ) {
    super();
    this.rows = rows;
    this.minimize = minimize;
    this.seed = seed;
    this.conditions = conditions;
    const caveats = this.best.flatMap((row) => caveatsOf(row, minimize));
    const seen = ([all]: readonly SiteLatency[]): string => timeText(all[minimize].simulated?.mean);
    const findings = this.best.map((row) => {
      const later = row.failure && `, and ${seen(row.failure.sites)} after ${row.failure.region} fails`;
      return `${row.system}: ${placementText(row)}. The simulated ${minimize} is ${seen(row.sites)}${later ?? ""}.`;
    });
    this.headline = [...caveats.map((text) => `Warning: ${text}.`), ...findings].join("\n");
    this.warnings = [...caveats.map((message) => warningOf("placement-caveat", message)), ...warnings];
  }

  /** The best placement of each system. */
  get best(): readonly PlacementRow[] {
    return this.rows.filter(({ rank }) => rank === 1);
  }

  /** Lists the simulated placements, with the minimized statistic over all clients. */
  table(): TextTable {
    const { rows, minimize } = this;
    const pair = ([{ [minimize]: all }]: readonly SiteLatency[]): string[] => [
      timeText(all.predicted),
      intervalText(all.simulated),
    ];
    const later = rows.some(({ failure, critical }) => failure ?? critical.length > 0)
      ? ["worst failure", "formula after", "simulated after"]
      : [];
    const afterFailure = ({ failure, critical }: PlacementRow): string[] => {
      if (critical.length > 0) return [critical.join(", "), "blocked", ""];
      return failure ? [failure.region, ...pair(failure.sites)] : later.map(() => "");
    };
    const headings = ["system", "placement", `formula ${minimize}`, `simulated ${minimize}`, ...later];
    const cells = rows.map((row) => [
      row.system,
      placementText(row),
      ...pair(row.sites),
      ...afterFailure(row),
    ]);
    const notes = [
      ...this.warnings.map(({ message }) => `Warning: ${message}.`),
      "Latencies are measured at the clients, with 95% confidence intervals.",
      "Sites are listed from node 0 on, so their order assigns roles such as relays or the head of a chain.",
      ...this.assumptions,
    ];
    return new TextTable(
      headings.map((heading) => ({ heading })),
      cells,
      rows,
      notes,
    );
  }

  /** Charts each system at its own best placement, per client site. */
  plot(words: FigureWords = {}): Chart {
    checkNames("plot", "option", Object.getOwnPropertyNames(words), WORD_KEYS);
    const { best, minimize, warnings } = this;
    const points = (sites: readonly SiteLatency[]) => ({
      simulated: sites.flatMap(({ [minimize]: { simulated: one } }, x) =>
        one ? { x, y: one.mean, low: one.low, high: one.high } : [],
      ),
      model: sites.flatMap(({ [minimize]: { predicted: y } }, x) => (y === null ? [] : { x, y })),
    });
    const hasFailures = best.some(({ failure }) => failure);
    return dotsFigure({
      title: "Each system at its own best placement",
      subtitle: [...best.map((row) => `${row.system}: ${placementText(row)}.`), ...this.conditions].join(" "),
      ...words,
      ...warned(warnings),
      name: "client site",
      bars: true,
      names: best[0].sites.map(({ site }) => site),
      x: { name: `${minimize} client latency`, dimension: "time" },
      series: best.flatMap(({ system: series, sites, failure }) => [
        { name: series, ...(hasFailures && { measure: "healthy" }), ...points(sites) },
        ...(failure ? [{ name: series, measure: "after the worst failure", ...points(failure.sites) }] : []),
      ]),
    });
  }
}
