/**
 * Checks services against queues with exact solutions, and against small Markov chains solved in this file.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { popularity } from "../../core/random/key-popularity.ts";
import type { ServicesInput } from "../../core/services/description.ts";
import { fault } from "../../core/spec/faults.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { study } from "../../study/study.ts";
import { raft } from "../builders.ts";
import { protocolNamed } from "../index.ts";
import { type ServicesOptions, services } from "./describe-services.ts";

type Found = Readonly<Record<string, number>>;

const runs = (description: ServicesInput, load: WorkloadSpec, options: ServicesOptions = {}, seeds = 10) =>
  Array.from({ length: seeds }, (_, seed): Found => {
    let sum = 0;
    let answered = 0;
    let refused = 0;
    const { own } = simulateRun(
      protocolNamed("services"),
      services(description, { rtt: 0, ...options }),
      load,
      {
        seed,
        warmUp: 300,
        operations: cases(40_000),
        history: "off",
        completion: (_commit, latency, _isRead, state) => {
          if (state === 0) {
            sum = sum + latency;
            answered = answered + 1;
          } else refused++;
        },
      },
    );
    return { ...own, time: sum / answered, refused: refused / (answered + refused) };
  });

const once = (description: ServicesInput, load: WorkloadSpec) => runs(description, load, {}, 1)[0];

/**
 * Asserts that the exact value lies in the 99.9% confidence interval of the runs, and that the interval is
 * narrow.
 */
function covers(values: readonly number[], exact: number): void {
  const { low, high } = replicationInterval(values, 0.999);
  assert.ok(low <= exact && exact <= high, `${low} to ${high}, exact ${exact}`);
  assert.ok(high - low < 0.3 * exact, `the interval from ${low} to ${high} is too wide to be informative`);
}

test("an async service that calls another behaves like two M/M/1 queues in series", () => {
  const chain: ServicesInput = {
    first: { async: true, steps: [{ work: "1 ms" }, { call: "second" }] },
    second: { steps: [{ work: "2 ms" }] },
  };
  const found = runs(chain, workload.poisson(250));
  covers(
    found.map(({ time }) => time),
    0.001 / 0.75 + 0.002 / 0.5,
  );
  covers(
    found.map(({ workShare }) => workShare),
    0.003 / (0.001 / 0.75 + 0.002 / 0.5),
  );
});

test("one service with 4 workers is M/M/4", () => {
  const found = runs({ one: { workers: 4, steps: [{ work: 1 }] } }, workload.poisson(2));
  // Erlang C for 4 servers at an offered load of 2 is 4/23.
  covers(
    found.map(({ time }) => time),
    1 + 4 / 23 / 2,
  );
});

test("one thread that blocks on its call behaves like M/G/1 with both service times combined", () => {
  const chain: ServicesInput = {
    first: { steps: [{ work: "1 ms" }, { call: "second" }] },
    second: { workers: 5, steps: [{ work: "1 ms" }] },
  };
  // Pollaczek–Khinchine for two exponential stages, with E[S] = 2 and E[S²] = 6.
  const found = runs(chain, workload.poisson(250));
  covers(
    found.map(({ time }) => 1e3 * time),
    2 + (0.25 * 6) / 2 / (1 - 0.5),
  );
});

/** Solves a small continuous-time Markov chain for its steady state by power iteration. */
function steadyState(states: readonly string[], rate: (from: number[], to: number[]) => number): number[] {
  const parsed = states.map((state) => state.split("").map(Number));
  let chances = states.map(() => 1 / states.length);
  for (let round = 0; round < 3000; round++) {
    const next = [...chances];
    for (const [i, from] of parsed.entries())
      for (const [j, to] of parsed.entries()) {
        const flow = 0.05 * chances[i] * (i === j ? 0 : rate(from, to));
        next[i] -= flow;
        next[j] += flow;
      }
    chances = next;
  }
  return chances;
}

