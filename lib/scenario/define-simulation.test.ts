// biome-ignore-all lint/correctness/useYield: a forgotten yield is one of the mistakes under test
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol, type Operation, runOnce, type Sim, scenario, simulation } from "../index.ts";
import { slow } from "../slow.fixture.ts";

slow("settings get their type and unit from their default, also under the names of shared settings", () => {
  const seen: object[] = [];
  const defaults = {
    nodes: 250,
    timeout: "3 s",
    size: "2 kB",
    loss: "5%",
    isOn: true,
    mode: ["a", "b"],
    work: "exponential(mean=2 ms)",
  } as const;
  const own = simulation(
    "own",
    defaults,
    (sim) => void seen.push({ ...sim.settings, work: sim.settings.work.mean }),
  );
  const changed = scenario(own, { nodes: 7, timeout: "10 ms", mode: "b", work: "4 ms" });
  runOnce(changed, { seed: 1 });
  assert.deepEqual(seen, [
    { warmUp: 0, nodes: 7, timeout: 0.01, size: 2000, loss: 0.05, isOn: true, mode: "b", work: 0.004 },
  ]);
  assert.equal(changed.system().network.placement.length, 1);
  assert.throws(() => scenario(own, { mode: "c" }).system(), /unknown mode "c"/);
  assert.throws(() => scenario(own, { timeout: "3 kB" }).system(), /must be a time/);
  assert.throws(
    () => scenario(own, { bandwidth: "1 Gbit/s" }),
    (error: Error) => !/rtt|fsync/.test(error.message),
  );
});

test("arrivals follow the declared workload, which the user's settings replace", () => {
  const shop = simulation("shop", { load: 0.5, service: "10 ms", rate: (s) => s.load / s.service }, (sim) => {
    sim.result("seen", sim.settings.rate);
    sim.arrivals(function* () {});
  });
  const rateOf = (settings: Record<string, number>): number =>
    runOnce(scenario(shop, settings), { seed: 1, operations: 5 }).own.seen;
  assert.deepEqual([rateOf({}), rateOf({ load: 0.8 }), rateOf({ rate: 7 })], [50, 80, 7]);
  assert.equal(scenario(shop, { users: 3 }).workload().arrivals.process, "closed");
  const ramp = simulation("ramp", { schedule: "0 s=1/s,9 s=5/s" }, (sim) => sim.arrivals(function* () {}));
  assert.equal(ramp.workload().arrivals.process, "schedule");
});

const MISTAKES: readonly (readonly [RegExp, (sim: Sim) => unknown])[] = [
  [
    /sleep\(…\) has no effect without yield\*/,
    function* (sim) {
      sim.sleep(1);
      yield* sim.sleep(2);
    },
  ],
  [
    /use\(…\) has no effect without yield\*/,
    function* (sim) {
      sim.resource("pool").use(1);
    },
  ],
  [/call it in a function\*/, (sim) => void sim.sleep(1)],
  [
    /work\d*\(…\) has no effect by itself/,
    (sim) => {
      function* work(size: number) {
        yield* sim.sleep(size);
      }
      if (sim.now === 0) work(Math.abs(1));
    },
  ],
  [/must not be async/, async () => {}],
  [/must not be async/, (sim) => sim.spawn((async () => {}) as never)],
  [
    /never advances time, which stays at 0 s/,
    function* (sim) {
      const go = sim.signal();
      go.fire();
      for (;;) yield* go;
    },
  ],
  [
    /has no effect without yield/,
    function* (sim) {
      while (sim.now < 9) sim.sleep(1);
    },
  ],
  [
    /yield\* sim.sleep\(5\), got yield 5/,
    function* () {
      yield 5;
    },
  ],
  [/unknown setting "srvers"/, (sim) => sim.settings.srvers],
  [
    /sleep needs a time >= 0 s, got NaN/,
    function* (sim) {
      yield* sim.sleep(Number.NaN);
    },
  ],
  [/wait must be a finite number, got undefined/, (sim) => sim.record("wait", undefined as never)],
  [
    /cannot be both a count and a level/,
    (sim) => {
      sim.count("jobs");
      sim.level("jobs", 1);
    },
  ],
  [
    /unknown count "jbs".*did you mean jobs/,
    (sim) => {
      sim.count("jobs");
      sim.ratio("each", "jbs", "jobs");
    },
  ],
  [/throughput is a built-in metric/, (sim) => sim.count("throughput")],
  [/no slot is in use/, (sim) => sim.resource("pool").release()],
  [
    /runs on no node/,
    function* (sim) {
      yield* sim.compute(1);
    },
  ],
];

slow("each common mistake gets one line when the simulation is defined", () => {
  for (const [expected, setup] of MISTAKES)
    assert.throws(
      () => simulation("mistaken", {}, setup),
      (error: Error) => expected.test(error.message) && !error.message.includes("\n"),
      String(expected),
    );
  assert.throws(() => simulation("mistaken", { wait: "10 mss" }, () => {}), /wait has unknown unit "mss"/);
  assert.throws(() => simulation("mistaken", { mu: "10/month" }, () => {}), /unit "\/month" \(a rate is/);
});

test("an async handler of a protocol is rejected", () => {
  const definition = { name: "awaiting", boot: () => ({}), request: async () => {}, messages: {} };
  assert.throws(
    () => defineProtocol(definition),
    /request must be a plain function, because handlers cannot use await/,
  );
});

test("a timer's value can be used as a number", () => {
  const timed = defineProtocol({
    name: "timed",
    answers: "none",
    boot: () => new Map<number, Operation>(),
    request(open, operation, context) {
      open.set(operation.id, operation);
      context.setTimer(`wake/${operation.id}`, 0.01);
    },
    timers: { wake: (open, context, id) => context.reply(open.get(id) as Operation, 0) },
    messages: {},
  });
  assert.equal(runOnce(scenario(timed, { nodes: 1 }), { seed: 1, operations: 3 }).operations.ok >= 3, true);
});
