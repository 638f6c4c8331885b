/** Tests the messages of studies and workers when Redis is reachable but rejects their commands. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import type { StudyTask } from "../../measure/estimation/task.ts";
import { raft } from "../../protocols/builders.ts";
import { runRetrying } from "../../runs/executor.ts";
import { type Connection, connectRedis, redisPackages } from "../../runs/redis/client.ts";
import { NO_REDIS, type TestRedis, testRedis } from "../../runs/redis/redis.fixture.ts";
import { onRedis } from "../../runs/redis/redis.ts";
import { serveRedis } from "../../runs/redis/worker.ts";
import { study } from "../study.ts";

const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.001 }) });
const load = study({ system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: [100, 200] });
const asked = { seed: 7, operations: 300, progress: false } as const;

/** Runs `work` with a Redis server that has the given settings, and with an admin connection to it. */
async function withRedis<Result>(
  settings: readonly string[],
  work: (redis: TestRedis, admin: Connection["client"]) => Promise<Result>,
): Promise<Result> {
  const redis = await testRedis("", settings);
  const { client, end } = await connectRedis("test", redis.url, redisPackages("test"));
  try {
    return await work(redis, client);
  } finally {
    end();
    await redis.end();
  }
}

/** Asserts that both a study and a worker fail at startup with the given message. */
async function refuseToBegin(url: string, words: string): Promise<void> {
  const shown = url.replace(/\/\/.*@/, "//");
  const refusal = (who: string) => ({
    name: "DataError",
    message: `${who}: ${shown} rejected a command: ${words}`,
  });
  await assert.rejects(load.run({ ...asked, on: url, warn: assert.fail }), refusal("study"));
  const options = {
    threads: 1,
    modules: ["lib/study/backends/worker"],
    signal: AbortSignal.timeout(120_000),
  };
  await assert.rejects(serveRedis(url, options), refusal("worker"));
}

describe("a Redis server that rejects commands", { skip: NO_REDIS }, () => {
  test("out of memory at startup", () =>
    withRedis(["--maxmemory", "1mb"], async (redis, admin) => {
      await admin.set("much", "x".repeat(200_000)).catch(() => {});
      const words = "OOM command not allowed when used memory > 'maxmemory'";
      await refuseToBegin(redis.url, `${words}; free memory on the server, or raise maxmemory`);
      assert.deepEqual(await admin.keys("protolab:*"), []);
    }));

  test("a read-only replica", () =>
    withRedis([], (primary) =>
      withRedis(["--replicaof", "127.0.0.1", new URL(primary.url).port], async (redis, admin) => {
        while (!/master_link_status:up/.test(await admin.info("replication"))) await wait(50);
        const words = "READONLY You can't write against a read only replica";
        await refuseToBegin(
          redis.url,
          `${words}; this server is a replica, so use the address of the primary`,
        );
      }),
    ));

  test("a Redis Cluster, with and without assigned slots", () =>
    withRedis(["--cluster-enabled", "yes"], async (redis, admin) => {
      const help = "Redis Cluster is not supported, so use a standalone server";
      await refuseToBegin(redis.url, `CLUSTERDOWN Hash slot not served; ${help}`);
      await admin.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      while (!/cluster_state:ok/.test(String(await admin.call("CLUSTER", "INFO")))) await wait(50);
      await refuseToBegin(redis.url, `CROSSSLOT Keys in request don't hash to the same slot; ${help}`);
    }));

  test("a user who lacks permission for INFO or for the keys", () =>
    withRedis([], async (redis, admin) => {
      const as = (user: string): string => redis.url.replace("//", `//${user}:pass@`);
      await admin.call("ACL", "SETUSER", "some", "on", ">pass", "~*", "+@all", "-info");
      await refuseToBegin(
        as("some"),
        "NOPERM this user has no permissions to run the 'info' command; grant the permission: ACL SETUSER some +info",
      );
      await admin.call("ACL", "SETUSER", "other", "on", ">pass", "~other:*", "+@all");
      await refuseToBegin(
        as("other"),
        "NOPERM this user has no permissions to access one of the keys used as arguments; grant access to the keys: ACL SETUSER other ~protolab:*",
      );
      await admin.call("ACL", "SETUSER", "other", "resetkeys", "~protolab:*", "-@admin");
      const lines: string[] = [];
      await (await onRedis(as("other"), studyRuns, (line) => lines.push(line))).close();
      assert.match(lines.join("\n"), /^study: no workers are connected to \S+; to start one, .*$/);
    }));

  test("running out of memory later warns once, and the study either recovers or times out", () =>
    withRedis([], async (redis, admin) => {
      const lines: string[] = [];
      const said: string[] = [];
      const stop = new AbortController();
      const serving = serveRedis(redis.url, {
        threads: 1,
        modules: ["lib/study/backends/worker"],
        signal: stop.signal,
        say: (line) => said.push(line),
      });
      while (said.length === 0) await wait(20);
      const place = await onRedis(redis.url, studyRuns, (line) => lines.push(line));
      await admin.config("SET", "maxmemory", "1");
      while (lines.length === 0 || said.length < 2) await wait(50);
      const before = /total_commands_processed:(\d+)/;
      const count = async (): Promise<number> => Number(before.exec(await admin.info())?.[1]);
      const begun = await count();
      await wait(1000);
      assert.ok((await count()) - begun < 100, "commands per second while Redis rejects writes");
      await admin.config("SET", "maxmemory", "0");
      while (lines.length < 2) await wait(50);
      await place.close();
      const last: string[] = [];
      const brief = await onRedis(redis.url, studyRuns, (line) => last.push(line), 1000);
      await admin.config("SET", "maxmemory", "1");
      const task = { kind: "measure", point: "{}", first: 0, seeds: [1] } as unknown as StudyTask;
      await assert.rejects(runRetrying(brief, studyRuns, task), {
        name: "WorkerError",
        message:
          /^study: redis:\S+ rejected a command: OOM .*; free memory on the server, or raise maxmemory; gave up after 1 s$/,
      });
      await brief.close();
      stop.abort();
      await serving;
      const at = redis.url;
      const words = `${at} rejected a command: OOM command not allowed when used memory > 'maxmemory'; free memory on the server, or raise maxmemory; retrying`;
      assert.deepEqual(lines, [`study: ${words} for 60 s`, `study: ${at} is accepting jobs again`]);
      assert.deepEqual(last, [`study: ${words} for 1 s`]);
      assert.deepEqual(said.slice(1), [`${words} every 5 s`]);
    }));

  test("an eviction policy that can delete queued work causes a warning", () =>
    withRedis(["--maxmemory-policy", "allkeys-lru"], async ({ url }) => {
      const lines: string[] = [];
      const place = await onRedis(url, studyRuns, (line) => lines.push(line));
      await place.close();
      assert.match(lines[0], /^study: \S+ evicts keys when .* CONFIG SET maxmemory-policy noeviction$/);
    }));
});
