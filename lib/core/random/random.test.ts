import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../cases.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { chiSquarePValue, kolmogorovDistance, kolmogorovPValue } from "../math/goodness-of-fit.ts";
import { normalCdf, normalSurvival } from "../math/special.ts";
import { RandomStream, type RandomStreams, randomStreams } from "./random.ts";
import {
  exponentialTable,
  exponentialTailStart,
  normalSlowPath,
  normalTable,
  normalTailStart,
} from "./ziggurat.ts";

/** Significance level. Each test fails by chance for one seed in 10^7, and the seeds are fixed. */
const LEVEL = 1e-7;
const MASK = 0xffffffffn;

/** An independent BigInt implementation of xoshiro128++, written from the paper. */
class Reference {
  words: bigint[];
  constructor(words: readonly bigint[]) {
    this.words = [...words];
  }
  next(): bigint {
    const rotl = (x: bigint, k: bigint) => ((x << k) | (x >> (32n - k))) & MASK;
    const [a, b, c, d] = this.words;
    const result = (rotl((a + d) & MASK, 7n) + a) & MASK;
    const c1 = c ^ a;
    const d1 = d ^ b;
    this.words = [a ^ d1, b ^ c1, c1 ^ ((b << 9n) & MASK), rotl(d1, 11n)];
    return result;
  }
}

const SEEDS = [
  [1n, 2n, 3n, 4n],
  [0n, 0n, 0n, 1n],
  [0xffffffffn, 0xffffffffn, 0xffffffffn, 0xffffffffn],
  [0x80000000n, 0n, 0n, 0n],
  [0xdeadbeefn, 0x01234567n, 0x89abcdefn, 0x9e3779b9n],
] as const;

function streamOf(words: readonly bigint[]): RandomStream {
  const [a, b, c, d] = words.map(Number);
  return new RandomStream(a, b, c, d);
}

test("the generator gives the published outputs from state 1, 2, 3, 4", () => {
  const stream = new RandomStream(1, 2, 3, 4);
  const first = Array.from({ length: 10 }, () => stream.nextUint32());
  assert.deepEqual(
    first,
    [
      641, 1573767, 3222811527, 3517856514, 836907274, 4247214768, 3867114732, 1355841295, 495546011,
      621204420,
    ],
  );
  for (let i = 10; i < 102_400; i++) stream.nextUint32();
  const bytes = new DataView(new ArrayBuffer(4));
  bytes.setUint32(0, stream.nextUint32(), true);
  assert.equal(bytes.getUint32(0).toString(16), "fa3c872c");
});

test("1,000 outputs from 5 states match the BigInt reference", () => {
  for (const seed of SEEDS) {
    const stream = streamOf(seed);
    const reference = new Reference(seed);
    for (let i = 0; i < 1000; i++) assert.equal(BigInt(stream.nextUint32()), reference.next());
    assert.deepEqual(stream.state().map(BigInt), reference.words);
  }
});

test("jump equals 2^64 steps, by squaring the step's matrix over GF(2) 64 times", () => {
  const pack = (words: readonly bigint[]) => words.reduce((all, w, i) => all | (w << BigInt(32 * i)), 0n);
  const unpack = (all: bigint) => [0n, 32n, 64n, 96n].map((s) => (all >> s) & MASK);
  let columns = Array.from({ length: 128 }, (_, bit) => {
    const one = new Reference(unpack(1n << BigInt(bit)));
    one.next();
    return pack(one.words);
  });
  const apply = (vector: bigint): bigint => {
    let sum = 0n;
    for (let bit = 0, rest = vector; rest > 0n; bit++, rest >>= 1n) if (rest & 1n) sum ^= columns[bit];
    return sum;
  };
  for (let i = 0; i < 64; i++) columns = columns.map(apply);
  for (const seed of SEEDS) {
    const stream = streamOf(seed);
    stream.jump();
    assert.deepEqual(stream.state().map(BigInt), unpack(apply(pack(seed))));
  }
});

/** A stream that returns the given words first and then behaves normally. */
class Scripted extends RandomStream {
  drawn = 0;
  private readonly script: readonly number[];
  constructor(script: readonly number[]) {
    super(11, 22, 33, 44);
    this.script = script;
  }
  override nextInt32(): number {
    return this.drawn < this.script.length ? this.script[this.drawn++] | 0 : super.nextInt32();
  }
}

