/** The interface between a dispatcher and its load-balancing policy. */
import type { RandomStream } from "../../../core/random/random.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import type { BalancerSettings } from "../balancer-settings.ts";

type ServerSettingNames =
  "workers" | "checkInterval" | "checkFall" | "checkRise" | "backups" | "maxFails" | "failTimeout";
type ConnectionSettingNames =
  | "abort"
  | "reconnects"
  | "redispatch"
  | "connectTimeout"
  | "nextServer"
  | "nextServerTries"
  | "serverLimit"
  | "queueTimeout";
type ScalingSettingNames = "autoscaler" | "scaleTolerance" | "scaleWindow" | "metricAge";

/**
 * The balancer settings that a policy may read. Excludes those for workers, health checks, connection
 * handling, and autoscaler internals.
 */
export type PolicySettings = Omit<
  BalancerSettings,
  ServerSettingNames | ConnectionSettingNames | ScalingSettingNames | "weights"
>;

/** A dispatcher's view of the servers, as seen by its policy. Servers are indexed from 0, not by node ID. */
export interface View {
  readonly settings: PolicySettings;
  /**
   * The policy's own random stream. It is separate so that all policies see the same arrivals and service
   * times.
   */
  readonly random: RandomStream;
  readonly servers: number;
  /** The servers in rotation, in no particular order. Never empty when `choose` is called. */
  readonly members: readonly number[];
  /**
   * Each server's load as the dispatcher sees it. With `information: "own"`, the load is the number of this
   * dispatcher's outstanding requests at the server. With `"reported"`, it is the queue length that the
   * server last reported.
   */
  readonly load: Int32Array;
  /** This dispatcher's outstanding requests at each server, regardless of `information`. */
  readonly outstanding: Int32Array;
  isMember(server: number): boolean;
  /** Returns a server's configured speed. Service times are stated for speed 1. */
  speed(server: number): number;
  /** Returns the dispatcher's local time in seconds. */
  now(): number;
}

/**
 * A load-balancing policy at one dispatcher. `choose` picks a server, and the other methods are optional
 * notifications.
 */
export interface Policy {
  choose(operation: Operation): number;
  /** Called when a server's `load` changes. */
  loaded?(server: number): void;
  /** Called when a server replies after `latency` seconds, of which `spent` was service time. */
  answered?(server: number, latency: number, spent: number): void;
  /**
   * Called when a server finishes an attempt that had already timed out. `spent` is its service time in
   * seconds.
   */
  answeredLate?(server: number, spent: number): void;
  /** Called when an attempt times out after `waited` seconds. */
  gaveUp?(server: number, waited: number): void;
  /** Called when a server reports that it is idle. */
  idle?(server: number): void;
  /** Called when `members` changes. */
  membersChanged?(): void;
  /** Called every `controlInterval`. */
  control?(): void;
}

/** A named load-balancing policy, with a factory that creates its instance for each dispatcher. */
export interface PolicyKind {
  readonly name: string;
  readonly source: string;
  /**
   * The load signal that the policy needs: none, the dispatcher's own count of outstanding requests, or the
   * servers' reports. With `"either"`, the `information` setting chooses between the count and the reports.
   */
  readonly reads: "nothing" | "own" | "reported" | "either";
  /** The settings that only this policy reads. */
  readonly settings: readonly (keyof PolicySettings)[];
  /** True if a server must notify one dispatcher whenever it becomes idle. */
  readonly hearsIdle?: boolean;
  create(view: View): Policy;
}
