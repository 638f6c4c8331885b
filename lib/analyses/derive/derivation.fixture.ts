/** Hand-made validations and derivations. */
import { formsFor } from "../../derive/bases.fixture.ts";
import { definitionOf, modelOf } from "../../derive/print/definition.ts";
import { structureFor } from "../../derive/structures.fixture.ts";
import type { CheckedCapacity, CheckedPoint } from "../../derive/waits/validation.ts";
import { Derivation } from "./derivation.ts";
import { validationOf } from "./summary.ts";

type Parts = ConstructorParameters<typeof Derivation>[0];

const interval = (mean: number) => ({
  mean,
  low: mean - 0.01,
  high: mean + 0.01,
  halfWidth: 0.01,
  level: 0.95,
  n: 8,
});

/** Equal points at which the model predicts 2 s. */
export const points = (
  length: number,
  error: number | null,
  { nodes = 5, utilization = 0.2, idleError = 0 as number | null } = {},
): CheckedPoint[] =>
  Array.from({ length }, () => ({
    inputs: { nodes, payload: 10 * nodes, delay: 1, fsync: 0, bandwidth: 8 },
    utilization,
    predicted: 2,
    simulated: error === null ? null : interval(2 + 2 * error),
    error,
    within: error !== null && Math.abs(error) <= 0.05,
    idleError,
  }));

export const capacities = (...errors: number[]): CheckedCapacity[] =>
  errors.map((error) => ({
    inputs: {},
    predicted: 1,
    simulated: 1 + error,
    error,
    within: Math.abs(error) <= 0.03,
  }));

export const PASSED = validationOf({ latency: points(1, 0), capacity: capacities(0) });
export const AT: Parts["at"] = {
  commitLatency: 2,
  capacity: 400,
  rate: 100,
  utilization: 0.25,
  simulated: interval(2.02),
  error: 0.01,
};

export function derivationOf(structure = structureFor(), changes: Partial<Parts> = {}): Derivation {
  const forms = formsFor(structure);
  const definition = definitionOf(forms, "It was validated.");
  return new Derivation({
    forms,
    definition,
    model: modelOf(definition),
    validation: PASSED,
    at: AT,
    warnings: [],
    seed: 1,
    ...changes,
  });
}
