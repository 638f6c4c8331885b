/** Tests single cases by hand. `scripts/tests/laws/conservation.test.ts` tries random mixes of them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runProcesses } from "../../scenario/processes.fixture.ts";
import type { Sim } from "./sim.ts";
import type { Awaitable, Process } from "./waits.ts";

const answerOf = (setup: (sim: Sim) => Process<{ readonly answer: number }>): number =>
  runProcesses(setup).own.answer;

function* untilDeadline(sim: Sim, make: () => Awaitable<void>): Process<object> {
  const deadline = make();
  for (let i = 0; i < 9; i++) if ((yield* sim.first([deadline, sim.sleep(2)])).index === 0) break;
  return { answer: sim.now };
}

test("a sleep that lost a race starts again with a warning, and a spawned one is a deadline", () => {
  const kept = runProcesses((sim) => untilDeadline(sim, () => sim.sleep(5)));
  const spawned = runProcesses((sim) => untilDeadline(sim, () => sim.spawn(sim.sleep(5))));
  assert.deepEqual([kept.own.answer, spawned.own.answer, spawned.findings], [18, 5, undefined]);
  assert.match(String(kept.findings?.["restarted-sleep"]), /for a deadline.*for an idle timeout/);
});

test("two processes can wait for one all", () => {
  const answer = answerOf(function* (sim) {
    const both = sim.all([sim.sleep(1), sim.sleep(3)]);
    yield* sim.all([sim.spawn(both), sim.spawn(both)]);
    yield* both;
    return { answer: sim.now };
  });
  assert.equal(answer, 3);
});

test("generators and quorums keep their slots after a timeout, and plain waits do not", () => {
  const answer = answerOf(function* (sim) {
    const pool = sim.resource("pool", 15, { amount: Number });
    function* work() {
      yield* sim.sleep(9);
    }
    yield* sim.within(1, sim.all([pool.use(work, 1), pool.use(sim.sleep(9), 2), pool.acquire(4)]));
    yield* sim.within(1, sim.quorum(1, [pool.use(9, 8)]));
    return { answer: pool.busy };
  });
  assert.equal(answer, 1 + 8);
});

test("the work in use starts only once it has its slot", () => {
  const answer = answerOf(function* (sim) {
    const lock = sim.resource("lock");
    yield* sim.all([lock.use(5), lock.use(sim.all([sim.sleep(1), sim.sleep(2)]))]);
    return { answer: sim.now };
  });
  assert.equal(answer, 7);
});

test("a slot that is passed through a channel is freed once, whenever its taker is canceled", () => {
  for (const cancelAt of [1, 3]) {
    const answer = answerOf(function* (sim) {
      const lock = sim.resource("lock");
      const jobs = sim.channel("jobs");
      const dispatcher = sim.spawn(function* () {
        yield* lock.acquire();
        jobs.offer(1);
        yield* sim.sleep(99);
      });
      sim.spawn(function* () {
        yield* jobs.take();
        yield* sim.sleep(2);
        lock.release();
      });
      const later = [sim.spawn(lock.use(5)), sim.spawn(lock.use(5))];
      yield* sim.sleep(cancelAt);
      dispatcher.cancel();
      yield* sim.all(later);
      return { answer: sim.now };
    });
    assert.equal(answer, Math.min(cancelAt, 2) + 10);
  }
});

test("an exception reaches a process that awaits its task, and otherwise ends the run", () => {
  const run = (awaits: boolean): number =>
    answerOf(function* (sim) {
      const task = sim.spawn(function* () {
        yield* sim.sleep(2);
        throw new Error("broken");
      });
      try {
        yield* awaits ? sim.all([task, sim.sleep(9)]) : sim.sleep(9);
      } catch {
        yield* sim.sleep(1);
      }
      return { answer: sim.now };
    });
  assert.equal(run(true), 3);
  assert.throws(() => run(false), /broken/);
});

test("use with work may be kept for later, but not forgotten", () => {
  const run = (waits: boolean): number =>
    answerOf(function* (sim) {
      const lock = sim.resource("lock");
      for (const job of [1, 2].map((time) => lock.use(sim.sleep(time)))) if (waits) yield* job;
      return { answer: sim.now };
    });
  assert.equal(run(true), 3);
  assert.throws(() => run(false), /use\(…\) has no effect without yield\*/);
});

