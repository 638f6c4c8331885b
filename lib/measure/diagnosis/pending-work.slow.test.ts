/** Tests studies whose default runs would end before a slow event, or with work or a queue still pending. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol, type Interval, runOnce, type StudyRow, scenario, simulation, study } from "protolab";
import { thorough } from "../../cases.fixture.ts";

const RUN = { seed: 1, runs: 5, workers: 1, progress: false } as const;
const codesOf = ({ warnings }: StudyRow) => warnings.map(({ code }) => code);
const assertCovers = (found: Interval | null | undefined, value: number): void =>
  assert.ok(
    found && found.low < value && value < found.high,
    `${found?.mean} ± ${found?.halfWidth} misses ${value}`,
  );

test("runs grow until they include slow work in the background", async () => {
  const redelivery = simulation("redelivery", { rate: "250/s" }, (sim) => {
    function* deliver(start: number) {
      yield* sim.sleep(sim.random.bernoulli(0.05) ? 30.01 : 0.01);
      sim.record("lag", sim.now - start);
    }
    sim.arrivals(function* () {
      sim.spawn(deliver(sim.now));
      yield* sim.sleep("1 ms");
    });
  });
  const [row] = (await study(redelivery).run(RUN)).rows;
  assertCovers(row.measures.lag, 1.51);
  assert.deepEqual([Math.round(Number(row.measures.lag?.quantiles.p99.mean)), codesOf(row)], [30, []]);
});

test("a declared duration stays, and the warning names the job that outlasts it", async () => {
  const jobs = simulation("jobs", { duration: "10 s" }, (sim) => {
    for (const seconds of [5, 11])
      sim.spawn(function* () {
        yield* sim.sleep(seconds);
        sim.record("time [s]", seconds);
      });
  });
  const [{ measures, warnings }] = (await study(jobs).run(RUN)).rows;
  assert.equal(measures.time?.mean, 5);
  assert.match(warnings[0].message, /measure 10 s, and a sleep of 11 s is pending/);
});

const pauses = simulation(
  "pauses",
  { rate: "120/s", up: "58 s", down: "2 s", slots: 64, work: "1 ms", random: false },
  (sim) => {
    const { up, down, slots, work, random } = sim.settings;
    const server = sim.resource("server", slots);
    sim.spawn(function* () {
      for (;;) {
        yield* sim.sleep(random ? sim.random.exponential(up) : up);
        server.slots = 0;
        yield* sim.sleep(down);
        server.slots = slots;
      }
    });
    sim.arrivals(() => server.use(work));
  },
);

test("runs cover whole periods of a pause, and enough random ones", async () => {
  const result = await study(pauses)
    .sweep({ random: [false, true] })
    .run(RUN);
  const [regular, random] = result.rows.map(({ measures }) => measures.clientLatency);
  assert.ok(Math.abs(Number(regular?.mean) / 0.0344 - 1) < 0.05);
  assertCovers(random, 0.0344);
  assert.deepEqual([result.rows[0].duration, result.warnings], [240, []]);
  assert.ok(result.cdfPlot());
});

test("runs of a fixed length, or at too high a rate, name the pause and decide no verdict", async () => {
  for (const settings of [{ duration: 20 }, { rate: 20_000 }]) {
    const [row] = (await study(scenario(pauses, settings)).compareWith("responseTime = 1 ms").run(RUN)).rows;
    assert.deepEqual([codesOf(row), row.comparisons[0].verdict], [["slow-wait"], "undecided"]);
  }
});

test("a capacity loses the time of a pause", async () => {
  const desk = scenario(pauses, { up: 45, down: 15, slots: 1, work: 0.01, rate: 1 });
  assertCovers(
    (await study(desk).run({ ...RUN, operations: 100, measure: "capacity" })).rows[0].measures.capacity,
    75,
  );
});

test("idle workers, withdrawn timeouts, and deadlines that nobody awaits change nothing", async () => {
  const calm = simulation("calm", { rate: "1000/s" }, (sim) => {
    const inbox = sim.channel("inbox");
    sim.spawn(inbox.take());
    sim.spawn(sim.within(600, inbox.take()));
    sim.arrivals(function* () {
      const watchdog = sim.spawn(function* () {
        yield* sim.sleep(30);
      });
      yield* sim.spawn(sim.within(30, sim.sleep(0.001)));
      yield* sim.first([sim.spawn(sim.sleep(30)), sim.spawn(sim.sleep(0.001))]);
      watchdog.cancel();
    });
  });
  const watched = defineProtocol({
    name: "watched",
    answers: "none",
    messages: {},
    boot: () => ({}),
    request(_, operation, context) {
      if (operation.id % 2000 === 0) context.setTimer("idle", 300);
      context.reply(operation, 0);
    },
    timers: { idle() {} },
  });
  for (const one of [study(calm), study(scenario(watched, { nodes: 1, rate: 1000 }))]) {
    const [{ operations, warnings }] = (await one.run(RUN)).rows;
    assert.deepEqual([operations, warnings], [5000, []]);
  }
});

thorough("runs cover the work that follows a long timeout", async () => {
  const flushes = simulation("flushes", { rate: "100/s" }, (sim) => {
    const disk = sim.resource("disk");
    const force = sim.channel("force");
    sim.spawn(function* () {
      for (;;) {
        yield* sim.within(590, force.take());
        yield* disk.use(10);
      }
    });
    sim.arrivals(() => disk.use(0.001));
  });
  const [{ measures }] = (await study(flushes).run(RUN)).rows;
  // A vacation of 10 s in 600 s adds to the response time of M/D/1 at a load of 10%.
  assertCovers(measures.clientLatency, 0.00106 + 10 ** 2 / (2 * 600 * 0.9));
});

test("runs outlast the timeouts that follow a late crash", async () => {
  const system = scenario("raft", { timeout: "2 s" }, ["crash node=leader at=5s"]);
  const [{ measures }] = (await study(system).run(RUN)).rows;
  assert.equal(measures.everyoneServedAfterCrash?.mean.toFixed(1), "2.0");
});

test("a queue that its requests leave is steady, and a deadlock is named", async () => {
  const desk = simulation("impatient", { rate: "5/s", hangs: false }, (sim) => {
    const server = sim.resource("server");
    sim.arrivals(function* () {
      if (sim.settings.hangs && server.busy > 0) return;
      const got = yield* sim.within(6, server.acquire());
      sim.record("left", got === null);
      if (got === null) return;
      yield* sim.settings.hangs ? server.acquire() : sim.sleep("exponential(mean=500 ms)");
      server.release();
    });
  });
  const [left, hung] = (
    await study(desk)
      .sweep({ hangs: [false, true] })
      .run(RUN)
  ).rows;
  assertCovers(left.measures.left, 0.6);
  assert.deepEqual([left.operations, codesOf(left), hung.operations], [5000, ["counted-rejections"], 5000]);
  assert.match(hung.warnings[0].message, /there is a deadlock/);
});

test("a utilization is the work over the available slot time", () => {
  const shifts = simulation("shifts", { duration: "300 s" }, function* (sim) {
    const desk = sim.resource("desk", 2);
    for (let at = 2; ; at += 2) {
      yield* sim.sleep(2);
      desk.slots = at < 100 ? 2 : at < 200 ? 0 : 1;
      sim.spawn(desk.use(1));
    }
  });
  assert.equal(runOnce(shifts, { seed: 1 }).own["desk.utilization"].toFixed(6), (149 / 300).toFixed(6));
});

test("the verdict on a capacity ignores the point's own overload, also for a model that is added later", async () => {
  const result = await study(scenario("station", { serviceTime: "1 ms", rate: 1200 })).run({
    ...RUN,
    measure: "capacity",
  });
  const [{ state, comparisons }] = result.compareWith("capacity = 1000/s").rows;
  const found = comparisons.filter(({ measure, verdict }) => measure === "capacity" && verdict);
  assert.equal(state, "unstable");
  assert.deepEqual(
    found.map(({ prediction, verdict }) => `${Math.round(Number(prediction))} ${verdict}`),
    ["1000 agrees", "1000 agrees"],
  );
});

test("users who outrun a replica have no steady state, and refute no model", async () => {
  const system = scenario("postgres", {
    nodes: 3,
    payload: "8 kB",
    readShare: 0.5,
    users: 32,
    clients: "leader",
    fsync: "none",
  });
  const [{ state, comparisons }] = (await study(system).run({ ...RUN, measure: "throughput" })).rows;
  assert.deepEqual(
    [state, comparisons.find(({ measure }) => measure === "throughput")?.verdict],
    ["unstable", "undecided"],
  );
});

test("a link at 150% is unstable, even in short runs", async () => {
  const chain = scenario("chain", {
    testbed: "regions",
    siteBandwidth: "8 Mbit/s",
    payload: "25 kB",
    rate: 60,
  });
  for (const more of [
    { operations: 300 },
    { operations: 200, warmUp: 20 },
    { runs: 2, operations: 300 },
    { runs: 3, operations: 300, warmUp: 50 },
  ])
    assert.equal(
      (await study(chain).run({ ...RUN, ...more })).rows[0].state,
      "unstable",
      JSON.stringify(more),
    );
});

test("the verdict on the throughput of an overloaded point judges that throughput", async () => {
  const system = scenario("station", { serviceTime: "1 ms", rate: 1200 });
  const [{ state, comparisons }] = (await study(system).compareWith("throughput = 1000/s").run(RUN)).rows;
  assert.deepEqual([state, comparisons[0].verdict], ["unstable", "agrees"]);
});
