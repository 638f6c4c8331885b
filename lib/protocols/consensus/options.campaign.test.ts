/** Fuzzes batching, thrifty replication, commit messages, and the execution modes under faults. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { campaignOf, scaled } from "../../fuzzing/campaign.fixture.ts";
import type { CampaignOptions } from "../../fuzzing/campaign.ts";
import { protocolNamed } from "../index.ts";

const BATCHES = { batchMax: 3, batchDelay: 0.02 };
const AT_CONTACT = { ...BATCHES, batchAt: "contact" };
const THRIFTY = { thrifty: true };

const VARIANTS: readonly (readonly [protocols: string, options: Partial<CampaignOptions>])[] = [
  ["epaxos mencius fast-paxos zab chain craq primary-backup multi-raft", { settings: BATCHES }],
  ["raft multi-paxos pig-paxos zab craq primary-backup", { settings: AT_CONTACT }],
  ["raft multi-paxos epaxos", { settings: THRIFTY }],
  [
    "raft",
    { nodes: 5, settings: { ...THRIFTY, ...AT_CONTACT, reads: "readIndex", snapshotAfter: 4, pipeline: 1 } },
  ],
  ["flexible-paxos", { nodes: 5, settings: { ...THRIFTY, ...AT_CONTACT, quorum: 2, alpha: 3, keep: 4 } }],
  ["epaxos", { nodes: 5, settings: { ...THRIFTY, ...BATCHES } }],
  ["epaxos", { nodes: 5, settings: { ...THRIFTY, fastVotes: "named" } }],
  ["epaxos", { settings: { execution: "single-thread" } }],
  ["epaxos", { settings: BATCHES, semantics: "transaction" }],
  ["mencius", { settings: { execution: "pass-once" } }],
  ["mencius", { settings: { execution: "out-of-order" } }],
  ["mencius", { settings: { ...BATCHES, execution: "out-of-order" }, semantics: "transaction" }],
  [
    "raft multi-paxos pig-paxos zab mencius",
    { settings: { commitMessages: "with-value", syncCommit: true } },
  ],
  ["raft multi-paxos", { settings: { ...THRIFTY, commitMessages: "separate" } }],
  ["raft", { settings: { commitMessages: "acknowledged", forwarding: true, reads: "readIndex" } }],
  ["raft", { settings: { ...THRIFTY, commitMessages: "acknowledged", snapshotAfter: 3 } }],
  ["zab epaxos mencius", { settings: { commitMessages: "piggybacked" } }],
  ["zab", { settings: { commitMessages: "piggybacked", reads: "sync" } }],
  ["epaxos", { settings: { syncCommit: false, answerWhen: "chosen" } }],
  [
    "epaxos",
    { nodes: 5, settings: { preset: "paper", commitMessages: "piggybacked", answerWhen: "chosen" } },
  ],
  ["mencius", { settings: { answerWhen: "chosen" } }],
  ["mencius", { settings: { answerWhen: "chosen", execution: "out-of-order" } }],
];

for (const [names, options] of VARIANTS)
  for (const name of names.split(" "))
    test(`${name} is safe and resumes service with ${JSON.stringify(options)}`, () => {
      const counts = scaled({ walks: 10_000, schedules: 200 });
      const { walks, schedules } = campaignOf(protocolNamed(name), { ...options, ...counts });
      assert.equal(walks.first, null, JSON.stringify(walks.violation));
      assert.equal(schedules.first, null, JSON.stringify(schedules.violation));
      assert.equal(schedules.firstStuck, null);
    });
