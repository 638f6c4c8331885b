/**
 * Tests protocol-specific metrics in studies: estimates, model comparison, tables, charts, and unknown names.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { few, thorough } from "../../cases.fixture.ts";
import { popularity } from "../../core/random/key-popularity.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { epaxos, raft, shardedStore } from "../../protocols/builders.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { study } from "../../study/study.ts";

after(closeWorkers);

const lan = (nodes: number) => network.lan({ nodes, rtt: ms(1) });
const RUN = { seed: 2, workers: 1, progress: false, operations: 1500, maxRuns: 5 } as const;

test("the cache hit rate has a confidence interval, agrees with Che's approximation, and appears in the table and chart", async () => {
  const keys = 200;
  const result = await study({
    title: "front cache",
    system: (p: { readonly cache: number }) =>
      shardedStore({ network: lan(4), keySpace: keys, frontKeys: p.cache, serviceTime: ms(0.1) }),
    workload: workload.poisson(1000, { reads: 1, popularity: popularity.zipf(keys) }),
    units: { cache: "one" },
  })
    .sweep({ cache: [5, 40] })
    .compareWith(models.lruHitShare, {
      tolerance: 0.05,
      map: { hitShare: "hitShare" },
      inputs: (p) => ({ keys, entries: p.cache }),
    })
    .run({ ...RUN, operations: 20_000, measure: "hitShare" });
  for (const row of result.rows) {
    assert.equal(row.comparisons[0].verdict, "agrees", JSON.stringify(row.comparisons[0]));
    const { hitShare } = row.measures;
    assert.ok(hitShare !== null && hitShare.halfWidth > 0 && hitShare.n >= 2);
  }
  const table = String(result.table());
  assert.match(table, /front cache hit rate/);
  assert.match(JSON.stringify(result.plot({ x: "cache", y: "hitShare" })), /front cache hit rate/);
});

test("a metric is absent for protocols that lack it, and rejected if no protocol has it", async () => {
  const build = { raft, epaxos };
  const of = (names: readonly (keyof typeof build)[]) =>
    study({
      title: "two",
      system: (p: { readonly protocol: keyof typeof build }) => build[p.protocol]({ network: lan(3) }),
      workload: workload.poisson(100),
    }).sweep({ protocol: [...names] });
  const both = await of(["raft", "epaxos"]).run(RUN);
  const [first, second] = both.rows.map((row) => row.measures);
  assert.equal(first.fastPathShare, undefined);
  assert.equal(second.fastPathShare?.mean, 1, "all clients use one replica, so it knows every command");
  assert.equal(first.leaderChanges?.mean, 0, "the first election precedes the measurement");
  assert.match(String(both.table({ measures: ["fastPathShare", "leaderChanges"] })), /fast-path fraction/);
  await assert.rejects(of(["raft"]).run({ ...RUN, measure: "fastPathShar" }), {
    message:
      /^study: unknown metric "fastPathShar" \(known: commitLatency, .*; did you mean fastPathShare\?\)$/,
  });
  await assert.rejects(of(["raft"]).run({ ...RUN, measure: "fastPathShare" }), {
    name: "UsageError",
    message: /^study: unknown metric of raft "fastPathShare" \(known: commitLatency, .*leaderChanges/,
  });
});

thorough(
  "the EPaxos fast path fraction matches the model within 2%, given the conflict window of each voting rule",
  async () => {
    // With "named" votes, replicas see two conflicting commands in the same order, except for the commands'
    // own leaders. The other leader disagrees if it is one of the two chosen voters and sent its command
    // within one one-way delay before this one arrived. So the window is half a round trip, and 2/5 of all
    // commands count.
    //
    // With "first" votes, all four replicas disagree if the other command was sent one one-way delay earlier,
    // and its leader also does so for one delay afterward. That gives 4/5 + 2/5 of a delay, which is three
    // times as much.
    const keys = 20;
    const clients = [0, 1, 2, 3, 4].map((node) => `node ${node}`);
    const lan = network.lan({ nodes: 5, rtt: ms(20), jitter: 0 });
    const compared = (fastVotes: "first" | "named", window: number, rate: readonly number[]) =>
      study({
        title: "fast path",
        system: epaxos({ network: lan, rpcTimeout: 10, fastVotes }),
        workload: (p: { readonly rate: number }) => workload.poisson(p.rate, { keys, clients }),
      })
        .sweep({ rate })
        .compareWith(models.fastPath, {
          tolerance: 0.02,
          map: { fastPathShare: "fastPathShare" },
          inputs: ({ rate }) => ({
            nodes: 5,
            roundTrip: ms(20),
            rate: (2 / 5) * rate,
            interference: 1 / keys,
            window,
          }),
        })
        .run({ ...RUN, operations: 4000, maxRuns: 30, precision: 0.01, measure: "fastPathShare" });
    for (const result of [
      await compared("named", ms(10), few([800, 200, 2000])),
      ...(await Promise.all(few([[200, 800]], 0).map((rates) => compared("first", ms(30), rates)))),
    ])
      for (const row of result.rows)
        assert.equal(row.comparisons[0].verdict, "agrees", JSON.stringify([row.point, row.comparisons[0]]));
  },
);
