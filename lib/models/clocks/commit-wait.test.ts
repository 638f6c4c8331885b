import assert from "node:assert/strict";
import { test } from "node:test";
import { FREE_CPU } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { near } from "../queueing/checks.fixture.ts";
import { commitWait, heartbeatRate } from "./commit-wait.ts";

/** Returns the inputs for links without delay, on which a byte takes 1 µs. */
function inputsAt(rate: number, payload: number, settings: SystemSpec["settings"]): Record<string, number> {
  const system: SystemSpec = {
    protocol: "commit-wait",
    settings: {
      groups: 1,
      replicas: 5,
      wait: true,
      maxDrift: 0,
      pollInterval: 1,
      leastDelay: 0,
      ...settings,
    },
    network: { ...networks.lan({ nodes: 6, rtt: 0 }), egress: 8e6, ingress: 8e6 },
    cpu: FREE_CPU,
    disk: null,
  };
  return commitWait.fromSystem?.(system, workload.poisson(rate, { payload })) as Record<string, number>;
}

test("the copy that completes a majority of five leaves second", () => {
  near(inputsAt(1e-6, 1000, { headerBytes: 0, heartbeatInterval: 1 }).logLatency, 2e-3, 1e-6);
});

test("requests and polls of the time server wait behind heartbeats", () => {
  const { logLatency, uncertainty } = inputsAt(1e-6, 0, { headerBytes: 1000, heartbeatInterval: 0.008 });
  // Heartbeats of 4 ms take half of the link, so the M/D/1 wait is 2 ms.
  near(logLatency, 3e-3 + 2e-3, 1e-6);
  near(uncertainty, 1e-3 + 2e-3 / 2, 1e-6);
  assert.throws(
    () => inputsAt(1, 0, { headerBytes: 1000, heartbeatInterval: 0.003 }),
    /heartbeats must not fill/,
  );
});

test("requests replace heartbeats", () => {
  near(heartbeatRate(0, 0.05), 20);
  // If half of the intervals have no request, one heartbeat follows a request on average.
  for (const rate of [0.5, 10]) near(heartbeatRate(rate, Math.LN2 / rate), rate);
});

test("a request that finds the leader idle keeps its whole commit wait", () => {
  // Half of the requests wait 4 ms, which hides their commit wait of 2 ms.
  near(commitWait({ uncertainty: 1e-3, arrivalRate: 125, messageTime: 4e-3 }).commitWait, 1e-3);
});

test("the wait behind requests is counted once, and a leader that does not wait has no uncertainty", () => {
  // Four copies of 1 ms take a quarter of the link, so the M/D/1 wait is 2/3 ms.
  const settings = { headerBytes: 0, heartbeatInterval: 1 };
  const { logLatency, uncertainty } = inputsAt(62.5, 1000, settings);
  near(logLatency, 2e-3, 1e-6);
  near(uncertainty, 1e-3 / 3, 1e-6);
  assert.equal(inputsAt(62.5, 1000, { ...settings, wait: false }).uncertainty, 0);
});
