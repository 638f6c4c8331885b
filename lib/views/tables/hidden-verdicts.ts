/** Names the verdicts that make `agrees()` false, but that have no column in a table. */
import type { Note } from "../../core/warning.ts";
import { counted } from "../../core/words.ts";
import { claimedModels, modelLabel } from "../../measure/comparison/model-names.ts";
import { type MeasureReference, referenceText } from "../../measure/metrics/metrics.ts";
import type { ResultData } from "../../results/result-data.ts";
import { largestErrorText } from "../largest-error.ts";

/**
 * @param shown the metrics of the table's columns
 * @param spared those of them that lose their verdict column for lack of width, unless a verdict is `differs`
 */
export function hiddenVerdictNotes(
  { study, rows }: ResultData,
  shown: readonly MeasureReference[],
  spared: readonly MeasureReference[],
): Note[] {
  const [visible, narrowed] = [shown, spared].map((references) => references.map(referenceText));
  return claimedModels(study.compared).flatMap(({ model, protocols }) => {
    const judged = rows.flatMap(({ comparisons }) =>
      comparisons.filter((one) => one.model === model.id && one.verdict !== null),
    );
    // One visible reason is enough for a model that the user did not choose.
    const isExplained = judged.some(
      ({ measure, verdict }) =>
        visible.includes(measure) &&
        (narrowed.includes(measure) ? verdict === "differs" : verdict !== "agrees"),
    );
    if (protocols !== undefined && isExplained) return [];
    return [...Map.groupBy(judged, ({ measure }) => measure)].flatMap(([metric, all]) => {
      const [differing, open] = ["differs", "undecided"].map((wanted) =>
        all.filter(({ verdict }) => verdict === wanted),
      );
      const misses = differing.length > 0 ? differing : open;
      if ((visible.includes(metric) && (isExplained || !narrowed.includes(metric))) || misses.length === 0)
        return [];
      const largest = largestErrorText(misses);
      const finding = `${misses === open ? "is undecided" : "differs"} on ${metric} at ${misses.length} of ${counted(all.length, "point")}`;
      const text = `${modelLabel(model)} ${finding}${largest ? ` (the ${largest})` : ""}, which no column shows`;
      return { code: "hidden-verdict", text };
    });
  });
}
