import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { crossFitted } from "../../core/math/peers.ts";
import { formula, scenario, simulation, study } from "../../index.ts";
import { costly, slow } from "../../slow.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 400, warmUp: 50 } as const;
const SLOW_LINK = { payload: "8 kB", bandwidth: "200 Mbit/s", transport: "ideal" } as const;

function assertNear(actual: number | undefined, expected: number, tolerance = 0.03): void {
  assert.ok(Math.abs(Number(actual) / expected - 1) <= tolerance, `${actual} is not near ${expected}`);
}

test("each half of a run chooses the resource that is measured in the other", () => {
  assert.deepEqual(crossFitted([10, 9, 1], [8, 11, 1], 500), [9, 8]);
  assert.deepEqual(crossFitted([10, 0], [3, 10], 20), [0, 3]);
  assert.deepEqual(crossFitted([10, 6], [6, 10], 100), [6, 6]);
  assert.deepEqual(crossFitted([], [], 0), [0, 0]);
});

test("if the work moves by more than sampling noise, the resource with the highest total is measured", () => {
  assert.deepEqual(crossFitted([10, 1], [0, 12], 0), [1, 12]);
  assert.deepEqual(crossFitted([10, 5, 5], [5, 7.5, 5], 2000), [10, 5]);
  assert.deepEqual(crossFitted([10, 9, 1], [8, 11, 1], 10_000), [9, 11]);
});

slow("after a change of leader, the busiest node is one node", async () => {
  const nodes = [0, 1, 2].map((node) => `sentDataRate(node=${node})`);
  for (const at of ["4s", "8s"]) {
    const raft = scenario("raft", { rate: 200, timeout: "1 s" }, [`crash node=leader at=${at}`]);
    const metrics = ["sentDataRate", ...nodes];
    const result = await study(raft).run({
      ...RUN,
      operations: 2000,
      measure: metrics,
    });
    const [busiest, ...each] = metrics.map((name) =>
      result.records({ runs: true, metrics: name }).map(({ value }) => Number(value)),
    );
    assert.equal(busiest.length, RUN.runs);
    for (const [run, value] of busiest.entries())
      assertNear(value, Math.max(...each.map((one) => one[run])), 1e-9);
  }
});

slow("a node that crashes keeps its work in the utilization, and its name", async () => {
  // Only its outgoing link is slow, because the repair of its log after a restart can fill the incoming one.
  const slowLeader = { machine: "node 0: egress=100Mbit/s" };
  const settings = { ...slowLeader, payload: "10 kB", rate: 200, timeout: "5 s", retry: "200 ms" };
  for (const when of ["at=1s", "at=3s", "at=2s lasts=1s", "at=3.2s lasts=0.5s"]) {
    const result = await study(scenario("raft", settings, [`crash node=0 ${when}`])).run({
      ...RUN,
      operations: 800,
      measure: ["utilization", "egressUtilisationMax"],
    });
    const { utilization, egressUtilisationMax } = result.rows[0].measures;
    assertNear(utilization?.mean, Number(egressUtilisationMax?.mean));
    assert.match(
      String(result.table({ verbose: true })),
      /The busiest resource is the outgoing link of node 0/,
    );
  }
});

slow("a server's own count of its work survives its crash", async () => {
  for (const [when, up] of [
    ["at=3s", 3 / 4],
    ["at=1s lasts=0.5s", 3.5 / 4],
  ] as const) {
    const services = { web: { workers: 1, steps: [{ work: "1 ms" }] } };
    const settings = { services, hardware: "ideal", rtt: 0, rate: 500, timeout: "100 ms" };
    const { rows } = await study(scenario("services", () => settings, [`crash node=1 ${when}`])).run({
      ...RUN,
      runs: 20,
      operations: 2000,
      warmUp: 0,
      measure: "utilization",
    });
    assertNear(rows[0].measures.utilization?.mean, 0.5 * up, 0.05);
  }
});

