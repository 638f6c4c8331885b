/** Tests `SessionMonitor` on examples, and against `sessionGuarantees` with a known version order. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../cases.fixture.ts";
import type { CheckedOperation } from "../core/history-types.ts";
import { type RandomStream, randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { columnsOf } from "./random-history.fixture.ts";
import { SessionMonitor } from "./session-monitor.ts";
import { sessionGuarantees } from "./sessions.ts";

/**
 * Parses lines such as `w3 c1 0-2` and `r3 c2 4-5 unknown`. A `k:` prefix sets the key, and `r-` reads the
 * initial value.
 */
function operations(...lines: readonly string[]): CheckedOperation[] {
  return lines.map((line, i) => {
    const form = /^(?:(\d):)?([wr])(\d+|-) c(\d) ([\d.]+)-([\d.]+) ?(ok|failed|unknown)?$/.exec(line);
    assert.ok(form !== null, line);
    const [, key = "0", kind, value, client, invoked, completed, outcome = "ok"] = form;
    return {
      id: kind === "w" ? Number(value) : 100 + i,
      client: Number(client),
      kind: kind === "w" ? "write" : "read",
      key: Number(key),
      value: value === "-" ? -1 : Number(value),
      invoked: Number(invoked),
      completed: Number(completed),
      outcome: outcome as CheckedOperation["outcome"],
    };
  });
}

function judged(history: readonly CheckedOperation[], inProgress: readonly CheckedOperation[] = []) {
  const monitor = new SessionMonitor();
  for (const operation of history) monitor.take(operation);
  return monitor.finish(inProgress).violation?.message ?? "holds";
}

const STORIES: readonly (readonly [verdict: string, ...lines: string[]])[] = [
  ["holds", "w1 c1 0-1", "r1 c1 2-3", "r1 c1 4-5"],
  ["holds", "w1 c1 0-1", "w2 c2 2-3", "r1 c3 4-5"], // Stale, but this session has seen nothing newer.
  [
    "key 0: read your writes violated: read 101 of client 1 returned nothing, after its write 1",
    "w1 c1 0-1",
    "r- c1 2-3",
  ],
  [
    "key 0: read your writes violated: read 102 of client 1 returned 1, after its write 2",
    "w1 c2 0-1",
    "w2 c1 2-3",
    "r1 c1 4-5",
  ],
  [
    "key 0: monotonic reads violated: read 103 of client 3 returned 1, after its read 102",
    "w1 c1 0-1",
    "w2 c2 2-3",
    "r2 c3 4-5",
    "r1 c3 6-7",
  ],
  [
    "key 0: monotonic reads violated: read 102 of client 3 returned nothing, after its read 101",
    "w1 c1 0-1",
    "r1 c3 2-3",
    "r- c3 4-5",
  ],
  ["holds", "w1 c1 0-1", "w2 c2 2-3", "r2 c3 4-5", "r1 c4 6-7"], // Different sessions.
  ["holds", "w1 c1 0-1", "1:w2 c2 2-3", "1:r2 c3 4-5", "r1 c3 6-7"], // Different keys.
  ["holds", "w1 c1 0-3", "w2 c2 2-4", "r2 c3 5-6", "r1 c3 7-8"], // The writes are concurrent.
  // With concurrent operations, a read is checked against the floor at its invocation, not a later one.
  [
    "key 0: monotonic reads violated: read 107 of client 3 returned 0, after its read 104",
    "w0 c1 0-1",
    "w1 c1 2-2.5",
    "w2 c1 3-3.5",
    "w3 c1 4-4.5",
    "r1 c3 4.6-5",
    "r2 c3 6-7",
    "r3 c3 8-9",
    "r0 c3 5.5-20",
  ],
  // Reading a possibly older value in between does not lower the floor.
  [
    "key 0: monotonic reads violated: read 105 of client 3 returned 0, after its read 103",
    "w0 c1 0-1.8",
    "w1 c4 1.5-6",
    "w2 c2 2-5",
    "r2 c3 7-8",
    "r1 c3 9-10",
    "r0 c3 11-12",
  ],
  ["holds", "w1 c1 0-1", "w2 c2 2-3", "r2 c3 4-8", "r1 c3 5-9"], // The reads are concurrent.
  ["holds", "w1 c1 0-1 unknown", "w2 c2 2-3", "r2 c3 4-5", "r1 c3 6-7"], // w1 may have taken effect late.
  ["holds", "w1 c1 0-1", "w2 c1 2-3 unknown", "r1 c1 4-5"], // w2 need not be visible.
  ["key 0: read 101 of client 2 returned 1, whose write had failed", "w1 c1 0-1 failed", "r1 c2 2-3"],
  ["key 0: read 100 of client 2 returned 7, which was never written", "r7 c2 2-3"],
  ["key 1: read 101 of client 2 returned 1, which was not written to this key", "w1 c1 0-1", "1:r1 c2 2-3"],
  ["key 0: read 101 of client 2 returned 1 before it was written", "w1 c1 5-6", "r1 c2 2-3"],
];

for (const [verdict, ...lines] of STORIES)
  test(`${lines.join(", ")}: ${verdict}`, () => assert.equal(judged(operations(...lines)), verdict));

