/** Tests that labeled quantiles are read in the correct unit and from the requested measurement. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { measuredLatency } from "./file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-quantiles-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, "output");

/** Returns the count, p50, p99, and maximum (in ms), and checks that LF and CRLF give the same result. */
function times(content: string, choice = ""): (number | null)[] {
  const [unix, windows] = [content, content.replaceAll("\n", "\r\n")].map((text) => {
    writeFileSync(path, text);
    const { distribution, count } = measuredLatency(`${path}${choice}`);
    const ms = (seconds: number): number => Number((seconds * 1000).toPrecision(9));
    return [count, ms(distribution.quantile(0.5)), ms(distribution.quantile(0.99)), ms(distribution.maximum)];
  });
  assert.deepEqual(windows, unix);
  return unix;
}

function refused(content: string, message: string | RegExp): void {
  writeFileSync(path, content);
  const expected = typeof message === "string" ? message.replaceAll("PATH", path) : message;
  assert.throws(() => measuredLatency(path), { message: expected });
}

const fioJob = (
  way: string,
  unit: string,
  factor: number,
): string => `  ${way}: IOPS=4801, BW=18.8MiB/s (19.7MB/s)(22.0MiB/1173msec)
    slat (nsec): min=100, max=900, avg=200.00, stdev=10.00
    clat (${unit}): min=${1 * factor}, max=${50 * factor}, avg=${5 * factor}.10, stdev=1.00
     lat (${unit}): min=${1 * factor}, max=${51 * factor}, avg=${5 * factor}.20, stdev=1.00
    clat percentiles (${unit}):
     |  1.00th=[${2 * factor}], 10.00th=[    ${3 * factor}], 50.00th=[ ${4 * factor}],
     | 99.00th=[${20 * factor}], 99.90th=[${40 * factor}]
   bw (  KiB/s): min=18952, max=19424, per=99.91%, avg=19188.00, stdev=333.75, samples=2
  lat (usec)   : 20=96.89%, 50=3.09%, 100=0.02%
`;

slow("fio output is read as text and as JSON", () => {
  const head = "disk: (groupid=0, jobs=1): err= 0: pid=379504: Mon Jul  3 22:30:33 2026\n";
  assert.deepEqual(times(head + fioJob("write", "usec", 1000)), [null, 4, 20, 50]);
  assert.deepEqual(times(head + fioJob("write", "nsec", 1000)), [null, 0.004, 0.02, 0.05]);
  const both = head + fioJob("read", "msec", 1) + fioJob("write", "usec", 1000);
  refused(both, 'PATH: one measurement must be chosen (FILE#read), got "read", "write"');
  assert.deepEqual(times(both, "#read"), [null, 4, 20, 50]);
  const none = { min: 0, max: 0, mean: 0, stddev: 0, N: 0 };
  const percentile = { "1.000000": 2e6, "50.000000": 4e6, "99.000000": 20e6 };
  const json = (key: string, factor: number) => ({
    "fio version": "fio-3.36",
    jobs: [
      {
        jobname: "disk",
        read: { total_ios: 0, slat_ns: none, clat_ns: none, lat_ns: none },
        write: {
          slat_ns: { min: 1, max: 9, mean: 2, stddev: 1, N: 500 },
          [key]: {
            min: 1e6 * factor,
            max: 50e6 * factor,
            mean: 5e6 * factor,
            stddev: 1e6 * factor,
            N: 500,
            percentile: Object.fromEntries(
              Object.entries(percentile).map(([name, time]) => [name, time * factor]),
            ),
          },
        },
      },
    ],
  });
  assert.deepEqual(times(JSON.stringify(json("clat_ns", 1), null, 2)), [500, 4, 20, 50]);
  // fio 2 uses microseconds without stating the unit. Warnings precede the JSON.
  assert.deepEqual(
    times(`fio: a warning\n${JSON.stringify(json("clat", 1e-3), null, 2)}\n`),
    [500, 4, 20, 50],
  );
  refused(
    JSON.stringify({ "fio version": "fio-3.36", jobs: [{ jobname: "disk", write: { clat_ns: none } }] }),
    "PATH: JSON of fio must have quantiles, got none; run it with clat_percentiles=1",
  );
});

