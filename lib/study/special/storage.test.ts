/** Storage nodes against the exact chain, the recovery formula, copysets and power cuts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { deterministic } from "../../core/distributions.ts";
import { models } from "../../models/index.ts";
import { poissonRateInterval } from "../../statistics/poisson-rate.ts";
import { verdict } from "../../statistics/verdict.ts";
import { LOSS_GRID, lossCase } from "./storage.fixture.ts";
import { simulateStorage } from "./storage.ts";

test("disjoint groups are lost as often as the birth-death chain says, at rebuilds of a fifth of a life", () => {
  for (const group of LOSS_GRID) assert.equal(...lossCase(group, 0.2));
});

test("a node is whole after its data over what its helpers read, as the formula has it", () => {
  const [nodes, objects] = [60, 20_000];
  const given = { nodes, objects, lifetime: 1e6, rebuildTime: deterministic(1), time: 1e6 };
  const { recoveryTime } = simulateStorage(given, { seed: 1, replications: 4 });
  const wanted = models.recoveryTime({
    nodeData: (3 * objects) / nodes,
    scatterWidth: nodes - 1,
    bandwidth: 8,
  }).recoveryTime;
  // The busiest helper is the last: 17 on average, about 2.5 standard deviations more for the fullest of 59.
  assert.ok(recoveryTime !== null && recoveryTime.low > wanted && recoveryTime.high < 2 * wanted);
});

thorough("a power cut loses something as often as the copysets say, and as much in all", () => {
  const nodes = 90;
  const cut = { outageInterval: 1, outageLoss: 0.1, lifetime: 1e9, rebuildTime: 1e-6, time: 1000 };
  const runs = { seed: 2, replications: 10 };
  const few = simulateStorage({ nodes, objects: 300, placement: "copysets", ...cut }, runs);
  const many = simulateStorage({ nodes, objects: 300, ...cut }, runs);
  // Thirty disjoint sets, each lost with a chance of 0.1³; some 300 losses are known to 12 %.
  const chance = 1 - (1 - 0.1 ** 3) ** 30;
  assert.equal(verdict(few.lossRate, chance, { relative: 0.25 }), "agrees");
  assert.ok(many.lossRate.low > 5 * few.lossRate.high);
  assert.ok(few.objectsPerLoss !== null && few.objectsPerLoss.mean >= 10 && few.objectsPerLoss.mean < 11);
  const lost = ({ replications }: typeof few): number =>
    replications.reduce((sum, run) => sum + run.objectsLost, 0);
  // 0.1³ of 300 objects in each of 10,000 cuts.
  assert.ok(Math.abs(lost(many) / 3000 - 1) < 0.1 && Math.abs(lost(few) / 3000 - 1) < 0.25);
});

test("no loss is an upper bound; what has no effect is refused", () => {
  const given = { nodes: 30, lifetime: "4 yr", rebuildTime: "1 h", time: "1 yr" };
  const safe = simulateStorage(given, { seed: 1 });
  const year = 365.25 * 86_400;
  assert.deepEqual([safe.lossRate.mean, safe.lossRate.low, safe.firstLoss], [0, 0, null]);
  assert.ok(Math.abs(safe.lossRate.high - poissonRateInterval(0, 20 * year).high) < 1e-20);
  const refused = (more: object, message: RegExp): void =>
    assert.throws(() => simulateStorage({ ...given, ...more }, { seed: 1 }), message);
  refused(
    { scatterWidth: 4 },
    /^DomainError: storage: scatterWidth must have placement copysets to have an effect$/,
  );
  refused({ racks: 3 }, /racks must have an outageInterval/);
  refused({ fragments: 31 }, /fragments must be an integer >= 1 and <= 30, got 31/);
  refused({ lifetime: "1 ms", objects: 1e6 }, /time must be shorter/);
  refused({ placement: "copyset" }, /copysets/);
});
