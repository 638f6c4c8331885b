/** Fits the unknown constants of a user's equations to a sweep, and judges each point by a fit that omits it. */
import { DomainError, orElse, UsageError } from "../../core/errors.ts";
import { formatInline } from "../../core/units.ts";
import type { Note } from "../../core/warning.ts";
import { fitConstants } from "../../formula/curve-fit.ts";
import type { NumberInput } from "../../formula/model-types.ts";
import { type CompareSpec, type Prediction, predict } from "../../measure/comparison/comparison.ts";
import { inputsOf } from "../../measure/comparison/model-answer.ts";
import { compare } from "../../measure/comparison/verdicts.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { pickEstimate } from "../../measure/estimation/estimates.ts";
import { unservedShare } from "../../measure/estimation/requests.ts";
import type { StudyRow } from "../../results/row.ts";
import { estimatesOf } from "../../results/row-estimates.ts";

/** The rows and models of a sweep, and the notes on its models. */
export interface Compared {
  readonly rows: readonly StudyRow[];
  readonly compared: readonly CompareSpec[];
  readonly notes: readonly Note[];
}

/** Largest number of groups of points that are left out in turn. */
const MAX_FOLDS = 10;

/** @throws UsageError unless a point remains to be judged after the constants have been fitted to the others */
export function requirePointsToFit({ model }: CompareSpec, predictions: readonly Prediction[]): void {
  const { unknowns = [] } = model;
  const count = predictions.filter(({ inapplicable }) => inapplicable === null).length;
  if (count <= unknowns.length)
    throw new UsageError(
      `study: fitting ${unknowns.join(", ")} needs at least ${unknowns.length + 1} points, got ${count}`,
    );
}

const named = ({ model }: CompareSpec, constants: readonly number[]): Record<string, number> =>
  Object.fromEntries(constants.map((value, k) => [model.unknowns?.[k], value]));

/** Minimizes the relative errors, so that slow points do not outweigh fast ones. */
function fitTo(spec: CompareSpec, rows: readonly StudyRow[], start: readonly number[]): number[] | null {
  const targets = rows.flatMap((row) =>
    spec.map.flatMap(({ reference, output }) => {
      const simulated = pickEstimate(estimatesOf(row), reference)?.mean;
      return simulated ? [{ inputs: inputsOf(spec, row), output, simulated }] : [];
    }),
  );
  const residualsAt = (constants: readonly number[]): number[] =>
    targets.map(({ inputs, output, simulated }) => {
      return orElse([DomainError], Number.NaN, () => {
        const answer = spec.model.evaluate({ ...inputs, ...named(spec, constants) } as never);
        return answer.stable ? answer.outputs[output] / simulated - 1 : Number.NaN;
      });
    });
  return fitConstants(residualsAt, start);
}

function withConstants(spec: CompareSpec, constants: readonly number[] | null): CompareSpec {
  return {
    ...spec,
    inputs(point, system, workload) {
      if (constants === null) throw new DomainError("the other points do not determine the constants");
      return { ...inputsOf(spec, { point, system, workload }), ...named(spec, constants) };
    },
  };
}

/** Fits the model with this index. A row's `predictions` then use all points, and its `comparisons` only the others. */
export function withFit({ rows, compared, notes }: Compared, index: number): Compared {
  const spec = compared[index];
  const { id, unknowns = [], inputs = {} } = spec.model;
  const declared = unknowns.map((name) => inputs[name] as NumberInput);
  const usable = rows.filter((row) => hasMeans(row.state) && row.predictions[index].inapplicable === null);
  const all = fitTo(
    spec,
    usable,
    declared.map((input) => Number(input.default)),
  );
  const count = Math.min(MAX_FOLDS, usable.length);
  const folds = Array.from(
    { length: count },
    (_, fold) =>
      all &&
      fitTo(
        spec,
        usable.filter((_, i) => i % count !== fold),
        all,
      ),
  );
  const fitted = withConstants(spec, all);
  const judged = rows.map((row) => {
    const unseen = usable.includes(row) ? withConstants(spec, folds[usable.indexOf(row) % count]) : fitted;
    const simulated = {
      state: row.state,
      estimates: estimatesOf(row),
      unserved: unservedShare(row, row.system),
    };
    const own = compare(spec, predict(unseen, row), simulated);
    return {
      ...row,
      predictions: row.predictions.map((one, i) =>
        i === index ? { ...predict(fitted, row), ...(all && { fitted: named(spec, all) }) } : one,
      ),
      comparisons: row.comparisons.map(
        (one) => own.find((c) => c.model === one.model && c.measure === one.measure) ?? one,
      ),
    };
  });
  const values = all?.map((value, k) => {
    const text = (one: number): string => formatInline(Number(one.toPrecision(3)), declared[k].dimension);
    const others = [value, ...folds.flatMap((fold) => fold?.[k] ?? [])];
    const [low, high] = [Math.min(...others), Math.max(...others)].map(text);
    return `${unknowns[k]} = ${text(value)} (${low === high ? "in every fit" : `${low} to ${high}`})`;
  });
  const note = values
    ? `${id}: ${values.join(", ")}, fitted to ${usable.length} points; each point is judged by a fit that omits it, and the ranges span those fits`
    : `${id}: the ${usable.length} steady points do not determine ${unknowns.join(", ")}; sweep a setting on which each has its own effect`;
  return {
    rows: judged,
    compared: compared.map((one) => (one === spec ? fitted : one)),
    notes: [...notes, { code: "fit", model: id, text: note }],
  };
}