slow("YCSB output is read as text, as JSON, and from go-ycsb", () => {
  const rows = (operation: string): [string, string, number][] => [
    [operation, "Operations", 5000],
    [operation, "AverageLatency(us)", 4321.5],
    [operation, "MinLatency(us)", 1000],
    [operation, "MaxLatency(us)", 50_000],
    [operation, "50thPercentileLatency(us)", 4000],
    [operation, "99thPercentileLatency(us)", 20_000],
    [operation, "Return=OK", 5000],
  ];
  const all: [string, string, number][] = [
    ["OVERALL", "RunTime(ms)", 5023],
    ...rows("READ"),
    ["CLEANUP", "Operations", 1],
    ["CLEANUP", "AverageLatency(us)", 3],
    ["CLEANUP", "99thPercentileLatency(us)", 3],
  ];
  const text = (list: readonly [string, string, number][]): string =>
    list.map(([part, name, value]) => `[${part}], ${name}, ${value}\n`).join("");
  assert.deepEqual(times(text(all)), [5000, 4, 20, 50]);
  const json = all.map(([metric, measurement, value]) => ({ metric, measurement, value }));
  assert.deepEqual(times(JSON.stringify(json)), [5000, 4, 20, 50]);
  assert.deepEqual(times(json.map((row) => JSON.stringify(row)).join("\n")), [5000, 4, 20, 50]);
  const two = text([...all, ...rows("UPDATE")]);
  refused(two, 'PATH: one operation must be chosen (FILE#READ), got "READ", "UPDATE"');
  assert.deepEqual(times(two, "#update"), [5000, 4, 20, 50]);
  const go = (count: number, max: number): string =>
    `READ   - Takes(s): 10.0, Count: ${count}, OPS: 500.0, Avg(us): 4321, Min(us): 1000, Max(us): ${max}, 50th(us): 4000, 99th(us): 20000, 99.9th(us): 40000\n`;
  assert.deepEqual(times(`${go(2500, 41_000)}Run finished\n${go(5000, 50_000)}`), [5000, 4, 20, 50]);
});

slow("vegeta output is read as text, as JSON, and as a percentile table", () => {
  const text = `Requests      [total, rate, throughput]         1200, 120.00, 65.87
Duration      [total, attack, wait]             10.094965987s, 9.949883921s, 145.082066ms
Latencies     [min, mean, 50, 90, 95, 99, max]  998µs, 4.4ms, 4ms, 6ms, 10ms, 20ms, 1m0.05s
Bytes In      [total, mean]                     3714690, 3095.57
Success       [ratio]                           55.42%
`;
  assert.deepEqual(times(text), [1200, 4, 20, 60_050]);
  const latencies = { total: 9e9, mean: 4.4e6, "50th": 4e6, "90th": 6e6, "99th": 20e6, max: 50e6, min: 1e6 };
  const json = { latencies, bytes_in: { total: 1, mean: 1 }, requests: 1200, status_codes: { 200: 1200 } };
  assert.deepEqual(times(JSON.stringify(json)), [1200, 4, 20, 50]);
  const table =
    "Value(ms)  Percentile  TotalCount  1/(1-Percentile)\n1.000000   0.010000    12          1.01\n4.000000   0.500000    600         2.0\n20.000000  0.990000    1188        100\n50.000000  1.000000    1200        10000000.0\n";
  assert.deepEqual(times(table), [1200, 4, 20, 50]);
});

