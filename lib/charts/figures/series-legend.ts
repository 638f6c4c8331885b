/** Explains a chart's marks: a legend entry for each series, and a few words for what all series share. */

import type { Dash, Data } from "plotly-types";
import type { ShortForm } from "../caption.ts";
import { legendName } from "../figure.ts";
import {
  BARS_NOTE,
  type FrameText,
  LEVEL_NOTE,
  MISSING_NOTE,
  OF_ANY_ORIGIN,
  SHORT_FORMS,
} from "../figure-text.ts";
import { INK } from "../palette.ts";
import { hasPrediction, limitsOf, type SeriesLine, supportAt } from "./series-input.ts";
import { hasPoints, hasSeveralSeries, labelOf, type Styling, styleOf } from "./series-style.ts";
import {
  connectorOf,
  crossesOf,
  MODEL_DASH,
  markerOf,
  measuredMarker,
  modelStroke,
  type PointWord,
} from "./series-traces.ts";
import { legendEntry } from "./traces.ts";

/** Returns the legend entries: the series, and then the models and experiments if there are several. */
export function legendTraces(lines: readonly SeriesLine[], styling: Styling): Data[] {
  return [...seriesKeys(lines, styling), ...measuredKeys(lines, styling), ...modelKeys(lines, styling)];
}

const key = (name: string, legendgroup: string, parts: object, title?: string): Data =>
  legendEntry(name, {
    legendgroup,
    ...(title && { legendgrouptitle: { text: legendName(title) } }),
    ...parts,
  });

function seriesKeys(lines: readonly SeriesLine[], styling: Styling): Data[] {
  const named = [...styling.colours].filter(([name]) => name !== "");
  const title = styling.bySeries ? styling.parameter : "";
  return named.map(([name, style], i) => {
    const own = lines.filter((line) => styleOf(styling, line).name === name);
    const modeled = own.find(hasPrediction);
    const joined = own.find((one) => connectorOf(one, styling).width > 0);
    // A key in the style of a model would misname a single simulated point.
    const isOfModel =
      !joined && (!styling.joinsPoints || own.every(({ simulated }) => simulated.length === 0));
    const line =
      modeled && isOfModel ? modelStroke(modeled, styling) : connectorOf(joined ?? own[0], styling);
    const parts = own.some((one) => one.simulated.length + one.overloaded.length + one.missing.length > 0)
      ? {
          mode: own.every((one) => one.isBanded) ? "lines" : "lines+markers",
          line,
          marker: markerOf(style.symbol, style.color),
        }
      : modeled === undefined && own.some((one) => one.measured.length > 0)
        ? { mode: "markers", marker: measuredMarker(styling, style) }
        : { mode: "lines", line };
    // A series that is named after a model also stands for that model's lines in the other series.
    const isOnlyModel = styling.shared.length === 1 && styling.shared[0] === name;
    const ofModel = lines.filter(
      (one) =>
        hasPrediction(one) &&
        !own.includes(one) &&
        (one.modelName === ""
          ? isOnlyModel && !styling.extraDashes.has(one.measure)
          : one.modelName === name),
    );
    const dashes = [...new Set(ofModel.map((one) => modelStroke(one, styling).dash))];
    const entry = { ...parts, ...(dashes.length > 0 && { customdata: dashes }) };
    if (styling.legendTitle !== "") return key(name, name, entry);
    const label = labelOf(name, styling);
    return key(label, name, entry, i === 0 && label === name ? title : undefined);
  });
}

const experimentsIn = (lines: readonly SeriesLine[]): string[] => [
  ...new Set(lines.flatMap(({ measured, measuredName }) => (measured.length > 0 ? [measuredName] : []))),
];

