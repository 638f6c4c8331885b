import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { termOf } from "../algebra/read-term.ts";
import { solved } from "../algebra/shorten.ts";
import type { Values } from "../algebra/terms.ts";
import { number, textOf, valueAt, ZERO } from "../algebra/terms.ts";
import { basisFor, batchingFor, nearValues, singleQueue, situationFor, systemFor } from "../bases.fixture.ts";
import { rounds, scripted } from "../behaviors.fixture.ts";
import {
  atRate,
  BATCHED,
  kind,
  load,
  MACHINES,
  role,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import type { Basis } from "../terms/basis.ts";
import type { Batching } from "../terms/batching.ts";
import type { Load } from "../terms/load.ts";
import { nearby } from "../terms/real-probes.ts";
import { measuredMean, withIdleGap, withJob } from "../terms/scripted-jobs.fixture.ts";
import type { Situation } from "../terms/situation.ts";
import { countedSituation, withInputs } from "../terms/situation.ts";
import { lingering } from "../terms/small-protocols.fixture.ts";
import type { CallOf } from "../trace/jobs.ts";
import type { Subject } from "../trace/subject.ts";
import { LATENCY_JOB } from "../trace/under-load.ts";
import type { Loaded } from "./open-loop.ts";
import {
  batchFormOf,
  expectedNear,
  HIGHEST_UTILIZATION,
  loadedNearby,
  openLoopOf,
  samplesOf,
  simplestFit,
  withBatches,
} from "./open-loop.ts";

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

const SERVICE = 30e-6;

/** Returns a single queue whose probes have scripted results. */
function queueWith(
  reply: (...given: CallOf<typeof LATENCY_JOB>) => ReturnType<typeof measuredMean> | null,
): Basis {
  const { write, screened } = singleQueue();
  return withIdleGap(basisFor(structureFor({ write }, withJob(screened.subject, LATENCY_JOB, reply))), 0);
}

const atLoads = ({ situations: [swept] }: Basis, loads: readonly number[]): Loaded[] =>
  loads.map((busy) => ({ swept, near: withInputs(swept, { rate: busy / SERVICE }) }));

/** Returns the equations that explain four probes, whose wait is a multiple of that of M/D/1. */
async function fitted(multiple: number, loads: readonly number[], thrift = 1): Promise<Values> {
  const basis = queueWith((_, rate) =>
    measuredMean(SERVICE * (1 + (multiple * rate * SERVICE) / (2 * (1 - rate * SERVICE)))),
  );
  const { system } = await openLoopOf(basis, { probes: () => atLoads(basis, loads), thrift });
  return solved(system, { ...basis.situations[0].inputs, rate: 0.5 / SERVICE });
}

test("the textbook's wait must explain 0.4% of the latency, and a rarer one 0.6%", async () => {
  const waitFor = async (multiple: number, busy: number, thrift = 1): Promise<number> =>
    Math.round(1e6 * (await fitted(multiple, [busy, busy, busy, busy], thrift))["wait"]);
  // At a low utilization, the wait of M/D/1 is ρ/2 of the latency. At ρ = 0.5, it is 15 µs.
  assert.deepEqual(
    [await waitFor(1, 0.007), await waitFor(1, 0.009), await waitFor(1, 0.007, 0.5)],
    [0, 15, 15],
  );
  assert.deepEqual([await waitFor(2, 0.0055), await waitFor(2, 0.0065)], [0, 30]);
});

test("a wait that no plain term explains gets a fitted factor", async () => {
  nearValues(await fitted(4.5, [0.2, 0.4, 0.6, 0.8]), {
    fitted1: 4.5,
    wait: 67.5e-6,
    commitLatency: 97.5e-6,
  });
});

test("a sample's wait excludes the idle latency, the gap of the counts, and the client's trip if it was measured", async () => {
  const plans: unknown[] = [];
  const basis = withIdleGap(
    queueWith((_point, rate, _expected, run, options) => {
      plans.push([Math.round(rate), run, options]);
      return measuredMean(1e-3);
    }),
    1e-4,
  );
  const system = { ...withBatches(basis, undefined), clientTrip: number(2e-4) };
  for (const [isAtClient, wait] of [
    [false, 870e-6],
    [true, 670e-6],
  ] as const)
    near((await samplesOf({ ...basis, isAtClient }, system, atLoads(basis, [0.3])))[0].wait, wait);
  assert.deepEqual(
    plans,
    [false, true].map((isAtClient) => [1e4, 0, { precision: 0.03, isAtClient }]),
  );
});

test("a failed probe gives no sample", async () => {
  const results = [null, measuredMean(0), measuredMean(1e-3)];
  const basis = queueWith((_point, _rate, _expected, run) => results[run]);
  const samples = await samplesOf(basis, withBatches(basis, undefined), atLoads(basis, [0.1, 0.2, 0.3]));
  assert.deepEqual(
    samples.map(({ latency, weight }) => [latency, weight]),
    [[1e-3, 1]],
  );
});

test("a sample is trusted like the others near its point, unless it is three times as noisy", async () => {
  const noises = [0.01, 0.03, 0.03, 0.08, 0.288, 0];
  const basis = queueWith((_point, _rate, _expected, run) => measuredMean(1e-3, noises[run]));
  const planned = atLoads(
    basis,
    noises.map(() => 0.3),
  );
  planned[5] = { ...planned[5], swept: { ...planned[5].swept }, weight: 2 };
  const samples = await samplesOf(basis, withBatches(basis, undefined), planned);
  // The median is 3/4 of the trusted noise, and a third of the outlier's noise is 12/5 of it.
  for (const [i, weight] of [0.8, 0.8, 0.8, 0.8, 5 / 13, 2].entries()) near(samples[i].weight, weight);
});

test("probes stay below a measured capacity that is up to 25% short, unless the protocol batches", () => {
  const basis = basisFor(structureFor());
  const fullRate = (capacityRatio: number, batching: Batching | null = null): number =>
    Math.round(
      expectedNear({ ...basis, capacityRatio, batching }, withBatches(basis, undefined), basis.situations[0])
        .fullRate,
    );
  assert.deepEqual(
    [0.74, 0.76, 0.99, 1.2].map((ratio) => fullRate(ratio)),
    [1e4, 7600, 9900, 1e4],
  );
  assert.equal(fullRate(0.8, batchingFor()), 1e4);
});

test("an overloaded point is probed at 90% of what it serves, and an unlimited one near its own rate", () => {
  const basis = { ...basisFor(singleQueue(atRate(5000))), capacityRatio: 0.8 };
  const rateFor = (capacity: number): number =>
    loadedNearby(basis, { capacity: number(capacity) }, 1)[0].near.inputs["rate"];
  near(rateFor(1000), 720);
  near(rateFor(Infinity), 5000 * nearby(subjectFor(), basis.situations, 1)[0].factor);
});

test("a simpler size of a batch wins if it is within 5%, or at most a fifth worse than the best", () => {
  const chosen = (...errors: number[]): number =>
    simplestFit(
      errors.map((error) => [0.5 * (1 + error)]),
      [0.5],
    );
  assert.deepEqual(
    [chosen(-0.049, 0), chosen(-0.051, 0), chosen(0.119, 0.1), chosen(0.121, 0.1)],
    [0, 1, 0, 1],
  );
});

test("eight probes choose the size of a batch, and the simplest one stands if they all fail", async () => {
  let probes = 0;
  const broken = scripted(() => {
    throw new Error("unsupported");
  });
  const subject = { ...subjectFor(broken), pause: async () => void probes++ };
  const chosen = await batchFormOf(basisFor(structureFor({ write: BATCHED }, subject), batchingFor()));
  assert.deepEqual([probes, chosen && textOf(chosen.size)], [8, "max(1, keepUp)"]);
});

test("a saved model has no batch size that needs a function of its own", async () => {
  const sizeAt = async (situationAt: (subject: Subject) => Situation): Promise<string> => {
    const subject = subjectFor(lingering({ ...MACHINES, batch: 2 }), atRate(1000));
    // A request takes 30 µs, and a batch 20 µs more.
    const cpu = (cpuSend: number): Load => load(role("leader", { cpu: { cpuSend, cpuReceive: 1 } }));
    const structure = structureFor({ write: { ...kind(cpu(2)), saturated: cpu(1) } }, subject);
    const basis = basisFor(structure, batchingFor({ timer: "linger", limit: "batch" }), situationAt(subject));
    return textOf((await batchFormOf(basis))?.size ?? ZERO);
  };
  assert.match(await sizeAt((subject) => situationFor(subject)), /^gathered\(/);
  assert.match(await sizeAt((subject) => countedSituation(subject, subject.at, 1000)), /^min\(batch,/);
});
