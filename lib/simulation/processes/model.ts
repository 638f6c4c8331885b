/** Describes a simulation that is written as processes. Its protocol carries this description. */
import type { Dimension } from "../../core/units.ts";
import type { SystemProfile } from "../profile.ts";

/** Describes a quantity that processes report. */
export interface QuantityInfo {
  readonly kind: "sample" | "count" | "rate" | "ratio" | "level" | "peak" | "result";
  readonly dimension: Dimension;
  /** True for a fraction of trials. */
  readonly isShare?: true;
  /** True for samples that are the time from an earlier reading of the clock until now. */
  readonly isElapsed?: true;
  /** True if neither its name nor its values show a unit. A formula of any dimension may then predict it. */
  readonly isBare?: true;
  /** True if a resource or a channel reports the quantity by itself. */
  readonly isAutomatic?: true;
  /** True if tables omit it by default. */
  readonly isMinor?: true;
  /** True for a level that kept its value for a node when that node crashed. */
  readonly outlivesCrash?: true;
  /** Present if this is the part of the quantity `of` that has one value of a label. */
  readonly part?: { readonly of: string; readonly label: string; readonly value: LabelValue };
}

export type LabelValue = string | number | boolean;
export type QuantityInfos = Readonly<Record<string, QuantityInfo>>;

/** The facts about a simulation that are found when it is defined. */
export interface ProcessFacts extends Pick<SystemProfile, Ability | "quantities"> {
  /** True if the code calls `sim.fail`, so that the other requests have succeeded. */
  readonly canFail?: boolean;
  /** True in the trial runs that find these facts. */
  readonly isProbe?: true;
}

export interface ProcessModel
  extends ProcessFacts,
    Pick<SystemProfile, "sharedKeys" | "declared" | "declaredTexts" | "ownDefaults"> {
  /** Sets up one run. The argument is a `Sim`. */
  setup(sim: never): unknown;
  /** Returns the values that `sim.settings` shows. */
  settingsOf(settings: Readonly<Record<string, unknown>>, duration: number | null): object;
}

/** The quantities that a count, a resource, or a channel adds to its name, as in `servers.waiting`. */
export const QUANTITY_SUFFIXES = [
  "rate",
  "waiting",
  "utilization",
  "wait",
  "rejected",
  "level",
  "max",
] as const;

/** A mistake in a process. The study adds the file and the line to its message. */
export class ProcessMistake extends Error {}

/** The facts that a simulation's calls show. */
export type Ability = "hasNodes" | "hasArrivals" | "hasRounds";

export const FINDING_CODES = [
  "restarted-sleep",
  "restarted-wait",
  "late-failure",
  "ignored-job",
  "leaked-slot",
] as const;
export type FindingCode = (typeof FINDING_CODES)[number];

/** Lists the quantities of processes that results show by default, with the main one first. */
export function shownQuantities(infos: QuantityInfos): string[] {
  const wholes = Object.keys(infos).filter((name) => !infos[name].part && !infos[name].isMinor);
  // Counts are mostly the ingredients of other quantities.
  const rank = (name: string): number =>
    infos[name].isAutomatic ? 2 : Number(["count", "rate"].includes(infos[name].kind));
  return wholes.sort((a, b) => rank(a) - rank(b));
}
