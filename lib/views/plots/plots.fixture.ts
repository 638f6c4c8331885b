/** Reads the drawn values back from a chart. */
import assert from "node:assert/strict";
import type { Figure } from "../../charts/figure.ts";

/** The points of one trace, in the units of the axes. */
export interface Drawn {
  readonly x: readonly number[];
  readonly y: readonly number[];
}

/** Returns the traces that have data and the given name, such as `Raft · simulated`. */
export function tracesNamed(figure: Figure, name: string): Drawn[] {
  const found = (figure.data as (Drawn & { name?: string })[]).filter(
    (trace) => trace.name === name && trace.x.some((x) => x !== null),
  );
  assert.ok(found.length > 0, `no trace ${name} among ${figure.data.map((trace) => trace.name).join("; ")}`);
  return found;
}

export function assertClose(actual: readonly number[], expected: readonly number[], relative = 1e-9): void {
  assert.equal(actual.length, expected.length);
  for (const [i, value] of expected.entries())
    assert.ok(Math.abs(actual[i] - value) <= relative * Math.abs(value), `${actual[i]} is not ${value}`);
}

/** Asserts that straight lines between the sampled values stay within 0.5% of a curve. */
export function assertSmooth(xs: readonly number[], curve: (x: number) => number): void {
  assert.ok(xs.length > 10);
  const steps = xs.slice(1).map((x, i) => [xs[i], x]);
  assertClose(
    steps.map(([a, b]) => (curve(a) + curve(b)) / 2),
    steps.map(([a, b]) => curve((a + b) / 2)),
    0.005,
  );
}
