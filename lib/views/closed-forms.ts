/** Shows the closed forms of a sweep, with their range and their verdicts, as text, Markdown, HTML, and LaTeX. */

import { inspect, RICH_DISPLAY } from "../charts/display-symbols.ts";
import { withPrintUnits } from "../charts/text.ts";
import { escapeHtml } from "../core/html-text.ts";
import { fontComments, latexText } from "../core/latex-text.ts";
import { counted } from "../core/words.ts";
import { usedNames, wordsIn } from "../formula/item-list.ts";
import type { ClosedForm } from "../results/closed-forms.ts";
import type { ResultData } from "../results/result-data.ts";
import { itemsHtml, itemsLatex, itemsMarkdown, itemsText, mainItems, plainMarkdown } from "./item-list.ts";
import { causesText, largestErrorText } from "./largest-error.ts";

const ORIGIN =
  "Derived from separate probes of the simulator, and not fitted to this sweep. Agreement is no independent evidence.";

/** Says how to read the counts of every formula, and of those with a certain symbol. */
const COUNTS: readonly (readonly [symbol: string | null, text: string])[] = [
  [
    null,
    "The factor of a cost counts how often it occurs: in a latency, on the critical path from the request's arrival until its reply has left, and in a demand, per request at the busiest node.",
  ],
  [null, "Replies that arrive together wait for each other, so a path can count several of them."],
  [
    "packetFactor",
    "Over TCP, copies of a few packets leave in turn. Larger ones share the link and finish together, so even a majority waits for all of them.",
  ],
  ["clientDelay", "A client's own request is one more message and one more copy."],
];

const countsText = ({ symbols }: ClosedForm): string =>
  COUNTS.flatMap(([symbol, text]) =>
    symbol === null || symbols.some(({ name }) => name === symbol) ? text : [],
  ).join(" ");

/** How one formula fared at the points of the sweep. */
interface Verdict {
  readonly text: string;
  readonly isRefuted: boolean;
}

function verdictOf({ rows }: ResultData, { model, metrics }: ClosedForm, metric: string): Verdict {
  const judged = rows.flatMap(({ comparisons }) =>
    comparisons.filter((one) => one.model === model && one.measure === metric && one.verdict !== null),
  );
  if (judged.length === 0)
    return { text: `The sweep does not measure ${metric}, so that formula is not judged.`, isRefuted: false };
  const count = (verdict: string): number => judged.filter((one) => one.verdict === verdict).length;
  const largest = largestErrorText(judged);
  const by = largest ? `, and the ${largest}` : "";
  const of = `of ${counted(judged.length, "point")}`;
  const open = count("undecided") > 0 ? ` and is undecided at ${count("undecided")}` : "";
  const isRefuted = count("differs") > 0;
  const isOfOthers = rows.some(({ comparisons }) =>
    comparisons.some(({ measure }) => measure.startsWith(`${metric}.`) && !metrics.includes(measure)),
  );
  const subject = isOfOthers
    ? `The formula gives only the mean of ${metric}. There it`
    : `The formula for ${metric}`;
  const text = isRefuted
    ? `No short formula holds for ${metric} in this range: this one differs at ${count("differs")} ${of}${causesText(rows, judged)}${by}.`
    : `${subject} agrees at ${count("agrees")} ${of}${open}${by}.`;
  return { text, isRefuted };
}

/** The sentences around the equations. */
interface Sentences {
  /** The verdicts on the formulas that the sweep refutes. */
  readonly before: string;
  /** The other verdicts, what is missing, the range, and the origin. */
  readonly after: readonly string[];
  readonly refuted: readonly string[];
}

function sentencesOf(result: ResultData, form: ClosedForm): Sentences {
  if (form.model === null) return { before: "", after: form.missing, refuted: [] };
  const swept = result.rows[0]?.point ?? {};
  const settings = form.symbols
    .filter(({ range, values }) => range !== "" && values === undefined)
    .sort((a, b) => Number(b.name in swept) - Number(a.name in swept))
    .map(({ name, range }) => `${name}=${range}`);
  const verdicts = form.metrics.map((metric) => ({ metric, ...verdictOf(result, form, metric) }));
  const refuted = verdicts.filter(({ isRefuted }) => isRefuted);
  const others = verdicts.filter(({ isRefuted }) => !isRefuted);
  const marks = form.approximate?.length
    ? ["An equation with ≈ has a count without a law, and may not hold beyond the probed sizes."]
    : [];
  return {
    before: refuted.map(({ text }) => text).join(" "),
    after: [
      [...others.map(({ text }) => text), ...form.missing, ...marks].join(" "),
      `Range: ${settings.join(", ")}. Other settings are as simulated. Terms that change no result by 1% there are dropped.`,
      ORIGIN,
    ].filter(Boolean),
    refuted: refuted.map(({ metric }) => metric),
  };
}

