import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { deployment, lan, PLAIN, SCHEDULED, stub } from "../../measure/diagnosis/runs.fixture.ts";
import { station } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import type { Candidates } from "./candidates.ts";
import { byRule, MEAN, problem, source, upTo } from "./sizing.fixture.ts";
import {
  acrossZones,
  findSmallest,
  problemOf,
  type SizingOptions,
  solveFleet,
  splitParameters,
  withPriceAndPeak,
} from "./smallest.ts";

const OPTIONS = { meet: MEAN, seed: 1, workers: 1, progress: false };
const listed = (name: string, ...values: (number | string)[]): Candidates => ({
  name,
  values,
  isOrdered: typeof values[0] === "number",
});
/** A source whose candidates are all proven to be overloaded, so that a search simulates nothing. */
const hopeless = source((_, { unused, ...point }) =>
  station({
    network: lan(1),
    serviceTime: 9,
    servers: Object.values(point).reduce((sum: number, value) => sum + Number(value), 0),
  }),
);
const search = (
  more: Partial<SizingOptions>,
  ranges: Parameters<typeof findSmallest>[2] = { servers: [1, 3] },
) => findSmallest("size", hopeless, ranges, { ...OPTIONS, ...more });

test("the confidence must lie between 0.5 and 1, and the effort between 0 and 1000", async () => {
  for (const confidence of [0.5, 1]) await assert.rejects(search({ confidence }), /confidence must/);
  for (const effort of [0, 1001]) await assert.rejects(search({ effort }), /effort must/);
  assert.deepEqual((await search({ confidence: 0.51, effort: 1000, during: "peak" })).confidence, 0.51);
  assert.deepEqual((await search({ effort: 0.01, during: "day" })).confidence, 0.95);
});

test("missing and unknown inputs are rejected", async () => {
  await assert.rejects(search({}, {}), /needs a parameter/);
  await assert.rejects(search({ during: "night" as never }), /"peak" or "day"/);
  await assert.rejects(search({ seed: undefined as never }), /seed is missing/);
  await assert.rejects(
    findSmallest("size", hopeless, { servers: [1, 3] }, null as never),
    /needs the options/,
  );
});

test("a parameter with several values must have an effect", async () => {
  await assert.rejects(
    search({}, { servers: [1, 3], unused: [4, 6] }),
    /unused has no effect, because 4 and 6/,
  );
  assert.match((await search({}, { servers: [1, 3], unused: [4] })).headline, /^No: even 3 servers/);
});

test("several parameters need a price, unless they are replica counts to minimize", async () => {
  const fleet = { "web.replicas": [1, 3], "db.replicas": [1, 2] };
  await assert.rejects(search({}, { servers: [1, 3], spares: [1, 2] }), /price is missing/);
  await assert.rejects(search({ highest: true }, fleet), /price is missing/);
  assert.match((await search({}, fleet)).headline, /web.replicas = 3 with db.replicas = 2/);
  assert.deepEqual(
    (await search({ price: 1 }, { servers: [1, 3], spares: [1, 2] })).tried[0].point.spares,
    2,
  );
});

test("the first numeric parameter with several values is searched, for up to 1000 combinations of the others", () => {
  const machine = listed("machine", "a", "b");
  const cores = listed("cores", 4);
  const servers = listed("servers", 1, 2);
  assert.deepEqual(splitParameters("size", [machine, cores, servers]), {
    count: servers,
    others: [
      { machine: "a", cores: 4 },
      { machine: "b", cores: 4 },
    ],
  });
  assert.deepEqual(splitParameters("size", [machine, cores]).count, machine);
  const among = (count: number) => splitParameters("size", [servers, listed("x", ...Array(count).keys())]);
  assert.deepEqual(among(1000).others.length, 1000);
  assert.throws(() => among(1001), /at most 1000/);
});

test("a search for the highest value runs downward, and failures are validated on the largest candidate", () => {
  const order = (more: Partial<SizingOptions>) =>
    problemOf("size", source(), listed("servers", 1, 2, 3), {}, { ...OPTIONS, survive: "node 2", ...more });
  assert.deepEqual(
    [order({}).points, order({ highest: true }).points, order({}).failures.length],
    [upTo(3), upTo(3).reverse(), 1],
  );
});

