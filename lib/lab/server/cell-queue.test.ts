import assert from "node:assert/strict";
import { test } from "node:test";
import type { RunOutcome } from "../messages.ts";
import { CellQueue } from "./cell-queue.ts";

interface Recorded {
  readonly queue: CellQueue;
  readonly ran: string[];
  /** The ids in the queue after each change. */
  readonly states: string[];
  add(ids: string, needs?: readonly string[]): Promise<RunOutcome>;
}

/** Creates a queue in which the cell `fails` fails, `stops` presses Stop, `dies` kills the kernel, and `throws` throws. */
function recorded(): Recorded {
  const ran: string[] = [];
  const states: string[] = [];
  const queue: CellQueue = new CellQueue(
    async ({ id }) => {
      await new Promise(setImmediate);
      ran.push(id);
      if (id === "stops") queue.stop();
      if (id === "dies") queue.cancelWaiting();
      if (id === "throws") throw new Error("no kernel");
      return id !== "fails" && id !== "dies";
    },
    (cells) => states.push(cells.map(({ id }) => id).join(" ")),
  );
  const add = (ids: string, needs: readonly string[] = []): Promise<RunOutcome> =>
    queue.add({ cells: ids.split(" ").map((id) => ({ id, source: "" })), needs });
  return { queue, ran, states, add };
}

test("all cells of all requests wait in one queue, and leave it in order", async () => {
  const { ran, states, add } = recorded();
  assert.deepEqual(await Promise.all([add("a b"), add("a")]), [{ is: "done" }, { is: "done" }]);
  assert.deepEqual(ran, ["a", "b", "a"]);
  assert.deepEqual(states, ["a b", "a b a", "b a", "a", ""]);
});

test("a failure ends its own request, but not the next one", async () => {
  const { queue, ran, add } = recorded();
  const outcomes = await Promise.all([add("a fails b"), add("c")]);
  assert.deepEqual(outcomes, [{ is: "failed", cell: "fails" }, { is: "done" }]);
  await assert.rejects(add("throws d"));
  await add("e");
  assert.deepEqual(ran, ["a", "fails", "c", "throws", "e"]);
  assert.deepEqual(queue.cells, []);
});

test("a request that counts on a queued cell runs only if that cell has succeeded", async () => {
  const { ran, add } = recorded();
  await add("b");
  const outcomes = await Promise.all([add("a fails b"), add("c", ["a"]), add("d", ["a", "b"])]);
  assert.deepEqual(outcomes.slice(1), [{ is: "done" }, { is: "failed", cell: "b" }]);
  assert.deepEqual(ran, ["b", "a", "fails", "c"]);
});

test("Stop cancels all waiting cells, even if the running cell succeeds, but no later request", async () => {
  const { ran, add } = recorded();
  const outcomes = await Promise.all([add("stops"), add("a"), add("b", ["a"])]);
  assert.deepEqual(outcomes, [{ is: "stopped" }, { is: "stopped" }, { is: "stopped" }]);
  assert.deepEqual(await add("c"), { is: "done" });
  assert.deepEqual(ran, ["stops", "c"]);
});

test("a deleted cell is left out, and the end of the kernel cancels the others", async () => {
  const { queue, ran, add } = recorded();
  const outcomes = Promise.all([add("a b dies c"), add("d")]);
  queue.skip("b");
  assert.deepEqual(await outcomes, [{ is: "failed", cell: "dies" }, { is: "stopped" }]);
  assert.deepEqual(ran, ["a", "dies"]);
});
