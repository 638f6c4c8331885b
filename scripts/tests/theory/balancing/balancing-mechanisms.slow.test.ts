/**
 * Tests the mechanisms around a balancing policy, against models where they exist: stale load reports,
 * hedging, retries, queue limits, failures, and autoscaling.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few, thorough } from "../../../../lib/cases.fixture.ts";
import { harmonicNumber } from "../../../../lib/core/math/harmonic.ts";
import { randomStreams } from "../../../../lib/core/random/random.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { DelayQueue } from "../../../../lib/protocols/balancing/pauses.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { Walker } from "../../../../lib/simulation/untimed/walk.ts";
import { replicationInterval } from "../../../../lib/statistics/interval.ts";
import { verdict } from "../../../../lib/statistics/verdict.ts";
import { balanced, measure, quantile } from "./balancing.fixture.ts";

const protocol = protocolNamed("balancer");

thorough(
  "least-loaded beats random with fresh reports but herds with stale ones, and two choices herd less",
  () => {
    const length = { operations: 10_000, replications: 3 };
    const time = (given: Parameters<typeof balanced>[1]): number =>
      measure(balanced(20, given), 18, length).time.mean;
    const random = time({ policy: "random" });
    const leastLoaded = (reportInterval: number, countOwn = false): number =>
      time({ policy: "least-loaded", reportInterval, countOwn });
    assert.ok(leastLoaded(0.1) < random / 2);
    assert.ok(leastLoaded(10) > random, "herding is worse than random routing (Mitzenmacher 2000, §3)");
    const two = time({ policy: "d-choices", information: "reported", reportInterval: 10 });
    assert.ok(two < leastLoaded(10), "two choices herd less");
    assert.ok(leastLoaded(10, true) < random, "counting the dispatcher's own requests prevents herding");
  },
);

test("hedged requests match the model of M/M/1 servers that also serve the hedges", () => {
  const hedge = { arrivalRate: 0.3, serviceTime: 1, hedgeDelay: 3 };
  const truth = models.hedgedQueue(hedge);
  const system = balanced(100, { policy: "random", hedgeDelay: 3 });
  const { time, times, sum, runs } = measure(system, 30, { operations: 20_000, replications: 6 });
  assert.equal(verdict(time, truth.responseTime, 0.03), "agrees", `${time.mean} ${truth.responseTime}`);
  const p99 = quantile(times, 0.99);
  assert.ok(Math.abs(p99 / truth.responseTimeQuantile - 1) < 0.05, `${p99} ${truth.responseTimeQuantile}`);
  assert.ok(p99 < truth.plainResponseTimeQuantile * 0.85, "hedging lowers the p99");
  assert.ok(Math.abs(sum("hedges") / sum("requests") - truth.extraRequests) < 0.01);
  const busy = runs[0].utilisation.cpu.reduce((total, share) => total + share, 0) / 100;
  assert.ok(Math.abs(busy - truth.utilisation) < 0.015, `${busy} ${truth.utilisation}`);
});

test("canceling the slower copy saves work, and tied requests cut the tail for under 50% more work", () => {
  const length = { operations: 10_000, replications: 3 };
  const run = (given: Parameters<typeof balanced>[1]) => {
    const { times, runs } = measure(balanced(50, { policy: "random", ...given }), 25, length);
    const work = runs[0].utilisation.cpu.reduce((total, share) => total + share, 0) / 50;
    return { p99: quantile(times, 0.99), work };
  };
  const plain = run({});
  const hedged = run({ hedgeDelay: 2 });
  const calledOff = run({ hedgeDelay: 2, cancel: true });
  const tied = run({ tied: true });
  assert.ok(
    calledOff.work < hedged.work - 0.02 && calledOff.p99 < hedged.p99,
    "cancellation lowers both work and p99",
  );
  assert.ok(tied.p99 < 0.8 * plain.p99, `${tied.p99} ${plain.p99}`);
  // Both copies run if they start at the same instant. At 50% load, a quarter of the pairs find both servers
  // idle.
  assert.ok(tied.work < 2 * plain.work * 0.75, `${tied.work} ${plain.work}`);
});

thorough(
  "fan-out matches the fork-join model, and on ten idle servers the mean maximum of ten service times",
  () => {
    const joined = measure(balanced(2, { policy: "random", fanOut: 2 }), 0.6, { operations: 20_000 });
    const truth = models.forkJoin({ arrivalRate: 0.6, serviceTime: 1, servers: 2 }).responseTime;
    assert.equal(verdict(joined.time, truth, 0.06), "agrees", `${joined.time.mean} ${truth}`);
    // The Nelson–Tantawi approximation has a stated error below 5%.
    for (const servers of few([4, 10])) {
      const loaded = { operations: 20_000, replications: 4 };
      const { time } = measure(balanced(servers, { policy: "random", fanOut: servers }), 0.6, loaded);
      const fitted = models.forkJoin({ arrivalRate: 0.6, serviceTime: 1, servers }).responseTime;
      assert.equal(verdict(time, fitted, 0.05), "agrees", `${servers}: ${time.mean} ${fitted}`);
    }
    const idle = measure(balanced(10, { policy: "random", fanOut: 10 }), 0.002, { operations: 3000 });
    assert.equal(verdict(idle.time, harmonicNumber(10), 0.03), "agrees", `${idle.time.mean}`);
  },
);

test("a queue limit and an in-flight limit both give M/M/1/K, and rejections are counted", () => {
  const truth = models.mm1k({ arrivalRate: 0.9, serviceTime: 1, capacity: 5 });
  for (const bound of [{ queueLimit: 5 }, { inFlightLimit: 5 }]) {
    const { time, runs, sum } = measure(balanced(1, { policy: "random", ...bound }), 0.9, {
      operations: 20_000,
    });
    assert.equal(verdict(time, truth.responseTime, 0.03), "agrees", `${time.mean} ${truth.responseTime}`);
    const failed = runs.reduce((total, run) => total + run.operations.failed, 0);
    const issued = runs.reduce((total, run) => total + run.operations.issued, 0);
    assert.ok(Math.abs(failed / issued - truth.blocking) < 0.01, `${failed / issued} ${truth.blocking}`);
    assert.equal(sum("queueLimit" in bound ? "rejected" : "refused"), failed);
  }
});

const RETRIES = { policy: "random", tryTimeout: 6, retries: 3 } as const;

test("retry amplification at light load matches the model", () => {
  const truth = models.retryAmplification({ arrivalRate: 0.4, serviceTime: 1, timeout: 6, retries: 3 });
  const { sum } = measure(balanced(100, RETRIES), 40, { operations: 20_000, replications: 4 });
  const amplification = sum("attempts") / sum("requests");
  assert.ok(
    Math.abs(amplification / truth.amplification - 1) < 0.01,
    `${amplification} ${truth.amplification}`,
  );
});

/**
 * Returns the fraction of successful requests and the attempts per request, long after all servers were 30
 * times slower for 60 s.
 */
