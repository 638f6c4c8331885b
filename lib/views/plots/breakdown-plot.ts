/** Charts the components of latency as stacked bars. */
import { mean } from "simple-statistics";
import type { Chart } from "../../charts/chart.ts";
import type { FigureText } from "../../charts/figure-text.ts";
import { type AttributionGroup, attributionFigure } from "../../charts/figures/attribution.ts";
import { checkNames, UsageError } from "../../core/errors.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { LATENCY_NAMES } from "../../measure/metrics/metrics.ts";
import { isTraced } from "../../results/breakdowns.ts";
import { predictedParts } from "../../results/row.ts";
import { withAllModels } from "../../results/shown-models.ts";
import { OUTCOMES } from "../../simulation/timed/history.ts";
import { PARTS, type Part } from "../../simulation/timed/tracer.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { doubtsOf, Replayer } from "../replay/replayer.ts";
import { breakdownAt } from "../replay/row-breakdown.ts";
import { starNotes } from "./figure-notes.ts";
import {
  type FigureWords,
  type FixedValues,
  modelTitle,
  parameterTitle,
  protocolTitle,
  valueLabel,
} from "./figure-text.ts";
import { groupsOfBreakdowns } from "./process-breakdown-plot.ts";
import {
  labelsOf,
  measuredAt,
  notesWith,
  type ReplayPlotOptions,
  type SimulatedRow,
  steadyRows,
} from "./replayed-plots.ts";
import { refuseCrowded, runsWithRequests } from "./replays.ts";
import { isNumeric, type PlotSource, percentOf, textOf, varyingIn } from "./source.ts";
import { studyRows } from "./standard-plots.ts";
import { checkOptions } from "./sweep-options.ts";

/** Options of `breakdownPlot`. */
export interface BreakdownPlotOptions extends ReplayPlotOptions {
  /** Set to false to hide the compared models. */
  readonly models?: boolean;
}

/** Options of `StudyResult.attributionPlot`, which charts the components of latency. */
export interface AttributionPlotOptions extends FigureWords {
  /** Restricts the chart to points with these parameter values. */
  readonly at?: FixedValues;
  /** The model to show beside the simulation. Defaults to the first one that predicts latency components. */
  readonly model?: string;
}

/**
 * The name and color of each latency component in `PARTS`. Dark and light alternate, so that neighbors differ in
 * gray. No color is that of a series, which may share the figure.
 */
const COMPONENTS: Readonly<Record<Part, readonly [name: string, color: string]>> = {
  clientPropagation: ["client round trip", "#7a68a6"],
  ingress: ["ingress link", "#d9c9a0"],
  cpuWait: ["CPU wait", "#7a3b2e"],
  cpu: ["CPU time", "#f2c14e"],
  egressWait: ["egress wait", "#1f4d3a"],
  egressTransmission: ["egress transmission", "#a5d6b4"],
  propagation: ["delay between nodes", "#4f8296"],
  quorumWait: ["rest of the quorum", "#b5dbe8"],
  diskWait: ["disk wait", "#4a2545"],
  disk: ["disk write", "#dd9bb5"],
  batchWait: ["batch or pipeline wait", "#33383d"],
};

/** Maximum number of components that a chart can distinguish. The smallest ones are merged into "other". */
const MAX_COMPONENTS = 8;
/** A component is a sliver if it is below this fraction of every bar. Several slivers are merged into "other". */
const SLIVER = 0.03;

const OK = OUTCOMES.indexOf("ok");
const BARS = "Bars show the simulated mean time on the critical path of a request";
const MAX_BARS = 12;

/** Charts the components of each point's client latency. It replays runs that were not traced. */
export function breakdownPlot(source: PlotSource, options: BreakdownPlotOptions = {}): Chart {
  const where = "breakdownPlot";
  checkOptions(where, options, ["at", "runs", "models"]);
  refuseCrowded(where, steadyRows(where, studyRows(where, source, options.at)), MAX_BARS);
  return barsPlot(where, source, options);
}

