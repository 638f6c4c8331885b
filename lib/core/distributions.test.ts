import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../cases.fixture.ts";
import { costly, slow } from "../slow.fixture.ts";
import {
  DISTRIBUTIONS,
  type Distribution,
  deterministic,
  distributionFrom,
  empirical,
  erlang,
  exponential,
  hyperexponential,
  hyperexponentialFrom,
  lognormal,
  mixture,
  normalTruncated,
  pareto,
  scaled,
  shifted,
  uniform,
  weibull,
} from "./distributions.ts";
import { kolmogorovDistance, kolmogorovPValue } from "./math/goodness-of-fit.ts";
import { normalCdf, normalDensity } from "./math/special.ts";
import { RandomStream, randomStreams } from "./random/random.ts";

/** A distribution under test. Every family must have a row in `ROWS`. */
interface Row {
  readonly of: Distribution;
  /** True if it has point masses. The quantile function then has steps, and quadrature does not apply. */
  readonly atoms?: true;
}

const MIXED = [
  { weight: 3, of: exponential(0.5) },
  { weight: 1, of: shifted(erlang(2, 1), 4) },
];
const ROWS: readonly Row[] = [
  { of: deterministic("5 ms"), atoms: true },
  { of: uniform(2, 5) },
  { of: uniform(-1, 2) },
  { of: exponential("1 ms") },
  { of: erlang(3, 2) },
  { of: erlang(25, "4 ms") },
  { of: hyperexponential({ p: [0.7, 0.2, 0.1], means: [1, 5, 20] }) },
  { of: hyperexponentialFrom({ mean: 2, scv: 9 }) },
  { of: normalTruncated({ mean: 5, sd: 1 }) },
  { of: normalTruncated({ mean: 0.4, sd: 1 }) },
  { of: normalTruncated({ mean: -3, sd: 1.5 }) },
  { of: lognormal({ mean: "2 ms", scv: 0.5 }) },
  { of: lognormal({ p50: "1 ms", p99: "6 ms" }) },
  { of: pareto({ minimum: "1 ms", shape: 7.5 }) },
  { of: pareto({ minimum: 1, shape: 1.5 }) },
  { of: weibull({ shape: 0.7, scale: 3 }) },
  { of: weibull({ shape: 4, scale: "2 ms" }) },
  { of: mixture(MIXED) },
  { of: mixture([...MIXED, { weight: 2, of: 1.5 }]), atoms: true },
  { of: empirical([3, 1, 2, 2, 8]), atoms: true },
  { of: empirical({ values: [3, 1, 2], weights: [1, 5, 0.25] }), atoms: true },
  { of: shifted(exponential("1 ms"), "5 ms") },
  { of: shifted(lognormal({ mean: 1, scv: 2 }), -0.25) },
  { of: scaled(weibull({ shape: 2, scale: 1 }), 0.5) },
  { of: scaled(shifted(exponential(2), 3), 4) },
];

/** Significance level. The checks fail by chance for fewer than one seed in 10^6, and the seeds are fixed. */
const LEVEL = 1e-7;

function near(actual: number, expected: number, relative: number, what: string): void {
  if (actual === expected) return;
  const error = Math.abs(actual - expected);
  assert.ok(
    error <= relative * Math.abs(expected),
    `${what}: ${actual} is not ${expected} within ${relative}`,
  );
}

const bits = new DataView(new ArrayBuffer(8));
/** Returns the double that is `steps` ulps above x, or below it if `steps` is negative. */
function neighbour(x: number, steps: number): number {
  bits.setFloat64(0, x === 0 ? 0 : x);
  const place = bits.getBigInt64(0);
  const ordered = (place < 0n ? -(place + (1n << 63n)) : place) + BigInt(steps);
  bits.setBigInt64(0, ordered < 0n ? -ordered - (1n << 63n) : ordered);
  return bits.getFloat64(0);
}

/** Sample size for the moments. The first `SORTED` samples also go into the Kolmogorov–Smirnov test. */
const DRAWS = 300_000;
const SORTED = 50_000;

