/** Traces requests that meet no other, and books the uses that each of them causes. */

import { Memo } from "../../core/collections/memo.ts";
import { average, sum } from "../../core/math/sum.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { type Booked, byCodePoint, chainOf, type Use } from "./ledger.ts";
import { blockMean } from "./measured.ts";
import { evenGaps, inTurns, probe, succeeded } from "./probe.ts";
import { rolesAt } from "./roles.ts";
import type { Screened } from "./screening.ts";
import { quietGap, shrunk } from "./slopes.ts";
import { ifAllowed, type Point, turnsAt } from "./subject.ts";

const WARM_UP = 2;
/** Requests traced at each shape if they differ at random. */
const VARYING_REQUESTS = 160;
/** The same if some work is rare. */
const RARE_REQUESTS = 1000;
/** Requests that show whether they differ. */
const FIRST_REQUESTS = 24;
/** Requests traced at each shape if only their latencies differ. */
const FEW_REQUESTS = 8;
/** A cluster of this size hides no random choice, as one with two followers can. */
const LARGER_CLUSTER = 9;
/** A trace of requests that differ at random ends after about this many uses, if it has some turns by then. */
const MAX_USES = 15_000;

/** The gap between many requests is at least this multiple of the time that one takes. */
const GAP_FACTOR = 6;
/** Most times that the quiet gap is halved for them. */
const MAX_HALVINGS = 8;
/** Few heartbeats fall into this many seconds. */
const SHORT_TRACE = 0.1;

/** A node is busier than its role's mean if it exceeds that by this fraction, and by this many standard errors. */
const UNEVEN_FRACTION = 0.05;
const UNEVEN_ERRORS = 5;

/** With fewer keys per node, or unequal ones, some nodes of a rotating role can be busier than the others. */
const EVEN_KEYS = 50;
/** The usual number of short traces of one shape, at different costs. */
const TRACES_PER_SHAPE = 6;
/** Requests per node after which each node of a role has had every kind of its work, even if chance picks them. */
const REQUESTS_PER_NODE = 12;

/** The kinds of messages that one node sends and receives. */
export interface NodeKinds {
  readonly sends: readonly string[];
  readonly receives: readonly string[];
}

export function kindsByNode(booked: readonly Booked[], nodes: number): NodeKinds[] {
  const kinds = Array.from({ length: nodes }, () => ({
    sends: new Set<string>(),
    receives: new Set<string>(),
  }));
  for (const { uses } of booked)
    for (const { activity, node, peer, kind, seconds } of uses) {
      if (node >= nodes || seconds === 0) continue;
      if (activity === "send" || activity === "reply") kinds[node].sends.add(kind);
      if (activity === "receive" && peer >= 0) kinds[node].receives.add(kind);
    }
  return kinds.map(({ sends, receives }) => ({
    sends: [...sends].sort(byCodePoint),
    receives: [...receives].sort(byCodePoint),
  }));
}

/** Some turns of requests at a point, with the role of each node. */
interface Sample {
  readonly point: Point;
  readonly roles: readonly string[];
  readonly turns: readonly Booked[][];
}

function hopsUntil(last: Use): number {
  let hops = 0;
  for (let use: Use | null = last; use !== null; use = use.cause) if (use.activity === "delay") hops++;
  return hops;
}

/** Divides nodes into the tiers that requests pass in turn. They are one tier if some of their hops overlap. */
export function tiersOf(booked: readonly Booked[], nodes: readonly number[]): (readonly number[])[] {
  const received = booked.flatMap(({ uses }) => uses).filter(({ activity }) => activity === "receive");
  const byNode = Map.groupBy(received, ({ node }) => node);
  const hops = new Map(
    nodes.map((node) => [node, [...new Set(byNode.get(node)?.map(hopsUntil))].sort((a, b) => a - b)]),
  );
  const tiers = [...Map.groupBy(nodes, (node) => String(hops.get(node))).values()];
  const own = tiers.map(([node]) => hops.get(node) ?? []);
  const areApart = own.every((one) => one.length > 0) && new Set(own.flat()).size === own.flat().length;
  return areApart ? tiers : [nodes];
}

