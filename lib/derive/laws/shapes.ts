/**
 * Chooses the cluster sizes, and the values of settings, at which to probe and to validate.
 *
 * A law that was found at a few sizes can match by accident. So the probes meet every remainder of 2, 3, and 4, vary every
 * setting that matters, include equal groups, and reach several times the user's size.
 */

import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { NamedCounts, type Shape } from "../algebra/named-counts.ts";
import { inputName } from "../algebra/symbols.ts";
import type { Values } from "../algebra/terms.ts";
import { hasClientsEverywhere } from "../trace/layout.ts";
import { byCodePoint } from "../trace/ledger.ts";
import { probe } from "../trace/probe.ts";
import { isFractional, numberSettings, type Screened } from "../trace/screening.ts";
import { allowedSize, ifAllowed, isTied, type Subject, systemAt } from "../trace/subject.ts";
import { kindsOf, Traces } from "../trace/traces.ts";
import { CountFinder } from "./fitted-counts.ts";

/** The number of nearby shapes that cause the user's kinds of messages, and the size up to which they are sought. */
const NEARBY = 10;
const MAX_NEARBY_SIZE = 48;
/** Multiples of the user's largest size, each with some more nodes. The first two keep the user's settings. */
const FAR = [
  [2, 1],
  [4, 0],
  [3, 1],
  [5, 2],
] as const;
/** A small cluster counts as this large, and no distant one is larger than that. */
const LEAST_BASE = 7;
const MAX_FAR_SIZE = 130;
/** A larger shape is not traced if one turn of its requests would take more uses. */
const MAX_USES = 30_000;
/** Values of a setting, each with the size of its groups. */
const EQUAL_GROUPS = [
  [2, 5],
  [3, 3],
  [4, 7],
  [5, 2],
  [6, 4],
  [7, 3],
  [8, 2],
] as const;
/** Most distinct shapes of a sweep that are traced. */
const MAX_SWEPT = 8;
/** Probes of protocols that are driven by timers are long, so they use few sizes. */
const TIMED_SIZES = [3, 4, 5, 7, 10, 13];
const MAX_TIMED_SIZE = 32;
/** Sizes at which only latencies are sampled. */
const SAMPLED_SIZES = [20, 24];
const UNSEEN_SIZES = [14, 15, 19, 21, 23, 25, 27, 31];
const ATTEMPTS = 24;
/** A cluster of this size leaves room for other values of a setting. */
const KNOB_SIZE = 13;
/** A setting above this value may be a percentage or a limit. It varies by up to that factor, as a fraction does. */
const LARGE_VALUE = 16;
const SPREAD = 2.5;

const hasFractions = (subject: Subject, setting: string): boolean =>
  numberSettings(subject).some(
    ([name, value, parameter]) => name === setting && isFractional(value, parameter),
  );

const shapeWith = (settings: Subject["given"], names: readonly string[], nodes: number): Shape => ({
  ...Object.fromEntries(names.map((name) => [inputName(name), Number(settings[name])])),
  nodes,
});

const unseenSizes = ({ nodes }: Shape): number[] => [
  ...UNSEEN_SIZES,
  ...(nodes > 20 ? [Math.ceil(1.5 * nodes)] : []),
];

const keyOf = (shape: Shape): string => JSON.stringify(shape);

/** Builds the shapes that a protocol allows. */
export class ShapeMaker {
  private readonly subject: Subject;
  /** The settings of a shape that the protocol derives. */
  private readonly derived: readonly string[];
  private readonly random: RandomStream;
  private readonly isTied: boolean;

  constructor(subject: Subject, derived: readonly string[]) {
    this.subject = subject;
    this.derived = derived;
    this.isTied = subject.variables.length > 0 && isTied(subject);
    this.random = randomStreams(subject.seed).stream("shapes");
  }

  /**
   * Returns the shape with these values of the variables, or null if the protocol rejects or changes them. If the
   * protocol ties the cluster size to them, the size follows.
   */
  with(size: number, values: Subject["given"]): Shape | null {
    const { subject } = this;
    const { system, workload, variables } = subject;
    const nodes = this.isTied ? allowedSize(subject, values as Values, 1) : size;
    if (nodes === undefined) return null;
    const named = hasClientsEverywhere(system, workload) ? [] : workload.clients;
    if (named.some(({ at }) => Number(/^node (\d+)$/.exec(at)?.[1] ?? 0) >= nodes)) return null;
    const shape = shapeWith(values, variables, nodes);
    const settings = ifAllowed(() => systemAt(subject, { ...subject.at, shape }).settings);
    const isKept = settings !== null && variables.every((name) => settings[name] === values[name]);
    return isKept ? shapeWith(settings, [...this.derived, ...variables], nodes) : null;
  }

