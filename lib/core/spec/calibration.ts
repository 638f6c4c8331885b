/** Costs that were fitted to measurements, as plain data that a system carries in its origin. */
import type { DistributionSpec } from "../distributions.ts";
import { digestOf, originOf } from "./origin.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "./system.ts";

/** The outcome of one call of `Study.calibrate`, in SI units. */
export interface Calibration {
  /** The fitted value of each cost. */
  readonly settings: Readonly<Record<string, number>>;
  /** The costs that vary. Each keeps its shape, and has the fitted value as its mean. */
  readonly distributions?: Readonly<Record<string, DistributionSpec>>;
  readonly metric: string;
  readonly target: number;
  /** The metric with the fitted costs. */
  readonly simulated: number;
  /** The swept points that were fitted. It is empty if the target was measured outside the sweep. */
  readonly points: readonly Readonly<Record<string, number | string | boolean>>[];
  /** Says which costs were fitted, and to what. */
  readonly text?: string;
  /** Lets later studies recognize the measured setup. */
  readonly experiment?: Experiment;
}

export interface Experiment {
  readonly protocol: string;
  readonly nodes: number;
  /** The digest of the system and its workload. */
  readonly digest: number;
  /** The protocol's settings that the digest covers. */
  readonly settingNames?: readonly string[];
  /** The `REVISION` at the time of the fit. */
  readonly revision?: number;
}

/** Counts the changes to the names of settings, the product presets, and the defaults, which change digests. */
const REVISION = 4;

/** Identifies the setup in which a metric is measured. A capacity does not depend on the load. */
export function experimentOf(system: SystemSpec, workload: WorkloadSpec, metric: string): Experiment {
  const load = metric === "capacity" && { arrivals: null, load: undefined };
  // The names of the sites imply `partOf`, and a product's `headerBytes` implies its `tcpAckBytes`.
  const network = { ...system.network, partOf: undefined, tcpAckBytes: undefined };
  const digest = digestOf(
    canonicalJson([
      { ...system, network },
      { ...workload, ...load, by: undefined },
    ]),
  );
  const settingNames = Object.keys(system.settings);
  const nodes = system.network.placement.length;
  return { protocol: system.protocol, nodes, digest, settingNames, revision: REVISION };
}

/** The calibration that a system was built with. */
export interface CalibrationOrigin {
  readonly fits: readonly Calibration[];
  /** The settings whose values come from the fits. */
  readonly costs: readonly string[];
  readonly notes: readonly string[];
}

export const calibrationOf = (system: SystemSpec): CalibrationOrigin =>
  originOf(system, "protocol").calibration ?? { fits: [], costs: [], notes: [] };

/** Says which costs of some systems were fitted, and to what. */
export const fittedNotes = (cases: readonly { readonly system: SystemSpec }[]): string[] => [
  ...new Set(cases.flatMap(({ system }) => calibrationOf(system).notes)),
];
