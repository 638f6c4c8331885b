/** Tests that products behave as their manuals say, and warn about what is not simulated. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { productListing } from "../../../lib/catalog/products.ts";
import type { ConfigAccount } from "../../../lib/core/spec/origin.ts";
import { settingWarnings } from "../../../lib/measure/diagnosis/setup.ts";
import { primaryBackupLatency } from "../../../lib/models/replication/primary-backup-latency.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { readSystem } from "../../../lib/scenario/systems.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { study } from "../../../lib/study/study.ts";

type Settings = Readonly<Record<string, string | number>>;

const inputOf = (name: string, settings: Settings, faults: readonly string[] = []) =>
  readSystem(
    "test",
    name,
    Object.entries(settings).map((pair) => pair.join("=")),
    faults,
  );

const settingsOf = (name: string, settings: Settings = {}) => inputOf(name, settings).system.settings;

function warningsOf(name: string, settings: Settings, ...faults: string[]): string {
  const { system, workload } = inputOf(name, settings, faults);
  return settingWarnings(system, workload)
    .map(({ message }) => message)
    .join("\n");
}

/** Sends 20 evenly spaced requests per second, and returns what became of them. */
function run(name: string, settings: Settings, faults: readonly string[] = [], operations = 40) {
  const load = { arrivals: "deterministic", rate: "20/s", timeout: "100 s", ...settings };
  const { protocol, system, workload } = inputOf(name, load, faults);
  const { history, outcome } = simulateRun(protocol, system, workload, {
    seed: 1,
    operations,
    history: "keep",
  });
  const rows = [...history].sort((a, b) => a.invoked - b.invoked).slice(0, operations);
  const times = rows.filter((row) => row.outcome === "ok").map((row) => row.completed - row.invoked);
  return {
    counts: outcome as Readonly<Record<string, number>>,
    failed: operations - times.length,
    median: times.sort((a, b) => a - b)[times.length >> 1],
    longest: Math.max(...times),
    slowerThan: (seconds: number): number => times.filter((time) => time > seconds).length,
  };
}

function assertWithin(value: number, low: number, high: number): void {
  assert.ok(value >= low && value <= high, `${value} is not between ${low} and ${high}`);
}

/** These faults come between two requests. */
const SILENT = "crash node=1 at=1.02s";
const KILLED = `${SILENT} killed=true`;

slow("PostgreSQL waits for the standbys that are named, and for none by default", () => {
  const median = (names?: string): number =>
    run("postgres", { rtts: "40 ms,10 ms,20 ms", ...(names && { synchronous_standby_names: names }) }).median;
  assertWithin(median(), 0, 0.002);
  for (const [names, rtt] of [
    ["ANY 1 (*)", 0.01],
    ["any 2 (a, b, c)", 0.02],
    ["ANY 2 (a, b)", 0.04],
    ["*", 0.04],
    ['"a 1", b', 0.04],
    ["FIRST 2 (a, b, c)", 0.04],
    ["s2", 0.01],
    ["pg_standby3, pg_standby1", 0.02],
    ["ANY 1 (s1, s3)", 0.02],
    ["s9, S3", 0.02],
    ["s3, *", 0.02],
    ["FIRST 2 (db-3, db-2)", 0.02],
    ["node4, node3, node2", 0.04],
  ] as const)
    assertWithin(median(names), rtt, rtt + 0.002);
  assert.throws(() => median("ANY 1 (a b)"), /synchronous_standby_names must look like/);
  assert.throws(() => median("s4"), /must name at least 1 of the 3 backups, got s4/);
  assert.equal(settingsOf("postgres", { acks: 2 }).mode, "semi-synchronous");
});

test("the latency model waits for the same standbys as PostgreSQL", () => {
  for (const [names, rtt] of [
    ["ANY 1 (*)", 0.01],
    ["*", 0.04],
    ["s3", 0.02],
    ["ANY 1 (s1, s3)", 0.02],
    ["FIRST 2 (s3, s2, s1)", 0.02],
  ] as const) {
    const given = { rtts: "40 ms,10 ms,20 ms", rate: "1/s", fsync: "none", synchronous_standby_names: names };
    const { system, workload } = inputOf("postgres", given);
    const inputs = primaryBackupLatency.fromSystem?.(system, workload);
    assert.ok(inputs);
    assertWithin(primaryBackupLatency(inputs).commitLatency, rtt, rtt + 0.001);
  }
});

