/**
 * Tests protocol-independent availability and input validation. The `availability-theory` tests compare with
 * the analytical models.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DomainError, UsageError } from "../../core/errors.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { raft } from "../../protocols/builders.ts";
import type { Interval } from "../../statistics/interval.ts";
import { availability } from "./availability.ts";

const group = (nodes: number, checkQuorum = false) => ({
  network: networks.lan({ nodes, oneWay: 0.001 }),
  heartbeatInterval: 0.3,
  electionTimeoutMin: 0.9,
  electionTimeoutMax: 1.8,
  checkQuorum,
});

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

const MTTF = 20;
const MTTR = 3;
const staying = crashing(3, MTTF, MTTR);

test("the fraction of time without a quorum matches the binomial distribution", () => {
  const p = MTTR / (MTTF + MTTR);
  within("3 nodes", staying.quorumUnavailability(0.99), 3 * p * p * (1 - p) + p ** 3);
});

test("a system without crash faults and a span of zero are rejected", () => {
  assert.throws(
    () => availability({ system: raft(group(3)), span: 100, seed: 1 }),
    (error) => error instanceof UsageError && /must have at least one crash fault/.test(error.message),
  );
  assert.throws(
    () => crashing(3, 1, 1, false, 0),
    (error) => error instanceof DomainError && /span must be > 0/.test(error.message),
  );
});
