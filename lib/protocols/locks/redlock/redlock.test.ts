/** Tests Redlock's latency, the late-write rate of each mutant without fencing, and settings validation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { redlock } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import { redlockMutants } from "./redlock.mutants.ts";

type Given = Partial<Parameters<typeof redlock>[0]>;

const ONE_WAY = ms(1);
const HOLD = ms(50);
const DELAY = ms(20);

test("a visit takes three round trips plus the work, and the expected number of messages", () => {
  const network = networks.lan({ nodes: 8, oneWay: ONE_WAY });
  for (const masters of [1, 3, 5]) {
    const system = redlock({ network, masters, hold: HOLD, writeDelay: DELAY });
    const load = workload.deterministic(1, { clients: "node 6" });
    const { history, messages } = simulateRun(protocolNamed("redlock"), system, load, {
      seed: 1,
      operations: 10,
      history: "keep",
    });
    for (const { invoked, completed } of history)
      assert.ok(Math.abs(completed - invoked - (6 * ONE_WAY + HOLD + DELAY)) < 1e-9);
    // Each master costs an acquire, a reply, and a release. The read and the write cost two messages each.
    assert.equal(messages.sent, 10 * (3 * masters + 4));
  }
});

/** Runs two clients, on nodes 5 and 6, that contend for one lock. Returns the fraction of late writes. */
function lateShare(protocol: ReturnType<typeof protocolNamed>, given: Given) {
  const load = workload.closed(2, { clients: ["node 5", "node 6"], timeout: 30 });
  const counted = { late: 0, refused: 0, ok: 0 };
  for (let seed = 1; seed <= 5; seed++) {
    const system = redlock({
      network: networks.lan({ nodes: 8, oneWay: ONE_WAY, jitter: 0.3 }),
      fencing: "count",
      ttl: 1,
      hold: 0.2,
      retryDelay: 0.05,
      ...given,
    });
    const { own, operations } = simulateRun(protocol, system, load, { seed, operations: 200 });
    counted.late += own.lateWrites;
    counted.refused += own.refusedWrites;
    counted.ok += operations.ok;
  }
  return { share: counted.late / counted.ok, ...counted };
}

slow(
  "a holder paused between its check and its write overwrites the next holder unless writes are fenced",
  () => {
    const faults = [fault.pause({ node: 5, at: 0.3, lasts: 1.5, every: 3 })];
    const given = { faults, writeDelay: 0.1 };
    assert.ok(lateShare(protocolNamed("redlock"), given).late > 0);
    const fenced = lateShare(protocolNamed("redlock"), { ...given, fencing: "on" });
    assert.ok(fenced.late === 0 && fenced.refused > 0);
  },
);

slow("without fencing, known bugs cause late writes where the correct rules cause none", () => {
  const masters = [0, 1, 2];
  const restarts = masters.map((node) => fault.crash({ node, at: 1.1 + node / 50, lasts: 0.01, every: 3 }));
  const jumps = masters.map((node) =>
    fault.clock({ node, at: 1.1 + node / 50, offset: 2, lasts: 0.5, every: 3 }),
  );
  for (const [id, given, least] of [
    ["RL2", { faults: restarts }, 0.05],
    ["RL3", { faults: jumps }, 0.05],
    ["RL4", {}, 0.9],
    ["RL6", {}, 0.1],
  ] as const) {
    const mutant = redlockMutants.find((other) => other.id === id);
    assert.ok(mutant !== undefined);
    const { share } = lateShare(mutant.protocol, given);
    assert.ok(share >= least, `${mutant.name}: ${share}`);
    assert.equal(lateShare(protocolNamed("redlock"), given).late, 0, mutant.name);
  }
});

slow("on slow links, ignoring the time to acquire the lock causes many more late writes", () => {
  const network = networks.lan({ nodes: 8, oneWay: ms(100), jitter: 0.8 });
  const given = { network, askTimeout: 0.9, hold: 0.45 };
  const forgets = redlockMutants.find(({ id }) => id === "RL5");
  assert.ok(forgets !== undefined);
  const [right, wrong] = [protocolNamed("redlock"), forgets.protocol].map((one) => lateShare(one, given));
  // Even the correct rule has some late writes, because only fencing stops a write delayed in the network.
  assert.ok(right.share < 0.005 && wrong.share > 0.02, `${right.share}, ${wrong.share}`);
});

test("invalid settings are rejected", () => {
  const refused = (given: Given, message: string): void => {
    const system = () => redlock({ network: networks.lan({ nodes: 6, oneWay: ONE_WAY }), ...given });
    assert.throws(system, { name: "DomainError", message });
  };
  refused({ masters: 6 }, "redlock: masters must be < nodes 6 because the last node is the resource, got 6");
  refused({ hold: 1, ttl: 1 }, "redlock: hold must be < 0.988 s, the lock's validity period, got 1 s");
  refused({ ttl: 0 }, "redlock: ttl must be > 0 s, got 0");
});