test("PostgreSQL finds a standby by its region, and warns if it has to guess", () => {
  const regions = {
    rttMatrix: "data/published/wan_rtt_aws14.csv",
    place: "us-east-1=1,us-west-1=1,eu-west-1=1",
    fsync: "1 ms",
  };
  const named = (names: string): Settings => ({ ...regions, synchronous_standby_names: names });
  assert.equal(settingsOf("postgres", named("eu_west_1")).backups, "2");
  for (const names of ["eu_west_1", "s2", "ANY 1 (a, b)"])
    assert.equal(warningsOf("postgres", named(names)), "");
  assert.match(warningsOf("postgres", named("a, s1")), /assumed that a is node 2;/);
  assert.match(warningsOf("postgres", named("db2")), /assumed that db2 is node 2;/);
});

test("PostgreSQL replaces a killed standby at once, and a silent one after wal_sender_timeout", () => {
  const longest = (fault: string, names = "a, b"): number =>
    run("postgres", { synchronous_standby_names: names, wal_sender_timeout: "3s" }, [fault]).longest;
  assertWithin(longest(KILLED), 0, 0.05);
  assertWithin(longest(SILENT), 2.8, 3.1);
  assertWithin(longest(`${KILLED} lasts=5s`, "a"), 4.9, 5.2);
});

test("PostgreSQL needs no standby to commit, and promotes none", () => {
  assert.equal(run("postgres", {}, [SILENT, "crash node=2 at=1s"]).failed, 0);
  const crash = "crash node=0 at=1.02s lasts=1s";
  const { failed, counts } = run("postgres", { clients: "node 1", timeout: "0.1 s" }, [crash], 80);
  assert.deepEqual([failed, counts.leader, counts.epoch], [20, 0, 0]);
  assert.match(warningsOf("postgres", {}, crash), /PostgreSQL has no automatic failover/);
  assert.doesNotMatch(warningsOf("postgres", { failoverTimeout: "30 s" }, crash), /automatic failover/);
  assert.equal(warningsOf("postgres", { fsync: "1 ms" }, SILENT), "");
});

slow("fsync describes the disk, and the product decides whether a request waits for it", () => {
  const writes = (name: string, settings: Settings): number =>
    Math.floor(run(name, { fsync: "20 ms", rate: "5/s", ...settings }, [], 10).median / 0.02);
  const standby = { synchronous_standby_names: "ANY 1 (*)" };
  const levels = ["false", "local", "remote_write", "ON", "remote_apply"];
  assert.deepEqual(
    levels.map((level) => writes("postgres", { ...standby, synchronous_commit: level })),
    [0, 1, 1, 2, 2],
  );
  assert.equal(writes("postgres", { synchronous_commit: "off", machine: "node 0: fsync=20 ms" }), 0);
  const always = { sync_interval: "always" };
  assert.deepEqual(
    [{}, { sync_interval: "10s" }, always, { ...always, storage: "memory" }].map((one) =>
      writes("nats", one),
    ),
    [0, 0, 1, 0],
  );
  assert.deepEqual(
    ["yes", "no"].map((forceSync) => writes("zookeeper", { forceSync })),
    [1, 0],
  );
  assert.deepEqual(
    ["yes", "no"].map((appendonly) => writes("redis-sentinel", { appendonly, appendfsync: "always" })),
    [1, 0],
  );
  assert.deepEqual(
    [0, 1].map((readShare) => writes("etcd", { readShare })),
    [1, 0],
  );
  assert.equal(
    warningsOf("nats", { fsync: "5 ms" }),
    "nats: fsync has no effect, because requests do not wait for the disk with sync_interval=2m",
  );
  assertWithin(run("nats", always).median - run("nats", {}).median, 0.00045, 0.00055);
  assert.equal(warningsOf("nats", always), "");
});