function checkDraws({ of, atoms }: Row, seed: number): void {
  const what = `${of.describe()}, seed ${seed}`;
  const stream = randomStreams(seed).stream("draws");
  const sample = new Float64Array(SORTED);
  let sum = 0;
  let squares = 0;
  let fourth = 0;
  for (let i = 0; i < DRAWS; i++) {
    const x = of.sample(stream);
    if (!(x >= of.minimum && x <= of.maximum)) assert.fail(`${what}: ${x} is outside the support`);
    if (i < SORTED) sample[i] = x;
    const d = x - of.mean;
    sum += d;
    squares += d * d;
    fourth += d * d * d * d;
  }
  sample.sort((a, b) => a - b);
  const below = atoms ? (x: number) => of.cdf(neighbour(x, -1)) : undefined;
  const p = kolmogorovPValue(
    kolmogorovDistance(sample, (x) => of.cdf(x), below),
    SORTED,
  );
  assert.ok(p > LEVEL, `${what}: Kolmogorov p = ${p}`);
  if (of.variance === Number.POSITIVE_INFINITY) return;
  const meanError = Math.abs(sum / DRAWS);
  const slack = 1e-12 * Math.abs(of.mean);
  assert.ok(meanError <= 5 * Math.sqrt(of.variance / DRAWS) + slack, `${what}: mean off by ${meanError}`);
  // The standard error of the variance uses the estimated fourth moment, which is finite for Pareto 7.5.
  const spread = Math.sqrt(Math.max(0, fourth / DRAWS - of.variance * of.variance) / DRAWS);
  const varianceError = Math.abs(squares / DRAWS - of.variance);
  assert.ok(
    varianceError <= 5 * spread + slack * slack,
    `${what}: variance off by ${varianceError}, s.e. ${spread}`,
  );
}

costly("samples follow the CDF, match the stated moments, and stay in the support", () => {
  for (const row of ROWS) for (const seed of few([1, 2, 3])) checkDraws(row, seed);
});

test("every family has a row in the test list", () => {
  const listed = new Set(ROWS.map((row) => row.of.spec.distribution));
  assert.deepEqual(
    DISTRIBUTIONS.map((family) => family.name).filter((name) => !listed.has(name as never)),
    [],
  );
});

test("the quantile inverts the CDF in both tails and steps exactly at point masses", () => {
  const tails = [1e-9, 1e-6, 1e-3, 0.01];
  const levels = [...tails, 0.1, 0.25, 0.4999, 0.5, 0.5001, 0.75, 0.9, ...tails.map((p) => 1 - p)];
  for (const { of, atoms } of ROWS) {
    for (const p of levels) {
      const x = of.quantile(p);
      const what = `${of.describe()} at ${p}`;
      assert.ok(x >= of.minimum && x <= of.maximum, `${what}: ${x} is outside the support`);
      if (atoms) {
        assert.ok(of.cdf(x) >= p - 1e-15 && of.cdf(neighbour(x, -1)) < p + 1e-15, what);
        continue;
      }
      // Shifting loses the last few bits, so check that p is bracketed within 8 ulps of x.
      const low = neighbour(x, -8);
      const high = neighbour(x, 8);
      if (p < 0.5) {
        assert.ok(of.cdf(low) <= p * (1 + 1e-12) && of.cdf(high) >= p * (1 - 1e-12), `${what}: ${of.cdf(x)}`);
      } else {
        const q = 1 - p;
        const ok = of.survival(low) >= q * (1 - 1e-12) && of.survival(high) <= q * (1 + 1e-12);
        assert.ok(ok, `${what}: survival ${of.survival(x)}, wanted ${q}`);
      }
    }
    assert.equal(of.quantile(0), of.minimum);
    assert.equal(of.quantile(1), of.maximum);
  }
});

test("the quantile at a value's exact CDF is that value", () => {
  const values = [1, 2, 3, 8, 9];
  const even = empirical(values);
  const weighted = empirical({ values, weights: [1, 2, 3, 4, 5] });
  for (const value of values) {
    assert.equal(even.quantile(even.cdf(value)), value);
    assert.equal(weighted.quantile(weighted.cdf(value)), value);
  }
  assert.deepEqual(
    [0.2, 0.2000001, 0.4, 0.6, 0.8].map((p) => even.quantile(p)),
    [1, 2, 2, 3, 8],
  );
  const mixed = mixture([
    { weight: 1, of: 0.5 },
    { weight: 3, of: exponential(2) },
  ]);
  assert.equal(mixed.quantile(mixed.cdf(0.5)), 0.5);
  assert.equal(mixed.quantile(mixed.cdf(0.5) - 0.1), 0.5);
});

test("a truncated normal's CDF is precise near the truncation point", () => {
  for (const [mean, sd] of [
    [5, 1],
    [0.4, 1],
    [-3, 1.5],
  ]) {
    const of = normalTruncated({ mean, sd });
    const atCut = normalDensity(mean / sd) / sd / normalCdf(mean / sd);
    // P(X ≤ x) = f(0) x (1 + μ/(2σ²) x + …). The next term is below 1e-11 here.
    for (const x of [1e-12, 1e-9, 1e-6])
      near(of.cdf(x), atCut * x * (1 + (0.5 * mean * x) / (sd * sd)), 2e-11, `${of.describe()} at ${x}`);
  }
});

