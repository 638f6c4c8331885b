/** Tests reading latencies, scaling tables, and arrival times in common formats. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { exponential, lognormal, pareto, shifted } from "../../core/distributions.ts";
import { fitUsl } from "../../models/queueing/usl-fit.ts";
import { slow } from "../../slow.fixture.ts";
import { arrivalInstants } from "../load/arrival-file.ts";
import { scalingOfOne, scalingPoints } from "../scaling-file.ts";
import { type LatencyOptions, type MeasuredLatency, measuredLatency } from "./file.ts";
import { fittedLaws } from "./fit.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-latency-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, "measured.txt");

function latencyOf(content: string, options?: LatencyOptions): MeasuredLatency {
  writeFileSync(path, content);
  return measuredLatency(path, options);
}

function near(actual: number, expected: number, tolerance = 1e-9): void {
  assert.ok(Math.abs(actual - expected) <= tolerance * expected, `${actual} is not ${expected}`);
}

test("samples are read as one number per line or from a named column", () => {
  const samples: readonly (readonly [content: string, options?: LatencyOptions])[] = [
    ["1.5\n2.5\n5\n"],
    ["1,5\n2,5\n5"],
    ["latency_ms\n1,5\n2,5\n5,0\n"],
    ["latency_us\n1500\n2500\n5000\n"],
    ["0.0015\n0.0025\n0.005\n", { unit: "s" }],
    ["1.5 ms\n2500us\n0.005 s\n"],
    ["Latencies of the first run (us)\n\nvalue\n1500\n\n2500\n5000\n"],
    ["id,op,latency_ms\n17,put,1.5\n18,put,2.5\n19,get,5\n"],
    ["id;op;Latenz [ms]\n17;put;1,5\n18;put;2,5\n19;get;5\n"],
    ["id,connect,total\n17,1.5,9\n18,2.5,9\n19,5,9\n", { column: "Connect" }],
    ["op,latency_ms\nput,1.5\nput,2.5\nget,5\nTotal,9\n"],
    ["latency_ms\n1.5\ntimeout\n2.5\n5\n"],
    ["[1.5, 2.5, 5]"],
    ['{"unit": "s", "latencies": [0.0015, 0.0025, 0.005]}'],
    ["Latency (us) in US regions\n\n1500\n2500\n5000\n"],
    ['[{"op": "put", "latencyMs": 1.5}, {"op": "put", "latencyMs": 2.5}, {"op": "get", "latencyMs": 5}]'],
  ];
  for (const [content, options] of samples) {
    const { distribution, count } = latencyOf(content, options);
    assert.equal(count, 3, content);
    near(distribution.mean, 0.003);
    near(distribution.quantile(0.5), 0.0025);
    near(distribution.maximum, 0.005);
  }
  assert.deepEqual(latencyOf("1.5\n2.5\n").notes, ["times in ms"]);
});

slow("a large sample keeps its mean and its tail", () => {
  const law = lognormal({ mean: 0.003, scv: 2 });
  const times = Array.from({ length: 50_000 }, (_, i) => law.quantile((i + 0.5) / 50_000));
  const { distribution, count, notes } = latencyOf(`latency_s\n${times.join("\n")}\n`);
  assert.deepEqual([count, notes], [50_000, ["values rounded to 4 digits"]]);
  near(distribution.mean, 0.003, 0.002);
  near(distribution.quantile(0.9999), law.quantile(0.99989), 0.001);
});

const LOG = `#[Histogram log format version 1.3]
"StartTimestamp","Interval_Length","Interval_Max","Interval_Compressed_Histogram"
1.000,1.000,2.001,HISTFAAAACh42pNpmSzMwMDAzgABzFCaEch0M9ixgMH+A0Tg4DpGpr/8LAB53wbU
2.000,1.000,12.001,HISTFAAAACh42pNpmSzMwMDAzgABzFCaEch0M9ixgMH+A0Tg/TFGpr/yTAB7zwco
`;

test("an HdrHistogram log is merged across intervals and split by tag", () => {
  const { distribution, count } = latencyOf(LOG);
  assert.equal(count, 5);
  near(distribution.mean, 0.004, 0.001);
  near(distribution.quantile(0.6), 0.002, 0.001);
  near(distribution.maximum, 0.012, 0.001);
  const tagged = LOG.replace("1.000,1", "Tag=put,1.000,1").replace("\n2.000,1", "\nTag=get,2.000,1");
  assert.throws(() => latencyOf(tagged), {
    message: `${path}: one tag must be chosen (FILE#put), got "put", "get"`,
  });
  near(latencyOf(tagged, { column: "get" }).distribution.mean, 0.0075, 0.001);
  assert.throws(() => latencyOf(LOG.replace("AB7zwco", "")), {
    message: /^.*:4: histogram is truncated or corrupt, got "HIST/,
  });
});

/** HdrHistogram's percentile table for an exponential distribution with mean 2 ms. */
const PERCENTILES = `       Value     Percentile TotalCount 1/(1-Percentile)

${[0.0001, 0.1, 0.3, 0.5, 0.7, 0.8, 0.9, 0.95, 0.975, 0.99, 0.995, 0.999, 0.9999]
  .map(
    (p) =>
      `${(-2 * Math.log1p(-p)).toFixed(5)} ${p.toFixed(12)} ${Math.round(p * 10_000)} ${(1 / (1 - p)).toFixed(2)}`,
  )
  .join("\n")}
18.42068 1.000000000000      10000
#[Mean    =        2.000, StdDeviation   =        2.000]
`;

