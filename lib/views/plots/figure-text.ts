/** Helpers that all charts of a result share: titles, notes, labels, and axis scales. */

import { type ShortForm, sentences } from "../../charts/caption.ts";
import {
  CAVEATS,
  DEFAULT_TITLE,
  type FigureText,
  SHORT_FORMS,
  TEXT_KEYS,
  WARNINGS,
  withOverrides,
} from "../../charts/figure-text.ts";
import { isBareValue } from "../../charts/narrow.ts";
import { withPrintUnits } from "../../charts/text.ts";
import { extent } from "../../charts/ticks.ts";
import type { WrittenUnit } from "../../core/units.ts";
import { type Dimension, formatTyped } from "../../core/units.ts";
import { asNote, type Note, notesOn, type Warning } from "../../core/warning.ts";
import { listed } from "../../core/words.ts";
import { briefly, clauseOf, isAboutStalls, isMinor, tersely } from "../../measure/diagnosis/caveats.ts";
import { firstWarnings, type Labeled, labeledWarning } from "../../measure/diagnosis/warning-text.ts";
import { protocolTitle } from "../../measure/metrics/protocol-title.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import type { ResultData } from "../../results/result-data.ts";
import { pointText, valueText } from "../../results/row-warnings.ts";
import type { FixedSetting } from "../../results/setup.ts";
import { PLAIN_TITLES, PROPER_NAMES } from "./display-names.ts";

export { pointText, protocolTitle, valueText };

/** Text and size options that a caller may set for a chart. Warnings always come from the result. */
export type FigureWords = Omit<FigureText, "warning">;

/** The keys of `FigureWords`. They exclude `warning`, so that a caller cannot hide a warning. */
export const WORD_KEYS: readonly string[] = [...TEXT_KEYS.filter((key) => key !== "warning"), "colors"];

/** Selects points by parameter. A single value fixes a parameter, and a list keeps several of its values. */
export type FixedValues = Readonly<Record<string, PointValue | readonly PointValue[]>>;

/** Writes the option that fixes some parameters of a point, such as `{ at: { nodes: 3 } }`. */
export function atExample(point: PointShape, names: readonly string[]): string {
  const keyOf = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name));
  return `{ at: { ${names.map((name) => `${keyOf(name)}: ${JSON.stringify(point[name])}`).join(", ")} } }`;
}

/** Maximum number of warnings of one kind in a caption. */
const MAX_WARNINGS_PER_KIND = 2;
/** That maximum for the warnings of points, where each has another cause. */
const MAX_CLAUSES_PER_KIND = 4;

/** Words the minor warnings for a caption. */
export const minorNotes = (points: readonly Labeled[], general: readonly Warning[] = []): string[] =>
  captionWarnings(points, general, { minor: true }).map(({ message }) => capitalized(message));

const ofRank = (warnings: readonly Warning[], minor: boolean): Warning[] =>
  warnings.filter((warning) => !isAboutStalls(warning) && isMinor(warning) === minor).map(briefly);

/** Returns the full messages of the warnings that a caption shortens, for the method. */
export const warningDetails = (points: readonly Labeled[], general: readonly Warning[] = []): Note[] =>
  notesOn("warning", [
    ...new Set(
      [...general, ...points.flatMap(({ warnings }) => warnings)].flatMap((warning) =>
        briefly(warning).message === warning.message ? [] : warning.message,
      ),
    ),
  ]);

/** Puts the warnings of a result that has no points into a chart's caption. */
export const warned = (warnings: readonly Warning[], most = MAX_WARNINGS_PER_KIND): FigureText =>
  ({
    [WARNINGS]: firstWarnings(warnings.map(briefly), most).map(({ message }) => withPrintUnits(message)),
  }) as FigureText;

/** Names some of a chart's points, as in `rate = 10/s and 20/s`, or counts them if they are many. */
export function pointList(labels: readonly string[], total: number): string {
  if (labels.length > 3) return `${labels.length} of ${total} points`;
  const [name] = /^[^,]* = /.exec(labels[0]) ?? [""];
  const [first] = /^[^,]*, /.exec(labels[0]) ?? [""];
  if (labels.length > 1 && first !== "" && labels.every((label) => label.startsWith(first)))
    return `${first.slice(0, -2)} with ${pointList(
      labels.map((label) => label.slice(first.length)),
      total,
    )}`;
  const [last] = /, [^,]*$/.exec(labels[0]) ?? [""];
  if (labels.length > 1 && last !== "" && labels.every((label) => label.endsWith(last)))
    return `${pointList(
      labels.map((label) => label.slice(0, -last.length)),
      total,
    )} with ${last.slice(2)}`;
  if (labels.some((label) => label.includes(", "))) return labels.join("; ");
  const isOfOneParameter = labels.every((label) => label.startsWith(name));
  return listed(labels.map((label, i) => (i > 0 && isOfOneParameter ? label.slice(name.length) : label)));
}

