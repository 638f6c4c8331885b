/** Pins a study to the settings of its result, whatever its functions return now. */

import { type PointShape, pointKey } from "../measure/planning/points.ts";
import type { Study } from "./study.ts";
import type { StudyResult } from "./study-result.ts";

/** Returns a result's study, whose settings at the swept points are those that it ran with. */
export function studyAsRun<P extends PointShape>({ study, rows, facts }: StudyResult<P>): Study<P> {
  const byKey = new Map(rows.map(({ key, kept }) => [key, kept?.settings]));
  const settingsAt = (point: P): PointShape => ({
    ...(byKey.get(pointKey(point)) ??
      facts.measuredPoints?.[pointKey(point)]?.settings ??
      study.settingsAt(point)),
    ...point,
  });
  return Object.create(study, { settingsAt: { value: settingsAt } });
}
