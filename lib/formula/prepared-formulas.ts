/**
 * The precompiled forms of the built-in models. This source version is empty, so models are compiled as they
 * load. `scripts/tools/pack/formulas.ts` generates the version in the built package.
 */
import type { PointFunction } from "./model-code.ts";

/** A model that was validated and compiled ahead of time. */
export interface PreparedModel {
  /**
   * The `definitionText` of the model that this entry was compiled from. The entry is used only for a model
   * whose text matches exactly.
   */
  readonly text: string;
  /** LaTeX of each equation's right-hand side, keyed by the symbol that it defines. */
  readonly latex: Readonly<Record<string, string>>;
  /** Returns the compiled code, given the model's functions. */
  readonly code: (...functions: readonly unknown[]) => PointFunction;
}

interface Prepared {
  /** Maps the text of an expression to its tree, as JSON. */
  readonly expressions: ReadonlyMap<string, string>;
  /** The precompiled models, keyed by model ID. */
  readonly models: ReadonlyMap<string, PreparedModel>;
}

export const PREPARED: Prepared = { expressions: new Map(), models: new Map() };
