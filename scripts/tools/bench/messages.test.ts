/** Tests the benchmark of the cost per message. No test here depends on how fast anything runs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { speedTables } from "../docs/speed.ts";
import { type Sample, sampleCosts } from "./message-cost.ts";
import { messageRow, nearestCase, REASONS } from "./workloads-messages.ts";

const sample = (seconds: number, more: Partial<Sample> = {}): Sample => ({
  seconds,
  messages: 1e6,
  requests: 0,
  events: 1e6,
  ...more,
});
const BASELINE = [sample(0.4), sample(0.5), sample(0.9)];
const noteOf = (name: string, one: Sample): string | undefined =>
  messageRow(name, { nodes: 5, samples: [one] }, BASELINE).note;

slow("every protocol can be measured at 5 and at 50 nodes", () => {
  for (const name of protocolIndex.keys())
    for (const nodes of [5, 50]) {
      const { length } = nearestCase(name, nodes).system.network.placement;
      assert.ok(Math.abs(length - nodes) <= 2, `${name} has ${length} nodes instead of ${nodes}`);
    }
  for (const name of Object.keys(REASONS)) assert.ok(protocolIndex.has(name), name);
});

slow("a run has the requested number of events, unless the protocol finishes earlier", () => {
  const effort = { events: 2000, warmUp: 0, sample: 0, samples: 1 };
  const [[raft], [gossip]] = sampleCosts([nearestCase("raft", 5), nearestCase("gossip", 5)], effort);
  assert.ok(raft.events > 1500 && raft.events < 3000, `${raft.events} events`);
  // A leader and four followers exchange eight messages per request, and some heartbeats.
  assert.equal(Math.round(raft.messages / raft.requests), 8);
  assert.ok(gossip.messages > 0 && gossip.events < 100 * 100);
});

test("a row compares the median cost per message with the baseline's", () => {
  const row = messageRow("raft", { nodes: 50, samples: [sample(1), sample(0.75), sample(2)] }, BASELINE);
  assert.deepEqual(
    [row.engine, row.rate, row.ratio, row.ratioSpread, row.note],
    ["raft, 50 nodes", 1000, 2, [1.5, 4], undefined],
  );
});

test("a row names its settings, the events that dominate, and the reason for a high cost", () => {
  assert.equal(noteOf("saga", sample(1)), "With `rate=100/s`.");
  assert.equal(noteOf("abd", sample(2)), "No reason for this cost is recorded.");
  assert.equal(noteOf("causal-messages", sample(2)), REASONS["causal-messages"]);
  assert.equal(
    noteOf("abd", sample(2, { events: 4e6 })),
    "Timers and local work dominate: messages are 25% of events, and the ratio per event is 1.",
  );
  assert.match(noteOf("abd", sample(2, { events: 4e6, requests: 3e6 })) ?? "", /^Client requests dominate/);
  assert.match(noteOf("station", sample(1, { messages: 0, requests: 1e6 })) ?? "", /per client request/);
});

test("a row gives the reason if the cost more than doubles with the size", () => {
  const large = { nodes: 50, samples: [sample(1)] };
  const noteAfter = (seconds: number): string | undefined =>
    messageRow("raft", large, BASELINE, { nodes: 5, samples: [sample(seconds)] }).note;
  assert.deepEqual([noteAfter(0.4), noteAfter(0.6)], [REASONS["raft"], undefined]);
});

test("the speed page states the settings of a workload next to its command", () => {
  assert.match(speedTables(), /`npm run bench validators`\. .*PBFT has `inFlight=1`/);
});
