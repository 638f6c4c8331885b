/** Tests tables with one row per request, as written by load generators and scripts. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { measuredLatency } from "../latency/file.ts";
import { arrivalInstants } from "../load/arrival-file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-requests-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, "requests.txt");
const write = (content: string): string => {
  writeFileSync(path, content);
  return path;
};

/** Returns the minimum, mean, and maximum latency in milliseconds. */
function times(content: string, choice = ""): number[] {
  const { minimum, mean, maximum } = measuredLatency(`${write(content)}${choice}`).distribution;
  return [minimum, mean, maximum].map((time) => Number((time * 1000).toPrecision(6)));
}
const instants = (content: string, choice = ""): number[] =>
  [...arrivalInstants(`${write(content)}${choice}`)].map((time) => Number(time.toFixed(3)));

const ROWS = [0, 1, 2, 3];
const lines = (row: (i: number) => string): string => ROWS.map((i) => `${row(i)}\n`).join("");

test("each tool's response time and arrival columns are found and read in the correct unit", () => {
  const files = [
    `timeStamp,elapsed,label,success,Latency,Connect\n${lines((i) => `${1_790_000_000_000 + i * 250},${20 + i},home,true,${i},0`)}`,
    `response-time,DNS+dialup,Response-read,status-code,offset\n${lines((i) => `0.02${i},0.001,0.0001,200,${i / 4}`)}`,
    lines((i) =>
      JSON.stringify({
        attack: "a",
        seq: i,
        code: 200,
        timestamp: `2026-10-01T09:00:00.${i * 25}0Z`,
        latency: 20_000_000 + i * 1_000_000,
      }),
    ).replace(".00Z", ".000Z"),
    `metric_name,timestamp,metric_value,expected_response\n${lines(
      (i) =>
        `http_reqs,${1_790_000_000 + i / 4},1,true\nhttp_req_duration,${1_790_000_000 + i / 4},${20 + i},true\nhttp_req_waiting,${1_790_000_000 + i / 4},7,true`,
    )}`,
    `{"metric":"http_reqs","type":"Metric","data":{"name":"http_reqs"}}\n${lines((i) =>
      ["http_reqs", "http_req_duration"]
        .map((metric) =>
          JSON.stringify({
            metric,
            type: "Point",
            data: { time: `2026-10-01T09:00:00.${["00", "25", "50", "75"][i]}Z`, value: 20 + i },
          }),
        )
        .join("\n"),
    )}`,
  ];
  for (const content of files) {
    assert.deepEqual(times(content), [20, 21.5, 23], content);
    assert.deepEqual(instants(content), [0, 0.25, 0.5, 0.75], content);
  }
  assert.deepEqual(
    times(`starttime\tseconds\tctime\tttime\tdtime\n${lines((i) => `Thu\t1790000000\t1\t2${i}\t3`)}`),
    [20, 21.5, 23],
  );
  assert.deepEqual(times(`time_connect,time_total\n${lines((i) => `0.001,0.02${i}`)}`), [20, 21.5, 23]);
  // Without a header, columns are selected by number.
  const bare = lines((i) => `${i} 0 2${i}000 0`);
  assert.deepEqual(times(bare, "#3#us"), [20, 21.5, 23]);
  assert.throws(() => times(bare), /got 4 without names \(.*#1 is the first\)$/);
});

test("separate series require a choice, and rows can be selected by any text value", () => {
  const hosts = `host,rtt_ms\n${lines((i) => `near,${10 + i}\nfar,${210 + i}`)}`;
  assert.throws(() => times(hosts), {
    message: `${path}: one host must be chosen (FILE#near), got "near", "far"`,
  });
  assert.deepEqual(times(hosts, "#far"), [210, 211.5, 213]);
  const mixed = `op,latency_ms\n${lines((i) => `GET,${10 + i}\nPUT,${20 + i}`)}`;
  assert.deepEqual(times(mixed), [10, 16.5, 23]);
  assert.deepEqual(times(mixed, "#put"), [20, 21.5, 23]);
  assert.deepEqual(measuredLatency(`${path}#PUT`).notes, ['column "latency_ms"', "rows with op PUT"]);
  assert.throws(() => times('{"near": [1, 2, 3], "far": [100, 200]}'), /got "near", "far"$/);
});

test("histograms are weighted by their counts, and an implausible unit must be stated", () => {
  assert.deepEqual(times("latency_ms,count\n1,70\n2,20\n10,10\n"), [1, 2.1, 10]);
  assert.deepEqual(times("latency_ms;cumulative count\n1,5;70\n2,5;90\n10,5;100\n"), [1.5, 2.6, 10.5]);
  assert.throws(() => times("latency\n20000000\n21000000\n"), {
    message: `${path}: unit of column "latency" must be given, because a median of 20000000 ms is implausible; use ${path}#us or #ns`,
  });
});

test("units are recognized in column names in any spelling", () => {
  const units: readonly (readonly [number, readonly string[]])[] = [
    [1, ["latency (ms)", "RTT[ms]", "responseTimeMs", "latency, milliseconds", "took_millis", "Latenz"]],
    [1e-3, ["Latency in µs", "lat_us", "Duration (microsec)", "latencyMicros"]],
    [1e-6, ["duration_ns", "latencyNanos"]],
    [1e3, ["response time (seconds)", "Dauer (Sek.)", "delay_s"]],
  ];
  for (const [ms, names] of units)
    for (const name of names)
      assert.equal(
        times(`id,"${name}",size\n1,20,900\n2,20,900\n`)[1],
        Number((20 * ms).toPrecision(6)),
        name,
      );
  assert.throws(() => times("id,latency (1/1000 s)\n1,20\n2,20\n"), {
    message: `${path}:1: unit of column "latency (1/1000 s)" must be s, ms, us or ns; convert the numbers`,
  });
});

test("pasted and concatenated files are read", () => {
  const right = [20, 21.5, 23];
  const rows = lines((i) => `get,2${i}`);
  for (const content of [
    `\`\`\`csv\nop,latency_ms\n${rows}\`\`\`\n`,
    `op,latency_ms\n${rows}op,latency_ms\n${rows}`,
    `Run of 4 October\nop,latency\n-,ms\n${rows}`,
    `400 requests\nop,latency_us\n${lines((i) => `get,2${i}000`)}`,
    `\u001b[32mop,latency_ms\u001b[0m\n${rows}`,
    ` op  | latency_ms\n-----+-----------\n${lines((i) => ` get |      2${i}`)}(4 rows)\n`,
    `+-----+------------+\n| op  | latency_ms |\n+-----+------------+\n${lines((i) => `| get |       2${i} |`)}+-----+------------+\n`,
    `op,latency\n${lines((i) => `get,~2${i} ± 3 ms`)}`,
    lines((i) => `20,${["00", "75", "25", "00"][i]}`)
      .replace("20,75\n20,25", "21,50\n21,50")
      .replace(/20,00\n$/, "23,00\n"),
  ])
    assert.deepEqual(times(content), right, content);
  assert.throws(() => times("op;latency_ms\nget;1,7\nget;01. Mai\nget;2,8\n"), {
    message: `${path}:3: column "latency_ms" must be a number >= 0, got "01. Mai" (did a spreadsheet convert a number to a date?)`,
  });
  assert.deepEqual(times("latency_ms\n<1\n1.5\n"), [0.5, 1, 1.5]);
  for (const list of ["20, 21, 22, 23\n", "20 21 22 23\n", "[20, 21, 22, 23]", "latency_ms,20,21,22,23\n"])
    assert.deepEqual(times(list), right, list);
  assert.deepEqual(
    times(lines((i) => `2026-10-01T09:00:0${i}Z level=info method=GET duration=2${i}ms`)),
    right,
  );
  const hits = ROWS.map((i) => ({ _id: "x", _source: { "@timestamp": "2026-10-01", latency_ms: 20 + i } }));
  assert.deepEqual(times(JSON.stringify({ took: 3, hits: { total: { value: 4 }, hits } })), right);
});

test("arrival times are read from logs, from separate date and time columns, and from inter-arrival times", () => {
  const right = [0, 1, 2, 3];
  for (const content of [
    lines((i) => `2026-10-01 09:00:0${i},123 - app - INFO - GET /a, 12 ms`),
    lines((i) => `2026/10/01 09:00:0${i} [error] 31#31: *1 open() "/x" failed`),
    lines((i) => `http 2026-10-01T09:00:0${i}.186641Z app/lb 192.0.2.1:2817 200 "GET / HTTP/1.1"`),
    lines((i) => `09:00:0${i}.123456 IP 192.0.2.1.443 > 192.0.2.2.5000: Flags [S], length 0`),
    lines(
      (i) =>
        `${["Dec 31 23:59:58", "Dec 31 23:59:59", "Jan  1 00:00:00", "Jan  1 00:00:01"][i]} host app[12]: GET`,
    ),
    lines((i) => JSON.stringify({ level: "info", "@timestamp": `2026-10-01T09:00:0${i}Z` })),
    `Date;Time;op\n${lines((i) => `13.10.2026;09:00:0${i};get`)}`,
    `start_time,end_time\n${lines((i) => `2026-10-01 09:00:0${i},2026-10-01 09:00:0${i + 2}`)}`,
    `id,created_at\n${lines((i) => `${i * 7},2026-10-01 09:00:0${i}+00`)}`,
    "interarrival_ms\n500\n1000\n1000\n1000\n",
    lines((i) => `time=2026-10-01T09:00:0${i}Z level=info duration=12ms`),
    `tid\n${lines((i) => `13-10-2026 09.00.0${i}`)}`,
    ...[
      "Tue Oct 13 09:00:0# 2026",
      "2026-10-13 09:00:0# CEST",
      "2026-10-13_09:00:0#",
      "2026年10月13日 09:00:0#",
    ].map((date) => `id;time\n${lines((i) => `${i};${date.replace("#", String(i))}`)}`),
    ...["Oct 13, 2026 @ 09:00:0#.000", "October 13, 2026 9:00:0# AM"].map((date) =>
      lines((i) => date.replace("#", String(i))),
    ),
    `time,responseTime\n${lines((i) => `${1_790_000_000_000 + i * 1000},12`)}`,
  ])
    assert.deepEqual(instants(content), right, content);
  assert.deepEqual(
    instants(lines((i) => `2026-10-01 09:00:00,${i}50 - app - INFO - GET /a`)),
    [0, 0.1, 0.2, 0.3],
  );
  assert.deepEqual(instants("20261013085959\n20261013090000\n20261013090102\n"), [0, 1, 63]);
  assert.throws(() => instants("id,time\n1,10/13 09:00:00\n2,10/13 09:00:01\n"), {
    message: `${path}:2: column "time" must be a number, or a date such as 2026-10-13 09:00:00, got "10/13 09:00:00"`,
  });
  assert.throws(() => instants(`minute,requests\n${lines((i) => `2026-10-01 09:0${i}:00,${i}00`)}`), {
    message: `${path}: table must have one row per arrival, got counts in column "requests"; for a rate that varies over time, use workload.schedule`,
  });
});
