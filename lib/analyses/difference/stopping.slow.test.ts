/** A sweep and the analyses that compare points stop by the same rules, and take the same options. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, simulation, study } from "protolab";
import { sized } from "../../cases.fixture.ts";
import type { Warning } from "../../core/warning.ts";

const QUIET = { workers: 1, progress: false } as const;
const SEEDS = Array.from({ length: sized(4, 100) }, (_, i) => i + 1);

/** A job takes 1 s, and 10 s more with probability `p`. */
const job = simulation("job", { p: 0.1, noise: 0 }, function* (sim) {
  const { p, noise } = sim.settings;
  yield* sim.sleep(noise > 0 ? sim.random.uniform(1 - noise, 1 + noise) : 1);
  if (p > 0 && sim.random.uniform() < p) yield* sim.sleep(10);
  sim.result("finish", sim.now);
});

for (const noise of sized([0], [0, 0.01]))
  test(`means of 1 s and 2 s differ, although the first runs may agree within ${noise} s`, async () => {
    const subject = study(scenario(job, { noise }));
    for (const seed of SEEDS) {
      const { differences } = await subject.difference({ a: { p: 0 }, b: { p: 0.1 } }, { ...QUIET, seed });
      const { low = Number.NaN, mean = Number.NaN } = differences[0].difference ?? {};
      // The standard error of 200 runs is 0.21 s.
      assert.ok(low > 0 && Math.abs(mean - 1) < 0.85, `seed ${seed}: ${mean}`);
      const { estimate } = (await subject.run({ ...QUIET, seed })).record();
      assert.ok(Math.abs(estimate - 2) < 0.85, `seed ${seed}: ${estimate}`);
    }
  });

test("random runs that all agree get every run and a warning, and deterministic ones neither", async () => {
  const { rows } = await study(job)
    .sweep({ p: [0, 1e-6] })
    .run({ ...QUIET, seed: 1 });
  assert.deepEqual(
    rows.map(({ replications, warnings }) => [replications, ...warnings.map(({ code }) => code)]),
    [[20], [200, "identical-runs"]],
  );
});

test("a draw that decides all requests of a run is not missed either", async () => {
  const unlucky = simulation("unlucky", { rate: "1/s" }, (sim) => {
    const seconds = sim.random.bernoulli(0.1) ? 0.011 : 0.001;
    sim.arrivals(function* () {
      yield* sim.sleep(seconds);
    });
  });
  for (const seed of SEEDS.slice(0, 4)) {
    const [row] = (await study(unlucky).run({ ...QUIET, seed, operations: 50, warmUp: 0 })).rows;
    // A run is then only one sample, which the diagnosis sees once the runs differ.
    assert.deepEqual([row.replications, row.state], [200, "unsettled"], `seed ${seed}`);
  }
});

/** Node 0 writes to its disk and calls node 1. The code itself draws nothing. */
const call = simulation("call", { nodes: 2, rtt: "10 ms", fsync: "1 ms" }, (sim) => {
  sim.onNode(0, function* () {
    yield* sim.sleep(1);
    yield* sim.persist(100);
    yield* sim.call(sim.settings.nodes - 1, () => sim.compute(0.1), { bytes: 5000 });
    sim.result("finish", sim.now);
    sim.stop();
  });
});
const RARELY_SLOW = "mixture(99.9999 % 10 ms, 0.0001 % 2 s)";
type Variant = readonly [settings: Record<string, string | number>, ...faults: string[]];

/** Returns the number of runs of a variant of `call`, and whether they get the warning. */
async function stopOf([settings, ...faults]: Variant): Promise<[number, boolean]> {
  const [row] = (await study(scenario(call, settings, faults)).run({ ...QUIET, seed: 1, maxRuns: 30 })).rows;
  return [row.replications, row.warnings.some(({ code }) => code === "identical-runs")];
}

