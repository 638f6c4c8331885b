/** Tests recovery times as study metrics: model comparison, sweeps, tables, export, and censoring. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { electionInputs } from "../../../lib/analyses/experiments/election-models.ts";
import { elections } from "../../../lib/analyses/experiments/elections.ts";
import { few, thorough } from "../../../lib/cases.fixture.ts";
import { uniform } from "../../../lib/core/distributions.ts";
import { fault } from "../../../lib/core/spec/faults.ts";
import { networks } from "../../../lib/core/spec/networks.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import { models } from "../../../lib/models/index.ts";
import { epaxos, gossip, raft } from "../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import { seedOfRun } from "../../../lib/runs/seeds.ts";
import { closeWorkers } from "../../../lib/runs/threads.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";
import { study } from "../../../lib/study/study.ts";

after(closeWorkers);

const network = networks.lan({ nodes: 5, rtt: 0.001 });
const quiet = { seed: 1, progress: false } as const;

/** The crash time is uniform between two heartbeats, as the model assumes. */
const crashed = (timeout: number) =>
  raft({
    network,
    electionTimeoutMin: timeout,
    electionTimeoutMax: 2 * timeout,
    heartbeatInterval: timeout / 2,
    faults: [fault.crash({ node: "leader", mttf: uniform(2, 2 + timeout / 2), mttr: 3600 })],
  });

thorough(
  "the mean and p90 of the time to elect a new leader match the model within 5% across timeouts",
  async () => {
    const result = await study({ system: ({ timeout }) => crashed(timeout) })
      .sweep({ timeout: few([0.2, 0.1, 0.4]) })
      .compareWith(models.electionTime, {
        tolerance: 0.05,
        map: { leaderElectedAfterCrash: "electionTime", "leaderElectedAfterCrash.p90": "electionQuantile" },
        inputs: (_, system) => ({ ...electionInputs(system), probability: 0.9 }),
      })
      .run({ ...quiet, precision: 0.02, maxRuns: 1500, workers: 2 });
    for (const { point, comparisons, measures } of result.rows) {
      assert.deepEqual(
        comparisons.map(({ verdict }) => verdict),
        ["agrees", "agrees"],
        JSON.stringify([point, comparisons]),
      );
      assert.equal(measures.leaderElectedNeverAfterCrash?.mean, 0);
    }
  },
);

/** With nine nodes, most elections take nearly the same time, and a few split votes take much longer. */
const nineNodes = raft({
  network: networks.lan({ nodes: 9, rtt: 0.01 }),
  faults: [fault.crash({ node: "leader", at: 1 })],
});
const election = async (options: { seed: number; precision?: number; maxRuns?: number; runs?: number }) =>
  (
    await study({ system: nineNodes }).run({
      ...quiet,
      measure: "leaderElectedAfterCrash",
      workers: 1,
      ...options,
    })
  ).rows[0];

test("a recovery time gets 100 runs even if the first ones agree, unless the user allows fewer", async () => {
  const rows = [
    await election({ seed: 1, precision: 0.3 }),
    await election({ seed: 1, precision: 0.3, maxRuns: 8 }),
  ];
  assert.deepEqual(
    rows.map(({ replications, precisionReached }) => [replications, precisionReached]),
    [
      [100, true],
      [8, true],
    ],
  );
});

thorough(
  "at least 90% of the intervals of a skewed recovery time contain the mean of 5,000 runs",
  async () => {
    const meanOf = async (options: Parameters<typeof election>[0]) =>
      (await election(options)).measures.leaderElectedAfterCrash ?? assert.fail("no election");
    const { mean } = await meanOf({ seed: 0, runs: 5000 });
    let covered = 0;
    for (let seed = 1; seed <= 200; seed++) {
      const { low, high } = await meanOf({ seed });
      if (low <= mean && mean <= high) covered++;
    }
    assert.ok(covered >= 180, `${covered} of 200`);
  },
);

