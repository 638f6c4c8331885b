/** Checks `simulateDay` against exact results, Lindley's recursion, and values calculated by hand. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { few, thorough } from "../../cases.fixture.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import { networks } from "../../core/spec/networks.ts";
import type { ScheduleSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { withPrices } from "../../measure/costs/prices.ts";
import { balancer } from "../../protocols/builders.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { costly } from "../../slow.fixture.ts";
import { partsOf, piecesOf } from "./parts.ts";
import { type DayAnswer, simulateDay } from "./simulate-day.ts";

const DAY = workload.schedule(
  [
    { at: 0, rate: 20 },
    { at: "9 h", rate: 30 },
    { at: "12 h", rate: 80 },
    { at: "16 h", rate: 70 },
  ],
  { every: "24 h" },
);
const system = balancer({ network: networks.lan({ nodes: 2, rtt: 0 }), policy: "random", serviceTime: 0.01 });
const quiet = { system, workload: DAY, workers: 1, progress: false } as const;

/** Returns the day's request-weighted mean response time for one M/M/1 server: Σ λ/(μ − λ) / Σ λ. */
function exactMean(): number {
  assert.equal(DAY.arrivals.process, "schedule");
  const day = new LoadSchedule(DAY.arrivals as ScheduleSpec);
  let time = 0;
  let all = 0;
  for (let second = 30; second < day.length; second += 60) {
    const { rate } = day.at(second);
    time += rate / (100 - rate);
    all += rate;
  }
  return time / all;
}

/** Asserts that a metric's interval contains a value, and that its half-width is at most `widest`. */
function assertCovers({ measures }: DayAnswer, name: string, value: number, widest: number): void {
  const { low, high, halfWidth } = measures[name];
  assert.ok(
    low <= value && value <= high && halfWidth <= widest,
    `${name}: ${low} to ${high}, expected ${value}`,
  );
}

const messagesOf = ({ warnings }: DayAnswer, kind: string): string =>
  warnings.flatMap((warning) => (warning.kind === kind ? warning.message : [])).join("\n");

/**
 * Returns a constant load that rises to `peak` between `from` and `to`, with ramps of `ramp`. All three are
 * in hours.
 */
function burst(
  rate: number,
  peak: number,
  [from, to, ramp]: readonly number[],
  timeout?: number,
): WorkloadSpec {
  const points = [
    [0, rate],
    [from, rate],
    [from + ramp, peak],
    [to, peak],
    [to + ramp, rate],
  ];
  return workload.schedule(
    points.map(([hours, value]) => ({ at: 3600 * hours, rate: value })),
    { every: "24 h", ...(timeout === undefined ? {} : { timeout }) },
  );
}

const lan = networks.lan({ nodes: 2, rtt: 0 });
const tenPerSecond = { ...quiet, seed: 1, system: balancer({ network: lan, serviceTime: 0.1 }) };
const SPIKE = [12, 12 + 3.9 / 60, 0.1 / 60];

thorough("the mean latency of a day without overloads matches M/M/1, with no warnings", async () => {
  const exact = exactMean();
  for (const seed of [1, 2, 3, 4, 5]) {
    const answer = await simulateDay({ ...quiet, seed, effort: 0.01 });
    assertCovers(answer, "clientLatency", exact, 0.2 * exact);
    assert.deepEqual([answer.warnings, answer.isFull], [[], false]);
    assert.ok(answer.simulated < 0.2 * answer.requests, `${answer.simulated} requests`);
  }
});

costly("a two-hour overload is simulated until its backlog has drained", async () => {
  const load = burst(2, 12, [11, 13, 0.01]);
  const answer = await simulateDay({ ...tenPerSecond, workload: load, effort: 0.005, within: "60 s" });
  // Expected values are from Lindley's recursion. The backlog grows at 2/s for 2 h, and drains at 8/s in 30
  // min.
  assertCovers(answer, "inTimeShare", 0.65, 0.03);
  assertCovers(answer, "clientLatency.p99", 1430, 400);
  assert.match(
    messagesOf(answer, "overload"),
    /server pool is overloaded for 2\.0 h starting at 11:00; .* 120%/,
  );
  assert.match(
    messagesOf(answer, "overload"),
    /backlog of up to 1[345],000 requests .* for 2\.5 h, until 13:[23]/,
  );
  assert.equal(answer.isFull, false);
});

