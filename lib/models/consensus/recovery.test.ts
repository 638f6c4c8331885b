import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import {
  type Distribution,
  deterministic,
  exponential,
  lognormal,
  uniform,
} from "../../core/distributions.ts";
import { RandomStream } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { catchUp } from "./elections/catch-up.ts";
import { leaderServiceTime } from "./leader-service-time.ts";
import { quorumLatency } from "./quorums/quorum-latency.ts";
import { retransmission } from "./retransmission.ts";

const near = (actual: number, expected: number, relative = 1e-9): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * Math.abs(expected) + 1e-300,
    `got ${actual}, expected ${expected} within ${relative}`,
  );

test("catchUp matches catching up in rounds (Ongaro 2014, §4.2.1)", async () => {
  await fc.assert(
    fc.property(
      fc.double({ min: 1, max: 1e12, noNaN: true }),
      fc.double({ min: 0, max: 0.9, noNaN: true }),
      fc.double({ min: 1e6, max: 1e11, noNaN: true }),
      fc.double({ min: 0, max: 1e12, noNaN: true }),
      (missed, load, bandwidth, snapshot) => {
        const writes = load * bandwidth;
        const answer = catchUp({ missed, writes, bandwidth, snapshot });
        // Each round sends the bytes that were missing when it began, so rounds shrink by a factor of `load`.
        const rounds = (bytes: number): number => {
          let left = bytes;
          let time = 0;
          for (let round = 0; round < 600 && left > 0; round++) {
            const took = (8 * left) / bandwidth;
            time += took;
            left = (writes * took) / 8;
          }
          return time;
        };
        near(answer.byLog, rounds(missed));
        const first = (8 * snapshot) / bandwidth;
        near(answer.bySnapshot, first + rounds((writes * first) / 8));
        // At the crossover, both methods take the same time.
        const even = catchUp({ missed: answer.crossover, writes, bandwidth, snapshot });
        near(even.byLog, even.bySnapshot);
        assert.ok(catchUp({ missed: 2 * missed, writes, bandwidth, snapshot }).byLog >= answer.byLog);
      },
    ),
    { numRuns: cases(1000), seed: 1 },
  );
});

test("catchUp handles an idle cluster, slow apply speeds, and saturation", () => {
  // Ongaro 2014, ch. 10: gigabit Ethernet limits a three-node cluster to about 60,000 1 KiB writes per
  // second.
  const { maxThroughput } = leaderServiceTime({ followers: 2, payload: 1024, egressPerByte: 8e-9 });
  assert.ok(Math.abs(maxThroughput - 60_000) < 3000);
  const free = { missed: 1024 * maxThroughput * 60, writes: 0, bandwidth: 1e9, snapshot: 0 };
  near(catchUp(free).byLog, 30, 1e-6);
  assert.equal(catchUp(free).bySnapshot, 0);
  // Applying at half the link speed doubles the time and halves the crossover.
  const slow = catchUp({ ...free, snapshot: 1e9, applyLog: 5e8 });
  near(slow.byLog, 60, 1e-6);
  near(slow.crossover, 5e8);
  near(catchUp({ ...free, snapshot: 1e9, loadSnapshot: 5e8 }).crossover, 2e9);
  assert.ok(
    Number.isFinite(catchUp({ missed: 1e12, writes: 1e9 * (1 - 1e-6), bandwidth: 1e9, snapshot: 1 }).byLog),
  );
  const stuck = catchUp.evaluate({ missed: 1, writes: 1e9, bandwidth: 1e9, snapshot: 1 });
  assert.equal(!stuck.stable && stuck.reason, "unstable: headroom 1.000 must be < 1");
});

test("retransmission rejects timeouts that leave hundreds of attempts in flight", () => {
  assert.ok(retransmission({ roundTrip: 1, loss: 0.1, timeout: 0.005 }).latency > 1);
  assert.throws(() => retransmission({ roundTrip: 1, loss: 0.1, timeout: 0.003 }), {
    name: "DomainError",
    message:
      "retransmission: timeout must be long enough that at most 300 attempts are in flight during a round trip of 1 s, got 0.003 s",
  });
});