  /** Returns the smallest shape with the user's settings but for some values, and with some nodes to spare. */
  fitted(changed: Values, spare: number): Shape | null {
    const { subject } = this;
    const values = { ...subject.system.settings, ...changed };
    const least = allowedSize(subject, changed, this.isTied ? 1 : subject.at.shape.nodes);
    return least === undefined ? null : (this.with(least + spare, values) ?? this.with(least, values));
  }

  /** Returns the shape with the user's settings, as they would be at that size. */
  own(nodes: number): Shape | null {
    const { subject } = this;
    const settings = ifAllowed(
      () => systemAt({ ...subject, variables: [] }, { ...subject.at, shape: { nodes } }).settings,
    );
    return settings && this.with(nodes, settings);
  }

  /** Draws a value of a variable. Most are numbers of nodes, but a fraction or a large value may be anything. */
  private drawnValue(name: string, nodes: number, isWide: boolean): number {
    const { system, protocol } = this.subject;
    const own = Number(system.settings[name]);
    const around = (): number => Number((own * SPREAD ** (2 * this.random.uniform() - 1)).toPrecision(2));
    if (hasFractions(this.subject, name)) return around();
    if (protocol.isUserDefined && own > LARGE_VALUE && this.random.uniform() < 0.5)
      return Math.round(around());
    const highest = Math.max(3, isWide ? nodes : Math.min(nodes - 1, 2 * own + 4));
    return 2 + this.random.integer(highest - 1);
  }

  /** Returns a shape with random values of the variables, other than the `fixed` ones, that passes a test. */
  drawn(nodes: number, passes: (shape: Shape) => boolean, fixed: Subject["given"] = {}): Shape | null {
    const { variables } = this.subject;
    const attempts = variables.every((name) => name in fixed) ? 1 : ATTEMPTS;
    for (let attempt = 0; attempt < attempts; attempt++) {
      const drawn = variables.map((name) => [name, this.drawnValue(name, nodes, attempt >= ATTEMPTS / 2)]);
      const shape = this.with(nodes, { ...Object.fromEntries(drawn), ...fixed });
      if (shape !== null && passes(shape)) return shape;
    }
    return null;
  }
}

export interface Shapes {
  /** The screened subject, with the variables added to its points. */
  readonly screened: Screened;
  /** Evaluates counts, and compares them at all probed shapes. The first shape is the user's. */
  readonly finder: CountFinder;
  /** The user's shapes: the operating point, and those of a sweep. */
  readonly swept: readonly Shape[];
  /** The probed shapes whose requests cause the same kinds of messages as the user's. */
  readonly regular: readonly Shape[];
  /** Those of them that are small enough for long probes. */
  readonly near: readonly Shape[];
  /** The probed shapes with the operating point's settings, one per size, at which a count without a law is listed. */
  readonly listed: readonly Shape[];
  /** Larger clusters and other values of the settings, at which a sweep's formulas must hold too. */
  readonly beyond: readonly Shape[];
  /** The nearby shapes and a few larger ones, for choosing paths and fitting the wait. Empty for a sweep. */
  readonly sampled: readonly Shape[];
  /** Shapes that only the validation uses. Empty for a sweep. */
  readonly unseen: readonly Shape[];
  /** Traces writes. */
  readonly traces: Traces;
}

/** Lists the integer settings that the protocol derives from the cluster size by no short expression. */
function derivedSettings(subject: Subject): string[] {
  const { system, variables } = subject;
  const integers = numberSettings(subject).flatMap(([name, , { integer }]) =>
    integer && inputName(name) === name && !variables.includes(name) ? [name] : [],
  );
  if (integers.length === 0) return [];
  const maker = new ShapeMaker(subject, integers);
  const own = shapeWith(system.settings, [...integers, ...variables], subject.at.shape.nodes);
  const all = [own, ...Array.from({ length: 38 }, (_, i) => maker.drawn(i + 3, () => true) ?? []).flat()];
  const plain = new CountFinder(all.map((shape) => shapeWith(shape, variables.map(inputName), shape.nodes)));
  return integers.filter(
    (name) => plain.lawOf(all.map((shape) => ({ value: shape[name], error: 0 }))) === null,
  );
}

