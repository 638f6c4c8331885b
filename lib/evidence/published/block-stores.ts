/**
 * Production block stores: re-replication time after a node failure in GFS and HDFS, and GFS client
 * throughput.
 */
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { blockStore } from "../../protocols/applications/block-store/block-store.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Cases, overRuns, type Reproduction, shifted } from "./case.ts";

const build = systemBuilder(blockStore);
type StoreSettings = Omit<Parameters<typeof build>[0], "network">;

/** Returns the seconds from a crash until all blocks are fully replicated again. */
function recovery(servers: number, bandwidth: number, given: StoreSettings, seed: number): number {
  const network = networks.lan({ nodes: servers + 1, rtt: 0.0005, bandwidth });
  const system = build({ network, ...given, faults: [fault.crash({ node: 9, at: 10 })] });
  const options = { seed, maxSeconds: 4000, moments: ["allCopiedAfterCrash"] };
  return simulateRun(protocolNamed("block-store"), system, null, options).own.allCopiedAfterCrash;
}

export const gfsRecovery: Reproduction = {
  table: "gfs_recovery",
  tried:
    "recovery after one server is killed: a model computes the lower bound on the recovery time, and a simulation measures the recovery time, assuming 3 s heartbeats and a 30 s failure timeout",
  async run(context) {
    const cases = new Cases(this.table);
    const row = cases.table.rows[0];
    const blocks = Number(row.chunks);
    const streams = Number(row.clonings_at_once);
    const given = {
      blocks,
      streams,
      blockBytes: (Number(row.GB) * 1e9) / blocks,
      streamRate: Number(row.MB_per_s_each) * 8e6,
      heartbeat: 3,
      deadAfter: 30,
    };
    const least = Math.round(models.blockRecovery({ ...given, liveNodes: 226 }).copyTime);
    const exact = cases.tolerance("exact on the cap");
    cases.formula("1 server killed", "least time, formula [s]", Number(row.bound_s_computed), least, exact);
    const time = await overRuns(context, (seed) => recovery(227, 1e8, given, seed));
    const within = cases.tolerance("10% on the time");
    cases.simulated(
      "1 server killed",
      "time to full copies, simulated [s]",
      Number(row.time_s),
      time,
      within,
    );
    return cases.list;
  },
};

export const hdfsYahoo: Reproduction = {
  table: "hdfs_yahoo",
  tried:
    "re-replication after a node failure is simulated with a tenth of the nodes and blocks; a model computes the time needed to schedule the copies",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("20%");
    const published = (quantity: string): number =>
      Number(cases.table.rows.find((row) => row.quantity === quantity)?.value);
    const { orderTime } = models.blockRecovery({ liveNodes: 3500, blocks: published("replicas on a node") });
    const bound = published("scheduling bound for a lost node");
    cases.formula("a lost node", "time for the orders, formula [s]", bound, orderTime, tolerance);
    // 9.8 PB on 3500 nodes gives 52 MB per replica. Disks read at the DFSIO benchmark's rate.
    const given = {
      blocks: published("replicas on a node") / 10,
      blockBytes: 52e6,
      racks: 9,
      deadAfter: 30,
      streamRate: 1e9,
      diskRate: published("DFSIO read") * 8e6,
    };
    const time = await overRuns(context, (seed) => recovery(350, 1e9, given, seed));
    cases.simulated(
      "a lost node",
      "time to full copies after detection, simulated [s]",
      published("re-replication of a lost node"),
      shifted(time, -given.deadAfter),
      tolerance,
      "not explained: the simulated cluster does no other work during recovery. The source gives only a rough figure of 120 s, which is too imprecise for a 20% tolerance, but the simulated time differs from that figure by more than a factor of two",
    );
    return cases.list;
  },
};

export const gfsPipelineBandwidth: Reproduction = {
  table: "gfs_pipeline_bandwidth",
  tried:
    "read and write throughput: the simulation is calibrated to one client's throughput and then predicts the total throughput of 16 clients; appends to a single file are not modeled",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("15%");
    const network = networks.lan({ nodes: 33, rtt: 0.0005, bandwidth: 1e8 });
    for (const [operation, payload] of [["read", 4e6], ["write", 64e6]] as const) // biome-ignore format: one pair a row
      for (const clients of [1, 16]) {
        const rateOf = (count: number): number =>
          Number(
            cases.table.rows.find((row) => row.operation === operation && row.clients === count)?.MB_per_s,
          );
        const given = { clientNodes: 16, blocks: 200, racks: 2, clientRate: rateOf(1) * 8e6 };
        const clientSites = Array.from({ length: clients }, (_, i) => ({
          at: `node ${17 + i}`,
          share: 1 / clients,
        }));
        const load = workload.closed(clients, {
          clients: clientSites,
          payload,
          keys: 1000,
          reads: operation === "read" ? 1 : 0,
        });
        const system = build({ network, ...given });
        const rate = await overRuns(context, (seed) => {
          const options = { seed, operations: 40 * clients, warmUp: 5 * clients, maxSeconds: 5000 };
          const { throughput } = simulateRun(protocolNamed("block-store"), system, load, options);
          return (throughput * payload) / 1e6;
        });
        const name = `${operation}, ${clients} client${clients === 1 ? "" : "s"}`;
        const measure = "bandwidth of all clients, simulated [MB/s]";
        if (clients === 1) cases.calibrated(name, measure, rateOf(1), rate, tolerance);
        else cases.simulated(name, measure, rateOf(clients), rate, tolerance, COLLISION_NOTE);
      }
    return cases.list;
  },
};

const COLLISION_NOTE =
  "the GFS paper attributes its lost throughput to clients colliding at one server; collisions cost less here, because links share bandwidth perfectly";
