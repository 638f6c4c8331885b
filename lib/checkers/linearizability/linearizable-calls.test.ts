import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { semanticsIndex, semanticsOf } from "../../semantics/index.ts";
import type { Plain, Semantics } from "../../semantics/semantics.ts";
import { slow } from "../../slow.fixture.ts";
import { verdictOf } from "./brute-force.fixture.ts";
import { CALL_RULES, type CallRules } from "./call-rules.ts";
import { type CalledOperation, searchCalls } from "./call-search.ts";
import { CALL_MUTANTS } from "./call-search-mutants.fixture.ts";
import { linearizableCalls } from "./linearizable-calls.ts";
import { describeWitness } from "./witness.ts";

type Draft = { -readonly [Name in keyof CalledOperation]: CalledOperation[Name] };

/** Brute-force oracle that tries every subset of the pending calls in every order, with one state per key. */
function bruteForce(history: readonly CalledOperation[]): boolean {
  const answered = history.filter(({ outcome }) => outcome === "ok");
  const perhaps = history.filter(({ outcome }) => outcome === "unknown");
  const orderFrom = (left: readonly CalledOperation[], states: ReadonlyMap<number, unknown>): boolean =>
    left.every(({ outcome }) => outcome === "unknown") ||
    left.some((next) => {
      if (left.some((other) => other.outcome === "ok" && other.completed < next.invoked)) return false;
      const [state, answer] = next.call.apply(states.get(next.key));
      if (next.outcome === "ok" && JSON.stringify(answer) !== JSON.stringify(next.answer)) return false;
      return orderFrom(
        left.filter((other) => other !== next),
        new Map([...states, [next.key, state]]),
      );
    });
  return orderFrom([...answered, ...perhaps], new Map());
}

/** Returns a linearizable history in which up to two results are then replaced with other calls' results. */
function nearlyTrue(stream: RandomStream, semantics: Semantics, operations: number): Draft[] {
  const moments = new Map<Draft, number>();
  const history = Array.from({ length: operations }, (_, id): Draft => {
    const invoked = stream.integer(12);
    const completed = invoked + stream.integer(6);
    const call = semantics.draw(stream.uniform() < 0.4, stream, { id, client: id, time: invoked });
    const u = stream.uniform();
    const outcome = u < 0.15 ? "unknown" : u < 0.2 ? "failed" : "ok";
    const kind = call.reads ? "read" : "write";
    const operation: Draft = {
      id,
      client: id,
      kind,
      key: stream.integer(8) === 0 ? 1 : 0,
      value: id,
      invoked,
      completed,
      outcome,
      call,
    };
    const late = outcome === "unknown" ? 20 : 0;
    if (outcome !== "failed" && (late === 0 || stream.uniform() < 0.6))
      moments.set(operation, invoked + stream.uniform() * (completed + late - invoked));
    return operation;
  });
  const states = new Map<number, unknown>();
  for (const [operation] of [...moments].sort(([, a], [, b]) => a - b)) {
    const [state, answer] = operation.call.apply(states.get(operation.key));
    states.set(operation.key, state);
    if (operation.outcome === "ok") operation.answer = answer;
  }
  const told = history.filter(({ outcome }) => outcome === "ok");
  for (let i = stream.integer(3); i > 0 && told.length > 0; i--)
    told[stream.integer(told.length)].answer = told[stream.integer(told.length)].answer as Plain;
  return history;
}

for (const semantics of semanticsIndex.values())
  slow(`${semantics.name}: the search matches the brute-force oracle`, () => {
    const stream = randomStreams(7).stream(semantics.name);
    const counts = { linearizable: 0, violation: 0, unknown: 0 };
    for (let i = 0; i < cases(3000); i++) {
      const history = nearlyTrue(stream, semantics, 2 + stream.integer(7));
      const { verdict, witness } = linearizableCalls(history);
      counts[verdict]++;
      assert.equal(verdict, verdictOf(history, bruteForce(history)), JSON.stringify(history));
      if (witness === undefined) continue;
      // The witness must remain a violation when all other outcomes are unknown.
      const shown = new Set(witness.operations);
      const weaker = history.map((row) =>
        row.outcome === "ok" && !shown.has(row) ? { ...row, outcome: "unknown" as const } : row,
      );
      assert.equal(bruteForce(weaker), false, JSON.stringify(history));
    }
    assert.ok(counts.linearizable > cases(400) && counts.violation > cases(200), JSON.stringify(counts));
  });

/**
 * Short single-key histories, so that mutants finish quickly. Many calls are pending, which exposes the most
 * bugs.
 */
