import assert from "node:assert/strict";
import { test } from "node:test";
import { meanOf } from "../../core/distributions.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { holds } from "../../models/queueing/checks.fixture.ts";
import { rivals } from "../behaviors.fixture.ts";
import { clientsAt as clientsOf, constant, MACHINES, subjectFor } from "../structures.fixture.ts";
import { clientsAt, clientsAtEntries, hasClientsEverywhere, sitesAt } from "./layout.ts";
import type { Subject } from "./subject.ts";

/** Returns a subject whose nodes are at the given sites, and whose clients may use any node. */
function spread(placement: number[], workload: Partial<WorkloadSpec> = {}): Subject {
  const sites = ["a", "b", "c"];
  const oneWay = sites.map((from) => sites.map((to) => constant(from === to ? 1e-4 : 0.01)));
  return subjectFor(
    rivals({ ...MACHINES, network: { ...MACHINES.network, sites, placement, oneWay } }),
    workload,
  );
}

test("all nodes of a probe share one site if the requests enter at the first", () => {
  const expected = { sites: ["lan"], placement: [0, 0, 0], oneWay: [[constant(0.5)]] };
  assert.deepEqual(sitesAt(spread([0, 1, 2]), 3, 0.5), expected);
});

test("a protocol that reads regions gets the user's pattern of them, repeated", () => {
  const regionsOf = (...placement: number[]): readonly number[] | undefined =>
    sitesAt({ ...spread(placement), readsRegions: true }, 6, 1).partOf;
  assert.deepEqual(regionsOf(0, 1, 0, 1, 0), [0, 1, 0, 1, 0, 1]);
  assert.deepEqual(regionsOf(0, 0, 1), [0, 0, 2, 0, 0, 2]);
  assert.equal(regionsOf(1, 1, 1), undefined);
});

test("remote clients keep their entry node, whose site is nearer to them by a hair", () => {
  const subject = spread([0, 1, 2], clientsOf("b"));
  const { sites, placement, oneWay } = sitesAt(subject, 2, 1);
  assert.deepEqual(
    [sites, placement],
    [
      ["lan", "lan 1"],
      [0, 1],
    ],
  );
  assert.deepEqual(oneWay[1][0], constant(1));
  holds(meanOf(oneWay[1][1]) < 1 && meanOf(oneWay[1][1]) > 1 - 1e-8, "the own site is barely nearer");
  assert.deepEqual(
    clientsAt(subject, 5, () => ({})),
    [{ at: "lan 1", share: 1 }],
  );
  assert.deepEqual(clientsAtEntries(subject), [{ at: "node 1", share: 1 }]);
});

test("locations that enter at one node merge, and clients at every node stay so at any size", () => {
  assert.deepEqual(
    clientsAt(spread([0, 1, 2], clientsOf("a", "b", "b", "b")), 5, () => ({})),
    [
      { at: "lan", share: 0.25 },
      { at: "lan 1", share: 0.75 },
    ],
  );
  assert.deepEqual(
    clientsAt(spread([0, 1], clientsOf("a", "b")), 4, () => ({})),
    clientsOf("lan", "lan 1", "lan 2", "lan 3").clients,
  );
  assert.deepEqual(
    clientsAt(spread([0, 1], clientsOf(0, 1)), 4, () => ({})),
    clientsOf(0, 1, 2, 3).clients,
  );
});

test("a master has no site and no clients of its own", () => {
  const given = spread([0, 1, 0], clientsOf("a", "b"));
  const subject = { ...given, protocol: { ...given.protocol, masters: 1 } };
  assert.deepEqual(sitesAt(subject, 4, 1).placement, [0, 1, 2, 0]);
  assert.deepEqual(
    clientsAt(subject, 4, () => ({})),
    clientsOf("lan", "lan 1", "lan 2").clients,
  );
});

test("clients are everywhere only if each of several nodes has its own, and there are no others", () => {
  const isEverywhere = (placement: number[], ...sites: (number | string)[]) => {
    const { system, workload } = spread(placement, clientsOf(...sites));
    return hasClientsEverywhere(system, workload);
  };
  assert.deepEqual(
    [
      isEverywhere([0, 1], 0, 1),
      isEverywhere([0], 0),
      isEverywhere([0, 1], 0, "b"),
      isEverywhere([0, 1], 0, 1, "c"),
    ],
    [true, false, false, false],
  );
  assert.deepEqual(
    clientsAt(spread([0], clientsOf("a")), 3, () => ({})),
    [{ at: "lan", share: 1 }],
  );
});
