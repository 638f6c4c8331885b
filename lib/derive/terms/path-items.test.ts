import assert from "node:assert/strict";
import { test } from "node:test";
import type { Term } from "../algebra/terms.ts";
import { textOf, valueAt } from "../algebra/terms.ts";
import { LOCAL } from "../behaviors.fixture.ts";
import { CountLaws } from "../laws/count-laws.ts";
import { clientsAt, constant, copies, MACHINES, screenedFor, subjectFor } from "../structures.fixture.ts";
import type { Subject } from "../trace/subject.ts";
import { shapesAt, textsOf } from "./items.fixture.ts";
import { delayFirst } from "./measured-paths.ts";
import type { RequestClass } from "./path-items.ts";
import { atShape, itemPath } from "./path-items.ts";
import { checking, forwarding } from "./small-protocols.fixture.ts";

/** Returns the path with the most message delays. */
async function pathOf(subject: Subject, sizes: readonly number[], swept = 1) {
  const shapes = shapesAt(screenedFor(subject), sizes, swept);
  const { screened, traces } = shapes;
  const found = await itemPath(
    shapes,
    traces,
    new CountLaws(shapes),
    delayFirst(screened, 0),
    screened.subject.at,
  );
  return found ?? assert.fail("no path");
}

const hopsOf = ({ steps }: RequestClass): string[] =>
  steps.map((step) => `${step.from} ${step.kind} ${step.to}`);

test("a ring's path repeats one step for each node", async () => {
  const path = await pathOf(subjectFor(), [5, 3, 4, 6]);
  assert.deepEqual(textsOf(path.form), {
    delay: "nodes",
    ...copies("nodes"),
    cpuSend: "nodes + 1",
    cpuReceive: "nodes + 1",
  });
  assert.deepEqual(
    path.classes.map((one) => [one.entry, textOf(one.share), hopsOf(one)]),
    [["leader", "1", ["leader pass leader", "leader reply client"]]],
  );
  assert.deepEqual([path.toClient, path.condition, path.shapes.length], [{}, null, 4]);
});

test("the way to a remote client is no part of the commit", async () => {
  const path = await pathOf(subjectFor(LOCAL, clientsAt("lan")), [5]);
  assert.deepEqual(
    [path.form["delay"], textOf(path.toClient["delay"]), path.classes[0].entry],
    [undefined, "2", "leader"],
  );
});

test("requests with other messages are a class of their own, and the path is the mean of the classes", async () => {
  const subject = subjectFor(forwarding(MACHINES), clientsAt(0, 1, 2, 3));
  const path = await pathOf(subject, [5]);
  const atFive = (term: Term): number => valueAt(term, subject.counts.at({ nodes: 5 }));
  assert.deepEqual(
    path.classes.map((one) => [atFive(one.share), one.steps.length]),
    [
      [0.25, 1],
      [0.75, 3],
    ],
  );
  // Three quarters of the requests add two hops to the one receive and the one send of all.
  assert.deepEqual(
    ["delay", "cpuSend", "cpuReceive"].map((atom) => atFive(path.form[atom])),
    [1.5, 2.5, 2.5],
  );
});

const CHECKING = checking({ ...MACHINES, disk: { fsync: constant(1e-3), bandwidth: null } });

test("a cluster that lacks a step gives the path a condition", async () => {
  const { form: counts, condition, shapes } = await pathOf(subjectFor(CHECKING), [5, 3, 4, 6]);
  assert.deepEqual([textOf(counts["delay"]), shapes.map(({ nodes }) => nodes)], ["2", [5, 4, 6]]);
  assert.deepEqual([condition && textOf(condition.term.term), condition?.least], ["nodes", 4]);
});

test("if such a cluster is swept, the step counts only where it exists, but its fsync counts everywhere", async () => {
  const subject = subjectFor(CHECKING);
  const { form: counts } = await pathOf(subject, [5, 3, 4, 6], 2);
  const countsAt = (nodes: number): number[] =>
    ["delay", "fsync"].map((atom) => valueAt(counts[atom], subject.counts.at({ nodes })));
  assert.deepEqual([3, 4, 9].map(countsAt), [
    [0, 1],
    [2, 1],
    [2, 1],
  ]);
});

test("in a larger cluster, delays and fsyncs grow by the next power of two, so that they stay critical", () => {
  const regime = { ...subjectFor().at, costs: { delay: 3, fsync: 5, cpuSend: 7 } };
  assert.deepEqual(
    [2, 5, 6, 10, 11].map((nodes) => Object.values(atShape(regime, { nodes }).costs)),
    [
      [3, 5, 7],
      [3, 5, 7],
      [6, 10, 7],
      [6, 10, 7],
      [12, 20, 7],
    ],
  );
});
