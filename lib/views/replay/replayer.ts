/** Repeats the runs of a row for the data that a result does not keep, and refuses any run that turns out differently. */
import { DomainError } from "../../core/errors.ts";
import { refuseLockedCode } from "../../core/stored-code.ts";
import { protocolOf } from "../../measure/estimation/protocol-run.ts";
import { DIGEST_LENGTH } from "../../measure/estimation/run-digest.ts";
import { digestedRun, runOptions, runSeed } from "../../measure/estimation/single-run.ts";
import type { RunSummary, StudyTask } from "../../measure/estimation/task.ts";
import { capacityRunOf, wantsCapacity } from "../../measure/execution/capacities.ts";
import { timeLimitOf } from "../../measure/execution/rounds.ts";
import { loadAmong } from "../../measure/metrics/metrics.ts";
import { horizonOf, timesOf } from "../../measure/planning/plan.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { definedProtocol, withProtocols } from "../../protocols/registry.ts";
import { missingCode } from "../../protocols/stand-in.ts";
import type { KeptRuns } from "../../results/kept-runs.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { wholeOf } from "../../results/row-parts.ts";
import { pointText } from "../../results/row-warnings.ts";
import { type KeptProtocol, keptProtocol } from "../../runs/code/protocol-code.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { valueIn } from "../../runs/task.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import type { RunResult, SimulateOptions } from "../../simulation/timed/run.ts";
import { likenessOf } from "./likeness.ts";

/** Most runs that are repeated to check a row that has no digests. */
const MAX_COMPARED = 20;
const UNCONFIRMED =
  "The runs were simulated again, and the stored result is too old to confirm that they are the same";

type RunLengths = Pick<KeptRuns, "operations" | "maxSeconds" | "moments">;

/** Infers the lengths of the runs behind a row that did not keep them. */
function inferredLengths({ facts: { settings } }: ResultData, row: StudyRow): RunLengths {
  const moments = Object.keys(row.measures).filter((name) => readRecoveryMetric(name)?.never === false);
  const horizon = horizonOf(row.system, moments, settings.horizon ?? settings.duration);
  return {
    operations: row.operations || 1,
    moments,
    maxSeconds: timeLimitOf({ ...row, horizon }, row.warmUp),
  };
}

/** Returns the user's protocol that a result kept, or else the one that this process defines. */
function ownOf(where: string, { facts }: ResultData, name: string): KeptProtocol {
  const stored = facts.protocols?.find(({ protocol, isStandIn }) => protocol.name === name && !isStandIn);
  const own = stored ?? definedProtocol(name);
  if (own !== undefined) return keptProtocol(own);
  throw missingCode(where, name);
}

/** Rebuilds the task that ran a row, without its seeds. */
function taskOf(
  result: ResultData,
  row: StudyRow,
  lengths: RunLengths,
  own: KeptProtocol | undefined,
): StudyTask {
  const { system, workload, warmUp, key, batches, replications } = row;
  const { operations, maxSeconds, moments } = lengths;
  const { maxEvents, histories } = result.facts.settings;
  const measured = Object.keys(row.measures).map((measure) => ({ measure, statistic: "mean" }) as const);
  const load = loadAmong(measured, system.protocol);
  let task: StudyTask = {
    kind: "measure",
    point: key,
    first: 0,
    seeds: [],
    system,
    workload,
    attribution: false,
    histories,
    warmUp,
    operations,
    maxSeconds,
    moments,
    maxEvents,
    ...timesOf(row),
  };
  if (batches) task = { ...task, batches: batches / replications };
  if (load.length > 0) task = { ...task, load };
  if (own?.code && "text" in own.code) task = { ...task, code: own.code.text };
  return task;
}

export class Replayer {
  /** Sentences for a figure, if the runs could be neither confirmed nor refuted. */
  readonly doubts: readonly string[];
  private readonly where: string;
  private readonly result: ResultData;
  private readonly row: StudyRow;
  private readonly own: KeptProtocol | undefined;
  readonly task: StudyTask;
  private readonly confirmed = new Set<number>();

