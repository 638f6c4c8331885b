/** Converts a point to the inputs of a model. */

import { mapValues } from "../../core/collections/records.ts";
import { UNLIMITED } from "../print/derived-inputs.ts";
import { BANDWIDTHS } from "./costs.ts";
import type { Point, Subject } from "./subject.ts";

export type Values = Readonly<Record<string, number>>;

/** Returns the model inputs at a point. */
export const inputsAt = (
  { header, field, counts }: Subject,
  { shape, costs, payload, reads }: Point,
  rate: number,
): Values => ({
  ...mapValues(costs, (value, name) =>
    BANDWIDTHS.includes(name) ? (value > 0 ? 8 / value : UNLIMITED) : value,
  ),
  ...counts.at(shape),
  payload,
  header,
  fieldSize: field,
  readShare: reads,
  rate,
});
