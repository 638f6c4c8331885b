/**
 * Copies a value with everything that it refers to, including the current values of the variables that its
 * functions have captured. None of the user's code runs, so no side effect is repeated.
 */
import { types } from "node:util";
import type { Entry, PlainEntry, Property, Recipe, Reference } from "../../core/copied-values.ts";
import type { Closure, Inspector } from "./closures.ts";
import { type FunctionSource, readFunction, type Use } from "./function-source.ts";
import { COMMON_VALUES } from "./load-protocol.ts";
import { changedValues, loadedValues } from "./public-values.ts";

/** A variable that a function has captured. */
export interface Captured {
  readonly name: string;
  /** Identifies its declaration. Two calls of one factory have different variables with the same key. */
  readonly key: string;
  readonly value: unknown;
  /** Whether it was declared at the top level of a file or cell, so that its key is unique. */
  readonly isTopLevel: boolean;
  readonly isAssigned: boolean;
  /** A copy of all variables in its scope. */
  readonly scope: Readonly<Record<string, unknown>>;
}

export interface CopiedFunction extends Pick<Closure, "script" | "location"> {
  readonly original: object;
  /** The variable through which it was reached. */
  readonly via: string;
  readonly source: FunctionSource;
  readonly variables: readonly Captured[];
  /** Its entry, whose recipe is set once the programs are laid out. */
  readonly entry: Entry;
  readonly parent: Reference;
}

/** The enumerable globals that Node defines. Any other enumerable global was set by the user. */
const NODE_GLOBALS =
  /^(?:(?:set|clear)(?:Immediate|Interval|Timeout)|queueMicrotask|structuredClone|atob|btoa|performance|fetch|crypto|navigator|__tslab__)$/;
/** The globals whose members a function may capture, as in `const { max } = Math`. */
const HOST_NAMES =
  /^(?:Object|Function|\w*Array|ArrayBuffer|Buffer|DataView|Math|JSON|Reflect|Number|BigInt|String|Boolean|Symbol|Date|RegExp|(?:Weak)?(?:Map|Set)|\w*Error|console|parse\w+|is\w+|structuredClone)$/;
const THREAD_STATE: readonly unknown[] = [globalThis, process, process.env];
/** The host's functions whose results do not follow from the seed. */
const UNSEEDED = ["Math.random", "crypto.getRandomValues", "Date", "Date.now", "performance.now"];
/** The members in which a function outside strict mode shows its running call. */
const OF_A_CALL = ["arguments", "caller"];
const MAX_FUNCTIONS = 5000;
const LONG_LIST = 1000;
export const DEFINITION = "its definition";
/** Holds the place of a value that has not been described yet. */
const PENDING: PlainEntry = [-1];

const isObject = (value: unknown): value is object => Object(value) === value;
const kernel = (): { readonly exports?: object; readonly stopped?: object } =>
  Reflect.get(globalThis, "__tslab__") ?? {};

/** Whether only the members that a function names are copied, because the others are none of its concern. */
const isNamespace = (value: unknown): value is Record<string, unknown> =>
  isObject(value) &&
  (THREAD_STATE.includes(value) ||
    value === kernel().exports ||
    types.isModuleNamespaceObject(value) ||
    Object.hasOwn(value, "__esModule"));

/** The latest paths. They are stale once the library has registered its public values, or the user has changed one. */
let known:
  | { readonly values: unknown; readonly changed: string; readonly paths: Map<unknown, string[]> }
  | undefined;

function commonPaths(): Map<unknown, string[]> {
  const values = loadedValues();
  const changed = [...changedValues().keys()].join();
  if (known === undefined || known.values !== values || known.changed !== changed)
    known = { values, changed, paths: findCommonPaths() };
  return known.paths;
}

