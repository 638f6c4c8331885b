/** Finds out what a protocol's latency depends on, and which cluster sizes it allows. */

import { mean, median } from "simple-statistics";
import { mapValues } from "../../core/collections/records.ts";
import { greatestDivisor } from "../../core/math/divisor.ts";
import type { NumberParameter } from "../../core/settings/parameters.ts";
import { occupiedSites } from "../../core/spec/real-sites.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { smallestFixedPart, TRACED_PAYLOAD } from "../../protocols/header-bytes.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { inputName } from "../algebra/symbols.ts";
import { type Cost, machineCostsOf } from "./costs.ts";
import { HANDLER_PER_BYTE } from "./handler-time.ts";
import { handlerCostOf, rareEffect } from "./hidden-work.ts";
import { evenGaps, probe, succeeded } from "./probe.ts";
import type { Point, Subject } from "./subject.ts";
import { allowedSize, ifAllowed, isTied, systemAt, workloadAt } from "./subject.ts";

/**
 * How requests to an idle system differ from each other:
 *
 * - `same`: all take the same path.
 * - `mixed`: the path depends on the key, the client, or a random choice.
 * - `timed`: the latency depends on when the request arrives, as with epochs or block intervals.
 */
export type Behavior = "same" | "mixed" | "timed";

export interface Screened {
  /** The subject, with the protocol's own costs added and unused costs removed. */
  readonly subject: Subject;
  readonly behavior: Behavior;
  /** The operating point, with typical values for the costs that are 0 there. */
  readonly typical: Point;
  /** Mean idle latency at the typical point, in seconds. */
  readonly latency: number;
  /** Gap between requests that shows the protocol's usual behavior at light load, in multiples of the latency. */
  readonly spacing: number;
  /** Whether the number of keys changes the latency of requests that overlap, or the nodes that they load. */
  readonly dependsOnKeys: boolean;
  /** Whether the load must be averaged over many requests, although most of them are alike. */
  readonly hasRareWork: boolean;
  /** Whether a timer is known to gather requests. Batches then matter to the latency, even if they spare the bottleneck nothing. */
  readonly hasBatchTimer?: boolean;
  /** Messages per request at the operating point. */
  readonly messages: number;
  /** Settings without a unit that change the latency or the load. */
  readonly variables: readonly string[];
}

/** The behaviors, from the most general to the most special. */
const BEHAVIORS: readonly Behavior[] = ["timed", "mixed", "same"];
const LARGER_CLUSTER = 8;
const REQUESTS = 24;
/** A setting of a user's protocol may change only work that is rare, or that a node keeps for many requests. */
const MANY_REQUESTS = 300;
export const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
/** In a shipped protocol, integer settings above this value are limits, such as batch sizes, rather than numbers of nodes. */
const MAX_VARIABLE = 64;

export function typicalPoint({ at, header }: Subject): Point {
  const delay = at.costs["delay"] || 250e-6;
  const fallback: Readonly<Record<string, number>> = {
    delay,
    fsync: delay * 0.7,
    bandwidth: delay / 29 / (at.payload + header),
    cpuSend: delay / 47,
    cpuReceive: delay / 53,
    cpuRequest: delay / 53,
    cpuReply: delay / 47,
  };
  return { ...at, costs: mapValues(at.costs, (value, name) => value || (fallback[name] ?? 0)) };
}

interface Sample {
  readonly latencies: readonly number[];
  /** CPU and worker seconds of all nodes, per request. */
  readonly busy: number;
  readonly messages: number;
  readonly syncs: number;
  /** The seconds of each node's CPU, worker, and outgoing link together. */
  readonly work: readonly number[];
}

/** Returns a latency that exceeds most, and the spacing of requests (see `Screened`). */
export function pace(subject: Subject, point: Point): { readonly latency: number; readonly spacing: number } {
  const { delay } = point.costs;
  const latenciesAt = (count: number, gap: number): number[] =>
    succeeded(subject, probe(subject, point, { gaps: evenGaps(count, gap), latency: 10 * gap }).latencies);
  const latency = Math.max(...latenciesAt(4, 100 * GOLDEN_RATIO * delay).slice(-2), delay);
  const apart = median(latenciesAt(5, 4 * GOLDEN_RATIO * latency));
  // Some protocols answer a rare request at once, but pause after each round. Under any real load, they pause.
  const pauses = latency > 100 * delay && apart < latency / 5;
  return pauses
    ? { latency: latency / 2, spacing: 1 / GOLDEN_RATIO }
    : { latency, spacing: 4 * GOLDEN_RATIO };
}

