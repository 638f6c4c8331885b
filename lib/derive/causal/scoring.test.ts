import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { constant } from "../structures.fixture.ts";
import { programmed } from "../trace/programs.fixture.ts";
import { localGraph, onLine, quorumGraph, repliesGraph, Sketch, sentFrom } from "./graphs.fixture.ts";
import { Scorer, swapped } from "./scoring.ts";

const SITES = [0, 1, 2];
const LINE = onLine(SITES);
const scorerOf = (
  graph = quorumGraph(3, 1),
  system: Partial<SystemSpec> = {},
  clients: Record<string, number> = { d: 1 },
) => new Scorer({ ...LINE, ...system }, sentFrom(clients), () => [graph]);

test("the latency is the client's round trip and the quorum's, in each placement anew", () => {
  const scorer = scorerOf();
  assert.deepEqual(
    [SITES, [0, 2, 1], [3, 0, 2]].map((sites) => scorer.latency(sites, -1, "mean")),
    [14 + 2, 14 + 2, 0 + 8],
  );
  assert.equal(scorerOf(quorumGraph(3, 2)).latency([0, 2, 1], -1, "mean"), 14 + 6);
});

test("a quorum skips a failed site, but a failed leader needs a timeout", () => {
  assert.deepEqual(
    [0, 1, 2].map((failed) => scorerOf().latency(SITES, failed, "p50")),
    [Infinity, 20, 16],
  );
});

test("each copy of a broadcast takes the mean position in it", () => {
  const cpu = { ...LINE.cpu, send: constant(0.25), receive: constant(0.125), delay: constant(0.5) };
  // The two copies leave after one and two sends. The vote and the reply take one send each.
  const sends = 1.5 + 1 + 1;
  assert.equal(
    scorerOf(undefined, { cpu }).latency(SITES, -1, "mean"),
    16 + sends * 0.25 + 3 * 0.125 + 2 * 0.5,
  );
});

test("a disk write takes its fsync and its transfer, and crosses no link", () => {
  const disk = { fsync: constant(2), bandwidth: 8 };
  const scorer = scorerOf(
    localGraph("disk", 3),
    { disk, network: { ...LINE.network, oneWay: [[constant(10)]] } },
    { a: 1 },
  );
  assert.equal(scorer.latency([0, 0, 0], -1, "mean"), 20 + 2 + 3);
});

test("a client that needs several replies waits for the k-th to reach its site", () => {
  assert.deepEqual(
    [1, 2, 3].map((needed) => scorerOf(repliesGraph(needed), {}, { a: 1 }).latency(SITES, -1, "mean")),
    [0, 2, 6],
  );
});

test("a percentile that falls between two sites takes the higher latency", () => {
  const latency = (far: number, statistic: "mean" | "p50" | "p99") =>
    scorerOf(undefined, {}, { a: 1 - far, d: far }).latency(SITES, -1, statistic);
  assert.equal(latency(0.25, "mean"), 0.75 * 2 + 0.25 * 16);
  assert.deepEqual(
    [latency(0.49, "p50"), latency(0.5, "p50"), latency(0.009, "p99"), latency(0.01, "p99")],
    [2, 16, 2, 16],
  );
});

test("the mean weighs each kind of request and each of its graphs", () => {
  const scorer = new Scorer(LINE, { ...sentFrom({ a: 1 }), reads: 0.25 }, (_, kind) =>
    kind === "read" ? [localGraph("work", 4)] : [localGraph("work", 8, 0.5), localGraph("work", 16, 0.5)],
  );
  assert.equal(scorer.latency(SITES, -1, "mean"), 0.25 * 4 + 0.75 * 12);
});

test("without a leader, a client uses the nearest node that has not failed", () => {
  const system = { ...LINE, protocol: programmed({ entry: "any" }).protocol };
  const latency = (site: string, failed: number) =>
    new Scorer(system, sentFrom({ [site]: 1 }), (entry) => [new Sketch(entry).replying(0, 3, entry)]).latency(
      SITES,
      failed,
      "mean",
    );
  assert.deepEqual([latency("d", -1), latency("d", 2), latency("a", -1), latency("a", 0)], [8, 12, 0, 2]);
});

test("after the leader's site fails, the worst successor counts if the protocol elects one", () => {
  const electing = scorerOf(undefined, { protocol: "raft" });
  assert.deepEqual(electing.afterFailure(SITES, 0, "mean"), { sites: [1, 0, 2], failed: 0, latency: 12 + 4 });
  assert.deepEqual(electing.afterFailure([0, 2, 1], 0, "mean").sites, [1, 2, 0]);
  assert.deepEqual(electing.afterFailure(SITES, 1, "mean"), { sites: SITES, failed: 1, latency: 20 });
  assert.equal(scorerOf().afterFailure(SITES, 0, "mean").latency, Infinity);
});

test("the work of a call counts the edges up to the reply, the paths, and their clients", () => {
  // Four messages, two members of the quorum, and the reply make seven edges.
  assert.equal(scorerOf(undefined, {}, { a: 0.5, b: 0.5 }).work, 7 + 1 + 2);
});

test("a swap leaves the original placement as it is", () => {
  const sites = [4, 5, 6];
  assert.deepEqual([swapped(sites, 0, 2).join(), sites.join()], ["6,5,4", "4,5,6"]);
});
