import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { termOf } from "../algebra/read-term.ts";
import { number } from "../algebra/terms.ts";
import { batchingFor, formsFor } from "../bases.fixture.ts";
import { LOCAL, scripted } from "../behaviors.fixture.ts";
import {
  finderFor,
  kind,
  LEADER,
  load,
  MIXED,
  role,
  screenedFor,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import { withInputs } from "../terms/situation.ts";
import type { Structure } from "../terms/structure.ts";
import type { GeneralForms } from "./general-forms.ts";
import { idleErrorAt, validate } from "./validation.ts";

/** The true latency is the CPU time, off by each shape's `skew`. The rates are so low that no request queues. */
const EQUATIONS = {
  commitLatency: "(cpuSend + cpuReceive) / (1 + skew)",
  capacity: "1 / (cpuSend + cpuReceive) / (1 + skew)",
};
const SKEWED = termOf("1 / (1 + skew / 2)");
const WRITE = kind(load(role("leader", { cpu: { cpuSend: 1 } })), { cpuSend: SKEWED, cpuReceive: SKEWED });

/** Returns equations that hold only for lone requests, of which one every 10 s fills the bottleneck. */
function formsOf(structure: Structure): GeneralForms {
  const { basis, ...forms } = formsFor(structure, EQUATIONS);
  const demands = { ...basis.demands, batched: ["cpu"], ofBatches: { cpuDemand: number(10) } };
  const situations = [withInputs(basis.situations[0], { rate: 0 })];
  return { ...forms, basis: { ...basis, demands, situations, batching: batchingFor() } };
}

const SKEWS = [-0.051, -0.049, -0.031, -0.029, 0.029, 0.031, 0.049, 0.051];

slow(
  "latency passes within 5% and capacity within 3%, whether the model is too high or too low",
  async () => {
    // The second shape and the last but one are skipped.
    const unseen = [SKEWS[0], 9, ...SKEWS.slice(1, -1), 9, SKEWS[7]].map((skew) => ({ nodes: 3, skew }));
    const { latency, capacity } = await validate(
      formsOf(structureFor({ unseen, write: WRITE }, subjectFor(LOCAL))),
    );
    assert.equal(latency.length, 40);
    for (const [i, { error, idleError, within, utilization, inputs }] of latency.entries()) {
      const skew = SKEWS[Math.floor(i / 5)];
      near(Number(error), skew, 0.01);
      near(Number(idleError), skew / 2, 0.01);
      near(utilization, [0.01, 0.2, 0.4, 0.6, 0.8][i % 5]);
      near(inputs.rate, utilization / 10);
      assert.equal(within, i >= 5 && i < 35);
    }
    assert.deepEqual(
      capacity.map(({ error }) => Number(error.toFixed(3))),
      SKEWS,
    );
    assert.deepEqual(
      capacity.filter(({ within }) => within).map(({ inputs }) => inputs.skew),
      [-0.029, 0.029],
    );
  },
);

test("a point that cannot be simulated fails, and probed sizes fill in for missing unseen ones", async () => {
  const broken = subjectFor(
    scripted(() => {
      throw new Error("unsupported");
    }),
  );
  const structure = structureFor({
    screened: screenedFor(broken),
    near: finderFor(3, 4, 5, 6, 7).shapes,
    unseen: [11, 12, 13, 14, 15, 16].map((nodes) => ({ nodes })),
  });
  const { latency, capacity } = await validate(formsFor(structure));
  for (const { error, idleError, within } of latency)
    assert.deepEqual([error, idleError, within], [null, null, false]);
  assert.deepEqual([...new Set(latency.map(({ inputs }) => inputs.nodes))], [11, 12, 13, 14, 15, 16, 3, 6]);
  assert.deepEqual(capacity, []);
});

test("the idle error is that of the typical write, or of the mean write if paths vary", () => {
  const subject = subjectFor(
    scripted((i, { kind }) => ({ trips: kind === "read" ? 9 : i % 4 === 0 ? 3 : 1 })),
    { reads: 0.9 },
  );
  const error = (behavior: "same" | "mixed" | "timed") =>
    idleErrorAt(
      { ...MIXED, write: kind(load(LEADER), { delay: 1 }), screened: screenedFor(subject, { behavior }) },
      { ...subject.at, costs: { ...subject.at.costs, delay: 100 } },
    );
  near(Number(error("same")), 1, 1e-3);
  near(Number(error("mixed")), 2, 1e-3);
  assert.equal(error("timed"), null);
});
