/** Compares simulated two-phase commit with its model over a small grid of sizes and placements. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { few } from "../../../../lib/cases.fixture.ts";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { twoPhaseCommit } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

/** Fixed in advance. The model is exact except for queueing, which is negligible at this load. */
const TOLERANCE = 0.02;
const load = workload.poisson(2, { clients: "node 0" });

test(`latency is within ${100 * TOLERANCE}% of the model on a LAN and across the Atlantic`, async () => {
  const result = await study({
    title: "two-phase commit",
    system: (p: { participants: number; replicas: number; place: string; coordinator: "site" | "one" }) => {
      const { participants, replicas, place, coordinator } = p;
      // Every second node is remote, so replica groups span both sites.
      const rtts = Array.from({ length: participants * replicas }, (_, i) =>
        place === "far" && i % 2 === 0 ? ms(80) : ms(2),
      );
      return twoPhaseCommit({
        network: network.star({ rtts }),
        disk: disk.fsync(ms(1)),
        participants,
        replicas,
        coordinator,
      });
    },
    workload: load,
  })
    .sweep({
      participants: few([4, 2]),
      replicas: few([3, 1]),
      place: ["near", "far"],
      coordinator: ["site", "one"],
    })
    .compareWith(models.twoPhaseCommitLatency, {
      tolerance: TOLERANCE,
      map: { commitLatency: "commitLatency" },
    })
    .run({ seed: 1, operations: 200, precision: 0.02, workers: 1, progress: false });
  assert.ok(result.rows.length >= 2);
  for (const { point, comparisons } of result.rows)
    assert.equal(comparisons[0].verdict, "agrees", `${JSON.stringify(point)}: error ${comparisons[0].error}`);
});

test("messages per transaction, including log replication, are within 1% of the model", () => {
  // Use enough keys to keep every log busy, because idle logs send heartbeats.
  const many = workload.poisson(2000, { clients: "node 0", keys: 30 });
  for (const [log, participants, coordinator] of [
    ["raft", 3, "one"],
    ["raft", 2, "site"],
    ["raft", 1, "site"],
    ["zab", 3, "site"],
  ] as const) {
    const nodes = { network: network.lan({ nodes: 10, rtt: ms(1) }), replicas: 3 };
    const system = twoPhaseCommit({ ...nodes, log, participants, coordinator });
    const run = simulateRun(protocolNamed(system.protocol), system, many, { seed: 1, operations: 4000 });
    const { messagesInAll } = models.twoPhaseCommitLatency(
      models.twoPhaseCommitLatency.fromSystem?.(system, many) as never,
    );
    const sent = run.messages.sent / run.operations.issued;
    assert.ok(
      Math.abs(sent / messagesInAll - 1) < 0.01,
      `${log}, ${participants}: ${sent} is not ${messagesInAll}`,
    );
  }
});
