import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../../core/distributions.ts";
import { slow } from "../../../slow.fixture.ts";
import { models } from "../../index.ts";
import { meanDelay } from "../quorums/atoms.ts";
import { beside, equal } from "../regions.fixture.ts";
import { MenciusWan } from "./mencius-wan-distribution.ts";

const close = (a: number, b: number, tolerance: number): void =>
  assert.ok(Math.abs(a - b) < tolerance, `${a} is not ${b}`);

const REGIONS = [
  [0, 0.02, 0.06],
  [0.02, 0, 0.05],
  [0.06, 0.05, 0],
];

test("a lone proposer waits for its farthest peer, as in menciusCommitLatency", () => {
  for (const replica of [0, 1, 2]) {
    const given = { oneWay: REGIONS, clients: beside(replica), arrivalRate: 3 };
    const { commitLatency, aloneLatency, commitLatencyP50 } = models.menciusWanCommit(given);
    close(commitLatency, aloneLatency, 1e-12);
    close(commitLatencyP50, aloneLatency, 1e-12);
    close(commitLatency, models.menciusCommitLatency(given).commitLatency, 1e-12);
  }
});

test("with two infrequent proposers, half of the proposals within one delay cause a wait", () => {
  // The other's proposal at time u has an earlier slot half of the time. Its outcome is known at u + 3d,
  // which is u + d after 2d. The mean is 2d + ∫ (λ/2)(u + d) du from −d to d = 2d + λd², up to terms of order
  // λ²d³.
  const delay = 0.05;
  const rate = 0.02;
  const given = { oneWay: equal(3, delay), clients: beside(0, 1), arrivalRate: 2 * rate };
  close(
    models.menciusWanCommit(given).commitLatency,
    2 * delay + rate * delay ** 2,
    4 * rate ** 2 * delay ** 3,
  );
});

slow(
  "two constant proposers add half a round trip, and an infrequent proposer always has the earlier slot",
  () => {
    const even = { oneWay: equal(3, 0.05), clients: beside(0, 1), arrivalRate: 40_000 };
    close(models.menciusWanCommit(even).commitLatency, 0.15, 0.003);
    // The infrequent proposer's slot precedes everything that the other proposes before learning of it.
    const uneven = [
      { replica: 0, share: 1 - 1e-6, roundTrip: null },
      { replica: 1, share: 1e-6, roundTrip: null },
    ];
    const driving = models.menciusWanCommit({ ...even, clients: uneven });
    // The extra wait is ∫ λ(u + d) du from −d to d, with λ = 0.04/s. The rare proposer's own 0.2 s is
    // negligible.
    close(driving.commitLatency, 0.1 + 2 * 0.04 * 0.05 ** 2, 1e-6);
  },
);

test("an infrequent proposer does not wait for the previous proposer or for servers later in the rotation", () => {
  // Server 2 is far away. If 0 proposed last, 1 takes the next slot and does not depend on any slot of 2.
  const far = [
    [0, 0.01, 0.2],
    [0.01, 0, 0.2],
    [0.2, 0.2, 0],
  ];
  const { commitLatency } = models.menciusWanCommit({
    oneWay: far,
    clients: beside(0, 1),
    arrivalRate: 1e-4,
  });
  // In the other three orders (0 after 0, 1 after 1, and 0 after 1), a slot of 2 lies in between.
  close(commitLatency, (3 * 0.4 + 0.02) / 4, 1e-4);
});

slow("a server that lags far behind learns at once that the others are past its slot", () => {
  // Servers 0 and 1 are close together, as are 2, 3, and 4, and 0 proposes constantly. The proposals already
  // in flight to 2 are all in later slots. So 2 waits only for a nearby quorum, not for the remote round
  // trip.
  const near = (i: number): boolean => i < 2;
  const delays = Array.from({ length: 5 }, (_, i) =>
    Array.from({ length: 5 }, (__, j) => deterministic(near(i) === near(j) ? 0.001 : 0.1)),
  );
  const far = new MenciusWan(delays, [20_000, 0, 0.01, 0, 0], 2, 0.001);
  const mean = meanDelay(far.lawOf(2));
  assert.ok(mean > 0.002 && mean < 0.01, `${mean} s`);
  assert.equal(far.farthest(2), 0.2);
});

test("clients of a nonexistent server are rejected", () => {
  assert.throws(
    () => models.menciusWanCommit({ oneWay: REGIONS, clients: beside(3), arrivalRate: 1 }),
    /menciusWanCommit: clients must send requests to a node from 0 to 2, got 3/,
  );
});
