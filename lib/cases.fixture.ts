/**
 * Scales the number of test cases. `npm test` runs a few, and `npm run campaign` runs all of them in every
 * test file that imports this module.
 */
import { test } from "node:test";

const ALL = process.env["PROTOLAB_CASES"] === "all";

/** Returns a tenth of `count`, or all of it under `npm run campaign`. */
export const cases = (count: number): number => (ALL ? count : Math.ceil(count / 10));

/** Returns the first `count` items, or the whole list under `npm run campaign`. */
export const few = <T>(list: readonly T[], count = 1): readonly T[] => (ALL ? list : list.slice(0, count));

/** Declares a slow test that runs only under `npm run campaign`. */
export function thorough(name: string, run: () => void | Promise<void>): void {
  if (ALL) test(name, run);
}
