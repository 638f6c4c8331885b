import assert from "node:assert/strict";
import { test } from "node:test";
import { formula, scenario, study } from "../../index.ts";
import { predict } from "./comparison.ts";
import { readCompare } from "./read-compare.ts";

function omitsClients(text: string, settings: Readonly<Record<string, string>>): boolean {
  const one = study(scenario("raft", { clients: "every site", rtt: "1 ms", ...settings }));
  const at = { point: {}, system: one.systemAt({}), workload: one.workloadAt({}) };
  const { notRepresented } = predict(readCompare(formula(text), {}), at);
  return notRepresented.includes("client distance");
}

test("a client latency covers the clients' distance if it reads the setting that gives that distance", () => {
  assert.equal(omitsClients("clientLatency = 2 * rtt", {}), false);
  assert.equal(omitsClients("clientLatency = 8 * cpuSend", {}), true);
  assert.equal(omitsClients("clientLatency = 2 * rtt", { testbed: "zones" }), true);
});