/** Maps each function, object, and symbol that every worker has to its path in `COMMON_VALUES`. */
function findCommonPaths(): Map<unknown, string[]> {
  const paths = new Map<unknown, string[]>();
  const add = (value: unknown, path: string[], depth: number): void => {
    if (paths.has(value) || !(isObject(value) || typeof value === "symbol")) return;
    paths.set(value, path);
    if (depth === 0) return;
    for (const [key, field] of Object.entries(Object.getOwnPropertyDescriptors(value)))
      if (!OF_A_CALL.includes(key)) add(field.value, [...path, key], depth - 1);
  };
  for (const name of Object.getOwnPropertyNames(globalThis))
    if (HOST_NAMES.test(name) && (NODE_GLOBALS.test(name) || !Object.keys(globalThis).includes(name)))
      add(Reflect.get(globalThis, name), ["host", name], 2);
  for (const [name, value] of Object.entries(COMMON_VALUES.library)) add(value, ["library", name], 1);
  for (const [name, value] of Object.entries(COMMON_VALUES.protocols)) add(value, ["protocols", name], 2);
  // A changed object is copied. Its stand-in only names the members that it began with.
  const pristine = { ...loadedValues(), ...Object.fromEntries(changedValues()) };
  for (const [name, value] of Object.entries(pristine)) add(value, ["api", name], 2);
  return paths;
}

/** Copies values into a list of entries. Throws an error that names the first value which cannot be copied. */
export class Copier {
  readonly entries: (Entry | PlainEntry)[] = [];
  /** See `CopiedProtocol.variables`. The name is empty for the members of a module or a notebook. */
  readonly variables: [from: number, name: string][] = [];
  readonly functions: CopiedFunction[] = [];
  /** The names of the unseeded functions that the copy uses. */
  readonly unseeded = new Set<string>();
  /** Whether the copy names one of the library's public values that a worker's own code lacks. */
  namesApi = false;
  private readonly paths = commonPaths();
  private readonly inspector: Inspector;
  private readonly indexes = new Map<unknown, number>();
  /** The value behind each entry. */
  private readonly originals: unknown[] = [];
  /** The index of the entry for each shape of plain object. */
  private readonly shapes = new Map<string, number>();
  private lastShape = 0;
  private readonly sources = new Map<string, FunctionSource>();
  /** The used members of each namespace. */
  private readonly parts = new Map<object, { readonly entry: Entry; readonly keys: Set<string> }>();
  private readonly checkedPrototypes = new Set<unknown>([null, Object.prototype]);
  /** The variable through which the current value was reached. */
  private variable = DEFINITION;

  private readonly hasLibrary: boolean;

  /** @param hasLibrary false if the copy must include the parts of Protolab that it uses */
  constructor(inspector: Inspector, root: object, hasLibrary = true) {
    this.inspector = inspector;
    this.hasLibrary = hasLibrary;
    this.refer(root);
    for (let done = 0, reached = 0; done < this.entries.length; this.addWeakItems())
      for (; done < this.entries.length; done++) {
        if (this.variables[reached + 1]?.[0] === done) reached++;
        this.variable = this.variables[reached][1];
        if (this.entries[done] === PENDING) this.entries[done] = this.describe(this.originals[done]);
      }
  }

  /** Adds an entry for a value, and returns its index. */
  private add(value: unknown, entry: Entry | PlainEntry, variable = this.variable): number {
    const index = this.entries.push(entry) - 1;
    if (this.variables.at(-1)?.[1] !== variable) this.variables.push([index, variable]);
    this.indexes.set(value, index);
    this.originals.push(value);
    return index;
  }

  private refuse(what: string): never {
    throw new Error(`${this.variable} uses ${what}`);
  }

  private refer(value: unknown): Reference {
    if (value === null || typeof value === "string" || typeof value === "boolean") return value;
    // A map cannot tell -0 from 0, but 0 never gets an entry.
    if (typeof value === "number" && Number.isFinite(value) && !Object.is(value, -0)) return value;
    return [this.indexes.get(value) ?? this.add(value, PENDING)];
  }

