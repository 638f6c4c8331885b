/** Represents the values in a user's code before it runs, and evaluates the built-ins that make paths of them. */
import { dirname, isAbsolute, join } from "node:path";
import type ts from "typescript";

/** Stands for an unknown value, or for an unknown part of a string. No path can contain it. */
export const UNKNOWN = "\0";
/** Starts an absolute path that the code computed from its own location, and that therefore moves with the code. */
export const ANCHOR = "\u0001";
/** The most alternatives that are kept for one string. */
const MAX_ALTERNATIVES = 1000;

/** An object, an array, a class, or a module. */
export class Collection {
  readonly members = new Map<string, Values>();
  /** Whether it is a list whose elements are known to be at their positions. */
  isOrdered = false;

  static of(items: Values): Collection {
    const list = new Collection();
    for (const item of items) list.push([item]);
    return list;
  }

  add(key: string, values: Values): void {
    this.members.set(key, union(this.members.get(key) ?? [], values));
  }

  push(values: Values): void {
    this.add(String(this.members.size), values);
  }

  all(): Values {
    return union(...this.members.values());
  }
}

export interface Scope {
  readonly names: Map<string, Values>;
  readonly outer?: Scope;
}

/** One of the user's functions. */
export class Closure {
  readonly node: ts.FunctionLikeDeclaration;
  readonly scope: Scope;

  constructor(node: ts.FunctionLikeDeclaration, scope: Scope) {
    this.node = node;
    this.scope = scope;
  }
}

/** A value that comes from outside the user's code. */
export class Foreign {
  /** The package or Node module, without `node:`. It is empty for a global or an unknown origin. */
  readonly module: string;
  /** The name of the export or the property. It is empty for the result of a call. */
  readonly name: string;

  constructor(module: string, name = "") {
    this.module = module;
    this.name = name;
  }
}

export type Value = string | number | boolean | Collection | Closure | Foreign;
/** All values that an expression may have. */
export type Values = readonly Value[];

export const union = (...lists: readonly Values[]): Values => [...new Set(lists.flat())];

/** Returns the elements of each collection. Any other value has unknown elements of its own origin. */
export const elementsOf = (values: Values): Values =>
  union(
    ...values.map((value) =>
      value instanceof Collection ? value.all() : [value instanceof Foreign ? value : UNKNOWN],
    ),
  );

export const textOf = (value: Value): string => (typeof value === "object" ? UNKNOWN : String(value));

/** Applies a function to each combination of its arguments' texts. */
export function combined(parts: readonly Values[], combine: (...texts: string[]) => string): Values {
  if (parts.reduce((count, { length }) => count * length, 1) > MAX_ALTERNATIVES) return [UNKNOWN];
  const rows = parts.reduce<string[][]>(
    (starts, part) => starts.flatMap((start) => part.map((value) => [...start, textOf(value)])),
    [[]],
  );
  return union(rows.map((row) => combine(...row)));
}

/** Whether the whole of a value is known. */
const isKnown = (value: Value): value is string | number | boolean =>
  typeof value !== "object" && !String(value).includes(UNKNOWN);

/** Returns the value of an expression, if it has only one and that is known. */
export const onlyValue = (values: Values): string | number | boolean | undefined =>
  values.length === 1 && isKnown(values[0]) ? values[0] : undefined;

/** The methods of strings that are cheap for any arguments, and have no effects. */
const STRING_METHODS =
  "at endsWith includes replace replaceAll slice split startsWith toLowerCase toString toUpperCase trim".split(
    " ",
  );

/** Returns the result of a method of a string, or undefined unless all that it depends on is known. */
export function stringMethod(owner: string, name: string, args: readonly Values[]): Values | undefined {
  if (name === "toString") return [owner];
  const given = args.map(onlyValue);
  if (!STRING_METHODS.includes(name) || !isKnown(owner) || given.includes(undefined)) return undefined;
  const result: Value | string[] =
    Reflect.apply(Reflect.get(String.prototype, name), owner, given) ?? UNKNOWN;
  return [Array.isArray(result) ? Collection.of(result) : result];
}

/** Copies the members of some objects into another one. They replace its own, unless there are several alternatives. */
export function copyMembers(into: Collection, from: Values): void {
  for (const [key, values] of entriesOf(from))
    if (from.length === 1 && key !== UNKNOWN) into.members.set(key, values);
    else into.add(key, values);
}

/** Returns the pairs of a key and its values, as `Object.entries` does. */
export const pairsOf = (values: Values): Collection =>
  Collection.of(
    entriesOf(values).map(([key, inner]) => {
      const pair = Collection.of([key]);
      pair.push(inner);
      return pair;
    }),
  );

const isRooted = (path: string): boolean => path.startsWith(ANCHOR) || isAbsolute(path);
const resolved = (...parts: string[]): string =>
  parts.reduce((base, part) => (isRooted(part) ? part : join(base, part)), ".");

type BuiltIn = (args: readonly Values[]) => Values;
const same: BuiltIn = ([first = []]) => first;

/** The functions whose results can be known, by module and name. A file's URL is represented by its path. */
export const BUILT_INS: Readonly<Record<string, BuiltIn>> = {
  "path.join": (args) => combined(args, join),
  "path.resolve": (args) => combined(args, resolved),
  "path.dirname": (args) => combined(args, dirname),
  "path.normalize": same,
  "url.fileURLToPath": same,
  "url.pathToFileURL": same,
  "process.cwd": () => ["."],
  "module.createRequire": () => [new Foreign("", "require")],
  ".URL": (args) => combined(args, (path, base = "") => resolved(dirname(base), path)),
  ".String": same,
  ".Set": ([first = [new Collection()]]) => first,
  ".Map": ([first = [new Collection()]]) => first,
  "Array.from": same,
  "Promise.all": same,
  "Promise.resolve": same,
  "Object.freeze": same,
  "Object.values": same,
  "Object.keys": ([first = []]) => [Collection.of(entriesOf(first).map(([key]) => key))],
  "Object.entries": ([first = []]) => [pairsOf(first)],
  "Object.assign": ([first = [], ...others]) => {
    for (const into of first)
      if (into instanceof Collection) for (const from of others) copyMembers(into, from);
    return first;
  },
};

export const entriesOf = (values: Values): (readonly [string, Values])[] =>
  values.flatMap((value): (readonly [string, Values])[] =>
    value instanceof Collection ? [...value.members] : [[UNKNOWN, [UNKNOWN]] as const],
  );

/** A string in an argument. */
export interface Text {
  /** It may start with `ANCHOR` and contain `UNKNOWN`. */
  readonly text: string;
  /** The names of the properties that hold it, outermost first. Positions in arrays are left out. */
  readonly keys: readonly string[];
}

/** Lists the strings and functions in some values, at any depth. */
export function* leavesOf(
  values: Values,
  keys: readonly string[] = [],
  seen = new Set<Collection>(),
): Generator<Text | Closure> {
  for (const value of values) {
    if (value instanceof Closure) yield value;
    else if (!(value instanceof Collection)) yield { text: textOf(value), keys };
    else if (!seen.has(value)) {
      seen.add(value);
      for (const [key, inner] of value.members)
        yield* leavesOf(inner, Number.isInteger(Number(key)) ? keys : [...keys, key], seen);
    }
  }
}
