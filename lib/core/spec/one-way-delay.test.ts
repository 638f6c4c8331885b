import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { type Distribution, distributionFrom, empirical, toDistribution } from "../distributions.ts";
import { randomStreams } from "../random/random.ts";
import { networks } from "./networks.ts";

const oneWayOf = (rtt: Distribution): Distribution =>
  distributionFrom(networks.lan({ nodes: 2, rtt }).oneWay[0][0]);

/** Returns the distribution of idle pings on a network with the given round-trip time. */
function pings(rtt: Distribution): Distribution {
  const oneWay = oneWayOf(rtt);
  const random = randomStreams(1).stream("pings");
  return empirical(Array.from({ length: 50_000 }, () => oneWay.sample(random) + oneWay.sample(random)));
}

slow("an idle ping has the stated mean, and the stated percentiles within 5%", () => {
  for (const text of [
    "lognormal(p50=10 ms, p99=60 ms)",
    "lognormal(p50=100 ms, p99=110 ms)",
    "exponential(mean=10 ms)",
    "shifted(of=exponential(mean=2 ms), by=30 ms)",
    "uniform(min=5 ms, max=15 ms)",
    "mixture(95 % 10 ms, 5 % 100 ms)",
    `empirical(${Array.from({ length: 500 }, (_, i) => `${1 + (20 / (i + 1)) ** 0.7} ms`).join(", ")})`,
  ]) {
    const rtt = toDistribution("rtt", text);
    const seen = pings(rtt);
    assert.ok(Math.abs((2 * oneWayOf(rtt).mean) / rtt.mean - 1) < 1e-12, text);
    for (const level of [0.5, 0.9, 0.99]) {
      const error = seen.quantile(level) / rtt.quantile(level) - 1;
      assert.ok(Math.abs(error) < 0.05, `${text} at ${level}: ${error}`);
    }
  }
});

test("an exponential round trip gives gamma delays of shape 1/2, whose squared coefficient of variation is 2", () => {
  assert.ok(Math.abs(oneWayOf(toDistribution("rtt", "exponential(mean=10 ms)")).scv - 2) < 0.1);
});

slow("a sample of a few values has no exact root, but keeps its median and its p90", () => {
  const rtt = empirical([0.0009, 0.001, 0.0011, 0.0012, 0.0014]);
  const seen = pings(rtt);
  for (const level of [0.5, 0.9]) assert.ok(Math.abs(seen.quantile(level) / rtt.quantile(level) - 1) < 0.05);
});
