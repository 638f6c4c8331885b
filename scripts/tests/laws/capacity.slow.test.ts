/**
 * The law "capacity": the capacity found is the true one, 90% of it is stable, and 110% is not. In a system that sheds
 * load, it is the highest sustained rate of successes.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, simulation, study } from "protolab";
import { few, sampled, sized, thorough } from "../../../lib/cases.fixture.ts";
import { atLoad } from "../yardstick/situations.ts";
import { scenarioOf } from "../yardstick/ways.ts";
import { choices } from "./laws.fixture.ts";

const QUIET = { runs: 5, workers: 1, progress: false } as const;

/** The second stage limits the system to 1,000 requests per second, at which the first has the utilization `first`. */
const stages = simulation(
  "stages",
  { visit: 0.5, first: 0.1, slots: 1, varies: true, way: ["arrivals", "background", "channel"], pauses: 0 },
  (sim) => {
    const { visit, first, slots, varies, way, pauses } = sim.settings;
    const cache = sim.resource("cache");
    const db = sim.resource("db", slots);
    const work = (ms: number): number => (varies ? sim.random.exponential(ms) : ms) / 1000;
    const jobs = sim.channel("jobs");
    for (let i = 0; i < slots; i++)
      sim.spawn(function* () {
        for (;;) {
          yield* jobs.take();
          yield* sim.sleep(work(slots / visit));
        }
      });
    sim.spawn(function* () {
      while (pauses > 0) {
        yield* sim.sleep(4 * pauses);
        db.slots = 0;
        yield* sim.sleep(pauses);
        db.slots = slots;
      }
    });
    sim.arrivals(function* () {
      yield* cache.use(work(first));
      if (!sim.random.bernoulli(visit)) return;
      if (way === "arrivals") yield* db.use(work(slots / visit));
      else if (way === "channel") jobs.offer(1);
      else sim.spawn(db.use(work(slots / visit)));
    });
  },
);

for (const visit of sized([0.1, 0.4], [0.01, 0.03, 0.1, 0.2, 0.4, 0.7, 1]))
  for (const [index, way] of (
    ["shipped", "handlers", "arrivals", "background", "channel"] as const
  ).entries()) {
    if (sized(visit > 0.1 === (way === "background"), false)) continue;
    test(`${way}: the capacity is within 5% if ${100 * visit}% of the requests visit the bottleneck`, async () => {
      const seed = 1000 * visit + index;
      const pick = choices(seed);
      const shape = {
        visit,
        first: pick.of([0.1, 0.5, 0.8]),
        slots: pick.of([1, 8]),
        varies: pick.of([true, false]),
      };
      const at = (rate: number) =>
        way === "shipped" || way === "handlers"
          ? scenarioOf(way, atLoad({ visit, work: 0.001 / visit, front: 1e-4 }, rate / 1000))
          : (scenario(stages, { ...shape, way, rate }) as ReturnType<typeof scenarioOf>);
      const found = await study(at(100)).run({ ...QUIET, seed, operations: 100, measure: "capacity" });
      const capacity = found.record({}, "capacity").estimate;
      assert.ok(Math.abs(capacity / 1000 - 1) < 0.05, `${capacity} for ${JSON.stringify(shape)}`);
      // At 90%, an M/M/1 queue needs about 400 visits for each independent sample.
      const operations = Math.round(Math.max(3000 / visit, sized(0, 25_000)));
      const lengths = { operations, warmUp: Math.round(operations / 5) };
      const stateAt = async (load: number): Promise<string> =>
        (await study(at(load * capacity)).run({ ...QUIET, seed, ...lengths })).rows[0].state;
      assert.deepEqual([await stateAt(0.9), await stateAt(1.1)], ["steady", "unstable"]);
    });
  }

thorough("the capacity is within 5% if only 1% of the requests visit the bottleneck", async () => {
  const rare = scenario(stages, { visit: 0.01, slots: 8, varies: false, rate: 10 });
  const { estimate, low, high } = (
    await study(rare).run({ ...QUIET, seed: 1, operations: 100, measure: "capacity" })
  ).record();
  assert.ok(Math.abs(estimate / 1000 - 1) < 0.05 && high - low < 150, `${low} to ${high}`);
});

