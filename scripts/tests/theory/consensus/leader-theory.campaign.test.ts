/**
 * Compares the leader model with simulations in its hardest cases: synchronized disks, bursts of votes,
 * ordered and unordered links, and on-off arrivals. Tolerances were fixed in advance.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exponential } from "../../../../lib/core/distributions.ts";
import { cpu, disk } from "../../../../lib/core/spec/machines.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms, us } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { flexiblePaxos, multiPaxos, raft } from "../../../../lib/protocols/builders.ts";
import type { StudyRow } from "../../../../lib/results/row.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

/** Asserts that every compared metric agrees at every point. */
function assertAgrees({ rows }: { readonly rows: readonly StudyRow<object>[] }): void {
  for (const { point, comparisons } of rows)
    for (const { measure, verdict, error } of comparisons)
      assert.equal(verdict, "agrees", `${JSON.stringify(point)} ${measure}: error ${error}`);
}

test("with constant fsync times, the mean and p99 commit latency are within 5%", async () => {
  const result = await study({
    title: "constant fsync",
    system: ({ nodes }: { readonly nodes: number; readonly rate: number }) =>
      multiPaxos({ network: network.lan({ nodes, rtt: us(500), jitter: 0.3 }), disk: disk.fsync(ms(2)) }),
    workload: ({ rate }) => workload.poisson(rate),
  })
    .sweep({ nodes: [3, 5], rate: [100, 500, 2000] })
    .compareWith(models.leaderCommitLatency, {
      tolerance: 0.05,
      map: { commitLatency: "commitLatency", "commitLatency.p99": "commitLatencyP99" },
    })
    .run({ seed: 1, precision: 0.02, operations: 4000, progress: false });
  assertAgrees(result);
});

test("disks preserve order on unordered links, so only jitter causes resequencing delay", async () => {
  // Treating disk delays as independent would make the mean 25% too high.
  const disks = {
    lognormal: disk.fsync({ p50: ms(1), p99: ms(5) }),
    exponential: disk.fsync(exponential(0.002)),
    constant: disk.fsync(ms(1)),
  };
  const result = await study({
    title: "disks and datagrams",
    system: ({
      fsync,
      jitter,
    }: {
      readonly fsync: keyof typeof disks;
      readonly jitter: number;
      readonly rate: number;
    }) =>
      multiPaxos({
        network: network.star({ rtts: [0.005, 0.006, 0.01, 0.02], order: "datagram", jitter }),
        disk: disks[fsync],
      }),
    workload: ({ rate }) => workload.poisson(rate),
  })
    .sweep({ fsync: ["lognormal", "exponential", "constant"], jitter: [0, 0.3], rate: [200, 3000] })
    .compareWith(models.leaderCommitLatency, { tolerance: 0.05 })
    .run({ seed: 1, precision: 0.02, operations: 6000, progress: false });
  assertAgrees(result);
});

test("votes released by one fsync queue at the leader's CPU", async () => {
  // One fsync can release twelve votes of 50 us each. Treating them as separate arrivals would make the mean
  // 13% too low.
  const disks = { exponential: disk.fsync(exponential(0.002)), constant: disk.fsync(ms(2)) };
  const result = await study({
    title: "bursts of votes",
    system: ({
      fsync,
      rtts,
    }: {
      readonly fsync: keyof typeof disks;
      readonly rtts: string;
      readonly rate: number;
    }) =>
      multiPaxos({
        network: network.star({ rtts: rtts.split(" ").map((text) => Number(text) / 1e3) }),
        cpu: cpu({ receive: us(50), send: us(10) }),
        disk: disks[fsync],
      }),
    workload: ({ rate }) => workload.poisson(rate),
  })
    .sweep({
      fsync: ["exponential", "constant"],
      rtts: ["1 1.2", "0.5 0.5", "5 6 10 20"],
      rate: [300, 1500, 2500],
    })
    .compareWith(models.leaderCommitLatency, { tolerance: 0.05 })
    .run({ seed: 1, precision: 0.02, operations: 6000, progress: false });
  assertAgrees(result);
});

