/** Rebuilds a user-defined protocol from the string in which it reaches a worker thread or another machine. */
import { Memo } from "../../core/collections/memo.ts";
import { type Entry, isPlainEntry, type Maker, type PlainEntry, rebuild } from "../../core/copied-values.ts";
import { makeProtocol } from "../../protocols/define-protocol.ts";
import { CODE_NAME } from "../../protocols/handler-error.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { PROTOCOL_LIBRARY } from "../../protocols/protocol-library.ts";
import type { OwnProtocol } from "../../protocols/registry.ts";
import { changedPlainValues, staleEntries, watch } from "./changed-values.ts";
import { publicValues } from "./public-values.ts";

/** The values that every worker has, so that a copy only names them. */
export const COMMON_VALUES = {
  host: globalThis,
  library: PROTOCOL_LIBRARY,
  protocols: Object.fromEntries(protocolIndex),
};

/** Precedes a `CopiedProtocol` in JSON, which follows the user's functions in a protocol's code. */
export const VALUES = "\n// values: ";

export interface CopiedProtocol {
  /** The first entry is the protocol's definition. */
  readonly entries: readonly (Entry | PlainEntry)[];
  /** The program for the functions that Protolab made. */
  readonly library: string;
  /** Present if the copy names public values. A change of their code thus changes the keys of its runs. */
  readonly api?: { readonly version: string | undefined };
  /** The captured variables that a function assigns. */
  readonly assigned: readonly string[];
  /** The variables through which the entries were reached, each with the index from which it applies. */
  readonly variables: readonly (readonly [from: number, name: string])[];
}

/** One thread's copy of a protocol. */
class Loaded {
  private readonly copy: CopiedProtocol;
  private readonly programs: readonly (() => Maker[])[];
  private readonly values: unknown[];
  /** The tests of the values that are not plain. */
  private readonly watches = new Map<number, () => boolean>();
  private readonly stale = new Memo<number[]>(4);
  /** Undefined while the values are being built, which a time limit may interrupt. */
  private own: OwnProtocol | undefined;

  constructor(code: string) {
    const start = code.lastIndexOf(VALUES);
    const [json, ...comments] = code.slice(start + VALUES.length).split("\n");
    this.copy = JSON.parse(json);
    this.values = new Array(this.copy.entries.length);
    const named = [
      code.slice(0, start),
      ...(comments.length > 0 ? comments : [`//# sourceURL=${CODE_NAME}`]),
    ].join("\n");
    this.programs = [named, this.copy.library].map((text) => new Function(text) as () => Maker[]);
  }

  private changed(): number[] {
    const changed = changedPlainValues(this.copy.entries, this.values);
    for (const [index, isSame] of this.watches) if (!isSame()) changed.push(index);
    return changed;
  }

  /** The variables that runs may have changed since the last call of `fresh`. */
  changedVariables(): string[] {
    const { assigned, variables } = this.copy;
    const [first] = this.changed();
    const reached = variables.filter(([from]) => from <= first).slice(-1);
    return [...new Set([...assigned, ...reached.flatMap(([, name]) => name || [])])];
  }

  /** Returns the protocol with the copied values. Data that no run has modified is not built again. */
  fresh(): OwnProtocol {
    const { own, values, copy } = this;
    const changed = own ? this.changed() : [];
    if (own && changed.length + copy.assigned.length === 0) return own;
    this.own = undefined;
    const stale = own
      ? this.stale.get(changed.join(), () => staleEntries(copy.entries, changed))
      : [...values.keys()];
    for (const i of stale) values[i] = undefined;
    rebuild(
      copy.entries,
      this.programs.map((program) => program()),
      copy.api ? Object.assign({ api: publicValues(copy.api.version) }, COMMON_VALUES) : COMMON_VALUES,
      values,
    );
    const made = makeProtocol(values[0] as Parameters<typeof makeProtocol>[0]);
    for (const i of stale) {
      const entry = copy.entries[i];
      if (!isPlainEntry(entry)) this.watches.set(i, watch(entry, values[i]));
    }
    this.own = made;
    return made;
  }
}

const copies = new Memo<Loaded>(16);
const copyOf = (code: string): Loaded => copies.get(code, () => new Loaded(code));

/**
 * Returns the protocol that `code` describes. It is rebuilt if a run has modified the values that it captured,
 * so that results do not depend on which runs a thread executed earlier.
 */
export const loadProtocol = (code: string): OwnProtocol => copyOf(code).fresh();

/** Names the variables outside a protocol that its latest run may have changed. */
export const changedVariables = (code: string): string[] => copyOf(code).changedVariables();
