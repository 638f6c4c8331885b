/**
 * The M/G/1 waiting-time distribution, by numerical inversion of the Pollaczek–Khinchine transform.
 *
 * The inversion uses Euler summation of the Fourier series. It is applied to e^(ηt)·P(W > t), where e^(−ηt)
 * is the leading term of the tail. That product is nearly constant, so small tail probabilities keep their
 * relative precision.
 *
 * The service time must have an exponential tail and a transform that is known in the whole complex plane.
 * This holds for exponential, Erlang, and hyperexponential distributions, and for their mixtures and
 * multiples. A lognormal is approximated by such a mixture (`lognormal-phases.ts`).
 *
 * Source: Kleinrock, Queueing Systems I (1975), §5.7; Abate and Whitt, "Numerical inversion of Laplace
 * transforms of probability distributions" (ORSA J. Computing 7, 1995) and "A unified framework" (INFORMS J.
 * Computing 18, 2006), §5.
 */

import { type Distribution, type DistributionSpec, distributionFrom } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { bisect } from "../../core/math/bisect.ts";
import { lognormalPhases } from "./lognormal-phases.ts";

export type Complex = readonly [re: number, im: number];

export const times = ([a, b]: Complex, [c, d]: Complex): Complex => [a * c - b * d, a * d + b * c];
export const over = ([a, b]: Complex, [c, d]: Complex): Complex => {
  const square = c * c + d * d;
  return [(a * c + b * d) / square, (b * c - a * d) / square];
};
/** Returns 1 − (1 + z)^(−k) without cancellation for small z, which matters near saturation. */
const complementOfPower = ([a, b]: Complex, k: number): Complex => {
  const size = (-k / 2) * Math.log1p(2 * a + a * a + b * b);
  const angle = -k * Math.atan2(b, 1 + a);
  const half = Math.sin(angle / 2);
  return [2 * half * half * Math.exp(size) - Math.expm1(size), -Math.exp(size) * Math.sin(angle)];
};

/** One component of an Erlang mixture. */
export interface Phases {
  readonly weight: number;
  readonly shape: number;
  readonly mean: number;
}

/**
 * Expresses a distribution as a mixture of Erlang distributions.
 *
 * @throws DomainError if its family is not supported
 */
export function erlangMixture(where: string, spec: DistributionSpec): Phases[] {
  switch (spec.distribution) {
    case "exponential":
      return [{ weight: 1, shape: 1, mean: spec.mean }];
    case "erlang":
      return [{ weight: 1, shape: spec.shape, mean: spec.mean }];
    case "hyperexponential": {
      const total = spec.p.reduce((a, b) => a + b, 0);
      return spec.p.map((p, i) => ({ weight: p / total, shape: 1, mean: spec.means[i] }));
    }
    case "mixture": {
      const total = spec.parts.reduce((sum, part) => sum + part.weight, 0);
      return spec.parts.flatMap(({ weight, of }) =>
        erlangMixture(where, of).map((phase) => ({ ...phase, weight: (phase.weight * weight) / total })),
      );
    }
    case "scaled":
      return erlangMixture(where, spec.of).map((phase) => ({ ...phase, mean: phase.mean * spec.factor }));
    case "lognormal": {
      const { mean, scv } = distributionFrom(spec);
      return scv > 0 ? lognormalPhases(mean, scv) : [{ weight: 1, shape: 1e6, mean }];
    }
    default:
      throw new DomainError(
        `${where} must be exponential, erlang, hyperexponential, lognormal, or a mixture of them, got ${spec.distribution}`,
      );
  }
}

/** Returns 1 − E[e^(−sX)] for an Erlang mixture X. */
export function complement(phases: readonly Phases[], s: Complex): Complex {
  let re = 0;
  let im = 0;
  for (const { weight, shape, mean } of phases) {
    const [a, b] = complementOfPower([(s[0] * mean) / shape, (s[1] * mean) / shape], shape);
    re += weight * a;
    im += weight * b;
  }
  return [re, im];
}

/**
 * Returns the tail's decay rate: the root η > 0 of λ(E[e^(ηS)] − 1) = η. Bisects between 0 and the
 * transform's first pole.
 */
