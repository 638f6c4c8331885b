/**
 * Tables and slow paths of the ziggurat method for sampling exponential and normal distributions.
 *
 * Source: Marsaglia & Tsang (2000), "The ziggurat method for generating random variables", J. Stat. Software
 * 5(8). As in Doornik (2005), "An improved ziggurat method to generate normal random samples", the bits that
 * select the layer are not reused in the value.
 *
 * The area under a decreasing density is divided into 256 horizontal layers of equal area. Layer 0 includes
 * the tail beyond r. A point to the left of the next layer's edge is always under the curve, so about 98% of
 * samples take only two table reads and one multiplication. The tables are computed at module load.
 */
import { millsRatio } from "../math/normal.ts";

/** The `RandomStream` methods that the slow paths use. */
interface Source {
  uniform(): number;
  exponential(): number;
}

/** An unnormalized decreasing density on [0, ∞), with f(0) = 1. */
interface Curve {
  density(x: number): number;
  inverse(y: number): number;
  /** Returns the integral of the density over (x, ∞). */
  tail(x: number): number;
  /** The published value of r, for which the layers have a total height of 1. */
  readonly tailStart: number;
}

const LAYERS = 256;
const TWO_53 = 2 ** 53;

const EXPONENTIAL: Curve = {
  density: (x) => Math.exp(-x),
  inverse: (y) => -Math.log(y),
  tail: (x) => Math.exp(-x),
  tailStart: 7.69711747013105,
};

const NORMAL: Curve = {
  density: (x) => Math.exp(-0.5 * x * x),
  inverse: (y) => Math.sqrt(-2 * Math.log(y)),
  tail: (x) => Math.exp(-0.5 * x * x) * millsRatio(x),
  tailStart: 3.6541528853610088,
};

/** Computes the layers' right edges x₀ … x₂₅₆. */
function edgesOf(curve: Curve): Float64Array {
  const r = curve.tailStart;
  const area = r * curve.density(r) + curve.tail(r);
  const edges = new Float64Array(LAYERS + 1);
  // Layer 0 is sampled as a rectangle of equal area. Points beyond r are replaced with a sample from the
  // tail.
  edges[0] = area / curve.density(r);
  edges[1] = r;
  let height = curve.density(r);
  for (let i = 1; i < LAYERS - 1; i++) {
    height += area / edges[i];
    edges[i + 1] = curve.inverse(height);
  }
  return edges;
}

/**
 * Packs four numbers per layer: width / 2^53, the next layer's edge, and the density at each of the two
 * edges.
 */
function layout(curve: Curve, edges: Float64Array): Float64Array {
  const table = new Float64Array(4 * LAYERS);
  for (let i = 0; i < LAYERS; i++) {
    table[4 * i] = edges[i] / TWO_53;
    table[4 * i + 1] = edges[i + 1];
    table[4 * i + 2] = curve.density(edges[i]);
    table[4 * i + 3] = curve.density(edges[i + 1]);
  }
  return table;
}

const exponentialEdges = edgesOf(EXPONENTIAL);
const normalEdges = edgesOf(NORMAL);

/** Ziggurat table for the exponential distribution. See `layout` for the format. */
export const exponentialTable: Float64Array = layout(EXPONENTIAL, exponentialEdges);
/** Ziggurat table for the right half of the normal distribution. */
export const normalTable: Float64Array = layout(NORMAL, normalEdges);
/** Start of the exponential tail: 7.69711747013105 (Marsaglia & Tsang 2000, section 4). */
export const exponentialTailStart: number = exponentialEdges[1];
/** Start of the normal tail: 3.6541528853610088 (Marsaglia & Tsang 2000, section 4). */
export const normalTailStart: number = normalEdges[1];

/**
 * Slow path of the exponential sampler, for a point at or beyond the next layer's edge.
 *
 * @returns the sample, or −1 if the point is above the curve and the caller must try again
 */
export function exponentialSlowPath(source: Source, layer: number, x: number): number {
  // The distribution is memoryless, so a sample from the tail is r plus a new sample.
  if (layer === 0) return exponentialTailStart + source.exponential();
  const low = exponentialTable[4 * layer + 2];
  const high = exponentialTable[4 * layer + 3];
  return low + source.uniform() * (high - low) < Math.exp(-x) ? x : -1;
}

/**
 * Slow path of the normal sampler, for a point at or beyond the next layer's edge.
 *
 * @returns the absolute value of the sample, or −1 if the caller must try again
 */
export function normalSlowPath(source: Source, layer: number, x: number): number {
  if (layer === 0) return normalTail(source);
  const low = normalTable[4 * layer + 2];
  const high = normalTable[4 * layer + 3];
  return low + source.uniform() * (high - low) < Math.exp(-0.5 * x * x) ? x : -1;
}

/**
 * Samples the tail of the normal distribution, beyond `normalTailStart`. Source: Marsaglia (1964),
 * "Generating a variable from the tail of the normal distribution".
 */
function normalTail(source: Source): number {
  for (;;) {
    const excess = source.exponential() / normalTailStart;
    if (2 * source.exponential() >= excess * excess) return normalTailStart + excess;
  }
}
