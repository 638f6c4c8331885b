/** Tests products against unusual files and settings, where a silent result would mislead. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { valueText } from "../analyses/sizing/value-text.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import { settingWarnings } from "../measure/diagnosis/setup.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { readSystem } from "../scenario/systems.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";

const write = sampleFiles();
const read = (name: string, ...texts: string[]) => readSystem("test", name, texts);

function warnings(name: string, texts: string[], ...faults: string[]): string {
  const { system, workload } = readSystem("test", name, texts, faults);
  return settingWarnings(system, workload)
    .map(({ message }) => message)
    .join("\n");
}

test("a setting may name a file next to the product's own settings", () => {
  const requests = `requests=${write("prompt_tokens,completion_tokens\n400,100\n")}`;
  const expected = read("vllm", requests).system.settings["requests"];
  for (const own of ["max-num-seqs=64", "tensor-parallel-size=2", "configText=max-num-seqs: 64"])
    assert.deepEqual(read("vllm", own, requests).system.settings["requests"], expected);
  const weights = `weights=${write("[1, 3]", "weights.json")}`;
  assert.deepEqual(read("haproxy", "fall=2", "servers=2", weights).system.settings["weights"], [1, 3]);
});

test("an oversized count in a configuration is rejected", () => {
  const template = (count: string): string => `backend b\n server-template s ${count} 192.0.2.1:80\n`;
  for (const [name, text, message = /must/] of [
    ["haproxy", template("50000000"), /configText:2: a backend must have <= 100000 servers, got 50000000/],
    ["haproxy", template("5-2"), /ascending range/],
    ["haproxy", template("90000").repeat(12), /a configuration must have <= 1000000 servers/],
    ["nats", '{"num_replicas": 50000000}'],
    ["rabbitmq", "quorum_queue.initial_cluster_size = 50000000"],
    ["postgres", "synchronous_standby_names = 'ANY 50000000 (*)'"],
    ["redis-sentinel", "sentinel monitor m 192.0.2.1 6379 50000000"],
    ["redis-sentinel", "min-replicas-to-write 50000000"],
    ["kafka", "num.partitions=50000000"],
    ["kafka", "default.replication.factor=50000000"],
    ["vllm", "data-parallel-size: 50000000"],
    ["vllm", "replicas: 50000000"],
  ] as [string, string, RegExp?][])
    assert.throws(() => read(name, `configText=${text}`), message, text);
});

test("Prometheus warns if samples go stale between scrapes", () => {
  assert.match(warnings("prometheus", ["scrape_interval=10m", "for=6m"]), /lookback.*may never fire/);
  assert.doesNotMatch(warnings("prometheus", ["scrape_interval=5m", "for=6m"]), /lookback/);
});

slow("an isolated Redis primary accepts writes for half a second longer than min-replicas-max-lag", () => {
  const texts = ["min-replicas-to-write=1", "min-replicas-max-lag=2", "rate=20/s", "arrivals=deterministic"];
  const { protocol, system, workload } = readSystem(
    "test",
    "redis-sentinel",
    [...texts, "nodes=3", "servers=2", "timeout=100ms", "clients=node 0"],
    ["partition groups=0|1,2 at=2s"],
  );
  const seconds = Array.from({ length: 20 }, (_, seed) => {
    const { history } = simulateRun(protocol, system, workload, {
      seed,
      operations: 120,
      warmUp: 0,
      history: "keep",
    });
    return history.filter(({ outcome }) => outcome === "ok").length / 20 - 2;
  });
  // Redis 7.0 took 2.45 s in six trials. The tolerance is three standard errors of the simulated mean.
  const mean = seconds.reduce((sum, one) => sum + one) / seconds.length;
  assert.ok(Math.abs(mean - 2.5) < 0.2, `${mean}`);
  assert.equal(read("redis-sentinel", texts[0], "min-replicas-max-lag=0").system.settings["maxLag"], 0);
});

test("a directive that would change the result gets a warning, unless it restates the default", () => {
  const proxy = (line: string): string => `location / { proxy_pass http://a; ${line}; }`;
  for (const [name, setting, text, neutral] of [
    ["nats", "max_msg_size", '{"max_msg_size": 1000}', '{"max_msg_size": -1}'],
    ["nats", "discard", '{"discard": "new"}', '{"discard": "old"}'],
    ["kafka", "replica.fetch.min.bytes", "replica.fetch.min.bytes=1000000", "replica.fetch.min.bytes=1"],
    ["kafka", "replica.fetch.wait.max.ms", "replica.fetch.wait.max.ms=50", "replica.fetch.wait.max.ms=500"],
    ["kafka", "log.flush.interval.ms", "log.flush.interval.ms=1", "acks=all"],
    ["nginx", "proxy_cache", proxy("proxy_cache pages"), proxy("proxy_cache off")],
    ["nginx", "limit_rate", proxy("limit_rate 1k"), proxy("limit_rate 0")],
    ["haproxy", "rate-limit", "listen a\nrate-limit sessions 10\nserver s a:80", "listen a\nserver s a:80"],
  ]) {
    const warns = (config: string): boolean =>
      warnings(name, [`configText=${config}`, "payload=2kB"]).includes(setting);
    assert.deepEqual([warns(text), warns(neutral)], [true, false], setting);
  }
});

test("requests with a failed status are left out of a trace", () => {
  const trace = (rows: string) =>
    read("vllm", `requests=${write(`prompt_tokens,completion_tokens,status\n${rows}`)}`);
  const { system, notes } = trace("400,100,200\n400,3,500\n400,,499\n");
  assert.deepEqual(system.settings["requests"], trace("400,100,200\n").system.settings["requests"]);
  assert.match(notes.join(), /2 of 3 rows left out, because their status is a failure/);
  assert.throws(() => trace("400,3,500\n"), /must have a request without a failed status/);
});

test("a directive that takes effect is not listed as ignored", () => {
  const ignored = (name: string, text: string) =>
    givenOf(read(name, `configText=${text}`).system)?.product?.config?.ignored ?? assert.fail();
  const servers = "server a a:80\nserver b b:80 disabled\nserver c c:80 backup\nserver d d:80 weight 0";
  assert.deepEqual(ignored("haproxy", `backend b\noption allbackups\n${servers}`), []);
  assert.deepEqual(ignored("nginx", "upstream u { server a; server b down; }"), []);
  for (const own of ["", "scrape_interval: 30s, "]) {
    const job = `scrape_configs: [{job_name: node, ${own}static_configs: [{targets: [a]}]}]`;
    assert.doesNotMatch(JSON.stringify(ignored("prometheus", job)), /another job/);
  }
});

test("sizing writes a rate as 499/s", () => {
  assert.equal(valueText({ name: "rate", dimension: "rate", highest: true }, 499), "rate = 499/s");
});

test("the note on a schedule names the multiplier in its column's name", () => {
  const file = write("Time,Requests (k/min)\n00:00,1\n12:00,1\n");
  assert.match(read("nginx", `schedule=${file}`).notes.join(), /multiplied by 1,000/);
});

test("nginx sends half of the first attempts to the dead one of two servers", () => {
  // nginx 1.22.1 tried the dead server for 50 of 100 sequential requests.
  const texts = ["servers=2", "max_fails=0", "rate=1/s", "serviceTime=1ms", "timeout=30s"];
  const { protocol, system, workload } = readSystem("test", "nginx", texts, [
    "crash node=1 at=0s killed=true",
  ]);
  const { own } = simulateRun(protocol, system, workload, { seed: 1, warmUp: 0, operations: 400 });
  assert.ok(Math.abs(own["attemptsPerRequest"] - 1.5) < 0.02, JSON.stringify(own));
});

test("Kafka warns that consumers stall below min.insync.replicas", () => {
  const texts = ["replication.factor=3", "min.insync.replicas=3", "timeout=60s"];
  assert.match(warnings("kafka", [...texts, "acks=1"], "crash node=2 at=1s"), /consumers that stall/);
  assert.doesNotMatch(
    warnings("kafka", [...texts, "acks=all"], "crash node=2 at=1s"),
    /consumers that stall/,
  );
});

test("Prometheus counts the targets of its only job", () => {
  const text = "configText=scrape_configs:\n- job_name: a\n  static_configs:\n  - targets: [a, b]\n";
  assert.equal(read("prometheus", text).system.network.placement.length, 5);
});

test("the headers of RabbitMQ and Kafka are those that the manual derives", () => {
  const headerOf = (name: string): unknown => readSystem("test", name, []).system.settings["headerBytes"];
  assert.deepEqual(["rabbitmq", "kafka"].map(headerOf), [140, 138]);
});
