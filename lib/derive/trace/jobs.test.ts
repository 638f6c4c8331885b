import assert from "node:assert/strict";
import { test } from "node:test";
import { screenedFor, subjectFor } from "../structures.fixture.ts";
import { allResultsOf, type Job, type JobBackend, resultsOf, runJob } from "./jobs.ts";
import type { Screened } from "./screening.ts";

/** Doubles a number, and counts that many events. */
const DOUBLING: Job<[number], number> = {
  name: "doubling",
  run({ subject }, value) {
    if (value < 0) throw new Error(`got ${value}`);
    subject.spent.events += value;
    return 2 * value;
  },
};

/** Returns a subject on a backend where each job takes less time than the one before, and the list of begun jobs. */
function onWorkers(workers: number): [Screened, unknown[]] {
  const subject = subjectFor();
  const begun: unknown[] = [];
  const backend: JobBackend = {
    workers,
    async run(job) {
      for (let turns = 200 - 20 * begun.push(...structuredClone(job).given); turns > 0; turns--) await null;
      return runJob(DOUBLING, subject.protocol, job);
    },
  };
  return [screenedFor({ ...subject, backend }), begun];
}

test("results come in order, and jobs that began ahead of an early stop spend nothing", async () => {
  for (const [workers, expected] of [
    [1, [1, 2]],
    [3, [1, 2, 3, 4, -5]],
  ] as const) {
    const [screened, begun] = onWorkers(workers);
    const taken: unknown[] = [];
    for await (const result of resultsOf(DOUBLING, screened, [[1], [2], [3], [4], [-5], [6]]))
      if (taken.push(...result) === 4) break;
    assert.deepEqual([taken, screened.subject.spent.events, begun], [[0, 2, 1, 4], 3, expected]);
  }
});

test("the error is that of the first job in the list, with or without workers", async () => {
  for (const screened of [onWorkers(4)[0], screenedFor()])
    await assert.rejects(allResultsOf(DOUBLING, screened, [[1], [-2], [-3]]), /got -2/);
});
