/** Tests the time until clients are served again, if they have a timeout but do not retry. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateRun } from "../simulation/timed/run.ts";
import { readSystem } from "./systems.ts";

const NEVER = Number.POSITIVE_INFINITY;
const CRASH = "crash node=0 at=1s";
const PAUSE = "pause node=2 at=1s lasts=20s";

/** The system with its settings, the fault, the seconds to simulate, and the range of the recovery time. */
const OUTAGES: readonly (readonly [string, string, number, number, number])[] = [
  // The first timeout comes after the election.
  ["raft;rate=100/s;timeout=1s", CRASH, 4, 1, 1.1],
  ["raft;rate=100/s;timeout=20ms", CRASH, 3, 0.15, 0.35],
  ["raft;testbed=lan;users=3;think=10ms;timeout=1s", CRASH, 4, 1, 1.1],
  ["raft;clients=node 2;rate=100/s;timeout=1s", CRASH, 4, 1, 1.1],
  ["raft;rate=100/s;timeout=1s;retry=2s", CRASH, 4, 1, 1.1],
  ["raft;rate=100/s;timeout=1s", "isolation node=0 at=1s", 4, 1, 1.1],
  ["raft;nodes=2;users=1;think=10ms;timeout=1s", CRASH, 4, NEVER, NEVER],
  ["etcd;testbed=lan;rate=100/s;timeout=0.5s", CRASH, 6, 1, 2.6],
  ["etcd;nodes=5;rate=50/s;timeout=3s", "partition groups=0,1|2,3,4 at=1s", 12, 6, 6.2],
  ["etcd;clients=node 0;rate=100/s;timeout=0.5s", CRASH, 6, NEVER, NEVER],
  ["zookeeper;testbed=lan;users=2;think=50ms;timeout=1s", `${CRASH} killed=true`, 6, 1, 2.2],
  ["redis-sentinel;down-after-milliseconds=5000;rate=10/s;timeout=1s", CRASH, 14, 5, 8],
  ["epaxos;testbed=lan;rate=100/s;timeout=1s", CRASH, 4, 1, 1.5],
  // Three health checks, each 2 s after the last one, time out after 2 s each.
  ["haproxy;servers=4;serviceTime=10ms;rate=100/s;timeout=5s;balance=roundrobin", PAUSE, 26, 10, 12.1],
  ["haproxy;servers=4;serviceTime=10ms;rate=100/s;timeout=5s;balance=roundrobin", PAUSE, 4, NEVER, NEVER],
  // These requests hang, but succeed in the end.
  ["haproxy;servers=4;serviceTime=10ms;rate=100/s;timeout=30s;balance=roundrobin", PAUSE, 26, 10, 12.1],
  ["kafka;num.partitions=3;default.replication.factor=3;rate=50/s;timeout=30s", CRASH, 16, 6, 11],
];

for (const [text, fault, duration, least, most] of OUTAGES)
  test(`${text} for ${duration} s serves everyone ${least} to ${most} s after ${fault}`, () => {
    const [name, ...settings] = text.split(";");
    const { protocol, system, workload } = readSystem("test", name, settings, [fault]);
    const moment = `everyoneServedAfter${fault[0].toUpperCase()}${fault.split(" ")[0].slice(1)}`;
    const { own } = simulateRun(protocol, system, workload, { seed: 1, duration, moments: [moment] });
    assert.ok(own[moment] >= least && own[moment] <= most, `got ${own[moment]} s`);
  });

test("clients that a timeout has moved return to their nearest node after the fault", () => {
  const settings = ["testbed=regions", "clients=Tokyo", "rate=20/s", "timeout=1s"];
  const { protocol, system, workload } = readSystem("test", "crdt", settings, [
    "crash node=2 at=1s lasts=3s",
  ]);
  const { history } = simulateRun(protocol, system, workload, { seed: 1, duration: 7, history: "keep" });
  const isLocalAt = (time: number): boolean | undefined => {
    const row = history.find(({ invoked, outcome }) => Math.floor(invoked) === time && outcome === "ok");
    return row && row.completed - row.invoked < 0.01;
  };
  assert.deepEqual([0, 3, 6].map(isLocalAt), [true, false, true]);
});