test("two threads that share a backend worker, with no queue, match a six-state Markov chain", () => {
  const arrivals = 1;
  const work = 2;
  const store = 1.5;
  // Digits: requests working in web, and requests at the store.
  const states = ["00", "10", "01", "20", "11", "02"];
  const chances = steadyState(states, ([i, j], [k, l]) => {
    if (k === i + 1 && l === j) return arrivals;
    if (k === i - 1 && l === j + 1) return i * work;
    return k === i && l === j - 1 ? store : 0;
  });
  const full = chances[3] + chances[4] + chances[5];
  const inside = chances[1] + chances[2] + 2 * full;
  const found = runs(
    {
      web: { workers: 2, queue: 0, steps: [{ work: 1 / work }, { call: "store" }] },
      store: { steps: [{ work: 1 / store }] },
    },
    workload.poisson(arrivals),
  );
  covers(
    found.map(({ refused }) => refused),
    full,
  );
  covers(
    found.map(({ time }) => time),
    inside / arrivals / (1 - full),
  );
});

test("a pool of one connection turns a service with many workers into a single-server queue", () => {
  const pooled: ServicesInput = {
    web: { workers: 1000, steps: [{ call: "store", pool: 1 }] },
    store: { workers: 10, steps: [{ work: "1 ms" }] },
  };
  const found = runs(pooled, workload.poisson(500));
  covers(
    found.map(({ time }) => 1e3 * time),
    2,
  );
  covers(
    found.map(({ poolShare }) => poolShare),
    0.5,
  );
});

test("the cache hit rate follows from the TTL and the capacity", () => {
  const cached: ServicesInput = {
    web: { workers: 100, steps: [{ cache: { entries: 10, expires: "1 s" } }, { work: "1 ms" }] },
  };
  const { cacheHitShare } = once(cached, workload.deterministic(10));
  assert.ok(Math.abs(cacheHitShare - 0.9) < 0.011, `${cacheHitShare}`);
  const keys = workload.poisson(10, { popularity: popularity.uniform(100) });
  const small = once({ web: { steps: [{ cache: { entries: 10 } }, { work: "1 ms" }] } }, keys);
  assert.ok(Math.abs(small.cacheHitShare - 0.1) < 0.02, `${small.cacheHitShare}`);
});

test("a study measures caches once they are full, and over a whole cycle of expiry", async () => {
  const hits = async (cache: { entries: number; expires?: string }, keys: number): Promise<number> => {
    const system = services({ web: { workers: 100, steps: [{ cache }, { work: "0.01 ms" }] } });
    const { rows } = await study({ system, workload: workload.poisson(1000, { keys }) }).run({
      seed: 1,

      maxRuns: 5,
    });
    return rows[0].measures["cacheHitShare"]?.mean ?? Number.NaN;
  };
  // A full cache holds half of the keys. After the usual warm-up, it would hold only a quarter.
  const full = await hits({ entries: 5000 }, 10_000);
  assert.ok(Math.abs(full - 0.5) < 0.02, `${full}`);
  // Each key hits 10 times during its TTL and then misses once. In a short run, no key would expire.
  const expiring = await hits({ entries: 5000, expires: "10 s" }, 1000);
  assert.ok(Math.abs(expiring - 10 / 11) < 0.01, `${expiring}`);
});

test("timeouts still fire on a server whose clock runs slow", () => {
  const system = services(
    {
      web: { workers: 100, steps: [{ call: "store", timeout: "10 ms" }] },
      store: { steps: [{ work: "1 ms" }] },
    },
    { faults: [fault.clock({ node: 1, at: 0, lasts: 8, drift: -0.4 })] },
  );
  const run = simulateRun(protocolNamed("services"), system, workload.poisson(50), {
    seed: 1,
    operations: 2000,
  });
  assert.ok(run.operations.ok >= 1990, `${run.operations.ok} completed`);
});