test("NATS elects a leader with its own timeouts, and RabbitMQ says that it does not", async () => {
  const crashed = (name: string) =>
    study(
      scenario(name, { clients: "none", measure: "leaderElectedAfterCrash", seed: 1, runs: 5 }, [
        "crash node=0 at=3s",
      ]),
    ).run({ seed: 1, workers: 1 });
  assertWithin((await crashed("nats")).rows[0].measures.leaderElectedAfterCrash?.mean ?? 0, 4, 9);
  assert.match(String((await crashed("rabbitmq")).table()), /the time of a failover is not\s+RabbitMQ's/);
});

slow("nginx passes requests on from a dead server, and tries it again after fail_timeout", () => {
  const { failed, counts } = run("nginx", {}, [KILLED], 600);
  // The server is tried at about 1 s, 12 s, and 23 s.
  assert.deepEqual([failed, counts.attempts - counts.requests], [0, 3]);
  assert.equal(run("nginx", { proxy_next_upstream: "off" }, [KILLED], 600).failed, 3);
  assert.equal(run("nginx", { proxy_next_upstream: "off", max_fails: 0 }, [KILLED]).failed, 10);
  assertWithin(run("nginx", {}, [SILENT]).longest, 60, 60.1);
  assertWithin(run("nginx", { proxy_connect_timeout: "2s" }, [SILENT]).longest, 2, 2.1);
  assertWithin(run("nginx", { proxy_read_timeout: "2s" }, [SILENT]).longest, 60, 60.1);
  assert.equal(run("nginx", {}, [KILLED, "crash node=2 at=1.02s killed=true"]).failed, 20);
});

test("HAProxy without health checks keeps sending requests to a dead server", () => {
  assert.equal(run("haproxy", { check: "off" }, [KILLED], 420).failed, 200);
  // Three failed checks take 4 to 6 s, depending on their phase. The server gets 10 requests per second.
  assertWithin(run("haproxy", {}, [KILLED], 420).failed, 40, 60);
});

test("HAProxy retries a connection that times out, on another server if it may redispatch", () => {
  const timeouts = { "timeout connect": "1s", check: "off" };
  const moved = run("haproxy", { ...timeouts, redispatch: 1 }, [SILENT]);
  assert.equal(moved.failed, 0);
  assertWithin(moved.longest, 1, 1.1);
  assert.equal(run("haproxy", timeouts, [SILENT]).failed, 10);
  assert.equal(run("haproxy", timeouts, [`${SILENT} lasts=2.5s`]).failed, 0);
  // A slow response is not a failed connection.
  const slow = { ...timeouts, serviceTime: "3 s", serviceScv: 0, rate: "0.1/s" };
  for (const workers of [1, 2]) assert.equal(run("haproxy", { ...slow, workers }, [], 4).counts.gaveUp, 0);
  assert.equal(run("haproxy", { ...slow, rate: "1/s" }, [], 8).counts.gaveUp, 0);
  assert.equal(run("haproxy", { ...slow, "timeout-server": "2s" }, [], 4).failed, 4);
});

test("HAProxy's retries count connections, unless retry-on names timeouts", () => {
  const pair = (settings: Settings): unknown[] => {
    const { reconnects, retries } = settingsOf("haproxy", settings);
    return [reconnects, retries];
  };
  assert.deepEqual(
    [
      { retries: 3 },
      { retries: 0, redispatch: "on" },
      { tryTimeout: "1 s" },
      { tryTimeout: "1 s", retries: 1 },
      { tryTimeout: "1 s", retries: 1, "retry-on": "all-retryable-errors" },
    ].map(pair),
    [
      [3, 0],
      [0, 0],
      [3, 0],
      [1, 0],
      [0, 1],
    ],
  );
});

test("HAProxy queues requests beyond maxconn, until the queue's timeout", () => {
  const busy = { nodes: 2, workers: 100, serviceTime: "0.2 s", serviceScv: 0, maxconn: 2 };
  // Two connections serve 10 of the 20 requests per second, so the 40th request waits for 1.9 s.
  assertWithin(run("haproxy", busy).longest, 2.1, 2.2);
  const limited = run("haproxy", { ...busy, "timeout-connect": 500 }, [], 200);
  assertWithin(limited.longest, 0.6, 0.71);
  assertWithin(limited.failed, 90, 100);
});

test("abortonclose saves work only if servers drop abandoned requests", () => {
  const given = { abortonclose: "on", tryTimeout: "1 s" };
  assert.deepEqual(
    [given, { ...given, abandonedWork: "finish" }].map((one) => settingsOf("haproxy", one).abort),
    [true, false],
  );
  assert.match(
    warningsOf("haproxy", { abortonclose: "on" }),
    /^haproxy: abortonclose has no effect unless clients disconnect/,
  );
});

test("Redis accepts writes without replicas if min-replicas-max-lag is 0", () => {
  const failed = (lag: number): number =>
    run("redis-sentinel", { "min-slaves-to-write": 2, "min-replicas-max-lag": lag }, [KILLED], 100).failed;
  assert.ok(failed(0) === 0 && failed(1) > 30);
});

test("Prometheus reads its own durations, caps the default timeout, and has one alert group", () => {
  const { oneGroup, groupWait, scrapeTimeout, hold } = settingsOf("prometheus", {
    group_wait: "15m",
    scrape_interval: "5s",
    for: "1m30s",
  });
  assert.deepEqual([oneGroup, groupWait, scrapeTimeout, hold], [true, 900, 5, 90]);
  assert.deepEqual(
    ["job,instance", "...", "job"].map((group_by) => settingsOf("prometheus", { group_by }).oneGroup),
    [false, false, true],
  );
});

test("every product says what it leaves out, and warns only if a question depends on that", () => {
  for (const [name, product] of productIndex) {
    assert.match(
      productListing.text(product, 100).join("\n"),
      /\n {2}simulated\n {4}- .*\n {2}not simulated\n {4}- /s,
    );
    const waitsForDisk = ["etcd", "postgres", "rabbitmq", "zookeeper"].includes(name);
    assert.equal(warningsOf(name, waitsForDisk ? { fsync: "1 ms" } : {}), "", name);
  }
  assert.match(
    warningsOf("postgres", { commit_delay: 100 }),
    /^postgres: commit_delay has no effect, because the simulation leaves out/,
  );
  const { system, workload } = inputOf("postgres", { fsync: "1 ms" });
  assert.match(
    settingWarnings(system, workload, false, ["leaderElectedAfterCrash"])[0].message,
    /no automatic failover/,
  );
});

test("a scenario takes a file or its contents, and its result accounts for every directive", async () => {
  const configText =
    "\n  global:\n    scrape_interval: 5s\n  rule_files: [package.json]\n  route: {group_wait: 1s}";
  assert.equal(settingsOf("prometheus", { configText }).groupWait, 1);
  assert.match(
    warningsOf("prometheus", { configText }),
    /^configText:4: rule_files: package.json was not found/,
  );
  const folder = mkdtempSync(join(tmpdir(), "protolab-config-"));
  try {
    const file = join(folder, "haproxy.cfg");
    // The comment is in Latin-1, which HAProxy accepts.
    writeFileSync(
      file,
      "# Z\u00fcrich\nbackend a\n mode http\n server a x check fall 5\nbackend b\n server b y",
      "latin1",
    );
    const result = await study(
      scenario("haproxy", { config: `${file}#a`, rate: 10, operations: 20, warmUp: 0, runs: 5, seed: 1 }),
    ).run({ seed: 1, workers: 1 });
    const [{ read, ignored }] = (result.toJSON() as { configurations: ConfigAccount[] }).configurations;
    assert.deepEqual(
      [read.map(({ setting }) => setting), ignored.map(({ name }) => name)],
      [
        ["servers", "check", "fall"],
        ["mode", "server"],
      ],
    );
    assert.match(String(result.table()), /ignored\s+\(in\s+another\s+backend\):\s+server\s+\(line\s+6\)/);
    assert.ok(result.rows[0].warnings.every(({ kind }) => kind !== "no-effect"));
    assert.equal(settingsOf("haproxy", { config: file, configSection: "b", nodes: 5 }).servers, 4);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
