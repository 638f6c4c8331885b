import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { NamedCounts } from "../algebra/named-counts.ts";
import { ONE } from "../algebra/terms.ts";
import { LOCAL, rivals, scripted } from "../behaviors.fixture.ts";
import { CountLaws } from "../laws/count-laws.ts";
import { formAt } from "../laws/forms.ts";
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
import { delayFirst, slowPath } from "./measured-paths.ts";
import { anyCosts, criticalPaths, errorsOf, improved, priceOf } from "./paths.ts";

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
