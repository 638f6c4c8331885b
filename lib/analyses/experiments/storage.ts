/**
 * Estimates data durability by simulating storage nodes that fail and are rebuilt.
 *
 * At realistic failure rates, data loss is too rare to simulate. With a node lifetime of four years and a
 * one-hour rebuild, three replicas are lost about once in 10^8 years. Use this simulator to validate the
 * models at higher failure rates, and `models.timeToDataLoss` to extrapolate to realistic ones.
 */

import {
  type Distribution,
  type DistributionSpec,
  exponential,
  toDistribution,
} from "../../core/distributions.ts";
import { checkNames, DomainError, unknownName } from "../../core/errors.ts";
import { checkNumber, type NumberParameter } from "../../core/settings/parameters.ts";
import { fileNotes } from "../../core/spec/file-notes.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { type JobFacts, localJobFacts, runJob } from "../../measure/execution/job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import type { StorageSystem, StorageTotals } from "../../protocols/replication/storage-run.ts";
import { withResultOrigin } from "../../results/origin.ts";
import { valueIn } from "../../runs/task.ts";
import { rateInterval, shareInterval } from "../../statistics/counted.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { asResult, type Result } from "../../views/common.ts";
import type { ExportedFiles } from "../../views/export/result-export.ts";
import type { RowExportOptions } from "../../views/export/row-export.ts";
import { type Metric, metricPlot, metricTable } from "../../views/metric-table.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import { runStorageTask, type StorageTask, storageRuns } from "./storage-task.ts";

/**
 * A storage system: its nodes, its replication or erasure coding scheme, and its failure and rebuild times.
 */
export interface StorageGiven {
  readonly nodes: number;
  /** Number of stored objects. Defaults to the number of nodes. */
  readonly objects?: number;
  /** Number of replicas or erasure-coded fragments per object. Defaults to 3. */
  readonly fragments?: number;
  /** Number of fragments needed to read an object. Defaults to 1, which is plain replication. */
  readonly needed?: number;
  /** How fragments are assigned to nodes. Defaults to `"random"`. */
  readonly placement?: StorageSystem["placement"];
  /**
   * For copyset placement, the number of other nodes that each node shares objects with. Defaults to
   * `fragments` − 1, and is at least 1.
   */
  readonly scatterWidth?: number;
  /**
   * Time until a node permanently loses its data. Give a distribution such as `weibull`, or the mean of an
   * exponential distribution.
   */
  readonly lifetime: TimeInput | Distribution | DistributionSpec;
  /**
   * Time to rebuild one fragment at a node's full bandwidth. Give a distribution, or the mean of an
   * exponential distribution.
   */
  readonly rebuildTime: TimeInput | Distribution | DistributionSpec;
  /**
   * Maximum number of concurrent rebuilds per node. Further rebuilds queue. Defaults to 1, and 0 means no
   * limit.
   */
  readonly rebuildsPerNode?: number;
  /** Mean time between correlated outages, such as power failures. Defaults to 0, which disables them. */
  readonly outageInterval?: TimeInput;
  /** Probability that a node hit by an outage loses its data. Defaults to 0.01. */
  readonly outageLoss?: number;
  /** Number of racks. Each outage hits one rack. Defaults to 1, so that an outage hits every node. */
  readonly racks?: number;
  /** Simulated duration of each run. */
  readonly time: TimeInput;
}

/** The seed and number of runs of `simulateStorage`. */
export interface StorageOptions {
  /** Random seed, an integer from 0 to 2^53 − 1. The same seed gives the same result. */
  readonly seed: number;
  /** Number of independent runs, at least 2. Defaults to 20. */
  readonly replications?: number;
}

/** Durability estimates, with 95% confidence intervals across runs. */
export interface StorageResult extends Result<StorageTotals> {
  /** Data loss events per second. If none occurred, only the upper bound is informative. */
  readonly lossRate: Interval;
  /** Probability of at least one data loss event within the simulated duration. */
  readonly lossProbability: Interval;
  /** Mean time to the first data loss, in seconds. Null unless every run lost data. */
  readonly firstLoss: Interval | null;
  /** Mean number of objects lost per loss event. Null if fewer than two runs lost data. */
  readonly objectsPerLoss: Interval | null;
  /** Time-averaged fraction of objects that are one failure away from being lost. */
  readonly exposure: Interval;
  /** Fragments read for rebuilds, per second. */
  readonly repairReads: Interval;
  /**
   * Mean time from a node's failure until its data is fully rebuilt, in seconds. Null if fewer than two runs
   * completed a recovery.
   */
  readonly recoveryTime: Interval | null;
  readonly replications: readonly StorageTotals[];
  /** Writes one row per run to a folder as CSV, Parquet, and JSON, with provenance metadata. */
  export(folder: string, options?: RowExportOptions): Promise<ExportedFiles>;
}

