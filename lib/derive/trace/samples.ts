/** Random points around the operating point. */

import { mapValues } from "../../core/collections/records.ts";
import type { RandomStream } from "../../core/random/random.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { FIXED_DELAY } from "./costs.ts";
import type { Screened } from "./screening.ts";
import type { Point } from "./subject.ts";

/** Each machine cost is multiplied or divided by up to this factor. */
export const COST_SPREAD = 4;
/** The same for the payload and the protocol's own times. */
export const SETTING_SPREAD = 2;

/** Draws costs for a shape. A cost that is 0 at the operating point is 0 in half of the draws. */
export function pointNear(
  { subject, typical }: Screened,
  shape: Shape,
  random: RandomStream,
  spread = COST_SPREAD,
): Point {
  const around = (value: number, factor: number): number => value * factor ** (2 * random.uniform() - 1);
  const costs = mapValues(typical.costs, (value, name) => {
    const cost = subject.costs.find((one) => one.name === name);
    if (cost === undefined || name === FIXED_DELAY) return subject.at.costs[name];
    const drawn = around(
      value,
      cost.setting === undefined && name !== subject.handler?.name ? spread : SETTING_SPREAD,
    );
    return name === "fsync" && subject.at.costs[name] === 0 && random.uniform() < 0.5 ? 0 : drawn;
  });
  return { shape, costs, payload: Math.round(around(typical.payload, SETTING_SPREAD)), reads: typical.reads };
}