/** Returns an entry for each experiment of each series, if the stars come from several experiments. */
function measuredKeys(lines: readonly SeriesLine[], styling: Styling): Data[] {
  if (experimentsIn(lines).length < 2) return [];
  return [...styling.colours].flatMap(([name, style]) => {
    const own = lines.filter((line) => styleOf(styling, line).name === name);
    if (name !== "" && own.every((one) => one.simulated.length + one.model.length === 0)) return [];
    const measured = own.filter((line) => line.measured.length > 0);
    const prefix = styling.colours.size > 1 && name !== "" ? `${labelOf(name, styling)}, ` : "";
    return measured
      .filter((line) => line === measured.find(({ measuredName }) => measuredName === line.measuredName))
      .map((line) =>
        key(prefix + line.measuredName, `key measured ${name}`, {
          mode: "markers",
          marker: measuredMarker(styling, style, styleOf(styling, line).fill),
        }),
      );
  });
}

/** Returns an entry for each model, if several predict the same series. */
function modelKeys(lines: readonly SeriesLine[], styling: Styling): Data[] {
  const drawn = lines.filter(hasPrediction);
  const further = [...styling.extraDashes].filter(([measure]) =>
    drawn.some((line) => line.measure === measure),
  );
  if (further.length === 0) return [];
  const color = styling.colours.size === 1 ? [...styling.colours.values()][0].color : INK.text;
  const entry = (name: string, group: string, dash: string): Data =>
    key(name, `key ${group}`, { mode: "lines", line: { color, width: 1.6, dash: dash as Dash } });
  const first = styling.followsModels ? "solid" : MODEL_DASH;
  const names = new Set(
    drawn.flatMap((line) => (styling.extraDashes.has(line.measure) ? [] : line.modelName)),
  );
  return [
    ...(names.size === 0 ? [] : [entry((names.size === 1 && [...names][0]) || "model", "model", first)]),
    ...further.map(([measure, dash]) => entry(measure, measure, dash)),
  ];
}

/** The names of a chart's marks. */
export interface MarkWords {
  readonly level: number;
  readonly points: PointWord;
  readonly form: "lines" | "dots" | "bars";
  readonly missingSign?: string;
}

/** Number of bars in a column up to which each is wide enough for a marker. */
const MAX_WIDE_BARS = 20;

/** Whether diamonds mark the predictions. A tick would look like a bar's outline, but only ticks tell models apart and fit thin bars. */
export const hasDiamonds = (
  form: MarkWords["form"],
  lines: readonly SeriesLine[],
  styling: Styling,
): boolean =>
  form === "bars" &&
  styling.extraDashes.size === 0 &&
  lines.every(hasPoints) &&
  lines.flatMap(({ simulated }) => simulated).length <= MAX_WIDE_BARS;

const OVERLOADED: ShortForm = ["Triangles at the edge: overloaded", "Triangles: overloaded"];
const SATURATION = "Vertical lines: saturation";

const FILL_WORDS = {
  markers: ["Filled", "Open", "Open with a dot"],
  bars: ["Dark", "Pale", "Palest"],
} as const;

/** Says which fill stands for which metric, if there are several. */
function fillMarks(simulated: readonly SeriesLine[], styling: Styling, form: MarkWords["form"]): string[] {
  const words = FILL_WORDS[form === "bars" ? "bars" : "markers"];
  const fills = [...styling.fills.keys()].flatMap((measure, i) =>
    simulated.some((line) => line.measure === measure) ? [`${words[i]}: ${measure}`] : [],
  );
  return fills.length > 1 ? fills : [];
}

/** Explains the strokes of models beyond their simulated points. */
function supportMarks(lines: readonly SeriesLine[]): string[] {
  const has = ({ support, model }: SeriesLine, kind: string): boolean =>
    support !== undefined && model.some((point) => "y" in point && supportAt(support, point.x) === kind);
  const refuted = lines.filter(({ support }) => support?.isRefuted);
  const names = [...new Set(refuted.map(({ series }) => series))].join(", ");
  return [
    ...(lines.some((line) => has(line, "confirmed")) ? ["Thin lines: confirmed by traced requests"] : []),
    ...(lines.some((line) => has(line, "neither") && !refuted.includes(line))
      ? ["Dotted lines: not checked"]
      : []),
    ...(refuted.length > 0 ? [`Traced requests contradict the dotted line${names && ` of ${names}`}`] : []),
  ];
}

