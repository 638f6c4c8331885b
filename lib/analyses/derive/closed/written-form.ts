/** Turns derived equations into a formula that a sweep can judge, with its LaTeX and the range in which it holds. */
import { extent } from "simple-statistics";
import { keysIn, mapValues } from "../../../core/collections/records.ts";
import { type Dimension, formatInline, formatTyped } from "../../../core/units.ts";
import { listed } from "../../../core/words.ts";
import { neededFor, type System } from "../../../derive/algebra/shorten.ts";
import {
  isMarked,
  replaced,
  symbol,
  type Term,
  termsIn,
  textOf,
  unmarked,
} from "../../../derive/algebra/terms.ts";
import { LATENCIES, type ShortForms } from "../../../derive/waits/short-forms.ts";
import { FIELD } from "../../../formula/field-symbols.ts";
import type { EquationModel } from "../../../formula/short-equations.ts";
import { type Case, inputAt } from "../../../measure/comparison/bound-inputs.ts";
import { judgedLoad, namedEquations, vocabularyWith } from "../../../measure/comparison/stated-model.ts";
import { UTILIZATION } from "../../../measure/metrics/load-metrics.ts";
import { isLoad, metricIn } from "../../../measure/metrics/metrics.ts";
import { findProtocol } from "../../../protocols/index.ts";
import { isSetupSymbol } from "../../../protocols/setup-symbols.ts";
import type { ClosedForm } from "../../../results/closed-forms.ts";
import { fitsColumn, linesOf, partToName } from "./column-latex.ts";
import { bindingOf, type InSettings, inSettings } from "./in-settings.ts";

/** Most equations that a short formula for the latency may need, besides fitted factors and parts of wide lines. */
export const MAX_EQUATIONS = 12;
/** The prefix of the names of those parts. */
const COLUMN_PART = "A_";

/** With more statements than this, the parts of the wait lose their names. */
const ROOMY_STATEMENTS = 13;

/** The name of a derived model, and the IDs that it must avoid. */
export interface Naming {
  readonly name: string;
  readonly taken: readonly string[];
  /** Writes the values of some swept settings at a point. */
  labelOf(point: Case["point"], axes: readonly string[]): string;
}

export interface WrittenForm extends Omit<ClosedForm, "title" | "model"> {
  readonly model: EquationModel | null;
}

/** Lists the statements. The condition for a steady state precedes the equations that need it. */
function statementsOf({ system, constants, fitted }: InSettings): string[] {
  const line = ([name, term]: [string, Term]): string =>
    `${name} ${isMarked(term) ? "≈" : "="} ${fitted[name] ?? textOf(unmarked(term))}`;
  // Users cannot overload a system. Batches that grow keep a resource busy without overloading it.
  const isOpen = !("throughput" in system) && LATENCIES.some((name) => name in system);
  const hasBatches = "meanBatch" in system && "capacity" in system;
  const early = isOpen ? neededFor(system, [UTILIZATION, "capacity"]) : {};
  const conditions = [
    ...(UTILIZATION in system && !hasBatches ? [`${UTILIZATION} < 1`] : []),
    ...("capacity" in system && (hasBatches || isLimitedInFlight(system)) ? ["rate < capacity"] : []),
  ];
  return [
    ...Object.entries(constants).map(([name, text]) => `${name} = ${text}`),
    ...Object.entries(early).map(line),
    ...(isOpen ? conditions : []),
    ...Object.entries(system)
      .filter(([name]) => !(name in early))
      .map(line),
  ];
}

/** Whether the capacity depends on the delay, as it does behind a window or a lock. */
const isLimitedInFlight = (system: System): boolean =>
  /\b(rtt|fsync|pathDelay)\b/.test(
    Object.values(neededFor(system, ["capacity"]))
      .map(textOf)
      .join(),
  );

function modelOf(written: InSettings, { name, taken }: Naming, protocol: string): EquationModel {
  const vocabulary = {
    ...vocabularyWith(written.settings),
    notation: mapValues(written.meanings, (meaning, name) => ({
      meaning,
      ...(isSetupSymbol(name) && { tex: FIELD[name][1] }),
    })),
    meaningOf: (key: string) => findProtocol(protocol)?.parameters[key]?.meaning.split(/[;.] /)[0],
  };
  return judgedLoad.during([UTILIZATION, ...Object.keys(written.system).filter(isLoad)], () =>
    namedEquations(statementsOf(written).join("\n"), vocabulary, taken, name),
  );
}

/** Returns the LaTeX of each name. A percentile or the load of a role has it under the name of its metric too. */
function notationOf(model: EquationModel): Record<string, string> {
  const own = Object.fromEntries(model.symbols().map(({ name, tex }) => [name, tex]));
  return { ...own, ...mapValues(model.predicts ?? {}, (output) => own[output]) };
}

/** Gives names to the parts of each equation that is too wide for a column. */
function narrowed(written: InSettings, known: Readonly<Record<string, string>>): InSettings {
  const notation = { ...known };
  const meanings = { ...written.meanings };
  const system = {} as Record<string, Term>;
  let count = 0;
  for (const [name, given] of Object.entries(written.system)) {
    let term = given;
    for (let part: Term | undefined; !fitsColumn(term, notation);) {
      part = partToName(termsIn(term).find((one) => !fitsColumn(one, notation)) as Term, notation);
      if (part === undefined) break;
      const text = textOf(part);
      const twin = Object.keys(system).find(
        (one) => one.startsWith(COLUMN_PART) && textOf(system[one]) === text,
      );
      const label = twin ?? `${COLUMN_PART}${++count}`;
      system[label] = part;
      notation[label] ??= `A_{${count}}`;
      meanings[label] ??= `a part of ${name}, which has a name only so that the equation fits a column`;
      term = replaced(term, (one) => (textOf(one) === text ? symbol(label) : undefined));
    }
    system[name] = term;
  }
  return { ...written, system, meanings };
}

