/**
 * Simulates one run with a temporary network partition, and measures availability, staleness, and lost writes
 * for the clients on each side.
 *
 * The metrics use only the client history, never protocol state, so they are comparable across systems.
 */
import { StalenessMonitor } from "../../checkers/staleness-monitor.ts";
import type { OperationColumns } from "../../core/history-types.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { outcomeOfTask, protocolOf, type SystemTask } from "../../measure/estimation/protocol-run.ts";
import { simulateOneOfMany } from "../../runs/long-runs.ts";
import { type Outcomes, runSeeds, type Work } from "../../runs/task.ts";
import type { HistoryRow } from "../../simulation/timed/history.ts";
import type { CountedRun } from "../../statistics/counted.ts";

/** A batch of partition runs for one system. */
export interface PartitionTask extends SystemTask {
  readonly workload: WorkloadSpec;
  /** For each client location in the workload, the index of its side of the partition. */
  readonly sideOf: readonly number[];
  readonly sides: number;
  /**
   * Times in seconds at which measurement starts, the partition starts, the partition heals, and the run
   * ends.
   */
  readonly times: readonly [from: number, parted: number, healed: number, end: number];
}

/**
 * Metrics for the clients on one side of the partition in one run. Fractions range from 0 to 1, and times are
 * in seconds. A metric is NaN if there was nothing to measure.
 */
export interface SideRun {
  readonly quietLatency: number;
  readonly latency: number;
  readonly readsAnswered: number;
  readonly writesAnswered: number;
  readonly staleShare: number;
  readonly versionsBehind: number;
  readonly staleAge: number;
  readonly divergedKeys: number;
  readonly conflictingWrites: number;
  readonly lostWrites: number;
  readonly agreedAfter: number;
  /** Numerator and denominator of each ratio. */
  readonly counted: Readonly<Record<CountedMeasure, CountedRun>>;
}

/** Names of the metrics that are ratios of two counts. */
export type CountedMeasure =
  | "readsAnswered"
  | "writesAnswered"
  | "staleShare"
  | "versionsBehind"
  | "divergedKeys"
  | "conflictingWrites"
  | "lostWrites";

/** Simulates each run in a task. */
export const runPartitionTask = (task: PartitionTask): Outcomes<readonly SideRun[]> =>
  runSeeds(task, (_, seed) => outcomeOfTask(task, () => simulatePartition(task, seed)));

/** Worker entry point for partition runs. */
export const partitionRuns: Work<PartitionTask, readonly SideRun[]> = {
  module: "lib/analyses/experiments/partition-run",
  name: "runPartitionTask",
  where: "partitions",
  run: runPartitionTask,
};

/** Simulates one run and returns the metrics of each side. */
export function simulatePartition(task: PartitionTask, seed: number): readonly SideRun[] {
  const { system, workload, times, sides } = task;
  const end = times[3];
  const { history } = simulateOneOfMany(protocolOf(task), system, workload, {
    seed,
    operations: Number.MAX_SAFE_INTEGER,
    maxSeconds: end,
    history: "keep",
  });
  const seen = new PartitionHistory(history, task);
  return Array.from({ length: sides }, (_, side) => seen.from(side));
}

const isOk = ({ outcome }: HistoryRow): boolean => outcome === "ok";
const isRead = ({ kind }: HistoryRow): boolean => kind === "read";
const isWrite = ({ kind }: HistoryRow): boolean => kind === "write";
const among = (part: readonly unknown[], whole: readonly unknown[]): CountedRun => ({
  events: part.length,
  among: whole.length,
});
const meanLatency = (rows: readonly HistoryRow[]): number =>
  rows.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / rows.length;

/** Converts history rows to the columnar format that the consistency checkers take. */
function columnsOf(rows: readonly HistoryRow[]): OperationColumns {
  return {
    rows: rows.length,
    id: Float64Array.from(rows, ({ id }) => id),
    client: Int32Array.from(rows, ({ client }) => client),
    isRead: Uint8Array.from(rows, (row) => (isRead(row) ? 1 : 0)),
    key: Int32Array.from(rows, ({ key }) => key),
    value: Float64Array.from(rows, ({ value }) => value),
    invoked: Float64Array.from(rows, ({ invoked }) => invoked),
    completed: Float64Array.from(rows, ({ completed }) => completed),
    outcome: new Uint8Array(rows.length),
    version: Float64Array.from(rows, ({ version = 0 }) => version),
  };
}

class PartitionHistory {
  private readonly quiet: readonly HistoryRow[];
  /** Operations invoked during the partition. */
  private readonly parted: readonly HistoryRow[];
  /** Writes that were both invoked and acknowledged during the partition, by key. */
  private readonly acknowledged = new Map<number, HistoryRow[]>();
  /**
   * For each side of the partition, the last value read from each key after the replicas converged. Reads of
   * values that were written after the partition are ignored.
   */
  private readonly survivingValues: readonly ReadonlyMap<number, number>[];
  private readonly ok: readonly HistoryRow[];
  private readonly writes: ReadonlyMap<number, HistoryRow>;
  private readonly sideOf: readonly number[];
  private readonly healed: number;
  private readonly agreedAfter: number;
  private readonly divergedKeys: CountedRun;

