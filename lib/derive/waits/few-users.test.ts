import assert from "node:assert/strict";
import { test } from "node:test";
import { solved } from "../algebra/shorten.ts";
import type { Values } from "../algebra/terms.ts";
import { symbol } from "../algebra/terms.ts";
import { basisFor, batchingFor, nearValues, systemFor } from "../bases.fixture.ts";
import { kind, load, MIXED, READ, role, structureFor } from "../structures.fixture.ts";
import type { Basis } from "../terms/basis.ts";
import type { Load } from "../terms/load.ts";
import { countedSituation, withInputs } from "../terms/situation.ts";
import type { RequestKind } from "../terms/structure.ts";
import { withFewUsers } from "./few-users.ts";

const EVEN = systemFor({ throughput: "1000", utilization: "0.04" });
const cpuOf = (cpuReceive: number): Load => load(role("node", { cpu: { cpuReceive } }));
/** A request takes 120 µs at the node where it enters, and 20 µs at the four others. The mean is 40 µs. */
const ENTERING = {
  ...kind(cpuOf(4)),
  byEntry: { entries: symbol("nodes"), own: cpuOf(12), others: cpuOf(2) },
};

function basisWith(userCount: number, structure = structureFor({ write: ENTERING })): Basis {
  const { subject } = structure.screened;
  return basisFor(structure, null, withInputs(countedSituation(subject, subject.at, 0), { userCount }));
}

const valuesFor = (basis: Basis, even = EVEN): Values =>
  solved(withFewUsers(basis, even), basis.situations[0].inputs);

test("the node with the most users sets the utilization, up to 100%", () => {
  nearValues(valuesFor(basisWith(1)), { userShare: 1, utilization: 0.12 });
  nearValues(valuesFor(basisWith(8)), { userShare: 0.25, utilization: 0.045 });
  nearValues(valuesFor(basisWith(1), systemFor({ throughput: "10000", utilization: "0.4" })), {
    utilization: 1,
  });
});

test("the uneven spread gets equations only if it adds 3%", () => {
  // With 5k + 1 users, the busiest node has 0.8 / users too many, which adds 2 / users to its load.
  assert.deepEqual(
    [66, 71, 5].map((users) => "userShare" in valuesFor(basisWith(users))),
    [true, false, false],
  );
});

test("it needs the entry node's load for every kind of request, and no batches", () => {
  const mixedWith = (read: RequestKind): Basis => basisWith(1, { ...MIXED, write: ENTERING, read });
  for (const basis of [
    basisWith(1, structureFor()),
    { ...basisWith(1), batching: batchingFor() },
    mixedWith(READ),
  ])
    assert.equal(withFewUsers(basis, EVEN), EVEN);
  nearValues(valuesFor(mixedWith(ENTERING)), { utilization: 0.12 });
});
