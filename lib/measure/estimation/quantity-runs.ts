/** Handles runs of processes, which report only the quantities that they reach. */
import type { QuantityInfo, QuantityInfos } from "../../simulation/processes/model.ts";
import { isCounted } from "../../simulation/processes/quantities.ts";
import type { RunSummary } from "./task.ts";

/** Returns the quantities that any of the runs reported. Only a run with samples knows whether they are booleans. */
export function quantitiesOf(runs: readonly RunSummary[]): QuantityInfos {
  const all: Record<string, QuantityInfo> = {};
  for (const { quantities = {}, own } of runs)
    for (const [name, info] of Object.entries(quantities))
      if (!(name in all) || !Number.isNaN(own[name])) all[name] = info;
  return all;
}

/** Gives a run the quantities that only others reported. It counted none of their events, and their levels stayed 0. */
export function withQuantities(run: RunSummary, all: QuantityInfos): RunSummary {
  const missing = Object.entries(all).filter(
    ([name, { kind }]) => run.quantities?.[name]?.kind !== kind || Number.isNaN(run.own[name]),
  );
  if (missing.length === 0) return run;
  const own = { ...run.own };
  const tallies = { ...run.tallies };
  for (const [name, info] of missing) {
    const { kind, isShare = false } = info;
    const among = kind === "count" ? 1 : kind === "rate" ? (run.measuredSeconds ?? 0) : 0;
    own[name] = among > 0 || (["level", "peak"].includes(kind) && run.measuredSeconds) ? 0 : Number.NaN;
    if (isCounted(info) && kind !== "result") tallies[name] = { events: 0, among, isShare };
  }
  return { ...run, own, tallies, quantities: all };
}
