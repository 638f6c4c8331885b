/**
 * Defines the systems that Explore offers, their sliders, and the URL encoding of the page's state. The page,
 * the worker, and the server all use this module.
 *
 * Slider values are strings with units, such as "0.5 ms". The same strings appear in the URL and in generated
 * notebooks, and Protolab accepts them wherever it takes a quantity.
 */
import { DomainError, refuseUnknown, show, unknownName } from "../core/errors.ts";
import { checkNumber } from "../core/parameters.ts";
import { type Dimension, parseQuantity } from "../core/units.ts";

export interface Knob {
  /** The parameter name in the URL and in generated notebooks. */
  readonly name: string;
  readonly label: string;
  readonly dimension: Dimension;
  /** The slider's range, in SI units. Values that the user types must also be within this range. */
  readonly min: number;
  readonly max: number;
  readonly start: string;
  /** If present, the control is a drop-down list. Maps each value to its label. */
  readonly choices?: Readonly<Record<string, string>>;
  /** True for integers, which get a linear slider. Other sliders are logarithmic. */
  readonly whole?: true;
}

/** Slider values, keyed by slider name. */
export type Values = Readonly<Record<string, string>>;

export interface ExploredSystem {
  readonly id: string;
  readonly title: string;
  readonly question: string;
  readonly knobs: readonly Knob[];
  /** The name of the metric, used as the y-axis label. */
  readonly measure: string;
  /** The id of the analytical model. */
  readonly model: string;
  /** The name of the function that builds the system, such as `multiPaxos`. */
  readonly builder: string;
}

/**
 * The largest relative error at which the model counts as agreeing with the simulation. This tolerance is
 * fixed before any run.
 */
export const TOLERANCE = 0.1;
/** Squared coefficient of variation of the disk write time. */
export const DISK_SCV = 0.25;

/** The name of the table of measured round-trip times in `data/rtt`. */
export const REGIONS_TABLE = "ibm-cloud-regions-2026";

/** The choices of the Location control. Nodes are assigned to the regions round-robin. */
export const LOCATIONS = {
  here: { label: "One site", regions: [] },
  europe: { label: "Frankfurt, London, Madrid", regions: ["Frankfurt", "London", "Madrid"] },
  world: { label: "Frankfurt, Washington DC, Tokyo", regions: ["Frankfurt", "Washington DC", "Tokyo"] },
  five: {
    label: "Five regions, three in Europe",
    regions: ["Frankfurt", "London", "Madrid", "Washington DC", "Tokyo"],
  },
} as const satisfies Readonly<
  Record<string, { readonly label: string; readonly regions: readonly string[] }>
>;

/** Returns the number of nodes in each region, or null if all nodes are at one site. */
export function placement({ place, nodes }: Values): Readonly<Record<string, number>> | null {
  const { regions } = LOCATIONS[place as keyof typeof LOCATIONS];
  if (regions.length === 0) return null;
  const count = (i: number): number => Math.ceil((Number(nodes) - i) / regions.length);
  return Object.fromEntries(regions.slice(0, Number(nodes)).map((region, i) => [region, count(i)]));
}

const CLUSTER_KNOBS: readonly Knob[] = [
  {
    name: "place",
    label: "Location",
    dimension: "one",
    min: 0,
    max: 0,
    start: "here",
    choices: Object.fromEntries(Object.entries(LOCATIONS).map(([id, { label }]) => [id, label])),
  },
  { name: "nodes", label: "Nodes", dimension: "one", min: 3, max: 15, start: "5", whole: true },
  { name: "rtt", label: "Round trip within a site", dimension: "time", min: 1e-5, max: 0.3, start: "0.5 ms" },
  { name: "bandwidth", label: "Bandwidth", dimension: "bandwidth", min: 1e7, max: 1e11, start: "1 Gbit/s" },
  { name: "payload", label: "Payload", dimension: "size", min: 1, max: 1e6, start: "1 kB" },
  { name: "fsync", label: "Disk write time", dimension: "time", min: 1e-5, max: 0.03, start: "1 ms" },
  {
    name: "cpuReceive",
    label: "CPU time per message",
    dimension: "time",
    min: 1e-6,
    max: 1e-3,
    start: "5 us",
  },
];

