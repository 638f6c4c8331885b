/** Computes the delay between two nodes of a network that has no matrix. */
import { EventQueue } from "../collections/event-queue.ts";
import { Memo } from "../collections/memo.ts";
import { type Entry, type Maker, type PlainEntry, rebuild } from "../copied-values.ts";
import { DomainError, show } from "../errors.ts";
import { refuseLockedCode } from "../stored-code.ts";
import type { PairDelaySource } from "./system.ts";

/** Returns the mean one-way delay from one node to another, in seconds. */
export type PairDelay = (from: number, to: number) => number;

/** A function with the values that it has captured. The first entry is the function itself. */
export interface FunctionCode {
  readonly entries: readonly (Entry | PlainEntry)[];
  readonly programs: readonly string[];
}

/** Number of shortest-path delays that a graph keeps, which take 32 MB. */
const MAX_KEPT_PATHS = 4e6;

/** The built-in values that a function's variables may hold, or be instances of. */
const BUILT_INS = {
  Object,
  Function,
  Array,
  Map,
  Set,
  WeakMap,
  WeakSet,
  Math,
  Number,
  String,
  Symbol,
  RegExp,
  ArrayBuffer,
  Float64Array,
  Float32Array,
  Int32Array,
  Uint32Array,
  Int16Array,
  Uint16Array,
  Int8Array,
  Uint8Array,
  Boolean,
  BigInt,
  JSON,
  Error,
  TypeError,
  RangeError,
};

const prepared = new WeakMap<PairDelaySource, PairDelay>();

export function pairDelayOf(source: PairDelaySource): PairDelay {
  const delay = prepared.get(source) ?? prepare(source);
  prepared.set(source, delay);
  return delay;
}

function prepare(source: PairDelaySource): PairDelay {
  refuseLockedCode(source);
  if (source.kind === "function") return ofFunction(source.code);
  if (source.kind === "graph") return ofGraph(source.vertices, source.edges);
  const { coordinates, dimensions, base, perUnit } = source;
  return (from, to) => {
    let squares = 0;
    for (let axis = 0; axis < dimensions; axis++)
      squares += (coordinates[from * dimensions + axis] - coordinates[to * dimensions + axis]) ** 2;
    return base + perUnit * Math.sqrt(squares);
  };
}

function ofFunction(code: string): PairDelay {
  const { entries, programs } = JSON.parse(code) as FunctionCode;
  const makers = programs.map((text) => new Function(text)() as Maker[]);
  const delay = rebuild(entries, makers, { host: BUILT_INS })[0] as PairDelay;
  return (from, to) => {
    const seconds = delay(from, to);
    if (Number.isFinite(seconds) && seconds >= 0) return seconds;
    throw new DomainError(
      `network.fromFunction: oneWay(${from}, ${to}) must be seconds >= 0, got ${show(seconds)}`,
    );
  };
}

/** Returns an edge's own delay for neighbors, and the shortest path's for other vertices (Infinity if there is none). */
function ofGraph(vertices: number, edges: readonly number[]): PairDelay {
  // The edges of vertex v are at the indexes from first[v] up to first[v + 1].
  const first = new Int32Array(vertices + 1);
  for (let at = 0; at < edges.length; at++) if (at % 3 < 2) first[edges[at]]++;
  for (let vertex = 1; vertex <= vertices; vertex++) first[vertex] += first[vertex - 1];
  const ends = new Int32Array(first[vertices]);
  const delays = new Float64Array(first[vertices]);
  for (let at = 0; at < edges.length; at += 3)
    for (let side = 0; side < 2; side++) {
      const index = --first[edges[at + side]];
      ends[index] = edges[at + 1 - side];
      delays[index] = edges[at + 2];
    }
  const shortestFrom = (start: number): Float64Array => {
    const best = new Float64Array(vertices).fill(Number.POSITIVE_INFINITY);
    const queue = new EventQueue();
    best[start] = 0;
    for (queue.push(0, start); queue.size > 0;) {
      const vertex = queue.pop();
      if (queue.time > best[vertex]) continue;
      for (let at = first[vertex]; at < first[vertex + 1]; at++) {
        const reached = best[vertex] + delays[at];
        if (reached >= best[ends[at]]) continue;
        best[ends[at]] = reached;
        queue.push(reached, ends[at]);
      }
    }
    return best;
  };
  const paths = new Memo<Float64Array>(Math.ceil(MAX_KEPT_PATHS / vertices));
  return (from, to) => {
    let direct = Number.POSITIVE_INFINITY;
    for (let at = first[from]; at < first[from + 1]; at++)
      if (ends[at] === to) direct = Math.min(direct, delays[at]);
    return direct < Number.POSITIVE_INFINITY ? direct : paths.get(from, () => shortestFrom(from))[to];
  };
}
