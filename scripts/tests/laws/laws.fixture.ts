/** The seeded choices and the readers that the laws share. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { type Chart, randomStreams } from "protolab";

export interface Choices {
  below(count: number): number;
  of<Item>(items: readonly Item[]): Item;
  shuffled<Item>(items: readonly Item[]): Item[];
}

export function choices(seed: number): Choices {
  const random = randomStreams(seed).stream("law");
  return {
    below: (count) => random.integer(count),
    of: (items) => items[random.integer(items.length)],
    shuffled: (items) =>
      items
        .map((item) => ({ item, rank: random.uniform() }))
        .sort((a, b) => a.rank - b.rank)
        .map(({ item }) => item),
  };
}

/** Returns a folder that is removed when the test ends. */
export function scratchFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "protolab-law-"));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Returns the points of each line that is not a model's, as `[x, y]` in the units of the axes. */
export const linesIn = (chart: Chart): number[][][] =>
  (chart.data as { name?: string; x: number[]; y: number[] }[])
    .filter(({ name, x }) => name?.endsWith("simulated") && x.some((one) => one !== null))
    .map(({ x, y }) => x.map((one, i) => [one, y[i]]));

/** Asserts that two values are equal, apart from the last digits of their numbers. */
export function assertAlike(actual: unknown, expected: unknown, message: string): void {
  const [a, b] = [actual, expected].map((one) =>
    JSON.stringify(one, (_, part) => (typeof part === "number" ? Number(part.toPrecision(10)) : part)),
  );
  assert.equal(a, b, `${message}\n${a}\n${b}`);
}
