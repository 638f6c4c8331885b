import assert from "node:assert/strict";
import { test } from "node:test";
import { subjectFor } from "../structures.fixture.ts";
import { inputsAt, UNLIMITED } from "./inputs.ts";

test("a point's inputs state bandwidths in bits per second, and an unlimited one as a finite number", () => {
  const point = {
    shape: { nodes: 3 },
    costs: { delay: 2, bandwidth: 0.25, diskBandwidth: 0 },
    payload: 100,
    reads: 0.5,
  };
  assert.deepEqual(inputsAt(subjectFor(), point, 7), {
    delay: 2,
    bandwidth: 32,
    diskBandwidth: UNLIMITED,
    nodes: 3,
    payload: 100,
    header: 40,
    fieldSize: 8,
    readShare: 0.5,
    rate: 7,
  });
});
