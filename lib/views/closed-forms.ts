/** Shows the closed forms of a sweep, with their range and their verdicts, as text, Markdown, HTML, and LaTeX. */
import { inspect, RICH_DISPLAY } from "../charts/display-symbols.ts";
import { escapeHtml } from "../core/html-text.ts";
import { latexText } from "../core/latex-text.ts";
import { counted, percent } from "../core/words.ts";
import type { ClosedForm } from "../results/closed-forms.ts";
import type { ResultData } from "../results/result-data.ts";

const ORIGIN =
  "Derived from separate probes of the simulator, and not fitted to this sweep. Agreement is no independent evidence.";

/** Says how one formula fared at the points of the sweep. */
function verdictOf({ rows }: ResultData, { model }: ClosedForm, metric: string): string {
  const judged = rows.flatMap(({ comparisons }) =>
    comparisons.filter((one) => one.model === model && one.measure === metric && one.verdict !== null),
  );
  if (judged.length === 0) return `The sweep does not measure ${metric}, so that formula is not judged.`;
  const count = (verdict: string): number => judged.filter((one) => one.verdict === verdict).length;
  const worst = judged.reduce((most, { error }) => Math.max(most, Math.abs(error ?? 0)), 0);
  const by = worst > 0 ? `, and the largest error is ${percent(Number(worst.toPrecision(2)))}` : "";
  const of = `of ${counted(judged.length, "point")}`;
  const open = count("undecided") > 0 ? ` and is undecided at ${count("undecided")}` : "";
  return count("differs") > 0
    ? `No short formula holds for ${metric} in this range: this one differs at ${count("differs")} ${of}${by}.`
    : `The formula for ${metric} agrees at ${count("agrees")} ${of}${open}${by}.`;
}

/** Returns the sentences that follow the equations: their verdicts, what is missing, their range, and their origin. */
function sentencesOf(result: ResultData, form: ClosedForm): string[] {
  if (form.model === null) return [...form.missing];
  const swept = result.rows[0]?.point ?? {};
  const settings = form.symbols
    .filter(({ range }) => range !== "")
    .sort((a, b) => Number(b.name in swept) - Number(a.name in swept))
    .map(({ name, range }) => `${name}=${range}`);
  return [
    [...form.metrics.map((metric) => verdictOf(result, form, metric)), ...form.missing].join(" "),
    `Range: ${settings.join(", ")}. Other settings are as simulated. Terms that change no result by 1% there are dropped.`,
    ORIGIN,
  ];
}

const headingOf = ({ title }: ClosedForm): string => `Closed forms of ${title}`;

const each = (
  result: ResultData,
  parts: (form: ClosedForm, sentences: string[]) => string[],
  gap = "\n\n",
): string =>
  (result.facts.closedForms ?? [])
    .map((form) => parts(form, sentencesOf(result, form)).filter(Boolean).join(gap))
    .join("\n\n");

export const closedFormsText = (result: ResultData): string =>
  each(
    result,
    (form, sentences) => [`${headingOf(form)}:`, form.text.replace(/^(?=.)/gm, "  "), ...sentences],
    "\n",
  );

/** Lists the symbols in one sentence. `math` marks a symbol's LaTeX, and `plain` escapes other text. */
const symbolsText = (
  { symbols }: ClosedForm,
  math: (tex: string) => string,
  plain: (text: string) => string,
): string =>
  symbols
    .map(
      ({ name, tex, meaning, range }) =>
        `${math(tex)}: ${plain(range === "" || meaning === name ? meaning : `${meaning} (${name})`)}`,
    )
    .join("; ");

const inDollars = (tex: string): string => `$${tex}$`;

export const closedFormsMarkdown = (result: ResultData): string => {
  const plain = (text: string): string => text.replace(/[\\`*_$<[]/g, "\\$&");
  return each(result, (form, sentences) => [
    `**${plain(headingOf(form))}**`,
    form.latex && `$$\n${form.latex}\n$$`,
    symbolsText(form, inDollars, plain),
    ...sentences.map(plain),
  ]);
};

/** @param typeset turns LaTeX into HTML */
export const closedFormsHtml = (
  result: ResultData,
  typeset: (tex: string, isDisplay: boolean) => string,
): string =>
  each(result, (form, sentences) => [
    `<h2>${escapeHtml(headingOf(form))}</h2>`,
    form.latex && `<div class="scroll">${typeset(form.latex, true)}</div>`,
    ...[symbolsText(form, (tex) => typeset(tex, false), escapeHtml), ...sentences.map(escapeHtml)].map(
      (text) => text && `<p class="note">${text}</p>`,
    ),
    form.text &&
      `<details><summary>As text for formula</summary><pre>${escapeHtml(form.text)}</pre></details>`,
  ]);

/** Returns the contents of `equations.tex`. */
export function closedFormsLatex(result: ResultData): string {
  const body = each(
    result,
    (form, sentences) => [
      `\\paragraph{${latexText(headingOf(form))}}`,
      form.text.replace(/^(?=.)/gm, "% "),
      form.latex && `\\begin{equation}\n${form.latex}\n\\end{equation}`,
      `{\\raggedright${form.latex && `\n${symbolsText(form, inDollars, latexText)}.\nSizes are in bits, and bandwidths in bit/s.\n`}`,
      `${sentences.map(latexText).join("\n")}\\par}`,
    ],
    "\n",
  );
  return `% For \\input. The document needs \\usepackage{amsmath}. The comments repeat the equations as text for formula.\n${body}\n`;
}

/** Returns a result's closed forms as an array that consoles print and notebooks typeset. */
export function shownClosedForms(result: ResultData): readonly ClosedForm[] {
  const text = (): string =>
    closedFormsText(result) || 'No closed forms; run the study with compareWith("derived")';
  const rich = (): object => ({
    "text/markdown": closedFormsMarkdown(result) || text(),
    "text/plain": text(),
  });
  return Object.defineProperties([...(result.facts.closedForms ?? [])], {
    toString: { value: text },
    [inspect.custom]: { value: text },
    [RICH_DISPLAY]: { value: rich },
  });
}
