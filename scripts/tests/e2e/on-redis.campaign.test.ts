/**
 * Checks that sweeps on a Redis queue match a single-threaded run, even if workers or the sweep itself are
 * killed.
 */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { sized, thorough } from "../../../lib/cases.fixture.ts";
import { randomStreams } from "../../../lib/core/random/random.ts";
import { connectRedis, redisPackages } from "../../../lib/runs/redis/client.ts";
import { NO_REDIS, type TestRedis, testRedis } from "../../../lib/runs/redis/redis.fixture.ts";
import { endOf, startCommand, writeStudy } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab on redis "));
after(() => rmSync(folder, { recursive: true, force: true }));
process.env["PROTOLAB_BROWSER"] = "none";

const POINTS = sized(6, 40);
const REPLICATIONS = 5;
const study = writeStudy(
  join(folder, "study.mts"),
  `Array.from({ length: ${POINTS} }, (_, i) => 10 + i)`,
  "operations: 20000",
);
/** Number of tasks in the study. Each run is long enough to be a task of its own. */
const TASKS = POINTS * REPLICATIONS;

const rowsIn = (name: string): string =>
  JSON.stringify(
    (JSON.parse(readFileSync(join(folder, name, "result.json"), "utf8")) as { rows: unknown }).rows,
  );

/** Starts the sweep as a child process, with its output in the folder `name`. */
function sweep(seed: number, name: string, ...more: readonly string[]): ChildProcess {
  const child = startCommand(["sweep", study, "--seed", `${seed}`, "--out", join(folder, name), ...more]);
  child.stderr?.resume();
  child.stdout?.resume();
  return child;
}

async function onOneThread(seed: number): Promise<string> {
  const name = `thread-${seed}`;
  assert.equal(await endOf(sweep(seed, name, "--workers", "1")), 0);
  return rowsIn(name);
}

describe("sweeps on a Redis queue", { skip: NO_REDIS }, () => {
  let redis: TestRedis;
  const running = new Map<ChildProcess, Promise<number | null>>();
  /** The standard error of all workers, which explains an unexpected exit code. */
  let said = "";
  before(async () => {
    redis = await testRedis();
  });
  after(async () => {
    for (const child of running.keys()) child.kill("SIGKILL");
    await redis.end();
  });

  const startWorker = (): ChildProcess => {
    const child = startCommand(["worker", "--redis", redis.url, "--workers", "1"]);
    child.stdout?.resume();
    child.stderr?.on("data", (text) => {
      said += text;
    });
    running.set(child, endOf(child));
    return child;
  };

  /** Returns the keys of the results stored in Redis. */
  async function results(): Promise<string[]> {
    const { client, end } = await connectRedis("test", redis.url, redisPackages("test"));
    const keys = await client.keys("protolab:result:*");
    end();
    return keys;
  }

  thorough("the results are unchanged when one of three workers dies", async () => {
    const first = startWorker();
    startWorker();
    startWorker();
    const child = sweep(1, "three", "--on", redis.url);
    while ((await results()).length < TASKS / 4 && child.exitCode === null) await wait(100);
    assert.equal(child.exitCode, null, "the sweep had ended before its worker was killed");
    first.kill("SIGKILL");
    assert.equal(await endOf(child), 0);
    assert.equal(rowsIn("three"), await onOneThread(1));
    assert.equal((await results()).length, TASKS);
    for (const one of running.keys()) one.kill("SIGINT");
    const codes = await Promise.all(running.values());
    assert.deepEqual(codes, [null, 130, 130], `${codes}\n${said}`);
    running.clear();
  });

  test("Ctrl-C on a worker requeues its jobs, and Ctrl-C on the sweep removes them", async () => {
    const long = writeStudy(join(folder, "long.mts"), "[10, 20]", "operations: 1000000");
    const worker = startWorker();
    const child = startCommand(["sweep", long, "--seed", "1", "--on", redis.url]);
    const ends = endOf(child);
    const { client, end } = await connectRedis("test", redis.url, redisPackages("test"));
    const jobs = async (state: string): Promise<number> => {
      const keys = await client.keys(`protolab:worker-*:${state}`);
      return (await Promise.all(keys.map((key) => client.llen(key)))).reduce((sum, count) => sum + count, 0);
    };
    const all = 2 * REPLICATIONS;
    while ((await jobs("active")) === 0 || (await jobs("active")) + (await jobs("wait")) < all)
      await wait(50);
    worker.kill("SIGINT");
    assert.equal(await running.get(worker), 130);
    running.delete(worker);
    assert.deepEqual([await jobs("active"), await jobs("wait")], [0, all]);
    child.kill("SIGINT");
    assert.equal(await ends, 130);
    assert.equal(await jobs("wait"), 0);
    end();
  });

  test("no result is lost or duplicated when the sweep and workers are killed at random times", async () => {
    const random = randomStreams(26).stream("kills");
    const workers = [startWorker(), startWorker()];
    const before = (await results()).length;
    let seed = 2;
    const begin = (): ChildProcess =>
      sweep(seed, `killed-${seed}`, "--on", redis.url, "--journal", join(folder, `${seed}.journal`));
    const finished: number[] = [];
    let child = begin();
    /** Waits until the first sweep has one more fifth of its results, so that each kill interrupts it. */
    const progress = async (kills: number): Promise<void> => {
      const goal = before + ((kills + 1) * TASKS) / 5;
      while ((await results()).length < goal && child.exitCode === null) await wait(100);
    };
    for (let kills = 0; kills < sized(3, 20);) {
      await (sized(true, false) ? progress(kills) : wait(500 + random.integer(4000)));
      if (child.exitCode !== null) {
        assert.equal(child.exitCode, 0);
        finished.push(seed++);
        child = begin();
        continue;
      }
      const victim = sized(kills, random.integer(3));
      const killed = victim === 2 ? child : workers[victim];
      killed.kill("SIGKILL");
      if (victim === 2) child = begin();
      else workers[victim] = startWorker();
      kills++;
    }
    assert.equal(await endOf(child), 0);
    finished.push(seed);
    for (const one of finished) {
      assert.equal(rowsIn(`killed-${one}`), await onOneThread(one), `seed ${one}`);
      const lines = readFileSync(join(folder, `${one}.journal`), "utf8").split("\n");
      const keys = lines.filter((line) => /^[\w-]{43} /.test(line)).map((line) => line.slice(0, 43));
      assert.deepEqual([keys.length, new Set(keys).size], [TASKS, TASKS], `journal of seed ${one}`);
    }
    assert.equal((await results()).length - before, TASKS * finished.length);
  });
});
