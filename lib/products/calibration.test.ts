/** Tests that benchmark results are converted to the right software overhead settings. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { protocolNamed } from "../protocols/index.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { balancerCalibration, serverCalibration } from "./calibration.ts";
import { products } from "./system.ts";

slow("a calibrated product reproduces the measured latency and throughput", () => {
  const settings = serverCalibration("", "").settings(50e-6, 80_000);
  const system = products.redisSentinel({
    network: networks.lan({ nodes: 4, rtt: 0.01 }),
    servers: 1,
    ...settings,
  });
  const run = (clients: number) => {
    const load = workload.closed(clients, { clients: "node 0" });
    const options = { seed: 1, operations: 5000, history: "keep" } as const;
    const { history, throughput } = simulateRun(protocolNamed("sentinel"), system, load, options);
    const { invoked, completed } = history[2500];
    return [(completed - invoked) * 1e6, throughput / 80_000].map((value) => Number(value.toPrecision(2)));
  };
  assert.equal(run(1)[0], 50);
  assert.equal(run(16)[1], 1);
});

test("backend concurrency is latency times throughput, and inconsistent measurements are rejected", () => {
  const { settings } = balancerCalibration;
  assert.deepEqual(settings(0.0205, 0.02, 200), {
    serviceTime: "20000 us",
    requestDelay: "500 us",
    workers: "4",
  });
  assert.throws(() => settings(0.01, 0.02, 200), {
    message: "single-client latency must be >= 20000 us (the latency without the balancer), got 10000 us",
  });
});
