/**
 * Constrained least-squares search for the universal scalability law, used by `usl-fit.ts` and
 * `amdahl-fit.ts`.
 *
 * For fixed α and β, the best λ has a closed form, so at most two parameters need a search. The search uses
 * Levenberg–Marquardt (Nocedal and Wright, Numerical Optimization, 2nd ed. 2006, §10.3). A minimum subject to
 * α, β ≥ 0 is an unconstrained minimum on one face of that region: the interior, an edge, or the corner
 * (ibid., ch. 12). Each face is searched without constraints, and the best feasible result wins.
 */
import { solveLinear } from "./linear-system.ts";

/** Measurements as columns: node counts `n`, throughputs `x`, and weights `w`. */
export interface UslData {
  readonly n: readonly number[];
  readonly x: readonly number[];
  readonly w: readonly number[];
}

/** A candidate fit and its weighted sum of squares. `a` and `b` are α and β. */
export interface Candidate {
  readonly a: number;
  readonly b: number;
  readonly single: number;
  readonly squares: number;
}

/** A subset of the (α, β) plane. `at` maps its free parameters to α and β. */
export interface Face {
  at(u: readonly number[]): readonly [a: number, b: number];
  /** Returns the starting values of the free parameters, given a guess at α and β. */
  from(a: number, b: number): readonly number[];
}

/** The faces of the region α, β ≥ 0: the interior, the two edges, and the corner. */
export const ALL_FACES: readonly Face[] = [
  { at: ([a, b]) => [a, b], from: (a, b) => [a, b] },
  { at: ([a]) => [a, 0], from: (a) => [a] },
  { at: ([b]) => [0, b], from: (_a, b) => [b] },
  { at: () => [0, 0], from: () => [] },
];

const shape = (n: number, a: number, b: number): number => n / (1 + a * (n - 1) + b * n * (n - 1));

/**
 * Evaluates the fit for given α and β. The single-node throughput λ is `single` if that is given, and
 * otherwise the best-fitting value.
 */
function evaluateFit({ n, x, w }: UslData, a: number, b: number, single?: number): Candidate {
  const f = n.map((value) => shape(value, a, b));
  let cross = 0;
  let square = 0;
  for (let i = 0; i < n.length; i++) {
    cross += w[i] * x[i] * f[i];
    square += w[i] * f[i] * f[i];
  }
  const best = single ?? cross / square;
  const squares = n.reduce((sum, _, i) => sum + w[i] * (x[i] - best * f[i]) ** 2, 0);
  return { a, b, single: best, squares };
}

/**
 * Returns the damped Gauss–Newton step, (JᵀJ + damping·diag(JᵀJ))⁻¹ Jᵀr, or null if that matrix is singular.
 */
function gaussNewton(
  jacobian: readonly (readonly number[])[],
  r: readonly number[],
  damping: number,
): number[] | null {
  const dot = (p: readonly number[], q: readonly number[]): number =>
    p.reduce((sum, v, i) => sum + v * q[i], 0);
  const gram = jacobian.map((p, j) => jacobian.map((q, k) => dot(p, q) * (j === k ? 1 + damping : 1)));
  // Scale the columns of the Jacobian, because α and β differ by orders of magnitude.
  const size = gram.map((row, j) => Math.sqrt(row[j]) || 1);
  const scaled = gram.map((row, j) => row.map((v, k) => v / (size[j] * size[k])));
  return (
    solveLinear(
      scaled,
      jacobian.map((p, j) => dot(p, r) / size[j]),
    )?.map((v, j) => v / size[j]) ?? null
  );
}

/** Minimizes the sum of squares over `face`, a subset of the (α, β) plane, starting from `guess`. */
function descend(data: UslData, face: Face, guess: readonly [number, number], single?: number): Candidate {
  const fitAt = (u: readonly number[]): Candidate => evaluateFit(data, ...face.at(u), single);
  const residuals = ({ a, b, single: best }: Candidate): number[] =>
    data.n.map((n, i) => Math.sqrt(data.w[i]) * (data.x[i] - best * shape(n, a, b)));
  let u = face.from(...guess);
  let current = fitAt(u);
  let damping = 1e-3;
  for (let round = 0; round < 200 && u.length > 0 && damping < 1e9; round++) {
    const jacobian = u.map((value, k) => {
      const h = 1e-6 * Math.abs(value) + 1e-10;
      const moved = (by: number) => residuals(fitAt(u.map((v, j) => (j === k ? v + by : v))));
      const down = moved(-h);
      return moved(h).map((r, i) => (r - down[i]) / (2 * h));
    });
    const step = gaussNewton(jacobian, residuals(current), damping);
    if (step === null) break;
    const next = u.map((value, k) => value - step[k]);
    const candidate = fitAt(next);
    const settled = step.every((by, k) => Math.abs(by) <= 1e-12 * Math.abs(u[k]));
    if (candidate.squares < current.squares) {
      u = next;
      current = candidate;
      damping = Math.max(1e-14, damping / 10);
    } else damping *= 10;
    if (settled) break;
  }
  return current;
}

/**
 * Returns the best fit with α, β ≥ 0 over the given subsets (faces) of the (α, β) plane. One of the subsets
 * must be a single feasible point, such as α = β = 0, so that a result always exists.
 */
export function bestFit(
  data: UslData,
  faces: readonly Face[],
  guess: readonly [number, number],
  single?: number,
): Candidate {
  const found = faces
    .map((face) => descend(data, face, guess, single))
    .filter(({ a, b, squares }) => a >= 0 && b >= 0 && Number.isFinite(squares));
  return found.reduce((best, next) => (next.squares < best.squares ? next : best));
}

/**
 * Returns positive starting values for α and β from a linear least-squares fit of N/X = (1 + α(N − 1) + βN(N
 * − 1))/λ.
 */
export function firstGuess({ n, x, w }: UslData): readonly [a: number, b: number] {
  const columns = [n.map(() => 1), n.map((v) => v - 1), n.map((v) => v * (v - 1))];
  const sum = (p: readonly number[], q: readonly number[]): number =>
    p.reduce((all, v, i) => all + w[i] * x[i] * x[i] * v * q[i], 0);
  const ratio = n.map((v, i) => v / x[i]);
  const solved = solveLinear(
    columns.map((p) => columns.map((q) => sum(p, q))),
    columns.map((p) => sum(p, ratio)),
  );
  if (solved === null || !(solved[0] > 0)) return [0.01, 1e-6];
  return [Math.max(1e-6, solved[1] / solved[0]), Math.max(1e-9, solved[2] / solved[0])];
}
