/** Prometheus alert delay, as derived from its source code and as measured on real servers. */
import { exponential, uniform } from "../../core/distributions.ts";
import { networks } from "../../core/spec/networks.ts";
import { models } from "../../models/index.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { monitoring } from "../../protocols/services/monitoring/monitoring.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const build = systemBuilder(monitoring);
type MonitoringSettings = Omit<Parameters<typeof build>[0], "network">;

/** Number of monitored targets per run, and number of runs. Each target has one incident. */
const TARGETS = 900;
const RUNS = 12;

/** Returns a metric's mean over runs in which every target has one incident. */
async function meanOf(
  measure: "alertDelay" | "endDelay",
  given: MonitoringSettings,
  { seed, signal }: { readonly seed: number; readonly signal: AbortSignal },
): Promise<Interval> {
  const network = networks.lan({ nodes: TARGETS + 3, rtt: 0.0002 });
  const system = build({ network, betweenProblems: uniform(0, 600), ...given });
  const means: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const values: number[] = [];
    simulateRun(protocolNamed("monitoring"), system, null, {
      seed: seed + run,
      maxSeconds: 1300,
      observation: (name, value) => name === measure && values.push(value),
    });
    means.push(values.reduce((sum, value) => sum + value, 0) / values.length);
    await yieldOrAbort(signal);
  }
  return replicationInterval(means);
}

export const prometheusAlertDelay: Reproduction = {
  table: "prometheus_alert_delay",
  tried:
    "all rows: the mean, minimum, and maximum alert delay are computed with the model, and the mean is also simulated",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1%");
    for (const [i, row] of cases.table.rows.entries()) {
      const name = String(row.case);
      const given = {
        scrapeInterval: Number(row.scrape_s),
        evaluationInterval: Number(row.evaluation_s),
        hold: Number(row.for_s),
        groupWait: Number(row.group_wait_s),
      };
      const model = models.alertDelay(given);
      cases.formula(name, "mean delay, formula [s]", Number(row.mean_s), model.alertDelay, tolerance);
      cases.formula(name, "shortest delay, formula [s]", Number(row.min_s), model.alertDelayMin, tolerance);
      cases.formula(name, "longest delay, formula [s]", Number(row.max_s), model.alertDelayMax, tolerance);
      // A scrape must time out before the next one starts.
      const scrapeTimeout = Math.min(10, given.scrapeInterval);
      const problem = { ...given, scrapeTimeout, problemLength: 2000 };
      const ours = await meanOf("alertDelay", problem, { seed, signal });
      cases.simulated(name, "mean delay, simulated [s]", Number(row.mean_s), ours, tolerance);
      progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};

const SHARED_TARGET_NOTE =
  "all 80 alerting rules read the same target, so their timing is correlated and the sampling noise exceeds this tolerance. When the simulation uses the measured timer phases, 159 of the 160 resolved alerts arrive in the same notification as on the real servers";

export const prometheusMeasured: Reproduction = {
  table: "prometheus_measured",
  tried:
    "all rows: the mean delay until an alert fires and until it resolves, simulated with the real servers' settings",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("2% on the mean");
    for (const [i, row] of cases.table.rows.entries()) {
      const scrapeInterval = Number(row.scrape_s);
      const evaluationInterval = Number(row.eval_s);
      const name = `every ${scrapeInterval} s and ${evaluationInterval} s`;
      const given = {
        scrapeInterval,
        evaluationInterval,
        scrapeTimeout: scrapeInterval,
        hold: Number(row.for_s),
        groupWait: Number(row.group_wait_s),
        groupInterval: Number(row.group_interval_s),
        problemLength: uniform(45, 75),
        betweenProblems: exponential(300),
      };
      const delay = await meanOf("alertDelay", given, { seed, signal });
      cases.simulated(name, "mean delay, simulated [s]", Number(row.mean_s), delay, tolerance);
      const end = await meanOf("endDelay", given, { seed, signal });
      const samplingTolerance = { absolute: (1.96 * Number(row.resolved_sd_s)) / Math.sqrt(Number(row.n)) };
      cases.simulated(
        name,
        "mean delay of the all-clear, simulated [s]",
        Number(row.resolved_mean_s),
        end,
        samplingTolerance,
        SHARED_TARGET_NOTE,
      );
      progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};
