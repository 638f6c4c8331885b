import assert from "node:assert/strict";
import { test } from "node:test";
import { SYMBOLS } from "../algebra/symbols.ts";
import { formulaOf } from "./formula.ts";
import type { Graph } from "./graph.ts";
import { localGraph, quorumGraph, repliesGraph, Sketch } from "./graphs.fixture.ts";

const TRIPS = "{R(L, j) for j ≠ L}";
const written = (graph: Graph, isRanked = false) =>
  formulaOf([[{ nodes: graph.nearest.length }, graph]], SYMBOLS, isRanked);
const linesOf = (graph: Graph, isRanked = false): string[] => {
  const { text, parts } = written(graph, isRanked);
  return [text, ...parts.map((part) => part.text)];
};
const atSizes = (sizes: number[], needed: (nodes: number) => number, isRanked = false) =>
  formulaOf(
    sizes.map((nodes) => [{ nodes }, quorumGraph(nodes, needed(nodes))]),
    SYMBOLS,
    isRanked,
  );

test("a disk write and work are terms, but work of no length is not", () => {
  assert.deepEqual(
    [localGraph("disk", 0), localGraph("work", 1), localGraph("work", 0)].flatMap((graph) => linesOf(graph)),
    ["R(c, L) + t_fsync", "R(c, L) + t_work", "R(c, L)"],
  );
});

test("a reply from another node ends a path of one-way delays, whose nodes have numbers or ranks", () => {
  const sketch = new Sketch();
  const chain = sketch.replying(sketch.add(sketch.add(0, "send", 0, 1), "send", 1, 2), 3, 2);
  const graph = { ...chain, nearest: [0, 2, 1] };
  assert.deepEqual(linesOf(graph), ["d(c, L) + d(L, 1) + d(1, 2) + d(2, c)"]);
  assert.deepEqual(linesOf(graph, true), [
    "d(c, L) + d(L, N2) + d(N2, N1) + d(N1, c)",
    "Nk = the k-th nearest node to L",
  ]);
});

test("a quorum is a minimum, a maximum, or an ordinal, whether or not the nodes are ranked", () => {
  for (const isRanked of [false, true])
    assert.deepEqual(
      [1, 2, 3].flatMap((needed) => linesOf(quorumGraph(4, needed), isRanked)),
      ["min", "the 2nd smallest of ", "max"].map((rank) => `R(c, L) + ${rank}${TRIPS}`),
    );
  assert.deepEqual(
    [3, 4, 11, 12, 21].map((needed) => /the (\w+)/.exec(written(quorumGraph(23, needed)).text)?.[1]),
    ["3rd", "4th", "11th", "12th", "21st"],
  );
  assert.equal(
    written(quorumGraph(4, 2)).latex,
    String.raw`R(c, L) + \operatorname{smallest}_{2}\{R(L, j) \text{ for } j \ne L\}`,
  );
});

test("a quorum names up to two nodes that it leaves out, and otherwise its members", () => {
  const among = (nodes: number) =>
    linesOf({ ...quorumGraph(4, 1), nearest: [...new Array(nodes).keys()] })[0];
  assert.deepEqual([5, 6].map(among), [
    "R(c, L) + min{R(L, j) for j ≠ 4, L}",
    "R(c, L) + min{R(L, j) for j = 1, 2, 3}",
  ]);
});

test("the steps that all members share come before the quorum", () => {
  const sketch = new Sketch();
  const stored = sketch.add(0, "disk");
  const graph = sketch.replying(sketch.quorum(1, [sketch.trip(1, stored), sketch.trip(2, stored)]), 3);
  assert.deepEqual(linesOf(graph), [`R(c, L) + t_fsync + min${TRIPS}`]);
});

test("ranks decide a quorum only if its paths have the same order in any geography", () => {
  const withOwnWrite = (doFollowersWrite: boolean) => {
    const sketch = new Sketch();
    const votes = [2, 1].map((node) => {
      const arrived = sketch.add(0, "send", 0, node);
      return sketch.add(doFollowersWrite ? sketch.add(arrived, "disk", node) : arrived, "send", node, 0);
    });
    return linesOf(sketch.replying(sketch.quorum(2, [...votes, sketch.add(0, "disk")]), 3), true);
  };
  assert.deepEqual(withOwnWrite(true), [`R(c, L) + min${TRIPS} + t_fsync`]);
  assert.deepEqual(withOwnWrite(false), ["R(c, L) + the 2nd smallest of {R(L, j) for j ≠ L; t_fsync}"]);
});

test("a quorum that every follower waits for is named once, as a function of the follower", () => {
  const sketch = new Sketch();
  const followers = [1, 2, 3];
  const proposed = followers.map((node) => sketch.add(0, "send", 0, node));
  const votes = followers.map((node) => {
    const echoes = followers
      .filter((from) => from !== node)
      .map((from) => sketch.add(proposed[from - 1], "send", from, node));
    return sketch.add(sketch.quorum(1, echoes), "send", node, 0);
  });
  assert.deepEqual(linesOf(sketch.replying(sketch.quorum(2, votes))), [
    "R(c, L) + Q2",
    "Q1(i) = min{d(L, j) + d(j, i) for j ≠ L, i}",
    "Q2 = the 2nd smallest of {Q1(j) + d(j, L) for j ≠ L}",
  ]);
});

test("a quorum that a path passes twice gets a name", () => {
  const sketch = new Sketch();
  const round = (after: number) => sketch.quorum(1, [sketch.trip(1, after), sketch.trip(2, after)]);
  assert.deepEqual(linesOf(sketch.replying(round(round(0)), 3)), ["R(c, L) + Q1 + Q1", `Q1 = min${TRIPS}`]);
});

test("a client that needs several replies has a quorum of its own", () => {
  assert.deepEqual(linesOf(repliesGraph(2)), [
    "d(c, L) + the 2nd smallest of {d(L, j) + d(j, c) for j ≠ L; d(L, c)}",
  ]);
});

test("three sizes of the same form give a rank in terms of n", () => {
  const rankOf = (needed: (nodes: number) => number) =>
    /the (.*)-th/.exec(atSizes([9, 6, 7, 12], needed).text)?.[1];
  assert.deepEqual([(n: number) => n >> 1, (n: number) => (n >> 1) + 1, (n: number) => n - 2].map(rankOf), [
    "⌊n/2⌋",
    "(⌊n/2⌋ + 1)",
    "(n − 2)",
  ]);
  assert.deepEqual(atSizes([9, 6, 7], (n) => n >> 1, true).nodes, [6, 7, 9]);
});

test("the formula holds for the first size alone if only one other agrees, or if no rank fits", () => {
  for (const { text, nodes } of [
    atSizes([5, 7], (n) => n >> 1),
    atSizes([5, 6, 7], (n) => (n === 6 ? 4 : 2)),
  ])
    assert.deepEqual([text, nodes], [`R(c, L) + the 2nd smallest of ${TRIPS}`, [5]]);
});
