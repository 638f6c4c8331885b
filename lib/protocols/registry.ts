/** The registry of protocols that `defineProtocol` has defined in this process. */

import { Ambient } from "../core/ambient.ts";
import type { Mutant } from "../simulation/mutant.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import type { SourceLocation } from "./defined-at.ts";

/** A user-defined protocol. Its system builder exposes these fields. */
export interface OwnProtocol {
  /** The protocol itself, which can be passed to `simulateRun` and `campaign`. */
  readonly protocol: AnyProtocol;
  /** The known bugs listed in its definition. */
  readonly mutants: readonly Mutant[];
  /** Where it was defined, or undefined if that was in a notebook cell. */
  readonly place: SourceLocation | undefined;
  /** The fields that it was defined with, from which workers rebuild it. */
  readonly definition?: { readonly name: string; readonly always?: Readonly<Record<string, unknown>> };
  /** True if it only describes the protocol of a loaded result, and cannot run. */
  readonly isStandIn?: true;
}

/**
 * The registry is global, because a process can have two copies of the library. In a CommonJS project, tsx
 * loads one for `.ts` files and another for `.mts` files.
 */
const REGISTRY = Symbol.for("protolab.protocols");
const REPLACEABLE = Symbol.for("protolab.replaceable");
const shared = globalThis as {
  [REGISTRY]?: Map<string, OwnProtocol>;
  /** The protocols that `redefining` may replace. */
  [REPLACEABLE]?: ReadonlySet<OwnProtocol> | undefined;
  /** In a notebook, `running` is a new object for each execution of a cell. */
  readonly __tslab__?: { readonly running?: CellExecution };
};
shared[REGISTRY] ??= new Map();
const defined = shared[REGISTRY];

/** The execution of a notebook cell. */
export interface CellExecution {
  /** The cell's ID, if the client sends one. */
  readonly id: string | undefined;
  readonly code?: string;
}

const executions = new WeakMap<AnyProtocol, CellExecution>();

/** Whether the running cell repeats a definition, because that cell is rerun or its file is imported again. */
function isRepeated(earlier: OwnProtocol, place: SourceLocation | undefined): boolean {
  if (shared[REPLACEABLE]?.has(earlier)) return true;
  const then = executions.get(earlier.protocol);
  const now = shared.__tslab__?.running;
  if (then === undefined || now === undefined || then === now) return false;
  if (earlier.place !== undefined) return earlier.place.file === place?.file;
  return now.id === undefined ? then.code === now.code : then.id === now.id;
}

/**
 * Returns the name for a new protocol. A system stores only its protocol's name, so a second `store` becomes
 * `store-2`, unless it repeats the first one.
 */
export function freeName(wanted: string, place: SourceLocation | undefined): string {
  for (let count = 1; ; count++) {
    const name = count === 1 ? wanted : `${wanted}-${count}`;
    const earlier = defined.get(name);
    if (earlier === undefined || isRepeated(earlier, place)) return name;
  }
}

/** Loads a copy of code that may have run already. Its protocols replace the earlier ones, and so keep their names. */
export async function redefining<T>(load: () => Promise<T>): Promise<T> {
  shared[REPLACEABLE] = new Set(defined.values());
  try {
    return await load();
  } finally {
    shared[REPLACEABLE] = undefined;
  }
}

/** Registers a protocol. It replaces any earlier one of the same name. */
export function registerProtocol(own: OwnProtocol): void {
  defined.set(own.protocol.name, own);
  if (scope.value?.has(own.protocol.name) === false) scope.value.set(own.protocol.name, own);
  const running = shared.__tslab__?.running;
  if (running !== undefined && !executions.has(own.protocol)) executions.set(own.protocol, running);
}

/** The descriptions that loaded results gave for their protocols. A definition takes precedence. */
const standIns = new Map<string, OwnProtocol>();

export function registerStandIn(own: OwnProtocol): void {
  standIns.set(own.protocol.name, own);
}

const scope = new Ambient<Map<string, OwnProtocol> | undefined>();

/**
 * Calls a function in which only these of the user's protocols define metrics, and in which they take the place of
 * any others with their names. Without a list, all of them do.
 */
export function withProtocols<Result>(
  protocols: readonly OwnProtocol[] | undefined,
  call: () => Result,
): Result {
  // A scope slows down every promise of the process, so a script without protocols of its own gets none.
  if (defined.size + standIns.size + (protocols?.length ?? 0) === 0) return call();
  return scope.during(protocols && new Map(protocols.map((own) => [own.protocol.name, own])), call);
}

/** Returns the protocol that was last defined under a name, if any. */
export const definedProtocol = (name: string): OwnProtocol | undefined => defined.get(name);

/** Returns the user-defined protocol called `name`, or undefined if there is none. */
export const ownProtocol = (name: string): OwnProtocol | undefined =>
  scope.value?.get(name) ?? defined.get(name) ?? standIns.get(name);

/** Returns all user-defined protocols, oldest first. */
export const allOwnProtocols = (): readonly OwnProtocol[] => [...new Map([...standIns, ...defined]).values()];

/** Returns the user-defined protocols of the present study or result. Outside of one, returns all. */
export const ownProtocols = (): readonly OwnProtocol[] =>
  scope.value ? [...scope.value.values()] : allOwnProtocols();
