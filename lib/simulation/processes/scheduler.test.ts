import assert from "node:assert/strict";
import { test } from "node:test";
import { runProcesses } from "../../scenario/processes.fixture.ts";

test("processes sleep, return values, and start in the order of their spawning", () => {
  const log: string[] = [];
  const run = runProcesses(function* (sim) {
    function* child(name: string, seconds: number) {
      log.push(`${name} starts`);
      yield* sim.sleep(seconds);
      return `${name} at ${sim.now}`;
    }
    const a = sim.spawn(child("a", 3));
    const b = sim.spawn(child("b", 1));
    log.push("parent waits");
    log.push(yield* a, yield* b, yield* child("c", 0.5));
  });
  assert.deepEqual(log, ["parent waits", "a starts", "b starts", "c starts", "a at 3", "b at 1", "c at 3.5"]);
  assert.equal(run.seconds, 3.5);
});

test("a signal wakes every waiter once, also those that come late", () => {
  const log: unknown[] = [];
  runProcesses((sim) => {
    const go = sim.signal<string>();
    for (const delay of [0, 1, 5])
      sim.spawn(function* () {
        yield* sim.sleep(delay);
        log.push([yield* go, sim.now]);
      });
    sim.spawn(function* () {
      yield* sim.sleep("2 s");
      go.fire("first");
      go.fire("second");
    });
  });
  assert.deepEqual(log, [
    ["first", 2],
    ["first", 2],
    ["first", 5],
  ]);
});

test("first, quorum, and all end at the first, the k-th, and the last time, and the other processes run on", () => {
  const log: unknown[] = [];
  const run = runProcesses(function* (sim) {
    function* after(seconds: number) {
      yield* sim.sleep(seconds);
      sim.count("ended");
      return seconds;
    }
    log.push(yield* sim.first([after(3), after(1), sim.sleep(100)]), sim.now);
    log.push(yield* sim.quorum(2, [after(30), after(20), after(10)]), sim.now);
    log.push(yield* sim.all([after(2), after(1)]), sim.now, yield* sim.all([]));
  });
  const second = [
    { index: 2, value: 10 },
    { index: 1, value: 20 },
  ];
  assert.deepEqual(log, [{ index: 1, value: 1 }, 1, second, 21, [2, 1], 23, []]);
  assert.equal(run.own.ended, 7);
  assert.equal(run.seconds, 31, "the withdrawn sleep of 100 s does not lengthen the run");
});

test("a timeout withdraws a wait, so that a later item is not lost", () => {
  const log: unknown[] = [];
  runProcesses(function* (sim) {
    const items = sim.channel<string>("items");
    log.push(yield* sim.within(2, items.take()), sim.now);
    yield* items.put("late");
    log.push(yield* sim.within(2, items.take()), sim.now);
  });
  assert.deepEqual(log, [null, 2, { value: "late" }, 2]);
});

test("canceling runs finally blocks, releases slots, and wakes those that wait for the process", () => {
  const log: unknown[] = [];
  runProcesses(function* (sim) {
    const lock = sim.resource("lock");
    const holder = sim.spawn(function* () {
      try {
        yield* lock.acquire();
        yield* sim.sleep(100);
        log.push("never");
      } finally {
        log.push("cleaned up");
      }
    });
    yield* sim.sleep(1);
    holder.cancel();
    yield* holder;
    yield* lock.use(2);
    log.push(sim.now, holder.isDone);
  });
  assert.deepEqual(log, ["cleaned up", 3, true]);
});

test("a plain yield waits like yield*, and stop ends a run with an endless process", () => {
  const run = runProcesses(function* (sim) {
    sim.spawn(function* () {
      for (;;) yield sim.sleep(1);
    });
    yield sim.sleep(2.5);
    sim.stop();
  });
  assert.equal(run.seconds, 2.5);
});

test("a process that waits forever is named with what it awaits, but an idle worker is not", () => {
  const { stuck } = runProcesses((sim) => {
    const lock = sim.resource("lock");
    const jobs = sim.channel("jobs");
    function* greedy() {
      yield* lock.acquire();
      yield* lock.acquire();
    }
    sim.spawn(jobs.take());
    sim.spawn(function* parent() {
      yield* sim.spawn(greedy());
    });
  });
  assert.equal(
    stuck,
    "there is a deadlock: the process greedy waits forever for a slot of lock; the process greedy took it, and waits for a slot of lock",
  );
  assert.equal(runProcesses((sim) => void sim.spawn(sim.channel("jobs").take())).stuck, undefined);
});
