/** Tests Sentinel's failover time, and the loss of writes that a partitioned primary acknowledged. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { sentinel } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof sentinel>[0], "network">;

const protocol = protocolNamed("sentinel");
const network = networks.lan({ nodes: 6, oneWay: ms(5) });
const CUT = { groups: [[0, 3]], at: 10, lasts: 10 };

/** Returns the seconds from the primary's crash until a new one is promoted, for each seed. */
function outages(killed: boolean, runs: number): number[] {
  const moment = "leaderElectedAfterCrash";
  return Array.from({ length: runs }, (_, seed) => {
    const faults = [fault.crash({ node: 0, at: 2 + seed / runs, killed })];
    const system = sentinel({ network, faults, downAfter: 2 });
    return simulateRun(protocol, system, null, { seed, maxSeconds: 8, moments: [moment] }).own[moment];
  });
}

slow(
  "failover takes downAfter plus six ticks for a killed primary, plus the wait for a ping for a silent one",
  () => {
    const killed = outages(true, 24);
    const silent = outages(false, 24);
    // A tick takes 1/19 s to 1/10 s. Two of the six ticks are partial: the one that notices the crash, and the
    // first after downAfter.
    for (const seconds of killed)
      assert.ok(seconds > 2 + 4 / 19 && seconds < 2 + 6 / 10 + 0.02, `killed: ${seconds} s`);
    // Pings are one second apart, and the quorum is reached when the second of three sentinels misses one.
    const mean = (times: readonly number[]): number =>
      times.reduce((sum, time) => sum + time, 0) / times.length;
    const later = mean(silent) - mean(killed);
    assert.ok(later > 0.3 && later < 0.7, `silent: ${later} s later`);
  },
);

/** Writes from a client at the primary, which is partitioned together with one sentinel from 10 s to 20 s. */
function cutOff(given: Given): {
  readonly lost: number;
  readonly meanwhile: number;
  readonly leader: unknown;
} {
  const system = sentinel({ network, faults: [fault.partition(CUT)], downAfter: 1, ...given });
  const load = workload.deterministic(100, { clients: "node 0", timeout: 0.5 });
  const options = { seed: 1, operations: 4000, history: "keep" } as const;
  const { history, own, outcome } = simulateRun(protocol, system, load, options);
  const answered = history.filter((row) => row.outcome === "ok");
  return {
    lost: Math.round(own.lostWrites * answered.length),
    meanwhile: answered.filter(({ invoked }) => invoked > 10.005 && invoked < 20.005).length,
    leader: outcome.leader,
  };
}

slow("a partitioned primary keeps acknowledging writes and loses them, unless minReplicas stops it", () => {
  const free = cutOff({});
  assert.notEqual(free.leader, 0);
  assert.equal(free.meanwhile, 1000);
  // The old primary accepts writes until it is demoted. That takes two INFO requests: one when the partition
  // heals, and one 10 s later.
  assert.ok(free.lost >= 2000 && free.lost < 2110, `${free.lost} lost`);
  const careful = cutOff({ minReplicas: 1, maxLag: 2 });
  assert.ok(careful.meanwhile > 100 && careful.meanwhile <= 200, `${careful.meanwhile} acknowledged`);
  assert.ok(careful.lost <= careful.meanwhile + 1, `${careful.lost} lost`);
});

test("invalid settings are rejected", () => {
  const refused = (given: Given, message: string): void =>
    assert.throws(() => sentinel({ network, ...given }), { name: "DomainError", message });
  refused(
    { servers: 6 },
    "sentinel: servers must be >= 1 and < nodes 6 (the remaining nodes are sentinels), got 6",
  );
  refused({ quorum: 4 }, "sentinel: quorum must be <= sentinels 3, got 4");
  refused({ minReplicas: 3 }, "sentinel: minReplicas must be < servers 3, got 3");
  refused({ downAfter: 0 }, "sentinel: downAfter must be > 0 s, got 0");
  const killed = "yes" as unknown as boolean;
  assert.throws(() => fault.crash({ node: 0, at: 1, killed }), {
    message: 'crash: killed must be true or false, got "yes"',
  });
});
