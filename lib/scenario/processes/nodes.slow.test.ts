import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../cases.fixture.ts";
import { defineProtocol, type Operation, runOnce, scenario, simulation, study } from "../../index.ts";
import { costly } from "../../slow.fixture.ts";

const quorum = simulation("quorum", { nodes: 3, rate: "100/s" }, (sim) =>
  sim.arrivals(function* () {
    const peers = Array.from({ length: sim.nodes - 1 }, (_, i) => i + 1);
    function* store() {
      yield* sim.compute("50 us");
      yield* sim.persist(1000);
    }
    yield* sim.quorum(
      Math.floor(sim.nodes / 2),
      peers.map((to) => sim.call(to, store, { bytes: 1000 })),
    );
  }),
);

type Message = { kind: "store" | "stored"; operation: Operation };
const handlers = defineProtocol({
  name: "quorum-handlers",
  answers: "none",
  boot: () => ({ votes: new Map<number, number>() }),
  bytes: ({ kind }: Message) => (kind === "store" ? 1000 : 64),
  recordBytes: () => 1000,
  request: (_, operation, context) => context.broadcast({ kind: "store", operation }),
  messages: {
    store(_, { operation }: Message, from, context) {
      context.compute(50e-6);
      context.persist({});
      context.send(from, { kind: "stored", operation });
    },
    stored({ votes }, { operation }: Message, _, context) {
      votes.set(operation.id, (votes.get(operation.id) ?? 0) + 1);
      if (votes.get(operation.id) === Math.floor(context.nodes / 2)) context.reply(operation, 0);
    },
  },
});

test("processes on nodes pay the same network, CPU, and disk costs as handlers, also under load", () => {
  const loaded = {
    nodes: 5,
    rate: 2000,
    bandwidth: "100 Mbit/s",
    rtt: "2 ms",
    fsync: "300 us",
    diskBandwidth: "50 MB/s",
  };
  for (const settings of [{ nodes: 3, rate: 100 }, loaded, { ...loaded, cores: 2 }]) {
    const [own, theirs] = [quorum, handlers].map((system) =>
      runOnce(scenario(system, { ...settings, clients: "leader" }), { seed: 1, operations: 500 }),
    );
    for (const [i, { completed }] of own.history.slice(0, 450).entries())
      assert.ok(
        Math.abs(completed - theirs.history[i].completed) < 1e-9,
        `request ${i} of ${JSON.stringify(settings)}`,
      );
  }
});

test("a computation holds a lock for its true time, and several cores compute in parallel", () => {
  const locked = simulation("locked", { nodes: 1, cores: 4, locks: 1 }, (sim) =>
    sim.onNode(0, function* () {
      const lock = sim.resource("lock", sim.settings.locks);
      yield* sim.all([1, 2, 3, 4].map(() => lock.use(sim.compute(1))));
    }),
  );
  const endOf = (settings: Record<string, number>): number =>
    runOnce(scenario(locked, settings), { seed: 1 }).seconds;
  assert.deepEqual([endOf({}), endOf({ locks: 4 }), endOf({ locks: 4, cores: 2 })], [4, 1, 2]);
});

test("a crash ends a node's processes and loses its messages, and a restart starts them again", () => {
  const beats = simulation("beats", { nodes: 2, rtt: "2 ms", duration: "10 s" }, (sim) => {
    sim.onNode(0, function* () {
      yield* sim.sleep(0.5);
      for (;;) {
        sim.send(1, "beat");
        yield* sim.sleep(1);
      }
    });
    sim.onNode(1, function* () {
      sim.count("boots");
      for (;;) sim.count("heard", (yield* sim.receive<string>()).body === "beat");
    });
  });
  const under = (fault: string): number[] => {
    const { own } = runOnce(scenario(beats, {}, [fault]), { seed: 1 });
    return [own.boots, own.heard];
  };
  assert.deepEqual(under("crash node=1 at=2s lasts=3s"), [2, 7]);
  assert.deepEqual(under("crash node=0 at=2s"), [1, 2]);
  assert.deepEqual(under("pause node=1 at=2s lasts=3s"), [1, 10]);
  assert.deepEqual(under("partition groups=0|1 at=2s lasts=4s"), [1, 6]);
});

costly("a sweep of nodes and bandwidth finds the saturated link, and testbeds and faults apply", async () => {
  const options = { seed: 1, operations: sized(400, 1000), runs: 5, workers: 1 };
  const result = await study(scenario(quorum, { rate: 2000, bandwidth: "100 Mbit/s" }))
    .sweep({ nodes: [3, 9] })
    .run(options);
  assert.deepEqual(
    result.rows.map(({ state }) => state),
    ["steady", "unstable"],
  );
  assert.match(result.rows[1].bottleneck?.resource ?? "", /outgoing link of node 0/);
  const wide = await study(scenario(quorum, { testbed: "regions", clients: "node 0" })).run(options);
  assert.ok(wide.record().estimate > 0.01);
  const crashed = await study(scenario(quorum, {}, ["crash node=1 at=11s lasts=2s"])).run(options);
  assert.equal(crashed.rows[0].unanswered, 0);
});
