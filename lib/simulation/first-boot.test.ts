/** Tests that `boot` receives null on first boot, and an empty disk after a crash that preceded any write. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../core/spec/faults.ts";
import { disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { protocolNamed } from "../protocols/index.ts";
import { onlyPart } from "../protocols/parts/only-part.fixture.ts";
import { buildSystem } from "../protocols/system.ts";
import type { AnyProtocol } from "./protocol.ts";
import { simulateRun } from "./timed/run.ts";
import { parseScript, runScript } from "./untimed/script.fixture.ts";
import { WalkWorld } from "./untimed/walk-world.ts";

/** Returns ABD, which writes to disk only on request, wrapped to log the disk state passed to each boot. */
function noting(): { protocol: AnyProtocol; disks: string[] } {
  const disks: string[] = [];
  const store = protocolNamed("abd");
  const boot: AnyProtocol["boot"] = (context, durable) => {
    disks.push(durable === null ? "none" : `${(durable as Map<number, unknown>).size} cells`);
    return store.boot(context, durable);
  };
  return { protocol: { ...store, boot }, disks };
}

const EXPECTED = ["none", "none", "none", "0 cells"];

for (const [name, wrap] of [
  ["alone", (protocol: AnyProtocol) => protocol],
  ["as a part", (protocol: AnyProtocol) => onlyPart(protocol)],
] as const) {
  test(`${name}: a node that crashes before its first write starts from an empty disk in a timed run`, () => {
    const { protocol, disks } = noting();
    const system = buildSystem(wrap(protocol), {
      network: networks.lan({ nodes: 3, rtt: 0.001 }),
      disk: disk.fsync(0.001),
      faults: [fault.crash({ node: 1, at: 0.1, lasts: 0.1 })],
    });
    const load = workload.deterministic(1, { clients: "node 0", timeout: 1 });
    simulateRun(wrap(protocol), system, load, { seed: 1, operations: 2 });
    assert.deepEqual(disks, EXPECTED);
  });

  test(`${name}: a node that crashes before its first write starts from an empty disk in a walk`, () => {
    const { protocol, disks } = noting();
    const whole = wrap(protocol);
    const { settings } = buildSystem(whole, { network: networks.lan({ nodes: 3, rtt: 0.001 }) });
    const world = new WalkWorld(whole, 3, settings);
    world.reset(1);
    world.crash(1);
    world.restart(1);
    assert.deepEqual(disks, EXPECTED);
    world.reset(2);
    assert.deepEqual(disks.slice(4), ["none", "none", "none"], "the next walk starts with first boots");
  });
}

test("a node that crashes before its first write starts from an empty disk in a script", () => {
  const { protocol, disks } = noting();
  const { settings } = buildSystem(protocol, { network: networks.lan({ nodes: 3, rtt: 0.001 }) });
  const script = parseScript("protocol abd\nnodes 3\ncrash 1\nrestart 1\n", "test.scenario");
  runScript(script, { protocol, settings, mutant: null, judge: null });
  assert.deepEqual(disks, EXPECTED);
});