const valueText = (value: number, dimension: Dimension): string =>
  value >= 1e30
    ? "unlimited"
    : (dimension === "rate" ? formatInline : formatTyped)(Number(value.toPrecision(4)), dimension, 4);

/** Writes the lowest and the highest of some values. */
export function rangeText(values: readonly number[], dimension: Dimension): string {
  const ends = extent([...values]).map((one) => valueText(one, dimension));
  return [...new Set(ends)].join(" to ");
}

const rangeOf = (name: string, dimension: Dimension, cases: readonly Case[]): string =>
  rangeText(
    cases.map((one) => Number(inputAt(one, name, dimension))),
    dimension,
  );

/** Lists the values of a symbol, each with those swept settings that change it. */
function valuesOf(name: string, dimension: Dimension, cases: readonly Case[], { labelOf }: Naming): string[] {
  const texts = cases.map((one) => valueText(Number(inputAt(one, name, dimension)), dimension));
  const linesFor = (axes: readonly string[]): string[] => [
    ...new Set(
      cases.map(({ point }, i) => (axes.length === 0 ? texts[i] : `${texts[i]} at ${labelOf(point, axes)}`)),
    ),
  ];
  const decides = (axes: readonly string[]): boolean =>
    linesFor(axes).length === new Set(cases.map(({ point }) => labelOf(point, axes))).size;
  const axes = keysIn(cases, "point").reduceRight(
    (kept, axis) => {
      const others = kept.filter((one) => one !== axis);
      return decides(others) ? others : kept;
    },
    keysIn(cases, "point"),
  );
  return linesFor(axes);
}

function latexOf(written: InSettings, model: EquationModel): string {
  const notation = notationOf(model);
  const lines = linesOf(written.system, notation);
  const statements = statementsOf(written);
  const conditions: Readonly<Record<string, string>> = {
    [`${UTILIZATION} < 1`]: `${notation[UTILIZATION]} &< 1`,
    "rate < capacity": `${notation["rate"]} &< ${notation["capacity"]}`,
  };
  const defined = Object.keys({ ...written.constants, ...written.system });
  const typeset = statements.map((text) => {
    const name = defined.find((one) => text.startsWith(`${one} = `) || text.startsWith(`${one} ≈ `)) ?? "";
    if (name in written.fitted) return `${notation[name]} &= ${written.fitted[name]}`;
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
  const inColumn = (one: InSettings): InSettings => narrowed(one, notationOf(modelOf(one, naming, protocol)));
  const roomy = inColumn(wide);
  // The load of a role takes two statements, which crowd no wait.
  const ofRoles = 2 * metrics.filter((name) => name !== UTILIZATION && isLoad(name)).length;
  const compact =
    statementsOf(roomy).length - ofRoles > ROOMY_STATEMENTS
      ? inColumn(inSettings(forms, cases, wanted, true))
      : roomy;
  const written = statementsOf(compact).length < statementsOf(roomy).length ? compact : roomy;
  const sizeOf = (names: readonly string[]): number =>
    names.length &&
    Object.keys({ ...written.constants, ...neededFor(written.system, names) }).filter(
      (name) => !(name in written.fitted || name.startsWith(COLUMN_PART)),
    ).length;
  const means = metrics.filter((name) => LATENCIES.includes(name));
  const tails = metrics.filter((name) => !means.includes(name) && LATENCIES.includes(metricIn(name)));
  const latencies = [means, ...tails.map((name) => [name])].find((names) => sizeOf(names) > MAX_EQUATIONS);
  if (latencies !== undefined) {
    const others = writtenForm(
      forms,
      cases,
      wanted.filter((name) => !latencies.includes(name)),
      naming,
    );
    const reason = `No short formula gives ${listed(latencies)}, which would need ${sizeOf(latencies)} equations.${latencies === means ? " The command derive prints them." : ""}`;
    return { ...others, missing: [...others.missing, reason] };
  }
  const model = modelOf(written, naming, protocol);
  const latex = latexOf(written, model);
  const ownLatex = model.latex;
  const dimensions = vocabularyWith(written.settings).settings;
  const symbols = model.symbols().map(({ name, tex, meaning, role }) => ({
    name,
    tex,
    meaning: name in written.fitted ? `${meaning}, fitted as ${written.fitted[name]}` : meaning,
    range: role === "input" ? rangeOf(name, dimensions[name], cases) : "",
    ...(role === "input" &&
      isSetupSymbol(name) && { values: valuesOf(name, dimensions[name], cases, naming) }),
  }));
  return {
    model: Object.assign(model, {
      latex: (name?: string) => (name === undefined ? latex : ownLatex(name)),
      considers: forms.considered.flatMap((name) => bindingOf(name, forms, cases)?.setting ?? []),
    }),
    text: statementsOf(written).join("\n"),
    latex,
    symbols,
    approximate: Object.keys(written.system).filter((name) => isMarked(written.system[name])),
    fitted: written.fitted,
    metrics,
    missing,
  };
}
