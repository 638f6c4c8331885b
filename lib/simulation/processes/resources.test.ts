import assert from "node:assert/strict";
import { test } from "node:test";
import { runProcesses } from "../../scenario/processes.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import type { ResourceOptions } from "./resources.ts";

interface Job {
  readonly name: string;
  readonly priority?: number;
}

/** Returns the order in which one server finishes jobs that all arrive at the start. A rejected job has a minus sign. */
function served(jobs: readonly Job[], options: ResourceOptions<Job> = {}): string {
  const log: string[] = [];
  runProcesses((sim) => {
    const server = sim.resource("server", 1, options);
    for (const job of jobs)
      sim.spawn(function* () {
        log.push((yield* server.use(1, job)) ? job.name : `-${job.name}`);
      });
  });
  return log.join("");
}

const jobs = [..."abcde"].map((name) => ({ name }));

test("a queue follows its order, priorities, limit, and custom positions", () => {
  const ranked = jobs.map((job, i) => ({ ...job, priority: [0, 2, 1, 2, 1][i] }));
  assert.equal(served(jobs), "abcde");
  assert.equal(served(jobs, { order: "lifo" }), "aedcb");
  assert.equal(served(ranked), "acebd");
  assert.equal(served(ranked, { order: "lifo" }), "aecdb");
  assert.equal(served(jobs, { limit: 2 }), "-d-eabc");
  assert.equal(served(jobs, { limit: 0 }), "-b-c-d-ea");
  assert.equal(served(jobs, { enqueue: (_, queue) => Math.min(1, queue.length) }), "abedc");
  assert.equal(served(jobs, { dequeue: (queue) => Math.min(1, queue.length - 1) }), "acdeb");
});

test("jobs share the slots of a resource, but none runs on more than one", () => {
  const ends: number[] = [];
  runProcesses((sim) => {
    const cores = sim.resource("cores", 2, { order: "shared" });
    for (const work of [1, 1, 1, 4])
      sim.spawn(function* () {
        yield* cores.use(work);
        ends.push(sim.now);
      });
  });
  // Four jobs run at half speed for 2 s. The last one then has 3 s of work left.
  assert.deepEqual(ends, [2, 2, 2, 5]);
});

slow("in random order, each waiting job is equally likely to be next", () => {
  const { own } = runProcesses(function* (sim) {
    const server = sim.resource("server", 1, { order: "random" });
    for (let i = 0; i < 6000; i++) {
      const ended = yield* sim.quorum(
        4,
        [0, 1, 2, 3].map(() => server.use(1)),
      );
      sim.count("second", { job: ended[1].index });
    }
  });
  // The standard deviation is 37.
  for (const job of [1, 2, 3]) assert.ok(Math.abs(own[`second(job=${job})`] - 2000) < 150);
});

test("a resource reports its utilization, queue, waits, and rejections", () => {
  const { own } = runProcesses(function* (sim) {
    const pool = sim.resource("pool", 2, { limit: 1 });
    yield* sim.all([pool.use(2), pool.use(4), pool.use(3), pool.use(9)]);
    yield* sim.sleep(5);
  });
  assert.deepEqual(own, {
    "pool.waiting": 2 / 10,
    "pool.waiting.max": 1,
    "pool.utilization": 9 / 20,
    "pool.wait": 2 / 3,
    "pool.rejected": 1 / 4,
  });
});

test("a timeout leaves the queue or frees the slot, and added slots serve the queue at once", () => {
  const log: unknown[] = [];
  runProcesses(function* (sim) {
    const pool = sim.resource("pool");
    yield* sim.all([sim.within(2, pool.use(10)), sim.within(1, pool.use(10))]);
    log.push(sim.now, pool.busy, pool.waiting);
    const both = sim.spawn(sim.all([pool.use(10), pool.use(() => sim.sleep(10))]));
    yield* sim.sleep(1);
    pool.slots = 2;
    yield* both;
    log.push(sim.now);
  });
  assert.deepEqual(log, [2, 0, 0, 13]);
});

test("a full channel makes put wait and offer fail, and keeps the order of its items", () => {
  const log: unknown[] = [];
  const { own } = runProcesses(function* (sim) {
    const pipe = sim.channel<number>("pipe", { limit: 1 });
    sim.spawn(function* () {
      for (const item of [1, 2, 3]) yield* pipe.put(item);
      log.push(`all put at ${sim.now}`, pipe.offer(4));
    });
    for (let i = 0; i < 3; i++) {
      yield* sim.sleep(1);
      log.push(yield* pipe.take());
    }
  });
  assert.deepEqual(log, [1, 2, "all put at 2", false, 3]);
  assert.equal(own["pipe.waiting"], 5 / 3);
});

test("slots that are unlimited for a while have no utilization, and a limit from the start has its own", () => {
  const utilizationWith = (first: number, later: number, from: number): number =>
    runProcesses(function* (sim) {
      const road = sim.resource("road", first);
      sim.spawn(road.use(8));
      yield* sim.sleep(from);
      road.slots = later;
      yield* sim.sleep(8 - from);
    }).own["road.utilization"];
  assert.deepEqual(
    [utilizationWith(Infinity, 0, 4), utilizationWith(Infinity, 2, 4), utilizationWith(2, Infinity, 4)],
    [0, 0, 0],
  );
  assert.equal(utilizationWith(Infinity, 4, 0), 0.25);
});
