/** Tests that a product says when its result differs from what the real software would do. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { stage } from "../analyses/sizing/staging.ts";
import { disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { canonicalJson, type SystemSpec } from "../core/spec/system.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import { settingWarnings } from "../measure/diagnosis/setup.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { readSystem } from "../scenario/systems.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { serverCalibration } from "./calibration.ts";
import { products } from "./system.ts";

const write = sampleFiles();
const read = (name: string, ...texts: string[]) => readSystem("test", name, texts);

function warnings(name: string, ...texts: string[]): string {
  const { system, workload } = read(name, ...texts);
  return settingWarnings(system, workload)
    .map(({ message }) => message)
    .join("\n");
}

slow("writes are lost even if the deposed primary never rejoins, and the warm-up does not count", () => {
  const lost = (name: string, texts: string[], fault: string, warmUp = 0): number => {
    const load = ["rate=20/s", "arrivals=deterministic", "timeout=1s", "clients=node 0"];
    const { protocol, system, workload } = readSystem("test", name, [...load, ...texts], [fault]);
    return simulateRun(protocol, system, workload, { seed: 1, operations: 400, warmUp }).own["lostWrites"];
  };
  const redis = ["down-after-milliseconds=2000"];
  const cut = "partition groups=0|1,2,3,4,5 at=5s";
  assert.ok(Math.abs(lost("redis-sentinel", redis, cut) - 15 / 20) < 0.01);
  assert.equal(lost("redis-sentinel", redis, cut, 120), 1);
  assert.equal(lost("redis-sentinel", redis, "partition groups=1|0,2,3,4,5 at=5s"), 0);
  const isolated = "partition groups=0|1,2 at=5s";
  // The lease lets the primary acknowledge writes for 0.7 to 0.82 s after the 5 s before the partition.
  const fraction = lost("postgres", ["failoverTimeout=1s"], isolated);
  assert.ok(fraction > 0.11 && fraction < 0.15, `${fraction}`);
  assert.equal(lost("postgres", ["failoverTimeout=1s", "synchronous_standby_names=ANY 1 (*)"], isolated), 0);
  assert.equal(lost("postgres", [], isolated), 0);
});

test("a request keeps its arrival time if rows fail or are out of order", () => {
  const replayed = (rows: string) => {
    const file = write(`Timestamp,Request tokens,Response tokens\n${rows}`);
    const { system, workload } = read("vllm", `requests=${file}`, `replay=${file}`);
    return [system.settings["requests"], workload.arrivals];
  };
  const expected = replayed("100,8000,10\n110,10,20\n130,30,40\n");
  assert.deepEqual(replayed("90,10,0\n100,8000,10\n110,10,20\n130,30,40\n"), expected);
  assert.deepEqual(replayed("110,10,20\n130,30,40\n120,5,0\n100,8000,10\n"), expected);
});

test("Mooncake's times are milliseconds, unless the user or the columns say otherwise", () => {
  const rate = (suffix: string, more = {}): unknown => {
    const row = (timestamp: number): string =>
      JSON.stringify({ timestamp, input_length: 9, output_length: 9, hash_ids: [1], ...more });
    const file = write([0, 500, 1000].map(row).join("\n"), "trace.jsonl");
    return Object(read("vllm", `requests=${file}`, `replay=${file}${suffix}`).workload.arrivals).rate;
  };
  assert.deepEqual([rate(""), rate("#s"), rate("", { chat_id: 1 })], [2, 0.002, 0.002]);
});

test("a cost per byte that is extrapolated beyond the measured sizes gives a warning", () => {
  assert.match(warnings("rabbitmq", "payload=1MB"), /cpuPerByte was measured up to 10 kB.* extrapolated/);
  assert.match(warnings("etcd", "payload=100kB"), /extrapolated/);
  assert.match(warnings("nats", "payload=4MB"), /measured up to 1 MB/);
  for (const [name, ...texts] of [
    ["rabbitmq", "payload=10KiB"],
    ["rabbitmq", "payload=1MB", "cpuPerByte=1e-9 s/B"],
    ["nats", "payload=1MB"],
  ])
    assert.doesNotMatch(warnings(name, ...texts), /extrapolated/);
});

test("a large payload without a cost per byte gives a lower bound", () => {
  for (const name of ["redis-sentinel", "postgres", "zookeeper", "haproxy", "nginx", "kafka"]) {
    assert.match(warnings(name, "payload=10kB"), /lower bounds until you set cpuPerByte/, name);
    assert.doesNotMatch(warnings(name, "payload=1kB"), /per byte/, name);
    assert.doesNotMatch(warnings(name, "payload=10kB", "cpuPerByte=1e-9 s/B"), /per byte/, name);
  }
  const { protocol, system, workload } = read("redis-sentinel", "payload=1MB", "cpuPerByte=1e-9 s/B");
  const [first] = simulateRun(protocol, system, workload, {
    seed: 1,
    operations: 1,
    history: "keep",
  }).history;
  assert.ok(first.completed - first.invoked > 1e-3, "a colocated client pays for its bytes");
});

slow("a payload above the product's default or configured limit gets a warning", () => {
  for (const [name, setting, usual, text] of [
    ["nats", "max_payload", 2 ** 20, "max_payload: 512KB"],
    ["etcd", "max-request-bytes", 1.5 * 2 ** 20, "max-request-bytes: 524288"],
    ["kafka", "message.max.bytes", 2 ** 20 + 12, "message.max.bytes=524288"],
    ["kafka", "max.request.size", 2 ** 20, "max.request.size=524288"],
    ["zookeeper", "jute.maxbuffer", 2 ** 20 - 1, 'JVMFLAGS="-Djute.maxbuffer=0x80000"'],
    [
      "nginx",
      "client_max_body_size",
      2 ** 20,
      "client_max_body_size 512k; location / {proxy_pass http://a;}",
    ],
    ["rabbitmq", "max_message_size", 2 ** 27, "max_message_size = 524288"],
    ["redis-sentinel", "proto-max-bulk-len", 2 ** 29, "proto-max-bulk-len 512kb"],
  ] as const) {
    const warns = (bytes: number, ...texts: string[]): boolean =>
      warnings(name, `payload=${bytes} B`, ...texts).includes(`100% of the payloads exceed ${setting}=`);
    const config = `configText=${text}`;
    const results = [warns(usual), warns(usual + 1), warns(2 ** 19, config), warns(2 ** 19 + 1, config)];
    assert.deepEqual(results, [false, true, false, true], setting);
  }
  assert.doesNotMatch(warnings("nginx", "payload=2MB", "client_max_body_size=0"), /client_max_body_size/);
  assert.throws(() => read("nats", "max_payload=big"), /max_payload must be a number/);
});

test("a product that syncs has a disk in a scenario, and its typed builder says that it has none", () => {
  const network = networks.lan({ nodes: 5, rtt: 1e-3 });
  for (const [name, given] of [
    ["postgres", {}],
    ["etcd", {}],
    ["zookeeper", {}],
    ["rabbitmq", {}],
    ["kafka", { "flush.messages": "1" }],
  ] as const) {
    const { system, workload } = readSystem("test", name, given);
    const codes = (one: SystemSpec): unknown[] => settingWarnings(one, workload).map(({ code }) => code);
    assert.deepEqual(system.disk, readSystem("test", name, { ...given, fsync: "0.5 ms" }).system.disk, name);
    assert.ok(!codes(system).includes("instant-disk"), name);
    assert.ok(codes(products[name]({ network, ...given })).includes("instant-disk"), name);
  }
  const skipping = [
    read("postgres", "synchronous_commit=off"),
    read("zookeeper", "forceSync=no"),
    read("kafka"),
  ];
  assert.deepEqual(
    skipping.map(({ system }) => system.disk),
    [null, null, null],
  );
  assert.doesNotMatch(warnings("zookeeper", "forceSync=no"), /no effect/);
  assert.deepEqual(products.nats({ network, sync_interval: "always" }).disk, disk.fsync("1 ms"));
});

test("a configuration that the real product cannot serve gets a warning", () => {
  const postgres = warnings(
    "postgres",
    "configText=max_connections=20\nstatement_timeout=1s",
    "arrivals=closed:200",
  );
  assert.match(postgres, /180 of 200 clients exceed max_connections=20/);
  assert.match(postgres, /statement_timeout: .*never canceled/);
  assert.doesNotMatch(warnings("postgres", "arrivals=closed:100"), /max_connections/);
  assert.match(warnings("redis-sentinel", "configText=maxclients 5", "arrivals=closed:6"), /maxclients=5/);
  assert.match(warnings("etcd", "heartbeat-interval=201"), /real etcd does not start/);
  assert.doesNotMatch(warnings("etcd", "heartbeat-interval=200"), /does not start/);
});

test("a Deployment's replicas multiply its servers, and the shell's options are not vLLM's", () => {
  const manifest = `kind: Deployment\nspec:\n  replicas: 7\n---\nkind: Deployment\nspec:\n  replicas: 3
  command: ["/bin/sh", "-c"]\n  args:\n  - vllm serve llama -dp 2`;
  const { system } = read("vllm", `configText=${manifest}`);
  assert.equal(canonicalJson(system), canonicalJson(read("vllm", "servers=6").system));
  assert.deepEqual(
    givenOf(system)?.product?.config?.ignored.map(({ name }) => name),
    ["model"],
  );
});

test("sizing adds no active health checks to nginx", () => {
  const staged = (name: string) => {
    const { system, workload } = read(name, "rate=100/s");
    const scenario = { down: [1], within: null, load: 1 } as unknown as Parameters<typeof stage>[0];
    return stage(scenario, system, workload, 0.1);
  };
  assert.match(staged("balancer").added.join(), /health checks/);
  assert.doesNotMatch(staged("nginx").added.join(), /health checks/);
  // The passive checks notice a silent server only after nginx's timeout of 60 s.
  assert.equal(staged("nginx").measureFrom, 120);
});

test("a fault prints the roles of the nodes", () => {
  const notes = (name: string): string => readSystem("test", name, [], ["crash node=0 at=1s"]).notes.join();
  assert.match(notes("redis-sentinel"), /separate machine: server 0 to 2, sentinel 3 to 5/);
  assert.equal(notes("etcd") + read("redis-sentinel").notes.join(), "");
});

test("a capped CPU time says by how much the capacity is overstated", () => {
  assert.match(
    String(serverCalibration("", "").warnings?.(15e-6, 31_900)),
    /capacity is 2.1 times the measured/,
  );
});

test("the note on a schedule names the unit of its cells", () => {
  const file = write("Time,api\n2026-03-01 00:00:00,600 req/m\n2026-03-01 00:01:00,1.2K req/m\n");
  assert.match(read("nginx", `schedule=${file}`).notes.join(), /read as requests per minute/);
});
