/** `npm run check` fails if a misspelled setting compiles, or if one of the working calls does not. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { OwnSystemBuilder } from "../protocols/define-protocol.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

test("a setting that the types reject also fails at run time", () => {
  // @ts-expect-error
  assert.throws(() => scenario("raft", { bandwith: "1 Gbit/s" }), /did you mean bandwidth/);
});

test("the types accept every form of settings that works", () => {
  const generic = <Name extends string>(name: Name): unknown => scenario(name, { batchAt: 2 });
  const narrow = <Name extends "raft" | "zab">(name: Name): unknown => scenario(name, { nodes: 3 });
  const given: ScenarioSettings = { nodes: 3 };
  for (const make of [generic, narrow]) assert.ok(make("raft"));
  assert.ok(scenario("raft", given));
  assert.ok(scenario("raft", { ...given, fsync: { p50: "1 ms", p99: "5 ms" }, runs: 5 }));
  assert.ok(scenario(["raft", "etcd"], { "heartbeat-interval": 50 }));
  assert.ok(scenario("etcd", { configText: "heartbeat-interval: 50" }));
  const compileOnly = (own: OwnSystemBuilder, name: string): unknown => [
    scenario(["raft", own], { copies: 2 }),
    scenario(own, { copies: 2 }),
    scenario(["raft", name], { copies: 2 }),
    scenario(["raft", "registered"], { copies: 2 }),
    scenario({ first: "raft", second: own }, { copies: 2 }),
    scenario(name === "" ? "raft" : "etcd", { "heartbeat-interval": 50 }),
    scenario(name === "" ? "raft" : "registered", { copies: 2 }),
    scenario("epaxos", { rpcTimeout: "1 s" }),
    scenario("raft", (p) => ({ nodes: p.size })),
    scenario("services", { "api.replicas": 2 }),
  ];
  assert.ok(compileOnly);
});
