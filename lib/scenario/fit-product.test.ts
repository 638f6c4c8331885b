/** Tests `fit PRODUCT` and the `stalls` setting with the output of benchmark tools. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { meanOf } from "../core/distributions.ts";
import { measuredStalls } from "../input/latency/trace.ts";
import { productCostWarnings } from "../measure/diagnosis/product-costs.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { fitFiles } from "./fit.ts";
import { readSystem } from "./systems.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-fit-product-"));
test.after(() => rmSync(folder, { recursive: true }));
let count = 0;
function file(text: string): string {
  const path = join(folder, `${count++}.txt`);
  writeFileSync(path, text);
  return path;
}

interface Fit {
  readonly measured: readonly number[];
  readonly settings: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}
const fit = (name: string, ...words: string[]): Fit => fitFiles(name, words)[0] as Fit;

const hey = (rate: number, median: string, errors = ""): string =>
  file(
    `Summary:\n  Total:\t10.0 secs\n  Slowest:\t0.9000 secs\n  Fastest:\t0.0001 secs\n  Average:\t${median} secs\n  Requests/sec:\t${rate}\n\nLatency distribution:\n  10% in ${median} secs\n  50% in ${median} secs\n  99% in 0.9000 secs\n\nStatus code distribution:\n  [200]\t1000 responses\n${errors}`,
  );
const redis = (clients: number, rate: number, median: number, bytes = 3): string =>
  file(
    `====== SET ======\n  ${clients} parallel clients\n  ${bytes} bytes payload\nLatency by percentile distribution:\n0.000% <= 0.007 milliseconds (cumulative count 1)\n50.000% <= ${median} milliseconds (cumulative count 500)\n100.000% <= 99.000 milliseconds (cumulative count 1000)\nSummary:\n  throughput summary: ${rate} requests per second\n  latency summary (msec):\n  avg min p50 p95 p99 max\n  ${median} 0.007 ${median} 50 60 99\n`,
  );
const pgbench = (clients: number, lines: string): string => file(`number of clients: ${clients}\n${lines}\n`);
const one = pgbench(
  1,
  "latency average = 1.100 ms\nrate limit schedule lag: avg 0.100 (max 3.0) ms\ntps = 100.0 (without initial connection time)",
);
const many = pgbench(
  16,
  "latency average = 0.800 ms\ntps = 19990.0 (including connections establishing)\ntps = 20000.0 (excluding connections establishing)",
);

slow("the fitted settings reproduce the small and the large request", () => {
  const large = pgbench(1, "latency average = 2.998 ms\ntps = 100.0 (without initial connection time)");
  const { settings, measured } = fit("postgres", one, many, `large=${large}`);
  assert.deepEqual(measured, [0.001, 20_000]);
  assert.equal(settings["cpuPerByte"], "2e-8 s/B");
  const latency = (payload: string): number => {
    const texts = Object.entries({
      ...settings,
      payload,
      nodes: "1",
      clients: "leader",
      synchronous_commit: "local",
      arrivals: "closed:1",
    });
    const { protocol, system, workload } = readSystem(
      "test",
      "postgres",
      texts.map((pair) => pair.join("=")),
    );
    const [row] = simulateRun(protocol, system, workload, {
      seed: 1,
      operations: 1,
      history: "keep",
    }).history;
    return Number((1000 * (row.completed - row.invoked)).toFixed(1));
  };
  assert.deepEqual([latency("100 B"), latency("100 kB")], [1, 3]);
  assert.equal(
    fit("postgres", one, many, `large=${large}`, "sizes=0B,1MB").settings["cpuPerByte"],
    "2e-9 s/B",
  );
  assert.throws(
    () => fit("postgres", one, many, `large=${one}`),
    /latency must be above the 1 ms of the small/,
  );
  assert.throws(() => fit("postgres", one, many, "sizes=1B,2B"), /sizes has no effect without large=FILE/);
  const stated = fit(
    "redis-sentinel",
    redis(1, 9000, 0.1, 0),
    redis(50, 50_000, 1),
    `large=${redis(1, 4000, 0.2, 1000)}`,
  );
  assert.equal(stated.settings["cpuPerByte"], "1e-7 s/B");
});

slow("runs with errors, the wrong number of clients, or pipelining are rejected", () => {
  const refused = hey(20_000, "0.0200", "\nError distribution:\n  [99000]\tdial tcp: connection refused\n");
  assert.throws(
    () => fit("haproxy", hey(48, "0.0205"), hey(50, "0.0200"), refused),
    /99000 of 100000 requests/,
  );
  const single = redis(1, 9000, 0.1);
  const fifty = redis(50, 50_000, 1);
  assert.throws(() => fit("redis-sentinel", fifty, single), /latency benchmark must have 1 client, got 50/);
  assert.throws(() => fit("redis-sentinel", single, single), /enough clients to saturate the server, got 1/);
  assert.throws(
    () => fit("redis-sentinel", single, redis(50, 60_000, 12)),
    /at most 50 requests in flight, got about 720/,
  );
  assert.throws(
    () => fit("haproxy", hey(400, "0.0205"), hey(50, "0.0200"), hey(200, "0.5000")),
    /at most 1 request in flight, got about 8/,
  );
});

slow("CPU time that exceeds one client's latency is capped, with a warning", () => {
  const { settings, warnings } = fit("redis-sentinel", redis(1, 9000, 0.1), redis(50, 5000, 10));
  assert.deepEqual([settings["cpuRequest"], settings["requestDelay"]], ["100 us", "0 us"]);
  assert.match(warnings.join(), /the throughput implies 200 us of CPU time/);
});

slow("a latency near the tool's resolution gets a warning", () => {
  const coarse = hey(8000, "0.0001");
  assert.match(
    fit("haproxy", coarse, coarse, coarse).warnings.join(),
    /rounds to steps of 100 us, so 100 us is imprecise/,
  );
  assert.deepEqual(fit("haproxy", hey(48, "0.0205"), hey(50, "0.0200"), hey(200, "0.5000")).warnings, []);
});

slow("throughput is read from redis-benchmark's CSV and from the JSON of oha and k6", () => {
  const outputs = [
    '"test","rps","avg_latency_ms","p50_latency_ms","p99_latency_ms"\n"SET","22000.00","2.2","2.0","5.0"\n',
    '{ "summary": { "requestsPerSec": 22000.0 }, "latencyPercentiles": { "p50": 0.002, "p99": 0.005 } }',
    '{ "metrics": { "iterations": { "count": 9, "rate": 3 }, "http_reqs": { "count": 220000, "rate": 22000 } } }',
    '{ "metrics": { "http_reqs": { "type": "counter", "values": { "count": 220000, "rate": 22000 } } } }',
  ];
  for (const text of outputs)
    assert.equal(fit("redis-sentinel", redis(1, 9000, 0.1), file(text)).measured[1], 22_000, text);
});

test("a product without a benchmark tool is fitted to plain latencies", () => {
  const { settings } = fit("zookeeper", file("1\n".repeat(20)), `large=${file("2\n".repeat(20))}`);
  assert.deepEqual([settings["requestDelay"], settings["cpuPerByte"]], ["967 us", "1e-8 s/B"]);
  assert.throws(() => fit("prometheus", one), /no calibration exists for this product yet/);
});

/** Requests of 1 ms, of which every 100th meets a stall of 20 ms, as [start, latency] in milliseconds. */
function trace(pause: number): (readonly [number, number])[] {
  let time = 0;
  return Array.from({ length: 1000 }, (_, i) => {
    const request = [time, i % 100 === 50 ? 21 : 1] as const;
    time += request[1] + pause;
    return request;
  });
}

