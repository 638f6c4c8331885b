/**
 * Builders of `NetworkSpec`: a LAN, a matrix of round-trip times between sites, and a star.
 *
 * A round-trip time is split evenly into two one-way delays. Measured tables give only means, so any
 * variability is an explicit assumption: `jitter` makes each delay lognormal with the same mean.
 */

import { type Distribution, type DistributionSpec, toDistribution } from "../distributions.ts";
import { checkKeys, checkNestedKeys, DomainError, show, unknownName } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import { checkNumber } from "../settings/parameters.ts";
import { MACHINE_SETTINGS } from "../settings/shared-settings.ts";
import { type BandwidthInput, parseQuantity, type SizeInput, type TimeInput } from "../units.ts";
import { oneWayDelay } from "./one-way-delay.ts";
import { type SiteLinkOptions, siteLinksOf } from "./site-links.ts";
import type { NetworkSpec } from "./system.ts";
import {
  type ConnectionSettings,
  connectionSettings,
  ETHERNET,
  TCP_OPTIONS,
  type TcpOptions,
  type TcpSettings,
  tcpSettings,
} from "./tcp.ts";

/** Bandwidth, ordering, and framing options that every network builder accepts. */
export interface PortOptions extends TcpOptions {
  /** Egress and ingress bandwidth of each node. Unlimited by default. */
  readonly bandwidth?: BandwidthInput;
  /** Outgoing bandwidth of each node. Overrides `bandwidth`. */
  readonly egress?: BandwidthInput;
  /** Incoming bandwidth of each node. Overrides `bandwidth`. */
  readonly ingress?: BandwidthInput;
  /** `stream` (the default) delivers each link's messages in order. `datagram` may reorder them. */
  readonly order?: "stream" | "datagram";
  /**
   * Per-packet overhead. None by default.
   *
   * `ethernet` models TCP over Ethernet, which adds 90 B per 1,448 B of data, including the preamble, gap,
   * and checksum. `{ payload, overhead }` gives the data bytes and the added bytes per packet.
   */
  readonly framing?: "ethernet" | { readonly payload: SizeInput; readonly overhead: SizeInput };
  /**
   * How a node's connections share its outgoing link. `fifo` (the default) sends one whole message after
   * another, and `fair` interleaves them.
   */
  readonly linkSharing?: "fifo" | "fair";
  /** `bbr` paces large messages like TCP's BBR, which takes up to half a round trip. Defaults to `none`. */
  readonly pacing?: "none" | "bbr";
  /** `continuous` keeps the mean of random delays at any rate. With `independent`, the default, messages wait for slower ones. */
  readonly jitterMode?: "independent" | "continuous";
  /** Time for which each link keeps a random delay. By default, every message draws a new one. */
  readonly jitterPeriod?: TimeInput;
  /** Whether timeouts grow while messages queue at links or disks. Defaults to true. */
  readonly extendTimeouts?: boolean;
}

/** Options for a network in which all nodes are at one site and all links are identical. */
export interface LanOptions extends PortOptions {
  readonly nodes: number;
  /**
   * Round-trip time between any two nodes, as a duration or a distribution. The two directions have
   * independent delays, whose sum has this distribution.
   */
  readonly rtt?: TimeInput | Distribution | DistributionSpec;
  /** One-way delay. Give either `oneWay` or `rtt`, but not both. */
  readonly oneWay?: TimeInput | Distribution | DistributionSpec;
  /**
   * Coefficient of variation of the one-way delay. Applies only if the delay is a constant. Defaults to 0.
   */
  readonly jitter?: number;
}

/** Options for a network of sites with known round-trip times between them. */
export interface MatrixOptions extends PortOptions, SiteLinkOptions {
  readonly sites: readonly string[];
  /** Mean round-trip times between sites, in seconds. The diagonal applies to two nodes at the same site. */
  readonly rtt: readonly (readonly number[])[];
  /** Number of nodes at each site, such as `{ Frankfurt: 2, Tokyo: 1 }`. Nodes are numbered in this order. Defaults to one node at each site. */
  readonly place?: Readonly<Record<string, number>>;
  /**
   * Whether to number nodes round-robin across sites, so that rotating leaders change sites. Defaults to
   * false.
   */
  readonly interleave?: boolean;
  /** Coefficient of variation of each one-way delay. Defaults to 0. */
  readonly jitter?: number;
}

export const LINK_OPTIONS = [
  "bandwidth",
  "egress",
  "ingress",
  "order",
  "framing",
  "linkSharing",
  "pacing",
  "transport",
  ...TCP_OPTIONS,
  "jitterMode",
  "jitterPeriod",
  "extendTimeouts",
] as const;

