/** Converts each booked use to counts of a formula's costs, with its payloads and its fixed bytes. */

import type { Activity, Booked, Use } from "./ledger.ts";
import type { Point, Subject } from "./subject.ts";

/** The properties that all uses of one item have in common. */
export interface Label {
  readonly activity: Activity;
  readonly kind: string;
  /** The name of the cost. */
  readonly cost: string;
  readonly hasPayload: boolean;
}

export interface Amount {
  readonly count: number;
  /** For a cost per byte, the payloads and the other bytes of all those uses together. */
  readonly payloads: number;
  readonly bytes: number;
}

export type Piece = Label & Amount;

export const keyOf = ({ activity, kind, cost, hasPayload }: Label): string =>
  `${activity} ${kind} ${cost} ${hasPayload}`;

export const isSameItem = (a: Label, b: Label): boolean =>
  a.activity === b.activity && a.cost === b.cost && a.kind === b.kind && a.hasPayload === b.hasPayload;

export const secondsIn = ({ cost, count, payloads, bytes }: Piece, { costs, payload }: Point): number =>
  costs[cost] * (payloads * payload + bytes || count);

const multiple = (whole: number, unit: number): number => Math.round((1000 * whole) / unit) / 1000;

/** A payload grows by this many bytes in a second trace. Every number up to 12 divides it, so that fragments are whole. */
const EXTRA_BYTES = 55_440;
/** A cost grows by this fraction in a second trace. */
const STEP = 2 ** -8;
/** The activities whose durations the protocol chooses. */
export const OWN_TIME: readonly Activity[] = ["compute", "work", "timer"];

/** Pairs each use with the same one in another trace of the same requests. */
function paired(
  ours: readonly Booked[],
  theirs: readonly Booked[],
  isWanted: (use: Use) => boolean,
): [Use, Use][] {
  const nameOf = ({ activity, node, peer, kind }: Use): string => `${activity} ${node} ${peer} ${kind}`;
  const pairs: [Use, Use][] = [];
  for (const [request, { uses }] of ours.entries()) {
    const others = Map.groupBy(theirs[request]?.uses.filter(isWanted) ?? [], nameOf);
    for (const use of uses.filter(isWanted)) {
      const other = others.get(nameOf(use))?.shift();
      if (other !== undefined) pairs.push([use, other]);
    }
  }
  return pairs;
}

const isSized = ({ bytes }: Use): boolean => bytes > 0;
const isOwnTime = ({ activity, seconds }: Use): boolean => OWN_TIME.includes(activity) && seconds > 0;
const timeKey = ({ activity, kind, seconds }: Use): string => `${activity} ${kind} ${seconds.toPrecision(4)}`;

/** Rounds a number of payloads to the nearest fraction with a small denominator that a trace cannot tell from it. */
function asFraction(payloads: number): number {
  for (let below = 1; below <= 200; below++) {
    const near = Math.round(payloads * below) / below;
    if (Math.abs(near - payloads) <= 1 / EXTRA_BYTES) return near;
  }
  return payloads;
}

/** Splits uses into pieces. It traces a point again, with one cost or the payload changed, only for uses that are new. */
export class Splitter {
  private readonly subject: Subject;
  private readonly point: Point;
  private readonly costs: ReadonlySet<string>;
  private readonly messages = new Map<string, Map<number, number>>();
  private readonly records = new Map<string, Map<number, number>>();
  /** The count of each of the protocol's own costs in each duration. */
  private readonly times = new Map<string, Map<string, number>>();

  /** @param point the payload and the protocol's own costs, which must be the same in all traces */
  constructor(subject: Subject, point: Point) {
    this.subject = subject;
    this.point = point;
    this.costs = new Set(subject.costs.map(({ name }) => name));
  }

  /** Learns the sizes and the durations of a trace at a point. */
  learn(booked: readonly Booked[], point: Point, trace: (point: Point) => readonly Booked[]): void {
    if (booked.some(({ uses }) => uses.some((use) => isSized(use) && !this.knowsSize(use))))
      this.learnSizes(booked, point, trace);
    if (booked.some(({ uses }) => uses.some((use) => isOwnTime(use) && !this.times.has(timeKey(use)))))
      this.learnTimes(booked, point, trace);
  }

  /** A kind of message that always had one payload, or always none, keeps that when its other fields grow. */
  private knowsSize(use: Use): boolean {
    const sizes = this.sizesOf(use);
    if (sizes.has(use.bytes)) return true;
    const [usual, ...others] = new Set(sizes.values());
    const isAlike =
      others.length === 0 && (usual === 0 || Math.floor(use.bytes / this.point.payload) === usual);
    if (isAlike) sizes.set(use.bytes, usual);
    return isAlike;
  }

  /** Returns the payloads in each size of a use's kind of message or record. */
  private sizesOf({ activity, kind }: Use): Map<number, number> {
    const byKind = activity === "disk" ? this.records : this.messages;
    const sizes = byKind.get(kind) ?? new Map();
    if (sizes.size === 0) byKind.set(kind, sizes);
    return sizes;
  }

