/**
 * The state of the Explore page, and its encoding in the URL. The page, the worker, and the server all use this
 * module.
 */

import { checkNames, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/numbers.ts";
import { parseQuantity } from "../../core/units.ts";
import { upgradeLink } from "../../upgrade/explore-link.ts";
import { systemNamed } from "./catalog.ts";
import {
  choiceKnob,
  type ExploredSystem,
  headingOf,
  type Knob,
  readValue,
  spaced,
  testbedOf,
  typedValue,
  type Values,
  valueLabel,
} from "./knobs.ts";

/** The system that Explore shows if the URL names none. */
export const FIRST_SYSTEM = "raft";
/** The largest number of alternatives in one chart. */
export const MAX_VERSUS = 4;

/** Returns the title of the plotted metric. */
export function measureOf({ system, values }: Pick<ExploreState, "system" | "values">): string {
  const { shows } = values;
  if (metricOf(values) === "clientLatency") return "client latency";
  if (shows === undefined || shows === "mean") return system.measure;
  if (shows === "p99") return `99th percentile of ${system.measure}`;
  const title = system.knobs.find(({ name }) => name === "shows")?.choices?.[shows] ?? shows;
  return title.replace(/^[A-Z](?![A-Z])/, (letter) => letter.toLowerCase());
}

/** Returns the name of the plotted metric, as a study accepts it. */
export function metricOf(values: Values): string {
  const { shows = "mean" } = values;
  if (shows === "mean") return testbedOf(values) === undefined ? "commitLatency" : "clientLatency";
  return shows === "p99" ? "commitLatency.p99" : shows;
}

/** Returns the slider that sets the number of machines, which is `nodes` or `servers`, if there is one. */
export const sizeKnob = ({ knobs }: ExploredSystem): Knob | undefined =>
  knobs.find(({ name }) => name === "nodes") ?? knobs.find(({ name }) => name === "servers");

/** Returns the maximum number of nodes or servers that may crash at once, which is all but one. */
export const maxDown = ({ nodes, servers = "2" }: Values): number =>
  Math.max(1, Number(nodes ?? servers) - 1);

/** Returns the ids of the nodes that crash in the timeline, starting from the lowest. */
export function crashedNodes({ system, values, down }: ExploreState): number[] {
  const first = system.crashes?.node ?? 0;
  return Array.from({ length: Math.min(down, maxDown(values)) }, (_, i) => first + i);
}

/** The sliders of the retry storm section, which is available only for load balancers. */
export const STORM: readonly Knob[] = [
  { name: "load", label: "Load (%)", dimension: "one", min: 10, max: 95, start: "30", whole: true },
  { name: "retries", label: "Retries", dimension: "one", min: 0, max: 5, start: "2", whole: true },
  choiceKnob("budget", "Retry budget", "none", { none: "No limit", "0.1": "One retry per ten requests" }),
];

export const canStorm = ({ id }: ExploredSystem): boolean => id === "balancer";

/**
 * Returns the health check and retry settings for a load balancer, or no settings for other systems. The
 * timeout is far longer than a normal service time. Otherwise, retries would overload the servers even
 * without a crash.
 */
export function healthChecks({ system, values }: ExploreState): Readonly<Record<string, number>> {
  if (!canStorm(system)) return {};
  const service = parseQuantity("explore: service", values["serviceTime"], "time");
  const times = (factor: number): number => Number((factor * service).toPrecision(3));
  return { checkInterval: times(20), tryTimeout: times(100), retries: 3 };
}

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
  /** The alternatives that share the chart with the current values, or null if there are none. */
  readonly versus: Versus | null;
}