test("uniform is a multiple of 2^-53 from 0 to 1 - 2^-53", () => {
  assert.equal(new Scripted([0, 0]).uniform(), 0);
  assert.equal(new Scripted([-1, -1]).uniform(), 1 - 2 ** -53);
  assert.equal(new Scripted([0, 64]).uniform(), 2 ** -53);
  assert.equal(new Scripted([32, 0]).uniform(), 2 ** -27);
  assert.equal(new Scripted([0x80000000, 0]).uniform(), 0.5);
});

test("extreme words give finite exponential and normal samples in every layer", () => {
  const extremes = [0, 1, -1, 0x7fffffff, 0x80000000];
  for (let layer = 0; layer < 256; layer++) {
    for (const low of extremes) {
      for (const high of extremes) {
        const words = [low, (high & ~255) | layer, low, low, high, high];
        const e = new Scripted(words).exponential();
        const z = new Scripted(words).normal();
        assert.ok(e >= 0 && e < 100 && Math.abs(z) < 20, `layer ${layer}, words ${low} ${high}: ${e} ${z}`);
      }
    }
  }
});

test("the ziggurat tables match the published tail starts, and their layers have equal areas", () => {
  // Tail starts are from Marsaglia & Tsang (2000), section 4. The areas were computed to 30 digits.
  assert.equal(exponentialTailStart, 7.69711747013105);
  assert.equal(normalTailStart, 3.6541528853610088);
  const cases = [
    { table: exponentialTable, area: 0.003949659822581557, tailArea: Math.exp(-exponentialTailStart) },
    {
      table: normalTable,
      area: 0.004928673233974655,
      tailArea: Math.sqrt(2 * Math.PI) * normalSurvival(normalTailStart),
    },
  ];
  for (const { table, area, tailArea } of cases) {
    const close = (value: number, what: string) => assert.ok(Math.abs(value / area - 1) < 1e-12, what);
    close(table[1] * table[3] + tailArea, "layer 0 with its tail");
    for (let i = 1; i < 256; i++)
      close(table[4 * i] * 2 ** 53 * (table[4 * i + 3] - table[4 * i + 2]), `layer ${i}`);
    assert.equal(table[4 * 255 + 1], 0);
  }
});

const N = 1_000_000;

/**
 * Checks a sampler with a 1,000-cell chi-square test, a Kolmogorov–Smirnov test, and its mean and variance.
 */
function judge(
  name: string,
  draw: () => number,
  cdf: (x: number) => number,
  moments: { mean: number; variance: number; fourth: number },
): void {
  const counts = new Float64Array(1000);
  const sample = new Float64Array(200_000);
  let sum = 0;
  let squares = 0;
  for (let i = 0; i < N; i++) {
    const x = draw();
    counts[Math.min(999, Math.floor(cdf(x) * 1000))]++;
    if (i < sample.length) sample[i] = x;
    sum += x;
    squares += (x - moments.mean) * (x - moments.mean);
  }
  const even = new Float64Array(1000).fill(N / 1000);
  const chi = chiSquarePValue(counts, even);
  // A fit that is too good is as suspicious as a bad one.
  assert.ok(chi > LEVEL && chi < 1 - LEVEL, `${name}: chi-square p = ${chi}`);
  sample.sort((a, b) => a - b);
  const p = kolmogorovPValue(kolmogorovDistance(sample, cdf), sample.length);
  assert.ok(p > LEVEL, `${name}: Kolmogorov p = ${p}`);
  const meanError = Math.abs(sum / N - moments.mean) / Math.sqrt(moments.variance / N);
  const spread = Math.sqrt((moments.fourth - moments.variance ** 2) / N);
  const varianceError = Math.abs(squares / N - moments.variance) / spread;
  assert.ok(
    meanError < 5 && varianceError < 5,
    `${name}: mean off ${meanError}, variance off ${varianceError} s.e.`,
  );
}

slow("uniform, exponential, and normal samples follow their distributions", () => {
  for (const seed of few([1, 2])) {
    const stream = randomStreams(seed).stream("judged");
    const clip = (x: number) => Math.min(Math.max(x, 0), 1);
    judge("uniform", () => stream.uniform(), clip, { mean: 0.5, variance: 1 / 12, fourth: 1 / 80 });
    const exponentialCdf = (x: number) => -Math.expm1(-x);
    judge("exponential", () => stream.exponential(), exponentialCdf, { mean: 1, variance: 1, fourth: 9 });
    judge("normal", () => stream.normal(), normalCdf, { mean: 0, variance: 1, fourth: 3 });
  }
});

