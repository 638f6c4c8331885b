/** Tests realistic tool output: units, files with several measurements, and errors for ambiguous input. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type * as hdr from "hdr-histogram-js";
import { slow } from "../../slow.fixture.ts";
import { type LatencyOptions, type MeasuredLatency, measuredLatency } from "../latency/file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-tools-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, "output.txt");

/** Reads the content with both LF and CRLF line endings, and checks that the results agree. */
function latencyOf(content: string, options?: LatencyOptions): MeasuredLatency {
  writeFileSync(path, content.replaceAll("\n", "\r\n"));
  const windows = measuredLatency(path, options);
  writeFileSync(path, content);
  const measured = measuredLatency(path, options);
  assert.deepEqual(windows.distribution.spec, measured.distribution.spec);
  return measured;
}

function near(actual: number, expected: number, tolerance = 1e-9): void {
  assert.ok(Math.abs(actual - expected) <= tolerance * expected, `${actual} is not ${expected}`);
}

function refused(content: string, message: string | RegExp, options?: LatencyOptions): void {
  writeFileSync(path, content);
  const expected = typeof message === "string" ? message.replaceAll("PATH", path) : message;
  assert.throws(() => measuredLatency(path, options), { message: expected });
}

/** Builds a log as the Java writer does, which divides only the printed maximum by a million. */
function histogramLog(recorded: readonly number[], greatest = (value: number) => value / 1e6): string {
  const library = createRequire(import.meta.url)("hdr-histogram-js") as typeof hdr;
  const histogram = library.build({ bitBucketSize: 64, useWebAssembly: false });
  for (const value of recorded) histogram.recordValue(value);
  const code = library.encodeIntoCompressedBase64(histogram);
  return `#[Logging for: READ]
#[Histogram log format version 1.3]
#[StartTime: 1790000000.000 (seconds since epoch), Mon Sep 21 14:13:20 UTC 2026]
"StartTimestamp","Interval_Length","Interval_Max","Interval_Compressed_Histogram"
0.000,60.000,${greatest(Math.max(...recorded)).toFixed(3)},${code}
`;
}

slow("an HdrHistogram log is read in its recorded unit, regardless of the printed maximum", () => {
  const inUs = [2000, 4000, 6000, 8000, 10_000];
  for (const greatest of [(value: number) => value / 1e6, (value: number) => value]) {
    near(latencyOf(histogramLog(inUs, greatest), { unit: "us" }).distribution.maximum, 0.01, 1e-3);
    near(latencyOf(histogramLog(inUs, greatest), { unit: "us" }).distribution.mean, 0.006, 1e-3);
    const inNs = inUs.map((value) => value * 1000);
    near(latencyOf(histogramLog(inNs, greatest), { unit: "ns" }).distribution.maximum, 0.01, 1e-3);
  }
  refused(
    histogramLog(inUs),
    "PATH: unit must be given because the log does not state one: use PATH#us for microseconds (YCSB; highest latency 10 ms) or #ns for nanoseconds (jHiccup; 10 us)",
  );
  // Read as microseconds, 8e7 would be 80 s in a one-minute log, so the unit must be nanoseconds.
  const proven = latencyOf(histogramLog([2e6, 8e7]));
  near(proven.distribution.maximum, 0.08, 1e-3);
  assert.match(proven.notes[1], /^times in ns/);
});

test("a path can select both a tag and a unit", () => {
  const log = histogramLog([1000, 2000]);
  const tagged = log.replace(/^0\.000/m, "Tag=get,0.000") + log.replace(/^0\.000/m, "Tag=put,0.000");
  writeFileSync(path, tagged);
  near(measuredLatency(`${path}#put#us`).distribution.maximum, 0.002, 1e-3);
  near(measuredLatency(`${path}#us#put`).distribution.maximum, 0.002, 1e-3);
  refused(tagged, 'PATH: one tag must be chosen (FILE#get), got "get", "put"');
});

/** Builds one distribution as wrk2 prints it with `-L -U`. */
const spectrum = (title: string, scale: number): string => `
  Latency Distribution (HdrHistogram - ${title})
 50.000%  ${(2 * scale).toFixed(2)}ms
 90.000%  ${(4 * scale).toFixed(2)}ms
100.000%  ${(5 * scale).toFixed(2)}ms

  Detailed Percentile spectrum:
       Value   Percentile   TotalCount 1/(1-Percentile)

${[
  [1, 0.1],
  [2, 0.5],
  [4, 0.9],
  [4.5, 0.95],
  [5, 1],
]
  .map(([value, p]) => `${(value * scale).toFixed(3).padStart(12)} ${p.toFixed(6)} ${1000 * p} 1.00`)
  .join("\n")}
#[Mean    =  ${(2.2 * scale).toFixed(3)}, StdDeviation   =  1.000]
----------------------------------------------------------
`;
const WRK2 = `Running 30s test @ http://127.0.0.1:8080/index.html
  2 threads and 100 connections
  Thread Stats   Avg      Stdev     Max   +/- Stdev
    Latency     7.26ms    3.30ms  16.50ms   67.66%
    Req/Sec     1.05k     1.12k    2.50k    64.84%${spectrum("Recorded Latency", 3.3)}${spectrum("Uncorrected Latency (measured without taking delayed starts into account)", 1.5)}  1000 requests in 30.00s, 19.81MB read
`;