type Sampler = (subject: Subject, point: Point) => Sample;

export function sampler(subject: Subject, point: Point, requests = REQUESTS): Sampler {
  const { latency, spacing } = pace(subject, point);
  const gap = spacing * latency;
  const plan = { gaps: evenGaps(requests, gap), readAt: [(requests + 1) * gap], latency };
  return (own, at) => {
    const { latencies, readings } = probe(own, at, plan);
    const [{ nodes, messages }] = readings;
    const sum = (key: "cpu" | "worker" | "syncs"): number =>
      nodes.reduce((total, node) => total + node[key], 0);
    const work = nodes.map(({ cpu, worker, egress }) => cpu + worker + egress);
    return { latencies, work, busy: (sum("cpu") + sum("worker")) / requests, messages, syncs: sum("syncs") };
  };
}

/** Returns the change that at least half of the requests see. */
const typicalChange = (a: readonly number[], b: readonly number[]): number =>
  median(a.map((value, i) => Math.abs(value - b[i]) || 0));

export const numberSettings = ({
  protocol,
  system,
}: Subject): [name: string, value: number, parameter: NumberParameter][] =>
  Object.entries(protocol.parameters).flatMap(([name, parameter]) => {
    const value = system.settings[name];
    return typeof value === "number" && "dimension" in parameter && (parameter.kind ?? "number") === "number"
      ? [[name, value, parameter as NumberParameter]]
      : [];
  });

const withCosts = (subject: Subject, point: Point, extra: readonly Cost[]): [Subject, Point] => {
  const values = Object.fromEntries(
    extra.map(({ name, setting }) => [name, subject.system.settings[setting as string]]),
  );
  const add = (one: Point): Point => ({
    ...one,
    costs: { ...one.costs, ...(values as Record<string, number>) },
  });
  return [{ ...subject, costs: [...subject.costs, ...extra], at: add(subject.at) }, add(point)];
};

function withHandlerCost(subject: Subject, point: Point, latency: number): [Subject, Point] {
  const handler = ifAllowed(() => handlerCostOf(subject, point, Math.max(latency, point.costs["delay"])));
  if (handler === null) return [subject, point];
  const add = (one: Point): Point => ({ ...one, costs: { ...one.costs, [handler.name]: handler.value } });
  const costs = [...subject.costs, { name: handler.name, perByte: handler.name === HANDLER_PER_BYTE }];
  return [{ ...subject, handler, costs, at: add(subject.at) }, add(point)];
}

/** Returns the `headerBytes` setting or, without one, the smallest fixed part of any message that a request causes. */
export function headerOf(subject: Subject, point: Point): number {
  if (Number(subject.system.settings["headerBytes"]) > 0) return subject.header;
  const { delay } = point.costs;
  const plan = { gaps: [delay], latency: 100 * delay, record: true };
  const messages = ifAllowed(
    () => probe(subject, { ...point, payload: TRACED_PAYLOAD }, plan).trace?.messages,
  );
  return smallestFixedPart(messages ?? [], point.shape.nodes) ?? subject.header;
}

/** Returns the largest size that divides what a request's messages have besides payloads and headers, at two sizes. */
export function fieldOf(subject: Subject, point: Point, latency: number): number {
  const payload = 2 ** 14;
  const plan = { gaps: [latency], latency, book: { longestTimer: latency } };
  const rests = [point.shape.nodes, point.shape.nodes + 1]
    .flatMap(
      (nodes) => ifAllowed(() => probe(subject, { ...point, shape: { nodes }, payload }, plan).booked) ?? [],
    )
    .flatMap(({ uses }) =>
      uses.flatMap(({ activity, bytes }) => (["send", "out"].includes(activity) ? bytes % payload : [])),
    )
    // A larger rest is a fragment of the payload.
    .filter((bytes) => Number.isInteger(bytes) && bytes > subject.header && bytes < payload / 16)
    .map((bytes) => (bytes % subject.header === 0 ? 0 : bytes - subject.header));
  return rests.reduce((a, b) => greatestDivisor(a, b), 0) || subject.field;
}

/** In the settings of shipped protocols, which variants inherit, 1 turns a feature such as batching off. */
const leastVariable = ({ protocol }: Subject, setting: string): number =>
  [...protocolIndex.values()].some(({ parameters }) => parameters[setting] === protocol.parameters[setting])
    ? 2
    : Number(!protocol.isUserDefined);

/** Whether a setting without a unit takes values between the whole numbers, as a fraction of the nodes does. */
export const isFractional = (value: number, { integer, max = Infinity }: NumberParameter): boolean =>
  !integer && (!Number.isInteger(value) || max <= 1);

