import assert from "node:assert/strict";
import { test } from "node:test";
import { constant, RING, subjectFor } from "../structures.fixture.ts";
import { termOf, textOf } from "./algebra.ts";
import { nearValues, situationFor } from "./bases.fixture.ts";
import { withCosts, withFields } from "./situation.ts";

test("an eighth of a header of 64 B is a field, and whole or half headers stay", () => {
  const written = (text: string): string => textOf(withFields(termOf(text), 64));
  assert.equal(written("(nodes / 8 + 2) * header"), "nodes * fieldSize + 2 * header");
  assert.equal(written("payload + 3 * nodes * header / 8"), "payload + 3 * nodes * fieldSize");
  for (const text of ["(nodes - 1) * header", "nodes * header / 2"]) assert.equal(written(text), text);
});

test("a situation has bandwidths in bytes per second, and scales the network's delays with the cost", () => {
  const situation = situationFor(subjectFor(), { setupPath: 0.002 });
  nearValues(situation.inputs, { bandwidth: 1e8, rate: 100, fieldSize: 8, requestDelay: 0 });
  const moved = withCosts(situation, { delay: 3, bandwidth: 2 });
  nearValues(moved.inputs, { delay: 0.003, setupPath: 0.006, bandwidth: 5e7, cpuSend: 20e-6, rate: 100 });
  nearValues(withCosts(situation, {}).inputs, { setupPath: 0.002 });
});

test("closed-loop users have a count and a think time, and no rate", () => {
  const subject = subjectFor(RING, { arrivals: { process: "closed", clients: 3, think: constant(2) } });
  nearValues(situationFor(subject).inputs, { userCount: 3, thinkTime: 2, rate: 0 });
});
