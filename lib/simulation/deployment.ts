/**
 * Optional protocol members for a system that consists of named services, and the names of their metrics.
 *
 * A metric's name includes its subject, as in `latency(GET /cart)`, so tables and stored results need no
 * registry.
 */

import type { MetricInfo } from "../core/general-metrics.ts";
import type { NetworkSpec, NodeId, SystemSpec } from "../core/spec/system.ts";
import type { Warning } from "../core/warning.ts";
import type { OfferedLoad } from "./capacity.ts";
import type { OwnMeasure } from "./custom-metrics.ts";
import type { AnyProtocol } from "./protocol.ts";

/** What a study knows about the load on a deployment. */
export interface DeploymentLoad {
  /** Lower bounds on the utilization of the resources, highest first. `role` names the service. */
  readonly demands: readonly {
    readonly resource: string;
    readonly utilization: number;
    readonly role?: string;
  }[];
  /** Whether the runs were overloaded or stopped serving requests. */
  readonly isStalled: boolean;
}

export interface Deployment<Settings> {
  /** Returns the metrics of the endpoints and services that the settings name. */
  measures(settings: Settings): Readonly<Record<string, OwnMeasure>>;
  /** Returns each node's availability zone, or null for a node that is not part of the deployment. */
  zones(settings: Settings, network: NetworkSpec): readonly (string | null)[];
  /** Spreads the replicas of each service across the network's sites. */
  spread(settings: Settings, network: NetworkSpec): NetworkSpec;
  /** Lists the services that requests need and that have no replica left when the nodes `down` have crashed. */
  outages(settings: Settings, down: readonly NodeId[]): readonly string[];
  /** Returns the machine types or hourly prices of the roles that have their own. */
  machines(settings: Settings): Readonly<Record<string, string | number>>;
  /** Warns of what the description leaves open at a request rate, which is null for a closed loop. */
  caveats(settings: Settings, rate: number | null, load?: DeploymentLoad): readonly Warning[];
  /**
   * Lists the latency metrics of the endpoints that an overload of the services `busy` does not reach. Given
   * the `load`, it adds the endpoints that use a busy service whose backlog grows elsewhere.
   */
  isolated?(settings: Settings, busy: readonly string[], load?: OfferedLoad): readonly string[];
}

/** Utilization above which latency depends so strongly on the inputs that only the bottleneck is reliable. */
export const NEAR_SATURATION = 0.9;

export const endpointLatency = (endpoint: string): string => `latency(${endpoint})`;
export const serviceUtilization = (service: string): string => `utilization(${service})`;
export const serviceReplicas = (service: string): string => `replicas(${service})`;

const KINDS = {
  latency: ["time", "latency of", "time until the reply to a successful request to this endpoint"],
  utilization: ["one", "utilization of", "utilization of the service's busiest limit at its busiest replica"],
  replicas: ["one", "replicas of", "mean number of replicas that the autoscaler has ready or starting"],
} as const;

const NAME = /^(latency|utilization|replicas)\((.+)\)$/s;

/** Returns the endpoint whose latency a metric is, or undefined for other metrics. */
export function endpointOfMeasure(name: string): string | undefined {
  const [, kind, subject] = NAME.exec(name) ?? [];
  return kind === "latency" ? subject : undefined;
}

export const isServiceUtilization = (name: string): boolean => NAME.exec(name)?.[1] === "utilization";

/** Describes the metric of an endpoint or service. Returns undefined for other metrics. */
export function deploymentInfo(name: string): MetricInfo | undefined {
  const [, kind, subject] = NAME.exec(name) ?? [];
  if (kind === undefined) return undefined;
  const [dimension, title, meaning] = KINDS[kind as keyof typeof KINDS];
  return { dimension, title: `${title} ${subject}`, meaning, better: "lower" };
}

/** Returns all of a protocol's own metrics under the given settings. */
export const measuresUnder = <Settings>(
  protocol: {
    readonly measures?: Readonly<Record<string, OwnMeasure>>;
    readonly deployment?: Pick<Deployment<Settings>, "measures">;
  },
  settings: Settings,
): Readonly<Record<string, OwnMeasure>> => ({
  ...protocol.measures,
  ...protocol.deployment?.measures(settings),
});

/** Returns a protocol whose `measures` include those of the system's endpoints and services. */
export const measuring = (protocol: AnyProtocol, { settings }: SystemSpec): AnyProtocol =>
  protocol.deployment === undefined ? protocol : { ...protocol, measures: measuresUnder(protocol, settings) };
