/** Checks that user-defined protocols can use the same fields and building blocks as the built-in ones. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { campaign } from "../fuzzing/campaign.ts";
import { metricTitle } from "../measure/metrics/metrics.ts";
import { observed } from "../simulation/custom-metrics.ts";
import type { Operation } from "../simulation/protocol.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { ServiceStation } from "./balancing/service-station.ts";
import { defineProtocol } from "./define-protocol.ts";
import { Calls, Group } from "./parts/calls.ts";
import { inGroups, withParts } from "./parts/own-parts.ts";
import type { PartReply } from "./parts/part.ts";
import { type Holder, partIn } from "./parts/with-parts.ts";

slow("a mutant can replace one rule, and random walks catch it", () => {
  const { protocol, mutants } = defineProtocol({
    name: "ruled",
    entry: "leader",
    rules: { mayAnswer: (self: number) => self === 0 },
    boot: () => ({ values: new Map<number, number>() }),
    request({ values }, operation, context) {
      const { id, key, kind } = operation;
      if (!context.rules.mayAnswer(context.self)) return context.refuse(operation, 0);
      if (kind === "write") values.set(key, id);
      context.reply(operation, values.get(key) ?? -1);
    },
    messages: {},
    mutants: { anybody: { rules: { mayAnswer: () => true } } },
  });
  const runs = { walks: 1000, schedules: 0 };
  assert.equal(campaign(protocol, runs).walks.violations, 0);
  assert.ok(campaign(mutants[0].protocol, runs).walks.violations > 100);
  const silent = { boot: () => ({}), request: () => {}, messages: {} };
  const define = defineProtocol as (definition: unknown) => unknown;
  const misspelt = { rules: { mayRead: () => true }, mutants: { m: { rules: { mayRaed: () => true } } } };
  assert.throws(() => define({ ...silent, name: "x", ...misspelt }), {
    message: 'x: mutant m: unknown rule "mayRaed" (known: mayRead; did you mean mayRead?)',
  });
  assert.throws(() => define({ ...silent, name: "x", defaults: { node: 5 } }), {
    message: /^x: .*"?node"?.*nodes/,
  });
  assert.throws(() => define({ ...silent, name: "x", role: "server" }), {
    message: 'x: role must be a function, got "server"',
  });
});

interface Store extends Holder {
  readonly calls: Calls<StoreMessage>;
}
type StoreMessage =
  PartReply | { kind: "ask"; operation: Operation } | { kind: "answer"; operation: Operation };

test("a user-defined protocol can embed Raft groups and use Calls", () => {
  const groups = [
    [0, 1, 2],
    [2, 3, 4],
  ];
  const store = defineProtocol(
    withParts(
      {
        name: "two-groups",
        answers: "none",
        boot: (_context, _disk, parts): Store => ({ parts, calls: new Calls("unanswered", 0.1) }),
        bytes: (_message: StoreMessage) => 64,
        request(node, operation, context) {
          const group = new Group(groups[operation.key % 2]);
          node.calls.ask(operation.id, group, { kind: "ask", operation }, context);
        },
        timers: { unanswered: (node, context) => node.calls.look(context) },
        messages: {
          ask: (node, { operation }, _from, context) =>
            partIn(node, operation.key % 2)?.request(operation, context),
          replied: (_node, { operation }, _from, context) => context.send(0, { kind: "answer", operation }),
          rejected: () => {},
          answer(node, { operation }, _from, context) {
            node.calls.answered(operation.id);
            context.reply(operation, operation.id);
          },
        },
      },
      inGroups("raft", { members: groups }),
    ),
  );
  const system = store({ network: networks.lan({ nodes: 5, rtt: 0.001 }) });
  const load = workload.poisson(200, { keys: 2, clients: "node 0" });
  const run = simulateRun(store.protocol, system, load, { seed: 1, operations: 200 });
  assert.equal(run.operations.ok >= 200, true);
  // Both groups replicate, to two followers each.
  assert.ok(run.messages.byKind["append"] > 400, `${run.messages.byKind["append"]}`);
});

slow(
  "of an embedded protocol's observed metrics, a run reports those that the enclosing one declares",
  () => {
    const ownMetrics = (inner: string, declared: readonly string[], observes?: string) => {
      const embedding = withParts(
        {
          name: "on-a-ledger",
          answers: "none",
          boot: (_context, _disk, parts): Holder => ({ parts }),
          bytes: (_message: PartReply) => 64,
          request(node, operation, context) {
            if (observes !== undefined) context.observed(observes, 1);
            partIn(node, 0)?.request(operation, context);
          },
          messages: {
            replied: (_node, { operation, value }, _from, context) => context.reply(operation, value),
            rejected: (_node, { operation, leader }, _from, context) => context.refuse(operation, leader),
          },
        },
        inGroups(inner, { members: [[0, 1, 2, 3]] }),
      );
      const measures = Object.fromEntries(
        declared.map((name) => [name, observed({ title: name, meaning: name })]),
      );
      const ledger = defineProtocol({ ...embedding, measures });
      const system = ledger({ network: networks.lan({ nodes: 4, rtt: 0.001 }) });
      return simulateRun(ledger.protocol, system, workload.poisson(20), { seed: 1, operations: 60 }).own;
    };
    for (const inner of ["narwhal", "hotstuff", "pbft", "tendermint", "mysticeti"])
      assert.deepEqual(ownMetrics(inner, []), {}, inner);
    // These two were all that Narwhal observed in 0.4.0.
    const some = ownMetrics("narwhal", ["orderTime", "certificateTime"]);
    const { firstCommitTime, ...rest } = ownMetrics("narwhal", [...Object.keys(some), "firstCommitTime"]);
    assert.deepEqual(some, rest);
    assert.ok(
      firstCommitTime > some.orderTime && some.orderTime > some.certificateTime,
      `${firstCommitTime}`,
    );
    assert.throws(
      () => ownMetrics("narwhal", ["wait"], "wiat"),
      /unknown observed metric "wiat" \(known: wait/,
    );
  },
);

slow("a user-defined protocol can embed a service station and set its own latency title", async () => {
  const jobs = defineProtocol({
    name: "jobs",
    answers: "none",
    latencyTitle: "job time",
    readsPayload: true,
    boot: () => ({ station: new ServiceStation<Operation>("fcfs", 1, "done") }),
    request: ({ station }, job, context) => station.arrive(job, job.bytes / 1e6, 0, context),
    timers: {
      done({ station }, context) {
        const job = station.leave(context);
        context.reply(job, job.id);
      },
    },
    messages: {},
  });
  const system = jobs({ network: networks.lan({ nodes: 1, rtt: 0 }) });
  const one = study({ system, workload: workload.closed(1, { payload: 2e6 }) });
  // Each run has one job and no warm-up, so its latency is exactly its service time.
  const { rows } = await one.run({ seed: 1, operations: 1, progress: false });
  assert.equal(rows[0].state, "steady");
  assert.deepEqual([rows[0].measures.commitLatency?.mean, rows[0].operations, rows[0].warmUp], [2, 1, 0]);
  assert.equal(metricTitle("commitLatency", ["jobs"]), "job time");
});
