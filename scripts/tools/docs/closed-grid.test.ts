import assert from "node:assert/strict";
import { test } from "node:test";
import { readCells } from "./cells.ts";
import { CLOSED_FILE, closedGrid, largestError } from "./closed-grid.ts";

const recorded = readCells(CLOSED_FILE).filter(({ testbed }) => testbed === "none");

test("the recorded grid has the latency and the load at every point of every system that takes a rate", () => {
  for (const [name, axes] of closedGrid()) {
    const points = Object.values(axes).reduce((all, { length }) => all * length, 1);
    assert.equal(recorded.filter(({ system }) => system === name).length, 2 * points, name);
  }
});

test("the classic systems have derived formulas for both within 10%", () => {
  const names = "raft multi-paxos zab chain primary-backup two-phase-commit balancer sharded-store";
  for (const name of names.split(" ")) {
    const own = recorded.filter(({ system }) => system === name);
    assert.ok(Math.abs(largestError(own, "derived")) <= 0.1, name);
  }
});

test("the classic replication protocols keep them on testbed=lan", () => {
  for (const name of "raft multi-paxos zab chain primary-backup quorum-store abd pig-paxos".split(" ")) {
    const own = readCells(CLOSED_FILE).filter(({ system, testbed }) => system === name && testbed === "lan");
    assert.ok(Math.abs(largestError(own, "derived")) <= 0.1, name);
  }
});

test("the largest error keeps its sign, and a point without a value spoils it", () => {
  const at = (simulated: string, derived: string) => ({ simulated, derived });
  assert.equal(largestError([at("5", "4"), at("2", "4"), at("4", "4")], "derived"), -0.5);
  for (const points of [[], [at("", "4"), at("5", "4")], [at("5", "4"), at("5", "")]])
    assert.ok(Number.isNaN(largestError(points, "derived")));
});
