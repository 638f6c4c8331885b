import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { scenario, study } from "../../index.ts";
import { queue } from "../../scenario/queue.fixture.ts";
import { formula, MD1_LATENCY, MM1, RUN } from "../where-it-holds/validity.fixture.ts";

/**
 * A server that takes a constant 1 ms, and one that takes an exponential 0.9 ms on average. Their mean
 * latencies are equal where 0.45ρ² − 0.5ρ + 0.1 = 0, with ρ the rate times 1 ms.
 */
const servers = queue().zip({ serviceScv: [0, 1], serviceTime: ["1 ms", "0.9 ms"] });
const [FIRST, SECOND] = [-1, 1].map((sign) => (1000 * (0.5 + sign * Math.sqrt(0.07))) / 0.9);
const pair = study({
  system: (p) => servers.systemAt(servers.points()[p.server === "steady" ? 0 : 1]),
  workload: (p) => servers.workloadAt({ rate: p.rate }),
}).sweep({ server: ["steady", "fast"] });
const MD1 = formula("md1Latency", MD1_LATENCY);
const exact = pair
  .compareWith(MD1, { tolerance: 0.05, where: { server: "steady" } })
  .compareWith(MM1, { tolerance: 0.05, where: { server: "fast" } });
const SEARCH = { ...RUN, over: { rate: [50, 600] }, grid: 2, refine: 8, maxRuns: 30 } as const;

test("a crossover is solved from the models and confirmed on either side", async () => {
  const result = await exact.crossover({ ...SEARCH, between: "server", margin: 0.5 });
  const [{ predicted, simulated, ...others }, ...more] = result.crossings;
  assert.deepEqual([others, more], [{ below: "fast", above: "steady", status: "confirmed" }, []]);
  assert.ok(Math.abs(Number(predicted) - FIRST) < 0.01, `${predicted}`);
  assert.ok(simulated !== null && simulated.low < FIRST && FIRST < simulated.high);
  assert.match(
    result.headline,
    /^steady beats fast in client latency above rate = 262\/s \(the simulation agrees/,
  );
});

thorough("every crossing of the models is reported, even if the simulation cannot confirm it", async () => {
  const result = await exact.crossover({
    ...SEARCH,
    over: { rate: [50, 880] },
    refine: 1,
    maxRuns: 5,
    margin: 0.001,
  });
  assert.deepEqual(
    result.crossings.map(({ predicted, above, status }) => [Math.round(Number(predicted)), above, status]),
    [
      [Math.round(FIRST), "steady", "undecided"],
      [Math.round(SECOND), "fast", "undecided"],
    ],
  );
});

test("if the simulation contradicts the models, its own crossover is located", async () => {
  const optimistic = formula("optimistic", "S * (1 + rho / (1.33 * (1 - rho)))");
  const late = await pair.crossover({
    ...SEARCH,
    models: { steady: formula("late", "S * (1 + rho / (1.5 * (1 - rho)))"), fast: optimistic },
  });
  const early = await pair.crossover({
    ...SEARCH,
    models: { steady: formula("early", "0.97 * S"), fast: MM1 },
  });
  for (const [{ crossings }, expected] of [
    [late, "unpredicted"],
    [early, "contradicted"],
  ] as const) {
    const [{ status, simulated }] = crossings;
    assert.deepEqual([status, crossings.length], [expected, 1]);
    assert.ok(
      simulated !== null && simulated.low < FIRST && FIRST < simulated.high,
      JSON.stringify(simulated),
    );
    assert.ok(simulated.high - simulated.low < 300);
  }
  assert.match(early.headline, /above rate = 80\.2\/s, but the simulation differs: its winner changes/);
  assert.match(late.headline, /which the models do not predict\.$/);
});

test("a system that serves its load beats an overloaded one", async () => {
  const result = await queue()
    .sweep({ servers: [1, 4] })
    .crossover({ ...SEARCH, over: { rate: [1500, 5000] }, maxRuns: 5 });
  assert.deepEqual(
    result.rows.map(({ winner }) => winner),
    ["servers = 4", null],
  );
  assert.match(
    result.headline,
    /^No crossover from rate = 1500\/s to 5000\/s: servers = 4 beats servers = 1/,
  );
  assert.match(String(result), /Both systems are overloaded at rate = 5000\/s/);
});

thorough("capacities cross where the closed form says, at an integer", async () => {
  // The first system serves 2500 requests per second, and the second 1000 per server.
  const base = queue();
  const sized = study({
    system: (p) => base.systemAt(p.kind === "one" ? { serviceTime: 0.0004 } : { servers: p.servers }),
    workload: base.workloadAt({}),
  }).sweep({ kind: ["one", "many"] });
  const models = { one: "stationLatency", many: "stationLatency" };
  const result = await sized.crossover({ ...SEARCH, over: { servers: [2, 3] }, measure: "capacity", models });
  assert.deepEqual(result.crossings, [
    { below: "one", above: "many", status: "confirmed", predicted: 3, simulated: { low: 2, high: 3 } },
  ]);
  const { first, second } = result.rows[1];
  assert.ok(Math.abs(Number(first.simulated?.mean) / 2500 - 1) < 0.02);
  assert.ok(Math.abs(Number(second.simulated?.mean) / 3000 - 1) < 0.02);
  assert.equal(result.level, 0.95);
  assert.match(String(result.table()), /\nIntervals have 95% confidence, and include the resolution/);
  assert.doesNotMatch(JSON.stringify([String(result.table()), result.plot()]), /operations simulated/);
});

thorough("commit latency is compared only with a warning if it means different things", async () => {
  const both = study(scenario(["raft", "chain"], { rate: "100/s" }));
  const search = { ...SEARCH, over: { payload: "1KiB:2KiB" }, operations: 50, maxRuns: 5 };
  const { warnings } = await both.crossover({ ...search, measure: "commitLatency" });
  assert.match(warnings[0].message, /does not mean the same on both sides: .* 25\d us longer with chain/);
  const partial = { ...formula("partial", "S"), fromSystem: () => ({ S: 0.001, rho: 0 }) };
  await assert.rejects(
    both.crossover({ ...search, models: { chain: partial } }),
    /partial must predict clientLatency, because clients of chain wait 25\d us longer/,
  );
});

test("bad input is rejected before any simulation", async () => {
  const onProgress = (): void => assert.fail("simulated");
  const over = { serviceTime: [0.001, 0.002] };
  for (const [from, options, message] of [
    [queue(), {}, /the study must sweep two systems/],
    [queue().sweep({ servers: [1, 2, 3] }), {}, /servers must have two values/],
    [queue().sweep({ rate: [10, 20] }), { over }, /must have the same workload, but differ in arrivals/],
    [exact, { between: "sever" }, /did you mean server/],
    [exact, { measure: "capacity" }, /capacity does not depend on rate/],
    [exact, { measure: "capacity.p99" }, /capacity has only one value per run/],
    [exact, { models: { slow: MM1 } }, /unknown key of models "slow"/],
    [exact, { over: { ...over, rate: [1, 2] } }, /over must name one parameter/],
    [exact.compareWith(formula("bare", "S"), { tolerance: 1 }), {}, /steady must have one model/],
  ] as const)
    await assert.rejects(from.crossover({ ...SEARCH, onProgress, ...options } as never), message);
});
