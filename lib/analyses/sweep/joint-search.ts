/** Finds positive values at which several costly errors are all zero, by damped Newton steps on a logarithmic scale. */
import { SubsetFits } from "../../derive/algebra/least-squares.ts";

type Vector = readonly number[];

export interface JointSearch {
  readonly start: Vector;
  readonly tolerance: number;
  /** Returns the nearest values that may be tried. */
  allowed(values: Vector): Vector;
  /** Returns ln(result/target) for each target. It is infinite if the values give no result. */
  errorsAt(values: Vector): Promise<Vector>;
}

const MAX_STEPS = 8;
/** The factors by which to change one value for its slopes. The first that gives finite errors is used. */
const PROBES = [1.2, 1 / 1.2, 2];
const LONGEST_STEP = Math.log(5);
/** Keeps a value in place if no target depends on it. */
const DAMPING = 0.003;
/** A step must reduce the norm of the errors by this factor. */
const PROGRESS = 0.95;

/** Returns the slopes of all errors with respect to the logarithm of one value. */
async function slopesOf(search: JointSearch, values: Vector, errors: Vector, index: number): Promise<Vector> {
  for (const factor of PROBES) {
    const probe = search.allowed(values.map((value, i) => (i === index ? value * factor : value)));
    const distance = Math.log(probe[index] / values[index]);
    const slopes = (await search.errorsAt(probe)).map((error, i) => (error - errors[i]) / distance);
    if (slopes.every(Number.isFinite)) return slopes;
  }
  return errors.map(() => 0);
}

async function newtonStep(search: JointSearch, values: Vector, errors: Vector): Promise<Vector> {
  const columns: Vector[] = [];
  for (const index of values.keys())
    columns.push([
      ...(await slopesOf(search, values, errors, index)),
      ...values.map((_, i) => (i === index ? DAMPING : 0)),
    ]);
  const wanted = [...errors.map((error) => -error), ...values.map(() => 0)];
  const fits = new SubsetFits(
    columns,
    wanted,
    wanted.map(() => 1),
  );
  const step = fits.fit([...values.keys()])?.factors ?? values.map(() => 0);
  const scale = Math.min(1, LONGEST_STEP / Math.max(...step.map(Math.abs)));
  return step.map((one) => one * scale);
}

/** Returns the best values that were found. Their errors exceed the tolerance if the search made no more progress. */
export async function searchJointly(search: JointSearch): Promise<Vector> {
  let values = search.allowed(search.start);
  let errors = await search.errorsAt(values);
  for (let count = 0; count < MAX_STEPS; count++) {
    if (!errors.every(Number.isFinite) || errors.every((error) => Math.abs(error) <= search.tolerance)) break;
    const from = values;
    const step = await newtonStep(search, values, errors);
    for (const length of [1, 0.5, 0.2]) {
      const next = search.allowed(from.map((value, i) => value * Math.exp(length * step[i])));
      const found = await search.errorsAt(next);
      if (!(Math.hypot(...found) < PROGRESS * Math.hypot(...errors))) continue;
      values = next;
      errors = found;
      break;
    }
    if (values === from) break;
  }
  return values;
}
