import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { formula, network, scenario, simulation, study, traceOnce } from "../../index.ts";
import { addSystem, describeSystem } from "../../lab/explore/catalog.ts";
import { Explored } from "../../lab/explore/study.ts";
import { readState } from "../../lab/explore/table.ts";
import { costly } from "../../slow.fixture.ts";

const QUIET = { seed: 1, workers: 1, progress: false } as const;
const RUN = { ...QUIET, runs: 5 };
const LONG = { ...QUIET, runs: 10, operations: 10_000, level: 0.999 };

function assertCovers({ low, high }: { low: number; high: number }, exact: number): void {
  assert.ok(low <= exact && exact <= high && high - low < 0.5 * exact, `${low} to ${high} for ${exact}`);
}

const desk = simulation(
  "desk",
  { servers: 1, rate: "50/s", service: "exponential(mean=10 ms)", discipline: ["fifo", "shared"] },
  (sim) => {
    const servers = sim.resource("servers", sim.settings.servers, { order: sim.settings.discipline });
    sim.arrivals(() => servers.use(sim.settings.service));
  },
);

const loop = simulation("loop", { callers: 2, work: "10 ms", duration: "2 s", warmUp: "1 s" }, (sim) => {
  const server = sim.resource("server");
  function* caller() {
    for (;;) {
      const start = sim.now;
      yield* server.use(sim.settings.work);
      sim.record("reply", sim.now - start);
      sim.count("done");
    }
  }
  for (let i = 0; i < sim.settings.callers; i++) sim.spawn(caller());
});

test("processor sharing takes S / (1 - load) for any shape, and a formula follows the shape under FIFO", async () => {
  const shapes = { service: ["10 ms", "exponential(mean=10 ms)", "lognormal(mean=10 ms, scv=2)"] };
  const shared = await study(scenario(desk, { discipline: "shared" }))
    .sweep(shapes)
    .run(LONG);
  for (const record of shared.records()) assertCovers(record, 0.02);
  const anyShape = formula(
    "Any shape",
    "idle = service; rho = rate * service; responseTime = service * (1 + (1 + service.scv) / 2 * rho / (1 - rho))",
  );
  const { rows } = shared.compareWith(anyShape);
  const outputs = rows.map(({ predictions: [{ outputs }] }) => [
    outputs?.responseTime.toFixed(6),
    outputs?.idle.toFixed(6),
  ]);
  assert.deepEqual(
    outputs,
    ["0.015000", "0.020000", "0.025000"].map((time) => [time, "0.010000"]),
  );
});

test("preemptive priorities match the closed form of M/D/1", async () => {
  const classes = simulation("classes", { rate: "60/s" }, (sim) => {
    const cpu = sim.resource("cpu", 1, { preempt: true });
    sim.arrivals(function* () {
      const start = sim.now;
      const priority = sim.random.integer(2);
      yield* cpu.use(0.01, { priority });
      sim.record("stay", sim.now - start, { priority });
    });
  });
  const [urgent, other] = await study(classes)
    .run(LONG)
    .then((all) => [0, 1].map((priority) => all.by("priority").record({ priority })));
  assertCovers(urgent, 0.01 + (0.3 * 0.005) / 0.7);
  assertCovers(other, 0.01 / 0.7 + (0.6 * 0.005) / (0.7 * 0.4));
});

test("a breakdown of M/M/4 has Erlang's wait, and adds up to the response time", async () => {
  const result = await study(scenario(desk, { servers: 4, rate: 300 })).run({ ...LONG, attribution: true });
  const { waiting, service, visits, demand } =
    result.rows[0].breakdowns?.commitLatency.parts.servers ?? assert.fail();
  assertCovers(waiting, 0.005094);
  assertCovers(service, 0.01);
  const gaps = [
    waiting.mean + service.mean - result.record().estimate,
    Number(visits?.mean) - 1,
    Number(demand?.mean) - service.mean,
  ];
  assert.ok(
    gaps.every((gap) => Math.abs(gap) < 1e-9),
    String(gaps),
  );
  assert.match(JSON.stringify(result.breakdownPlot()), /servers wait/);
});

test("a breakdown follows the deciding branch, a worker, and a remote call", async () => {
  const settings = {
    nodes: 2,
    rtt: "8 s",
    hardware: "ideal",
    rate: "0.01/s",
    arrivals: "deterministic",
  } as const;
  const mixed = simulation("mixed", settings, (sim) => {
    const quick = sim.resource("quick");
    const slow = sim.resource("slow");
    const jobs = sim.channel<{ fire(): void }>("jobs");
    sim.spawn(function* () {
      for (;;) {
        const done = yield* jobs.take();
        yield* sim.sleep(5);
        done.fire();
      }
    });
    sim.arrivals(function* () {
      yield* sim.all([quick.use(1), slow.use(2), slow.use(sim.sleep(3))]);
      const done = sim.signal();
      for (const signal of [sim.signal(), done]) jobs.offer(signal);
      yield* done;
      yield* sim.call(1, sim.compute(6));
      yield* sim.within(7, sim.signal());
    });
  });
  const result = await study(mixed).run({ ...RUN, operations: 20, warmUp: 2, attribution: true });
  const parts = Object.entries(result.attribution({}).parts).map(([name, { mean }]) => [
    name,
    Number(mean.toFixed(6)),
  ]);
  assert.deepEqual(Object.fromEntries(parts), {
    "slow wait": 2,
    slow: 3,
    "jobs wait": 5,
    sleep: 5,
    network: 8,
    CPU: 6,
    "timeout wait": 7,
  });
  assert.match(
    String(result.attributionTable()),
    /quick +0 +0 +1 ± 0 +1 ± 0\nslow +2 ± 0 +3 ± 0 +2 ± 0 +5 ± 0/,
  );
});