test("retries, budgets, circuit breakers, and fallbacks match hand counts when a backend always times out", () => {
  const store = { workers: 1000, steps: [{ work: "deterministic(value=1 s)" }] };
  const web = (call: object): ServicesInput => ({
    web: { workers: 1000, steps: [{ call: "store", timeout: "10 ms", ...call }] },
    store,
  });
  const load = workload.deterministic(10);
  const one = (call: object) => once(web(call), load);
  assert.deepEqual([one({ retries: 2 }).attemptsPerCall, one({ retries: 2 }).refused], [3, 1]);
  assert.ok(Math.abs(one({ retries: 2, budget: 0.1 }).attemptsPerCall - 1.1) < 0.01);
  // The breaker allows one probe per second, and the 10 requests in between fail immediately.
  assert.ok(one({ breaker: { after: 1, for: "1 s" } }).attemptsPerCall < 0.11);
  const fallback = one({ optional: true });
  assert.equal(fallback.refused, 0);
  assert.ok(Math.abs(fallback.time - 0.01) < 1e-9);
});

test("parallel calls take as long as the slowest", () => {
  const both: ServicesInput = {
    web: { workers: 100, steps: [{ calls: [{ call: "slow" }, { call: "fast" }] }] },
    slow: { workers: 100, steps: [{ work: "deterministic(value=3 ms)" }] },
    fast: { workers: 100, steps: [{ work: "deterministic(value=1 ms)" }] },
  };
  assert.ok(Math.abs(once(both, workload.deterministic(100)).time - 0.003) < 1e-9);
});

test("routing by key makes each key miss only once across all servers", () => {
  const sharded = (byKey: boolean): ServicesInput => ({
    web: { workers: 100, steps: [{ call: "store", byKey }] },
    store: { servers: 5, steps: [{ cache: { entries: 100 } }, { work: "1 us" }] },
  });
  const load = workload.deterministic(100, { popularity: popularity.uniform(50) });
  const misses = (byKey: boolean) => {
    const { outcome, own } = simulateRun(
      protocolNamed("services"),
      services(sharded(byKey), { rtt: 0 }),
      load,
      {
        seed: 1,
        operations: 5000,
        history: "off",
      },
    );
    assert.ok(outcome !== undefined);
    return Math.round(5000 * (1 - own.cacheHitShare));
  };
  assert.equal(misses(true), 50);
  assert.equal(misses(false), 250);
});

test("errors in a description name the offending field", () => {
  const refused = (description: object, message: string | RegExp): void =>
    assert.throws(() => services(description as ServicesInput), { message });
  refused({ web: {} }, 'services: web.steps must be a list such as [{ work: "1 ms" }], got undefined');
  refused({ web: { steps: [{ call: "stor" }] }, store: { steps: [{ work: 1 }] } }, /did you mean store\?/);
  refused(
    { web: { steps: [{ wrk: 1 }] } },
    /services: web\.steps\[0\] must have one of work, call, calls, cache/,
  );
  refused(
    { a: { steps: [{ call: "b" }] }, b: { steps: [{ call: "a" }] } },
    "services: services must not call each other in a cycle, got a → b → a",
  );
  refused(
    { a: { steps: [{ work: 1 }] }, b: { steps: [{ work: 1 }] } },
    "services: b must be reachable from a, but no chain of calls leads to it",
  );
});

/** Returns the latencies in milliseconds of sequential requests, with −1 for a failure. */
function latencies(
  description: Parameters<typeof services>[0],
  options: ServicesOptions,
  load = {},
): number[] {
  const found: number[] = [];
  const system = services(description, options);
  simulateRun(protocolNamed("services"), system, workload.closed(1, { think: 10, keys: 1, ...load }), {
    seed: 1,
    warmUp: 2,
    operations: 8,
    history: "off",
    completion: (_commit, latency, _isRead, state) =>
      found.push(state === 0 ? Math.round(1e5 * latency) / 100 : -1),
  });
  return found;
}
const exactly = (seconds: string): string => `deterministic(value=${seconds})`;