/** Keeps the smallest, the largest, and some evenly spaced shapes between them. */
export function thinned(shapes: readonly Shape[]): Shape[] {
  const sorted = [...new Map(shapes.map((shape) => [keyOf(shape), shape])).values()].sort(
    (a, b) => a.nodes - b.nodes,
  );
  const last = sorted.length - 1;
  const kept = Array.from({ length: Math.min(MAX_SWEPT, sorted.length) }, (_, i) => i);
  return kept.map((i) => sorted[Math.round((i * last) / Math.max(1, kept.length - 1))]);
}

/** Replaces the nearest usual sizes with the smallest and the largest of a sweep, unless their probes would be long. */
export function withSwept(usual: readonly number[], swept: readonly number[]): number[] {
  const sizes = [...usual];
  for (const size of [Math.min(...swept), Math.max(...swept)]) {
    if (sizes.includes(size) || size > MAX_TIMED_SIZE || size < 2) continue;
    const [nearest] = sizes
      .filter((one) => !swept.includes(one))
      .sort((a, b) => Math.abs(a - size) - Math.abs(b - size));
    if (nearest !== undefined) sizes[sizes.indexOf(nearest)] = size;
  }
  return sizes.sort((a, b) => a - b);
}

/** Whether the protocol accepts other values of a setting that it derives, and whether they change a request. */
export function isKnob({ subject, typical, latency }: Screened, name: string): boolean {
  const varied = { ...subject, variables: [...subject.variables, name] };
  const maker = new ShapeMaker(varied, []);
  const own = maker.own(Math.max(KNOB_SIZE, typical.shape.nodes));
  if (own === null) return false;
  const values = Object.fromEntries(varied.variables.map((one) => [one, own[inputName(one)]]));
  const outcomes = [0, -1, 1, 2].map((step) => {
    const shape = maker.with(own.nodes, { ...values, [name]: values[name] + step });
    const plan = { gaps: [latency], readAt: [20 * latency], latency };
    return shape && ifAllowed(() => JSON.stringify(probe(varied, { ...typical, shape }, plan).readings));
  });
  return !outcomes.includes(null) && new Set(outcomes).size > 1;
}

/** The parts that every choice of shapes starts with. A derived setting that a user could state becomes a variable. */
function startOf(given: Screened): { screened: Screened; maker: ShapeMaker; seed: Shape } {
  const isTimed = given.behavior === "timed";
  const stated = { ...given, subject: { ...given.subject, variables: isTimed ? [] : given.variables } };
  const following = derivedSettings(stated.subject);
  const knobs = isTimed ? [] : following.filter((name) => isKnob(stated, name));
  const derived = following.filter((name) => !knobs.includes(name));
  const variables = [...stated.subject.variables, ...knobs];
  const varied = { ...given.subject, variables, counts: new NamedCounts() };
  const seed = shapeWith(varied.system.settings, [...derived, ...variables], varied.at.shape.nodes);
  const subject = { ...varied, at: { ...varied.at, shape: seed } };
  const screened = { ...given, subject, typical: { ...given.typical, shape: seed } };
  return { screened, maker: new ShapeMaker(subject, derived), seed };
}

/** The settings of the points of a sweep, with their cluster sizes. */
export type SweptSettings = readonly { readonly nodes: number; readonly settings: Subject["given"] }[];

export type TimedShapes = Omit<Shapes, "traces">;

