/** Lower bounds on the utilization of locks with a fixed hold time. */
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";

/** Returns the demand on the busiest lock and on the busiest node, which holds one lock at a time. */
export function lockDemand(
  { hold }: { readonly hold: number },
  { rate, rates, keys }: OfferedLoad,
): Demand[] {
  return [
    { resource: keys === 1 ? "lock" : "busiest lock", utilization: (hold * rate) / keys, isConstant: true },
    { resource: "busiest lock holder", utilization: hold * Math.max(...rates), isConstant: true },
  ];
}
