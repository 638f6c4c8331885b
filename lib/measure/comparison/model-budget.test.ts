/** Checks what a default model may cost. */

import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { DomainError } from "../../core/errors.ts";
import { scenario, study } from "../../index.ts";
import { menciusCommitLatency } from "../../models/consensus/mencius-commit-latency.ts";
import { coarsely } from "../../models/consensus/quorums/atoms.ts";
import { type Action, HEADER, tracedMessages } from "../../models/flow/message-flow.ts";
import { pbftCommitLatency } from "../../models/ledger/pbft-commit-latency.ts";
import { solvedOnce } from "../../models/solved-once.ts";
import { checkBudget, checkLinkBudget, withMessageBudget } from "../../models/solver-budget.ts";
import { defaultModels } from "../../scenario/default-models.ts";
import { slow } from "../../slow.fixture.ts";
import { predict } from "./comparison.ts";
import type { Case } from "./model-answer.ts";
import { specOf, whyNoModel } from "./model-choice.ts";

const RUN = { seed: 1, workers: 1, runs: 5, operations: 10, warmUp: 0, progress: false };

function caseOf(name: string, settings: Record<string, string | number>): Case {
  const subject = study(scenario(name, settings));
  return { point: {}, system: subject.systemAt({}), workload: subject.workloadAt({}) };
}

test("the work of a flow is its messages, in all branches and after all quorums", () => {
  const send = (...does: Action[]): Action => ({ send: HEADER, to: 1, does });
  const does = [{ persist: HEADER }, send(send(), send()), { oneOf: [[send()], [send(send())]] }];
  assert.equal(
    tracedMessages({ at: 0, does, quorums: [{ name: "q", at: 0, needed: 1, does: [send()] }] }),
    7,
  );
});

test("a budget holds up to its last message, and only during its call", () => {
  withMessageBudget(24, () => checkLinkBudget("m", 4, 2));
  assert.throws(() => withMessageBudget(23, () => checkLinkBudget("m", 4, 2)), {
    message:
      "m is slow above 23 traced messages (here 24), so it is compared only if --model or compareWith names it",
  });
  checkBudget("m", 1e9);
});

test("an answer or a refusal is reused only for the same model, question, resolution, and budget", () => {
  const model = {};
  let solved = 0;
  const ask = (question: unknown, of = model): number => solvedOnce(of, question, () => ++solved);
  assert.deepEqual([ask({ a: [1] }), ask({ a: [1] }), ask({ a: [2] }), ask({ a: [1] }, {})], [1, 1, 2, 3]);
  assert.deepEqual([coarsely(() => ask({ a: [1] })), withMessageBudget(5, () => ask({ a: [1] }))], [4, 5]);
  assert.deepEqual(
    [null, Number.POSITIVE_INFINITY, Number.NaN].map((one) => ask(one)),
    [6, 7, 8],
  );
  const a = { x: 1 };
  const b = { x: 2 };
  assert.deepEqual([ask([a, b, a]), ask([a, b, b])], [9, 10]);
  assert.deepEqual([ask(new Map()), ask(new Map()), ask(Math.min), ask(Math.min)], [11, 12, 13, 14]);
  const refuse = mock.fn(() => {
    throw new DomainError("no");
  });
  for (const _ of [1, 2]) assert.throws(() => solvedOnce(model, "refused", refuse), /no/);
  assert.equal(refuse.mock.callCount(), 1);
});

test("Mencius waits for other slots from two proposers on", () => {
  const waitWith = (clients: string): number => {
    const { system, workload } = caseOf("mencius", { rtt: "50 ms", rate: 100, clients });
    return Number(menciusCommitLatency.fromSystem?.(system, workload).slotWait);
  };
  assert.equal(waitWith("node 0"), 0);
  assert.ok(waitWith("node 0=1,node 1=1") > 0);
});

slow("above the budget, no model is chosen, and the reason says how to ask for it", () => {
  for (const [name, settings, id, size] of [
    [
      "pbft",
      { testbed: "regions", forwarding: "true", nodes: 16, rate: 50 },
      "pbftCommitLatency",
      "1000 .*here 7695",
    ],
    ["pbft", { nodes: 40, rate: 50 }, "pbftCommitLatency", "1000 .*here 3120"],
    ["pbft", { nodes: 16, users: 2 }, "pbftCommitLatency", "400 .*here 480"],
    ["epaxos", { testbed: "regions", nodes: 49, rate: 50 }, "leaderlessCommitLatency", "1000 .*here 7056"],
    ["mencius", { testbed: "lan", nodes: 11, rate: 50 }, "menciusCommitLatency", "1000 .*here 1210"],
    ["tendermint", { nodes: 34, rate: 50 }, "tendermintLatency", "1000 .*here 1122"],
    ["narwhal", { nodes: 34, rate: 50 }, "narwhalLatency", "1000 .*here 1122"],
  ] as const) {
    const one = caseOf(name, settings);
    assert.deepEqual(defaultModels([one]), [], name);
    assert.match(whyNoModel(one, "commitLatency"), new RegExp(`^${id} is slow above ${size}.*--model`));
  }
});

slow("a model that the user names has no budget", () => {
  const one = caseOf("pbft", { hardware: "ideal", transport: "ideal", rtt: "20 ms", nodes: 25, rate: 1 });
  const { protocols, ...named } = specOf(pbftCommitLatency, ["pbft"], ["commitLatency"]);
  assert.equal(predict({ ...named, protocols: protocols ?? [] }, one).overBudget, true);
  // Three one-way delays, and under 2 ms for signatures.
  const latency = Number(predict(named, one).outputs?.commitLatency);
  assert.ok(latency >= 0.03 && latency < 0.032, String(latency));
});

slow("a sweep solves a default model once for each point, whether or not it applies", async () => {
  const evaluate = mock.method(pbftCommitLatency, "evaluate");
  const result = await study(scenario("pbft", { rtt: "21 ms", checkpointEvery: 77 }))
    .sweep({ rate: [3, 900] })
    .run(RUN);
  assert.match(String(result.table({ verbose: true })), /No model .* at 1 of 2 points: .*inFlight/);
  assert.equal(evaluate.mock.callCount(), 2);
  evaluate.mock.restore();
});

slow("a signal stops the choice of default models between two points", async () => {
  const stop = new AbortController();
  const { evaluate } = pbftCommitLatency;
  const watched = mock.method(pbftCommitLatency, "evaluate", (given: never) => {
    stop.abort();
    // Outlast the time slice, after which the signal is checked.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
    return evaluate(given);
  });
  const result = await study(scenario("pbft", { rtt: "22 ms" }))
    .sweep({ rate: [900, 901, 902] })
    .run({ ...RUN, signal: stop.signal });
  assert.deepEqual([result.complete, result.rows.length, watched.mock.callCount()], [false, 0, 1]);
  watched.mock.restore();
});
