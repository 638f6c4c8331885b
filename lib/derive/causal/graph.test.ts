import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { scripted } from "../behaviors.fixture.ts";
import { constant, MACHINES, RING, WORKLOAD } from "../structures.fixture.ts";
import { askingNearest, epochs, tree, voting } from "../topologies.fixture.ts";
import { byCodePoint } from "../trace/ledger.ts";
import { programmed } from "../trace/programs.fixture.ts";
import { type Graph, graphsOf, Steps } from "./graph.ts";
import { onLine } from "./graphs.fixture.ts";

/** Returns steps of which 1 to 4 each follow the request. */
function fourSteps(): Steps {
  const steps = new Steps();
  for (const action of [1, 2, 3, 4]) steps.add(action, 1, [0]);
  return steps;
}

test("equal steps are added once, and a quorum of at most one step is no step of its own", () => {
  const steps = fourSteps();
  assert.deepEqual(
    [steps.add(2, 1, [0]), steps.add(2, 1, [1]), steps.quorum(1, [3]), steps.quorum(0, [])],
    [2, 5, 3, 0],
  );
  assert.deepEqual([steps.quorum(1, [2, 1]), steps.quorum(1, [1, 2]), steps.quorum(2, [1, 2])], [6, 6, 7]);
  assert.deepEqual(steps.list[6], { action: -1, needed: 1, after: [1, 2] });
});

test("a wait for all of some steps is flat, and omits those that others imply", () => {
  const steps = fourSteps();
  const all = (...members: number[]) => steps.quorum(members.length, members);
  assert.deepEqual(steps.list[all(all(1, 2), 3)], { action: -1, needed: 3, after: [1, 2, 3] });
  const later = steps.add(5, 1, [1]);
  const either = steps.quorum(1, [1, 2]);
  const two = steps.quorum(2, [1, 2, 3]);
  assert.deepEqual([all(1, later), all(either, later), all(either, two)], [later, later, two]);
  const other = steps.quorum(1, [1, 4]);
  assert.deepEqual(steps.list[all(two, other)].after, [two, other]);
  assert.deepEqual(steps.list[all(two, 1)].after, [1, two]);
});

test("two of a set, or one of it and another step, are two of the larger set", () => {
  const steps = fourSteps();
  const two = steps.quorum(2, [1, 2, 3]);
  const both = steps.quorum(2, [4, steps.quorum(1, [1, 2, 3])]);
  for (const members of [
    [two, both],
    [both, two],
  ])
    assert.deepEqual(steps.list[steps.quorum(1, members)], { action: -1, needed: 2, after: [1, 2, 3, 4] });
});

/** Writes the steps that lead to a step, in order. */
function pathOf(graph: Graph, step = graph.reply): string {
  const { action, needed, after } = graph.steps[step];
  if (action < 0)
    return `${needed} of (${after
      .map((one) => pathOf(graph, one))
      .sort(byCodePoint)
      .join(", ")})`;
  const { kind, from, at } = graph.actions[action];
  return step === 0 ? "" : `${pathOf(graph, after[0])} ${kind === "send" ? `${from}>${at}` : kind}`.trim();
}
const writesOf = (system: SystemSpec, entry = 0) => graphsOf(system, WORKLOAD)(entry, "write");
const THREE = { network: { ...MACHINES.network, placement: [0, 0, 0] } };

test("a ring's write is one path, and its read is answered at once", () => {
  const graphs = graphsOf({ ...RING, ...THREE }, WORKLOAD);
  assert.deepEqual(
    [...graphs(0, "write"), ...graphs(0, "read")].map((graph) => `${graph.share}: ${pathOf(graph)}`),
    ["1: 0>1 1>2 2>0 reply", "1: reply"],
  );
  assert.equal(graphs(0, "write"), graphs(0, "write"));
  assert.equal(graphs(0, "write")[0].actions[1].size, 1040);
});

test("withholding messages reveals a quorum of votes and the joins of a tree", () => {
  assert.equal(
    pathOf(writesOf(voting({ ...MACHINES, votes: 2 }))[0]),
    "2 of (0>1 1>0, 0>2 2>0, 0>3 3>0, 0>4 4>0) reply",
  );
  assert.equal(
    pathOf(writesOf(tree(MACHINES))[0]),
    "2 of (0>2 2>0, 2 of (0>1 1>3 3>1, 0>1 1>4 4>1) 1>0) reply",
  );
});

