/** Tests that Explore opens without a warning, and that its warnings name only its own controls. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import { costly } from "../../slow.fixture.ts";
import { simulatePoints } from "./points.ts";
import { Explored } from "./study.ts";
import { readState } from "./table.ts";

/** Returns the warnings of a page's first points. */
async function warningsOf(query: string, count: number): Promise<Warning[]> {
  const points: (readonly Warning[])[] = [];
  const stop = new AbortController();
  await simulatePoints(1, readState(query), stop.signal, (answer) => {
    if (answer.is !== "point" || answer.point.isPreview) return;
    if (points.push(answer.point.warnings ?? []) === count) stop.abort();
  });
  return points.flat();
}

costly("the first page has no warning at any rate", async () => {
  assert.deepEqual(await warningsOf("", 8), []);
});

test("the transport is a control, which starts at TCP", () => {
  const transportOf = (query: string): unknown => new Explored(readState(query)).system.network.transport;
  assert.deepEqual(["", "transport=ideal", "place=lan", "system=pbft"].map(transportOf), [
    "tcp",
    "ideal",
    "tcp",
    "tcp",
  ]);
});

test("a warning does not advise a setting that has no control", async () => {
  const warnings = await warningsOf("system=etcd", 1);
  assert.ok(warnings.some(({ code }) => code === "no-stalls"));
  for (const { message } of warnings) assert.doesNotMatch(message, /; set /);
});
