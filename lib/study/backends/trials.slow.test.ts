/** The trials behind the warning about the transport run wherever a study's runs do. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import type { StudyRow } from "../../results/row.ts";
import { type Executor, inThisThread, NotDoneError } from "../../runs/executor.ts";
import { recallJournals } from "../../runs/journal.ts";
import { NO_REDIS, testRedis } from "../../runs/redis/redis.fixture.ts";
import { serveRedis } from "../../runs/redis/worker.ts";
import { reusing } from "../../runs/reuse.ts";
import { closeWorkers, codeOf } from "../../runs/threads.ts";
import { builtStudy } from "../../scenario/built-study.fixture.ts";
import type { Operation } from "../../simulation/context.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-trials-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);

const LARGE = { nodes: 5, rtt: "14ms", egress: "100Mbit/s", payload: "100KiB" };
const OPTIONS = { seed: 1, runs: 5, operations: 200, warmUp: 20, progress: false } as const;
const sweep = builtStudy("raft", LARGE).sweep({ rate: [5, 6] });
const NOWHERE: Executor = { workers: 1, run: (_, { kind }) => Promise.reject(new NotDoneError(kind)) };

const isWarned = ({ warnings }: Pick<StudyRow, "warnings">): boolean =>
  warnings.some(({ code }) => code === "ideal-transport");

async function assertWarned(result: Promise<{ readonly rows: readonly StudyRow[] }>): Promise<void> {
  assert.deepEqual((await result).rows.map(isWarned), [true, true]);
}

test("the journals of parts that ran on threads contain the trials", async () => {
  const journals = [1, 2].map((part) => join(folder, `${part}.journal`));
  for (const [i, journal] of journals.entries())
    await sweep.run({ ...OPTIONS, workers: 2, journal, part: `${i + 1}/2` });
  const recalled = recallJournals(journals, codeOf(studyRuns));
  assert.equal(recalled.count, 2 * (OPTIONS.runs + 1));
  await assertWarned(sweep.runWith(OPTIONS, () => recalled.over(NOWHERE)));
});

test("trials are reused", async () => {
  for (const executor of [inThisThread, NOWHERE])
    await assertWarned(sweep.runWith(OPTIONS, () => reusing(executor, join(folder, "runs"), "code")));
});

test("trials run on Redis", { skip: NO_REDIS }, async () => {
  const redis = await testRedis("sesame");
  const stop = new AbortController();
  const serving = serveRedis(redis.url, { threads: 1, modules: [studyRuns.module], signal: stop.signal });
  try {
    await assertWarned(sweep.run({ ...OPTIONS, on: redis.url, warn: () => {} }));
  } finally {
    stop.abort();
    await serving;
    await redis.end();
  }
});

test("the trials of a user's protocol run on threads", async () => {
  const copier = defineProtocol({
    name: "copier",
    answers: "none",
    boot: () => ({}),
    bytes: (message: { kind: "copy" | "copied"; id: number }) => (message.kind === "copy" ? 100_000 : 0),
    request(node: Record<number, Operation>, operation, context) {
      node[operation.id] = operation;
      context.broadcast({ kind: "copy", id: operation.id });
    },
    messages: {
      copy: (_node, { id }, from, context) => context.send(from, { kind: "copied", id }),
      copied(node, { id }, _from, context) {
        if (node[id]) context.reply(node[id], 0);
        delete node[id];
      },
    },
  });
  const { payload: _, ...links } = LARGE;
  const own = builtStudy(copier, links).sweep({ rate: [5, 6] });
  await assertWarned(own.run({ ...OPTIONS, workers: 2 }));
});
