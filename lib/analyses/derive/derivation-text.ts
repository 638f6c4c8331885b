/** Describes a derivation in sentences, for a terminal and for a notebook. */

import { formatQuantity } from "../../core/units.ts";
import { STATISTICS } from "../../derive/causal/sampling.ts";
import type { Formula, LoadFormulas, PathFormula } from "../../derive/print/formulas.ts";
import { coveredRequests, restrictionOf } from "../../derive/print/geography.ts";
import { SLOW_PATH_SIZE } from "../../derive/terms/measured-paths.ts";
import { LATENCY_TOLERANCE } from "../../derive/waits/validation.ts";
import type { ItemRow, Written } from "../../formula/item-list.ts";
import { nameOf, usedNames, wordsIn } from "../../formula/item-list.ts";
import type { Derivation, DerivedLatency } from "./derivation.ts";
import { intervalText, timeText } from "./sites.ts";
import { percent } from "./summary.ts";

/** Returns the mean commit latency as one formula. */
export function latencyFormula(
  { write, read }: Pick<DerivedLatency, "write" | "read">,
  mixesReads: boolean,
): Formula {
  if (!mixesReads || read === null)
    return { text: `${write.text} + W`, latex: `${write.latex} + W`, exact: write.exact };
  return {
    text: `(1 − r)(${write.text}) + r·(${read.text}) + W`,
    latex: `(1 - r)\\left(${write.latex}\\right) + r\\left(${read.latex}\\right) + W`,
    exact: write.exact && read.exact,
  };
}

/** How a summary writes its formulas and headings. */
interface Style {
  math(formula: Written): string;
  heading(text: string): string;
}

const PLAIN: Style = { math: ({ text }) => text, heading: (text) => text };
const MARKDOWN: Style = { math: ({ latex }) => `$${latex}$`, heading: (text) => `**${text}**` };

/** A line of the summary, and the lines that are indented below it. */
type Paragraph = readonly string[];

/** Writes the path that is critical at the user's settings and, on request, the maximum over all paths. */
function pathLines(
  style: Style,
  name: string,
  path: PathFormula,
  wait: boolean,
  isVerbose: boolean,
): Paragraph {
  const withWait = ({ text, latex }: Written): string =>
    style.math(wait ? { text: `${text} + W`, latex: `${latex} + W` } : { text, latex });
  const line = (formula: Formula): string => `${formula.exact ? "=" : "≈"} ${withWait(formula)}`;
  const first = `${style.heading(name)} ${line(path.critical)}`;
  if (path.text === path.critical.text) return [first];
  return isVerbose
    ? [first, `That path is critical at your settings. Over all probed costs, it ${line(path)}`]
    : [`${first}, at your settings`];
}

function atSentence({ at, geography }: Derivation): string[] {
  const { commitLatency, simulated, rate, utilization } = at;
  if (rate === null || geography?.needsTimeout) return [];
  const time = (seconds: number, digits = 3): string => formatQuantity(seconds, "time", digits);
  const load = `${rateText(rate)}${at.capacity === null ? "" : ` (${percent(utilization as number)} utilization)`}`;
  const formula =
    commitLatency === null
      ? "has no steady state"
      : `gives a mean ${geography ? "commit " : ""}latency of ${time(commitLatency)}`;
  const seen = simulated === null ? "has no steady state" : `gives ${intervalText(simulated)}`;
  return [`At ${load}, the formula ${formula}. The simulation ${seen}.`];
}

const rateText = (rate: number): string =>
  `${Number(rate.toPrecision(3)).toLocaleString("en-US", { maximumSignificantDigits: 3 })}/s`;

/** States the capacity at the user's settings, unless simulation contradicts the formula everywhere. */
function capacitySentence({ at, capacity, validation, warnings }: Derivation): string {
  const { points } = validation.capacity;
  if (points.length > 0 && points.every(({ error }) => Math.abs(error) > 0.5))
    return "Every simulated capacity differs from this formula by over 50%, so the capacity is unknown. Sweep the rate to find it.";
  if (warnings.some(({ code }) => code === "ignored-window"))
    return "It does not apply at your settings, because the formula and its validation leave out TCP's window. Sweep the rate to find the capacity.";
  if (warnings.some(({ code }) => code === "unknown-capacity"))
    return "It assumes identical, healthy nodes whose cores share all work, so at your settings the capacity is unknown. Sweep with measure=capacity to find it.";
  if (at.capacity === null) return "At your settings, nothing limits it.";
  return `At your settings, ${capacity.bottleneck} limits it to ${rateText(at.capacity)}.`;
}