const COLUMNS: Readonly<Record<keyof StorageTotals, readonly [unit: string, meaning: string]>> = {
  losses: ["", "number of data loss events"],
  objectsLost: ["", "total number of objects lost"],
  firstLoss: ["s", "time of the first data loss, or the length of the run if there was none"],
  exposure: ["", "time-averaged fraction of objects that are one failure away from being lost"],
  repairReads: ["1/s", "rate at which fragments are read for rebuilds"],
  recoveryTime: ["s", "mean time from a node's failure until its data is fully rebuilt"],
};

const WHERE = "storage";
const SYSTEM_KEYS = [
  "nodes",
  "objects",
  "fragments",
  "needed",
  "placement",
  "scatterWidth",
  "lifetime",
  "rebuildTime",
  "rebuildsPerNode",
  "outageInterval",
  "outageLoss",
  "racks",
  "time",
];
const OPTION_KEYS = ["seed", "replications"];
/** Maximum expected number of rebuilds per run. This many already take minutes to simulate. */
const MAX_REBUILDS = 1e9;

/**
 * Simulates storage node failures and rebuilds, and estimates the risk of data loss.
 * @throws DomainError if a value is out of range or a setting has no effect
 * @example
 * simulateStorage({ nodes: 9, lifetime: "4 yr", rebuildTime: "1 h", time: "1 yr" }, { seed: 1 }).lossRate.low; // => 0
 * Math.round(65 * simulateStorage({ nodes: 2, objects: 1, fragments: 2, lifetime: 10, rebuildTime: 1, time: 1e5 }, { seed: 1 }).lossRate.mean); // => 1
 */
export function simulateStorage(given: StorageGiven, options: StorageOptions): StorageResult {
  const started = new Date();
  checkNames(WHERE, "option", Object.getOwnPropertyNames(options), OPTION_KEYS);
  const task = taskOf(given, options);
  return resultOf(task, runStorageTask(task).map(valueIn), localJobFacts(started));
}

/**
 * Runs `simulateStorage` in parallel, with support for a journal, cancellation, and progress reports. The
 * results are identical.
 * @throws the same errors as `simulateStorage`, or the signal's reason if it is aborted
 * @example
 * (await runStorage({ nodes: 9, lifetime: 10, rebuildTime: 1, time: 100 }, { seed: 1, workers: 1 })).replications.length; // => 20
 */
