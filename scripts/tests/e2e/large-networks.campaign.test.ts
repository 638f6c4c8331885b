/**
 * Tests large networks at their full size. The gossip is the "downhill" forwarding of
 * github.com/soispoke/wfr-gossip-simulator, and the expected numbers come from single runs of that program.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { counted, defineProtocol, gossip, network, randomStreams, study } from "../../../lib/index.ts";

const NODES = 10_000;
const LINKS_PER_NODE = 25;
const MESH = 8;
/** By the number of random peers: the fraction of nodes reached, and the duplicates per node. */
const EXPECTED = { 1: [0.9225, 2.31], 3: [0.9787, 4.19], 7: [0.9958, 6.75] };
const TOLERANCE = { coverage: 0.01, duplicates: 0.1 };

/** Grows a graph by preferential attachment. A link takes 10 to 15 ms, plus 150 ms per unit of distance. */
function scaleFree(): { readonly peers: number[][]; readonly edges: number[][] } {
  const random = randomStreams(1).stream("graph");
  const points = Array.from({ length: NODES }, () => [random.uniform(), random.uniform()]);
  const peers: number[][] = points.map(() => []);
  const edges: number[][] = [];
  const ends = Array.from({ length: LINKS_PER_NODE }, (_, node) => node);
  for (let node = LINKS_PER_NODE; node < NODES; node++) {
    const chosen = new Set<number>();
    while (chosen.size < LINKS_PER_NODE) chosen.add(ends[random.integer(ends.length)]);
    for (const peer of chosen) {
      const distance = Math.hypot(points[node][0] - points[peer][0], points[node][1] - points[peer][1]);
      edges.push([node, peer, 0.01 + 0.005 * random.uniform() + 0.15 * distance]);
      peers[node].push(peer);
      peers[peer].push(node);
      ends.push(node, peer);
    }
  }
  return { peers, edges };
}

test("downhill gossip on 10,000 nodes gives the numbers of its original simulator", async () => {
  const { peers, edges } = scaleFree();
  const downhill = defineProtocol({
    name: "downhill",
    answers: "none",
    bytes: (_message: { kind: "block" }) => 64,
    parameters: { robust: { dimension: "one", integer: true, min: 1, default: 8, meaning: "random peers" } },
    counts: ({ copies }: { copies: number; from: number }) => ({
      nodes: 1,
      reached: Math.min(copies, 1),
      extra: Math.max(copies - 1, 0),
    }),
    measures: {
      coverage: {
        title: "coverage",
        meaning: "fraction of nodes reached",
        dimension: "one",
        of: counted.part("reached", "nodes"),
      },
      duplicates: {
        title: "duplicates",
        meaning: "extra copies per node",
        dimension: "one",
        of: counted.per("extra", "nodes"),
      },
    },
    boot(context) {
      if (context.self === NODES - 1) context.send(context.self, { kind: "block" });
      return { copies: 0, from: -1 };
    },
    request() {},
    messages: {
      block(node, _message, from, context) {
        if (node.copies++ > 0) return;
        node.from = from;
        context.setTimer("forward", 0.001 + 0.002 * context.random.uniform());
      },
    },
    timers: {
      forward({ from }, context) {
        const rtt = (peer: number): number => context.roundTripTo(peer);
        const others = peers[context.self].filter((peer) => peer !== from);
        const chosen = new Set<number>();
        while (chosen.size < context.settings.robust)
          chosen.add(others[context.random.integer(others.length)]);
        const nearest = peers[context.self].map((peer) => [peer, rtt(peer)]).sort((a, b) => a[1] - b[1]);
        for (const [peer, time] of nearest.slice(0, MESH))
          if (chosen.size < MESH && (from === context.self || time < rtt(from))) chosen.add(peer);
        for (const peer of chosen) context.send(peer, { kind: "block" });
      },
    },
  });
  const links = network.fromGraph({ edges });
  const { rows } = await study({
    system: ({ robust }: { robust: number }) => downhill({ network: links, robust }),
  })
    .sweep({ robust: [1, 3, 7] })
    .run({ seed: 1, runs: 5, workers: 2, horizon: "30 s", measure: ["coverage", "duplicates"] });
  for (const [i, [coverage, duplicates]] of Object.values(EXPECTED).entries()) {
    const [reached, extra] = ["coverage", "duplicates"].map((name) => rows[i].measures[name]?.mean ?? 0);
    console.log(`reached ${reached} (${coverage}), duplicates ${extra} (${duplicates})`);
    assert.ok(
      Math.abs(reached - coverage) < TOLERANCE.coverage &&
        Math.abs(extra - duplicates) < TOLERANCE.duplicates,
    );
  }
});

test("a function of two nodes gives the same rows on any number of workers", async () => {
  const offsets = Float64Array.from({ length: 3000 }, (_, node) => (node % 97) / 1000);
  const links = network.fromFunction({ nodes: 3000, oneWay: (from, to) => offsets[from] + offsets[to] / 2 });
  const measuresOn = async (workers: number): Promise<unknown> =>
    (await study({ system: gossip({ network: links }) }).run({ seed: 1, runs: 8, workers })).rows[0].measures;
  assert.deepEqual(await measuresOn(2), await measuresOn(1));
});

test("a study on a matrix of 1,000 sites takes a few CPU seconds", async () => {
  const before = process.cpuUsage().user;
  const sites = Array.from({ length: 1000 }, (_, node) => `n${node}`);
  const rtt = sites.map((_, a) => sites.map((_, b) => 1e-4 * Math.abs(a - b) + 1e-9 * a * b));
  await study({ system: gossip({ network: network.fromMatrix({ sites, rtt }) }) }).run({
    seed: 1,
    runs: 5,
    workers: 1,
  });
  assert.ok(process.cpuUsage().user - before < 5e6);
});
