import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import type { Access, CheckedTransaction, IsolationLevel } from "../../core/history-types.ts";
import { randomStreams } from "../../core/random/random.ts";
import { ISOLATION_ANOMALIES } from "./anomalies.ts";
import { bruteForceAdya, bruteForceSerializable, bruteForceSnapshot } from "./brute-force.fixture.ts";
import { ISOLATION_FIXTURES, transactionsOf } from "./isolation.fixture.ts";
import { checkIsolationWithRules, isolation } from "./isolation.ts";
import { ISOLATION_MUTANTS } from "./isolation-mutants.fixture.ts";
import { longTransactions, weakHistory } from "./random-transactions.fixture.ts";
import { ISOLATION_RULES } from "./rules.ts";
import { describeIsolation } from "./witness.ts";

type History = readonly CheckedTransaction[];

/** Levels, weakest first, each with its brute-force oracle. */
const TRUTH: readonly (readonly [IsolationLevel, (history: History) => boolean])[] = [
  ["read-uncommitted", (history) => bruteForceAdya(history, false)],
  ["read-committed", (history) => bruteForceAdya(history, true)],
  ["snapshot", bruteForceSnapshot],
  ["serializable", (history) => bruteForceSerializable(history, false)],
  ["strict-serializable", (history) => bruteForceSerializable(history, true)],
];
const LEVELS = TRUTH.map(([level]) => level);

/** Removes the `replaced` fields from a history. */
const untold = (history: History): CheckedTransaction[] =>
  history.map((one) => ({ ...one, accesses: one.accesses.map(({ replaced: _, ...access }) => access) }));

function smallHistories(count: number, seed: number, updates: boolean): CheckedTransaction[][] {
  const stream = randomStreams(seed).stream("transactions");
  const draw = (): CheckedTransaction[] => {
    const transactions = 2 + stream.integer(4);
    return weakHistory(stream, {
      transactions,
      keys: 1 + stream.integer(3),
      accesses: updates ? 2 : 3,
      updates,
    });
  };
  return Array.from({ length: count }, () => {
    let history = draw();
    // A history with no committed transaction has nothing to check.
    while (history.every(({ outcome }) => outcome !== "ok")) history = draw();
    return history;
  });
}

/** Small random histories, each with the oracle's result at every level. */
const JUDGED = smallHistories(cases(10_000), 1, false).map((history) => {
  return { history, keeps: TRUTH.map(([, holds]) => holds(history)) };
});

test("on small histories, every level matches its brute-force oracle", () => {
  for (const [at, level] of LEVELS.entries()) {
    const kept = JUDGED.filter(({ keeps }) => keeps[at]).length;
    const share = kept / JUDGED.length;
    assert.ok(share >= 0.2 && share <= 0.9, `${share} of all ${level}: too lopsided to say much`);
    for (const { history, keeps } of JUDGED)
      assert.equal(isolation(history, { level }).verdict === "holds", keeps[at], JSON.stringify(history));
  }
});

test("strong-snapshot requires seeing everything that committed before the transaction began", () => {
  let kept = 0;
  let old = 0;
  for (const { history, keeps } of JUDGED) {
    const expected = bruteForceSnapshot(history, true);
    if (expected) kept++;
    else if (keeps[LEVELS.indexOf("snapshot")]) old++;
    const { verdict } = isolation(history, { level: "strong-snapshot" });
    assert.equal(verdict === "holds", expected, JSON.stringify(history));
  }
  assert.ok(kept > cases(1000) && old > cases(100), `${kept} kept it, ${old} had old snapshots`);
});

test("without replaced fields, read-modify-write histories match the oracles", () => {
  const kept = { snapshot: 0, serializable: 0, "strict-serializable": 0 };
  for (const history of smallHistories(cases(2000), 2, true).map(untold)) {
    for (const [level, holds] of TRUTH.slice(2)) {
      const expected = holds(history);
      if (expected) kept[level as keyof typeof kept]++;
      assert.equal(isolation(history, { level }).verdict === "holds", expected, JSON.stringify(history));
    }
  }
  assert.ok(kept.snapshot < cases(1800) && kept["strict-serializable"] > cases(400), JSON.stringify(kept));
});

