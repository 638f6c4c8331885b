/** Commit latency of Protolab's Raft as real processes over Linux's TCP, compared with `transport=tcp`. */
import { mean } from "simple-statistics";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { raft } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Cases, type Reproduction } from "./case.ts";
import { IP_PACKETS, type Row } from "./measured-latency.ts";

const MINSTD = { multiplier: 48271, modulus: 2 ** 31 - 1 };
const SWITCH_NOTE =
  "where it differs: Reno sends whole messages into a deep switch queue, which linkSharing=fifo matches";
const SHARING_NOTE =
  "where it differs: not explained; real connections probably get unequal parts of the link";

/** Returns the arrival times of a measured run, in seconds. */
function arrivalsOf(row: Row): number[] {
  const times: number[] = [];
  let time = 0;
  let state = Number(row["seed"]);
  while (time < Number(row["seconds"])) {
    times.push(time);
    state = (state * MINSTD.multiplier) % MINSTD.modulus;
    time -= Math.log(state / MINSTD.modulus) / Number(row["rate"]);
  }
  return times;
}

/** Returns the simulated mean latency of a run, in milliseconds. Nothing in it is random. */
function replay(row: Row): number {
  const rtts = String(row["rtt_ms"])
    .split(" ")
    .map((text) => ms(Number(text)));
  const links = { transport: "tcp", egress: 1e6 * Number(row["egress_mbit"]), framing: IP_PACKETS } as const;
  const system = raft({
    network:
      rtts.length > 1
        ? networks.star({ rtts, ...links })
        : networks.lan({ nodes: Number(row["nodes"]), rtt: rtts[0], ...links }),
    cpu: cpu({ receive: us(5), send: us(5), delay: ms(0.5) }),
    quorum: Number(row["quorum"]),
  });
  const times = arrivalsOf(row);
  const warmUp = times.filter((time) => time < Number(row["warm_up"])).length;
  const latencies: number[] = [];
  simulateRun(
    protocolNamed("raft"),
    system,
    workload.replay(times, { clients: "leader", payload: Number(row["payload_bytes"]) }),
    {
      seed: 1,
      warmUp,
      operations: times.length - warmUp,
      completion: (commit) => latencies.push(commit),
    },
  );
  return 1000 * mean(latencies);
}

export const raftTcpMeasured: Reproduction = {
  table: "raft_tcp_measured",
  onlySimulated: true,
  tried:
    "the mean latency of every row is simulated with transport=tcp and the arrival times of the measured run",
  async run(context) {
    const cases = new Cases(this.table);
    const { rows } = cases.table;
    for (const [i, row] of rows.entries()) {
      const name = `run ${i + 1}, ${row.nodes} nodes, ${row.egress_mbit} Mbit/s, ${row.payload_bytes} B, ${row.tcp} into a ${row.bottleneck} queue`;
      const note = row.tcp === "reno" && row.bottleneck === "switch" ? SWITCH_NOTE : SHARING_NOTE;
      const ours = replay(row);
      cases.simulated(
        name,
        "mean [ms]",
        Number(row.mean_ms),
        { mean: ours, low: ours, high: ours },
        cases.tolerance("10% of the mean"),
        note,
      );
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
