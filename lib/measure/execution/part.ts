/** Splits a study's points into parts, so that machines that share only files can each simulate one part. */
import { DomainError, show } from "../../core/errors.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import type { RunOptions } from "../planning/options.ts";
import { costOf, type PointPlan } from "../planning/plan.ts";

/** Identifies part `number` out of `of` parts. Numbering starts at 1. */
export interface Part {
  readonly number: number;
  readonly of: number;
}

/** Maximum number of parts. It is far above the usual job array limits of batch schedulers. */
const MAX_PARTS = 100_000;

/** Parses a part such as `3/8`. */
export function readPart(where: string, given: unknown): Part {
  const [, number, of] = (typeof given === "string" && /^(\d{1,6})\/(\d{1,6})$/.exec(given)) || [];
  const part = { number: Number(number), of: Number(of) };
  if (part.number >= 1 && part.number <= part.of && part.of <= MAX_PARTS) return part;
  throw new DomainError(
    `${where}: part must have the form 3/8 (part 3 of 8), with at most ${MAX_PARTS} parts, got ${show(given)}`,
  );
}

/** Returns the part that the options select, or null to simulate all points. */
export const partOf = ({ part }: Pick<RunOptions, "part">): Part | null =>
  part === undefined ? null : readPart("study", part);

/**
 * Assigns points to parts round-robin, most expensive first. Ties are broken pseudorandomly, so that no part
 * gets all the highest loads. The assignment is the same on every machine.
 */
export function splitIntoParts(plans: readonly PointPlan[], parts: number): PointPlan[][] {
  const ranked = plans.map((plan) => ({ plan, cost: costOf(plan), chance: seedOfRun(0, plan.key, 0) }));
  ranked.sort((a, b) => b.cost - a.cost || a.chance - b.chance || a.plan.index - b.plan.index);
  const assigned: PointPlan[][] = Array.from({ length: parts }, () => []);
  for (const [i, { plan }] of ranked.entries()) assigned[i % parts].push(plan);
  return assigned;
}
