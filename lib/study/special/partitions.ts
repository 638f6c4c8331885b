/**
 * What a partition costs several systems, by side: the same regions, the same clients, the same cut.
 *
 * Source of the question: Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available,
 * Partition-Tolerant Web Services", SIGACT News 33(2), 2002; Abadi, "Consistency Tradeoffs in Modern Distributed Database System
 * Design", Computer 45(2), 2012 (PACELC: else latency or consistency).
 */
import type { Chart } from "../../charts/chart.ts";
import { DomainError, refuseMisplaced, UsageError, unknownName } from "../../core/errors.ts";
import { fault } from "../../core/faults.ts";
import { checkNumber } from "../../core/parameters.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import type { Dimension } from "../../core/units.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { checkSeed, replicationSeed } from "../../runs/seeds.ts";
import { countedInterval } from "../../statistics/counted.ts";
import { DEFAULT_LEVEL, type Interval } from "../../statistics/interval.ts";
import { settingWarnings } from "../diagnosis/setup.ts";
import { mergeWarnings } from "../diagnosis/warning-text.ts";
import { meanInterval } from "../estimation/estimates.ts";
import { runJob } from "../job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../job-options.ts";
import { BaseResult, plotEstimates, type Result } from "../results/common.ts";
import type { FigureWords } from "../results/figure-words.ts";
import { notesOf } from "../results/metric-table.ts";
import { factsSince, withOrigin } from "../results/origin.ts";
import { columnUnit, headed, intervalText, type TableColumn, TextTable } from "../results/result-table.ts";
import { type CountedMeasure, type PartitionTask, partitionRuns, type SideRun } from "./partition-run.ts";

export interface PartitionOptions {
  /** By name; all on the same network. */
  readonly systems: Readonly<Record<string, SystemSpec>>;
  /** Clients at sites of both sides; they need a `timeout`: who is not answered by then is not served. */
  readonly workload: WorkloadSpec;
  /** Sites of each side, by its name. */
  readonly sides: Readonly<Record<string, readonly string[]>>;
  /** How long the sides cannot talk. */
  readonly lasts: TimeInput;
  /** Time before, in which latencies without a partition are measured; default as long. */
  readonly before?: TimeInput;
  /** Time after, in which the sides come to agree; default as long. */
  readonly after?: TimeInput;
  /** Independent runs of each system; default 10. */
  readonly replications?: number;
  readonly seed: number;
}

/** What a partition does to the clients of one side. */
export type PartitionMeasure = Exclude<keyof SideRun, "counted">;

/** One run of one system, as one side saw it. */
export interface PartitionRow extends SideRun {
  readonly system: string;
  readonly side: string;
}

const MEASURES: Readonly<Record<PartitionMeasure, readonly [dimension: Dimension, title: string]>> = {
  quietLatency: ["time", "latency before"],
  latency: ["time", "latency"],
  readsAnswered: ["one", "reads answered"],
  writesAnswered: ["one", "writes answered"],
  staleShare: ["one", "stale reads"],
  versionsBehind: ["one", "versions behind"],
  staleAge: ["time", "age of stale reads"],
  divergedKeys: ["one", "diverged keys"],
  conflictingWrites: ["one", "conflicting writes"],
  lostWrites: ["one", "lost writes"],
  agreedAfter: ["time", "agreed after"],
};

/** Of the measures that count events: how many versions a read missed is no share. */
const isShare = (measure: PartitionMeasure): boolean =>
  MEASURES[measure][0] === "one" && measure !== "versionsBehind";

/** Share of the time before that passes before anything is measured. */
const WARM_UP = 0.1;

const WHERE = "partitions";
const KEYS = ["systems", "workload", "sides", "lasts", "before", "after", "replications", "seed"];

