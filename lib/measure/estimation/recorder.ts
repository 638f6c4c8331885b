/** Summarizes the latencies and the observed metrics of a run while it executes. */
import { Memo } from "../../core/collections/memo.ts";
import { DomainError, show } from "../../core/errors.ts";
import { OK } from "../../simulation/timed/history.ts";
import { type Attribution, PARTS } from "../../simulation/timed/tracer.ts";
import { Halves } from "../../statistics/halves.ts";
import { cleared, LatencyHistogram } from "../../statistics/histogram.ts";
import { Moments } from "../../statistics/moments.ts";
import { NarrowValues } from "../../statistics/narrow-values.ts";
import type { LatencySample, RunSummary } from "./task.ts";

/**
 * Histograms by metric, which all runs of this thread reuse. Growing a new histogram would take a tenth of a
 * short run's time.
 */
const histograms = new Memo<LatencyHistogram>(32);

class LatencyRecorder {
  readonly moments: Moments;
  readonly histogram: LatencyHistogram;
  private narrow = new NarrowValues();
  private negative: LatencyHistogram | null = null;

  /** @param metric identifies the metric among those of one run */
  constructor(metric: string, moments = new Moments()) {
    this.moments = moments;
    this.histogram = cleared(histograms.get(metric, () => new LatencyHistogram()));
  }

  add(latency: number): void {
    this.moments.add(latency);
    this.histogram.record(latency);
    this.narrow.add(latency, this.histogram);
  }

  addNegative(value: number): void {
    this.moments.add(value);
    this.negative ??= new LatencyHistogram();
    this.negative.record(-value);
  }

  get sample(): LatencySample {
    const { moments, histogram, negative } = this;
    const clusters = !negative && this.narrow.clusters(histogram);
    return {
      ...(clusters && { clusters }),
      moments: moments.toJSON(),
      histogram: histogram.toJSON(),
      ...(negative && { negative: negative.toJSON() }),
    };
  }

  copyAs(metric: string): LatencyRecorder {
    const copy = new LatencyRecorder(metric, Moments.fromJSON(this.moments.toJSON()));
    copy.histogram.merge(this.histogram);
    copy.narrow = this.narrow.copy();
    return copy;
  }
}

/** Minimum number of values of an observed metric that a trend test needs. */
const MIN_VALUES_FOR_TREND = 40;
/** Number of batches in which the values of an observed metric are summed. */
const TREND_BATCHES = 256;

/** Records each measured operation as it completes. */
export class Recorder {
  readonly commit: LatencyRecorder;
  /**
   * Client latencies, or null as long as they are identical to the commit latencies, as with colocated
   * clients. Recording both kinds of latency would slow a run by 5%.
   */
  private client: LatencyRecorder | null = null;
  readonly counts = [0, 0, 0];
  readonly parts = new Float64Array(PARTS.length);
  traced = 0;
  partsError = 0;
  /** Client latencies of successful operations, in completion order. */
  readonly inOrder: Halves;

  private readonly label: string;

  /** @param label tells apart the recorders of one run */
  constructor(operations: number, label = "") {
    this.label = label;
    this.commit = new LatencyRecorder(`commit${label}`);
    this.inOrder = new Halves(operations);
  }

  private readonly observed = new Map<string, { readonly all: LatencyRecorder; readonly inOrder: Halves }>();

  /** Records a value of a protocol-specific metric. */
  observe(name: string, value: number): void {
    let recorder = this.observed.get(name);
    if (recorder === undefined) {
      recorder = {
        all: new LatencyRecorder(`observed ${name}${this.label}`),
        inOrder: new Halves(TREND_BATCHES),
      };
      this.observed.set(name, recorder);
    }
    if (!Number.isFinite(value)) throw new DomainError(`${name} must be a finite number, got ${show(value)}`);
    if (value < 0) recorder.all.addNegative(value);
    else recorder.all.add(value);
    recorder.inOrder.add(value);
  }

  get observations(): Pick<RunSummary, "observed" | "quarters"> {
    if (this.observed.size === 0) return {};
    const metrics = [...this.observed];
    const long = metrics.filter(([, { all }]) => all.moments.count >= MIN_VALUES_FOR_TREND);
    return {
      observed: Object.fromEntries(metrics.map(([name, { all }]) => [name, all.sample])),
      quarters: Object.fromEntries(long.map(([name, { inOrder }]) => [name, inOrder.parts(4) as number[]])),
    };
  }

  add(commit: number, client: number, outcome: number, attribution: Attribution | null): void {
    this.counts[outcome]++;
    if (outcome !== OK) return;
    this.inOrder.add(client);
    if (commit !== client) this.client ??= this.commit.copyAs(`client${this.label}`);
    this.commit.add(commit);
    this.client?.add(client);
    if (attribution !== null) this.attribute(client, attribution);
  }

  /**
   * The recorded commit and client latencies. If the two are identical, they share one sample object. The
   * object stays shared after transfer from a worker, so its estimates are computed only once.
   */
  get latencies(): RunSummary["latencies"] {
    const commitLatency = this.commit.sample;
    return { commitLatency, clientLatency: this.client?.sample ?? commitLatency };
  }

  /** The mean commit and client latencies, unless no request succeeded. */
  get means(): number[] {
    return this.counts[OK] === 0 ? [] : [this.commit.moments.mean, (this.client ?? this.commit).moments.mean];
  }

  private attribute(client: number, attribution: Attribution): void {
    let sum = 0;
    for (let i = 0; i < PARTS.length; i++) {
      const seconds = attribution[PARTS[i]];
      this.parts[i] += seconds;
      sum += seconds;
    }
    this.traced++;
    this.partsError = Math.max(this.partsError, Math.abs(sum - client));
  }
}
