/** Tests that stored runs are reused only for the same task and code, and that damage is harmless. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, test } from "node:test";
import { isUnchangedSince, workerBundle } from "./code/worker-bundle.ts";
import { inThisThread } from "./executor.ts";
import { prune, reusing } from "./reuse.ts";
import { runInParts } from "./run-in-parts.ts";
import type { Outcomes, Task, Work } from "./task.ts";

const root = mkdtempSync(join(tmpdir(), "protolab-reuse-"));
after(() => rmSync(root, { recursive: true }));
const task: Task = { kind: "measure", point: "rate=1", first: 0, seeds: [1, 2] };

/** Returns a function that runs a task through a new folder, and the number of tasks that really ran. */
function counted(): {
  readonly folder: string;
  readonly ran: () => number;
  readonly work: Work<Task, number[]>;
  readonly run: (given: Task, code?: string) => Promise<Outcomes<number[]>>;
} {
  const folder = mkdtempSync(join(root, "runs-"));
  let ran = 0;
  const work: Work<Task, number[]> = {
    module: "m",
    name: "run",
    where: "test",
    run: ({ seeds }) => {
      ran++;
      return seeds.map((seed) =>
        seed < 0
          ? { is: "error", name: "DomainError", message: "wrong" }
          : seed === 0
            ? { is: "limit", message: "too long" }
            : { is: "done", value: [seed / 3, Number.NaN] },
      );
    },
  };
  return {
    folder,
    ran: () => ran,
    work,
    run: (given, code = "a") => reusing(inThisThread, folder, code).run(work, given),
  };
}

test("a task runs again only if its contents or the simulator's code change", async () => {
  const { ran, run } = counted();
  const fresh = await run(task);
  assert.deepEqual(await run(task), fresh);
  assert.equal(ran(), 1);
  await run({ ...task, seeds: [1, 3] });
  await run({ ...task, code: "another protocol" } as Task);
  await run(task, "b");
  assert.equal(ran(), 4);
});

test("a damaged file and a failed run are not reused", async () => {
  const { folder, ran, run } = counted();
  const fresh = await run(task);
  const file = join(folder, readdirSync(folder)[0]);
  const bytes = readFileSync(file);
  bytes[bytes.length - 12] ^= 1;
  writeFileSync(file, bytes);
  assert.deepEqual(await run(task), fresh);
  for (const _ of [1, 2]) await run({ ...task, seeds: [-1] });
  assert.equal(ran(), 4);
});

test("a study that grows long enough for another worker function still reuses its runs", async () => {
  const { folder, ran, run, work } = counted();
  await run(task);
  await reusing(inThisThread, folder, "a").run({ ...work, name: "runLong" }, task);
  assert.equal(ran(), 1);
});

test("a run that exceeded a limit is reused, but fuzzing and code that reads its environment are not", async () => {
  const { ran, run } = counted();
  const twice = async (given: object): Promise<number> => {
    const before = ran();
    for (const _ of [1, 2]) await run({ ...task, ...given });
    return ran() - before;
  };
  assert.equal(await twice({ seeds: [0] }), 1);
  assert.equal(await twice({ code: "function process(request) { return request.lastUpdate; }" }), 1);
  assert.equal(await twice({ kind: "walks" }), 2);
  assert.equal(await twice({ code: 'const spec = { process: "a", meaning: "each process sends" };' }), 1);
  for (const code of [
    "process.env.DELAY",
    "const { env } = process;",
    "globalThis.delay",
    "Date.now()",
    "process?.env?.DELAY",
    "(process ?? {}).env",
    "read(process)",
    'require("node:process")',
    "performance?.now()",
    'Math["random"]()',
    "import.meta.env.DELAY",
  ])
    assert.equal(await twice({ code }), 2, code);
});

test("a job that runs in batches is stored as a whole", async () => {
  const { folder, ran, work } = counted();
  const job = { ...task, kind: "election", seeds: Array.from({ length: 50 }, (_, i) => i + 1) };
  const executor = reusing(inThisThread, folder, "a");
  const fresh = await runInParts(executor, work, job);
  const batches = ran();
  const reports = [] as number[];
  assert.deepEqual(await runInParts(executor, work, job, { finished: (runs) => reports.push(runs) }), fresh);
  assert.deepEqual([ran(), reports, readdirSync(folder).length], [batches, [50], 1]);
  await runInParts(executor, { ...work, name: "another" }, job);
  assert.equal(readdirSync(folder).length, 2);
});

test("a change to a source gives a new code version, which a process that is older must not use", () => {
  const { folder } = counted();
  const entry = join(folder, "entry.ts");
  const part = join(folder, "protocol.ts");
  const versions = [1, 2].map((quorum) => {
    writeFileSync(entry, 'export { quorum } from "./protocol.ts";');
    writeFileSync(part, `export const quorum = ${quorum};`);
    utimesSync(entry, 1, 1);
    utimesSync(part, 100, 100);
    return basename(workerBundle(entry, join(folder, String(quorum))) ?? "");
  });
  assert.notEqual(versions[0], versions[1]);
  const cache = join(folder, "2");
  assert.deepEqual(
    [isUnchangedSince(entry, 200_000, cache), isUnchangedSince(entry, 50_000, cache)],
    [true, false],
  );
});

test("pruning deletes the least recently used files", () => {
  const { folder } = counted();
  for (const [i, name] of ["c", "a", "d", "b"].entries()) {
    writeFileSync(join(folder, name), "0123456789");
    utimesSync(join(folder, name), i + 1, i + 1);
  }
  prune(folder, 40);
  assert.equal(readdirSync(folder).length, 4);
  prune(folder, 39);
  assert.deepEqual(readdirSync(folder), ["b"]);
});