function afterStop(retryBudget: number): { readonly answered: number; readonly attempts: number } {
  const stop = Array.from({ length: 10 }, (_, i) =>
    fault.slowNode({ node: i + 1, factor: 30, at: 100, lasts: 60 }),
  );
  const system = balanced(10, { ...RETRIES, retryBudget, faults: stop });
  let ok = 0;
  let late = 0;
  const run = simulateRun(protocol, system, workload.poisson(5), {
    seed: 4,
    warmUp: 2500, // Ends 340 s after the slowdown.
    operations: 2500,
    history: "off",
    completion: (_commit, _client, _read, outcome) => (outcome === 0 ? ok++ : late++),
  });
  const { attempts, requests } = run.outcome as Record<string, number>;
  return { answered: ok / (ok + late), attempts: attempts / requests };
}

test("a retry storm outlasts its trigger, and a 10% retry budget ends it", () => {
  const load = { arrivalRate: 0.5, serviceTime: 1, timeout: 6, retries: 3 };
  assert.ok(models.retryAmplification(load).stormUtilisation > 1, "a retry storm sustains itself");
  assert.ok(models.retryAmplification(load).success > 0.95, "the system is healthy if it starts empty");
  const storm = afterStop(1e9);
  const calm = afterStop(0.1);
  assert.ok(storm.answered < 0.5 && storm.attempts > 2, `without a budget ${JSON.stringify(storm)}`);
  assert.ok(calm.answered > 0.9 && calm.attempts < 1.2, `with one ${JSON.stringify(calm)}`);
});