test("with blind writes, the version-order search matches the oracles", () => {
  const strong = (history: History): boolean => bruteForceSnapshot(history, true);
  const judged = [...TRUTH.slice(2), ["strong-snapshot", strong] as const];
  let found = 0;
  let hidden = 0;
  for (const history of JUDGED.slice(0, cases(1000)).map(({ history }) => untold(history))) {
    for (const [level, holds] of judged) {
      const { verdict, witness } = isolation(history, { level });
      assert.equal(verdict, holds(history) ? "holds" : "violation", `${level}: ${JSON.stringify(history)}`);
      if (witness === undefined) continue;
      found++;
      if (witness.anomaly !== "no order") continue;
      hidden++;
      // The witness must be a violation on its own.
      assert.ok(!holds(witness.transactions), `${level}: ${JSON.stringify(witness)}`);
    }
  }
  assert.ok(
    found > cases(300) && hidden > cases(10),
    `${found} violations, ${hidden} of them without a cycle`,
  );
});

const blind = (
  id: number,
  invoked: number,
  completed: number,
  ...accesses: Access[]
): CheckedTransaction => ({
  id,
  client: id,
  invoked,
  completed,
  outcome: "ok",
  accesses,
});

test("the verdict is unknown if the step limit is hit or no transaction committed", () => {
  const history = Array.from({ length: 40 }, (_, i) =>
    blind(i, 0, 1, { kind: "write", key: 0, value: i }, { kind: "read", key: 1, value: -1 }),
  );
  const late = blind(50, 2, 3, { kind: "read", key: 0, value: 7 });
  assert.equal(isolation([...history, late], { level: "strict-serializable" }).verdict, "holds");
  assert.equal(isolation([...history, late], { level: "strict-serializable", steps: 10 }).verdict, "unknown");
  const aborted = history.map((one) => ({ ...one, outcome: "failed" as const }));
  assert.equal(isolation(aborted, { level: "serializable" }).verdict, "unknown");
});

for (const { name, patch } of ISOLATION_MUTANTS) {
  test(`mutant "${name}" is detected`, () => {
    const rules = { ...ISOLATION_RULES, ...patch };
    const judge = (history: History, level: IsolationLevel) =>
      checkIsolationWithRules(rules, history, { level });
    const caught =
      JUDGED.some(({ history, keeps }) =>
        LEVELS.some((level, at) => (judge(history, level).verdict === "holds") !== keeps[at]),
      ) ||
      ISOLATION_FIXTURES.some(
        ({ history, level, anomaly }) => (judge(history, level).witness?.anomaly ?? null) !== anomaly,
      );
    assert.ok(caught, "the mutant matches the oracle on all histories");
  });
}

for (const { anomaly, level, story, history, witness } of ISOLATION_FIXTURES) {
  test(`${anomaly ?? "no anomaly"}: ${story}`, () => {
    const from = LEVELS.indexOf(level);
    for (const [at, judged] of LEVELS.entries()) {
      const result = isolation(history, { level: judged });
      const expected = at >= from ? (anomaly ?? undefined) : undefined;
      assert.equal(result.witness?.anomaly, expected, judged);
      if (expected === undefined) continue;
      const links = result.witness?.dependencies.map(({ kind, from, to }) => `${from} ${kind} ${to}`);
      assert.deepEqual(new Set(links), new Set(witness));
    }
  });
}

test("every anomaly has a fixture", () => {
  const shown = new Set(ISOLATION_FIXTURES.map(({ anomaly }) => anomaly));
  assert.deepEqual(
    Object.keys(ISOLATION_ANOMALIES).filter((name) => !shown.has(name as never)),
    [],
  );
});

