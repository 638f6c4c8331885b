/** Compares simulated PigPaxos with the relay model. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lognormal } from "../../../../lib/core/distributions.ts";
import { cpu } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms, us } from "../../../../lib/core/units.ts";
import { models } from "../../../../lib/models/index.ts";
import { pigPaxos } from "../../../../lib/protocols/builders.ts";
import { study } from "../../../../lib/study/study.ts";

const jitter = 0.3;
/** The sum of two one-way delays is nearly lognormal, with half their squared coefficient of variation. */
const roundTrip = lognormal({ mean: ms(10), scv: jitter ** 2 / 2 });

test("relay latency matches the model of two hops, the slowest node per group, and a majority of votes", async () => {
  const result = await study({
    system: (p) =>
      pigPaxos({
        network: networks.lan({ nodes: p.nodes, rtt: ms(10), jitter }),
        groups: p.groups,
        relayTimeout: 10,
      }),
    workload: workload.poisson(5),
  })
    .zip({ nodes: [5, 7, 13, 25], groups: [2, 2, 3, 3] })
    .compareWith(models.relay, {
      tolerance: 0.02,
      inputs: (p) => ({ nodes: p.nodes, groups: p.groups, roundTrip }),
      map: { commitLatency: "latency" },
    })
    .run({ seed: 4, operations: 1500, minRuns: 5, maxRuns: 5, workers: 1 });
  for (const row of result.rows) {
    const [{ error, verdict }] = row.comparisons;
    assert.equal(verdict, "agrees", `${JSON.stringify(row.point)}: ${error}`);
  }
});

test("peak CPU utilization matches the model's message count at the leader", async () => {
  const messageTime = us(20);
  const result = await study({
    system: (p) =>
      pigPaxos({
        network: networks.lan({ nodes: 25, rtt: ms(1) }),
        groups: p.groups,
        cpu: cpu({ receive: messageTime, send: messageTime }),
      }),
    workload: workload.poisson(2000),
  })
    .sweep({ groups: [2, 3, 6] })
    .run({ seed: 5, operations: 2000, minRuns: 5, maxRuns: 5, workers: 1 });
  for (const row of result.rows) {
    const { outputs } = models.relay.evaluate({
      nodes: 25,
      groups: row.point.groups,
      roundTrip: ms(1),
      messageTime,
    }) as { outputs: Record<string, number> };
    const busy = row.measures.cpuUtilisationMax?.mean ?? 0;
    assert.ok(Math.abs(busy / (2000 / outputs.maxThroughput) - 1) < 0.03, `${row.point.groups}: ${busy}`);
  }
});