/** Each way admits `most` requests per second. `size` is the burst of a bucket, or the number of slots. */
const intake = simulation(
  "intake",
  { way: ["bucket", "throttle", "slots", "producer"], size: 10, most: 100, busy: 0.2 },
  (sim) => {
    const { way, size, most, busy } = sim.settings;
    const tokens = sim.stock("tokens", size, { limit: size, refill: most });
    const server = sim.resource("server");
    const slots = sim.resource("slots", size, { limit: 0 });
    const jobs = sim.channel("jobs");
    sim.spawn(function* () {
      for (;;) {
        yield* jobs.take();
        yield* sim.sleep(1 / most);
      }
    });
    sim.arrivals(function* () {
      if (way === "producer") yield* jobs.put(1);
      else if (way === "slots") (yield* slots.use(sim.random.exponential(size / most))) || sim.fail();
      else {
        if (way === "throttle") yield* tokens.take();
        else if (!tokens.tryTake()) return sim.fail();
        if (busy > 0) yield* server.use(sim.random.exponential(busy / most));
      }
    });
  },
);

for (const [way, sizes] of [
  ["bucket", sized([20], [5, 20, 1000, 20_000])],
  ["throttle", sized([20], [20, 1000, 5000])],
  ["slots", sized([4], [1, 4, 10, 17, 70, 300])],
  ["producer", [1]],
  ["station", sized([10], [4, 10, 30])],
] as const)
  for (const size of sizes)
    test(`${way} of ${size}: the capacity is the highest rate of successes that a long run sustains`, async () => {
      const pick = choices(size);
      const most = pick.of([0.5, 100, 3000]);
      const busy = pick.of([0, 0.2, 0.7]);
      const at = (rate: number) =>
        (way === "station"
          ? scenario("station", { servers: size, places: size, serviceTime: size / most, rate })
          : scenario(intake, { way, size, most, busy, rate })) as ReturnType<typeof scenarioOf>;
      const options = { ...QUIET, seed: size };
      const found = await study(at(most / 100)).run({ ...options, operations: 100, measure: "capacity" });
      const capacity = found.record({}, "capacity").estimate;
      assert.ok(Math.abs(capacity / most - 1) < 0.05, `${capacity} for ${most}, busy ${busy}`);
      assert.ok(!found.warnings.some(({ code }) => code === "unreached-capacity"));
      const sheds = way !== "throttle" && way !== "producer";
      // The warm-up also drains the queue that a full bucket leaves at the server.
      const lengths = { operations: sheds ? 15_000 : 3000, warmUp: 1000 + (sheds ? 12 : 4) * size };
      const overload = way === "bucket" || !sheds ? 3 : 20;
      const over = await study(at(overload * capacity)).run({ ...options, ...lengths });
      const served = over.record({}, "throughput").estimate;
      if (sheds) assert.ok(Math.abs(served / capacity - 1) < 0.1, `${served} of ${capacity}`);
      else assert.equal(over.rows[0].state, "unstable");
    });

/** Admits `quota` requests per `period` to a pool of cores, which the admitted requests keep `busy`. A `late` check follows the work. */
const limiter = simulation(
  "limiter",
  {
    way: ["clock", "timer", "sliding"],
    quota: 100,
    period: 1,
    cores: 1,
    busy: 0.2,
    varies: true,
    late: false,
  },
  (sim) => {
    const { way, quota, period, cores, busy, varies, late } = sim.settings;
    const cpu = sim.resource("cpu", cores);
    const work = (busy * cores * period) / quota;
    const admitted: number[] = [];
    let resetAt = 0;
    sim.spawn(function* () {
      for (; way === "timer"; resetAt = sim.now) yield* sim.sleep(period);
    });
    sim.arrivals(function* () {
      const serve = () => cpu.use(varies ? sim.random.exponential(work) : work);
      if (late) yield* serve();
      const since = { clock: sim.now - (sim.now % period), timer: resetAt, sliding: sim.now - period }[way];
      if (admitted.length >= quota && admitted[admitted.length - quota] >= since) return sim.fail();
      admitted.push(sim.now);
      if (!late) yield* serve();
    });
  },
);

