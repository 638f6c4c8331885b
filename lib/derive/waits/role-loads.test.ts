import assert from "node:assert/strict";
import { test } from "node:test";
import { solved } from "../algebra/shorten.ts";
import { SYMBOLS } from "../algebra/symbols.ts";
import type { Values } from "../algebra/terms.ts";
import { basisFor, nearValues, situationFor, systemFor } from "../bases.fixture.ts";
import {
  BATCHED,
  copies,
  FINDER,
  kind,
  LEADER,
  load,
  MIXED,
  role,
  structureFor,
} from "../structures.fixture.ts";
import { itemFor, roleItemsFor } from "../terms/items.fixture.ts";
import type { Structure } from "../terms/structure.ts";
import type { Point } from "../trace/subject.ts";
import { withBatches } from "./open-loop.ts";
import type { NodeMetric } from "./role-loads.ts";
import { roleLoadsOf } from "./role-loads.ts";

const FOLLOWER = role("follower", { cpu: { cpuReceive: 1 }, egress: copies(2), ingress: copies(3) });
const BOTH = kind(load(LEADER, FOLLOWER));
const traffic = (scope: string, unit: string, per = "requests") => ({ traffic: { scope, unit, per } });

/**
 * Returns the equations of some metrics, which are named m0, m1, and so on, and their values at 100 requests
 * per second.
 */
function loadsFor(
  changes: Partial<Structure>,
  metrics: readonly Partial<NodeMetric>[],
  more: Record<string, string> = {},
  inputs: Values = {},
) {
  const structure = structureFor({ write: BOTH, ...changes });
  const basis = basisFor(structure, null, situationFor(structure.screened.subject, inputs));
  const whole = { ...withBatches(basis, undefined), ...systemFor(more) };
  const found = roleLoadsOf(
    basis,
    whole,
    SYMBOLS,
    metrics.map((one, i) => ({ name: `m${i}(role=any)`, title: "", ...one })),
  );
  const values = Object.entries(solved({ ...whole, ...found.system }, basis.situations[0].inputs));
  return { ...found, values: Object.fromEntries(values.map(([name, value]) => [name.split("(")[0], value])) };
}

test("the utilization of a role or a node is that of its busiest resource", () => {
  const metrics = [{ role: "leader" }, { role: "follower" }, { node: 0 }, { node: 2 }, { role: "learner" }];
  const { values, symbols, missing } = loadsFor({}, metrics);
  nearValues(values, { m0: 0.01, m1: 0.00312, m2: 0.01, m3: 0.00312 });
  assert.deepEqual([missing, "m4" in values], [[], false]);
  assert.deepEqual(
    [0, 1, 3]
      .map((i) => symbols[`part${i}Demand`])
      .map(({ text, meaning }) => [text, meaning.split(" of ")[1]]),
    [
      ["D_leader", "the leader"],
      ["D_follower", "any follower"],
      ["D_node2", "node 2"],
    ],
  );
  nearValues(loadsFor({}, metrics, { throughput: "500" }).values, { m0: 0.05 });
});

test("bytes are counted per request or per second, with the headers of packets", () => {
  const metrics = [
    traffic("sent", "bytes"),
    traffic("received", "bytes"),
    traffic("sent", "bytes", "seconds"),
  ].map((one) => ({ role: "follower", ...one }));
  nearValues(loadsFor({}, metrics, {}, { setupPackets: 1.5 }).values, { m0: 2080, m1: 3120, m2: 208_000 });
  nearValues(loadsFor({}, metrics, {}, { setupPackets: 1.5, packetHeaders: 520 }).values, { m0: 3120 });
});

test("messages are counted from the items, and have no formula without them", () => {
  const items = [
    itemFor("out", "a", "nodes - 1"),
    itemFor("out", "b", 2),
    itemFor("in", "c", 3),
    itemFor("send", "a", 50),
  ];
  const write = {
    ...BOTH,
    items: { paths: [], roles: [roleItemsFor("follower", []), roleItemsFor("leader", items)] },
  };
  const metrics = ["sent", "received"].map((scope) => ({ role: "leader", ...traffic(scope, "messages") }));
  nearValues(loadsFor({ write }, metrics).values, { m0: 6, m1: 3 });
  assert.equal(
    loadsFor({}, metrics).missing[1],
    "No short formula gives m1(role=any), because requests share their messages.",
  );
});

test("a batch shares the work that a request needs only when it is alone", () => {
  // Of the 100 µs of a lone request, each request of a batch still needs 10 µs.
  nearValues(loadsFor({ write: BATCHED }, [{ role: "leader" }], { batchRequests: "3" }).values, {
    part0Demand: 40e-6,
  });
});

test("only the role that sends the most has the TCP window", () => {
  const { values } = loadsFor({}, [{ role: "leader" }, { role: "follower" }], { windowDemand: "0.001" });
  nearValues(values, { m0: 0.1, m1: 0.00312 });
});

test("a node has a formula only if it is among the busiest of one kind in every swept cluster that has it", () => {
  const causesFor = (changes: Partial<Structure>, ...nodes: number[]): string[] =>
    loadsFor(
      changes,
      nodes.map((node) => ({ node })),
    ).missing.map((one) => one.replace(/^No short formula gives (m\d)\S*, because (\S+ \S+).*/, "$1 $2"));
  assert.deepEqual(causesFor({ write: kind(load(LEADER, { ...FOLLOWER, isUniform: false })) }, 0, 1), [
    "m1 other nodes",
  ]);
  const swept = FINDER.shapes.slice(0, 2);
  const busiest = new Map([
    [swept[0], [1, 2, 3]],
    [swept[1], [1]],
  ]);
  const write = { ...BOTH, items: { paths: [], roles: [roleItemsFor("follower", [], { busiest })] } };
  assert.deepEqual(causesFor({ write, swept }, 1, 2, 3, 4), ["m1 other nodes", "m3 other nodes"]);
  const parts = ({ shape }: Point) => new Map([[shape.nodes === 5 ? "leader" : "follower", [1]]]);
  assert.deepEqual(causesFor({ swept, parts }, 1), ["m0 the node's"]);
  const read = kind(load({ ...FOLLOWER, isUniform: false }));
  assert.deepEqual(
    [causesFor({ read }, 1), causesFor({ read, screened: MIXED.screened }, 1)],
    [[], ["m0 other nodes"]],
  );
  assert.match(loadsFor({}, [{ name: "load(a", role: "leader" }]).missing[0], /parentheses/);
});

test("a subscript that is taken gets the next number", () => {
  const { symbols } = loadsFor({}, Array(3).fill({ role: "leader" }));
  assert.deepEqual(
    [0, 1, 2].map((i) => symbols[`part${i}Demand`].text),
    ["D_leader", "D_leader2", "D_leader3"],
  );
});
