/** The law "one diagnosis": a queue is judged alike as a shipped system, as handlers, with arrivals, and with a loop. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol, type Process, type StudyRow, scenario, simulation, study } from "protolab";
import { sampled, sized } from "../../../lib/cases.fixture.ts";
import { hiddenNearCapacity } from "../../../lib/measure/diagnosis/rules/settling.ts";
import { message } from "../../../lib/measure/diagnosis/rules.fixture.ts";
import { halves, runs, startsAt } from "../../../lib/measure/diagnosis/runs.fixture.ts";
import { answerOf } from "../yardstick/queues.ts";
import { atLoad, WAYS } from "../yardstick/situations.ts";
import { metricOf, scenarioOf } from "../yardstick/ways.ts";
import { choices } from "./laws.fixture.ts";

const SHAPES = [{}, { slots: 4 }, { scv: 0 }, { stages: 2 }, { shards: 3 }, { visit: 0.3 }];

/** Near the capacity, only a shipped system's description proves the overload, so the others may stay unsettled. */
const JUDGMENTS: readonly (readonly [loads: number[], name: string, holds: (row: StudyRow) => boolean])[] = [
  [
    [0.2, 0.5],
    "steady without a warning",
    ({ state, warnings }) => state === "steady" && warnings.length === 0,
  ],
  [[1.01, 1.05], "without a steady state", ({ state }) => ["unstable", "unsettled"].includes(state)],
  [[1.4, 3], "unstable", ({ state }) => state === "unstable"],
];

for (const [loads, name, holds] of JUDGMENTS)
  test(`at a load of ${loads.join(" or ")}, a queue is ${name}, however it is written`, async () => {
    for (const seed of sized([0, 4, 41], [...Array(60).keys()])) {
      const pick = choices(seed);
      const queues = atLoad(
        { ...SHAPES[seed % SHAPES.length], work: pick.of([1e-4, 0.01, 30]) },
        pick.of(loads),
      );
      for (const way of WAYS) {
        const length = way === "loop" ? {} : { operations: 5000 };
        const [row] = (
          await study(scenarioOf(way, queues)).run({ seed, runs: 5, workers: 1, progress: false, ...length })
        ).rows;
        assert.ok(holds(row), JSON.stringify([seed, way, row.state, row.warnings, queues]));
      }
    }
  });

test("work with a power law is covered or gets a warning, and a rare path gets none, however they are written", async () => {
  for (const way of WAYS)
    for (const [changes, codes] of [
      [{ shape: 2.1 }, ["few-busy-periods"]],
      [{ visit: 0.1, front: 0.001 }, []],
    ] as const) {
      const options = {
        seed: 2,
        runs: 12,
        workers: 1,
        progress: false,
        ...(way !== "loop" && { operations: 5000 }),
      };
      const [{ warnings, measures }] = (await study(scenarioOf(way, atLoad(changes, 0.35))).run(options))
        .rows;
      if (codes.length > 0 && Number(measures[metricOf(way)]?.high) > answerOf(atLoad(changes, 0.35)).mean)
        continue;
      assert.deepEqual(
        warnings.map(({ code }) => code),
        codes,
        way,
      );
    }
});

const FORMS = ["sleep", "jitter", "respawn", "take", "flag", "thirds"];
const paused = simulation("paused", { rate: "20/s", form: FORMS, up: "110 s" }, (sim) => {
  const { form, up } = sim.settings;
  const server = sim.resource("server");
  const urgent = sim.channel("urgent");
  let isPaused = false;
  function* pauses(): Process {
    do {
      if (form === "take") yield* sim.within(up, urgent.take());
      else if (form === "thirds")
        for (const rest of [5, 5, 0]) {
          yield* sim.sleep((up - 10) / 3);
          yield* sim.sleep(rest);
        }
      else yield* sim.sleep(form === "jitter" ? sim.random.uniform(0.9, 1.1) * up : up);
      isPaused = true;
      yield* form === "flag" ? sim.sleep(5) : server.use(5);
      isPaused = false;
    } while (form !== "respawn");
    sim.spawn(pauses);
  }
  sim.spawn(pauses);
  sim.spawn(function* heartbeat() {
    for (;;) yield* sim.sleep(7);
  });
  sim.arrivals(function* () {
    sim.record("paused", isPaused);
    yield* server.use(1e-4);
  });
});
const restarted = defineProtocol({
  name: "restarted",
  answers: "none",
  messages: {},
  boot: () => ({ starts: 0 }),
  request(node, operation, context) {
    if (node.starts++ < 2) context.setTimer("pause", 310);
    context.reply(operation, 0);
  },
  timers: {
    pause(_, context) {
      context.compute(5);
      context.setTimer("pause", 310);
    },
  },
});

