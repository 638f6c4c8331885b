/** Fuzzes Percolator under faults at both isolation levels, and checks that every mutant is caught. */
import { test } from "node:test";
import { assertCaught, assertSafe } from "../../../fuzzing/campaign.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { percolatorMutants } from "./percolator.mutants.ts";

const protocol = protocolNamed("percolator");

test("percolator: random walks and fault schedules find no violation, and service recovers", () => {
  for (const isolation of ["snapshot", "serializable"]) {
    assertSafe(protocol, {
      walks: 20_000,
      schedules: 100,
      semantics: "transaction",
      settings: { isolation },
    });
    assertSafe(protocol, { walks: 20_000, schedules: 100, settings: { isolation } });
  }
});

test("percolator: every bug is caught", () => {
  for (const mutant of percolatorMutants) assertCaught(mutant, { walks: 100_000, schedules: 300 });
});
