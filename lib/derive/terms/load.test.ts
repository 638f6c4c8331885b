import assert from "node:assert/strict";
import { test } from "node:test";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { rivals, rounds, scripted } from "../behaviors.fixture.ts";
import {
  clientsAt,
  constant,
  copies,
  count,
  form,
  load,
  MACHINES,
  RING,
  role,
  screenedFor,
  structureFor,
  subjectFor,
  WORKLOAD,
} from "../structures.fixture.ts";
import { tree } from "../topologies.fixture.ts";
import { rolesAt } from "../trace/roles.ts";
import type { Screened } from "../trace/screening.ts";
import { shrunk } from "../trace/slopes.ts";
import type { Point } from "../trace/subject.ts";
import type { MeasuredLoad } from "./load.ts";
import {
  batches,
  busiestAmong,
  fastMachines,
  inBursts,
  type Load,
  lessSavings,
  measure,
  oneAtATime,
  sparesWork,
  withClientsAtServers,
} from "./load.ts";
import { saturatedLoad } from "./saturated-load.ts";
import { loadStructureOf } from "./structure.ts";

const aloneLoad = async (screened: Screened): Promise<Load> =>
  (await loadStructureOf(screened)).write.alone as Load;
const burstLoad = (screened: Screened): Promise<Load> =>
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
  assert.deepEqual((await burstLoad(screened(4, 1e-6))).messages, count({ 1: 0.5 }));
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
    await burstLoad(screenedFor({ ...subject, costs: subject.costs.slice(0, 1) }, { dependsOnKeys }));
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

/**
 * Returns a screened system that follows a script, and a function that returns the requests of its last
 * probe.
 */
function counting(
  script: Parameters<typeof scripted>[0],
  changes: Partial<Screened> = {},
  workload: Partial<WorkloadSpec> = {},
) {
  let last = 0;
  const system = scripted((position, ...rest) => {
    last = position;
    return script(position, ...rest);
  });
  // Four requests warm the protocol up.
  return { screened: screenedFor(subjectFor(system, workload), changes), requests: () => last - 4 };
}

test("lone requests are measured in batches, whose number and size grow with the variation", () => {
  const planFor = (
    changes: Partial<Screened>,
    run: number,
    script: Parameters<typeof scripted>[0] = () => ({}),
  ): number[] => {
    const { screened, requests } = counting(script, changes);
    const [point, observe] = oneAtATime(screened, screened.typical, run);
    return [observe(point).length, requests()];
  };
  const varied = { behavior: "mixed" } as const;
  assert.deepEqual(
    [planFor({}, 0), planFor({ hasRareWork: true }, 0)],
    [
      [3, 6],
      [3, 3000],
    ],
  );
  assert.deepEqual(
    [planFor(varied, 0), planFor(varied, 1)],
    [
      [1, 160],
      [1, 40],
    ],
  );
  assert.deepEqual(
    planFor(varied, 1, (i) => ({ notices: Number(i === 100) })),
    [8, 320],
  );
});

test("each batch has the work of its own requests, per request", () => {
  const { screened } = counting((i) => ({ notices: i }));
  const [point, observe] = oneAtATime(screened, screened.typical, 0);
  const lists = observe(point);
  assert.deepEqual(
    lists.map((work) => work.at(-1)),
    [5.5, 7.5, 9.5],
  );
  near(lists[0][0], 6.5 * point.costs["cpuSend"] + point.costs["cpuReceive"], 1e-6);
});

test("a burst's work is that of the second half of 320 requests, or of 960 in three runs if keys spread them", () => {
  const measured = (changes: Partial<Screened>, keys: number) => {
    const { screened, requests } = counting((i) => ({ notices: i > 164 ? 2 : 1 }), changes, { keys });
    const [point, observe] = inBursts(screened, screened.typical, 0);
    return [observe(point).map((work) => work.at(-1)), requests()];
  };
  const usual = [[2], 320];
  assert.deepEqual(
    [measured({}, 2), measured({ dependsOnKeys: true }, 1), measured({ behavior: "timed" }, 1)],
    [usual, usual, usual],
  );
  assert.deepEqual(measured({ dependsOnKeys: true }, 2), [[2, 2, 2], 960]);
});

test("in bursts, all costs differ, but by less than a factor of two for a message of 512 bytes", () => {
  const { costs } = fastMachines(screenedFor(), subjectFor().at);
  const times = [costs["fsync"], 512 * costs["bandwidth"], costs["cpuSend"], costs["cpuReceive"]];
  assert.deepEqual(
    times.map((time) => ((16 * time) / costs["delay"]) * 2 ** 19),
    [17, 18, 19, 20],
  );
});

