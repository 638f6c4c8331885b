/**
 * Finds the runs that are still missing from a study that is split into parts. To do so, it runs the study
 * against its journals without simulating anything.
 */

import { existsSync, readFileSync } from "node:fs";
import { quoted } from "../../core/shell-word.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import { splitIntoParts } from "../../measure/execution/part.ts";
import type { PointPlan } from "../../measure/planning/plan.ts";
import { type Executor, NotDoneError } from "../../runs/executor.ts";
import { recallJournals } from "../../runs/journal.ts";
import type { Task } from "../../runs/task.ts";
import { codeOf } from "../../runs/threads.ts";
import { inParts, journalsIn, type StudyInParts } from "./parts-folder.ts";

/** Maximum number of unfinished parts to list in a message. */
const MAX_LISTED_PARTS = 8;

/** The journals in a folder, and the runs that are missing from them. */
export class Inventory {
  private readonly folder: string;
  private readonly parts: StudyInParts;
  private readonly found: ReturnType<typeof recallJournals>;
  /** Number of runs that the study requested but no journal contains, by point key. */
  private readonly missing = new Map<string, number>();
  private plans: readonly PointPlan[] = [];

  constructor(folder: string, parts: StudyInParts) {
    this.folder = folder;
    this.parts = parts;
    this.found = recallJournals(journalsIn(folder), codeOf(studyRuns));
  }

  /** The `onPlanned` callback for `Study.runWith`. */
  readonly planned = (plans: readonly PointPlan[]): void => {
    this.plans = plans;
  };

  /**
   * Returns an executor that serves runs from the journals. Other runs go to `rest`, or are recorded as
   * missing if `rest` is null.
   */
  over(rest: Executor | null): Executor {
    const recordMissing: Executor = {
      workers: 1,
      run: async (_work, { point, seeds }: Task) => {
        this.missing.set(point, (this.missing.get(point) ?? 0) + seeds.length);
        throw new NotDoneError(point);
      },
    };
    return this.found.over(rest ?? recordMissing);
  }

  /** Number of points in each part. */
  get sizes(): readonly number[] {
    return this.pointsByPart.map((part) => part.length);
  }

  /** Numbers of the parts that have missing runs. */
  get unfinished(): readonly number[] {
    return this.pointsByPart.flatMap((part, i) =>
      part.some(({ key }) => this.missing.has(key)) ? [i + 1] : [],
    );
  }

  private get pointsByPart(): PointPlan[][] {
    return splitIntoParts(this.plans, this.parts.asked.parts);
  }

  /** A one-line description of the missing runs and their likely cause. Undefined if no run is missing. */
  get complaint(): string | undefined {
    const { missing, folder, unfinished, plans } = this;
    if (missing.size === 0) return undefined;
    const { parts, protolab } = this.parts.asked;
    const { foreign } = this.found;
    const more =
      unfinished.length > MAX_LISTED_PARTS ? ` and ${unfinished.length - MAX_LISTED_PARTS} more` : "";
    const named = `part${unfinished.length === 1 ? "" : "s"} ${unfinished.slice(0, MAX_LISTED_PARTS).join(", ")}${more} of ${parts}`;
    const count = [...missing.values()].reduce((sum, one) => sum + one, 0);
    const why =
      foreign === 0
        ? this.logHint(unfinished[0])
        : `; ${foreign} recorded runs come from a different simulator version, whose results may differ (the study was started with Protolab ${protolab})`;
    return `${folder}: ${missing.size} of ${plans.length} points are missing at least ${count} runs, in ${named}${why}; to simulate them on this machine, run: npx protolab collect ${quoted(folder)} --finish`;
  }

  /**
   * Returns a message suffix with the last line of a part's log, or a hint if a submitted part has no log.
   */
  private logHint(part: number): string {
    const [log, job] = [`${part}.log`, "job"].map((name) => inParts(this.folder, name));
    const lines = existsSync(log) ? readFileSync(log, "utf8").split("\n") : [];
    const last = lines.filter((line) => /\S/.test(line)).at(-1);
    if (last !== undefined) return `; part ${part} ended with "${last.trim()}"`;
    return existsSync(job)
      ? `; part ${part} has no log, so it either did not run or its node cannot access the folder`
      : "";
  }
}

/** Checks which runs are missing from the journals in a folder. */
export async function takeInventory(
  folder: string,
  parts: StudyInParts,
  signal: AbortSignal,
): Promise<Inventory> {
  const inventory = new Inventory(folder, parts);
  const options = { ...parts.options, progress: false, onProgress: () => {}, signal };
  await parts.study.runWith(options, () => inventory.over(null), inventory.planned);
  return inventory;
}
