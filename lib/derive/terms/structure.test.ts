import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { symbol, textOf } from "../algebra/terms.ts";
import { rounds, scripted } from "../behaviors.fixture.ts";
import { CountLaws } from "../laws/count-laws.ts";
import { isExact } from "../laws/forms.ts";
import { count, load, MACHINES, role, roughly, screenedFor, subjectFor } from "../structures.fixture.ts";
import { epochs } from "../topologies.fixture.ts";
import type { Subject } from "../trace/subject.ts";
import { itemFor, roleItemsFor, shapesAt, textsOf } from "./items.fixture.ts";
import { SATURATED_JOB } from "./load.ts";
import type { ItemPath } from "./path-items.ts";
import { Parts } from "./role-items.ts";
import { withJob } from "./scripted-jobs.fixture.ts";
import type { Structure } from "./structure.ts";
import { inBatches, lackingShapes, loadStructureOf, servesReads, structureOf } from "./structure.ts";

slow(
  "a batching protocol has a separate load at saturation, except for reads that the workload lacks",
  async () => {
    const { write, read } = await structureOf(screenedFor(subjectFor(rounds({ ...MACHINES, batch: 2 }))));
    assert.deepEqual(
      [write.alone?.messages, write.saturated.messages, write.toClient],
      [count({ 1: 2 }), count({ 1: 1 }), {}],
    );
    assert.deepEqual([read?.saturated.messages, read?.toClient], [count({ 1: 2 }), null]);
  },
);

slow(
  "a setting stays a variable, a count without a law is listed, and unserved reads are omitted",
  async () => {
    for (const [trips, expected] of [
      [(width: number) => width, true],
      [(width: number) => 1 + (width ** 3 % 5), false],
    ] as const) {
      const system = scripted(
        (_, { kind }, { width }) => ({ trips: trips(width), isDropped: kind === "read" }),
        { width: 3 },
      );
      const given = subjectFor(system);
      const free = { ...given.at.costs, cpuSend: 0, cpuReceive: 0, bandwidth: 0 };
      const subject = { ...given, costs: given.costs.slice(0, 1), at: { ...given.at, costs: free } };
      const { screened, write, read } = await structureOf(screenedFor(subject, { variables: ["width"] }));
      assert.deepEqual(
        [screened.subject.variables, read, isExact(write.paths[0])],
        [["width"], null, expected],
      );
      assert.equal(write.alone, write.saturated);
    }
  },
);

slow("a timed protocol has one kind of request, with an approximate fixed delay", async () => {
  const { write, read, screened } = await structureOf(
    screenedFor(subjectFor(epochs(MACHINES)), { behavior: "timed", latency: 0.00203 }),
  );
  assert.deepEqual([write.paths[0].fixedDelay, write.alone, read], [roughly(1), null, null]);
  near(screened.subject.at.costs.fixedDelay, 0.002, 0.05);
});

test("reads are a kind of request only if they get a reply", () => {
  const serves = (isDropped: boolean): boolean =>
    servesReads(
      screenedFor(
        subjectFor(scripted((_, operation) => ({ isDropped: isDropped && operation.kind === "read" }))),
      ),
    );
  assert.deepEqual([serves(false), serves(true)], [true, false]);
});

test("a probed cluster is left out if it lacks the critical path, or a working role without a gate", () => {
  const shapes = shapesAt(screenedFor(), [3, 4, 5, 6, 7]);
  const without = (...sizes: number[]) => ({
    shapes: shapes.regular.filter(({ nodes }) => !sizes.includes(nodes)),
  });
  const work = [itemFor("send", "a")];
  const roles = [
    roleItemsFor("a", work, without(5)),
    roleItemsFor("b", [], without(6)),
    roleItemsFor("c", work, { ...without(7), gate: symbol("g") }),
  ];
  const paths = [without(3, 4), without(7)] as unknown as ItemPath[];
  assert.deepEqual(lackingShapes(shapes, { paths, roles }), [{ nodes: 4 }, { nodes: 5 }]);
});

