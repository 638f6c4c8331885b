/** Warns of the limits of a prediction for a deployment. */

import { changes } from "../../core/spec/features.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { NEAR_SATURATION } from "../../simulation/deployment.ts";
import { offeredLoad } from "../planning/offered-load.ts";
import type { Evidence } from "./evidence.ts";
import { CLIENTS } from "./regime.ts";
import type { Rule } from "./rule.ts";
import type { LoadState } from "./state.ts";
import { GROWTH } from "./trend.ts";

export const nearSaturation: Rule = {
  code: "near-saturation",
  regimes: CLIENTS,
  effect: "warn",
  check({ system, isOpen, cause }, state) {
    const fraction = Number(cause?.utilization.mean);
    if (
      !protocolNamed(system.protocol).deployment ||
      !isOpen ||
      state === "unstable" ||
      !(fraction > NEAR_SATURATION)
    )
      return null;
    const message = `the bottleneck is the ${cause?.resource}, ${percent(fraction)} busy; above ${percent(NEAR_SATURATION)}, small errors in the inputs change latency severalfold`;
    return { fraction, message };
  },
};

export const deploymentCaveats = (
  { system, isOpen, rate, demands }: Evidence,
  state: LoadState,
): readonly Warning[] =>
  protocolNamed(system.protocol).deployment?.caveats(system.settings, isOpen ? rate : null, {
    demands,
    isStalled: ["unstable", "no answers"].includes(state),
  }) ?? [];

/** Lists the latency metrics that stay steady in an overloaded deployment, because they avoid its backlog. */
export function isolatedMetrics({
  system,
  workload,
  resources,
  demands,
  observed,
  precision,
}: Evidence): readonly string[] {
  const { deployment } = protocolNamed(system.protocol);
  if (deployment?.isolated === undefined || system.faults?.length || changes(workload)) return [];
  const busy = [
    ...resources.filter(({ utilization }) => utilization.mean > NEAR_SATURATION),
    ...demands.filter(({ utilization }) => utilization > NEAR_SATURATION),
  ].map(({ role }) => role ?? "");
  const apart = deployment.isolated(system.settings, busy);
  const level = observed.filter(
    ({ isKnown, first, change }) =>
      isKnown && change.mean <= GROWTH * first && change.low <= 2 * precision * first,
  );
  // Demands are only lower bounds, so the runs must confirm an endpoint that uses a busy service.
  return deployment
    .isolated(system.settings, busy, offeredLoad(system, workload) ?? undefined)
    .filter((name) => apart.includes(name) || level.some((one) => one.name === name));
}
