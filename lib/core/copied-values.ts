/** The format in which a user's functions and values reach a worker, and the code that rebuilds them there. */

/** A JSON primitive, or the index of an entry in a list. */
export type Reference = string | number | boolean | null | readonly [index: number];

/** A property. One that is not a plain field also has the rest of its descriptor. */
export type Property = readonly [
  key: Reference,
  value: Reference,
  descriptor?: Omit<PropertyDescriptor, "get" | "set"> & {
    readonly get?: Reference;
    readonly set?: Reference;
  },
];

/** How to create a value, before its contents are filled in. */
export type Recipe =
  | readonly [kind: "undefined" | "object" | "Array" | "Map" | "Set" | "WeakMap" | "WeakSet"]
  | readonly [kind: "number" | "bigint" | "symbol" | "sharedSymbol" | "bytes" | "Buffer", text: string]
  /** A member of another value, or of the values that every worker has if `owner` is null. */
  | readonly [kind: "member", owner: Reference, ...path: string[]]
  | readonly [kind: "new", type: string, ...given: Reference[]]
  | readonly [kind: "function", program: number, maker: number, parent: Reference];

/**
 * A list, or an object of plain fields, in the short form that the many rows of a user's table need. The shape of an
 * object is the index of an entry that holds its prototype and its keys. That of a list is -1.
 */
export type PlainEntry = readonly [shape: number, ...fields: Reference[]];

export const isPlainEntry = (entry: Entry | PlainEntry): entry is PlainEntry => Array.isArray(entry);

export interface Entry {
  recipe: Recipe;
  prototype?: Reference;
  /** The elements of an array or set, a map's keys and values in turn, or a function's captured variables. */
  items?: Reference[];
  properties?: Property[];
  lock?: "freeze" | "preventExtensions";
  /** The keys of the plain entries that have this one as their shape. */
  keys?: string[];
}

/**
 * Evaluates a function's source. Returns the function, or an object that holds it if it is a method, and a
 * setter for the variables that it captures.
 */
export type Maker = (parent: unknown) => readonly [made: unknown, capture: (values: unknown[]) => void];

const bytesOf = (base64: string): Uint8Array => {
  if (typeof Buffer !== "undefined") {
    const bytes = Buffer.alloc(Buffer.byteLength(base64, "base64"));
    bytes.write(base64, "base64");
    return new Uint8Array(bytes.buffer);
  }
  const text = atob(base64);
  return new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
};

/**
 * Rebuilds the value of each entry.
 *
 * @param common the values that every worker has. `host` has the built-in constructors.
 * @param values those that exist already, and need no change. The others are added.
 */
export function rebuild(
  entries: readonly (Entry | PlainEntry)[],
  programs: readonly Maker[][],
  common: { readonly host: object },
  values = new Array<unknown>(entries.length),
): unknown[] {
  const missing = indexesWhere(entries, (i) => values[i] === undefined);
  const setters = new Map<number, (values: unknown[]) => void>();
  const read = (reference: Reference = null): unknown => {
    if (reference === null || typeof reference !== "object") return reference;
    const i = reference[0];
    const entry = entries[i];
    values[i] ??= isPlainEntry(entry) ? (entry[0] < 0 ? [] : {}) : create(entry.recipe, i);
    return values[i];
  };
  function create(recipe: Recipe, i: number): unknown {
    switch (recipe[0]) {
      case "undefined":
        return undefined;
      case "object":
        return {};
      case "number":
        return Number(recipe[1]);
      case "bigint":
        return BigInt(recipe[1]);
      case "symbol":
        return Symbol(recipe[1]);
      case "sharedSymbol":
        return Symbol.for(recipe[1]);
      case "bytes":
        return bytesOf(recipe[1]).buffer;
      case "Buffer":
        return bytesOf(recipe[1]);
      case "member":
        return (recipe.slice(2) as string[]).reduce(
          (owner, key) => Reflect.get(owner, key),
          read(recipe[1]) ?? common,
        );
      case "function": {
        const [made, capture] = programs[recipe[1]][recipe[2]](read(recipe[3]));
        setters.set(i, capture);
        return typeof made === "function" ? made : onlyMethodOf(made as object);
      }
      case "new":
        return Reflect.construct(
          Reflect.get(common.host, recipe[1]),
          (recipe.slice(2) as Reference[]).map(read),
        );
      default:
        return Reflect.construct(Reflect.get(common.host, recipe[0]), []);
    }
  }
  for (const i of missing) {
    const entry = entries[i];
    const value = read([i]) as Record<string, unknown>;
    if (isPlainEntry(entry)) {
      const shape = entries[entry[0]] as Entry | undefined;
      for (let at = 1; at < entry.length; at++) value[shape?.keys?.[at - 1] ?? at - 1] = read(entry[at]);
      if (shape?.prototype !== undefined || shape?.lock) fill(value, shape, read);
    } else fill(value, entry, read, setters.get(i));
  }
  return values;
}

export function indexesWhere({ length }: readonly unknown[], holds: (index: number) => boolean): number[] {
  const found: number[] = [];
  for (let i = 0; i < length; i++) if (holds(i)) found.push(i);
  return found;
}

/** Gives a new value its contents. A function takes its variables through `capture`. */
function fill(
  value: object,
  entry: Entry,
  read: (reference?: Reference) => unknown,
  capture?: (values: unknown[]) => void,
): void {
  const items = entry.items?.map(read) ?? [];
  if (capture) capture(items);
  else addItems(value, items);
  for (const [key, field, descriptor] of entry.properties ?? []) {
    const { get, set, ...flags } = descriptor ?? { writable: true, enumerable: true, configurable: true };
    const content = get === undefined ? { value: read(field) } : { get: read(get), set: read(set) };
    Object.defineProperty(value, read(key) as PropertyKey, { ...flags, ...content } as PropertyDescriptor);
  }
  if (entry.prototype !== undefined) Object.setPrototypeOf(value, read(entry.prototype) as object | null);
  if (entry.lock !== undefined) Reflect.apply(Object[entry.lock], Object, [value]);
}

function onlyMethodOf(holder: object): unknown {
  const { value, get, set } = Object.getOwnPropertyDescriptor(holder, Reflect.ownKeys(holder)[0]) ?? {};
  return value ?? get ?? set;
}

function addItems(value: object, items: readonly unknown[]): void {
  if (Array.isArray(value)) for (const item of items) value.push(item);
  else if (value instanceof Set || value instanceof WeakSet)
    for (const item of items) value.add(item as object);
  else for (let i = 0; i < items.length; i += 2) (value as Map<unknown, unknown>).set(items[i], items[i + 1]);
}
