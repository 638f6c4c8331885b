import { test } from "node:test";
import { nearValues, situationFor } from "../bases.fixture.ts";
import { constant, RING, subjectFor } from "../structures.fixture.ts";
import { withCosts } from "./situation.ts";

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