slow("wrk2's corrected latencies are read by default", () => {
  const { distribution, notes, count } = latencyOf(WRK2);
  near(distribution.quantile(0.5), 0.0066);
  near(distribution.quantile(0.9), 0.0132);
  assert.equal(count, 1000);
  assert.ok(notes.includes('table "Recorded Latency"; left out: "Uncorrected Latency"'), String(notes));
  near(latencyOf(WRK2, { column: "uncorrected" }).distribution.quantile(0.5), 0.003);
  // The same output without its detailed tables.
  const short = latencyOf(WRK2.replaceAll(/ {2}Detailed[^#]*#.*\n/g, ""));
  near(short.distribution.quantile(0.5), 0.0066);
  assert.ok(short.notes.includes("uncorrected latencies left out"));
});

const hey = (unit: string, median = "0.0039"): string => `
Summary:
  Total:\t2.0021 secs
  Slowest:\t0.0299 secs
  Fastest:\t0.0010 secs
  Average:\t0.0041 secs
  Requests/sec:\t499.4755

Response time histogram:
  0.001 [1]\t|
  0.030 [999]\t|■■■■

Latency distribution:
  10${unit} in 0.0020 secs
  50${unit} in ${median} secs
  99${unit} in 0.0185 secs
`;

slow("hey output is read with one or two percent signs", () => {
  for (const unit of ["%", "%%", " %"]) {
    const { distribution, count } = latencyOf(hey(unit));
    assert.deepEqual([distribution.quantile(0.5), distribution.quantile(0.99)], [0.0039, 0.0185]);
    assert.equal(count, 1000);
  }
  refused(hey("%") + hey("%"), 'PATH: one run must be chosen (FILE#1), got "1", "2"');
  near(latencyOf(hey("%") + hey("%", "0.0030"), { column: "2" }).distribution.quantile(0.5), 0.003);
});

const LINUX = `PING near.example.org (192.0.2.10) 56(84) bytes of data.
64 bytes from 192.0.2.10: icmp_seq=1 ttl=60 time=10.1 ms
64 bytes from 192.0.2.10: icmp_seq=2 ttl=60 time=9.9 ms

--- near.example.org ping statistics ---
2 packets transmitted, 2 received, 0% packet loss, time 2003ms
rtt min/avg/max/mdev = 9.900/10.000/10.100/0.100 ms
PING far.example.org (2001:db8::7) 56 data bytes
64 bytes from far.example.org (2001:db8::7): icmp_seq=1 ttl=48 time=210 ms
64 bytes from far.example.org (2001:db8::7): icmp_seq=2 ttl=48 time=212 ms

--- far.example.org ping statistics ---
4 packets transmitted, 2 received, 50% packet loss, time 3004ms
rtt min/avg/max/mdev = 210.000/211.000/212.000/1.000 ms
`;

test("pings to two hosts are separate measurements", () => {
  const message =
    'PATH: one host must be chosen (FILE#near.example.org), got "near.example.org", "far.example.org"';
  refused(LINUX, message);
  refused(LINUX.replaceAll(/^64 .*\n/gm, ""), message);
  const far = latencyOf(LINUX, { column: "far.example.org" });
  near(far.distribution.mean, 0.211);
  assert.deepEqual(far.notes, [
    "ping",
    'host "far.example.org"; left out: "near.example.org"',
    "50% of the packets were lost",
  ]);
  assert.deepEqual(latencyOf(LINUX, { column: "near" }).count, 2);
});

test("ping is read from Windows over IPv6 (no TTL) and from BusyBox (no deviation)", () => {
  const windows = (reply: string): string => `
Pinging host.example.org [2001:db8::1] with 32 bytes of data:
${reply}=14ms
${reply}<1ms

Ping statistics for 2001:db8::1:
    Packets: Sent = 2, Received = 2, Lost = 0 (0% loss),
Approximate round trip times in milli-seconds:
    Minimum = 0ms, Maximum = 14ms, Average = 7ms
`;
  for (const reply of ["Reply from 2001:db8::1: time", "Antwort von 2001:db8::1: Zeit"]) {
    const { distribution, count } = latencyOf(windows(reply));
    assert.equal(count, 2);
    near(distribution.mean, 0.00725);
  }
  const busybox = `PING 192.0.2.1 (192.0.2.1): 56 data bytes

--- 192.0.2.1 ping statistics ---
5 packets transmitted, 5 packets received, 0% packet loss
round-trip min/avg/max = 11.500/12.500/14.500 ms
`;
  const { distribution, count } = latencyOf(busybox);
  assert.equal(count, 5);
  near(distribution.mean, 0.0125);
  assert.deepEqual([distribution.minimum, distribution.maximum], [0.0115, 0.0145]);
});

test("two runs in one file are separate measurements, for any tool", () => {
  const ycsb = (p99: number): string =>
    `[OVERALL], RunTime(ms), 1000\n[READ], Operations, 100\n[READ], 50thPercentileLatency(us), 400\n[READ], 99thPercentileLatency(us), ${p99}\n`;
  const ab = (p99: number): string =>
    `Complete requests:      100\nPercentage of the requests served within a certain time (ms)\n  50%      4\n  99%     ${p99}\n`;
  const metrics = (count: number): string =>
    `wait_seconds_bucket{le="0.001"} 1\nwait_seconds_bucket{le="0.1"} ${count}\nwait_seconds_bucket{le="+Inf"} ${count}\n`;
  for (const run of [ycsb, ab, metrics]) {
    writeFileSync(path, run(20));
    const single = measuredLatency(path).distribution.quantile(0.99);
    writeFileSync(path, `${run(20)}${run(90)}`);
    assert.throws(() => measuredLatency(path), /must be chosen/);
    const [, first] = /FILE#([^)]+)\)/.exec(reasonFor(path)) ?? [];
    assert.equal(measuredLatency(path, { column: first }).distribution.quantile(0.99), single);
  }
});

function reasonFor(file: string): string {
  try {
    measuredLatency(file);
    return "";
  } catch (error) {
    return (error as Error).message;
  }
}

test("a fio latency log is split by direction and recognized by its file name", () => {
  const log = "0, 18464, 1, 4096, 0\n1, 3536, 1, 4096, 0\n1, 2000, 0, 4096, 0\n";
  const named = join(folder, "disk_clat.1.log");
  writeFileSync(named, log);
  near(measuredLatency(named, { column: "write" }).distribution.mean, 11e-6);
  assert.throws(() => measuredLatency(named), {
    message: `${named}: one direction must be chosen (FILE#read), got "read", "write"`,
  });
  refused(
    log,
    "PATH: the name of a fio latency log must end with _lat.log, because bandwidth logs have the same format",
  );
});

test("fping output is read with one line per host", () => {
  const log = "192.0.2.10 : 10.1 9.90 - 10.3\n192.0.2.11 : 210 212 211 209\n";
  const { count, distribution } = latencyOf(log, { column: "192.0.2.10" });
  assert.deepEqual([count, distribution.maximum], [3, 0.0103]);
  refused(log, 'PATH: one host must be chosen (FILE#192.0.2.10), got "192.0.2.10", "192.0.2.11"');
});

test("summaries without tail latencies are rejected, and the error names the tool", () => {
  const redis =
    "PATH: redis-cli's min, max, and mean latency is not supported; use redis-benchmark, which prints quantiles";
  refused("0 12 1.17 88\n", redis);
  refused("min: 0, max: 1, avg: 0.19 (96 samples) -- 15.01 seconds range\n", redis);
  refused(
    "Bucket           #    %       Histogram\n[0s,     5ms]    400  80.00%  ####\n",
    "PATH: vegeta's histogram is not supported; use vegeta report -type=json",
  );
  refused(
    "[OVERALL], RunTime(ms), 10110\n[READ], AverageLatency(us), 1200.5\n[READ], 0, 3\n[READ], 1, 2\n",
    "PATH: YCSB's output without percentiles is not supported; run it with -p measurementtype=hdrhistogram",
  );
  refused(
    '{\t"transactions":\t200,\n\t"response_time":\t0.01,\n\t"longest_transaction":\t0.04\n}\n',
    "PATH: siege's summary, rounded to 10 ms, is not supported; measure with wrk, hey or ab",
  );
});

slow("a tool's JSON may have Python's NaN next to its latencies", () => {
  const json =
    '{"metrics": {"other": {"avg": NaN}, "http_req_duration": {"avg": 4, "med": 3.5, "p(95)": 8, "max": 12}}}';
  near(latencyOf(json).distribution.quantile(0.95), 0.008);
});

test("output with no replies or no results is rejected", () => {
  refused(
    "PING example.org (192.0.2.1): 56 data bytes\n\n--- example.org ping statistics ---\n3 packets transmitted, 0 packets received, 100.0% packet loss\n",
    'PATH: ping output must contain replies, got none from "example.org"',
  );
  refused(
    '{"status":"success","data":{"resultType":"vector","result":[]}}',
    "PATH: Prometheus response must have a result, got none: no series matches the query",
  );
  refused(
    '{"status":"error","errorType":"bad_data","error":"1:5: parse error"}',
    'PATH: Prometheus response must have a result, got the error "1:5: parse error"',
  );
});