test("a deployment is spread only if it must survive the loss of a zone", () => {
  const system = stub({ deployment: deployment({ spread: () => lan(7) }) });
  const nodes = (survive: string[], given = system) =>
    acrossZones(
      source(() => given),
      { ...OPTIONS, survive },
    ).systemAt({}).network.placement.length;
  assert.deepEqual([nodes(["1 node", "1 zone"]), nodes(["1 node"]), nodes(["1 zone"], PLAIN)], [7, 3, 3]);
});

test("the peak load and the price apply only on request", async () => {
  const wrapped = (more: Partial<SizingOptions>) =>
    withPriceAndPeak(source(undefined, SCHEDULED.workload), { ...OPTIONS, ...more });
  assert.deepEqual((await wrapped({ during: "peak" })).workloadAt({}), workload.poisson(150));
  assert.deepEqual((await wrapped({ during: "day" })).workloadAt({}), SCHEDULED.workload);
  for (const price of [2, { machine: 2 }, ({ servers }: { servers: number }) => servers])
    assert.deepEqual((await wrapped({ price })).systemAt({ servers: 2 }).prices?.machineHour, 2);
});

test("a fleet's result is explained by its first parameter, without a headroom check", async () => {
  const from = source((servers, { db }) => ({ network: lan(servers + 10 * Number(db)) }));
  const result = await solveFleet(
    problem({ from, points: upTo(4) }),
    byRule((servers, _, { db }) => servers >= 3 && Number(db) >= 2),
    [listed("servers", 1, 2, 3, 4), listed("db", 1, 2, 3)],
  );
  assert.deepEqual(String(result), "3 servers, db = 2. 2 are not enough (mean 2 ms). Measured: mean 3 ms.");
});

test("only a search over a day rejects a recovery deadline", async () => {
  const survive = "node 0 within 1 s";
  const fleet = { "web.replicas": [1, 2], "db.replicas": [1, 2] };
  const overDay = findSmallest("size", { ...hopeless, workloadAt: () => SCHEDULED.workload }, fleet, {
    ...OPTIONS,
    survive,
    during: "day",
  });
  await assert.rejects(overDay, /must not use "within"/);
  assert.deepEqual((await search({ survive }, fleet)).answer, null);
});

test("a long schedule gets a warning only if it will be simulated in full", async () => {
  const load = workload.schedule([
    { at: 0, rate: 50 },
    { at: 86_400, rate: 50 },
  ]);
  const warningsOf = async (more: Partial<SizingOptions>) => {
    const warnings: string[] = [];
    await findSmallest(
      "size",
      { ...hopeless, workloadAt: () => load },
      { servers: [1, 3] },
      { ...OPTIONS, warn: (text) => warnings.push(text), ...more },
    );
    return warnings.join();
  };
  // Both targets are infeasible, so nothing is simulated. A sampled day has a p90 but no p95.
  const meet = "clientLatency.p95 <= 1 s";
  assert.match(await warningsOf({ meet }), /can take hours/);
  assert.deepEqual(
    [await warningsOf({ meet: "clientLatency.p90 <= 1 s" }), await warningsOf({ meet, during: "day" })],
    ["", ""],
  );
});

test("a setting without effect is rejected", async () => {
  const { protocol } = stub({
    parameters: { backoff: { dimension: "time", default: 0, meaning: "" } },
    conditions: { backoff: [{ unless: "a node fails", holds: () => false, rejects: true }] },
  });
  const from = source(() => ({ protocol, settings: { backoff: 1 } }));
  const ranges = { servers: [2, 3] };
  await assert.rejects(findSmallest("size", from, ranges, OPTIONS), /backoff .*remove the setting/);
});

slow("each of two verdicts gets half of the allowed error, which it splits among eight checks", async () => {
  const from = source((servers) => station({ network: lan(1), servers, serviceTime: 0.001, serviceScv: 0 }));
  const options = { ...OPTIONS, meet: "throughput >= 98/s", highest: true, effort: 9 / 512 };
  const trialAt = async (confidence: number) =>
    (await findSmallest("size", from, { servers: [1] }, { ...options, confidence })).tried[0];
  const { doubt } = await trialAt(0.51);
  assert.deepEqual((await trialAt(1 - 17 * doubt)).operations, 8 * 6000);
  assert.deepEqual((await trialAt(1 - 15 * doubt)).operations, 9 * 6000);
});