/** Reports a repeated warning once, with all its points. Leaves one that all `total` points have. */
function withoutRepeats(
  points: readonly Labeled[],
  total: number,
  nameOf: (labels: readonly string[]) => string,
): Labeled[] {
  const having = new Map<string, { readonly warning: Warning; readonly labels: string[] }>();
  for (const { label, warnings } of points)
    for (const warning of warnings) {
      if (!having.has(warning.message)) having.set(warning.message, { warning, labels: [] });
      if (having.get(warning.message)?.labels.at(-1) !== label)
        having.get(warning.message)?.labels.push(label);
    }
  const isShared = (labels: readonly string[]): boolean => labels.length === total;
  return [...having.values()]
    .sort((a, b) => Number(isShared(b.labels)) - Number(isShared(a.labels)))
    .map(({ warning, labels }) => ({
      label: isShared(labels) ? "" : nameOf(labels),
      warnings: [warning],
    }));
}

/** Gives all points with one kind of warning the same words. Fractions become a range, and other numbers an example. */
function withOneClause(points: readonly Labeled[]): readonly Labeled[] {
  const all = points.flatMap(({ warnings }) => warnings);
  const messages = new Map(
    [...new Set(all.flatMap(({ code }) => code ?? []))].map((code) => [
      code,
      clauseOf(all.filter((one) => one.code === code)),
    ]),
  );
  return points.map(({ label, warnings }) => ({
    label,
    warnings: warnings.map((one) => ({ ...one, message: messages.get(one.code ?? "") ?? one.message })),
  }));
}

/** Words the warnings of several points for a chart. The names of settings are spelled as words. */
export const captionWarnings = (
  points: readonly Labeled[],
  general: readonly Warning[] = [],
  { minor = false, isCircled = false, isTerse = false } = {},
): Warning[] =>
  firstWarnings(
    [
      ...ofRank(general, minor).map((warning) => (isTerse && !warning.at ? tersely(warning) : warning)),
      ...withoutRepeats(
        withOneClause(
          points
            .filter(({ warnings }) => warnings.length > 0)
            .map(({ label, warnings }) => ({ label, warnings: ofRank(warnings, minor) })),
        ),
        points.length,
        (labels) =>
          isTerse && (isCircled || minor)
            ? `${labels.length} ${isCircled ? "circled " : ""}${labels.length === 1 ? "point" : "points"}`
            : pointList(labels, points.length) + (isCircled ? " (circled)" : ""),
      ).map(({ label, warnings: [warning] }) => labeledWarning(isTerse ? tersely(warning) : warning, label)),
    ],
    MAX_CLAUSES_PER_KIND,
  ).map((warning) => ({ ...warning, message: inWords(warning.message) }));

/** Returns the short forms of the warnings. They count the points that are circled, or whose warning is minor. */
export function shortWarnings(
  points: readonly Labeled[],
  general: readonly Warning[],
  isCircled = false,
): ShortForm[] {
  return [false, true].flatMap((minor) => {
    const [full, terse] = [false, true].map((isTerse) =>
      captionWarnings(points, general, { minor, isCircled: isCircled && !minor, isTerse }),
    );
    const textOf = ({ message }: Warning): string => (minor ? capitalized(message) : `Warning: ${message}`);
    return full.map((warning, i): ShortForm => [textOf(warning), textOf(terse[i])]);
  });
}

const inWords = (message: string): string =>
  withPrintUnits(message.replace(/\b[a-z]{2,}(?:[A-Z][a-z]+)+\b/g, parameterTitle));

/** Returns the caption's note about stalls. It applies to nearly every product, so it is only a caveat. */
export const stallNotes = (rows: readonly { readonly warnings?: readonly Warning[] }[]): string[] =>
  rows.some(({ warnings = [] }) => warnings.some(isAboutStalls))
    ? ["No stalls are simulated, so tail latencies are lower bounds"]
    : [];

/** Most settings that a caption lists. The method has all of them. */
const MAX_STATED = 6;