test("a recurring pause has its share of the time and no warning, however its timer is written", async () => {
  const options = { seed: 1, runs: sized(5, 15), workers: 1, progress: false };
  const assertNear = ({ measures, warnings, key }: StudyRow, name: string, exact: number): void => {
    const { mean = 0, halfWidth = 0 } = { ...measures[name] };
    assert.ok(Math.abs(mean - exact) < Math.max(halfWidth, 0.05 * exact), `${key}: ${mean} is not ${exact}`);
    assert.deepEqual(warnings, [], key);
  };
  for (const row of (
    await study(paused)
      .sweep({ form: sampled(FORMS, 3), up: sized([105], [40, 105, 160, 400]) })
      .run(options)
  ).rows)
    assertNear(row, "paused", 5 / (row.point.up + 5));
  const [row] = (await study(scenario(restarted, { nodes: 1, rate: 20 })).run(options)).rows;
  assertNear(row, "clientLatency", 12.5 / 315);
});

const classic = simulation(
  "classic",
  { duration: "120 s", warmUp: "20 s", people: 0, pause: "1 s", parts: 1, surge: 1 },
  function* (sim) {
    const { people, pause, parts, surge } = sim.settings;
    const desk = sim.resource("desk");
    function* request(): Process {
      const start = sim.now;
      yield* sim.all(Array.from({ length: parts }, () => desk.use(sim.random.exponential(0.05))));
      sim.record("response", sim.now - start);
    }
    let factor = 1;
    sim.spawn(function* () {
      for (; surge > 1; factor = surge / factor) yield* sim.sleep(60);
    });
    for (let i = 0; i < people; i++)
      sim.spawn(function* () {
        for (;;) {
          yield* sim.sleep(sim.random.exponential(pause));
          yield* request();
        }
      });
    while (people === 0) {
      yield* sim.sleep(sim.random.exponential(pause / factor));
      sim.spawn(request);
    }
  },
);

test("a loop is judged by its load, and not by its fan-out, think times, short duration, or one surge", async () => {
  const rowOf = async (settings: Record<string, number>): Promise<StudyRow> =>
    (await study(scenario(classic, settings)).run({ seed: 1, runs: 10, workers: 1, progress: false }))
      .rows[0];
  for (const settings of [
    { people: 10, pause: 2.5, parts: 20, duration: 300 },
    { people: 200, pause: 30 },
    { pause: 0.15, duration: 12, warmUp: 0 },
  ])
    assert.deepEqual(
      (await rowOf(settings as Record<string, number>)).warnings,
      [],
      JSON.stringify(settings),
    );
  assert.equal((await rowOf({ pause: 0.5, surge: 13, warmUp: 0 })).state, "unsettled");
});

test("a token bucket that runs down is not steady", async () => {
  const limited = simulation("limited", { rate: "110/s" }, (sim) => {
    const tokens = sim.stock("tokens", 1000, { limit: 1000, refill: 100 });
    sim.arrivals(() => tokens.take(1));
  });
  assert.equal(
    (await study(limited).run({ seed: 1, runs: 5, workers: 1, progress: false })).rows[0].state,
    "unstable",
  );
});

test("lone requests show the shape of a power law in a handler's variables", async () => {
  const options = { seed: 2, runs: 5, operations: 5000, workers: 1, progress: false };
  const { warnings } = await study(scenarioOf("handlers", atLoad({ shape: 2.1 }, 0.5))).run(options);
  assert.match(warnings[0].message, /heavy tail \(Pareto shape about 2\.[0-3]\)/);
});

test("a long queue in a handler's variables is unsettled only if it varies as at its capacity", () => {
  const system = study(scenarioOf("handlers", atLoad({ work: 0.01 }, 1))).systemAt({});
  // The runs end after 11,000 requests at 100/s.
  startsAt((0.1 * Math.sqrt(11_000 / 2)) / 100, (step) =>
    message(hiddenNearCapacity)(
      runs(
        [step, -step].map((one) => ({ values: [1], trend: halves(1, 1 + one) })),
        { system },
      ),
    ),
  );
});

test("a loop whose queue is only a number in its own code is unstable if its latency grows", async () => {
  const booked = simulation("booked", { work: 0.5, duration: "20 s", warmUp: "2 s" }, (sim) => {
    let freeAt = 0;
    function* job() {
      const start = sim.now;
      freeAt = Math.max(freeAt, start) + sim.random.exponential(sim.settings.work / 100);
      yield* sim.sleep(freeAt - start);
      sim.record("stay", sim.now - start);
    }
    sim.spawn(function* () {
      for (;;) {
        yield* sim.sleep(sim.random.exponential(0.01));
        sim.spawn(job());
      }
    });
  });
  const { rows } = await study(booked)
    .sweep({ work: [0.5, 1.5] })
    .run({ seed: 1, runs: 5, workers: 1, progress: false });
  assert.deepEqual(
    rows.map(({ state }) => state),
    ["steady", "unstable"],
  );
});
