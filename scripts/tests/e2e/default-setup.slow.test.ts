/** A scenario's default transport, clients, keys, masters, and disks, with answers that follow from them by hand. */
import assert from "node:assert/strict";
import { canonicalJson } from "../../../lib/core/spec/system.ts";
import { formula, scenario, study } from "../../../lib/index.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { readSystem } from "../../../lib/scenario/systems.ts";
import { costly, slow } from "../../../lib/slow.fixture.ts";

type Settings = Readonly<Record<string, string | number>>;

const SHORT = { seed: 1, workers: 1, progress: false, runs: 5, operations: 400, warmUp: 100 } as const;

async function estimate(metric: string, system: string, settings: Settings, more = {}): Promise<number> {
  const result = await study(scenario(system, settings)).run({ ...SHORT, ...more, measure: metric });
  return Number(result.records({ metrics: [metric] })[0].estimate);
}

const assertNear = (value: number, expected: number, tolerance: number, what = ""): void =>
  assert.ok(Math.abs(value / expected - 1) <= tolerance, `${what} ${value} must be near ${expected}`);

slow("the copies of a large write share the leader's link, unless the transport is ideal", async () => {
  const idle = {
    nodes: 5,
    payload: "100 kB",
    clients: "leader",
    users: 1,
    think: "1 s",
    cpuSend: 0,
    cpuReceive: 0,
  };
  const copy = (8 * 100e3) / 1e9;
  assertNear(await estimate("commitLatency", "multi-paxos", idle), 0.5e-3 + 4 * copy * (1538 / 1448), 0.01);
  const links = { bandwidth: "1 Gbit/s" };
  for (const ideal of [{ transport: "ideal" }, { hardware: "ideal" }, { order: "datagram" }] as Settings[])
    assertNear(
      await estimate("commitLatency", "multi-paxos", { ...idle, ...links, ...ideal }),
      0.5e-3 + 2 * copy,
      0.01,
    );
});

costly("a system without a single leader spreads its requests over all nodes", async () => {
  // Of five nodes, one handles 14 messages for a write, and each of the others 3.
  const perWrite = (5e-6 * (14 + 4 * 3)) / 5;
  for (const system of ["epaxos", "mencius"])
    assertNear(
      await estimate("utilization", system, { nodes: 5, rate: 20_000 }, { operations: 4000 }),
      20_000 * perWrite,
      0.05,
      system,
    );
  // One node handles 14 messages, and each of the six others 2.
  const store = await estimate("utilization", "quorum-store", { nodes: 7 }, { operations: 4000 });
  assertNear(store, (1000 * 5e-6 * (14 + 6 * 2)) / 7, 0.05);
  const served = (nodes: number): Promise<number> =>
    estimate("throughput", "multi-raft", { nodes, users: 128 }, { operations: 3000, warmUp: 1000 });
  assert.ok((await served(9)) > 2 * (await served(3)));
});

slow("stale reads, counters, and locks keep their single key", () => {
  const keysOf = (name: string, settings: Settings = {}): number => scenario(name, settings).workload().keys;
  assert.deepEqual(
    ["quorum-store", "crdt", "abd", "mutex", "redlock", "raft"].map((name) => keysOf(name)),
    [1, 1, 1, 1, 1, 1],
  );
  assert.deepEqual([keysOf("dynamo-store"), keysOf("dynamo-store", { measure: "staleShare" })], [1e6, 1]);
  assert.deepEqual([keysOf("chain"), keysOf("chain", { chains: 3 })], [1, 1e6]);
});

slow("a value that a default client reads crosses the node's link, but not the network", async () => {
  const reads = { readShare: 1, payload: "100 kB", clients: "near leader" };
  const onLink = (8 * 100e3 * (1538 / 1448)) / 1e9;
  assertNear(await estimate("throughput", "zab", { ...reads, users: 32 }), 1 / onLink, 0.01);
  assertNear(await estimate("clientLatency", "zab", { ...reads, users: 1 }), onLink + 10e-6, 0.01);
  assertNear(await estimate("clientLatency", "zab", { ...reads, users: 1, clients: "leader" }), 10e-6, 0.01);
  const { mainMeasure } = await study(scenario("zab", { ...reads, rate: 100 })).run(SHORT);
  assert.equal(mainMeasure.measure, "clientLatency");
});