test("an HdrHistogram percentile table reproduces its quantiles and mean", () => {
  const { distribution, count, notes } = latencyOf(PERCENTILES);
  assert.equal(count, 10_000);
  near(distribution.mean, 0.002, 0.01);
  near(distribution.quantile(0.99), 0.002 * Math.log(100), 1e-4);
  near(distribution.quantile(0.999), 0.002 * Math.log(1000), 1e-4);
  near(distribution.maximum, 0.01842068);
  assert.match(
    notes[1],
    /^interpolated between the reported quantiles; mean (?:1\.99|2|2\.01) ms, reported 2 ms$/,
  );
});

test("an HdrHistogram percentile table may use decimal commas", () => {
  const german = latencyOf(PERCENTILES.replaceAll(".", ","));
  assert.deepEqual(german, latencyOf(PERCENTILES));
});

test("ping output is read from Linux, from Windows, and from a summary alone", () => {
  const linux = `PING host (192.0.2.1) 56(84) bytes of data.
64 bytes from 192.0.2.1: icmp_seq=1 ttl=57 time=12.5 ms
64 bytes from 192.0.2.1: icmp_seq=2 ttl=57 time=11.5 ms

--- host ping statistics ---
3 packets transmitted, 2 received, 33.3333% packet loss, time 2003ms
rtt min/avg/max/mdev = 11.500/12.000/12.500/0.500 ms
`;
  const { distribution, count, notes } = latencyOf(linux);
  assert.deepEqual([count, notes], [2, ["ping", "33.3333% of the packets were lost"]]);
  near(distribution.mean, 0.012);
  const windows =
    "Antwort von 192.0.2.1: Bytes=32 Zeit=14ms TTL=117\r\nAntwort von 192.0.2.1: Bytes=32 Zeit<1ms TTL=117\r\n";
  near(latencyOf(windows).distribution.mean, 0.00725);
  const quiet = latencyOf(linux.replaceAll(/^64.*\n/gm, "")).distribution;
  near(quiet.mean, 0.012);
  near(quiet.variance, 0.0005 ** 2);
});

const WRK = `Running 30s test @ http://127.0.0.1:8080/index.html
  12 threads and 400 connections
  Thread Stats   Avg      Stdev     Max   +/- Stdev
    Latency   700.00us    0.89ms  12.92ms   93.69%
    Req/Sec    56.20k     8.07k   62.00k    86.54%
  Latency Distribution
     50%  450.00us
     75%  790.00us
     90%    1.30ms
     99%    3.20ms
  20000 requests in 30.00s, 17.76GB read
`;

