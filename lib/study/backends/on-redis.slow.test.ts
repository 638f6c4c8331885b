/** Tests that the Redis backend gives the same results as threads, and that it reports failures clearly. */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import type { StudyTask } from "../../measure/estimation/task.ts";
import { raft } from "../../protocols/builders.ts";
import { runRetrying } from "../../runs/executor.ts";
import { connectRedis, redisPackages } from "../../runs/redis/client.ts";
import { announce, deregister } from "../../runs/redis/keys.ts";
import { NO_REDIS, type TestRedis, testRedis } from "../../runs/redis/redis.fixture.ts";
import { onRedis } from "../../runs/redis/redis.ts";
import { serveRedis } from "../../runs/redis/worker.ts";
import { study } from "../study.ts";

const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.001 }) });
const load = study({ system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: [100, 200, 300] });
const asked = { seed: 7, operations: 300, progress: false } as const;

/**
 * Runs the study, and returns its rows and warnings.
 *
 * @param said called for each warning
 */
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

describe("a study on the Redis backend", { skip: NO_REDIS }, () => {
  let redis: TestRedis;
  before(async () => {
    redis = await testRedis("sesame");
  });
  after(() => redis.end());

  /** Runs an in-process worker for the duration of `work`. */
  async function withWorker<Result>(work: () => Promise<Result>): Promise<Result> {
    const stop = new AbortController();
    const serving = serveRedis(redis.url, {
      threads: 1,
      modules: ["lib/study/backends/worker"],
      signal: stop.signal,
    });
    try {
      return await work();
    } finally {
      stop.abort();
      await serving;
    }
  }

  test("waits for the first worker, gives the same rows as threads, and reuses finished runs", async () => {
    const { rows } = await run("threads");
    let begun: ReturnType<typeof run> | undefined;
    await new Promise<void>((said) => {
      begun = run(redis.url, {}, said);
    });
    const { rows: remote, lines } = await withWorker(() => begun as ReturnType<typeof run>);
    assert.equal(remote, rows);
    const at = redis.url.replace(":sesame@", "");
    assert.deepEqual(lines, [
      `study: no workers are connected to ${at}; to start one, run this in a project that has Protolab installed: npx protolab worker --redis ${at}`,
    ]);
    // No worker is running, so the results must come from Redis.
    assert.equal((await run(redis.url)).rows, rows);
  });

  test("does not use workers of a different version, and warns about them", async () => {
    const { client, end } = await connectRedis("test", redis.url, redisPackages("test"));
    await announce(client, "old", { codes: ["worker-old"], jobs: 8 });
    const stop = new AbortController();
    const { rows, lines } = await run(redis.url, { seed: 8, signal: stop.signal }, () =>
      setTimeout(() => stop.abort(), 1000),
    );
    assert.equal(rows, "[]");
    assert.match(
      lines.join("\n"),
      /^study: all workers at \S+ run a different version of Protolab; waiting for one with this version/,
    );
    assert.deepEqual(await client.keys("protolab:*:wait"), []);
    await deregister(client, "old");
    end();
  });

  test("reports a wrong password or an unreachable server in one line", async () => {
    const wrong = redis.url.replace("sesame", "simsim");
    await assert.rejects(run(wrong), {
      name: "DataError",
      message: /^study: redis:\/\/127\.0\.0\.1:\d+ requires a valid password \(\S+\), got WRONGPASS$/,
    });
    const none = await testRedis();
    await none.end();
    await assert.rejects(run(none.url), {
      name: "DataError",
      message: /^study: redis:\/\/127\.0\.0\.1:\d+ must be a reachable Redis server, got ECONNREFUSED$/,
    });
  });

  test("fails if Redis stays unreachable", async () => {
    const lines: string[] = [];
    const place = await onRedis(redis.url, studyRuns, (line) => lines.push(line), 300);
    const task = { kind: "measure", point: "{}", first: 0, seeds: [1] } as unknown as StudyTask;
    const lost = assert.rejects(runRetrying(place, studyRuns, task), {
      name: "WorkerError",
      message: /^study: redis:\/\/127\.0\.0\.1:\d+ did not respond; gave up after 0\.3 s$/,
    });
    await redis.kill();
    await lost;
    await place.close();
    await redis.start();
    // One warning for the missing worker, and one for the lost connection.
    assert.equal(lines.length, 2, lines.join("\n"));
  });

  test("recovers after Redis loses all its data", async () => {
    const { rows } = await run("threads", { seed: 9 });
    let begun: ReturnType<typeof run> | undefined;
    await new Promise<void>((said) => {
      begun = run(redis.url, { seed: 9 }, said);
    });
    await redis.kill();
    await redis.start();
    const { rows: remote, lines } = await withWorker(() => begun as ReturnType<typeof run>);
    assert.equal(remote, rows);
    assert.match(lines.join("\n"), /connection to \S+ lost; retrying for 60 s\nstudy: reconnected/);
  });
});

test("an unknown backend is rejected with a list of valid ones", async () => {
  await assert.rejects(run("moon"), {
    name: "UsageError",
    message: 'study: the "on" option must be threads, redis://HOST:PORT or rediss://HOST:PORT, got "moon"',
  });
});
