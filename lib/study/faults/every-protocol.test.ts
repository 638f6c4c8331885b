/**
 * Every protocol that survives crashes, under a few walks and fault schedules: nothing goes wrong, and all are served again.
 *
 * The campaigns beside the protocols try each two hundred thousand times. Here all share one budget, so that another
 * protocol does not make the tests longer.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { campaign, reportWalk } from "../../campaign/campaign.ts";
import { cases } from "../../cases.fixture.ts";
import { protocolIndex } from "../../protocols/index.ts";

const BUDGET = { walks: cases(20_000), schedules: cases(1000) };

const protocols = [...protocolIndex.values()].filter(({ durable }) => durable !== undefined);
const share = (total: number): number => Math.ceil(total / protocols.length);

for (const protocol of protocols)
  test(`${protocol.name}: no violation, and somebody is served after each schedule`, () => {
    const counts = { walks: share(BUDGET.walks), schedules: share(BUDGET.schedules) };
    const { walks, schedules } = campaign(protocol, counts);
    if (walks.first !== null) assert.fail(reportWalk(protocol, walks.first).actions.join("\n"));
    assert.deepEqual([schedules.first, schedules.violation, schedules.firstStuck], [null, null, null]);
    assert.deepEqual([walks.tried, schedules.tried], [counts.walks, counts.schedules]);
  });