slow("bytes that wait for a link between sites have not crossed it", async () => {
  const settings = { testbed: "regions", clients: "leader", siteBandwidth: "1 Mbit/s", payload: "10 kB" };
  const { rows } = await study(scenario("raft", { ...settings, rate: 50 })).run({
    ...RUN,
    measure: "siteDataRate",
  });
  assertNear(rows[0].measures.siteDataRate?.mean, 2e6);
});

slow("a formula for bytes that differs is said to omit the packet headers", async () => {
  const { rows } = await study(scenario("primary-backup", { payload: "100 B", transport: "tcp" }))
    .compareWith("dataRate = rate * (nodes - 1) * (payload + 2 * headerBytes)")
    .run(RUN);
  assert.equal(rows[0].comparisons[0].verdict, "differs");
  assert.ok(rows[0].predictions[0].notRepresented.includes("framing"));
});

slow("resent packets count as sent and take the link's time, but are received once", async () => {
  const tcp = { nodes: 2, payload: "14 kB", rate: 20, transport: "tcp", bandwidth: "10 Mbit/s" };
  const measure = ["sentBytesPerOperation", "receivedBytesPerOperation(node=1)", "utilization"];
  const { rows } = await study(scenario("primary-backup", { ...tcp, arrivals: "deterministic" }))
    .sweep({ packetLoss: [0, 0.1] })
    .run({ ...RUN, measure });
  const [sent, received, busy] = measure.map(
    (name) => Number(rows[1].measures[name]?.mean) / Number(rows[0].measures[name]?.mean),
  );
  assertNear(sent, 1 / 0.9);
  assertNear(received, 1);
  assertNear(busy, 1 / 0.9);
});

slow("a write is copied to each follower, and once more if a follower forwards it", async () => {
  const measure = [
    "bytesPerOperation",
    "receivedBytesPerOperation(node=1)",
    "sentBytesPerOperation",
    "siteDataRate",
  ];
  const { rows } = await study(scenario("etcd", { payload: "64 KiB", rate: 50, transport: "ideal" }))
    .sweep({ clients: ["leader", "every node"] })
    .run({ ...RUN, measure });
  assertNear(rows[0].measures.bytesPerOperation?.mean, 2 * 65_536);
  assertNear(rows[1].measures.bytesPerOperation?.mean, (8 / 3) * 65_536);
  assertNear(rows[1].measures[measure[1]]?.mean, 65_620);
  assertNear(rows[1].measures.sentBytesPerOperation?.mean, 2 * 65_536);
  assert.equal(rows[0].measures.siteDataRate?.mean, 0);
});

slow(
  "the busiest link has the same load in runs and in batches, and carries no more than its bandwidth",
  async () => {
    const paxos = scenario("multi-paxos", { nodes: 5, ...SLOW_LINK });
    for (const runs of [5, 1]) {
      const result = await study(paxos)
        .sweep({ rate: [300, 900] })
        .run({ ...RUN, runs, operations: 10_000 / runs, measure: ["utilization", "sentDataRate"] });
      const [light, full] = result.rows.map(({ measures }) => measures);
      assertNear(light.utilization?.mean, (4 * 8064 * 8 * 300) / 200e6);
      assertNear(light.sentDataRate?.mean, Number(light.utilization?.mean) * 200e6, 0.001);
      assertNear(full.sentDataRate?.mean, 200e6, 0.001);
      assert.match(
        String(result.table({ verbose: true })),
        /The busiest resource is the outgoing link of node 0/,
      );
    }
  },
);

slow("the utilization of many equal servers is that of one, not the highest of their noise", async () => {
  const pool = scenario("balancer", { servers: 20, policy: "random", serviceTime: "10 ms", rate: 1000 });
  const { rows } = await study(pool).run({
    ...RUN,
    runs: 20,
    operations: 2000,
    warmUp: 500,
    measure: "utilization",
  });
  assertNear(rows[0].measures.utilization?.mean, 0.5, 0.08);
});

