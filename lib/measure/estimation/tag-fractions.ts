/** Counts the fraction of a run's successful requests that each tag has. */
import { countedGroups, groupMetric } from "../../simulation/request-groups.ts";
import type { RunSummary, StudyTask } from "./task.ts";

/** Adds metrics such as `fraction(slow path)`, if the study is split by tag. */
export function withTagFractions({ system, workload }: StudyTask, run: RunSummary): RunSummary {
  const labels = countedGroups(system, workload);
  if (labels.length === 0) return run;
  const counts = labels.map(
    (label) => run.observed?.[groupMetric("clientLatency", label)]?.moments.count ?? 0,
  );
  const among = counts.reduce((sum, count) => sum + count, 0);
  const own = { ...run.own };
  const tallies = { ...run.tallies };
  for (const [i, events] of counts.entries()) {
    const name = groupMetric("fraction", labels[i]);
    own[name] = events / among;
    tallies[name] = { events, among, isShare: true };
  }
  return { ...run, own, tallies };
}