test("a four-minute spike is simulated for every seed, and no interval has zero width", async () => {
  for (const seed of few([1, 2, 3, 4, 5, 6])) {
    const options = { workload: burst(2, 20, SPIKE), seed, effort: 0.0018, within: "2 s" };
    const answer = await simulateDay({ ...tenPerSecond, ...options });
    // Expected values are from Lindley's recursion.
    assertCovers(answer, "clientLatency.p99", 155, 60);
    assertCovers(answer, "inTimeShare", 0.97, 0.02);
    for (const [name, { halfWidth }] of Object.entries(answer.measures)) assert.ok(halfWidth > 1e-6, name);
  }
});

test("a backlog of timed-out requests is simulated, and every output format reports the losses", async () => {
  const answer = await simulateDay({ ...tenPerSecond, workload: burst(2, 20, SPIKE, 2), effort: 0.001 });
  // The spike's 4,700 requests time out, and so do 600 more while its backlog of 2,300 drains at 8/s.
  assertCovers(answer, "answeredShare", 1 - 5300 / 177_000, 0.01);
  const losses = /\d% of the requests time out \(losses peak at 100% around 12:0\d\)/;
  const shown = [
    answer.summary,
    String(answer.table()),
    JSON.stringify(answer),
    JSON.stringify(answer.plot()),
  ];
  for (const text of shown) assert.match(text, /of the requests time out/);
  assert.match(messagesOf(answer, "losses"), losses);
  assert.ok(answer.parts.some(({ lostShare }) => lostShare > 0.1));
});

test("a long bounded queue that fills slowly is simulated continuously, even though a spike fills it instantly", async () => {
  const rates = [2, 2, 12, 12, 2, 2, 50, 2];
  const points = [0, 3600, 3601, 5400, 5401, 7200, 7201, 7202].map((at, i) => ({ at, rate: rates[i] }));
  const answer = await simulateDay({
    ...tenPerSecond,
    effort: 0.001,
    workload: workload.schedule(points, { every: "12 h" }),
    system: balancer({ network: lan, serviceTime: 0.1, queueLimit: 200 }),
  });
  // The excess load of 2/s for half an hour is rejected, except for the 200 requests that fill the queue.
  assertCovers(answer, "answeredShare", 1 - 3400 / answer.requests, 0.012);
});

function cachedDay(keys: number, cache: { readonly entries: number; readonly expires?: number }) {
  return {
    ...quiet,
    seed: 1,
    effort: 0.005,
    system: services({
      web: { workers: 1000, steps: [{ cache }, { call: "db" }] },
      db: { workers: 4, steps: [{ work: "20 ms" }] },
    }),
    workload: workload.schedule(
      [0, 3600].map((at) => ({ at, rate: 1 })),
      { every: "24 h", keys },
    ),
  };
}

test("a cache that fits all keys has one miss per key per day", async () => {
  for (const keys of few([2000, 20_000])) {
    const answer = await simulateDay({ ...cachedDay(keys, { entries: keys }), requests: 50 * keys });
    assertCovers(answer, "cacheHitShare", 0.98, 0.007);
    // The round trip to the web server takes 0.5 ms, and 2% of the requests take 20.5 ms more.
    assertCovers(answer, "clientLatency", 0.00091, 0.0002);
    assert.equal(answer.isFull, false);
  }
});

test("the hit rate of a cache with a TTL matches the request rate of the sampled piece", async () => {
  // A key is requested every 50 s, so each miss is followed by 100 s / 50 s = 2 hits.
  const answer = await simulateDay(cachedDay(50, { entries: 50, expires: 100 }));
  assertCovers(answer, "cacheHitShare", 2 / 3, 0.08);
});

test("a warm-up shorter than the cache TTL causes a warning and removes the interval's bounds", async () => {
  const answer = await simulateDay({ ...cachedDay(50, { entries: 50, expires: 600 }), before: "30 s" });
  assert.match(
    messagesOf(answer, "short-run"),
    /cached entries expire after 600 s, but the warm-up before each sample is only 30 s/,
  );
  const { low, high } = answer.measures["cacheHitShare"];
  assert.deepEqual([low, high], [0, 1]);
});

