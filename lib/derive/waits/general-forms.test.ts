import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import type { System } from "../algebra/shorten.ts";
import { solved } from "../algebra/shorten.ts";
import { ONE, type Term, textOf } from "../algebra/terms.ts";
import { batchingFor, formsFor, singleQueue } from "../bases.fixture.ts";
import { LOCAL } from "../behaviors.fixture.ts";
import {
  atRate,
  BATCHED,
  constant,
  FINDER,
  form,
  kind,
  load,
  READ,
  RING,
  role,
  structureFor,
  subjectFor,
  WRITE,
} from "../structures.fixture.ts";
import { basisOf } from "../terms/basis.ts";
import { measuredMean, withJob } from "../terms/scripted-jobs.fixture.ts";
import { countedSituation, withInputs } from "../terms/situation.ts";
import type { Structure } from "../terms/structure.ts";
import { COST_SPREAD } from "../trace/samples.ts";
import { LATENCY_JOB } from "../trace/under-load.ts";
import {
  ANYWHERE,
  expectedAt,
  type GeneralForms,
  generalForms,
  ownValues,
  shapesWithValues,
  withAllKinds,
} from "./general-forms.ts";
import { affordableRate, openLoopOf } from "./open-loop.ts";
import { namedWaits } from "./wait-terms.ts";

const CPU = { cpuSend: 1, cpuReceive: 1 };

test("the rate is lowered if too many messages would be in flight", () => {
  const expected = { idleLatency: 2, capacity: 9999, fullRate: 1000, messages: 6 };
  assert.equal(affordableRate(expected, 0.5), 500);
  near(affordableRate(expected, 0.8), 2e5 / 10 / 14 / 2);
});

slow(
  "the wait of a single CPU is that of M/D/1 without a factor, and clients see their own delays on top",
  async () => {
    const subject = subjectFor(
      { ...LOCAL, cpu: { ...LOCAL.cpu, requestDelay: constant(1) } },
      atRate(20_000),
    );
    const write = { ...kind(load(role("leader", { cpu: CPU })), CPU), toClient: form({ delay: 2 }) };
    const situations = [countedSituation(subject, subject.at, 20_000)];
    const forms = await generalForms(
      await basisOf(structureFor({ write }, subject), null, situations, ["commitLatency"]),
    );
    near(ownValues(forms)["commitLatency"], 30e-6 * 1.75);
    assert.deepEqual([forms.system["wait"], forms.system["clientTrip"]].map(textOf), [
      "wait1",
      "2 * delay + requestDelay",
    ]);
  },
);

test("a batching protocol is probed like lone requests until they would use 85% of a resource", () => {
  const [light, heavy] = [8400, 8600].map((rate) =>
    formsFor(structureFor({ write: BATCHED }, subjectFor(RING, atRate(rate))), {}, batchingFor()),
  );
  const ratesOf = ({ basis, system }: GeneralForms): number[] => {
    const { capacity, fullRate } = expectedAt(basis, system, basis.structure.screened.typical);
    return [capacity, fullRate].map(Math.round);
  };
  assert.deepEqual([light, heavy].map(ratesOf), [
    [1e5, 1e4],
    [1e5, 1e5],
  ]);
  assert.deepEqual(
    [light, heavy, formsFor(structureFor())].map(({ system }) => "unbatchedDemand" in system),
    [true, false, false],
  );
});

test("a model with listed values is probed only at their sizes", () => {
  const structure = structureFor({ listed: FINDER.shapes.slice(0, 2) });
  const count = structure.screened.subject.counts.define(
    { letter: "K", index: "up", meaning: "" },
    {
      kind: "listed",
      values: [
        [3, 1],
        [5, 2],
      ],
    },
  );
  const sizesWith = (latency: Term): number => shapesWithValues(structure, { latency }, FINDER.shapes).length;
  assert.deepEqual([count, ONE].map(sizesWith), [2, FINDER.shapes.length]);
});

