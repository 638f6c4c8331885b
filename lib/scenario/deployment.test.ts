/** Checks paths, zones, prices, and sizing of deployments. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { placementText } from "../analyses/sizing/zones.ts";
import { thorough } from "../cases.fixture.ts";
import { staticSvg } from "../charts/svg/svg.ts";
import { readGraph } from "../core/services/read-graph.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { machineCost } from "../measure/costs/run-cost.ts";
import { services } from "../protocols/services/describe-services.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";
import { readSystem } from "./systems.ts";

const work = (ms: number): { work: { ms: number[] } } => ({ work: { ms: [ms] } });
const endpoints = {
  "GET /a.css": { steps: [work(1)] },
  "POST /pay": { steps: [work(1), { call: "db.eu", timeout: "1 s" }, { call: "bank" }] },
  other: { steps: [work(1)] },
};
const SHOP = JSON.stringify({
  web: { servers: 4, workers: 50, endpoints },
  "db.eu": { replicas: 2, steps: [work(10)] },
  bank: { external: true, steps: [work(5)] },
});
const JOB = { seed: 1, workers: 1, progress: false, effort: 0.01 } as const;

const systemOf = (settings: readonly string[], faults: readonly string[] = []) =>
  readSystem("simulate", "services", [`services=${SHOP}`, ...settings], faults).system;
const graphOf = (...settings: string[]) => readGraph("test", String(systemOf(settings).settings.services));

test("a path changes one value, and the number of nodes follows", () => {
  const changed = [
    "web.replicas=2",
    "db.eu.servers=5",
    "web.endpoints.POST /pay.steps[1].timeout=2 s",
    "web.pool.bank=3",
  ];
  const [web, db] = graphOf(...changed).services;
  assert.deepEqual([web.servers, db.servers, web.calls[0].timeout, [...web.pools]], [2, 5, 2, [[2, 3]]]);
  assert.equal(systemOf(changed).network.placement.length, 9);
  assert.deepEqual(
    graphOf("clients.mix.GET /a.css=0.5").entries.map(({ share }) => share),
    [0.5, 0.25, 0.25],
  );
  assert.deepEqual(
    graphOf("cores=2", "web.cores=4").services.map(({ cores }) => cores),
    [4, 2, Number.POSITIVE_INFINITY],
  );
  assert.throws(() => graphOf("wbe.replicas=2"), /unknown service "wbe".*did you mean web/);
  assert.throws(() => graphOf("web.replica=2"), /did you mean replicas/);
  assert.throws(() => graphOf("web.__proto__.x=2"), /unknown entry "__proto__"/);
  assert.throws(() => graphOf("web.replicas=0"), /web\.replicas must be/);
});

test("a service's timeout applies to its calls that have none, and a wrong path says where the steps are", () => {
  const [web] = graphOf(`web.timeout={"db.eu":"3 s","bank":"50 ms"}`).services;
  assert.deepEqual(
    web.calls.map(({ timeout }) => timeout),
    [1, 0.05],
  );
  assert.equal(graphOf("web.timeout.bank=20ms").services[0].calls[1].timeout, 0.02);
  assert.throws(() => graphOf("web.timeout.bnak=50ms"), /did you mean bank/);
  assert.throws(() => graphOf("web.timeout=50ms"), /web\.timeout must be \{ "TARGET": TIME \}/);
  assert.throws(
    () => graphOf("web.steps[1].timeout=50ms"),
    /steps of web are under endpoints, as in "web\.endpoints\.GET \/a\.css\.steps\[0\]"/,
  );
});

slow("a sweep over a path reports each endpoint in tables and charts", async () => {
  const short = { services: SHOP, rate: 30, seed: 1, runs: 5, operations: 100, warmUp: 10 };
  const result = await study(scenario("services", short))
    .sweep({ "bank.slowdown": [1, 3] })
    .run({ seed: 1, workers: 1, progress: false });
  const [before, after] = result.rows.map(({ measures }) => Number(measures["latency(POST /pay)"]?.mean));
  assert.ok(Math.abs(after - before - 0.01) < 0.001, `${before} and ${after}`);
  assert.match(String(result.table()), /latency of GET \/a\.css/);
  assert.doesNotMatch(staticSvg(result.plot({ x: "bank.slowdown", y: "GET /a.css p50" })), /NaN|undefined/);
  assert.throws(() => graphOf("replicas=2"), /replicas must name its service/);
});

test("a fault can name a zone, a service, or a replica", () => {
  const crashed = (target: string): unknown => {
    const [fault] = systemOf([], [`crash ${target} at=1s`]).faults ?? [];
    return "node" in fault ? (fault.nodes ?? fault.node) : null;
  };
  assert.equal(placementText(systemOf([])), "a: web 2, db.eu 1; b: web 1, db.eu 1; c: web 1");
  assert.deepEqual(["zone=a", "zone=a role=web", "node=db.eu", "node=web[2]"].map(crashed), [
    [1, 4, 5],
    [1, 4],
    [5, 6],
    3,
  ]);
  assert.throws(() => crashed("zone=d"), /unknown zone "d"/);
  assert.throws(() => crashed("zone=c node=db.eu"), /must have a replica in zone c/);
});

test("each service is billed for its own machine, and an external one is free", () => {
  assert.equal(machineCost(systemOf(["price=0.5", "db.eu.machine=2"])), (4 * 0.5 + 2 * 2) * 730);
  assert.equal(machineCost(systemOf(["web.machine=1", "db.eu.machine=2"])), 8 * 730);
  assert.throws(() => systemOf(["web.machine=1"]), /the machine of db\.eu is missing/);
});

thorough("sizing finds the replicas of several services that survive the loss of a zone", async () => {
  // Evenly spaced requests never queue below capacity. Two web and three db replicas must be left.
  const description = {
    web: { async: true, endpoints: { get: { steps: [work(15), { call: "db" }] } } },
    db: { steps: [work(25)] },
  };
  const sized = study(
    scenario("services", { services: JSON.stringify(description), rate: 100, arrivals: "deterministic" }),
  );
  const ranges = { "web.replicas": "1:4", "db.replicas": "1:6" };
  const found = await sized.size(ranges, { meet: "get p99 <= 1 s", survive: "1 zone", ...JOB });
  assert.deepEqual(found.answer, { "web.replicas": 3, "db.replicas": 5 });
  assert.match(String(found), /Replicas by zone: a: web 1, db 2; b: web 1, db 2; c: web 1, db 1/);
  await assert.rejects(sized.size(ranges, { meet: "got p99 <= 1 s", ...JOB }), /unknown endpoint "got"/);
});

test("a failed search names what is overloaded and what a zone takes down", async () => {
  const sized = study(scenario("services", { services: SHOP, rate: 600, "db.eu.replicas": 1 }));
  const found = await sized.size(
    { "web.replicas": "1:9" },
    { meet: "POST /pay p99 <= 1 s", survive: "1 zone", ...JOB },
  );
  assert.equal(found.answer, null);
  assert.match(
    String(found),
    /worker pool of db\.eu is at least 200%.*While zone a is down, db\.eu has no replica left/,
  );
});

thorough(
  "replicas are spread across a network's sites if they name zones or must survive the loss of one",
  async () => {
    const rtt = [0, 1, 2].map(() => [0, 0, 0]);
    const network = networks.fromMatrix({ sites: ["x", "y", "z"], rtt, place: { x: 3, y: 0, z: 0 } });
    const api = { replicas: 2, steps: [work(10)] };
    assert.equal(placementText(services({ api }, { network })), "x: api 2");
    assert.equal(
      placementText(services({ api: { ...api, zones: ["z", "y"] } }, { network })),
      "z: api 1; y: api 1",
    );
    const found = await study({
      system: ({ rate }: { rate: number }) => services({ api: { ...api, queue: 1000 + rate } }, { network }),
      workload: ({ rate }: { rate: number }) => workload.deterministic(rate),
    }).size({ rate: { values: [50] } }, { meet: "clientLatency.p99 <= 1 s", survive: "1 zone", ...JOB });
    assert.match(String(found), /^rate = 50.*Replicas by zone: x: api 1; y: api 1/);
  },
);
