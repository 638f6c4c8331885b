/** Fuzzes Raft under faults. Every combination of features must be safe, and every mutant must be caught. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { FEW_SEEDS } from "../../../cases.fixture.ts";
import { assertCaught, campaignOf, scaled } from "../../../fuzzing/campaign.fixture.ts";
import { type CampaignResult, reportWalk } from "../../../fuzzing/campaign.ts";
import { protocolNamed } from "../../index.ts";
import { type RaftVariant, raftVariants } from "./raft.fixture.ts";
import { raftMutants } from "./raft.mutants.ts";

const raft = protocolNamed("raft");
const fewMembers = { members: 3 } as const;

/** Fuzzes one variant. On a violation, fails with the shrunk script that reproduces it. */
function tried(
  variant: RaftVariant,
  counts: { walks: number; schedules: number; nodes?: number },
): CampaignResult {
  const settings = { ...variant.settings, ...(counts.nodes === 5 ? fewMembers : {}) };
  const schedules = variant.steps ? 0 : counts.schedules;
  const options = { ...counts, ...scaled({ ...counts, schedules }), settings };
  const result = campaignOf(raft, options);
  const { walks } = result;
  if (walks.first !== null) {
    const { violation, actions } = reportWalk(raft, walks.first, options);
    assert.fail(
      `${variant.name}, walk ${walks.first}: ${violation.name}: ${violation.detail}\n${actions.join("\n")}`,
    );
  }
  const { first, firstStuck, violation } = result.schedules;
  assert.equal(first, null, `${variant.name}, schedule ${first}: ${violation?.name}: ${violation?.detail}`);
  assert.equal(firstStuck, null, `${variant.name}: no client was served after schedule ${firstStuck}`);
  return result;
}

test("raft: random walks and fault schedules across all variants find no violation, and service always resumes", () => {
  const share = new Map<string, number>();
  for (const variant of raftVariants) {
    const counts = variant.name === "defaults" ? [56_000, 600] : [16_000, 200];
    const { walks, schedules } = tried(variant, { walks: counts[0], schedules: counts[1] });
    for (const tally of [walks, schedules]) {
      for (const [name, times] of Object.entries(tally.sometimes))
        share.set(name, Math.max(share.get(name) ?? 0, times / Math.max(1, tally.tried)));
    }
  }
  if (FEW_SEEDS) return;
  for (const [name, most] of share)
    assert.ok(most >= 0.01, `${name} happened in only ${100 * most}% of the runs`);
  assert.equal(share.size, Object.keys(raft.sometimes).length);
});

test("raft: safe with five nodes, of which three are initial members", () => {
  for (const variant of raftVariants) tried(variant, { walks: 2000, schedules: 30, nodes: 5 });
});

test("raft: every detectable mutant is caught", () => {
  assert.ok(raftMutants.length >= 26);
  for (const mutant of raftMutants) assertCaught(mutant, { walks: 30_000, schedules: 200 });
});
