/**
 * Compares simulated availability with the Markov model.
 *
 * The criterion was fixed in advance. If each node is down 1% of the time and failover is much faster than
 * repair, the model lies inside the 99% confidence intervals, which are narrower than ±20%.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { availability } from "../../../../lib/analyses/experiments/availability.ts";
import { elections } from "../../../../lib/analyses/experiments/elections.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { models } from "../../../../lib/models/index.ts";
import { raft } from "../../../../lib/protocols/builders.ts";
import type { Interval } from "../../../../lib/statistics/interval.ts";

const group = (nodes: number, checkQuorum = false) => ({
  network: networks.lan({ nodes, oneWay: 0.001 }),
  heartbeatInterval: 0.3,
  electionTimeoutMin: 0.9,
  electionTimeoutMax: 1.8,
  checkQuorum,
});

/** Returns the mean downtime per leader crash, from a separate simulation of elections. */
const failoverOf = (nodes: number): number =>
  elections({ system: raft(group(nodes)), elections: 1000, seed: 5 }).unavailability.mean().mean;

function crashing(nodes: number, mttf: number, mttr: number, checkQuorum = false, span = 10_000) {
  const faults = [fault.crash({ node: "each", mttf, mttr })];
  return availability({
    system: raft({ ...group(nodes, checkQuorum), faults }),
    span,
    replications: 12,
    seed: 1,
  });
}

const within = (what: string, { low, high, mean }: Interval, truth: number): void => {
  assert.ok(low <= truth && truth <= high, `${what}: ${truth}, simulated ${mean}: ${low} … ${high}`);
  assert.ok(high - low < 0.4 * mean, `${what}: ${low} … ${high} is too wide`);
};

test("with nodes down 1% of the time, unavailability and failover rate match the Markov model for 3 and 5 nodes", () => {
  for (const nodes of [3, 5]) {
    const mttf = 400;
    const mttr = 4;
    const result = crashing(nodes, mttf, mttr, false, nodes === 3 ? 40_000 : 16_000);
    const model = models.clusterAvailability({ nodes, mttf, mttr, failover: failoverOf(nodes) });
    within(`${nodes} nodes, unavailability`, result.unavailability(0.99), model.unavailability);
    within(`${nodes} nodes, failovers`, result.failoverRate(0.99), model.failoverRate);
  }
});

const MTTF = 20;
const MTTR = 3;
const staying = crashing(3, MTTF, MTTR);

test("with frequent quorum loss, the model overestimates failover downtime without CheckQuorum and underestimates it with it", () => {
  const model = models.clusterAvailability({ nodes: 3, mttf: MTTF, mttr: MTTR, failover: failoverOf(3) });
  // The model elects a new leader after every loss of quorum. Raft's leader stays in office and resumes when
  // a node returns.
  const stays = staying.failoverUnavailability(0.99);
  assert.ok(stays.high < model.failoverUnavailability, `${stays.high} for ${model.failoverUnavailability}`);
  // With CheckQuorum, the leader steps down. A restarted node also withholds its vote for the minimum
  // election timeout, because it may have heard from a leader just before it crashed. Failover is therefore
  // slower than after a leader crash.
  const steps = crashing(3, MTTF, MTTR, true).failoverUnavailability(0.99);
  assert.ok(steps.low > model.failoverUnavailability, `${steps.low} for ${model.failoverUnavailability}`);
});
