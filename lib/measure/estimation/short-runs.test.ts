import assert from "node:assert/strict";
import { test } from "node:test";
import { mixture } from "../../core/distributions.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { primaryBackup, raft } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { FULL, MM1, queue, RARELY_SLOW, rowOf, STALLING } from "./short-runs.fixture.ts";

const LIGHT = workload.poisson(200);
const network = networks.lan({ nodes: 3, rtt: ms(1) });

test("an easy point ends after short runs, and its intervals contain the exact mean and p99", async () => {
  const { operations, warmUp, replications, measures } = await rowOf(MM1, LIGHT);
  assert.deepEqual([operations, warmUp, replications], [1000, 200, 5]);
  const mean = measures.clientLatency ?? assert.fail();
  for (const [{ low, high }, factor] of [
    [mean, 1],
    [mean.quantiles.p99, Math.log(100)],
  ] as const)
    assert.ok(low < factor / 800 && factor / 800 < high, `${low} to ${high}`);
});

slow(
  "fixed lengths, a fixed number of runs, pairing, and a high precision keep the default length",
  async () => {
    const warmUp = { rule: "fixed", operations: 1000 } as const;
    for (const options of [{ maxRuns: 5 }, { warmUp }, { commonRandomNumbers: true }, { precision: 0.05 }])
      assert.equal((await rowOf(MM1, LIGHT, options)).operations, 5000, JSON.stringify(options));
  },
);

slow("high load, stalls, and retries give the same rows as without short runs", async () => {
  for (const [system, load] of [
    [queue(ms(1)), workload.poisson(700)],
    [STALLING, LIGHT],
    [MM1, workload.poisson(200, { retry: 0.1 })],
  ] as const)
    assert.deepEqual(await rowOf(system, load), await rowOf(system, load, FULL));
});

slow("a rare delay is in the interval of the mean, however long the runs are", async () => {
  // The Pollaczek-Khinchine formula, with E[S] = 1.0058 ms and E[S²] = 1.1798 ms².
  const exact = ms(1.0058 + (0.2 * 1.1798) / (2 * (1 - 0.2 * 1.0058)));
  const { low, high } =
    (await rowOf(queue(RARELY_SLOW), LIGHT)).measures.clientLatency ?? assert.fail("no mean");
  assert.ok(low < exact && exact < high, `${low} to ${high}`);
});

slow("short runs that miss a rare delay are not accepted", async () => {
  const system = queue(
    mixture([
      { weight: 0.99998, of: ms(1) },
      { weight: 0.00002, of: ms(100) },
    ]),
  );
  assert.equal((await rowOf(system, LIGHT)).operations, 5000);
});

slow("runs last long enough for a setting to take effect", async () => {
  assert.equal((await rowOf(raft({ network, snapshotAfter: 1500 }), LIGHT)).operations, 1500);
  assert.equal((await rowOf(raft({ network, snapshotAfter: 4000 }), LIGHT)).operations, 5000);
});

slow("a text setting rules out short runs, unless it is at its default", async () => {
  const usual = { network, mode: "semi-synchronous" } as const;
  assert.equal((await rowOf(primaryBackup(usual), LIGHT)).operations, 1000);
  assert.equal((await rowOf(primaryBackup({ ...usual, backups: "1,2" }), LIGHT)).operations, 5000);
});

test("an undecided verdict gets runs of the default length", async () => {
  const inputs = () => ({ arrivalRate: 1e-9, serviceTime: 1 / 800 });
  for (const [tolerance, operations] of [
    [0.2, 1000],
    [1e-5, 5000],
  ]) {
    const { rows } = await study({ system: MM1, workload: LIGHT })
      .compareWith(mm1, { tolerance, inputs, map: { clientLatency: "responseTime" } })
      .run({ seed: 1, precision: 0.4, workers: 1, progress: false });
    assert.equal(rows[0].operations, operations);
  }
});

slow("a proven or measured overload ends after 3 runs, unless their number is fixed", async () => {
  const load = workload.poisson(1500);
  const proven = await rowOf(queue(ms(1)), load);
  assert.deepEqual([proven.state, proven.replications], ["unstable", 3]);
  assert.ok(Math.abs(Number(proven.measures.throughput?.mean) - 1000) < 10);
  const measured = await rowOf(raft({ network, cpu: cpu({ receive: ms(0.3) }) }), load);
  assert.deepEqual([measured.state, measured.replications], ["unstable", 3]);
  assert.equal((await rowOf(queue(ms(1)), load, { maxRuns: 5 })).replications, 5);
});

slow("only a requested quantile must reach the precision", async () => {
  const lengthOf = async (measure: string) => {
    const row = await rowOf(MM1, workload.poisson(50), { precision: 0.12, measure });
    const { mean, halfWidth } = row.measures.clientLatency?.quantiles.p99 ?? assert.fail("no p99");
    return [row.operations, halfWidth / mean <= 0.12];
  };
  assert.deepEqual(await lengthOf("clientLatency"), [1000, false]);
  assert.deepEqual(await lengthOf("clientLatency.p99"), [5000, true]);
});

test("a utilization that was not requested does not lengthen the runs", async () => {
  const { operations, measures } = await rowOf(queue(ms(1)), workload.poisson(20), { precision: 0.015 });
  const { mean, halfWidth } = measures.utilization ?? assert.fail("no utilization");
  assert.deepEqual([operations, halfWidth / mean > 0.015], [1000, true]);
});

test("a requested utilization needs the whole precision, and not half of it", async () => {
  const measure = ["commitLatency", "utilization"];
  const { operations, measures } = await rowOf(queue(ms(1)), workload.poisson(20), {
    measure,
    precision: 0.08,
  });
  const { mean, halfWidth } = measures.utilization ?? assert.fail("no utilization");
  assert.equal(operations, 1000);
  const strict = await rowOf(queue(ms(1)), workload.poisson(20), {
    measure,
    precision: (0.9 * halfWidth) / mean,
  });
  assert.equal(strict.operations, 5000);
  const loose = await rowOf(queue(ms(1)), workload.poisson(20), {
    measure,
    precision: (1.8 * halfWidth) / mean,
  });
  assert.equal(loose.operations, 1000);
});
