import assert from "node:assert/strict";
import { test } from "node:test";
import { replicationConflicts } from "./replication-conflicts.ts";
import { twoPhaseLocking } from "./two-phase-locking.ts";

const given = { arrivalRate: 10, transactionSize: 4, actionTime: 0.01, keys: 1e6 } as const;

test("ten times the nodes give 1,000 times the deadlocks, or 100 times with a master (Gray et al. 1996, abstract)", () => {
  const grows = (scheme: "eager-group" | "lazy-master"): number => {
    const [ten, one] = [10, 1].map((nodes) => replicationConflicts({ scheme, nodes, ...given }));
    return ten.deadlockRate / one.deadlockRate;
  };
  assert.ok(Math.abs(grows("eager-group") - 1000) < 1e-9);
  assert.ok(Math.abs(grows("lazy-master") - 100) < 1e-9);
});

test("lazy-group has as many reconciliations as eager-group has waits", () => {
  const [eager, lazy] = (["eager-group", "lazy-group"] as const).map((scheme) =>
    replicationConflicts({ scheme, nodes: 7, ...given }),
  );
  assert.equal(lazy.conflictRate, eager.conflictRate);
  assert.equal(lazy.deadlockRate, 0);
});

test("on one node with long transactions, waits match two-phase locking and deadlocks are three times as many", () => {
  const transactionSize = 1000;
  const arrivalRate = 1;
  const actionTime = 1e-3;
  const keys = 1e10;
  const one = replicationConflicts({ nodes: 1, arrivalRate, transactionSize, actionTime, keys });
  const holdTime = ((transactionSize + 1) / 2) * actionTime;
  const locks = twoPhaseLocking({ arrivalRate, transactionSize, keys, holdTime });
  assert.ok(Math.abs(one.conflictRate / (locks.waits * arrivalRate) - 1) < 2e-3);
  assert.ok(Math.abs(one.deadlockRate / (locks.deadlocks * arrivalRate) - 3) < 1e-2);
});
