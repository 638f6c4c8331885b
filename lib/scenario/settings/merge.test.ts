import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { meanOf } from "../../core/distributions.ts";
import type { Settings } from "../../core/settings/setting-texts.ts";
import { measuredNotes } from "../../core/spec/file-notes.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { slow } from "../../slow.fixture.ts";
import { scenario } from "../scenario.ts";
import { readSystem } from "../systems.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-testbed-"));
after(() => rmSync(folder, { recursive: true }));

function saved(contents: object | string, name = "ours.json"): string {
  const path = join(folder, name);
  writeFileSync(path, typeof contents === "string" ? contents : JSON.stringify(contents));
  return path;
}

/** Returns the system and the workload as text, or else the cause of the refusal. */
function built(name: string, settings: Settings): string {
  try {
    const { system, workload } = readSystem("x", name, settings);
    return canonicalJson([system, workload]);
  } catch (error) {
    return `refused: ${(error as Error).message.replace(/^.*?: /, "")}`;
  }
}

test("nodes in a testbed's file counts the servers", () => {
  const testbed = saved({ nodes: 5 });
  const count = (name: string, key: string): unknown =>
    readSystem("x", name, { testbed }).system.settings[key];
  assert.deepEqual(
    [count("balancer", "servers"), count("kafka", "brokers"), count("sharded-store", "servers")],
    [5, 5, 5],
  );
});

slow("a setting overrides its alternatives in a testbed's file, without a note", () => {
  const pairs: readonly (readonly [inFile: Settings, stated: Settings, system?: string])[] = [
    [{ rate: "500/s" }, { users: "4" }],
    [{ rate: "500/s" }, { arrivals: "closed:4" }],
    [{ rate: "500/s" }, { schedule: "0 s=10/s,1 s=20/s" }],
    [{ rate: "500/s" }, { load: "50%" }, "station"],
    [{ load: "50%" }, { rate: "500/s" }],
    [{ users: "4" }, { rate: "500/s" }],
    [{ arrivals: "closed:4" }, { rate: "500/s" }],
    [{ popularity: "zipf" }, { conflictRate: "0.1" }],
    [{ conflictRate: "0.1" }, { zipfExponent: "0.9" }],
    [{ readShare: "0.1" }, { ycsb: "b" }],
    [{ nodes: "5" }, { place: "a=2,b=1" }],
    [{ nodes: "5" }, { servers: "2" }, "balancer"],
    [{ place: "a=2,b=1" }, { sites: "x,y" }],
    [{ rtts: "1 ms,2 ms" }, { rtt: "5 ms" }],
    [{ egress: "1 Mbit/s" }, { bandwidth: "1 Gbit/s" }],
  ];
  for (const [inFile, stated, name = "raft"] of pairs) {
    const input = readSystem("x", name, { testbed: saved(inFile), ...stated });
    const alone = readSystem("x", name, { testbed: "lan", ...stated });
    const which = JSON.stringify([inFile, stated]);
    assert.equal(
      canonicalJson([input.system, input.workload]),
      canonicalJson([alone.system, alone.workload]),
      which,
    );
    assert.deepEqual(measuredNotes([input]), measuredNotes([alone]), which);
  }
});

test("nodes overrides the place of a testbed's file, and keeps its sites", () => {
  const testbed = saved({ testbed: "regions", place: { Tokyo: 2, London: 1, Dallas: 0 } });
  assert.equal(built("raft", { testbed, nodes: "3" }), built("raft", { testbed }));
  assert.equal(
    built("raft", { testbed, nodes: "5" }),
    built("raft", { testbed: "regions", place: "Tokyo=3,London=2,Dallas=0" }),
  );
});

test("a file's setting that the command leaves without effect is noted, and a contradictory file is refused", () => {
  const input = readSystem("x", "raft", { testbed: saved({ tcpWindow: "1 MB" }), transport: "ideal" });
  assert.equal(input.system.network.tcpWindow, undefined);
  assert.match(measuredNotes([input]).join(), /ours\.json: tcpWindow has no effect without transport=tcp$/);
  assert.throws(
    () => readSystem("x", "raft", { testbed: saved({ users: 4, rate: "5/s" }) }),
    /ours\.json: rate has no effect with closed arrivals/,
  );
});

