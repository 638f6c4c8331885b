import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { holds, near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { solved } from "../algebra/shorten.ts";
import type { Values } from "../algebra/terms.ts";
import { number } from "../algebra/terms.ts";
import { basisFor, batchingFor, nearValues, singleQueue, systemFor } from "../bases.fixture.ts";
import {
  BATCHED,
  constant,
  form,
  kind,
  LEADER,
  load,
  RING,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import type { Basis } from "../terms/basis.ts";
import type { Batching } from "../terms/batching.ts";
import { withIdleGap, withJob } from "../terms/scripted-jobs.fixture.ts";
import { USERS_JOB } from "../trace/under-load.ts";
import { closedLoopOf, systemOf, waitsOf } from "./closed-loop.ts";

const USERS = { userCount: 4, thinkTime: 0.003 };
const PLAIN = { wait: null, factor: 0, knee: 0 };

const valuesOf = (basis: Basis, variant: Parameters<typeof systemOf>[1], inputs: Values = {}): Values =>
  solved(systemOf(basis, variant), { ...basis.situations[0].inputs, ...USERS, ...inputs });

test("users see the larger of the two bounds of operational analysis", () => {
  const basis = basisFor(structureFor());
  nearValues(valuesOf(basis, PLAIN), { clientLatency: 0.002, throughput: 800, utilization: 0.08 });
  nearValues(valuesOf(basis, PLAIN, { userCount: 100 }), { clientLatency: 0.007, throughput: 1e4 });
});

test("where the bounds meet, the wait is D √(a (N − 1) / 2)", () => {
  const at = (knee: number): Values =>
    valuesOf(basisFor(structureFor()), { ...PLAIN, knee }, { userCount: 50 });
  near(at(1)["kneeWait"], 1e-4 * Math.sqrt(24.5));
  nearValues(at(2), { kneeWait: 7e-4, clientLatency: 0.0027 });
});

test("a chosen wait lengthens the latency below the knee", () => {
  const basis = basisFor(structureFor());
  const [one, all] = waitsOf(basis);
  assert.deepEqual([one.index, all.index], ["other", "others"]);
  near(valuesOf(basis, { wait: one, factor: 1, knee: 0 })["clientLatency"], 0.002 + 75e-6);
  near(valuesOf(basis, { wait: all, factor: 0.5, knee: 0 })["clientLatency"], 0.002 + 150e-6);
});

test("the waits for fsyncs and batches are offered only with those, and before the general ones", () => {
  const system = { ...RING, disk: { fsync: constant(1e-3), bandwidth: null } } as SystemSpec;
  const offered = (basis: Basis): string[] =>
    waitsOf(basis).flatMap(({ index, rarity }) => (rarity === 0 ? index : []));
  const write = kind(load(LEADER), { fsync: 1 });
  assert.deepEqual(offered(basisFor(structureFor({ write }, subjectFor(system)))), ["fsync", "fsync"]);
  assert.deepEqual(offered(basisFor(structureFor({}, subjectFor(system)))), []);
  const batched = basisFor(structureFor({ write: BATCHED }), batchingFor());
  assert.deepEqual(offered(batched), ["round", "peers", "peers"]);
});

test("users who wait for a timer form one batch, which leaves at once if they fill it", () => {
  const structure = structureFor({
    write: { ...BATCHED, paths: [form({ delay: 2, "bandwidth:payload": 1 })] },
  });
  const at = (batching: Partial<Batching>, inputs: Values): Values =>
    valuesOf(basisFor(structure, batchingFor(batching)), PLAIN, { linger: 0.005, ...inputs });
  const limited = { timer: "linger", limit: "batch" };
  nearValues(at({ timer: "linger" }, {}), { batchRequests: 4, batchWait: 0.005, idleLatency: 0.00204 });
  nearValues(at(limited, { batch: 9 }), { batchRequests: 4, batchWait: 0.005 });
  nearValues(at(limited, { batch: 3 }), { batchRequests: 3, batchWait: 0 });
  // Without a timer, batches grow only as far as the CPU needs: 50,000/s leave half of it for 90 µs per batch.
  nearValues(at({}, {}), { batchRequests: 1, batchWait: 0, idleLatency: 0.00201 });
  nearValues(at({}, { userCount: 250, thinkTime: 0.00299 }), { throughput: 5e4, batchRequests: 9 });
});

test("users who never think keep a single queue busy, and need no fitted term", async () => {
  const structure = singleQueue({ arrivals: { process: "closed", clients: 4, think: constant(0) } });
  const basis = basisFor(structure);
  const { system, symbols } = await closedLoopOf(basis);
  nearValues(solved(system, basis.situations[0].inputs), { clientLatency: 120e-6, utilization: 1 });
  assert.deepEqual([Object.keys(symbols), "kneeWait" in system], [[], false]);
});

slow("two users who think at random meet as in the machine repairman model", async () => {
  const think = { distribution: "exponential", mean: 30e-6 } as const;
  const basis = basisFor(singleQueue({ arrivals: { process: "closed", clients: 2, think } }));
  const { system } = await closedLoopOf(basis);
  // The other user arrives with probability 1 − 1/e during a service, so a request waits S/e on average.
  near(solved(system, basis.situations[0].inputs)["clientLatency"], 30e-6 * (1 + Math.exp(-1)), 0.05);
});

/**
 * Fits the equations to probes with scripted latencies, beside an idle latency of 1 s and a demand in
 * seconds.
 */
async function fit(
  demand: number,
  latencyOf: (users: number, run: number) => number | null,
  { clients = 2, gap = 0 } = {},
) {
  const probed: number[] = [];
  const subject = withJob(
    subjectFor(RING, { arrivals: { process: "closed", clients, think: constant(0) } }),
    USERS_JOB,
    (_, users, run) => {
      probed.push(users.clients);
      return latencyOf(users.clients, run);
    },
  );
  const idle = { system: systemFor({ idleLatency: "1", clientTrip: "0" }), countsDelays: true };
  const basis = {
    ...withIdleGap(basisFor(structureFor({}, subject)), gap),
    idle,
    capacity: number(1 / demand),
  };
  const { system, symbols } = await closedLoopOf(basis);
  return { probed, wait: symbols["wait1"]?.text, values: solved(system, basis.situations[0].inputs) };
}

/** The wait near the knee for two users who never think, with a factor on its spread. */
const kneeWait = (demand: number, factor = 1): number =>
  (2 * demand - 1 + Math.sqrt((2 * demand - 1) ** 2 + 2 * factor * demand ** 2)) / 2;

test("twenty probes vary the number of users by up to a factor of 1.25, and failed ones add no term", async () => {
  const { probed, wait, values } = await fit(0.001, () => null, { clients: 100 });
  assert.equal(probed.length, 20);
  holds(
    Math.min(...probed) >= 80 && Math.max(...probed) <= 125 && new Set(probed).size > 5,
    `users ${probed}`,
  );
  assert.deepEqual([wait, values["clientLatency"]], [undefined, 1]);
  assert.deepEqual([...new Set((await fit(0.001, () => 1, { clients: 1 })).probed)], [1]);
});

test("a wait for the other users must explain 1.6% of the latency", async () => {
  const waitAt = async (demand: number) => (await fit(demand, () => 1 + demand)).wait;
  assert.deepEqual([await waitAt(0.0155), await waitAt(0.017)], [undefined, "W_others"]);
});

test("the bend near the knee must explain 0.6% of the latency", async () => {
  const bendAt = async (demand: number) => (await fit(demand, () => 1 + kneeWait(demand))).values["kneeWait"];
  assert.equal(await bendAt(0.095), undefined);
  near(await bendAt(0.1), kneeWait(0.1));
});

test("a gap in the idle latency is not taken for a wait", async () => {
  const { wait, values } = await fit(0.1, () => 1.1, { gap: 0.1 });
  assert.deepEqual([wait, values["clientLatency"]], [undefined, 1]);
});

slow("a wait that no plain term explains gets a factor", async () => {
  const { wait, values } = await fit(0.01, (users, run) => (run < 2 ? 1 + 2.5 * 0.01 * (users - 1) : null), {
    clients: 10,
  });
  assert.equal(wait, "W_others");
  nearValues(values, { fitted1: 2.5, clientLatency: 1.225 });
});
