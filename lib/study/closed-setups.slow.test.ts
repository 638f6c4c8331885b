/** Closed forms in the setups that papers use. Expected values come from the arithmetic beside them. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../../scripts/tests/laws/laws.fixture.ts";
import { thorough } from "../cases.fixture.ts";
import { tree } from "../derive/topologies.fixture.ts";
import { formula, scenario, study } from "../index.ts";
import { costly } from "../slow.fixture.ts";

const RUN = { seed: 11, workers: 1, progress: false, runs: 5, operations: 1500 } as const;

type Axes = Record<string, (number | string)[]>;

const derived = (
  system: string | typeof tree,
  settings: Record<string, number | string | string[]>,
  axes: Axes,
  options: object = {},
) =>
  study(scenario(system as string, settings))
    .sweep(axes)
    .compareWith("derived")
    .run({ ...RUN, ...options });

type Result = Awaited<ReturnType<typeof derived>>;

const comparisonsOf = ({ rows }: Result, metric: string) =>
  rows.map(({ comparisons }) =>
    comparisons.find(({ measure, prediction }) => measure === metric && prediction),
  );

function assertPredicts(result: Result, metric: string, wanted: readonly number[], tolerance: number): void {
  const found = comparisonsOf(result, metric).map((one) => Number(one?.prediction));
  assert.equal(found.length, wanted.length);
  for (const [i, value] of wanted.entries())
    assert.ok(Math.abs(found[i] / value - 1) <= tolerance, `${metric} is ${found[i]}, and not ${value}`);
}

/** Checks that one set of formulas is within a tolerance of every simulated metric. Returns its text. */
function assertHolds(result: Result, tolerance: number): string {
  assert.equal(result.closedForms.length, 1, String(result.closedForms));
  for (const { measure } of result.facts.measures)
    for (const one of comparisonsOf(result, measure))
      assert.ok(
        Math.abs(Number(one?.error)) <= tolerance,
        `${measure}: ${one?.error}\n${result.closedForms}`,
      );
  return result.closedForms[0].text;
}

thorough("over TCP, all copies finish together, and packets have headers", async () => {
  const axes = { nodes: [3, 7], bandwidth: [1e8, 1e9], rate: [50, 200] };
  const result = await derived("raft", { rtt: "2 ms", payload: "8 kB", transport: "tcp" }, axes, {
    runs: 10,
  });
  const copies = result.rows.map(
    ({ point }) => (1.067 * (Number(point.nodes) - 1) * 8064 * 8) / Number(point.bandwidth),
  );
  const loads = result.rows.map(({ point }, i) => Number(point.rate) * copies[i]);
  assertPredicts(result, "utilization", loads, 0.01);
  const latencies = copies.map((time, i) => 0.00203 + time + (loads[i] * time) / (2 * (1 - loads[i])));
  assertPredicts(result, "commitLatency", latencies, 0.02);
  assert.match(result.closedForms[0].text, /packetFactor/);
});

