/** Tests that formulas have the sizes of roles as symbols, and no number where a count has no law. */

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  fullTree,
  hashedPool,
  pipeline,
  sampledPool,
  twoPools,
  twoTiers,
  workerPool,
} from "../derive/roles.fixture.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { formula } from "../scenario/formula.ts";
import { scenario } from "../scenario/scenario.ts";
import { costly } from "../slow.fixture.ts";
import { study } from "./study.ts";

const RUN = {
  seed: 1,
  runs: 5,
  operations: 60,
  warmUp: 10,
  workers: 1,
  progress: false,
  measure: "utilization",
  warn() {},
} as const;
/** A copy takes 100 us, and nothing else takes time. */
const COPIES = { hardware: "ideal", rtt: "1 ms", bandwidth: "100 Mbit/s", payload: "1186 B", rate: 200 };

/** Evaluates a printed formula with the inputs that it reads. */
function capacityAt(text: string, inputs: Readonly<Record<string, number | string>>): number {
  const printed = formula("Printed", text);
  const known = Object.entries({ ...COPIES, ...inputs, rate: 1 }).filter(([name]) => name in printed.inputs);
  return printed(Object.fromEntries(known))["capacity"];
}

costly("work is divided among the nodes that get some", async () => {
  const pool = study(scenario(workerPool, { nodes: 10, rate: 1000, hardware: "ideal", rtt: "1 ms" }));
  const { closedForms } = await pool
    .sweep({ workers: [3, 7] })
    .compareWith("derived")
    .run(RUN);
  assert.equal(closedForms.length, 1);
  near(capacityAt(closedForms[0].text, { nodes: 40, workers: 20 }), 20_000);
});

for (const hasRoles of [true, false])
  (hasRoles ? test : costly)(
    `the remaining nodes are a symbol, ${hasRoles ? "with" : "without"} named roles`,
    async () => {
      const protocol = pipeline(`test-pipeline-${hasRoles ? "named" : "plain"}`, { hasRoles });
      const { closedForms } = await study(scenario(protocol, COPIES))
        .sweep({ nodes: [10, 20] })
        .compareWith("derived")
        .run(RUN);
      assert.equal(closedForms.length, 1);
      const [{ text }] = closedForms;
      assert.match(text, /^n_\w+ = nodes - gateways - logs - 1$/m);
      assert.doesNotMatch(text, /≈|listed|\?/);
      // A gateway sends each of its writes to all logs and stores.
      for (const [nodes, gateways, logs] of [
        [14, 3, 2],
        [200, 3, 2],
        [60, 7, 5],
      ])
        near(capacityAt(text, { nodes, gateways, logs }), gateways / ((nodes - 1 - gateways) * 1e-4));
    },
  );

costly("nodes follow the roles where check ties them, and one formula covers all sizes", async () => {
  const tied = study(scenario(pipeline("test-pipeline-tied", { isTied: true }), COPIES));
  assert.equal(tied.systemAt({}).network.placement.length, 8);
  const { closedForms } = await tied
    .sweep({ stores: [2, 6] })
    .compareWith("derived")
    .run(RUN);
  assert.equal(closedForms.length, 1);
  near(capacityAt(closedForms[0].text, { gateways: 5, logs: 4, stores: 21 }), 5 / (25 * 1e-4));
});

costly("a setting of the rarer kind of request is a symbol", async () => {
  const store = scenario("quorum-store", { ...COPIES, nodes: 5, read: 2, write: 4, readShare: 0.95 });
  const { closedForms } = await study(store)
    .compareWith("derived")
    .run({ ...RUN, measure: "commitLatency" });
  const steps = closedForms[0].items?.sections.find(({ title }) => title === "Steps of a write");
  assert.match(String(steps?.rows[1].text), /\bwrite\b/);
});

costly("the busiest CPU of PBFT is a backup's", async () => {
  for (const settings of [{ rtt: "10 ms", rate: 100 }, { rate: 1000 }]) {
    const pbft = study(scenario("pbft", { nodes: 4, arrivals: "deterministic", ...settings }));
    const { estimate, prediction } = (await pbft.compareWith("derived").run(RUN)).record({}, "utilization");
    near(Number(prediction), Number(estimate), 0.02);
  }
});

costly(
  "a role that is not the busiest in the sweep stays in the load, and each computed time is a multiple of one",
  async () => {
    const costs = { nodes: 41, workers: 40, rate: 100, cpuSend: "40 us", cpuReceive: "40 us" };
    const { closedForms } = await study(scenario(workerPool, { ...costs, hardware: "ideal", rtt: "1 ms" }))
      .compareWith("derived")
      .run(RUN);
    const [{ text }] = closedForms;
    near(capacityAt(text, { ...costs, workers: 2 }), 2 / 1.08e-3);
    near(capacityAt(text, costs), 1 / 160e-6);
    assert.match(text, /^t_work = 200 us$/m);
  },
);

costly("few keys, or two pools with one kind of message, still share the work", async () => {
  const demandOf = async (protocol: typeof hashedPool, settings: object): Promise<number> => {
    const one = study(scenario(protocol, { hardware: "ideal", rtt: "1 ms", rate: 100, ...settings }));
    return Number((await one.compareWith("derived").run(RUN)).record({}, "utilization").prediction) / 100;
  };
  near(await demandOf(hashedPool, { nodes: 4, workers: 3, keys: 99 }), 1e-3 / 3, 0.1);
  near(await demandOf(twoPools, { nodes: 6, workers: 2 }), 1e-3 / 2);
});

async function idealFormulaOf(protocol: Parameters<typeof scenario>[0]): Promise<string> {
  const one = study(scenario(protocol, { hardware: "ideal", rtt: "1 ms", rate: 100 }));
  return (await one.compareWith("derived").run(RUN)).closedForms[0].text;
}

costly("the smaller of two tiers is the busier, although they have one kind of message", async () => {
  const text = await idealFormulaOf(twoTiers);
  near(capacityAt(text, { nodes: 12, first: 9, second: 2 }), 2000);
  near(capacityAt(text, { nodes: 12, first: 4, second: 7 }), 4000);
});

costly("a setting that decides how rare some work is becomes a symbol", async () => {
  near(capacityAt(await idealFormulaOf(sampledPool), { nodes: 4, workers: 3, period: 20 }), 6000, 0.05);
});

test("a tree's copies have a bound, and its derivation fits a page", async () => {
  const tree = study(
    scenario(fullTree, { nodes: 31, rtt: "4 ms", payload: "20 kB", rate: 2, transport: "ideal" }),
  );
  const derived = await tree.derive({ progress: false, workers: 1, warn() {} });
  const page = String(derived);
  assert.match(page, /^k_down = ⌊log_2\(n \+ 1\/2\)⌋/m);
  assert.match(page, /^k_downMax ≤ 2·k_down/m);
  assert.doesNotMatch(page, /\bK_| if n/);
  assert.ok(page.split("\n").length <= 35, page);
  near(Number(derived.at.commitLatency), Number(derived.at.simulated?.mean), 0.01);
});

test("listed values give a formula no number between their sizes", () => {
  const listed = formula("Listed", "K_up = listed(nodes, 5, 2, 9, 3); commitLatency = K_up * rtt");
  assert.equal(listed({ nodes: 9, rtt: 1 })["commitLatency"], 3);
  assert.throws(
    () => listed({ nodes: 7, rtt: 1 }),
    /listed\(nodes, 5, 2, 9, 3\) has no value at other sizes/,
  );
  assert.throws(() => formula("Odd", "commitLatency = listed(nodes, 5) * rtt"), /a size and then pairs/);
});
