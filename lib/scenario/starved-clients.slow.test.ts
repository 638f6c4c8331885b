/** Tests that a result accounts for the users and sites that are never served, and only for those. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineModel } from "../formula/model.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import type { Operation } from "../simulation/protocol.ts";
import { study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";
import { briefText } from "./simulation/report.ts";
import { simulateOnce } from "./simulation/simulate.ts";
import { readSystem } from "./systems.ts";

const SHORT = { runs: 5, operations: 200, warmUp: 50 };
const QUIET = { seed: 1, workers: 1, progress: false, maxEvents: 1e6 } as const;
const EVERYWHERE = { users: 6, clients: "every node" };

/** Replies after 10 ms, except at node 2, which takes `slow` seconds. */
defineProtocol({
  name: "uneven",
  entry: "any",
  answers: "none",
  parameters: { slow: { dimension: "time", above: 0, default: 1e9, meaning: "reply time of node 2" } },
  boot: () => ({ waiting: [] as Operation[] }),
  request(node, operation, context) {
    if (node.waiting.push(operation) === 1)
      context.setTimer("due", context.self === 2 ? context.settings.slow : 0.01);
  },
  timers: {
    due(node, context) {
      for (const operation of node.waiting.splice(0)) context.reply(operation, operation.id);
    },
  },
  messages: {},
});

async function rowOf(name: string, settings: ScenarioSettings, faults: string[] = []) {
  const { rows } = await study(scenario(name, { ...SHORT, ...settings }, faults)).run(QUIET);
  return { ...rows[0], starvation: rows[0].warnings.filter(({ code }) => code === "starved") };
}

test("Redlock's report names the two of six users that wait from the warm-up on", async () => {
  const settings = [
    "hold=14ms",
    "users=6",
    "clients=every node",
    "runs=5",
    "operations=200",
    "warmUp=50",
    "seed=1",
  ];
  const options = { signal: new AbortController().signal, progress: () => {}, workers: 1 };
  const { input, outcome } = await simulateOnce(readSystem("test", "redlock", settings), options);
  assert.ok(outcome !== null);
  assert.equal(outcome.state, "partly answered");
  assert.deepEqual(outcome.requests, {
    requests: 1010,
    answers: 1000,
    refused: 0,
    unanswered: 10,
    starved: 1 / 3,
  });
  assert.deepEqual(
    outcome.warnings.map(({ kind, code, fraction }) => [kind, code, fraction]),
    [["losses", "starved", 1 / 3]],
  );
  const text = briefText("redlock", {}, input, outcome).join("\n");
  assert.equal(text.match(/2 of 6 users, at node 1,/g)?.length, 1);
  assert.match(text, /client latency of the served clients/);
  assert.doesNotMatch(text, /all \d+ requests succeeded/);
});

test("starved users are named in a user's protocol, also without a warm-up or with timeouts", async () => {
  for (const more of [{}, { warmUp: 0 }, { timeout: "100 ms" }]) {
    const { state, starvation } = await rowOf("uneven", { ...EVERYWHERE, ...more });
    assert.deepEqual([state, starvation.length], ["partly answered", 1], JSON.stringify(more));
    assert.match(starvation[0].message, /^2 of 6 users, at node 2,/);
  }
});

test("users that are cut off during a run count, although each loses only one request", async () => {
  const settings = { nodes: 5, clients: "every node", users: 10, timeout: "200 ms", operations: 1500 };
  for (const at of ["10ms", "90ms"]) {
    const { starvation } = await rowOf("raft", settings, [`partition groups=0,1,2|3,4 at=${at}`]);
    assert.match(starvation[0]?.message ?? "", /^4 of 10 users, at node 3 and node 4,/, at);
  }
});

test("a starved site of an open loop is named, with or without timeouts", async () => {
  for (const more of [{}, { timeout: "30 s" }]) {
    const { state, starvation } = await rowOf("narwhal", { testbed: "regions", rate: "20/s", ...more });
    assert.deepEqual([state, starvation.map(({ fraction }) => fraction)], ["partly answered", [0.25]]);
    assert.match(starvation[0].message, /Tokyo/);
  }
});

test("Bullshark serves every site if it waits long enough for a distant leader", async () => {
  const row = await rowOf("narwhal", { testbed: "regions", rate: "10/s", headerDelay: "1 s" });
  assert.deepEqual([row.starvation, row.unanswered], [[], 0]);
});

test("no metric agrees with a model while users starve", async () => {
  const ofServed = defineModel({
    id: "ofServed",
    title: "The four served users",
    cites: ["Little 1961"],
    assumes: ["four users are served"],
    inputs: { time: { tex: "T", dimension: "time", above: 0, default: 0.01, meaning: "reply time" } },
    outputs: {
      clientLatency: { tex: "R", dimension: "time", meaning: "latency" },
      throughput: { tex: "X", dimension: "rate", meaning: "throughput" },
    },
    equations: ["clientLatency = time", "throughput = 4 / time"],
  });
  const subject = scenario("uneven", { ...SHORT, ...EVERYWHERE, operations: 1500 });
  const { rows } = await study(subject).compareWith(ofServed).run(QUIET);
  assert.deepEqual(
    rows[0].comparisons.map(({ verdict }) => verdict),
    ["undecided", "undecided"],
  );
});

test("long latencies, rare requests, heavy tails, and random losses are not starvation", async () => {
  const healthy: [string, ScenarioSettings][] = [
    ["uneven", { ...EVERYWHERE, slow: "300 ms" }],
    ["raft", { testbed: "regions", nodes: 7, rate: "1/s", operations: 20, warmUp: 2 }],
    ["raft", { users: 500, think: "10 s" }],
    ["raft", { users: 2000 }],
    ["raft", { testbed: "regions", users: 9, reads: "lease", readShare: 1 }],
    ["station", { users: 8, servers: 8, serviceTime: "1 ms", serviceScv: 25, operations: 40 }],
    ["station", { users: 100, think: "0.1 s", serviceTime: "1 ms", timeout: "15 ms" }],
  ];
  for (const [name, settings] of healthy)
    assert.deepEqual((await rowOf(name, settings)).starvation, [], `${name} ${JSON.stringify(settings)}`);
});