/** States a disagreement with the simulation of the user's own system, before any formula. */
function leadingMiss(style: Style, result: Derivation): Paragraph[] {
  const { geography, at, warnings } = result;
  const heading = style.heading("Not confirmed:");
  if (geography?.miss || geography?.needsTimeout) return [[`${heading} ${warnings[0].message}.`]];
  const isOff =
    at.commitLatency !== null && (at.simulated === null || Math.abs(at.error ?? 0) > LATENCY_TOLERANCE);
  return isOff ? [[`${heading} ${atSentence(result)}`]] : [];
}

function geographyParagraphs(style: Style, result: Derivation): Paragraph[] {
  if (result.geography === null) return [];
  const { formulas, sites, placement, faults, hasDisk } = result.geography;
  return [
    ...formulas.map(({ kind, text, latex, parts, nodes, share, ...conditions }) => [
      `${style.heading(`${coveredRequests(kind, share, result.latency.slowPath !== null)}${share < 1 ? "" : " in any geography"}:`)} ${style.math({ text: `T(c) = ${text} + W`, latex: `T(c) = ${latex} + W` })}`,
      ...parts.map((part) => style.math(part)),
      `Found for n = ${nodes.join(", ")}${restrictionOf(conditions)}${hasDisk ? "" : ", without disks; set fsync to include them"}.${share < 1 ? " The numbers below include the other paths." : ""}`,
    ]),
    [
      "Here, c is the client's site, L the node that gets the request, R a round trip, and d a one-way delay. The numbers also include CPU time, transmission, and group commit, which replaces the fsync terms of W.",
      ...(new Set(placement).size > 1
        ? [`Nodes: ${placement.map((site, node) => `${node} in ${site}`).join(", ")}.`]
        : []),
      ...(faults.length > 0
        ? [`The formula shows a healthy system. The numbers below hold after: ${faults.join("; ")}.`]
        : []),
    ],
    [
      style.heading(
        `${result.at.rate === null ? "Idle client" : "Client"} latency, by formula (and simulated):`,
      ),
      ...sites.map(
        (one) =>
          `${one.site}: ${STATISTICS.map((name) => `${name} ${timeText(one[name].predicted)} (${intervalText(one[name].simulated)})`).join(", ")}`,
      ),
      ...atSentence(result),
    ],
    ["The remaining formulas and their validation assume equal links and constant costs."],
  ];
}

const itemParagraph = (
  style: Style,
  title: string,
  rows: readonly (ItemRow & Partial<Formula>)[],
): Paragraph => [
  style.heading(`${title}:`),
  ...rows.map((row) => `${row.label}:  ${row.exact === false ? "≈ " : ""}${style.math(row)}`),
];

const isWait = ({ text }: Written): boolean => /^W\b|^W_/.test(text);

function latencyParagraphs(style: Style, result: Derivation, isVerbose: boolean): Paragraph[] {
  const { write, read, slowPath, wait } = result.latency;
  const hasReads = result.symbols.some(({ name }) => name === "readShare");
  const meanings = new Map(result.symbols.map(({ text, meaning }) => [text, meaning]));
  const explained = (equation: Written): string =>
    `${style.math(equation)}: ${meanings.get(nameOf(equation))}`;
  const others = wait.filter((one) => !isWait(one)).map(style.math);
  const ofWait = [...wait.filter(isWait).map(explained), ...(others.length > 0 ? [others.join("; ")] : [])];
  const paragraphs = [
    [
      ...pathLines(style, result.request === "write" ? "Write latency" : "Latency", write, true, isVerbose),
      ...ofWait,
    ],
  ];
  if (slowPath !== null)
    paragraphs.push([
      ...pathLines(style, "Conflicting write", slowPath, false, isVerbose),
      `It is the idle latency of the slower of two simultaneous writes to one key at different nodes, for n ≥ ${SLOW_PATH_SIZE}. More conflicts can take longer.`,
    ]);
  if (read?.text === write.text) paragraphs.push([`${style.heading("Read latency:")} the same formula.`]);
  else if (read !== null)
    paragraphs.push([
      ...pathLines(style, hasReads ? "Read latency" : "Idle read latency", read, hasReads, isVerbose),
    ]);
  return paragraphs;
}

