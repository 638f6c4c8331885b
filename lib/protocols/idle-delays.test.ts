import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { scripted } from "../derive/behaviors.fixture.ts";
import { RING, WORKLOAD } from "../derive/structures.fixture.ts";
import { scenario, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { idleDelays, windowDelay } from "./idle-delays.ts";

type Settings = Record<string, string | number>;

function setupOf(settings: Settings, name = "raft"): [SystemSpec, WorkloadSpec] {
  const one = study(scenario(name, { nodes: 3, rtt: "10 ms", ...settings }));
  return [one.systemAt({}), one.workloadAt({})];
}

const pathOf = (settings: Settings): number => Number(idleDelays(...setupOf(settings))?.path);

test("the path's delay is a round trip to the quorum, without timers, CPUs, or disks", () => {
  near(pathOf({ fsync: "5 ms", batchMax: 8, batchDelay: "3 ms" }), 0.01, 1e-6);
});

test("reads and writes count by their fractions, and so do the locations of clients", () => {
  // Only writes make a round trip, of 2 ms.
  const system = scripted((_, operation) => ({ trips: operation.kind === "read" ? 0 : 1 }));
  near(Number(idleDelays(system, { ...WORKLOAD, reads: 0.25 })?.path), 0.0015, 1e-6);
  const clients = [
    { at: "leader", share: 0.75 },
    { at: "lan", share: 0.25 },
  ];
  assert.deepEqual(idleDelays(system, { ...WORKLOAD, clients }), {
    path: 0.002,
    client: 0.0005,
    spread: 0.0015,
  });
});

test("a path that varies is averaged over 1,000 requests", () => {
  const system = scripted((position) => ({ trips: position === 3 ? 10 : 0 }));
  assert.deepEqual(idleDelays(system, WORKLOAD), { path: 0.02 / 1000, client: 0, spread: 0 });
});

test("a system that never replies has no delays", () => {
  assert.equal(
    idleDelays(
      scripted(() => ({ isDropped: true })),
      WORKLOAD,
    ),
    undefined,
  );
});

test("a TCP window holds each write for one round trip, and there is none without TCP", () => {
  const [system, workload] = setupOf({ transport: "tcp" });
  near(Number(windowDelay(system, workload)), 0.01, 0.01);
  assert.equal(windowDelay(RING, WORKLOAD), undefined);
});
