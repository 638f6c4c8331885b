/**
 * Staleness of a quorum store whose replicas are in different datacenters, by Monte Carlo simulation as in
 * the paper.
 *
 * Source: Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums", PVLDB 5(8),
 * 2012, §5.5 and Table 4. The local replica has LNKD-DISK latencies, and remote replicas add 75 ms to each of
 * the four one-way delays. The writer's and reader's datacenters are chosen independently at random. The
 * exact model (`quorumStaleness`) does not apply, because it assumes identical replicas.
 */
import { RandomStream } from "../../core/random/random.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";
import { TRACES } from "./pbs.ts";

const REPLICAS = 3;
const WAN_DELAY = 0.075;
/** Number of samples between checks of the abort signal. */
const BATCH_SIZE = 50_000;
const DRAWS = 40 * BATCH_SIZE;
/** The z-score for a 95% confidence interval. */
const Z = 1.96;

const SAMPLING_NOTE =
  "the authors' numbers are also Monte Carlo estimates: for the same quantile of one distribution, they report 55.12, 56.36, and 55.19 ms";

/** Collects samples and computes their quantiles. */
class Samples {
  private readonly values: Float64Array;
  private count = 0;

  constructor(draws: number) {
    this.values = new Float64Array(draws);
  }

  add(value: number): void {
    this.values[this.count++] = value;
  }

  /** Returns the p-quantile in ms, with a distribution-free confidence interval from order statistics. */
  quantile(p: number): { readonly mean: number; readonly low: number; readonly high: number } {
    const sorted = this.values.sort((a, b) => a - b);
    const spread = Z * Math.sqrt(sorted.length * p * (1 - p));
    const at = (rank: number): number =>
      1000 * sorted[Math.min(sorted.length - 1, Math.max(0, Math.ceil(rank) - 1))];
    const middle = sorted.length * p;
    return { mean: at(middle), low: at(middle - spread), high: at(middle + spread) };
  }
}

interface SampleSets {
  readonly reads: readonly Samples[];
  readonly writes: readonly Samples[];
  /** Time after a write commits until reads are fresh, indexed by R − 1 and W − 1. */
  readonly fresh: readonly (readonly Samples[])[];
}

/** Samples one write and a subsequent read, for all values of R and W at once. */
function draw(random: RandomStream, { reads, writes, fresh }: SampleSets): void {
  const [send, other] = TRACES["LNKD-DISK"];
  const writer = random.integer(REPLICAS);
  const reader = random.integer(REPLICAS);
  const replicas = Array.from({ length: REPLICAS }, (_, replica) => {
    const [toWrite, toRead] = [writer, reader].map((asked) => (asked === replica ? 0 : WAN_DELAY));
    const reached = toWrite + send.sample(random);
    const asked = toRead + other.sample(random);
    return {
      behind: reached - asked,
      acknowledged: reached + toWrite + other.sample(random),
      answered: asked + toRead + other.sample(random),
    };
  });
  const ended = replicas.map(({ acknowledged }) => acknowledged).sort((a, b) => a - b);
  replicas.sort((a, b) => a.answered - b.answered);
  let behind = Number.POSITIVE_INFINITY;
  for (let r = 0; r < REPLICAS; r++) {
    reads[r].add(replicas[r].answered);
    writes[r].add(ended[r]);
    // A read is fresh if any of the first R replicas to reply had the write when the request arrived.
    behind = Math.min(behind, replicas[r].behind);
    for (let w = 0; w < REPLICAS; w++) fresh[r][w].add(Math.max(0, behind - ended[w]));
  }
}

export const pbsTVisibilityWan: Reproduction = {
  table: "pbs_t_visibility_wan",
  tried: "all 6 rows, by sampling two million writes and reads from the authors' model",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const latency = cases.tolerance("latencies 3%");
    const time = cases.tolerance("t 10%");
    const draws = Math.ceil((effort * DRAWS) / BATCH_SIZE) * BATCH_SIZE;
    const each = (): Samples[] => Array.from({ length: REPLICAS }, () => new Samples(draws));
    const samples: SampleSets = { reads: each(), writes: each(), fresh: each().map(each) };
    const random = new RandomStream(1, 2, 3, 4);
    random.restart(seed);
    for (let done = 0; done < draws; done += BATCH_SIZE) {
      for (let i = 0; i < BATCH_SIZE; i++) draw(random, samples);
      progress((done + BATCH_SIZE) / draws);
      await yieldOrAbort(signal);
    }
    for (const row of cases.table.rows) {
      const r = Number(row.R);
      const w = Number(row.W);
      const name = `WAN, R ${r}, W ${w}`;
      const compare = (
        measure: string,
        published: unknown,
        ours: Samples,
        tolerance: typeof latency,
        note?: string,
      ): void => cases.simulated(name, measure, Number(published), ours.quantile(0.999), tolerance, note);
      compare("99.9 % of reads, Monte Carlo [ms]", row.Lr_p999_recalled, samples.reads[r - 1], latency);
      const note = w === 1 ? SAMPLING_NOTE : undefined;
      compare(
        "99.9 % of writes, Monte Carlo [ms]",
        row.Lw_p999_recalled,
        samples.writes[w - 1],
        latency,
        note,
      );
      const freshAfter = "until 99.9 % of reads are fresh, Monte Carlo [ms]";
      compare(freshAfter, row.t_p999_recalled, samples.fresh[r - 1][w - 1], time);
    }
    return cases.list;
  },
};