test("a job's amount or preempt without the option is named", () => {
  const findings = [{ amount: 7 }, 7, { preempt: true }, { size: 7 }].map(
    (job) =>
      runProcesses((sim) => void sim.spawn(sim.resource("memory", 10).use(1, job))).findings?.["ignored-job"],
  );
  assert.deepEqual(
    findings.map((text) => text?.split("option ")[1]),
    ["amount: (job) => job.amount", "amount: (job) => job", "preempt: true", undefined],
  );
});

test("a preempted job resumes or restarts before later jobs of its priority", () => {
  const ends = ["resume", "restart"].map((preempt) => {
    const { own } = runProcesses(function* (sim) {
      const machine = sim.resource("machine", 1, { preempt });
      const [first] = [4, 10].map((time) => sim.spawn(machine.use(time, { priority: 1 })));
      yield* sim.sleep(1);
      yield* machine.use(2, { priority: 0 });
      yield* first;
      return { first: sim.now };
    });
    return [own.first, 3 * own["machine.wait"]];
  });
  assert.deepEqual(ends, [
    [6, 2 + 6],
    [7, 2 + 7],
  ]);
});

test("a token bucket lets a burst pass, then keeps to its rate, and fills up to its limit", () => {
  const { own } = runProcesses(function* (sim) {
    const tokens = sim.stock("tokens", 4, { limit: 4, refill: 2 });
    for (let i = 0; i < 8; i++) yield* tokens.take();
    const drained = sim.now;
    const isLeft = tokens.tryTake();
    yield* sim.sleep(8);
    tokens.add(9);
    return { drained, isLeft, full: tokens.level };
  });
  // The level rises to 1 four times in 2 s, to 4 in the next 2 s, and stays there for 6 s.
  const level = (1 + 4 + 24) / 10;
  assert.deepEqual(
    [own.drained, own.isLeft, own.full, own["tokens.level"], own["tokens.level.max"], own["tokens.wait"]],
    [2, 0, 4, level, 4, 0.25],
  );
});

test("a level reports its maximum, and queues of one name and label count as several", () => {
  const { own } = runProcesses(function* (sim) {
    const [disk] = [0, 1].map(() => sim.resource("disk", 1, { label: { rack: 1 } }));
    const locks = Array.from({ length: 2000 }, () => sim.resource("lock"));
    for (const value of [-3, -1, -2]) {
      sim.level("debt", value);
      yield* sim.all([disk.use(1), locks[1500].use(1), locks[1999].use(1)]);
    }
  });
  assert.deepEqual([own["debt.max"], own["disk.utilization"], own["lock.utilization"]], [-1, 0.5, 0.001]);
});

test("a job that ends at the instant of an urgent one is not preempted", () => {
  const answer = answerOf(function* (sim) {
    const machine = sim.resource("machine", 1, { preempt: "restart" });
    const job = sim.spawn(machine.use(3, { priority: 1 }));
    yield* sim.sleep(3);
    return { answer: (yield* sim.first([machine.use(1), job])).index * sim.now };
  });
  assert.equal(answer, 3);
});

test("an all that lost a race starts again with a warning", () => {
  const { seconds, findings } = runProcesses(function* (sim) {
    const work = sim.all([sim.resource("disk").use(2)]);
    if (!(yield* sim.within(1, work))) yield* work;
  });
  assert.deepEqual([seconds, Object.keys(findings ?? {})], [3, ["restarted-wait"]]);
});
