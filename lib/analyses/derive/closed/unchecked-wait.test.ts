import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../../core/distributions.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { possibleWait } from "./unchecked-wait.ts";

const ALONE = { latency: 4, demand: 2 };

test("Poisson arrivals may wait as in M/M/1, and without bound in an overload", () => {
  near(possibleWait({ process: "poisson", rate: 0.25 }, ALONE), 2, 1e-9);
  near(possibleWait({ process: "poisson", rate: 0.25 }, ALONE, 0.99), 4 * Math.log(50), 1e-9);
  assert.equal(possibleWait({ process: "poisson", rate: 0.6 }, ALONE), Number.POSITIVE_INFINITY);
});

test("requests that never meet do not wait", () => {
  const think = deterministic(4).spec;
  assert.equal(possibleWait({ process: "deterministic", rate: 0.2 }, ALONE), 0);
  assert.equal(possibleWait({ process: "closed", clients: 1, think }, ALONE), 0);
  near(possibleWait({ process: "closed", clients: 3, think }, ALONE), 2, 1e-9);
});
