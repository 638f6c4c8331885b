/** Evaluates equations at a point, before they become a model. */
import { CONSTANTS } from "../formula/expression.ts";
import { type Equations, mixesReads, queueLoad } from "./equations.ts";
import { inputsAt, type Values } from "./inputs.ts";
import type { Structure } from "./structure.ts";
import type { Point } from "./subject.ts";
import { evaluated } from "./terms.ts";
import type { Expected } from "./under-load.ts";

/** Returns the inputs at a point and the value of every equation. */
export function valuesAt({ screened }: Structure, equations: Equations, point: Point, rate: number): Values {
  const values = { ...CONSTANTS, requestDelay: 0, ...inputsAt(screened.subject, point, rate) };
  for (const [name, text] of Object.entries(equations))
    Object.assign(values, { [name]: evaluated(text, values) });
  return values;
}

export function expectedAt(structure: Structure, equations: Equations, point: Point): Expected {
  const values = valuesAt(structure, equations, point, 1);
  const { finder, write } = structure;
  return {
    idleLatency: values[mixesReads(structure) ? "idleLatency" : "writeLatency"],
    capacity: values["capacity"],
    fullRate: 1 / values["utilization"],
    messages: finder.at(queueLoad(structure)(write).messages, point.shape),
  };
}