/** Chooses the shapes of a protocol that works in timed rounds. Its counts are fitted in the cluster size alone. */
export function timedShapes(given: Screened, sweep?: SweptSettings): TimedShapes {
  const { screened, maker, seed } = startOf(given);
  const { subject, typical } = screened;
  // A protocol may accept settings with which it never replies, such as a quorum that exceeds the cluster.
  const replies = (shape: Shape): boolean => {
    const latency = screened.latency + typical.costs["delay"] * shape.nodes;
    const plan = { gaps: [latency, latency], latency, waits: 6 };
    return (
      ifAllowed(() => probe(subject, { ...typical, shape }, plan).latencies.some(Number.isFinite)) === true
    );
  };
  const at = (sizes: readonly number[]): Shape[] =>
    sizes.flatMap((size) => (size === seed.nodes ? [] : (maker.drawn(size, replies) ?? [])));
  const sizes = sweep?.map(({ nodes }) => nodes);
  const near = [seed, ...at(sizes ? withSwept(TIMED_SIZES, sizes) : TIMED_SIZES)];
  return {
    screened,
    finder: new CountFinder(near, sizes),
    swept: [seed],
    regular: near,
    near,
    listed: near,
    beyond: sizes ? at([2 * Math.max(...sizes) + 1]) : [],
    sampled: sizes ? [] : [...near, ...at(SAMPLED_SIZES)],
    unseen: sizes ? [] : at(unseenSizes(seed)),
  };
}

/** Traces shapes, and keeps those at which the protocol replies. */
export class Probed {
  readonly all = new Map<string, { readonly shape: Shape; readonly isRegular: boolean }>();
  private readonly traces: Traces;
  private readonly kinds: string;

  constructor(traces: Traces, seed: Shape) {
    this.traces = traces;
    this.kinds = this.kindsAt(seed);
    this.all.set(keyOf(seed), { shape: seed, isRegular: true });
  }

  private kindsAt(shape: Shape): string {
    const { booked } = this.traces.ofLoad(shape);
    const counts = [...Map.groupBy(booked.flatMap(kindsOf), (kind) => kind)];
    // Chance decides whether a rare message occurs in a trace.
    const least = this.traces.loadVaries ? booked.length / 2 : 0;
    return String(counts.flatMap(([kind, all]) => (all.length > least ? kind : [])).sort(byCodePoint));
  }

  isAffordable(shape: Shape): boolean {
    return this.traces.costOf(shape) <= MAX_USES;
  }

  /** Whether a shape causes the user's kinds of messages, or more of them if the user's cluster is too small for some. */
  isRegular(shape: Shape): boolean | null {
    const kinds = ifAllowed(() => this.kindsAt(shape));
    return kinds === null ? null : this.kinds.split(",").every((kind) => kinds.split(",").includes(kind));
  }

  /** Returns the shape as it is kept, or null if the protocol does not reply there. */
  add(shape: Shape | null): Shape | null {
    if (shape === null) return null;
    const isRegular = this.all.get(keyOf(shape))?.isRegular ?? this.isRegular(shape);
    if (isRegular !== null && !this.all.has(keyOf(shape))) this.all.set(keyOf(shape), { shape, isRegular });
    return this.all.get(keyOf(shape))?.shape ?? null;
  }

  /** Keeps a shape, and returns whether it is a new one with the user's kinds of messages. */
  readonly adds = (shape: Shape): boolean =>
    !this.all.has(keyOf(shape)) && this.add(shape) !== null && this.all.get(keyOf(shape))?.isRegular === true;

  get regular(): Shape[] {
    return [...this.all.values()].flatMap(({ shape, isRegular }) => (isRegular ? shape : []));
  }
}

/** Returns the shapes that differ from a swept one in one setting. */
export function otherValues(maker: ShapeMaker, subject: Subject, own: Shape): Shape[] {
  const { variables } = subject;
  const values = Object.fromEntries(variables.map((name) => [name, own[inputName(name)]]));
  return variables.flatMap((name) => {
    const value = values[name];
    const nearer = hasFractions(subject, name)
      ? [value / 2]
      : [Math.max(2, Math.floor(value / 2)), value + 1];
    const others = [...nearer, 2 * value].filter((one) => one !== value);
    return others.flatMap((other) => maker.with(own.nodes, { ...values, [name]: other }) ?? []);
  });
}

/** The number of values that each setting should take. */
const ENOUGH_VALUES = 5;
/** A role of this many nodes shows whether they take turns. */
const ROOMY_ROLE = 3;

/** Returns a shape in which each role of a user's protocol has several nodes, and no two have equally many by default. */
export function roomyShapes(
  maker: ShapeMaker,
  { protocol, system }: Subject,
  counting: readonly string[],
): Shape[] {
  if (!protocol.isUserDefined || counting.length === 0) return [];
  const values = counting.map((name, i) => [name, Math.max(ROOMY_ROLE, Number(system.settings[name])) + i]);
  const shape = maker.fitted(Object.fromEntries(values), ROOMY_ROLE);
  return shape === null ? [] : [shape];
}

