import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import type { CheckedOperation } from "../../core/history-types.ts";
import { randomStreams } from "../../core/random/random.ts";
import { semanticsOf } from "../../semantics/index.ts";
import { slow } from "../../slow.fixture.ts";
import {
  type HistoryShape,
  longHistory,
  nearlyTrueHistory,
  serialHistory,
  trueHistory,
  wildHistory,
} from "../random-history.fixture.ts";
import { bruteForceLinearizable, verdictOf } from "./brute-force.fixture.ts";
import { checkLinearizableWithRules, linearizable } from "./linearizable.ts";
import { linearizableCalls } from "./linearizable-calls.ts";
import { RULE_MUTANTS } from "./linearizable-mutants.fixture.ts";
import { REGISTER_RULES } from "./register-rules.ts";

const METHODS = ["auto", "search"] as const;

/** Returns small histories. Half have random reads, and half are valid except for up to two reads. */
function smallHistories(count: number, seed: number, values = 0): CheckedOperation[][] {
  const stream = randomStreams(seed).stream("histories");
  return Array.from({ length: count }, (_, i) => {
    const shape: HistoryShape = {
      operations: 1 + stream.integer(7),
      keys: 1 + stream.integer(2),
      grid: 12,
      failed: 0.1,
      unknown: 0.2,
      length: 0.5,
      values,
    };
    return i % 2 === 0 ? wildHistory(stream, shape) : nearlyTrueHistory(stream, shape);
  });
}

const HISTORIES = smallHistories(cases(10_000), 1);
const TRUTH = HISTORIES.map(bruteForceLinearizable);

test("on small histories, the zone test and the search match the brute-force oracle", () => {
  const right = TRUTH.filter((verdict) => verdict).length / TRUTH.length;
  assert.ok(right >= 0.2 && right <= 0.8, `${right} of all linearizable: too lopsided to say much`);
  for (const [i, history] of HISTORIES.entries()) {
    const expected = verdictOf(history, TRUTH[i]);
    for (const method of METHODS) {
      assert.equal(
        linearizable(history, { method }).verdict,
        expected,
        `${method}: ${JSON.stringify(history)}`,
      );
    }
  }
});

test("on small histories with duplicate values, the search matches the brute-force oracle", () => {
  const histories = smallHistories(cases(4000), 2, 2);
  let right = 0;
  for (const history of histories) {
    const expected = bruteForceLinearizable(history);
    if (expected) right++;
    assert.equal(linearizable(history).verdict, verdictOf(history, expected), JSON.stringify(history));
  }
  const share = right / histories.length;
  assert.ok(share >= 0.2 && share <= 0.8, `${share} of all linearizable`);
});

test("serial histories are accepted by either method", () => {
  const stream = randomStreams(3).stream("serial");
  for (let i = 0; i < cases(10_000); i++) {
    const history = serialHistory(stream, 1 + stream.integer(12), 2);
    for (const method of METHODS)
      assert.equal(linearizable(history, { method }).verdict, verdictOf(history, true));
  }
});

test("the zone test and the search agree on longer histories, both valid and invalid", () => {
  const stream = randomStreams(4).stream("longer");
  const verdicts = { linearizable: 0, violation: 0, unknown: 0 };
  for (let i = 0; i < cases(600); i++) {
    const shape = {
      operations: 60,
      keys: 2,
      grid: i % 3 === 0 ? 100 : 0,
      failed: 0.05,
      unknown: 0.05,
      length: 0.1,
    };
    const history = (i % 2 === 0 ? trueHistory : nearlyTrueHistory)(stream, shape);
    const zones = linearizable(history).verdict;
    assert.equal(linearizable(history, { method: "search" }).verdict, zones);
    if (i % 2 === 0 && shape.grid === 0) assert.equal(zones, "linearizable");
    verdicts[zones]++;
  }
  assert.ok(Math.min(verdicts.violation, verdicts.linearizable) >= cases(100), JSON.stringify(verdicts));
});

for (const { name, patch, methods } of RULE_MUTANTS) {
  for (const method of methods) {
    test(`mutant "${name}" is detected (${method})`, () => {
      const rules = { ...REGISTER_RULES, ...patch };
      const caught = HISTORIES.findIndex((history, i) => {
        const isViolated = checkLinearizableWithRules(rules, history, { method }).verdict === "violation";
        return isViolated === TRUTH[i];
      });
      assert.notEqual(caught, -1, "the mutant matches the oracle on all histories");
    });
  }
}

