/** Measures sizing accuracy on 40 random queueing and quorum problems that have exact solutions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { NumericPoint } from "../../measure/planning/points.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { mmc } from "../../models/queueing/mmc.ts";
import { quorumStaleness } from "../../models/replication/quorum-staleness.ts";
import { balancer, quorumStore, station } from "../../protocols/builders.ts";
import { type Study, study } from "../../study/study.ts";

interface Question {
  readonly study: Study<NumericPoint>;
  readonly name: string;
  readonly range: readonly [number, number];
  readonly meet: string;
  /** Checks a value with the exact analytical model. */
  readonly isEnough: (value: number) => boolean;
}

const SERVICE = 0.01;
const between = (random: RandomStream, low: number, high: number): number =>
  low + (high - low) * random.uniform();

/**
 * Draws a latency limit of 1.03 to 3 times the no-queueing minimum, to cover both low and high utilization.
 */
function limitOf(random: RandomStream, isQuantile: boolean): number {
  const least = SERVICE * (isQuantile ? Math.log(100) : 1);
  return Number((least * between(random, 1.03, 3)).toPrecision(3));
}

const meetOf = (isQuantile: boolean, limit: number): string =>
  `clientLatency${isQuantile ? ".p99" : ""} <= ${limit} s`;

/** All servers share one queue (Erlang C). */
function sharedQueue(random: RandomStream): Question {
  const rate = Math.round(between(random, 50, 2000));
  const isQuantile = random.uniform() < 0.5;
  const limit = limitOf(random, isQuantile);
  return {
    study: study({
      system: ({ servers }) =>
        station({ network: networks.lan({ nodes: 1, rtt: 0 }), servers, serviceTime: SERVICE }),
      workload: workload.poisson(rate),
    }),
    name: "servers",
    range: [1, 100],
    meet: meetOf(isQuantile, limit),
    isEnough(servers) {
      if (rate * SERVICE >= servers) return false;
      const { responseTime, responseTimeQuantile } = mmc({
        arrivalRate: rate,
        serviceTime: SERVICE,
        servers,
      });
      return (isQuantile ? responseTimeQuantile : responseTime) <= limit;
    },
  };
}

/** Each server has its own queue, and requests are split at random, so each is an M/M/1 queue. */
function ownQueues(random: RandomStream): Question {
  const rate = Math.round(between(random, 50, 500));
  const isQuantile = random.uniform() < 0.5;
  const limit = limitOf(random, isQuantile);
  return {
    study: study({
      system: ({ servers }) =>
        balancer({
          network: networks.lan({ nodes: servers + 1, rtt: 0 }),
          policy: "random",
          serviceTime: SERVICE,
        }),
      workload: workload.poisson(rate),
    }),
    name: "servers",
    range: [1, 200],
    meet: meetOf(isQuantile, limit),
    isEnough(servers) {
      if (rate * SERVICE >= servers) return false;
      const { responseTime } = mm1({ arrivalRate: rate / servers, serviceTime: SERVICE });
      return responseTime * (isQuantile ? Math.log(100) : 1) <= limit;
    },
  };
}

/** Sizes the write quorum to keep the fraction of stale reads below a limit. */
function quorum(random: RandomStream): Question {
  const replicas = 3 + random.integer(3);
  const read = 1 + random.integer(2);
  const rate = Math.round(between(random, 5, 20));
  const limit = Number((10 ** between(random, -2.5, -0.7)).toPrecision(2));
  const mean = 0.01;
  return {
    study: study({
      system: ({ write }) =>
        quorumStore({
          network: networks.lan({ nodes: replicas + 1, oneWay: exponential(mean), order: "datagram" }),
          replicas,
          read,
          write,
        }),
      workload: workload.poisson(rate, { reads: 0.5, clients: `node ${replicas}` }),
    }),
    name: "write",
    range: [1, replicas],
    meet: `staleShare <= ${limit}`,
    isEnough: (write) =>
      quorumStaleness({ replicas, read, write, send: exponential(mean), writeRate: rate / 2 }).staleShare <=
      limit,
  };
}

const KINDS = { sharedQueue, ownQueues, quorum };
const QUESTIONS = 40;

test("at least 38 of 40 results are correct, and none is off by more than one", async (t) => {
  const wrong: string[] = [];
  let operations = 0;
  for (let i = 0; i < QUESTIONS; i++) {
    const [kind, question] = Object.entries(KINDS)[i % 3];
    const random = randomStreams(i).stream("question");
    const { study: asked, name, range, meet, isEnough } = question(random);
    const answer = await asked.size({ [name]: range }, { meet, seed: i, progress: false, workers: 1 });
    operations += answer.tried.reduce((sum, one) => sum + one.operations, 0);
    let truth: number | null = range[0];
    while (truth <= range[1] && !isEnough(truth)) truth++;
    if (truth > range[1]) truth = null;
    const found = (answer.answer?.[name] as number | undefined) ?? null;
    if (found === truth) continue;
    wrong.push(
      `${kind} ${i}, ${meet}: ${found}, not ${truth} (confidence ${answer.confidence.toPrecision(3)})`,
    );
    assert.ok(found !== null && truth !== null && Math.abs(found - truth) === 1, wrong.at(-1));
  }
  t.diagnostic(
    `${QUESTIONS - wrong.length} of ${QUESTIONS} right, ${Math.round(operations / QUESTIONS)} operations each\n${wrong.join("\n")}`,
  );
  assert.ok(wrong.length <= 0.05 * QUESTIONS, wrong.join("\n"));
});

test("a search simulates less than a fifth as many operations as a full sweep with the same result", async (t) => {
  const asked = study({
    system: ({ servers }) =>
      station({ network: networks.lan({ nodes: 1, rtt: 0 }), servers, serviceTime: SERVICE }),
    workload: workload.poisson(900),
  });
  const meet = "clientLatency.p99 <= 57 ms";
  const answer = await asked.size({ servers: [1, 200] }, { meet, seed: 3, progress: false });
  const simulated = answer.tried.reduce((sum, one) => sum + one.operations, 0);
  // Sweep the same range, minus the overloaded sizes, with just enough precision to distinguish 10 servers
  // from 11.
  const grid = await asked
    .sweep({ servers: Array.from({ length: 191 }, (_, i) => 10 + i) })
    .run({ seed: 3, measure: "clientLatency.p99", precision: 0.05, progress: false });
  const first = grid.rows.find(({ measures }) => (measures.clientLatency?.quantiles.p99.high ?? 1) <= 0.057);
  assert.deepEqual(first?.point, answer.answer);
  const all = grid.rows.reduce((sum, row) => sum + row.replications * (row.operations + row.warmUp), 0);
  t.diagnostic(`search: ${simulated} operations, sweep: ${all}`);
  assert.ok(simulated < all / 5, `${simulated} of ${all}`);
});