/**
 * Returns the recovery time in seconds after all servers pause for 100 s. Recovery is the instant that best
 * separates late requests from timely ones.
 */
function recoveryAfter(given: Parameters<typeof balanced>[1], rate: number, seed: number): number {
  const stop = Array.from({ length: 20 }, (_, i) => fault.pause({ node: i + 1, at: 100, lasts: 100 }));
  const even = { policy: "round-robin", serviceScv: 0, tryTimeout: 10, ...given } as const;
  const { history } = simulateRun(protocol, balanced(20, { ...even, faults: stop }), workload.poisson(rate), {
    seed,
    operations: rate * 500,
    history: "keep",
  });
  const rows = [...history].sort((a, b) => a.invoked - b.invoked);
  let sum = 0;
  let least = 0;
  let when = 200;
  for (const { invoked, completed, outcome } of rows.filter((row) => row.invoked >= 200)) {
    sum += outcome === "ok" && completed - invoked <= 10 + 1e-9 ? 1 : -1;
    if (sum < least) {
      least = sum;
      when = invoked;
    }
  }
  return when - 200;
}

thorough("with evenly spread work, the recovery time after a pause is within 10% of the fluid model", () => {
  const fluid = { arrivalRate: 0.5, serviceTime: 1, timeout: 10, stop: 100 };
  for (const [given, asked] of [
    [{}, { retries: 0 }],
    [
      { retries: 3, retryBudget: 0.1 },
      { retries: 3, budget: 0.1 },
    ],
  ] as const) {
    const times = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => recoveryAfter(given, 10, seed));
    const truth = models.retryRecovery({ ...fluid, ...asked }).recoveryTime;
    assert.equal(verdict(replicationInterval(times), truth, 0.1), "agrees", `${times} around ${truth}`);
  }
  // Without a budget, retries offer twice the servers' capacity, so the system has not recovered by the end
  // of the run.
  assert.ok(recoveryAfter({ retries: 3 }, 10, 1) > 290);
});

/**
 * Returns the latencies of isolated requests that arrive as the server pauses for 15 s. The service time is a
 * constant 1 s.
 */
function behindPause(given: Parameters<typeof balanced>[1], seed = 1): number[] {
  const stop = fault.pause({ node: 1, at: 1000, lasts: 15, every: 1000 });
  const retrying = { policy: "random", serviceScv: 0, tryTimeout: 5, retries: 5, ...given } as const;
  const times: number[] = [];
  simulateRun(protocol, balanced(1, { ...retrying, faults: [stop] }), workload.deterministic(1 / 1000), {
    seed,
    operations: 40,
    history: "off",
    completion: (time) => times.push(time),
  });
  return times.filter((time) => time > 1);
}

test("retry backoff doubles each time, and jitter draws it uniformly from zero to the full value", () => {
  // Without backoff, attempts start at 0, 5, 10, and 15 s. The server resumes at 15 s and serves three
  // attempts before the last.
  for (const time of behindPause({})) assert.ok(Math.abs(time - 19) < 1e-9, `${time}`);
  // The first attempt times out at 5 s and backs off until 7 s. The second times out at 12 s and backs off
  // until 16 s. The third then waits for the second to be served.
  const paused = behindPause({ backoff: 2, backoffJitter: false });
  assert.ok(paused.length > 30);
  for (const time of paused) assert.ok(Math.abs(time - 18) < 1e-9, `${time}`);
  // The single retry starts at 5 + 40·u seconds. Before 12 s, it also times out. From 12 to 16 s, it
  // completes at 17 s. After that, it takes one service time.
  const drawn = Array.from({ length: 25 }, (_, seed) =>
    behindPause({ backoff: 40, retries: 1 }, seed),
  ).flat();
  const late = drawn.filter((time) => time > 17 + 1e-9);
  for (const time of late) assert.ok(time <= 46, `${time}`);
  const share = late.length / drawn.length;
  assert.ok(
    Math.abs(share - 29 / 33) < 0.04,
    `${share} of the successful requests completed after 17 s, expected 29/33`,
  );
  const mean = late.reduce((sum, time) => sum + time, 0) / late.length;
  assert.ok(Math.abs(mean - (17 + 46) / 2) < 1.5, `${mean}`);
});