/** Groups the nodes of a role by the kinds of their messages, and then by tier. */
function jobsOf(role: string, { roles, turns }: Sample): (readonly number[])[] {
  const kinds = kindsByNode(turns.flat(), roles.length);
  const nodes = [...roles.keys()].filter((node) => roles[node] === role);
  const alike = Map.groupBy(nodes, (node) => JSON.stringify(kinds[node]));
  return [...alike.values()].flatMap((own) => tiersOf(turns.flat(), own));
}

/**
 * Whether some node has more work in total than turns or chance explain.
 *
 * @param work the work of each node in each turn
 */
export function isUneven(work: readonly (readonly number[])[]): boolean {
  if (work.length < 2) return false;
  const means = work.map((turns) => blockMean(turns, true));
  const usual = average(means.map(({ value }) => value));
  const noise = Math.sqrt(average(means.map(({ error }) => error ** 2)));
  return means.some(({ value }) => value - usual > Math.max(UNEVEN_FRACTION * usual, UNEVEN_ERRORS * noise));
}

/** Lists the kinds of messages that a request causes. */
export const kindsOf = ({ uses }: Booked): string[] => [
  ...new Set(uses.filter(({ activity }) => activity === "delay").map(({ kind }) => kind)),
];

/** Divides requests into turns, in each of which every location sends one. */
export const turnsOf = (booked: readonly Booked[], turns: number): Booked[][] =>
  Array.from({ length: Math.floor(booked.length / turns) }, (_, i) =>
    booked.slice(i * turns, (i + 1) * turns),
  );

export class Traces {
  readonly screened: Screened;
  readonly reads: number;
  /** Whether one turn of requests can take longer than the next, and whether it can cause more work in all. */
  readonly varies: boolean;
  readonly loadVaries: boolean;
  /** The roles whose nodes take turns, or are chosen at random. */
  readonly rotating: ReadonlySet<string>;
  /** Those of them in which some node has more work over all turns than the others, as a fixed backup has. */
  readonly uneven: ReadonlySet<string>;
  /** Those of them whose nodes keep different jobs, or have none. Only a long trace shows which nodes share a job. */
  readonly divided: ReadonlySet<string>;
  /** Shapes at which a role may take turns, although it has too few nodes for that at the user's. */
  readonly roomy: readonly Shape[];
  /** The uses that one request causes at a cluster size, as far as traces have shown them. */
  private readonly usesAt = new Map<number, number>();
  private readonly known = new Memo<Booked[]>(64);

  /** @param reads 1 to trace reads, 0 for writes, or the fraction of reads if they are no separate kind */
  constructor(screened: Screened, reads: number, roomy: readonly Shape[] = []) {
    this.roomy = roomy;
    this.screened = screened;
    this.reads = reads;
    const samples = this.firstSamples();
    const takesTurns = ({ turns }: Sample, node: number): boolean =>
      differ(turns.map((turn) => workOf(turn, node)));
    const rotating = [
      ...new Set(samples.flatMap((one) => one.roles.filter((_, node) => takesTurns(one, node)))),
    ];
    const { subject, typical, dependsOnKeys } = screened;
    // Only a user's protocol pays for long traces. In the shipped ones, the nodes that take turns share all their jobs.
    const isLong = subject.protocol.isUserDefined && rotating.length > 0;
    const telling = isLong ? samples.map(({ point }) => this.sample(point, this.longCount(point))) : samples;
    this.rotating = new Set(rotating);
    this.divided = new Set(
      rotating.filter((role) => isLong && telling.some((one) => jobsOf(role, one).length > 1)),
    );
    const hasBusierNode = (sample: Sample) => (role: string) => {
      const jobs = this.divided.has(role) ? jobsOf(role, sample) : [jobsOf(role, sample).flat()];
      return jobs.some((nodes) =>
        isUneven(nodes.map((node) => sample.turns.map((turn) => busyIn(turn, node)))),
      );
    };
    const { keys, popularity } = subject.workload;
    const isSkewed =
      dependsOnKeys && keys > 1 && (popularity !== undefined || keys < EVEN_KEYS * typical.shape.nodes);
    this.uneven = new Set(
      isSkewed ? rotating : telling.flatMap((one) => rotating.filter(hasBusierNode(one))),
    );
    const varies = (describe: (turn: readonly Booked[]) => string): boolean =>
      samples.some(({ turns }) => differ(turns.map(describe)));
    this.loadVaries = screened.hasRareWork || this.uneven.size > 0 || varies(loadOf);
    this.varies = this.loadVaries || varies(latencyOf);
  }