  constructor(history: readonly HistoryRow[], { sideOf, sides, times, workload: { keys } }: PartitionTask) {
    const [from, parted, healed] = times;
    this.sideOf = sideOf;
    this.healed = healed;
    this.quiet = history.filter(({ invoked, completed }) => invoked >= from && completed < parted);
    this.parted = history.filter(({ invoked }) => invoked >= parted && invoked < healed);
    this.ok = history.filter(isOk);
    this.writes = new Map(this.ok.filter(isWrite).map((row) => [row.id, row]));
    for (const row of this.parted)
      if (isWrite(row) && isOk(row) && row.completed < healed)
        this.acknowledged.set(row.key, [...(this.acknowledged.get(row.key) ?? []), row]);
    const sidesOf = (rows: readonly HistoryRow[]) => new Set(rows.map(({ client }) => sideOf[client])).size;
    const diverged = [...this.acknowledged.values()].filter((rows) => sidesOf(rows) > 1);
    this.divergedKeys = { events: diverged.length, among: keys };
    const afterwards = this.readAfterwards();
    this.agreedAfter = this.timeToAgree(afterwards.values());
    // Use only reads after convergence. An earlier read from a lagging replica would make a write look lost.
    const agreed = [...afterwards.values()].flat().filter((row) => row.invoked >= healed + this.agreedAfter);
    this.survivingValues = Array.from(
      { length: sides },
      (_, side) =>
        new Map(agreed.filter((row) => sideOf[row.client] === side).map(({ key, value }) => [key, value])),
    );
  }

  from(side: number): SideRun {
    const here = (row: HistoryRow): boolean => this.sideOf[row.client] === side;
    const mine = this.parted.filter(here);
    const reads = mine.filter(isRead);
    const writes = mine.filter(isWrite);
    const { staleReads, versionsMissed, secondsStale } = this.staleness(reads.filter(isOk));
    const kept = [...this.acknowledged.values()].flat().filter(here);
    const known = kept.filter(({ key }) => this.survivingValues[side].has(key));
    const answeredReads = reads.filter(isOk).length;
    const counted = {
      readsAnswered: among(reads.filter(isOk), reads),
      writesAnswered: among(writes.filter(isOk), writes),
      staleShare: { events: staleReads, among: answeredReads },
      versionsBehind: { events: versionsMissed, among: answeredReads },
      divergedKeys: this.divergedKeys,
      conflictingWrites: among(
        kept.filter(({ key }) => this.acknowledged.get(key)?.some((other) => !here(other))),
        kept,
      ),
      lostWrites: among(
        known.filter((row) => this.isLost(row, side)),
        known,
      ),
    };
    const ratio = (measure: CountedMeasure): number => counted[measure].events / counted[measure].among;
    return {
      quietLatency: meanLatency(this.quiet.filter((row) => here(row) && isOk(row))),
      latency: meanLatency(mine.filter(isOk)),
      readsAnswered: ratio("readsAnswered"),
      writesAnswered: ratio("writesAnswered"),
      staleShare: ratio("staleShare"),
      versionsBehind: ratio("versionsBehind"),
      staleAge: secondsStale / staleReads,
      divergedKeys: ratio("divergedKeys"),
      conflictingWrites: ratio("conflictingWrites"),
      lostWrites: ratio("lostWrites"),
      agreedAfter: this.agreedAfter,
      counted,
    };
  }

  private staleness(reads: readonly HistoryRow[]) {
    const monitor = new StalenessMonitor();
    const checkedReads = new Set(reads);
    monitor.add(columnsOf(this.ok.filter((row) => isWrite(row) || checkedReads.has(row))));
    return monitor.result();
  }

  /**
   * Returns the reads that happened after the partition healed, by key. Reads that return a value written
   * after the healing are excluded, because they do not show which write survived the partition. Reads of the
   * initial value (−1) are included.
   */
  private readAfterwards(): Map<number, HistoryRow[]> {
    const found = new Map<number, HistoryRow[]>();
    for (const row of this.ok) {
      if (!isRead(row) || row.invoked < this.healed) continue;
      const write = this.writes.get(row.value);
      const isOld = row.value < 0 || (write !== undefined && write.completed < this.healed);
      if (isOld) found.set(row.key, [...(found.get(row.key) ?? []), row]);
    }
    return found;
  }

  /**
   * Returns the convergence time: seconds from healing to the last read that differs from its key's final
   * value.
   */
  private timeToAgree(reads: Iterable<readonly HistoryRow[]>): number {
    let last = this.healed;
    for (const rows of reads) {
      const final = rows[rows.length - 1].value;
      for (const { value, completed } of rows) if (value !== final && completed > last) last = completed;
    }
    return last - this.healed;
  }

  /**
   * Returns whether an acknowledged write was lost: the key's surviving value either predates the write, or
   * was written on another side during the partition.
   */
  private isLost({ key, invoked }: HistoryRow, side: number): boolean {
    const survivingValues = this.writes.get(this.survivingValues[side].get(key) as number);
    if (survivingValues === undefined || survivingValues.completed < invoked) return true;
    const isOfPartition = this.acknowledged.get(key)?.includes(survivingValues) === true;
    return isOfPartition && this.sideOf[survivingValues.client] !== side;
  }
}