slow("the highest CPU utilization of 50 equal servers is that of one, in a row and over time", async () => {
  // Each server gets 400 requests per second, of 1 ms each. The plain maximum is about 52%.
  const measure = "cpuUtilisationMax";
  const pool = scenario("balancer", { servers: 50, policy: "random", rate: 20_000, measure });
  const result = await study(pool).run({ seed: 1, workers: 1, progress: false, runs: 20 });
  const { estimate, low, high } = result.record({}, measure);
  assert.ok(low <= 0.4 && 0.4 <= high, `${low} to ${high}`);
  assertNear(estimate, 0.4, 0.1);
  const later = result.overTime(measure, { interval: "100 ms" }).slice(1);
  assertNear(later.reduce((total, one) => total + one.estimate, 0) / later.length, 0.4, 0.15);
});

slow("an idle cluster has rates, but nothing per request", async () => {
  const idle = (measure: string) =>
    study(
      scenario("raft", {
        clients: "none",
        duration: "10 s",
        heartbeatInterval: "100 ms",
        bandwidth: "1 Mbit/s",
        transport: "ideal",
        measure,
      }),
    );
  const options = { seed: 1, workers: 1, progress: false, runs: 5 };
  assertNear((await idle("totalMessageRate").run(options)).record().estimate, 40, 0.05);
  const heartbeats = "egressUtilisation = (nodes - 1) * headerBytes / heartbeatInterval / bandwidth";
  assert.equal(
    (await idle("egressUtilisation").compareWith(heartbeats).run(options)).record().verdict,
    "agrees",
  );
  for (const name of ["messagesPerOperation", "bytesPerOperation"])
    await assert.rejects(idle(name).run(options), /needs clients; without them, measure totalMessageRate/);
  await assert.rejects(idle("sentDataRate(node=3)").run(options), /must name a node of the system/);
});

slow("a formula's utilization is judged only on request, or if it predicts nothing else", async () => {
  const load = "S = (nodes - 1) * payload / bandwidth; utilization = rate * S";
  const both = formula(
    "Mine",
    `${load}; commitLatency = rtt + S / 2 + utilization / (1 - utilization) * S / 2`,
  );
  const paxos = study(scenario("multi-paxos", { nodes: 5, ...SLOW_LINK, rate: 300 }));
  const judged = async (model: typeof both | string, options = {}): Promise<string[]> =>
    (await paxos.compareWith(model).run({ ...RUN, operations: 2000, ...options })).rows[0].comparisons.map(
      ({ measure, verdict }) => `${measure} ${verdict}`,
    );
  assert.match(String(await judged(both)), /^commitLatency \w+$/);
  assert.ok((await judged(both, { measure: "utilization" })).includes("utilization agrees"));
  for (const model of [load, formula(load)]) assert.deepEqual(await judged(model), ["utilization agrees"]);
});

slow(
  "a user's own quantity keeps its name, and a formula may predict a rate of bytes or a computed column",
  async () => {
    const own = simulation("sender", { size: "1000 B", rate: "100/s" }, (sim) =>
      sim.arrivals(function* () {
        sim.count("sent [B]", sim.settings.size);
        sim.record("utilization [s]", 7);
        yield* sim.sleep("1 ms");
      }),
    );
    const result = await study(own).run({ ...RUN, operations: 2000, measure: ["sent.rate", "utilization"] });
    assert.deepEqual(
      [result.record({}, "utilization").estimate, result.record({}, "utilization").unit],
      [7, "s"],
    );
    const { prediction, verdict } = result.compareWith(formula("Sent", "sent.rate = rate * size")).record();
    assert.deepEqual([prediction, verdict], [800_000, "agrees"]);
    const raft = await study(scenario("raft", { payload: "10 kB", transport: "ideal" })).run({
      ...RUN,
      operations: 2000,
    });
    const withOut = raft
      .withColumn("out = egressUtilisation * bandwidth")
      .compareWith(formula("Out", "out = 2 * rate * payload"));
    const out = withOut.record({}, "out");
    assert.deepEqual([out.prediction, out.verdict], [160e6, "agrees"]);
    assert.equal(withOut.largestError(), Math.abs(out.error));
  },
);