/**
 * Measures three nodes whose work is known. The leader sends two copies, and the followers receive one and
 * three.
 */
function measuredBy(screened: Screened): MeasuredLoad {
  const given = { ...screened.typical, shape: { nodes: 3 } };
  const observe = ({ costs, payload }: Point): number[][] =>
    [3, 5].map((messages) => [
      ...[2 * costs["cpuSend"], 0, 2 * (payload + 40) * costs["bandwidth"], 0, 0, 7],
      ...[costs["cpuReceive"], 0, 0, 0, 0, 1],
      ...[3 * costs["cpuReceive"], 0, 0, 0, 0, 2],
      messages,
    ]);
  return measure(screened, given, [shrunk(screened.subject, given), observe]);
}

test("a measured load has the counts of each role's busiest node, and the highest demand at the user's costs", () => {
  const { roles, demand, messages } = measuredBy(screenedFor());
  const rows = [...roles].map(([name, { isUniform, busy, syncs }]) => [
    name,
    isUniform,
    ...[busy["cpu"]["cpuSend"], busy["cpu"]["cpuReceive"], busy["egress"]["bandwidth:payload"], syncs].map(
      ({ value }) => Math.round(value),
    ),
  ]);
  assert.deepEqual(rows, [
    ["leader", true, 2, 0, 2, 7],
    ["follower", false, 0, 3, 0, 2],
  ]);
  near(demand, 40e-6, 1e-6);
  assert.deepEqual(
    [messages, measuredBy(screenedFor(subjectFor(), { behavior: "mixed" })).messages],
    [
      { value: 4, error: 0 },
      { value: 4, error: 1 },
    ],
  );
});

test("fsyncs are measured as busy time only without group commit", () => {
  const hasSyncs = (groupCommit: boolean): boolean => {
    const system = {
      ...RING,
      disk: { fsync: constant(1e-3), bandwidth: null, ...(!groupCommit && { groupCommit }) },
    };
    return "fsync" in (measuredBy(screenedFor(subjectFor(system))).roles.get("leader")?.busy["disk"] ?? {});
  };
  assert.deepEqual([hasSyncs(true), hasSyncs(false)], [false, true]);
});

test("what batches save at the servers is subtracted from the whole, and the errors add in squares", () => {
  const loadWith = (value: number, error: number): MeasuredLoad => {
    const each = { value, error };
    return {
      messages: each,
      demand: value,
      roles: new Map([["leader", { isUniform: true, syncs: each, busy: { cpu: { cpuSend: each } } }]]),
    };
  };
  assert.deepEqual(lessSavings(loadWith(10, 2), loadWith(7, 3), loadWith(1, 6)), loadWith(4, 7));
});

test("remote clients move to the leader for a burst, and local ones stay", () => {
  const local = screenedFor();
  assert.equal(withClientsAtServers(local), local);
  assert.deepEqual(
    withClientsAtServers(screenedFor(subjectFor(RING, clientsAt("lan")))).subject.workload,
    WORKLOAD,
  );
});

/** Each of the first ten requests causes one message, and later ones save it in `saved` of 40 cases. */
const saving =
  (saved: number, period = 40) =>
  (i: number) => ({ notices: i > 10 && i % period < saved ? 0 : 1 });

test("a burst of 320 requests must spare the cluster 2% of some work", () => {
  const { screened, requests } = counting(saving(1));
  assert.deepEqual([sparesWork(screened, screened.typical), requests()], [true, 320]);
  const less = counting(saving(1, 64)).screened;
  assert.equal(sparesWork(less, less.typical), false);
});

test("a protocol batches if it saves 10% at the bottleneck, or 10% of the messages with a timer", () => {
  const batchesWith = (saved: number, hasBatchTimer: boolean): boolean => {
    const { subject, ...screened } = counting(saving(saved), { hasBatchTimer }).screened;
    const costs = subject.costs.filter(({ name }) => !["bandwidth", "fsync"].includes(name));
    const at = { ...subject.at, costs: { ...subject.at.costs, bandwidth: 0 } };
    return batches({ ...screened, typical: at, subject: { ...subject, costs, at } }, 0);
  };
  // The message takes 20 µs of the leader's 50 µs.
  assert.deepEqual(
    [batchesWith(11, false), batchesWith(9, false), batchesWith(5, true), batchesWith(3, true)],
    [true, false, true, false],
  );
});