test("elections() reports exactly the same times as the recovery metrics, with and without clients", () => {
  const system = raft({ network });
  for (const load of [undefined, workload.closed(3, { clients: "LAN", think: 0.01, retry: 0.02 })]) {
    const found = elections({
      system,
      elections: 5,
      seed: 3,
      after: 2,
      within: 0,
      ...(load && { workload: load }),
    });
    const faults = [fault.crash({ node: "leader", at: 2 })];
    const times = found.rows.map((_, i) => {
      const seed = seedOfRun(3, "election", i);
      const moments = ["leaderElectedAfterCrash", "leaderServesAfterCrash"];
      const options = { seed, moments, maxSeconds: 10, operations: 1e9 };
      const { own } = simulateRun(protocolNamed("raft"), { ...system, faults }, load ?? null, options);
      return [own.leaderElectedAfterCrash, own.leaderServesAfterCrash];
    });
    assert.deepEqual(
      found.rows.map(({ electionTime, unavailability }) => [electionTime, unavailability]),
      times,
    );
  }
});

test("recovery times do not depend on the number of workers, and appear in tables, charts, and files", async () => {
  const swept = study({ system: ({ timeout }) => crashed(timeout) }).sweep({ timeout: [0.1, 0.2] });
  const run = (workers: number) => swept.run({ ...quiet, measure: "leaderElectedAfterCrash", workers });
  const one = await run(1);
  const two = await run(2);
  assert.deepEqual(one.rows, two.rows);
  assert.match(String(one.table()), /time from crash until a leader is elected \[ms\]/);
  assert.match(JSON.stringify(one.plot({ x: "timeout" })), /time from crash until a leader is elected/);
  const { trace } = one.point({ timeout: 0.1 }).replay({ from: 2, to: 2.3 });
  assert.ok(trace.messages.some(({ kind }) => kind === "requestVote"));
  const folder = mkdtempSync(join(tmpdir(), "moments-"));
  try {
    await one.export(folder, { formats: ["csv"], warn: () => {} });
    const [heads] = readFileSync(join(folder, "rows.csv"), "utf8").split("\n");
    assert.match(
      heads,
      /,leaderElectedAfterCrash_mean,.*,leaderElectedAfterCrash_p50,.*,leaderElectedNeverAfterCrash_mean,/,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("if some runs never recover, their fraction is reported instead of a mean", async () => {
  // A random node of four crashes before the first round. In a quarter of the runs, it is the only one with
  // the update.
  const faults = [fault.crash({ node: "random", at: 0.5 })];
  const system = gossip({ network: networks.lan({ nodes: 4, rtt: 0.001 }), aligned: true, faults });
  const result = await study({ system }).run({
    ...quiet,
    measure: "everybodyKnewAfterCrash",
    horizon: 30,
    workers: 1,
  });
  const [{ measures, replications }] = result.rows;
  const never = measures.everybodyKnewNeverAfterCrash;
  assert.equal(measures.everybodyKnewAfterCrash, null);
  assert.ok(replications === 200 && never !== null && never.low < 0.25 && 0.25 < never.high);
  assert.ok(never.high - never.low < 0.13);
  const table = String(result.table());
  assert.match(table, /never in \d+% of runs \(\d+ to \d+%\)/);
  assert.match(
    table,
    /everybody knew: some runs ended before this event \(right-censored\), so the fraction of such runs is shown/,
  );
});

test("a recovery time is omitted where it does not apply, and rejected if it applies nowhere", async () => {
  const faults = [fault.crash({ node: 0, at: 1 })];
  const build = { raft, epaxos };
  const both = study({
    system: (p: { readonly protocol: keyof typeof build }) => build[p.protocol]({ network, faults }),
    workload: workload.poisson(500, { retry: 0.05 }),
  }).sweep({ protocol: ["raft", "epaxos"] });
  const options = { ...quiet, operations: 1000, maxRuns: 5, workers: 1 };
  const result = await both.run({
    ...options,
    measure: ["leaderElectedAfterCrash", "someoneServedAfterCrash"],
  });
  const [first, second] = result.rows.map((row) => row.measures);
  assert.ok(first.leaderElectedAfterCrash && first.someoneServedAfterCrash && second.someoneServedAfterCrash);
  assert.equal(second.leaderElectedAfterCrash, undefined);
  await assert.rejects(both.run({ ...options, measure: "leaderElectedAfterPause" }), {
    message: "study: leaderElectedAfterPause needs a pause fault, but the system has none",
  });
  await assert.rejects(both.run({ ...options, measure: "someoneServedAfterCrash", horizon: 5 }), {
    message: "study: the horizon option has no effect with a workload; remove it",
  });
});
