/**
 * Compares the lease model with a simulated lock service: how long a lock is unavailable after its holder
 * crashes.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { models } from "../../../../lib/models/index.ts";
import { lockService } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { RENEWALS_PER_LEASE } from "../../../../lib/protocols/locks/lock-service/state.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";

const ONE_WAY = ms(1);
const PHASES = 6;
/** Clients start after four one-way delays, and renewals are timed from then. */
const BEGUN = 4 * ONE_WAY;
/**
 * Fixed in advance. It covers the message delays that the model omits: the renewal and the notice that the
 * lock is free.
 */
const TOLERANCE = 10 * ONE_WAY;

/**
 * Returns the time from the holder's crash until the waiting client gets the lock. `phase` is the crash's
 * position between two renewals, from 0 to 1.
 */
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
  // With this seed, the first request comes from node 4 and the second from node 3.
  const load = workload.replay([0, 0.01, 1000], { clients: ["node 4", "node 3"], timeout: 900 });
  const { history } = simulateRun(protocolNamed("lock-service"), system, load, {
    seed: 3,
    operations: 2,
    history: "keep",
  });
  const [first, next] = [0, 1].map((id) => history.find((row) => row.id === id));
  assert.ok(first && next && Math.abs(first.invoked - BEGUN) < 1e-9 && next.outcome === "ok");
  // Subtract the hold time and the round trip of the write to the resource.
  return next.completed - 2 * ONE_WAY - hold - at;
}

test("a crashed holder's lock is freed when the model predicts, for several lease lengths and lock delays", () => {
  for (const lease of [0.5, 2])
    for (const lockDelay of [0, 1, 10]) {
      const times = Array.from({ length: PHASES }, (_, i) => outage(lease, lockDelay, (i + 0.5) / PHASES));
      const mean = times.reduce((sum, time) => sum + time, 0) / PHASES;
      const expected = models.leaseTimes({ lease, lockDelay, renewEvery: lease / RENEWALS_PER_LEASE });
      assert.ok(Math.abs(mean - expected.outage) < TOLERANCE, `${lease}, ${lockDelay}: ${mean} s`);
      assert.ok(Math.max(...times) < expected.longestOutage + TOLERANCE, `${times}`);
    }
});