slow("the exponential and normal tails have the correct mass and shape", () => {
  const stream = randomStreams(5).stream("tails");
  const draws = 3_000_000;
  let exponentialExcess = 0;
  let exponentialCount = 0;
  let normalCount = 0;
  let positive = 0;
  for (let i = 0; i < draws; i++) {
    const e = stream.exponential();
    if (e > exponentialTailStart) {
      exponentialCount++;
      exponentialExcess += e - exponentialTailStart;
    }
    const z = stream.normal();
    if (Math.abs(z) > normalTailStart) {
      normalCount++;
      if (z > 0) positive++;
    }
  }
  const within = (count: number, expected: number, what: string) =>
    assert.ok(
      Math.abs(count - expected) < 5 * Math.sqrt(expected),
      `${what}: ${count}, expected ${expected}`,
    );
  within(exponentialCount, draws * Math.exp(-exponentialTailStart), "exponential tail");
  within(normalCount, draws * 2 * normalSurvival(normalTailStart), "normal tail");
  within(positive, normalCount / 2, "positive normal tail");
  const meanExcess = exponentialExcess / exponentialCount;
  assert.ok(Math.abs(meanExcess - 1) < 5 / Math.sqrt(exponentialCount), `mean excess ${meanExcess}`);
});

slow("samples from the normal tail follow the tail distribution", () => {
  const stream = randomStreams(6).stream("tail");
  const sample = Float64Array.from({ length: 100_000 }, () => normalSlowPath(stream, 0, 0));
  sample.sort((a, b) => a - b);
  const mass = normalSurvival(normalTailStart);
  const p = kolmogorovPValue(
    kolmogorovDistance(sample, (x) => 1 - normalSurvival(x) / mass),
    sample.length,
  );
  assert.ok(p > LEVEL, `p = ${p}`);
});

slow("integer is unbiased, because it redraws the words that would cause bias", () => {
  // 2^32 mod 6 = 4, so a word with remainder 0 must be rejected.
  const six = new Scripted([0, 1]);
  assert.equal(six.integer(6), 0);
  assert.equal(six.drawn, 2);
  // 2^32 mod 2097151 = 2048, so remainder 2047 is rejected and 2048 is accepted. The remainder is word · n
  // modulo 2^32.
  const n = 2_097_151n;
  let inverse = 1n;
  for (let i = 0; i < 6; i++) inverse = (inverse * (2n - n * inverse)) & MASK;
  const wordFor = (rest: bigint) => Number((rest * inverse) & MASK);
  const refused = new Scripted([wordFor(2047n), 5]);
  refused.integer(Number(n));
  assert.equal(refused.drawn, 2);
  const taken = new Scripted([wordFor(2048n), 5]);
  taken.integer(Number(n));
  assert.equal(taken.drawn, 1);
  const stream = randomStreams(3).stream("integers");
  for (const sides of [2, 3, 5, 1000, 3 * 2 ** 30, 5 * 2 ** 40, 2 ** 53 - 1]) {
    const cells = Math.min(sides, 1000);
    const counts = new Float64Array(cells);
    for (let i = 0; i < 200_000; i++) {
      const value = stream.integer(sides);
      assert.ok(Number.isInteger(value) && value >= 0 && value < sides);
      counts[Math.floor((value / sides) * cells)]++;
    }
    // In a large range, cell sizes differ by at most one value in 3·10^6, which is too little to detect.
    const p = chiSquarePValue(counts, new Float64Array(cells).fill(200_000 / cells));
    assert.ok(p > LEVEL && (sides < 5 || p < 1 - LEVEL), `${sides} sides: p = ${p}`);
  }
  assert.equal(stream.integer(1), 0);
  for (const bad of [0, -1, 1.5, Number.NaN, 2 ** 53]) {
    const message = `RandomStream.integer: n must be an integer >= 1 and <= 9007199254740991, got ${bad}`;
    assert.throws(() => stream.integer(bad), { name: "DomainError", message });
  }
});

function correlation(a: RandomStream, b: RandomStream, n: number): number {
  let sum = 0;
  for (let i = 0; i < n; i++) sum += (a.uniform() - 0.5) * (b.uniform() - 0.5);
  return (12 * sum) / n;
}

test("streams with different names, seeds, or runs are uncorrelated", () => {
  const n = 200_000;
  const one = randomStreams(1);
  const pairs: readonly (readonly [RandomStream, RandomStream])[] = [
    [one.stream("a"), one.stream("b")],
    [one.stream("a"), randomStreams(2).stream("a")],
    [one.child(0).stream("a"), one.child(1).stream("a")],
    [randomStreams(0).stream("a"), randomStreams(2 ** 32).stream("a")],
  ];
  for (const [a, b] of pairs) assert.ok(Math.abs(correlation(a, b, n)) < 5 / Math.sqrt(n));
  // Negative control: a stream against itself.
  assert.ok(correlation(one.stream("a"), one.stream("a"), n) > 0.9);
  const shifted = one.stream("a");
  shifted.uniform();
  assert.ok(Math.abs(correlation(one.stream("a"), shifted, n)) < 5 / Math.sqrt(n));
});