export async function runStorage(
  given: StorageGiven,
  options: StorageOptions & JobOptions,
): Promise<StorageResult> {
  checkNames(WHERE, "option", Object.getOwnPropertyNames(options), [...OPTION_KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const task = taskOf(given, options);
  const { values, ...facts } = await runJob(storageRuns, task, options);
  return resultOf(task, values, facts);
}

const number = (name: string, value: number, rule: Omit<NumberParameter, "meaning" | "dimension">): number =>
  checkNumber(WHERE, name, value, { dimension: "one", ...rule });
const checkInteger = (name: string, value: number, min: number, max: number): number =>
  number(name, value, { integer: true, min, max });

function seconds(name: string, given: TimeInput, rule: { readonly above?: 0; readonly min?: 0 }): number {
  const value = parseQuantity(`${WHERE}: ${name}`, given, "time");
  return checkNumber(WHERE, name, value, { dimension: "time", ...rule });
}

function readDistribution(name: string, given: StorageGiven["lifetime"]): Distribution {
  return typeof given === "number" || typeof given === "string"
    ? exponential(seconds(name, given, { above: 0 }))
    : toDistribution(`${WHERE}: ${name}`, given);
}

/** Validates the settings and options, and builds the task. */
function taskOf(given: StorageGiven, options: StorageOptions): StorageTask {
  checkNames(WHERE, "setting", Object.getOwnPropertyNames(given), SYSTEM_KEYS);
  const { placement = "random", fragments = 3, outageInterval = 0 } = given;
  if (!["random", "copysets"].includes(placement))
    throw unknownName(WHERE, "placement", placement, ["random", "copysets"]);
  const nodes = checkInteger("nodes", given.nodes, 1, 1e6);
  checkInteger("fragments", fragments, 1, Math.min(nodes, 250));
  const lifetime = readDistribution("lifetime", given.lifetime);
  const rebuildTime = readDistribution("rebuildTime", given.rebuildTime);
  const system: StorageSystem = {
    nodes,
    objects: checkInteger("objects", given.objects ?? nodes, 1, 1e8),
    fragments,
    needed: checkInteger("needed", given.needed ?? 1, 1, fragments),
    placement,
    scatterWidth: checkInteger("scatterWidth", given.scatterWidth ?? Math.max(1, fragments - 1), 1, nodes),
    rebuildsPerNode: checkInteger("rebuildsPerNode", given.rebuildsPerNode ?? 1, 0, 1e6),
    outageInterval: seconds("outageInterval", outageInterval, { min: 0 }),
    outageLoss: number("outageLoss", given.outageLoss ?? 0.01, { min: 0, max: 1 }),
    racks: checkInteger("racks", given.racks ?? 1, 1, nodes),
    time: seconds("time", given.time, { above: 0 }),
  };
  rejectUnusedSettings(given, system);
  const rebuilds = (system.objects * fragments * system.time) / lifetime.mean;
  if (rebuilds > MAX_REBUILDS)
    throw new DomainError(
      `storage: the time setting must be shorter, because each run would rebuild about ${rebuilds.toPrecision(2)} fragments (the limit is ${MAX_REBUILDS})`,
    );
  const count = checkInteger("replications", options.replications ?? 20, 2, 1e6);
  return {
    kind: "replication",
    point: placement,
    first: 0,
    seeds: Array.from({ length: count }, (_, runIndex) => runIndex),
    group: { ...system, seed: checkInteger("seed", options.seed, 0, Number.MAX_SAFE_INTEGER) },
    lifetime: lifetime.spec,
    rebuildTime: rebuildTime.spec,
  };
}

/** Rejects settings that would have no effect. */
function rejectUnusedSettings(given: StorageGiven, { placement, outageInterval }: StorageSystem): void {
  if (given.scatterWidth !== undefined && placement !== "copysets")
    throw new DomainError("storage: scatterWidth has no effect unless placement is copysets");
  for (const name of ["outageLoss", "racks"] as const)
    if (given[name] !== undefined && outageInterval === 0)
      throw new DomainError(`storage: ${name} has no effect unless outageInterval is set`);
}

/** Builds the result. Only the estimates are enumerable, so printing and deep equality ignore the methods. */
function resultOf(
  { group, lifetime, rebuildTime }: StorageTask,
  rows: readonly StorageTotals[],
  given: Omit<JobFacts, "seed">,
): StorageResult {
  const over = (values: readonly number[]): Interval | null =>
    values.length < 2 ? null : replicationInterval(values);
  const hit = rows.filter(({ losses }) => losses > 0);
  const numbers = {
    lossRate: rateInterval(
      rows.map(({ losses }) => losses),
      rows.map(() => group.time),
    ),
    lossProbability: shareInterval(
      rows.map(({ losses }) => Math.min(losses, 1)),
      rows.map(() => 1),
    ),
    firstLoss: hit.length < rows.length ? null : over(rows.map(({ firstLoss }) => firstLoss)),
    objectsPerLoss: over(hit.map(({ objectsLost, losses }) => objectsLost / losses)),
    exposure: replicationInterval(rows.map(({ exposure }) => exposure)),
    repairReads: replicationInterval(rows.map(({ repairReads }) => repairReads)),
    recoveryTime: over(rows.map((row) => row.recoveryTime).filter(Number.isFinite)),
    replications: rows,
  };
  const metrics: Metric[] = [
    ["probability of data loss", "one", numbers.lossProbability],
    ["objects one failure from loss", "one", numbers.exposure],
    ["losses", "rate", numbers.lossRate],
    ["time to the first loss", "time", numbers.firstLoss],
    ["recovery time", "time", numbers.recoveryTime],
    ["repair reads", "rate", numbers.repairReads],
  ];
  const message =
    "no data was lost, so there is only an upper bound on the loss rate; use models.timeToDataLoss to estimate rare losses";
  const warnings = hit.length === 0 ? [warningOf("no-data-loss", message)] : [];
  const result = asResult(numbers, {
    rows,
    warnings,
    table: () => metricTable(metrics, warningSentences(warnings)),
    plot: (words?: FigureWords) => metricPlot(["Risk of data loss", "fraction"], metrics, warnings, words),
  });
  const inputs = { group: { ...group, rebuildTime }, service: lifetime };
  return withResultOrigin(result, {
    name: WHERE,
    facts: { ...given, seed: group.seed },
    cases: [],
    added: [lifetime, rebuildTime].flatMap(fileNotes),
    inputs,
    columns: COLUMNS,
  });
}
