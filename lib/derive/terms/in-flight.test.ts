import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { LOCAL, rounds } from "../behaviors.fixture.ts";
import { constant, kind, load, MACHINES, role, structureFor, subjectFor } from "../structures.fixture.ts";
import { inFlightLimit, limitAmong } from "./in-flight.ts";

const CPU = { cpuSend: 1, cpuReceive: 1 };

slow("a shortfall is a limit on requests in flight only if it is the same at every delay", async () => {
  const write = kind(load(role("leader", { cpu: { cpuSend: 10 } })));
  near(
    Number(await inFlightLimit(structureFor({ write }, subjectFor(rounds({ ...MACHINES, batch: 3 }))))),
    3,
    0.03,
  );
  const slow = { ...LOCAL, cpu: { ...LOCAL.cpu, receive: constant(0.001) } };
  assert.equal(await inFlightLimit(structureFor({ write }, subjectFor(slow))), null);
});

test("a window has the median of its shortfalls, and a lock the one at the user's delay", () => {
  assert.equal(limitAmong([3, 3.2, 4.1]), 3.2);
  assert.equal(limitAmong([1.05, 1, 1.02]), 1.02);
  assert.equal(limitAmong([1.02, 1.09, 1.23]), 1.02);
  assert.equal(limitAmong([1.1, 1.9, 1.8]), 1.1);
  assert.deepEqual([[3], [3, 4.3], [1.1, 2]].map(limitAmong), [undefined, undefined, undefined]);
});

test("a capacity within 15% of the resources' shows no limit in the protocol", async () => {
  const limit = (fraction: number) =>
    inFlightLimit(
      structureFor(
        { write: kind(load(role("leader", { cpu: { cpuReceive: 3 * fraction } })), CPU) },
        subjectFor(LOCAL),
      ),
    );
  assert.deepEqual([await limit(0.84), await limit(0.86)], [1, null]);
});
