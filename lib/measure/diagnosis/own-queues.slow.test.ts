/** Tests that studies of a user's own queues do not refute their exact formulas. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol, type Operation, scenario, simulation, study } from "../../index.ts";
import { costly } from "../../slow.fixture.ts";

const QUIET = { workers: 1, progress: false } as const;

const pool = simulation("pool", { rate: "80000/s", keptIn: ["resources", "array"] }, (sim) => {
  const freeAt: number[] = Array(100).fill(0);
  const servers = sim.settings.keptIn === "array" ? [] : freeAt.map((_, i) => sim.resource(`server${i}`));
  sim.arrivals(function* () {
    const start = sim.now;
    const at = sim.random.integer(100);
    const work = sim.random.exponential(0.001);
    freeAt[at] = Math.max(freeAt[at], start) + work;
    yield* servers[at]?.use(work) ?? sim.sleep(freeAt[at] - start);
    sim.record("response", sim.now - start);
  });
});

costly(
  "100 queues at 80% load that are still filling are not overloaded, however the code keeps them",
  async () => {
    const { rows } = await study(scenario(pool, { rate: 80_000 }))
      .sweep({ keptIn: ["resources", "array"] })
      .compareWith("response = 5 ms")
      .run({ ...QUIET, seed: 3, runs: 8, operations: 2500, warmUp: 200 });
    for (const { state, comparisons, warnings } of rows) {
      assert.deepEqual([state, comparisons[0].verdict], ["unsettled", "undecided"]);
      assert.ok(warnings.length <= 2);
    }
    const [full] = (
      await study(scenario(pool, { keptIn: "array", rate: 200_000 })).run({ ...QUIET, seed: 3 })
    ).rows;
    assert.equal(full.state, "unstable");
  },
);

const PARETO = "pareto(shape=2.2, minimum=0.54545 ms)";
const drawn = simulation("drawn", { rate: "500/s" }, (sim) => {
  const server = sim.resource("server");
  sim.arrivals(function* () {
    const start = sim.now;
    yield* server.use(0.00054545 * sim.random.uniform() ** (-1 / 2.2));
    sim.record("response", sim.now - start);
  });
});

costly(
  "runs that miss the rarest Pareto service times warn, and do not refute Pollaczek-Khinchine",
  async () => {
    const own = study(drawn).compareWith("response = 2.636 ms");
    const station = study(scenario("station", { rate: 500, serviceTime: PARETO }));
    for (const one of [own, station]) {
      const [{ warnings, comparisons }] = (await one.run({ ...QUIET, seed: 4, maxRuns: 40 })).rows;
      assert.match(warnings.find(({ code }) => code === "few-busy-periods")?.message ?? "", /percentile/);
      assert.equal(comparisons[0].verdict, "undecided");
    }
  },
);

test("a heavy tail gets all runs, and a narrow interval does not count as precise while it warns", async () => {
  const [{ warnings, precisionReached, measures }] = (
    await study(drawn).run({ ...QUIET, seed: 3, maxRuns: 12, operations: 5000, precision: 0.15 })
  ).rows;
  assert.deepEqual(
    warnings.map(({ code }) => code),
    ["few-busy-periods"],
  );
  assert.ok(Number(measures.response?.halfWidth) < 0.15 * Number(measures.response?.mean));
  assert.deepEqual([measures.response?.n, precisionReached], [12, false]);
});

const looped = simulation("looped", { duration: "1 s" }, (sim) => {
  const server = sim.resource("server");
  function* request() {
    const start = sim.now;
    yield* server.use(sim.random.exponential(0.001));
    sim.record("response", sim.now - start);
  }
  sim.spawn(function* () {
    for (;;) {
      yield* sim.sleep(sim.random.exponential(1 / 950));
      sim.spawn(request);
    }
  });
});

test("short runs of a user's arrival loop advise a warm-up, and do not refute M/M/1", async () => {
  const [row] = (
    await study(looped)
      .compareWith("response = 20 ms")
      .run({ ...QUIET, seed: 2, maxRuns: 60 })
  ).rows;
  assert.equal(row.comparisons[0].verdict, "undecided");
  assert.match(row.warnings.find(({ code }) => code === "drift")?.message ?? "", /set warmUp/);
});

const workers = defineProtocol({
  name: "workers",
  entry: "leader",
  answers: "none",
  parameters: { count: { dimension: "one", integer: true, min: 1, default: 300, meaning: "workers" } },
  boot: () => ({ freeAt: new Map<number, number>(), waiting: new Map<number, Operation>() }),
  bytes: () => 64,
  request({ freeAt, waiting }, operation, context) {
    const { random, settings } = context;
    const now = context.localTime();
    const at = random.integer(settings.count);
    const end = Math.max(freeAt.get(at) ?? 0, now) + 0.001 * random.exponential();
    freeAt.set(at, end);
    waiting.set(operation.id, operation);
    context.setTimer(`done/${operation.id}`, end - now);
  },
  messages: {},
  timers: {
    done({ waiting }, context, id) {
      context.reply(waiting.get(id) as Operation, id);
      waiting.delete(id);
    },
  },
});

test("short runs of a protocol's own queues warn, unless its requests do not wait", async () => {
  const [filling, idle] = (
    await study(scenario(workers, { nodes: 1, rate: 240_000, payload: 8, cpuReceive: 0, cpuSend: 0 }))
      .sweep({ count: [300, 1_000_000] })
      .compareWith("clientLatency = 1 ms / (1 - 240 / count)")
      .run({ ...QUIET, seed: 1, runs: 5, operations: 1000, warmUp: 5000 })
  ).rows;
  assert.equal(filling.comparisons[0].verdict, "undecided");
  assert.match(filling.warnings.find(({ code }) => code === "too-short")?.message ?? "", /parallel queues/);
  assert.deepEqual([idle.state, idle.warnings], ["steady", []]);
});

test("a negligible fault hides neither a cold cache nor a queue that is still filling", async () => {
  const steps = [{ cache: { entries: 1800 } }, { work: "10 ms" }];
  const cached = {
    hardware: "ideal",
    rtt: 0,
    rate: 500,
    keys: 2000,
    services: { web: { workers: 99, steps } },
  };
  const pause = "pause node=0 at=1s lasts=10us";
  const rowOf = async (one: ReturnType<typeof scenario>) =>
    (await study(one).run({ ...QUIET, seed: 1, runs: 5, duration: "4 s" })).rows[0];
  const recurring = await rowOf(scenario("services", () => cached, [`${pause} every=2s`]));
  // A tenth of the requests miss the full cache, and work for 10 ms.
  assert.ok(Math.abs(Number(recurring.measures.clientLatency?.mean) - 0.001) < 0.0001);
  assert.deepEqual(recurring.warnings, []);
  const single = await rowOf(scenario("services", () => cached, [pause]));
  const busy = await rowOf(scenario("station", { rate: 980 }, [`${pause} every=2s`]));
  assert.deepEqual([single.warnings[0].code, busy.warnings[0].code], ["short-warm-up", "unsettled"]);
});
