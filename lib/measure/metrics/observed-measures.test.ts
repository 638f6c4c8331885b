/** Tests metrics that a protocol records per sample, such as the time between events on different nodes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { observed } from "../../simulation/custom-metrics.ts";
import type { Operation } from "../../simulation/protocol.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

interface Node {
  readonly waiting: Operation[];
}
type Message = { readonly kind: "copy"; readonly id: number };

const SERVICE = 0.01;

/** Node 0 serves requests in order, and sends a copy of each to node 1, which is 100 ms away. */
const copier = defineProtocol({
  name: "copier",
  boot: (): Node => ({ waiting: [] }),
  measures: {
    untilCopied: observed({
      title: "time until the copy",
      meaning: "from the request to its copy at node 1",
    }),
    queueLength: observed({ dimension: "one", title: "queue found", meaning: "requests that one finds" }),
  },
  request(node, operation, context) {
    context.began("untilCopied", operation.id);
    context.observed("queueLength", node.waiting.length);
    node.waiting.push(operation);
    if (node.waiting.length === 1)
      context.work("served", exponential(SERVICE).sample(context.random), operation);
  },
  timers: {
    served(node, context) {
      const done = node.waiting.shift() as Operation;
      context.reply(done, done.id);
      context.send(1, { kind: "copy", id: done.id });
      const [next] = node.waiting;
      if (next !== undefined) context.work("served", exponential(SERVICE).sample(context.random), next);
    },
  },
  messages: {
    copy: (_node, message: Message, _from, context) => context.ended("untilCopied", message.id),
  },
  bytes: (_message: Message) => 64,
});

slow(
  "the mean and p99 of the time to replicate equal the M/M/1 response time plus the one-way delay",
  async () => {
    const rate = 50;
    const oneWay = 0.1;
    const { rows } = await study({
      system: copier({ network: networks.lan({ nodes: 2, rtt: 2 * oneWay }) }),
      workload: workload.poisson(rate),
    }).run({
      seed: 4,
      progress: false,
      workers: 1,
      precision: 0.03,
      operations: 4000,
      measure: "untilCopied.p99",
    });
    const { untilCopied, queueLength } = rows[0].measures;
    const { responseTime } = mm1({ arrivalRate: rate, serviceTime: SERVICE });
    const covers = (estimate: { low: number; high: number } | undefined, truth: number): void =>
      assert.ok(
        estimate && estimate.low <= truth && truth <= estimate.high,
        `${JSON.stringify(estimate)}: ${truth}`,
      );
    covers(untilCopied ?? undefined, oneWay + responseTime);
    covers(untilCopied?.quantiles.p99, oneWay + responseTime * Math.log(100));
    covers(queueLength ?? undefined, 1);
  },
);

slow("marking a misspelled metric is rejected with a suggestion", async () => {
  const wrong = defineProtocol({
    name: "wrong-mark",
    boot: (): Node => ({ waiting: [] }),
    measures: { untilCopied: observed({ title: "time", meaning: "time" }) },
    request(_node, operation, context) {
      context.began("untilCopid", operation.id);
    },
    messages: {},
  });
  const asked = study({
    system: wrong({ network: networks.lan({ nodes: 1, rtt: 0 }) }),
    workload: workload.poisson(10),
  });
  await assert.rejects(
    () => asked.run({ seed: 1, progress: false, workers: 1 }),
    /unknown observed metric "untilCopid" \(known: untilCopied; did you mean untilCopied\?\)/,
  );
});

test("marking an undeclared metric is an error even if the protocol declares no metrics", async () => {
  for (const mark of ["began", "ended", "observed"] as const) {
    const undeclared = defineProtocol({
      name: "undeclared",
      boot: () => ({}),
      request(_node, operation, context) {
        context[mark]("handOver", operation.id);
        context.reply(operation, operation.id);
      },
      messages: {},
    });
    const system = undeclared({ network: networks.lan({ nodes: 1, rtt: 0 }) });
    await assert.rejects(
      () => study({ system, workload: workload.poisson(10) }).run({ seed: 1, progress: false, workers: 1 }),
      /undeclared(-\d)?: unknown observed metric "handOver" \(declare it under measures, with observed\(\)\)/,
    );
  }
});
