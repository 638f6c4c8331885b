/** The settings of each policy in the grid. They are apart from its theory, so that workers need not load the models. */
import type { balancer } from "../../../lib/protocols/builders.ts";

export type Settings = Omit<Parameters<typeof balancer>[0], "network">;

/** Number of keys under `hash-affinity`. */
export const KEYS = 1_000_000;
/** How often each server reports its queue length under `least-loaded`, in mean service times. */
const REPORT_INTERVAL = 1;
/**
 * Scale of the adaptive controller's interval, which is CONTROL / (1 − ρ) mean service times.
 *
 * The controller smooths its measured rates with a weight of 0.3, so their variance is 0.3/1.7 divided by the
 * interval. This noise raises latency by the variance times ρ²/(1 − ρ)². The increase is 0.1% at ρ = 0.5 and
 * 2% at ρ = 0.95.
 */
const CONTROL = 150;

export const controlInterval = (rho: number): number => CONTROL / (1 - rho);

/** Returns the balancer's settings for a policy, and the number of keys if the policy reads them. */
export function setupOf(
  policy: Settings["policy"],
  servers: number,
  rho: number,
): Settings & { readonly keys?: number } {
  if (policy === "hash-affinity") return { keys: KEYS };
  if (policy === "least-loaded") return { reportInterval: REPORT_INTERVAL };
  if (policy === "static-split") return { plannedRate: servers * rho };
  return policy === "controller" ? { controlInterval: controlInterval(rho) } : {};
}
