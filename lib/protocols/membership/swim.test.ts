import assert from "node:assert/strict";
import { test } from "node:test";
import { cases, few, thorough } from "../../cases.fixture.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { swimDetection } from "../../models/membership/swim-detection.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { swim as build } from "../builders.ts";
import { swim } from "./swim.ts";

type Given = Omit<Parameters<typeof build>[0], "network">;

const MOMENTS = ["failureDetectedAfterCrash", "failureKnownAfterCrash"];

function run(nodes: number, given: Given, seconds: number, seed = 1, protocol = swim) {
  const system = build({ network: networks.lan({ nodes, rtt: 1e-3 }), ...given });
  const moments = given.faults?.some((spec) => spec.fault === "crash") ? MOMENTS : [];
  return simulateRun(erased(protocol), system, null, { seed, maxSeconds: seconds, moments });
}

test("a healthy node sends one ping and one ack per period at any group size (Das et al. 2002, §3.1)", () => {
  for (const nodes of [2, 10, 300]) {
    const { messages, own } = run(nodes, {}, 100);
    assert.ok(Math.abs(own.messageRate - 2) < 0.03, `${own.messageRate}`);
    assert.equal(messages.byKind.ping, messages.byKind.ack);
    assert.equal(messages.byKind.pingRequest, 0);
    assert.equal(own.failedProbes, 0);
  }
});

slow("a crashed node is probed through k relays, and is declared failed after the suspicion timeout", () => {
  const nodes = 30;
  const least = 4 * Math.log10(nodes);
  for (let seed = 0; seed < 20; seed++) {
    const faults = [fault.crash({ node: 7, at: 5 })];
    const { own, messages } = run(nodes, { faults, indirectProbes: 4 }, 100, seed);
    const { failureDetectedAfterCrash: found, failureKnownAfterCrash: known } = own;
    // With round-robin, every node probes it within 2n − 1 periods (§4.3), and the first one much sooner.
    assert.ok(found > least + 0.999 && found < least + 12, `${found}`);
    assert.ok(known >= found && known < found + 8, `${known}`);
    assert.equal(messages.byKind.pingRequest % 4, 0);
    assert.equal(own.mistakeRate, 0);
  }
});

test("a restarted node rejoins with a higher incarnation and does not count as a mistake", () => {
  const faults = [fault.crash({ node: 3, at: 5, lasts: 30 })];
  const system = build({ network: networks.lan({ nodes: 20, rtt: 1e-3 }), faults });
  let last: readonly { failed: number; failures: number }[] = [];
  const watched = {
    ...swim,
    outcome: (nodes: never) => {
      last = nodes;
      return {};
    },
  };
  const { own } = simulateRun(erased(watched), system, null, { seed: 2, maxSeconds: 80 });
  assert.equal(own.mistakeRate, 0);
  assert.ok(last.filter(({ failures }) => failures > 0).length >= 19);
  assert.ok(last.every(({ failed }) => failed === 0));
});

thorough("detection time, failed probes, and message rate match the model within a preset 5%", () => {
  const within = (values: readonly number[], law: number): void => {
    const { low, high } = replicationInterval(values, 0.999);
    assert.ok(low <= law * 1.05 && high >= law * 0.95, `${low} to ${high}, model ${law}`);
  };
  const crashes = Array.from({ length: cases(600) }, (_, seed) => {
    const faults = [fault.crash({ node: 7, at: 3.3 })];
    return run(100, { faults, probing: "random", suspicionMultiplier: 0 }, 60, seed).own;
  });
  within(
    crashes.map((own) => own.failureDetectedAfterCrash),
    swimDetection({}).detectionTimeApart,
  );
  for (const probability of few([0.1, 0.3])) {
    const faults = [fault.loss({ probability })];
    const law = swimDetection({ delivery: 1 - probability, indirectProbes: 2 });
    // Suspicions effectively never time out, so no member is removed.
    const runs = Array.from(
      { length: 6 },
      (_, seed) => run(100, { faults, indirectProbes: 2, suspicionMultiplier: 1e6 }, 150, seed).own,
    );
    within(
      runs.map((own) => own.failedProbes),
      law.failedProbes,
    );
    within(
      runs.map((own) => own.messageRate),
      law.messageRate,
    );
  }
});

slow("known bugs: no refutation, no suspicion timeout, and no indirect probes (§3.1, §4.2)", () => {
  const faults = [fault.loss({ probability: 0.05 })];
  const lossy = { faults, indirectProbes: 2, suspicionMultiplier: 8 };
  const failures = (given: Given, rules = {}): number => {
    let sum = 0;
    const watched = {
      ...swim,
      rules: { ...swim.rules, ...rules },
      outcome: (nodes: readonly { failures: number }[]) => {
        for (const node of nodes) sum += node.failures;
        return {};
      },
    };
    run(50, given, 100, 1, watched as never);
    return sum;
  };
  assert.equal(failures(lossy), 0);
  assert.ok(failures(lossy, { mayRefute: () => false }) > 100);
  const crash = { faults: [fault.crash({ node: 1, at: 5 })] };
  assert.ok(failures(crash) >= 49);
  assert.equal(failures(crash, { expires: () => false }), 0);
  assert.ok(
    failures({ ...lossy, suspicionMultiplier: 0 }) <
      failures({ ...lossy, indirectProbes: 0, suspicionMultiplier: 0 }) / 2,
  );
});

slow("runs are deterministic, and invalid settings and single-node groups are rejected", () => {
  const faults = [fault.loss({ probability: 0.2 })];
  assert.deepEqual(run(40, { faults }, 50), run(40, { faults }, 50));
  assert.throws(() => run(1, {}, 50), {
    message: "swim: nodes must be >= 2 so that there is a peer to probe, got 1",
  });
  const network = networks.lan({ nodes: 3, rtt: 1e-3 });
  assert.throws(() => build({ network, pingTimeout: 2 }), {
    message: "swim: pingTimeout must be < period 1 s, got 2 s",
  });
  assert.throws(
    () => build({ network, suspicionMaxMultiplier: 0.5 }),
    /suspicionMaxMultiplier must be >= 1, got 0.5/,
  );
});

test("a partition that lasts until the end of the run counts one mistake per wrong failure declaration", () => {
  const nodes = 5;
  const seconds = 200;
  const { own } = run(nodes, { faults: [fault.partition({ groups: [[0]], at: 20 })] }, seconds);
  // Four nodes declare node 0 failed, and it declares all four failed. The rate is per pair and second.
  assert.ok(Math.abs(own.mistakeRate * nodes * (nodes - 1) * seconds - 8) < 0.01, `${own.mistakeRate}`);
});
