/**
 * Reproduces the quorum store staleness that Bailis et al. published. The values are computed from the exact
 * distribution of the authors' model, or from their closed-form formula.
 */
import { exponential, mixture, pareto } from "../../core/distributions.ts";
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

/**
 * Builds a mixture of an exponential and a Pareto distribution. `rate` is in 1/ms, and `minimum` is in ms.
 */
const fitted = (share: number, rate: number, minimum: number, shape: number) =>
  mixture([
    { weight: share, of: exponential(1e-3 / rate) },
    { weight: 1 - share, of: pareto({ minimum: minimum * 1e-3, shape }) },
  ]);

/**
 * Latency distributions from the table `pbs_latency_fits`. Each production trace has one distribution for the
 * write request and one for the other three messages. The values for Yammer (YMMR) come from the authors'
 * code, which reproduces their results.
 */
const SSD = fitted(0.0878, 1.66, 0.235, 10);
export const TRACES: Readonly<Record<string, readonly [send: typeof SSD, other: typeof SSD]>> = {
  "LNKD-SSD": [SSD, SSD],
  "LNKD-DISK": [fitted(0.62, 0.183, 1.05, 1.51), SSD],
  YMMR: [fitted(0.061, 0.0028, 3, 3.5), fitted(0.018, 0.0217, 1.5, 3.8)],
};
const SAMPLING_NOTE =
  "the authors' numbers are Monte Carlo estimates: for the same quantile (Yammer's read latency with R = 2), they report both 32.6 and 33.18 ms";
const EARLY_CROSSING_NOTE =
  "the authors report the first time at which a noisy estimate of the fraction of fresh reads, from 50,000 samples, reached 99.9%. That method underestimates the true time";

export const pbsTVisibility: Reproduction = {
  table: "pbs_t_visibility",
  tried:
    "all 18 rows, from the exact distribution of the authors' model: the latencies and the time until 99.9% of reads are fresh",
  async run() {
    const cases = new Cases(this.table);
    const latency = cases.tolerance("latencies 3%");
    const time = cases.tolerance("t 10%");
    for (const row of cases.table.rows) {
      const read = Number(row.R);
      const write = Number(row.W);
      const [send, other] = TRACES[String(row.trace)];
      const delays = { send, acknowledge: other, ask: other, answer: other };
      const model = models.quorumStaleness({ replicas: 3, read, write, ...delays, probability: 0.999 });
      const name = `${row.trace}, R ${read}, W ${write}`;
      const ms = (value: number): number => 1000 * value;
      cases.formula(
        name,
        "99.9 % of reads, formula [ms]",
        Number(row.Lr_p999_ms),
        ms(model.readLatencyQuantile),
        latency,
        SAMPLING_NOTE,
      );
      cases.formula(
        name,
        "99.9 % of writes, formula [ms]",
        Number(row.Lw_p999_ms),
        ms(model.writeLatencyQuantile),
        latency,
        SAMPLING_NOTE,
      );
      const published = Number(row.t_p999_ms);
      const ours = ms(model.visibleAfter);
      const late = published > 0 && ours > published ? EARLY_CROSSING_NOTE : undefined;
      cases.formula(name, "until 99.9 % of reads are fresh, formula [ms]", published, ours, time, late);
    }
    return cases.list;
  },
};

export const pbsKStaleness: Reproduction = {
  table: "pbs_k_staleness",
  tried: "all 8 rows, computed with the closed-form formula",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1e-3");
    for (const row of cases.table.rows) {
      const [replicas, read, write, versions] = [row.N, row.R, row.W, row.k].map(Number);
      const { freshRead, staleRead } = models.kStaleness({ replicas, read, write, versions });
      const ours = String(row.p_within_k_published).startsWith("p_s") ? staleRead : freshRead;
      const name = `N ${replicas}, R ${read}, W ${write}, k ${versions}`;
      cases.formula(
        name,
        "probability of one of the last k versions, formula",
        Number(row.closed_form),
        ours,
        tolerance,
      );
    }
    return cases.list;
  },
};
