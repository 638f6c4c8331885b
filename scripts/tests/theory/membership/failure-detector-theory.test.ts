/**
 * Compares simulated failure detector quality with the model where mistakes are frequent. The long-running
 * test covers the whole grid.
 */
import { after, test } from "node:test";
import { few } from "../../../../lib/cases.fixture.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { assertAgrees, type Detector, TOLERANCE } from "./failure-detector.fixture.ts";

after(closeWorkers);

const UNTIL = { "fixed-timeout": 1.3, "nfd-s": 0.3, "nfd-e": 0.3, "phi-accrual": 2 } as const;

for (const detector of few(Object.keys(TOLERANCE) as Detector[]))
  test(`${detector}: mistake rate, mistake duration, and accuracy are within ${100 * TOLERANCE[detector]}% of the model`, () =>
    assertAgrees(
      detector,
      { loss: [...few([0.3, 0.05])], jitter: [0.15], until: [UNTIL[detector]] },
      { horizon: "4 h", maxRuns: 15, workers: 1 },
    ));
