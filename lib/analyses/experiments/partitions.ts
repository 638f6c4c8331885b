/**
 * Compares how several systems behave on each side of the same network partition, under the same workload.
 *
 * The trade-offs are those of CAP and PACELC:
 * - Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant
 *   Web Services", SIGACT News 33(2), 2002.
 * - Abadi, "Consistency Tradeoffs in Modern Distributed Database System Design", Computer 45(2), 2012.
 */

import type { Chart } from "../../charts/chart.ts";
import { checkKeys, DomainError, UsageError, unknownName } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { RUN_SETTINGS } from "../../core/settings/shared-settings.ts";
import { fault } from "../../core/spec/faults.ts";
import { nodesAtSite } from "../../core/spec/real-sites.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Dimension } from "../../core/units.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { settingWarnings } from "../../measure/diagnosis/setup.ts";
import { mergeWarnings } from "../../measure/diagnosis/warning-text.ts";
import { meanInterval } from "../../measure/estimation/estimates.ts";
import { runJob } from "../../measure/execution/job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import { checkSeed, seedOfRun } from "../../runs/seeds.ts";
import { countedInterval } from "../../statistics/counted.ts";
import { DEFAULT_LEVEL, type Interval } from "../../statistics/interval.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import { notesOf } from "../../views/metric-table.ts";
import { metricTable, plainSource } from "../../views/plots/source.ts";
import type { SweepPlotOptions } from "../../views/plots/sweep-options.ts";
import { sweepPlot } from "../../views/plots/sweep-plot.ts";
import {
  columnUnit,
  headed,
  intervalText,
  PERCENT,
  type TableColumn,
  TextTable,
} from "../../views/tables/text-table.ts";
import { type CountedMeasure, type PartitionTask, partitionRuns, type SideRun } from "./partition-run.ts";

/** Options of `runPartitions`. */
export interface PartitionOptions {
  /** The systems to compare, keyed by name. They should all use the same network. */
  readonly systems: Readonly<Record<string, SystemSpec>>;
  /**
   * The workload. It needs clients on every side of the partition, and a `timeout` after which a request
   * counts as failed.
   */
  readonly workload: WorkloadSpec;
  /** The sides of the partition, keyed by name. Each lists its sites, or nodes such as `"node 0"`. */
  readonly sides: Readonly<Record<string, readonly string[]>>;
  /** Duration of the partition. */
  readonly lasts: TimeInput;
  /** Time before the partition, used to measure the baseline latency. Defaults to `lasts`. */
  readonly before?: TimeInput;
  /** Time after the partition heals, during which replicas can converge. Defaults to `lasts`. */
  readonly after?: TimeInput;
  /** Number of independent runs per system, at least 2. Defaults to 10. */
  readonly replications?: number;
  readonly seed: number;
}

/** Name of a metric that is measured on each side of a partition. */
export type PartitionMeasure = Exclude<keyof SideRun, "counted">;

/** The metrics of one system, for one side of the partition in one run. */
export interface PartitionRow extends SideRun {
  readonly system: string;
  readonly side: string;
}

const MEASURES: Readonly<Record<PartitionMeasure, readonly [dimension: Dimension, title: string]>> = {
  quietLatency: ["time", "baseline latency"],
  latency: ["time", "latency"],
  readsAnswered: ["one", "successful reads"],
  writesAnswered: ["one", "successful writes"],
  staleShare: ["one", "stale reads"],
  versionsBehind: ["one", "versions behind"],
  staleAge: ["time", "age of stale reads"],
  divergedKeys: ["one", "diverged keys"],
  conflictingWrites: ["one", "conflicting writes"],
  lostWrites: ["one", "lost writes"],
  agreedAfter: ["time", "time to converge"],
};

/** Whether a metric is a fraction from 0 to 1. `versionsBehind` is dimensionless but can exceed 1. */
const isShare = (measure: PartitionMeasure): boolean =>
  MEASURES[measure][0] === "one" && measure !== "versionsBehind";

/** Length of the unmeasured warm-up, as a fraction of the `before` option. */
const WARM_UP = 0.1;

const WHERE = "partitions";
const KEYS = ["systems", "workload", "sides", "lasts", "before", "after", "replications", "seed"];

/** The result of `runPartitions`: metrics for each system and each side of the partition. */
export class PartitionResult extends BaseResult implements Result<PartitionRow> {
  readonly systems: readonly string[];
  readonly sides: readonly string[];
  /** One row per system, run, and side. */
  readonly rows: readonly PartitionRow[];
  readonly warnings: readonly Warning[];

  constructor(
    systems: readonly string[],
    sides: readonly string[],
    rows: readonly PartitionRow[],
    warnings: readonly Warning[] = [],
  ) {
    super();
    this.warnings = warnings;
    this.systems = systems;
    this.sides = sides;
    this.rows = rows;
  }