function framingOf(where: string, given: PortOptions["framing"]): NetworkSpec["framing"] {
  if (given === undefined) return undefined;
  if (given === "ethernet") return ETHERNET;
  if (typeof given !== "object" || given === null)
    throw unknownName(where, "framing", String(given), ["ethernet"]);
  checkNestedKeys(where, "framing", given, ["payload", "overhead"]);
  const size = (name: "payload" | "overhead", least: object): number =>
    checkNumber(where, `framing.${name}`, parseQuantity(`${where}: framing.${name}`, given[name], "size"), {
      dimension: "size",
      ...least,
    });
  return { payload: size("payload", { above: 0 }), overhead: size("overhead", { min: 0 }) };
}

type LinkSettings = Pick<
  NetworkSpec,
  "egress" | "ingress" | "order" | "framing" | "jitterMode" | "jitterPeriod" | "extendTimeouts"
> &
  ConnectionSettings &
  TcpSettings;

function linkSettings(where: string, options: PortOptions & SiteLinkOptions): LinkSettings {
  const bandwidth = (name: "egress" | "ingress"): number | null => {
    const given = options[name] ?? options.bandwidth;
    if (given === undefined) return null;
    const key = options[name] === undefined ? "bandwidth" : name;
    return checkNumber(where, key, parseQuantity(`${where}: ${key}`, given, "bandwidth"), {
      dimension: "bandwidth",
      above: 0,
    });
  };
  const order = options.order ?? "stream";
  if (order !== "stream" && order !== "datagram")
    throw unknownName(where, "order", String(order), ["stream", "datagram"]);
  const { extendTimeouts = true } = options;
  if (typeof extendTimeouts !== "boolean")
    throw new DomainError(`${where}: extendTimeouts must be true or false, got ${show(extendTimeouts)}`);
  const limits = {
    ...(extendTimeouts ? {} : { extendTimeouts }),
    egress: bandwidth("egress"),
    ingress: bandwidth("ingress"),
    order,
    ...connectionSettings(where, options),
    ...tcpSettings(where, options),
    ...jitterSettings(where, options),
  };
  const framing = framingOf(where, options.framing);
  if (limits.transport === "tcp") {
    if (order !== "stream")
      throw new DomainError(`${where}: order must be stream with transport=tcp, got ${order}`);
    return { ...limits, framing: framing ?? ETHERNET };
  }
  if (framing === undefined) return limits;
  if (limits.egress === null && limits.ingress === null && !options.siteBandwidth)
    throw new DomainError(
      `${where}: framing has no effect without a bandwidth limit; set bandwidth, egress, or ingress`,
    );
  return { ...limits, framing };
}

/** Validates and returns the options that say how random delays vary over time. */
export function jitterSettings(
  where: string,
  { jitterMode = "independent", jitterPeriod }: Pick<PortOptions, "jitterMode" | "jitterPeriod">,
): Pick<NetworkSpec, "jitterMode" | "jitterPeriod"> {
  const { choices } = MACHINE_SETTINGS.jitterMode;
  if (!choices.includes(jitterMode)) throw unknownName(where, "jitterMode", String(jitterMode), choices);
  if (jitterPeriod === undefined) return jitterMode === "continuous" ? { jitterMode } : {};
  if (jitterMode === "continuous")
    throw new DomainError(`${where}: jitterPeriod needs jitterMode=independent`);
  return { jitterPeriod: periodOf(where, jitterPeriod) };
}

const periodOf = (where: string, given: TimeInput): number =>
  checkNumber(where, "jitterPeriod", parseQuantity(`${where}: jitterPeriod`, given, "time"), {
    dimension: "time",
    above: 0,
  });

function checkJitter(where: string, jitter: number): number {
  return checkNumber(where, "jitter", jitter, { dimension: "one", min: 0, max: 10 });
}

/**
 * Returns a lognormal delay with the given mean and coefficient of variation, or a constant if either is 0.
 * It writes the spec directly, because building a million distributions takes seconds.
 */
function delay(mean: number, jitter: number): DistributionSpec {
  return jitter === 0 || mean === 0
    ? { distribution: "deterministic", value: mean }
    : { distribution: "lognormal", mean, scv: jitter * jitter };
}

/** Builds a network of one site from a mean one-way delay. */
export const uniformNetwork = (
  where: string,
  nodes: number,
  mean: number,
  options: PortOptions & { readonly jitter?: number },
): NetworkSpec => ({
  sites: ["WAN"],
  placement: new Array<number>(nodes).fill(0),
  oneWay: [[delay(mean, checkJitter(where, options.jitter ?? 0))]],
  ...linkSettings(where, options),
});