test("a small day is simulated in full, and the same seed gives the same result", async () => {
  const [one, again] = await Promise.all(
    [1, 1].map((seed) => simulateDay({ ...quiet, seed, requests: 2000, within: "50 ms" })),
  );
  assert.deepEqual([one, one.warnings], [again, []]);
  assert.deepEqual([Math.round(one.requests), one.isFull, one.runs], [2000, true, 10]);
  // There is almost no queueing, so a fraction exp(−5) of requests exceed five mean service times.
  assertCovers(one, "inTimeShare", 1 - Math.exp(-5), 0.02);
  assert.ok(Math.abs(one.parts.reduce((sum, { share }) => sum + share, 0) - 1) < 1e-9);
});

test("the timeline keeps the correct times when the day starts with an idle hour", async () => {
  const points = [0, 3600, 3601, 4200, 4201].map((at, i) => ({ at, rate: i === 2 || i === 3 ? 5 : 0 }));
  const { timeline } = await simulateDay({
    ...tenPerSecond,
    workload: workload.schedule(points, { every: "3 h" }),
  });
  const busy = timeline.filter(({ clientLatency }) => clientLatency !== null).map(({ at }) => at);
  assert.deepEqual(busy.slice(0, 5), [3600, 3720, 3840, 3960, 4080]);
  assert.ok(busy.length <= 6);
});

test("a day's cost includes autoscaled machine time and request charges", async () => {
  const network = networks.lan({ nodes: 11, rtt: 0 });
  const fleet = balancer({ network, serviceTime: 0.1, autoscaler: "kubernetes", scaleFrom: 1 });
  const answer = await simulateDay({
    ...quiet,
    seed: 1,
    effort: 0.001,
    workload: burst(1, 1, [1, 3, 1]),
    system: withPrices(fleet, { machine: 0.1, requests: 100 }),
  });
  assertCovers(answer, "machineCost", 2.4, 0.3);
  assertCovers(answer, "totalCost", 2.4 + 8.64, 1.5);
  assert.match(answer.billed ?? "", /^Billed: an average of 1 out of 10 autoscaled machines/);
});

thorough(
  "a backlog beyond the simulator's limit causes a warning and removes the upper bound on latency",
  async () => {
    const answer = await simulateDay({
      ...tenPerSecond,
      workload: burst(2, 2000, [12, 12.2, 0.01]),
      effort: 0.001,
    });
    assert.match(
      messagesOf(answer, "short-run"),
      /backlog exceeds the simulator's limit of 900,000 requests at 12:08/,
    );
    assert.equal(answer.measures["clientLatency"].high, Number.POSITIVE_INFINITY);
  },
);

test("every piece belongs to exactly one part, with separate parts for the steepest rise and the highest load", () => {
  const day = new LoadSchedule(DAY.arrivals as ScheduleSpec);
  const pieces = piecesOf(DAY.arrivals as ScheduleSpec, 600);
  const parts = partsOf(pieces);
  assert.deepEqual(
    parts.map(({ name }) => name),
    ["steepest rise", "highest load", "high load", "medium load", "low load"],
  );
  assert.equal(new Set(parts.flatMap((part) => part.pieces)).size, 144);
  assert.ok(parts[0].pieces.every(({ from }) => from >= 8.4 * 3600 && from < 12 * 3600));
  assert.ok(parts[1].pieces.every(({ from }) => from >= 11 * 3600 && from <= 14 * 3600));
  const requests = pieces.reduce((sum, piece) => sum + piece.requests, 0);
  assert.ok(Math.abs(requests / day.whole - 1) < 1e-12);
});

test("invalid options are rejected", async () => {
  const refuses = (given: object, message: RegExp | string) =>
    assert.rejects(simulateDay({ ...quiet, seed: 1, ...given }), { message });
  await refuses(
    { workload: workload.poisson(10) },
    'simulateDay: workload must be a schedule, got "poisson"',
  );
  await refuses(
    { piece: "8 h" },
    "simulateDay: piece must be at most a quarter of the day (21600 s), got 28800 s",
  );
  await refuses({ effort: 0 }, /effort must be > 0/);
});
