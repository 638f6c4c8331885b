/** Lets a protocol declare when its settings matter, so that a result can warn of a setting that has no effect. */
import type { SystemSpec, WorkloadSpec } from "../core/system.ts";

/** The system and the workload that a condition is checked against. */
export interface Setup<Settings> {
  /** All settings, with derived defaults filled in. */
  readonly settings: Settings;
  readonly nodes: number;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** False if there are no clients, or runs have shown that no resource is saturated. Otherwise, any delay is possible. */
  readonly maySaturate: boolean;
}

/** Unless this requirement holds, a setting changes no number of a run. */
export interface Requirement<Settings> {
  /** Completes the sentence "The setting has no effect unless …": "reads=lease". */
  readonly unless: string;
  /** Must return true whenever the setting could change a run. */
  holds(setup: Setup<Settings>): boolean;
  /** True if a study rejects the setting when the requirement fails. By default, the result has a warning. */
  readonly rejects?: boolean;
}

/** Detects that a setting does much less than it appears to, as twelve partitions do with one key. */
export interface Shortfall<Settings> {
  /** Returns the warning without the protocol's name, or null if there is no shortfall. */
  shortfall(setup: Setup<Settings>): string | null;
}

export type Condition<Settings> = Requirement<Settings> | Shortfall<Settings>;

/** Settings of the machines and the workload that a protocol may ignore, by their names on the command line. */
export const SHARED_NAMES = ["cores", "cpuPerByte", "cpuDelay", "fsync", "payload"] as const;
export type SharedName = (typeof SHARED_NAMES)[number];

/** Conditions by the name of a setting. The first one that fails gives the warning. */
export type Conditions<Settings> = {
  readonly [Name in keyof Settings | SharedName]?: readonly Condition<Settings>[];
};

/** A protocol's optional declaration of its conditions. */
export interface Conditional<Settings> {
  /** Says when settings matter: `{ timeout: [{ unless: "retries > 0", holds: ({ settings }) => settings.retries > 0 }] }`. */
  readonly conditions?: Conditions<Settings>;
}
