/** The replicated log against its formulas; each tolerance was stated before the run. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/faults.ts";
import { networks } from "../../../core/networks.ts";
import { ms, perSecond } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { consumerCatchUp } from "../../../models/applications/consumer-catch-up.ts";
import { logCommitLatency } from "../../../models/applications/log-commit-latency.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { buildSystem } from "../../../protocols/system.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { study } from "../../study.ts";

const log = protocolNamed("log");

test("linger and the farthest in-sync replica make the produce latency, within 5 %", async () => {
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

test("under load, batches also wait for the follower's next fetch and for the window, within 10 %", () => {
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

test("a consumer that was paused is up to date again when the formula says, within 5 %", () => {
  const given = { arrivalRate: 600, pause: 10, workTime: 0.001 };
  const system = buildSystem(log, {
    network: networks.lan({ nodes: 5, rtt: ms(0.5) }),
    work: given.workTime,
    consumerSession: 100,
    pollRecords: 20, // those of a poll are done together: small ones come near one by one,
    faults: [fault.pause({ node: 4, at: 5, lasts: given.pause })],
  });
  const load = workload.deterministic(given.arrivalRate, { clients: "node 3" });
  // Each record waits for as long as the backlog is: the areas under both are the same.
  let waited = 0;
  const observation = (_name: string, value: number): void => {
    waited += value;
  };
  simulateRun(log, system, load, { seed: 1, operations: 30_000, observation });
  const { backlog, catchUpTime } = consumerCatchUp(given);
  const area = (backlog * (given.pause + catchUpTime)) / 2;
  assert.ok(Math.abs(waited / area - 1) < 0.05, `${waited}: ${area}`);
});
