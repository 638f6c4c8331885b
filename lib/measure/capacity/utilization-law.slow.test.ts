import assert from "node:assert/strict";
import { test } from "node:test";
import { sampled } from "../../cases.fixture.ts";
import { readSystem } from "../../scenario/systems.ts";
import { costly } from "../../slow.fixture.ts";
import { saturationOf } from "../execution/capacities.ts";
import type { Saturation } from "./saturation.ts";

function found(command: string, isForLoad = true): Saturation {
  const [name, ...settings] = command.split(" ");
  const { system, workload } = readSystem("x", name, settings);
  return saturationOf(system, workload, isForLoad);
}

function assertNear({ capacity }: Saturation, expected: number, tolerance: number): void {
  assert.ok(Math.abs(capacity / expected - 1) < tolerance, `${capacity}/s for ${expected}/s`);
}

costly("across regions, the law gives the capacity of the leader's CPU, or of a TCP window", () => {
  // Five nodes: a request, a reply, four appends, and four acknowledgments take 5 us each.
  const five = found("raft testbed=regions nodes=5");
  assert.deepEqual([five.run.isByLaw, five.run.workload.arrivals.process], [true, "deterministic"]);
  assertNear(five, 20_000, 0.01);
  assert.equal(found("raft testbed=regions nodes=3").limit?.name, "TCP window");
});

for (const name of sampled(["raft", "chain", "multi-paxos", "flexible-paxos", "zab", "epaxos"], 3))
  test(`the law agrees with the search within 2% for ${name}`, () => {
    const command = `${name} testbed=lan rtt=5ms nodes=5`;
    const quick = found(command);
    const precise = found(command, false);
    assert.ok(quick.run.isByLaw && !precise.run.isByLaw);
    assertNear(quick, precise.capacity, 0.02);
  });

test("a limit that no resource shows refutes the law, although few users agree with it", () => {
  // The window holds 500 requests for one round trip each, and the leader's CPU could serve six times as many.
  const windowed = found("multi-paxos rtt=100ms pipeline=500 payload=10B clients=leader");
  assert.equal(windowed.run.isByLaw, undefined);
  assertNear(windowed, 5000, 0.04);
});

test("a follower that falls behind sets the capacity, although the quorum runs ahead", () => {
  // It receives an append and sends an acknowledgment for each request.
  for (const receive of [200, 40]) {
    const { system, workload } = readSystem("x", "raft", [`machine=node 2: cpuReceive=${receive}us`]);
    assertNear(saturationOf(system, workload, true), 1e6 / (receive + 5), 0.02);
  }
});
