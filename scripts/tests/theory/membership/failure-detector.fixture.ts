/**
 * Compares simulated failure detectors with the model over a grid of loss, jitter, and each detector's
 * timeout setting.
 */
import assert from "node:assert/strict";
import { exponential } from "../../../../lib/core/distributions.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import type { RunOptions } from "../../../../lib/measure/planning/options.ts";
import { models } from "../../../../lib/models/index.ts";
import { failureDetector } from "../../../../lib/protocols/builders.ts";
import { study } from "../../../../lib/study/study.ts";

/**
 * Tolerances fixed in advance. Phi-accrual gets more, because it estimates a deviation from 1000 intervals,
 * and losses make that estimate noisy.
 */
export const TOLERANCE = {
  "fixed-timeout": 0.05,
  "nfd-s": 0.05,
  "nfd-e": 0.05,
  "phi-accrual": 0.15,
} as const;
export type Detector = keyof typeof TOLERANCE;

const SETTING = {
  "fixed-timeout": "detectionTimeout",
  "nfd-s": "margin",
  "nfd-e": "margin",
  "phi-accrual": "threshold",
} as const;
const MEASURES = ["mistakeRate", "mistakeDuration", "queryAccuracy", "messageRate"];

/**
 * Asserts that every metric agrees at every point, except at the known misses that `isMissed` selects. Those
 * have their own test.
 */
export async function assertAgrees(
  detector: Detector,
  grid: { readonly loss: number[]; readonly jitter: number[]; readonly until: number[] },
  options: Omit<RunOptions, "seed">,
  isMissed: (point: Readonly<Record<string, number>>) => boolean = () => false,
): Promise<void> {
  const result = await study({
    system: ({ loss, jitter, until }) =>
      failureDetector({
        network: networks.lan({ nodes: 2, oneWay: exponential(jitter), order: "datagram" }),
        faults: [fault.loss({ probability: loss })],
        detector,
        [SETTING[detector]]: until,
      }),
  })
    .sweep(grid)
    .compareWith(models.failureDetectorQuality, {
      tolerance: TOLERANCE[detector],
      map: Object.fromEntries(MEASURES.map((name) => [name, name])),
    })
    .run({ seed: 1, precision: 0.02, progress: false, ...options });
  const all = result.rows.flatMap(({ point, comparisons }) => comparisons.map((one) => ({ point, ...one })));
  assert.equal(all.length, result.rows.length * MEASURES.length);
  assert.deepEqual(
    all.filter(({ verdict, point }) => verdict !== "agrees" && !isMissed(point)),
    [],
  );
}
