/** Checks the locking and optimistic models against a discrete-event simulation and published results. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../cases.fixture.ts";
import { harmonicNumber } from "../../core/math/harmonic.ts";
import { RandomStream } from "../../core/random/random.ts";
import { type Contended, type Contention, simulateContention } from "./contention.fixture.ts";
import { lockHoldTime } from "./lock-hold-time.ts";
import { optimisticControl, optimisticControlClosed } from "./optimistic-control.ts";
import { twoPhaseLocking, twoPhaseLockingClosed } from "./two-phase-locking.ts";

const near = (value: number, expected: number, relative: number, what = ""): void =>
  assert.ok(
    Math.abs(value - expected) <= relative * Math.abs(expected),
    `${what}: ${value} is not ${expected}`,
  );

interface Setting {
  readonly transactionSize: number;
  readonly readShare: number;
  readonly keys: number;
  readonly commitTime: number;
}
const roundTrip = 0.01;

/** Builds the model inputs and a matching simulation, which share only these numbers. */
function both({ transactionSize, readShare, keys, commitTime }: Setting) {
  const random = new RandomStream(1, 2, 3, 4);
  const { holdTime, executionTime } = lockHoldTime({ transactionSize, roundTrip, commitTime });
  const simulate = (given: Pick<Contention, "control" | "load" | "commits"> & Partial<Contention>) =>
    simulateContention({
      size: transactionSize,
      readShare,
      accessTime: roundTrip,
      commitTime,
      random,
      drawKey: () => random.integer(keys),
      ...given,
    });
  return { given: { transactionSize, readShare, keys, holdTime, executionTime }, simulate };
}

test("lockHoldTime matches sequentially acquired locks, and the default executionTime agrees with it", () => {
  const transactionSize = 7;
  const commitTime = 0.004;
  const taken = Array.from({ length: transactionSize }, (_, i) => (transactionSize - i) * roundTrip);
  const { holdTime, executionTime } = lockHoldTime({ transactionSize, roundTrip, commitTime });
  near(holdTime, taken.reduce((a, b) => a + b) / transactionSize + commitTime, 1e-12);
  near(executionTime, taken[0] + commitTime, 1e-12);
  const even = lockHoldTime({ transactionSize, roundTrip });
  const load = { arrivalRate: 50, transactionSize, keys: 1000, holdTime: even.holdTime };
  const [stated, derived] = [even.executionTime, 0].map((time) =>
    twoPhaseLocking({ ...load, executionTime: time }),
  );
  near(derived.commitLatency, stated.commitLatency, 1e-12);
  assert.throws(
    () => twoPhaseLocking({ ...load, executionTime: 0.01 }),
    /holdTime 0\.04 must be <= duration 0\.01/,
  );
});

const SETTINGS: readonly Setting[] = [
  { transactionSize: 8, readShare: 0, keys: 3000, commitTime: 0 },
  { transactionSize: 4, readShare: 0, keys: 1000, commitTime: 0.02 },
  { transactionSize: 10, readShare: 0.5, keys: 3000, commitTime: 0.03 },
];

test("open-loop locking at half the maximum load is within 2% of the simulated latency and 8% of the waits", () => {
  for (const setting of SETTINGS) {
    const { given, simulate } = both(setting);
    const arrivalRate = twoPhaseLocking({ arrivalRate: 1, ...given }).throughputMax / 2;
    const formula = twoPhaseLocking({ arrivalRate, ...given });
    const simulated = simulate({ control: "locks", load: { arrivalRate }, commits: 20_000 });
    near(formula.commitLatency, simulated.latency, 0.02, "latency");
    near(formula.waits, simulated.waits, 0.08, "waits");
  }
});

test("the deadlock rate is within 20% of simulation when deadlocks are frequent enough to count", () => {
  const { given, simulate } = both({ transactionSize: 6, readShare: 0.4, keys: 150, commitTime: 0.01 });
  const arrivalRate = 20;
  const { deadlocks } = twoPhaseLocking({ arrivalRate, ...given });
  const simulated = simulate({ control: "locks", load: { arrivalRate }, commits: 200_000 });
  near(deadlocks, simulated.aborts, 0.2);
});

