import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { NamedCounts } from "../algebra/named-counts.ts";
import { number, ONE, textOf } from "../algebra/terms.ts";
import { LOCAL, rivals, scripted } from "../behaviors.fixture.ts";
import { CountLaws } from "../laws/count-laws.ts";
import { formAt } from "../laws/forms.ts";
import type { Shapes } from "../laws/shapes.ts";
import { shapesFor } from "../laws/shapes.ts";
import {
  clientsAt,
  count,
  finderFor,
  form,
  MACHINES,
  screenedFor,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import { voting } from "../topologies.fixture.ts";
import { probe } from "../trace/probe.ts";
import { type Screened, screen } from "../trace/screening.ts";
import type { Point } from "../trace/subject.ts";
import { shapesAt } from "./items.fixture.ts";
import { delayFirst, slowPath } from "./measured-paths.ts";
import type { PathGoal } from "./paths.ts";
import { anyCosts, criticalPaths, errorsOf, improved, priceOf, sweptCosts, takesShortcut } from "./paths.ts";
import { checking, checkingAll } from "./small-protocols.fixture.ts";

const { at } = subjectFor();
const target = (weight = 1, error = 0) => ({
  point: at,
  small: at,
  weight,
  latency: { value: 8, error },
});
const path = (ratios: number[], price = 0.01) => ({ ratios, price });

test("a path's price grows with its costs, and steeply with a count that has no law", () => {
  const counts = new NamedCounts();
  const wish = { letter: "k", index: "up", meaning: "" };
  near(priceOf(form({ delay: count({ nodes: 1, 1: 2 }), fsync: 1 }), counts), 2e-4);
  near(priceOf({ delay: counts.define(wish, { kind: "listed", values: [[3, 2]] }) }, counts), 0.0401);
  near(priceOf({ delay: counts.define(wish, { kind: "bound", term: ONE }) }, counts), 0.0051);
});

test("the error is that of the longest path, less the sampling error", () => {
  assert.deepEqual(
    errorsOf([path([0.5, 1.5, 1.125]), path([0.75, 1, 1])], [target(), target(1, 1), target(1, 2)]),
    [0.25, 0.375, 0],
  );
});

test("a path is kept only if it lowers the weighted error by more than its price", () => {
  const first = path([1, 0.6]);
  const cheap = path([0, 1], 0.09);
  const costly = path([0, 1], 0.11);
  const both = path([1, 1]);
  const targets = [target(3), target(1)];
  assert.deepEqual(improved([], [first, cheap], targets), [first, cheap]);
  assert.deepEqual(improved([], [first, costly], targets), [first]);
  assert.deepEqual(improved([first, cheap], [both], targets), [both]);
  const six = [0, 1, 2, 3, 4, 5];
  assert.equal(
    improved(
      [],
      six.map((i) => path(six.map((j) => Number(i === j)))),
      six.map(() => target()),
    ).length,
    5,
  );
});

async function pathsOf(screened: Screened, budget: number) {
  const shapes = shapesFor(screened, 0);
  const found = await criticalPaths(shapes, shapes.traces, new CountLaws(shapes), anyCosts(shapes, budget));
  return { ...shapes, paths: found?.paths ?? [] };
}

slow(
  "the paths of a quorum match the latency whichever cost dominates, with the critical one first",
  async () => {
    const given = screen(subjectFor(voting({ ...MACHINES, votes: 3 })));
    const { screened, finder, paths } = await pathsOf(given, 1e6);
    const { subject } = screened;
    for (const changes of [{}, { cpuSend: 0.01 }, { cpuReceive: 0.01 }, { bandwidth: 1e-5 }]) {
      const point = {
        ...subject.at,
        shape: { nodes: 9, votes: 3 },
        costs: { ...subject.at.costs, ...changes },
      };
      near(
        Math.max(...paths.map((one) => formAt(subject, finder, one.form, point))),
        probe(subject, point, { gaps: [1], latency: 1 }).latencies[0],
        0.004,
      );
    }
    near(formAt(subject, finder, paths[0].form, subject.at), screened.latency);
    assert.equal((await pathsOf(given, 0)).paths.length, 1);
  },
);

slow("varying paths are averaged", async () => {
  const { paths } = await pathsOf(
    screenedFor(subjectFor(scripted((i) => ({ trips: i % 4 === 0 ? 3 : 1 })))),
    0,
  );
  assert.deepEqual(paths[0].form.delay, count({ 1: 3 }));
});

slow("only a remote client adds a round trip", async () => {
  const toClient = async (workload = {}) =>
    (await pathsOf(screenedFor(subjectFor(LOCAL, workload)), 0)).paths[0].toClient;
  assert.deepEqual([await toClient(), (await toClient(clientsAt("lan"))).delay], [{}, count({ 1: 2 })]);
});

test("a slow path needs a conflict that costs message delays, and four sizes from 5 to 17", async () => {
  const slow = (penalty: number, finder = finderFor(5, 6, 7, 13)) =>
    slowPath(
      structureFor({ near: finder.shapes }, subjectFor(rivals({ ...MACHINES, penalty }), clientsAt(1))),
    );
  assert.deepEqual((await slow(1))?.delay, count({ 1: 4 }));
  assert.deepEqual(
    [
      await slow(0),
      await slow(100),
      await slow(1, finderFor(4, 5, 6, 7, 18)),
      await slowPath(structureFor()),
    ],
    [null, null, null, null],
  );
});

test("the targets favor the operating point, and let each cost dominate in turn", () => {
  const { points } = anyCosts(structureFor({ sampled: [{ nodes: 5 }, { nodes: 9 }] }), 0);
  assert.equal(
    points.map(([, weight]) => weight).join(""),
    `6${"22".repeat(5)}${"211111".repeat(2)}${"1".repeat(16)}`,
  );
  assert.equal(points[4][0].shape.nodes, 9);
  near(points[4][0].costs.fsync, 0.004);
  near(points[6][0].costs.bandwidth, 0.016 / 1040);
});

test("to count message delays, the delay is made the largest cost, and the others keep their order", () => {
  const { costs } = delayFirst(
    screenedFor(subjectFor(), { typical: { ...at, costs: { ...at.costs, fsync: 1, cpuReceive: 2 } } }),
    0,
  );
  assert.ok(costs.delay > costs.cpuReceive && costs.cpuReceive > costs.fsync && costs.fsync > costs.cpuSend);
});

test("a sweep aims at up to 16 of its traced points, and at some of its costs in each larger cluster", () => {
  const shapes = { ...shapesAt(screenedFor(), [5, 3], 2), beyond: [{ nodes: 9 }] };
  const swept = Array.from({ length: 32 }, (_, i) => ({ ...at, shape: { nodes: 3 }, payload: i + 1.2 }));
  const { points } = sweptCosts(shapes, [...swept, swept[0], { ...at, shape: { nodes: 4 } }], 0);
  const payloadsAt = (nodes: number, weight: number): number[] =>
    points.flatMap(([point, own]) => (point.shape.nodes === nodes && own === weight ? point.payload : []));
  assert.deepEqual(payloadsAt(3, 3), [...Array.from({ length: 16 }, (_, i) => 2 * i + 1), 32]);
  assert.deepEqual([payloadsAt(5, 3), payloadsAt(9, 1), points.length], [[1000], [1000, 9, 18, 27, 32], 23]);
});

test("any costs are drawn within factors of 1, 4, 8, 16, and 32, and the last ones at the two largest sizes", () => {
  const sampled = Array.from({ length: 40 }, (_, i) => ({ nodes: i + 3 }));
  const { points } = anyCosts(structureFor({ sampled }), 0);
  for (const [i, spread] of [1, 4, 8, 16, 32].entries()) {
    const drawn = sampled.flatMap((_, j) =>
      ["cpuSend", "cpuReceive"].map((name) => points[12 + 6 * j + i][0].costs[name] / at.costs[name]),
    );
    near(Math.max(...drawn.map((factor) => Math.max(factor, 1 / factor))), spread, 0.25);
  }
  assert.deepEqual(
    points.slice(-3).map(([point]) => point.shape.nodes),
    [42, 41, 42],
  );
  near(points[3][0].costs["fsync"], 0.00025);
});

test("requests take a shortcut if the paths are more than 5% too long", () => {
  const shapes = shapesAt(screenedFor(subjectFor(LOCAL)), [5]);
  const isShorter = (factor: number) =>
    takesShortcut(
      shapes,
      [form({ cpuSend: 1 }), { cpuSend: number(factor), cpuReceive: number(factor) }],
      at,
    );
  assert.deepEqual([1.04, 1.06, Infinity].map(isShorter), [false, true, null]);
});

/**
 * Searches at some points of one size, and returns the paths with the number of sets of costs that were
 * tried.
 */
async function search(
  system: SystemSpec,
  goalOf: (shapes: Shapes) => Partial<PathGoal>,
  points: readonly Partial<Point>[] = [{}],
  sizes = [5],
) {
  let pauses = 0;
  const shapes = shapesAt(screenedFor({ ...subjectFor(system), pause: async () => void pauses++ }), sizes);
  const own = shapes.screened.subject.at;
  const targets = points.map(
    (one) => [{ ...own, ...one, shape: shapes.regular[sizes.indexOf(one.shape?.nodes ?? 5)] }, 1] as const,
  );
  const found = await criticalPaths(shapes, shapes.traces, new CountLaws(shapes), {
    ...sweptCosts(shapes, [], 1e9),
    ...goalOf(shapes),
    points: targets,
  });
  return { found, tries: pauses / sizes.length };
}

const PAYLOADS = Array.from({ length: 20 }, (_, i) => ({ payload: 300 + i }));

test("the search ends once every point is met, or after several sets of costs that yield nothing new", async () => {
  const triesWith = async (goalOf: (shapes: Shapes) => Partial<PathGoal>) =>
    (await search(LOCAL, goalOf, PAYLOADS.slice(0, 4))).tries;
  assert.equal(await triesWith(() => ({})), 1);
  assert.equal(await triesWith(() => ({ tolerance: 0 })), 1 + 4);
  assert.equal(await triesWith((shapes) => ({ ...anyCosts(shapes, 1e9), tolerance: 0 })), 1 + 6);
  assert.equal(await triesWith(() => ({ tolerance: 0, budget: 0 })), 1);
});

/**
 * Returns the sets of costs that a search tries if it never gives up. Each point has three, and is an attempt
 * itself.
 */
async function triesAtMost(goalOf: (shapes: Shapes) => PathGoal): Promise<number> {
  const endless = (shapes: Shapes) => ({
    tolerance: 0,
    effort: { ...goalOf(shapes).effort, failures: Infinity },
  });
  return (await search(LOCAL, endless, PAYLOADS)).tries;
}

test("a sweep's search ends after 24 attempts", async () => {
  assert.equal(await triesAtMost((shapes) => sweptCosts(shapes, [], 0)), 18);
});

test("a search for any costs ends after 60 attempts", async () => {
  assert.equal(await triesAtMost((shapes) => anyCosts(shapes, 0)), 45);
});

test("a search for any costs affords twelve paths, and longer ones", () => {
  const { effort } = anyCosts(structureFor(), 0);
  const all = [...Array(13).keys()];
  const each = all.map((i) => path(all.map((j) => Number(i === j))));
  assert.equal(
    improved(
      each.slice(0, 11),
      each,
      all.map(() => target()),
      effort.paths,
    ).length,
    12,
  );
  near(priceOf(form({ delay: 1, fsync: 1 }), new NamedCounts(), effort), 6e-5);
});

test("a cluster in which requests skip steps is set aside, and seeds no path", async () => {
  const { found } = await search(
    checking(MACHINES),
    () => ({}),
    [{}, { shape: { nodes: 3 } }, { shape: { nodes: 4 } }],
    [5, 3, 4],
  );
  assert.deepEqual(
    [found?.paths.map((one) => textOf(one.form["delay"])), found?.others],
    [["2"], [{ nodes: 3 }]],
  );
});

test("a point at which another cost dominates gets its own path, after the critical one", async () => {
  const system = checkingAll(MACHINES);
  const { found } = await search(system, () => ({}), [{}, { costs: { ...at.costs, cpuReceive: 0.1 } }]);
  // The leader waits for its fourth copy to leave, or for its CPU to receive all four replies.
  assert.deepEqual(
    found?.paths.map((one) => ["cpuSend", "cpuReceive"].map((atom) => textOf(one.form[atom]))),
    [
      ["6", "3"],
      ["3", "6"],
    ],
  );
});