/** Like `breakdownPlot`, but needs runs that were traced, and lets the caller choose the model. */
export function attributionPlot(source: PlotSource, options: AttributionPlotOptions): Chart {
  const where = "study: attributionPlot";
  checkOptions(where, options, ["at", "model"]);
  const rows = source.rows.filter(
    ({ study }) => (study && isTraced(study.row)) || !hasMeans(study?.row.state ?? "steady"),
  );
  const traced = studyRows(where, source, options.at).flatMap(({ study: { row } }) =>
    hasMeans(row.state) ? (withAllModels(row).attribution ?? (isTraced(row) ? { model: {} } : [])) : [],
  );
  if (traced.length === 0)
    throw new UsageError(`${where} needs a steady point from a study run with attribution: true, got none`);
  const ids = [...new Set(traced.flatMap(({ model }) => Object.keys(model)))];
  checkNames(where, "model with latency components", [options.model ?? []].flat(), ids);
  return barsPlot(where, { ...source, rows }, options);
}

function barsPlot(
  where: string,
  source: PlotSource,
  options: BreakdownPlotOptions & AttributionPlotOptions,
): Chart {
  const selected = studyRows(where, source, options.at);
  const rows = steadyRows(where, selected);
  const swept = varyingIn(rows);
  const isNumbered = swept.every((name) => isNumeric(rows, name));
  const labels = isNumbered
    ? rows.map(({ point }) => swept.map((name) => valueLabel(source, name, point[name])).join(", "))
    : labelsOf(source, rows);
  const groupName = isNumbered ? swept.map(parameterTitle).join(", ") : "";
  if (rows.some(({ study }) => study.row.quantities)) {
    const all = rows.map(({ study }) => breakdownAt(where, study.result, study.row, options.runs));
    const { quantity: name } = source.metric(where, all[0].metric);
    const own = [BARS, `Error bars show the ${percentOf(source)}% confidence interval of the total`];
    const shown = {
      quantity: `breakdown of ${name}`,
      rows,
      notes: notesWith(own, selected, source.notes(selected, [])),
    };
    const groups = groupsOfBreakdowns(
      all,
      labels.map((label) => label || rows[0].study.row.system.protocol),
    );
    return attributionFigure({
      ...textOf(source, options, shown),
      y: { name, dimension: "time" },
      groups,
      ...(groupName && { groupName }),
    });
  }
  const stars = rows.map((row) => measuredAt(source, row).filter((one) => one.estimate("clientLatency")));
  const models = rows.map(({ study: { row } }) =>
    Object.entries(predictedParts((options.model ? withAllModels(row) : row).predictions)).find(
      ([id]) => options.models !== false && id === (options.model ?? id),
    ),
  );
  const bars = rows.map(({ study }, i) => ({
    label: labels[i] || protocolTitle(study.row.system.protocol),
    measured: stars[i].flatMap((one) => one.estimate("clientLatency") ?? []),
    ...partsOf(where, study, options.runs),
    model: models[i]?.[1],
  }));
  const titles = models.flatMap((one, i) => (one ? modelTitle(rows[i].study.result, one[0]) : []));
  const notes = notesWith(
    [
      BARS,
      ...doubtsOf(bars),
      ...(bars.some(({ halfWidth }) => halfWidth)
        ? [`Error bars show the ${percentOf(source)}% confidence interval of the total`]
        : []),
      ...starNotes(stars.flat().flatMap(({ experiment }) => experiment ?? [])),
      ...[...new Set(titles)].map((title) => ({
        code: "model",
        text: `Hatched bars show the model “${title}”`,
      })),
    ],
    selected,
    source.notes(selected, titles.length > 0 ? LATENCY_NAMES : []),
  );
  return breakdownFigure(
    textOf(source, options, { quantity: "latency breakdown", rows, notes }),
    bars,
    groupName,
  );
}