test("calling a store adds exactly its protocol's commit latency", () => {
  const group = { network: networks.lan({ nodes: 3, rtt: "2 ms" }), disk: disk.fsync("1 ms") };
  const system = { web: { steps: [{ work: exactly("1 ms") }, { call: "database" }] }, database: raft(group) };
  // Two 2 ms calls, 1 ms of work, and a Raft commit of 2 ms + 1 ms.
  assert.deepEqual([...new Set(latencies(system, { rtt: "2 ms" }))], [8]);
  const quorum = { ...system, database: { store: "quorum-store" } };
  assert.deepEqual([...new Set(latencies(quorum, { rtt: "2 ms" }))], [7]);
  const unknown = { ...system, database: { store: "chain" } };
  assert.throws(
    () => services(unknown),
    /services: database: unknown store "chain" \(known: raft, multi-paxos/,
  );
});

test("a store recovers from a leader crash, and callers find the new leader", () => {
  const web = { steps: [{ call: "database", timeout: "50 ms", retries: 20 }] };
  const database = { store: "raft" };
  const faults = [fault.crash({ node: 2, at: "15 s", lasts: "1 h" })];
  const found = latencies({ web, database }, { rtt: "2 ms", faults }, { timeout: 60 });
  assert.equal(found.length, 8);
  assert.ok(found.every((latency) => latency > 0) && found.at(-1) === 6, String(found));
});

test("a hedged request goes to another server after its delay, and the first reply wins", () => {
  const slow = [{ node: 2, factor: 20, at: 0, lasts: "1 h" }].map(fault.slowNode);
  const calling = (call: object) => ({
    web: { steps: [{ call: "catalogue", ...call }] },
    catalogue: { servers: 2, steps: [{ work: exactly("5 ms") }] },
  });
  const without = latencies(calling({}), { rtt: "2 ms", faults: slow });
  assert.deepEqual(
    [...new Set(without)].sort((a, b) => a - b),
    [9, 104],
  );
  const hedged = latencies(calling({ hedge: "10 ms" }), { rtt: "2 ms", faults: slow });
  // The hedge adds its 10 ms delay to a normal call.
  assert.deepEqual(
    [...new Set(hedged)].sort((a, b) => a - b),
    [9, 19],
  );
});

test("a queued message adds no latency to the request, and is still processed", () => {
  const description = {
    web: { steps: [{ work: exactly("1 ms") }, { queue: "mailer" }] },
    mailer: { workers: 2, steps: [{ work: exactly("1 s") }] },
  };
  assert.deepEqual([...new Set(latencies(description, { rtt: "2 ms" }))], [3]);
  const run = simulateRun(protocolNamed("services"), services(description), workload.poisson(1), {
    seed: 1,
    operations: 2000,
    history: "off",
  });
  assert.ok(Math.abs((run.own["busiestWorkers"] as number) - 0.5) < 0.05, String(run.own["busiestWorkers"]));
});

test("services run in the region that they name, and a missing or unknown region is rejected", () => {
  const rtt = [
    [1, 100],
    [100, 1],
  ].map((row) => row.map((time) => time / 1000));
  const network = networks.fromMatrix({ sites: ["A", "B"], rtt, place: { A: 1, B: 1 } });
  const steps = [{ call: "far" }];
  const description = {
    web: { at: "A", steps },
    far: { at: "B", steps: [{ work: exactly("1 ms") }] },
  };
  assert.deepEqual([...new Set(latencies(description, { network }))], [102]);
  assert.throws(
    () => services({ ...description, web: { steps } }, { network }),
    /web\.at must name a region/,
  );
  assert.throws(
    () => services({ ...description, web: { at: "C", steps } }, { network }),
    /unknown region of web "C"/,
  );
});
