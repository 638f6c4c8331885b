/** Tests how schedules are read: the meaning of values, the forms of times, gaps, and ambiguous files. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatsOf, sampleFiles } from "../sample-files.fixture.ts";
import { recordedRates } from "./rate-file.ts";
import { workload } from "./recorded-load.ts";

const write = sampleFiles();
const RATES = [100, 120, 200, 150];
const EPOCH = 1_793_696_400;
const minute = (i: number): string => `2026-11-03 09:${String(i).padStart(2, "0")}:00`;

const table = (header: string, row: (rate: number, i: number) => string, rates = RATES): string =>
  `${header}\n${rates.map(row).join("\n")}\n`;

function assertRates(text: string | Uint8Array, selectors = "", step = 60, label = String(text)): void {
  const { points, every } = recordedRates(`${write(text)}${selectors}`);
  const rounded = points.map(({ at, rate }) => [at, Number(rate.toPrecision(10))]);
  assert.deepEqual([rounded, every], [RATES.map((rate, i) => [i * step, rate]), 4 * step], label);
}

const rejects = (text: string, message: RegExp, selectors = ""): void =>
  assert.throws(() => recordedRates(`${write(text)}${selectors}`), { name: "DataError", message });

test("a column's name says whether it holds rates or counts", () => {
  const periods = {
    "Requests per second": 1,
    rps: 1,
    "Requests/s": 1,
    requests_per_sec: 1,
    "sum(rate(http_requests_total[5m]))": 1,
    "sum(rate(http_requests_total[5m])) * 60": 60,
    "job:http_requests:rate5m": 1,
    throughput: 1,
    "k req/s": 0.001,
    rpm: 60,
    "requests per hour": 3600,
    "requests per 5 min": 300,
    "increase(http_requests_total[5m])": 300,
    requests: 60,
    requests_total: 60,
  };
  const rates = [100, 120, 90, 200, 150];
  for (const [name, period] of Object.entries(periods)) {
    const text = table(`Time,${name}`, (rate, i) => `${minute(i)},${rate * period}`, rates);
    assert.deepEqual(
      recordedRates(write(text)).points.map(({ rate }) => Math.round(rate)),
      rates,
      name,
    );
  }
  assertRates(table("time,load\ns,req/s", (rate, i) => `${60 * i},${rate}`));
  assertRates(table("Requests per second\ntime,web", (rate, i) => `${minute(i)},${rate}`));
  assertRates(
    table("time,web", (rate, i) => `${minute(i)},${rate}`),
    "#per-second",
  );
});

test("cells may have a unit or a suffix", () => {
  assertRates(table("Time,Total", (rate, i) => `${minute(i)},${rate} req/s`));
  assertRates(table("Time,Total", (rate, i) => `${minute(i)},${(rate * 0.06).toFixed(2)} K`));
  assertRates(table("Time,Total", (rate, i) => `${minute(i)},${(rate * 0.06).toFixed(1)}K req/m`));
  rejects(
    table("Time,Total", (rate, i) => `${minute(i)},${rate} ms`),
    /:2: column "Total" must be a number >= 0, got "100 ms"/,
  );
  rejects(
    table("Time,n", (rate, i) => `${minute(i)},${rate}${i === 2 ? "" : " rps"}`),
    /:4: .* with its unit, got "200"/,
  );
});

test("a schedule gives the same rates in each table format", () => {
  const csv = table("Time,Requests per second", (rate, i) => `${minute(i)},${rate}.0`);
  for (const [name, content] of Object.entries(formatsOf(csv))) assertRates(content, "", 60, name);
  assertRates(RATES.map((rps, i) => JSON.stringify({ rps, timestamp: EPOCH + 60 * i })).join("\n"));
});

test("times are read in their own unit, from any column", () => {
  const times: Readonly<Record<string, (i: number) => string | number>> = {
    Time: (i) => (EPOCH + 60 * i) * 1000,
    time_ms: (i) => 60_000 * i,
    minute: (i) => EPOCH + 60 * i,
    Date: (i) => (46_329.375 + i / 1440).toFixed(6),
    when: (i) => `03/11/2026 09:0${i}`,
    clock: (i) => ["23:58", "23:59", "00:00", "00:01"][i],
    elapsed: (i) => `${i} min`,
  };
  for (const [name, time] of Object.entries(times))
    assertRates(table(`${name},requests`, (rate, i) => `${time(i)},${60 * rate}`));
  assertRates(table("requests,minute", (rate, i) => `${60 * rate},${i}`));
  assertRates(table("Series;Time;Value", (rate, i) => `Total;2026-11-03T09:0${i}:00.000Z;${60 * rate}`));
  assertRates(table("date,time,rps", (rate, i) => `2026-11-03,09:0${i}:00,${rate}`));
  const hour = (i: number): string => `2026-11-0${i < 2 ? 3 : 4},${(22 + i) % 24}`;
  assertRates(
    table("date,hour,requests", (rate, i) => `${hour(i)},${3600 * rate}`),
    "",
    3600,
  );
  assertRates(
    table("day,rps", (rate, i) => `2026-11-0${i + 1},${rate}`),
    "",
    86_400,
  );
  assertRates(table("time,rps", (rate, i) => `${minute(3 - i)},${rate}`, [...RATES].reverse()));
});

test("a counter is read as its differences, across a restart", () => {
  const counter = (name: string, values: number[]): string =>
    table(`Time,${name}`, (n, i) => `${minute(i)},${n}`, values);
  const totals = [5_000_000, 5_006_000, 5_013_200, 5_025_200, 5_034_200];
  for (const name of ["http_requests_total", "Total Request Count"]) assertRates(counter(name, totals));
  const restarted = counter("http_requests_total", [5_000_000, 5_006_000, 7200, 19_200, 28_200]);
  assertRates(restarted);
  assert.ok(recordedRates(write(restarted)).notes.includes("1 counter reset, first on line 4"));
  rejects(
    counter("web", totals),
    /"web" may hold counts per row or a cumulative counter; add #counts or #counter/,
  );
  assertRates(counter("web", totals), "#counter");
});

test("a Prometheus range query needs a unit, and one series", () => {
  const series = (job: string): object => ({
    metric: { job },
    values: RATES.map((rate, i) => [EPOCH + 60 * i, `${rate}`]),
  });
  const response = (...result: object[]): string =>
    JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
  rejects(
    response(series("api")),
    /may hold rates, counts per row, or a cumulative counter; add #per-second, #counts, or #counter/,
  );
  assertRates(response(series("api")), "#per-second");
  rejects(response(series("api"), series("web")), /one series must be chosen \(FILE#api\), got "api", "web"/);
  assertRates(response(series("api"), series("web")), "#web#per-second");
});

test("a gap is reported with the number of requests that fill it", () => {
  const path = write(table("Time,requests", (i) => `${minute(i)},6000`, [0, 1, 2, 3, 4, 55, 56, 57, 58, 59]));
  const total = (file: string): number => {
    const { arrivals } = workload.schedule(file);
    return arrivals.process === "schedule" ? Math.round(arrivals.rate * (arrivals.every ?? 0)) : 0;
  };
  assert.equal(
    recordedRates(path).notes.at(-1),
    "gap of 50 min after line 6 filled by interpolation with 300,000 requests (if there were none, add #zero-gaps to the file name)",
  );
  assert.deepEqual([total(path), total(`${path}#zero-gaps`)], [360_000, 60_000]);
  const empty = recordedRates(write("minute,requests\n0,60\n1,\n2,180\n3,60\n4,n/a\n"));
  assert.match(empty.notes[1], /^1 row without a value at the start or end left out/);
  assert.match(empty.notes[2], /^gap of 1 min after line 2 filled by interpolation with 120 requests/);
});

test("an ambiguous schedule is rejected with the selector to add", () => {
  rejects(
    table("time,web", (rate, i) => `${minute(i)},${rate}.5`),
    /may hold rates or counts per row; add #per-second/,
  );
  const bare = table("time,rps", (rate, i) => `${60_000 * i},${rate}`);
  rejects(bare, /:3: column "time" may be in seconds or milliseconds, got "60000"; add #s or #ms/);
  assertRates(bare, "#ms");
  rejects(
    table("day,rps", (rate, i) => `0${i + 1}/02/2026,${rate}`),
    /may have the day or the month first/,
  );
  rejects(
    table("time,rps", (rate, i) => `${minute(Math.min(i, 2))},${rate}`),
    /:5: each time must occur once/,
  );
  rejects("time,rps\n0,5\n,6\n120,7\n", /:3: column "time" must be a time, got ""/);
});
