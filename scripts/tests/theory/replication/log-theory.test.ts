/** Compares the simulated replicated log with its models. Tolerances were fixed in advance. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms, perSecond } from "../../../../lib/core/units.ts";
import { consumerCatchUp } from "../../../../lib/models/applications/consumer-catch-up.ts";
import { logCommitLatency } from "../../../../lib/models/applications/log-commit-latency.ts";
import { fromSystem } from "../../../../lib/models/applications/log-inputs.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { slow } from "../../../../lib/slow.fixture.ts";
import { study } from "../../../../lib/study/study.ts";

const log = protocolNamed("log");

slow("produce latency is within 5% of the model of linger and the farthest in-sync replica", async () => {
  const network = networks.star({ rtts: [ms(1), ms(8), ms(2), ms(1)] });
  const { rows } = await study({
    system: ({ acks, linger }: { acks: string; linger: number }) =>
      buildSystem(log, { network, acks, linger, consumers: 0 }),
    workload: workload.poisson(perSecond(400), { clients: "node 3", payload: 1024 }),
  })
    .sweep({ acks: ["leader", "all"], linger: [ms(10), ms(40)] })
    .compareWith(logCommitLatency, { tolerance: 0.05 })
    .run({ seed: 1, workers: 1, progress: false, operations: 2000, maxRuns: 5 });
  for (const { point, comparisons } of rows)
    for (const { measure, error, verdict } of comparisons)
      assert.equal(verdict, "agrees", `${JSON.stringify(point)}: ${measure}: ${error}`);
});

test("waits for the follower's next fetch and the in-flight window are within 10% of the model", () => {
  for (const inFlight of [1, 5, 1000])
    for (const rate of [20, 1000]) {
      const system = buildSystem(log, {
        network: networks.lan({ nodes: 4, rtt: ms(10) }),
        inFlight,
        consumers: 0,
      });
      let sum = 0;
      const completion = (latency: number): void => {
        sum += latency;
      };
      simulateRun(log, system, workload.poisson(rate, { clients: "node 3" }), {
        seed: 1,
        operations: 500,
        completion,
      });
      const { commitLatency } = logCommitLatency({
        arrivalRate: rate,
        inFlight,
        leaderTrip: ms(10),
        followerTrips: [ms(10)],
      });
      assert.ok(
        Math.abs(commitLatency / (sum / 500) - 1) < 0.1,
        `${inFlight}, ${rate}/s: ${commitLatency} s, simulated ${sum / 500} s`,
      );
    }
});

slow("with partitions that share produce requests, latency is within 10% of the model", () => {
  const network = networks.lan({ nodes: 4, rtt: ms(10) });
  const load = workload.poisson(2000, { clients: "node 3", keys: 60, payload: 100 });
  for (const acks of ["leader", "all"])
    for (const batching of [{}, { linger: ms(5) }, { linger: ms(200), batchSize: 500 }]) {
      const system = buildSystem(log, { network, acks, partitions: 60, consumers: 0, ...batching });
      let sum = 0;
      const completion = (latency: number): void => {
        sum += latency;
      };
      simulateRun(log, system, load, { seed: 1, operations: 2000, warmUp: 200, completion });
      const { commitLatency } = logCommitLatency(fromSystem(system, load));
      assert.ok(
        Math.abs(commitLatency / (sum / 2000) - 1) < 0.1,
        `${commitLatency} s, simulated ${sum / 2000} s`,
      );
    }
});

slow("a paused consumer's catch-up is within 5% of the model", () => {
  const given = { arrivalRate: 600, pause: 10, workTime: 0.001 };
  const system = buildSystem(log, {
    network: networks.lan({ nodes: 5, rtt: ms(0.5) }),
    work: given.workTime,
    consumerSession: 100,
    pollRecords: 20, // Small polls approximate one record at a time.
    faults: [fault.pause({ node: 4, at: 5, lasts: given.pause })],
  });
  const load = workload.deterministic(given.arrivalRate, { clients: "node 3" });
  // By Little's law, the total wait of all records equals the area under the backlog curve.
  let waited = 0;
  const observation = (_name: string, value: number): void => {
    waited += value;
  };
  simulateRun(log, system, load, { seed: 1, operations: 30_000, observation });
  const { backlog, catchUpTime } = consumerCatchUp(given);
  const area = (backlog * (given.pause + catchUpTime)) / 2;
  assert.ok(Math.abs(waited / area - 1) < 0.05, `${waited}: ${area}`);
});
