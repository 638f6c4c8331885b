import assert from "node:assert/strict";
import { test } from "node:test";
import { QUESTIONS } from "../../../lib/catalog/questions.ts";
import { hits, stemOf, subjectOf } from "../../../lib/catalog/search-words.ts";
import { modelIndex } from "../../../lib/models/index.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

/** Runs a search and returns the names in the order listed. */
async function listed(command: "models" | "protocols", asked: string): Promise<string[]> {
  const terminal = recordingTerminal();
  assert.equal(await runCli([command, asked], terminal), 0, terminal.written.err);
  const lines = terminal.written.out.split("\n").map((line) => line.split(" ")[0]);
  const all = command === "models" ? modelIndex : protocolIndex;
  return lines.filter((name) => all.has(name));
}

slow("searching by task finds models and protocols, with the most relevant first", async () => {
  for (const [command, asked, ...first] of [
    ["models", "balancing", "centralQueue", "randomSplit"],
    ["models", "load balancer", "centralQueue", "randomSplit"],
    ["models", "servers", "centralQueue", "mmc"],
    ["models", "how many servers", "centralQueue", "mmc"],
    ["models", "How many machines do I need?", "centralQueue", "mmc"],
    ["models", "capacity planning", "centralQueue", "mmc"],
    ["models", "tail latency", "mg1Quantiles"],
    ["models", "durability", "timeToDataLoss"],
    ["models", "uptime", "clusterAvailability"],
    ["models", "stale reads", "quorumStaleness"],
    ["models", "retry storms", "retryThreshold"],
    ["models", "cache size", "lruHitShare"],
    ["protocols", "load balancing", "balancer"],
    ["protocols", "how many servers", "balancer"],
    ["protocols", "distributed locks", "lock-service"],
    ["protocols", "leader election", "raft"],
    ["protocols", "health checks", "failure-detector"],
    ["protocols", "sharding", "sharded-store"],
  ] as const)
    assert.deepEqual((await listed(command, asked)).slice(0, first.length), first, `${command} ${asked}`);
});

slow("a search with no full match lists the closest results and says so", async () => {
  const terminal = recordingTerminal();
  assert.equal(await runCli(["models", "availability of my blog"], terminal), 0);
  assert.match(
    terminal.written.out,
    /^Nothing matches every word of "availability of my blog"\. Closest matches:\n\nclusterAvail/,
  );
  const unknown = recordingTerminal();
  assert.equal(await runCli(["models", "blogs"], unknown), 2);
  assert.match(unknown.written.err, /unknown model "blogs"/);
});

test("every question refers only to models and protocols that exist", () => {
  for (const { asks, models, protocols } of QUESTIONS) {
    assert.deepEqual(
      models.filter((name) => !modelIndex.has(name)),
      [],
      asks,
    );
    assert.deepEqual(
      protocols.filter((name) => !protocolIndex.has(name)),
      [],
      asks,
    );
  }
});

test("search ignores inflection and spelling variants", () => {
  for (const forms of [
    ["balance", "balancing", "balancer", "balancers"],
    ["replica", "replicas", "replicate", "replication"],
    ["availability", "available"],
    ["queue", "queues", "queueing", "queuing"],
    ["retry", "retries"],
  ])
    assert.equal(new Set(forms.map(stemOf)).size, 1, forms.join());
  assert.notEqual(stemOf("server"), stemOf("service"));
  assert.deepEqual(subjectOf("How many servers do I need?"), ["servers"]);
  assert.deepEqual(subjectOf("how many"), ["how", "many"]);
  assert.equal(hits(["rumor", "time"], "TrueTime and a rumour"), 2);
});
