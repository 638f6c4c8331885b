/** Tests that CDFs and tables of percentiles are never read as samples. */
import assert from "node:assert/strict";
import { test } from "node:test";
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

test("a CDF gives its distribution, under any usual name and in any order", () => {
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

test("percentiles are recognized in any usual spelling", () => {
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