const headingOf = ({ title }: ClosedForm): string => `Closed forms of ${title}`;

const each = (
  result: ResultData,
  parts: (form: ClosedForm, sentences: Sentences) => string[],
  gap = "\n\n",
): string =>
  (result.facts.closedForms ?? [])
    .map((form) => parts(form, sentencesOf(result, form)).filter(Boolean).join(gap))
    .join("\n\n");

/** Returns the equations with the meanings of the values that they define, and of those that the setup determines. */
function commentedText({ text, symbols, metrics }: ClosedForm): string {
  const meanings = new Map(
    symbols
      .filter(({ name, range }) => range === "" && !metrics.includes(name))
      .map(({ name, meaning }) => [name, meaning]),
  );
  const lines = text.split("\n").map((line) => {
    const meaning = meanings.get(line.split(" ")[0]);
    return meaning ? `${line}  # ${meaning}` : line;
  });
  const ofSetup = symbols.flatMap(({ name, meaning, values }) =>
    values ? `# ${name}, the ${meaning}: ${values.join(", ")}` : [],
  );
  return text && [...lines, ...ofSetup].join("\n");
}

/** Removes the equations that only refuted metrics need. A refuted load takes the capacity with it. */
function withoutRefuted(form: ClosedForm, refuted: readonly string[]): ClosedForm {
  if (refuted.length === 0) return form;
  const dropped = refuted.includes("utilization") ? [...refuted, "capacity"] : refuted;
  const holding = form.metrics.filter((metric) => !dropped.includes(metric));
  const equations = form.text.split("\n").filter((line) => / [=≈] /.test(line));
  const rows = equations.map((text) => ({ label: "", text, latex: "" }));
  const kept = usedNames(
    holding.map((text) => ({ text, latex: "" })),
    rows,
  );
  const used = wordsIn(kept);
  return {
    ...form,
    text: kept.map(({ text }) => text).join("\n"),
    symbols: form.symbols.filter(({ name }) => used.has(name)),
  };
}

export interface ClosedTextOptions {
  /** Whether to leave out the lists, the verdicts that agree, the range, and the origin. */
  readonly isBrief?: boolean;
  /** Whether to add the refuted formulas, the other paths, and the work of every role. */
  readonly verbose?: boolean;
}

const ON_REQUEST = "More: --verbose, or closedForms.toString({ verbose: true })";

export const closedFormsText = (
  result: ResultData,
  { isBrief = false, verbose = false }: ClosedTextOptions = {},
): string =>
  each(
    result,
    (form, { before, after, refuted }) => {
      const shown = verbose ? form : withoutRefuted(form, refuted);
      const items = form.items && (verbose ? form.items : mainItems(form.items));
      return [
        `${headingOf(form)}:`,
        before,
        commentedText(shown).replace(/^(?=.)/gm, "  "),
        items && !isBrief && shown.text !== "" ? itemsText(items) : "",
        ...(isBrief ? form.missing : after),
        shown !== form || (items !== form.items && !isBrief) ? ON_REQUEST : "",
      ];
    },
    "\n",
  );

/** Lists the symbols in one sentence. `math` marks a symbol's LaTeX, and `plain` escapes other text. */
const symbolsText = (
  { symbols }: ClosedForm,
  math: (tex: string, name: string) => string,
  plain: (text: string) => string,
): string =>
  symbols
    .map(({ name, tex, meaning, range, values }) => {
      const named = range === "" || meaning === name ? meaning : `${meaning} (${name})`;
      return `${math(tex, name)}: ${plain(values ? `${named}, ${values.join(", ")}` : named)}`;
    })
    .join("; ");

const inDollars = (tex: string): string => `$${tex}$`;

const foldedMarkdown = (title: string, parts: readonly string[]): string =>
  `<details><summary>${title}</summary>\n\n${parts.filter(Boolean).join("\n\n")}\n\n</details>`;

const REFUTED = "The formulas, including the refuted one";

export const closedFormsMarkdown = (result: ResultData): string =>
  each(result, (form, { before, after, refuted }) => {
    const { latex, items } = form;
    const main = items && mainItems(items);
    const formulas = [
      latex && `$$\n${latex}\n$$`,
      symbolsText(form, inDollars, plainMarkdown),
      main ? itemsMarkdown(main) : "",
    ];
    return [
      `**${plainMarkdown(headingOf(form))}**`,
      plainMarkdown(before),
      ...(refuted.length > 0 ? [foldedMarkdown(REFUTED, formulas)] : formulas),
      items && items !== main ? foldedMarkdown("All paths and roles", [itemsMarkdown(items)]) : "",
      ...after.map(plainMarkdown),
    ];
  });

/** Turns LaTeX into HTML. `text` says the same in plain text. */
export type Typeset = (latex: string, isDisplay: boolean, text: string) => string;

/** Most sets of formulas that a page shows unfolded. */
const MAX_OPEN = 2;

