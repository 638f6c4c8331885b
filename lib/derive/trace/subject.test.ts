import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { unsplitBytes } from "../../core/spec/tcp.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import { scripted } from "../behaviors.fixture.ts";
import { workerPool } from "../roles.fixture.ts";
import { clientsAt, constant, MACHINES, RING, subjectFor, WORKLOAD, withCpu } from "../structures.fixture.ts";
import { machineCosts } from "./costs.ts";
import { probe } from "./probe.ts";
import {
  allowedSize,
  isTied,
  leftOutOf,
  protocolAt,
  type Subject,
  subjectOf,
  systemAt,
  turnsAt,
  unsplitPayload,
  workloadAt,
} from "./subject.ts";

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

const withNetwork = (changes: Partial<typeof RING.network>) => ({
  ...RING,
  network: { ...RING.network, ...changes },
});

test("a real system is scaled to each cost of a point, and loses its faults", () => {
  const system = {
    ...withCpu({ request: constant(3), reply: constant(4), execute: constant(5), perByte: 6 }),
    network: { ...RING.network, ingress: 4e8 },
    disk: { fsync: constant(7), bandwidth: 32 },
    faults: [],
  };
  const subject = subjectFor(system);
  let factor = 1;
  const costs = mapValues(subject.at.costs, (value) => value * ++factor);
  const scaled = systemAt(subject, { ...subject.at, costs, real: subject });
  for (const [name, value] of Object.entries(machineCosts(scaled))) near(value, costs[name]);
  near(Number(scaled.network.ingress), Number(scaled.network.egress) / 2);
  assert.equal("faults" in scaled, false);
  const { network, cpu, disk } = systemAt(subjectFor(), { ...subjectFor().at, real: subjectFor() });
  assert.deepEqual([network, cpu, disk], [RING.network, RING.cpu, null]);
});

test("a message on a shared link is sent whole if it fits into a few packets with its header", () => {
  const system = withNetwork({ linkSharing: "fair", framing: { payload: 1000, overhead: 50 } });
  const largest = unsplitBytes(system.network) - 64;
  assert.equal(unsplitPayload(system), largest);
  const sharing = (bytes: number) => {
    const subject = subjectFor(system, { payload: constant(bytes) });
    return systemAt(subject, subject.at).network.linkSharing;
  };
  assert.deepEqual(
    [sharing(largest), sharing(largest + 1), subjectFor().sendsWhole],
    ["fifo", "fair", false],
  );
});

test("the parts of a setup that no symbol stands for are listed", () => {
  const leftOut = (network: Parameters<typeof withNetwork>[0]) =>
    leftOutOf(subjectFor(withNetwork(network))).join();
  assert.deepEqual([leftOut({}), leftOut({ packetLoss: 0.1 })], ["", "packetLoss"]);
  assert.deepEqual(
    [1000, 999].map((tcpWindow) => /TCP window/.test(leftOut({ transport: "tcp", tcpWindow }))),
    [false, true],
  );
  assert.deepEqual(
    [
      leftOut({ pacing: "bbr" }),
      leftOut({ linkSharing: "fair" }),
      leftOut({ pacing: "bbr", linkSharing: "fair" }),
    ],
    ["", "", "pacing"],
  );
  const arrivals = { process: "on-off", rate: 1, onMean: 1, offMean: 1 } as const;
  assert.deepEqual(leftOutOf(subjectFor(RING, { arrivals, retry: 1 })), [
    "the bursts of the arrivals",
    "retries",
  ]);
});

test("handler time is scaled to a point's cost, apart from the durations that settings decide", () => {
  const given = subjectFor(scripted((i) => ({ compute: i * 1e-3 })));
  const milliseconds = (only: Set<number> | null) => {
    const subject = { ...given, handler: { name: "handlerTime", value: 2, only: only && (() => only) } };
    const point = { ...given.at, costs: { ...given.at.costs, handlerTime: 6 } };
    return probe(subject, point, { gaps: [1, 1], latency: 1 }).latencies.map((one) => Math.round(1000 * one));
  };
  assert.deepEqual(
    [milliseconds(null), milliseconds(new Set([2e-3]))],
    [
      [3, 6],
      [1, 6],
    ],
  );
  assert.equal(protocolAt(given, given.at), given.protocol);
});

test("locations take turns only if their fractions are equal", () => {
  const turns = (share: number) => {
    const subject = subjectFor(RING, {
      clients: [
        { at: "leader", share },
        { at: "lan", share: 1 - share },
      ],
    });
    return turnsAt(subject, subject.at);
  };
  assert.deepEqual([0.5, 0.5 + 1e-12, 0.501].map(turns), [2, 2, 1]);
});

/** Returns a subject of five nodes whose protocol accepts only some cluster sizes. */
function accepting(...sizes: number[]): Subject {
  const given = subjectFor();
  const check = (_: object, nodes: number): void => {
    if (!sizes.includes(nodes)) throw new Error("wrong size");
  };
  return { ...given, protocol: { ...given.protocol, check } };
}

test("an allowed size is sought up to 130 nodes, or up to twice the least", () => {
  assert.deepEqual(
    [
      [4, 5],
      [5, 5],
      [130, 5],
      [131, 5],
      [200, 100],
      [201, 100],
    ].map(([size, least]) => allowedSize(accepting(size), {}, least)),
    [undefined, 5, 130, undefined, 200, undefined],
  );
});

test("the settings fix the cluster size if neither two nodes fewer nor up to four more are allowed", () => {
  const others = [2, 3, 4, 6, 7, 8, 9, 10];
  assert.deepEqual(
    others.filter((size) => isTied(accepting(5, size))),
    [2, 10],
  );
});

test("a variable that the shape lacks has its stated value when the cluster size is tried", () => {
  const subject = subjectFor(workerPool({ ...MACHINES, workers: 3 }));
  const check: Subject["protocol"]["check"] = ({ workers }, nodes) => {
    if (!(Number(workers) < nodes)) throw new Error("too few nodes");
  };
  assert.equal(
    isTied({ ...subject, protocol: { ...subject.protocol, check }, variables: ["workers"] }),
    false,
  );
});
