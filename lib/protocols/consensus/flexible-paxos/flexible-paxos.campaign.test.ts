/** Fuzzes Flexible Paxos under faults. It must be safe exactly when the quorums intersect. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { campaign } from "../../../fuzzing/campaign.ts";
import { protocolNamed } from "../../index.ts";
import { flexiblePaxosMutants } from "./flexible-paxos.mutants.ts";

const protocol = protocolNamed("flexible-paxos");
/** Drops the `sometimes` conditions, because smaller quorums rarely leave gaps. */
const quiet = { ...protocol, sometimes: {} };

test("flexible-paxos: random walks and fault schedules find no violation, and service always resumes", () => {
  assertSafe(protocol, { walks: 100_000, schedules: 1000 });
  assertSafe(quiet, { walks: 60_000, schedules: 600, nodes: 4, settings: { quorum: 2 } });
  assertSafe(quiet, { walks: 20_000, schedules: 200, nodes: 5, settings: { quorum: 2, alpha: 2, keep: 2 } });
  assertSafe(quiet, { walks: 20_000, schedules: 200, nodes: 3, settings: { quorum: 3 } });
});

test("flexible-paxos: non-intersecting quorums, allowed by unsafe, violate safety", () => {
  const settings = { quorum: 2, prepareQuorum: 2, unsafe: true };
  const { walks } = campaign(protocol, {
    walks: 20_000,
    schedules: 0,
    nodes: 4,
    settings,
    stopAtFirst: true,
  });
  assert.equal(walks.violation?.kind, "claim");
});

test("flexible-paxos: every detectable mutant is caught", () => {
  assert.ok(flexiblePaxosMutants.length >= 6);
  for (const mutant of flexiblePaxosMutants) assertCaught(mutant, { walks: 100_000, schedules: 0 });
});
