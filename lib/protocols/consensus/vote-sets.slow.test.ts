import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { majority } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";
import {
  countVotes,
  except,
  firstNodes,
  fromMask,
  includes,
  including,
  intersection,
  memberAt,
  type NodeSet,
  nodesAtLeast,
  nodesIn,
  singleton,
  union,
} from "./vote-sets.ts";

test("node sets behave like Set, and each set has a single representation", () => {
  const random = randomStreams(3).stream("test");
  const made = (nodes: Iterable<number>): NodeSet => [...nodes].reduce<NodeSet>(including, 0);
  for (let round = 0; round < 2000; round++) {
    const most = [5, 31, 32, 33, 101][random.integer(5)];
    const drawn = (): Set<number> =>
      new Set(Array.from({ length: random.integer(most) }, () => random.integer(most)));
    const a = drawn();
    const b = drawn();
    const node = random.integer(most);
    const first = made(a);
    const second = made(b);
    const both = [...a].filter((one) => b.has(one));
    const rest = [...a].filter((one) => !b.has(one));
    assert.equal(intersection(first, second), made(both));
    const values = Array.from({ length: most }, (_, one) => (a.has(one) ? 7 + (one % 2) : 6));
    assert.equal(nodesAtLeast(values, 7), first);
    assert.equal(except(first, second), made(rest));
    assert.equal(union(first, second), made([...a, ...b]));
    assert.equal(countVotes(first), a.size);
    assert.equal(includes(first, node), a.has(node));
    const sorted = [...a].sort((x, y) => x - y);
    assert.deepEqual(nodesIn(first), sorted);
    if (a.size > 0) assert.equal(memberAt(first, a.size - 1), sorted[a.size - 1]);
  }
  for (const nodes of [0, 1, 30, 31, 32, 64, 101]) {
    assert.equal(firstNodes(nodes), made(Array.from({ length: nodes }, (_, node) => node)));
    if (nodes > 0 && nodes < 53) assert.equal(fromMask(2 ** nodes - 1), firstNodes(nodes));
  }
  assert.equal(singleton(40), including(0, 40));
});

/** Quorum-based protocols must work with a cluster too large for a 32-bit mask. */
for (const name of [
  "raft",
  "multi-paxos",
  "flexible-paxos",
  "zab",
  "quorum-store",
  "pig-paxos",
  "fast-paxos",
])
  test(`${name} with 101 replicas serves requests with 50 unreachable, but not with 51`, () => {
    const nodes = 101;
    const protocol = protocolNamed(name);
    const without = (down: number): number => {
      const cut = Array.from({ length: down }, (_, i) => nodes - 1 - i);
      const system = buildSystem(protocol, {
        network: networks.lan({ nodes, rtt: ms(1) }),
        faults: [fault.partition({ groups: [cut], at: 0.05 })],
      });
      const load = workload.poisson(100, { timeout: 0.4 });
      const run = simulateRun(protocol, system, load, { seed: 1, operations: 40, warmUp: 20, maxSeconds: 3 });
      return run.operations.ok;
    };
    assert.ok(without(nodes - majority(nodes)) >= 50);
    assert.ok(without(majority(nodes)) < 20);
  });

// These run without faults. Mencius would revoke 50 servers one at a time, and EPaxos sends a 101-entry
// vector in every message.
for (const name of ["mencius", "epaxos"])
  test(`${name} runs with 101 replicas`, () => {
    const protocol = protocolNamed(name);
    const system = buildSystem(protocol, { network: networks.lan({ nodes: 101, rtt: ms(1) }) });
    const run = simulateRun(protocol, system, workload.poisson(100), { seed: 1, operations: 10 });
    assert.equal(run.operations.ok, 10);
  });