test("distinct paths give distinct streams, and adjacent seeds differ in half of their state bits", () => {
  const seen = new Map<string, string>();
  const note = (what: string, streams: RandomStreams, name: string) => {
    const key = streams.stream(name).state().join();
    assert.equal(seen.get(key), undefined, `${what} has the stream of ${seen.get(key)}`);
    seen.set(key, what);
  };
  for (let seed = 0; seed < 2000; seed++) note(`seed ${seed}`, randomStreams(seed), "a");
  for (const seed of [2 ** 32, 2 ** 32 + 1, 2 ** 53 - 1]) note(`seed ${seed}`, randomStreams(seed), "a");
  const root = randomStreams(1);
  for (const name of ["", "b", "ab", "a/b", "a\0", "\0a", "ä", "arrivals", "x".repeat(100)])
    note(name, root, name);
  for (const name of ["a", "b", "", "1"])
    for (const leaf of ["", "a", "b"]) note(`${name}>${leaf}`, root.child(name), leaf);
  for (let i = 0; i < 100; i++) note(`child ${i}`, root.child(i), "a");
  // The number 97 and the string "a\0" encode to the same words, so only the tag distinguishes them.
  note("child a0", root.child("a\0"), "a");
  note("deep", root.child("a").child("b"), "c");
  note("deep other", root.child("ab"), "c");
  note("number in number", root.child(1).child(2), "c");
  let bits = 0;
  for (let seed = 0; seed < 1000; seed++) {
    const a = randomStreams(seed).stream("a").state();
    const b = randomStreams(seed + 1)
      .stream("a")
      .state();
    for (let i = 0; i < 4; i++) for (let x = (a[i] ^ b[i]) >>> 0; x > 0; x = Math.floor(x / 2)) bits += x & 1;
  }
  // 128,000 fair bits: mean 64,000, standard deviation 179.
  assert.ok(Math.abs(bits - 64_000) < 5 * 179, `${bits} bits differ`);
});

test("a named stream has a fixed initial state that other streams do not affect", () => {
  const streams = randomStreams(7);
  const before = streams.stream("arrivals").state();
  streams.stream("faults").uniform();
  streams.child("node 1").stream("protocol").uniform();
  assert.deepEqual(streams.stream("arrivals").state(), before);
  // Pinned so that published results stay reproducible.
  assert.deepEqual(before, PINNED);
});

const PINNED = [2770122536, 2503494963, 883176136, 2848155995];

test("invalid seeds, names, and states are rejected with standard messages", () => {
  for (const seed of [-1, 0.5, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY]) {
    const message = `randomStreams: seed must be an integer >= 0 and <= 9007199254740991, got ${seed}`;
    assert.throws(() => randomStreams(seed), { name: "DomainError", message });
  }
  assert.throws(() => randomStreams(undefined as unknown as number), {
    message: "randomStreams: seed must be an integer >= 0 and <= 9007199254740991, got undefined",
  });
  assert.throws(() => randomStreams("7" as unknown as number), { message: /got "7"$/ });
  assert.throws(() => randomStreams(1).child(-1), {
    name: "DomainError",
    message: "RandomStreams.child: name must be a string or an integer >= 0 and <= 9007199254740991, got -1",
  });
  assert.throws(() => randomStreams(1).stream(3 as unknown as string), {
    message: "RandomStreams.stream: name must be a string, got 3",
  });
  assert.throws(() => new RandomStream(0, 0, 0, 0), { name: "DomainError" });
});

test("a draw takes the parameters of its distribution, because a script's types are not checked", () => {
  type Untyped = Record<"uniform" | "exponential" | "normal" | "integer", (...given: number[]) => number>;
  const stream = (): Untyped => randomStreams(1).stream("draws");
  assert.equal(stream().uniform(2, 5), 2 + 3 * stream().uniform());
  assert.equal(stream().exponential(0.25), stream().exponential() / 4);
  assert.equal(stream().normal(10, 2), 10 + 2 * stream().normal());
  assert.equal(stream().normal(10), 10 + stream().normal());
  assert.throws(() => stream().integer(1, 6), /takes one count, got 1 and 6/);
  // `Array.from` passes an index as the second argument.
  for (const name of ["uniform", "normal"] as const)
    assert.deepEqual(Array.from({ length: 1 }, stream()[name], stream()), [stream()[name]()]);
});
