/** How long a system takes to forget how a run began, or to follow its load. */
import type { PopularitySpec } from "../core/key-popularity.ts";
import type { RandomStream } from "../core/random.ts";

/** The load from the start of a run until `seconds` later. */
export interface LoadHistory {
  /** Requests per second at a time. */
  readonly rateAt: (time: number) => number;
  readonly seconds: number;
  readonly random: RandomStream;
}

export interface Settling<Settings> {
  /**
   * Seconds for which a request stays in the system even where nothing waits, if that is longer than some round trips: runs then last for
   * many times as long, so that the empty beginning is forgotten.
   */
  readonly stay?: (settings: Settings) => number;
  /**
   * Requests that a run needs to fill what starts empty, such as caches, and those of a cycle in which their contents expire. Studies
   * warm up and measure for at least that many. `rate` is in requests per second, and infinite for a closed load.
   * Without `popularity`, keys are equally popular.
   */
  readonly fills?: (
    settings: Settings,
    load: { readonly rate: number; readonly keys: number; readonly popularity?: PopularitySpec | undefined },
  ) => readonly { readonly warmUp: number; readonly cycle: number }[];
  /**
   * Seconds until the system has noticed a node that is down from the start, and works around it. Sizing measures
   * only after that. Defaults to 1.5 times the longest time setting.
   */
  readonly noticesCrash?: (settings: Settings) => number;
  /** How the system follows its load, as an autoscaler does. */
  readonly adapts?: {
    /** Seconds until it has followed; 0 if these settings have it stay as it is. */
    seconds(settings: Settings): number;
    /** What its settings must be for it to start as it would be after a long time at this rate. */
    to(settings: Settings, rate: number): Readonly<Record<string, number>>;
    /** Like `to`, but after a changing load. Define it if the system's state depends on more than the current rate. */
    after?(settings: Settings, history: LoadHistory): Readonly<Record<string, number>>;
  };
}
