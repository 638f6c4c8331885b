/** Compares simulated failover with the model (detect, promote, redirect) for each failure detector. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { few } from "../../../../lib/cases.fixture.ts";
import { uniform } from "../../../../lib/core/distributions.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { models } from "../../../../lib/models/index.ts";
import { primaryBackup } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

/** Fixed in advance. */
const TOLERANCE = 0.1;
const interval = 0.1;
const oneWay = 0.001;

/** Each detector's settings, and how long it trusts the primary after a heartbeat. */
const DETECTORS = {
  // Writes restart this timeout too. The last one precedes the crash by 5 ms, and the last heartbeat by 50 ms.
  "fixed-timeout": { settings: { failoverTimeout: 0.5 }, patience: 0.5 + interval / 2 - 1 / 200 },
  "nfd-e": { settings: { failoverTimeout: 0.2, margin: 0.4 }, patience: 0.5 },
  // φ = 1 corresponds to 1.2816 standard deviations above the mean.
  "phi-accrual": {
    settings: { failoverTimeout: 0.2, threshold: 1, minDeviation: 0.2 },
    patience: 0.1 + 1.2816 * 0.2,
  },
} as const;
type Name = keyof typeof DETECTORS;

test(`failover time is within ${100 * TOLERANCE}% of the model for each failure detector`, async () => {
  const faults = [fault.crash({ node: 0, mttf: uniform(5, 5 + interval), mttr: "1 h" })];
  const result = await study({
    title: "failover",
    system: (p: { readonly detector: Name }) =>
      primaryBackup({
        network: networks.lan({ nodes: 3, oneWay }),
        mode: "semi-synchronous",
        heartbeatInterval: interval,
        faults,
        detector: p.detector,
        ...DETECTORS[p.detector].settings,
      }),
    workload: workload.poisson(200, { clients: "node 1", timeout: ms(100) }),
  })
    .sweep({ detector: few(Object.keys(DETECTORS) as Name[], 2) })
    .compareWith(models.primaryFailover, {
      tolerance: TOLERANCE,
      map: { everyoneServedAfterCrash: "unavailable" },
      inputs: ({ detector }) => ({
        nodes: 3,
        heartbeatInterval: interval,
        failoverTimeout: DETECTORS[detector].settings.failoverTimeout,
        patience: DETECTORS[detector].patience,
        oneWay,
        nextRequest: 1 / 200,
        answer: 3 * oneWay,
      }),
    })
    .run({ seed: 1, operations: 1500, precision: 0.03, workers: 1, progress: false });
  for (const { point, comparisons, measures } of result.rows)
    assert.equal(
      comparisons[0].verdict,
      "agrees",
      `${point.detector}: ${measures.everyoneServedAfterCrash?.mean}, model ${comparisons[0].prediction}`,
    );
});
