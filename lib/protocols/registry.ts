/** The registry of protocols that `defineProtocol` has defined in this process. */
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
}

/**
 * The registry is global, because a process can have two copies of the library. In a CommonJS project, tsx
 * loads one for `.ts` files and another for `.mts` files.
 */
const REGISTRY = Symbol.for("protolab.protocols");
const shared = globalThis as { [REGISTRY]?: Map<string, OwnProtocol> };
shared[REGISTRY] ??= new Map();
const defined = shared[REGISTRY];

/**
 * Registers a protocol. It replaces any earlier one of the same name, so that a notebook cell can be rerun.
 */
export function registerProtocol(own: OwnProtocol): void {
  defined.set(own.protocol.name, own);
}

/** Returns the user-defined protocol called `name`, or undefined if there is none. */
export const ownProtocol = (name: string): OwnProtocol | undefined => defined.get(name);

/** Returns all user-defined protocols, in the order in which their names were first registered. */
export const ownProtocols = (): readonly OwnProtocol[] => [...defined.values()];