  /** @throws UsageError if the code is missing or not allowed; DomainError if a row without digests contradicts it */
  constructor(
    where: string,
    { result, row: shown }: { readonly result: ResultData; readonly row: StudyRow },
  ) {
    const row = wholeOf(shown);
    const { system, workload, kept, replications } = row;
    refuseLockedCode([system, workload]);
    this.where = where;
    this.result = result;
    this.row = row;
    this.own = protocolIndex.has(system.protocol) ? undefined : ownOf(where, result, system.protocol);
    const lengths = kept ?? this.within(() => inferredLengths(result, row));
    this.task = taskOf(result, row, lengths, this.own);
    const hasDigests = Boolean(kept?.digests);
    this.doubts = hasDigests || replications === 0 ? [] : this.compareWithRow();
  }

  /** The protocol, with its variables as they were before the first run. */
  get protocol(): AnyProtocol {
    return this.within(() => protocolOf(this.task));
  }

  /** Calls a function in which the protocol's name stands for the code of these runs. */
  within<Value>(call: () => Value): Value {
    return this.own === undefined ? call() : withProtocols([this.own], call);
  }

  /** Returns the options of a run, without its batches. A caller that changes its length must call `confirm`. */
  options(index: number): SimulateOptions {
    const { seed, commonRandomNumbers } = this.result.facts.settings;
    const stream = commonRandomNumbers ? "" : this.row.key;
    const ownSeed = seedOfRun(seed, stream, index);
    return { ...runOptions(this.task, ownSeed, index), history: "off" };
  }

  /** Repeats one run, with further options that only observe it. */
  run(index: number, observers: Partial<SimulateOptions> = {}): RunResult {
    const options = { ...this.options(index), ...observers };
    const { run, digest } = digestedRun(this.protocol, this.task, options);
    this.check(index, digest);
    return run;
  }

  /** Checks the code before these runs are repeated at another length. One run is enough for code that the result kept. */
  confirm(indexes: readonly number[]): void {
    const count = (this.row.kept?.digests.length ?? 0) / DIGEST_LENGTH;
    if (count === 0) return;
    const isFixed =
      this.own === undefined || (this.task.code && this.result.facts.protocols?.includes(this.own));
    const checked = isFixed ? indexes.slice(0, 1) : indexes;
    for (const index of checked) {
      const original = index % count;
      if (!this.confirmed.has(original)) this.run(original);
    }
  }

  /** Repeats the first runs, and returns all that a study learns from each. */
  summaries(count: number): RunSummary[] {
    const { system, workload } = this.task;
    return this.within(() => {
      const isSaturated = wantsCapacity(this.result.facts.measures, system.protocol);
      const task = isSaturated ? { ...this.task, saturated: capacityRunOf(system, workload) } : this.task;
      return Array.from({ length: count }, (_, index) => this.summary(task, index));
    });
  }

  private summary(task: StudyTask, index: number): RunSummary {
    const { seed } = this.options(index);
    const outcome = runSeed(task, seed, task.isSpread && index);
    const summary = valueIn(outcome) as RunSummary;
    this.check(index, summary.digest);
    return summary;
  }

  private check(index: number, digest: string | undefined): void {
    const original = this.row.kept?.digests.slice(index * DIGEST_LENGTH, (index + 1) * DIGEST_LENGTH);
    if (original && original !== digest) throw this.refusal();
    this.confirmed.add(index);
  }

  private compareWithRow(): string[] {
    const runs = this.summaries(Math.min(this.row.replications, MAX_COMPARED));
    const likeness = likenessOf(this.row, runs);
    if (likeness === "different") throw this.refusal();
    return likeness === "same" ? [] : [UNCONFIRMED];
  }

  private refusal(): DomainError {
    const at = pointText(this.result, this.row.point);
    const place = at === "" ? "" : ` at ${at}`;
    const cause = this.own
      ? "its code or a variable has changed, or it uses numbers that do not follow from the seed"
      : "the simulator or the system has changed since then";
    return new DomainError(
      `${this.where}: ${this.row.system.protocol} no longer repeats the runs of this result${place}, because ${cause}; run the study again`,
    );
  }
}

/** Returns the distinct doubts about several replays. */
export const doubtsOf = (replays: readonly Pick<Replayer, "doubts">[]): string[] => [
  ...new Set(replays.flatMap(({ doubts }) => doubts)),
];