test("failed requests count against a sizing and a throughput, and unknown outcomes are named", async () => {
  const settings = { rate: "300/s", servers: 1, operations: 1000 };
  const silent = simulation("silent", settings, (sim) => {
    const servers = sim.resource("servers", sim.settings.servers, { limit: 2 });
    sim.arrivals(() => servers.use("10 ms"));
  });
  const honest = simulation("honest", settings, (sim) => {
    const servers = sim.resource("servers", sim.settings.servers, { limit: 2 });
    sim.arrivals(function* () {
      const start = sim.now;
      if (yield* servers.use("10 ms")) sim.record("reply", sim.now - start);
      else sim.fail();
    });
  });
  const size = (model: typeof silent, meet: string) =>
    study(model).size({ servers: [1, 12] }, { ...QUIET, meet });
  assert.match(
    String(await size(silent, "p99 <= 50 ms")),
    /^1 server.*despite 6\d rejections by servers per 100/,
  );
  assert.deepEqual((await size(honest, "reply.p99 <= 50 ms")).answer, { servers: 6 });
  assert.match(
    String(await size(honest, "p99 <= 50 ms")),
    /^6 servers.*For reply, write "reply.p99 <= 50 ms"/,
  );
  assert.ok(Math.abs((await study(honest).run(RUN)).record({}, "throughput").estimate - 100) < 2);
});

thorough("a request that fails during an outage delays the recovery, and no size survives it", async () => {
  const mirror = simulation("mirror", { nodes: 2, rate: "100/s" }, (sim) => {
    sim.arrivals(function* () {
      if (!(yield* sim.within("20 ms", sim.call(1, sim.persist(100))))) sim.fail();
    });
  });
  const measure = ["everyoneServedAfterCrash", "throughput"];
  const crashed = await study(scenario(mirror, {}, ["crash node=1 at=2s lasts=3s"])).run({
    ...RUN,
    duration: "10 s",
    warmUp: 0,
    measure,
  });
  const [outage, throughput] = crashed.records({ metrics: measure });
  assert.ok(Math.abs(outage.estimate - 3) < 0.1, String(outage));
  assertCovers(throughput, 70);
  assert.equal(
    (await study(mirror).size({ nodes: [2, 3] }, { ...QUIET, meet: "p99 <= 50 ms", survive: "node 1" }))
      .answer,
    null,
  );
});

test("a sizing and a built system keep the declared duration and disk", async () => {
  const shift = simulation("shift", { packers: 1, duration: "10 s" }, (sim) => {
    const packers = sim.resource("packers", sim.settings.packers);
    for (let i = 0; i < 200; i++)
      sim.spawn(function* () {
        yield* packers.use("0.9 s");
        sim.count("packed");
      });
  });
  const size = async (more: object) =>
    (await study(shift).size({ packers: [1, 10] }, { ...QUIET, meet: "packed >= 50", ...more })).answer;
  assert.deepEqual([await size({}), await size({ duration: "20 s" })], [{ packers: 5 }, { packers: 3 }]);
  const probe = simulation("probe", { nodes: 2, fsync: "3 ms", duration: "10 s" }, (sim) => {
    sim.onNode(0, function* () {
      for (let start = 1; ; start = sim.now + 1) {
        yield* sim.sleep(1);
        yield* sim.call(1, sim.persist(1));
        sim.count("trips [s]", sim.now - start);
      }
    });
  });
  const built = await study({
    system: probe({ network: network.fromGraph({ edges: [[0, 1, "5 ms"]] }) }),
  }).run(RUN);
  assert.equal(built.record({}, "trips").estimate.toFixed(6), (9 * 0.013).toFixed(6));
});

