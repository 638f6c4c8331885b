import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { LOCAL, rounds } from "../behaviors.fixture.ts";
import {
  constant,
  form,
  kind,
  load,
  MACHINES,
  role,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import { valuesAt } from "./evaluation.ts";
import { affordableRate, allEquations, anywhere, inFlightLimit, limitAmong } from "./in-flight.ts";
import { exactEquations } from "./limits.ts";

const CPU = { cpuSend: 1, cpuReceive: 1 };

test("the rate is lowered if too many messages would be in flight", () => {
  const expected = { idleLatency: 2, capacity: 9999, fullRate: 1000, messages: 6 };
  assert.equal(affordableRate(expected, 0.5), 500);
  near(affordableRate(expected, 0.8), 2e5 / 10 / 14 / 2);
});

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

slow(
  "the fitted wait of a single CPU is that of M/D/1, and clients see their own delays on top",
  async () => {
    const subject = subjectFor({ ...LOCAL, cpu: { ...LOCAL.cpu, requestDelay: constant(1) } });
    const structure = structureFor(
      { write: { ...kind(load(role("leader", { cpu: CPU })), CPU), toClient: form({ delay: 2 }) } },
      subject,
    );
    const equations = await allEquations(
      structure,
      exactEquations(structure, await inFlightLimit(structure)),
      anywhere(structure, 40_000),
    );
    near(valuesAt(structure, equations, subject.at, 20_000).commitLatency, 30e-6 * 1.75);
    assert.equal(equations.clientLatency, "commitLatency + 2 * delay + requestDelay");
  },
);