/** Shows the equations, and what refutes or limits them. Their symbols, range, and method are folded. */
export function closedFormsHtml(result: ResultData, typeset: Typeset): string {
  const note = (html: string): string => html && `<p class="note">${html}</p>`;
  const sets = (result.facts.closedForms ?? []).map((form) => {
    const { before, after, refuted } = sentencesOf(result, form);
    const formulas =
      form.latex &&
      `<div style="overflow-x:auto;white-space:pre-line">${typeset(form.latex, true, form.text)}</div>`;
    const symbols = symbolsText(form, (tex, name) => typeset(tex, false, name), escapeHtml);
    const folded = [
      note(symbols),
      note(escapeHtml(countsText(form))),
      ...after.map((text) => note(escapeHtml(text))),
      `<pre style="white-space:pre-wrap">${escapeHtml(form.text)}</pre>`,
    ];
    return [
      `<p style="margin:0.8em 0 0"><b>${escapeHtml(headingOf(form))}</b></p>`,
      before && `<p>${escapeHtml(before)}</p>`,
      refuted.length > 0 ? `<details><summary>${REFUTED}</summary>${formulas}</details>` : formulas,
      note(escapeHtml(form.missing.join(" "))),
      form.items
        ? `<details><summary>Steps and work</summary>${itemsHtml(form.items, (latex, text) => typeset(latex, false, text))}</details>`
        : "",
      form.latex && `<details><summary>Symbols, range, and method</summary>${folded.join("")}</details>`,
    ].join("\n");
  });
  const more = sets.slice(MAX_OPEN);
  const summary = `<summary>${counted(more.length, "more set")} of formulas</summary>`;
  return [
    ...sets.slice(0, MAX_OPEN),
    ...(more.length > 0 ? [`<details>${summary}${more.join("\n")}</details>`] : []),
  ].join("\n");
}

const commentedOut = (text: string): string => text.replace(/^(?=.)/gm, "% ");

/** Writes the equations, their symbols, and their range for a paper. No setting appears by its name. */
function forPaper(form: ClosedForm, isOneOfMany: boolean): string {
  const { title, latex, symbols, approximate = [] } = form;
  const plain = (text: string): string => latexText(withPrintUnits(text));
  const meanings = symbols.map(
    ({ tex, meaning, values }) =>
      `${inDollars(tex)}: ${plain(values ? `${meaning}, ${values.join(", ")}` : meaning)}`,
  );
  const ranges = symbols.flatMap(({ tex, range, values }) =>
    range === "" || values ? [] : `${inDollars(tex)} = ${plain(range)}`,
  );
  return [
    ...(isOneOfMany ? [`\\paragraph{${plain(title)}}`] : []),
    `\\begin{equation}\n${latex}\n\\end{equation}`,
    `{\\raggedright\n${meanings.join(";\n")}.`,
    latexText(countsText(form)),
    ...(approximate.length > 0 ? ["An equation with $\\approx$ has a count without a law."] : []),
    `Range: ${ranges.join(", ")}.\\par}`,
    ...(form.items ? [itemsLatex(form.items)] : []),
  ].join("\n");
}

/** Returns the contents of `equations.tex`. Equations that the sweep refutes are comments, so that no paper prints them by accident. */
export function closedFormsLatex(result: ResultData): string {
  const isOneOfMany = Number(result.facts.closedForms?.length) > 1;
  const body = each(
    result,
    (form, { before, after, refuted }) => [
      commentedOut([headingOf(form), before, form.text, ...after].filter(Boolean).join("\n")),
      form.latex &&
        (refuted.length > 0 ? commentedOut(forPaper(form, isOneOfMany)) : forPaper(form, isOneOfMany)),
    ],
    "\n",
  );
  const fonts = fontComments(
    (result.facts.closedForms ?? []).flatMap((form) => form.latex && forPaper(form, isOneOfMany)),
  );
  return `% For \\input. The document needs \\usepackage{amsmath}. The comments have the verdicts, and the equations as text for formula.\n${fonts}${body}\n`;
}

export type ShownClosedForms = readonly ClosedForm[] & {
  toString(options?: Pick<ClosedTextOptions, "verbose">): string;
};

/** Returns a result's closed forms as an array that consoles print and notebooks typeset. */
export function shownClosedForms(result: ResultData): ShownClosedForms {
  const text = (options?: Pick<ClosedTextOptions, "verbose">): string =>
    closedFormsText(result, options) || 'No closed forms; run the study with compareWith("derived")';
  const rich = (): object => ({
    "text/markdown": closedFormsMarkdown(result) || text(),
    "text/plain": text(),
  });
  return Object.defineProperties([...(result.facts.closedForms ?? [])], {
    toString: { value: text },
    [inspect.custom]: { value: () => text() },
    [RICH_DISPLAY]: { value: rich },
  });
}