  private sample(point: Point, requests: number): Sample {
    const { subject } = this.screened;
    const size = turnsAt(subject, point);
    const turns = turnsOf(this.traced(point, inTurns(requests, size, 3)), size);
    return { point, roles: rolesAt(subject, point), turns };
  }

  /** Traces a few requests at the user's shape, in a cluster that hides no choice, and at the roomy shapes. */
  private firstSamples(): Sample[] {
    const { shape } = this.screened.typical;
    const at = (own: Shape): Sample => this.sample(this.loadPoint(own), FIRST_REQUESTS);
    const first = at(shape);
    const sizes = shape.nodes < LARGER_CLUSTER ? [0, 1, 2, 3].map((more) => LARGER_CLUSTER + more) : [];
    const larger = sizes
      .values()
      .map((nodes) => ifAllowed(() => at({ ...shape, nodes })))
      .find(Boolean);
    return [first, larger, ...this.roomy.map((own) => ifAllowed(() => at(own)))].flatMap((one) => one ?? []);
  }

  private longCount(point: Point): number {
    return inTurns(
      Math.max(VARYING_REQUESTS, REQUESTS_PER_NODE * point.shape.nodes),
      turnsAt(this.screened.subject, point),
      3,
    );
  }

  /** Returns the number of requests to trace: one turn if all are alike, and many if keys or rare work decide. */
  private countAt(point: Point, varies = this.varies): number {
    const { hasRareWork, dependsOnKeys, subject } = this.screened;
    const turns = turnsAt(subject, point);
    if (!varies) return turns;
    // A user's protocol may take turns over many nodes, of which a few requests would reach only the first.
    const needsMany = hasRareWork || this.loadVaries || subject.protocol.isUserDefined;
    if (!(needsMany || (dependsOnKeys && subject.workload.keys > 1))) return inTurns(FEW_REQUESTS, turns, 2);
    const wanted = hasRareWork ? RARE_REQUESTS : VARYING_REQUESTS;
    return inTurns(
      Math.min(wanted, Math.max(wanted / 8, MAX_USES / this.usesOfOne(point.shape.nodes))),
      turns,
      4,
    );
  }

  /** Estimates the uses that tracing a shape takes. A long trace counts less, because a shape needs only one. */
  costOf(shape: Shape): number {
    const point = this.loadPoint(shape);
    const requests =
      this.divided.size > 0
        ? this.longCount(point) / TRACES_PER_SHAPE
        : turnsAt(this.screened.subject, point);
    return this.usesOfOne(shape.nodes) * requests;
  }

  /** Estimates the uses that one request causes, from their growth between the traced sizes. */
  private usesOfOne(nodes: number): number {
    const known = [...this.usesAt].sort(([a], [b]) => a - b);
    const [small, few] = known[0];
    const [large, many] = known[known.length - 1];
    const growth = large > small ? Math.log(many / few) / Math.log(large / small) : 2;
    return many * (nodes / large) ** Math.max(0, growth);
  }

