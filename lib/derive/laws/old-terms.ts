/** The expressions in the cluster size, and in integer settings, from which counts are composed. */
import { loadMathjs } from "../../formula/mathjs.ts";
import { inputName } from "../algebra/symbols.ts";
import type { Shape } from "../trace/subject.ts";

export interface Term {
  /** The expression, in the syntax of `defineModel`. */
  readonly text: string;
  /** How unusual the term is. Among sums that fit, the one with the lowest total wins. */
  readonly complexity: number;
  /** True if the term is safe to extrapolate when it fits only approximately. */
  readonly isSmooth: boolean;
}

type Row = readonly [text: string, complexity: number, isSmooth?: true];

/** Depth of a complete tree with `nodes` nodes. The argument of the logarithm is never an exact power. */
const treeDepth = (fanOut: string): string => `floor(log((${fanOut} - 1) * nodes + 0.5) / log(${fanOut}))`;

const IN_NODES: readonly Row[] = [
  ["1", 1, true],
  ["nodes - 1", 1.1, true],
  ["nodes", 1.2, true],
  ["floor(nodes / 2)", 1.5, true],
  ["nodes - 2", 1.6],
  ["floor((nodes - 1) / 2)", 1.9],
  ["nodes * (nodes - 1)", 2, true],
  ["(nodes - 1) ^ 2", 2.2],
  // Byzantine fault tolerance: the number of faults, and two ways to size a quorum.
  ["floor((nodes - 1) / 3)", 2],
  ["floor(2 * nodes / 3)", 2.2],
  ["ceil((nodes + floor((nodes - 1) / 3) + 1) / 2)", 2.6],
  // Fast quorums of Fast Paxos and EPaxos.
  ["ceil(3 * nodes / 4)", 2.2],
  ["floor((floor((nodes - 1) / 2) + 1) / 2)", 2.8],
  // Probabilities that a randomly chosen node is, or is not, a particular one.
  ["(nodes - 1) / nodes", 2, true],
  ["1 / nodes", 2.1, true],
  ["1 / (nodes - 1)", 2.2, true],
  ["(nodes - 1) ^ 2 / nodes", 2.6],
  // Trees, hypercubes, and grids.
  ["floor(log(nodes) / log(2))", 2, true],
  ["ceil(log(nodes) / log(2))", 2.1],
  ["floor(log(nodes + 1) / log(2))", 2.5],
  ["floor(log(nodes - 1) / log(2))", 2.6],
  ["floor(log(floor(nodes / 2) + 1) / log(2))", 2.8],
  ["floor(log(2 * nodes) / log(3))", 2.4],
  ["floor(log(3 * nodes) / log(4))", 2.4],
  ["log(nodes)", 2.9, true],
  ["nodes * ceil(log(nodes) / log(2))", 3],
  ["ceil(sqrt(nodes))", 2.5],
  ["floor(sqrt(nodes))", 2.5],
  ["sqrt(nodes)", 2.9, true],
  // Fan-outs and replication factors that small clusters cannot reach.
  ["min(nodes - 1, 2)", 2.6],
  ["min(nodes - 1, 3)", 2.6],
  ["min(nodes - 1, 4)", 2.7],
  // The number of children of the root's first child.
  ["min(max(nodes - 3, 0), 2)", 2.7],
  ["min(max(nodes - 4, 0), 3)", 2.7],
  ["min(max(nodes - 5, 0), 4)", 2.8],
  ["nodes * floor(nodes / 2)", 2.8],
  ["nodes * floor((nodes - 1) / 3)", 2.9],
];

const inSetting = (name: string): Row[] => [
  [`${name} - 1`, 1.2, true],
  [name, 1.25, true],
  [`floor(${name} / 2)`, 2],
  [`${name} / nodes`, 2.2, true],
  [`(${name} - 1) / nodes`, 2.3],
  [`${name} * (${name} - 1)`, 2.3],
  [`nodes * ${name}`, 2.4],
  [`(nodes - 1) / ${name}`, 2.3, true],
  [`ceil((nodes - 1) / ${name})`, 2.4],
  [`floor((nodes - 1) / ${name})`, 2.4],
  [`min(nodes - 1, ${name})`, 2.3],
  [`min(max(nodes - 1 - ${name}, 0), ${name})`, 2.7],
  [treeDepth(name), 2.6],
  [`${name} * ${treeDepth(name)}`, 3],
];

/** Terms in a setting that follows the cluster size in a way that no short expression describes. */
const inDerivedSetting = (name: string): Row[] => [
  [`${name} - 1`, 1.7, true],
  [name, 1.75, true],
  [`(nodes - 1) / ${name}`, 2.3, true],
  [`ceil((nodes - 1) / ${name})`, 2.4],
  [`nodes * ${name}`, 3],
];

/** Lists the terms for the settings of a shape, of which `variables` are independent of the cluster size. */
export function termsFor({ nodes: _, ...settings }: Shape, variables: readonly string[]): Term[] {
  const own = Object.keys(settings).flatMap((name) =>
    (variables.map(inputName).includes(name) ? inSetting : inDerivedSetting)(name),
  );
  return [...IN_NODES, ...own].map(([text, complexity, isSmooth = false]) => ({
    text,
    complexity,
    isSmooth,
  }));
}

const compiled = new Map<string, { evaluate(scope: object): unknown }>();

/** Evaluates an expression in the syntax of `defineModel`. */
export function evaluated(text: string, scope: Readonly<Record<string, number>>): number {
  const code = compiled.get(text) ?? loadMathjs().compile(text);
  compiled.set(text, code);
  return Number(code.evaluate(scope));
}
