/** Tests etcd-style timers, which count unsynchronized ticks, together with leader stickiness. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { elections } from "../../../analyses/experiments/elections.ts";
import { networks } from "../../../core/spec/networks.ts";
import { raft } from "../../builders.ts";

const network = networks.lan({ nodes: 3, rtt: 0.001 });
const etcd = {
  electionTimeoutMin: 1,
  electionTimeoutMax: 2,
  heartbeatInterval: 0.1,
  checkQuorum: true,
} as const;

test("with ticks, about 10% of failovers need a second term, as in etcd; with continuous timers, almost none do", () => {
  const again = (tick: number): number => {
    const system = raft({ network, ...etcd, tick });
    return elections({ system, elections: 1000, seed: 3 }).terms().mean - 1;
  };
  const ticks = again(0.1);
  const time = again(0);
  assert.ok(ticks > 0.07 && ticks < 0.16, `${ticks}`);
  assert.ok(time < 0.02, `${time}`);
});

test("a timeout of 10 to 19 ticks lasts 0.9 to 1.9 s", () => {
  const alone = raft({ network, ...etcd, checkQuorum: false, tick: 0.1 });
  const { electionTime } = elections({ system: alone, elections: 1000, seed: 4 });
  // The first of two timers fires. Each is uniform from 0.9 to 1.9 s after the last heartbeat, which is 50 ms
  // old on average.
  const mean = electionTime.mean().mean;
  assert.ok(Math.abs(mean - (0.9 + 1 / 3 - 0.05)) < 0.03, `${mean}`);
});

test("a tick longer than the election timeout is rejected, and so is one that leaves no time for a lease", () => {
  assert.throws(() => raft({ network, electionTimeoutMin: 1, tick: 2 }), {
    message: "raft: tick must be <= electionTimeoutMin 1 s, got 2 s",
  });
  assert.throws(
    () => raft({ network, electionTimeoutMin: 1, tick: 1, reads: "lease" }),
    /a follower may vote one tick early/,
  );
});