slow("the CDF is monotonic, sums to 1 with the survival function, and is 0 or 1 outside the support", () => {
  for (const { of } of ROWS) {
    let before = 0;
    for (let i = 1; i < 60; i++) {
      const x = of.quantile(i / 60);
      near(of.cdf(x) + of.survival(x), 1, 4e-15, `${of.describe()} at ${x}`);
      assert.ok(of.cdf(x) >= before);
      before = of.cdf(x);
    }
    assert.equal(of.cdf(of.minimum - 1), 0);
    assert.equal(of.survival(of.minimum - 1), 1);
    assert.equal(of.cdf(Number.POSITIVE_INFINITY), 1);
    assert.equal(of.survival(Number.POSITIVE_INFINITY), 0);
    assert.equal(of.cdf(Number.NEGATIVE_INFINITY), 0);
  }
});

/** Integrates a decaying function over (0, ∞) with the double-exponential substitution x = e^(π/2 sinh t). */
function integralToInfinity(f: (x: number) => number): number {
  const step = 1 / 200;
  let sum = 0;
  for (let k = -900; k <= 900; k++) {
    const t = k * step;
    const x = Math.exp((Math.PI / 2) * Math.sinh(t));
    const term = (Math.PI / 2) * Math.cosh(t) * x * f(x);
    if (Number.isFinite(term)) sum += term;
  }
  return sum * step;
}

test("the mean, variance, and third moment match integrals of the survival function", () => {
  for (const { of, atoms } of ROWS) {
    const bent = of.spec.distribution === "uniform" || of.spec.distribution === "mixture";
    if (atoms || bent) continue;
    // With a as the minimum, E[(X − a)ⁿ] = ∫ n yⁿ⁻¹ P(X > a + y) dy, which is smooth on (0, ∞). Scaling by
    // `unit` centers the integrand for the quadrature.
    const a = of.minimum;
    const unit = Math.min(of.mean, 1e300) - a;
    const moment = (n: number) =>
      unit ** n * integralToInfinity((y) => n * y ** (n - 1) * of.survival(a + unit * y));
    const m1 = moment(1);
    if (of.mean < Number.POSITIVE_INFINITY) near(a + m1, of.mean, 1e-9, `${of.describe()}: mean`);
    if (of.variance === Number.POSITIVE_INFINITY) continue;
    const m2 = moment(2);
    near(m2 - m1 * m1, of.variance, 1e-9, `${of.describe()}: variance`);
    near(of.variance / of.mean ** 2, of.scv, 1e-15, `${of.describe()}: scv`);
    if (of.thirdMoment === Number.POSITIVE_INFINITY) continue;
    const third = moment(3) + 3 * a * m2 + 3 * a * a * m1 + a * a * a;
    near(third, of.thirdMoment, 1e-9, `${of.describe()}: third moment`);
  }
});

test("moments that quadrature cannot check match hand calculations", () => {
  const u = uniform(2, 5);
  near(u.variance, 0.75, 1e-15, "uniform variance");
  near(u.thirdMoment, (5 ** 4 - 2 ** 4) / 12, 1e-15, "uniform third moment");
  near(uniform(-1, 2).thirdMoment, (2 ** 4 - 1) / 12, 1e-15, "uniform third moment across 0");
  // The parts are 3/4 exponential(0.5) and 1/4 (4 + Erlang-2 with mean 1). Their E[X²] are 0.5 and 16 + 8 +
  // 1.5, and their E[X³] are 0.75 and 64 + 48 + 18 + 3.
  const m = mixture(MIXED);
  near(m.mean, 0.75 * 0.5 + 0.25 * 5, 1e-15, "mixture mean");
  near(m.variance, 0.75 * 0.5 + 0.25 * 25.5 - m.mean ** 2, 1e-14, "mixture variance");
  near(m.thirdMoment, 0.75 * 0.75 + 0.25 * 133, 1e-14, "mixture third moment");
  const e = empirical({ values: [3, 1, 2], weights: [1, 5, 0.25] });
  near(e.mean, 8.5 / 6.25, 1e-15, "empirical mean");
  near(e.variance, (9 + 5 + 1) / 6.25 - (8.5 / 6.25) ** 2, 1e-14, "empirical variance");
  near(e.thirdMoment, (27 + 5 + 2) / 6.25, 1e-15, "empirical third moment");
  const d = deterministic(3);
  assert.deepEqual([d.mean, d.variance, d.scv, d.thirdMoment, d.minimum, d.maximum], [3, 0, 0, 27, 3, 3]);
  assert.equal(deterministic(0).scv, 0);
  assert.equal(uniform(-1, 1).scv, Number.POSITIVE_INFINITY);
});

