/** Compares simulated failure detector quality with the model across loss, jitter, and timeout. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { sampled } from "../../../../lib/cases.fixture.ts";
import { exponential } from "../../../../lib/core/distributions.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { failureDetectorQuality } from "../../../../lib/models/membership/failure-detector-quality.ts";
import { failureDetector } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { assertAgrees, type Detector, TOLERANCE } from "./failure-detector.fixture.ts";

after(closeWorkers);

const UNTIL = {
  "fixed-timeout": [1.3, 2.4],
  "nfd-s": [0.3, 1.4],
  "nfd-e": [0.3, 1.4],
  "phi-accrual": [2, 4],
} as const;

for (const detector of Object.keys(TOLERANCE) as Detector[])
  test(`${detector}: mistake rate, mistake duration, and accuracy are within ${100 * TOLERANCE[detector]}% of the model`, () =>
    assertAgrees(
      detector,
      { loss: [0.05, 0.2], jitter: [0.01, 0.15], until: [...sampled(UNTIL[detector], 2)] },
      { horizon: "20 h", maxRuns: 40, workers: 1 },
      ({ loss, jitter, until }) =>
        detector === "phi-accrual" && loss === 0.05 && jitter === 0.01 && until === 4,
    ));

test("with a phi-accrual timeout of 1.93 heartbeat intervals, the model needs a window of 30,000 samples rather than 1000", () => {
  const delay = "exponential(mean=10 ms)";
  const law = failureDetectorQuality({
    detector: "phi-accrual",
    threshold: 4,
    minDeviation: 0.1,
    loss: 0.05,
    delay,
  });
  const error = (window: number): number => {
    const lengths = Array.from({ length: 6 }, (_, seed) => {
      const system = failureDetector({
        network: networks.lan({ nodes: 2, oneWay: exponential(0.01), order: "datagram" }),
        faults: [fault.loss({ probability: 0.05 })],
        detector: "phi-accrual",
        threshold: 4,
        sampleWindow: window,
      });
      return simulateRun(protocolNamed("failure-detector"), system, null, { seed, maxSeconds: 130_000 }).own;
    });
    const mean = lengths.reduce((sum, { mistakeDuration }) => sum + mistakeDuration, 0) / lengths.length;
    return Math.abs(mean / law.mistakeDuration - 1);
  };
  assert.ok(error(1000) > 0.15);
  assert.ok(error(30_000) < 0.05);
});
