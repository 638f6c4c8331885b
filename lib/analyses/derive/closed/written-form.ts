/** Turns derived equations into a formula that a sweep can judge, with its LaTeX and the range in which it holds. */
import { mapValues } from "../../../core/collections/records.ts";
import { type Dimension, formatInline, formatTyped } from "../../../core/units.ts";
import { listed } from "../../../core/words.ts";
import { replaced, symbol, type Term, termsIn, textOf } from "../../../derive/closed/algebra.ts";
import { LATENCIES, type ShortForms } from "../../../derive/closed/short-forms.ts";
import { neededFor, type System } from "../../../derive/closed/shorten.ts";
import type { EquationModel } from "../../../formula/short-equations.ts";
import { type Case, settingAt } from "../../../measure/comparison/bound-inputs.ts";
import { judgedLoad, namedEquations, vocabularyWith } from "../../../measure/comparison/stated-model.ts";
import { UTILIZATION } from "../../../measure/metrics/load-metrics.ts";
import { findProtocol } from "../../../protocols/index.ts";
import type { ClosedForm } from "../../../results/closed-forms.ts";
import { fitsColumn, linesOf, partToName } from "./column-latex.ts";
import { type InSettings, inSettings } from "./in-settings.ts";

/** Most equations that a short formula for the latency may need. */
export const MAX_EQUATIONS = 12;

/** The name of a derived model, and the IDs that it must avoid. */
export interface Naming {
  readonly name: string;
  readonly taken: readonly string[];
}

export interface WrittenForm extends Omit<ClosedForm, "title" | "model"> {
  readonly model: EquationModel | null;
}

/** Lists the statements. The condition for a steady state precedes the equations that need it. */
function statementsOf({ system, constants }: InSettings): string[] {
  const line = ([name, term]: [string, Term]): string => `${name} = ${textOf(term)}`;
  const early = neededFor(system, [UTILIZATION, "capacity"]);
  const conditions = [
    ...(UTILIZATION in system ? [`${UTILIZATION} < 1`] : []),
    ...("capacity" in system && isLimitedInFlight(system) ? ["rate < capacity"] : []),
  ];
  return [
    ...Object.entries(constants).map(([name, text]) => `${name} = ${text}`),
    ...Object.entries(early).map(line),
    ...(LATENCIES.some((name) => name in system) ? conditions : []),
    ...Object.entries(system)
      .filter(([name]) => !(name in early))
      .map(line),
  ];
}

/** Whether the capacity depends on the delay, as it does behind a window or a lock. */
const isLimitedInFlight = (system: System): boolean =>
  /\b(rtt|fsync)\b/.test(
    Object.values(neededFor(system, ["capacity"]))
      .map(textOf)
      .join(),
  );

function modelOf(written: InSettings, { name, taken }: Naming, protocol: string): EquationModel {
  const vocabulary = {
    ...vocabularyWith(written.settings),
    notation: mapValues(written.meanings, (meaning) => ({ meaning })),
    meaningOf: (key: string) => findProtocol(protocol)?.parameters[key]?.meaning.split(/[;.] /)[0],
  };
  return judgedLoad.during([UTILIZATION], () =>
    namedEquations(statementsOf(written).join("\n"), vocabulary, taken, name),
  );
}

const notationOf = (model: EquationModel): Record<string, string> =>
  Object.fromEntries(model.symbols().map(({ name, tex }) => [name, tex]));

/** Gives names to the parts of each equation that is too wide for a column. */
function narrowed(written: InSettings, known: Readonly<Record<string, string>>): InSettings {
  const [notation, meanings, system] = [{ ...known }, { ...written.meanings }, {} as Record<string, Term>];
  let count = 0;
  for (const [name, given] of Object.entries(written.system)) {
    let term = given;
    for (let part: Term | undefined; !fitsColumn(term, notation); ) {
      part = partToName(termsIn(term).find((one) => !fitsColumn(one, notation)) as Term, notation);
      if (part === undefined) break;
      const [label, text] = [`A_${++count}`, textOf(part)];
      [system[label], notation[label], meanings[label]] = [part, `A_{${count}}`, `part of ${name}`];
      term = replaced(term, (one) => (textOf(one) === text ? symbol(label) : undefined));
    }
    system[name] = term;
  }
  return { ...written, system, meanings };
}

function rangeOf(name: string, dimension: Dimension, cases: readonly Case[]): string {
  const values = cases.map((one) => Number(settingAt(one, name, dimension))).sort((a, b) => a - b);
  const text = (value: number): string =>
    value >= 1e30
      ? "unlimited"
      : (dimension === "rate" ? formatInline : formatTyped)(Number(value.toPrecision(4)), dimension, 4);
  return [...new Set([values[0], values[values.length - 1]].map(text))].join(" to ");
}

function latexOf(written: InSettings, model: EquationModel): string {
  const notation = notationOf(model);
  const lines = linesOf(written.system, notation);
  const statements = statementsOf(written);
  const conditions: Readonly<Record<string, string>> = {
    [`${UTILIZATION} < 1`]: `${notation[UTILIZATION]} &< 1`,
    "rate < capacity": `${notation["rate"]} &< ${notation["capacity"]}`,
  };
  const typeset = statements.map((text) => {
    const [name] = text.split(" ");
    return conditions[text] ?? lines[name] ?? model.latex(name).replace(" = ", " &= ");
  });
  return `\\begin{aligned}\n${typeset.join(" \\\\\n")}\n\\end{aligned}`;
}

/** @param wanted the metrics to write formulas for */
export function writtenForm(
  forms: ShortForms,
  cases: readonly Case[],
  wanted: readonly string[],
  naming: Naming,
): WrittenForm {
  const { protocol } = cases[0].system;
  const wide = inSettings(forms, cases, wanted);
  const metrics = wanted.filter((name) => name in wide.system);
  const missing = Object.entries(wide.unbound).map(
    ([name, meaning]) => `No short formula gives ${name}, because no setting gives the ${meaning}.`,
  );
  if (metrics.length === 0) return { model: null, text: "", latex: "", symbols: [], metrics, missing };
  const written = narrowed(wide, notationOf(modelOf(wide, naming, protocol)));
  const latencies = metrics.filter((name) => LATENCIES.includes(name));
  const size = Object.keys({ ...written.constants, ...neededFor(written.system, latencies) }).length;
  if (size > MAX_EQUATIONS && latencies.length > 0) {
    const others = writtenForm(
      forms,
      cases,
      wanted.filter((name) => !latencies.includes(name)),
      naming,
    );
    const reason = `No short formula gives ${listed(latencies)}, which would need ${size} equations. The command derive prints them.`;
    return { ...others, missing: [...others.missing, reason] };
  }
  const model = modelOf(written, naming, protocol);
  const latex = latexOf(written, model);
  const [ownLatex, dimensions] = [model.latex, vocabularyWith(written.settings).settings];
  const symbols = model.symbols().map(({ name, tex, meaning, role }) => ({
    name,
    tex,
    meaning,
    range: role === "input" ? rangeOf(name, dimensions[name], cases) : "",
  }));
  return {
    model: Object.assign(model, { latex: (name?: string) => (name === undefined ? latex : ownLatex(name)) }),
    text: statementsOf(written).join("\n"),
    latex,
    symbols,
    metrics,
    missing,
  };
}