test("over TCP, copies of a few packets still leave in turn", async () => {
  const settings = { rtt: "2 ms", payload: "2 kB", bandwidth: "100 Mbit/s", transport: "tcp" };
  const result = await derived("multi-paxos", settings, { nodes: [5, 9], rate: [200] });
  assert.match(assertHolds(result, 0.05), /\(floor\(nodes \/ 2\) \+ 1\) \* \(?payload/);
});

thorough("on a LAN, the delay is counted, and the clients' has its own symbol", async () => {
  const result = await derived("multi-paxos", { testbed: "lan" }, { nodes: [3, 5, 7], rate: [2000, 9000] });
  assert.match(assertHolds(result, 0.06), /clientLatency = rtt \+ .*clientDelay/);
});

thorough("across regions, the network's delay is one symbol, with a value for each size", async () => {
  const settings = {
    testbed: "regions",
    sites: ["Frankfurt", "London", "Madrid"],
    within: "data/rtt/ibm-cloud-zones-2026.csv",
    jitter: 0.02,
    clients: "leader",
    keys: 1,
    payload: "100 KiB",
    cpuReceive: "20 us",
    fsync: "p50 1 ms, p99 6 ms",
  };
  const result = await derived(
    "raft",
    settings,
    { nodes: [3, 5, 9], bandwidth: [4e8, 1e9], rate: [30] },
    { runs: 10 },
  );
  const text = assertHolds(result, 0.05);
  assert.ok(text.split("\n").length <= 6, text);
  assert.match(text, /commitLatency = pathDelay \+ fsync \+ /);
  const values = result.closedForms[0].symbols.find(({ name }) => name === "pathDelay")?.values ?? [];
  assert.deepEqual(
    values.map((one) => [Math.round(Number.parseFloat(one)), one.at(-1)]),
    [
      [13, "3"],
      [13, "5"],
      [13, "9"],
    ],
  );
});

costly("a timer's batches share their work by their mean size", async () => {
  const settings = { nodes: 5, payload: "100 B", rate: 15_000, batchDelay: "0.5 ms", transport: "ideal" };
  const result = await derived("raft", settings, { batchMax: [1, 4, 16, 64] });
  const loads = [1, 4, 8.5, 8.5].map((batch) => 15_000 * (10e-6 + 40e-6 / batch));
  assertPredicts(result, "utilization", loads, 0.01);
  assert.match(assertHolds(result, 0.1), /capacity = 1 \/ max\(D_request \+ D_batch \/ batchMax, /);
});

thorough(
  "batches without a timer are single requests at a light load, whatever the other points",
  async () => {
    const result = await derived("etcd", {}, { rate: [500, 2000, 6000] });
    assertHolds(result, 0.1);
  },
);

thorough("reads that return the stored value load the link", async () => {
  const settings = {
    payload: "8 kB",
    readShare: 0.9,
    transport: "ideal",
    rate: 1000,
    clients: "leader",
    keys: 1,
  };
  const result = await derived("quorum-store", settings, { nodes: [5, 9] });
  assertPredicts(
    result,
    "utilization",
    [4, 8].map((copies) => 900 * copies * 8064 * 8e-9),
    0.02,
  );
  assertHolds(result, 0.1);
});

test("closed-loop users have the two bounds, and a throughput", async () => {
  const result = await derived("raft", { nodes: 5 }, { users: [1, 4, 16, 64] });
  assertPredicts(result, "commitLatency", [553e-6, 553e-6, 16 * 50e-6, 64 * 50e-6], 0.02);
  assertPredicts(result, "throughput", [1 / 553e-6, 4 / 553e-6, 20_000, 20_000], 0.02);
});

thorough("users who think for random times wait near the knee", async () => {
  const result = await derived(
    "chain",
    { nodes: 4, payload: "16 kB", think: "exponential(mean=1 ms)" },
    { users: [4, 16, 24, 64] },
  );
  assert.match(assertHolds(result, 0.1), /sqrt/);
});

test("a count without an exact form is marked everywhere, and the text stays a formula", async () => {
  const settings = { payload: "20 kB", rate: 100, transport: "ideal" };
  const [form] = (await derived(tree, settings, { nodes: [7, 15] }, { operations: 300 })).closedForms;
  assert.deepEqual(form.approximate, ["commitLatency"]);
  assert.deepEqual(form.text.match(/^\w+(?= ≈)/gm), form.approximate);
  assert.equal(form.latex.match(/\\approx/g)?.length, 1);
  assert.deepEqual(form.fitted, {});
  assert.match(formula(form.text).latex("commitLatency"), /^T \\approx /);
});

test("a fitted factor is a named constant with its value", async () => {
  const settings = { payload: "16 kB", fsync: "4 ms", transport: "ideal" };
  const [form] = (await derived("chain", settings, { nodes: [4, 7], rate: [800, 4600] }, { operations: 200 }))
    .closedForms;
  const value = form.fitted?.a_1;
  assert.ok(form.text.includes(`a_1 = ${value}\n`), form.text);
  assert.match(
    String(form.symbols.find(({ name }) => name === "a_1")?.meaning),
    new RegExp(`fitted as ${value}$`),
  );
  assert.doesNotMatch(form.text, /≈/);
});

costly("a quorum of one needs no round trip, and gets its own formula", async () => {
  const result = await derived(
    "quorum-store",
    { nodes: 5, rtt: "2 ms" },
    { write: [1, 3, 5] },
    { operations: 200 },
  );
  assertPredicts(result, "commitLatency", [39.4e-6, 2.06e-3, 2.08e-3], 0.02);
});

test("a refuted formula is called so first, and no paper prints it by accident", async (t) => {
  const settings = { transport: "tcp", packetLoss: 0.05, rtt: "10 ms", payload: "30 kB" };
  const result = await derived("primary-backup", settings, { rate: [1, 2] }, { operations: 300 });
  assert.match(String(result.closedForms), /^Closed forms of .*:\nNo short formula holds for /);
  assert.match(String(result.closedForms), /Left out of the formulas: packetLoss\./);
  const folder = scratchFolder(t);
  await result.export(folder, { formats: ["tex"] });
  const tex = readFileSync(join(folder, "equations.tex"), "utf8");
  assert.match(tex, /^% \\begin\{equation\}/m);
  assert.doesNotMatch(tex, /^[^%\n]*(&=|\\begin)/m);
});

test("a hand-written model predicts the loads that it computes", async () => {
  const cases = [
    ["log", { payload: "5 kB", rate: 2000, transport: "ideal" }, 0.24],
    ["commit-wait", { nodes: 2, rate: 10_000 }, 0.2],
    ["lock-service", { rate: 17.35 }, 0.2],
    ["raft", { nodes: 5, payload: "100 B", batchDelay: "0.5 ms", batchMax: 16, rate: 16_000 }, 0.231],
  ] as const;
  for (const [system, settings, load] of cases) {
    const result = await study(scenario(system, settings)).run({
      ...RUN,
      operations: 200,
      measure: "utilization",
    });
    assertPredicts(result as Result, "utilization", [load], 0.02);
  }
});

test("a chain's head does not pay for the tail's replies", async () => {
  const settings = {
    nodes: 5,
    payload: "500 B",
    batchMax: 64,
    batchDelay: "0.2 ms",
    transport: "ideal",
    rate: 115_000,
  };
  const { rows } = await study(scenario("chain", settings)).run({ ...RUN, operations: 5000 });
  assert.equal(rows[0].state, "steady");
});

thorough("batches save the same work wherever the clients are", async () => {
  const settings = { testbed: "zones", batchMax: 16, batchDelay: "1 ms" };
  const result = await derived("raft", settings, { rate: [1000, 10_000, 40_000] });
  // A request takes 10 us, and a batch of 2, 11, or 16 takes 20 us more.
  assertPredicts(result, "utilization", [0.02, 0.1182, 0.45], 0.03);
  assert.deepEqual(result.closedForms[0].approximate, []);
});

costly("across regions, the TCP window is a resource", async () => {
  const result = await derived("raft", { testbed: "regions", payload: "10 kB" }, { rate: [300, 1000] });
  // The window of 3 MiB holds the writes of one round trip to Tokyo, which takes 141 ms.
  const demand = (10_000 * 0.141) / (3 * 2 ** 20);
  assertPredicts(result, "utilization", [300 * demand, 1000 * demand], 0.02);
  assert.match(assertHolds(result, 0.06), /windowDelay \/ tcpWindow/);
  assert.deepEqual(result.closedForms[0].fitted, {});
});

thorough("no count is negative in a small cluster", async () => {
  const axes = { nodes: [3, 5, 7], payload: [1000, 20_000] };
  const result = await derived("raft", { testbed: "lan", rate: 500 }, axes);
  assert.match(assertHolds(result, 0.06), /clientLatency [=≈] rtt \+ /);
  assert.doesNotMatch(String(result.table()), /factor of 8/);
});

thorough("a timer's batches count even if they spare the busiest link nothing", async () => {
  const settings = { payload: "2 kB", batchDelay: "2 ms", batchMax: 4 };
  const result = await derived("raft", settings, { rate: [500, 10_000] });
  assert.match(assertHolds(result, 0.1), /meanBatch/);
});

thorough("the users' lower bound holds although the sweep never reaches it", async () => {
  const result = await derived("raft", { payload: 200, rtt: "0.5 ms" }, { users: [64, 128] });
  const law = formula(result.closedForms[0].text);
  const given = {
    users: 1,
    think: 0,
    nodes: 3,
    rtt: 5e-4,
    cpuSend: 5e-6,
    cpuReceive: 5e-6,
    payload: 200,
    bandwidth: 1e9,
  };
  const inputs = Object.entries(given).filter(([name]) => name in law.inputs);
  assert.ok(Math.abs(law(Object.fromEntries(inputs)).commitLatency / 538e-6 - 1) < 0.08);
});

thorough("even arrivals have their own formulas, and a jitter of 0 shares those of the others", async () => {
  const even = await derived(
    "raft",
    { payload: "8 kB", rate: 5000 },
    { arrivals: ["poisson", "deterministic"] },
  );
  assert.deepEqual(
    even.closedForms.map(({ text }) => /\bW\b/.test(text)),
    [true, false],
  );
  const jitter = await derived("raft", { rtt: "10 ms", rate: 200, nodes: 5 }, { jitter: [0, 0.1] });
  assert.match(assertHolds(jitter, 0.05), /commitLatency = pathDelay/);
});

thorough("a lock that limits the capacity is the busiest resource", async () => {
  const result = await derived("mutex", {}, { load: [0.2, 0.6] }, { measure: "utilization" });
  assertPredicts(result, "utilization", [0.2, 0.6], 0.12);
});