/**
 * @param reads the share of reads among the requests that count as writes, which is 0 unless reads are no separate kind
 * @param sweep the points of a sweep, at which the counts must be right
 */
export function shapesFor(given: Screened, reads: number, sweep?: SweptSettings): Shapes {
  const { screened, maker, seed } = startOf(given);
  const { subject } = screened;
  const counting = subject.variables.filter((name) => !hasFractions(subject, name));
  const traces = new Traces(screened, reads, roomyShapes(maker, subject, counting));
  const probed = new Probed(traces, seed);
  const kept = (shapes: readonly (Shape | null)[]): Shape[] =>
    shapes.flatMap((shape) => (shape !== null && probed.isAffordable(shape) && probed.add(shape)) || []);
  const nearby: Shape[] = [];
  for (let size = 3; size <= MAX_NEARBY_SIZE && nearby.length < NEARBY; size++) {
    const isKnown = size === seed.nodes && subject.variables.length === 0;
    const shape = isKnown ? seed : maker.drawn(size, probed.adds);
    if (shape !== null) nearby.push(shape);
  }
  const stated = (sweep ?? []).flatMap(({ nodes, settings }) => maker.with(nodes, settings) ?? []);
  const swept = [...new Set([seed, ...kept(thinned(stated))])];
  const alike = kept(
    thinned(stated.filter((shape) => keyOf(shape) === keyOf(maker.own(shape.nodes) ?? seed))),
  );
  for (const name of counting) {
    for (const [value, size] of EQUAL_GROUPS)
      for (const spared of [0, 1]) maker.drawn(value * size + spared, probed.adds, { [name]: value });
    // Random values rarely fit a cluster that several roles share.
    const hasFew = (): boolean =>
      new Set(probed.regular.map((one) => one[inputName(name)])).size < ENOUGH_VALUES;
    for (let more = 1; more < ENOUGH_VALUES && hasFew(); more++)
      kept([maker.fitted({ [name]: seed[inputName(name)] + more }, more)]);
  }
  const largest = swept.reduce((a, b) => (b.nodes > a.nodes ? b : a));
  const base = sweep ? largest.nodes : Math.max(LEAST_BASE, largest.nodes);
  const far = FAR.flatMap(([factor, more], i) => {
    const wanted = Math.min(MAX_FAR_SIZE + more, factor * (i < 2 ? base : Math.max(LEAST_BASE, base)) + more);
    // A protocol may allow only some sizes, such as multiples of its replicas.
    for (let size = wanted; size > base && size < wanted + 6; size++) {
      if (!probed.isAffordable({ ...largest, nodes: size })) return [];
      const shape = i < 2 ? probed.add(maker.own(size)) : maker.drawn(size, probed.adds);
      if (shape !== null) return { shape, isOwn: i < 2 };
    }
    return [];
  });
  const larger = far.flatMap(({ shape, isOwn }) => (isOwn ? shape : []));
  const others = sweep
    ? kept([largest, ...larger.slice(-1)].flatMap((one) => otherValues(maker, subject, one)))
    : [];
  const usual = sweep ? [] : kept(nearby.map(({ nodes }) => maker.own(nodes)));
  const { regular } = probed;
  const near = [...new Set([...swept.filter(({ nodes }) => nodes <= MAX_TIMED_SIZE), ...nearby])];
  const fresh = (sizes: readonly number[]): Shape[] =>
    sizes.flatMap(
      (size) =>
        maker.drawn(size, (shape) => !probed.all.has(keyOf(shape)) && probed.isRegular(shape) === true) ?? [],
    );
  return {
    screened,
    finder: new CountFinder(
      [...probed.all.values()].map(({ shape }) => shape),
      sweep?.map(({ nodes }) => nodes),
      subject.counts,
    ),
    swept,
    regular,
    near: [...new Set([seed, ...near])],
    listed: [...new Set([seed, ...alike, ...usual, ...larger])],
    beyond: sweep ? [...larger, ...others].filter((shape) => regular.includes(shape)) : [],
    sampled: sweep ? [] : [...new Set([seed, ...near, ...fresh(SAMPLED_SIZES)])],
    unseen: sweep ? [] : fresh(unseenSizes(seed)),
    traces,
  };
}
