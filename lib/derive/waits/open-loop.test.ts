import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { termOf } from "../algebra/read-term.ts";
import { solved } from "../algebra/shorten.ts";
import { valueAt } from "../algebra/terms.ts";
import { basisFor, batchingFor, nearValues, singleQueue, situationFor, systemFor } from "../bases.fixture.ts";
import { rounds } from "../behaviors.fixture.ts";
import { atRate, kind, load, MACHINES, role, structureFor, subjectFor } from "../structures.fixture.ts";
import type { Load } from "../terms/load.ts";
import { nearby } from "../terms/real-probes.ts";
import { batchFormOf, HIGHEST_UTILIZATION, loadedNearby, openLoopOf, simplestFit } from "./open-loop.ts";

test("the probes of a single queue choose the wait of M/D/1, without a factor", async () => {
  const basis = basisFor(singleQueue(atRate(1e4)));
  const { system, symbols } = await openLoopOf(basis);
  // At ρ = 0.9, which no probe was near, the wait is 4.5 S.
  const values = solved(system, { ...basis.situations[0].inputs, rate: 3e4 });
  nearValues(values, { wait: 135e-6, commitLatency: 165e-6, utilization: 0.9 });
  assert.deepEqual([Object.keys(symbols), "fitted1" in system], [["wait1"], false]);
});

test("a probe keeps the utilization of its swept point, times its factor, and is never overloaded", () => {
  const loadsAt = (rate: number, capacity: string): number[] => {
    const system = systemFor({ capacity });
    const probes = loadedNearby(basisFor(singleQueue(atRate(rate))), system, 4);
    return probes.map(({ near: { inputs } }) => inputs["rate"] * inputs["cpuSend"]);
  };
  const factors = nearby(subjectFor(), [situationFor()], 4).map(({ factor }) => factor);
  const loads = loadsAt(1e4, "1 / cpuSend");
  for (const [i, factor] of factors.entries()) near(loads[i], 0.2 * factor);
  near(Math.max(...loadsAt(1e6, "1 / cpuSend")), HIGHEST_UTILIZATION);
  assert.deepEqual(loadsAt(0, "1 / cpuSend"), []);
});

test("a leader with one round in flight batches the requests that arrive during a round", async () => {
  // Each request takes 30 µs at the leader, and so does each round trip of about 2 ms.
  const work = (times: number): Load => load(role("leader", { cpu: { cpuSend: times, cpuReceive: times } }));
  const write = { ...kind(work(2)), saturated: work(1) };
  const structure = structureFor({ write }, subjectFor(rounds({ ...MACHINES, batch: 999 }), atRate(5000)));
  const basis = { ...basisFor(structure, batchingFor()), rounds: [termOf("2 * delay")] };
  const { size } = (await batchFormOf(basis)) ?? assert.fail("no form");
  near(valueAt(size, { ...basis.situations[0].inputs, keepUp: 0 }), 10);
  assert.equal(await batchFormOf(basisFor(structure)), undefined);
});

test("reads fill a batch only if they wait for its timer", async () => {
  const sizeWith = async (hasReads: boolean): Promise<number> => {
    const structure = singleQueue({ ...atRate(1000), reads: 0.25 });
    const basis = basisFor(structure, batchingFor({ timer: "linger", hasReads }));
    const { size } = (await batchFormOf(basis)) ?? assert.fail("no form");
    return valueAt(size, { ...basis.situations[0].inputs, linger: 0.004 });
  };
  assert.deepEqual([await sizeWith(true), await sizeWith(false)], [5, 4]);
});

test("a fit has 28 probes, or 14 once they have used up their events", async () => {
  const probesWith = async (eventsEach: number): Promise<number> => {
    const structure = singleQueue();
    const { spent } = structure.screened.subject;
    let probes = 0;
    const pause = async (): Promise<void> => {
      probes++;
      spent.events += eventsEach;
    };
    const screened = { ...structure.screened, subject: { ...structure.screened.subject, pause } };
    await openLoopOf(basisFor({ ...structure, screened }));
    return probes;
  };
  assert.deepEqual([await probesWith(0), await probesWith(3e5), await probesWith(6e6)], [28, 20, 14]);
});

test("a batch that only just keeps up is chosen only if no other size leaves the system stable", () => {
  const measured = [0.8, 0.99];
  const full = [0.8, 1];
  assert.equal(simplestFit([full, [0.5, 0.9], [0.88, 0.9], [0.87, 0.95]], measured), 2);
  assert.equal(simplestFit([[0.5, 1], full], measured), 1);
  assert.equal(simplestFit([[Number.NaN], [Number.NaN]], [0.5]), 0);
});
