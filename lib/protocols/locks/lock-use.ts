/** A lower bound on the demand for locks, which one holder at a time keeps for a known time. */
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";

/** A lock has one holder at a time, and a node holds one lock at a time. */
export function lockDemand(
  { hold }: { readonly hold: number },
  { rate, rates, keys }: OfferedLoad,
): Demand[] {
  return [
    { resource: keys === 1 ? "lock" : "busiest lock", utilization: (hold * rate) / keys, isConstant: true },
    { resource: "busiest lock holder", utilization: hold * Math.max(...rates), isConstant: true },
  ];
}
