/**
 * What can be explored: each system with its sliders, as data that page, worker and server share.
 *
 * A value is the text that a user reads, with its unit. It stands so in the page's address and in the notebook that the
 * sliders become; `lib/` reads it wherever it takes a quantity.
 */
import { DomainError, refuseUnknown, show, unknownName } from "../core/errors.ts";
import { checkNumber } from "../core/parameters.ts";
import { type Dimension, parseQuantity } from "../core/units.ts";

export interface Knob {
  /** In the address and in the notebook. */
  readonly name: string;
  readonly label: string;
  readonly dimension: Dimension;
  /** Ends of the slider in SI; what is typed may lie anywhere in between. */
  readonly min: number;
  readonly max: number;
  readonly start: string;
  /** Words to choose from instead of a quantity, each with its label. */
  readonly choices?: Readonly<Record<string, string>>;
  /** A whole number: its slider goes in equal steps, all others in equal ratios. */
  readonly whole?: true;
}

/** Values by the names of knobs. */
export type Values = Readonly<Record<string, string>>;

export interface ExploredSystem {
  readonly id: string;
  readonly title: string;
  readonly question: string;
  readonly knobs: readonly Knob[];
  /** What the measure is called on the chart's axis. */
  readonly measure: string;
  /** The name of the formula. */
  readonly model: string;
  /** The builder's name. */
  readonly builder: string;
}

/** What difference between model and simulation does not matter: stated here, before any run. */
export const TOLERANCE = 0.1;
/** Writes of a disk vary: this is the square of their standard deviation over their mean. */
export const DISK_SCV = 0.25;

/** The table of measured round trips, by its name in `data/rtt`. */
export const REGIONS_TABLE = "ibm-cloud-regions-2026";

