/**
 * The write outage of a real ZooKeeper ensemble after its leader is killed or partitioned, compared with
 * simulation.
 */
import { fault } from "../../core/spec/faults.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { products } from "../../products/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const RUNS = 40;

/**
 * Returns the seconds from the leader's failure until a client of a follower completes a write. `run`
 * determines when in the ping interval the leader fails.
 */
function outage(isPartition: boolean, nodes: number, rtt: number, run: number): number {
  const at = 3 + run / RUNS;
  const system = products.zookeeper({
    network: networks.lan({ nodes, rtt }),
    disk: disk.fsync("0.25 ms"),
    faults: [
      isPartition ? fault.partition({ groups: [[0]], at }) : fault.crash({ node: 0, at, killed: true }),
    ],
  });
  const recoveryCondition = isPartition ? "someoneServedAfterPartition" : "someoneServedAfterCrash";
  const probe = workload.poisson(100, { clients: "node 1", timeout: "1 s", retry: "10 ms" });
  const options = { seed: run, operations: 2000, history: "off", moments: [recoveryCondition] } as const;
  return simulateRun(protocolNamed("zab"), system, probe, options).own[recoveryCondition];
}

export const zookeeperFailoverMeasured: Reproduction = {
  table: "zookeeper_failover_measured",
  onlySimulated: true,
  tried:
    "the mean write outage of all rows is compared with a simulation; the election time is calibrated on the rows in which the leader is killed",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10% of the mean");
    const { rows } = cases.table;
    for (const [i, row] of rows.entries()) {
      const isPartition = row.failure === "cut";
      const times = Array.from({ length: RUNS }, (_, run) =>
        outage(isPartition, Number(row.servers), Number(row.rtt_ms) / 1000, seed + run),
      );
      const name = `leader ${isPartition ? "cut off" : "killed"}, ${row.servers} servers`;
      const measure = "time without writes [s]";
      const published = Number(row.outage_mean_s);
      if (isPartition) cases.simulated(name, measure, published, replicationInterval(times), tolerance);
      else cases.calibrated(name, measure, published, replicationInterval(times), tolerance);
      await yieldOrAbort(signal);
      progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