slow("every value that a transaction reads crosses the link to its client", async () => {
  const reads = { nodes: 1, readShare: 1, transactionSize: 4, payload: "100 kB", users: 32 };
  const onLink = (4 * 8 * 100e3 * (1538 / 1448)) / 1e9;
  assertNear(await estimate("throughput", "transaction-store", reads), 1 / onLink, 0.01);
});

slow("the systems of one sweep get one rate, one kind of request, and one number of keys", () => {
  const loads = (systems: string[], settings: Settings = {}): unknown[] => {
    const described = scenario(systems, settings);
    const all = systems.map((system) => {
      const { arrivals, transactionSize, reads, keys } = described.workload({ system });
      return ["rate" in arrivals && arrivals.rate, transactionSize, reads, keys];
    });
    assert.deepEqual(all[1], all[0], String(systems));
    return all[0];
  };
  assert.deepEqual(loads(["two-phase-commit", "spanner"]), [100, undefined, 0, 1e6]);
  assert.deepEqual(loads(["transaction-store", "spanner"]), [100, 4, 0.5, 1e6]);
  assert.deepEqual(loads(["raft", "calvin"]), [1000, 4, 0.5, 1e6]);
  assert.deepEqual(loads(["raft", "lock-service"]), [50, undefined, 0, 1]);
  assert.deepEqual(loads(["etcd", "epaxos"]), [1000, undefined, 0, 1e6]);
  assert.deepEqual(loads(["epaxos", "spanner"], { rate: 7, keys: 50, readShare: 0.1 }), [7, 4, 0.1, 50]);
});

slow("nodes counts the copies of a chain, in the simulation and in a formula", async () => {
  const hops = formula("clientLatency = nodes * rtt / 2");
  for (const size of [{ nodes: 3 }, {}] as Settings[]) {
    const chain = scenario("chain", { ...size, hardware: "ideal", rtt: "2 ms", rate: 10 });
    const [{ estimate, prediction }] = (await study(chain).compareWith(hops).run(SHORT)).records();
    for (const value of [estimate, prediction]) assertNear(Number(value), 3e-3, 1e-6);
  }
  const placed = scenario("chain", {
    rttMatrix: "ibm-cloud-regions-2026",
    place: "London=1,Tokyo=1,Dallas=1",
    rate: 1,
  });
  assert.equal(placed.system().settings.replicas, 3);
  const { rows } = await study(placed).compareWith(formula("clientLatency = nodes * 1 s")).run(SHORT);
  assert.equal(rows[0].comparisons[0].prediction, 3);
});

slow("etcd's clients wait for a disk by default", async () => {
  const latency = (settings: Settings): Promise<number> =>
    estimate("clientLatency", "etcd", { rate: 10, ...settings });
  assertNear((await latency({})) - (await latency({ fsync: "none" })), 0.5e-3, 0.05);
});

slow("a default and the same value stated describe the same runs, in every system", () => {
  const described = ["transport", "clients", "keys", "nodes", "fsync"];
  for (const name of [...protocolIndex.keys(), ...productIndex.keys()]) {
    const isRead = readSystem("test", name, {}).workload.clients.length > 0;
    const base = isRead ? { readShare: "0.5" } : {};
    const usual = readSystem("test", name, base);
    const shared = usual.used.filter(({ key, name: own }) => own === undefined && described.includes(key));
    const stated = readSystem("test", name, {
      ...base,
      ...Object.fromEntries(shared.map(({ key, text }) => [key, text])),
    });
    assert.equal(
      canonicalJson([stated.system, stated.workload]),
      canonicalJson([usual.system, usual.workload]),
      name,
    );
  }
});

slow("below a table is only what could change its conclusion", async () => {
  const result = await study(scenario("raft"))
    .sweep({ rate: [1000, 25_000] })
    .run({ ...SHORT, operations: 2000 });
  const below = (options = {}): string[] => String(result.table(options)).split("\n\n")[1].split("\n");
  assert.deepEqual(below(), [
    "± 95% confidence intervals over 5 runs; seed 1; tolerance 10%",
    "The busiest resource is the CPU of node 0",
    "Setup: nodes=3, rtt=0.5 ms, bandwidth=1 Gbit/s, cpuReceive=5 us, cpuSend=5 us, fsync=none, payload=1 KiB, clients=near leader (no distance)",
  ]);
  assert.match(below({ verbose: true }).join(), /warm-up of 100.*leaderCommitLatency.*clients=near leader/);
});

