/**
 * Scales the number of test cases. `npm test` runs a few, and `npm run campaign` runs all of them in every
 * test file that imports this module.
 */
import { test } from "node:test";
import type { TestArguments, TestBody } from "./slow.fixture.ts";

const ALL = process.env["PROTOLAB_CASES"] === "all";

/** Whether the long-running tests use their small sizes and first seeds, as in CI. */
export const FEW_SEEDS = process.env["PROTOLAB_SEEDS"] === "few";

/** Returns `small`, or `full` under `npm run campaign` without `--ci`. */
export const sized = <T>(small: T, full: T): T => (ALL && !FEW_SEEDS ? full : small);

/**
 * Returns one in `stride` items, or all of them at full size. To sample the pairs of two lists, pass the index in the
 * other list as `shift`. Each item of both lists then still occurs, unless one is shorter than the stride.
 */
export const sampled = <T>(list: readonly T[], stride: number, shift = 0): readonly T[] =>
  sized(
    list.filter((_, i) => (i + shift) % stride === 0),
    list,
  );

/** Returns a tenth of `count`, or all of it under `npm run campaign`. */
export const cases = (count: number): number => (ALL ? count : Math.ceil(count / 10));

/** Returns the first `count` items, or the whole list under `npm run campaign`. */
export const few = <T>(list: readonly T[], count = 1): readonly T[] => (ALL ? list : list.slice(0, count));

/** Declares a test that runs only under `npm run campaign` without `--ci`. */
export function thorough(name: string, ...rest: TestArguments): void {
  if (sized(false, true)) test(name, ...(rest as [TestBody]));
}
