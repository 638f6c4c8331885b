/**
 * The law "same input": a rate, a time, or a load tester's report means the same as a setting, a schedule, a measurement,
 * and rows. An entrance that cannot take it names it in its refusal.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  measuredLatency,
  parseQuantity,
  plot,
  readRows,
  scalingPoints,
  scenario,
  simulation,
  study,
  workload,
} from "protolab";
import { cases } from "../../../lib/cases.fixture.ts";
import { assertAlike, type Choices, choices, linesIn, scratchFolder } from "./laws.fixture.ts";
import { type LoadRun, meanOf, REPORTS } from "./reports.fixture.ts";

type Write = (text: string) => string;

const result = await study(scenario("raft", { users: 160 }))
  .sweep({ nodes: [3] })
  .run({ seed: 1, runs: 2, operations: 800 });

/** Checks a law for each seed, and reports how many seeds break it. */
function law(name: string, seeds: number, check: (pick: Choices, write: Write) => void): void {
  test(name, (t) => {
    t.mock.method(console, "error", () => {});
    const path = join(scratchFolder(t), "input.txt");
    const write: Write = (text) => {
      writeFileSync(path, text);
      return path;
    };
    const broken = Array.from({ length: cases(seeds) }, (_, seed) => seed).flatMap((seed) => {
      try {
        check(choices(seed), write);
        return [];
      } catch (error) {
        return [`seed ${seed}: ${(error as Error).message}`];
      }
    });
    assert.equal(
      broken.length,
      0,
      `${broken.length} of ${cases(seeds)} seeds fail\n${broken.slice(0, 5).join("\n")}`,
    );
  });
}

const measured = (path: string, metric: string, columns = {}): number | undefined =>
  result.withMeasurements(path, { columns }).measurements.find((one) => one.metric === metric)?.mean;

const scheduled = (path: string) => {
  const { arrivals } = workload.schedule(path);
  assert.equal(arrivals.process, "schedule");
  return arrivals;
};

function ownSetting(text: string): unknown {
  const desk = simulation("desk", { given: text }, () => {});
  return study(scenario(desk)).systemAt({}).settings["given"];
}

const FACTORS = Object.entries({ "": 1, k: 1e3, "k ": 1e3, M: 1e6, "thousand ": 1e3, "x1000 ": 1e3 });
const PERIODS = Object.entries({
  s: 1,
  sec: 1,
  min: 60,
  minute: 60,
  h: 3600,
  hour: 3600,
  day: 86_400,
  "5 min": 300,
});
const ABBREVIATIONS = Object.entries({ rps: 1, QPS: 1, rpm: 60, tpmC: 60, rph: 3600, Hz: 1 });

/** Returns the unit of a rate, and its size in events per second. */
function rateUnit(pick: Choices): readonly [text: string, size: number] {
  const [factor, scale] = pick.of(FACTORS);
  const [period, seconds] = pick.of(PERIODS);
  const noun = pick.of(["req", "ops", "txn", "requests"]);
  const [text, per] = pick.of([
    [`${noun}/${period}`, seconds],
    [`${noun} per ${period}`, seconds],
    pick.of(ABBREVIATIONS),
  ] as const);
  return [factor + text, scale / per];
}