slow("k6 output is read as text and as JSON", () => {
  const text = `
     http_req_blocked...............: avg=2.75µs  min=972ns  med=2.14µs   max=15.49ms p(90)=3.37µs  p(99)=31.98µs
   ✓ http_req_duration..............: avg=4.4ms   min=998µs  med=4ms      max=1m0.05s p(90)=6ms     p(99)=20ms
       { expected_response:true }...: avg=4.3ms   min=998µs  med=3ms      max=50ms    p(90)=6ms     p(99)=19ms
     http_req_failed................: 0.00%   ✓ 0           ✗ 1200
     http_reqs......................: 1200    119.9/s
     vus............................: 20      min=20        max=20
`;
  assert.deepEqual(times(text), [1200, 4, 20, 60_050]);
  assert.deepEqual(times(text, "#http_req_blocked").slice(1, 3), [0.00214, 0.03198]);
  assert.deepEqual(times(text, "#expected_response")[1], 3);
  const trend = { avg: 4.4, min: 1, med: 4, max: 50, "p(90)": 6, "p(99)": 20 };
  const blocked = { avg: 0.1, min: 0, med: 0.1, max: 1, "p(90)": 0.2, "p(99)": 0.3 };
  const exported = {
    metrics: { http_req_blocked: blocked, http_req_duration: { ...trend, thresholds: {} } },
  };
  assert.deepEqual(times(JSON.stringify(exported)), [null, 4, 20, 50]);
  const handled = {
    root_group: {},
    metrics: {
      http_req_duration: { type: "trend", contains: "time", values: trend },
      http_req_blocked: { type: "trend", contains: "time", values: blocked },
      http_reqs: { type: "counter", values: { count: 1200, rate: 5 } },
    },
  };
  assert.deepEqual(times(JSON.stringify(handled, null, 2)), [null, 4, 20, 50]);
});

slow("memtier output is read as text and as JSON", () => {
  const text = `ALL STATS
=====================================================================================================
Type         Ops/sec     Hits/sec   Misses/sec    Avg. Latency     p50 Latency     p99 Latency   p99.9 Latency       KB/sec
-----------------------------------------------------------------------------------------------------
Sets         7127.38          ---          ---         5.03856         5.00000        25.00000        43.31100       486.42
Gets        71264.40         0.00     71264.40         4.00999         3.00000        15.00000        42.67100      1801.66
Waits           0.00          ---          ---             ---             ---             ---             ---          ---
Totals      78391.78         0.00     71264.40         4.11259         4.00000        20.00000        42.67100      2288.08
`;
  assert.deepEqual(times(text).slice(1, 3), [4, 20]);
  assert.deepEqual(times(text, "#gets").slice(1, 3), [3, 15]);
  const command = (p50: number, p99: number) => ({
    Count: 1200,
    "Ops/sec": 5,
    "Average Latency": 4.4,
    "Min Latency": 1,
    "Max Latency": 50,
    "Time-Serie": { 0: { "p50.00": 1, "p99.00": 2 } },
    "Percentile Latencies": { "p50.00": p50, "p99.00": p99, "p99.90": 40 },
  });
  const json = { configuration: {}, "ALL STATS": { Sets: command(5, 25), Totals: command(4, 20) } };
  assert.deepEqual(times(JSON.stringify(json)), [1200, 4, 20, 50]);
  assert.deepEqual(times(JSON.stringify(json), "#Sets"), [1200, 5, 25, 50]);
});

slow("redis-benchmark and ApacheBench output is read", () => {
  const redis = `====== SET ======
  100000 requests completed in 1.20 seconds

  latency summary (msec):
          avg       min       p50       p95       p99       max
        4.400     1.000     4.000     9.000    20.000    50.000
`;
  assert.deepEqual(times(redis), [100_000, 4, 20, 50]);
  const ab = `Complete requests:      1200

Percentage of the requests served within a certain time (ms)
  50%      4
  90%      6
  99%     20
 100%     50 (longest request)
`;
  assert.deepEqual(times(ab), [1200, 4, 20, 50]);
});

slow("tables of quantiles are not mistaken for samples", () => {
  for (const table of [
    "percentile,latency_ms\n50,4\n90,6\n99,20\n100,50\n",
    "quantile;latency_us\n0,5;4000\n0,99;20000\n1;50000\n",
    "p50,4\np99,20\nmax,50\n",
    "p50_ms,p99_ms,max_ms\n4,20,50\n",
    "op,p50 (us),p99 (us),max (us)\nread,4000,20000,50000\n",
  ])
    assert.deepEqual(times(table), [null, 4, 20, 50], table);
  const redis =
    '"test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p99_latency_ms","max_latency_ms"\n"SET","100","4.4","1","4","20","50"\n"GET","100","4.4","1","3","19","50"\n';
  refused(redis, 'PATH: one row must be chosen (FILE#SET), got "SET", "GET"');
  assert.deepEqual(times(redis, "#set"), [null, 4, 20, 50]);
});