test("divergent moments are Infinity, including after shifting, scaling, and mixing", () => {
  const infinite = Number.POSITIVE_INFINITY;
  const tail = (shape: number) => pareto({ minimum: 1, shape });
  const moments = (of: Distribution) => [of.mean, of.variance, of.scv, of.thirdMoment].map(Number.isFinite);
  for (const change of [
    (of: Distribution) => of,
    (of: Distribution) => shifted(of, -0.5),
    (of: Distribution) => scaled(of, 0.5),
    (of: Distribution) =>
      mixture([
        { weight: 1, of },
        { weight: 1, of: 1 },
      ]),
  ]) {
    assert.deepEqual(moments(change(tail(4))), [true, true, true, true]);
    assert.deepEqual(moments(change(tail(3))), [true, true, true, false]);
    assert.deepEqual(moments(change(tail(2))), [true, false, false, false]);
    const none = change(tail(1));
    assert.deepEqual(
      [none.mean, none.variance, none.scv, none.thirdMoment],
      [infinite, infinite, infinite, infinite],
    );
  }
});

test("families agree in their special cases", () => {
  const points = [1e-6, 0.3, 1, 2.5, 40];
  const same = (a: Distribution, b: Distribution, relative: number) => {
    for (const x of points) {
      near(a.cdf(x), b.cdf(x), relative, `${a.describe()} cdf ${x}`);
      near(a.survival(x), b.survival(x), relative, `${a.describe()} survival ${x}`);
    }
    near(a.mean, b.mean, relative, "mean");
    near(a.variance, b.variance, relative, "variance");
    near(a.thirdMoment, b.thirdMoment, relative, "third moment");
  };
  same(erlang(1, 2), exponential(2), 1e-13);
  same(weibull({ shape: 1, scale: 2 }), exponential(2), 1e-13);
  same(hyperexponentialFrom({ mean: 2, scv: 1 }), exponential(2), 1e-13);
  same(scaled(lognormal({ mean: 1, scv: 3 }), 2), lognormal({ mean: 2, scv: 3 }), 1e-13);
  // The median and p99 match the parameters.
  const l = lognormal({ p50: "1 ms", p99: "6 ms" });
  near(l.cdf(0.001), 0.5, 1e-15, "p50");
  near(l.survival(0.006), 0.01, 1e-13, "p99");
  // Half-normal: mean √(2/π), variance 1 − 2/π, E[X³] = 2 √(2/π).
  const half = normalTruncated({ mean: 0, sd: 1 });
  near(half.mean, Math.sqrt(2 / Math.PI), 1e-15, "half-normal mean");
  near(half.variance, 1 - 2 / Math.PI, 1e-14, "half-normal variance");
  near(half.thirdMoment, 2 * Math.sqrt(2 / Math.PI), 1e-14, "half-normal third moment");
  // Truncation far below the mean leaves the normal unchanged.
  const whole = normalTruncated({ mean: 50, sd: 1 });
  assert.deepEqual([whole.mean, whole.variance], [50, 1]);
  near(whole.thirdMoment, 125_150, 1e-15, "normal third moment");
});

/** A stream that returns fixed values for its first draws and then behaves normally. */
class Poor extends RandomStream {
  private left: number;
  private readonly u: number;
  private readonly e: number;
  private readonly z: number;
  constructor(times: number, u: number, e: number, z: number) {
    super(1, 2, 3, 4);
    this.left = times;
    this.u = u;
    this.e = e;
    this.z = z;
  }
  override uniform(): number {
    return this.left-- > 0 ? this.u : super.uniform();
  }
  override exponential(): number {
    return this.left-- > 0 ? this.e : super.exponential();
  }
  override normal(): number {
    return this.left-- > 0 ? this.z : super.normal();
  }
  override integer(n: number): number {
    return this.left-- > 0 ? Math.floor(this.u * n) : super.integer(n);
  }
}

test("extreme random draws give finite samples within the support", () => {
  const last = 1 - 2 ** -53;
  for (const { of } of ROWS) {
    for (const times of [1, 2, 3]) {
      for (const u of [0, last]) {
        for (const e of [0, 50]) {
          for (const z of [-9, 0, 9]) {
            const x = of.sample(new Poor(times, u, e, z));
            const ok = Number.isFinite(x) && x >= of.minimum && x <= of.maximum;
            assert.ok(ok, `${of.describe()} from ${u}, ${e}, ${z}: ${x}`);
          }
        }
      }
    }
  }
});

test("a spec survives JSON and structured clone and gives identical samples", () => {
  for (const { of } of ROWS) {
    const copies = [JSON.parse(JSON.stringify(of.spec)), structuredClone(of.spec)];
    for (const copy of copies) {
      const again = distributionFrom(copy);
      assert.deepEqual(again.spec, of.spec);
      assert.equal(again.describe(), of.describe());
      const a = randomStreams(9).stream("x");
      const b = randomStreams(9).stream("x");
      for (let i = 0; i < 200; i++) assert.equal(again.sample(a), of.sample(b));
      assert.deepEqual(
        [again.mean, again.variance, again.thirdMoment],
        [of.mean, of.variance, of.thirdMoment],
      );
    }
  }
});