slow("wrk's summary is read with or without quantiles", () => {
  const { distribution, notes } = latencyOf(WRK);
  const quantiles = [0.5, 0.75, 0.9, 0.99].map((p) => distribution.quantile(p));
  assert.deepEqual(quantiles, [0.00045, 0.00079, 0.0013, 0.0032]);
  near(distribution.maximum, 0.01292);
  assert.match(notes[1], /^interpolated between the reported quantiles; mean \d+ us, reported 700 us$/);
  const short = latencyOf(WRK.replace(/ {2}Latency Distribution[\s\S]*99%.*\n/, ""));
  near(short.distribution.mean, 0.0007);
  assert.match(short.notes[1], /^lognormal fitted to the mean/);
});

test("etcd's benchmark summary is read in its old and new formats", () => {
  const summary = (quantiles: string): string => `
Summary:
  Total:\t5.1000 secs.
  Slowest:\t0.0456 secs.
  Fastest:\t0.0012 secs.
  Average:\t0.0046 secs.
  Stddev:\t0.0020 secs.
  Requests/sec:\t196.0784

Response time histogram:
  0.0012 [1]\t|
  0.0056 [900]\t|∎∎∎∎
  0.0456 [99]\t|∎

Latency distribution:
${quantiles}`;
  const old = "  10% in 0.0030 secs.\n  50% in 0.0040 secs.\n  90% in 0.0060 secs.\n  99% in 0.0150 secs.\n";
  const now = "  10% in 3.000 ms.\n  50% in 4.000 ms.\n  90% in 6.000 ms.\n  99% in 15.000 ms.\n";
  for (const quantiles of [old, now]) {
    const { distribution, count } = latencyOf(summary(quantiles));
    assert.equal(count, 1000);
    for (const [p, time] of [
      [0.1, 0.003],
      [0.5, 0.004],
      [0.9, 0.006],
      [0.99, 0.015],
    ])
      near(distribution.quantile(p), time);
    assert.deepEqual([distribution.maximum], [0.0456]);
  }
});

test("errors for unusable files show the offending content", () => {
  const refused = (content: string, message: string): void => {
    assert.throws(() => latencyOf(content), { message: `${path}${message}` });
  };
  refused("a,b\n1,2\n3,4\n", ':1: one column must be chosen for the latency (FILE#COLUMN), got "a", "b"');
  refused("a,latency_ms\n1,2,5\n", ":2: row must have 2 fields, got 3 (a decimal comma?)");
  refused(
    "1,5\n2,5\n",
    `:1: row could be two columns or one number with a decimal comma, got "1,5"; add a header such as latency_ms, or choose ${path}#1 or #2`,
  );
  refused("latency_ms\n1.5\nfast\n", ':3: column "latency_ms" must be a number >= 0, got "fast"');
  refused("latency_ms\n1.5\n-2\n", ':3: column "latency_ms" must be a number >= 0, got "-2"');
  refused(
    "nothing here\nat all\n",
    ':1: unknown format: a table must have a column of numbers, got "nothing here"',
  );
});

test("fittedLaws ranks the true distribution first and reports its distance", () => {
  const laws = {
    exponential: exponential(0.002),
    lognormal: lognormal({ mean: 0.002, scv: 3 }),
    pareto: pareto({ minimum: 0.001, shape: 2.5 }),
    "shifted exponential": shifted(exponential(0.002), 0.01),
  };
  for (const [name, law] of Object.entries(laws)) {
    const [best, ...others] = fittedLaws(law);
    assert.equal(best.law, name);
    assert.ok(best.distance < 0.01 && others[others.length - 1].distance > 0.1, name);
    assert.ok(Math.abs(best.p99Error) < 0.05, `${name}: ${best.p99Error}`);
  }
});