function decay(phases: readonly Phases[], rate: number): number {
  const end = Math.min(...phases.map(({ shape, mean }) => shape / mean));
  // Computes λ·Σ w((1 − ηm/k)^(−k) − 1) − η, avoiding cancellation for small η.
  const excess = (eta: number): number =>
    rate *
      phases.reduce(
        (sum, { weight, shape, mean }) =>
          sum + weight * Math.expm1(-shape * Math.log1p((-eta * mean) / shape)),
        0,
      ) -
    eta;
  let low = 0;
  let high = end;
  for (;;) {
    const middle = low + (high - low) / 2;
    if (middle <= low || middle >= high) return low;
    if (excess(middle) > 0) high = middle;
    else low = middle;
  }
}

/**
 * The parameter M of Abate and Whitt's Euler algorithm (2006), which sums 2M + 1 terms. This value gives at
 * least 10 digits.
 */
const TERMS = 17;

/** Returns the nodes and weights of the Euler algorithm (Abate and Whitt 2006, §5). */
function eulerRule(): { readonly beta: readonly Complex[]; readonly weight: readonly number[] } {
  const weight = new Array<number>(2 * TERMS + 1).fill(1);
  weight[0] = 0.5;
  weight[2 * TERMS] = 2 ** -TERMS;
  let choose = 1;
  for (let k = 1; k < TERMS; k++) {
    choose = (choose * (TERMS - k + 1)) / k;
    weight[2 * TERMS - k] = weight[2 * TERMS - k + 1] + 2 ** -TERMS * choose;
  }
  const scale = 10 ** (TERMS / 3);
  return {
    beta: weight.map((_, k): Complex => [(TERMS * Math.LN10) / 3, Math.PI * k]),
    weight: weight.map((w, k) => (k % 2 === 0 ? 1 : -1) * w * scale),
  };
}

/** Inverts a Laplace transform numerically. The returned function is valid for t > 0. */
export function invert(of: (s: Complex) => Complex): (t: number) => number {
  const { beta, weight } = eulerRule();
  return (t) => beta.reduce((sum, [re, im], k) => sum + weight[k] * of([re / t, im / t])[0], 0) / t;
}

/** Survival functions of the waiting time and the response time. */
export interface WaitDistribution {
  readonly wait: (t: number) => number;
  readonly response: (t: number) => number;
}

/**
 * Returns the survival functions P(W > t) and P(T > t) of an M/G/1 queue.
 *
 * @param service a distribution that `erlangMixture` supports
 * @throws DomainError for any other distribution, or if λE[S] >= 1
 */
export function mg1WaitDistribution(where: string, rate: number, service: Distribution): WaitDistribution {
  const phases = erlangMixture(where, service.spec);
  const rho = rate * service.mean;
  if (!(rho < 1))
    throw new DomainError(`${where} must have a mean below 1 / arrival rate, got a utilization of ${rho}`);
  const eta = decay(phases, rate);
  const survival = (includeService: boolean) =>
    invert((shifted) => {
      const s: Complex = [shifted[0] - eta, shifted[1]];
      const left = complement(phases, s);
      // E[e^(−sW)] = (1 − ρ)s/(s − λ(1 − S*(s))). Multiplying by S*(s) gives E[e^(−sT)].
      const waiting = over(
        [(1 - rho) * s[0], (1 - rho) * s[1]],
        [s[0] - rate * left[0], s[1] - rate * left[1]],
      );
      const transform = includeService ? times(waiting, [1 - left[0], -left[1]]) : waiting;
      return over([1 - transform[0], -transform[1]], s);
    });
  const wait = survival(false);
  const response = survival(true);
  return {
    wait: (t) => (t < 0 ? 1 : t === 0 ? rho : Math.exp(-eta * t) * wait(t)),
    response: (t) => (t <= 0 ? 1 : Math.exp(-eta * t) * response(t)),
  };
}

/**
 * Returns the p-quantile of a survival function, by bisection. It is 0 if survival(0) ≤ 1 − p. `unit` is the
 * initial width of the search bracket.
 */
export function survivalQuantile(survival: (t: number) => number, p: number, unit: number): number {
  const above = 1 - p;
  if (survival(0) <= above) return 0;
  let low = 0;
  let high = unit;
  while (survival(high) > above) {
    low = high;
    high *= 2;
  }
  return bisect(low, high, (time) => survival(time) > above, { steps: 100, relative: 1e-13 }).middle;
}
