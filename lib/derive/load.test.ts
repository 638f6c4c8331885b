import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../slow.fixture.ts";
import { rivals, rounds, scripted } from "./behaviors.fixture.ts";
import { batches, busiestAmong, fastMachines, loadOf, rolesAt } from "./load.ts";
import {
  clientsAt,
  copies,
  count,
  FINDER,
  finderFor,
  form,
  load,
  MACHINES,
  role,
  screenedFor,
  subjectFor,
} from "./structures.fixture.ts";
import { tree } from "./topologies.fixture.ts";

test("nodes within five standard errors of the busiest count as equally busy", () => {
  const busiest = (values: number[], error: number) =>
    busiestAmong([0, 1, 2], (node) => ({ value: values[node], error }));
  assert.deepEqual(busiest([89.9, 100, 90.1], 2), [1, 2]);
  assert.deepEqual(busiest([100 - 1e-5, 100, 99.999], 0), [0, 1]);
});

test("without a leader, the entry node stands apart only if there is just one", () => {
  const roles = (...nodes: number[]) => {
    const subject = subjectFor(rivals(MACHINES), clientsAt(...nodes));
    return rolesAt(subject, subject.at).slice(0, 2);
  };
  assert.deepEqual(
    [roles(0), roles(1), roles(0, 1)],
    [
      ["entry node", "other node"],
      ["other node", "entry node"],
      ["node", "node"],
    ],
  );
});

test("every node of a ring forwards one copy, and the leader also serves the client", async () => {
  const expected = load(
    role("leader", { cpu: { cpuSend: 2, cpuReceive: 2 }, egress: copies(1) }),
    role("follower", { cpu: { cpuSend: 1, cpuReceive: 1 }, egress: copies(1) }),
  );
  assert.deepEqual(await loadOf(screenedFor(), FINDER, 0, false), expected);
});

test("a role's load is that of its busiest node", async () => {
  const {
    roles: [, follower],
  } = await loadOf(screenedFor(subjectFor(tree(MACHINES))), finderFor(5, 7, 9), 0, false);
  assert.deepEqual([follower.isUniform, follower.busy.cpu], [false, form({ cpuSend: 3, cpuReceive: 3 })]);
});

test("varying and rare work is averaged", async () => {
  for (const [period, changes] of [
    [4, { behavior: "mixed" }],
    [100, { hasRareWork: true }],
  ] as const) {
    const subject = subjectFor(scripted((i) => ({ notices: i % period === 0 ? period / 2 : 0 })));
    assert.deepEqual(
      (
        await loadOf(
          screenedFor({ ...subject, costs: subject.costs.slice(0, 1) }, changes),
          finderFor(3),
          0,
          false,
        )
      ).messages,
      count({ 1: 0.5 }),
    );
  }
});

slow("a protocol batches if a burst saves 10% of the bottleneck's work", async () => {
  const screened = (batch: number, request: number) =>
    screenedFor(
      subjectFor(
        rounds({
          ...MACHINES,
          cpu: { ...MACHINES.cpu, request: { distribution: "deterministic", value: request } },
          batch,
        }),
      ),
    );
  // Batches of two save 15 µs of the 50 µs that a request costs after it is received.
  assert.deepEqual(
    [batches(screened(2, 90e-6), 0), batches(screened(2, 110e-6), 0), batches(screened(1, 1e-6), 0)],
    [true, false, false],
  );
  assert.deepEqual((await loadOf(screened(4, 1e-6), finderFor(3), 0, true)).messages, count({ 1: 0.5 }));
});

test("bursts run on machines of negligible cost, and only timed protocols keep their delay and timers", () => {
  const given = subjectFor();
  const subject = {
    ...given,
    costs: [...given.costs, { name: "period", setting: "period", perByte: false }],
  };
  const point = { ...given.at, costs: { ...given.at.costs, period: 3 } };
  const [same, timed] = (["same", "timed"] as const).map(
    (behavior) => fastMachines(screenedFor(subject, { behavior }), point).costs,
  );
  assert.deepEqual([timed.delay, timed.period, same.delay], [0.001, 3, 2 ** -17]);
  for (const time of [same.period, timed.cpuSend, 1040 * same.bandwidth]) assert.ok(time < 1e-5 * same.delay);
});

test("one disturbance does not change the load of requests that are all alike", async () => {
  const subject = subjectFor(scripted((i) => ({ notices: i === 7 ? 60 : 1 })));
  assert.deepEqual((await loadOf(screenedFor(subject), finderFor(3), 0, false)).messages, count({ 1: 1 }));
});

slow("bursts are three times as large if keys spread the requests, and start at a leader", async () => {
  const largest = async (workload: Parameters<typeof subjectFor>[1], dependsOnKeys: boolean) => {
    let most = 0;
    const subject = subjectFor(
      scripted((i) => {
        most = Math.max(most, i);
        return {};
      }),
      workload,
    );
    await loadOf(
      screenedFor({ ...subject, costs: subject.costs.slice(0, 1) }, { dependsOnKeys }),
      finderFor(3),
      0,
      true,
    );
    // Four requests warm the protocol up.
    return most - 4;
  };
  assert.deepEqual(
    [
      await largest({ keys: 2 }, false),
      await largest({}, true),
      await largest({ keys: 2 }, true),
      await largest(clientsAt("leader", "lan"), false),
    ],
    [320, 320, 960, 320],
  );
});
