import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { gather } from "../../core/math/gathering.ts";
import { randomStreams } from "../../core/random/random.ts";
import { FREE_CPU } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import { batchedCommitLatency } from "./batched-commit-latency.ts";
import { backlog, driftsApart, pipeline, restartedTimerWait } from "./batching.ts";
import { COMMIT_OUTPUTS } from "./commit-symbols.ts";
import { leaderCommitLatency } from "./leader-commit-latency.ts";

const near = (actual: number, expected: number, relative = 1e-9): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * Math.abs(expected) + 1e-15,
    `got ${actual}, expected ${expected}`,
  );
const LAN = new Array(4).fill({ out: 0.005, back: 0.005 });

test("without batching, the model equals leaderCommitLatency", () => {
  for (const arrivalRate of [1, 500, 5000]) {
    const leader = {
      links: LAN,
      arrivalRate,
      cpuReceive: 1e-5,
      cpuSend: 2e-6,
      payload: 1000,
      egressPerByte: 8e-9,
    };
    const batched = batchedCommitLatency({ leader });
    const plain = leaderCommitLatency(leader);
    assert.equal(batched.batch, 1);
    for (const name of Object.keys(COMMIT_OUTPUTS) as (keyof typeof COMMIT_OUTPUTS)[])
      near(batched[name], plain[name]);
  }
});

slow("timer-based batching matches enumeration and Simpson's rule in 1,000 random cases", async () => {
  const cases = fc.record({
    rate: fc.integer({ min: 1, max: 2000 }),
    delay: fc.integer({ min: 1, max: 20 }).map((n) => n * 1e-3),
    batchMax: fc.integer({ min: 2, max: 60 }),
  });
  await fc.assert(
    fc.property(cases, ({ rate, delay, batchMax }) => {
      const found = gather(rate, delay, batchMax);
      /** P(N = j) at time t. */
      const poisson = (t: number): number[] => {
        const chances = [Math.exp(-rate * t)];
        for (let j = 1; j < batchMax; j++) chances.push((chances[j - 1] * rate * t) / j);
        return chances;
      };
      const last = poisson(delay);
      let batch = 0;
      let rest = 1;
      for (let j = 0; j < batchMax - 1; j++) {
        batch += (1 + j) * last[j];
        rest -= last[j];
      }
      batch += batchMax * Math.max(0, rest);
      near(found.batch, batch, 1e-7);
      // Total waiting time: the number of operations in the open batch, integrated over time.
      const steps = 400;
      let waited = 0;
      for (let i = 0; i <= steps; i++) {
        const chances = poisson((delay * i) / steps);
        let present = 0;
        for (let j = 0; j <= batchMax - 2; j++) present += (1 + j) * chances[j];
        waited += ((i === 0 || i === steps ? 1 : i % 2 === 1 ? 4 : 2) * present * delay) / steps / 3;
      }
      near(found.wait, waited / batch, 1e-5);
      assert.ok(found.batch <= batchMax && found.wait <= delay && found.gapScv <= 1 + 1e-12);
    }),
    { seed: 41, numRuns: 1000 },
  );
});

test("one slot with constant rounds matches the exact bulk-service result", async () => {
  for (const load of [0.01, 0.5, 1, 8, 60]) {
    const found = pipeline(load / 0.01, 0.01, 1);
    const busy = load / (load + Math.exp(-load));
    near(found.full, busy);
    near(found.wait, busy * 0.005);
  }
  assert.deepEqual(pipeline(100, 0.01, 0), { full: 0, growth: 1, wait: 0 });
  // More slots never increase the wait.
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 5000 }), fc.integer({ min: 1, max: 20 }), (rate, slots) => {
      const few = pipeline(rate, 0.01, slots);
      const more = pipeline(rate, 0.01, slots + 1);
      assert.ok(more.wait <= few.wait + 1e-12);
      assert.ok(more.full <= few.full + 1e-12 && few.growth >= 1);
    }),
    { seed: 42, numRuns: 1000 },
  );
});

test("at high load, one slot with unlimited batches takes one and a half rounds", () => {
  const leader = { links: LAN, arrivalRate: 2000, order: "stream" as const };
  const found = batchedCommitLatency({ leader, batchMax: 1000, pipeline: 1 });
  near(found.commitLatency, 0.015, 1e-6);
  near(found.batch, 20, 1e-3);
  near(found.commitLatencyP99, 0.01995, 5e-3);
});