function partsOf(
  where: string,
  study: SimulatedRow["study"],
  runs?: number,
): Pick<BreakdownBar, "parts" | "halfWidth"> & Pick<Replayer, "doubts"> {
  const { attribution, unadjusted, measures } = study.row;
  if (attribution !== null)
    return {
      parts: attribution.parts,
      halfWidth: (unadjusted ?? measures).clientLatency?.halfWidth,
      doubts: [],
    };
  const replayer = new Replayer(where, study);
  const means = runsWithRequests(where, study, runs).map((run) => {
    const sums = PARTS.map(() => 0);
    let traced = 0;
    replayer.run(run, {
      attribution: true,
      completion(_commit, _client, _isRead, outcome, attribution) {
        if (outcome !== OK || attribution === null) return;
        traced++;
        for (const [i, part] of PARTS.entries()) sums[i] += attribution[part];
      },
    });
    if (traced === 0)
      throw new UsageError(`${where}: no request of ${study.row.system.protocol} could be traced`);
    return sums.map((sum) => sum / traced);
  });
  const entries = PARTS.map((part, i) => [part, { mean: mean(means.map((values) => values[i])) }]);
  const totals = means.map((values) => values.reduce((sum, seconds) => sum + seconds, 0));
  const ofRow = study.row.batches ? measures.clientLatency : undefined;
  const total = totals.length > 1 ? replicationInterval(totals, study.result.facts.settings.level) : ofRow;
  return { parts: Object.fromEntries(entries), halfWidth: total?.halfWidth, doubts: replayer.doubts };
}

/** The simulated and the predicted latency components of one point, in seconds. */
interface BreakdownBar {
  readonly label: string;
  readonly parts: Readonly<Record<Part, { readonly mean: number }>>;
  readonly model: Readonly<Partial<Record<Part, number>>> | undefined;
  /** Half-width of the confidence interval of the simulated total. */
  readonly halfWidth?: number | undefined;
  readonly measured?: AttributionGroup["measured"];
}

/** Draws stacked bars of latency components. */
function breakdownFigure(text: FigureText, bars: readonly BreakdownBar[], groupName: string): Chart {
  const share = (part: Part): number =>
    Math.max(
      ...bars.map(({ parts, model }) => {
        const total = PARTS.reduce((sum, one) => sum + parts[one].mean, 0);
        return Math.max(parts[part].mean, model?.[part] ?? 0) / (total || 1);
      }),
    );
  const present = PARTS.filter((part) => share(part) > 0);
  const large = present.filter((part) => share(part) >= SLIVER).sort((a, b) => share(b) - share(a));
  const isWhole = present.length <= Math.min(MAX_COMPONENTS, large.length + 1);
  const kept = isWhole
    ? present
    : present.filter((part) => large.slice(0, MAX_COMPONENTS - 1).includes(part));
  const labeledComponents = (given: (part: Part) => number): Record<string, number> => {
    // Rounding can make a component slightly negative.
    const value = (part: Part): number => Math.max(0, given(part));
    const parts: Record<string, number> = Object.fromEntries(
      kept.map((part) => [COMPONENTS[part][0], value(part)]),
    );
    const rest = present.filter((part) => !kept.includes(part));
    if (rest.length > 0) parts["other"] = rest.reduce((sum, part) => sum + value(part), 0);
    return parts;
  };
  return attributionFigure({
    colors: { ...Object.fromEntries(Object.values(COMPONENTS)), other: "#6e6e6e" },
    ...text,
    y: { name: "client latency", dimension: "time" },
    groups: bars.map(({ label, parts, model, halfWidth, measured = [] }) => {
      const simulated = labeledComponents((part) => parts[part].mean);
      const total = Object.values(simulated).reduce((sum, seconds) => sum + seconds, 0);
      return {
        label,
        simulated,
        measured,
        ...(model === undefined ? {} : { model: labeledComponents((part) => model[part] ?? 0) }),
        ...(halfWidth ? { low: Math.max(0, total - halfWidth), high: total + halfWidth } : {}),
      };
    }),
    ...(groupName === "" ? {} : { groupName }),
  });
}
