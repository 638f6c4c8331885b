/** Tests completion, false claims, and hand-written figures in a real kernel. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { costly } from "../slow.fixture.ts";
import { KernelClient } from "./kernel/client.ts";
import { texts, topic, write } from "./notebook-run.fixture.ts";
import { runNotebook } from "./notebook-run.ts";
import { findingsOf, keyChartOf } from "./summary-outputs.ts";

const kernel = await KernelClient.start({ folder: topic });
after(() => kernel.shutdown());

costly(
  "Tab completes systems, settings, swept names, and metrics, and each has its documentation",
  async () => {
    const code = `import { scenario, study } from "protolab";
const raft = study(scenario("raft"));
const result = await raft.sweep({ nodes: [3], rate: [100] }).run({ seed: 1, operations: 100, workers: 1 });
result.rows.filter(({ point }) => point.nodes > 3);`;
    assert.equal((await kernel.request("execute_request", { code }))["status"], "ok");
    const wanted = {
      'scenario("ra': /^rabbitmq raft$/,
      'scenario(["raft", "multi-p': /^multi-paxos$/,
      'scenario("raft", { b': /^bandwidth batch/,
      'scenario("raft", { testbed: "re': /^regions$/,
      "raft.sweep({ no": /^nodes\b/,
      "result.rows[0].point.": /^nodes rate$/,
      'result.plot({ y: "comm': /commitLatency\.p99/,
      'scenario("raft", { transport: "': /^ideal tcp$/,
      'scenario("raft", { measure: "': /\bcommitLatency\b/,
      'result.plot({ x: "': /^nodes rate$/,
      'result.plot({ y: "': /^clientLatency(?: \S+){5,30}$/,
    };
    const missed: string[] = [];
    for (const [code, pattern] of Object.entries(wanted)) {
      const { matches } = await kernel.request("complete_request", { code, cursor_pos: code.length });
      if (!pattern.test((matches as string[]).join(" "))) missed.push(`${code} gives ${matches}`);
    }
    const help = {
      'scenario("raft", { band|width: 1 })': /network link/,
      "raft.sweep({ no|des: [3] })": /Number of nodes/,
      'scenario("ra|ft")': /Raft/,
      'result.plot({ y: "through|put" })': /operations per second/,
      "result.plot(|": /Charts a metric/,
      'study(scenario("raft", { nodes: 3 }, |))': /Creates a study definition/,
      "stu|dy": /^\{"text\/plain":"Creates a study of a scenario.*study\(scenario\(/,
    };
    for (const [text, pattern] of Object.entries(help)) {
      const { data } = await kernel.request("inspect_request", {
        code: text.replace("|", ""),
        cursor_pos: text.indexOf("|"),
      });
      if (!pattern.test(JSON.stringify(data))) missed.push(`${text} gives ${JSON.stringify(data)}`);
    }
    assert.deepEqual(missed, []);
  },
);

costly("after a false claim, a notebook draws its figures, lists the claim, and then fails", async () => {
  const { notebook, failedCell } = await runNotebook(
    write(
      join(topic, "claims.ipynb"),
      'import { claim } from "protolab";',
      'claim("1 is even", false); claim("2 is even", true);',
      '#k({ data: [{ type: "bar", x: ["Raft", "PBFT"], y: [10, 15] }], layout: {} })',
      '({ data: [{ type: "pie", values: [1, 2] }], layout: {} })',
    ),
  );
  assert.deepEqual([failedCell?.ename, failedCell?.index], ["FalseClaim", 2]);
  assert.match(texts(notebook)[1], /^does not hold: 1 is even/);
  assert.deepEqual(findingsOf(notebook), ["No longer holds: 1 is even.", "2 is even."]);
  assert.match(keyChartOf(notebook) ?? "", /Raft.*PBFT/s);
  assert.ok(JSON.stringify(notebook.cells[3]).includes("<iframe sandbox"));
});

test("a file that is missing at the project's root, but lies beside the notebook, gets its path", async () => {
  writeFileSync(join(topic, "links.csv"), "from,to,rtt_ms\nA,B,20\n");
  for (const code of [
    'import { network } from "protolab"; network.fromRttMatrix("links.csv", { place: { A: 1, B: 1 } });',
    'import { readFileSync } from "node:fs"; readFileSync("links.csv");',
  ]) {
    const { traceback } = await kernel.request("execute_request", { code });
    assert.match(
      String(traceback),
      /Paths start at the project's root, .*write "notebooks\/topic\/links\.csv"/,
    );
  }
});
