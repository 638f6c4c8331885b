/** Recovery after a pause, compared with a queue calculated by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { balancer, raft } from "../../../protocols/builders.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { slow } from "../../../slow.fixture.ts";
import { simulateRun } from "../run.ts";

const network = networks.lan({ nodes: 2, rtt: 0 });
const service = 0.01;
const at = 20;
const stop = 4;
type Given = Omit<Parameters<typeof balancer>[0], "network">;

/** Returns the recovery time of one server that takes 10 ms per request and is paused from 20 to 24 s. */
function recovered(load: WorkloadSpec, given: Given = {}, name = "recoveredAfterPause"): number {
  const system = balancer({
    network,
    serviceTime: service,
    serviceScv: 0,
    faults: [fault.pause({ node: 1, at, lasts: stop })],
    ...given,
  });
  const options = { seed: 1, operations: 8000, moments: [name], history: "off" } as const;
  return simulateRun(protocolNamed("balancer"), system, load, options).own[name];
}

const even = (rate: number): WorkloadSpec => workload.deterministic(rate);

slow("a constant-service queue recovers once its wait falls to one service time: (D − S)/(1 − ρ)", () => {
  for (const load of [0.2, 0.5, 0.8]) {
    const byHand = (stop - service) / (1 - load);
    const time = recovered(even(load / service));
    assert.ok(
      Math.abs(time - byHand) <= (2 * service) / load,
      `load ${load}: ${time} s, by hand ${byHand} s`,
    );
  }
  const end = recovered(even(50), {}, "recoveredAfterPauseEnd");
  assert.ok(Math.abs(end - ((stop - service) / 0.5 - stop)) <= 0.04, `${end} s`);
});

slow("with one retry, a load of 0.45 recovers and one of 0.55 never does", () => {
  const retries = { tryTimeout: 10 * service, retries: 1 };
  assert.ok(recovered(even(45), retries) < Number.POSITIVE_INFINITY);
  assert.equal(recovered(even(55), retries), Number.POSITIVE_INFINITY);
});

slow("a system that was down before the fault has no recovery time", () => {
  assert.equal(recovered(even(130), { tryTimeout: 10 * service, retries: 1 }), Number.NaN);
});

slow("closed-loop clients detect a pause from one slow request each", () => {
  const time = recovered(workload.closed(5, { think: 0.1 }));
  assert.ok(Math.abs(time - stop) < 0.3, `${time} s`);
});

test("a fault that clients do not notice has a recovery time of 0", () => {
  const lan = networks.lan({ nodes: 3, rtt: 0.001 });
  const system = raft({ network: lan, faults: [fault.crash({ node: 2, at: 5 })] });
  const name = "recoveredAfterCrash";
  const options = { seed: 1, operations: 2000, moments: [name] };
  const load = workload.poisson(200, { timeout: 1 });
  assert.equal(simulateRun(protocolNamed("raft"), system, load, options).own[name], 0);
});

slow("requests still in flight at the end of the run do not count as late", () => {
  const lan = networks.lan({ nodes: 101, rtt: 0 });
  const faults = [fault.slowNode({ node: 1, factor: 1, at: 20 })];
  // About 40 requests are in flight at any time.
  assert.equal(
    recovered(even(40), { network: lan, serviceTime: 1, faults } as Given, "recoveredAfterSlowNode"),
    0,
  );
});

test("too few requests before the fault to form a baseline is an error", () => {
  assert.throws(() => recovered(even(2)), {
    name: "UsageError",
    message:
      "balancer: measuring recovery needs 100 completed requests before the first fault, got 39; schedule the fault later",
  });
});
