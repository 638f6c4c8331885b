/** Describes a derivation in sentences, for a terminal and for a notebook. */
import { latexInMath } from "../../core/latex-text.ts";
import { formatQuantity } from "../../core/units.ts";
import { PACKET_INPUTS, PATH_INPUTS } from "../../derive/algebra/symbols.ts";
import { STATISTICS } from "../../derive/causal/sampling.ts";
import type { Formula, LoadFormulas, PathFormula, RoleFormulas } from "../../derive/print/formulas.ts";
import { coveredRequests, restrictionOf } from "../../derive/print/geography.ts";
import type { Typeset } from "../../derive/print/notation.ts";
import { SLOW_PATH_SIZE } from "../../derive/terms/measured-paths.ts";
import { LATENCY_TOLERANCE } from "../../derive/waits/validation.ts";
import type { ItemRow } from "../../formula/item-list.ts";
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
  math(formula: Typeset): string;
  heading(text: string): string;
}

const PLAIN: Style = { math: ({ text }) => text, heading: (text) => text };
const MARKDOWN: Style = { math: ({ latex }) => `$${latex}$`, heading: (text) => `**${text}**` };

const isZero = ({ text }: Typeset): boolean => text === "0";
const about = (style: Style, formula: Formula): string =>
  `${formula.exact ? "" : "≈ "}${style.math(formula)}`;

function roleText(
  style: Style,
  { role, uniform, bytesSent, bytesReceived, cpuTime, workerTime, syncs }: RoleFormulas,
): string {
  const times = syncs.text === "1" ? "once" : syncs.text === "2" ? "twice" : `${about(style, syncs)} times`;
  const parts = [
    [bytesSent, `sends ${about(style, bytesSent)} bytes`],
    [bytesReceived, `receives ${about(style, bytesReceived)} bytes`],
    [cpuTime, `uses ${about(style, cpuTime)} of CPU time`],
    [workerTime, `works for ${about(style, workerTime)}`],
    [syncs, `syncs ${times}`],
  ] as const;
  const done = parts.flatMap(([formula, text]) => (isZero(formula) ? [] : [text]));
  const isOne = role === "leader" || role === "entry node";
  const list = new Intl.ListFormat("en").format(done);
  return done.length === 0 ? "" : `${isOne ? "The" : uniform ? "Each" : "The busiest"} ${role} ${list}.`;
}

const loadSentences = (
  style: Style,
  { messages, roles }: LoadFormulas,
  none = "no messages between nodes.",
): string[] => [
  isZero(messages)
    ? none
    : `${about(style, messages)} ${messages.text === "1" ? "message" : "messages"} between nodes.`,
  ...roles.map((role) => roleText(style, role)).filter((text) => text !== ""),
];

/** Describes the work per request, as text and as a LaTeX `aligned` environment. */
export function loadFormula(load: LoadFormulas): Typeset {
  const row = (name: string, { latex, exact }: Formula): string =>
    `\\text{${latexInMath(name)}} &${exact ? "=" : "\\approx"} ${latex}`;
  const rows = load.roles.flatMap(({ role, bytesSent, bytesReceived, cpuTime, workerTime, syncs }) =>
    Object.entries({
      "bytes sent": bytesSent,
      "bytes received": bytesReceived,
      "CPU time": cpuTime,
      "worker time": workerTime,
      fsyncs: syncs,
    })
      .filter(([, formula]) => !isZero(formula))
      .map(([name, formula]) => row(`${role}, ${name}`, formula)),
  );
  return {
    text: loadSentences(PLAIN, load).join(" "),
    latex: `\\begin{aligned}\n${[row("messages", load.messages), ...rows].join(" \\\\\n")}\n\\end{aligned}`,
  };
}

/** A formula with more characters than this is left out of the summary. */
const LONGEST_FORMULA = 220;

/** A line of the summary, and the lines that are indented below it. */
type Paragraph = readonly string[];

