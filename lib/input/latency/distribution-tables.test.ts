/** Tests that CDFs and tables of percentiles are never read as samples. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { sampleFiles } from "../sample-files.fixture.ts";
import { measuredLatency } from "./file.ts";

const write = sampleFiles();
const read = (content: string, choice = "") => measuredLatency(`${write(content)}${choice}`).distribution;
const inUs = (content: string, choice?: string): number[] =>
  [0.5, 0.9, 0.99].map((p) => Math.round(1e6 * read(content, choice).quantile(p)));

/** The CDF of an exponential distribution with a mean of 2 ms. */
const cdf = (ms: number): number => 1 - Math.exp(-ms / 2);
const TIMES = Array.from({ length: 40 }, (_, i) => (i + 1) / 2);
const table = (header: string, row: (ms: number) => readonly (number | string)[], times = TIMES): string =>
  [header, ...times.map((ms) => row(ms).join(","))].join("\n");

function assertExponential(content: string, choice?: string): void {
  const distribution = read(content, choice);
  const { mean } = distribution;
  const label = content.slice(0, 40);
  assert.ok(Math.abs(mean / 0.002 - 1) < 0.02, `${label}: mean ${mean}`);
  assert.ok(Math.abs(distribution.quantile(0.5) / (0.002 * Math.LN2) - 1) < 0.02, label);
}

slow("a CDF gives its distribution, under any usual name and in any order", () => {
  for (const name of [
    "cdf",
    "ecdf",
    "raft_cdf",
    "cum_prob",
    "Cumulative fraction",
    "fraction",
    "P(X<=x)",
    "y",
  ])
    assertExponential(table(`latency_ms,${name}`, (ms) => [ms, cdf(ms).toFixed(5)]));
  for (const name of ["ccdf", "1-CDF", "survival", "tail_prob", "P(X>x)"])
    assertExponential(table(`latency_ms,${name}`, (ms) => [ms, 1 - cdf(ms)]));
  assertExponential(table("CDF (%),latency (us)", (ms) => [100 * cdf(ms), 1000 * ms], [...TIMES].reverse()));
  assertExponential(table("", (ms) => [ms, cdf(ms)]));
  assertExponential(table("ms,% of requests", (ms) => [ms, 100 * cdf(ms)]));
  assertExponential(table("ms,cumulative", (ms) => [ms, Math.round(5000 * cdf(ms))]));
  assertExponential(table("x,cdf", (ms) => [ms, cdf(ms)]));
  for (const name of ["pmf", "probability"])
    assert.equal(read(`ms,${name}\n1,0.5\n2,0.25\n8,0.25`).mean, 0.003);
});