const QUEUE: readonly Knob[] = [
  { name: "servers", label: "Servers", dimension: "one", min: 1, max: 32, start: "4", whole: true },
  { name: "serviceTime", label: "Mean service time", dimension: "time", min: 1e-5, max: 1, start: "10 ms" },
];

const [SERVERS, SERVICE] = QUEUE;
const BALANCER: readonly Knob[] = [
  {
    name: "policy",
    label: "Policy",
    dimension: "one",
    min: 0,
    max: 0,
    start: "d-choices",
    choices: {
      random: "Random",
      "round-robin": "Round robin",
      "d-choices": "Power of two choices",
      "least-connections": "Least connections",
    },
  },
  { ...SERVERS, min: 2 },
  SERVICE,
  {
    name: "serviceScv",
    label: "Service time distribution",
    dimension: "one",
    min: 0,
    max: 0,
    start: "1",
    choices: {
      0: "Constant",
      1: "Exponential",
      10: "Long-tailed (lognormal)",
    },
  },
  {
    name: "shows",
    label: "Response time",
    dimension: "one",
    min: 0,
    max: 0,
    start: "mean",
    choices: { mean: "Mean", p99: "99th percentile" },
  },
];

/** Returns the name of the plotted metric. */
export const measureOf = ({ system, values }: Pick<ExploreState, "system" | "values">): string =>
  values["shows"] === "p99" ? `99th percentile of ${system.measure}` : system.measure;

/**
 * Returns the kind of component that can crash (node or server) and the id of the first such component.
 * Returns null if nothing can crash.
 */
export function crashTarget({
  builder,
}: ExploredSystem): { readonly what: string; readonly node: number } | null {
  if (builder === "station") return null;
  return builder === "balancer" ? { what: "server", node: 1 } : { what: "node", node: 0 };
}

/** Returns the maximum number of nodes or servers that may crash at once, which is all but one. */
export const maxDown = ({ nodes, servers }: Values): number => Number(nodes ?? servers) - 1;

/** Returns the ids of the nodes that crash in the timeline, starting from the lowest. */
export function crashedNodes({ system, values, down }: ExploreState): number[] {
  const first = crashTarget(system)?.node ?? 0;
  return Array.from({ length: Math.min(down, maxDown(values)) }, (_, i) => first + i);
}

/** The sliders of the retry storm section, which is available only for load balancers. */
export const STORM: readonly Knob[] = [
  { name: "load", label: "Load (%)", dimension: "one", min: 10, max: 95, start: "30", whole: true },
  { name: "retries", label: "Retries", dimension: "one", min: 0, max: 5, start: "2", whole: true },
  {
    name: "budget",
    label: "Retry budget",
    dimension: "one",
    min: 0,
    max: 0,
    start: "none",
    choices: { none: "No limit", "0.1": "One retry per ten requests" },
  },
];

export const canStorm = ({ builder }: ExploredSystem): boolean => builder === "balancer";

/**
 * Returns the health check and retry settings for a load balancer, or no settings for other systems. The
 * timeout is far longer than a normal service time. Otherwise, retries would overload the servers even
 * without a crash.
 */
export function healthChecks(values: Values): Readonly<Record<string, number>> {
  if (values["policy"] === undefined) return {};
  const service = parseQuantity("explore: service", values["serviceTime"], "time");
  const times = (factor: number): number => Number((factor * service).toPrecision(3));
  return { checkInterval: times(20), tryTimeout: times(100), retries: 3 };
}

const replicated = (id: string, title: string, builder: string, model: string): ExploredSystem => ({
  id,
  title,
  builder,
  model,
  knobs: CLUSTER_KNOBS,
  measure: "commit latency",
  question: `How long does a write take in ${title}?`,
});

export const EXPLORED: readonly ExploredSystem[] = [
  replicated("raft", "Raft", "raft", "leaderCommitLatency"),
  {
    id: "mmc",
    title: "M/M/c queue",
    builder: "station",
    model: "mmc",
    knobs: QUEUE,
    question: "How long does a request take when servers share a queue?",
    measure: "response time",
  },
  {
    id: "balancer",
    title: "load balancer",
    builder: "balancer",
    model: "balancedLatency",
    question: "How long does a request take behind a load balancer?",
    measure: "response time",
    knobs: BALANCER,
  },
  replicated("multi-paxos", "Multi-Paxos", "multiPaxos", "leaderCommitLatency"),
  replicated("zab", "Zab", "zab", "zabCommitLatency"),
  replicated("epaxos", "EPaxos", "epaxos", "leaderlessCommitLatency"),
  replicated("fast-paxos", "Fast Paxos", "fastPaxos", "fastPaxosCommitLatency"),
  replicated("mencius", "Mencius", "mencius", "menciusCommitLatency"),
  replicated("pig-paxos", "PigPaxos", "pigPaxos", "pigPaxosCommitLatency"),
  replicated("primary-backup", "primary-backup replication", "primaryBackup", "primaryBackupLatency"),
  replicated("chain", "chain replication", "chain", "chainCommitLatency"),
  replicated("craq", "CRAQ", "craq", "craqCommitLatency"),
  replicated("abd", "an ABD register", "abd", "abdCommitLatency"),
];