for (const variant of [
  [{ fsync: RARELY_SLOW }],
  [{ rtt: RARELY_SLOW }],
  [{ stalls: "1 s every 1000000 s" }],
  [{ transport: "tcp", packetLoss: 1e-9 }],
  [{ nodes: 1000 }, "slow-node node=random factor=100 at=0.5s"],
  [{ nodes: 1000 }, "pause node=random at=0.5s lasts=10s"],
  [{}, "reordering probability=1e-9 extra=5s"],
] satisfies Variant[])
  test(`runs that agree are known to be random with ${JSON.stringify(variant)}`, async () => {
    assert.deepEqual(await stopOf(variant), [30, true]);
  });

for (const variant of [
  [{}],
  [{ transport: "tcp" }],
  [{}, "pause node=1 at=0.5s lasts=10s"],
  [{}, "reordering probability=1 extra=5s"],
  [{}, "duplication probability=1"],
  [{ nodes: 1 }, "pause node=random at=0.5s lasts=10s"],
] satisfies Variant[])
  test(`runs are known to be deterministic with ${JSON.stringify(variant)}`, async () => {
    assert.deepEqual(await stopOf(variant), [20, false]);
  });

test("a design with a rarely slow network is not said to equal one without", async () => {
  const designs = { a: {}, b: { rtt: RARELY_SLOW } };
  const { headline } = await study(call).difference(designs, { ...QUIET, seed: 1, maxRuns: 30 });
  assert.match(headline, /^a and b gave the same value in all 30 runs/);
});

test("many draws of the disk do not hide that one draw of the code decides a run", async () => {
  const writer = simulation("writer", { nodes: 1, fsync: "exponential(mean=1 ms)" }, (sim) => {
    sim.onNode(0, function* () {
      for (let i = 0; i < 1100; i++) yield* sim.persist(100);
      sim.result("finish", sim.now + (sim.random.bernoulli(1e-6) ? 100 : 0));
    });
  });
  const [row] = (await study(writer).run({ ...QUIET, seed: 1, maxRuns: 30 })).rows;
  assert.equal(row.replications, 30);
});

/** A request takes `base`, plus noise, or 100 s with probability `p`. The limit never applies. */
const service = simulation("service", { rate: "1/s", p: 0, noise: 0, base: "1 ms", limit: 1000 }, (sim) => {
  const { p, noise, base, limit } = sim.settings;
  sim.arrivals(function* () {
    const usual = base + (noise > 0 ? sim.random.exponential(noise) : 0);
    yield* sim.sleep(Math.min(limit, sim.random.bernoulli(p) ? 100 : usual));
  });
});
/** Runs of 1,200 requests, which make too many draws to count. */
const SHORT = { ...QUIET, seed: 1, operations: 1200, warmUp: 0 };
const tiesIn = ({ warnings }: { readonly warnings: readonly Warning[] }): (string | undefined)[] =>
  warnings.filter(({ code }) => code === "identical-runs").map(({ at }) => at?.label);

for (const noise of sized([0.001], [0, 0.001])) {
  const subject = study(scenario(service, { noise }));

  test(`a rare slow request is found if nothing else differs, with a noise of ${noise} s`, async () => {
    for (const seed of SEEDS.slice(0, 2)) {
      // Ten runs miss the event at every other seed. It adds 6 ms to the mean.
      const { differences } = await subject.difference({ a: {}, b: { p: 6e-5 } }, { ...SHORT, seed });
      const { low = Number.NaN, high = Number.NaN } = differences[0].difference ?? {};
      assert.ok(low < 0.006 && high > 0.006, `seed ${seed}: ${low} to ${high}`);
    }
  });

  test(`an event that no run has leaves a warning, with a noise of ${noise} s`, async () => {
    const same = await subject.difference({ a: {}, b: { p: 1e-12 } }, SHORT);
    assert.match(same.headline, /^a and b gave the same value in all \d+ runs/);
    const shifted = await subject.difference({ a: {}, b: { p: 1e-12, base: "2 ms" } }, SHORT);
    const sides = subject.sweep({ p: [0, 1e-12] });
    const crossed = await sides.crossover({ ...SHORT, over: { rate: [100, 200] }, grid: 2, runs: 5 });
    for (const result of [same, shifted, crossed]) assert.notDeepEqual(tiesIn(result), []);
  });
}

