import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { clientsAt, constant, RING, subjectFor, withCpu } from "../structures.fixture.ts";
import { programmed } from "./programs.fixture.ts";
import { steadyDemands, tracedCosts } from "./traced-costs.ts";

/** Returns the demands of the leader and of node 1, in microseconds. */
const demandsOf = (system: SystemSpec): number[] =>
  tracedCosts(subjectFor(system))
    .demands.slice(0, 2)
    .map((seconds) => Number((1e6 * seconds).toFixed(3)));
const AROUND_RING = 5 * 1.0104e-3 + 6 * 30e-6;

test("work that moves within a role is spread evenly, and work that stays is not", () => {
  const roles = ["leader", "follower", "follower"];
  assert.deepEqual(
    steadyDemands(
      [
        [2, 6, 0],
        [4, 0, 6],
      ],
      roles,
    ),
    [3, 3, 3],
  );
  assert.deepEqual(
    steadyDemands(
      [
        [2, 6, 0],
        [4, 10, 0],
      ],
      roles,
    ),
    [3, 6, 4],
  );
});

test("a node's demand is that of its busiest resource: its cores or either link", () => {
  const linked = (network: object) => ({ ...RING, network: { ...RING.network, ...network } });
  assert.deepEqual(
    [RING, withCpu({ cores: 4 }), linked({ egress: 8e7 }), linked({ ingress: 4e7 })].map(demandsOf),
    [
      [60, 30],
      [15, 10.4],
      [104, 104],
      [208, 208],
    ],
  );
});

test("a disk is busy for its bytes, and also for the fsync without group commit", () => {
  const storing = (groupCommit: boolean) =>
    programmed(
      {
        recordBytes: () => 500,
        request(_node, operation, context) {
          context.persist(operation);
          context.reply(operation, operation.id);
        },
      },
      { disk: { fsync: constant(2e-3), bandwidth: 8e6, groupCommit } },
    );
  assert.deepEqual([true, false].map(storing).map(demandsOf), [
    [500, 0],
    [2500, 0],
  ]);
});

test("reads and writes are traced apart, and weighted by their fractions", () => {
  const { commitLatency, clientLatency, demands } = tracedCosts(
    subjectFor(RING, { reads: 0.25, ...clientsAt("lan") }),
  );
  near(commitLatency, 0.75 * AROUND_RING + 0.25 * 30e-6);
  near(clientLatency - commitLatency, 2e-3, 0.01);
  near(demands[0], 0.75 * 60e-6 + 0.25 * 30e-6);
  near(tracedCosts(subjectFor(RING, { reads: 1 })).commitLatency, 30e-6);
});

test("after two requests of warm-up, as many whole turns are measured as fit into six requests", () => {
  const system = scripted((position) => ({ compute: position * 1e-5 }));
  const meanPosition = (...sites: (string | number)[]) =>
    (tracedCosts(subjectFor(system, clientsAt(...sites))).commitLatency - 30e-6) / 1e-5;
  near(meanPosition("leader"), (3 + 8) / 2, 1e-6);
  near(meanPosition(1, 2, 3, 4), (3 + 6) / 2, 1e-6);
  const { commitLatency, clientLatency } = tracedCosts(subjectFor(system, clientsAt("leader", "lan")));
  near(clientLatency - commitLatency, 1e-3, 0.01);
});

test("requests are four latencies apart, and at least 4 ms", () => {
  const gapAt = (compute: number) => {
    const times: number[] = [];
    const system = programmed({
      request(_node, operation, context) {
        times.unshift(context.localTime());
        context.compute(compute);
        context.reply(operation, operation.id);
      },
    });
    tracedCosts(subjectFor(system));
    return times[0] - times[1];
  };
  near(gapAt(0), 4e-3);
  near(gapAt(0.01), 4 * 0.01003);
});
