import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import type { Shape } from "../algebra/named-counts.ts";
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
import { measuredMean, withJob } from "../terms/scripted-jobs.fixture.ts";
import { withInputs } from "../terms/situation.ts";
import type { Structure } from "../terms/structure.ts";
import type { Screened } from "../trace/screening.ts";
import { CYCLE_JOB, LATENCY_JOB } from "../trace/under-load.ts";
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

/**
 * Validates a latency of 1 s and a capacity against scripted probes, which are off by each shape's `skew`.
 */
async function validated(unseen: readonly Shape[], capacity = 1000) {
  const runs: number[] = [];
  const withLatency = withJob(subjectFor(), LATENCY_JOB, ({ shape }, _rate, _expected, run) => {
    runs.push(run);
    return measuredMean(1 + shape["skew"]);
  });
  const subject = withJob(
    withLatency,
    CYCLE_JOB,
    ({ shape }, users) => users / capacity / (1 + shape["skew"]),
  );
  const structure = structureFor({ unseen, screened: screenedFor(subject, { behavior: "timed" }) });
  const equations = { idleLatency: "1", commitLatency: "1", capacity: String(capacity) };
  return { runs, ...(await validate(formsFor(structure, equations))) };
}

const SKEWED_SHAPES = [SKEWS[0], 9, ...SKEWS.slice(1, -1), 9, SKEWS[7]].map((skew) => ({ nodes: 3, skew }));

test("eight unseen shapes are checked at five utilizations, and pass within 5%", async () => {
  const { latency, runs } = await validated(SKEWED_SHAPES);
  assert.deepEqual(
    runs,
    Array.from({ length: 40 }, (_, i) => 1000 + i),
  );
  for (const [i, { error, within, utilization }] of latency.entries()) {
    near(Number(error), SKEWS[Math.floor(i / 5)]);
    near(utilization, [0.01, 0.2, 0.4, 0.6, 0.8][i % 5]);
    assert.equal(within, i >= 5 && i < 35);
  }
});

test("a capacity passes within 3%, and is not checked if that takes too many messages", async () => {
  // 3 × 8,800 + 72 users cause 22.5 messages each, which is just under 600,000.
  const { capacity } = await validated(SKEWED_SHAPES, 8800);
  assert.deepEqual(
    capacity.map(({ error, within }) => [Number(error.toFixed(3)), within]),
    SKEWS.map((skew) => [skew, Math.abs(skew) < 0.03]),
  );
  assert.deepEqual((await validated(SKEWED_SHAPES, 8900)).capacity, []);
});

test("the idle error takes 3 requests if all are alike, 200 if they vary, and 2,000 if some work is rare", () => {
  const requestsFor = (changes: Partial<Screened>): number => {
    let last = 0;
    const subject = subjectFor(
      scripted((i) => {
        last = i;
        return {};
      }),
    );
    idleErrorAt(structureFor({ screened: screenedFor(subject, changes) }), subject.at);
    // Two requests warm the protocol up.
    return last - 2;
  };
  assert.deepEqual(
    [
      requestsFor({}),
      requestsFor({ behavior: "mixed" }),
      requestsFor({ behavior: "mixed", hasRareWork: true }),
    ],
    [3, 200, 2000],
  );
});