  private trace(point: Point, count: number, gap: number): Booked[] {
    const { subject } = this.screened;
    const gaps = evenGaps(WARM_UP + count, gap);
    const readAt = [(gaps.length + 63 / 64) * gap];
    const plan = { gaps, readAt, latency: gap, run: point.shape.nodes, book: { longestTimer: gap } };
    const { booked, latencies } = probe(subject, point, plan);
    succeeded(subject, latencies);
    const measured = booked.slice(-count);
    this.usesAt.set(point.shape.nodes, Math.max(1, sum(measured.map(({ uses }) => uses.length)) / count));
    return measured;
  }

  /** Traces some requests. Many follow each other closely, because heartbeats would fill long gaps. */
  private traced(point: Point, count: number): Booked[] {
    const quiet = quietGap(this.screened.subject, point);
    if (count <= 2 || count * quiet < SHORT_TRACE || this.screened.hasRareWork)
      return this.trace(point, count, quiet);
    const spans = this.trace(point, 2, quiet).map(({ start, uses }) =>
      uses.reduce((last, { end }) => Math.max(last, end - start.end), 0),
    );
    const halvings = Math.floor(Math.log2(quiet / Math.max(...spans) / GAP_FACTOR));
    return this.trace(point, count, quiet / 2 ** Math.min(MAX_HALVINGS, Math.max(0, halvings)));
  }

  /**
   * Traces whole turns of requests at a point whose costs are tiny.
   *
   * @throws DomainError if the protocol does not allow the point, or no request succeeds
   */
  at(point: Point): Booked[] {
    return this.traced(point, this.countAt(point));
  }

  /** Traces as many requests as the load needs, which can be fewer than the latency does. */
  forLoad(point: Point): Booked[] {
    const least = this.divided.size > 0 ? this.longCount(point) : 0;
    return this.traced(point, Math.max(least, this.countAt(point, this.loadVaries)));
  }

  /** Returns the trace of a shape at typical costs, from which its messages, roles, and load are read. */
  ofLoad(shape: Shape): { readonly point: Point; readonly booked: readonly Booked[] } {
    const point = this.loadPoint(shape);
    return { point, booked: this.known.get(JSON.stringify(shape), () => this.forLoad(point)) };
  }

  private loadPoint(shape: Shape): Point {
    const { subject, typical } = this.screened;
    return shrunk(subject, { ...typical, shape, reads: this.reads, payload: Math.max(1, typical.payload) });
  }

  /** Returns the commit latencies of such requests, without booking them. */
  latencies(point: Point): number[] {
    const { subject } = this.screened;
    const gap = quietGap(subject, point);
    const plan = { gaps: evenGaps(WARM_UP + this.countAt(point), gap), latency: gap, run: point.shape.nodes };
    return succeeded(subject, probe(subject, point, plan).latencies.slice(WARM_UP));
  }
}

const differ = (values: readonly string[]): boolean => values.some((one) => one !== values[0]);

const secondsOf = (uses: readonly Use[]): string => sum(uses.map(({ seconds }) => seconds)).toPrecision(5);

const loadOf = (turn: readonly Booked[]): string => secondsOf(turn.flatMap(({ uses }) => uses));
const latencyOf = (turn: readonly Booked[]): string => secondsOf(turn.flatMap((one) => chainOf(one).uses));

const busyIn = (turn: readonly Booked[], node: number): number =>
  sum(
    turn
      .flatMap(({ uses }) => uses)
      .map((use) => (use.node === node && !["delay", "timer"].includes(use.activity) ? use.seconds : 0)),
  );

/** Describes the work of one node in a turn. */
const workOf = (turn: readonly Booked[], node: number): string =>
  turn
    .flatMap(({ uses }) =>
      uses.filter((use) => use.node === node && use.seconds > 0).map((use) => use.activity + use.kind),
    )
    .sort(byCodePoint)
    .join();
