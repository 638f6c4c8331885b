/** Charts where the time of processes goes, as stacked bars. */
import type { AttributionGroup } from "../../charts/figures/attribution.ts";
import { sum } from "../../core/math/sum.ts";
import { type Breakdown, timesIn } from "../../results/breakdowns.ts";

/** Number of components that a chart can tell apart. */
const MAX_COMPONENTS = 8;

/** Returns a bar for each breakdown. The smallest components are merged if there are too many. */
export function groupsOfBreakdowns(
  breakdowns: readonly Breakdown[],
  labels: readonly string[],
): AttributionGroup[] {
  const times = breakdowns.map(timesIn);
  const share = (name: string): number =>
    Math.max(...times.map((one, i) => (one[name]?.mean ?? 0) / breakdowns[i].total.mean));
  const names = [...new Set(times.flatMap(Object.keys))];
  const small =
    names.length > MAX_COMPONENTS
      ? [...names].sort((a, b) => share(b) - share(a)).slice(MAX_COMPONENTS - 1)
      : [];
  return times.map((one, i) => {
    const mean = (name: string): number => one[name]?.mean ?? 0;
    const kept = names.filter((name) => !small.includes(name)).map((name) => [name, mean(name)]);
    const total = sum(names.map(mean));
    const { halfWidth } = breakdowns[i].total;
    return {
      label: labels[i],
      simulated: Object.fromEntries(small.length > 0 ? [...kept, ["the rest", sum(small.map(mean))]] : kept),
      ...(halfWidth > 1e-9 * total && { low: Math.max(0, total - halfWidth), high: total + halfWidth }),
    };
  });
}
