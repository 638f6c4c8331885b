import assert from "node:assert/strict";
import { test } from "node:test";
import { type Distribution, empirical, exponential, toDistribution } from "../../../core/distributions.ts";
import { randomStreams } from "../../../core/random/random.ts";
import { networks } from "../../../core/spec/networks.ts";
import { oneWayDelay } from "../../../core/spec/one-way-delay.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { slow } from "../../../slow.fixture.ts";
import { Moments } from "../../../statistics/moments.ts";
import { ContinuousDelays } from "./continuous-delays.ts";
import { Network } from "./network.ts";

const lognormal = (scv: number, mean = 2): Distribution =>
  toDistribution("test", { distribution: "lognormal", mean, scv });

/** Returns the delays of Poisson messages on one link, and checks that none overtakes another. */
function delaysAt(delays: Distribution, perMean: number, count: number, scale = 1): number[] {
  const random = randomStreams(1).stream("links");
  const link = new ContinuousDelays(random);
  let time = 0;
  let arrival = 0;
  return Array.from({ length: count }, () => {
    time += (scale * delays.mean * random.exponential()) / perMean;
    const delay = link.delayAt(0, time, scale * delays.sample(random), delays, scale);
    if (time + delay < arrival - 1e-9) assert.fail(`overtaken at ${time}`);
    arrival = time + delay;
    return delay;
  });
}

slow("a link keeps the mean, the spread, and the p99 of its delays at any rate", () => {
  for (const delays of [lognormal(0.0025), lognormal(0.04), lognormal(0.25), exponential(2)])
    for (const perMean of [0.3, 1, 10]) {
      const all = delaysAt(delays, perMean, 60_000);
      const { mean, standardDeviation } = Moments.of(all);
      near(mean, delays.mean, 0.03 * Math.sqrt(delays.scv));
      near(standardDeviation, Math.sqrt(delays.variance), 0.06);
      near(all.sort((a, b) => a - b)[59_400], delays.quantile(0.99), 0.06);
    }
});

slow("a link keeps the mean of a heavy tail, of outliers, and of a round trip that is exponential", () => {
  const outliers = empirical({ values: [0.9, 0.92, 10], weights: [0.49, 0.5, 0.01] });
  for (const delays of [lognormal(4), outliers, oneWayDelay(exponential(2))])
    for (const perMean of [0.3, 1, 5]) {
      const all = delaysAt(delays, perMean, 60_000);
      near(Moments.of(all).mean, delays.mean, 0.03);
      assert.ok(all.every((delay) => delay >= delays.minimum - 1e-9));
    }
});

/** Returns measurements of which every `nth` is slow. */
const twoModes = (fast: number, slowly: number, nth: number): Distribution =>
  empirical({
    values: Array.from({ length: 2000 }, (_, i) => (i % nth ? fast : slowly) + ((i * 7919) % 100) / 500),
  });

/** Checks the range, the mean, and some quantiles of a link's delays. */
function assertFollows(all: number[], delays: Distribution, meanWithin: number): void {
  near(Moments.of(all).mean, delays.mean, meanWithin);
  all.sort((a, b) => a - b);
  assert.ok(all[0] >= delays.minimum - 1e-9 && all[all.length - 1] <= delays.maximum + 1e-9);
  for (const p of [0.1, 0.4, 0.75, 0.95, 0.99])
    near(all[Math.floor(p * all.length)], delays.quantile(p), 0.1);
}

slow("delays with two modes keep their range, their mean, and their quantiles at any rate", () => {
  for (const delays of [twoModes(5, 15, 2), twoModes(10, 30, 10), twoModes(50, 55, 5)])
    for (const perMean of [0.1, 1, 10]) assertFollows(delaysAt(delays, perMean, 100_000), delays, 0.03);
  const rare = twoModes(5, 195, 50);
  assertFollows(delaysAt(rare, 1, 1_000_000), rare, 0.05);
});

slow("a heavy tail keeps its quantiles on a busy link", () => {
  const delays = lognormal(4);
  assertFollows(delaysAt(delays, 1, 200_000), delays, 0.03);
});

slow("users who wait for their replies see the slow mode as often as it was measured", () => {
  const delays = twoModes(5, 15, 2);
  const random = randomStreams(1).stream("links");
  const link = new ContinuousDelays(random);
  const users = { issued: 0 };
  link.users = users;
  const due = [0, 1, 2, 3];
  const all = Array.from({ length: 100_000 }, () => {
    due.sort((a, b) => a - b);
    users.issued++;
    const delay = link.delayAt(0, due[0], delays.sample(random), delays);
    due[0] += delay + 5 + random.uniform();
    return delay;
  });
  assertFollows(all, delays, 0.02);
});

test("a link forgets its delay in a gap as long as the range, and then keeps the draw", () => {
  const delays = twoModes(5, 15, 2);
  const link = new ContinuousDelays(randomStreams(1).stream("links"));
  link.delayAt(0, 0, 15, delays);
  assert.ok(link.delayAt(0, 1, 5, delays) >= 14);
  assert.deepEqual([link.delayAt(0, 12, 5.1, delays), link.delayAt(0, 23, 15.1, delays)], [5.1, 15.1]);
});

test("a link with other mean delays has the same delays in proportion", () => {
  const [usual, longer] = [1, 8].map((scale) => delaysAt(lognormal(1), 3, 300, scale));
  for (const [i, delay] of usual.entries()) near(longer[i], 8 * delay, 1e-9);
});

test("a message on an empty link keeps its own draw, and one that leaves with it has the same delay", () => {
  const delays = lognormal(4);
  const link = new ContinuousDelays(randomStreams(1).stream("links"));
  const sent = [
    [0, 0, 5],
    [0, 5, 0.1],
    [1, 5, 7],
    [0, 6, 2],
    [0, 6, 9],
    [0, 5.9, 9],
  ].map(([key, time, drawn]) => link.delayAt(key, time, drawn, delays));
  assert.deepEqual(sent, [5, 0.1, 7, 2, 2, 2]);
});

test("a large cluster forgets only its empty links", () => {
  const delays = lognormal(1);
  const link = new ContinuousDelays(randomStreams(1).stream("links"));
  for (let key = 0; key < 5000; key++) link.delayAt(key, 0, key === 0 ? 2 : 1, delays);
  link.pass(1);
  assert.deepEqual([link.delayAt(0, 0, 3, delays), link.delayAt(1, 0, 3, delays)], [2, 3]);
});

test("a small jitter does not bunch the messages of a fast stream", () => {
  const spec = networks.lan({ nodes: 2, rtt: 0.05, jitter: 0.2, jitterMode: "continuous" });
  const network = new Network(spec, [], randomStreams(1).stream("links"));
  const arrivals = Array.from({ length: 20_000 }, (_, i) => network.send(0, 1, 0, i / 5000));
  assert.ok(arrivals.every((arrival, i) => i === 0 || arrival - arrivals[i - 1] > 0.5 / 5000));
  near(Moments.of(arrivals.map((arrival, i) => arrival - i / 5000)).mean, 0.025, 0.04);
  assert.equal(network.heldSeconds, 0);
});
