import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { ONE, type Term, textOf } from "../algebra/terms.ts";
import { batchingFor, formsFor } from "../bases.fixture.ts";
import { LOCAL } from "../behaviors.fixture.ts";
import {
  atRate,
  BATCHED,
  constant,
  FINDER,
  form,
  kind,
  load,
  RING,
  role,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import { basisOf } from "../terms/basis.ts";
import { countedSituation } from "../terms/situation.ts";
import { expectedAt, type GeneralForms, generalForms, ownValues, shapesWithValues } from "./general-forms.ts";
import { affordableRate } from "./open-loop.ts";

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