test("the backoff heap returns items in the order of a stable sort", () => {
  const random = randomStreams(5).stream("pauses");
  for (let round = 0; round < 200; round++) {
    const items = Array.from({ length: random.integer(60) }, (_, i) => ({ i, at: random.integer(10) }));
    const pauses = new DelayQueue<number>();
    for (const { i, at } of items) pauses.push(at, i);
    const sorted = [...items].sort((a, b) => a.at - b.at || a.i - b.i).map(({ i }) => i);
    assert.deepEqual(
      sorted.map(() => pauses.shift()),
      sorted,
    );
    assert.equal(pauses.length, 0);
  }
});

test("a crashed server is ejected, its requests are retried elsewhere, and it returns with a slow start", () => {
  const crash = fault.crash({ node: 1, at: 100, lasts: 100 });
  const settings = {
    policy: "round-robin",
    tryTimeout: 10,
    retries: 3,
    ejectAfter: 3,
    ejectFor: 20,
  } as const;
  const served = (slowStart: number, operations: number): Record<string, number> => {
    const system = balanced(5, { ...settings, slowStart, faults: [crash] });
    const run = simulateRun(protocol, system, workload.poisson(2, { timeout: 1000 }), {
      seed: 1,
      operations,
      history: "off",
    });
    assert.equal(run.operations.unknown + run.operations.failed, 0, "every request got a reply");
    return { ...run.outcome, share: run.utilisation.cpu[1] } as Record<string, number>;
  };
  const quick = served(0, 600);
  assert.ok(quick.ejected >= 2 && quick.ejected <= 6, `${quick.ejected} ejections of 20 s each in 100 s`);
  assert.ok(quick.retries < 40, `${quick.retries} retries, but few requests should reach the crashed server`);
  assert.ok(served(80, 600).share < quick.share, "slow start sends less work to the restarted server");
});

test("a cold server is slower only during its first minute", () => {
  const at = (coldFactor: number, operations: number): number => {
    const settings = coldFactor > 1 ? { coldTime: 60, coldFactor } : {};
    const system = balanced(2, { policy: "random", serviceScv: 0, ...settings });
    let sum = 0;
    simulateRun(protocol, system, workload.poisson(0.02), {
      seed: 1,
      warmUp: operations,
      operations: 1,
      history: "off",
      completion(time) {
        sum += time;
      },
    });
    return sum;
  };
  assert.equal(at(3, 0).toFixed(6), "3.000000");
  assert.equal(at(3, 50).toFixed(6), "1.000000");
});

test("an autoscaler settles at its target utilization, and a scaling delay raises latency", () => {
  const scaled = (scaleDelay: number): { readonly servers: number; readonly time: number } => {
    const settings = { scaleInterval: 50, scaleTarget: 0.6, scaleDelay, scaleFrom: 2 } as const;
    const system = balanced(40, { policy: "least-connections", ...settings });
    const { runs, time } = measure(system, 12, { operations: 24_000, replications: 2 });
    const seconds = runs[0].seconds;
    return { servers: Number(runs[0].outcome.serverSeconds) / seconds, time: time.mean };
  };
  const { servers, time } = scaled(0);
  assert.ok(
    servers > 17 && servers < 22,
    `${servers} servers, but 12 requests per second at 60% utilization need 20`,
  );
  assert.ok(scaled(400).time > time * 2, "a scaling delay raises latency");
});