/** Where nodes may stand: dealt in turn to regions whose round trips are measured. */
export const PLACES = {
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

/** Nodes at each region; null where all stand at one place. */
export function placement({ place, nodes }: Values): Readonly<Record<string, number>> | null {
  const { regions } = PLACES[place as keyof typeof PLACES];
  if (regions.length === 0) return null;
  const count = (i: number): number => Math.ceil((Number(nodes) - i) / regions.length);
  return Object.fromEntries(regions.slice(0, Number(nodes)).map((region, i) => [region, count(i)]));
}

const MACHINES: readonly Knob[] = [
  {
    name: "place",
    label: "Location",
    dimension: "one",
    min: 0,
    max: 0,
    start: "here",
    choices: Object.fromEntries(Object.entries(PLACES).map(([id, { label }]) => [id, label])),
  },
  { name: "nodes", label: "Nodes", dimension: "one", min: 3, max: 15, start: "5", whole: true },
  { name: "rtt", label: "Round trip within a site", dimension: "time", min: 1e-5, max: 0.3, start: "0.5 ms" },
  { name: "bandwidth", label: "Bandwidth", dimension: "bandwidth", min: 1e7, max: 1e11, start: "1 Gbit/s" },
  { name: "payload", label: "Payload", dimension: "size", min: 1, max: 1e6, start: "1 kB" },
  { name: "fsync", label: "Disk write", dimension: "time", min: 1e-5, max: 0.03, start: "1 ms" },
  {
    name: "cpuReceive",
    label: "Processor, per message",
    dimension: "time",
    min: 1e-6,
    max: 1e-3,
    start: "5 us",
  },
];

const QUEUE: readonly Knob[] = [
  { name: "servers", label: "Servers", dimension: "one", min: 1, max: 32, start: "4", whole: true },
  { name: "serviceTime", label: "Mean service", dimension: "time", min: 1e-5, max: 1, start: "10 ms" },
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
      "d-choices": "Shorter of two queues",
      "least-connections": "Least connections",
    },
  },
  { ...SERVERS, min: 2 },
  SERVICE,
  {
    name: "serviceScv",
    label: "Service times",
    dimension: "one",
    min: 0,
    max: 0,
    start: "1",
    choices: {
      0: "All the same",
      1: "Exponential",
      10: "Long tail (lognormal)",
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

/** What the chart shows, in words. */
export const measureOf = ({ system, values }: Pick<ExploreState, "system" | "values">): string =>
  values["shows"] === "p99" ? `99th percentile of ${system.measure}` : system.measure;

/** What can crash, and its node; null where nothing can. */
export function crashing({
  builder,
}: ExploredSystem): { readonly what: string; readonly node: number } | null {
  if (builder === "station") return null;
  return builder === "balancer" ? { what: "server", node: 1 } : { what: "node", node: 0 };
}

/** How many may crash at once: all nodes or servers except one. */
export const mostDown = ({ nodes, servers }: Values): number => Number(nodes ?? servers) - 1;

/** The nodes that crash on the time line: the first ones. */
export function crashedNodes({ system, values, down }: ExploreState): number[] {
  const first = crashing(system)?.node ?? 0;
  return Array.from({ length: Math.min(down, mostDown(values)) }, (_, i) => first + i);
}

/** The sliders of a retry storm, which only a load balancer has. */
export const STORM: readonly Knob[] = [
  { name: "load", label: "Load in %", dimension: "one", min: 10, max: 95, start: "30", whole: true },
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
 * What a load balancer does about servers that do not answer, in settings of `balancer`; others have nothing to add. It gives up
 * a request only when no service takes as long: else retries would overload the servers before one crashes.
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
  knobs: MACHINES,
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
    question: "How long does a request take at several servers?",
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

/** Earlier names of sliders, which shared links still use. */
const OLD_NAMES = new Map([
  ["receive", "cpuReceive"],
  ["service", "serviceTime"],
  ["spread", "serviceScv"],
]);

const MOMENT = { dimension: "time", min: 0, max: 1000, meaning: "when the first node crashes" } as const;
const DOWN = { dimension: "one", min: 1, integer: true, meaning: "how many crash" } as const;
const SEED = {
  dimension: "one",
  min: 0,
  max: Number.MAX_SAFE_INTEGER,
  integer: true,
  meaning: "seed",
} as const;

/** What a page shows: a system, its values, a seed. */
export interface ExploreState {
  readonly system: ExploredSystem;
  readonly values: Values;
  readonly seed: number;
  /** When the first node crashes, on the time line; null: it does not. */
  readonly crash: string | null;
  /** How many nodes crash then. */
  readonly down: number;
  /** The values of {@link STORM}; null: the servers do not stop. */
  readonly storm: Values | null;
  /** The target for which the fewest servers or nodes are looked for; null: nothing was asked. */
  readonly need: Need | null;
}

/** A target: requests per second, and a limit of their response time. */
export interface Need {
  readonly rate: number;
  /** A time with its unit, as it was written. */
  readonly limit: string;
  /** true: the 99th percentile; false: the mean. */
  readonly isTail: boolean;
  readonly survives: boolean;
}

/** Reads `p99,100ms,900/s,1`. @throws DomainError or UsageError for what cannot be */
export function needOf(text: string): Need {
  const [statistic, limit = "", rate = "", survives = "0"] = text.split(",").map(spaced);
  refuseUnknown("address", "statistic", [statistic], ["mean", "p99"]);
  const above = { above: 0, meaning: "target" } as const;
  const time = parseQuantity("address: need", limit, "time");
  checkNumber("address", "limit", time, { dimension: "time", ...above });
  const perSecond = parseQuantity("address: need", rate, "rate");
  checkNumber("address", "rate", perSecond, { dimension: "rate", ...above });
  return { rate: perSecond, limit, isTail: statistic === "p99", survives: survives === "1" };
}

/** A value in SI. @throws DomainError or UsageError naming the knob */
export function numberOf(system: ExploredSystem, knob: Knob, text: string): number {
  const { dimension, min, max, label } = knob;
  if (knob.whole && !/^\d+$/.test(text.trim()))
    throw new DomainError(
      `${system.title}: ${label} must be an integer from ${min} to ${max}, got ${show(text)}`,
    );
  // "10 us" is a hair less than 1e-5.
  const value = Number(parseQuantity(`${system.title}: ${label}`, text, dimension).toPrecision(12));
  const rule = { dimension, min, max, meaning: label, ...(knob.whole ? { integer: true } : {}) };
  return checkNumber(system.title, label, value, rule);
}

/** Units from the largest on that a slider writes. */
const WRITTEN: Readonly<Partial<Record<Dimension, readonly (readonly [string, number])[]>>> = {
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
/** Places of a slider whose steps are ratios. */
export const SLIDER_STEPS = 200;

/** What a slider says at one of its places: two digits and a unit. */
export function textAt(knob: Knob, place: number): string {
  const { min, max, dimension, whole } = knob;
  if (whole) return String(place);
  const value = Number((min * (max / min) ** (place / SLIDER_STEPS)).toPrecision(2));
  const units = WRITTEN[dimension] ?? [["", 1]];
  const [unit, factor] = units.find(([, size]) => value >= 0.9999 * size) ?? units[units.length - 1];
  return `${Number((value / factor).toPrecision(2))} ${unit}`.trimEnd();
}

/** Where a slider stands for a value in SI. */
export function placeOf({ min, max, whole }: Knob, value: number): number {
  return whole ? value : Math.round((SLIDER_STEPS * Math.log(value / min)) / Math.log(max / min));
}

/** `0.5ms` as people write it. */
const spaced = (text: string): string =>
  text
    .trim()
    .replace(/^([\d._]+(?:e[+-]?\d+)?)\s*(?=[^\d\s._])/i, "$1 ")
    .trimEnd();

/**
 * Reads the part of an address behind the `?`. What it does not name is as it begins.
 *
 * @throws DomainError or UsageError for a system, name or value that there is not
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
  if (crash !== null) checkNumber("address", "crash", parseQuantity("address: crash", crash, "time"), MOMENT);
  const need = given.has("need") ? needOf(given.get("need") as string) : null;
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

/** The same, written: `system=raft&nodes=5&rtt=0.5ms`. */
export function stateText({ system, values, seed, crash, down, storm, need }: ExploreState): string {
  const written = system.knobs.map(
    ({ name }) => `${name}=${encodeURIComponent(values[name].replaceAll(" ", "")).replaceAll("%2F", "/")}`,
  );
  const broken = [
    ...(crash === null ? [] : [`crash=${crash.replaceAll(" ", "")}`]),
    ...(down === 1 ? [] : [`down=${down}`]),
    ...Object.entries(storm ?? {}).map(([name, value]) => `${name}=${value}`),
  ];
  const asked = need === null ? [] : [`need=${needText(need)}`];
  return [`system=${system.id}`, ...written, `seed=${seed}`, ...broken, ...asked, "v=1"].join("&");
}

const needText = ({ rate, limit, isTail, survives }: Need): string =>
  [isTail ? "p99" : "mean", limit.replaceAll(" ", ""), `${rate}/s`, survives ? "1" : "0"].join(",");