/** The entrances of a rate. Each gets a number with a unit, and returns the rate per second. */
function rateEntrances(
  pick: Choices,
  write: Write,
  value: number,
  unit: string,
): Record<string, () => unknown> {
  const heading = (name: string): string =>
    pick.of([
      `${name} (${unit})`,
      `${name} [${unit}]`,
      `${name}_${unit.replaceAll(" ", "_").replace("/", "_per_")}`,
    ]);
  const table = (name: string, cell: string | number = value): string =>
    write(`nodes,${name}\n3,${cell}\n3,${cell}\n`);
  const load = (name: string, cell: string | number = value): number =>
    scheduled(write(`time_s,${name}\n0,${cell}\n60,${cell}\n`)).rate;
  const commented = (head: string, ...rows: readonly number[]): string => {
    const comment = pick.of([
      `throughput in ${unit}`,
      `Throughput: ${unit}`,
      `time in s, throughput in ${unit}`,
    ]);
    return write(`# ${comment}\n${head},throughput\n${rows.map((row) => `${row},${value}\n`).join("")}`);
  };
  const own = heading("result");
  const drawn = heading("served");
  return {
    setting: () => parseQuantity("rate", `${value} ${unit}`, "rate"),
    "own setting": () => ownSetting(`${value} ${unit}`),
    "heading of a schedule": () => load(heading("rate")),
    "cell of a schedule": () => load("rate", `${value} ${unit}`),
    "heading of a measurement": () => measured(table(heading("throughput")), "throughput", {}),
    "renamed measurement": () => measured(table(own), "throughput", { [own]: "throughput" }),
    "cell of a measurement": () => measured(table("throughput", `${value} ${unit}`), "throughput"),
    "comment of a schedule": () => scheduled(commented("time_s", 0, 60)).rate,
    "comment of a measurement": () => measured(commented("nodes", 3, 3), "throughput"),
    "comment of a table of scalability": () => scalingPoints(commented("nodes", 3, 3))[0].throughput,
    "table of scalability": () => scalingPoints(table(heading("throughput")))[0].throughput,
    rows: () =>
      linesIn(plot(readRows(write(`n,${drawn}\n1,${value}\n2,${value}\n`)), { yUnit: "1/s" }))[0][0][1],
  };
}

law("a rate has one value at every entrance", 300, (pick, write) => {
  const [unit, size] = rateUnit(pick);
  const value = 1 + pick.below(900);
  for (const [name, read] of Object.entries(rateEntrances(pick, write, value, unit)))
    assertAlike(read(), value * size, `${value} ${unit} as ${name}`);
});

law("a comment may state a period or a factor in any of their forms", 600, (pick, write) => {
  const [comment, rate] = pick.of([
    ["throughput per minute", 100],
    ["throughput in thousands", 6e6],
    ["throughput in 10^3 ops/s", 6e6],
    ["throughput (10^3 ops/s)", 6e6],
    ["throughput in 1,000 req/s", 6e6],
    ["throughput in req/min (x1000)", 1e5],
    ["throughput: ops/s (thousands)", 6e6],
    ["all values in req/min", 100],
    ["all values in thousands", 6e6],
    ["from a public trace (MIT), linear in k", 6000],
    ["throughput in Git", 6000],
    ["throughput as published in team/thesis", 6000],
    ["throughput: 3 nodes in 1 rack", 6000],
    ["throughput (mean) for k = 3", 6000],
  ] as const);
  const file = (head: string, second: number): string =>
    write(`# ${comment}\n${head},throughput\n3,6000\n${second},6000\n`);
  assertAlike(scheduled(file("time_s", 63)).rate, rate, comment);
  assertAlike(measured(file("nodes", 3), "throughput"), rate, comment);
  assertAlike(scalingPoints(file("nodes", 3))[0].throughput, rate, comment);
});

law("every entrance rejects a rate with an unknown unit, and names it", 100, (pick, write) => {
  const [unit, word] = pick.of([
    ["req/fortnight", "fortnight"],
    ["ops per month", "month"],
    ["lakh req/s", "lakh"],
    ["kwidgets/s", "kwidgets"],
    ["mreq/s", "mreq"],
  ]);
  // Rows are drawn as they are written, and lose nothing.
  const { rows: _, ...entrances } = rateEntrances(pick, write, 5, unit);
  for (const [name, read] of Object.entries(entrances))
    assert.throws(read, new RegExp(word), `${unit} as ${name}`);
});