const WINDOWS = [
  { way: "clock", quota: 100, period: 1, busy: 0.2, cores: 1, varies: false, late: true },
  { way: "clock", quota: 100, period: 1, busy: 0.2, cores: 1, varies: true },
  { way: "clock", quota: 1200, period: 60, busy: 0.04, cores: 1, varies: false },
  { way: "clock", quota: 500, period: 10, busy: 0.125, cores: 2, varies: false },
  { way: "clock", quota: 670, period: 10, busy: 0.125, cores: 2, varies: false },
  { way: "timer", quota: 300, period: 60, busy: 0.01, cores: 1, varies: true },
  { way: "timer", quota: 10, period: 3600, busy: 0.001, cores: 1, varies: false },
  { way: "sliding", quota: 500, period: 86_400, busy: 1e-5, cores: 4, varies: false },
] as const;
const randomWindow = (seed: number) => {
  const pick = choices(seed);
  return {
    way: pick.of(["clock", "timer", "sliding"] as const),
    quota: pick.of([10, 100, 1200, 5000]),
    period: pick.of([1, 60, 3600]),
    busy: pick.of([0.001, 0.2, 0.7]),
    cores: pick.of([1, 2, 8]),
    varies: pick.of([true, false]),
    late: pick.of([true, false]),
  };
};

for (const shape of [
  ...sampled(WINDOWS, 3),
  ...Array.from({ length: sized(0, 16) }, (_, seed) => randomWindow(seed)),
])
  test(`a window's quota is the capacity: ${Object.values(shape).join(", ")}`, async () => {
    const most = shape.quota / shape.period;
    const options = { ...QUIET, seed: 1, operations: 100, measure: "capacity" };
    const found = await study(scenario(limiter, { ...shape, rate: most / 10 })).run(options);
    const { estimate, low, high } = found.record({}, "capacity");
    assert.ok(Math.abs(estimate / most - 1) < 0.05, `${estimate} for ${most}`);
    assert.ok(low <= most && most <= high, `${low} to ${high} for ${most}`);
    assert.ok(!found.warnings.some(({ code }) => code === "unreached-capacity"));
  });

/**
 * A bucket that refills at 100 tokens per second. Once it is empty, all requests are rejected for `penalty` seconds. The
 * fraction `fails` of the admitted requests fails at any rate.
 */
const banning = simulation("banning", { size: 200, penalty: 10, fails: 0 }, (sim) => {
  const { size, penalty, fails } = sim.settings;
  const tokens = sim.stock("tokens", size, { limit: size, refill: 100 });
  const cpu = sim.resource("cpu", 4);
  let bannedUntil = 0;
  sim.arrivals(function* () {
    if (sim.now >= bannedUntil && !tokens.tryTake()) bannedUntil = sim.now + penalty;
    if (sim.now < bannedUntil) return sim.fail();
    yield* cpu.use(0.005);
    if (fails > 0 && sim.random.bernoulli(fails)) sim.fail();
  });
});

const BANS = sized(
  [
    [5, 0],
    [30, 0.2],
  ],
  [...[1, 3, 5, 10, 30, 300].map((penalty) => [penalty, 0]), [30, 0.02], [30, 0.2], [5, 0.6]],
);
for (const size of sized([200], [100, 200, 1000]))
  for (const [penalty, fails] of BANS)
    test(`a bucket of ${size}, a penalty of ${penalty} s, and ${100 * fails}% failures: the capacity is the peak before the ban`, async () => {
      const system = study(scenario(banning, { size, penalty, fails, rate: 10 }));
      const found = await system.run({ ...QUIET, seed: 1, operations: 100, measure: "capacity" });
      const { estimate, low, high } = found.record({}, "capacity");
      // Poisson arrivals at 95/s almost never empty the bucket, and no rate sustains more than its refill.
      assert.ok(Math.abs(estimate / (97.5 * (1 - fails)) - 1) < 0.05, String(estimate));
      assert.ok(low <= 100 * (1 - fails) && high >= 95 * (1 - fails), `${low} to ${high}`);
      assert.ok(!found.warnings.some(({ code }) => code === "unreached-capacity"));
    });

/** A server that takes `work` seconds per request. It also does the work of requests that time out, or that then fail. */
const wasteful = simulation("wasteful", { deadline: 0.1, tries: 1, fails: 0, work: 0.01 }, (sim) => {
  const { deadline, tries, fails, work } = sim.settings;
  const server = sim.resource("server");
  sim.arrivals(function* () {
    for (let i = 0; i < tries; i++) {
      const reply = yield* sim.within(deadline, sim.spawn(server.use(sim.random.exponential(work))));
      if (reply && !sim.random.bernoulli(fails)) return;
    }
    sim.fail();
  });
});