/** States the settings that the user gave, if they are few. */
export function statedNotes(setup: readonly FixedSetting[] = []): Note[] {
  const stated = setup.filter(
    ({ isStated, isComputed, system, name, text }) =>
      !isComputed && isStated && !system && !["system", "faults"].includes(name) && text !== "…",
  );
  const text = `With ${stated.map((one) => `${parameterTitle(one.name)} = ${withPrintUnits(one.text)}`).join(", ")}`;
  return stated.length === 0 || stated.length > MAX_STATED ? [] : [{ code: "stated", text, brief: text }];
}

/** Returns a note if the result was downsampled for its default charts. */
export const downsamplingNotes = ({ complete, rows, facts }: ResultData): string[] =>
  complete && rows.length < facts.points ? [`${rows.length} of ${facts.points} points are shown`] : [];

/** The text that Protolab writes for a chart. `fixed` describes the parameters that do not vary. */
interface Generated {
  readonly title: string;
  readonly fixed: string;
  /** A plain sentence goes into the caption. A note goes into the method, and its short form into the caption. */
  readonly notes: readonly (Note | string)[];
  readonly caveats: readonly string[];
  readonly warnings: readonly string[];
  readonly shortForms?: readonly ShortForm[];
  /** The unsafe settings, which get a banner. */
  readonly alarms: readonly string[];
}

/** The topics of notes that warn about plotted values. They are never folded. */
const CAVEAT_CODES = [
  "unsteady",
  "censored",
  "lost-requests",
  "downsampled",
  "implementation",
  "ignored-setting",
  "ranking",
  "overlap",
  "none-seen",
  "out-of-range",
];

/** Length from which a caption leaves the settings to the method. */
const MAX_NOTE_WORDS = 36;

/** The short forms of notes whose full text can be long. */
const BRIEFS: Readonly<Record<string, string>> = {
  fit: "The model is fitted to these points",
  faults: "The runs include faults, so the values can depend on the run length",
};

/** Applies the caller's overrides to generated text. A narrow figure moves the title into its caption. */
export function generatedText(
  given: FigureWords,
  { title, fixed, notes, caveats, warnings, alarms, shortForms = [] }: Generated,
): FigureText {
  const isCaveat = (note: Note | string): boolean => CAVEAT_CODES.includes(asNote(note).code);
  const others = notes.filter((note) => !isCaveat(note));
  const briefOf = (note: Note | string): string =>
    typeof note === "string" ? note : (note.brief ?? BRIEFS[note.code] ?? "");
  // The panels of latency and load must state the same settings, so the load's own note does not count.
  const isLong =
    others
      .filter((note) => asNote(note).code !== "busiest")
      .flatMap((note) => briefOf(note) || [])
      .join(" ")
      .split(" ").length > MAX_NOTE_WORDS;
  const briefs = others.filter((note) => !isLong || asNote(note).code !== "stated").map(briefOf);
  const method = others.flatMap((note) =>
    typeof note === "string" || note.brief === note.text || note.code === "stated" ? [] : note.text,
  );
  const own = {
    title,
    [DEFAULT_TITLE]: title,
    ...(fixed === "" ? {} : { subtitle: fixed }),
    note: sentences([...new Set(briefs)].map(capitalized)),
    method: sentences(method.map(capitalized)),
    [CAVEATS]: [...notes.filter(isCaveat).map((note) => capitalized(asNote(note).text)), ...caveats],
    [WARNINGS]: warnings,
    [SHORT_FORMS]: [
      ...shortForms,
      ...notes.map(asNote).flatMap(({ code, text }) => (code === "stated" ? [[text, ""]] : [])),
    ],
    ...(alarms.length > 0 ? { warning: alarms } : {}),
  };
  const words = Object.entries(given).filter(
    ([key, value]) => WORD_KEYS.includes(key) && value !== undefined,
  );
  return withOverrides(own, Object.fromEntries(words));
}

/** Turns the noun phrases of a note on confidence intervals into sentences. */
export const introduced = (start: string, { code, text, brief = text }: Note): Note => ({
  code,
  text: `${start} ${text}`,
  brief: `${start} ${brief}`,
});

/** Capitalizes a sentence, unless it starts with a tag such as `unsafe:`, or with `p99`. */
export const capitalized = (text: string): string =>
  text.replace(/^[a-z](?!\w*:|\d)/, (first) => first.toUpperCase());

/** Returns a study's title for its charts. It is empty if it is a default, or only lists the systems that they name. */
export function subjectOf({ study: { title }, rows }: ResultData): string {
  const systems = new Set(rows.map(({ point }) => point.system));
  const isList = systems.size > 1 && title === [...systems].join(", ");
  return title === "study" || isList ? "" : protocolTitle(title);
}

