/** The types for defining a model with `defineModel` and for using the result. */

import type { NumberRange } from "../core/settings/numbers.ts";
import type { ChoiceParameter, NumberParameter } from "../core/settings/parameters.ts";
import type { Feature } from "../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { DimensionText } from "./dimension.ts";

/** A numeric model input and its LaTeX symbol. Values are numbers in SI units or strings with a unit. */
export interface NumberInput extends NumberParameter {
  readonly tex: string;
}

/**
 * A model input whose value is one of a fixed list of strings. Equations can use this input only as an
 * argument to one of the model's functions.
 */
export interface ChoiceInput extends ChoiceParameter {
  readonly tex?: string;
}

/**
 * A non-numeric model input, such as a distribution or a list of links. Equations can use this input only as
 * an argument to one of the model's functions.
 */
export interface StructuredInput<Value, Given = unknown> {
  readonly kind: "structured";
  /** Type label, such as `distribution`. It is matched against the argument types of functions. */
  readonly type: string;
  readonly tex: string;
  readonly meaning: string;
  /** Unit or shape, as shown in the symbol table. */
  readonly unit: string;
  /** Parses and validates the caller's value. `where` is the prefix for error messages. */
  read(where: string, given: Given): Value;
  readonly default?: Value;
}

/** A model input: numeric, a choice, or structured. */
export type ModelInput = NumberInput | ChoiceInput | StructuredInput<unknown, never>;
/** A model's inputs, keyed by name. */
export type InputTable = Readonly<Record<string, ModelInput>>;

/** A numeric output or intermediate value of a model. */
export interface Quantity {
  readonly tex: string;
  readonly dimension: DimensionText;
  readonly meaning: string;
}

/** A non-numeric intermediate value that one model function passes to another. */
export interface StructuredSymbol {
  readonly tex: string;
  readonly type: string;
  readonly meaning: string;
}

/** An intermediate value of a model, numeric or structured. */
export type ModelSymbol = Quantity | StructuredSymbol;

/**
 * A TypeScript function that a model's equations can call, for calculations that have no closed form.
 *
 * `arguments` and `result` are dimensions (`time`, `one`, `s^2`), labels of structured values, or `choice`.
 */
export interface ModelFunction {
  readonly tex: string;
  readonly arguments: readonly string[];
  /**
   * The values that a formula may pass for each argument. A function states them if its work grows with an argument,
   * or if it would never end for some values. A model's own equations are bounded by the ranges of its inputs.
   */
  readonly ranges?: readonly Omit<NumberRange, "dimension">[];
  readonly result: string;
  /** A description of the result, with its accuracy and source. */
  readonly meaning: string;
  readonly compute: (...args: never[]) => unknown;
}

/** The parsed value of one model input. */
export type InputValue<P> =
  P extends StructuredInput<infer Value, never>
    ? Value
    : P extends { readonly kind: "choice"; readonly choices: readonly (infer Choice)[] }
      ? Choice
      : number;

/** The values that a caller can pass for one model input. */
export type InputGiven<P> =
  P extends StructuredInput<unknown, infer Given>
    ? Given
    : P extends { readonly kind: "choice"; readonly choices: readonly (infer Choice)[] }
      ? Choice
      : number | string;

type Defaulted<I> = {
  [K in keyof I]: I[K] extends { readonly default: unknown } ? K : never;
}[keyof I];

/** The inputs that a caller passes to a model. Inputs with a default are optional. */
export type ModelGiven<I extends InputTable> = {
  readonly [K in Exclude<keyof I, Defaulted<I>>]: InputGiven<I[K]>;
} & { readonly [K in Defaulted<I>]?: InputGiven<I[K]> | undefined };

/** The inputs of a model's `table` method. Each numeric input is a column or a single value for all rows. */
export type TableGiven<I extends InputTable> = {
  readonly [K in Exclude<keyof I, Defaulted<I>>]:
    | InputGiven<I[K]>
    | (I[K] extends NumberInput ? ArrayLike<number> : never);
} & {
  readonly [K in Defaulted<I>]?:
    | InputGiven<I[K]>
    | (I[K] extends NumberInput ? ArrayLike<number> : never)
    | undefined;
};

/** The parsed values of all model inputs, with defaults filled in. */
export type ModelInputs<I extends InputTable> = { readonly [K in keyof I]: InputValue<I[K]> };
/** The values of a model's outputs, in SI units. */
export type ModelOutputs<O> = { readonly [K in keyof O]: number };

/**
 * The result of evaluating a model. It holds the outputs if the system is stable. Otherwise, it holds the
 * reason for the instability and the utilization.
 */
export type ModelAnswer<O> =
  | { readonly stable: true; readonly outputs: ModelOutputs<O> }
  | { readonly stable: false; readonly reason: string; readonly utilisation: number };

/** A model's outputs over a grid, with one column per output. */
export interface ModelTable<O extends string> {
  readonly length: number;
  /**
   * Indexes of the input rows for which the system is stable, which are the rows that the result contains.
   * Null unless the `unstable` option is "skip".
   */
  readonly rows: Uint32Array | null;
  readonly columns: { readonly [K in O]: Float64Array };
}

/** One row of a model's symbol table. */
export interface SymbolRow {
  readonly name: string;
  readonly tex: string;
  readonly unit: string;
  readonly meaning: string;
  readonly role: "input" | "output" | "between";
  /** The domain of an input, worded as in error messages. Empty for other symbols. */
  readonly domain: string;
  readonly default: number | string | undefined;
}