test("a file with several CDFs needs a choice", () => {
  const wide = table("latency_ms,zab_cdf,raft_cdf", (ms) => [ms, cdf(ms / 2), cdf(ms)]);
  assert.throws(() => read(wide), /csv:1: one column must be chosen .*"zab_cdf", "raft_cdf"/);
  assertExponential(wide, "#raft_cdf");
  const pairs = table("zab_ms,zab_cdf,raft_ms,raft_cdf", (ms) => [ms, cdf(ms / 2), ms, cdf(ms)]);
  for (const choice of ["#raft_ms", "#raft_cdf"]) assertExponential(pairs, choice);
  const long = table("name,ms,cdf", (ms) => [`zab,${ms},${cdf(ms / 2)}\nraft`, ms, cdf(ms)]);
  assert.throws(() => read(long), /column "cdf" must rise or fall with the latency.*FILE#zab/);
  assertExponential(long, "#raft");
  const unnamed = table("latency_ms,raft", (ms) => [ms, cdf(ms)]);
  assert.throws(() => read(unnamed), /column "raft" may be a CDF; use FILE#raft .* FILE#latency_ms/);
  assertExponential(unnamed, "#raft");
  assert.throws(() => read(table("ms,raft", (ms) => [ms, 100 * cdf(ms)])), /may be a CDF/);
});

test("samples stay samples beside their ranks or an unrelated fraction", () => {
  for (const rows of ["cdf\n1,0.25\n2,0.5\n3,0.75\n10,1", "cpu_percent\n3,20\n1,50\n10,70\n2,95"])
    assert.equal(read(`latency_ms,${rows}`).mean, 0.004);
});

const percentiles = (header: string, label: (p: number) => string): string =>
  `${header}\n${label(50)},200\n${label(90)},300\n${label(99)},500\n${label(99.9)},4000\n`;

slow("percentiles are recognized in any usual spelling", () => {
  for (const suffix of ["%-tile", "th %ile", " %tile", "th-percentile", "th pct", "p", "% percentile"])
    for (const header of ["Percentile,Latency (us)", "stat,us"])
      assert.deepEqual(inUs(percentiles(header, (p) => `${p}${suffix}`)), [200, 300, 500], suffix);
  assert.deepEqual(inUs(`${percentiles("stat,us", (p) => `p${p}`)}errors,7\n`), [200, 300, 500]);
  assert.deepEqual(inUs(percentiles("system,stat,us", (p) => `raft,p${p}`)), [200, 300, 500]);
  assert.deepEqual(inUs(percentiles("fraction,us", (p) => `${p / 100}`)), [200, 300, 500]);
  for (const name of ["p", "pctl", "%ile", "Latency percentile"])
    assert.ok(read(`${name},ms\n50,2\n99,5`).mean < 0.0025, name);
  assert.equal(read("stat,ms\nmedian,2\n2 nines,5\n3 nines,9").quantile(0.99), 0.005);
  assert.throws(
    () => read(percentiles("Percentile,us", (p) => `about ${p}`)),
    /csv:2: column "Percentile" must hold percentiles such as 99 or p99, got "about 50"/,
  );
});

test("percentiles of several systems need a choice", () => {
  const wide = percentiles("percentile,zab,raft", (p) => `${p},${p}`);
  assert.throws(() => read(wide), /one column must be chosen .*"zab", "raft"/);
  assert.deepEqual(inUs(wide, "#raft#us"), [200, 300, 500]);
  const long = percentiles("system,percentile,us", (p) => `zab,${p},${p}\nraft,${p}`);
  assert.throws(() => read(long), /must be chosen \(FILE#zab\)/);
  assert.deepEqual(inUs(long, "#raft"), [200, 300, 500]);
});

test("a comment's unit applies only to what it describes", () => {
  assert.equal(read("# warm-up (s): 10\nlatency\n2\n4").mean, 0.003);
  assert.equal(read("# latency in us, time in s\ntime,latency\n1,2\n2,4").mean, 3e-6);
  assert.deepEqual(inUs("# p50 and p90 in us, p99 in ms\np50,p90,p99\n200,300,0.5"), [200, 300, 500]);
});

const STEPS = [
  [1, 10],
  [3, 50],
  [6, 90],
  [30, 99],
  [100, 100],
];
const steps = (line: (ms: number, percent: number) => string): string =>
  STEPS.map(([ms, percent]) => `${line(ms, percent)}\n`).join("");
const STEPS_US = [3000, 6000, 30_000];
const HUNDRED = Array.from({ length: 100 }, (_, i) => i + 1);

test("lines with cumulative percentages are not a log of requests", () => {
  const redis = steps((ms, p) => `${p}.00% <= ${ms} milliseconds`);
  assert.deepEqual(inUs(redis), STEPS_US);
  assert.equal(read(`${redis}100.00% <= 120 milliseconds`).maximum, 0.12);
  const report = `====== SET ======\n${redis.replaceAll("<= ", "<= 1")}====== GET ======\n${redis}`;
  assert.deepEqual(inUs(report, "#GET"), STEPS_US);
  assert.deepEqual(inUs(steps((ms, p) => `${p}% of requests within ${ms} ms`)), STEPS_US);
  assert.equal(read("10% done, took 5 ms\n50% done, took 1 ms\n100% done, took 6 ms").mean, 0.004);
});

slow("latencies that end at 100 are told from their probabilities", () => {
  for (const choice of ["", "#1"]) {
    assert.deepEqual(
      inUs(
        steps((ms, p) => `${ms},${p / 100}`),
        choice,
      ),
      STEPS_US,
    );
    assert.deepEqual(
      inUs(
        steps((ms, p) => `${ms} ${p}`),
        choice,
      ),
      STEPS_US,
    );
    assert.equal(read("3 50\n6 90\n8 95", choice).quantile(0.5), 0.003);
  }
  assert.deepEqual(inUs(steps((ms, p) => `${p} ${ms}`)), STEPS_US);
  assert.deepEqual(inUs(`x,cdf\n${steps((ms, p) => `${ms},${p}`)}`), STEPS_US);
});

test("if either column may be the CDF, the user chooses the latency", () => {
  const content = table("", (ms) => [ms, Math.sqrt(ms / 100)], HUNDRED);
  assert.throws(() => read(content), /either column may be a CDF; choose the latency with FILE#1 or FILE#2/);
  assert.equal(read(content, "#1").quantile(0.5), 0.025);
});

test("the percentiles 1 to 99 are not 99 samples", () => {
  const content = table("", (p) => [-2 * Math.log(1 - p / 100), p / 100], HUNDRED.slice(0, 99));
  assert.equal(measuredLatency(write(content)).count, null);
  assertExponential(content);
});

test("a trace without a header stays samples beside its index or time", () => {
  for (const scale of [1, 100]) {
    const content = table("", (i) => [i / scale, i % 2 === 0 ? 1.5 : 6.5], HUNDRED);
    const { count, distribution } = measuredLatency(`${write(content)}#2`);
    assert.deepEqual([count, distribution.mean.toFixed(6)], [100, "0.004000"]);
  }
});

test("a row without a probability is reported", () => {
  const { notes } = measuredLatency(write("ms,cdf\n1,n/a\n3,0.5\n6,0.9\n9,1"));
  assert.match(notes.join(), /1 row without a number left out/);
});
