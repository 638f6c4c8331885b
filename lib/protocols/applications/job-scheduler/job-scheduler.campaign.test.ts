/**
 * Fuzzes the job scheduler: each output must come from one attempt at its task, jobs must resume after
 * faults, and every mutant must be caught.
 */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { jobSchedulerMutants } from "./job-scheduler.mutants.ts";

test("job-scheduler: stays safe in random walks and fault schedules", () => {
  const protocol = protocolNamed("job-scheduler");
  assertSafe(protocol, { walks: 200_000, schedules: 2000 });
  assertSafe(protocol, { walks: 20_000, schedules: 200, settings: { slots: 2 } });
});

test("job-scheduler: every mutant is caught", () => {
  for (const mutant of jobSchedulerMutants) assertCaught(mutant, { walks: 40_000, schedules: 400 });
});
