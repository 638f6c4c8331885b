/** Fuzzes each protocol that has no fuzzing test of its own, at its default settings. */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { basename } from "node:path";
import { test } from "node:test";
import { codePath } from "../files/package-paths.ts";
import { protocolIndex } from "../protocols/index.ts";
import { campaignOf, scaled } from "./campaign.fixture.ts";

const files = readdirSync(codePath("lib/protocols"), { recursive: true }).map((path) =>
  basename(String(path)),
);

for (const [name, protocol] of protocolIndex) {
  if (files.includes(`${name}.campaign.test.ts`)) continue;
  test(`${name}: walks and fault schedules find no violation`, () => {
    const { walks, schedules } = campaignOf(protocol, {
      nodes: 5,
      ...scaled({ walks: 10_000, schedules: 200 }),
    });
    assert.ok(walks.tried > 0 && schedules.tried > 0);
    assert.deepEqual([walks.first, schedules.first], [null, null]);
  });
}
