/** Maps isolation levels and anomalies to the stages of the checker (see `STAGE`). */
import { unknownName } from "../../core/errors.ts";
import type { IsolationLevel } from "../../core/history-types.ts";
import type { IsolationAnomaly } from "./anomalies.ts";
import { STAGE } from "./rules.ts";

const { dirty, committed, snapshot, serial, strict, recent } = STAGE;

const LEVELS: Readonly<Record<IsolationLevel, readonly number[]>> = {
  "read-uncommitted": [dirty],
  "read-committed": [dirty, committed],
  snapshot: [dirty, committed, snapshot],
  "strong-snapshot": [dirty, committed, snapshot, recent],
  "repeatable-read": [dirty, committed, snapshot, serial],
  serializable: [dirty, committed, snapshot, serial],
  "strict-serializable": [dirty, committed, snapshot, serial, strict],
};

/**
 * Returns the checker stages (see `STAGE`) to run for an isolation level, weakest first. The last stage
 * forbids everything that the others do.
 * @throws UsageError if the level is unknown
 */
export function stagesOfLevel(where: string, level: IsolationLevel): readonly number[] {
  if (!Object.hasOwn(LEVELS, level)) throw unknownName(where, "level", level, Object.keys(LEVELS));
  return LEVELS[level];
}

/** Returns the weakest stage that forbids an anomaly that was detected without a cycle search. */
export function stageOfAnomaly(anomaly: IsolationAnomaly): number {
  if (anomaly === "lost update") return STAGE.snapshot;
  return anomaly === "aborted read" || anomaly === "intermediate read" ? STAGE.committed : STAGE.dirty;
}