  private describe(value: unknown): Entry | PlainEntry {
    const entry: Entry = { recipe: ["object"] };
    const common = this.paths.get(value);
    const path = this.hasLibrary || common?.[0] === "host" ? common : undefined;
    if (path?.[0] === "api") this.namesApi = true;
    if (path?.[0] === "host") this.noteHostUse(path.slice(1));
    if (path !== undefined) entry.recipe = ["member", null, ...path];
    else if (!isObject(value)) entry.recipe = primitiveRecipe(value);
    else if (THREAD_STATE.includes(value)) this.refuse("the whole process or its environment");
    else if (value === kernel().stopped) entry.recipe = ["new", "Int32Array", 1];
    else if (types.isProxy(value)) this.refuse("a Proxy");
    else if (typeof value === "function") this.describeFunction(value, entry);
    else return this.describeObject(value, entry);
    return entry;
  }

  private noteHostUse(path: readonly string[]): void {
    if (UNSEEDED.includes(path.join("."))) this.unseeded.add(path.join("."));
  }

  private describeObject(value: object, entry: Entry): Entry | PlainEntry {
    const owner: unknown = Object.getOwnPropertyDescriptor(value, "constructor")?.value;
    if (typeof owner === "function" && owner.prototype === value && /^class\b/.test(String(owner))) {
      entry.recipe = ["member", this.refer(owner), "prototype"];
      entry.properties = this.propertiesOf(value, Reflect.ownKeys(value), owner);
      return entry;
    }
    const prototype: unknown = Object.getPrototypeOf(value);
    if (!this.checkedPrototypes.has(prototype) && this.hasPrivateMembers(prototype))
      this.refuse("an object with private fields or methods");
    this.checkedPrototypes.add(prototype);
    if (prototype !== Object.prototype) entry.recipe = this.recipeOf(value);
    if (prototype !== Object.prototype && prototype !== Array.prototype)
      entry.prototype = this.refer(prototype);
    if (!Object.isExtensible(value)) entry.lock = Object.isFrozen(value) ? "freeze" : "preventExtensions";
    // Code that is stored with a system keeps the long form, which every release reads.
    const plain = this.hasLibrary && this.plainEntry(value, entry);
    if (plain) return plain;
    let keys = types.isTypedArray(value) ? [] : Reflect.ownKeys(value);
    if (Array.isArray(value) && keys[value.length] === "length") {
      entry.items = Array.from(value, (item) => this.refer(item));
      keys = keys.slice(value.length + 1);
    } else if (types.isMap(value)) entry.items = [...value].flat().map((item) => this.refer(item));
    else if (types.isSet(value)) entry.items = [...value].map((item) => this.refer(item));
    if (keys.length > 0) entry.properties = this.propertiesOf(value, keys);
    return entry;
  }

  private hasPrivateMembers(prototype: unknown): boolean {
    if (prototype === null) return false;
    const owner: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
    const isClass = typeof owner === "function" && /^class\b/.test(Function.prototype.toString.call(owner));
    return (
      (isClass && this.sourceOf(owner).hasPrivateMembers) ||
      this.hasPrivateMembers(Object.getPrototypeOf(prototype))
    );
  }

  /** Returns the short form of a list without holes, or of an object whose properties are all ordinary fields. */
  private plainEntry(value: object, entry: Entry): PlainEntry | undefined {
    const { prototype, lock } = entry;
    const kind = entry.recipe[0];
    if (kind === "Array" && prototype === undefined && !lock)
      return isDense(value as unknown[]) ? this.withFields(-1, value as unknown[]) : undefined;
    const keys = kind === "object" ? Object.getOwnPropertyNames(value) : [];
    if (keys.length === 0 || !hasOnlyFields(value, keys, lock === "freeze")) return undefined;
    return this.withFields(this.shapeOf(keys, entry), Object.values(value));
  }

  /** Returns the index of the entry with these keys, and with the prototype and the lock of another. */
  private shapeOf(keys: string[], like: Entry): number {
    // Most objects have the shape of the one before them.
    const last = this.entries[this.lastShape] as Entry;
    const hasKeys = last.keys?.length === keys.length && last.keys.every((key, i) => key === keys[i]);
    if (hasKeys && last.prototype === like.prototype && last.lock === like.lock) return this.lastShape;
    const id = JSON.stringify([keys, like]);
    this.lastShape = this.shapes.get(id) ?? this.add(keys, { ...like, keys });
    this.shapes.set(id, this.lastShape);
    return this.lastShape;
  }

