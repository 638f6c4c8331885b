/** Tests how load balancers and failure detectors behave when their information arrives late. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../slow.fixture.ts";
import { scenario } from "./scenario.ts";
import { runOnce } from "./simulation/run-once.ts";

function meanLatency(policy: object): number {
  const pool = { hardware: "ideal", rtt: 0, servers: 10, serviceTime: "1 ms", rate: 9000 };
  const { history } = runOnce(scenario("balancer", { ...pool, ...policy }), { seed: 1, operations: 20_000 });
  const served = history.filter(({ outcome }) => outcome === "ok");
  return served.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / served.length;
}

slow("with stale reports, least loaded is slower than random, unless it counts its own requests", () => {
  const stale = { policy: "least-loaded", reportInterval: "10 ms" };
  const random = meanLatency({ policy: "random" });
  assert.ok(meanLatency(stale) > 1.5 * random);
  assert.ok(meanLatency({ ...stale, countOwn: true }) < random / 1.5);
});

function mistakeRate(detector: object): number {
  const pair = { hardware: "ideal", nodes: 2, oneWay: "20 ms", order: "datagram" };
  const congestion = "delay extra=uniform(min=0s,max=3s) at=10min lasts=5min every=10min";
  const congested = scenario("failure-detector", { ...pair, ...detector }, [congestion]);
  return runOnce(congested, { seed: 1, maxSeconds: 3600 }).own.mistakeRate;
}

test("under congestion, NFD-E adapts to the delay, and is wrong less often than NFD-S", () => {
  const adaptive = mistakeRate({ detector: "nfd-e", margin: 1.5 });
  assert.ok(mistakeRate({ detector: "nfd-s", margin: 1.52 }) > 3 * adaptive);
});
