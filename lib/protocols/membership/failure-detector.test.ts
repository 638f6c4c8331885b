import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { failureDetector as build } from "../builders.ts";
import { failureDetector } from "./failure-detector.ts";

type Given = Omit<Parameters<typeof build>[0], "network"> & { readonly nodes?: number };

const ONE_WAY = 0.05;
const DETECTORS = ["fixed-timeout", "nfd-s", "nfd-e", "phi-accrual"] as const;
/** Settings with which each detector suspects a node 1.5 s after its last heartbeat, on a perfect network. */
const ALIKE = {
  "fixed-timeout": { detectionTimeout: 1.5 },
  "nfd-s": { margin: 0.5 + ONE_WAY },
  "nfd-e": { margin: 0.5 },
  // The probability of exceeding 5 standard deviations is 2.87e-7.
  "phi-accrual": { threshold: 6.5426, minDeviation: 0.1 },
} as const;

function run(
  { nodes = 2, ...given }: Given,
  seconds: number,
  options: { moments?: string[]; seed?: number } = {},
  protocol = failureDetector,
) {
  const system = build({ network: networks.lan({ nodes, oneWay: ONE_WAY, order: "datagram" }), ...given });
  return simulateRun(erased(protocol), system, null, { seed: 1, maxSeconds: seconds, ...options });
}

slow("every detector suspects a crashed node at its deadline, and trusts it again after recovery", () => {
  for (const detector of DETECTORS) {
    const faults = [fault.crash({ node: 0, at: 2000.4, lasts: 10 })];
    const moments = ["failureKnownAfterCrash", "trustedAfterCrashEnd"];
    const { own, messages } = run({ detector, ...ALIKE[detector], faults }, 3000, { moments, seed: 3 });
    assert.equal(own.mistakeRate, 0, detector);
    assert.equal(own.queryAccuracy, 1, detector);
    // The last heartbeat is sent up to 1 s before the crash and takes 50 ms. The deadline is 1.5 s later.
    assert.ok(
      own.failureKnownAfterCrash > 0.55 - 1e-3 && own.failureKnownAfterCrash <= 1.55 + 1e-3,
      detector,
    );
    if (detector === "nfd-s") assert.ok(Math.abs(own.failureKnownAfterCrash - 1.15) < 1e-6);
    // Each node's next heartbeat is at most 1 s away.
    assert.ok(own.trustedAfterCrashEnd >= 0 && own.trustedAfterCrashEnd <= 1 + ONE_WAY + 1e-9, detector);
    // Each of the two nodes sends one heartbeat per second until the run ends at recovery.
    assert.ok(messages.sent >= 4008 && messages.sent <= 4014, `${messages.sent}`);
  }
});

test("every node sends each peer one heartbeat per interval (Chen et al. 2002, Fig. 6)", () => {
  for (const nodes of [2, 5, 20]) {
    const { own, messages } = run({ nodes, heartbeatInterval: 0.5 }, 100);
    assert.ok(Math.abs(own.messageRate / (2 * (nodes - 1)) - 1) < 0.01);
    assert.equal(messages.sent % (nodes - 1), 0);
  }
});

slow("a paused process is falsely suspected once per pause, until its next heartbeat", () => {
  for (const detector of DETECTORS) {
    const faults = [fault.pause({ node: 0, at: 1100.4, lasts: 10, every: 100 })];
    const { own } = run({ detector, ...ALIKE[detector], faults, heartbeatInterval: 1 }, 4100, { seed: 5 });
    // The peer suspects the node in each of 30 pauses. On waking, the node may also suspect the peer.
    const mistakes = own.mistakeRate * 2 * 4100;
    assert.ok(mistakes >= 25 && mistakes <= 90, `${detector}: ${mistakes}`);
    assert.ok(own.mistakeDuration > 2 && own.mistakeDuration < 10.1, `${detector}: ${own.mistakeDuration}`);
  }
});

test("known bug: accepting a reordered heartbeat shortens the deadline (Chen et al. 2002, Fig. 6, line 8)", () => {
  // One in five heartbeats takes 3.05 s. That is within the margin, but newer heartbeats overtake it.
  const faults = [fault.reordering({ probability: 0.2, extra: 3 })];
  const given = { detector: "nfd-s", margin: 3.2, faults } as const;
  assert.equal(run(given, 2000).own.mistakeRate, 0);
  const buggy = { ...failureDetector, rules: { isNewer: () => true } };
  const { mistakeRate } = run(given, 2000, {}, buggy).own;
  assert.ok(mistakeRate > 0.005, `${mistakeRate}`);
});

slow("known bug: with zero variance, φ suspects a slightly late heartbeat (Akka, min-std-deviation)", () => {
  const faults = [fault.delay({ extra: "uniform(min=0 ms, max=1 ms)", at: 1500, lasts: 500 })];
  const rate = (minDeviation: number): number =>
    run({ detector: "phi-accrual", sampleWindow: 100, minDeviation, faults }, 2000).own.mistakeRate;
  assert.equal(rate(0.1), 0);
  assert.ok(rate(1e-9) > 0);
});

test("runs are deterministic, unused settings are zeroed, and invalid settings are rejected", () => {
  const faults = [fault.loss({ probability: 0.2 })];
  assert.deepEqual(run({ faults }, 500), run({ faults }, 500));
  const network = networks.lan({ nodes: 2, rtt: 0.1 });
  const { detectionTimeout, margin, sampleWindow, threshold } = build({
    network,
    detector: "nfd-e",
    detectionTimeout: 5,
  }).settings;
  assert.deepEqual([detectionTimeout, margin, sampleWindow, threshold], [0, 1, 32, 0]);
  assert.throws(() => build({ network, detectionTimeout: 1 }), {
    message: "failure-detector: detectionTimeout must be > heartbeatInterval 1 s, got 1 s",
  });
  assert.throws(() => build({ network, heartbeatInterval: 0 }), {
    message: "failure-detector: heartbeatInterval must be > 0 s, got 0",
  });
});

slow("a partition that lasts until the end of the run counts as one mistake on each side", () => {
  for (const detector of DETECTORS) {
    const faults = [fault.partition({ groups: [[0]], at: 3000.4 })];
    const { own } = run({ detector, ...ALIKE[detector], faults }, 4000);
    const ratio = own.mistakeRate * 2 * 4000;
    assert.ok(ratio >= 2 && ratio < 2.7, `${detector}: ${ratio}`);
    // The suspicion lasts about 1,000 s, out of 4,000 s minus the warm-up.
    assert.ok(own.queryAccuracy > 0.6 && own.queryAccuracy < 0.76, `${detector}: ${own.queryAccuracy}`);
  }
});