slow("the load can be sized, and compared between designs", async () => {
  const raft = study(scenario("raft", { payload: "8 kB", bandwidth: "200 Mbit/s", rate: 300 }));
  const options = { seed: 1, workers: 1, progress: false, operations: 400 };
  const compared = await raft.difference(
    { three: { nodes: 3 }, five: { nodes: 5 } },
    { ...options, measure: "bytesPerOperation" },
  );
  assert.match(String(compared), /bytes ?[pP]er ?[oO]peration/);
  const sized = await raft.size(
    { bandwidth: ["50 Mbit/s", "100 Mbit/s", "400 Mbit/s"] },
    {
      seed: 1,
      workers: 1,
      progress: false,
      meet: { utilization: 0.5 },
    },
  );
  assert.match(String(sized), /100 Mbit\/s/);
});

thorough(
  "the work per request counts the bytes that cross the network, whatever delays a request",
  async () => {
    const etcd = study(scenario("etcd", { payload: "64 KiB", rate: 50, clients: "every node" }));
    const { rows } = await etcd.perRequest({ progress: false });
    const received = rows.find(({ role, quantity }) => role === "follower" && quantity === "bytes received");
    assertNear(received?.simulated?.mean, 65_620, 0.01);
  },
);

slow("a single decision has the load of its whole run", async () => {
  const measure = ["utilization", "totalMessagesPerOperation"];
  const [{ measures }] = (
    await study(scenario("paxos", { clients: "node 0" })).run({
      seed: 1,
      runs: 5,
      workers: 1,
      progress: false,
      measure,
    })
  ).rows;
  assert.ok(Number(measures.utilization?.mean) >= Number(measures.cpuUtilisationMax?.mean));
  // Two round trips to two acceptors. The run ends while the announcements are still queued at the link.
  assertNear(measures.totalMessagesPerOperation?.mean, 8, 0.02);
});

costly("the work per request is the same behind an overloaded link", async () => {
  const { rows } = await study(scenario("raft", { payload: "64 KiB", rate: 1500 })).perRequest({
    progress: false,
  });
  const bytes = (role: string, quantity: string): number | undefined =>
    rows.find((row) => row.role === role && row.quantity === quantity)?.simulated?.mean;
  assertNear(bytes("leader", "bytes sent"), 2 * 65_600, 0.01);
  assertNear(bytes("follower", "bytes received"), 65_600, 0.01);
  // The request, and two acknowledgments.
  assertNear(bytes("leader", "bytes received"), 65_600 + 2 * 64, 0.01);
  assertNear(bytes("leader", "messages received"), 3, 0.01);
});

costly("the messages per request are those of a sweep, plus those of the clients at a node", async () => {
  for (const [more, local] of [
    [{ headerBytes: 0, clients: "leader" }, 1],
    [{ testbed: "lan" }, 0],
  ] as const) {
    const subject = study(scenario("raft", more));
    const { rows } = await subject.perRequest({ progress: false });
    for (const way of ["sent", "received"]) {
      const measure = `${way}MessagesPerOperation`;
      const swept = (await subject.run({ ...RUN, measure, operations: 500 })).rows[0].measures[measure];
      const leader = rows.find(({ role, quantity }) => role === "leader" && quantity === `messages ${way}`);
      assertNear(leader?.simulated?.mean, Number(swept?.mean) + local, 0.01);
    }
  }
});

slow(
  "a default model predicts the busiest link, unless it leaves out traffic or a disk could be busier",
  async () => {
    const predicted = async (name: string, more = {}): Promise<number | null> => {
      const settings = {
        ...SLOW_LINK,
        rate: 300,
        measure: "utilization",
        ...more,
      };
      const { model, prediction } = (
        await study(scenario(name, settings)).run({ ...RUN, operations: 50 })
      ).record();
      return model && Number.isFinite(prediction) ? prediction : null;
    };
    assertNear((await predicted("raft")) ?? 0, (2 * 8064 * 8 * 300) / 200e6, 0.01);
    assert.equal(await predicted("raft", { fsync: "2 ms", groupCommit: false }), null);
    // Each of three nodes coordinates 100 transactions per second, which send 4/3 values to other nodes.
    assertNear(
      (await predicted("transaction-store", { clients: "every node" })) ?? 0,
      (100 * (4 / 3) * 8000 * 8) / 200e6,
      0.07,
    );
    for (const measure of ["utilization", "egressUtilisationMax"])
      assert.equal(await predicted("crdt", { measure }), null);
  },
);

