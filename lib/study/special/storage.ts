/**
 * Storage nodes that fail and are rebuilt: what is lost, when, and how near the rest was to it.
 *
 * Losses of a real system are too rare to be simulated: at a node failure in four years and a rebuild in an hour, three copies are
 * lost once in 10^8 years. What is measured here is measured at rates that make losses happen, where the formulas can be tried;
 * `models.timeToDataLoss` then carries them to where nothing can be simulated.
 */

import {
  type Distribution,
  type DistributionSpec,
  exponential,
  toDistribution,
} from "../../core/distributions.ts";
import { DomainError, refuseUnknown, unknownName } from "../../core/errors.ts";
import { checkNumber, type NumberParameter } from "../../core/parameters.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import type { StorageSystem, StorageTotals } from "../../protocols/replication/storage-run.ts";
import { valueIn } from "../../runs/task.ts";
import { rateInterval, shareInterval } from "../../statistics/counted.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { warningSentences } from "../diagnosis/warning-text.ts";
import { hereSince, type JobFacts, runJob } from "../job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../job-options.ts";
import { asResult, type Result } from "../results/common.ts";
import type { FigureWords } from "../results/figure-words.ts";
import { type Metric, metricPlot, metricTable } from "../results/metric-table.ts";
import { withOrigin } from "../results/origin.ts";
import type { ExportedFiles } from "../results/result-export.ts";
import type { RowExportOptions } from "../results/row-export.ts";
import { runStorageTask, type StorageTask, storageRuns } from "./storage-task.ts";

/** Nodes, what they hold, and how they fail and are rebuilt. */
export interface StorageGiven {
  readonly nodes: number;
  /** Objects that are placed; default as many as nodes. */
  readonly objects?: number;
  /** Copies of an object, or fragments of its erasure code; default 3. */
  readonly fragments?: number;
  /** Fragments that it takes to read an object; default 1, for copies. */
  readonly needed?: number;
  /** Default random: any nodes. */
  readonly placement?: StorageSystem["placement"];
  /** Other nodes with which one shares objects, for copysets; default the least. */
  readonly scatterWidth?: number;
  /** Until a node's data is lost for good: a mean (then exponential), or a law such as `weibull`. */
  readonly lifetime: TimeInput | Distribution | DistributionSpec;
  /** One fragment rebuilt at a node's whole bandwidth: a mean (then exponential), or a law. */
  readonly rebuildTime: TimeInput | Distribution | DistributionSpec;
  /** Rebuilds that a node does at a time, while others wait for its bandwidth; default 1, 0 is no limit. */
  readonly rebuildsPerNode?: number;
  /** Mean time between outages, such as power cuts; default 0, never. */
  readonly outageInterval?: TimeInput;
  /** Share of the struck nodes that do not come back; default 0.01. */
  readonly outageLoss?: number;
  /** Racks, of which an outage strikes one; default 1, all nodes. */
  readonly racks?: number;
  /** Simulated in each replication. */
  readonly time: TimeInput;
}

/** How much to simulate. */
export interface StorageOptions {
  /** Whole number from 0 to 2^53 − 1; the same seed gives the same numbers. */
  readonly seed: number;
  /** At least 2; default 20. */
  readonly replications?: number;
}

/** Estimates with their 95 % intervals over replications. */
export interface StorageResult extends Result<StorageTotals> {
  /** Moments per second at which anything is lost; where none was, how often it may be at most. */
  readonly lossRate: Interval;
  /** Chance that anything is lost within the time. */
  readonly lossProbability: Interval;
  /** Until the first loss, s; null unless every replication had one. */
  readonly firstLoss: Interval | null;
  /** Objects lost at such a moment, over replications that had one; null for fewer than two. */
  readonly objectsPerLoss: Interval | null;
  /** Share of the objects, over time, that one more failure would lose. */
  readonly exposure: Interval;
  /** Fragments read for rebuilds, per second. */
  readonly repairReads: Interval;
  /** From a node's failure until its data is whole, s; null where replications had no failure. */
  readonly recoveryTime: Interval | null;
  readonly replications: readonly StorageTotals[];
  /** Writes one row a replication into a folder, as CSV, Parquet and JSON, with their provenance. */
  export(folder: string, options?: RowExportOptions): Promise<ExportedFiles>;
}

