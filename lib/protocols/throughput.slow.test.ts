/** Checks every protocol's throughput against the offered rate and Little's law. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import type { WorkloadSpec } from "../core/spec/system.ts";
import { workload } from "../core/spec/workloads.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { OK } from "../simulation/timed/history.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { protocolIndex } from "./index.ts";
import { buildSystem } from "./system.ts";

/** Protocols whose requests take longer than the warm-up here, so that their queues are still filling. */
const FILLING = ["llm-serving", "proof-of-work", "proof-of-stake"];
const OPERATIONS = 100;

function measure(
  protocol: AnyProtocol,
  load: WorkloadSpec,
): { throughput: number; ok: number; seconds: number } {
  const system = buildSystem(protocol, { network: networks.lan({ nodes: 4, rtt: 0.002 }) });
  const sums = { ok: 0, seconds: 0 };
  const { throughput } = simulateRun(protocol, system, load, {
    seed: 1,
    warmUp: 70,
    operations: OPERATIONS,
    completion(_commit, latency, _isRead, outcome) {
      sums.seconds += latency;
      if (outcome === OK) sums.ok++;
    },
  });
  return { throughput, ...sums };
}

test("no protocol serves more than the offered rate, and one that keeps up serves all of it", () => {
  for (const [name, protocol] of protocolIndex) {
    const { throughput, ok } = measure(protocol, workload.deterministic(20, { keys: 8 }));
    assert.ok(throughput < 20 + 1e-6, `${name}: ${throughput}`);
    if (ok === OPERATIONS && !FILLING.includes(name))
      assert.ok(throughput > 20 - 1e-6, `${name}: ${throughput}`);
  }
});

test("the throughput of a closed loop is its clients divided by their latency", () => {
  for (const [name, protocol] of protocolIndex) {
    const { throughput, ok, seconds } = measure(protocol, workload.closed(30, { keys: 8 }));
    // Some protocols reply in no time, so that their throughput is undefined.
    if (seconds === 0 || FILLING.includes(name)) continue;
    assert.ok(Math.abs((throughput * seconds) / (30 * ok) - 1) < 1e-9, `${name}: ${throughput}`);
  }
});
