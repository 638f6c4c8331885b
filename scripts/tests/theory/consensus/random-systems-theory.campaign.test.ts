/**
 * Compares the leader model with simulations of random systems of every kind that it claims to cover. The
 * tolerance was fixed in advance.
 */
import { after, test } from "node:test";
import { exponential } from "../../../../lib/core/distributions.ts";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { multiPaxos, raft } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { assertAgreesAtRandom, type Draw, drawPorts, drawProcessor } from "./random-systems.fixture.ts";

after(closeWorkers);

/** Draws a cluster with random distances, machines, and load. */
const draw: Draw = (one, random) => {
  const furthest = one(0.002, 0.02, 0.1);
  const rtts = Array.from({ length: one(2, 3, 4, 6) }, () => furthest * (0.3 + random.uniform()));
  const ports = drawPorts(one);
  const machines = drawProcessor(one);
  const disks = one(
    {},
    { disk: disk.fsync(ms(1)) },
    { disk: disk.fsync(exponential(0.002)) },
    { disk: disk.fsync({ p50: ms(1), p99: ms(5) }) },
  );
  const order = one("stream", "stream", "datagram");
  const jitter = one(0, 0.1, 0.3);
  const protocol = order === "stream" && one(true, false) ? raft : multiPaxos;
  const load = workload.poisson(one(20, 200, 1000, 2500), {
    payload: Object.keys(ports).length > 0 ? one(0, 1000, 5000) : 0,
    reads: one(0, 0.5),
  });
  const group = { network: network.star({ rtts, order, jitter, ...ports }), ...machines, ...disks };
  return { system: protocol(group), load };
};

test("the leader model is within 5% (median 1%) on 16 random systems at up to 80% load", () =>
  assertAgreesAtRandom("leaderCommitLatency", 16, 0.8, ["leaderUtilisation"], draw));