costly("a paired comparison gives each design its usual clients, and all of them one workload", async () => {
  const options = { seed: 1, workers: 1, progress: false, operations: 400, measure: "cpuUtilisationMax" };
  const pair = { Raft: {}, EPaxos: { system: "epaxos" } };
  const { designs } = await study(scenario("raft", { rate: 10_000 })).difference(pair, options);
  const [raft, epaxos] = designs.map(({ measures }) => measures["cpuUtilisationMax"].mean);
  // Raft's leader handles 6 messages of 5 us per write. Each EPaxos node handles a third of 14 or fewer.
  assert.ok(Math.abs(raft / 0.3 - 1) < 0.1 && epaxos < 0.8 * raft, `${raft} and ${epaxos}`);
  await assert.rejects(
    study(scenario("raft")).difference({ a: {}, b: { clients: "every node" } }, options),
    /must have the same workload/,
  );
});

costly("probes keep clients at every server, also if a master has none", async () => {
  const { rows } = await study(scenario("two-phase-commit", { rate: 2000 }))
    .sweep({ nodes: [3, 5] })
    .compareWith("derived")
    .run({ seed: 1, workers: 1, progress: false, runs: 5, operations: 1000 });
  // A server coordinates 1/n of the requests with 2 (n - 1) + 1 messages each way, and votes on the others with 2.
  const expected = [3, 5].map((n) => (2000 * 10e-6 * (4 * n - 3)) / n);
  for (const [i, { comparisons }] of rows.entries()) {
    const { prediction } = comparisons.find(({ measure }) => measure === "utilization") ?? {};
    assert.ok(Math.abs(Number(prediction) / expected[i] - 1) < 0.02, `${prediction} is not ${expected[i]}`);
  }
});

const BRIEF = { seed: 1, workers: 1, progress: false, runs: 5, operations: 1500 } as const;

slow("default clients leave a node that has crashed, and clients on a node stay there", async () => {
  const lost = async (clients: object): Promise<number> => {
    const settings = { timeout: "100 ms", warmUp: 0, ...clients };
    const [row] = (await study(scenario("abd", settings, ["crash node=0 at=100ms"])).run(BRIEF)).rows;
    return row.unanswered / (BRIEF.runs * BRIEF.operations);
  };
  // A third of the requests is lost for one timeout of the run's 1.5 s, or for the last 1.4 s.
  const shares = [await lost({}), await lost({ clients: "every node" })];
  assert.ok(Math.abs(shares[0] - 0.022) < 0.01 && Math.abs(shares[1] - 0.311) < 0.03, String(shares));
});

slow("clients are near every node that proposes or serves reads, at every point of a sweep", () => {
  const places = (name: string, point = {}, settings = {}): number =>
    study(scenario(name, settings)).workloadAt(point).clients.length;
  assert.deepEqual(
    [
      places("fast-paxos"),
      places("zookeeper"),
      places("zookeeper", {}, { readShare: 0.9 }),
      places("zab", { readShare: 0 }),
    ],
    [3, 1, 3, 3],
  );
  const chains = study(scenario("chain", { nodes: 6 }));
  assert.equal(
    canonicalJson(chains.workloadAt({ chains: 1 })),
    canonicalJson(chains.workloadAt({ chains: 2 })),
  );
});

slow("EPaxos has no default model if every command depends on many others", async () => {
  const { rows } = await study(scenario("epaxos", { nodes: 5, rtt: "10 ms" }))
    .sweep({ conflictRate: [0.25, 1] })
    .run({ ...BRIEF, operations: 300, warmUp: 100 });
  assert.deepEqual(
    rows.map(({ comparisons }) => comparisons.some(({ prediction }) => Number.isFinite(prediction))),
    [true, false],
  );
});

slow("a chain has no default model of the client latency that cpuDelay would make wrong", async () => {
  const settings = { cpuDelay: "1 ms", measure: "clientLatency" };
  const [{ comparisons }] = (await study(scenario("chain", settings)).run({ ...BRIEF, operations: 100 }))
    .rows;
  assert.deepEqual(
    comparisons.filter(({ verdict }) => verdict === "differs"),
    [],
  );
});

slow("the setup states no timeout of a failover that is off", async () => {
  const postgres = scenario("postgres", { timeout: "1 s" }, ["crash node=leader at=100ms"]);
  assert.doesNotMatch(
    String((await study(postgres).run({ ...BRIEF, operations: 200 })).table()),
    /Setup:.*failoverTimeout/,
  );
});
