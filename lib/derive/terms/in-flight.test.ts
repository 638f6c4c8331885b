import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { number } from "../algebra/terms.ts";
import { LOCAL, rounds, scripted } from "../behaviors.fixture.ts";
import {
  BATCHED,
  constant,
  kind,
  load,
  MACHINES,
  RING,
  role,
  screenedFor,
  structureFor,
  subjectFor,
  WRITE,
} from "../structures.fixture.ts";
import type { Screened } from "../trace/screening.ts";
import { CYCLE_JOB } from "../trace/under-load.ts";
import { capacityOf, inFlightLimit, limitAmong } from "./in-flight.ts";
import { withJob } from "./scripted-jobs.fixture.ts";
import type { Structure } from "./structure.ts";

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

/** Returns a structure whose saturating probes get scripted cycle times, and the list of those probes. */
function cycling(
  cycleOf: (users: number, delay: number) => number | null,
  write = WRITE,
  changes: Partial<Screened> = {},
  system = RING,
) {
  const probes: { users: number; delay: number }[] = [];
  const subject = withJob(subjectFor(system), CYCLE_JOB, ({ costs: { delay } }, users) => {
    probes.push({ users, delay });
    return cycleOf(users, delay);
  });
  return { probes, structure: structureFor({ write, screened: screenedFor(subject, changes) }) };
}

const EXPECTED = { capacity: 1000, fullRate: 1000, idleLatency: 0.01, messages: 5 };
const capacityIn = ({ structure }: { structure: Structure }, budget = 1e9) =>
  capacityOf(structure, structure.screened.typical, EXPECTED, budget);
/** A write takes two delays, and `size` of them are in flight. */
const windowOf = (size: number) => (users: number, delay: number) => (2 * delay * users) / size;

test("three times the requests in flight saturate a system, with 24 more users for each node that can differ", async () => {
  const same = cycling(() => 0.5);
  const varied = cycling(() => 0.5, WRITE, { behavior: "mixed" });
  assert.deepEqual([await capacityIn(same), await capacityIn(varied)], [54 / 0.5, 150 / 0.5]);
  assert.deepEqual([await capacityIn(cycling(() => null)), await capacityIn(cycling(() => 0))], [null, null]);
});

test("400 and 800 users cancel the time per batch", async () => {
  const batched = cycling((users) => 3 + users / 128, BATCHED);
  assert.deepEqual([await capacityIn(batched), batched.probes.map(({ users }) => users)], [128, [800, 400]]);
  assert.equal(await capacityIn(cycling((users) => 1 / users, BATCHED)), null);
  assert.equal(await capacityIn(cycling((users) => (users === 400 ? null : 1), BATCHED)), null);
});

test("a capacity is not measured if its messages exceed the budget", async () => {
  // A request counts as 5 messages and a quarter for each node. 54 users send 6 each, and 400 users 18.
  for (const [write, messages] of [
    [WRITE, 2025],
    [BATCHED, 45_000],
  ] as const) {
    const system = cycling((users) => users / 128, write);
    assert.deepEqual(
      [await capacityIn(system, messages), await capacityIn(system, messages - 1)],
      [128, null],
    );
  }
});

test("a window is measured at four delays, and gets three digits", async () => {
  const { structure, probes } = cycling(windowOf(4.567));
  assert.equal(await inFlightLimit(structure), 4.57);
  assert.deepEqual(
    probes.map(({ delay }) => Math.round(1000 * delay)),
    [12, 1, 4, 36],
  );
});

test("one probe at a long delay shows that only the resources limit the rate", async () => {
  const { structure, probes } = cycling((users) => users / 1e4);
  assert.deepEqual([await inFlightLimit(structure), probes.length], [null, 1]);
});

test("a delay that needs more than 300,000 messages is left out", async () => {
  const probesWith = async (cpuReceive: number): Promise<number> => {
    const { structure, probes } = cycling(windowOf(4), kind(load(role("leader", { cpu: { cpuReceive } }))));
    await inFlightLimit(structure);
    return probes.length;
  };
  // At 36 ms, 33,333 requests per second need 7,224 users with 37.5 messages each, and 40,000 need 8,664.
  assert.deepEqual([await probesWith(3), await probesWith(2.5)], [4, 3]);
});

test("a timed protocol is measured once, with at most 8,000 requests in flight and 3 million messages", async () => {
  const measure = async (messages: number) => {
    const fast = { ...load(role("leader", { cpu: { cpuReceive: 0.001 } })), messages: number(messages) };
    const { structure, probes } = cycling(windowOf(50), kind(fast), { behavior: "timed" });
    return [await inFlightLimit(structure), probes.map(({ users }) => users)];
  };
  assert.deepEqual(
    [await measure(19), await measure(20)],
    [
      [50, [24_120]],
      [null, []],
    ],
  );
});

test("a limit within 2.5 standard errors of an integer setting takes its value", async () => {
  let requests = 0;
  // The latency's deviation is half of its mean, so 600 requests give a standard error of 2%.
  const system = scripted(
    (i) => {
      requests = i;
      return { trips: i % 2 === 0 ? 1 : 3 };
    },
    { width: 10 },
  );
  const limitFor = (size: number) =>
    inFlightLimit(cycling(windowOf(size), WRITE, { behavior: "mixed" }, system).structure);
  assert.deepEqual(
    [await limitFor(10.4), await limitFor(10.7), await limitFor(1.04), requests],
    [10, 10.7, 1, 40],
  );
});
