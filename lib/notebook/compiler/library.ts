/**
 * Type declarations for JavaScript built-ins that are newer than the kernel's compiler (2023), plus two
 * polyfills for Node 20.
 */

/** Returns declarations for the ECMAScript 2023 and 2024 built-ins that this Node version supports. */
export function modernBuiltinTypes(): string {
  const typed = ["Int8", "Uint8", "Uint8Clamped", "Int16", "Uint16", "Int32", "Uint32", "Float32", "Float64"];
  return [
    "interface ReadonlyArray<T> { toReversed(): T[]; toSorted(compare?: (a: T, b: T) => number): T[]; toSpliced(start: number, count?: number, ...items: T[]): T[]; with(index: number, value: T): T[]; }",
    "interface Array<T> { toReversed(): T[]; toSorted(compare?: (a: T, b: T) => number): T[]; toSpliced(start: number, count?: number, ...items: T[]): T[]; with(index: number, value: T): T[]; }",
    ...typed.map(
      (name) =>
        `interface ${name}Array { toReversed(): ${name}Array; toSorted(compare?: (a: number, b: number) => number): ${name}Array; with(index: number, value: number): ${name}Array; }`,
    ),
    "interface ObjectConstructor { groupBy<K extends PropertyKey, T>(items: Iterable<T>, key: (item: T, index: number) => K): Partial<Record<K, T[]>>; }",
    "interface MapConstructor { groupBy<K, T>(items: Iterable<T>, key: (item: T, index: number) => K): Map<K, T[]>; }",
    ...("withResolvers" in Promise
      ? [
          "interface PromiseConstructor { withResolvers<T>(): { promise: Promise<T>; resolve: (value: T | PromiseLike<T>) => void; reject: (reason?: any) => void }; }",
        ]
      : []),
    ...("union" in Set.prototype
      ? [
          "interface Set<T> { union<U>(other: Set<U>): Set<T | U>; intersection<U>(other: Set<U>): Set<T & U>; difference<U>(other: Set<U>): Set<T>; symmetricDifference<U>(other: Set<U>): Set<T | U>; isSubsetOf(other: Set<unknown>): boolean; isSupersetOf(other: Set<unknown>): boolean; isDisjointFrom(other: Set<unknown>): boolean; }",
        ]
      : []),
    "",
  ].join("\n");
}

/** Polyfills `Object.groupBy` and `Map.groupBy`, which Node 20 lacks. */
export function installPolyfills(): void {
  const groups = <T>(items: Iterable<T>, key: (item: T, index: number) => unknown): Map<unknown, T[]> => {
    const found = new Map<unknown, T[]>();
    let index = 0;
    for (const item of items) {
      const group = key(item, index++);
      const members = found.get(group);
      if (members === undefined) found.set(group, [item]);
      else members.push(item);
    }
    return found;
  };
  const polyfill = (owner: object, groupBy: unknown): void => {
    if (!("groupBy" in owner))
      Object.defineProperty(owner, "groupBy", { value: groupBy, configurable: true, writable: true });
  };
  polyfill(Map, groups);
  polyfill(Object, <T>(items: Iterable<T>, key: (item: T, index: number) => PropertyKey) => {
    const named = (item: T, index: number): PropertyKey => {
      const name = key(item, index);
      return typeof name === "symbol" ? name : String(name);
    };
    const result = Object.create(null) as Record<PropertyKey, T[]>;
    for (const [name, members] of groups(items, named)) result[name as PropertyKey] = members;
    return result;
  });
}
