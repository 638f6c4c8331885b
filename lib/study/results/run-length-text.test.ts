import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../study.ts";

test("runs that time no event last as long as their horizon", async () => {
  const idle = defineProtocol({
    ...{ name: "idle", boot: () => ({}), request() {}, messages: {}, counts: () => ({}) },
    measures: { one: { title: "one", meaning: "a constant", dimension: "one", of: () => 1 } },
  });
  const result = await study(scenario(idle, { clients: "none", horizon: "2 s" })).run({
    seed: 1,
    runs: 5,
    measure: ["one"],
    progress: false,
  });
  assert.match(String(result.table()).replace(/\s+/g, " "), /each lasting 2 s/);
});