law("a time has one value at every entrance", 100, (pick, write) => {
  const [unit, size] = pick.of(Object.entries({ s: 1, ms: 1e-3, us: 1e-6, ns: 1e-9 }));
  const value = 1000 * (1 + pick.below(900));
  const heading = pick.of([`latency (${unit})`, `latency_${unit}`]);
  const path = (): string => write(`nodes,${heading}\n3,${value}\n5,${value}\n`);
  const times = [
    ownSetting(`${value} ${unit}`),
    measured(path(), "commitLatency"),
    measuredLatency(path()).distribution.mean,
    linesIn(plot(readRows(path()), { yUnit: "s" }))[0][0][1],
    Number(scheduled(write(`time (${unit}),rps\n0,5\n${value},5\n`)).every) / 2,
  ];
  assertAlike(times, Array(times.length).fill(value * size), `${value} ${unit}`);
});

law("Unix times are as far apart in a schedule as in a plot", 100, (pick, write) => {
  const perSecond = pick.of([1, 1e3, 1e6]);
  const step = 1 + pick.below(20);
  const start = 60 * (28_000_000 + pick.below(1_000_000));
  const lines = [0, 1, 2].map((i) => `${(start + i * step) * perSecond},${100 + i}`);
  const path = write(`${pick.of(["unix_ts", "epoch", "unixTime"])},rps\n${lines.join("\n")}\n`);
  const chart = plot(readRows(path), { y: "rps" });
  assertAlike(
    [scheduled(path).every, linesIn(chart)[0].map(([x]) => x)],
    [3 * step, [0, step, 2 * step]],
    lines.join(),
  );
});

law("a run of a load tester is the same as a distribution, a measurement, and a row", 240, (pick, write) => {
  const name = pick.of(Object.keys(REPORTS));
  const runs = Array.from({ length: 1 + pick.below(3) }, (): LoadRun => {
    const requests = 1000 * (1 + pick.below(9));
    return { requests, failed: requests * pick.of([0, 0, 0.1, 0.9]), median: 4 * (1 + pick.below(20)) };
  });
  const path = write(
    runs
      .map(REPORTS[name])
      .join("")
      .replaceAll("\n", pick.of(["\n", "\r\n"])),
  );
  const about = `${name}: ${JSON.stringify(runs)}`;
  const isGood = ({ failed, requests }: LoadRun): boolean => failed < requests / 2;
  const chosen = pick.below(runs.length);
  const { failed, requests, median } = runs[chosen];
  const selected = runs.length === 1 ? path : `${path}#${chosen + 1}`;
  const failures = new RegExp(`\\b${failed} of ${requests} requests`);
  if (isGood(runs[chosen])) {
    const { distribution, notes } = measuredLatency(selected);
    assertAlike(
      [distribution.quantile(0.5), failures.test(notes.join())],
      [median / 1000, failed > 0],
      about,
    );
  } else assert.throws(() => measuredLatency(selected), failures, about);
  const columns = ["client latency (ms)", "client latency p50 (ms)", "throughput (req/s)", "failed"];
  assertAlike(
    readRows(path).map((row) => columns.map((column) => row[column])),
    runs.map((run) => [meanOf(run), run.median, (run.requests - run.failed) / 10, run.failed]),
    about,
  );
  const good = runs.filter(isGood);
  const meanOver = (value: (run: LoadRun) => number): number =>
    good.reduce((sum, run) => sum + value(run), 0) / good.length;
  // The steps of vegeta's ramp have different rates, which the study does not sweep.
  const read = (metric: string) =>
    measured(path, metric, name.startsWith("vegeta") ? { "rate (req/s)": null } : {});
  if (good.length === 0) assert.throws(() => read("throughput"), /at most 50% of requests may fail/, about);
  else
    assertAlike(
      [read("clientLatency"), read("throughput")],
      [meanOver(meanOf) / 1000, meanOver(({ requests, failed }) => (requests - failed) / 10)],
      about,
    );
  assert.throws(() => scheduled(path), new RegExp(`report of ${name.split(" ")[0]}`), about);
});