slow("each format of a trace gives the same stalls, and requests that wait together count once", () => {
  const rows = (format: (start: number, latency: number) => string): string =>
    trace(0)
      .map(([start, latency]) => `${format(start, latency)}\n`)
      .join("");
  const epoch = 1.7e12;
  for (const text of [
    rows((_, latency) => `${latency}`),
    `start_s;latency (us)\n${rows((start, latency) => `${start / 1000};${1000 * latency}`)}`,
    `timestamp,latency_ms\n${rows((start, latency) => `${epoch + start},${latency}\n${epoch + start},${latency}`)}`,
    `time,latency_ms\n${rows((start, latency) => `${new Date(epoch + start).toISOString()},${latency}`)}`,
    `response-time,status-code,offset\n${rows((start, latency) => `${latency / 1000},200,${start / 1000}`)}`,
    rows(
      (start, latency) =>
        `0 1 ${1000 * latency} 0 ${Math.floor((epoch + start + latency) / 1000)} ${((start + latency) % 1000) * 1000}`,
    ),
  ]) {
    const { lasts, every } = measuredStalls(file(text));
    assert.deepEqual(
      [meanOf(lasts), every].map((value) => Number(value.toFixed(4))),
      [0.02, 0.12],
      text.slice(0, 60),
    );
  }
});

test("a sparse trace counts the stalls that fell between its requests, and useless traces are rejected", () => {
  // The trace lasts 40.2 s, and about half of all stalls of 20 ms fit into its gaps of 39 ms.
  const { every } = measuredStalls(file(`start_ms,latency_ms\n${trace(39).join("\n")}\n`));
  assert.ok(Math.abs(every - 2.12) < 0.01, `${every}`);
  assert.throws(() => measuredStalls(file("1\n2\n30\n")), /at least 100 requests, got 3/);
  assert.throws(() => measuredStalls(file("1\n".repeat(200))), /trace must have a stall/);
  assert.throws(
    () => measuredStalls(file(`start,latency_ms\n${trace(0).join("\n")}\n`)),
    /"start" must name its unit/,
  );
});

test("a product's p99 is labeled a lower bound until stalls are given, and preset pacing is disclosed", () => {
  const warnings = (name: string, ...texts: string[]): string =>
    productCostWarnings(readSystem("test", name, texts))
      .map(({ message }) => message)
      .join();
  const { stalls } = fit(
    "postgres",
    one,
    many,
    `stalls=${file(
      trace(0)
        .map(([, latency]) => latency)
        .join("\n"),
    )}`,
  ).settings;
  assert.match(warnings("postgres"), /^postgres: treat the p99 as a lower bound[^,]*,[^,]*$/);
  assert.equal(warnings("postgres", `stalls=${stalls}`), "");
  assert.match(
    warnings("nats", "stalls=5 ms every 1 s", "payload=100 kB"),
    /^nats: large messages are paced/,
  );
  assert.equal(warnings("nats", "stalls=5 ms every 1 s", "payload=100 kB", "pacing=none"), "");
  assert.equal(warnings("raft"), "");
});