function drawnByZipf(keys: number, exponent: number): () => number {
  const total = harmonicNumber(keys, exponent);
  const upTo = new Float64Array(keys);
  for (let i = 0; i < keys; i++) upTo[i] = (upTo[i - 1] ?? 0) + (i + 1) ** -exponent / total;
  const random = new RandomStream(5, 6, 7, 8);
  return () => {
    const u = random.uniform();
    let low = 0;
    let high = keys - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (upTo[middle] < u) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}

test("skewed keys act like 1/Σp² uniform keys at light load, and the hottest key limits throughput", () => {
  const keys = 10_000;
  const exponent = 0.8;
  const { given, simulate } = both({ transactionSize: 4, readShare: 0, keys, commitTime: 0.01 });
  const total = harmonicNumber(keys, exponent);
  const drawKey = drawnByZipf(keys, exponent);
  const uneven = { ...given, keys: total ** 2 / harmonicNumber(keys, 2 * exponent), hottestShare: 1 / total };
  const ceiling = total / (4 * given.holdTime);
  near(twoPhaseLocking({ arrivalRate: 1, ...uneven }).throughputMax, ceiling, 1e-12);
  const load = { arrivalRate: 0.3 * ceiling };
  const locking = twoPhaseLocking({ ...load, ...uneven });
  const locked = simulate({ control: "locks", load, commits: 20_000, drawKey });
  near(locking.commitLatency, locked.latency, 0.02);
  near(locking.waits, locked.waits, 0.1);
  const validated = simulate({ control: "accesses", load, commits: 20_000, drawKey });
  near(optimisticControl({ ...load, ...uneven }).attempts, 1 + validated.aborts, 0.04);
  assert.equal(optimisticControl.evaluate({ arrivalRate: 1.1 * ceiling, ...uneven }).stable, false);
});

test("simulated throughput peaks within 10% of the predicted maximum, and falls with more clients", () => {
  const { given, simulate } = both(SETTINGS[0]);
  const { peakClients, throughputMax } = twoPhaseLockingClosed({ clients: 1, ...given });
  const run = (clients: number): Contended =>
    simulate({ control: "locks", load: { clients: Math.round(clients) }, commits: 10_000 });
  const half = Math.round(peakClients / 2);
  near(twoPhaseLockingClosed({ clients: half, ...given }).throughput, run(half).throughput, 0.02, "half");
  near(throughputMax, run(peakClients).throughput, 0.1, "peak");
  assert.ok(run(2 * peakClients).throughput < run(peakClients).throughput);
  const beyond = twoPhaseLockingClosed.evaluate({ clients: Math.ceil(peakClients), ...given });
  assert.ok(!beyond.stable && beyond.utilisation > 1);
});

test("with few locks and high contention, throughput is within 3% of simulation up to the peak", () => {
  for (const [transactionSize, keys, thinkTime, counts] of [
    [4, 400, 0.01, [16, 32, 40]],
    [2, 100, 0, [10, 30]],
    [1, 20, 0.01, [1, 10, 40]],
  ] as const) {
    const { given, simulate } = both({ transactionSize, readShare: 0, keys, commitTime: 0 });
    for (const clients of counts) {
      const { throughput } = simulate({ control: "locks", load: { clients }, thinkTime, commits: 20_000 });
      const formula = twoPhaseLockingClosed({ clients, thinkTime, ...given });
      near(formula.throughput, throughput, 0.03, `${clients} clients, ${transactionSize} locks`);
    }
  }
  // Single-lock transactions never thrash. With many clients, every key is simply always busy.
  const { given } = both({ transactionSize: 1, readShare: 0, keys: 20, commitTime: 0 });
  near(twoPhaseLockingClosed({ clients: 100_000, ...given }).throughput, 20 / given.holdTime, 1e-3);
});

test("peak throughput is 5% higher with constant access times and 10% lower with exponential ones", () => {
  const { given, simulate } = both({ transactionSize: 4, readShare: 0, keys: 400, commitTime: 0 });
  const thinkTime = 0.01;
  const { throughputMax } = twoPhaseLockingClosed({ clients: 1, thinkTime, ...given });
  const random = new RandomStream(5, 6, 7, 8);
  const most = (drawTime: () => number): number =>
    Math.max(
      ...[40, 44].map(
        (clients) =>
          simulate({ control: "locks", load: { clients }, thinkTime, drawTime, commits: 20_000 }).throughput,
      ),
    );
  near(most(() => 1) / throughputMax, 1.05, 0.02);
  near(most(() => -Math.log(1 - random.uniform())) / throughputMax, 0.91, 0.02);
});

test("many thinking clients match the open-loop model, and a single client never waits", () => {
  const { given } = both(SETTINGS[0]);
  const thinkTime = 0.24;
  const closed = twoPhaseLockingClosed({ clients: 1000, ...given, keys: 1e5, thinkTime });
  const open = twoPhaseLocking({ arrivalRate: closed.throughput, ...given, keys: 1e5 });
  near(closed.commitLatency, open.commitLatency, 1e-3);
  near(closed.throughput * (closed.commitLatency + thinkTime), 1000, 1e-9, "Little's law");
  assert.equal(twoPhaseLockingClosed({ clients: 1, ...given }).waits, 0);
});

test("thrashing starts at k²N/D of 1.5 or 0.7 waits per transaction (Tay et al. 1985), or at 0.15 (Thomasian 1991)", () => {
  const many = { clients: 1, transactionSize: 100, keys: 1e8, holdTime: 1 };
  const { peakClients } = twoPhaseLockingClosed(many);
  near((100 ** 2 * peakClients) / 1e8, 1.5, 0.2);
  near(twoPhaseLockingClosed({ ...many, clients: Math.floor(peakClients) }).waits, 0.7, 0.2);
  // Thomasian 1991: with very many locks, the maximum rate satisfies rate · k²S'/(6D) = 0.1502.
  const { throughputMax } = twoPhaseLocking({
    arrivalRate: 1e-9,
    transactionSize: 1000,
    keys: 1e9,
    holdTime: 0.5005,
  });
  near((throughputMax * 1000 ** 2) / (6 * 1e9), 0.1502, 0.02);
});

test("optimistic control is within 2% of simulation for every validation mode, under open and closed load", () => {
  for (const validates of ["accesses", "reads", "writes"] as const) {
    const { given, simulate } = both({ transactionSize: 5, readShare: 0.5, keys: 2000, commitTime: 0.01 });
    const arrivalRate = 800;
    const open = simulate({ control: validates, load: { arrivalRate }, commits: 30_000 });
    const formula = optimisticControl({ validates, arrivalRate, ...given });
    assert.ok(formula.attempts > 1.1, "the load must be high enough to cause aborts");
    near(formula.attempts, 1 + open.aborts, 0.02, validates);
    near(formula.commitLatency, open.latency, 0.02, validates);
    const clients = 60;
    const closed = simulate({ control: validates, load: { clients }, commits: 30_000 });
    near(optimisticControlClosed({ validates, clients, ...given }).throughput, closed.throughput, 0.02);
  }
});

test("with hot keys, optimistic throughput is within 20% of simulation, even if only 1 in 30 attempts commits", () => {
  for (const [clients, transactionSize, readShare, keys, exponent] of few(
    [
      [64, 4, 0.5, 10_000, 0.6],
      [64, 4, 0.5, 10_000, 0.8],
      [64, 4, 0.5, 10_000, 1],
      [200, 4, 0, 10_000, 0.9],
      [8, 8, 0.5, 1000, 0.9],
    ],
    2,
  )) {
    const { given, simulate } = both({ transactionSize, readShare, keys, commitTime: 0.02 });
    const drawKey = drawnByZipf(keys, exponent);
    const { throughput } = simulate({ control: "accesses", load: { clients }, commits: 5000, drawKey });
    const formula = optimisticControlClosed({ clients, exponent, ...given });
    near(formula.throughput, throughput, 0.2, `${clients} clients, exponent ${exponent}`);
  }
});

test("a single client never aborts, and a single key allows at most one commit per hold time", () => {
  const { given, simulate } = both({ transactionSize: 1, readShare: 0, keys: 1, commitTime: 0.01 });
  near(optimisticControlClosed({ clients: 1, ...given }).attempts, 1, 1e-12);
  const { throughput } = simulate({ control: "accesses", load: { clients: 50 }, commits: 2000 });
  // An access takes at least half of its mean time.
  assert.ok(throughput < 1 / (given.holdTime - roundTrip / 2), `${throughput}`);
  const beyond = { arrivalRate: 1 / given.holdTime, ...given };
  assert.equal(optimisticControl.evaluate(beyond).stable, false);
  assert.equal(optimisticControl.evaluate({ ...beyond, validates: "reads" }).stable, true);
});

test("a hot key near saturation has the wait of an M/D/1 queue", () => {
  // Half of the requests go to one key, which is held 90% of the time. The other keys are never contended.
  const given = { arrivalRate: 1.8, transactionSize: 1, keys: 4, hottestShare: 0.5, holdTime: 1 };
  const expected = 1 + 0.5 * (0.9 / (2 * (1 - 0.9)));
  const { commitLatency } = twoPhaseLocking(given);
  assert.ok(Math.abs(commitLatency / expected - 1) < 0.02, `${commitLatency} s, expected ${expected} s`);
});