/** Lists the values that show whether a setting changes a count. It is empty if the setting cannot be a symbol. */
export function otherValues(
  subject: Subject,
  name: string,
  value: number,
  parameter: NumberParameter,
): number[] {
  if (parameter.dimension !== "one" || subject.given[name] !== value) return [];
  const least = leastVariable(subject, name);
  const neighbors = value > 1 ? [value + 1, value - 1] : [value + 1];
  if (least > 0) return parameter.integer && value >= least && value <= MAX_VARIABLE ? neighbors : [];
  if (isFractional(value, parameter)) return value > 0 ? [value / 4, 1.25 * value, 2 * value] : [];
  // A limit, a period, or a percentage may show only at a distant value.
  return value > 1 ? [...new Set([...neighbors, 2, Math.round(1.25 * value)])] : neighbors;
}

/** Lists the protocol's time settings that change the requests at a point. */
export function timesAt(machines: Subject, start: Point, sample: Sampler, base: Sample): string[] {
  return numberSettings(machines).flatMap(([setting, value, { dimension }]) => {
    if (dimension !== "time" || value <= 0) return [];
    const [own, point] = withCosts(machines, start, [costOf(setting)]);
    const changed = ifAllowed(() =>
      sample(own, { ...point, costs: { ...point.costs, [inputName(setting)]: value * 1.25 } }),
    );
    if (changed === null) return [];
    const shift = typicalChange(base.latencies, changed.latencies);
    return shift > value / 400 || changed.busy - base.busy > value / 40 ? [setting] : [];
  });
}

const costOf = (setting: string): Cost => ({ name: inputName(setting), perByte: false, setting });

/** Whether requests take other ways if the nodes are in the user's regions, although all delays stay equal. */
export function readsRegions(subject: Subject, point: Point): boolean {
  if (occupiedSites(subject.system.network) < 2) return false;
  const larger = { ...point, shape: { nodes: Math.max(point.shape.nodes, LARGER_CLUSTER) } };
  return [point, larger].some((at) =>
    ifAllowed(() => {
      const sample = sampler(subject, at);
      const both = [false, true].map((flag) => ({ ...subject, readsRegions: flag }));
      if (new Set(both.map((one) => canonicalJson(systemAt(one, at).settings))).size > 1) return true;
      const [together, apart] = both.map((one) => sample(one, at));
      const shift = typicalChange(together.latencies, apart.latencies);
      return (
        together.messages !== apart.messages || shift > 1e-6 * mean(succeeded(subject, together.latencies))
      );
    }),
  );
}

/** A setting changes a node's work if it does so by this fraction. */
const NOTABLE_WORK = 0.1;

/** Whether two samples differ in their latency, their messages, or the work of any node. */
export function differ(a: Sample, b: Sample): boolean {
  const movesWork = a.work.some((seconds, node) => {
    const other = b.work[node] ?? 0;
    return Math.abs(seconds - other) > NOTABLE_WORK * Math.max(seconds, other);
  });
  const isSlower = typicalChange(a.latencies, b.latencies) > 1e-12;
  return movesWork || isSlower || Math.abs(a.messages - b.messages) > REQUESTS / 2;
}

/** Whether another value of a setting changes some requests. The cluster grows or shrinks if the value needs that. */
export function changesRequests(
  subject: Subject,
  point: Point,
  sample: Sampler,
  base: Sample,
  name: string,
  value: number,
): boolean {
  const varied = { ...subject, variables: [name] };
  const sampleAt = (nodes: number, own: number): Sample | null =>
    ifAllowed(() => sample(varied, { ...point, shape: { nodes, [inputName(name)]: own } }));
  const usual = point.shape.nodes;
  const changed = sampleAt(usual, value);
  if (changed !== null) return differ(base, changed);
  if (!subject.protocol.isUserDefined) return false;
  const nodes = allowedSize(subject, { [name]: value }, isTied(subject) ? 1 : usual);
  const resized = nodes === undefined || nodes === usual ? null : sampleAt(nodes, value);
  return (
    resized !== null &&
    differ(sampleAt(resized.work.length, Number(subject.system.settings[name])) ?? base, resized)
  );
}

