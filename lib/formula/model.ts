/**
 * Analytical models. A single set of equations provides the values, LaTeX, dimension checks, and derivatives.
 *
 * A model never returns NaN or Infinity. Outside its domain it throws a `DomainError`, and `evaluate` reports
 * instability as a result that includes the utilization. The arithmetic runs as generated JavaScript
 * (`model-code.ts`), compiled when the model is defined or, in the built package, ahead of time.
 */

import { DomainError, show } from "../core/errors.ts";
import { omittedBy } from "../core/spec/features.ts";
import { rejectUnknownFields } from "./definition-fields.ts";
import { pointSource } from "./model-code.ts";
import { tableOf } from "./model-grid.ts";
import { displayable } from "./model-outputs.ts";
import { evaluate, type Given, unstableError, type Workings } from "./model-point.ts";
import { latex, symbolRows } from "./model-print.ts";
import type { AnyDefinition } from "./model-program.ts";
import { derivativeOf, sensitivityOf } from "./model-slope.ts";
import type { AnyModel, InputTable, Model, ModelDefinition, Quantity } from "./model-types.ts";
import { preparedFor, workingsOf } from "./model-workings.ts";

export type * from "./model-types.ts";

/**
 * Defines an analytical model from its inputs, outputs, and equations. The equations are parsed, checked for
 * consistent dimensions, and compiled immediately, so an invalid model fails to load.
 *
 * @param definition inputs, outputs, equations in mathjs syntax, and conditions
 * @returns a function from inputs to outputs, with methods for LaTeX, symbols, derivatives, and grids
 * @throws DomainError naming the equation that fails to parse or has inconsistent dimensions
 * @example
 * defineModel({ id: "demo", title: "Transmission", cites: [], assumes: [], inputs: { size: { tex: "s", dimension: "size", min: 0, meaning: "message" }, bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "port" } }, outputs: { time: { tex: "t", dimension: "time", meaning: "transmission" } }, equations: ["time = size * bitsPerByte / bandwidth"] })({ size: "1 MB", bandwidth: "8 Mbit/s" }); // => { time: 1 }
 */
export function defineModel<const I extends InputTable, O extends Readonly<Record<string, Quantity>>>(
  definition: ModelDefinition<I, O>,
): Model<I, O> {
  const own = definition as unknown as AnyDefinition;
  if (!/^[A-Za-z][A-Za-z0-9]*$/.test(own.id))
    throw new DomainError(`model: id must be letters and digits, got ${show(own.id)}`);
  const prepared = preparedFor(own);
  if (prepared === null) rejectUnknownFields(own);
  // A precompiled model is already validated, so defer building it until first use.
  let made: Workings | null = prepared === null ? workingsOf(own, null) : null;
  const workings = (): Workings => {
    made ??= workingsOf(own, prepared);
    return made;
  };
  const call = (given: Given): Readonly<Record<string, number>> => {
    const answer = evaluate(workings(), given);
    if (answer.stable) return displayable(answer.outputs, own.outputs);
    throw unstableError(own.id, answer.reason);
  };
  const methods: Omit<AnyModel, keyof AnyDefinition | "source"> = {
    evaluate: (given: Given) => evaluate(workings(), given),
    table: tableOf(workings),
    latex: (symbol?: string) => latex(workings(), symbol),
    symbols: () => symbolRows(own),
    derivative: (output: string, input: string) => derivativeOf(workings(), output, input),
    sensitivity: (given: Given) => sensitivityOf(workings(), given),
  };
  // The model's name is stored as `id`, because a function's own `name` property is read-only.
  const model = Object.assign(call, definition, methods);
  const { covers } = own;
  if (covers !== undefined) {
    Object.assign(model, { ignores: omittedBy(own), represents: covers });
    // A variant such as `{ ...model, ignores }` must not inherit a list that would override its own.
    Object.defineProperty(model, "covers", { enumerable: false });
  }
  const source = { enumerable: true, configurable: true, get: () => pointSource(workings().program) };
  return Object.defineProperty(model, "source", source) as unknown as Model<I, O>;
}