/** The partial derivative of a model output with respect to one input. */
export interface Derivative<I extends InputTable> {
  /** `symbolic` if derived from the equations, or `numeric` if computed by central differences. */
  readonly kind: "symbolic" | "numeric";
  /** The expression as text, or a short description if the derivative is numeric. */
  readonly text: string;
  readonly latex: string;
  /** Evaluates the derivative. Throws the same errors as the model. */
  at(inputs: ModelGiven<I>): number;
}

/** The definition of an analytical model, as passed to `defineModel`. */
export interface ModelDefinition<I extends InputTable, O extends Readonly<Record<string, Quantity>>> {
  /** The model's key in the index of all models, and the prefix of the model's error messages. */
  readonly id: string;
  readonly title: string;
  readonly cites: readonly string[];
  readonly assumes: readonly string[];
  /**
   * All system features that the equations account for, or that cannot change the outputs. A study reports every
   * other feature that the simulated system uses. The model's `ignores` and `represents` follow from this list.
   */
  readonly covers?: readonly Feature[];
  /** System features that the model omits. Without `covers`, it is taken to cover most features that are not listed. */
  readonly ignores?: readonly Feature[];
  /** Features that a model without `covers` covers although such models ignore them by default, such as "shared links". */
  readonly represents?: readonly Feature[];
  readonly inputs: I;
  readonly outputs: O;
  /** Intermediate values that the equations define. */
  readonly between?: Readonly<Record<string, ModelSymbol>>;
  readonly functions?: Readonly<Record<string, ModelFunction>>;
  /** Equations in mathjs syntax. Each is `symbol = expression` and may use inputs and earlier symbols. */
  readonly equations: readonly string[];
  /** Preconditions such as `quorum <= nodes`. Violating one throws a DomainError. */
  readonly requires?: readonly string[];
  /** Steady-state conditions such as `utilisation < 1`. Each is checked as soon as its symbols are known. */
  readonly stable?: readonly string[];
  /** Derives the inputs from a system and its workload. Throws DomainError if the model does not apply. */
  fromSystem?(system: SystemSpec, workload: WorkloadSpec): ModelGiven<I>;
  /** The protocols that `fromSystem` supports. */
  readonly reads?: readonly string[];
  /**
   * The output that predicts each metric, such as `{ commitLatency: "responseTime" }`. By default, an output
   * predicts the metric of the same name, and `commitLatencyP99` predicts `commitLatency.p99`.
   */
  readonly predicts?: Readonly<Record<string, string>>;
  /** The outputs that are the utilizations of the system's resources. The highest predicts the metric `utilization`. */
  readonly loads?: readonly string[];
}

/** An analytical model: a function from inputs to outputs, with methods for grids, LaTeX, and derivatives. */
export interface Model<I extends InputTable, O extends Readonly<Record<string, Quantity>>>
  extends Readonly<ModelDefinition<I, O>> {
  /**
   * Returns the outputs.
   *
   * @throws DomainError if the inputs are outside the domain or the system is unstable
   */
  (inputs: ModelGiven<I>): ModelOutputs<O>;
  /** Like calling the model, but reports an unstable system in the result instead of throwing. */
  evaluate(inputs: ModelGiven<I>): ModelAnswer<O>;
  /** Evaluates the model over columns of inputs in one compiled loop. */
  table<K extends keyof O & string = keyof O & string>(
    inputs: TableGiven<I>,
    options?: { readonly outputs?: readonly K[]; readonly unstable?: "throw" | "skip" },
  ): ModelTable<K>;
  /** Returns all equations as LaTeX, or only the one that defines `symbol`. */
  latex(symbol?: string): string;
  symbols(): readonly SymbolRow[];
  derivative(output: keyof O & string, input: keyof I & string): Derivative<I>;
  /**
   * Returns the elasticities x/y · ∂y/∂x: the percentage change in each output for a 1% change in each input.
   * An entry is null if the output is 0. Integer, choice, and structured inputs are omitted.
   */
  sensitivity(inputs: ModelGiven<I>): {
    readonly [K in keyof O]: Readonly<Record<string, number | null>>;
  };
  /** The generated JavaScript, for inspection. */
  readonly source: string;
}

/**
 * A model without its specific input and output types. Studies and the index of all models store models as
 * this type.
 */
export interface AnyModel
  extends Omit<ModelDefinition<InputTable, Readonly<Record<string, Quantity>>>, "fromSystem"> {
  (inputs: Readonly<Record<string, unknown>>): Readonly<Record<string, number>>;
  evaluate(inputs: Readonly<Record<string, unknown>>): ModelAnswer<Readonly<Record<string, Quantity>>>;
  table(
    inputs: Readonly<Record<string, unknown>>,
    options?: { readonly outputs?: readonly string[]; readonly unstable?: "throw" | "skip" },
  ): ModelTable<string>;
  latex(symbol?: string): string;
  symbols(): readonly SymbolRow[];
  derivative(output: string, input: string): Derivative<InputTable>;
  sensitivity(
    inputs: Readonly<Record<string, unknown>>,
  ): Readonly<Record<string, Readonly<Record<string, number | null>>>>;
  readonly source: string;
  fromSystem?(system: SystemSpec, workload: WorkloadSpec): Readonly<Record<string, unknown>>;
}
