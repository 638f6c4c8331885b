import assert from "node:assert/strict";
import { test } from "node:test";
import { sampled } from "../../cases.fixture.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { simulation } from "../../scenario/define-simulation.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { columnsOf } from "../../views/export/columns.ts";

const RUN = { seed: 3, workers: 1, progress: false } as const;
const FREE = { cpuSend: 0, cpuReceive: 0, bandwidth: "none" } as const;
const HEADER = 64;

const EXACT: readonly (readonly [
  limit: string,
  system: string,
  settings: ScenarioSettings,
  exact: number,
])[] = [
  ["the leader's CPU", "raft", { nodes: 5 }, 1 / (10 * 5e-6)],
  ["all CPUs", "epaxos", { testbed: "lan", transport: "tcp" }, 3 / (14 * 5e-6)],
  ["the leader's link", "multi-paxos", { bandwidth: "100 Mbit/s" }, 1e8 / 8 / (2 * (1024 + HEADER))],
  ["every link", "chain", { nodes: 3, payload: "100 kB" }, 1e9 / 8 / (1e5 + HEADER)],
  ["a disk", "primary-backup", { payload: "50 kB", fsync: "0.1 ms", diskBandwidth: "10 MB/s" }, 1e7 / 5e4],
  ["a lock", "mutex", { ...FREE, rtt: "0.1 ms" }, 1 / 0.01],
  ["a window of entries", "flexible-paxos", { ...FREE, rtt: "10 ms", pipeline: 8 }, 8 / 0.01],
  [
    "TCP's window",
    "zab",
    { transport: "tcp", tcpWindow: "1 MB", rtt: "100 ms", payload: "10 kB" },
    1e6 / 0.1 / (1e4 + 2 * HEADER),
  ],
  ["random service times", "station", { servers: 4, serviceTime: "2 ms" }, 4 / 0.002],
  ["very uneven service times", "station", { serviceTime: "1 ms", serviceScv: 25 }, 1000],
  ["rare stalls", "raft", { nodes: 1, stalls: "1 s every 10 s" }, 0.9 / 10e-6],
  ["frequent stalls", "raft", { nodes: 1, stalls: "1 ms every 10 ms" }, 0.9 / 10e-6],
  ["eight queues", "balancer", { servers: 8, policy: "random" }, 8 / 0.001],
  [
    "a replica that no reply waits for",
    "quorum-store",
    { machine: "node 2: cpuReceive=95 us", clients: "leader" },
    1 / 100e-6,
  ],
];

for (const [limit, system, settings, exact] of sampled(EXACT, 2))
  test(`the capacity of ${system} is within 3% of the limit set by ${limit}`, async (t) => {
    const { rows } = await study(
      scenario(system, { transport: "ideal", ...settings, measure: "capacity" }),
    ).run(RUN);
    const { mean, low, high } = rows[0].measures.capacity ?? assert.fail("no capacity");
    t.diagnostic(`${mean} for ${exact}`);
    assert.ok(Math.abs(mean / exact - 1) < 0.03, `${mean} for ${exact}`);
    assert.ok(low <= exact && exact <= high, `${low} to ${high} for ${exact}`);
  });

test("load is a fraction of the capacity of a protocol without a model", async () => {
  const echo = defineProtocol({
    name: "echo",
    boot: () => ({}),
    request: (_node, operation, context) => context.reply(operation, operation.id),
    messages: {},
  });
  const result = await study(scenario(echo, { cpuSend: "1 ms" }))
    .sweep({ cpuReceive: ["1 ms", "3 ms"], load: ["20%", "60%"] })
    .run(RUN);
  const rates = columnsOf(result)
    .find(({ name }) => name === "rate")
    ?.values.slice();
  assert.deepEqual(rates, [100, 300, 50, 150]);
  for (const { point, measures } of result.rows)
    assert.ok(Math.abs(Number(measures.cpuUtilisation?.mean) / Number(point.load) - 1) < 0.05);
  assert.match(
    String(result.table({ verbose: true })),
    /rate \[1\/s\].*No model of commitLatency for echo: none is built in/s,
  );
  assert.match(JSON.stringify(result.plot({ x: "rate" }).data), /"x":\[50,150\]/);
  assert.match(JSON.stringify(result.plot({ x: "load" }).data), /"x":\[0.2,0.6\]/);
});

costly("users that travel in one batch do not understate the capacity", () => {
  const { load } = study(scenario("mysticeti", { load: 0.5, bandwidth: "100 Mbit/s" })).workloadAt({});
  assert.ok(Number(load?.capacity) > (0.9 * 1e8) / 8 / (3 * 1024), String(load?.capacity));
});

test("a load that cannot be set is rejected with its cause", () => {
  const rejects = (system: string, settings: ScenarioSettings, message: RegExp): void =>
    assert.throws(() => study(scenario(system, settings)).workloadAt({}), message);
  rejects("raft", { load: 70 }, /such as 0.7 or 70%, got 70/);
  rejects("raft", { load: 0.5, rate: 100 }, /rate has no effect with load/);
  rejects("raft", { load: 0.5, users: 3 }, /load has no effect with closed/);
  rejects("gossip", { load: 0.5 }, /load has no effect without clients/);
  rejects("raft", { ...FREE, load: 0.5, nodes: 1 }, /capacity is unknown/);
});

test("a sweep that is stopped before its capacities are measured has no rows", async () => {
  const result = await study(scenario("raft"))
    .sweep({ load: [0.5] })
    .run({ ...RUN, signal: AbortSignal.abort() });
  assert.deepEqual([result.complete, result.rows], [false, []]);
});

test("a user's server reaches its capacity with large batches, also if only a backlog makes it batch", () => {
  const server = simulation("batching-server", { most: 100, from: 0 }, (sim) => {
    const gpu = sim.resource("gpu");
    const waiting: ReturnType<typeof sim.signal>[] = [];
    let isBusy = false;
    function* serve() {
      while (waiting.length > 0) {
        const batch = waiting.splice(0, waiting.length > sim.settings.from ? sim.settings.most : 1);
        yield* gpu.use(0.005 + 0.0001 * batch.length);
        for (const done of batch) done.fire(1);
      }
      isBusy = false;
    }
    sim.arrivals(function* () {
      const done = sim.signal();
      waiting.push(done);
      if (!isBusy) {
        isBusy = true;
        sim.spawn(serve());
      }
      yield* done;
    });
  });
  for (const [most, from] of [
    [100, 0],
    [10, 300],
  ]) {
    const { load } = study(scenario(server, { most, from, load: 0.5 })).workloadAt({});
    const exact = most / (0.005 + 0.0001 * most);
    assert.ok(Math.abs(Number(load?.capacity) / exact - 1) < 0.03, `${load?.capacity}/s, not ${exact}/s`);
  }
});