  private withFields(shape: number, fields: readonly unknown[]): PlainEntry {
    const entry = new Array<Reference>(fields.length + 1);
    entry[0] = shape;
    for (let i = 0; i < fields.length; i++) entry[i + 1] = this.refer(fields[i]);
    return entry as never;
  }

  private recipeOf(value: object): Recipe {
    if (Array.isArray(value)) return ["Array"];
    for (const kind of ["Map", "Set", "WeakMap", "WeakSet"] as const)
      if (types[`is${kind}`](value)) return [kind];
    if (types.isDate(value)) return ["new", "Date", this.refer(value.getTime())];
    if (types.isRegExp(value)) return ["new", "RegExp", value.source, value.flags];
    if (types.isArrayBuffer(value)) return ["bytes", Buffer.from(value as ArrayBuffer).toString("base64")];
    // A small Buffer shares its memory with unrelated ones.
    if (Buffer.isBuffer(value)) return ["Buffer", value.toString("base64")];
    if (ArrayBuffer.isView(value)) {
      const length = types.isTypedArray(value) ? value.length : value.byteLength;
      return [
        "new",
        Reflect.get(value, Symbol.toStringTag),
        this.refer(value.buffer),
        value.byteOffset,
        length,
      ];
    }
    const type = Object.prototype.toString.call(value).slice(8, -1);
    if (types.isPromise(value) || types.isBoxedPrimitive(value)) this.refuse(`a ${type}`);
    return ["object"];
  }

  /** @param owner a class, whose source already defines its methods */
  private propertiesOf(value: object, keys: readonly (string | symbol)[], owner?: object): Property[] {
    return keys.flatMap((key): Property[] => {
      const { value: field, get, set, ...flags } = Object.getOwnPropertyDescriptor(value, key) ?? {};
      const code: unknown = field ?? get ?? set;
      const isMethod = owner !== undefined && typeof code === "function" && !flags.enumerable;
      if (isMethod && (code === owner || this.sourceOf(owner).text.includes(String(code)))) return [];
      const name = this.refer(key);
      if (!("writable" in flags))
        return [[name, null, { ...flags, get: this.refer(get), set: this.refer(set) }]];
      const isPlain = flags.writable && flags.enumerable && flags.configurable;
      return [isPlain ? [name, this.refer(field)] : [name, this.refer(field), flags]];
    });
  }

  private sourceOf(original: object): FunctionSource {
    const text = Function.prototype.toString.call(original);
    const source = this.sources.get(text) ?? readFunction(text);
    this.sources.set(text, source);
    return source;
  }

  private describeFunction(original: object, entry: Entry): void {
    const closure = this.inspector.closureOf(original);
    const via = this.variable;
    if (closure === undefined || closure.script.url.startsWith("node:"))
      this.refuse(`the native function ${Reflect.get(original, "name")}`);
    if (this.functions.length > MAX_FUNCTIONS) this.refuse(`more than ${MAX_FUNCTIONS} functions`);
    const source = this.sourceOf(original);
    if (source.obstacle !== undefined) this.refuse(source.obstacle);
    const isClass = source.kind === "class";
    const parent = isClass ? this.refer(Object.getPrototypeOf(original)) : null;
    if (isClass) this.refer(Reflect.get(original, "prototype"));
    const isImplied = (key: string | symbol): boolean =>
      key === "prototype"
        ? isClass || types.isGeneratorFunction(original)
        : key === "length" || key === "arguments" || key === "caller";
    const keys = Reflect.ownKeys(original).filter((key) => !isImplied(key));
    entry.properties = this.propertiesOf(original, keys, isClass ? original : undefined);
    const names = new Set(source.uses.map(({ path }) => path[0]));
    entry.items = [];
    const variables = [...names].flatMap((name) => {
      this.variable = name;
      const uses = source.uses.filter(({ path }) => path[0] === name);
      const captured = this.capturedBy(closure, name, uses);
      if (captured !== undefined) entry.items?.push(this.referToUsed(captured.value, uses, 1));
      else for (const { path } of uses) this.noteHostUse(path);
      return captured ?? [];
    });
    const { script, location } = closure;
    this.functions.push({ original, via, source, variables, entry, parent, script, location });
  }

