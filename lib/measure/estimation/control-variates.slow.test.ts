/**
 * Tests that control variates reduce variance when queues are long, change nothing otherwise, and are
 * reported in the results.
 */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { balancer, raft, station } from "../../protocols/builders.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { costly } from "../../slow.fixture.ts";
import { controlLine, controlledValues } from "../../statistics/control-variate.ts";
import { study } from "../../study/study.ts";
import type { StudyResult } from "../../study/study-result.ts";
import { columnsOf } from "../../views/export/columns.ts";
import type { RunOptions } from "../planning/options.ts";
import { PILOT_RUNS } from "./control-variates.ts";

after(closeWorkers);

const RUN: RunOptions = {
  seed: 4,
  precision: 0.03,
  operations: 5000,
  warmUp: { rule: "fixed", operations: 1000 },
  maxRuns: 400,
  histories: false,
  workers: 1,
  progress: false,
};
const alone = network.lan({ nodes: 1, rtt: 0 });
const servers = study({
  system: station({ network: alone, servers: 4, serviceTime: ms(10) }),
  workload: (p: { readonly load: number }) => workload.poisson(400 * p.load),
});

costly(
  "control variates cut the runs for M/M/4 at 90% load tenfold and cover the Erlang C mean",
  async () => {
    const loaded = servers.sweep({ load: [0.9] });
    const plain = (await loaded.run(RUN)).rows[0];
    const result = await loaded.run({ ...RUN, controlVariate: true });
    const [row] = result.rows;
    const { responseTime } = models.mmc({ arrivalRate: 360, serviceTime: ms(10), servers: 4 });
    const { low, high, n } = row.measures.clientLatency ?? { low: 0, high: 0, n: 0 };
    assert.ok(low < responseTime && responseTime < high, `${low} to ${high}, not ${responseTime}`);
    assert.ok(10 * row.replications < plain.replications, `${row.replications} of ${plain.replications}`);
    // Five runs would meet the precision, but they could agree by chance, so the full pilot is required.
    assert.equal(row.replications, PILOT_RUNS);
    assert.equal(n, row.replications);
    assert.match(
      String(result.table({ verbose: true })),
      /Control variates reduce the noise in the mean latencies of 1 of 1 points/,
    );
    // The row keeps the unadjusted estimate, whose confidence interval is wider.
    const measured = row.unadjusted?.clientLatency ?? assert.fail("not adjusted");
    assert.ok(measured.high - measured.low > 5 * (high - low));
    const raw = columnsOf(result as unknown as StudyResult).find(
      ({ name }) => name === "clientLatency_unadjusted_mean",
    );
    assert.deepEqual(raw?.values.slice(), [row.unadjusted?.clientLatency.mean]);
    const threads = await loaded.run({ ...RUN, controlVariate: true, workers: 2 });
    assert.equal(JSON.stringify(threads.rows), JSON.stringify(result.rows));
  },
);

test("control variates change nothing if network delay dominates or arrivals are deterministic", async () => {
  const idle = study({
    system: raft({
      network: network.lan({ nodes: 3, rtt: ms(1), jitter: 2 }),
      cpu: cpu({ receive: us(20) }),
    }),
    workload: workload.poisson(100),
  });
  const paced = study({
    system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }), cpu: cpu({ receive: us(20) }) }),
    workload: workload.deterministic(1000),
  });
  for (const each of [idle, paced]) {
    const plain = await each.run(RUN);
    const controlled = await each.run({ ...RUN, controlVariate: true });
    assert.equal(JSON.stringify(controlled.rows), JSON.stringify(plain.rows));
    assert.doesNotMatch(String(controlled.table()), /control variate/);
  }
});

test("control variates apply to servers behind a load balancer", async () => {
  const { rows } = await study({
    system: balancer({
      network: network.lan({ nodes: 5, rtt: 0 }),
      policy: "shortest-queue",
      serviceTime: ms(10),
    }),
    workload: workload.poisson(320),
  }).run({ ...RUN, operations: 10_000, controlVariate: true });
  const { clientLatency } = rows[0].unadjusted ?? assert.fail("not used");
  const { halfWidth } = rows[0].measures.clientLatency ?? assert.fail("not steady");
  assert.ok(3 * halfWidth < clientLatency.halfWidth, `${halfWidth} of ${clientLatency.halfWidth}`);
});

test("with random routing, per-server reference queues give the exact M/M/1 mean", async () => {
  const { rows } = await study({
    system: balancer({ network: network.lan({ nodes: 5, rtt: 0 }), policy: "random", serviceTime: ms(10) }),
    workload: workload.poisson(380),
  }).run({ ...RUN, controlVariate: true });
  const { low, high, halfWidth } = rows[0].measures.clientLatency ?? assert.fail("not steady");
  const { responseTime } = models.mm1({ arrivalRate: 95, serviceTime: ms(10) });
  assert.ok(rows[0].replications < 20 && low <= responseTime && responseTime <= high && halfWidth < 1e-6);
});

test("a perfect control removes all variance, and a constant control changes nothing", () => {
  const parts = (luck: readonly number[], idle: number) => ({
    values: luck.map((x) => 10 + 3 * x),
    controls: luck.map((x) => [x, idle]),
  });
  const heard = [parts([1, -2], 0), parts([4, 1], 0), parts([-3, 0.5], 0), parts([2, 2], 0)];
  const means = heard.map(({ values }) => (values[0] + values[1]) / 2);
  for (const value of controlledValues(means, heard)) assert.ok(Math.abs(value - 10) < 1e-12, `${value}`);
  const { slopes, unexplained } = controlLine(heard);
  assert.ok(Math.abs(slopes[0] - 3) < 1e-12 && slopes[1] === 0 && Math.abs(unexplained) < 1e-12);
  const constant = heard.map(({ values }) => ({ values, controls: values.map(() => [0]) }));
  for (const [i, value] of controlledValues(means, constant).entries())
    assert.ok(Math.abs(value - means[i]) < 1e-12);
  assert.throws(() => controlledValues([1, 2], heard), {
    message: "controlledValues: values and replications must have equal length, got 2 and 4",
  });
});