slow("the records of single runs have the metrics of load, and their mean is the row's", async () => {
  const measure = ["dataRate", "replicaLag"];
  const result = await study(scenario("primary-backup", { mode: "asynchronous" })).run({ ...RUN, measure });
  for (const metrics of measure) {
    const total = result.records({ runs: true, metrics }).reduce((all, { value }) => all + Number(value), 0);
    assertNear(total / RUN.runs, result.record({}, metrics).estimate, 1e-9);
  }
});

slow("the utilization is that of the named resource, also if runs do not sample it", async () => {
  const cases = [
    ["raft", { pipeline: 1, rtt: "10 ms", rate: 60 }, [], "leader's pipeline"],
    [
      "raft",
      { pipeline: 1, rtt: "10 ms", rate: 60, timeout: "1 s" },
      ["crash node=2 at=1s"],
      "leader's pipeline",
    ],
    ["mutex", { hold: "10 ms", rtt: "0.1 ms", keys: 1, rate: 60 }, [], "lock"],
  ] as const;
  for (const [system, settings, faults, resource] of cases) {
    const result = await study(scenario(system, settings as never, [...faults])).run({
      ...RUN,
      measure: "utilization",
    });
    const { estimate, verdict } = result.record();
    assertNear(estimate, 60 * 0.01, 0.08);
    assert.equal(verdict, null, "a model of CPUs and links claims nothing here");
    assert.match(String(result.table()), new RegExp(`The busiest resource is the ${resource}`));
  }
});

slow(
  "the busiest of many shards gets an interval that covers, with or without a hot one, also under a fault",
  async () => {
    for (const [hot, faults] of [
      [1.2, []],
      [1, []],
      [1.2, ["pause node=1 at=1s lasts=1ms"]],
    ] as const) {
      const rate = 50 * (19 + hot);
      const shards = simulation(`shards${hot * 10}${faults.length}`, { rate, nodes: 2 }, (sim) => {
        sim.onNode(1, function* () {
          yield* sim.receive();
        });
        const all = Array.from({ length: 20 }, () => sim.resource("shard", 1));
        const weights = all.map((_, i) => (i === 7 ? hot : 1));
        sim.arrivals(function* () {
          yield* sim.random.pick(all, weights).use("exponential(mean=10 ms)");
        });
      });
      const subject = study(scenario(shards, {}, [...faults]));
      const result = await subject.run({
        ...RUN,
        seed: 2,
        runs: 20,
        operations: 2500,
        measure: "utilization",
      });
      const { estimate, low, high } = result.record();
      assert.ok(low <= hot / 2 && hot / 2 <= high && high - low < 0.15, `${hot}: ${low} to ${high}`);
      assertNear(estimate, hot / 2, 0.06);
    }
  },
);

slow("without clients, the traffic and the utilizations leave out the warm-up", async () => {
  const feed = simulation(
    "feed",
    { nodes: 2, transport: "ideal", duration: "20 s", warmUp: "5 s" },
    (sim) => {
      sim.onNode(1, function* () {
        for (;;) yield* sim.receive();
      });
      sim.onNode(0, function* () {
        for (sim.send(1, "data", 1e7); ; sim.send(1, "data", 1e4)) yield* sim.sleep(0.1);
      });
    },
  );
  const metrics = ["dataRate", "egressUtilisationMax"];
  const result = await study(feed).run({ seed: 1, workers: 1, progress: false, runs: 5, measure: metrics });
  const [dataRate, egress] = result.records({ metrics }).map(({ estimate }) => estimate);
  assertNear(dataRate, 8e5, 0.01);
  assertNear(egress, 8e5 / 1e9, 0.01);
});
