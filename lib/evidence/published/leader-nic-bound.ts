/**
 * The write throughput that a leader's NIC can sustain. It is computed with a model and measured in a
 * simulation of Multi-Paxos at saturation.
 */
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { multiPaxos } from "../../protocols/consensus/multi-paxos/multi-paxos.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { Cases, type Reproduction } from "./case.ts";
import { saturate } from "./saturation.ts";

const build = systemBuilder(multiPaxos);

export const leaderNicBound: Reproduction = {
  table: "leader_nic_bound",
  tried:
    "all rows are compared with the model; the rows for Multi-Paxos with 3 to 13 nodes are also compared with a simulation that a closed-loop workload saturates",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("5%");
    for (const [i, row] of cases.table.rows.entries()) {
      const nodes = Number(row.n);
      const bandwidth = Number(row.bandwidth_bit_s);
      const messageSize = Number(row.size_bytes);
      const name = `n ${nodes}`;
      const published = Number(row.max_ops_s_computed);
      const { maxRate } = models.nicBound({ nodes, messageSize, bandwidth });
      cases.formula(name, "maximum throughput, formula [1/s]", published, maxRate, tolerance);
      const system = build({
        // The table counts only payload bytes.
        headerBytes: 0,
        network: networks.lan({ nodes, rtt: "0.2 ms", bandwidth }),
      });
      const throughput = await saturate(
        system,
        workload.closed(200, { clients: "leader", payload: messageSize }),
        5000,
        context,
      );
      cases.simulated(
        name,
        "maximum throughput, Multi-Paxos simulated [1/s]",
        published,
        throughput,
        tolerance,
      );
      context.progress((i + 1) / cases.table.rows.length);
    }
    const text = /about ([\d ]+)/.exec(String(cases.table.rows[0].published));
    const quoted = Number(text?.[1].replace(" ", ""));
    const { maxRate } = models.nicBound({ nodes: 3, messageSize: 1024, bandwidth: 1e9 });
    cases.formula(
      "n 3, as the thesis rounds it",
      "maximum throughput, formula [1/s]",
      quoted,
      maxRate,
      tolerance,
    );
    return cases.list;
  },
};
