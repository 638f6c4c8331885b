/** Tests that a sizing search simulates few candidates. Most tests replace the simulation by a closed form. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { PointOutcome } from "../../measure/execution/point-run.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { balancer, log } from "../../protocols/builders.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { readCandidates } from "./candidates.ts";
import { longScheduleOf } from "./day-trial.ts";
import { isShortSearch, type RunTrial, Search, type SizingProblem } from "./decide.ts";
import { cheapestFleet } from "./fleet.ts";
import { readRequirements } from "./requirements.ts";
import { readFailures, type Scenario } from "./scenarios.ts";
import type { TargetVerdict } from "./target-verdict.ts";
import { hasConverged, overloaded, type Trial } from "./trials.ts";

/** Builds servers that are M/M/1 queues under Poisson arrivals. */
const queues =
  (serviceTime: number) =>
  ({ servers }: PointShape): SystemSpec =>
    balancer({
      network: networks.lan({ nodes: Number(servers) + 1, rtt: 0 }),
      policy: "random",
      serviceTime,
    });

function problemOf(
  systemAt: (point: PointShape) => SystemSpec,
  load: WorkloadSpec,
  most: number,
  meet: string,
  survive: readonly string[] = [],
): SizingProblem {
  const points = Array.from({ length: most }, (_, i) => ({ servers: i + 1 }));
  const system = systemAt(points[most - 1]);
  return {
    from: { compared: [], unitOf: () => "one", systemAt, workloadAt: () => load },
    name: "servers",
    points,
    isOrdered: true,
    highest: false,
    requirements: readRequirements("test", meet, system.protocol),
    failures: readFailures(survive, system),
    confidence: 0.95,
  };
}

/** Returns a stand-in for the simulation, and the list of the candidates that it was given. */
function oracle(isMet: (point: PointShape, scenario: Scenario) => boolean): [RunTrial, PointShape[]] {
  const tried: PointShape[] = [];
  const run: RunTrial = async (point, scenario): Promise<Trial> => {
    tried.push(point);
    return {
      point,
      scenario,
      isMet: isMet(point, scenario),
      doubt: 0,
      isWhole: true,
      judgements: [],
      state: "steady",
      failure: null,
      bottleneck: null,
      warnings: [],
      lost: 0,
      added: [],
      operations: 0,
      monthlyCost: null,
      serversInUse: Number.NaN,
    };
  };
  return [run, tried];
}

async function solvedExactly(survive: readonly string[]): Promise<[string, unknown[]]> {
  const [run, tried] = oracle(
    ({ servers }, { down, load }) => 10 - (7000 * load) / (Number(servers) - down.length) >= 1 / 0.34,
  );
  const problem = problemOf(queues(0.1), workload.poisson(7000), 2000, "clientLatency <= 340 ms", survive);
  const search = new Search(problem, run);
  await search.find();
  return [String(await search.explain()), tried.map(({ servers }) => servers)];
}

slow("a thousand servers and their headroom take four trials", async () => {
  const [text, tried] = await solvedExactly([]);
  assert.match(text, /^992 servers\..* With 10% more load, you need 1091\.$/);
  assert.deepEqual(tried, [992, 991, 1091, 1090]);
});

slow("the search for a size that survives a large failure starts near the result", async () => {
  const [text, tried] = await solvedExactly(["40 servers"]);
  assert.match(text, /^1032 servers\./);
  assert.deepEqual([...new Set(tried)].slice(0, 5), [992, 991, 1033, 1032, 1030]);
});

test("a candidate that is overloaded in one scenario is not tried in the others", async () => {
  const [run, tried] = oracle(({ servers }, { down }) => Number(servers) - down.length > 3);
  const problem = problemOf(queues(0.01), workload.poisson(300), 9, "clientLatency <= 1 s", ["2 servers"]);
  await new Search(problem, run).find();
  assert.equal(tried.filter(({ servers }) => servers === 5).length, 1);
});

test("a search with long runs or many scenarios starts on worker threads", () => {
  const isShort = (rate: number, survive: readonly string[] = []): boolean =>
    isShortSearch(problemOf(queues(0.1), workload.poisson(rate), 2000, "clientLatency <= 1 s", survive));
  assert.deepEqual([isShort(70), isShort(70, ["1 server"])], [true, true]);
  assert.deepEqual([isShort(7000), isShort(70, ["1 server", "2 servers"])], [false, false]);
});

const dayOf = (low: number, high: number): WorkloadSpec =>
  workload.schedule(
    [0, 8, 12, 16].map((hour) => ({ at: 3600 * hour, rate: hour === 12 ? high : low })),
    { every: "24 h" },
  );

/** Averages a function of the rate over the requests of `dayOf`, by the midpoint rule. */
function overDay(low: number, high: number, of: (rate: number) => number): number {
  const ramp = Array.from({ length: 1000 }, (_, i) => low + ((high - low) * (i + 0.5)) / 1000);
  const total = (value: (rate: number) => number): number =>
    16 * low * value(low) + ramp.reduce((sum, rate) => sum + 0.008 * rate * value(rate), 0);
  return total(of) / total(() => 1);
}

slow("with a schedule, the search starts at the size that the whole day needs", async () => {
  const targets: Record<string, (servers: number) => boolean> = {
    "clientLatency <= 25 ms": (servers) => overDay(100, 1000, (rate) => 1 / (100 - rate / servers)) <= 0.025,
    "clientLatency.p99 <= 100 ms": (servers) =>
      overDay(100, 1000, (rate) => Math.exp(-0.1 * (100 - rate / servers))) <= 0.01,
  };
  for (const [meet, isEnough] of Object.entries(targets)) {
    const [run, tried] = oracle(({ servers }) => Number(servers) > 10 && isEnough(Number(servers)));
    await new Search(problemOf(queues(0.01), dayOf(100, 1000), 40, meet), run).find();
    const exact = Array.from({ length: 30 }, (_, i) => 11 + i).find(isEnough) as number;
    assert.deepEqual(tried, [{ servers: exact }, { servers: exact - 1 }], meet);
  }
});