test("a witness is a violation, and removing any one operation makes it linearizable", () => {
  for (const values of [0, 2]) {
    let witnesses = 0;
    for (const history of smallHistories(1500, 5, values)) {
      const { witness } = linearizable(history);
      if (witness === undefined) continue;
      witnesses++;
      const { operations } = witness;
      assert.ok(!bruteForceLinearizable(operations), JSON.stringify(operations));
      for (const dropped of operations) {
        const rest = operations.filter(
          (operation) =>
            operation !== dropped &&
            !(dropped.kind === "write" && operation.kind === "read" && operation.value === dropped.value),
        );
        if (rest.length > 0)
          assert.ok(bruteForceLinearizable(rest), `${dropped.id} of ${JSON.stringify(operations)}`);
      }
      assert.ok(new Set(operations.map(({ key }) => key)).size === 1);
      if (values === 0) assert.ok(operations.length <= 6);
    }
    assert.ok(witnesses > 300, `${witnesses} witnesses`);
  }
});

slow("a long history on 1,000 keys passes, and one stale read planted in it is found", (context) => {
  const stream = randomStreams(6).stream("long");
  const history = longHistory(stream, {
    operations: cases(100_000),
    keys: 1000,
    clients: 50,
    unknown: 0.001,
  });
  const begun = performance.now();
  const result = linearizable(history);
  context.diagnostic(`zones: ${((performance.now() - begun) / 1e3).toFixed(2)} s`);
  assert.deepEqual([result.verdict, result.keys], ["linearizable", 1000]);
  const again = performance.now();
  assert.equal(linearizable(history, { method: "search" }).verdict, "linearizable");
  context.diagnostic(`search: ${((performance.now() - again) / 1e3).toFixed(2)} s`);
  const old = history.find(({ kind }) => kind === "write") as CheckedOperation;
  const reads = history.filter(({ kind, key }) => kind === "read" && key === old.key);
  const late = reads[reads.length - 1];
  const wrong = history.map((row) => (row === late ? { ...row, value: old.value } : row));
  const { verdict, witness } = linearizable(wrong);
  assert.deepEqual([verdict, witness?.anomaly, witness?.operations.length], ["violation", "stale read", 3]);
});

test("the verdict is unknown when the search hits its step limit", () => {
  const open = Array.from({ length: 14 }, (_, id): CheckedOperation => {
    return { id, client: id, kind: "write", key: 0, value: id % 7, invoked: 0, completed: 10, outcome: "ok" };
  });
  assert.equal(linearizable(open, { steps: 100 }).verdict, "unknown");
  assert.equal(linearizable(open.slice(0, 8)).verdict, "linearizable");
});

test("malformed histories and invalid options are rejected", () => {
  const row: CheckedOperation = {
    id: 4,
    client: 0,
    kind: "write",
    key: 0,
    value: 4,
    invoked: 2,
    completed: 3,
    outcome: "ok",
  };
  const refused = (history: CheckedOperation[], message: string) =>
    assert.throws(() => linearizable(history), { name: "DomainError", message });
  refused([], "linearizable: history must have at least 1 operation, got 0");
  refused([{ ...row, completed: 1 }], "linearizable: operation 4 must end at or after 2 s, got 1 s");
  refused(
    [{ ...row, completed: Number.NaN }],
    "linearizable: operation 4 must end at or after 2 s, got NaN s",
  );
  refused(
    [{ ...row, value: Number.NaN }],
    "linearizable: value of write 4 must be a number other than -1, got NaN",
  );
  refused([{ ...row, value: -1 }], "linearizable: value of write 4 must be a number other than -1, got -1");
  refused([row, row], "linearizable: ids must be unique, got 4 twice");
  assert.throws(() => linearizable([row], { steps: 0 }), {
    message: "linearizable: steps must be >= 1, got 0",
  });
  assert.throws(() => linearizable([row], { method: "zones" as "auto" }), {
    name: "UsageError",
    message: 'linearizable: method must be "auto" or "search", got "zones"',
  });
});

test("the verdict is unknown if every operation failed", () => {
  const write = { id: 0, client: 1, kind: "write", key: 0, value: 0, invoked: 0, completed: 1 } as const;
  const failed = [{ ...write, outcome: "failed" as const }];
  assert.equal(linearizable(failed).verdict, "unknown");
  const call = semanticsOf("counter").call("add", 1);
  assert.equal(linearizableCalls([{ ...failed[0], call }]).verdict, "unknown");
});
