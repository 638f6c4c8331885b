import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import { clientsAt, constant, RING, subjectFor, WORKLOAD, withCpu } from "../structures.fixture.ts";
import { type Subject, subjectOf, systemAt, workloadAt } from "./subject.ts";

test("the system at the operating point has the user's machines", () => {
  const rich = {
    ...withCpu({ request: constant(3), reply: constant(4), cores: 2 }),
    disk: { fsync: constant(0), bandwidth: 32 },
  };
  for (const system of [RING, rich, { ...RING, disk: { fsync: constant(0.5), bandwidth: null } }]) {
    const subject = subjectFor(system);
    const { network, cpu, disk } = systemAt(subject, subject.at);
    assert.deepEqual([network, cpu, disk], [system.network, system.cpu, system.disk]);
  }
});

test("a new bandwidth keeps the ratio of the two directions", () => {
  const links = (egress: number | null, ingress: number | null, bandwidth = 0.5) => {
    const subject = subjectFor({ ...RING, network: { ...RING.network, egress, ingress } });
    const { network } = systemAt(subject, { ...subject.at, costs: { ...subject.at.costs, bandwidth } });
    return [network.egress, network.ingress];
  };
  assert.deepEqual(
    [links(100, 300), links(null, 300), links(null, null), links(100, 300, 0)],
    [
      [16, 48],
      [null, 16],
      [16, 16],
      [null, null],
    ],
  );
});

test("timeouts grow with a probe's costs, but do not shrink with them", () => {
  const given = subjectFor({ ...RING, disk: { fsync: constant(0.003), bandwidth: null } });
  const subject: Subject = {
    ...given,
    protocol: { ...given.protocol, derive: (_, { longestRtt, write }) => ({ longestRtt, write }) },
  };
  const facts = (time: number) =>
    systemAt(subject, { ...subject.at, costs: { ...subject.at.costs, delay: time, fsync: time } }).settings;
  assert.deepEqual(
    [facts(1e-9), facts(5)],
    [
      { longestRtt: 0.002, write: 0.003 },
      { longestRtt: 10, write: 5 },
    ],
  );
});

test("clients at every node follow the cluster size, and remote ones move to the single site", () => {
  const clients = (...sites: (number | string)[]) => {
    const subject = subjectFor(RING, clientsAt(...sites));
    return workloadAt(subject, { ...subject.at, shape: { nodes: 3 } }).clients;
  };
  assert.deepEqual(clients(0, 1, 2, 3, 4), clientsAt(0, 1, 2).clients);
  assert.deepEqual(clients(1, "leader", RING.network.sites[0]), clientsAt(1, "leader", "lan").clients);
  assert.throws(() => subjectFor(RING, { roles: [] }), /must not have roles/);
});

test("the header is the protocol's setting, or else 64 bytes", () => {
  assert.deepEqual(
    [0, 90].map(
      (headerBytes) => subjectOf({ ...RING, settings: { headerBytes } }, WORKLOAD, subjectFor()).header,
    ),
    [64, 90],
  );
});

test("a probe never runs with a count that the protocol does not allow", () => {
  const subject = subjectFor(study(scenario("hotstuff")).systemAt({}));
  const withChain = (chain: number): unknown =>
    systemAt({ ...subject, given: { ...subject.given, chain } }, subject.at).settings["chain"];
  assert.equal(withChain(2), 2);
  for (const chain of [1, 4]) assert.throws(() => withChain(chain), /chain must be/);
});
