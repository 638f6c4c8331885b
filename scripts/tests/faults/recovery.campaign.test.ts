/**
 * Checks that every node catches up after faults heal.
 *
 * A node that never catches up goes unnoticed while the others form a majority. These tests then crash a
 * minority permanently, so that every remaining node is needed.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../../lib/core/random/random.ts";
import { fault } from "../../../lib/core/spec/faults.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import { campaignSystem } from "../../../lib/fuzzing/campaign.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import { drawSwarm } from "../../../lib/simulation/timed/faults/swarm.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";

/**
 * Times in seconds at which all faults have healed, a minority crashes, and a request must have been served.
 */
const HEALED = 8;
const FAILED = 12;
const SERVED = 27;
const SEEDS = 20;

/** Returns a minority of the nodes, which varies with the seed. */
function minority(nodes: number, seed: number): number[] {
  const first = seed % nodes;
  return nodes === 3 ? [first] : [first, (first + 1 + (seed % (nodes - 1))) % nodes];
}

for (const name of [
  "raft",
  "multi-paxos",
  "flexible-paxos",
  "fast-paxos",
  "pig-paxos",
  "zab",
  "mencius",
  "epaxos",
])
  test(`${name}: after all faults heal, the cluster tolerates the permanent loss of any minority`, () => {
    const protocol = protocolNamed(name);
    for (const nodes of [3, 5])
      for (let seed = 0; seed < SEEDS; seed++) {
        const draw = new RandomStream(1, 2, 3, 4);
        draw.restart(seed);
        const drawn = drawSwarm(protocol, draw, { nodes, until: HEALED, patience: 0.3 });
        // Drop membership changes, which could shrink the cluster until the crashed nodes are no longer a
        // minority.
        const faults = drawn.filter((spec) => spec.fault !== "command");
        for (const node of minority(nodes, seed)) faults.push(fault.crash({ node, at: FAILED, lasts: 100 }));
        const { history } = simulateRun(
          protocol,
          { ...campaignSystem(protocol, nodes), faults },
          workload.poisson(12, {
            payload: 100,
            reads: 0.5,
            keys: 2,
            timeout: 2,
            retry: 0.4,
            clients: Array.from({ length: nodes }, (_, node) => `node ${node}`),
          }),
          { seed, operations: 12 * SERVED, history: "keep", maxSeconds: SERVED },
        );
        const served = history.some(({ outcome, invoked }) => outcome === "ok" && invoked > FAILED + 0.1);
        assert.ok(served, `${nodes} nodes, seed ${seed}`);
      }
  });
