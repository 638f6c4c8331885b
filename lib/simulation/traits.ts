import type { Feature } from "../core/spec/features.ts";

/**
 * The features that only some protocols have:
 *
 * - `interfering commands`: concurrent commands on one key take a slow path.
 * - `concurrent proposers`: proposals from different nodes delay each other, whatever their keys.
 * - `overtaken appends`: a follower rejects an append that arrives out of order, so it must be resent.
 */
export const PROTOCOL_FEATURES = [
  "interfering commands",
  "concurrent proposers",
  "overtaken appends",
] as const satisfies readonly Feature[];

/** The properties of a protocol that decide whether a comparison with another one, or with a model, is fair. */
export interface Traits {
  /** Number of nodes that store each value. */
  readonly copies?: number;
  /** True if a write is acknowledged before a second node has it. */
  readonly isAsynchronous?: boolean;
  /** True if concurrent requests take longer when they use the same key. */
  readonly hasKeyConflicts?: boolean;
  /** True if concurrent writes to one key are all kept, so that its value grows with their number. */
  readonly keepsConflicts?: boolean;
  /**
   * True if only CPUs, links, and disks limit unbatched writes, and each costs the same work at any load. The first
   * runs then show whether a rate is too high, and one long run may replace several.
   */
  readonly hasFixedDemand?: boolean;
  /** Number of groups over which the keys are divided. Defaults to 1. */
  readonly shards?: number;
  /** True if every read quorum meets every write quorum. A run without stale reads then needs no warning. */
  readonly quorumsOverlap?: boolean;
  /** For a protocol that decides a single value, the protocol for a log that a comparison recommends instead. */
  readonly logVariant?: string;
  /** The features that a comparison reports as not represented if they occur and the model ignores them. */
  readonly proneTo?: readonly (typeof PROTOCOL_FEATURES)[number][];
  /** Choices of this implementation that can decide a ranking, by the setup in which each one matters. */
  readonly notes?: Readonly<Partial<Record<"withDisk" | "acrossSites" | "withConflicts", string>>>;
}