test("a write that is still in progress at the end may be read, and raises the floor", () => {
  const [w1, w2] = operations("w1 c1 0-1", "w2 c2 2-99");
  assert.equal(judged([w1, ...operations("r2 c3 4-5", "r2 c3 6-7")], [w2]), "holds");
  const [read, old] = operations("r2 c3 4-5", "r1 c3 6-7").map((row, i) => ({ ...row, id: 200 + i }));
  assert.match(judged([w1, read, old], [w2]), /monotonic reads violated: read 201/);
});

/**
 * Generates sessions that read from lagging replicas. With `apart`, writes never overlap. With `several`, a
 * session's operations may overlap.
 */
function lagging(random: RandomStream, apart: boolean, several = false) {
  const versions: number[] = [];
  const history: CheckedOperation[] = [];
  const free = [0, 0, 0];
  let wrote = 0;
  for (let id = 0; id < 8; id++) {
    const client = random.integer(3);
    const isWrite = random.uniform() < 0.5;
    let invoked = free[client] + random.uniform();
    if (isWrite && apart) invoked = Math.max(invoked, wrote + 0.01);
    const completed = invoked + random.uniform() * (apart ? 1 : 3);
    free[client] = several ? invoked : completed + 0.01;
    if (isWrite) wrote = completed;
    const kind = isWrite ? "write" : "read";
    history.push({ id, client, kind, key: 0, value: id, invoked, completed, outcome: "ok" });
  }
  // Each write takes effect within its interval. A read returns any write that took effect by its end, or
  // nothing.
  const effect = history
    .filter(({ kind }) => kind === "write")
    .map((write) => ({ write, at: write.invoked + random.uniform() * (write.completed - write.invoked) }))
    .sort((a, b) => a.at - b.at);
  versions.push(...effect.map(({ write }) => write.id));
  const answered = history.map((row) => {
    if (row.kind === "write") return row;
    const begun = effect.filter(({ at }) => at <= row.completed).map(({ write }) => write.id);
    // Usually return the newest value, so that both verdicts are common.
    const lag = random.integer(3) === 0 ? random.integer(begun.length + 1) : 0;
    return { ...row, value: begun[begun.length - 1 - lag] ?? -1 };
  });
  return { history: answered, versions: new Map([[0, versions]]) };
}

const isBroken = (
  history: readonly CheckedOperation[],
  versions: ReadonlyMap<number, readonly number[]>,
): boolean => sessionGuarantees(history, { versions }).some(({ holds }) => !holds);

slow("the monitor is exact if writes do not overlap, and has no false positives if they do", () => {
  const random = randomStreams(1).stream("histories");
  const counts = { apart: [0, 0], together: [0, 0] };
  for (let i = 0; i < cases(10_000); i++)
    for (const how of ["apart", "together"] as const) {
      const { history, versions } = lagging(random, how === "apart");
      const found = judged(history) !== "holds";
      const truth = isBroken(history, versions);
      if (how === "apart") assert.equal(found, truth, JSON.stringify(history));
      else if (found) assert.ok(truth, JSON.stringify(history));
      if (truth) counts[how][found ? 1 : 0]++;
    }
  // The order of overlapping writes is unknown, so the monitor finds only some of the violations.
  assert.ok(counts.apart[1] > cases(1000) && counts.apart[0] === 0, `${counts.apart}`);
  assert.ok(counts.together[1] > cases(500) && counts.together[0] > cases(100), `${counts.together}`);
});

slow("feeding operations in chunks gives the same result", () => {
  const random = randomStreams(2).stream("histories");
  for (let i = 0; i < 2000; i++) {
    const { history } = lagging(random, i % 2 === 0, i % 4 < 2);
    const ended = [...history].sort((a, b) => a.completed - b.completed);
    const monitor = new SessionMonitor();
    for (let from = 0; from < ended.length; from += 3) {
      const part = ended.slice(from, from + 3);
      const open = ended.slice(from + 3).map(({ invoked }) => invoked);
      monitor.add(columnsOf(part), Math.min(part[part.length - 1].completed, ...open));
    }
    assert.equal(monitor.finish().violation?.message ?? "holds", judged(history));
  }
});

test("reads of writes that are no longer retained are counted but not checked", () => {
  const monitor = new SessionMonitor();
  const row = { client: 0, key: 0, outcome: "ok" } as const;
  // The monitor retains the latest 2^18 IDs.
  const written = [10, 10 + 2 ** 18];
  for (const id of written)
    monitor.take({ ...row, id, kind: "write", value: id, invoked: id, completed: id + 0.5 });
  for (const [i, value] of written.entries()) {
    const id = 3e5 + i;
    const time = 4e5 + i;
    monitor.take({ ...row, id, client: 1, kind: "read", value, invoked: time, completed: time });
  }
  assert.deepEqual(monitor.finish(), { verdict: "hold", operations: 4, unjudged: 1 });
});

test("invalid keys and times are rejected", () => {
  const [read] = operations("r- c1 2-3");
  const take = (wrong: Partial<CheckedOperation>) => () => new SessionMonitor().take({ ...read, ...wrong });
  assert.throws(take({ key: 2 ** 24 }), {
    message: "session monitor: key must be >= 0 and < 16777216, got 16777216",
  });
  assert.throws(take({ completed: 1 }), {
    message: "session monitor: operation 100 must end at or after 2 s, got 1 s",
  });
});