test("a protocol that asks its nearest peer follows the delays, which a caller may replace", () => {
  const system = {
    ...askingNearest("f")(MACHINES),
    network: onLine().network,
    disk: { fsync: constant(1), bandwidth: null },
  };
  const [own] = writesOf(system, 2);
  assert.deepEqual([pathOf(own), own.nearest], ["2>1 disk 1>2 reply", [2, 1, 0, 3]]);
  const [replaced] = graphsOf(system, WORKLOAD, undefined, (from, to) => (to === 3 ? 1 : from === 3 ? 5 : 4))(
    2,
    "write",
  );
  assert.deepEqual([pathOf(replaced), replaced.nearest], ["2>3 disk 3>2 reply", [2, 3, 0, 1]]);
});

test("a message that the reply does not wait for comes after it, with the trigger of its handler", () => {
  const [graph] = writesOf(scripted(() => ({ trips: 1, notices: 1 })));
  assert.deepEqual(
    [pathOf(graph), graph.steps.length, pathOf(graph, graph.reply + 1)],
    ["0>1 1>0 reply", 5, "0>2"],
  );
  const late = programmed({
    pong(_node, { operation }, _from, context) {
      if (context.self !== 0) return;
      context.reply(operation, operation.id);
      context.send(2, { kind: "pong", operation });
    },
  });
  assert.equal(pathOf(writesOf(late)[0], 4), "0>1 1>0 0>2");
});

test("requests that differ have a graph each, the most frequent first", () => {
  const system = { ...scripted((_, { key }) => ({ trips: key === 0 ? 0 : 1 })), ...THREE };
  assert.deepEqual(
    graphsOf(system, { ...WORKLOAD, keys: 4 })(0, "write").map((graph) => `${graph.share}: ${pathOf(graph)}`),
    ["0.75: 0>1 1>0 reply", "0.25: reply"],
  );
});

test("a path is found if it is among the first six requests per node, and then measured on a hundred", () => {
  const shares = (rare: number) =>
    graphsOf(
      { ...scripted((_, { key }) => ({ trips: key === rare ? 1 : 0 })), ...THREE },
      { ...WORKLOAD, keys: 1e6 },
    )(0, "write").map(({ share }) => share);
  // A cluster counts as at least four nodes.
  assert.deepEqual([shares(23), shares(24)], [[399 / 400, 1 / 400], [1]]);
});

test("more than 64 different service times have no structure", () => {
  const graphs = (keys: number) =>
    graphsOf({ ...scripted((_, { key }) => ({ compute: key })), ...THREE }, { ...WORKLOAD, keys })(
      0,
      "write",
    );
  assert.equal(graphs(64).length, 64);
  assert.throws(() => graphs(65), /differ too much/);
});

test("a client that needs two replies gets a path for each node's", () => {
  const system = programmed(
    {
      replyQuorum: () => 2,
      request(_node, operation, context) {
        context.send(1, { kind: "pong", operation });
        context.send(2, { kind: "ping", operation });
      },
    },
    THREE,
  );
  const [graph] = writesOf(system);
  assert.deepEqual(
    [graph.needed, pathOf(graph), graph.replies.map((step) => pathOf(graph, step))],
    [2, "0>2 2>0 reply", ["0>1 reply", "0>2 2>0 reply"]],
  );
});

test("each reason for a missing structure is named", () => {
  assert.throws(() => writesOf(epochs(MACHINES)), /requests wait for a timer/);
  assert.throws(() => writesOf(programmed({ replyQuorum: () => 2 })), /requests wait for a timer/);
  assert.throws(() => graphsOf(RING, WORKLOAD, 10)(0, "write"), /too many messages/);
  assert.throws(
    () => graphsOf(RING, { ...WORKLOAD, semantics: "queue" })(0, "write"),
    /not plain reads and writes/,
  );
  assert.throws(() => writesOf(programmed({ ping: () => assert.fail("a bug") })), /a handler fails .*a bug/);
});
