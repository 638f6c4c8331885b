/** Tests sizing with prices, machine types, peak loads, and recovery deadlines. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few, thorough } from "../../cases.fixture.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { rentedMachine, withPrices } from "../../measure/costs/prices.ts";
import { mmc } from "../../models/queueing/mmc.ts";
import { balancer, raft, station } from "../../protocols/builders.ts";
import { study } from "../../study/study.ts";
import { atPeak } from "./loads.ts";

const quiet = { seed: 3, progress: false } as const;

/** Each machine type's service time in seconds, and its price in US dollars per hour. */
const MACHINES = { slow: [0.02, 0.05], middling: [0.012, 0.08], fast: [0.01, 0.2] } as const;

test("the cheapest machine type and count match those from Erlang C and the prices", async () => {
  const rate = 500;
  const limit = 0.03;
  const costs = Object.entries(MACHINES).map(([machine, [serviceTime, price]]) => {
    let servers = Math.floor(rate * serviceTime) + 1;
    while (mmc({ arrivalRate: rate, serviceTime, servers }).responseTime > limit) servers++;
    return { machine, servers, cost: servers * price };
  });
  const [{ machine, servers }] = costs.sort((a, b) => a.cost - b.cost);
  const found = await study<{ servers: number; machine: keyof typeof MACHINES }>({
    system: (p) =>
      station({
        network: networks.lan({ nodes: 1, rtt: 0 }),
        servers: p.servers,
        serviceTime: MACHINES[p.machine][0],
      }),
    workload: workload.poisson(rate),
  }).size(
    { servers: [1, 30], machine: { values: Object.keys(MACHINES) } },
    {
      ...quiet,
      meet: { clientLatency: limit },
      // A station is billed as a single node, so multiply the price by its number of servers.
      price: (p: { servers: number; machine: keyof typeof MACHINES }) => p.servers * MACHINES[p.machine][1],
    },
  );
  assert.deepEqual(found.answer, { servers, machine });
  assert.match(found.headline, new RegExp(`^${servers} servers, ${machine}, \\$`));
});

test("prices come from a dated table, and the error for an unknown region lists the available ones", () => {
  assert.deepEqual(rentedMachine("aws/c7i.large@eu-central-1"), {
    name: "aws/c7i.large@eu-central-1",
    vcpu: 2,
    memoryGiB: 4,
    perHour: 0.10185,
    date: "2025-04",
  });
  assert.throws(() => rentedMachine("aws/c7i.large@mars"), /unknown machine .*aws\/c7i\.large@us-east-1/);
});

test("cross-region traffic is billed per GB for both replicated copies of each write", async () => {
  const system = raft({
    network: networks.fromMatrix({
      sites: ["a", "b"],
      rtt: [
        [0, 0.1],
        [0.1, 0],
      ],
      place: { a: 1, b: 2 },
    }),
  });
  const machine = 0.1;
  const perGB = 0.02;
  const payload = 10_000;
  const rate = 50;
  const result = await study({
    system: withPrices(system, { machine, traffic: perGB }),
    workload: workload.poisson(rate, { payload }),
  }).run({ ...quiet, operations: 1000, measure: "monthlyCost", precision: 0.2 });
  const mean = result.rows[0].measures.monthlyCost?.mean ?? 0;
  const month = 730 * 3600;
  const expected = 3 * machine * 730 + ((rate * month * 2 * payload) / 1e9) * perGB;
  assert.ok(mean > expected && mean < 1.05 * expected, `got ${mean}, expected ${expected} plus headers`);
});

test("an autoscaled fleet is priced by its machine time, not by its maximum size", async () => {
  const fleets = study<{ servers: number; fleet: string }>({
    system: ({ servers, fleet }) =>
      balancer({
        network: networks.lan({ nodes: servers + 1, rtt: 0 }),
        serviceTime: 0.05,
        ...(fleet === "autoscaled" ? { autoscaler: "kubernetes", scaleFrom: 2 } : {}),
      }),
    workload: workload.poisson(20),
  });
  // Ten fixed servers cost $365. The autoscaler keeps two servers at twice the price, which cost $146.
  const { answer, cost } = await fleets.size(
    { servers: [10, 11], fleet: { values: ["fixed", "autoscaled"] } },
    { ...quiet, meet: "clientLatency <= 1 s", price: ({ fleet }) => (fleet === "fixed" ? 0.05 : 0.1) },
  );
  assert.deepEqual([answer?.fleet, cost?.perMonth.toFixed(0)], ["autoscaled", "146"]);
});

thorough("health checks remove a dead server, so the target holds again within 13 seconds", async () => {
  const servers = study({
    system: ({ count }) =>
      balancer({ network: networks.lan({ nodes: count + 1, rtt: 0 }), policy: "random", serviceTime: 0.1 }),
    workload: workload.poisson(20),
  });
  const meet = "clientLatency <= 250 ms";
  const enough = await servers.size({ count: [1, 12] }, { ...quiet, meet });
  assert.deepEqual(enough.answer, { count: 4 }, "M/M/1 each: 0.1/(1 - 2/4) = 0.2 s");
  for (const survive of few(["1 server within 13 s", "1 server"]))
    assert.deepEqual((await servers.size({ count: [1, 12] }, { ...quiet, meet, survive })).answer, {
      count: 5,
    });
});

thorough("a non-numeric candidate must pass every scenario, not just the last one", async () => {
  const places: Record<string, Record<string, number>> = {
    a: { a: 3, b: 0 },
    b: { a: 0, b: 3 },
    both: { a: 2, b: 3 },
  };
  const rtt = [
    [0.001, 0.01],
    [0.01, 0.001],
  ];
  const group = study<{ home: string }>({
    system: ({ home }) =>
      raft({ network: networks.fromMatrix({ sites: ["a", "b"], rtt, place: places[home] }) }),
    workload: workload.poisson(100),
  });
  const homes = { home: { values: Object.keys(places) } };
  const options = { ...quiet, meet: "clientLatency <= 1 s" };
  assert.deepEqual((await group.size(homes, { ...options, survive: "a" })).answer, { home: "b" });
  const none = await group.size(homes, { ...options, survive: ["a", "b"] });
  assert.match(none.headline, /^No: no home meets clientLatency <= 1 s in every scenario\.$/);
});

test("the peak of a schedule is its highest rate, and the peak of a trace is its busiest window", () => {
  const day = workload.schedule(
    [
      { at: 0, rate: 100 },
      { at: 43_200, rate: 900 },
    ],
    { every: "24 h" },
  );
  assert.deepEqual(atPeak(day).arrivals, { process: "poisson", rate: 900 });
  const instants = [
    ...Array.from({ length: 2000 }, (_, i) => i),
    ...Array.from({ length: 3000 }, (_, i) => 2000 + i / 10),
  ];
  const { arrivals } = atPeak(workload.replay(instants));
  assert.ok(arrivals.process === "replay" && Math.abs(arrivals.rate - 10) < 0.01);
});
