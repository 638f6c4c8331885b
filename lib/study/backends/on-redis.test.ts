/** The same study on threads and by a queue in Redis, and what a user is told where that cannot be. */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { networks } from "../../core/networks.ts";
import { workload } from "../../core/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import { runRetrying } from "../../runs/executor.ts";
import { NO_REDIS, type TestRedis, testRedis } from "../../runs/redis.fixture.ts";
import { onRedis } from "../../runs/redis.ts";
import { connectRedis, redisPackages } from "../../runs/redis-client.ts";
import { announce, takeLeave } from "../../runs/redis-keys.ts";
import { serveRedis } from "../../runs/redis-worker.ts";
import { replications } from "../estimation/replication.ts";
import type { ReplicationTask } from "../estimation/task.ts";
import { study } from "../study.ts";

const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.001 }) });
const load = study({ system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: [100, 200, 300] });
const asked = { seed: 7, operations: 300, progress: false } as const;

/** Runs the study; what it gives, and the lines that it says. @param said called with each line */
async function run(
  on: string,
  more: object = {},
  said = () => {},
): Promise<{ rows: string; lines: string[] }> {
  const lines: string[] = [];
  const warn = (line: string): void => {
    lines.push(line);
    said();
  };
  const { rows } = await load.run({ ...asked, on, warn, ...more });
  return { rows: JSON.stringify(rows), lines };
}

describe("a study by a queue in Redis", { skip: NO_REDIS }, () => {
  let redis: TestRedis;
  before(async () => {
    redis = await testRedis("sesame");
  });
  after(() => redis.end());

  /** A worker in this process, for as long as something runs. */
  async function withWorker<Result>(work: () => Promise<Result>): Promise<Result> {
    const stop = new AbortController();
    const serving = serveRedis(redis.url, {
      threads: 1,
      modules: ["lib/study/estimation/worker"],
      signal: stop.signal,
    });
    try {
      return await work();
    } finally {
      stop.abort();
      await serving;
    }
  }

  test("gives the bytes that threads give, waits for a first worker, and finds again what is done", async () => {
    const { rows } = await run("threads");
    let begun: ReturnType<typeof run> | undefined;
    await new Promise<void>((said) => {
      begun = run(redis.url, {}, said);
    });
    const { rows: remote, lines } = await withWorker(() => begun as ReturnType<typeof run>);
    assert.equal(remote, rows);
    const at = redis.url.replace(":sesame@", "");
    assert.deepEqual(lines, [
      `study: no worker is at ${at}; start some, in a project that has Protolab installed: npx protolab worker --redis ${at}`,
    ]);
    assert.equal((await run(redis.url)).rows, rows); // nobody is there to work
  });

  test("never goes to a worker of another version, and says so", async () => {
    const { client, end } = await connectRedis("test", redis.url, redisPackages("test"));
    await announce(client, "old", { codes: ["worker-old"], jobs: 8 });
    const signal = AbortSignal.timeout(1000);
    const { rows, lines } = await run(redis.url, { seed: 8, signal });
    assert.equal(rows, "[]");
    assert.match(
      lines.join("\n"),
      /^study: all workers at \S+ are of another version; waiting for one of this/,
    );
    assert.deepEqual(await client.keys("protolab:*:wait"), []);
    await takeLeave(client, "old");
    end();
  });

  test("says in one line that a password is wrong, or no server there", async () => {
    const wrong = redis.url.replace("sesame", "simsim");
    await assert.rejects(run(wrong), {
      name: "DataError",
      message: /^study: redis:\/\/127\.0\.0\.1:\d+ must be given the right password \(\S+\), got WRONGPASS$/,
    });
    const none = await testRedis();
    await none.end();
    await assert.rejects(run(none.url), {
      name: "DataError",
      message: /^study: redis:\/\/127\.0\.0\.1:\d+ must be a Redis that answers, got ECONNREFUSED$/,
    });
  });

  test("gives up where Redis stays away", async () => {
    const lines: string[] = [];
    const place = await onRedis(redis.url, replications, (line) => lines.push(line), 300);
    const task = { kind: "measure", point: "{}", first: 0, seeds: [1] } as unknown as ReplicationTask;
    const lost = assert.rejects(runRetrying(place, replications, task), {
      name: "WorkerError",
      message: /^study: redis:\/\/127\.0\.0\.1:\d+ must be a Redis that answers, got none for 0\.3 s$/,
    });
    await redis.kill();
    await lost;
    await place.close();
    await redis.start();
    assert.equal(lines.length, 2, lines.join("\n")); // no worker; the connection broke
  });

  test("goes on after Redis has lost everything", async () => {
    const { rows } = await run("threads", { seed: 9 });
    let begun: ReturnType<typeof run> | undefined;
    await new Promise<void>((said) => {
      begun = run(redis.url, { seed: 9 }, said);
    });
    await redis.kill();
    await redis.start();
    const { rows: remote, lines } = await withWorker(() => begun as ReturnType<typeof run>);
    assert.equal(remote, rows);
    assert.match(lines.join("\n"), /connection to \S+ broke; trying again for 60 s\nstudy: connected again/);
  });
});

test("a place that does not exist is refused with those that do", async () => {
  await assert.rejects(run("moon"), {
    name: "UsageError",
    message: 'study: on must be threads, redis://HOST:PORT or rediss://HOST:PORT, got "moon"',
  });
});