/** Adds the sentences that say what the marks are, such as `Points: simulation` and `Lines: model`. */
export function withMarks<Text extends FrameText>(
  text: Text,
  lines: readonly SeriesLine[],
  styling: Styling,
  { level, points, form, missingSign = "n/a" }: MarkWords,
): Text {
  const some = (test: (line: SeriesLine) => boolean): boolean => lines.some(test);
  const simulated = lines.filter((line) => line.simulated.length > 0);
  const experiments = experimentsIn(lines).filter((name) => name !== "measured");
  const isDashed = form === "lines" && !styling.followsModels && some(hasPrediction);
  const isJoined = isDashed && styling.joinsPoints;
  const lineWord = isDashed ? "Dashed lines" : "Lines";
  const model = form === "lines" ? lineWord : hasDiamonds(form, lines, styling) ? "Diamonds" : "Ticks";
  const hasModel = some(
    (line) => hasPrediction(line) && (form !== "lines" || hasPoints(line) || !some(hasPoints)),
  );
  const hasStars = some(({ measured }) => measured.length > 0);
  const fills = fillMarks(simulated, styling, form);
  const estimated = simulated.filter((line) => line.simulated.some(({ low }) => low !== undefined));
  // A user's own note may state the level too.
  const isStated = [text[LEVEL_NOTE], "confidence interval"].some(
    (part) => part && text.note?.includes(part),
  );
  const bars = estimated.every(({ isBanded }) => isBanded) ? "Bands" : "Error bars";
  const hasLimits = hasSeveralSeries(styling) && some((line) => limitsOf(line.model).length > 0);
  const hasBounds = some(({ bounds }) => bounds.length > 0);
  const origin = text[OF_ANY_ORIGIN] ? "data" : points === "simulated" ? "simulation" : "measured";
  const ofPoints = `${form === "bars" ? "Bars" : isJoined ? "Solid lines" : "Points"}: ${origin}`;
  const marks = [
    simulated.length > 0 && (hasStars || some(hasPrediction)) && ofPoints,
    hasModel && `${model}: model`,
    ...supportMarks(lines),
    hasStars && `Stars: measured${experiments.length === 1 ? ` (${experiments[0]})` : ""}`,
    some(({ measured }) => measured.some(({ fitted }) => fitted)) && "Hollow stars: fitted",
    ...fills,
    text[BARS_NOTE]?.(bars) ?? (estimated.length > 0 && !isStated && `${bars}: ${level}% CI`),
    some((line) => line.simulated.some(({ range }) => range !== undefined)) &&
      "Pale bars: range of simulated runs",
    some(({ overloaded }) => overloaded.length > 0) && OVERLOADED[0],
    (missingSign !== "n/a" || text[MISSING_NOTE] !== undefined) &&
      some(({ missing }) => missing.length > 0) &&
      `${missingSign}: ${text[MISSING_NOTE] ?? "no value"}`,
    hasBounds && `Downward triangles: none seen, drawn at the upper ${level}% confidence limit`,
    hasLimits && SATURATION,
    some((line) => crossesOf(line).length > 0) && "Crosses at the edge: model unstable",
  ];
  const briefMarks = [
    hasModel && some(hasPoints) && (isJoined ? `Solid: ${origin}. Dashed: model` : `${model}: model`),
    ...supportMarks(lines),
    hasStars && `Stars: ${experiments.length === 1 ? experiments[0] : "measured"}`,
    hasLimits && form === "lines" && "Vertical: saturation",
    hasBounds && "Downward triangles: upper bounds",
    // Above a point, or without any, a triangle could be taken for a value.
    some((line) =>
      line.overloaded.some((at) => simulated.length === 0 || line.simulated.some(({ x }) => x === at)),
    ) && OVERLOADED[1],
    ...fills,
  ];
  return {
    ...text,
    repeatedMarks: [...(hasModel && some(hasPoints) ? [ofPoints, `${model}: model`] : []), SATURATION],
    [SHORT_FORMS]: [OVERLOADED, ...(text[SHORT_FORMS] ?? [])],
    legendTitle: styling.legendTitle,
    briefMarks: briefMarks.filter((mark): mark is string => mark !== false),
    marks: [...marks.filter((mark): mark is string => mark !== false), ...(text.marks ?? [])],
  };
}