costly(
  "a fit and a relative range scale a distribution, and an older calibration stays constant",
  async () => {
    const light = study(scenario(desk, { rate: 10 }));
    const fitted = await light.calibrate("service", { responseTime: "25 ms" }).run(RUN);
    assertCovers(fitted.record({}, "responseTime.p99"), 0.025 * Math.log(100));
    const { distributions: _, ...older } = fitted.calibrations[0];
    const serviceIn = (fit: object): unknown =>
      scenario(desk, { calibration: [fit] } as never).system().settings.service;
    assert.deepEqual(
      [serviceIn(older), older.settings.service.toFixed(3)],
      [older.settings.service, "0.020"],
    );
    const { effects } = await study(desk).sensitivity({ service: "±20%" }, QUIET);
    assertCovers(effects[0].swing ?? assert.fail(), 0.012 / 0.4 - 0.008 / 0.6);
    const raft = study(scenario("raft", { fsync: "exponential(mean=1 ms)", rate: 10, operations: 200 }));
    assert.equal(
      (await raft.calibrate("fsync", { commitLatency: "3 ms" }).run(RUN)).rows[0].system.disk?.fsync
        .distribution,
      "exponential",
    );
  },
);

test("an open formula is extended to users on request, and a plain number takes any formula", async () => {
  const open = "rho = rate * service; rho < 1; responseTime = service / (1 - rho)";
  const users = study(scenario(desk, { operations: 200 })).sweep({ users: [1, 8] });
  await assert.rejects(users.compareWith(open).run(RUN), /closedLoop: true/);
  const closed = await users.compareWith(open, { closedLoop: true }).run(RUN);
  assert.deepEqual(
    closed.records().map(({ prediction }) => prediction.toFixed(4)),
    ["0.0100", "0.0800"],
  );
  const doubling = simulation("doubling", { pause: "3 ms" }, (sim) => ({ backoff: 2 * sim.settings.pause }));
  assert.ok((await study(doubling).compareWith("backoff = 2 * pause").run(RUN)).agrees());
});

test("a model of loops has no latency, but has the standard figures, single runs, and sliders", async () => {
  await assert.rejects(
    study(loop).difference({ a: { callers: 1 }, b: { callers: 2 } }, { ...QUIET, measure: "clientLatency" }),
    /gets no requests.*reply/,
  );
  const result = await study(loop)
    .sweep({ callers: [1, 2, 4] })
    .run(RUN);
  for (const chart of [result.plot({ x: "done.rate" }), result.latencyThroughputPlot()])
    assert.match(String(chart.layout.xaxis?.title?.text), /rate of done/);
  const random = await study(desk).run({ ...RUN, operations: 200 });
  const [all, third] = [{ by: "run" }, { run: 2 }].map((more) =>
    random.overTime("servers.utilization", { until: 2, interval: 1, ...more }),
  );
  assert.deepEqual(
    all.slice(4, 6).map(({ estimate }) => estimate),
    third.map(({ estimate }) => estimate),
  );
  for (const name of ["loop", "desk"]) addSystem(describeSystem(name));
  assert.deepEqual(new Explored(readState("system=loop")).steps(), [1, 2, 3, 4, 6]);
  const moved = readState("system=desk&service=5ms");
  assert.equal(moved.system.crashes, null);
  assert.match(JSON.stringify(new Explored(moved).system.settings), /exponential/);
});

test("a run's events name each process, wait, and line, within a range and a limit", async () => {
  const events = traceOnce(loop, { to: "15 ms" });
  assert.deepEqual(
    events.map(
      ({ time, until, process, wait, resource }) => `${time} ${until} ${process} ${wait} ${resource}`,
    ),
    [
      "0 0.01 caller 1 hold server",
      "0 0.01 caller 2 queue server",
      "0.01 NaN caller 2 hold server",
      "0.01 NaN caller 1 queue server",
    ],
  );
  assert.match(events[0].line, /:\d+$/);
  assert.match(JSON.stringify(events.plot()), /holds server.*waits for server/);
  const later = (await study(loop).run(RUN)).events({ from: "1.005 s", limit: 6 });
  assert.deepEqual([later.length, later[0].time.toFixed(3)], [6, "1.000"]);
  assert.match(later.notes[0], /limit of 6 events/);
});

costly("a leak, a deadlock, and a long job each name the holder in their own words", async () => {
  const blocked = simulation("blocked", { rate: "1000/s", cause: ["long", "leak", "deadlock"] }, (sim) => {
    const archive = sim.resource("archive");
    sim.spawn(function* backup() {
      yield* archive.acquire();
      if (sim.settings.cause !== "leak")
        yield* sim.settings.cause === "long" ? sim.sleep(1e4) : archive.acquire();
    });
    sim.arrivals(({ id }) => (id === 150 ? archive.use(0.001) : sim.sleep("exponential(mean=1 ms)")));
  });
  const result = await study(blocked)
    .sweep({ cause: ["long", "leak", "deadlock"] })
    .run({ ...RUN, operations: 500, warmUp: 100 });
  const patterns = [
    /backup took it at \S+:\d+, and is still at work/,
    /has ended; the process backup took one at \S+:\d+/,
    /deadlock.*backup took it/,
  ];
  for (const [i, { warnings }] of result.rows.entries())
    assert.match(String(warnings.find(({ code }) => code === "stuck-process")?.message), patterns[i]);
  assert.match(
    JSON.stringify(result.cdfPlot({ at: { cause: "long" } })).replaceAll("<br>", " "),
    /still waited at the end/,
  );
});
