/**
 * Heartbeat failure detectors: Chen, Toueg, and Aguilera's example configurations, and the heartbeat arrivals
 * in Hayashibara's experiment.
 */

import { models } from "../../models/index.ts";
import { configureDetector } from "../../models/membership/configure-detector.ts";
import { Cases, type Reproduction } from "./case.ts";

export const chenTouegExample: Reproduction = {
  table: "chen_toueg_example",
  tried:
    "the heartbeat interval and timeout margin in both rows, computed with the function configureDetector",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("0.01 s");
    for (const row of cases.table.rows) {
      const isKnown = row.VD_s2 === "";
      const mean = Number(row.ED_s);
      const { heartbeatInterval, margin } = configureDetector({
        detectionTime: Number(row.TDU_s),
        mistakeRecurrence: Number(row.TMRL_s),
        mistakeDuration: Number(row.TMU_s),
        loss: Number(row.pL),
        delay: isKnown ? `exponential(mean=${mean} s)` : { mean, variance: Number(row.VD_s2) },
      });
      const name = String(row.knowledge);
      cases.formula(
        name,
        "interval of heartbeats [s]",
        Number(row.eta_published),
        heartbeatInterval,
        tolerance,
      );
      cases.formula(name, "margin [s]", Number(row.delta_published), margin, tolerance);
    }
    return cases.list;
  },
};

const BURST_NOTE =
  "the model assumes that heartbeats are lost independently, but the measured losses came in bursts. The longest burst, 1093 heartbeats, alone causes a standard deviation of 47 ms. The data file does not give the lengths of the other bursts";

export const phiAccrualExperiment: Reproduction = {
  table: "phi_accrual_experiment",
  tried:
    "the mean and standard deviation of the time between heartbeat arrivals, computed with the analytical model. The φ accrual detector derives φ from these two values. The data file does not include the detector's false positive rate",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("5%");
    const value = (quantity: string): number =>
      Number(cases.table.rows.find((row) => row.quantity === quantity)?.value);
    // Treat a round trip as two independent, identically distributed one-way delays.
    const mean = value("RTT mean") / 2;
    const deviation = value("RTT sd") / Math.SQRT2;
    const { arrivalInterval, arrivalDeviation } = models.failureDetectorQuality({
      detector: "phi-accrual",
      interval: value("sending interval mean") / 1e3,
      loss: 1 - value("heartbeats received") / value("heartbeats sent"),
      delay: `normalTruncated(mean=${mean} ms, sd=${deviation} ms)`,
    });
    const name = "Japan to Switzerland";
    const gap = value("interarrival mean");
    const spread = value("interarrival sd");
    cases.formula(name, "time between arrivals, mean, formula [ms]", gap, 1e3 * arrivalInterval, tolerance);
    cases.formula(
      name,
      "time between arrivals, deviation, formula [ms]",
      spread,
      1e3 * arrivalDeviation,
      tolerance,
      BURST_NOTE,
    );
    return cases.list;
  },
};
