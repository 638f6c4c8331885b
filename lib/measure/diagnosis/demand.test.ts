/**
 * Tests that overload is proven at exactly 100% utilization but not at 99%. The saturating rates were
 * calculated by hand.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { type WorkloadOptions, workload } from "../../core/spec/workloads.ts";
import { network } from "../../input/rtt/matrix.ts";
import {
  balancer,
  chain,
  craq,
  lockService,
  mutex,
  raft,
  redlock,
  shardedStore,
  station,
} from "../../protocols/builders.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { readSystem } from "../../scenario/systems.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { demandsOf, floodOf, provenOverload } from "./demand.ts";

after(closeWorkers);

const lan = (nodes: number) => ({ network: network.lan({ nodes, rtt: "0.5 ms" }) });
const half = {
  clients: [
    { at: "node 0", share: 0.5 },
    { at: "node 1", share: 0.5 },
  ],
} as const;
const serviceTime = "10 ms";

const FULL: Record<string, readonly [SystemSpec, rate: number, WorkloadOptions?]> = {
  "nine servers behind a balancer": [balancer({ ...lan(10), serviceTime, serviceScv: 4 }), 900],
  "three dispatchers": [balancer({ ...lan(12), dispatchers: 3, serviceTime }), 900],
  "a fan-out of three": [balancer({ ...lan(10), fanOut: 3, serviceTime }), 300],
  "random routing over fast and slow servers": [
    balancer({ ...lan(5), policy: "random", fastServers: 2, fastSpeed: 3, serviceTime }),
    400,
  ],
  "load-aware routing over fast and slow servers": [
    balancer({ ...lan(5), fastServers: 2, fastSpeed: 3, serviceTime }),
    800,
  ],
  "hash affinity with a single key": [balancer({ ...lan(5), policy: "hash-affinity", serviceTime }), 100],
  "a balancer's CPU, which handles four messages per request": [
    balancer({ ...lan(200), cpu: cpu({ receive: "5 us", send: "5 us" }), serviceTime: "1 ms" }),
    50_000,
  ],
  "the servers that remain after a crash": [
    balancer({ ...lan(10), serviceTime, checkInterval: "1 s", faults: [fault.crash({ node: 3, at: 0 })] }),
    800,
  ],
  "a service's workers": [services({ web: { workers: 100, steps: [{ work: "100 ms" }] } }), 1000],
  "threads that wait for a call": [
    services({
      web: { workers: 3, steps: [{ work: "10 ms" }, { call: "db" }] },
      db: { workers: 50, steps: [{ work: "20 ms" }] },
    }),
    100,
  ],
  "a connection pool": [
    services({
      web: { servers: 2, workers: 99, steps: [{ call: "db", pool: 2 }] },
      db: { workers: 50, steps: [{ work: "20 ms" }] },
    }),
    200,
  ],
  "the consumer of a queue, called twice": [
    services({
      web: { steps: [{ queue: "mail" }, { queue: "mail" }] },
      mail: { steps: [{ work: "20 ms" }] },
    }),
    25,
  ],
  "a database behind a cache that holds a quarter of the keys": [
    services({
      web: { workers: 99, steps: [{ cache: { entries: 25 } }, { call: "db" }] },
      db: { steps: [{ work: "10 ms" }] },
    }),
    400 / 3,
    { keys: 100 },
  ],
  "a station of two servers": [station({ ...lan(1), servers: 2, serviceTime }), 200],
  "a station with faster reads": [
    station({ ...lan(1), serviceTime, readTime: "5 ms" }),
    400 / 3,
    { reads: 0.5 },
  ],
  "two stations that forward half of their requests": [station({ ...lan(2), serviceTime, onward: 0.5 }), 75],
  "two linked stations with clients at both": [station({ ...lan(2), serviceTime, onward: 0.5 }), 100, half],
  "a CPU": [station({ ...lan(1), cpu: cpu({ receive: exponential("10 ms") }) }), 100],
  "a leader's CPU": [raft({ ...lan(3), cpu: cpu({ request: exponential("8 ms"), reply: "2 ms" }) }), 100],
  "a sharded store": [shardedStore({ ...lan(5), serviceTime }), 400, { keys: 8 }],
  "the head of a chain": [chain({ ...lan(4), updateTime: "10 ms" }), 100],
  "a resource that one node may use at a time": [mutex(lan(3)), 100, half],
  "a lock for each of two keys": [lockService(lan(6)), 200, { ...half, keys: 2 }],
  "a node that holds one lock at a time": [redlock(lan(6)), 100, { keys: 10 }],
  "the tail of a chain": [chain({ ...lan(4), queryTime: "10 ms" }), 200, { reads: 0.5 }],
};

for (const [name, [system, rate, load]] of Object.entries(FULL))
  test(`${name}: saturates at ${rate.toPrecision(3)} requests per second`, () => {
    const at = (factor: number): string | undefined =>
      provenOverload(system, workload.poisson(factor * rate, load))?.utilization.toFixed(6);
    assert.deepEqual([at(0.99), at(1), at(1.5)], [undefined, "1.000000", "1.500000"]);
  });

test("bounded queues, D/D/1 at 100%, closed loops, and reads spread by CRAQ are not proven overloads", () => {
  const never = (system: SystemSpec, load = workload.poisson(5000)): void =>
    assert.equal(provenOverload(system, load), null);
  never(station({ ...lan(1), places: 5, serviceTime }));
  never(balancer({ ...lan(3), queueLimit: 5, serviceTime }));
  never(balancer({ ...lan(3), inFlightLimit: 50, serviceTime }));
  never(station({ ...lan(1), serviceScv: 0, serviceTime }), workload.deterministic(100));
  never(station({ ...lan(1), serviceTime }), workload.closed(1000));
  never(craq({ ...lan(4), queryTime: "10 ms" }), workload.poisson(250, { reads: 1 }));
});

slow("a study reports a proven overload and gives no latency", async () => {
  const result = await study({
    system: balancer({ ...lan(10), serviceTime, serviceScv: 4 }),
    workload: workload.poisson(900),
  }).run({
    seed: 1,
    workers: 1,
    progress: false,
  });
  const [{ state, reason, measures }] = result.rows;
  assert.deepEqual(
    [state, reason],
    [
      "unstable",
      "demand on the server pool is at least 100% of its capacity, so the backlog grows without bound",
    ],
  );
  assert.equal(measures.clientLatency, null);
});

test("a load of 1000 times the capacity is reported as unstable without a run", async () => {
  const system = raft({ ...lan(3), cpu: cpu({ receive: "5 us", send: "5 us" }) });
  // Receiving a request and sending its reply take 5 us each, so the capacity is 100,000/s.
  assert.equal(floodOf(system, workload.poisson(99.9e6)), null);
  assert.equal(floodOf(system, workload.poisson(100.1e6))?.resource, "CPU of node 0");
  const { rows } = await study({ system, workload: workload.poisson(1e9) }).run({
    seed: 1,
    workers: 1,
    progress: false,
  });
  assert.deepEqual([rows[0].state, rows[0].replications], ["unstable", 0]);
  assert.match(rows[0].reason ?? "", /is at least 1000000% of its capacity/);
});

test("a producer's request stays in flight during the broker's fsync", () => {
  const [none, short, long] = ["none", "10ms", "20ms"].map((time) => {
    const { system, workload: load } = readSystem("test", "log", [`fsync=${time}`]);
    return Number(demandsOf(system, load).find(({ isEstimate }) => isEstimate)?.utilization);
  });
  assert.equal(((long - none) / (short - none)).toFixed(6), "2.000000");
});
