/** Reads the regions in which a model holds, and their boundaries, from the points along one parameter. */
import type { Checked } from "./agreement.ts";
import type { Axis } from "./axis.ts";
import type { Sample } from "./line-search.ts";

/** The points along one parameter, in ascending order. */
export interface Line {
  readonly axis: Axis;
  /** Value of the other parameter, if there is one. */
  readonly at: number;
  readonly samples: readonly Sample<Checked>[];
}

/** One end of a region that is not an end of the range. */
export interface Edge {
  /** The side of the boundary on which the model holds. */
  readonly holds: "below" | "above";
  /** The last point of the region. */
  readonly inside: Sample<Checked>;
  /** The nearest decided point beyond the region, or null if all points up to the range's end are undecided. */
  readonly beyond: Sample<Checked> | null;
}

/** A stretch in which the model holds. An edge is null where the region reaches the end of the range. */
export interface Region {
  readonly from: Edge | null;
  readonly to: Edge | null;
}

/** Returns the regions of a line. Undecided points between two inside points do not split a region. */
export function regionsOf({ samples }: Line): Region[] {
  const decided = samples.filter(([, { row }]) => row.verdict !== "undecided");
  const isInside = (i: number): boolean => decided[i]?.[1].row.verdict === "inside";
  const regions: Region[] = [];
  let from: Edge | null = null;
  for (const [i, inside] of decided.entries()) {
    if (!isInside(i)) continue;
    if (!isInside(i - 1))
      from = inside === samples[0] ? null : { holds: "above", inside, beyond: decided[i - 1] ?? null };
    if (isInside(i + 1)) continue;
    const isLast = inside === samples[samples.length - 1];
    regions.push({ from, to: isLast ? null : { holds: "below", inside, beyond: decided[i + 1] ?? null } });
  }
  return regions;
}

export const edgesOf = (line: Line): Edge[] =>
  regionsOf(line).flatMap(({ from, to }) => [from, to].filter((edge): edge is Edge => edge !== null));
