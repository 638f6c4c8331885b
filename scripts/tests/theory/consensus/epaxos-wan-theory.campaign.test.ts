/**
 * Compares simulated wide-area EPaxos under conflicts with the model, which considers pairs of interfering
 * commands.
 */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { thorough } from "../../../../lib/cases.fixture.ts";
import { popularity } from "../../../../lib/core/random/key-popularity.ts";
import { RandomStream } from "../../../../lib/core/random/random.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { keyGroupsOf } from "../../../../lib/models/consensus/key-groups.ts";
import { epaxosWanCommit } from "../../../../lib/models/consensus/wan/epaxos-wan-commit.ts";
import { epaxos } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";
import { drawRegions, oneOf } from "./random-regions.fixture.ts";

after(closeWorkers);

/**
 * Draws random regions and a uniform, hot-key, or Zipf key distribution. The hottest key gets 0.1 to 0.8
 * requests per longest round trip.
 */
function drawConflicts(random: RandomStream) {
  const { network, clients, longestRtt } = drawRegions(random, 3, 5, 5, 7);
  const keys = oneOf(
    random,
    popularity.uniform(oneOf(random, 1, 20, 500)),
    popularity.hot(1000, { share: 0.02 + 0.3 * random.uniform() }),
    popularity.zipf(1000, oneOf(random, 0.5, 0.99)),
  );
  const hottest = Math.max(...keyGroupsOf("test", 1, keys).map((group) => group.share / group.keys));
  const reads = oneOf(random, 0, 0, 0.5, 0.9);
  const rate = (0.1 * 8 ** random.uniform()) / longestRtt / hottest;
  return {
    system: epaxos({ network }),
    workload: workload.poisson(rate, { reads, popularity: keys, clients }),
  };
}

test("on 10 random maps, latency is within 3% (median 1%) and the fast-path fraction is within 1%", async () => {
  const random = new RandomStream(1, 2, 3, 4);
  const errors: number[] = [];
  let slow = 0;
  for (let seed = 70; seed < 80; seed++) {
    random.restart(seed);
    const result = await study(drawConflicts(random))
      .compareWith(epaxosWanCommit, {
        tolerance: 0.03,
        map: { commitLatency: "commitLatency", fastPathShare: { output: "fastPathShare", tolerance: 0.01 } },
      })
      .run({
        seed,
        precision: 0.01,
        minRuns: 12,
        maxRuns: 20,
        operations: 4000,
        progress: false,
      });
    const [{ comparisons, measures }] = result.rows;
    for (const { measure, verdict, error } of comparisons)
      assert.equal(verdict, "agrees", `map ${seed}, ${measure}: error ${error}`);
    errors.push(Math.abs(Number(comparisons[0].error)));
    slow = Math.max(slow, 1 - Number(measures.fastPathShare?.mean));
  }
  errors.sort((a, b) => a - b);
  assert.ok(errors[5] < 0.01, `median error ${errors[5]}`);
  assert.ok(slow > 0.01, `at most ${slow} of the commands took the slow path, too few to test the model`);
});

/** Compares the model with five regions in a line, at 0.6 to 4 commands per key per longest round trip. */
async function amongChains(fastVotes: "first" | "named") {
  const places = [0, 0.02, 0.05, 0.08, 0.11];
  const rtt = places.map((x) => places.map((y) => 2 * Math.abs(x - y)));
  const sites = places.map((_, i) => `region ${i}`);
  const place = Object.fromEntries(sites.map((site) => [site, 1]));
  const result = await study({
    system: epaxos({ network: networks.fromMatrix({ sites, rtt, place, order: "stream" }), fastVotes }),
    workload: (point) =>
      workload.poisson((40 * point.commands) / 0.22, {
        keys: 40,
        clients: sites.map((at) => ({ at, share: 0.2 })),
      }),
  })
    .sweep({ commands: [0.6, 1, 2, 4] })
    .compareWith(epaxosWanCommit, { tolerance: 0.02, map: { commitLatency: "commitLatency" } })
    .run({ seed: 1, runs: 20, operations: 8000, progress: false });
  return result.rows.map(({ comparisons: [{ verdict, error }] }) => ({ verdict, error: Number(error) }));
}

test("with named fast quorums, the model is within 2% up to 2 commands per key per round trip, and about 4% too high at 4", async () => {
  const said = await amongChains("named");
  assert.deepEqual(
    said.map(({ verdict }) => verdict),
    ["agrees", "agrees", "agrees", "differs"],
    JSON.stringify(said),
  );
  assert.ok(said[3].error > -0.06 && said[3].error < -0.02, JSON.stringify(said));
});

thorough(
  "with first-reply fast quorums, dependency chains matter sooner: the model misses 2% at 2 commands per key, and by about 7% at 4",
  async () => {
    const said = await amongChains("first");
    assert.deepEqual(
      said.map(({ verdict }) => verdict),
      ["agrees", "agrees", "differs", "differs"],
      JSON.stringify(said),
    );
    assert.ok(said[3].error > -0.09 && said[3].error < said[2].error, JSON.stringify(said));
  },
);

test("commands on other keys do not affect latency: the model still agrees with 100 times the keys and commands", async () => {
  const random = new RandomStream(1, 2, 3, 4);
  // Two of the five regions propose, and each reaches its nearest peers well before the other.
  random.restart(109);
  const { network, clients, longestRtt } = drawRegions(random, 3, 5, 5, 7);
  const result = await study({
    system: epaxos({ network }),
    workload: ({ keys }) => workload.poisson((0.55 * keys) / longestRtt, { keys, clients }),
  })
    .sweep({ keys: [5, 500] })
    .compareWith(epaxosWanCommit, { tolerance: 0.02, map: { commitLatency: "commitLatency" } })
    .run({
      seed: 1,
      minRuns: 8,
      maxRuns: 20,
      operations: 4000,
      precision: 0.01,
      progress: false,
    });
  for (const { point, comparisons } of result.rows)
    assert.equal(comparisons[0].verdict, "agrees", `${point.keys} keys: error ${comparisons[0].error}`);
});