/** Several systems under one partition. */
export class PartitionResult extends BaseResult implements Result<PartitionRow> {
  readonly systems: readonly string[];
  readonly sides: readonly string[];
  /** One a system, run and side. */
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
   * A measure of one side; null where fewer than two runs had anything to measure, as the age of stale reads where none is.
   *
   * @throws UsageError for unknown names
   */
  interval(system: string, side: string, measure: PartitionMeasure, level = DEFAULT_LEVEL): Interval | null {
    if (!this.systems.includes(system)) throw unknownName(WHERE, "system", system, this.systems);
    if (!this.sides.includes(side)) throw unknownName(WHERE, "side", side, this.sides);
    if (!Object.hasOwn(MEASURES, measure))
      throw unknownName(WHERE, "measure", measure, Object.keys(MEASURES));
    const rows = this.rows.filter((row) => row.system === system && row.side === side);
    const values = rows.map((row) => row[measure]).filter((value) => !Number.isNaN(value));
    if (values.length < 2) return null;
    const runs = rows.flatMap((row) => row.counted?.[measure as CountedMeasure] ?? []);
    return runs.length === rows.length
      ? (countedInterval(runs, { isShare: isShare(measure) }, level) ?? null)
      : meanInterval(values, level);
  }

  /** A row a system and side, with the means and their intervals; default: all measures. */
  table(measures: readonly PartitionMeasure[] = Object.keys(MEASURES) as PartitionMeasure[]): TextTable {
    const places = this.systems.flatMap((system) => this.sides.map((side) => ({ system, side })));
    const found = places.map(({ system, side }) =>
      measures.map((measure) => this.interval(system, side, measure)),
    );
    const units = measures.map((measure, i) =>
      columnUnit(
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

  /** Charts one metric for each system and side. It defaults to the fraction of writes that succeeded. */
  plot({ y = "writesAnswered", ...words }: FigureWords & { readonly y?: PartitionMeasure } = {}): Chart {
    const entries = this.systems.flatMap((system) =>
      this.sides.map((side) => [`${system}, ${side}`, this.interval(system, side, y)] as const),
    );
    const [dimension, name] = MEASURES[y];
    const { warnings } = this;
    return plotEstimates(
      {
        title: `During the partition: ${name}`,
        name: "system and side",
        metric: { name, dimension },
        entries,
        warnings,
      },
      words,
    );
  }
}

/**
 * Runs several systems through the same partition and measures, for each side, how many requests are answered, how fast and how correctly.
 *
 * Of a side: mean latency before the partition and in it; shares of its reads and writes that were answered in time; the share of
 * its reads that missed an ended write, by how many versions, and how old what they returned was; the share of its acknowledged
 * writes whose key the other side wrote, too, and of those that are gone when the sides agree. Of both sides alike: the
 * share of the keys that more than one side has written, and `agreedAfter`, the time after the partition until the last read that a
 * later one contradicts. Times in seconds.
 *
 * Clients stay with the node that is nearest to them; those of a system with a leader look for the new one when half their
 * `timeout` has passed, unless the workload states its own `retry`.
 *
 * @throws UsageError for unknown names and options; DomainError for sides without nodes or clients, and for values that cannot be
 * @example
 * (await runPartitions({ systems: { majority: quorumStore({ network: network.lan({ nodes: 3, rtt: ms(1) }) }) }, workload: workload.poisson(50, { clients: ["node 0", "node 2"], timeout: "1 s" }), sides: { most: ["node 0", "node 1"], one: ["node 2"] }, lasts: "3 s", replications: 2, seed: 1, workers: 1 })).interval("majority", "one", "writesAnswered").mean; // => 0
 */
export async function runPartitions(options: PartitionOptions & JobOptions): Promise<PartitionResult> {
  refuseMisplaced(WHERE, "option", options, [...KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const started = new Date();
  const sides = Object.keys(options.sides);
  const tasks = Object.entries(options.systems).map(
    ([name, system]) => [name, taskOf(options, name, system)] as const,
  );
  if (tasks.length === 0) throw new UsageError(`${WHERE}: systems must be at least 1, got none`);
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
  return withOrigin(result, { name: WHERE, facts: factsSince(started, options), cases, inputs: { cases } });
}

const seconds = (name: string, given: TimeInput): number =>
  checkNumber(WHERE, name, parseQuantity(`${WHERE}: ${name}`, given, "time"), {
    dimension: "time",
    above: 0,
    meaning: name,
  });

/** Checks what is asked of one system. */
function taskOf(options: PartitionOptions, name: string, system: SystemSpec): PartitionTask {
  const { workload, lasts: length, before = length, after = length } = options;
  const lasts = seconds("lasts", length);
  const warmUp = WARM_UP * seconds("before", before);
  const parted = warmUp + seconds("before", before);
  const healed = parted + lasts;
  const end = healed + seconds("after", after);
  if (workload.timeout === null || workload.timeout > end - healed)
    throw new DomainError(
      `${WHERE}: workload must have a timeout of at most the time after, ${end - healed} s, got ${workload.timeout ?? "none"}`,
    );
  const { entry } = protocolNamed(system.protocol);
  const groups = groupsOf(options.sides, system);
  const sideOfPlace = workload.clients.map(({ at }) => sideOf(at, groups, system));
  const empty = groups.findIndex((_, side) => !sideOfPlace.includes(side));
  if (empty >= 0)
    throw new DomainError(
      `${WHERE}: there must be clients on every side, got none on ${Object.keys(options.sides)[empty]}`,
    );
  const rule = { dimension: "one", integer: true, min: 2, meaning: "how many" } as const;
  const replications = checkNumber(WHERE, "replications", options.replications ?? 10, rule);
  const seed = checkSeed(options.seed);
  const partition = fault.partition({ groups, at: parted, lasts });
  return {
    kind: "replication",
    point: name,
    first: 0,
    // The same clients for every system.
    seeds: Array.from({ length: replications }, (_, i) => replicationSeed(seed, WHERE, i)),
    system: { ...system, faults: [...(system.faults ?? []), partition] },
    workload: withRetry(workload, entry),
    sideOf: sideOfPlace,
    sides: groups.length,
    times: [warmUp, parted, healed, end],
  };
}

const withRetry = (load: WorkloadSpec, entry: "leader" | "any"): WorkloadSpec =>
  entry === "any" || load.retry !== undefined || load.timeout === null
    ? load
    : { ...load, retry: load.timeout / 2 };

/** The nodes of a place, as clients name it: a site, or `node 3`. */
function nodesAt(place: string, { network: { sites, placement } }: SystemSpec): number[] {
  const numbered = /^node (\d+)$/.exec(place);
  if (numbered !== null) return Number(numbered[1]) < placement.length ? [Number(numbered[1])] : [];
  const site = sites.indexOf(place);
  if (site < 0) throw unknownName(WHERE, "place", place, ["node 0", ...sites]);
  return [...placement.keys()].filter((node) => placement[node] === site);
}

/** The nodes of each side. */
function groupsOf(sides: PartitionOptions["sides"], system: SystemSpec): number[][] {
  const groups = Object.entries(sides).map(([side, places]) => {
    const nodes = places.flatMap((place) => nodesAt(place, system));
    if (nodes.length === 0) throw new DomainError(`${WHERE}: side ${side} must have a node, got none`);
    return nodes;
  });
  const parted = new Set(groups.flat());
  if (
    groups.length < 2 ||
    parted.size < groups.flat().length ||
    parted.size < system.network.placement.length
  )
    throw new DomainError(
      `${WHERE}: sides must be 2 or more, and each of the ${system.network.placement.length} nodes on one, got ${groups.map((nodes) => nodes.join(" ")).join(" | ")}`,
    );
  return groups;
}

/** The side of the clients at a place. */
function sideOf(place: string, groups: readonly (readonly number[])[], system: SystemSpec): number {
  const nodes = place === "leader" ? [] : nodesAt(place, system);
  const side = groups.findIndex((group) => nodes.some((node) => group.includes(node)));
  if (side < 0 || !nodes.every((node) => groups[side].includes(node)))
    throw new DomainError(`${WHERE}: clients must be with nodes of one side, got "${place}"`);
  return side;
}