slow("sysbench output is read, and fio's terse output is rejected with advice", () => {
  const sysbench =
    "Latency (ms):\n         min:      1.00\n         avg:      4.40\n         max:     50.00\n         99th percentile:     20.00\n         sum:    1000.00\n";
  assert.equal(times(sysbench)[2], 20);
  refused(
    "3;fio-3.28;disk;0;0;1;2\n",
    /fio's terse output is not supported; run it with --output-format=json/,
  );
});

test("Prometheus buckets and quantiles are read, and other responses are rejected with advice", () => {
  const answer = (result: readonly object[], resultType = "vector"): string =>
    JSON.stringify({ status: "success", data: { resultType, result } });
  const bucket = (le: string, count: number, name?: string) => ({
    metric: { ...(name === undefined ? {} : { __name__: name }), le },
    value: [1790000000.1, String(count)],
  });
  const buckets = (scale: number, name?: string): object[] =>
    (
      [
        ["+Inf", 1000],
        [0.05 * scale, 1000],
        [0.02 * scale, 990],
        [0.004 * scale, 500],
        [0.001 * scale, 0],
      ] as const
    ).map(([le, count]) => bucket(String(le), count, name));
  assert.deepEqual(times(answer(buckets(1, "http_request_duration_seconds_bucket"))), [1000, 4, 20, 50]);
  assert.deepEqual(
    times(answer(buckets(1000, "istio_request_duration_milliseconds_bucket"))),
    [1000, 4, 20, 50],
  );
  refused(
    answer(buckets(1)),
    "PATH: unit must be given, because the response has no metric name: use PATH#s if the buckets are in seconds, or #ms for milliseconds",
  );
  assert.deepEqual(times(answer(buckets(1)), "#s"), [1000, 4, 20, 50]);
  const quantiles = [
    [0.5, 0.004],
    [0.99, 0.02],
    [1, 0.05],
  ].map(([quantile, time]) => ({
    metric: { __name__: "rpc_duration_seconds", quantile: String(quantile) },
    value: [1790000000.1, String(time)],
  }));
  assert.deepEqual(times(answer(quantiles)), [null, 4, 20, 50]);
  refused(answer([], "matrix"), /Prometheus response must be an instant vector, got a matrix; use/);
  refused(answer([{ metric: { job: "api" }, value: [1, "0.02"] }]), /must have the label le or quantile/);
  const metrics = `# TYPE wal_fsync_duration_seconds histogram
wal_fsync_duration_seconds_bucket{le="0.001"} 0
wal_fsync_duration_seconds_bucket{le="0.004"} 500
wal_fsync_duration_seconds_bucket{le="0.02"} 990
wal_fsync_duration_seconds_bucket{le="0.05"} 1000
wal_fsync_duration_seconds_bucket{le="+Inf"} 1000
wal_fsync_duration_seconds_sum 4.4
wal_fsync_duration_seconds_count 1000
`;
  assert.deepEqual(times(metrics), [1000, 4, 20, 50]);
});

slow("common quantile names are recognized in rows, columns, JSON, and text", () => {
  const values = [4, 8, 20, 50];
  const lists: readonly (readonly string[])[] = [
    ["p50", "p90", "p99", "max"],
    ["50%", "90%", "99%", "100%"],
    ["median", "90th percentile", "99th percentile", "maximum"],
    ["latency p50 (ms)", "latency p90 (ms)", "latency p99 (ms)", "latency max (ms)"],
    ["latencyP50", "latencyP90", "latencyP99", "latencyMax"],
    ["TP50", "TP90", "TP99", "MAX"],
    ["p(50)", "p(90)", "p(99)", "max"],
    ["p0.5", "p0.9", "p0.99", "p1"],
    ["perc_50", "perc_90", "perc_99", "max"],
    ["50", "90", "99", "100"],
    ["0.5", "0.9", "0.99", "1"],
  ];
  for (const names of lists) {
    const rows = names.map((name, i) => `${name},${values[i]}\n`).join("");
    for (const text of [
      ...(/^[\d.]+$/.test(names[0]) ? [] : [`${names.join()}\n${values.join()}\n`]),
      rows,
      `percentile,latency\n${rows}`,
      JSON.stringify({ latency_ms: Object.fromEntries(names.map((name, i) => [name, values[i]])) }),
      names.map((name, i) => `${name}: ${values[i]} ms\n`).join(""),
    ])
      assert.deepEqual(times(text), [null, 4, 20, 50], text);
  }
  // A column of load levels must not be read as percentiles.
  assert.equal(times("load,latency_ms\n10,4\n50,8\n95,20\n")[0], 3);
});