  /**
   * Returns the confidence interval of a metric for one system and side. Returns null if fewer than two runs
   * have a value, such as for `staleAge` when no read was stale.
   * @throws UsageError for an unknown system, side, or metric
   */
  interval(system: string, side: string, measure: PartitionMeasure, level = DEFAULT_LEVEL): Interval | null {
    if (!this.systems.includes(system)) throw unknownName(WHERE, "system", system, this.systems);
    if (!this.sides.includes(side)) throw unknownName(WHERE, "side", side, this.sides);
    if (!Object.hasOwn(MEASURES, measure))
      throw unknownName(WHERE, "measure", measure, Object.keys(MEASURES));
    const rows = this.rows.filter((row) => row.system === system && row.side === side);
    const values = rows.map((row) => row[measure]).filter((value) => !Number.isNaN(value));
    if (values.length < 2) return null;
    const runs = rows.flatMap((row) => row.counted[measure as CountedMeasure] ?? []);
    return runs.length === rows.length
      ? (countedInterval(runs, { isShare: isShare(measure) }, level) ?? null)
      : meanInterval(values, level);
  }

  /**
   * Returns a table of means and confidence intervals, with one row per system and side. Defaults to all
   * metrics.
   */
  table(measures: readonly PartitionMeasure[] = Object.keys(MEASURES) as PartitionMeasure[]): TextTable {
    const places = this.systems.flatMap((system) => this.sides.map((side) => ({ system, side })));
    const found = places.map(({ system, side }) =>
      measures.map((measure) => this.interval(system, side, measure)),
    );
    const units = measures.map((measure, i) =>
      isShare(measure)
        ? PERCENT
        : columnUnit(
            MEASURES[measure][0],
            found.flatMap(({ [i]: interval }) => (interval === null ? [] : [interval.mean])),
          ),
    );
    const columns: TableColumn[] = [
      { heading: "system", align: "left" },
      { heading: "side", align: "left" },
      ...measures.map((measure, i) => ({ heading: headed(MEASURES[measure][1], units[i]) })),
    ];
    const cells = places.map(({ system, side }, i) => [
      system,
      side,
      ...found[i].map((one, j) => (one === null ? "–" : intervalText(one, units[j], isShare(measures[j])))),
    ]);
    const records = places.map((place, i) => ({
      ...place,
      ...Object.fromEntries(measures.map((measure, j) => [measure, found[i][j]])),
    }));
    return new TextTable(columns, cells, records, notesOf(this));
  }

  /**
   * Charts metrics with one row per system and one series per side. Defaults to the fraction of writes that
   * succeeded.
   */
  plot(options: SweepPlotOptions = {}): Chart {
    const rows = this.systems.flatMap((system) =>
      this.sides.map((side) => ({
        point: { system, side },
        estimate: (metric: string) => this.interval(system, side, metric as PartitionMeasure) ?? undefined,
      })),
    );
    const titles = metricTable(Object.keys(MEASURES), (name) => {
      const [dimension, title] = MEASURES[name as PartitionMeasure];
      return [title, dimension];
    });
    const own = { title: "During the partition", warnings: this.warnings, mainMetric: "writesAnswered" };
    const source = plainSource(rows, titles, { ...own, level: DEFAULT_LEVEL }, "measure");
    return sweepPlot(`${WHERE}: plot`, source, { x: "system", ...options });
  }
}

/**
 * Runs several systems through the same network partition, and measures availability, latency, and
 * consistency on each side.
 *
 * The metrics of each side are as follows, with times in seconds:
 * - `quietLatency`, `latency`: mean latency before and during the partition.
 * - `readsAnswered`, `writesAnswered`: fractions of reads and writes that succeeded before their timeout.
 * - `staleShare`: fraction of successful reads that missed a completed write.
 * - `versionsBehind`: mean number of versions that a successful read missed.
 * - `staleAge`: mean time for which a stale read's value had been out of date.
 * - `conflictingWrites`: fraction of acknowledged writes whose key was also written on another side.
 * - `lostWrites`: fraction of acknowledged writes that are missing after the replicas converge.
 *
 * Two more metrics are the same for all sides:
 * - `divergedKeys`: fraction of keys that were written on more than one side.
 * - `agreedAfter`: time from the end of the partition to the last read that differs from its key's final
 *   value.
 *
 * Clients stay with their nearest node. In a leader-based system, they retry after half of their `timeout` to
 * find the new leader, unless the workload sets its own `retry`.
 * @throws UsageError for an unknown name or option
 * @throws DomainError if a side has no nodes or no clients, or if a value is out of range
 * @example
 * (await runPartitions({ systems: { majority: quorumStore({ network: network.lan({ nodes: 3, rtt: ms(1) }) }) }, workload: workload.poisson(50, { clients: ["node 0", "node 2"], timeout: "1 s" }), sides: { most: ["node 0", "node 1"], one: ["node 2"] }, lasts: "3 s", replications: 2, seed: 1, workers: 1 })).interval("majority", "one", "writesAnswered").mean; // => 0
 */