slow("backlog matches a Gaussian random walk solved on a grid", () => {
  for (const [arrivals, limit] of [
    [50, 60],
    [50, 55],
    [200, 210],
  ] as const) {
    // Iterate L' = (L + A − B)⁺ on a fine grid until it converges.
    const deviation = Math.sqrt(arrivals);
    const step = deviation / 40;
    const size = 4000;
    const reach = Math.ceil((8 * deviation) / step);
    const kernel = Array.from({ length: 2 * reach + 1 }, (_, i) =>
      Math.exp((-0.5 * ((i - reach) * step) ** 2) / arrivals),
    );
    const norm = kernel.reduce((a, b) => a + b, 0);
    const drift = Math.round((limit - arrivals) / step);
    let law = new Float64Array(size);
    law[0] = 1;
    let mean = 0;
    for (let round = 0; round < 60; round++) {
      const next = new Float64Array(size);
      for (let i = 0; i < size; i++) {
        if (law[i] < 1e-14) continue;
        for (let k = -reach; k <= reach; k++) {
          const to = Math.min(size - 1, Math.max(0, i + k - drift));
          next[to] += (law[i] * kernel[k + reach]) / norm;
        }
      }
      law = next;
      const now = law.reduce((sum, p, i) => sum + p * i * step, 0);
      if (Math.abs(now - mean) < 1e-4 * now) break;
      mean = now;
    }
    near(backlog(arrivals, limit), mean, 0.05);
  }
  assert.equal(backlog(10, 10), 0);
});

test("batching reproduces the published gain from 50,000/s unbatched to 400,000/s in batches of 50", () => {
  // If a message of B operations costs a + b·B, the two rows give a = 17.86 µs and b = 2.14 µs. A leader with
  // eight followers that spends 2.14 µs per receive and nothing per send matches this within 10%.
  for (const row of publishedTable("kafka_batching").rows) {
    const published = Number(row.producer_msgs_per_s);
    const found = batchedCommitLatency({
      leader: {
        links: new Array(8).fill({ out: 0, back: 0 }),
        arrivalRate: 0.9 * published,
        cpuReceive: 2.14e-6,
      },
      batchMax: Number(row.batch),
      batchDelay: 1,
    });
    near(found.batch, Number(row.batch), 1e-6);
    near(found.cpuUtilisation, 0.9, 0.1);
  }
});

test("a pipeline that cannot keep up is reported as unstable", () => {
  const leader = { links: LAN, arrivalRate: 2000 };
  assert.throws(() => batchedCommitLatency({ leader, batchMax: 10, pipeline: 1 }), {
    name: "DomainError",
    message: "batchedCommitLatency: unstable, pipelineUtilisation 2.000 must be < 1",
  });
  const slow = batchedCommitLatency.evaluate({ leader: { ...leader, cpuReceive: 1e-3 }, batchMax: 1 });
  assert.equal(slow.stable, false);
  if (!slow.stable) assert.match(slow.reason, /^unstable: leaderUtilisation 10\.000 must be < 1/);
  assert.throws(
    () => batchedCommitLatency({ leader, pipelin: 1 } as never),
    /unknown parameter "pipelin" .*did you mean pipeline\?/,
  );
  assert.throws(
    () => batchedCommitLatency({ leader: { links: LAN } as never }),
    /leaderCommitLatency: arrivalRate is missing/,
  );
});

slow("latency is finite near the pipeline's capacity and with 1,000 slots", () => {
  const near1 = batchedCommitLatency({ leader: { links: LAN, arrivalRate: 999 }, batchMax: 10, pipeline: 1 });
  assert.ok(Number.isFinite(near1.commitLatency) && near1.commitLatency > 0.02);
  const wide = batchedCommitLatency({
    leader: { links: LAN, arrivalRate: 999 },
    batchMax: 10,
    pipeline: 1000,
  });
  near(wide.commitLatency, 0.01, 1e-6);
});

test("fromSystem reads the batching settings", () => {
  const system = {
    protocol: "raft",
    settings: { batchMax: 100, batchDelay: 0.002, pipeline: 4, headerBytes: 64 },
    network: networks.lan({ nodes: 3, rtt: 0.01 }),
    cpu: FREE_CPU,
    disk: null,
  };
  const given = batchedCommitLatency.fromSystem?.(system, workload.poisson(1000, { payload: 100 }));
  assert.equal(given?.sharing, "each follower");
  assert.equal(given?.batchMax, 100);
  const found = batchedCommitLatency(given as never);
  assert.ok(found.batch > 2.9 && found.commitLatency > 0.01 && found.commitLatency < 0.013);
});

slow("without batching, the slots of a pipeline are the servers of an M/D/c queue", () => {
  const random = randomStreams(1).stream("arrivals");
  for (const [slots, arrivalRate] of [
    [1, 50],
    [2, 100],
    [2, 170],
    [4, 320],
  ]) {
    // With constant rounds, requests take the slots in turn.
    const free = new Array<number>(slots).fill(0);
    let now = 0;
    let sum = 0;
    for (let i = 0; i < 1e6; i++) {
      now -= Math.log(1 - random.uniform()) / arrivalRate;
      free[i % slots] = Math.max(now, free[i % slots]) + 0.01;
      sum += free[i % slots] - now;
    }
    for (const sharing of ["shared", "each follower"] as const)
      near(
        batchedCommitLatency({ leader: { links: LAN, arrivalRate }, pipeline: slots, sharing }).commitLatency,
        sum / 1e6,
        0.03,
      );
  }
});