const WASTES = [
  [0.1, 1, 0, 0.01, false],
  [100, 1, 0.3, 0.01, true],
  [0.1, 3, 0, 0.01, false],
  [100_000, 1, 0.7, 10, true],
  [100, 1, 0.7, 0.01, true],
] as const;

for (const [deadline, tries, fails, work, isReached] of few(WASTES, 2))
  test(`wasted work warns only if open arrivals miss the capacity: ${[deadline, tries, fails, work].join(", ")}`, async () => {
    const system = study(scenario(wasteful, { deadline, tries, fails, work, rate: 0.05 / work }));
    const found = await system.run({ ...QUIET, seed: 1, operations: 100, measure: "capacity" });
    const capacity = found.record({}, "capacity").estimate;
    assert.ok(Math.abs((capacity * work) / (1 - fails) - 1) < 0.05, String(capacity));
    assert.equal(!found.warnings.some(({ code }) => code === "unreached-capacity"), isReached);
  });

test("a capacity that only waiting users reach keeps its value and its loads, with a warning and no verdict", async () => {
  const links = { nodes: 3, payload: "8 kB", bandwidth: "77 Mbit/s", operations: 1000 };
  const oneEntry = { clients: "leader", keys: 1, transport: "ideal" };
  const run = (settings: object) =>
    study(scenario("dynamo-store", { ...links, ...oneEntry, ...settings })).run({ ...QUIET, seed: 1 });
  const found = await run({ measure: "capacity" });
  const loaded = await run({ load: 0.1 });
  const { estimate, verdict } = found.record({}, "capacity");
  assert.ok(Math.abs(estimate / 596 - 1) < 0.01 && verdict === "undecided", `${estimate}, ${verdict}`);
  assert.equal(loaded.rows[0].workload.load?.capacity.toPrecision(3), "596");
  const codes = [found, loaded].map(({ warnings }) =>
    warnings
      .map(({ code }) => code)
      .filter((code) => code === "unreached-capacity" || code === "inexact-load"),
  );
  assert.deepEqual(codes, [["unreached-capacity"], ["inexact-load"]]);
});

thorough("a bottleneck in the background loses the time of its pauses", async () => {
  const paused = scenario(stages, { way: "background", visit: 1, varies: false, pauses: 1.5, rate: 10 });
  const { estimate } = (
    await study(paused).run({ ...QUIET, seed: 1, operations: 100, measure: "capacity" })
  ).record();
  assert.ok(Math.abs(estimate / 800 - 1) < 0.05, String(estimate));
});

test("an overload in the background is not steady, even if a run visits it only 50 times", async () => {
  for (let seed = 0; seed < sized(3, 20); seed++) {
    const rare = study(scenario(stages, { visit: 0.01, varies: false, rate: 1100 })).sweep({
      way: ["background", "channel"],
    });
    for (const { state } of (await rare.run({ ...QUIET, seed, operations: 5000 })).rows)
      assert.notEqual(state, "steady");
  }
});

test("work that starts late limits the capacity, and a buffer that is flushed does not", async () => {
  const later = simulation("later", { rate: "5/s", after: "1 s", flushes: true }, (sim) => {
    const { after, flushes } = sim.settings;
    const buffer = sim.channel("buffer");
    const front = sim.resource("front");
    const back = sim.resource("back");
    sim.spawn(function* () {
      for (; flushes; buffer.drain()) yield* sim.sleep(after);
    });
    function* followUp() {
      yield* sim.sleep(after);
      yield* back.use(0.02);
    }
    sim.arrivals(function* () {
      yield* front.use(0.005);
      if (flushes) buffer.offer(1);
      else sim.spawn(followUp);
    });
  });
  const { rows } = await study(later)
    .sweep({ after: sized([22], [0.3, 1, 22, 60]), flushes: [true, false] })
    .run({ ...QUIET, seed: 1, measure: "capacity" });
  for (const { point, measures, key, warnings } of rows) {
    assert.ok(
      Math.abs(Number(measures.capacity?.mean) / (point.flushes ? 200 : 50) - 1) < 0.05,
      `${key}: ${measures.capacity?.mean}`,
    );
    assert.deepEqual(warnings, [], key);
  }
});
