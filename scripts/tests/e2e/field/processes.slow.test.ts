import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { thorough } from "../../../../lib/cases.fixture.ts";
import {
  campaign,
  formula,
  loadResult,
  scenario,
  simulation,
  study,
  weibull,
} from "../../../../lib/index.ts";
import { costly } from "../../../../lib/slow.fixture.ts";
import { EXACT_QUEUES, pool } from "./queues.fixture.ts";

const ONE_THREAD = { seed: 1, workers: 1 };
const SHORT = { ...ONE_THREAD, runs: 5, operations: 500 };

test("queues of processes are within 5% of their exact results", async () => {
  for (const [name, { settings, metric, exact }] of Object.entries(EXACT_QUEUES)) {
    const { estimate } = (await study(scenario(pool, settings)).run({ ...ONE_THREAD, runs: 20 })).record(
      {},
      metric,
    );
    assert.ok(Math.abs(estimate / exact - 1) < 0.05, `${name}: ${estimate} for ${exact}`);
  }
});

costly(
  "a formula predicts a user's quantity, an overload names its queue, and no output mentions nodes",
  async () => {
    const erlang = formula(
      "Erlang C",
      "a = rate * service; response = service + erlangC(servers, a) * service / (servers - a); a < servers",
    );
    const result = await study(pool)
      .sweep({ rate: [100, 300, 500] })
      .compareWith(erlang)
      .run(ONE_THREAD);
    assert.ok(result.agrees({ where: { rate: [100, 300] } }));
    assert.equal(result.at({ rate: 500 }).measures.response, null);
    assert.match(result.at({ rate: 500 }).reason ?? "", /queue "servers", 100% busy/);
    const folder = mkdtempSync(join(tmpdir(), "processes-"));
    try {
      await result.export(folder);
      const texts = ["rows.csv", "table.tex", "figures/response.caption.txt"].map((name) =>
        readFileSync(join(folder, name), "utf8"),
      );
      assert.doesNotMatch([result.table({ verbose: true }), ...texts].join(), /node|cpu|egress/i);
      assert.equal(JSON.stringify(loadResult(folder).records()), JSON.stringify(result.records()));
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);

test("a label becomes a column, and a formula can use it", async () => {
  const result = await study(scenario(pool, EXACT_QUEUES.priorities.settings)).run(ONE_THREAD);
  const cobham = ({ priority }: { priority?: unknown }): number =>
    0.01 + 0.007 / (priority === 0 ? 0.65 : 0.65 * 0.3);
  assert.ok(result.by("priority").compareWith(cobham).agrees());
  assert.deepEqual(
    result
      .by("priority")
      .records()
      .map(({ priority }) => priority),
    [0, 1],
  );
  assert.equal(result.plot({ x: "priority" }).layout.yaxis?.title?.text, "mean response [ms]");
});

test("threads give the same bytes, also for names and labels that only some runs report", async () => {
  const rare = simulation("rare", { chance: 0 }, (sim) => {
    const name = ["ev", "ents"].join("");
    sim.record("offset", -0.5);
    if (sim.random.bernoulli(sim.settings.chance)) sim.count(name, { side: sim.random.integer(2) });
  });
  const run = (workers: number) =>
    study(rare)
      .sweep({ chance: [0.1, 0.5] })
      .run({ seed: 1, runs: 400, workers });
  const one = await run(1);
  const two = await run(2);
  assert.equal(JSON.stringify(one), JSON.stringify(two));
  assert.equal(one.record({ chance: 0.1 }).estimate, -0.5);
  for (const { chance, low, high } of one.by("side").records())
    assert.ok(low < chance / 2 && chance / 2 < high);
});

test("a model without a clock reaches its precision, and has percentiles over its runs", async () => {
  const die = simulation("die", { sides: 100 }, (sim) => ({
    face: sim.random.integer(sim.settings.sides) + 1,
  }));
  const result = await study(die)
    .compareWith("face = (sides + 1) / 2")
    .run({ ...ONE_THREAD, precision: 0.04, maxRuns: 2000 });
  assert.ok(result.agrees() && result.rows[0].precisionReached);
  const { low, high } = result.record({}, "face.p90");
  assert.ok(low <= 90 && 90 <= high);
});

thorough(
  "without arrivals, a growing queue is overload, and an endless run asks for a duration",
  async () => {
    const loop = simulation("loop", { gap: "1 s" }, function* (sim) {
      const server = sim.resource("server");
      for (;;) {
        yield* sim.sleep(sim.random.exponential(sim.settings.gap));
        sim.spawn(server.use(0.8));
      }
    });
    const result = await study(loop)
      .sweep({ gap: [2, 0.5] })
      .run({ ...ONE_THREAD, duration: 1000 });
    assert.deepEqual(
      result.rows.map(({ state }) => state),
      ["steady", "unstable"],
    );
    assert.match(
      result.rows[1].reason ?? "",
      /^latency grows .* the bottleneck is the queue "server", 100% busy/,
    );
    await assert.rejects(study(loop).run(ONE_THREAD), /give the settings a duration/);
  },
);

costly("arrivals that take far longer than the default run are not mistaken for overload", async () => {
  const slow = simulation("slow", { rate: "200/s" }, (sim) => sim.arrivals(() => sim.sleep("100 s")));
  const result = await study(slow).run(ONE_THREAD);
  assert.equal(result.rows[0].state, "steady");
  assert.ok(Math.abs(result.record().estimate - 100) < 1e-6);
});

test("a leaked slot and a result that some runs miss are named", async () => {
  const leak = simulation("leak", { rate: "100/s" }, (sim) => {
    const lock = sim.resource("lock");
    if (sim.random.bernoulli(0.5)) sim.result("lucky", 1);
    sim.arrivals(function* visitor() {
      yield* lock.acquire();
    });
  });
  const messages = (await study(leak).run({ ...SHORT, runs: 10 })).warnings
    .map(({ message }) => message)
    .join("\n");
  assert.match(messages, /slot of lock is held by a process that has ended; the process visitor took one/);
  assert.match(messages, /in \d of 10 runs, lucky got no value/);
});

test("a formula for a protocol may use a simulation's quantity as the name of an intermediate value", async () => {
  const own = formula("Two steps", "response = rtt / 2; commitLatency = 2 * response");
  const result = await study(scenario("raft", { hardware: "ideal" }))
    .compareWith(own)
    .run(SHORT);
  assert.ok(result.agrees());
});

test("a result that is always 0 gets an upper bound, after enough runs to catch a common event", async () => {
  const lossless = simulation("lossless", {}, () => ({ copies: 3, lost: 0 }));
  const result = await study(lossless).run(ONE_THREAD);
  assert.equal(result.rows[0].replications, 20);
  assert.ok(Math.abs(result.record({}, "lost").high + Math.log(0.025) / 20) < 1e-9);
});

test("the analyses that need handlers decline processes with a reason", async () => {
  const reason = /needs a protocol's message handlers, but pool consists of processes/;
  await assert.rejects(study(pool).derive({ seed: 1 }), reason);
  assert.throws(() => campaign(pool.protocol, { walks: 1, schedules: 0 }), reason);
  const result = await study(pool).run(SHORT);
  assert.throws(() => result.point({}).explain(), reason);
});

thorough(
  "under overload, a class with priority keeps its mean, and an extreme overload has none",
  async () => {
    const result = await study(scenario(pool, { servers: 1, rate: 120, urgent: 0.5 })).run(ONE_THREAD);
    const [urgent, other] = result.by("priority").records();
    assert.deepEqual([result.rows[0].state, urgent.state, other.state], ["unstable", "steady", "unstable"]);
    // The server is always busy, so an urgent job waits for the rest of one service, and for the urgent queue.
    assert.ok(Math.abs(urgent.estimate / (0.01 + 0.01 / (1 - 0.6)) - 1) < 0.15, String(urgent));
    assert.equal(
      (await study(scenario(pool, { service: "5 s" })).run(ONE_THREAD)).rows[0].measures.response,
      null,
    );
  },
);

test("under overload, a time without a label is unknown if it stays level, and infinite if it grows", async () => {
  const classes = simulation("classes", { rate: "120/s" }, (sim) => {
    const core = sim.resource("core", 1, { preempt: true });
    sim.arrivals(function* () {
      const start = sim.now;
      const priority = sim.random.integer(2);
      yield* core.use("exponential(mean=10 ms)", { priority });
      sim.record(priority === 0 ? "urgent" : "other", sim.now - start);
    });
  });
  const result = await study(classes).run(ONE_THREAD);
  const urgent = result.record({}, "urgent");
  const other = result.record({}, "other");
  assert.deepEqual([`${urgent}`, `${other}`], ["unknown (overloaded)", "∞ (overloaded)"]);
  assert.deepEqual([urgent.isAbove("1 s"), other.isAbove("1 s")], [false, true]);
  const advised = result.rows[0].warnings.filter(({ code }) => code === "unknown-time");
  assert.deepEqual(
    advised.map(({ metrics }) => metrics),
    [["urgent"]],
  );
  assert.match(advised[0].message, /label/);
});

costly("a growing quantity is named, and leaves the others their means", async () => {
  const logged = simulation("logged", { rate: "50/s" }, (sim) => {
    let entries = 0;
    sim.arrivals(function* () {
      const start = sim.now;
      yield* sim.sleep("10 ms");
      sim.record("response", sim.now - start);
      sim.record("entries", ++entries);
    });
  });
  const result = await study(logged).run(ONE_THREAD);
  assert.deepEqual([result.rows[0].state, result.rows[0].measures.entries], ["steady", null]);
  assert.match(String(result.table()), /10 ± .* grows /);
  assert.deepEqual(
    result.warnings.map(({ code }) => code),
    ["growing-quantity"],
  );
  const rounds = simulation("rounds", { arriving: 1 }, function* (sim) {
    for (let backlog = 0; sim.now < 400; yield* sim.nextRound()) {
      backlog = Math.max(0, backlog + sim.random.uniform(0, 2 * sim.settings.arriving) - 1);
      sim.level("backlog", backlog);
    }
  });
  const { rows } = await study(rounds)
    .sweep({ arriving: [0.7, 1.5] })
    .run(ONE_THREAD);
  assert.deepEqual(
    rows.map(({ warnings }) => warnings.map(({ code }) => code)),
    [[], ["growing-quantity"]],
  );
});

test("a simulation that writes to the script's variables gets a note, and one that only reads them does not", (context) => {
  const printed = context.mock.method(console, "error", () => {});
  const waits = [] as number[];
  const sizes = weibull({ shape: 2, scale: 1 });
  simulation("reading", { machines: 3 }, (sim) =>
    sim.record("size", waits.length + sim.settings.machines * sim.draw(sizes)),
  );
  assert.equal(printed.mock.callCount(), 0);
  simulation("writing", {}, (sim) => void waits.push(sim.now));
  assert.match(String(printed.mock.calls[0].arguments[0]), /writing changes variables outside its function/);
});
