/** Jobs under faults: every output comes from one attempt at its task, jobs are done again after faults, and known bugs are caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../campaign/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { jobSchedulerMutants } from "./job-scheduler.mutants.ts";

test("job-scheduler: walks and fault schedules without a violation", () => {
  const protocol = protocolNamed("job-scheduler");
  assertSafe(protocol, { walks: 200_000, schedules: 2000 });
  assertSafe(protocol, { walks: 20_000, schedules: 200, settings: { slots: 2 } });
});

test("job-scheduler: every known bug is caught", () => {
  for (const mutant of jobSchedulerMutants) assertCaught(mutant, { walks: 40_000, schedules: 400 });
});