/** Other values of one slider, or other systems if `name` is `system`. */
export interface Versus {
  readonly name: string;
  readonly values: readonly string[];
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
 * Reads a sizing target from the fields of the form.
 *
 * @throws DomainError or UsageError that names the invalid field
 */
export function readTarget(statistic: string, limit: string, rate: string, survives: boolean): SizingTarget {
  checkNames("need", "statistic", [statistic], ["mean", "p99"]);
  const read = (name: string, text: string, dimension: "time" | "rate"): number => {
    const value = parseQuantity(`need: ${name}`, typedValue(text, dimension), dimension);
    return checkNumber("need", name, value, { dimension, above: 0 });
  };
  const perSecond = read("Requests per second", rate, "rate");
  read("The latency limit", limit, "time");
  return { rate: perSecond, limit: spaced(typedValue(limit, "time")), isTail: statistic === "p99", survives };
}

/** Parses a sizing target such as `p99,100ms,900/s,1`. A final 1 means that the system must survive one crash. */
function parseTarget(text: string): SizingTarget {
  const [statistic, limit = "", rate = "", survives] = text.split(",");
  return readTarget(statistic, limit, rate, survives === "1");
}

/** Splits the parameter `vs`, such as `policy:random,round-robin`. */
function splitVersus(text: string): Versus {
  const [name, values = ""] = text.split(/:(.*)/);
  return { name, values: values.split(",") };
}

/** Returns the ids of the systems that a page must load before it can parse a URL query string. */
export function systemsIn(query: string): string[] {
  const given = new URLSearchParams(query);
  const { name, values } = splitVersus(given.get("vs") ?? "");
  return [...new Set([given.get("system") ?? FIRST_SYSTEM, ...(name === "system" ? values : [])])];
}

/** Returns the sliders whose values a chart can compare. */
export const comparableKnobs = ({ knobs, axis }: ExploredSystem): Knob[] =>
  knobs.filter(({ name }) => name !== "shows" && name !== axis);

function readVersus(system: ExploredSystem, text: string): Versus {
  const { name, values } = splitVersus(text);
  if (values.length > MAX_VERSUS)
    throw new UsageError(`address: vs must list at most ${MAX_VERSUS} values, got ${values.length}`);
  const knobs = comparableKnobs(system);
  checkNames("address", "slider in vs", [name], ["system", ...knobs.map((knob) => knob.name)]);
  const knob = knobs.find((one) => one.name === name);
  if (knob !== undefined) return { name, values: values.map((value) => readValue(system, knob, value)) };
  if ([system, ...values.map(systemNamed)].some(({ axis }) => axis !== "rate"))
    throw new UsageError("address: vs can compare only systems that have a request rate");
  return { name, values };
}

/**
 * Parses the page's state from a URL query string. Missing parameters take their defaults.
 *
 * @throws DomainError or UsageError for an unknown system or parameter, or an invalid value
 */
export function readState(query: string): ExploreState {
  const system = systemNamed(systemsIn(query)[0]);
  const names = [...system.knobs, ...(canStorm(system) ? STORM : [])].map(({ name }) => name);
  const given = upgradeLink(query, names);
  const seed = Number(given.get("seed") ?? 7);
  checkNumber("address", "seed", seed, SEED);
  const crash = given.has("crash") ? spaced(given.get("crash") as string) : null;
  if (crash !== null)
    checkNumber("address", "crash", parseQuantity("address: crash", crash, "time"), CRASH_TIME);
  const need = given.has("need") ? parseTarget(given.get("need") as string) : null;
  const down = checkNumber("address", "down", Number(given.get("down") ?? 1), DOWN);
  const versus = given.has("vs") ? readVersus(system, given.get("vs") as string) : null;
  for (const name of ["system", "seed", "crash", "down", "need", "vs", "v"]) given.delete(name);
  checkNames("address", "value", [...given.keys()], names);
  const moved = movedBy(system, given.get("place"));
  const read = (knobs: readonly Knob[]): Values =>
    Object.fromEntries(
      knobs.map((knob) => [
        knob.name,
        readValue(system, knob, given.get(knob.name) ?? moved[knob.name] ?? knob.start),
      ]),
    );
  const storm = canStorm(system) && STORM.some(({ name }) => given.has(name)) ? read(STORM) : null;
  return { system, values: read(system.knobs), seed, crash, down, storm, need, versus };
}

/** Returns the sliders whose values the scenario receives. */
export const statedKnobs = (system: ExploredSystem, values: Values): Knob[] =>
  system.knobs.filter(
    ({ name, optional, start }) =>
      !optional || values[name] !== (movedBy(system, values["place"])[name] ?? start),
  );

/** Returns the slider values that a testbed sets. Other locations set none. */
const movedBy = ({ knobs }: ExploredSystem, place = "here"): Values =>
  knobs.find(({ name }) => name === "place")?.moves?.[place] ?? {};

/** One line of the chart. */
export interface Variant {
  /** The name in the legend, or "" if the chart has only one line. */
  readonly label: string;
  readonly state: ExploreState;
}

/** The sliders whose values two compared systems share. Each keeps its own protocol settings. */
const SHARED = [
  "place",
  "nodes",
  "servers",
  "serviceTime",
  "rtt",
  "bandwidth",
  "transport",
  "payload",
  "fsync",
  "cpuReceive",
  "cpuSend",
  "readShare",
  "keys",
];

/** Returns a state in which another system has the current machines, workload, and metric. */
function onSameMachines(state: ExploreState, other: ExploredSystem): ExploreState {
  const { system, values } = state;
  // A queue and a cluster have too little in common to share their machines.
  const isAlike = sizeKnob(system)?.name === sizeKnob(other)?.name;
  const shared = system.knobs.filter(({ name }) => isAlike && SHARED.includes(name));
  const knobs = other.knobs.map((knob) => {
    const own = shared.find(({ name }) => name === knob.name);
    if (own === undefined) return knob;
    // The other system's default may differ, so the value must be stated even if the slider has not moved.
    return { ...own, start: knob.optional ? knob.start : "" };
  });
  const taken = knobs.map(({ name, start }) => [
    name,
    shared.some((one) => one.name === name) ? values[name] : start,
  ]);
  const shows = values["shows"] === "p99" ? { shows: "p99" } : {};
  const fixed = isAlike && "nodes" in values ? system.fixed : other.fixed;
  return { ...state, system: { ...other, knobs, fixed }, values: { ...Object.fromEntries(taken), ...shows } };
}

/** Returns the lines of the chart: the current values first, and then each different alternative. */
export function variantsOf(state: ExploreState): Variant[] {
  const { system, values, versus } = state;
  if (versus === null) return [{ label: "", state }];
  const knob = system.knobs.find(({ name }) => name === versus.name);
  const own = knob === undefined ? system.id : values[knob.name];
  return [...new Set([own, ...versus.values])].map((value) => {
    if (knob !== undefined)
      return {
        label: valueLabel(knob, value),
        state: { ...state, values: { ...values, [knob.name]: value } },
      };
    const other = systemNamed(value);
    return {
      label: headingOf(other),
      state: other === system ? state : onSameMachines(state, other),
    };
  });
}

/**
 * Encodes the state as a query string such as `system=raft&nodes=5&rtt=0.5ms`. The inverse of `readState`.
 */
export function stateText({ system, values, seed, crash, down, storm, need, versus }: ExploreState): string {
  const encoded = (name: string, text: string): string => {
    const isChoice = system.knobs.some((knob) => knob.name === name && knob.choices !== undefined);
    const short = isChoice ? text : text.replace(/ 1\/s$/, "/s").replaceAll(" ", "");
    return encodeURIComponent(short).replaceAll("%2F", "/");
  };
  const written = statedKnobs(system, values).map(({ name }) => `${name}=${encoded(name, values[name])}`);
  const sections = [
    ...(crash === null ? [] : [`crash=${crash.replaceAll(" ", "")}`]),
    ...(down === 1 ? [] : [`down=${down}`]),
    ...Object.entries(storm ?? {}).map(([name, value]) => `${name}=${value}`),
    ...(need === null ? [] : [`need=${targetText(need)}`]),
    ...(versus === null
      ? []
      : [`vs=${versus.name}:${versus.values.map((text) => encoded(versus.name, text))}`]),
  ];
  return [`system=${system.id}`, ...written, `seed=${seed}`, ...sections, "v=1"].join("&");
}

const targetText = ({ rate, limit, isTail, survives }: SizingTarget): string =>
  [isTail ? "p99" : "mean", limit.replaceAll(" ", ""), `${rate}/s`, survives ? "1" : "0"].join(",");
