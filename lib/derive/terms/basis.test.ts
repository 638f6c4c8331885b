import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { termOf } from "../algebra/read-term.ts";
import { solved } from "../algebra/shorten.ts";
import { symbol, textOf, type Values, valueAt } from "../algebra/terms.ts";
import { batchingFor, nearValues, singleQueue, situationFor, systemFor } from "../bases.fixture.ts";
import { rounds } from "../behaviors.fixture.ts";
import { form, kind, load, MACHINES, role, structureFor, subjectFor } from "../structures.fixture.ts";
import { type Basis, basisOf, expectedIn, weighted } from "./basis.ts";
import type { Batching } from "./batching.ts";
import type { Load } from "./load.ts";
import type { Structure } from "./structure.ts";

const basisAt = (
  structure: Structure,
  inputs: Values = {},
  batching: Batching | null = null,
): Promise<Basis> =>
  basisOf(structure, batching, [situationFor(structure.screened.subject, inputs)], ["commitLatency"]);

const valuesOf = ({ demands, idle, capacity, utilization, situations }: Basis): Values =>
  solved(
    { ...demands.fixed, ...demands.ofBatches, ...idle.system, capacity, utilization },
    situations[0].inputs,
  );

/** The leader has one round trip in flight. It takes two delays, and 30 µs at each of three turns of a CPU. */
function oneRound(batch: number): Structure {
  const work = (times: number): Load => load(role("leader", { cpu: { cpuSend: times, cpuReceive: times } }));
  const write = {
    ...kind(work(2), { delay: 2, cpuSend: 3, cpuReceive: 3 }),
    saturated: work(batch > 1 ? 1 : 2),
  };
  return structureFor({ write }, subjectFor(rounds({ ...MACHINES, batch })));
}

test("only a factor other than 0 and 1 gets a name", () => {
  const { factors, terms } = weighted([1, 0.5, 0, 3].map((factor) => [symbol("x"), factor]));
  assert.deepEqual(mapValues(factors, textOf), { fitted1: "1 / 2", fitted2: "3" });
  assert.deepEqual(
    terms.map((term) => valueAt(term, solved(factors, { x: 2 }))),
    [2, 1, 0, 6],
  );
});

test("a probe confirms the capacity of a single queue, which has no slots", async () => {
  const basis = await basisAt(singleQueue());
  nearValues(valuesOf(basis), { capacity: 1 / 30e-6, utilization: 0.003 });
  assert.deepEqual([basis.capacityRatio, basis.slots, basis.rounds, basis.isAtClient], [1, null, [], false]);
  assert.equal(textOf(basis.packets.alone(termOf("payload / bandwidth"))), "payload / bandwidth");
});

test("a capacity that misses the probe's by more than 10% is reported", async () => {
  const ratioAt = async (cpuSend: number): Promise<number> =>
    (await basisAt(singleQueue(), { cpuSend })).capacityRatio;
  assert.equal(await ratioAt(22e-6), 1);
  near(await ratioAt(26e-6), 1.2, 1e-6);
});

test("the packets' headers lengthen the times on a link", async () => {
  const { packets } = await basisAt(singleQueue(), { setupPackets: 1.05 });
  near(
    valueAt(packets.alone(termOf("payload / bandwidth")), {
      payload: 100,
      bandwidth: 10,
      setupPackets: 1.05,
    }),
    10.5,
  );
});

test("the wait is the client's only if that latency comes first, and the clients are remote", async () => {
  const local = singleQueue();
  const remote = { ...local, write: { ...local.write, toClient: form({ delay: 2 }) } };
  const isAtClient = async (structure: Structure, latency: string): Promise<boolean> =>
    (await basisOf(structure, batchingFor(), [situationFor(local.screened.subject)], [latency])).isAtClient;
  assert.equal(await isAtClient(remote, "clientLatency"), true);
  assert.equal(await isAtClient(remote, "commitLatency"), false);
  assert.equal(await isAtClient(local, "clientLatency"), false);
});

test("one request in flight limits the capacity by Little's law, but the utilization is the CPU's", async () => {
  const basis = await basisAt(oneRound(1));
  assert.deepEqual([basis.slots, basis.capacityRatio, basis.rounds], [1, 1, []]);
  nearValues(valuesOf(basis), { capacity: 1 / 0.00209, utilization: 0.006 });
});

test("one batch in flight serves its limit of requests per round", async () => {
  const basis = await basisAt(oneRound(2), { batchRequests: 1 }, batchingFor({ limit: "batch" }));
  const values = valuesOf(basis);
  assert.equal(basis.slots, null);
  near(values["capacity"], 2 / 0.00209);
  near(valueAt(basis.rounds[0], values), 0.00209);
});

test("a probe is planned from the client's latency, the rate that is served, and the messages per request of a batch", () => {
  const expectedWith = (capacity: string) =>
    expectedIn(
      structureFor(),
      systemFor({ capacity, idleLatency: "3", clientTrip: "1", batchRequests: "2" }),
      situationFor(),
      0.5,
    );
  assert.deepEqual(expectedWith("100"), { idleLatency: 4, capacity: 100, fullRate: 50, messages: 2.5 });
  assert.equal(expectedWith("1e20").fullRate, 1e12);
});
