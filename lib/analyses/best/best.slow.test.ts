import assert from "node:assert/strict";
import { test } from "node:test";
import { RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { relayTree } from "../../derive/protocols.fixture.ts";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { costly } from "../../slow.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false } as const;
const SHORT = { ...RUN, operations: 200, warmUp: 20, measure: "utilization" } as const;
const tree = study(scenario(relayTree, { rtt: "1 ms", payload: "4 kB", transport: "ideal", rate: 500 }));
const at13 = tree.sweep({ nodes: [13] });

test("the derived capacity of a tree peaks where the leader and a relay send equally much", async () => {
  const result = await tree.sweep({ nodes: [7, 13] }).best("relays", RUN);
  assert.deepEqual(
    result.rows.map(({ value, status, neighbors }) => [value, status, neighbors.map((one) => one.value)]),
    [
      [2, "confirmed", [1, 3, 4, 6]],
      [3, "confirmed", [1, 2, 4, 5, 8, 12]],
    ],
  );
  near(Number(result.rows[1].simulated?.mean), 125e6 / (3 * 4064), 0.02);
  assert.match(String(result), /the solution gives 2 and 3: relays = \(sqrt\(4 \* nodes - 3\) - 1\) \/ 2$/m);
  assert.match(String(result[RICH_DISPLAY]()["text/markdown"]), /\\sqrt\{4\\, n-3\}/);
  const { x, y } = result.plot().data.at(-1) as { x: number[]; y: number[] };
  assert.deepEqual(
    [x, y],
    [
      [7, 13],
      [2, 3],
    ],
  );
});

test("the simulation overrules a wrong formula, and the result names both values", async () => {
  const result = await at13
    .compareWith("utilization = rate * cpuSend * max(relays, 36 / relays)")
    .best("relays", SHORT);
  assert.deepEqual(
    [result.confirmed, result.rows[0].value, result.rows[0].preferred, result.rows[0].equation],
    [true, 3, 6, null],
  );
  assert.match(
    String(result),
    /^A search by simulation .* relays = 3\..*\nAt this point, the formula prefers relays = 6,/,
  );
});

test("swept values are the candidates, and the end of a range is named", async () => {
  const model = "utilization = rate * (nodes / relays) * payload / bandwidth";
  const result = await at13.sweep({ relays: [2, 1] }).best("relays", { ...SHORT, model });
  assert.deepEqual([result.rows.length, result.rows[0].value, result.confirmed], [1, 2, true]);
  assert.match(String(result), /highest that was searched/);
});

test("bad input is rejected before any run", async () => {
  const model = "capacity = 1 / rtt";
  for (const [setting, options, message] of [
    ["relay", {}, /unknown setting "relay".*did you mean relays/],
    ["rtt", {}, /rtt needs a range/],
    [{ relays: [1, 3], nodes: [5, 7] }, {}, /best needs one setting/],
    ["relays", { mesure: "x" }, /unknown option "mesure"/],
    ["relays", { tolerance: 3 }, /tolerance must be/],
    ["relays", { measure: "utilization(role=relai)" }, /unknown role "relai"/],
    ["relays", { model }, /capacity does not change with relays/],
    ["relays", { model, measure: "commitLatency" }, /must predict commitLatency/],
  ] as const)
    await assert.rejects(at13.best(setting, { ...RUN, ...options } as never), message);
});

test("a crossover of two written formulas has their equation and its solution", async () => {
  const models = {
    raft: "clientLatency = 2 * rtt + 4 * payload / bandwidth",
    chain: "clientLatency = 3 * rtt + 2 * payload / bandwidth",
  };
  const result = await study(
    scenario(["raft", "chain"], { rtt: "1 ms", rate: 10, operations: 20, warmUp: 5 }),
  ).crossover({
    ...RUN,
    over: { payload: "50kB:80kB" },
    models,
    grid: 2,
    refine: 1,
    runs: 5,
  });
  const { predicted, equation } = result.crossings[0];
  near(Number(equation?.solution?.value), 62_500, 1e-9);
  near(Number(predicted), 62_500, 1e-3);
  assert.match(result.headline, /above payload = 62\.5 kB/);
  assert.match(String(result), /The solution gives 62\.5 kB: payload = rtt \* bandwidth \/ 2$/m);
});

test("a crossover derives one formula for each side", async () => {
  const designs = {
    near: "multi-paxos rtt=1ms bandwidth=100Mbit/s",
    far: "multi-paxos rtt=5ms bandwidth=1Gbit/s",
  };
  const settings = { nodes: 3, transport: "ideal", rate: 0.1, operations: 20, warmUp: 5 };
  const both = study(scenario(designs, settings)).compareWith("derived");
  const result = await both.crossover({
    ...RUN,
    over: { payload: "10kB:100kB" },
    grid: 2,
    refine: 1,
    runs: 5,
  });
  const [{ above, status, predicted, equation }] = result.crossings;
  assert.deepEqual([above, status], ["far", "confirmed"]);
  // A write crosses the client's link and one follower's, which must make up for 4 ms.
  const payload = 0.004 / (2 * (8 / 1e8 - 8 / 1e9));
  near(Number(predicted), payload, 0.01);
  near(Number(equation?.solution?.value), payload, 0.01);
});

const raft = study(scenario("raft", { nodes: 5, payload: "100 B", clients: "leader" }));

costly("the range of a count grows until the metric levels off", async () => {
  const { rows, confirmed } = await raft.best("batchMax", RUN);
  // However large a batch is, each request takes 10 us of the leader's CPU.
  near(Number(rows[0].simulated?.mean), 1e5, 0.03);
  assert.ok(confirmed && rows[0].neighbors.some(({ value }) => value > Number(rows[0].value)));
});

costly("a capacity that saturated probes do not reach still guides the search", async () => {
  const pig = study(scenario("pig-paxos", { nodes: 21, payload: "2 kB" })).sweep({ groups: [1, 2, 3] });
  const [{ value, status, simulated }] = (await pig.best("groups", RUN)).rows;
  assert.deepEqual([value, status], [1, "confirmed"]);
  // The leader handles four messages per request, at 5 us each.
  near(Number(simulated?.mean), 50_000, 0.1);
});

test("a computed time may be negative", async () => {
  const slack = study(scenario("raft", { rate: 200, batchMax: 10 })).withColumn(
    "slack = 0.1 ms - commitLatency",
    { better: "higher" },
  );
  const options = { ...SHORT, measure: "slack", model: "slack = 0.1 ms - rtt - batchDelay" };
  assert.equal((await slack.best({ batchDelay: "1 ms:5 ms" }, options)).rows[0].value, 0.001);
});
