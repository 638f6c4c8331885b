/**
 * Tests how the balancer handles dead servers, following HAProxy's rules, and work whose client has timed
 * out.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ScheduledTimes } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { balancer } from "../builders.ts";
import { protocolNamed } from "../index.ts";

const protocol = protocolNamed("balancer");
const network = networks.lan({ nodes: 5, rtt: 0 });

/**
 * Sends one request every 10 ms, round robin, to four servers with a mean service time of 1 ms. The first
 * server is killed mid-request at 1.0205 s, just after a health check.
 */
function withDeadServer(settings: object, lasts?: number) {
  const killed = fault.crash({
    node: 1,
    at: 1.0205,
    killed: true,
    ...(lasts === undefined ? {} : { lasts }),
  });
  const when = { ...(killed.when as ScheduledTimes), phase: "worst" } as const;
  const system = balancer({ network, policy: "round-robin", faults: [{ ...killed, when }], ...settings });
  const load = workload.deterministic(100, { timeout: 10 });
  const { history } = simulateRun(protocol, system, load, { seed: 1, operations: 600, history: "keep" });
  const failed = history.filter(({ outcome }) => outcome === "failed");
  return { failed, slow: history.filter((row) => row.outcome === "ok" && row.completed - row.invoked > 0.9) };
}

test("a killed server fails every fourth request, after 3 s of reconnects, until three health checks fail", () => {
  const { failed } = withDeadServer({ reconnects: 3, checkInterval: 0.5 });
  // The health checks at 1.5155, 2.0155, and 2.5155 s fail. Only the request that was in service fails immediately.
  assert.equal(failed.length, 37 + 1);
  assert.ok(failed.every(({ invoked }) => invoked > 1 && invoked < 2.5155));
  const waits = failed.slice(1).map(({ invoked, completed }) => completed - invoked);
  assert.ok(
    waits.every((wait) => Math.abs(wait - 3) < 1e-9),
    String(waits),
  );
});

test("a server that restarts during the reconnects only adds latency, and redispatch avoids even that", () => {
  const back = withDeadServer({ reconnects: 3 }, 1.5);
  assert.deepEqual([back.failed.length, back.slow.length], [1, 37]);
  const others = withDeadServer({ reconnects: 3, redispatch: true, checkInterval: 0.5 });
  assert.deepEqual([others.failed.length, others.slow.length], [1, 0]);
});

/** Pauses servers at 60% load for 2 s, while attempts time out after 400 ms and are retried. */
function afterStop(settings: object) {
  const stops = [1, 2, 3, 4].map((node) => fault.pause({ node, at: 5, lasts: 2 }));
  const system = balancer({
    network,
    policy: "least-connections",
    serviceTime: "exponential(mean=40 ms)",
    faults: stops,
    tryTimeout: 0.4,
    retries: 1,
    ...settings,
  });
  const moment = "recoveredAfterPause";
  const options = { seed: 1, operations: 1800, history: "off", moments: [moment] } as const;
  const { own, outcome } = simulateRun(protocol, system, workload.poisson(60), options);
  return { counts: outcome as Readonly<Record<string, number>>, recovers: Number.isFinite(own[moment]) };
}

slow("a pause causes a metastable failure, unless servers drop work whose client has timed out", () => {
  const unaware = afterStop({});
  const aware = afterStop({ abort: true });
  assert.deepEqual([unaware.recovers, aware.recovers], [false, true]);
  assert.ok(
    unaware.counts.late > 10 * aware.counts.late,
    `${unaware.counts.late}, ${aware.counts.late} late`,
  );
});

slow("without a retry budget, every retry is sent, however many are due at once", () => {
  assert.equal(afterStop({}).counts.withoutBudget, 0);
  assert.ok(afterStop({ retryBudget: 0.1 }).counts.withoutBudget > 50);
});