const SMALL = [...semanticsIndex.values()].flatMap((semantics) => {
  const stream = randomStreams(8).stream(semantics.name);
  return Array.from({ length: 1500 }, () => {
    const history = nearlyTrue(stream, semantics, 2 + stream.integer(4)).map((row): CalledOperation => {
      const { answer: _, ...unanswered } = row;
      const isLost = row.outcome === "ok" && stream.uniform() < 0.3;
      return isLost ? { ...unanswered, key: 0, outcome: "unknown" } : { ...row, key: 0 };
    });
    return { history, truth: bruteForce(history) ? "linearizable" : "violation" };
  });
});

/** Returns the first history that gets the wrong verdict under the given rules. */
const misjudged = (rules: CallRules) =>
  SMALL.find(({ history, truth }) => searchCalls(history, 10_000, rules).verdict !== truth);

slow("the unmodified rules give the correct verdict on all small histories", () =>
  assert.equal(misjudged(CALL_RULES), undefined),
);

for (const { name, patch } of CALL_MUTANTS)
  slow(`mutant "${name}" is detected`, () =>
    assert.ok(misjudged({ ...CALL_RULES, ...patch }), "the mutant matches the oracle on all histories"),
  );

/** Builds a history from `[call, arguments, result]` rows, either sequential or all concurrent. */
function historyOf(
  name: string,
  rows: readonly (readonly [call: string, given: readonly unknown[], answer: Plain])[],
  atOnce = false,
): CalledOperation[] {
  return rows.map(([call, given, answer], id) => ({
    id,
    client: id,
    kind: "write",
    key: 0,
    value: id,
    outcome: "ok",
    answer,
    invoked: atOnce ? 0 : 2 * id,
    completed: atOnce ? 1 : 2 * id + 1,
    call: semanticsOf(name).call(call, ...given),
  }));
}

const shown = (history: readonly CalledOperation[]): string[] => {
  const { witness } = linearizableCalls(history);
  assert.ok(witness !== undefined);
  return describeWitness(witness)
    .split("\n")
    .slice(1)
    .map((line) => /: (.*), \d+ s to/.exec(line)?.[1] ?? line);
};

test("a witness contains only the results that contradict each other", () => {
  const lostIncrement = historyOf(
    "counter",
    [
      ["add", [1], 1],
      ["add", [1], 2],
      ["add", [1], 2],
      ["add", [1], 3],
    ],
    true,
  );
  assert.deepEqual(shown(lostIncrement), ["add(1) → 2", "add(1) → 2"]);
  const twoHolders = historyOf("lock", [
    ["acquire", [1], 1],
    ["release", [1], true],
    ["acquire", [2], 2],
    ["release", [2], true],
    ["acquire", [1], 3],
    ["acquire", [2], 3],
  ]);
  assert.deepEqual(shown(twoHolders), ["acquire(1) → 3", "acquire(2) → 3"]);
  const twice = historyOf("queue", [
    ["enqueue", [7], 1],
    ["enqueue", [8], 2],
    ["dequeue", [], 7],
    ["dequeue", [], 7],
  ]);
  assert.deepEqual(shown(twice), ["dequeue() → 7", "dequeue() → 7"]);
  const reordered = historyOf("log", [
    ["append", [5], 0],
    ["append", [6], 1],
    ["poll", [-2], [6, 5]],
  ]);
  assert.deepEqual(shown(reordered), ["append(6) → 1", "poll(-2) → [6,5]"]);
  const expired = historyOf("lease", [
    ["acquire", [1, 0, 5], 1],
    ["acquire", [2, 4, 5], 2],
  ]);
  assert.deepEqual(shown(expired), ["acquire(2, 4, 5) → 2"]);
  const swapped = historyOf("cas-register", [
    ["write", [1], null],
    ["cas", [1, 2], true],
    ["cas", [1, 3], true],
  ]);
  assert.deepEqual(shown(swapped), ["cas(1, 2) → true", "cas(1, 3) → true"]);
  const vanished = historyOf("set", [
    ["add", [3], true],
    ["contains", [3], false],
  ]);
  assert.deepEqual(shown(vanished), ["add(3) → true", "contains(3) → false"]);
});

test("an operation without a call is rejected, and the error gives its index", () => {
  const [row] = historyOf("counter", [["add", [1], 1]]);
  const { call: _, ...bare } = row;
  assert.throws(() => linearizableCalls([bare as CalledOperation]), {
    message: "linearizableCalls: history[0].call must be a call, got undefined",
  });
});
