import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { meanOf } from "../core/distributions.ts";
import { measuredNotes } from "../core/spec/file-notes.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import { occupiedSites } from "../core/spec/real-sites.ts";
import { placeOf } from "../simulation/timed/clients/clients.ts";
import { splitDesign } from "./designs.ts";
import type { SimulateInput } from "./input.ts";
import { readSystem } from "./systems.ts";

function read(text: string): SimulateInput {
  const { system = "", settings } = splitDesign(text);
  return readSystem("x", system, settings);
}

/** Returns the round-trip times from the first site to every site, in milliseconds. */
const rttsOf = (text: string): number[] =>
  read(text).system.network.oneWay[0].map((link) => Number((2000 * meanOf(link)).toFixed(3)));

test("every server has its own clients, also if servers share a site or are very close", () => {
  for (const testbed of ["lan", "zones", "regions", "lan rtt=20us"]) {
    const { system, workload } = read(`epaxos nodes=11 testbed=${testbed}`);
    assert.deepEqual(
      workload.clients.map(({ at }) => placeOf(system, at, "any").target),
      [...Array(11).keys()],
      testbed,
    );
  }
});

test("masters come on top of the servers, and do not change the clients", () => {
  const [raft, chain] = ["raft", "chain"].map((name) => read(`${name} testbed=zones nodes=5`));
  assert.deepEqual(chain.system.network.placement, [0, 1, 2, 3, 4, 0]);
  assert.equal(chain.system.settings.replicas, 5);
  assert.deepEqual(chain.workload, raft.workload);
  assert.equal(read("chain testbed=lan").system.settings.replicas, 3);
});

test("servers are placed at the sites in turn, and any network setting overrides the testbed's", () => {
  assert.deepEqual(rttsOf("raft testbed=lan"), [0.1, 0.2, 0.2]);
  assert.deepEqual(rttsOf("raft testbed=zones nodes=5"), [0.1, 1, 1, 0.2, 1]);
  assert.deepEqual(rttsOf("raft testbed=regions sites=Dallas,Tokyo"), [0.1, 145, 0.2]);
  assert.deepEqual(rttsOf("raft testbed=regions place=Dallas=2,Tokyo=1,London=0"), [0.1, 0.2, 145, 113]);
  assert.deepEqual(rttsOf("raft testbed=regions rtt=80ms"), [0.1, 80, 80]);
  assert.deepEqual(rttsOf("raft testbed=zones rtts=3ms,4ms"), [0.1, 3, 4]);
  assert.equal(read("raft testbed=lan bandwidth=none").system.network.egress, null);
});

test("a result states the nodes that a testbed adds", () => {
  assert.deepEqual(measuredNotes([read("chain testbed=lan fsync=none keys=5 rtt=1ms")]), [
    "chain has 1 more node that stores no data",
  ]);
});

test("a file extends a built-in testbed, and stated settings override both", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-testbed-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "ours.json");
  const withFile = (text: string): SimulateInput => {
    writeFileSync(path, text);
    return read(`raft testbed=${path} cores=2`);
  };
  const ours = withFile('{ "testbed": "zones", "egress": "5 Mbit/s", "cores": 8 }');
  assert.deepEqual(ours.system, read("raft testbed=zones egress=5Mbit/s cores=2").system);
  assert.throws(() => withFile('{ "fsnyc": "1 ms" }'), /ours\.json: unknown setting "fsnyc"/);
  assert.throws(() => withFile("rtt=1ms"), /ours\.json:1: invalid JSON/);
  assert.throws(() => withFile('{ "rtt": [1] }'), /ours\.json: rtt must be a number, a string, or a boolean/);
});

test("a testbed gives no clients to a protocol without any, and rejects what it cannot place", () => {
  assert.equal(hasClients(read("swim testbed=zones").workload), false);
  assert.throws(
    () => read("block-store testbed=zones"),
    /cannot place the roles of block-store.*clients="every site"/,
  );
  assert.throws(() => read("raft testbed=region"), /did you mean "?regions/);
  assert.throws(() => read("raft sites=a,b"), /sites has no effect without testbed/);
  assert.throws(() => read("raft testbed=zones place=a=3 nodes=3"), /nodes has no effect with place/);
});

test("a testbed with one site takes a protocol with roles", () => {
  const { system } = read("job-scheduler testbed=lan nodes=4");
  assert.deepEqual([system.network.placement.length, occupiedSites(system.network)], [4, 1]);
});

test("nodes counts the servers of a system with further roles, and they are spread over the sites", () => {
  const { settings, network } = read("kafka testbed=zones nodes=4").system;
  assert.deepEqual([settings.brokers, network.placement.slice(0, 4)], [4, [0, 1, 2, 0]]);
  assert.equal(read("sharded-store testbed=lan nodes=12").system.settings.servers, 12);
  assert.throws(() => read("kafka testbed=lan nodes=4 brokers=4"), /nodes counts the brokers/);
});
