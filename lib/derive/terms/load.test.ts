import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { rivals, rounds, scripted } from "../behaviors.fixture.ts";
import {
  clientsAt,
  copies,
  count,
  form,
  load,
  MACHINES,
  role,
  screenedFor,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import { tree } from "../topologies.fixture.ts";
import { rolesAt } from "../trace/roles.ts";
import type { Screened } from "../trace/screening.ts";
import { batches, busiestAmong, fastMachines, type Load } from "./load.ts";
import { saturatedLoad } from "./saturated-load.ts";
import { loadStructureOf } from "./structure.ts";

const aloneLoad = async (screened: Screened): Promise<Load> =>
  (await loadStructureOf(screened)).write.alone as Load;
const inBursts = (screened: Screened): Promise<Load> =>
  saturatedLoad(structureFor({ screened, near: [{ nodes: 3 }] }), 0);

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

slow("every node of a ring forwards one copy, and the leader also serves the client", async () => {
  const expected = load(
    role("leader", { cpu: { cpuSend: 2, cpuReceive: 2 }, egress: copies(1) }),
    role("follower", { cpu: { cpuSend: 1, cpuReceive: 1 }, egress: copies(1) }),
  );
  assert.deepEqual(await aloneLoad(screenedFor()), expected);
});

slow(
  "nodes that send other kinds of messages are a role of their own, whose load is that of its busiest node",
  async () => {
    const { roles } = await aloneLoad(screenedFor(subjectFor(tree(MACHINES))));
    assert.deepEqual(roles.map(({ role: name, isUniform, busy }) => [name, isUniform, busy.cpu]).slice(1), [
      ["follower that sends down", false, form({ cpuSend: "k_down + 1", cpuReceive: "k_down + 1" })],
      ["follower that sends only up", true, form({ cpuSend: 1, cpuReceive: 1 })],
    ]);
  },
);

slow("varying and rare work is averaged", async () => {
  for (const [period, hasRareWork] of [
    [4, false],
    [100, true],
  ] as const) {
    const subject = subjectFor(scripted((i) => ({ notices: i % period === 0 ? period / 2 : 0 })));
    assert.deepEqual((await aloneLoad(screenedFor(subject, { hasRareWork }))).messages, count({ 1: 0.5 }));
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
  assert.deepEqual((await inBursts(screened(4, 1e-6))).messages, count({ 1: 0.5 }));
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
    await inBursts(screenedFor({ ...subject, costs: subject.costs.slice(0, 1) }, { dependsOnKeys }));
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
