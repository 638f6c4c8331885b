/** Infers the results of the built-in methods of lists, without running the user's code. */
import {
  Closure,
  Collection,
  elementsOf,
  Foreign,
  onlyValue,
  pairsOf,
  UNKNOWN,
  union,
  type Value,
  type Values,
} from "./code-values.ts";

/** The methods whose result has the same elements, or some of them. */
const SELECTING = ["concat", "filter", "reverse", "slice", "sort", "toReversed", "toSorted", "values"];
/** The methods that return one element. */
const PICKING = ["at", "find", "findLast", "pop", "shift"];
/** The methods that leave out the elements for which a function returns false. */
const TESTING = ["filter", "find", "findLast"];
/** The methods that change the positions in a list. */
const REORDERING = ["pop", "push", "reverse", "shift", "sort", "splice", "unshift"];

/** Follows the functions that a method receives. */
export interface Callbacks {
  own(callback: Closure, element: Value): Values;
  foreign(callback: Foreign, elements: Values): Values;
}

/** Returns the elements that a method works on. `at` and `slice` select some, if their positions are known. */
function elementsFor(list: Collection, name: string, args: readonly Values[]): Values {
  if (name === "concat") return union(list.all(), elementsOf(args.flat()));
  const positions = args.map(onlyValue);
  const isSelected = list.isOrdered && ["at", "slice"].includes(name);
  if (!isSelected || !positions.every((one) => typeof one === "number")) return list.all();
  const elements = [...list.members.values()];
  return name === "at" ? (elements.at(positions[0]) ?? []) : union(...elements.slice(...positions));
}

/** Returns the result of a built-in method, or undefined for any other method. */
export function listMethod(
  list: Collection,
  name: string,
  args: readonly Values[],
  follow: Callbacks,
): Values | undefined {
  if (list.members.has(name) || !(name in Array.prototype)) return undefined;
  if (name === "push" || name === "unshift") for (const values of args) list.push(values);
  if (REORDERING.includes(name)) list.isOrdered = false;
  if (name === "entries") return [pairsOf([list])];
  const all = elementsFor(list, name, args);
  const rejected = new Set<Value>();
  const resultsOf = (callback: Value): Values => {
    if (callback instanceof Foreign) return follow.foreign(callback, all);
    if (!(callback instanceof Closure)) return [];
    return (all.length > 0 ? all : [UNKNOWN]).flatMap((element) => {
      const results = follow.own(callback, element);
      if (onlyValue(results) === false && TESTING.includes(name)) rejected.add(element);
      return results;
    });
  };
  const results = args.flat().flatMap(resultsOf);
  if (name === "map") return [Collection.of(results)];
  if (name === "flatMap")
    return [Collection.of(results.flatMap((one) => (one instanceof Collection ? one.all() : one)))];
  const kept = all.filter((element) => !rejected.has(element));
  return SELECTING.includes(name) ? [Collection.of(kept)] : PICKING.includes(name) ? kept : [UNKNOWN];
}