function lan(options: LanOptions): NetworkSpec {
  const where = "network.lan";
  checkKeys(where, "option", options, [...LINK_OPTIONS, "nodes", "rtt", "oneWay", "jitter"]);
  const nodes = checkNumber(where, "nodes", options.nodes, {
    dimension: "one",
    integer: true,
    min: 1,
    max: LIMITS.nodes,
  });
  if ((options.rtt === undefined) === (options.oneWay === undefined)) {
    throw new DomainError(
      `${where}: exactly one of rtt and oneWay must be given, got ${options.rtt === undefined ? "neither" : "both"}`,
    );
  }
  const jitter = checkJitter(where, options.jitter ?? 0);
  const given = options.rtt === undefined ? (options.oneWay as TimeInput) : options.rtt;
  const key = options.rtt === undefined ? "oneWay" : "rtt";
  const drawn = toDistribution(`${where}: ${key}`, given);
  if (drawn.minimum < 0) throw new DomainError(`${where}: ${key} must be >= 0 s, got ${drawn.describe()}`);
  const oneWay = options.rtt === undefined ? drawn : oneWayDelay(drawn);
  const spec = drawn.variance === 0 ? delay(oneWay.mean, jitter) : oneWay.spec;
  return {
    sites: ["LAN"],
    placement: new Array<number>(nodes).fill(0),
    oneWay: [[spec]],
    ...linkSettings(where, options),
  };
}

function fromMatrix(options: MatrixOptions): NetworkSpec {
  const where = "network.fromMatrix";
  checkKeys(where, "option", options, [
    ...LINK_OPTIONS,
    "sites",
    "rtt",
    "place",
    "interleave",
    "siteBandwidth",
    "siteLinks",
    "jitter",
  ]);
  const { sites, rtt } = options;
  if (![sites, rtt].every(Array.isArray))
    throw new DomainError(`${where}: sites and rtt must be lists, got ${show(sites)} and ${show(rtt)}`);
  const place = options.place ?? Object.fromEntries(sites.map((site) => [site, 1]));
  if (rtt.length !== sites.length || rtt.some((row) => row.length !== sites.length)) {
    throw new DomainError(
      `${where}: rtt must be ${sites.length} rows of ${sites.length}, got ${rtt.length} rows of ${rtt.map((row) => row.length).join(", ")}`,
    );
  }
  const jitter = checkJitter(where, options.jitter ?? 0);
  const { interleave = false } = options;
  if (typeof interleave !== "boolean")
    throw new DomainError(`${where}: interleave must be true or false, got ${show(interleave)}`);
  const placed: (readonly [site: number, turn: number])[] = [];
  for (const [site, number] of Object.entries(place)) {
    const index = sites.indexOf(site);
    if (index < 0) throw unknownName(where, "site", site, sites);
    checkNumber(where, `place.${site}`, number, { dimension: "one", integer: true, min: 0, max: 1000 });
    for (let i = 0; i < number; i++) placed.push([index, i]);
  }
  if (interleave) placed.sort((a, b) => a[1] - b[1]);
  const placement = placed.map(([site]) => site);
  if (placement.length === 0)
    throw new DomainError(`${where}: place must hold at least 1 node, got ${show(place)}`);
  const oneWay = rtt.map((row, i) =>
    row.map((time, j) => {
      if (!(Number.isFinite(time) && time >= 0))
        checkNumber(where, `rtt from ${sites[i]} to ${sites[j]}`, time, { dimension: "time", min: 0 });
      return delay(time / 2, jitter);
    }),
  );
  return {
    sites: [...sites],
    placement,
    oneWay,
    ...linkSettings(where, options),
    ...siteLinksOf(where, sites, options),
  };
}

/**
 * Builds a star network with node 0 at the center and node i at round-trip time `rtts[i − 1]` from it.
 *
 * The round-trip time between two outer nodes is the sum of their times to the center.
 *
 * @example network.star({ rtts: [0.01, 0.02] }).placement; // => [0, 1, 2]
 */
function star(
  options: PortOptions & SiteLinkOptions & { readonly rtts: readonly number[]; readonly jitter?: number },
): NetworkSpec {
  const { rtts, ...rest } = options;
  const legs = [0, ...rtts];
  const sites = legs.map((_, i) => `site ${i}`);
  const rtt = legs.map((a, i) => legs.map((b, j) => (i === j ? 0 : a + b)));
  return fromMatrix({ ...rest, sites, rtt, place: Object.fromEntries(sites.map((site) => [site, 1])) });
}

/** Builders of network specs. */
export const networks = {
  /**
   * Builds a network of identical links from a round-trip time or a one-way delay, either of which can be a
   * distribution.
   *
   * @example network.lan({ nodes: 5, rtt: ms(1), bandwidth: Gbps(1) }).placement.length; // => 5
   */
  lan,
  /**
   * Builds a multi-site network from a matrix of round-trip times.
   *
   * @example network.fromMatrix({ sites: ["a", "b"], rtt: [[0, 0.01], [0.01, 0]], place: { a: 2, b: 1 } }).placement; // => [0, 0, 1]
   * @example network.fromMatrix({ sites: ["a", "b"], rtt: [[0, 0.01], [0.01, 0]], place: { a: 3, b: 2 }, interleave: true }).placement; // => [0, 1, 0, 1, 0]
   */
  fromMatrix,
  /**
   * Builds a star network with node 0 at the center and a separate round-trip time for each other node.
   *
   * @example network.star({ rtts: [0.01, 0.02] }).placement; // => [0, 1, 2]
   */
  star,
};
