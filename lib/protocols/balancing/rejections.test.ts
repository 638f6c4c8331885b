/**
 * Tests that `refusedShare` is the fraction of client requests that are rejected, wherever the rejection
 * happens.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { balancer, station } from "../builders.ts";
import { protocolNamed } from "../index.ts";

const OPERATIONS = 10_000;
/** Tolerance for the few extra requests that are counted while the last measured ones finish. */
const EDGE = 0.002;

/** Returns the metric, and the fraction of requests that the clients saw fail. */
function rejections(system: SystemSpec, rate: number): { metric: number; seen: number } {
  const options = { seed: 1, operations: OPERATIONS, history: "keep" } as const;
  const { own, history } = simulateRun(
    protocolNamed(system.protocol),
    system,
    workload.poisson(rate),
    options,
  );
  return {
    metric: own.refusedShare,
    seen: history.filter(({ outcome }) => outcome === "failed").length / OPERATIONS,
  };
}

const fleet = (servers: number, settings: object): SystemSpec =>
  balancer({
    network: networks.lan({ nodes: servers + 1, rtt: 0 }),
    policy: "random",
    serviceTime: 0.01,
    ...settings,
  });

slow("a balancer counts the requests that full queues reject, as in M/M/1/5", () => {
  for (const servers of [2, 8, 9]) {
    const load = 10 / servers;
    const blocking = ((1 - load) * load ** 5) / (1 - load ** 6);
    const { metric } = rejections(fleet(servers, { queueLimit: 5 }), 1000);
    assert.ok(Math.abs(metric - blocking) < 0.02, `${servers} servers: ${metric}, expected ${blocking}`);
  }
});

slow(
  "a balancer counts each rejected request once, regardless of its attempts and the limit that it hit",
  () => {
    for (const settings of [
      { queueLimit: 2, retries: 2 },
      { queueLimit: 3, fanOut: 2, inFlightLimit: 6 },
      { tryTimeout: 0.02, abort: true },
    ]) {
      const { metric, seen } = rejections(fleet(4, settings), 400);
      assert.ok(seen > 0.05);
      assert.ok(Math.abs(metric - seen) < EDGE, `${JSON.stringify(settings)}: ${metric}, ${seen}`);
    }
  },
);

test("a network of stations divides rejections by requests, not by visits", () => {
  const network = networks.lan({ nodes: 3, rtt: 0 });
  const { metric, seen } = rejections(station({ network, serviceTime: 0.01, places: 2, onward: 0.6 }), 100);
  assert.ok(seen > 0.1);
  assert.ok(Math.abs(metric - seen) < EDGE, `${metric}, ${seen}`);
});