/** Maps former slider names to current ones, so that existing links keep working. */
const OLD_NAMES = new Map([
  ["receive", "cpuReceive"],
  ["service", "serviceTime"],
  ["spread", "serviceScv"],
]);

const CRASH_TIME = { dimension: "time", min: 0, max: 1000, meaning: "time of the crash" } as const;
const DOWN = { dimension: "one", min: 1, integer: true, meaning: "number of nodes that crash" } as const;
const SEED = {
  dimension: "one",
  min: 0,
  max: Number.MAX_SAFE_INTEGER,
  integer: true,
  meaning: "seed",
} as const;

/** The full state of the Explore page, which is also stored in its URL. */
export interface ExploreState {
  readonly system: ExploredSystem;
  readonly values: Values;
  readonly seed: number;
  /** The time of the crash in the timeline, or null for no crash. */
  readonly crash: string | null;
  /** The number of nodes that crash. */
  readonly down: number;
  /** The values of the {@link STORM} sliders, or null if the retry storm is off. */
  readonly storm: Values | null;
  /** The sizing target, or null if the user has not set one. */
  readonly need: SizingTarget | null;
}

/** A sizing target: a response time limit to meet at a given number of requests per second. */
export interface SizingTarget {
  readonly rate: number;
  /** The response time limit with its unit, such as "100 ms". */
  readonly limit: string;
  /** Whether the limit applies to the 99th percentile rather than the mean. */
  readonly isTail: boolean;
  readonly survives: boolean;
}

/**
 * Parses a sizing target such as `p99,100ms,900/s,1`. A final 1 means that the system must survive one crash.
 *
 * @throws DomainError or UsageError if a field is invalid
 */
export function parseTarget(text: string): SizingTarget {
  const [statistic, limit = "", rate = "", survives = "0"] = text.split(",").map(spaced);
  refuseUnknown("address", "statistic", [statistic], ["mean", "p99"]);
  const above = { above: 0, meaning: "target" } as const;
  const time = parseQuantity("address: need", limit, "time");
  checkNumber("address", "limit", time, { dimension: "time", ...above });
  const perSecond = parseQuantity("address: need", rate, "rate");
  checkNumber("address", "rate", perSecond, { dimension: "rate", ...above });
  return { rate: perSecond, limit, isTail: statistic === "p99", survives: survives === "1" };
}

/**
 * Parses and validates a slider value, and returns it in SI units.
 *
 * @throws DomainError or UsageError that names the slider
 */
export function numberOf(system: ExploredSystem, knob: Knob, text: string): number {
  const { dimension, min, max, label } = knob;
  if (knob.whole && !/^\d+$/.test(text.trim()))
    throw new DomainError(
      `${system.title}: ${label} must be an integer from ${min} to ${max}, got ${show(text)}`,
    );
  // Round, because "10 us" parses to slightly less than the minimum of 1e-5.
  const value = Number(parseQuantity(`${system.title}: ${label}`, text, dimension).toPrecision(12));
  const rule = { dimension, min, max, meaning: label, ...(knob.whole ? { integer: true } : {}) };
  return checkNumber(system.title, label, value, rule);
}

/** The units in which sliders display values, largest first. */
const DISPLAY_UNITS: Readonly<Partial<Record<Dimension, readonly (readonly [string, number])[]>>> = {
  time: [
    ["s", 1],
    ["ms", 1e-3],
    ["us", 1e-6],
  ],
  size: [
    ["MB", 1e6],
    ["kB", 1e3],
    ["B", 1],
  ],
  bandwidth: [
    ["Gbit/s", 1e9],
    ["Mbit/s", 1e6],
  ],
};
/** The number of steps of a logarithmic slider. */
export const SLIDER_STEPS = 200;

