/** The inputs of a subject's equations: their values at a point, and their symbols. */

import { mapValues } from "../../core/collections/records.ts";
import type { NumberParameter } from "../../core/settings/numbers.ts";
import { type Symbols, settingSymbol, sub } from "../../formula/field-symbols.ts";
import { inputName, SYMBOLS } from "../algebra/symbols.ts";
import type { Values } from "../algebra/terms.ts";
import { BANDWIDTHS } from "./costs.ts";
import type { Point, Subject } from "./subject.ts";

/** The bandwidth, in bit/s, that stands for an unlimited one. Model inputs must be finite. */
export const UNLIMITED = 1e18;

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

/** Returns the notation of everything that the equations can contain. */
export function symbolsFor({ protocol, counts }: Subject): Symbols {
  const taken = [...Object.values(SYMBOLS).map(({ text }) => text), ..."cdjLQR"];
  const own = Object.entries(protocol.parameters).flatMap(([name, parameter]) => {
    if (!("dimension" in parameter)) return [];
    const symbol = settingSymbol(name, (parameter as NumberParameter).dimension, parameter.meaning);
    const [text, tex] = sub(name, "set");
    return [[inputName(name), taken.includes(symbol.text) ? { ...symbol, text, tex } : symbol]];
  });
  return { ...Object.fromEntries(own), ...counts.symbols, ...SYMBOLS };
}
