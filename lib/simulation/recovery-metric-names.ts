/**
 * Parses the names of recovery metrics. A recovery metric measures the time from a fault until a condition
 * holds. For example, `leaderElectedAfterCrash` is the time from a run's first crash until there is a leader.
 * `leaderElectedNeverAfterCrash` is the fraction of runs that ended without one.
 *
 * The name fully describes the metric, so studies, tables, and stored results need no registry.
 */
import { UsageError, unknownName } from "../core/errors.ts";
import type { MetricInfo } from "../core/general-metrics.ts";
import type { FaultSpec } from "../core/spec/fault-types.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import type { AnyProtocol } from "./protocol.ts";

/** The parts of a recovery metric's name. */
export interface RecoveryMetricName {
  /** The recovery condition: `leaderElected`, `everyoneServed`, or one that the protocol defines. */
  readonly until: string;
  readonly fault: FaultSpec["fault"];
  /** True if timing starts when the fault ends, for example when a partition heals or a node restarts. */
  readonly ends: boolean;
  /** True if the metric is the fraction of runs that never met the condition, rather than a time. */
  readonly never: boolean;
}

const FAULTS: Readonly<Record<string, FaultSpec["fault"]>> = {
  Crash: "crash",
  Pause: "pause",
  SlowNode: "slow node",
  SlowDisk: "slow disk",
  FailingDisk: "failing disk",
  Clock: "clock",
  Loss: "loss",
  Duplication: "duplication",
  Reordering: "reordering",
  Delay: "delay",
  Bandwidth: "bandwidth",
  Partition: "partition",
  Cut: "cut",
  Isolation: "isolation",
  Command: "command",
};

const NAME = new RegExp(`^([a-z][A-Za-z0-9]*?)(Never)?After(${Object.keys(FAULTS).join("|")})(End)?$`);

/** Built-in recovery conditions for protocols with a leader. */
const LEADER_CONDITIONS = ["leaderElected", "leaderServes"] as const;
/** Built-in recovery conditions for runs with clients. */
const CLIENT_CONDITIONS: readonly string[] = ["someoneServed", "everyoneServed", "recovered"];

export const isClientCondition = (name: string): boolean => CLIENT_CONDITIONS.includes(name);

/** Parses a metric name such as `replicasAgreeAfterPartitionEnd`. Returns undefined for other metrics. */
export function readRecoveryMetric(name: string): RecoveryMetricName | undefined {
  const [, until, never, fault, ends] = NAME.exec(name) ?? [];
  if (until === undefined) return undefined;
  return {
    until,
    fault: FAULTS[fault],
    ends: ends !== undefined,
    never: never !== undefined,
  };
}

/** Converts `…NeverAfter…` to the name of the matching time metric. Leaves other names unchanged. */
export const timeName = (name: string): string => name.replace(/NeverAfter(?=[A-Z][A-Za-z]*$)/, "After");

/** Converts the name of a time metric to that of the matching `…NeverAfter…` metric. */
export const neverName = (name: string): string => name.replace(/After(?=[A-Z][A-Za-z]*$)/, "NeverAfter");

/** The conditions that their names describe badly. Replicas may still lag far behind when `replicasAgree` holds. */
const CONDITION_TITLES: ReadonlyMap<string, string> = new Map([
  ["leaderElected", "a leader is elected"],
  ["replicasAgree", "replicas have the earlier writes"],
]);

const words = (name: string): string => name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

/** Returns the dimension, title, and meaning of a recovery metric, or undefined for other metrics. */
export function recoveryMetricInfo(name: string): MetricInfo | undefined {
  const moment = readRecoveryMetric(name);
  if (moment === undefined) return undefined;
  const from = moment.ends ? `end of ${moment.fault}` : moment.fault;
  const until = CONDITION_TITLES.get(moment.until) ?? words(moment.until);
  return moment.never
    ? {
        dimension: "one",
        title: `not reached after ${from}: ${until}`,
        better: "lower",
        meaning: `fraction of runs that never reached "${until.trim()}" after the first ${from}`,
      }
    : {
        dimension: "time",
        title: `time from ${from} until ${until}`,
        better: "lower",
        meaning: `time from the first ${from} in a run until "${until.trim()}" holds`,
      };
}

/** Lists the recovery conditions available for a protocol. Its `sometimes` conditions can also be used. */
export const recoveryConditionsOf = (protocol: AnyProtocol): string[] => [
  ...(protocol.leads === undefined ? [] : LEADER_CONDITIONS),
  ...CLIENT_CONDITIONS,
  ...Object.keys(protocol.recoveryConditions ?? {}),
];

/**
 * Checks that a recovery metric can be measured on this system.
 *
 * @throws UsageError if the condition is unknown or needs clients, or if the system lacks the fault
 */
export function checkRecoveryMetric(
  where: string,
  name: string,
  protocol: AnyProtocol,
  { faults = [] }: Pick<SystemSpec, "faults">,
  hasClients: boolean,
): void {
  const moment = readRecoveryMetric(name);
  if (moment === undefined) throw new UsageError(`${where}: ${name} must be the name of a recovery metric`);
  const { until, fault, ends } = moment;
  if (!hasClients && isClientCondition(until))
    throw new UsageError(`${where}: ${name} needs a workload, but the run has no clients`);
  const known = recoveryConditionsOf(protocol);
  if (!known.includes(until) && !Object.hasOwn(protocol.sometimes, until))
    throw unknownName(where, `recovery condition of ${protocol.name}`, until, known);
  const of = faults.filter((spec) => spec.fault === fault);
  if (of.length === 0)
    throw new UsageError(`${where}: ${name} needs a ${fault} fault, but the system has none`);
  if (
    ends &&
    of.every(({ when }) => when.times === "scheduled" && when.lasts === null && when.until === null)
  )
    throw new UsageError(`${where}: ${name} needs a ${fault} fault that ends, but it is permanent`);
}
