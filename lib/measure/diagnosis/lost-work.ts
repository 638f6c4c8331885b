/** Warns of work that was lost after clients saw it succeed. */
import type { SystemSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { percent } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { measuresUnder } from "../../simulation/deployment.ts";

/** Fraction of lost requests above which a system counts as shedding load. */
export const NOTABLE_LOSS = 0.001;

/** @param meanOf returns the mean of a metric per run */
export function lostWorkOf({ protocol, settings }: SystemSpec, meanOf: (name: string) => number): Warning[] {
  return Object.entries(measuresUnder(protocolNamed(protocol), settings))
    .filter(([name, { isLoss }]) => isLoss && meanOf(name) > 0)
    .map(([name, { title, dimension, of }]) => {
      const mean = meanOf(name);
      const [amount, size] = Reflect.get(of, "isShare")
        ? [percent(mean), { fraction: mean }]
        : [`${formatQuantity(mean, dimension)} per run`, {}];
      const message = `work was lost although clients saw it succeed (${title}: ${amount})`;
      return warningOf("lost-work", message, { metrics: [name], ...size });
    });
}