function workParagraphs(
  style: Style,
  { request, load, items, symbols }: Derivation,
  isVerbose: boolean,
): Paragraph[] {
  const ofLoad = (name: string, own: LoadFormulas | null): Paragraph[] =>
    own === null
      ? []
      : [itemParagraph(style, name, [{ label: "messages between nodes", ...own.messages }, ...own.work])];
  const batched = ofLoad(`Per ${request} in full batches`, load.batched);
  const hasReads = symbols.some(({ name }) => name === "readShare");
  if (items === null)
    return [
      ...ofLoad(`Per ${request}`, load.write),
      ...batched,
      ...ofLoad("Per read", hasReads ? load.read : null),
    ];
  const sections = items.sections.filter(({ isDetail }) => isVerbose || !isDetail);
  return [
    ...sections.map(({ title, rows }) => itemParagraph(style, title, rows)),
    ...(isVerbose ? batched : []),
  ];
}

/** Lists the blocks of the summary, which are its formulas, their parts, and their evidence. */
function blocksOf(style: Style, result: Derivation, isVerbose: boolean): Paragraph[][] {
  const { load, capacity, items, validation, warnings } = result;
  const formulasIn = (own: Style): Paragraph[] => [
    ...latencyParagraphs(own, result, isVerbose),
    [
      `${own.heading("Capacity")} ${capacity.exact ? "=" : "≈"} ${own.math(capacity)}`,
      [
        capacitySentence(result),
        ...(load.fromNodes === null ? [] : [`The formulas hold for n ≥ ${load.fromNodes}.`]),
      ].join(" "),
    ],
  ];
  // A first pass collects the formulas that the summary shows.
  const shown: Written[] = [];
  const collecting: Style = { ...PLAIN, math: (formula) => String(shown.push(formula)) };
  formulasIn(collecting);
  workParagraphs(collecting, result, isVerbose);
  const counts = usedNames(shown, result.items?.counts);
  const words = wordsIn([...shown, ...counts]);
  const defined = [...result.latency.wait.filter(isWait), ...counts].map(nameOf);
  const symbols = result.symbols.filter(({ text }) => words.has(text) && !defined.includes(text));
  const meanings = [
    ...new Map(symbols.map((one) => [one.text, `${style.math(one)} ${one.meaning}`])).values(),
  ];
  const evidence = [
    [`${style.heading("Validation:")} ${validation.text}`, ...(result.geography ? [] : atSentence(result))],
    [`${style.heading("Symbols:")} ${meanings.join("; ")}.`],
    ...(items ? [[items.notes.join(" ")]] : []),
    ...warnings.map(({ message }) => [`${style.heading("Warning:")} ${message}.`]),
  ];
  const names = counts.map((row) => [`${style.math(row)}: ${row.label}`]);
  const blocks = [
    leadingMiss(style, result),
    geographyParagraphs(style, result),
    formulasIn(style),
    [...workParagraphs(style, result, isVerbose), ...names],
    evidence,
  ];
  return blocks.filter((block) => block.length > 0);
}

const MORE =
  "More: --verbose, or toString({ verbose: true }), for the other paths and the work of every role";

export function summaryOf(result: Derivation, isVerbose = false): string {
  const blocks = blocksOf(PLAIN, result, isVerbose).map((block) =>
    block.map((lines) => lines.join("\n  ")).join("\n"),
  );
  const hasMore = !isVerbose && result.items?.sections.some(({ isDetail }) => isDetail);
  return `${result.title}, derived from simulation\n${blocks.join("\n\n")}${hasMore ? `\n${MORE}` : ""}`;
}

const markdownText = (blocks: readonly Paragraph[][]): string =>
  blocks
    .flat()
    .map(([first, ...rest]) =>
      [first, ...(rest.length === 0 ? [] : ["", ...rest.map((line) => `- ${line}`)])].join("\n"),
    )
    .join("\n\n");

export function markdownOf(result: Derivation): string {
  const summary = markdownText(blocksOf(MARKDOWN, result, false));
  const details = result.items?.sections.filter(({ isDetail }) => isDetail) ?? [];
  if (details.length === 0) return summary;
  const counts = usedNames(
    details.flatMap(({ rows }) => rows),
    result.items?.counts,
  );
  const sections = [...details, ...(counts.length > 0 ? [{ title: "Names", rows: counts }] : [])];
  const folded = markdownText([sections.map(({ title, rows }) => itemParagraph(MARKDOWN, title, rows))]);
  return `${summary}\n\n<details><summary>Other paths and roles</summary>\n\n${folded}\n\n</details>`;
}
