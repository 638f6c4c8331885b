/**
 * Checks safety and liveness of every crash-tolerant protocol under a few random walks and fault schedules.
 *
 * Each protocol's own long-running test makes 200,000 attempts. Here, all protocols share one budget, so
 * adding a protocol does not slow the tests.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../lib/cases.fixture.ts";
import { campaign, reportWalk } from "../../../lib/fuzzing/campaign.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";

const BUDGET = { walks: cases(20_000), schedules: cases(1000) };

const protocols = [...protocolIndex.values()].filter(({ durable }) => durable !== undefined);
const share = (total: number): number => Math.ceil(total / protocols.length);

for (const protocol of protocols)
  test(`${protocol.name}: no violation occurs, and clients are served after each fault schedule`, () => {
    const counts = { walks: share(BUDGET.walks), schedules: share(BUDGET.schedules) };
    const { walks, schedules } = campaign(protocol, counts);
    if (walks.first !== null) assert.fail(reportWalk(protocol, walks.first).actions.join("\n"));
    assert.deepEqual([schedules.first, schedules.violation, schedules.firstStuck], [null, null, null]);
    assert.deepEqual([walks.tried, schedules.tried], [counts.walks, counts.schedules]);
  });