test("in batches, a role has its measured load where it exists, in the counts of its items if they match", () => {
  const shapes = shapesAt(screenedFor(), [5, 3]);
  const alone = load(
    role("leader", { cpu: { cpuSend: 5 } }),
    role("relay", { cpu: { cpuSend: 9 } }),
    role("rest", { cpu: { cpuSend: 7 } }),
  );
  const roles = [
    roleItemsFor("leader", [itemFor("send", "a", 4), itemFor("reply", "b")]),
    roleItemsFor("relay", [], { gate: symbol("g") }),
    roleItemsFor("rest", []),
  ];
  const full = load(
    role("relay", { cpu: { cpuSend: 2 } }),
    role("leader", { cpu: { cpuSend: roughly(1.01) } }),
  );
  const found = inBatches(
    { shapes, laws: new CountLaws(shapes), parts: new Parts(shapes) },
    alone,
    roles,
    full,
  );
  assert.deepEqual(
    found.roles.map(({ busy }) => textOf(busy.cpu["cpuSend"])),
    ["1", "2 * g", "7"],
  );
});

/** Returns a subject whose only cost is the delay, which makes its derivation short. */
function withDelayOnly(system: SystemSpec, workload: Partial<WorkloadSpec> = {}): Subject {
  const given = subjectFor(system, workload);
  const costs = { ...given.at.costs, cpuSend: 0, cpuReceive: 0, bandwidth: 0 };
  return { ...given, costs: given.costs.slice(0, 1), at: { ...given.at, costs } };
}

/** A write takes two round trips, and a read one. */
const TRIPS = scripted((_, operation) => ({ trips: operation.kind === "read" ? 1 : 2 }));

const sweptWith = (reads: number): Promise<Structure> =>
  structureOf(screenedFor(withDelayOnly(TRIPS, { reads })), { settings: [], points: () => [] });

test("a sweep of writes has one kind of request, with the same load alone and at saturation", async () => {
  const { write, read, others, range } = await sweptWith(0);
  assert.deepEqual([textsOf(write.paths[0]), read, others, range], [{ delay: "4" }, null, [], null]);
  assert.deepEqual([write.toClient, write.byEntry, write.alone === write.saturated], [{}, undefined, true]);
});

test("a sweep with reads has their path too", async () => {
  const { read } = await sweptWith(0.5);
  assert.deepEqual([read?.paths.map(textsOf), read?.toClient], [[{ delay: "2" }], {}]);
});

test("the load alone has no paths, and counts reads and writes apart", async () => {
  const messagesWith = async (reads: number) => {
    const { write, read } = await loadStructureOf(screenedFor(withDelayOnly(TRIPS, { reads })));
    return [write.paths, ...[write, read].map((one) => one && textOf(one.saturated.messages))];
  };
  assert.deepEqual(
    [await messagesWith(0), await messagesWith(0.5)],
    [
      [[], "4", null],
      [[], "4", "2"],
    ],
  );
});

test("a timed protocol gets a fixed delay only if its costs do not explain the latency", async () => {
  const timed = (system: SystemSpec, latency: number): Promise<Structure> => {
    const subject = withJob(withDelayOnly(system), SATURATED_JOB, () => ({
      messages: { value: 3, error: 0 },
      roles: new Map(),
      demand: 0,
    }));
    return structureOf(screenedFor(subject, { behavior: "timed", latency }));
  };
  const { write, screened } = await timed(epochs(MACHINES), 0.002);
  assert.deepEqual(
    [textsOf(write.paths[0]), write.alone, textOf(write.saturated.messages)],
    [{ fixedDelay: "≈(1)" }, null, "3"],
  );
  near(screened.typical.costs["fixedDelay"], 0.002, 0.05);
  assert.deepEqual(textsOf((await timed(TRIPS, 0.004)).write.paths[0]), { delay: "4" });
});