const COLUMNS: Readonly<Record<keyof StorageTotals, readonly [unit: string, meaning: string]>> = {
  losses: ["", "moments at which anything was lost"],
  objectsLost: ["", "objects lost at all of them"],
  firstLoss: ["s", "time of the first; the whole time where there was none"],
  exposure: ["", "share of the objects, over time, that one more failure would lose"],
  repairReads: ["1/s", "fragments read for rebuilds"],
  recoveryTime: ["s", "mean time from a node's failure until its data is whole"],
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
/** Rebuilds of one replication beyond which it would take more than minutes. */
const MOST_REBUILDS = 1e9;

/**
 * Simulates storage nodes and gives estimates with their intervals.
 *
 * @throws DomainError for values outside their domain, and settings that have no effect
 * @example
 * simulateStorage({ nodes: 9, lifetime: "4 yr", rebuildTime: "1 h", time: "1 yr" }, { seed: 1 }).lossRate.low; // => 0
 * Math.round(65 * simulateStorage({ nodes: 2, objects: 1, fragments: 2, lifetime: 10, rebuildTime: 1, time: 1e5 }, { seed: 1 }).lossRate.mean); // => 1
 */
export function simulateStorage(given: StorageGiven, options: StorageOptions): StorageResult {
  const started = new Date();
  refuseUnknown(WHERE, "option", Object.getOwnPropertyNames(options), OPTION_KEYS);
  const task = taskOf(given, options);
  return resultOf(task, runStorageTask(task).map(valueIn), hereSince(started));
}

/**
 * `simulateStorage` on all cores, with a journal, a signal and progress; returns the same numbers.
 *
 * @throws as `simulateStorage`; the signal's reason when it aborts
 * @example
 * (await runStorage({ nodes: 9, lifetime: 10, rebuildTime: 1, time: 100 }, { seed: 1, workers: 1 })).replications.length; // => 20
 */
export async function runStorage(
  given: StorageGiven,
  options: StorageOptions & JobOptions,
): Promise<StorageResult> {
  refuseUnknown(WHERE, "option", Object.getOwnPropertyNames(options), [...OPTION_KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const task = taskOf(given, options);
  const { values, ...facts } = await runJob(storageRuns, task, options);
  return resultOf(task, values, facts);
}

const number = (name: string, value: number, rule: Omit<NumberParameter, "meaning" | "dimension">): number =>
  checkNumber(WHERE, name, value, { dimension: "one", meaning: name, ...rule });
const whole = (name: string, value: number, min: number, max: number): number =>
  number(name, value, { integer: true, min, max });

function seconds(name: string, given: TimeInput, rule: { readonly above?: 0; readonly min?: 0 }): number {
  const value = parseQuantity(`${WHERE}: ${name}`, given, "time");
  return checkNumber(WHERE, name, value, { dimension: "time", meaning: name, ...rule });
}

function law(name: string, given: StorageGiven["lifetime"]): Distribution {
  return typeof given === "number" || typeof given === "string"
    ? exponential(seconds(name, given, { above: 0 }))
    : toDistribution(`${WHERE}: ${name}`, given);
}

/** Checks what is asked. */
function taskOf(given: StorageGiven, options: StorageOptions): StorageTask {
  refuseUnknown(WHERE, "setting", Object.getOwnPropertyNames(given), SYSTEM_KEYS);
  const { placement = "random", fragments = 3, outageInterval = 0 } = given;
  if (!["random", "copysets"].includes(placement))
    throw unknownName(WHERE, "placement", placement, ["random", "copysets"]);
  const nodes = whole("nodes", given.nodes, 1, 1e6);
  whole("fragments", fragments, 1, Math.min(nodes, 250));
  const [lifetime, rebuildTime] = [law("lifetime", given.lifetime), law("rebuildTime", given.rebuildTime)];
  const system: StorageSystem = {
    nodes,
    objects: whole("objects", given.objects ?? nodes, 1, 1e8),
    fragments,
    needed: whole("needed", given.needed ?? 1, 1, fragments),
    placement,
    scatterWidth: whole("scatterWidth", given.scatterWidth ?? Math.max(1, fragments - 1), 1, nodes),
    rebuildsPerNode: whole("rebuildsPerNode", given.rebuildsPerNode ?? 1, 0, 1e6),
    outageInterval: seconds("outageInterval", outageInterval, { min: 0 }),
    outageLoss: number("outageLoss", given.outageLoss ?? 0.01, { min: 0, max: 1 }),
    racks: whole("racks", given.racks ?? 1, 1, nodes),
    time: seconds("time", given.time, { above: 0 }),
  };
  refuseIdle(given, system);
  const rebuilds = (system.objects * fragments * system.time) / lifetime.mean;
  if (rebuilds > MOST_REBUILDS)
    throw new DomainError(
      `storage: time must be shorter: a replication would rebuild ${rebuilds.toPrecision(2)} fragments, at most ${MOST_REBUILDS}`,
    );
  const count = whole("replications", options.replications ?? 20, 2, 1e6);
  return {
    kind: "replication",
    point: placement,
    first: 0,
    seeds: Array.from({ length: count }, (_, replication) => replication),
    group: { ...system, seed: whole("seed", options.seed, 0, Number.MAX_SAFE_INTEGER) },
    lifetime: lifetime.spec,
    rebuildTime: rebuildTime.spec,
  };
}

/** Settings that nothing reads. */
function refuseIdle(given: StorageGiven, { placement, outageInterval }: StorageSystem): void {
  if (given.scatterWidth !== undefined && placement !== "copysets")
    throw new DomainError("storage: scatterWidth must have placement copysets to have an effect");
  for (const name of ["outageLoss", "racks"] as const)
    if (given[name] !== undefined && outageInterval === 0)
      throw new DomainError(`storage: ${name} must have an outageInterval to have an effect`);
}

/** The numbers are all that is seen of a result: it prints and compares as them. */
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
    ["probability of a loss", "one", numbers.lossProbability],
    ["objects one failure from loss", "one", numbers.exposure],
    ["losses", "rate", numbers.lossRate],
    ["time to the first loss", "time", numbers.firstLoss],
    ["recovery time", "time", numbers.recoveryTime],
    ["repair reads", "rate", numbers.repairReads],
  ];
  const message =
    "no data was lost, so the loss rate is only bounded; models.timeToDataLoss estimates rare losses";
  const warnings = hit.length === 0 ? [{ kind: "short-run", message } as const] : [];
  const result = asResult(numbers, {
    rows,
    warnings,
    table: () => metricTable(metrics, warningSentences(warnings)),
    plot: (words?: FigureWords) => metricPlot(["Risk of data loss", "fraction"], metrics, warnings, words),
  });
  const inputs = { group: { ...group, rebuildTime }, service: lifetime };
  return withOrigin(result, {
    name: WHERE,
    facts: { ...given, seed: group.seed },
    cases: [],
    inputs,
    columns: COLUMNS,
  });
}
