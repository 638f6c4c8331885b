/**
 * Checks 25 random sizing problems that have exact solutions. They cover multiple failures, timeouts,
 * bounded queues, heterogeneous servers, and long service times. At least 95% of the results must be correct.
 * The exact solutions do not use any library code.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { type WorkloadOptions, workload } from "../../core/spec/workloads.ts";
import { balancer } from "../../protocols/builders.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { study } from "../../study/study.ts";
import type { SizingAnswer } from "./result.ts";

interface Question {
  readonly system: (count: number) => SystemSpec;
  readonly rate: number;
  readonly load?: WorkloadOptions;
  readonly range: readonly [number, number];
  readonly meet: readonly string[];
  readonly survive: readonly string[];
  readonly isEnough: (count: number) => boolean;
}

const rounded = (value: number): number => Number(value.toPrecision(3));
const between = (random: RandomStream, low: number, high: number): number =>
  rounded(low + (high - low) * random.uniform());
const oneOf = <T>(random: RandomStream, list: readonly T[]): T => list[random.integer(list.length)];

/** A random split of Poisson arrivals makes every server an M/M/1 queue. */
const splitting =
  (serviceTime: number, more: object = {}) =>
  (servers: number): SystemSpec =>
    balancer({
      network: networks.lan({ nodes: servers + 1, rtt: 0 }),
      policy: "random",
      serviceTime,
      ...more,
    });

/**
 * Draws a mean or percentile latency target. Also returns a function that checks it for M/M/1 queues with the
 * given headroom (service rate minus arrival rate).
 */
function latencyTarget(
  random: RandomStream,
  service: number,
): [string, (spare: readonly number[]) => boolean] {
  const p = oneOf(random, [null, 0.9, 0.99]);
  const limit = rounded(service * (p === null ? 1 : -Math.log(1 - p)) * between(random, 1.4, 4));
  const isMet = (spare: readonly number[]): boolean => {
    if (spare.length === 0 || spare.some((rate) => rate <= 0)) return false;
    const sum = spare.reduce((all, rate) => all + (p === null ? 1 / rate : Math.exp(-rate * limit)), 0);
    return sum / spare.length <= (p === null ? limit : 1 - p);
  };
  return [`clientLatency${p === null ? "" : `.p${100 * p}`} <= ${limit} s`, isMet];
}

const copies = (count: number, value: number): number[] =>
  Array.from({ length: Math.max(0, count) }, () => value);

function severalFailures(random: RandomStream): Question {
  const service = oneOf(random, [0.002, 0.01, 0.2]);
  const rate = rounded(between(random, 0.5, 5) / service);
  const counts = [1 + random.integer(3), 1 + random.integer(3)];
  const [target, isMet] = latencyTarget(random, service);
  return {
    system: splitting(service),
    rate,
    range: [1, 60],
    meet: [target],
    survive: counts.map((count) => `${count} servers`),
    isEnough(servers) {
      const live = servers - Math.max(...counts);
      return isMet(copies(live, 1 / service - rate / live));
    },
  };
}

/** Servers still process timed-out requests, so the timeout rate is the tail of the M/M/1 response time. */
function timeouts(random: RandomStream): Question {
  const rate = between(random, 100, 600);
  const timeout = between(random, 0.05, 0.1);
  const allowed = between(random, 0.02, 0.2);
  const limit = rounded(timeout * between(random, 0.65, 0.95));
  const isOnLatency = random.uniform() < 0.5;
  const down = random.integer(2);
  return {
    system: splitting(0.01),
    rate,
    load: { timeout },
    range: [1, 60],
    meet: [isOnLatency ? `clientLatency.p90 <= ${limit} s` : `unansweredShare <= ${allowed}`],
    survive: down === 0 ? [] : ["1 server"],
    isEnough(servers) {
      const spare = 100 - rate / (servers - down);
      return (
        spare > 0 && (isOnLatency ? Math.exp(-spare * limit) <= 0.1 : Math.exp(-spare * timeout) <= allowed)
      );
    },
  };
}

