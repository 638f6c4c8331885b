import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { missedComponent, missedText } from "./missed-component.ts";
import {
  CLIENT,
  COMMIT,
  checked,
  claimFor,
  type Parts,
  runWith,
  sampling,
  tracing,
  UNUSED,
} from "./search.fixture.ts";

interface Case {
  /** Simulated minus predicted latency. Defaults to 10 s. */
  readonly missing?: number;
  readonly model?: Parts;
  readonly best?: readonly [missing: number, traced: Parts];
  readonly reference?: typeof COMMIT;
}

async function blame(traced: Parts, { missing = 10, model = {}, best, reference = COMMIT }: Case = {}) {
  const outside = checked(200, "outside", missing / 10);
  const found = await missedComponent(
    tracing(({ rate }) => (best && rate === 100 ? best[1] : traced)),
    { ...claimFor(), reference },
    { ...outside, prediction: { ...outside.prediction, outputs: model } },
    best && checked(100, "inside", best[0] / 10),
  );
  if (found !== null) near(found.missing, missing);
  return found && `${found.component} by ${found.basis}: ${found.simulated}, not ${found.baseline}`;
}

test("a predicted component is named if it explains 40% of the error, and more than all unpredicted ones", async () => {
  const model = { cpu: 1, disk: 5 };
  assert.equal(await blame({ cpu: 4, disk: 9 }, { model }), "disk by model: 9, not 5");
  assert.equal(await blame({ cpu: 4, disk: 8.75, cpuWait: 9 }, { model }), null);
  assert.equal(await blame({ cpu: 1, disk: 9.5, cpuWait: 5.5 }, { model }), "cpuWait by size: 5.5, not 0");
  assert.equal(await blame({ cpu: 2, disk: 1 }, { model, missing: -3 }), "disk by model: 1, not 5");
});

test("the quorum wait counts as propagation unless the model predicts it separately", async () => {
  const traced = { propagation: 2, quorumWait: 10 };
  assert.equal(await blame(traced, { model: { propagation: 2, cpu: 0 } }), "propagation by model: 12, not 2");
  assert.equal(
    await blame(traced, { model: { propagation: 2, quorumWait: 1 } }),
    "quorumWait by model: 10, not 1",
  );
  assert.equal(await blame(traced, { model: { propagation: 12 } }), null);
  assert.equal(await blame(traced), "quorumWait by size: 10, not 0");
});

test("a constant error is matched with the component of the closest size, within a factor of 2.5", async () => {
  assert.equal(await blame({ cpu: 6, disk: 15, batchWait: 20 }), "disk by size: 15, not 0");
  assert.equal(await blame({ cpu: 8, disk: 15 }), "cpu by size: 8, not 0");
  assert.equal(await blame({ cpu: 15, disk: 6 }), "cpu by size: 15, not 0");
  for (const cpu of [4, 25]) assert.equal(await blame({ cpu }), `cpu by size: ${cpu}, not 0`);
  assert.equal(await blame({ cpu: 3.9, disk: 25.1 }), null);
  assert.equal(await blame({ cpu: 5 }, { missing: -5 }), null);
});

test("an error that changed by 40% is matched with the component that changed as much", async () => {
  const before = { cpu: 1, cpuWait: 2 };
  const after = { cpu: 10, cpuWait: 6 };
  assert.equal(await blame(after, { best: [6, before] }), "cpuWait by growth: 6, not 2");
  assert.equal(await blame(after, { best: [6.1, before] }), "cpu by size: 10, not 0");
  assert.equal(await blame(after, { best: [14, before] }), "cpuWait by growth: 6, not 2");
  assert.equal(await blame(after, { missing: -1, best: [0, before] }), "cpuWait by growth: 6, not 2");
});

test("the delay to the client explains only client latency", async () => {
  assert.equal(await blame({ clientPropagation: 10 }), null);
  assert.equal(
    await blame({ clientPropagation: 10 }, { reference: CLIENT }),
    "clientPropagation by size: 10, not 0",
  );
});

test("only a traced mean latency with an error has a missed component", async () => {
  for (const reference of [
    { ...COMMIT, statistic: "p99" },
    { ...COMMIT, measure: "throughput" },
  ])
    assert.equal(await blame({ cpu: 10 }, { reference }), null);
  assert.equal(await missedComponent(UNUSED, claimFor(), checked(100, "outside"), undefined), null);
  assert.equal(
    await missedComponent(
      sampling(() => [runWith(1)]),
      claimFor(),
      checked(100, "outside", 1),
      undefined,
    ),
    null,
  );
});

test("the sentence states the direction of the error and the evidence", () => {
  const one = {
    point: {},
    component: "cpu",
    basis: "model",
    simulated: 3,
    baseline: 1e-15,
    missing: 0.5,
  } as const;
  assert.equal(missedText(one), "It underestimates CPU time: 0 predicted, 3 s simulated.");
  assert.match(missedText({ ...one, missing: -2 }), /^It overestimates/);
  assert.equal(
    missedText({ ...one, basis: "size" }),
    "The missing 500 ms best matches CPU time, which takes 3 s.",
  );
  assert.match(
    missedText({ ...one, basis: "growth", missing: -2 }),
    /^The excess 2 s .* 3 s here and 0 where/,
  );
});