/** Returns the value at a slider position, with two significant digits and a unit. */
export function textAt(knob: Knob, position: number): string {
  const { min, max, dimension, whole } = knob;
  if (whole) return String(position);
  const value = Number((min * (max / min) ** (position / SLIDER_STEPS)).toPrecision(2));
  const units = DISPLAY_UNITS[dimension] ?? [["", 1]];
  const [unit, factor] = units.find(([, size]) => value >= 0.9999 * size) ?? units[units.length - 1];
  return `${Number((value / factor).toPrecision(2))} ${unit}`.trimEnd();
}

/** Returns the slider position for a value in SI units. */
export function positionOf({ min, max, whole }: Knob, value: number): number {
  return whole ? value : Math.round((SLIDER_STEPS * Math.log(value / min)) / Math.log(max / min));
}

/** Inserts a space before the unit: `0.5ms` becomes `0.5 ms`. */
const spaced = (text: string): string =>
  text
    .trim()
    .replace(/^([\d._]+(?:e[+-]?\d+)?)\s*(?=[^\d\s._])/i, "$1 ")
    .trimEnd();

/**
 * Parses the page's state from a URL query string. Missing parameters take their defaults.
 *
 * @throws DomainError or UsageError for an unknown system or parameter, or an invalid value
 */
export function readState(query: string): ExploreState {
  const given = new Map(
    [...new URLSearchParams(query)].map(([name, text]) => [OLD_NAMES.get(name) ?? name, text]),
  );
  const id = given.get("system") ?? EXPLORED[0].id;
  const system = EXPLORED.find((one) => one.id === id);
  if (system === undefined)
    throw unknownName(
      "address",
      "system",
      id,
      EXPLORED.map((one) => one.id),
    );
  const seed = Number(given.get("seed") ?? 7);
  checkNumber("address", "seed", seed, SEED);
  const crash = given.has("crash") ? spaced(given.get("crash") as string) : null;
  if (crash !== null)
    checkNumber("address", "crash", parseQuantity("address: crash", crash, "time"), CRASH_TIME);
  const need = given.has("need") ? parseTarget(given.get("need") as string) : null;
  const down = checkNumber("address", "down", Number(given.get("down") ?? 1), DOWN);
  for (const name of ["system", "seed", "crash", "down", "need", "v"]) given.delete(name);
  refuseUnknown(
    "address",
    "value",
    [...given.keys()],
    [...system.knobs, ...(canStorm(system) ? STORM : [])].map(({ name }) => name),
  );
  const storm = STORM.some(({ name }) => given.has(name)) ? readKnobs(system, STORM, given) : null;
  return { system, values: readKnobs(system, system.knobs, given), seed, crash, down, storm, need };
}

function readKnobs(
  system: ExploredSystem,
  knobs: readonly Knob[],
  given: ReadonlyMap<string, string>,
): Values {
  const values = knobs.map((knob) => {
    const text = spaced(given.get(knob.name) ?? knob.start);
    if (knob.choices === undefined) numberOf(system, knob, text);
    else refuseUnknown("address", knob.name, [text], Object.keys(knob.choices));
    return [knob.name, text] as const;
  });
  return Object.fromEntries(values);
}

/**
 * Encodes the state as a query string such as `system=raft&nodes=5&rtt=0.5ms`. The inverse of `readState`.
 */
export function stateText({ system, values, seed, crash, down, storm, need }: ExploreState): string {
  const written = system.knobs.map(
    ({ name }) => `${name}=${encodeURIComponent(values[name].replaceAll(" ", "")).replaceAll("%2F", "/")}`,
  );
  const faults = [
    ...(crash === null ? [] : [`crash=${crash.replaceAll(" ", "")}`]),
    ...(down === 1 ? [] : [`down=${down}`]),
    ...Object.entries(storm ?? {}).map(([name, value]) => `${name}=${value}`),
  ];
  const target = need === null ? [] : [`need=${targetText(need)}`];
  return [`system=${system.id}`, ...written, `seed=${seed}`, ...faults, ...target, "v=1"].join("&");
}

const targetText = ({ rate, limit, isTail, survives }: SizingTarget): string =>
  [isTail ? "p99" : "mean", limit.replaceAll(" ", ""), `${rate}/s`, survives ? "1" : "0"].join(",");
