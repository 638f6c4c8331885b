/** Compares software delays, request costs, and packet framing with hand calculations. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../core/distributions.ts";
import { type CpuOptions, cpu } from "../core/spec/machines.ts";
import { networks, type PortOptions } from "../core/spec/networks.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { type WorkloadOptions, workload } from "../core/spec/workloads.ts";
import { models } from "../models/index.ts";
import { raft } from "../protocols/builders.ts";
import { unrepresented } from "../protocols/declarations.ts";
import { protocolNamed } from "../protocols/index.ts";
import { costly } from "../slow.fixture.ts";
import { simulateRun } from "./timed/run.ts";

const us = 1e-6;

function systemOf(costs: CpuOptions, ports: PortOptions = {}): SystemSpec {
  return raft({ network: networks.lan({ nodes: 3, rtt: 0.01, ...ports }), cpu: cpu(costs), headerBytes: 0 });
}

interface Measured {
  readonly commit: number;
  readonly client: number;
  readonly throughput: number;
  /** Utilization of the leader's CPU. */
  readonly busy: number;
}

function measure(
  system: SystemSpec,
  rate: number,
  options: WorkloadOptions = {},
  operations = 2000,
): Measured {
  let commit = 0;
  let client = 0;
  const { throughput, utilisation } = simulateRun(
    protocolNamed("raft"),
    system,
    workload.poisson(rate, options),
    {
      seed: 1,
      operations,
      warmUp: 100,
      completion(commitLatency, clientLatency) {
        commit += commitLatency / operations;
        client += clientLatency / operations;
      },
    },
  );
  return { commit, client, throughput, busy: utilisation.cpu[0] };
}

const near = (value: number, expected: number, within = 1e-3): void =>
  assert.ok(Math.abs(value / expected - 1) < within, `${value} must be ${expected}`);

test("software delays add latency but use no capacity", () => {
  // The request is delayed by 1 ms, and each of the round's two messages by 0.5 ms.
  const delayed = systemOf({ receive: 10 * us, delay: 0.0005, requestDelay: 0.001 });
  const plain = measure(systemOf({ receive: 10 * us }), 1);
  const slow = measure(delayed, 1);
  near(slow.commit - plain.commit, 0.001);
  near(slow.client - plain.client, 0.002);
  const late = systemOf({ receive: 10 * us, delay: exponential(0.005), requestDelay: exponential(0.01) });
  near(measure(late, 5000, {}, 20_000).throughput, 5000, 0.05);
});

test("client requests and replies have CPU costs separate from those of peer messages", () => {
  const alike = measure(systemOf({ receive: 10 * us, send: 10 * us }), 1);
  const dear = measure(systemOf({ receive: 10 * us, send: 10 * us, request: 60 * us, reply: 40 * us }), 1);
  near(dear.commit - alike.commit, 80 * us);
  // The client costs 60 + 40 µs. Two sends and two receives cost 10 µs each.
  const costs = { receive: 10 * us, send: 10 * us, request: 60 * us, reply: 40 * us };
  near(measure(systemOf(costs), 1000, {}, 20_000).busy, 1000 * 140 * us, 0.03);
});

costly("1 MiB over 1 Gbit/s takes 8.91 ms with packet headers and 8.39 ms without", () => {
  const payload = 2 ** 20;
  const time = (ports: PortOptions): number =>
    measure(systemOf({}, { egress: "1 Gbit/s", ...ports }), 0.01, { payload }, 100).commit - 0.01;
  near(time({}), (8 * payload) / 1e9);
  // The acknowledgment is also a packet.
  near(time({ framing: "ethernet" }), (8 * (payload + 90 * (725 + 1))) / 1e9);
  near(time({ framing: { payload: 8948, overhead: 90 } }), (8 * (payload + 90 * (118 + 1))) / 1e9);
  assert.throws(() => networks.lan({ nodes: 3, rtt: 0, framing: "ethernet" }), {
    message:
      "network.lan: framing has no effect without a bandwidth limit; set bandwidth, egress, or ingress",
  });
});

test("the leader's latency model accounts for software costs, delays, and framing", () => {
  const costs = { receive: 20 * us, send: 10 * us, request: 60 * us, reply: 40 * us };
  const delays = { delay: exponential(0.0005), requestDelay: exponential(0.001) };
  const system = systemOf({ ...costs, ...delays }, { bandwidth: "100 Mbit/s", framing: "ethernet" });
  const rate = 1000;
  const payload = 5000;
  const simulated = measure(system, rate, { payload }, 40_000);
  const load = workload.poisson(rate, { payload });
  assert.deepEqual(unrepresented(models.leaderCommitLatency, system, load), ["heartbeats"]);
  const { fromSystem } = models.leaderCommitLatency;
  const formula = models.leaderCommitLatency(fromSystem?.(system, load) as never);
  near(simulated.commit, formula.commitLatency, 0.05);
  near(simulated.client, formula.clientLatency, 0.05);
});