function probesFor(rate: number, changes: Partial<Structure> = {}) {
  const { basis, system } = formsFor(structureFor(changes, subjectFor(RING, atRate(rate))));
  return ANYWHERE.probes(basis, system).map(({ near: { inputs }, swept, weight }) => ({
    weight,
    inputs,
    isOwn: swept === basis.situations[0],
    busy: Number(solved(system, inputs)["utilization"].toFixed(6)),
  }));
}

test("the user's own point is probed at double weight, and at its own rate unless that is 0 or above 90%", () => {
  const ownAt = (rate: number) => probesFor(rate).filter(({ isOwn }) => isOwn);
  const usual = [0.15, 0.4, 0.6, 0.8];
  assert.deepEqual(
    ownAt(8900).map(({ busy, weight }) => [busy, weight]),
    [...usual, 0.89].map((busy) => [busy, 2]),
  );
  for (const rate of [0, 9100])
    assert.deepEqual(
      ownAt(rate).map(({ busy }) => busy),
      usual,
    );
});

test("84 other probes pair every size with every utilization, and leave out the sizes with another path", () => {
  const drawn = probesFor(100, { others: [FINDER.shapes[6]] }).filter(({ isOwn }) => !isOwn);
  assert.equal(drawn.length, 84);
  assert.deepEqual(
    drawn.slice(0, 7).map(({ inputs, busy }) => [inputs["nodes"], busy]),
    [
      [5, 0.8],
      [3, 0.35],
      [4, 0.65],
      [6, 0.1],
      [7, 0.75],
      [9, 0.5],
      [5, 0.35],
    ],
  );
  assert.equal(new Set(drawn.map(({ inputs, busy }) => `${inputs["nodes"]} ${busy}`)).size, 36);
  const widest = Math.max(...drawn.map(({ inputs }) => Math.abs(Math.log(inputs["cpuSend"] / 20e-6))));
  near(Math.exp(widest), 1.2 * COST_SPREAD, 0.05);
  assert.equal(probesFor(100, { others: FINDER.shapes }).at(-1)?.inputs["nodes"], 12);
});

test("a wait of one term has that term's meaning, and says whether it was fitted", () => {
  const { basis, system } = formsFor(structureFor());
  const { symbols } = namedWaits([{ index: "cpu", meaning: "wait at the CPU", term: ONE, rarity: 0 }]);
  const meaningWith = (more: System): string =>
    withAllKinds(basis, { system: { ...system, ...more }, symbols }).symbols["wait"].meaning;
  assert.deepEqual(
    [meaningWith({}), meaningWith({ wait1: ONE }), meaningWith({ wait1: ONE, wait2: ONE, fitted1: ONE })],
    ["mean wait under load", "wait at the CPU", "mean wait under load (the factors are fitted)"],
  );
});

test("a model has the latency of reads that the workload lacks, and the client's only with a path to it", () => {
  const { system } = formsFor(structureFor({ read: READ }), { clientLatency: "1" });
  assert.deepEqual([textOf(system["readLatency"]), "clientLatency" in system], ["cpuReceive", false]);
  const remote = formsFor(structureFor({ write: { ...WRITE, toClient: form({ delay: 2 }) } }), {
    clientLatency: "1",
  });
  assert.deepEqual(["readLatency" in remote.system, "clientLatency" in remote.system], [false, true]);
});

test("a wait for any costs gets a term that explains 0.04% of the latency", async () => {
  const waitAt = async (busy: number): Promise<string> => {
    const { write, screened } = singleQueue();
    const subject = withJob(screened.subject, LATENCY_JOB, () =>
      measuredMean(30e-6 * (1 + busy / (2 * (1 - busy)))),
    );
    const { basis } = formsFor(structureFor({ write }, subject));
    const [swept] = basis.situations;
    const probes = () => Array(4).fill({ swept, near: withInputs(swept, { rate: busy / 30e-6 }) });
    return textOf((await openLoopOf(basis, { ...ANYWHERE, probes })).system["wait"]);
  };
  assert.deepEqual([await waitAt(0.0007), await waitAt(0.0009)], ["0", "wait1"]);
});