function pathParagraph(style: Style, name: string, path: PathFormula, wait: boolean): Paragraph {
  const withWait = ({ text, latex }: Typeset): string =>
    style.math(wait ? { text: `${text} + W`, latex: `${latex} + W` } : { text, latex });
  const line = (formula: Formula): string => `${formula.exact ? "=" : "≈"} ${withWait(formula)}`;
  const general =
    path.text.length > LONGEST_FORMULA
      ? "The model takes the maximum over this path and others."
      : `Over all costs that were probed, the latency ${line(path)}`;
  return [
    `${style.heading(name)} ${line(path.critical)}`,
    ...(path.text === path.critical.text ? [] : [`That path is critical at your settings. ${general}`]),
  ];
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

/** Says what the model adds to the sizes that the formulas show. */
function packetSentence({ model }: Derivation): string[] {
  const [data, headers] = ["packetPayload", "packetHeaders"].map((name) => {
    const input = model.inputs[name];
    return input && "default" in input ? Number(input.default) : 0;
  });
  return headers > 0
    ? [`On a link, the model and its figures add ${headers} B of headers to each packet of up to ${data} B.`]
    : [];
}

const itemParagraph = (style: Style, title: string, rows: readonly ItemRow[]): Paragraph => [
  style.heading(`${title}:`),
  ...rows.map((row) => `${row.label}:  ${style.math(row)}`),
];

function paragraphsOf(style: Style, result: Derivation): Paragraph[] {
  const { request, latency, load, capacity, items } = result;
  const loadParagraph = (name: string, own: LoadFormulas | null, none?: string): Paragraph[] => {
    if (own === null) return [];
    const [first, ...rest] = loadSentences(style, own, none);
    return [[`${style.heading(`${name}:`)} ${first}`, ...rest]];
  };
  const hasReads = result.symbols.some(({ name }) => name === "readShare");
  const [wait, ...terms] = latency.wait.map((equation) => style.math(equation));
  const unprinted = ["unsplitPayload", ...PACKET_INPUTS, ...PATH_INPUTS.map(({ input }) => input)];
  const inputs = result.model
    .symbols()
    .filter(({ role, name }) => role === "input" && !unprinted.includes(name))
    .map(({ name }) => name);
  const mentioned = [capacity, ...latency.wait].map(({ text }) => text).join();
  const symbols = result.symbols.filter(
    ({ name, text }) =>
      inputs.includes(name) || (/Latency$|^capacity$/.test(name) && text !== "T" && mentioned.includes(text)),
  );
  return [
    ...leadingMiss(style, result),
    ...geographyParagraphs(style, result),
    pathParagraph(style, request === "write" ? "Write latency" : "Latency", latency.write, true),
    ...(latency.slowPath === null
      ? []
      : [
          [
            ...pathParagraph(style, "Conflicting write", latency.slowPath, false),
            `It is the idle latency of the slower of two simultaneous writes to one key at different nodes, for n ≥ ${SLOW_PATH_SIZE}. More conflicts can take longer.`,
          ],
        ]),
    ...(latency.read === null
      ? []
      : [
          latency.read.text === latency.write.text
            ? [`${style.heading("Read latency:")} the same formula.`]
            : pathParagraph(style, hasReads ? "Read latency" : "Idle read latency", latency.read, hasReads),
        ]),
    ...(items?.sections ?? []).map(({ title, rows }) => itemParagraph(style, title, rows)),
    ...(items?.counts.length ? [itemParagraph(style, "Counts", items.counts)] : []),
    ...(items ? [[items.notes.join(" ")]] : loadParagraph(`Per ${request}`, load.write)),
    ...loadParagraph(`Per ${request} in full batches`, load.batched, "a negligible fraction of a message."),
    ...loadParagraph("Per read", hasReads && items === null ? load.read : null),
    [
      `${style.heading("Capacity")} ${capacity.exact ? "=" : "≈"} ${style.math(capacity)}`,
      capacitySentence(result),
      ...(load.fromNodes === null ? [] : [`The formulas hold for n ≥ ${load.fromNodes}.`]),
    ],
    [
      `${style.heading("Validation:")} ${result.validation.text}`,
      ...(result.geography ? [] : atSentence(result)),
    ],
    [`${style.heading("Wait under load, with fitted factors:")} ${wait}`, ...terms],
    [
      `${style.heading("Symbols:")} ${symbols.map((symbol) => `${style.math(symbol)} ${symbol.meaning}`).join("; ")}.`,
      ...packetSentence(result),
    ],
    ...result.warnings.map(({ message }) => [`${style.heading("Warning:")} ${message}.`]),
  ];
}

export const summaryOf = (result: Derivation): string =>
  [
    `${result.title}, derived from simulation`,
    ...paragraphsOf(PLAIN, result).map((lines) => lines.join("\n  ")),
  ].join("\n\n");

export const markdownOf = (result: Derivation): string =>
  paragraphsOf(MARKDOWN, result)
    .map(([first, ...rest]) =>
      [first, ...(rest.length === 0 ? [] : ["", ...rest.map((line) => `- ${line}`)])].join("\n"),
    )
    .join("\n\n");
