import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, simulation, study } from "../../index.ts";

const QUIET = { seed: 1, workers: 1, progress: false } as const;

function assertCovers(interval: { low: number; high: number } | null, exact: number): void {
  const { low = Number.NaN, high = Number.NaN } = interval ?? {};
  assert.ok(0 < low && low <= exact && exact <= high && high < 2 * exact, `${low} to ${high} for ${exact}`);
}

test("every analysis takes a percentile of a result over the runs", async () => {
  const job = simulation("job", { k: 1, mode: ["random", "fixed"] }, function* (sim) {
    const { k, mode } = sim.settings;
    yield* sim.sleep(mode === "fixed" ? 3 : sim.random.exponential(10 / k));
    sim.result("finish", sim.now);
  });
  const jobs = study(scenario(job));
  const measure = "finish.p90";
  const p90 = 10 * Math.log(10);
  const sized = await jobs.size({ k: [1, 2, 4, 8, 16] }, { ...QUIET, meet: "finish.p90 <= 4 s" });
  assert.match(String(sized), /^k = 8\./);
  const difference = await jobs.difference({ a: { k: 2 }, b: { k: 1 } }, { ...QUIET, measure });
  assertCovers(difference.differences[0].difference, p90 / 2);
  assertCovers(difference.designs[1].measures[measure], p90);
  const crossed = await jobs
    .sweep({ mode: ["random", "fixed"] })
    .crossover({ ...QUIET, over: { k: "1:16" }, measure });
  assertCovers(crossed.crossings[0].simulated, p90 / 3);
});

test("sizing refuses a probability that its runs cannot confirm", async () => {
  const copies = simulation("copies", { n: 1 }, (sim) => ({
    lost: sim.random.bernoulli(0.1 ** sim.settings.n),
  }));
  const size = (meet: string) => study(scenario(copies)).size({ n: [1, 6] }, { ...QUIET, meet });
  await assert.rejects(size("lost <= 0.01%"), /needs \d{5} runs or more.*set effort to \d+/);
  assert.match(String(await size("lost <= 4%")), /^n = 2\./);
});

test("negative values keep their sign in a calibration, a difference, and a day", async () => {
  const late = simulation("late", { n: 3, rate: "1/s" }, (sim) => {
    sim.arrivals(function* () {
      yield* sim.sleep(0.01);
      sim.record("lateness [s]", sim.settings.n - 10 + sim.random.uniform(-1, 1));
    });
  });
  const brief = { ...QUIET, runs: 5, operations: 500 };
  const fitted = await study(scenario(late)).calibrate(["n"], { lateness: "5 s" }).run(brief);
  assert.ok(Math.abs(fitted.records()[0].estimate - 5) < 0.2, String(fitted));
  const difference = await study(scenario(late)).difference(
    { a: { n: 3 }, b: { n: 6 } },
    { ...QUIET, measure: "lateness.p90" },
  );
  assertCovers(difference.differences[0].difference, 3);
  const { measures } = await study(scenario(late, { schedule: "0 s=0.5/s,10 min=1.5/s" })).day({
    ...QUIET,
    effort: 0.02,
  });
  assert.ok(Math.abs(measures.lateness.mean + 7) < 0.1);
  assert.equal(measures["lateness.p99"], undefined);
});

test("a capacity may limit a level, in its own unit", async () => {
  const hall = simulation("hall", { rate: "1/s" }, (sim) => {
    let open = 0;
    sim.arrivals(function* () {
      sim.level("open", ++open);
      yield* sim.sleep(0.1);
      sim.level("open", --open);
    });
  });
  const swept = await study(scenario(hall))
    .sweep({ rate: [30, 50] })
    .run({ ...QUIET, runs: 5, operations: 1000 });
  const [{ target, simulated }] = swept.capacity({ measure: "open", mean: 4 });
  assert.deepEqual([target, simulated.meets, simulated.misses], ["mean of open <= 4", 30, 50]);
});
