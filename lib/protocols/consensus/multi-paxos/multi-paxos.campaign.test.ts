/** Fuzzes Multi-Paxos under faults. The protocol must be safe, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { multiPaxosMutants } from "./multi-paxos.mutants.ts";
import { multiPaxosOnRequest } from "./multi-paxos.ts";

const protocol = protocolNamed("multi-paxos");

test("multi-paxos: walks and fault schedules find no violation, and service always resumes", () => {
  assertSafe(protocol, { walks: 120_000, schedules: 1000 });
});

test("multi-paxos: reconfiguration and snapshot transfer cause no violation", () => {
  const changing = { ...protocol, sometimes: multiPaxosOnRequest as typeof protocol.sometimes };
  assertSafe(changing, { walks: 40_000, schedules: 500, settings: { alpha: 3, keep: 2 } });
  assertSafe(changing, {
    walks: 20_000,
    schedules: 250,
    nodes: 5,
    settings: { alpha: 2, keep: 2, members: 3 },
  });
  const batched = { batchMax: 4, batchDelay: 0.002, answerWhen: "chosen", pipeline: 3, checkQuorum: true };
  assertSafe({ ...protocol, sometimes: {} }, { walks: 20_000, schedules: 250, settings: batched });
});

/**
 * Mutants that need fault schedules. A register tends to hide a repeated write, and omitting no-ops breaks
 * only liveness.
 */
const BY_SCHEDULES: readonly string[] = ["M4", "M7"];

test("multi-paxos: every detectable mutant is caught", () => {
  assert.ok(multiPaxosMutants.length >= 24);
  for (const mutant of multiPaxosMutants) {
    const timed = BY_SCHEDULES.includes(mutant.id);
    assertCaught(mutant, timed ? { walks: 1000, schedules: 200 } : { walks: 200_000, schedules: 0 });
  }
});