  /** Looks up a variable. Returns undefined for a global that every worker has. */
  private capturedBy({ scopes, script }: Closure, name: string, uses: readonly Use[]): Captured | undefined {
    const isAssigned = uses.some((use) => use.isAssigned && use.path.length === 1);
    const depth = scopes.map(({ object }) => Object.hasOwn(object, name)).lastIndexOf(true);
    if (depth >= 0) {
      const { description, object } = scopes[depth];
      const key = `${script.id} ${depth} ${description} ${name}`;
      return {
        name,
        key,
        value: object[name],
        scope: object,
        isTopLevel: depth === 0 && !description.includes("("),
        isAssigned,
      };
    }
    if (isAssigned || name === "eval") this.refuse("the global scope");
    const value: unknown = Reflect.get(globalThis, name);
    const isOwn = Object.getOwnPropertyDescriptor(globalThis, name)?.enumerable && !NODE_GLOBALS.test(name);
    return isOwn || THREAD_STATE.includes(value)
      ? { name, key: name, value, scope: {}, isTopLevel: true, isAssigned }
      : undefined;
  }

  /** Refers to a value. Of a namespace, it copies only the members that the uses name at `depth`. */
  private referToUsed(value: unknown, uses: readonly Use[], depth: number): Reference {
    if (!isNamespace(value) || uses.some(({ path }) => path.length === depth)) return this.refer(value);
    if (THREAD_STATE.includes(value) && uses.some((use) => use.isAssigned)) this.refuse("the global scope");
    const part = this.parts.get(value) ?? { entry: { recipe: ["object"], properties: [] }, keys: new Set() };
    this.parts.set(value, part);
    if (!this.indexes.has(part)) this.add(part, part.entry, "");
    for (const use of uses) {
      const key = use.path[depth];
      this.variable = use.path.slice(value === kernel().exports ? 1 : 0, depth + 1).join(".");
      const member = this.referToUsed(value[key], [use], depth + 1);
      if (!part.keys.has(key)) part.entry.properties?.push([key, member]);
      part.keys.add(key);
    }
    return [this.indexes.get(part) as number];
  }

  /** Fills the weak collections, which cannot be listed, with their entries for the objects found so far. */
  private addWeakItems(): void {
    const found = this.originals as object[];
    for (const weak of found.filter((_, i) =>
      (this.entries[i] as Partial<Entry>).recipe?.[0].startsWith("Weak"),
    )) {
      const keys = found.filter((key) => (weak as WeakSet<object>).has(key));
      const items = weak instanceof WeakMap ? keys.flatMap((key) => [key, weak.get(key)]) : keys;
      (this.entries[this.indexes.get(weak) as number] as Entry).items = items.map((item) => this.refer(item));
    }
  }
}

/** Whether a list has neither holes nor other properties. Listing the keys of a long one would take longer than its copy. */
const isDense = (list: readonly unknown[]): boolean =>
  Object.values(list).length === list.length &&
  (list.length > LONG_LIST || Reflect.ownKeys(list).at(-1) === "length");

/** Whether assigning its enumerable keys gives an object the same properties. */
function hasOnlyFields(value: object, keys: readonly string[], isFrozen: boolean): boolean {
  let count = 0;
  for (const key in value) {
    const field = Object.getOwnPropertyDescriptor(value, key);
    if (key === "__proto__" || field?.writable !== !isFrozen || field.configurable === isFrozen) return false;
    count++;
  }
  return count === keys.length && Object.getOwnPropertySymbols(value).length === 0;
}

function primitiveRecipe(value: unknown): Recipe {
  if (typeof value === "number") return ["number", value === 0 ? "-0" : String(value)];
  if (typeof value === "bigint") return ["bigint", String(value)];
  if (typeof value !== "symbol") return ["undefined"];
  return [Symbol.keyFor(value) === undefined ? "symbol" : "sharedSymbol", value.description ?? ""];
}
