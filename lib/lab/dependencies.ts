/** Computes dependencies between notebook statements from the names that they define, read, and mutate. */

export interface CellNames {
  readonly defines: ReadonlySet<string>;
  readonly reads: ReadonlySet<string>;
  readonly changes: ReadonlySet<string>;
  /** The names in `changes` that the code mutates for certain, by an assignment or by a method such as `push`. */
  readonly assigns: ReadonlySet<string>;
  /**
   * The names in `reads` that are captured by reference, for example in a closure. Later changes to those
   * names affect the values that this code defines.
   */
  readonly captures: ReadonlySet<string>;
  /** Of the names in `defines`, those through which other code can mutate further variables. */
  readonly effects: ReadonlyMap<string, Effect>;
}

/** A second name for a variable or for a part of it, or else a function with the names that it uses and mutates. */
export type Effect =
  | { readonly aliasOf: string }
  | { readonly uses: ReadonlySet<string>; readonly mutates: ReadonlySet<string> };

export interface UsedNames extends CellNames {
  /** The names in `reads`, and those that the functions among them read. */
  readonly used: ReadonlySet<string>;
}

/** Adds the variables that code mutates through the functions and the aliases that the code above defines. */
export function withEffects(above: readonly CellNames[], names: CellNames): UsedNames {
  const latestFirst = [...above].reverse();
  const effectOf = (name: string): Effect | undefined =>
    latestFirst.find(({ defines }) => defines.has(name))?.effects.get(name);
  // These loops also visit the names that they add.
  const [used, changes, assigns] = [names.reads, names.changes, names.assigns].map((some) => new Set(some));
  for (const name of used) {
    const effect = effectOf(name);
    if (effect === undefined || "aliasOf" in effect) continue;
    for (const other of effect.uses) used.add(other);
    for (const other of effect.mutates) for (const some of [changes, assigns]) some.add(other);
  }
  for (const some of [changes, assigns])
    for (const name of some) {
      const effect = effectOf(name);
      if (effect !== undefined && "aliasOf" in effect) some.add(effect.aliasOf);
    }
  return { ...names, changes, assigns, used };
}

/** Applies `withEffects` to consecutive statements or cells. */
export const inOrder = (all: readonly CellNames[]): CellNames[] =>
  all.map((names, i) => withEffects(all.slice(0, i), names));

/** One statement of a cell, or the whole cell if it cannot be split. */
export interface CellPart {
  readonly text: string;
  readonly names: CellNames;
}

/**
 * Merges the names that several statements define, read, and mutate. Names that these statements define
 * themselves are excluded from `reads` and `changes`.
 */
export function joinedNames(parts: readonly Pick<CellPart, "names">[]): CellNames {
  type Which = Exclude<keyof CellNames, "effects">;
  const statements = inOrder(parts.map(({ names }) => names));
  const all = (which: Which): Set<string> => new Set(statements.flatMap((names) => [...names[which]]));
  const defines = all("defines");
  const fromAbove = (which: Which): Set<string> =>
    new Set([...all(which)].filter((name) => !defines.has(name)));
  const effects = new Map(statements.flatMap((names) => [...names.effects]));
  return {
    defines,
    reads: fromAbove("reads"),
    changes: fromAbove("changes"),
    assigns: fromAbove("assigns"),
    captures: all("captures"),
    effects,
  };
}

/**
 * Maps each name that a statement uses to the indexes of the earlier statements that produced the name's
 * value. Those statements are the name's last definition and all later mutations, in order. Names that a
 * closure or an object captures are followed transitively.
 */
export function writersByName(
  above: readonly CellNames[],
  { reads, changes }: CellNames,
): ReadonlyMap<string, readonly number[]> {
  const found = new Map<string, readonly number[]>();
  const seen = new Set<string>();
  const follow = (name: string, before: number): void => {
    const key = `${before} ${name}`;
    if (seen.has(key)) return;
    seen.add(key);
    let from = before - 1;
    while (from >= 0 && !above[from].defines.has(name)) from--;
    const writers = from < 0 ? [] : [from];
    for (let i = from + 1; i < above.length; i++) if (above[i].changes.has(name)) writers.push(i);
    found.set(
      name,
      [...new Set([...(found.get(name) ?? []), ...writers])].sort((a, b) => a - b),
    );
    if (from >= 0) for (const other of above[from].captures) follow(other, from + 1);
  };
  for (const name of [...reads, ...changes]) follow(name, above.length);
  return found;
}

/** The functions that register a system. Later cells can name the system and its settings in strings. */
const REGISTERING = ["simulation", "defineProtocol", "extendProtocol"];
/** The functions that look such names up. */
const LOOKING_UP = ["formula", "scenario"];

/** Returns the indexes of the cells above that a cell depends on, each with the name that links them. */
export function suppliersOf(above: readonly CellNames[], names: CellNames): (readonly [number, string])[] {
  const writers = [...writersByName(above, names)].flatMap(([name, all]) =>
    all.map((at) => [at, name] as const),
  );
  if (!LOOKING_UP.some((name) => names.reads.has(name))) return writers;
  const systems = above.flatMap(({ reads }, at) =>
    REGISTERING.filter((name) => reads.has(name)).map((name) => [at, name] as const),
  );
  return [...writers, ...systems];
}

/** Returns the sorted indexes of the earlier statements that a statement depends on. */
export const dependencies = (above: readonly CellNames[], names: CellNames): number[] =>
  [...new Set(suppliersOf(above, names).map(([at]) => at))].sort((a, b) => a - b);
