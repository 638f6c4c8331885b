/** Tests client roles, each of which has its own workload and latency metric. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import type { Operation } from "../../simulation/protocol.ts";
import { study } from "../../study/study.ts";

const SERVICE = 0.01;

/** A single server with exponential service times that counts the consumers' operations. */
const server = defineProtocol({
  name: "one-server",
  answers: "none",
  entry: "leader",
  readsPayload: true,
  boot: (): { readonly waiting: Operation[]; consumers: number; writes: number } => ({
    waiting: [],
    consumers: 0,
    writes: 0,
  }),
  request(node, operation, context) {
    if (operation.role === "consumers") node.consumers++;
    if (operation.role === "consumers" && operation.kind === "write") node.writes++;
    node.waiting.push(operation);
    if (node.waiting.length === 1)
      context.work("served", exponential(SERVICE).sample(context.random), operation);
  },
  timers: {
    served(node, context) {
      const done = node.waiting.shift() as Operation;
      context.reply(done, done.id);
      const [next] = node.waiting;
      if (next !== undefined) context.work("served", exponential(SERVICE).sample(context.random), next);
    },
  },
  messages: {},
  outcome: ([{ consumers, writes }]) => ({ consumers, writes }),
});
const system = server({ network: networks.lan({ nodes: 2, rtt: 0.1 }) });
const quiet = { seed: 3, progress: false, workers: 1 } as const;

/** Rounds to 12 digits, because observed metrics are summed in a different order than latencies. */
const rounded = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value), (_key, part) =>
    typeof part === "number" ? Number(part.toPrecision(12)) : part,
  );

test("a single role gives the same results as the plain workload, and its latency equals the client latency", async () => {
  for (const plain of [
    workload.poisson(50, { reads: 0.3, payload: exponential(1000), clients: ["node 0", "node 1"] }),
    workload.closed(4, { think: "exponential(mean=30 ms)", timeout: "1 s" }),
  ]) {
    const options = { ...quiet, operations: 1000, maxRuns: 5 };
    const [alone] = (await study({ system, workload: plain }).run(options)).rows;
    const [same] = (await study({ system, workload: workload.roles({ users: plain }) }).run(options)).rows;
    const { latencyOfUsers, ...measures } = same.measures;
    assert.deepEqual(measures, alone.measures);
    assert.deepEqual(rounded(latencyOfUsers), rounded(alone.measures.clientLatency));
  }
});

test("two Poisson roles each match the mean and p99 of M/M/1 at their combined rate", async () => {
  const calls = { clients: "node 0" };
  const load = workload.roles({
    producers: workload.poisson(20, calls),
    consumers: workload.poisson(30, calls),
  });
  const { rows } = await study({ system, workload: load })
    .compareWith(mm1, {
      tolerance: 0.1,
      inputs: () => ({ arrivalRate: 50, serviceTime: SERVICE }),
      map: { latencyOfProducers: "responseTime", latencyOfConsumers: "responseTime" },
    })
    .run({ ...quiet, precision: 0.06, operations: 4000, measure: "latencyOfConsumers.p99" });
  const { responseTime } = mm1({ arrivalRate: 50, serviceTime: SERVICE });
  const [{ measures, comparisons }] = rows;
  const near = (found: number | undefined, truth: number): void =>
    assert.ok(found && Math.abs(found / truth - 1) < 0.1, `${found}: ${truth}`);
  for (const name of ["latencyOfProducers", "latencyOfConsumers"]) {
    near(measures[name]?.mean, responseTime);
    near(measures[name]?.quantiles.p99?.mean, responseTime * Math.log(100));
  }
  assert.deepEqual(
    comparisons.map(({ measure, verdict }) => [measure, verdict]),
    [
      ["latencyOfProducers", "agrees"],
      ["latencyOfConsumers", "agrees"],
    ],
  );
});

test("open-loop and closed-loop roles run together, each with its own location and operations", async () => {
  const load = workload.roles({
    producers: workload.poisson(20, { clients: "node 0", timeout: "10 s" }),
    consumers: workload.closed(2, { reads: 1, think: "20 ms", clients: "node 1" }),
  });
  const result = await study({ system, workload: load }).run({
    ...quiet,
    operations: 3000,
    maxRuns: 5,
  });
  const { latencyOfProducers: near, latencyOfConsumers: far } = result.rows[0].measures;
  assert.match(result.table().toString(), /latency of producers .*latency of consumers/);
  // The consumers are a round trip of 100 ms away.
  assert.ok(near && far && far.mean - near.mean > 0.09 && far.mean - near.mean < 0.11);
});

test("invalid roles and metrics of unknown roles are rejected", async () => {
  const refused = (roles: object, message: RegExp): void => {
    assert.throws(() => workload.roles(roles as never), message);
  };
  refused({}, /roles must be an object such as/);
  refused({ "slow readers": workload.poisson(1) }, /a role must have a name such as producers/);
  refused({ a: 5 }, /workload.roles: a must be a workload such as workload.poisson\(10\), got 5/);
  refused({ a: workload.roles({ b: workload.poisson(1) }) }, /a must be a workload without roles/);
  refused(
    { a: workload.poisson(1, { retry: 1 }), b: workload.poisson(1) },
    /retry must be the same in every role/,
  );
  const asked = study({ system, workload: workload.roles({ writers: workload.poisson(10) }) });
  await assert.rejects(
    () => asked.run({ ...quiet, measure: "latencyOfWriter.p99" }),
    /unknown metric of one-server "latencyOfWriter" \(known: .*did you mean latencyOfWriters\?\)/,
  );
});