/** M/M/1/K: the queue length is a truncated geometric distribution. */
function boundedQueues(random: RandomStream): Question {
  const rate = between(random, 200, 1000);
  const queueLimit = oneOf(random, [1, 2, 5, 10, 30]);
  const allowed = between(random, queueLimit === 1 ? 0.2 : 0.03, 0.35);
  const limit =
    random.uniform() < 0.5 ? null : rounded(0.01 * (1.2 + between(random, 0.1, 0.5) * (queueLimit - 1)));
  const down = random.integer(3);
  return {
    system: splitting(0.01, { queueLimit }),
    rate,
    range: [1, 60],
    meet: [`refusedShare <= ${allowed}`, ...(limit === null ? [] : [`clientLatency <= ${limit} s`])],
    survive: down === 0 ? [] : [`${down} servers`],
    isEnough(servers) {
      if (servers <= down) return false;
      const load = rate / (servers - down) / 100;
      const weights = Array.from({ length: queueLimit + 1 }, (_, length) => load ** length);
      const total = weights.reduce((sum, weight) => sum + weight);
      const admitted = total - weights[queueLimit];
      const ahead = weights.slice(0, -1).reduce((sum, weight, length) => sum + weight * length, 0) / admitted;
      return 1 - admitted / total <= allowed && (limit === null || 0.01 * (ahead + 1) <= limit);
    },
  };
}

/** The first servers are faster or slower than the rest, so it matters which ones crash. */
function unequalServers(random: RandomStream): Question {
  const rate = between(random, 100, 400);
  const fastServers = 1 + random.integer(2);
  const fastSpeed = oneOf(random, [0.8, 2, 4]);
  const down = 1 + random.integer(2);
  const [target, isMet] = latencyTarget(random, 0.0125);
  const survives = (servers: number, crashed: number, crashedFast: number): boolean => {
    const fast = fastServers - crashedFast;
    const others = servers - fastServers - (crashed - crashedFast);
    if (fast < 0 || others < 0) return true;
    const each = rate / (servers - crashed);
    return isMet([...copies(fast, 100 * fastSpeed - each), ...copies(others, 100 - each)]);
  };
  return {
    system: splitting(0.01, { fastServers, fastSpeed }),
    rate,
    range: [3, 60],
    meet: [target],
    survive: [`${down} servers`, "node 1"],
    isEnough: (servers) =>
      survives(servers, 0, 0) &&
      survives(servers, 1, 1) &&
      Array.from({ length: down + 1 }).every((_, fast) => survives(servers, down, fast)),
  };
}

/** M/M/c with service times of up to 30 s, solved with the Erlang B recursion. */
function longServices(random: RandomStream): Question {
  const work = between(random, 0.5, 30);
  const rate = rounded(between(random, 5, 120) / work);
  const limit = rounded(work * between(random, 1.03, 1.3));
  return {
    system: (workers) =>
      services({ api: { workers, steps: [{ work }] } }, { network: networks.lan({ nodes: 2, rtt: 0 }) }),
    rate,
    range: [1, 400],
    meet: [`clientLatency <= ${limit} s`],
    survive: [],
    isEnough(workers) {
      const load = rate * work;
      let blocking = 1;
      for (let count = 1; count <= workers; count++) blocking = (load * blocking) / (count + load * blocking);
      const waits = blocking / (1 - (load / workers) * (1 - blocking));
      return workers > load && work * (1 + waits / (workers - load)) <= limit;
    },
  };
}

const KINDS = Object.entries({ severalFailures, timeouts, boundedQueues, unequalServers, longServices });
const QUESTIONS = 25;
const FIRST_SEED = 1000;

const ask = ({ system, rate, load, range, meet, survive }: Question, seed: number): Promise<SizingAnswer> =>
  study({ system: ({ count }) => system(count), workload: workload.poisson(rate, load) }).size(
    { count: range },
    { meet, survive, seed, progress: false, workers: 1 },
  );

test("at least 24 of 25 results are correct, regardless of the order of failures and targets", async (t) => {
  const wrong: string[] = [];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + QUESTIONS; seed++) {
    const [kind, draw] = KINDS[seed % KINDS.length];
    const question = draw(randomStreams(seed).stream("question"));
    const { range, meet, survive, isEnough } = question;
    const exact = Array.from({ length: range[1] - range[0] + 1 }, (_, i) => range[0] + i).find(isEnough);
    const { answer, confidence, scenarios } = await ask(question, seed);
    if (answer?.count !== exact)
      wrong.push(
        `${kind} ${seed}, ${meet}: ${answer?.count}, not ${exact} (confidence ${rounded(confidence)})`,
      );
    if (meet.length + survive.length < 3 || seed % 4 !== 0) continue;
    const reversed = await ask(
      { ...question, meet: [...meet].reverse(), survive: [...survive].reverse() },
      seed,
    );
    const needs = (list: typeof scenarios): unknown[] => list.map((one) => [one.scenario, one.needs]);
    assert.deepEqual(
      [reversed.answer, needs(reversed.scenarios)],
      [answer, needs(scenarios)],
      `${kind} ${seed}`,
    );
  }
  t.diagnostic(`${QUESTIONS - wrong.length} of ${QUESTIONS} right\n${wrong.join("\n")}`);
  assert.ok(wrong.length <= 0.05 * QUESTIONS, wrong.join("\n"));
});
