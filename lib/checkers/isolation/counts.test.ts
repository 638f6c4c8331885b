import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import type { CheckedTransaction, IsolationLevel } from "../../core/history-types.ts";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { isolationAnomalies } from "./counts.ts";
import { ISOLATION_FIXTURES } from "./isolation.fixture.ts";
import { isolation } from "./isolation.ts";
import { weakHistory } from "./random-transactions.fixture.ts";

const LEVELS: readonly IsolationLevel[] = [
  "read-uncommitted",
  "read-committed",
  "snapshot",
  "serializable",
  "strict-serializable",
];

/** Returns the nonzero anomaly counts. */
function counted(history: readonly CheckedTransaction[], level?: IsolationLevel): Record<string, number> {
  const { anomalies } = isolationAnomalies(history, level === undefined ? {} : { level });
  return Object.fromEntries(Object.entries(anomalies).filter(([, count]) => count > 0));
}

slow("each anomaly planted in a long history is counted exactly once", () => {
  const stream = randomStreams(1).stream("planted");
  // `no order` needs an exhaustive search, which counting does not perform.
  const known = ISOLATION_FIXTURES.filter(({ anomaly }) => anomaly !== "no order");
  const planted: Record<string, number> = {};
  const history = Array.from({ length: 2000 }, (_, place) => {
    const fixture = known[stream.integer(known.length)];
    if (fixture.anomaly !== null) planted[fixture.anomaly] = (planted[fixture.anomaly] ?? 0) + 1;
    return fixture.history.map((one): CheckedTransaction => {
      const invoked = one.invoked + 10 * place;
      const completed = one.completed + 10 * place;
      const accesses = one.accesses.map((access) => ({ ...access, key: access.key + 3 * place }));
      return { ...one, id: 10 * place + one.id, accesses, invoked, completed };
    });
  }).flat();
  assert.deepEqual(counted(history), planted);
});

slow(
  "with unlocked counters, every write that replaces a version other than the one read is a lost update",
  () => {
    const stream = randomStreams(2).stream("counters");
    const counters = [-1, -1, -1];
    let lost = 0;
    const open: { id: number; invoked: number; key: number; read: number }[] = [];
    const history: CheckedTransaction[] = [];
    for (let now = 0; now < 20_000; now++) {
      if (open.length < 2 || stream.uniform() < 0.5) {
        const key = stream.integer(counters.length);
        open.push({ id: now, invoked: now, key, read: counters[key] });
        continue;
      }
      const [{ id, invoked, key, read }] = open.splice(stream.integer(open.length), 1);
      const replaced = counters[key];
      counters[key] = id;
      if (replaced !== read) lost++;
      const accesses = [
        { kind: "read", key, value: read } as const,
        { kind: "write", key, value: id, replaced } as const,
      ];
      history.push({ id, client: id, accesses, invoked, completed: now, outcome: "ok" });
    }
    assert.ok(lost > 1000, `${lost} lost updates`);
    assert.deepEqual(counted(history), { "lost update": lost });
  },
);

slow("snapshots without first-committer-wins give only lost updates and write conflicts", () => {
  const stream = randomStreams(4).stream("snapshots");
  let state = [-1, -1, -1, -1];
  let lost = 0;
  const open: { id: number; invoked: number; snapshot: readonly number[] }[] = [];
  const history: CheckedTransaction[] = [];
  for (let now = 0; now < 20_000; now++) {
    if (open.length < 2 || stream.uniform() < 0.5) {
      open.push({ id: now, invoked: now, snapshot: state });
      continue;
    }
    const [{ id, invoked, snapshot }] = open.splice(stream.integer(open.length), 1);
    const seen = stream.integer(4);
    const written = stream.integer(4);
    const replaced = state[written];
    if (seen === written && snapshot[seen] !== replaced) lost++;
    state = state.map((value, key) => (key === written ? id : value));
    const read = { kind: "read", key: seen, value: snapshot[seen] } as const;
    const write = { kind: "write", key: written, value: id, replaced } as const;
    history.push({ id, client: id, accesses: [read, write], invoked, completed: now, outcome: "ok" });
  }
  const found = counted(history, "snapshot");
  assert.ok(lost > 500 && found["write conflict"] > 500, JSON.stringify(found));
  assert.deepEqual(found, { "lost update": lost, "write conflict": found["write conflict"] });
});

slow("in small histories, anomalies are counted if and only if the level is violated", () => {
  const stream = randomStreams(3).stream("transactions");
  for (let i = 0; i < cases(10_000); i++) {
    const transactions = 2 + stream.integer(5);
    const history = weakHistory(stream, { transactions, keys: 2, accesses: 3, updates: false });
    const level = LEVELS[i % LEVELS.length];
    const found = Object.keys(counted(history, level)).length > 0;
    assert.equal(found, isolation(history, { level }).verdict === "violation", JSON.stringify(history));
  }
});

test("an empty history or an unknown level is rejected", () => {
  assert.throws(() => isolationAnomalies([]), {
    name: "DomainError",
    message: "isolationAnomalies: history must have at least 1 transaction, got 0",
  });
  assert.throws(() => isolationAnomalies([], { level: "chaos" as "snapshot" }), {
    name: "UsageError",
    message: /^isolationAnomalies: unknown level "chaos" \(known: /,
  });
});