test("serial histories satisfy every level", () => {
  const stream = randomStreams(3).stream("serial");
  for (let i = 0; i < cases(10_000); i++) {
    const shape = { transactions: 1 + stream.integer(8), keys: 1 + stream.integer(3), clients: 1 };
    const history = longTransactions(stream, shape);
    for (const level of LEVELS) assert.equal(isolation(history, { level }).verdict, "holds");
  }
});

test("a long history passes, and one stale read planted in it is found", (context) => {
  const stream = randomStreams(4).stream("long");
  const history = longTransactions(stream, { transactions: cases(100_000), keys: 4, clients: 50 });
  const begun = performance.now();
  assert.equal(isolation(history, { level: "strict-serializable" }).verdict, "holds");
  context.diagnostic(`${((performance.now() - begun) / 1e3).toFixed(2)} s`);
  const late = history.map(({ accesses }) => accesses.every(({ kind }) => kind === "read")).lastIndexOf(true);
  const accesses = [...history[late].accesses, { kind: "read", key: 4, value: -1 } as const];
  const first = { kind: "write", key: 4, value: 0, replaced: -1 } as const;
  history[late] = { ...history[late], accesses };
  history[7] = { ...history[7], accesses: [...history[7].accesses, first] };
  const { witness } = isolation(history, { level: "serializable" });
  assert.equal(witness?.anomaly, "read skew");
  const [missed] = witness.dependencies;
  assert.deepEqual([missed.kind, missed.from, missed.to], ["rw", history[late].id, history[7].id]);
});

test("describeIsolation lists the transactions and their dependencies", () => {
  const { witness } = isolation(transactionsOf(`0 0.001 x1<-\n0.002 0.003 x=- y=-`), {
    level: "strict-serializable",
  });
  assert.ok(witness);
  assert.deepEqual(describeIsolation(witness).split("\n"), [
    "stale read: a transaction missed a write that had committed before the transaction began",
    "  T2, client 2: read key 0 → nothing, read key 1 → nothing; 0.002 s to 0.003 s",
    "  T1, client 1: write key 0 = 1; 0 s to 0.001 s",
    "  T2 → T1 (rw): T2 read the initial value of key 0, and T1 wrote a later one",
    "  T1 → T2 (rt): T1 had ended before T2 began",
  ]);
});

test("malformed histories and unknown levels are rejected", () => {
  const [one] = transactionsOf("2 3 x4");
  const refused = (history: unknown, message: string) =>
    assert.throws(() => isolation(history as History, { level: "snapshot" }), {
      name: "DomainError",
      message: `isolation: ${message}`,
    });
  refused([], "history must have at least 1 transaction, got 0");
  refused(null, "history must be a list of transactions, got null");
  refused([null], "history[0] must be a transaction, got null");
  refused([{ ...one, id: "a" }], 'history[0].id must be a number, got "a"');
  refused(
    [{ ...one, outcome: "fine" }],
    'history[0].outcome must be "ok", "failed" or "unknown", got "fine"',
  );
  refused([{ ...one, accesses: 1 }], "history[0].accesses must be a list of reads and writes, got 1");
  refused([{ ...one, completed: 1 }], "transaction 1 must end at or after 2 s, got 1 s");
  refused([one, one], "ids must be unique, got 1 twice");
  refused([one, { ...one, id: 5 }], "values of key 0 must be unique, got 4 twice");
  const access = (patch: object) => [{ ...one, accesses: [{ ...one.accesses[0], ...patch }] }];
  refused(access({ kind: "add" }), 'history[0].accesses[0].kind must be "read" or "write", got "add"');
  refused(access({ key: "x" }), 'history[0].accesses[0].key must be a number, got "x"');
  refused(
    access({ value: -1 }),
    "history[0].accesses[0].value of a write must be a number other than -1, got -1",
  );
  refused(access({ replaced: null }), "history[0].accesses[0].replaced must be a number, got null");
  assert.throws(() => isolation([one], { level: "serialisable" as "serializable" }), {
    name: "UsageError",
    message: /^isolation: unknown level "serialisable" \(known: .*; did you mean serializable\?\)$/,
  });
});