test("a batching timer runs while the only slot is busy", () => {
  const random = randomStreams(1).stream("arrivals");
  const rate = 2;
  const gap = (): number => -Math.log(1 - random.uniform()) / rate;
  const delay = 0.7;
  const round = 1.5;
  let waited = 0;
  let operations = 0;
  let blocked = 0;
  const batches = 40_000;
  for (let i = 0; i < batches; i++) {
    let arrival = gap();
    const sent = Math.max(round, arrival + delay);
    blocked += rate * (sent - arrival - delay) + Number(sent === round);
    for (; arrival < sent; arrival += gap()) {
      waited += sent - arrival;
      operations++;
    }
  }
  const timer = gather(rate, delay, 1000);
  const found = pipeline(rate, round, 1, timer);
  near(timer.wait + found.wait, waited / operations, 0.01);
  near(found.growth, operations / batches, 0.01);
  near(found.full, blocked / operations, 0.02);
  assert.deepEqual(pipeline(rate, delay / 2, 1, timer), { full: 0, growth: timer.batch, wait: 0 });
});

test("a slot that becomes free waits for the rest of a restarted timer", () => {
  // At a high rate, timers follow each other without a gap. The second runs from 4 s to 8 s.
  near(restartedTimerWait(1e4, 5, 1, 4), 3, 1e-3);
  near(restartedTimerWait(1e4, 11, 2, 4), 1, 1e-3);
  assert.equal(restartedTimerWait(1e4, 5, 2, 4), 0);
  assert.equal(restartedTimerWait(1, 5, 1, 0), 0);
  // After many timers, one runs 2/3 of the time, and half of it is left.
  for (const round of [40, 1000]) near(restartedTimerWait(1, round, 1, 2), 2 / 3, 0.01);
});

test("a shared pipeline proposes when a timer ends, and followers' pipelines when a slot is free", () => {
  const given = { leader: { links: LAN, arrivalRate: 1e5 }, batchMax: 1e4, batchDelay: 0.008, pipeline: 1 };
  near(batchedCommitLatency(given).batch, 1600, 0.01);
  near(batchedCommitLatency(given).commitLatency, 0.018, 0.01);
  near(batchedCommitLatency({ ...given, sharing: "each follower" }).commitLatency, 0.015, 0.01);
});

test("followers whose replies are apart take turns, unless their pipelines often drain", () => {
  const latency = (arrivalRate: number, sharing: "shared" | "each follower"): number =>
    batchedCommitLatency({
      leader: { links: LAN.slice(2), arrivalRate, cpuReceive: 1e-5 },
      batchMax: 1000,
      batchDelay: 1e-5,
      pipeline: 1,
      sharing,
    }).commitLatency;
  near(latency(100, "each follower"), latency(100, "shared"), 0.002);
  // The earlier of two independent slots is free after a third of a round.
  near(latency(2000, "each follower"), 0.01 * (4 / 3), 0.02);
});

test("pipelines drift apart if a timer runs, a slot is rarely free, and the wait for one is notable", () => {
  const timer = { batch: 2, wait: 0.01 };
  // One slot is free after the timer with a probability of exp(1 − rate).
  assert.deepEqual(
    [3.2, 3.4].map((rate) => driftsApart(rate, 1, 1, timer)),
    [false, true],
  );
  assert.equal(driftsApart(100, 1, 1, { batch: 1, wait: 0 }), false);
  assert.equal(driftsApart(100, 1, 25, timer), true);
  assert.equal(driftsApart(1000, 1, 1, gather(1000, 0.99, 1e4)), false);
});

test("at a moderate rate, a shared pipeline waits as a leader that restarts its timer does", () => {
  const random = randomStreams(1).stream("arrivals");
  const arrivalRate = 400;
  const batchDelay = 0.006;
  const gap = (): number => -Math.log(1 - random.uniform()) / arrivalRate;
  const batches = 20_000;
  let elapsed = 0;
  for (let i = 0; i < batches; i++) {
    let timerEnd = gap() + batchDelay;
    for (let next = timerEnd + gap(); next < 0.01; next = timerEnd + gap()) timerEnd = next + batchDelay;
    elapsed += Math.max(0.01, timerEnd);
  }
  const { batch } = batchedCommitLatency({
    leader: { links: LAN, arrivalRate },
    batchMax: 1000,
    batchDelay,
    pipeline: 1,
  });
  near(batch, (arrivalRate * elapsed) / batches, 0.03);
});
