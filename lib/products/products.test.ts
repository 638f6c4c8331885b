/**
 * Tests the product presets: their documented defaults, and how their settings map to simulation settings.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { canonicalJson } from "../core/spec/system.ts";
import { protocolIndex } from "../protocols/index.ts";
import { productIndex } from "./index.ts";
import { products } from "./system.ts";

const network = networks.lan({ nodes: 9, rtt: 0.001 });

test("defaults match the products' manuals, and each has a source", () => {
  const defaults = [...productIndex.values()].map(({ name, protocol, settings }) => {
    assert.ok(protocolIndex.has(protocol), `${name}: ${protocol}`);
    for (const [key, { source }] of Object.entries(settings)) assert.ok(source.length > 5, `${name}: ${key}`);
    return [name, ...Object.entries(settings).map(([key, { default: value }]) => `${key}=${value}`)];
  });
  assert.deepEqual(defaults, [
    [
      "etcd",
      "heartbeat-interval=100 ms",
      "election-timeout=1000 ms",
      "pre-vote=true",
      "unsafe-no-fsync=false",
      "max-request-bytes=1572864",
    ],
    [
      "haproxy",
      "balance=roundrobin",
      "check=on",
      "inter=2 s",
      "fall=3",
      "rise=2",
      "retries=3",
      "retry-on=conn-failure",
      "redispatch=off",
      "timeout-connect=undefined",
      "timeout-server=undefined",
      "maxconn=undefined",
      "timeout-queue=undefined",
      "abortonclose=off",
      "abandonedWork=drop",
    ],
    [
      "kafka",
      "num.partitions=1",
      "default.replication.factor=1",
      "min.insync.replicas=1",
      "replica.lag.time.max.ms=30000 ms",
      "broker.heartbeat.interval.ms=2000 ms",
      "broker.session.timeout.ms=9000 ms",
      "log.flush.interval.messages=9223372036854775807",
      "acks=all",
      "linger.ms=5 ms",
      "batch.size=16384",
      "max.in.flight.requests.per.connection=5",
      "max.poll.records=500",
      "max.partition.fetch.bytes=1048576",
      "auto.commit.interval.ms=5000 ms",
      "heartbeat.interval.ms=3000 ms",
      "session.timeout.ms=45000 ms",
      "partition.assignment.strategy=RangeAssignor,CooperativeStickyAssignor",
      "message.max.bytes=1048588",
      "max.request.size=1048576",
    ],
    [
      "nats",
      "sync_interval=2m",
      "storage=file",
      "max_payload=1MB",
      "max_msg_size=-1",
      "max_connections=65536",
    ],
    [
      "nginx",
      "upstream=round_robin",
      "max_fails=1",
      "fail_timeout=10 s",
      "proxy_next_upstream=error timeout",
      "proxy_next_upstream_tries=0",
      "proxy_connect_timeout=60 s",
      "proxy_read_timeout=60 s",
      "client_max_body_size=1m",
    ],
    [
      "postgres",
      "synchronous_commit=on",
      "synchronous_standby_names=undefined",
      "wal_sender_timeout=60 s",
      "pg_fsync=on",
      "max_connections=100",
    ],
    [
      "prometheus",
      "scrape_interval=60 s",
      "scrape_timeout=10 s",
      "evaluation_interval=60 s",
      "for=0 s",
      "group_by=alertname",
      "group_wait=30 s",
      "group_interval=5 min",
      "repeat_interval=4 h",
    ],
    ["rabbitmq", "max_message_size=134217728"],
    [
      "redis-sentinel",
      "down-after-milliseconds=30000",
      "failover-timeout=180000",
      "min-replicas-to-write=0",
      "min-replicas-max-lag=10",
      "appendonly=no",
      "appendfsync=everysec",
      "maxclients=10000",
      "proto-max-bulk-len=512mb",
    ],
    [
      "vllm",
      "max-num-seqs=1024",
      "max-num-batched-tokens=8192",
      "tensor-parallel-size=1",
      "data-parallel-size=undefined",
      "replicas=undefined",
      "enable-prefix-caching=true",
      "num-gpu-blocks-override=undefined",
      "block-size=16",
    ],
    ["zookeeper", "tickTime=2000", "syncLimit=5", "forceSync=yes", "jute.maxbuffer=1048575"],
  ]);
});

test("product settings are translated, other settings pass through, and software overhead is applied", () => {
  const { settings, cpu } = products.etcd({
    network,
    "heartbeat-interval": "50 ms",
    "election-timeout": "500 ms",
  });
  assert.deepEqual(
    [settings.heartbeatInterval, settings.tick, settings.electionTimeoutMin, settings.electionTimeoutMax],
    [0.05, 0.05, 0.5, 0.95],
  );
  assert.equal(cpu.perByte, 8.2e-9);
  const random = products.haproxy({ network, balance: "random(2)", workers: 4 }).settings;
  assert.deepEqual([random.policy, random.replacement, random.workers], ["d-choices", true, 4]);
  assert.equal(products.prometheus({ network, for: "2 min" }).settings.hold, 120);
  const { settings: ticks } = products.zookeeper({ network, tickTime: 1000, syncLimit: "4" });
  assert.deepEqual(
    [ticks.heartbeatInterval, ticks.electionTimeoutMin, ticks.electionTimeoutMax],
    [0.5, 4, 4],
  );
  // A bare number is in milliseconds, as in sentinel.conf. The protocol's own setting names also work.
  const downAfter = (given: object): unknown =>
    products.redisSentinel({ network, ...given }).settings.downAfter;
  assert.deepEqual(
    [downAfter({}), downAfter({ "down-after-milliseconds": 5000 }), downAfter({ downAfter: "5 s" })],
    [30, 5, 5],
  );
});

test("every choice of every setting builds a system, and invalid values are rejected", () => {
  const named = (builder: string): string =>
    builder.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  assert.deepEqual(Object.keys(products).map(named), [...productIndex.keys()]);
  for (const [name, build] of Object.entries(products))
    for (const [key, { as, choices = [] }] of Object.entries(productIndex.get(named(name))?.settings ?? {}))
      for (const value of typeof as === "object" ? Object.keys(as) : choices)
        build({ network, [key]: value });
  assert.throws(() => products.haproxy({ network, balance: "least_conn" }), {
    message: /^haproxy: balance must be one of roundrobin, .*, got least_conn$/,
  });
  assert.throws(() => products.redisSentinel({ network, "failover-timeout": "soon" }), {
    message: /^redis-sentinel: failover-timeout must be /,
  });
});

test("a product's builder takes the protocol's quantities as numbers, like the protocol's builder", () => {
  const network = networks.lan({ nodes: 3, rtt: 0 });
  assert.equal(
    canonicalJson(products.haproxy({ network, serviceTime: 0.04 })),
    canonicalJson(products.haproxy({ network, serviceTime: "40 ms" })),
  );
  assert.deepEqual(
    products.etcd({ network, cpuDelay: 0.001 }).cpu,
    products.etcd({ network, cpuDelay: "1 ms" }).cpu,
  );
});