  private learnSizes(
    booked: readonly Booked[],
    point: Point,
    trace: (point: Point) => readonly Booked[],
  ): void {
    const payload = point.payload + EXTRA_BYTES;
    const factor = (point.payload + this.subject.header) / (payload + this.subject.header);
    const quicker = this.subject.costs
      .filter(({ perByte }) => perByte)
      .map(({ name }) => [name, point.costs[name] * factor]);
    const larger = trace({ ...point, payload, costs: { ...point.costs, ...Object.fromEntries(quicker) } });
    for (const [use, other] of paired(booked, larger, isSized)) {
      const payloads = asFraction((other.bytes - use.bytes) / EXTRA_BYTES);
      if (payloads >= 0 && payloads * point.payload <= use.bytes + 1)
        this.sizesOf(use).set(use.bytes, payloads);
    }
    // A large payload can change the messages, for example by splitting them.
    for (const use of booked.flatMap(({ uses }) => uses.filter(isSized)))
      if (!this.sizesOf(use).has(use.bytes))
        this.sizesOf(use).set(use.bytes, Math.floor(use.bytes / point.payload));
  }

  private learnTimes(
    booked: readonly Booked[],
    point: Point,
    trace: (point: Point) => readonly Booked[],
  ): void {
    for (const use of booked.flatMap(({ uses }) => uses.filter(isOwnTime)))
      if (!this.times.has(timeKey(use))) this.times.set(timeKey(use), new Map());
    const { costs, handler } = this.subject;
    for (const { name } of costs.filter((one) => one.setting !== undefined || one.name === handler?.name)) {
      const step = point.costs[name] * STEP;
      const slower = trace({ ...point, costs: { ...point.costs, [name]: point.costs[name] + step } });
      for (const [use, other] of paired(booked, slower, isOwnTime)) {
        const count = (other.seconds - use.seconds) / step;
        const share = (count * point.costs[name]) / use.seconds;
        // A duration that is one cost's multiple needs no difference, whose rounding error is larger.
        const exact = Math.abs(share - 1) < 0.02 ? use.seconds / point.costs[name] : count;
        if (share > 0.001 && share < 1.02) this.times.get(timeKey(use))?.set(name, exact);
      }
    }
  }

  private plain({ activity, kind }: Use, cost: string, count = 1): Piece[] {
    return this.costs.has(cost)
      ? [{ activity, kind, cost, hasPayload: false, count, payloads: 0, bytes: 0 }]
      : [];
  }

  private sized(use: Use, cost: string, factor = 1): Piece[] {
    if (!this.costs.has(cost) || use.bytes === 0) return [];
    const { activity, kind } = use;
    const payloads = this.sizesOf(use).get(use.bytes) ?? 0;
    const bytes = factor * Math.round(use.bytes - payloads * this.point.payload);
    return [{ activity, kind, cost, hasPayload: payloads > 0, count: 1, payloads: factor * payloads, bytes }];
  }

  /** Returns the CPU time for a message. A client's message has a cost of its own only if the system does. */
  private ofMessage(use: Use, usual: string, ofClient = usual): Piece[] {
    return [
      ...this.plain(use, this.costs.has(ofClient) ? ofClient : usual),
      ...this.sized(use, "cpuPerByte"),
    ];
  }

  /** @param point the point of the use's trace */
  piecesOf(use: Use, { shape, costs }: Point): Piece[] {
    const { seconds } = use;
    if (seconds === 0) return [];
    switch (use.activity) {
      case "receive":
        return this.ofMessage(use, "cpuReceive", use.peer >= shape.nodes ? "cpuRequest" : undefined);
      case "send":
        return this.ofMessage(use, "cpuSend");
      case "reply":
        return this.ofMessage(use, "cpuSend", "cpuReply");
      case "execute":
        return this.plain(use, "cpuExecute", multiple(seconds, costs["cpuExecute"]));
      case "disk":
        return [...this.plain(use, "fsync"), ...this.sized(use, "diskBandwidth")];
      case "delay":
        return this.plain(use, "delay", multiple(seconds, costs["delay"]));
      case "out":
      case "in":
        return this.sized(use, "bandwidth", multiple(seconds, use.bytes * costs["bandwidth"]));
      default:
        return [...(this.times.get(timeKey(use)) ?? [])].map(([cost, count]) => this.ofOwn(use, cost, count));
    }
  }

  private ofOwn({ activity, kind }: Use, cost: string, count: number): Piece {
    const hasPayload = this.subject.costs.some(({ name, perByte }) => name === cost && perByte);
    const amount = hasPayload ? { count: 1, payloads: count / this.point.payload } : { count, payloads: 0 };
    return { activity, kind, cost, hasPayload, bytes: 0, ...amount };
  }
}
