/** Tells the default models that are numeric solvers from those that a paper can print. */

/** The name of the model that a sweep derives for its own points. */
export const DERIVED = "derived";

/** Whether a model computes a shipped system's latency with routines that its equations only name. */
export const isSolver = ({
  functions = {},
  reads,
  outputs,
}: {
  readonly functions?: object;
  readonly reads?: readonly string[];
  readonly outputs: object;
}): boolean => reads !== undefined && Object.keys(functions).length > 0 && "commitLatency" in outputs;

export const SOLVER_TEXT = `This model is a numeric solver. In a sweep, --model ${DERIVED} or compareWith("${DERIVED}") gives closed forms.`;