/** Prefixes a chart's title with the study's title, if the study has one. */
export const studyTitle = (result: ResultData, text: string): string =>
  subjectOf(result) === "" ? capitalized(text) : `${subjectOf(result)}: ${text}`;

/** Whether charts show a setting or a metric in percent. */
export const isFraction = (name: string): boolean => /(?:Share|^packetLoss|^conflictRate)$/.test(name);

/** Spells a parameter's name as words, such as `service time` for `serviceTime` and `RTT` for `rtt`. */
export function parameterTitle(name: string): string {
  return (PLAIN_TITLES.get(name) ?? name)
    .replace(/(?<=[a-z\d])[A-Z](?![A-Z])/g, (letter) => ` ${letter.toLowerCase()}`)
    .replace(/(?<=[a-z])(?=[A-Z])|_/g, " ")
    .replace(/\b(?:rtt|cpu|gpu|ttl)\b/g, (word) => word.toUpperCase())
    .replace("utilisation", "utilization");
}

/** Names the values of a dimension, for an axis that shows several quantities. */
export const dimensionTitle = (dimension: Dimension = "one"): string =>
  dimension === "one" ? "value" : parameterTitle(dimension);

export const unitTitle = ({ text }: WrittenUnit): string => text.replace(/^[uμ]s$/, "µs");

/** Gives the dimensions of parameters. */
interface Units {
  unitOf(parameter: string): Dimension;
  readonly headings?: Readonly<Record<string, string>>;
  readonly hasClientSites?: boolean;
  readonly isOwn?: boolean;
}

/** Returns the caller's name for a parameter, a value, a metric, or a model, if there is one. */
export const headingOf = ({ headings = {} }: Pick<Units, "headings">, key: PointValue): string | undefined =>
  Object.hasOwn(headings, `${key}`) ? headings[`${key}`] : undefined;

/** Formats a parameter's value for a legend or a caption. */
export function valueLabel(units: Units, name: string, value: PointValue): string {
  const heading = typeof value === "number" ? undefined : headingOf(units, value);
  if (heading !== undefined) return heading;
  if (typeof value === "boolean") return value ? "on" : "off";
  if (name === "site" && units.hasClientSites) return `clients in ${PROPER_NAMES.get(`${value}`) ?? value}`;
  if (typeof value === "string")
    return /^(protocol|system)$/.test(name) ? protocolTitle(value) : (PROPER_NAMES.get(value) ?? value);
  const dimension = units.unitOf(name);
  if (dimension !== "one" && value !== 0) return withPrintUnits(formatTyped(value, dimension));
  return !units.isOwn && isFraction(name) && value <= 1
    ? `${Number((100 * value).toPrecision(12))}%`
    : `${Number(value.toPrecision(12))}`;
}

/** Labels a point by some of its parameters, such as `Raft, n = 3`. */
export const pointLabel = (units: Units, point: PointShape, names: readonly string[]): string =>
  names
    .filter((name) => point[name] !== undefined)
    .map((name) => {
      const text = valueLabel(units, name, point[name]);
      if (name === "leaderIn") return `leader in ${text}`;
      const isBare = typeof point[name] !== "string" || (isBareValue(text) && !text.endsWith(` ${name}`));
      return isBare ? `${headingOf(units, name) ?? parameterSymbol(name)} = ${text}` : text;
    })
    .join(", ");

/** Returns the title of a compared model. */
export const modelTitle = ({ study }: ResultData, id: string): string =>
  study.compared.find(({ model }) => model.id === id)?.model.title ?? id;

/** Returns a parameter's name for legend entries such as `n = 3`. */
export const parameterSymbol = (name: string): string => (name === "nodes" ? "n" : parameterTitle(name));

/**
 * Chooses an axis scale. It is logarithmic if the values are positive and span two decades, or if they span more
 * than a factor of 20 and half of them would crowd at the low end. With `prefersLinear`, they must span two decades.
 * Rates default to that, because a log axis distorts the ratios of capacities.
 */
export function scaleOf(
  values: readonly number[],
  dimension?: Dimension,
  prefersLinear = dimension === "rate",
): "linear" | "log" {
  const [low, high] = extent(values);
  const isCrowded = 2 * values.filter((value) => value < low + (high - low) / 6).length >= values.length;
  return low > 0 && (high / low >= 100 || (!prefersLinear && isCrowded && high / low > 20))
    ? "log"
    : "linear";
}

/** Names the axis of a parameter. */
export const axisName = (name: string, dimension: Dimension): string =>
  name === "rate" && dimension === "rate" ? "requests per second" : parameterTitle(name);