/** Changes each setting once, and keeps those that matter. */
export function screen(stated: Subject): Screened {
  const start = typicalPoint(stated);
  const given = { ...stated, readsRegions: readsRegions(stated, start) };
  const sampled = (point: Point, requests = REQUESTS): [Point, Sampler, Sample] => {
    const own = sampler(given, point, requests);
    return [point, own, own(given, point)];
  };
  const mix = sampled(start);
  const [, , base] = mix;
  // Writes are derived however rare they are, and they may have costs that reads do not.
  const hasReads = start.reads > 0 && given.workload.semantics === undefined;
  const writes = hasReads ? ifAllowed(() => sampled({ ...start, reads: 0 })) : null;
  const kinds = writes === null ? [mix] : [mix, writes];
  const persists = kinds.some(([, , { syncs }]) => syncs > 0);
  const machines = {
    ...given,
    costs: machineCostsOf(given.system, persists),
    header: headerOf(given, start),
  };
  const times = [...new Set(kinds.flatMap((kind) => timesAt(machines, ...kind)))].map(costOf);
  const latency = mean(succeeded(given, base.latencies));
  const sized = { ...machines, field: fieldOf(machines, start, latency) };
  const [subject, typical] = withHandlerCost(...withCosts(sized, start, times), latency);
  // A setting may matter only to the rarer kind of request.
  const shares = new Set([start.reads, ...(hasReads ? [0, 1] : [])]);
  const requests = given.protocol.isUserDefined ? MANY_REQUESTS : REQUESTS;
  const byKind = [...shares].flatMap(
    (reads) => ifAllowed(() => [sampled({ ...start, reads }, requests)]) ?? [],
  );
  const variables = numberSettings(given).flatMap(([name, value, parameter]) => {
    const matters = (other: number): boolean =>
      byKind.some(([{ reads }, own, usual]) =>
        changesRequests(subject, { ...typical, reads }, own, usual, name, other),
      );
    return name !== "initialLeader" && otherValues(given, name, value, parameter).some(matters) ? [name] : [];
  });
  // Small clusters can hide a choice. For example, it does not matter which of two followers relays a message.
  const larger = { ...typical, shape: { nodes: LARGER_CLUSTER } };
  const behaviors = [behaviorAt(subject, typical), ifAllowed(() => behaviorAt(subject, larger))];
  const usual = BEHAVIORS.find((one) => behaviors.includes(one)) as Behavior;
  const rare = usual === "same" ? ifAllowed(() => rareEffect(subject, typical)) : null;
  const behavior = rare === "latency" ? "mixed" : usual;
  const dependsOnKeys = [typical, larger].some((point) =>
    ifAllowed(() => keysMatter(subject, point, latency)),
  );
  return {
    subject,
    typical,
    variables,
    behavior,
    latency,
    spacing: pace(subject, typical).spacing,
    dependsOnKeys,
    hasRareWork: rare !== null,
    messages: base.messages / REQUESTS,
  };
}

/** Compares overlapping requests on two numbers of keys. Both runs draw the same random numbers. */
function keysMatter(subject: Subject, point: Point, latency: number): boolean {
  const gaps = evenGaps(REQUESTS, latency / 7);
  const probed = (keys: number): ReturnType<typeof probe> =>
    probe(subject, point, { gaps, readAt: [20 * latency], latency, keys });
  const few = probed(2 * (subject.workload.transactionSize ?? 1));
  // A system may have been built for the keys of its own workload only.
  const many = ifAllowed(() => probed(1024)) ?? probed(subject.workload.keys);
  return JSON.stringify([few.latencies, few.readings]) !== JSON.stringify([many.latencies, many.readings]);
}

export function behaviorAt(subject: Subject, point: Point): Behavior {
  const sample = sampler(subject, point);
  const { latencies } = sample(subject, point);
  const known = succeeded(subject, latencies);
  const shrinksBy = (divisor: number): boolean => {
    const costs = mapValues(point.costs, (value) => value / divisor);
    const scaled = sample(subject, { ...point, costs }).latencies.map((value) => divisor * value);
    return typicalChange(latencies, scaled) <= 1e-3 * mean(known);
  };
  // A latency that is a sum of costs shrinks with them. A wait for a timer does not. Half of a setting can equal a
  // time that the code fixes, and is then scaled twice, so a second divisor must confirm it.
  if (![2, 16].some(shrinksBy)) return "timed";
  const usual = median(known);
  const others = known.slice(2).filter((value) => Math.abs(value - usual) > 1e-6 * usual);
  // With several keys or client locations, requests can take equally long and still load different nodes.
  const { clients, keys } = workloadAt(subject, point);
  const isSpread = clients.length > 1 || (keys > 1 && keysMatter(subject, point, usual));
  return others.length > REQUESTS / 8 || isSpread ? "mixed" : "same";
}