test("network delay adds a round trip and makes shortest-queue act on stale queue lengths", () => {
  const at = (policy: "random" | "shortest-queue", rtt: number): number => {
    const system = balancer({ network: network.lan({ nodes: 11, rtt }), serviceTime: 1, policy });
    return measure(system, 8, { operations: 10_000, replications: 3 }).time.mean;
  };
  assert.ok(Math.abs(at("random", 0.5) - at("random", 0) - 0.5) < 1e-3);
  const far = balancer({ network: network.lan({ nodes: 11, rtt: 50 }), serviceTime: 1, policy: "random" });
  const { failed } = measure(far, 8, { operations: 2000, replications: 2 }).runs[0].operations;
  assert.equal(failed, 0, "a server's startup is not mistaken for a crash");
  assert.ok(at("shortest-queue", 0.5) - 0.5 > at("shortest-queue", 0) * 1.05);
});

test("the same seed gives the same run", () => {
  const run = () => {
    const system = balanced(10, {
      policy: "d-choices",
      hedgeDelay: 2,
      cancel: true,
      queueLimit: 20,
      retries: 1,
    });
    return simulateRun(protocol, system, workload.poisson(9), { seed: 8, operations: 3000, history: "keep" });
  };
  assert.deepEqual(run(), run());
});

test("attempt and request counts stay consistent in 2,500 random walks with loss, duplication, and crashes", () => {
  const given = [
    { policy: "least-connections", tryTimeout: 1, retries: 2, ejectAfter: 1, slowStart: 1 },
    { policy: "d-choices", hedgeDelay: 1, cancel: true, queueLimit: 2, retries: 1 },
    { policy: "idle-queue", tied: true, dispatchers: 2 },
    { policy: "shortest-queue", fanOut: 2 },
    { policy: "random", tryTimeout: 1, retries: 2, backoff: 2, hedgeDelay: 1 },
  ] as const;
  for (const settings of given) {
    const { settings: filled } = balanced(3, settings);
    const nodes = 3 + ("dispatchers" in settings ? settings.dispatchers : 1);
    const walker = new Walker(protocol, { nodes, settings: filled });
    let answered = 0;
    for (let seed = 0; seed < 500; seed++) {
      const violation = walker.run(seed);
      assert.equal(violation, null, `${JSON.stringify(settings)} seed ${seed}: ${JSON.stringify(violation)}`);
      if (walker.world.seen.has("somethingAnswered")) answered++;
    }
    assert.ok(answered > 200, `${answered} walks with a reply`);
  }
});

test("rejects settings that are invalid or have no effect", () => {
  const refused = (settings: Parameters<typeof balanced>[1], message: RegExp): void => {
    assert.throws(() => balanced(3, settings), message);
  };
  refused({ policy: "nearest" as "random" }, /balancer: unknown policy "nearest"/);
  refused({ servers: 5 }, /nodes must be 6 \(dispatchers 1 \+ servers 5\), got 4/);
  refused({ choices: 4 }, /choices must be <= servers 3 without replacement, got 4/);
  refused(
    { policy: "random", choices: 3 },
    /choices must be used with policy d-choices to have an effect, got 3/,
  );
  refused(
    { policy: "random", retries: 2 },
    /retries must be used with tryTimeout or queueLimit to have an effect, got 2/,
  );
  refused({ policy: "least-loaded" }, /least-loaded: reportInterval must be > 0 s/);
  refused(
    { policy: "least-connections", information: "reported" },
    /information must be own for least-connections, got reported/,
  );
  refused({ policy: "random", backoff: 1 }, /backoff must be used with retries to have an effect, got 1/);
  refused(
    { policy: "random", tryTimeout: 1, retries: 1, backoffJitter: false },
    /backoffJitter must be used with a backoff to have an effect, got false/,
  );
  refused({ policy: "static-split" }, /static-split: plannedRate must be > 0 \/s, got 0/);
  refused(
    { policy: "random", fastServers: 1 },
    /fastServers must be used with a fastSpeed other than 1 to have an effect, got 1/,
  );
});