slow("retransmission matches the geometric closed forms when replies beat the timeout", async () => {
  await fc.assert(
    fc.property(
      fc.double({ min: 0, max: 0.4, noNaN: true }),
      fc.double({ min: 1, max: 1.5, noNaN: true }),
      fc.double({ min: 0.1, max: 1, noNaN: true }),
      fc.double({ min: 1e-3, max: 1e3, noNaN: true }),
      (loss, backOff, share, timeout) => {
        const lost = 1 - (1 - loss) ** 2;
        if (lost * backOff > 0.9) return;
        const trip = share * timeout;
        const answer = retransmission({ roundTrip: trip, loss, timeout, backOff });
        near(answer.attempts, 1 / (1 - lost));
        near(answer.latency, trip + (timeout * lost) / (1 - lost * backOff), 1e-8);
        const more = retransmission({ roundTrip: trip, loss: loss + 0.01, timeout, backOff });
        assert.ok(more.latency >= answer.latency);
      },
    ),
    { numRuns: cases(1000), seed: 2 },
  );
  // RFC 6298, §2.1 and §5.5: the timeout starts at 1 s and doubles. One loss costs 1 s, and two cost 3 s.
  const tcp = { roundTrip: 0.1, loss: 0.1, timeout: 1, backOff: 2 };
  near(retransmission({ ...tcp, probability: 0.9 }).latencyQuantile, 1.1);
  near(retransmission({ ...tcp, probability: 0.98 }).latencyQuantile, 3.1);
});

test("retransmission with no loss and a long timeout equals quorumLatency", () => {
  for (const roundTrip of [uniform(0.01, 0.05), exponential(0.02)]) {
    const answer = retransmission({
      roundTrip,
      loss: 0,
      timeout: 10,
      peers: 4,
      answers: 2,
      probability: 0.9,
    });
    near(answer.quorumLatency, quorumLatency({ nodes: 5, roundTrip }).latency, 1e-8);
    near(
      answer.quorumQuantile,
      quorumLatency({ nodes: 5, roundTrip, probability: 0.9 }).latencyQuantile,
      1e-8,
    );
    assert.ok(Math.abs(answer.penalty) < 1e-10);
  }
});

slow("retransmission matches simulation, even when replies arrive after the timeout", () => {
  const cases: readonly (readonly [Distribution, number, number, number])[] = [
    [exponential(0.02), 0.1, 0.03, 2],
    [lognormal({ p50: 0.01, p99: 0.04 }), 0.3, 0.008, 1],
    [deterministic(0.05), 0.2, 0.02, 1.5],
  ];
  for (const [i, [roundTrip, loss, timeout, backOff]] of cases.entries()) {
    const peers = 4;
    const answers = 2;
    const probability = 0.95;
    const runs = 40_000;
    const model = retransmission({ roundTrip, loss, timeout, backOff, peers, answers, probability });
    const stream = new RandomStream(9, 9, 9, i + 1);
    const one = (): number => {
      let best = Number.POSITIVE_INFINITY;
      for (let at = 0, step = timeout; at < best; at += step, step *= backOff) {
        const lost = stream.uniform() < loss || stream.uniform() < loss;
        if (!lost) best = Math.min(best, at + roundTrip.sample(stream));
      }
      return best;
    };
    const single = new Float64Array(runs);
    const kth = new Float64Array(runs);
    for (let run = 0; run < runs; run++) {
      const times = Array.from({ length: peers }, one);
      single[run] = times[0];
      kth[run] = times.sort((a, b) => a - b)[answers - 1];
    }
    for (const [times, mean, quantile] of [
      [single, model.latency, model.latencyQuantile],
      [kth, model.quorumLatency, model.quorumQuantile],
    ] as const) {
      const average = times.reduce((a, b) => a + b, 0) / runs;
      const spread = Math.sqrt(times.reduce((sum, t) => sum + (t - average) ** 2, 0) / runs);
      assert.ok(
        Math.abs(average - mean) < (4 * spread) / Math.sqrt(runs),
        `${roundTrip.describe()}: ${average}, ${mean}`,
      );
      const below = times.filter((t) => t < quantile * (1 - 1e-9)).length / runs;
      const upTo = times.filter((t) => t <= quantile * (1 + 1e-9)).length / runs;
      const error = 4 * Math.sqrt((probability * (1 - probability)) / runs);
      assert.ok(below - error < probability && probability < upTo + error, `${below} ${upTo}`);
    }
  }
});

slow("retransmission reports an infinite mean as unstable and keeps five-nines quantiles finite", () => {
  const never = retransmission.evaluate({ roundTrip: 1, loss: 0.5, timeout: 1, backOff: 4 });
  assert.equal(!never.stable && never.reason, "unstable: loss * (2 - loss) * backOff 3.000 must be < 0.98");
  const hard = retransmission({ roundTrip: 0.01, loss: 0.5, timeout: 1, backOff: 1.3, probability: 0.99999 });
  assert.ok(hard.latencyQuantile > hard.latency && Number.isFinite(hard.latency));
  assert.throws(
    () => retransmission({ roundTrip: 1, loss: 0.1, timeout: 1, peers: 2, answers: 3 }),
    /retransmission: answers 3 must be <= peers 2/,
  );
});
