import assert from "node:assert/strict";
import { test } from "node:test";
import { RING, WORKLOAD } from "../../derive/structures.fixture.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Period } from "../metrics/metric.ts";
import { coursesOf, peersOf, periodOf, watchesFor } from "./period.ts";

const POINT = { system: RING, workload: WORKLOAD };

test("the load of a period's leader is that of its seat, or of the initial leader if it never changed", () => {
  const loads = (cpu: number[]) => ({ cpu, egress: cpu, ingress: cpu, disk: cpu });
  const cpuOf = (counters: object, initialLeader?: number): number => {
    const system = {
      ...RING,
      settings: { ...RING.settings, ...(initialLeader !== undefined && { initialLeader }) },
    };
    const all = { utilisation: loads([0.1, 0.2, 0.3]), ...counters };
    const outcomes = { ok: 0, failed: 0, unanswered: 0 };
    return periodOf({ ...POINT, system }, protocolNamed(RING.protocol), all as never, outcomes).ofLeader.cpu;
  };
  const byRole = { ofLeader: loads([0.4, 0.5, 0.6]) };
  assert.deepEqual([cpuOf({}), cpuOf({}, -1), cpuOf({}, 2), cpuOf({ byRole }, 2)], [0.1, 0.1, 0.3, 0.6]);
});

test("a run watches only what its metrics need, and the lag only if there is a log", () => {
  const watched = (name: string, protocol = "raft"): boolean[] => {
    const { traffic, lag } = watchesFor([name], protocolNamed(protocol), POINT);
    return [traffic === true, lag !== undefined];
  };
  assert.deepEqual(watched("utilization"), [false, false]);
  assert.deepEqual(watched("sentDataRate"), [true, false]);
  assert.deepEqual(watched("replicaLag"), [false, true]);
  assert.deepEqual(watched("replicaLag", RING.protocol), [false, false]);
});

test("a period has evidence only for the metrics that give some", () => {
  const period = { replication: { replicationDelay: { longest: [], lacking: 2 } } } as unknown as Period;
  assert.deepEqual(coursesOf(["replicationDelay", "replicaLag"], period), {
    censored: { replicationDelay: 2 },
  });
  assert.deepEqual(coursesOf(["replicaLag"], period), {});
  const idle = { ...period, utilisation: { cpu: [0], egress: [0], ingress: [0], disk: [0] } };
  assert.deepEqual(Object.keys(peersOf(["replicaLag"], idle)), [
    "cpuUtilisationMax",
    "egressUtilisationMax",
    "diskUtilisationMax",
  ]);
});
