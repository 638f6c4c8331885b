import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "./scenario.ts";

test("a machine without a disk does not inherit the shared disk or that of its role", () => {
  const described = [
    scenario("raft", { fsync: "5 ms", machine: "node 1: fsync=none" }),
    scenario("balancer", { machine: "server: fsync=5 ms; node 1: fsync=none" }),
  ];
  for (const one of described) {
    const own = one
      .system()
      .machines?.filter(({ nodes }) => nodes.includes(1))
      .at(-1);
    assert.deepEqual(own?.disk?.fsync, { distribution: "deterministic", value: 0 });
  }
});

test("one machine can have a disk without delay", () => {
  const system = scenario("raft", { fsync: "5 ms", machine: "node 1: fsync=0 ms" }).system();
  assert.deepEqual(system.machines?.[0].disk?.fsync, { distribution: "deterministic", value: 0 });
});

test("a machine may repeat that no node has a disk", () => {
  const system = scenario("raft", {
    fsync: "none",
    machine: "node 1: fsync=none, cpuReceive=40 us",
  }).system();
  assert.equal(system.disk, null);
  assert.equal(system.machines?.[0].disk, undefined);
});
