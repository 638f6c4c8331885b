/** The formula of leases beside simulated locks: how long nobody has a lock whose holder crashed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/faults.ts";
import { networks } from "../../../core/networks.ts";
import { ms } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { models } from "../../../models/index.ts";
import { lockService } from "../../../protocols/builders.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { RENEWALS_PER_LEASE } from "../../../protocols/locks/lock-service/state.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";

const [ONE_WAY, PHASES] = [ms(1), 6];
/** Clients begin after four ways; renewals follow from there. */
const BEGUN = 4 * ONE_WAY;
/** Stated before the runs: what the formula leaves out are the ways of a renewal, and of the news that the lock is free. */
const TOLERANCE = 10 * ONE_WAY;

/** Time from the holder's crash, `phase` of the way between two of its renewals, until who waits has the lock. */
function outage(lease: number, lockDelay: number, phase: number): number {
  const hold = 10 * lease;
  const at = BEGUN + (RENEWALS_PER_LEASE + phase) * (lease / RENEWALS_PER_LEASE);
  const system = lockService({
    network: networks.lan({ nodes: 6, oneWay: ONE_WAY }),
    faults: [fault.crash({ node: 4, at, lasts: "1 d" })],
    lease,
    lockDelay,
    hold,
    writeDelay: 0,
  });
  // With this seed the first to ask is at node 4, the second at node 3.
  const load = workload.replay([0, 0.01, 1000], { clients: ["node 4", "node 3"], timeout: 900 });
  const { history } = simulateRun(protocolNamed("lock-service"), system, load, {
    seed: 3,
    operations: 2,
    history: "keep",
  });
  const [first, next] = [0, 1].map((id) => history.find((row) => row.id === id));
  assert.ok(first && next && Math.abs(first.invoked - BEGUN) < 1e-9 && next.outcome === "ok");
  // It works, writes to the resource and has the answer.
  return next.completed - 2 * ONE_WAY - hold - at;
}

test("after a holder's crash a lock is free when its lease has run out, over lengths of lease and delay", () => {
  for (const lease of [0.5, 2])
    for (const lockDelay of [0, 1, 10]) {
      const times = Array.from({ length: PHASES }, (_, i) => outage(lease, lockDelay, (i + 0.5) / PHASES));
      const mean = times.reduce((sum, time) => sum + time, 0) / PHASES;
      const expected = models.leaseTimes({ lease, lockDelay, renewEvery: lease / RENEWALS_PER_LEASE });
      assert.ok(Math.abs(mean - expected.outage) < TOLERANCE, `${lease}, ${lockDelay}: ${mean} s`);
      assert.ok(Math.max(...times) < expected.longestOutage + TOLERANCE, `${times}`);
    }
});