test("a long schedule is sampled unless a sampled day cannot check the targets", () => {
  const day = dayOf(100, 1000);
  const meet = "clientLatency.p99 <= 1 s";
  const isSampled = (...given: Parameters<typeof problemOf>): boolean | undefined =>
    longScheduleOf(problemOf(...given))?.isSampled;
  const crashing = (point: PointShape): SystemSpec => ({
    ...queues(0.01)(point),
    faults: [fault.crash({ node: 1, at: 3600 })],
  });
  assert.equal(isSampled(queues(0.01), dayOf(1, 10), 20, meet), undefined);
  assert.equal(isSampled(queues(0.01), day, 20, meet, ["1 server"]), true);
  assert.equal(isSampled(queues(0.01), day, 20, meet, ["1 server within 30 s"]), false);
  assert.equal(isSampled(queues(0.01), day, 20, "throughput >= 200/s"), false);
  assert.equal(isSampled(crashing, day, 20, meet), false);
});

thorough("sizing a long schedule agrees with M/M/1 over the day and at the peak", async () => {
  const sized = study({ system: queues(0.1), workload: dayOf(20, 60) });
  const options = { meet: "clientLatency <= 210 ms", seed: 1, effort: 0.05, workers: 1, progress: false };
  const mean = (servers: number): number => overDay(20, 60, (rate) => 1 / (10 - rate / servers));
  assert.ok(mean(7) > 0.21 && mean(8) < 0.21, `${mean(7)} and ${mean(8)}`);
  const day = await sized.size({ servers: [1, 20] }, options);
  assert.deepEqual(day.answer, { servers: 8 });
  assert.match(
    String(day),
    /all 2\.3 million requests of the schedule together, and were checked on samples/,
  );
  // At the peak, the mean latency is 220 ms with 11 servers and 200 ms with 12.
  const peak = await sized.size({ servers: [1, 20] }, { ...options, during: "peak" });
  assert.deepEqual(peak.answer, { servers: 12 });
});

test("a combination is not simulated if its extra replica would be in the zone that is down", async () => {
  const step = { work: { ms: [1] } };
  const systemAt = ({ web = 9, db = 9 }: PointShape): SystemSpec =>
    services({
      web: { replicas: Number(web), steps: [step, { call: "db" }] },
      db: { replicas: Number(db), steps: [step] },
    });
  const survivors = (replicas: unknown): number => Math.floor((2 * Number(replicas)) / 3);
  const [run, tried] = oracle(({ web, db }) => 1 / survivors(web) + 1 / survivors(db) <= 0.46);
  const problem = problemOf(systemAt, workload.poisson(10), 1, "clientLatency <= 1 s", ["1 zone"]);
  const all = ["web", "db"].map((name) => readCandidates("test", name, [1, 9]));
  const { web, db } = await cheapestFleet(problem, all, run);
  assert.equal(Number(web) + Number(db), 14);
  // Six and seven replicas both leave four.
  assert.ok(tried.some((point) => point.web === 6 && point.db === 6));
  assert.ok(!tried.some((point) => Number(point.web) + Number(point.db) === 13));
});

test("a log that loses all of its consumers fails without being simulated", () => {
  const failureOf = (down: readonly number[], reads = 0): string | null | undefined => {
    const system = log({ network: networks.lan({ nodes: 6, rtt: 0.001 }), brokers: 3, consumers: 2 });
    const faults = down.map((node) => fault.crash({ node, at: 0 }));
    const load = workload.poisson(10, { reads });
    return overloaded({ system: { ...system, faults }, workload: load, measureFrom: 0, added: [] })?.failure;
  };
  assert.match(String(failureOf([4, 5])), /^no consumer is left/);
  assert.deepEqual([failureOf([0, 5]), failureOf([4, 5], 1)], [undefined, undefined]);
});

test("an estimate has converged only if longer runs confirm it and no backlog can be hidden", () => {
  const [requirement] = readRequirements("test", "clientLatency <= 340 ms", "balancer");
  const verdicts = (mean: number, halfWidth = 1e-4): TargetVerdict[] => {
    const estimate = { mean, halfWidth, low: mean - halfWidth, high: mean + halfWidth, level: 0.95, n: 8 };
    return [{ requirement, estimate, isMet: true, doubt: 0 }];
  };
  const runs = (mean: number, run = {}): PointOutcome =>
    ({
      diagnosis: { bottleneck: { utilization: { mean } } },
      summaries: [run],
    }) as unknown as PointOutcome;
  const shorter = verdicts(0.3396);
  const longer = verdicts(0.3397);
  assert.ok(hasConverged(runs(0.7), shorter, longer));
  assert.ok(!hasConverged(runs(0.7), [], longer), "the runs were never lengthened");
  assert.ok(!hasConverged(runs(0.7), verdicts(0.1), verdicts(0.11)), "the latency grows");
  assert.ok(!hasConverged(runs(0.7), verdicts(0.339), longer), "the same change again would miss the target");
  assert.ok(!hasConverged(runs(0.7), verdicts(0.3396, 0.01), longer), "they may agree by chance");
  assert.ok(!hasConverged(runs(0.99), shorter, longer), "a resource is saturated");
  assert.ok(!hasConverged(runs(0.7, { observed: {} }), shorter, longer), "another metric may grow");
});
