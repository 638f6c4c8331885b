/**
 * Compares simulated rumor spreading with its model from 100 to a million nodes, and reports the CPU time per
 * message.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../../lib/cases.fixture.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { rumourSpread } from "../../../../lib/models/membership/rumour-spread.ts";
import { gossip } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";

/** Numbers of nodes, each with its number of runs. */
const SIZES = [
  [100, 1000],
  [1000, 200],
  [10_000, 50],
  [100_000, 5],
  [1_000_000, 1],
] as const;

for (const [nodes, runs] of sized(SIZES.slice(0, 3), [...SIZES]))
  test(`with ${nodes} nodes, spreading time and messages are within 10% of the model, plus sampling noise`, (t) => {
    const system = gossip({ network: networks.lan({ nodes, rtt: 1e-3 }) });
    const before = process.cpuUsage();
    let time = 0;
    let messages = 0;
    let sent = 0;
    for (let seed = 0; seed < runs; seed++) {
      const run = simulateRun(protocolNamed("gossip"), system, null, { seed });
      time += run.own.untilAllKnow / runs;
      messages += run.own.messagesPerNode / runs;
      sent += run.messages.sent;
    }
    const { user, system: kernel } = process.cpuUsage(before);
    const law = rumourSpread({ nodes });
    const chance = 5 / Math.sqrt(runs);
    const near = (mean: number, by: number): boolean => Math.abs(mean - by) <= 0.1 * by + chance;
    assert.ok(near(time, law.untilAllKnow), `${time} s, model ${law.untilAllKnow}`);
    assert.ok(near(messages, law.messagesPerNode), `${messages}, model ${law.messagesPerNode}`);
    t.diagnostic(
      `${((user + kernel) / sent).toFixed(2)} us per message, ${((user + kernel) / 1e6).toFixed(1)} s of CPU time`,
    );
  });