export async function runPartitions(options: PartitionOptions & JobOptions): Promise<PartitionResult> {
  checkKeys(WHERE, "option", options, [...KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const started = new Date();
  const sides = Object.keys(options.sides);
  const tasks = Object.entries(options.systems).map(
    ([name, system]) => [name, taskOf(options, name, system)] as const,
  );
  if (tasks.length === 0)
    throw new UsageError(`${WHERE}: systems must contain at least one system, got none`);
  const rows: PartitionRow[] = [];
  for (const [system, task] of tasks) {
    const { values } = await runJob(partitionRuns, task, options);
    for (const run of values) rows.push(...run.map((seen, side) => ({ system, side: sides[side], ...seen })));
  }
  const warnings = mergeWarnings(
    tasks.map(([label, task]) => ({ label, warnings: settingWarnings(task.system, task.workload) })),
    "in",
  );
  const result = new PartitionResult(Object.keys(options.systems), sides, rows, warnings);
  const cases = tasks.map(([, { system, workload }]) => ({ system, workload }));
  return withResultOrigin(result, {
    name: WHERE,
    facts: factsSince(started, options),
    cases,
    inputs: { cases },
  });
}

const seconds = (name: string, given: TimeInput): number =>
  checkNumber(WHERE, name, parseQuantity(`${WHERE}: ${name}`, given, "time"), {
    dimension: "time",
    above: 0,
  });

/** Validates the options and builds the task for one system. */
function taskOf(options: PartitionOptions, name: string, system: SystemSpec): PartitionTask {
  const { workload, lasts: length, before = length, after = length } = options;
  const lasts = seconds("lasts", length);
  const warmUp = WARM_UP * seconds("before", before);
  const partitionStart = warmUp + seconds("before", before);
  const healed = partitionStart + lasts;
  const end = healed + seconds("after", after);
  if (workload.timeout === null || workload.timeout > end - healed)
    throw new DomainError(
      `${WHERE}: workload timeout must be at most ${end - healed} s (the time simulated after the partition), got ${workload.timeout ?? "none"}`,
    );
  const { entry } = protocolNamed(system.protocol);
  const groups = groupsOf(options.sides, system);
  const sideOfPlace = workload.clients.map(({ at }) => sideOf(at, groups, system));
  const empty = groups.findIndex((_, side) => !sideOfPlace.includes(side));
  if (empty >= 0)
    throw new DomainError(
      `${WHERE}: there must be clients on every side, got none on ${Object.keys(options.sides)[empty]}`,
    );
  const rule = { dimension: "one", integer: true, min: 2, max: RUN_SETTINGS.runs.max } as const;
  const replications = checkNumber(WHERE, "replications", options.replications ?? 10, rule);
  const seed = checkSeed(options.seed);
  const partition = fault.partition({ groups, at: partitionStart, lasts });
  return {
    kind: "replication",
    point: name,
    first: 0,
    // The seeds do not depend on the system, so every system gets the same client requests.
    seeds: Array.from({ length: replications }, (_, i) => seedOfRun(seed, WHERE, i)),
    system: { ...system, faults: [...(system.faults ?? []), partition] },
    workload: withRetry(workload, entry),
    sideOf: sideOfPlace,
    sides: groups.length,
    times: [warmUp, partitionStart, healed, end],
  };
}

const withRetry = (load: WorkloadSpec, entry: "leader" | "any"): WorkloadSpec =>
  entry === "any" || load.retry !== undefined || load.timeout === null
    ? load
    : { ...load, retry: load.timeout / 2 };

/** Returns the nodes at a location, which is either a site name or a single node such as `node 3`. */
function nodesAt(place: string, { network }: SystemSpec): number[] {
  const { sites, placement } = network;
  const numbered = /^node (\d+)$/.exec(place);
  if (numbered !== null) return Number(numbered[1]) < placement.length ? [Number(numbered[1])] : [];
  if (!sites.includes(place)) throw unknownName(WHERE, "place", place, ["node 0", ...sites]);
  return nodesAtSite(network, place);
}

/** Returns the node IDs on each side, and checks that every node is on exactly one side. */
function groupsOf(sides: PartitionOptions["sides"], system: SystemSpec): number[][] {
  const groups = Object.entries(sides).map(([side, places]) => {
    const nodes = places.flatMap((place) => nodesAt(place, system));
    if (nodes.length === 0) throw new DomainError(`${WHERE}: side ${side} must have a node, got none`);
    return nodes;
  });
  const assigned = new Set(groups.flat());
  if (
    groups.length < 2 ||
    assigned.size < groups.flat().length ||
    assigned.size < system.network.placement.length
  )
    throw new DomainError(
      `${WHERE}: the "sides" option must split the ${system.network.placement.length} nodes into 2 or more groups, with each node in exactly one, got ${groups.map((nodes) => nodes.join(" ")).join(" | ")}`,
    );
  return groups;
}

/** Returns the index of the side that a client location is on. */
function sideOf(place: string, groups: readonly (readonly number[])[], system: SystemSpec): number {
  const nodes = place === "leader" ? [] : nodesAt(place, system);
  const side = groups.findIndex((group) => nodes.some((node) => group.includes(node)));
  if (side < 0 || !nodes.every((node) => groups[side].includes(node)))
    throw new DomainError(
      `${WHERE}: each client location must be on exactly one side of the partition, got "${place}"`,
    );
  return side;
}
