import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "./configuration.ts";
import { productIndex } from "./index.ts";
import { type Product, simulationSettings } from "./product.ts";

const read = (name: string, text: string) =>
  readConfiguration(productIndex.get(name) as Product, text, "file");

test("reads supported settings from native configuration files and ignores the rest", () => {
  assert.deepEqual(
    read(
      "zookeeper",
      "# The number of milliseconds of each tick\r\ntickTime=3000\r\ndataDir=/x\r\nsyncLimit=8\r\n",
    ),
    {
      tickTime: "3000",
      syncLimit: "8",
    },
  );
  assert.deepEqual(
    read(
      "redis-sentinel",
      "port 26379\nsentinel monitor mymaster 127.0.0.1 6379 2\nsentinel down-after-milliseconds mymaster 5000\n",
    ),
    {
      "down-after-milliseconds": "5000",
    },
  );
  assert.deepEqual(
    read("postgres", "shared_buffers = 128MB # min 128kB\nsynchronous_commit = 'remote_apply'\t\t# level\n"),
    {
      synchronous_commit: "remote_apply",
    },
  );
  assert.deepEqual(
    read("prometheus", "global:\n  scrape_interval: 15s # default 1m\n  evaluation_interval: 1m\n"),
    {
      scrape_interval: "15s",
      evaluation_interval: "1 min",
    },
  );
  const backend =
    "backend web\n  balance leastconn\n  option redispatch\n  server a 10.0.0.1:80 check inter 500 fall 2\n";
  assert.deepEqual(read("haproxy", backend), {
    balance: "leastconn",
    redispatch: "on",
    inter: "500",
    fall: "2",
  });
  assert.deepEqual(read("nginx", "upstream backend {\n  least_conn;\n  server 10.0.0.1;\n}\n"), {
    upstream: "least_conn",
  });
});

test("a choice that looks like a duration keeps its spelling", () => {
  for (const value of ["2m", '"2m"']) {
    const given = read("nats", `jetstream {\n  sync_interval: ${value}\n}\n`);
    assert.equal(simulationSettings(productIndex.get("nats") as Product, given)["fsync"], "none");
  }
});

test("reads a two-word nginx balancing method", () => {
  assert.deepEqual(read("nginx", "upstream backend {\n  random two;\n}\n"), { upstream: "random two" });
});

test("a bare number is read in the product's own unit", () => {
  const words = read("etcd", "name: a\nheartbeat-interval: 50\nelection-timeout: 500\n");
  const settings = simulationSettings(productIndex.get("etcd") as Product, words);
  assert.equal(settings["heartbeatInterval"], "50 ms");
  assert.equal(settings["electionTimeoutMin"], "0.5 s");
});

test("a file with no supported settings is rejected", () => {
  assert.throws(
    () => read("zookeeper", "port 6379\n"),
    /zookeeper: file must contain at least one supported setting \(tickTime, /,
  );
});
