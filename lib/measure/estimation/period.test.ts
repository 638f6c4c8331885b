import assert from "node:assert/strict";
import { test } from "node:test";
import { RING, WORKLOAD } from "../../derive/structures.fixture.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Period } from "../metrics/metric.ts";
import { coursesOf, peersOf, periodOf, watchesFor } from "./period.ts";

const POINT = { system: RING, workload: WORKLOAD };

test("a period's leader is the last one, or else the initial one", () => {
  const leaderOf = (outcome: object, initialLeader?: number): number => {
    const system = {
      ...RING,
      settings: { ...RING.settings, ...(initialLeader !== undefined && { initialLeader }) },
    };
    return periodOf({ ...POINT, system }, protocolNamed(RING.protocol), { outcome } as never, {
      ok: 0,
      failed: 0,
      unanswered: 0,
    }).leader;
  };
  assert.deepEqual(
    [
      leaderOf({ leader: 0 }, 2),
      leaderOf({ coordinator: 3 }),
      leaderOf({}, 2),
      leaderOf({}, -1),
      leaderOf({}),
    ],
    [0, 3, 2, 0, 0],
  );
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
