/** Evaluates equations at a point, before they become a model. */
import { CONSTANTS } from "../../formula/expression.ts";
import { evaluated } from "../laws/old-terms.ts";
import { inputsAt, type Values } from "../trace/inputs.ts";
import type { Point } from "../trace/subject.ts";
import type { Expected } from "../trace/under-load.ts";
import { type Equations, mixesReads, queueLoad } from "./limits.ts";
import type { Structure } from "./structure.ts";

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
