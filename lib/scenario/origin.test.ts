import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { measuredNotes } from "../core/spec/file-notes.ts";
import { disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { originOf } from "../core/spec/origin.ts";
import { settingTexts } from "../core/spec/setting-values.ts";
import { canonicalJson, type SystemSpec } from "../core/spec/system.ts";
import { workload } from "../core/spec/workloads.ts";
import { measuredLatency } from "../input/latency/file.ts";
import { productIndex } from "../products/index.ts";
import { productWarnings } from "../products/origin.ts";
import { products } from "../products/system.ts";
import { raft } from "../protocols/builders.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { changedSettings, idleSettings } from "../protocols/idle-settings.ts";
import { protocolIndex } from "../protocols/index.ts";
import { keyOf } from "../runs/task-key.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-origin-"));
after(() => rmSync(folder, { recursive: true }));

const copyOf = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value));
const lan = networks.lan({ nodes: 3, rtt: "1 ms" });

slow("a study of a system's JSON copy has the same rows and warnings", async () => {
  const system = products.etcd({ network: lan });
  const run = (one: SystemSpec) =>
    study({ system: one, workload: workload.poisson(100) }).run({
      seed: 1,
      runs: 5,
      operations: 500,
      warmUp: 50,
    });
  const first = await run(system);
  const copied = await run(copyOf(system));
  assert.deepEqual(copied.rows, first.rows);
  assert.deepEqual(copied.warnings, first.warnings);
  assert.deepEqual(
    copied.warnings.map(({ kind }) => kind),
    ["assumption", "assumption"],
  );
});

slow("every system keeps its stated settings, notes, and product through JSON", () => {
  for (const name of [...protocolIndex.keys(), ...productIndex.keys()]) {
    const described = scenario(name);
    const original = { system: described.system(), workload: described.workload() };
    const [facts, copied] = [original, copyOf(original)].map(({ system, workload: load }) => [
      givenOf(system),
      changedSettings(system),
      idleSettings(system, load),
      productWarnings(system, load, []),
      settingTexts(system),
      originOf(load, "clients"),
    ]);
    assert.deepEqual(copied, facts, name);
    assert.equal(givenOf(copyOf(original.system))?.product?.name, productIndex.get(name)?.name, name);
  }
});

test("the notes on a file survive JSON, and end with the part that the file described", () => {
  const path = join(folder, "times.csv");
  writeFileSync(path, Array.from({ length: 300 }, (_, i) => `${1 + (i % 7)}\n`).join(""));
  const { distribution, notes } = measuredLatency(path);
  assert.ok(notes.length > 0);
  const notesOf = (system: SystemSpec): string[] => measuredNotes([{ system, workload: null }]);
  const expected = notes.map((note) => `${path}: ${note}`);
  const system = copyOf(raft({ network: lan, disk: disk.fsync(distribution) }));
  assert.deepEqual(notesOf(system), expected);
  assert.deepEqual(notesOf({ ...system, faults: [] }), expected);
  assert.deepEqual(notesOf({ ...system, disk: disk.fsync("1 ms") }), []);
  assert.deepEqual(notesOf(copyOf(scenario("raft", { rtt: path }).system())), expected);
});

test("a copy with other settings, another network, or other keys has no stale origin", () => {
  const system = scenario("etcd", { nodes: 5 }).system();
  const load = workload.poisson(1);
  assert.equal(settingTexts(system)?.nodes, "5");
  assert.equal(settingTexts({ ...system, network: lan }), undefined);
  assert.equal(givenOf({ ...system, network: lan })?.product?.name, "etcd");
  assert.equal(givenOf({ ...system, settings: { ...system.settings, batchMax: 7 } }), undefined);
  assert.deepEqual(
    [load, { ...load, keys: 9 }].map((one) => originOf(one, "keys").isDefault),
    [true, undefined],
  );
});

test("the origin is no part of a run's key, but a point's parameter of that name is", () => {
  const system = products.etcd({ network: lan });
  const load = workload.poisson(1);
  const { origin: _, ...bare } = system;
  const { origin: __, ...bareLoad } = load;
  const task = { system, workload: load };
  const bareTask = { system: bare, workload: bareLoad };
  assert.equal(keyOf(task as never), keyOf(bareTask as never));
  assert.equal(canonicalJson(task), canonicalJson(bareTask));
  assert.equal(canonicalJson({ network: "wan", origin: "Tokyo" }), '{"network":"wan","origin":"Tokyo"}');
});

test("the origin holds no value of an ignored directive", () => {
  const configText =
    "synchronous_commit = off\nprimary_conninfo = 'host=a password=hunter2'\nssl_passphrase_command = hunter2\n";
  const json = JSON.stringify(scenario("postgres", { configText }).system());
  assert.match(json, /primary_conninfo/);
  assert.doesNotMatch(json, /hunter2/);
});
