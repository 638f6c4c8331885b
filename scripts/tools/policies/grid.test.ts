/** Cross-checks the policy grid's theory, and runs a small part of the grid. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../../lib/cases.fixture.ts";
import { DomainError } from "../../../lib/core/errors.ts";
import { exactTime } from "../../../lib/models/balancing/sorted-queues.fixture.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { runTool } from "../measuring-tools.ts";
import { LOADS, type Load, ORDERS, POLICIES, type PolicyCase } from "./cases.ts";
import { type PolicyResult, runPolicy } from "./policy-run.ts";
import { orderOf, rowOf, tasksOf } from "./run-grid.ts";
import { idleQueueTime, twoQueueTime } from "./two-queues.ts";

const caseOf = (name: string): PolicyCase => POLICIES.find(({ policy }) => policy === name) as PolicyCase;
const loadOf = (rho: number): Load => LOADS.find((load) => load.rho === rho) as Load;

/** Simulates a policy's runs as the grid does, with the operations scaled by `effort`. */
function runs(name: string, servers: number, rho: number, effort: number, messages = false): PolicyResult[] {
  return tasksOf(caseOf(name), servers, loadOf(rho), { effort, messages }).map(runPolicy);
}

test("the two-queue Markov chain matches an independent solver and the join-idle-queue closed form", () => {
  for (const rho of [0.3, 0.6]) {
    const other = exactTime(2, rho, 2, true, 30);
    assert.ok(Math.abs(twoQueueTime("shortest", rho) / other - 1) < 1e-8, `${rho}: ${other}`);
  }
  for (const rho of [0.2, 0.4]) {
    const chain = twoQueueTime("idle", rho);
    assert.ok(Math.abs(idleQueueTime(rho) / chain - 1) < 1e-9, `${rho}: ${chain}`);
  }
  // Near saturation, shortest-queue behaves like one shared queue: 1/(2(1 − ρ)).
  assert.ok(Math.abs(twoQueueTime("shortest", 0.9) * 0.2 - 1) < 0.12);
  assert.throws(
    () => twoQueueTime("shortest", 1),
    new DomainError("twoQueueTime: rho must be > 0 and < 1, got 1"),
  );
});

slow("the grid includes every balancer policy and has a theory at every utilization", async () => {
  const { policies } = await import("../../../lib/protocols/balancing/policies/index.ts");
  assert.deepEqual(
    POLICIES.map(({ policy }) => policy),
    policies.map(({ name }) => name),
  );
  for (const one of POLICIES)
    for (const { rho } of LOADS) {
      const theory = one.theory(10, rho);
      if (theory.kind === "formula") assert.ok(theory.time >= 1 && Number.isFinite(theory.time));
      if (theory.kind === "bounds") assert.ok(theory.low < theory.high);
    }
  for (const { better, worse } of ORDERS) assert.ok(caseOf(better) && caseOf(worse));
});

slow("simulated policies agree with their formulas at a sample of grid points", () => {
  for (const [name, servers, rho, effort] of few(
    [
      ["idle-queue", 2, 0.7, 1],
      ["d-choices", 2, 0.7, 1],
      ["random", 10, 0.7, 1],
      ["random", 100, 0.5, 1],
      ["round-robin", 100, 0.9, 0.3],
      ["weighted-round-robin", 10, 0.7, 0.5],
      ["hash-affinity", 10, 0.5, 1],
      ["d-choices", 100, 0.9, 0.5],
      ["shortest-queue", 100, 0.95, 0.1],
      ["static-split", 10, 0.5, 1],
      ["controller", 10, 0.5, 1],
    ] as const,
    3,
  )) {
    const row = rowOf(caseOf(name), servers, loadOf(rho), runs(name, servers, rho, effort), 0);
    const { mean, halfWidth } = row.simulated;
    const told = `${name}, ${servers} at ${rho}: ${mean} ± ${halfWidth}, ${JSON.stringify(row.theory)}`;
    assert.equal(row.verdict, "agrees", told);
  }
});

slow(
  "orderings hold with common random numbers, and two choices differs from round robin as predicted",
  () => {
    const half = new Map(
      ["shortest-queue", "d-choices", "round-robin", "random"].map((name) => [
        name,
        runs(name, 100, 0.5, 0.5),
      ]),
    );
    for (const order of ORDERS) {
      const better = half.get(order.better);
      const worse = half.get(order.worse);
      if (better === undefined || worse === undefined) continue;
      const row = orderOf(order, 100, 0.5, better, worse);
      const told = `${order.better} before ${order.worse}: ${row.difference.mean}`;
      if (order.note === undefined) assert.equal(row.verdict, "holds", told);
      else {
        // With 100 servers at half load, round robin is 0.4% faster, so the ordering for small clusters does
        // not generalize.
        const [two, turn] = [order.better, order.worse].map((name) => caseOf(name).theory(100, 0.5));
        assert.ok(two.kind === "formula" && turn.kind === "formula" && two.time > turn.time);
        assert.ok(Math.abs(row.difference.mean - two.time + turn.time) < 2 * row.difference.halfWidth, told);
      }
    }
  },
);

slow("message-level and queue-level simulation agree", () => {
  for (const name of ["d-choices", "idle-queue"]) {
    const [a, b] = [false, true].map(
      (messages) => rowOf(caseOf(name), 10, loadOf(0.5), runs(name, 10, 0.5, 0.15, messages), 0).simulated,
    );
    const apart = Math.abs(a.mean - b.mean);
    assert.ok(apart < 2 * Math.hypot(a.halfWidth, b.halfWidth), `${name}: ${a.mean} and ${b.mean}`);
  }
});

slow("the command prints the grid and rejects values outside it", async () => {
  const terminal = recordingTerminal();
  const words = "policies random --servers 2 --loads 0.5 --effort 0.01 --workers 1 --quiet".split(" ");
  assert.equal(await runTool(words, terminal), 0);
  assert.match(terminal.written.out, /^random +2 +0\.5 .*M\/M\/1/m);
  for (const [more, message] of [
    ["--servers 3", "protolab: policies: servers must be chosen from 2, 10, 100, got 3"],
    ["--loads 1", "protolab: policies: loads must be chosen from 0.5, 0.7, 0.9, 0.95, got 1"],
  ]) {
    const other = recordingTerminal();
    assert.equal(await runTool(["policies", "random", ...more.split(" ")], other), 2);
    assert.equal(other.written.err.trim(), message);
  }
});