test("a setting without effect gets a limited number of runs, and a warning that names it", async () => {
  let runs = 0;
  const result = await study(scenario(service, { noise: 0.001 })).sensitivity(
    { limit: [500, 2000] },
    { ...SHORT, onProgress: ({ done }) => (runs = done) },
  );
  assert.deepEqual([runs, tiesIn(result)], [3 * 50, ["limit 500", "limit 2000"]]);
});

test("designs that are the same or deterministic stay cheap, and do not differ", async () => {
  const fixed = simulation("fixed", { rate: "100/s", limit: 1 }, (sim) => {
    sim.arrivals(function* () {
      yield* sim.sleep(Math.min(sim.settings.limit, 0.001));
    });
  });
  for (const result of [
    await study(fixed).difference({ a: {}, b: { limit: 2 } }, SHORT),
    await study(scenario(service, { noise: 0.001 })).difference({ a: {}, b: { p: 0 } }, SHORT),
  ]) {
    assert.deepEqual([result.designs[0].replications, tiesIn(result)], [10, []]);
    assert.match(result.headline, /do not differ/);
  }
});

test("every analysis takes the number and the length of its runs, as options or as settings", async () => {
  const lengths = { runs: 6, operations: 200, warmUp: 50 };
  const settings = { serviceTime: "exponential(mean=1 ms)", rate: 100 };
  const A = { servers: 1 };
  const B = { servers: 2 };
  for (const [stated, given] of [
    [lengths, {}],
    [{}, lengths],
  ]) {
    const subject = study(scenario("station", { ...settings, ...stated }));
    const options = { ...QUIET, seed: 1, level: 0.9, ...given };
    const { designs } = await subject.difference({ A, B }, options);
    const sweep = await subject.run({ ...options, commonRandomNumbers: true });
    assert.deepEqual(
      designs.map(({ replications }) => replications),
      [6, 6],
    );
    assert.deepEqual(designs[0].measures.clientLatency.mean, sweep.record({}, "clientLatency").estimate);
    let runs = 0;
    const counted = { ...options, onProgress: ({ done }: { done: number }) => (runs = done) };
    await subject.sensitivity({ rate: [90, 110] }, counted);
    assert.equal(runs, 3 * 6);
    await subject
      .sweep({ servers: [1, 2] })
      .crossover({ ...counted, over: { rate: [100, 200] }, grid: 2, refine: 1 });
    assert.ok(runs >= 4 * 6 && runs <= 5 * 6, String(runs));
    const { rows } = await subject.whereItHolds({
      ...options,
      over: { rate: [100, 200] },
      grid: 2,
      refine: 1,
    });
    assert.ok(rows.every((row) => row.runs <= 6 && row.operations === row.runs * 250));
    const fewest = await subject.size({ servers: [1, 4] }, { ...options, meet: "clientLatency <= 5 ms" });
    assert.deepEqual([fewest.answer, fewest.tried[0].operations], [A, 6 * 250]);
  }
  const few = study(scenario("station", settings)).difference({ A, B }, { seed: 1, runs: 3 });
  await assert.rejects(few, /runs must be >= 5/);
});

test("a comparison accepts unused default hardware as a sweep does, and rejects it if it was set", async () => {
  const single = study(scenario(call, { nodes: 1 }));
  const designs = { a: {}, b: { fsync: "2 ms" } };
  const options = { ...QUIET, seed: 1 };
  assert.match((await single.difference(designs, options)).headline, /^b is 1 ms slower/);
  await single.sensitivity({ fsync: ["1 ms", "2 ms"] }, options);
  const stated = single.difference({ a: {}, b: { bandwidth: "1 Mbit/s" } }, options);
  await assert.rejects(stated, /bandwidth .* has no effect/);
});
