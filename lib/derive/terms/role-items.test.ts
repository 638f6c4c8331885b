import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { symbol, textOf, valueAt } from "../algebra/terms.ts";
import { CountLaws } from "../laws/count-laws.ts";
import {
  clientsAt,
  constant,
  copies,
  load,
  MACHINES,
  RING,
  role,
  screenedFor,
  subjectFor,
} from "../structures.fixture.ts";
import { tree } from "../topologies.fixture.ts";
import { itemFor, labelFor, shapesAt, textsOf } from "./items.fixture.ts";
import type { RoleLoad } from "./load.ts";
import { itemLoad, loadOfRole, namesOf, Parts, resourceOf } from "./role-items.ts";
import { checking, rotating } from "./small-protocols.fixture.ts";

test("each use keeps one resource busy, but a delay keeps none, and an fsync none with group commit", () => {
  const activities = ["receive", "out", "in", "work", "delay", "disk"] as const;
  assert.deepEqual(
    activities.map((one) => resourceOf(subjectFor(), labelFor(one, "a"))),
    ["cpu", "egress", "ingress", "worker", undefined, undefined],
  );
  const serial = subjectFor({ ...RING, disk: { fsync: constant(1), bandwidth: null, groupCommit: false } });
  assert.deepEqual(
    [
      resourceOf(serial, labelFor("disk", "a")),
      resourceOf(subjectFor(), labelFor("disk", "a", "diskBandwidth")),
    ],
    ["disk", "disk"],
  );
});

test("the parts of a role are named by the messages that tell them apart", () => {
  const named = (...parts: [sends: string, receives: string, role?: string][]): string[] => {
    const all = parts.map(
      ([sends, receives, name = "node"], i) =>
        [`${i}`, { role: name, sends: [...sends], receives: [...receives], nodes: [i] }] as const,
    );
    return [...namesOf(new Map(all)).values()];
  };
  assert.deepEqual(named(["a", "b"], ["b", "a", "leader"]), ["node", "leader"]);
  assert.deepEqual(named(["ab", "c"], ["b", "c"], ["", "c"]), [
    "node that sends a",
    "node that sends only b",
    "node that sends nothing",
  ]);
  assert.deepEqual(named(["a", "b"], ["a", "c"]), [
    "node that receives b, and sends a",
    "node that receives c, and sends a",
  ]);
  assert.deepEqual(named(["a", "b"], ["", ""]), ["node", "node that sends nothing"]);
});

test("a role's load counts only where the role exists", () => {
  const items = [itemFor("send", "a", 2), itemFor("disk", "a", 3), itemFor("out", "a")];
  const { busy, syncs } = loadOfRole(subjectFor(), {
    role: "node",
    isUniform: true,
    items,
    gate: symbol("g"),
  });
  assert.deepEqual(
    [textsOf(busy.cpu), textsOf(busy.egress), busy.disk, textOf(syncs)],
    [{ cpuSend: "2 * g" }, copies("g"), {}, "3 * g"],
  );
});

async function loadOf(
  system: SystemSpec,
  sizes: readonly number[],
  swept = 1,
  workload: Partial<WorkloadSpec> = {},
) {
  const shapes = shapesAt(screenedFor(subjectFor(system, workload)), sizes, swept);
  const parts = new Parts(shapes);
  return {
    parts,
    counts: shapes.screened.subject.counts,
    ...(await itemLoad(shapes, shapes.traces, new CountLaws(shapes), parts)),
  };
}

test("every node of a ring forwards one copy, and a client's messages are not between nodes", async () => {
  const found = await loadOf(RING, [5, 3, 4, 6]);
  assert.deepEqual(
    found.load,
    load(
      role("leader", { cpu: { cpuSend: 2, cpuReceive: 2 }, egress: copies(1) }),
      role("follower", { cpu: { cpuSend: 1, cpuReceive: 1 }, egress: copies(1) }),
    ),
  );
  assert.deepEqual(
    found.roles.map(({ isSingle, busiest }) => [isSingle, [...busiest.values()][0]]),
    [
      [true, [0]],
      [false, [1, 2, 3, 4]],
    ],
  );
  assert.deepEqual(
    [...found.parts.sizes.values()].map((sizes) => sizes.get("follower that receives pass")),
    [4, 2, 3, 5],
  );
  assert.equal(textOf((await loadOf(RING, [5], 1, clientsAt("lan"))).load.messages), "5");
});

test("a role's load is that of its busiest nodes", async () => {
  // Of six nodes, node 1 has two children, and node 2 has one.
  const { roles, load: whole } = await loadOf(tree(MACHINES), [6]);
  assert.deepEqual(
    roles.slice(1).map((one) => [one.role, one.isUniform, one.isSingle, ...one.busiest.values()]),
    [
      ["follower that sends down", false, false, [1]],
      ["follower that sends only up", true, false, [3, 4, 5]],
    ],
  );
  assert.deepEqual(textsOf(whole.roles[1].busy.cpu), { cpuSend: "3", cpuReceive: "3" });
});

test("a role that a swept cluster lacks gets a gate, and one that only other clusters lack does not", async () => {
  const gatesWith = async (swept: number): Promise<number[]> => {
    const { roles, counts } = await loadOf(checking(MACHINES), [5, 3, 4, 6], swept);
    const { gate } =
      roles.find(({ items }) => items.some((one) => one.activity === "receive" && one.kind === "check")) ??
      assert.fail("no role");
    return [3, 4].map((nodes) => valueAt(gate, counts.at({ nodes })));
  };
  assert.deepEqual(
    [await gatesWith(1), await gatesWith(2)],
    [
      [1, 1],
      [0, 1],
    ],
  );
});

test("a node that takes its turn has the whole duty, of which its role has the mean", async () => {
  const { load: whole, roles } = await loadOf(rotating(MACHINES), [5]);
  const [leader, follower] = whole.roles;
  const sendsOf = (busy?: RoleLoad["busy"]): number | undefined =>
    busy && valueAt(busy.cpu["cpuSend"], { nodes: 5 });
  assert.deepEqual(
    [sendsOf(follower.busy), sendsOf(follower.onDuty), leader.onDuty, roles[1].isUniform],
    [0.25, 1, undefined, true],
  );
});