test("on ordered links with heavy jitter, messages blocked behind a slow one continue as a burst", async () => {
  // Treating the replies as separate arrivals would make the mean up to 4% too low.
  const disks = { none: {}, exponential: { disk: disk.fsync(exponential(0.002)) } };
  const result = await study({
    title: "order under jitter",
    system: ({
      fsync,
      jitter,
    }: {
      readonly fsync: keyof typeof disks;
      readonly jitter: number;
      readonly rate: number;
    }) => multiPaxos({ network: network.star({ rtts: [0.02, 0.03], jitter }), ...disks[fsync] }),
    workload: ({ rate }) => workload.poisson(rate),
  })
    .sweep({ fsync: ["none", "exponential"], jitter: [0.1, 0.4], rate: [200, 1000] })
    .compareWith(models.leaderCommitLatency, { tolerance: 0.025 })
    .run({ seed: 1, precision: 0.01, operations: 6000, progress: false });
  assertAgrees(result);
});

test("with on-off arrivals, the wait is capped by that of a permanent burst", async () => {
  // A two-moment G/G/1 approximation would be 4, 8, and 40 times too high here.
  const result = await study({
    title: "bursts",
    system: ({
      fsync,
    }: {
      readonly fsync: number;
      readonly rate: number;
      readonly on: number;
      readonly off: number;
    }) =>
      multiPaxos({
        network: network.star({ rtts: [0.001, 0.0012] }),
        cpu: cpu({ receive: us(50), send: us(10) }),
        ...(fsync > 0 ? { disk: disk.fsync(fsync) } : {}),
      }),
    workload: ({ rate, on, off }) => workload.onOff(rate, { on, off }),
  })
    .sweep({ fsync: [0, 0.002] })
    .zip({ rate: [1500, 1500, 1000, 1500], on: [0.01, 0.1, 0.1, 1], off: [0.01, 0.1, 0.3, 1] })
    .compareWith(models.leaderCommitLatency, { tolerance: 0.05, map: { commitLatency: "commitLatency" } })
    .run({ seed: 1, precision: 0.01, operations: 10_000, progress: false });
  assertAgrees(result);
  for (const { comparisons } of result.rows)
    assert.ok(comparisons[0].notRepresented.includes("overload in bursts"));
});

test("the model matches Flexible Paxos with small and large phase 2 quorums", async () => {
  const result = await study({
    title: "quorums of phase 2",
    system: ({ quorum, order }: { readonly quorum: number; readonly order: "stream" | "datagram" }) =>
      flexiblePaxos({
        quorum,
        network: network.lan({ nodes: 7, rtt: ms(10), jitter: 0.4, order }),
        cpu: cpu({ receive: us(20), send: us(10) }),
      }),
    workload: () => workload.poisson(500),
  })
    .sweep({ quorum: [2, 3, 6], order: ["stream", "datagram"] })
    .compareWith(models.leaderCommitLatency, { tolerance: 0.05 })
    .run({ seed: 1, precision: 0.01, operations: 4000, progress: false });
  assertAgrees(result);
});

test("the model covers Raft's idle non-members but rejects Multi-Paxos learners", async () => {
  const system = { network: network.lan({ nodes: 7, rtt: ms(10), jitter: 0.4 }), members: 3 };
  const load = () => workload.poisson(500);
  const result = await study({
    system: () => raft({ ...system, cpu: cpu({ receive: us(20) }) }),
    workload: load,
  })
    .compareWith(models.leaderCommitLatency, { tolerance: 0.05 })
    .run({ seed: 1, precision: 0.01, operations: 4000, progress: false });
  assertAgrees(result);
  await assert.rejects(
    study({ system: () => multiPaxos(system), workload: load })
      .compareWith(models.leaderCommitLatency, { tolerance: 0.05 })
      .run({ seed: 1, progress: false }),
    /leaderCommitLatency: members must be all 7 nodes, got 3 \(the model does not cover non-voting learners\)/,
  );
});