slow("scaling tables in various layouts give the same points", () => {
  const law = (n: number): number => (100 * n) / (1 + 0.05 * (n - 1) + 0.001 * n * (n - 1));
  const sizes = [1, 2, 4, 8, 16, 32];
  const table = (separator: string, header: string, decimal = "."): string =>
    [header, ...sizes.map((n) => `${n}${separator}${law(n).toFixed(6).replace(".", decimal)}`)]
      .join("\n")
      .trim();
  const files = [
    table(",", "nodes,throughput"),
    table(",", ""),
    table("  ", ""),
    table("\t", "N\tX(N)"),
    table(";", "Knoten;Durchsatz", ","),
    `Run of October\n\n${table(",", "Clients,Requests/s")}`,
  ];
  for (const file of files) {
    writeFileSync(path, file);
    const points = scalingPoints(path);
    assert.deepEqual(
      points.map(({ nodes }) => nodes),
      sizes,
      file,
    );
    near(fitUsl(points).contention, 0.05, 1e-4);
  }
  const right = [
    { nodes: 1, throughput: 100 },
    { nodes: 2, throughput: 190 },
  ];
  for (const file of [
    "tps,threads\n100,1\n190,2\n",
    "nodes,throughput (k ops/s)\n1,0.1\n2,0.19\n",
    "nodes;ops_per_minute\n1;6000\n2;11400\n",
    "| Nodes | Throughput |\n|---|---|\n| 1 node | 0.1k ops/s |\n| 2 nodes | 0.19k ops/s |\n",
    '{"nodes": 1, "throughput": 100}\n{"nodes": 2, "throughput": 190}\n',
    '{"1": 100, "2": 190}',
    "nodes,1,2\nthroughput,100,190\n",
  ]) {
    writeFileSync(path, file);
    assert.deepEqual(scalingPoints(path), right, file);
  }
  writeFileSync(path, "run,brokers,records/sec,p99_ms\n1,1,100,5\n2,2,190,6\n");
  assert.deepEqual(scalingPoints(path), right);
  writeFileSync(path, "servers,clients,read,write\n1,7,100,3\n2,8,190,3\n");
  assert.deepEqual(scalingPoints(`${path}#servers#read`), right);
  writeFileSync(path, "workers,time_s\n1,100\n2,52\n");
  assert.throws(() => scalingPoints(path), {
    message: `${path}:1: column "time_s" must hold throughputs, got times; divide the amount of work by each time`,
  });
  writeFileSync(path, "system,nodes,throughput\na,1,100\nb,1,50\na,2,190\nb,2,99\n");
  assert.deepEqual(scalingPoints(`${path}#a`), right);
  assert.equal(scalingPoints(path).length, 4);
  assert.throws(() => scalingOfOne(path), {
    message: `${path}: one system must be chosen (FILE#a), got "a", "b"`,
  });
});

test("arrival times are sorted and relative to the first", () => {
  const instants = (content: string): number[] => {
    writeFileSync(path, content);
    return [...arrivalInstants(path)].map((time) => Math.round(time * 1e6) / 1e6);
  };
  const right = [0, 0.25, 1.5];
  assert.deepEqual(instants("10\n10.25\n11.5\n"), right);
  assert.deepEqual(instants("sent_ms,op\n250,put\n0,get\n1500,put\n"), right);
  assert.deepEqual(instants("timestamp\n1790000000000\n1790000000250\n1790000001500\n"), right);
  assert.deepEqual(
    instants(
      "time,op\n2026-10-31T12:00:00.000Z,put\n2026-10-31T12:00:00.250Z,put\n2026-10-31T14:00:01.500+02:00,get\n",
    ),
    right,
  );
});

test("a tail that is too heavy for a Pareto distribution still gets the other fits", () => {
  const laws = fittedLaws(lognormal({ mean: 1, scv: 1e14 })).map(({ law }) => law);
  assert.deepEqual([laws[0], laws.includes("pareto")], ["lognormal", false]);
});