test("a testbed's file takes the numbers, lists, and distributions that a scenario takes", () => {
  const settings = {
    testbed: "regions",
    sites: ["Tokyo", "London", "Dallas"],
    clients: { Tokyo: 3, London: 1 },
    fsync: { p50: "1 ms", p99: "6 ms" },
    rate: 250,
    loopback: true,
  };
  const described = scenario("raft", settings);
  assert.equal(
    built("raft", { testbed: saved(settings) }),
    canonicalJson([described.system(), described.workload()]),
  );
  assert.deepEqual(described.system().network.sites, settings.sites);
});

test("an error in a testbed's file names the file, and a syntax error its line", () => {
  const read = (text: string) => (): unknown => readSystem("x", "raft", { testbed: saved(text) });
  assert.throws(read('{\n  "fsync": "2 ms",\n}'), /ours\.json:3: invalid JSON: expected .*, got "}"$/);
  assert.throws(read('{ "fsync": "2" }'), /ours\.json: fsync needs a unit/);
  assert.throws(
    read('{ "nodes": null }'),
    /ours\.json: nodes must be a number, a string, or a boolean, got null$/,
  );
  assert.throws(read("[1]"), /ours\.json: must be a JSON object of settings/);
});

test("a testbed finds the files in its own folder", () => {
  mkdirSync(join(folder, "lab"));
  saved("from,to,rtt_ms\na,b,10\na,c,20\nb,c,30\n", "lab/pings.csv");
  saved(`latency_ms\n${"4\n".repeat(200)}`, "lab/disk.csv");
  const settings = {
    testbed: "regions",
    rttMatrix: "pings.csv",
    sites: "a,b,c",
    machine: "1: fsync=disk.csv",
  };
  const { network, machines = [] } = readSystem("x", "raft", {
    testbed: saved(settings, "lab/ours.JSON"),
  }).system;
  assert.equal(meanOf(network.oneWay[1][2]), 0.015);
  assert.ok(Math.abs(meanOf(machines[0].disk!.fsync) - 0.004) < 1e-12);
});

test("a product that skips the disk keeps a machine's other overrides, in any order", () => {
  for (const name of ["kafka", "nats"])
    for (const overrides of [
      "fsync=1 ms, bandwidth=10 Mbit/s, cores=4",
      "bandwidth=10 Mbit/s, fsync=lognormal(p50=1 ms, p99=2 ms), cores=4",
      "cores=4, fsync=1 ms, diskBandwidth=1 GB/s, bandwidth=10 Mbit/s",
    ]) {
      const [machine] = readSystem("x", name, { machine: `node 0: ${overrides}` }).system.machines ?? [];
      assert.deepEqual([machine.bandwidth, machine.cpu?.cores, machine.disk], [1e7, 4, undefined], overrides);
    }
});

test("a note on an implementation names the contender that it describes", () => {
  const notesOf = (designs: Parameters<typeof scenario>[0], system: string): string =>
    measuredNotes([
      { system: scenario(designs, { testbed: "lan" }).system({ system }), workload: null },
    ]).join();
  const designs = { Batched: "raft batchMax=10", Plain: "raft", EPaxos: "epaxos" };
  assert.match(notesOf(designs, "Batched"), /^Note: Batched batches at its leader/);
  assert.equal(notesOf(designs, "Plain"), "");
  assert.equal(notesOf(["etcd", "raft"], "etcd"), "", "a product batches as the real one does");
});

test("the default payload counts if only one machine has a cost per byte", () => {
  const payloadWith = (machine: Settings): number =>
    meanOf(readSystem("x", "raft", { bandwidth: "none", ...machine }).workload.payload);
  assert.equal(payloadWith({}), 0);
  for (const machine of ["0: bandwidth=1 Mbit/s", "0: cpuPerByte=1 ns/B"])
    assert.equal(payloadWith({ machine }), 1024);
});
