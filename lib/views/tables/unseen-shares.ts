/** The note that explains the zeros in a table's columns of unanswered and rejected requests. */

import { SHARE_NAMES, type ShareName } from "../../measure/metrics/metrics.ts";
import type { StudyRow } from "../../results/row.ts";
import type { Interval } from "../../statistics/interval.ts";
import { intervalText, PERCENT } from "./text-table.ts";

/** Returns the estimates of a shown column that are zero, if they are so many that they share one note. */
export function unseenIn(rows: readonly StudyRow[], name: ShareName): Interval[] {
  const shares = rows.flatMap(({ measures }) => measures[name] ?? []);
  const unseen = shares.filter(({ mean }) => mean === 0);
  return unseen.length > 2 && unseen.length < shares.length ? unseen : [];
}

export const unseenNotes = (rows: readonly StudyRow[]): string[] =>
  SHARE_NAMES.flatMap((name) => {
    const [widest] = unseenIn(rows, name).sort((a, b) => b.high - a.high);
    return widest ? `${SHARE_HEADINGS[name]}: 0 means ${intervalText(widest, PERCENT, true)}` : [];
  });

export const SHARE_HEADINGS = { unansweredShare: "no reply", failedShare: "rejected" } as const;