test("a summary in a comment does not replace the samples", () => {
  const sample = Array.from({ length: 99 }, (_, i) => `${i + 1}\n`).join("");
  for (const text of [
    `# mean = 9 ms, stddev = 1 ms\n${sample}`,
    `# p50 = 9 ms, p99 = 10 ms\nop,latency_ms\n${sample.replaceAll(/^/gm, "get,").slice(0, -4)}`,
  ])
    assert.deepEqual(times(text).slice(0, 2), [99, 50], text);
  refused(
    `${sample}mean: 9 ms, stddev: 1 ms\n`,
    'PATH:100: column "1" must be a number >= 0, got "mean: 9 ms"',
  );
});

slow("labeled statistics are read from the output of arbitrary tools", () => {
  const files: readonly (readonly [text: string, right: readonly (number | null)[]])[] = [
    [
      "Latency mean              :    4.4 ms [WRITE: 4.4 ms]\nLatency median            :    4.0 ms [WRITE: 4.0 ms]\nLatency 99th percentile   :   20.0 ms [WRITE: 20.0 ms]\nLatency max               :   50.0 ms\nTotal partitions          :  1,000,000\n",
      [null, 4, 20, 50],
    ],
    [
      "1200 records sent, 998.4 records/sec (9.76 MB/sec), 4.31 ms avg latency, 50.00 ms max latency, 4 ms 50th, 8 ms 95th, 20 ms 99th.\n",
      [null, 4, 20, 50],
    ],
    [
      "tool: Summary: Latency is 4400 usec\ntool: ---> <MAX> observation = 50000.0\ntool: ---> percentile 99.000 = 20000.0\ntool: ---> percentile 50.000 = 4000.0\n",
      [null, 4, 20, 50],
    ],
    ["min/median/99th/max latency: 1000/4000/20000/50000 µs\n", [null, 4, 20, 50]],
    [
      "count    1200.0\nmean        4.4\n50%         4.0\n99%        20.0\nmax        50.0\nName: latency_ms, dtype: float64\n",
      [1200, 4, 20, 50],
    ],
  ];
  for (const [text, right] of files) assert.deepEqual(times(text), right, text);
  const report = (name: string, p50: number): string => `${name},1200,0,${p50},4.4,1,50,${p50},20\n`;
  const table = `Name,Request Count,Failure Count,Median Response Time,Average Response Time,Min Response Time,Max Response Time,50%,99%\n${report("/a", 3)}${report("/b", 5)}${report("Aggregated", 4)}`;
  assert.deepEqual(times(table), [1200, 4, 20, 50]);
  assert.equal(times(table, "#/a")[1], 3);
  const jmeter =
    "Label,# Samples,Average,Median,99% Line,Min,Max,Error %\nHome,1200,4.4,4,20,1,50,0.1%\nTOTAL,1200,4.4,4,20,1,50,0.1%\n";
  assert.deepEqual(times(jmeter), [1200, 4, 20, 50]);
  const both = (total: number): object => ({ total, ok: total, ko: 0 });
  const gatling = {
    name: "All Requests",
    numberOfRequests: both(1200),
    maxResponseTime: both(50),
    percentiles1: both(4),
    percentiles2: both(6),
    percentiles3: both(9),
    percentiles4: both(20),
  };
  assert.deepEqual(times(JSON.stringify(gatling)), [1200, 4, 20, 50]);
  refused(
    "HOST: laptop   Loss%   Snt   Last   Avg  Best  Wrst StDev\n  1.|-- gateway 0.0% 10 0.5 0.6 0.4 1.1 0.2\n",
    /mtr's report is not supported; use ping instead/,
  );
});
