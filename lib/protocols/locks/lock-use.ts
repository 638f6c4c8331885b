/** Lower bounds on the utilization of locks with a fixed hold time. */
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";

/**
 * Returns lower bounds on the utilization of the busiest lock and of the busiest node. A node counts as a
 * resource because it holds only one lock at a time.
 */
export function lockDemand(
  { hold }: { readonly hold: number },
  { rate, rates, keys }: OfferedLoad,
): Demand[] {
  const kind = { isConstant: true, isUnsampled: true };
  return [
    {
      resource: keys === 1 ? "lock" : "busiest lock",
      utilization: (hold * rate) / keys,
      scope: keys === 1 ? "system" : "key",
      ...kind,
    },
    { resource: "busiest lock holder", utilization: hold * Math.max(...rates), scope: "node", ...kind },
  ];
}
