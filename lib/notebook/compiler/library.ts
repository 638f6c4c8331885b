/** Type declarations for JavaScript built-ins that are newer than the kernel's compiler (2023). */

const TYPED = ["Int8", "Uint8", "Uint8Clamped", "Int16", "Uint16", "Int32", "Uint32", "Float32", "Float64"];
const COPYING =
  "toReversed(): T[]; toSorted(compare?: (a: T, b: T) => number): T[]; toSpliced(start: number, count?: number, ...items: T[]): T[]; with(index: number, value: T): T[];";

const DECLARATIONS = [
  `interface ReadonlyArray<T> { ${COPYING} }`,
  `interface Array<T> { ${COPYING} }`,
  ...TYPED.map(
    (name) =>
      `interface ${name}Array { toReversed(): ${name}Array; toSorted(compare?: (a: number, b: number) => number): ${name}Array; with(index: number, value: number): ${name}Array; }`,
  ),
  "interface ArrayConstructor { fromAsync<T>(items: AsyncIterable<T> | Iterable<T>): Promise<Awaited<T>[]>; }",
  "interface ObjectConstructor { groupBy<K extends PropertyKey, T>(items: Iterable<T>, key: (item: T, index: number) => K): Partial<Record<K, T[]>>; }",
  "interface MapConstructor { groupBy<K, T>(items: Iterable<T>, key: (item: T, index: number) => K): Map<K, T[]>; }",
  "interface Map<K, V> { getOrInsert(key: K, value: V): V; getOrInsertComputed(key: K, make: (key: K) => V): V; }",
  "interface PromiseConstructor { withResolvers<T>(): { promise: Promise<T>; resolve: (value: T | PromiseLike<T>) => void; reject: (reason?: any) => void }; }",
  "interface RegExpConstructor { escape(text: string): string; }",
  "interface Set<T> { union<U>(other: Set<U>): Set<T | U>; intersection<U>(other: Set<U>): Set<T & U>; difference<U>(other: Set<U>): Set<T>; symmetricDifference<U>(other: Set<U>): Set<T | U>; isSubsetOf(other: Set<unknown>): boolean; isSupersetOf(other: Set<unknown>): boolean; isDisjointFrom(other: Set<unknown>): boolean; }",
  // Node's types build on these.
  "interface SymbolConstructor { readonly dispose: unique symbol; readonly asyncDispose: unique symbol; }",
  "interface Disposable { [Symbol.dispose](): void; }",
  "interface AsyncDisposable { [Symbol.asyncDispose](): PromiseLike<void>; }",
  "interface IteratorObject<T, End = unknown, Next = unknown> extends Iterator<T, End, Next> { [Symbol.iterator](): IteratorObject<T, End, Next>; }",
  "interface AsyncIteratorObject<T, End = unknown, Next = unknown> extends AsyncIterator<T, End, Next> { [Symbol.asyncIterator](): AsyncIteratorObject<T, End, Next>; }",
  "type BuiltinIteratorReturn = undefined;",
];

/** Returns the text of a file of types, with the newer built-ins if it is the compiler's standard library. */
export const withNewBuiltins = (path: string, text: string | undefined): string | undefined =>
  path.endsWith("/lib.es2022.d.ts")
    ? `/// <reference lib="es2023.array" />\n${text}\n${DECLARATIONS.join("\n")}\n`
    : text;
