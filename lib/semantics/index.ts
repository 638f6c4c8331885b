/**
 * The registry of built-in and user-defined semantics, which are sequential specifications of data types.
 * User definitions are serialized as source text, so that they can be sent to worker threads and other
 * machines, or saved to files.
 */
import { DomainError, show, unknownName } from "../core/errors.ts";
import { RandomStream } from "../core/random/random.ts";
import type { SemanticsSpec } from "../core/spec/system.ts";
import { ownCode, refuseLockedCode } from "../core/stored-code.ts";
import { checkDefinition, Semantics, type SemanticsDefinition } from "./semantics.ts";
import { SHIPPED } from "./shipped.ts";

/** The built-in semantics, by name. */
export const semanticsIndex: ReadonlyMap<string, Semantics> = new Map(
  SHIPPED.map((definition) => [definition.name, new Semantics(definition, definition.name)]),
);

/** Cache of user-defined semantics, keyed by source text. */
const loaded = new Map<string, Semantics>();

/**
 * Returns the semantics for a built-in name or a serialized definition, as given in a workload.
 *
 * @throws UsageError if the name is unknown
 * @example semanticsOf("counter").call("add", 3).apply(4); // => [7, 7]
 */
export function semanticsOf(spec: SemanticsSpec): Semantics {
  if (typeof spec === "string") {
    const known = semanticsIndex.get(spec);
    if (known === undefined) throw unknownName("workload", "semantics", spec, [...semanticsIndex.keys()]);
    return known;
  }
  refuseLockedCode(spec);
  const known = loaded.get(spec.code) ?? new Semantics(evaluate(spec.code), spec);
  loaded.set(spec.code, known);
  return known;
}

/** Evaluates a serialized definition. Some compilers insert calls to a `__name` helper, so provide a stub. */
const evaluate = (code: string): SemanticsDefinition<unknown> =>
  new Function("__name", `"use strict"; return ${code};`)(
    (named: unknown) => named,
  ) as SemanticsDefinition<unknown>;

/**
 * Defines a custom data type by its initial state and the calls that clients can make on it. Workloads can
 * use the result with any replicated log, built-in or custom, including in parallel runs.
 *
 * The functions must be self-contained, because they are serialized as source text and run in workers. They
 * cannot refer to outside constants or helpers. `initial`, all states, and all results must be plain data.
 *
 * @throws DomainError if the definition is invalid, its name is built in, or a function refers to an outside
 *   variable
 * @example
 * defineSemantics({ name: "seats", initial: 3, calls: { book: { apply: (left) => (left > 0 ? [left - 1, true] : [left, false]) } } }).call("book").apply(0); // => [0, false]
 */
export function defineSemantics<State>(definition: SemanticsDefinition<State>): Semantics {
  const given = definition as unknown as SemanticsDefinition<unknown>;
  checkDefinition(given);
  const { name } = given;
  if (semanticsIndex.has(name))
    throw new DomainError(
      `defineSemantics: name must differ from the name of every built-in semantics, got ${show(name)}`,
    );
  const own = semanticsOf({ name, code: ownCode(serialize(given)) });
  tryOnce(own);
  return own;
}

/** Serializes a definition as a JavaScript expression. */
function serialize({ name, initial, together, calls }: SemanticsDefinition<unknown>): string {
  const rules = Object.entries(calls).map(([call, { meaning, carries, refuses, ...others }]) => {
    const { reads, ...functions } = others;
    const parts = Object.entries({ meaning, carries, refuses })
      .filter(([, value]) => value !== undefined)
      .map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
    if (reads !== undefined) parts.push(`reads: ${reads === true ? reads : functionText(reads)}`);
    for (const [key, given] of Object.entries(functions)) parts.push(`${key}: ${functionText(given)}`);
    return `${call}: { ${parts.join(", ")} }`;
  });
  const scope = together === true ? "together: true, " : "";
  return `{ name: ${JSON.stringify(name)}, initial: ${JSON.stringify(initial)}, ${scope}calls: { ${rules.join(", ")} } }`;
}

/** Returns a function as an expression. A method's source is valid only inside an object literal. */
function functionText(given: unknown): string {
  const text = String(given);
  try {
    new Function(`return (${text});`);
    return `(${text})`;
  } catch {
    return `Object.values({ ${text} })[0]`;
  }
}

/** Runs each call once, so that a reference to an outside variable fails here rather than in a worker. */
function tryOnce(own: Semantics): void {
  for (const [call, rule] of Object.entries(own.calls)) {
    try {
      const given = rule.draw?.(new RandomStream(1, 2, 3, 4), { id: 0, client: 0, time: 0 }) ?? [];
      const result: unknown = own.call(call, ...given).apply(undefined);
      if (Array.isArray(result) && result.length === 2 && result[1] !== undefined) continue;
      throw new DomainError(`${own.name}: ${call} must return [state, answer], got ${show(result)}`);
    } catch (error) {
      if (!(error instanceof ReferenceError)) throw error;
      throw new DomainError(
        `${own.name}: ${call} must use only its arguments, not outside variables, but ${error.message}`,
      );
    }
  }
}
