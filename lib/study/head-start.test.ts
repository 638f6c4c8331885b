import assert from "node:assert/strict";
import { test } from "node:test";
import { type Executor, NotDoneError } from "../runs/executor.ts";
import type { Task, Work } from "../runs/task.ts";
import { HeadStart } from "./head-start.ts";

const SEED: Work<Task, number> = {
  module: "",
  name: "seed",
  where: "test",
  run: ({ seeds }) => [{ is: "done", value: seeds[0] }],
};
const taskOf = (seed: number): Task => ({ kind: "measure", point: "", first: 0, seeds: [seed] });

test("a head start fills each worker once, and the sweep repeats none of its runs", async () => {
  const ran: number[] = [];
  const executor: Executor = {
    workers: 2,
    async run(work, task) {
      ran.push(task.seeds[0]);
      return work.run(task);
    },
  };
  const start = new HeadStart();
  const keeping = start.keeping(executor);
  const [first, second, third] = [1, 2, 3].map((seed) => keeping.run(SEED, taskOf(seed)));
  assert.deepEqual(ran, [1, 2]);
  start.end();
  await Promise.all([first, second, assert.rejects(third, NotDoneError)]);
  const resuming = start.resuming(executor);
  for (const seed of [2, 3, 1]) {
    assert.deepEqual(await resuming.run(SEED, taskOf(seed)), [{ is: "done", value: seed }]);
    assert.equal(start.isReplaying, seed === 2);
  }
  assert.deepEqual([ran, start.runs], [[1, 2, 3], 2]);
});
