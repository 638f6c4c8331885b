/** Tests batched execution: seed order, batch sizes, and the handling of failures. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { runConcurrently } from "./concurrency.ts";
import type { Executor } from "./executor.ts";
import { runInParts } from "./run-in-parts.ts";
import type { Outcomes, Task, Work } from "./task.ts";

const FAILS = 1000;
const work: Work<Task, number> = {
  module: "",
  name: "",
  where: "test",
  run: ({ seeds }) => {
    const outcomes = seeds.map((seed) =>
      seed < FAILS
        ? ({ is: "done", value: 2 * seed } as const)
        : ({ is: "error", name: "DomainError", message: `${seed}` } as const),
    );
    const failed = outcomes.findIndex(({ is }) => is === "error");
    return failed < 0 ? outcomes : outcomes.slice(0, failed + 1);
  },
};

const sleep = (milliseconds: number): Promise<void> => new Promise((done) => setTimeout(done, milliseconds));

/** Runs a test with virtual timers and a virtual clock, so that the machine's load cannot change its outcome. */
function inVirtualTime(run: () => Promise<void>): (context: TestContext) => Promise<void> {
  return async ({ mock }) => {
    mock.timers.enable({ apis: ["setTimeout", "Date"] });
    mock.method(performance, "now", () => Date.now());
    const running = run();
    while (await Promise.race([running, setImmediate(true)])) mock.timers.tick(1);
  };
}

/** Returns an executor that takes `milliseconds` per run, plus a little jitter per batch. */
function slow(workers: number, milliseconds: number, sizes: number[] = []): Executor {
  return {
    workers,
    async run(some, task) {
      sizes.push(task.seeds.length);
      await sleep(task.seeds.length * milliseconds + (sizes.length % 3) * 5);
      return some.run(task) as Outcomes<never>;
    },
  };
}

const taskOf = (seeds: readonly number[]): Task => ({ kind: "run", point: "p", first: 0, seeds });
const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

test(
  "every seed runs once, batches grow to about 0.1 s, and outcomes are in order",
  inVirtualTime(async () => {
    const sizes: number[] = [];
    const told: number[] = [];
    const finished = (runs: number) => told.push(runs);
    const outcomes = await runInParts(slow(2, 1, sizes), work, taskOf(upTo(600)), { finished });
    assert.deepEqual(
      outcomes,
      upTo(600).map((seed) => ({ is: "done", value: 2 * seed })),
    );
    assert.equal(told.at(-1), 600);
    // The batcher assumes that three batches queue for two workers. Here they do not, so batches are larger.
    assert.ok(Math.max(...sizes) > 30 && Math.max(...sizes) <= 150, sizes.join(" "));
    assert.ok(sizes.length < 25, sizes.join(" "));
    const long: number[] = [];
    await runInParts(slow(2, 120, long), work, taskOf(upTo(5)));
    assert.deepEqual(long, [1, 1, 1, 1, 1]);
  }),
);

test(
  "the failure with the lowest index is returned, and the remaining seeds are skipped",
  inVirtualTime(async () => {
    const seeds = upTo(400).map((i) => (i === 30 || i === 35 || i === 60 ? FAILS + i : i));
    for (const workers of [1, 3]) {
      const sizes: number[] = [];
      const outcomes = await runInParts(slow(workers, 2, sizes), work, taskOf(seeds));
      assert.equal(outcomes.length, 31);
      assert.deepEqual(outcomes.at(-1), { is: "error", name: "DomainError", message: "1030" });
      assert.ok(sizes.reduce((sum, size) => sum + size, 0) < 400);
    }
  }),
);

test(
  "runConcurrently limits concurrency, starts no job after an error, and waits for running jobs",
  inVirtualTime(async () => {
    let next = 0;
    let running = 0;
    let most = 0;
    const ended: number[] = [];
    const one = async (i: number): Promise<void> => {
      most = Math.max(most, ++running);
      await sleep(i === 0 ? 40 : 5);
      running--;
      if (i === 4) throw new Error(`${i}`);
      ended.push(i);
    };
    await assert.rejects(
      runConcurrently(3, () => (next < 50 ? one(next++) : undefined)),
      { message: "4" },
    );
    assert.deepEqual([running, most], [0, 3]);
    assert.ok(ended.includes(0) && next < 10, `${next} started`);
  }),
);

test("many listeners on one signal cause no leak warning", async () => {
  const warnings: Error[] = [];
  const warned = (warning: Error) => warnings.push(warning);
  process.on("warning", warned);
  const { signal } = new AbortController();
  const executor: Executor = {
    workers: 16,
    async run(some, task, heard) {
      heard?.addEventListener("abort", () => {});
      await sleep(1);
      return some.run(task) as Outcomes<never>;
    },
  };
  await runInParts(executor, work, taskOf(upTo(40)), { signal });
  await sleep(5);
  process.off("warning", warned);
  assert.deepEqual(warnings, []);
});
