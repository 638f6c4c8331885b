import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { lan, PLAIN, stub } from "../../measure/diagnosis/runs.fixture.ts";
import { crashesOf, siteCrashes } from "./crashes.ts";

const waysOf = (system: SystemSpec, count: number) =>
  crashesOf(system, [...system.network.placement.keys()], count, "any");
const listOf = (system: SystemSpec, count = 1) =>
  waysOf(system, count).map(({ name, nodes }) => `${name}: ${nodes}`);
const servers = stub({ nodeClass: () => "server" });

test("there is one way to crash if the nodes are interchangeable or all of them crash", () => {
  assert.deepEqual([listOf(servers, 2), listOf(PLAIN, 3)], [["any: 0,1"], ["any: 0,1,2"]]);
  for (const system of [servers, PLAIN])
    assert.deepEqual([waysOf(system, 1)[0].isPlural, waysOf(system, 2)[0].isPlural], [false, true]);
});

test("the initial leader differs from its followers", () => {
  const led = stub({ entry: "leader" });
  assert.deepEqual(listOf(led, 2), ["the initial leader and 1 follower: 0,1", "2 followers: 1,2"]);
  assert.deepEqual(listOf({ ...led, settings: { initialLeader: 2 } }), [
    "1 follower: 0",
    "the initial leader: 2",
  ]);
  assert.deepEqual(listOf({ ...led, settings: { initialLeader: -1 } }), listOf(led));
});

test("nodes differ by class, site, machine, and existing faults", () => {
  const network = { ...lan(3), sites: ["a", "b"], placement: [0, 0, 1] };
  assert.deepEqual(
    listOf(
      stub({ nodeClass: (node) => (node < 2 ? "redis" : "db") }, { machines: [{ nodes: [0, 1, 2] }] }),
      2,
    ),
    ["2 redis: 0,1", "1 redis and 1 db: 0,2"],
  );
  assert.deepEqual(listOf({ ...servers, network }), ["1 server in a: 0", "1 server in b: 2"]);
  assert.deepEqual(listOf({ ...servers, machines: [{ nodes: [1, 2] }] }), [
    "1 server: 0",
    "1 server like node 1: 1",
  ]);
  assert.deepEqual(
    listOf({ ...servers, faults: [fault.loss({ probability: 0.1 }), fault.crash({ node: 2, at: 9 })] }),
    ["1 server: 0", "node 2: 2"],
  );
});

test("without declared classes, up to seven nodes are tried singly, and otherwise the first, the last, and one more", () => {
  assert.deepEqual(waysOf({ ...PLAIN, network: lan(7) }, 1).length, 7);
  assert.deepEqual(listOf({ ...PLAIN, network: lan(8) }), ["node 0: 0", "1 node: 1", "node 7: 7"]);
});

test("beyond 35 combinations, the crashes are concentrated in each class in turn", () => {
  const distinct = (nodes: number) => stub({ nodeClass: (node) => `kind ${node}` }, { network: lan(nodes) });
  // C(7, 3) = 35 and C(9, 2) = 36.
  assert.deepEqual(new Set(listOf(distinct(7), 3)).size, 35);
  assert.deepEqual(
    waysOf(distinct(9), 2)
      .map(({ nodes }) => nodes.join(""))
      .join(" "),
    "01 12 23 34 45 56 67 78 08",
  );
});

test("every combination of sites that have nodes can fail", () => {
  const sites: [string, number[]][] = [
    ["c", [0]],
    ["empty", []],
    ["a", [1, 2]],
  ];
  assert.deepEqual(siteCrashes(sites, 1), [
    { name: "a", isPlural: false, nodes: [1, 2] },
    { name: "c", isPlural: false, nodes: [0] },
  ]);
  assert.deepEqual(siteCrashes(sites, 3), [{ name: "a and c", isPlural: true, nodes: [1, 2, 0] }]);
  assert.deepEqual(
    siteCrashes(
      [..."abcdefghi"].map((name, node) => [name, [node]]),
      2,
    ).length,
    36,
  );
});
