/**
 * Checks the storage simulator against the exact Markov chain, the recovery time model, and copyset theory.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { deterministic } from "../../core/distributions.ts";
import { models } from "../../models/index.ts";
import { slow } from "../../slow.fixture.ts";
import { poissonRateInterval } from "../../statistics/poisson-rate.ts";
import { verdict } from "../../statistics/verdict.ts";
import { LOSS_GRID, lossCase } from "./storage.fixture.ts";
import { simulateStorage } from "./storage.ts";

slow("the data loss rate of disjoint groups matches the birth-death chain when MTTR/MTTF is 0.2", () => {
  for (const group of LOSS_GRID) assert.equal(...lossCase(group, 0.2));
});

slow("recovery time is close to the model's: a node's data divided by the total rebuild bandwidth", () => {
  const nodes = 60;
  const objects = 20_000;
  const given = { nodes, objects, lifetime: 1e6, rebuildTime: deterministic(1), time: 1e6 };
  const { recoveryTime } = simulateStorage(given, { seed: 1, replications: 4 });
  const wanted = models.recoveryTime({
    nodeData: (3 * objects) / nodes,
    scatterWidth: nodes - 1,
    bandwidth: 8,
  }).recoveryTime;
  // The busiest source node finishes last. Each rebuilds 17 fragments on average, and the busiest of 59
  // rebuilds about 2.5 standard deviations more.
  assert.ok(recoveryTime !== null && recoveryTime.low > wanted && recoveryTime.high < 2 * wanted);
});

thorough("copysets make data loss in a power outage rarer, but lose the same total number of objects", () => {
  const nodes = 90;
  const cut = { outageInterval: 1, outageLoss: 0.1, lifetime: 1e9, rebuildTime: 1e-6, time: 1000 };
  const runs = { seed: 2, replications: 10 };
  const few = simulateStorage({ nodes, objects: 300, placement: "copysets", ...cut }, runs);
  const many = simulateStorage({ nodes, objects: 300, ...cut }, runs);
  // There are 30 disjoint copysets, each lost with probability 0.1³. About 300 losses give a precision of
  // 12%.
  const chance = 1 - (1 - 0.1 ** 3) ** 30;
  assert.equal(verdict(few.lossRate, chance, { relative: 0.25 }), "agrees");
  assert.ok(many.lossRate.low > 5 * few.lossRate.high);
  assert.ok(few.objectsPerLoss !== null && few.objectsPerLoss.mean >= 10 && few.objectsPerLoss.mean < 11);
  const lost = ({ replications }: typeof few): number =>
    replications.reduce((sum, run) => sum + run.objectsLost, 0);
  // Each of the 10,000 outages loses a fraction 0.1³ of the 300 objects on average.
  assert.ok(Math.abs(lost(many) / 3000 - 1) < 0.1 && Math.abs(lost(few) / 3000 - 1) < 0.25);
});

test("a simulation without losses gives an upper bound, and invalid or unused settings are rejected", () => {
  const given = { nodes: 30, lifetime: "4 yr", rebuildTime: "1 h", time: "1 yr" };
  const safe = simulateStorage(given, { seed: 1 });
  const year = 365.25 * 86_400;
  assert.deepEqual([safe.lossRate.mean, safe.lossRate.low, safe.firstLoss], [0, 0, null]);
  assert.ok(Math.abs(safe.lossRate.high - poissonRateInterval(0, 20 * year).high) < 1e-20);
  const refused = (more: object, message: RegExp): void =>
    assert.throws(() => simulateStorage({ ...given, ...more }, { seed: 1 }), message);
  refused(
    { scatterWidth: 4 },
    /^DomainError: storage: scatterWidth has no effect unless placement is copysets$/,
  );
  refused({ racks: 3 }, /racks has no effect unless outageInterval is set/);
  refused({ fragments: 31 }, /fragments must be an integer >= 1 and <= 30, got 31/);
  refused({ lifetime: "1 ms", objects: 1e6 }, /the time setting must be shorter/);
  refused({ placement: "copyset" }, /copysets/);
});
