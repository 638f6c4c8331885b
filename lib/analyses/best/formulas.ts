/** Finds the formula that predicts a metric for each value of a setting: the user's, or a derived one. */
import { DomainError, UsageError } from "../../core/errors.ts";
import { DERIVED } from "../../formula/solvers.ts";
import { type Case, settingAt } from "../../measure/comparison/bound-inputs.ts";
import { type ComparableModel, type CompareSpec, predict } from "../../measure/comparison/comparison.ts";
import { readCompare } from "../../measure/comparison/read-compare.ts";
import { isLatency, type MeasureReference, referenceText } from "../../measure/metrics/metrics.ts";
import type { JobOptions } from "../../measure/planning/job-options.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { yieldToEventLoop } from "../../runs/yielding.ts";
import { closedForms, type Group, type Request } from "../derive/closed/closed-forms.ts";
import { withProbeBackend } from "../derive/probe-backend.ts";
import { modeledCapacity } from "../where-it-holds/capacity.ts";
import { caseAt, predictorOf, type Subject, specOf } from "../where-it-holds/subject.ts";
import { type Candidates, WHERE } from "./candidates.ts";

/** One point of the sweep, and the values of the setting there. */
export interface Choice extends Candidates {
  readonly point: PointShape;
}

/** A point, and the values of the setting at which its formula must hold. */
type Line = Pick<Choice, "point" | "values">;

export interface Question<Asked extends Line = Choice> {
  readonly from: Subject;
  readonly name: string;
  readonly reference: MeasureReference;
  readonly choices: readonly Asked[];
}

/** For each choice, the formula of a value, where it has one. */
export type Formulas = ((value: number) => CompareSpec | undefined)[];

const isCapacity = ({ measure }: MeasureReference): boolean => measure === "capacity";

/** Returns a formula's value, or null if it is unstable or does not apply. */
export function predictedBy(
  spec: CompareSpec,
  { from, reference }: Question,
  point: PointShape,
): number | null {
  const found = isCapacity(reference) ? undefined : predictorOf(spec, reference);
  const value = found
    ? predict(found.spec, caseAt(from, point)).outputs?.[found.output]
    : modeledCapacity(spec, from, point);
  return typeof value === "number" && Number.isFinite(value) ? value : null;
}

/** A derivation is asked about this many values of the setting, which decide the terms that it may drop. */
const MAX_VALUES = 12;

/** Keeps values whose positions grow by a constant factor, because a count changes most at its low end. */
const thinned = (values: readonly number[]): number[] =>
  values.length <= MAX_VALUES
    ? [...values]
    : Array.from(
        { length: MAX_VALUES },
        (_, i) => values[Math.round(values.length ** (i / (MAX_VALUES - 1))) - 1],
      );

/** Returns the value at which to trace requests: the user's, unless it is the lowest, which often turns a step off. */
function tracedValue({ from, name }: Question<Line>, { point, values }: Line): number {
  const own = name in point ? undefined : settingAt(caseAt(from, point), name, from.unitOf(name));
  const usable = values.slice(1);
  return usable.find((value) => value === own) ?? usable[Math.floor(Math.sqrt(usable.length)) - 1];
}

/** Where a derivation runs its probes, and how it is interrupted. */
export type Probing = Pick<Request, "pause" | "backend">;

/** Calls a function that may derive formulas, with the backend and the signal that the options select. */
export function withProbing<Result>(
  where: string,
  protocols: readonly string[],
  options: JobOptions,
  derive: (probing: Probing) => Promise<Result>,
): Promise<Result> {
  const signal = stopSignal(options.signal);
  const pause = async (): Promise<void> => {
    await yieldToEventLoop();
    signal?.throwIfAborted();
  };
  return withProbeBackend(where, protocols, options, (backend) => derive({ pause, backend }));
}

/** @throws DomainError if no derived formula gives the metric */
export async function derivedFormulas(
  where: string,
  question: Question<Line>,
  probing: Probing,
): Promise<Formulas> {
  const { from, name, reference, choices } = question;
  const metric = referenceText(reference);
  const traced = new Set<Case>();
  const asked = choices.map((choice) => {
    const own = tracedValue(question, choice);
    return [...new Set([own, ...thinned(choice.values)])].map((value) => {
      const at = caseAt(from, { ...choice.point, [name]: value });
      if (value === own) traced.add(at);
      return { value, at };
    });
  });
  const latencies = isLatency(reference.measure) ? [reference.measure] : [];
  const groups = await closedForms(
    asked.flat().map(({ at }) => at),
    { latencies, measures: [metric], traced, isGuide: true, taken: [], ...probing, labelOf: () => "" },
  );
  const specs = new Map<Case, CompareSpec>();
  for (const { model, cases } of groups.filter(({ metrics }) => metrics.includes(metric))) {
    const spec = readCompare(model as NonNullable<Group["model"]>, {});
    for (const one of cases) specs.set(one, spec);
  }
  if (specs.size === 0) {
    const [reason = ""] = groups.flatMap(({ missing }) => missing);
    throw new DomainError(
      `${where}: no derived formula gives ${metric}; pass your own as the model. ${reason}`.trim(),
    );
  }
  return asked.map((own) => (value) => {
    const nearest = own.reduce((a, b) => (Math.abs(b.value - value) < Math.abs(a.value - value) ? b : a));
    return specs.get(nearest.at);
  });
}

/** @param stated the option `model`. Without it, the study's compared models come before a derived formula. */
export async function formulasOf(
  question: Question,
  stated: ComparableModel | string | undefined,
  probing: Probing,
): Promise<Formulas> {
  const { from, name, reference, choices } = question;
  if (stated === DERIVED || (stated === undefined && from.compared.length === 0))
    return derivedFormulas(WHERE, question, probing);
  const given = stated === undefined ? from.compared : [specOf(WHERE, stated, from.units, reference.measure)];
  const usable = given.filter((spec) => isCapacity(reference) || predictorOf(spec, reference));
  if (usable.length === 0)
    throw new UsageError(
      `${WHERE}: ${given[0].model.id} must predict ${referenceText(reference)}, but its outputs are ${Object.keys(given[0].model.outputs).join(", ")}`,
    );
  return choices.map(({ point, values }) => {
    const applies = (spec: CompareSpec): boolean =>
      values.some((value) => predictedBy(spec, question, { ...point, [name]: value }) !== null);
    const spec = usable.find(applies);
    return () => spec;
  });
}
