/** The published Paxos model: the leader's maximum throughput and its mean quorum round trip. */
import { normalTruncated } from "../../core/distributions.ts";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { parseQuantity } from "../../core/units.ts";
import { publishedTable } from "../../input/published-table.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { multiPaxos } from "../../protocols/consensus/multi-paxos/multi-paxos.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { asPrinted, Cases, type Reproduction } from "./case.ts";
import { saturate } from "./saturation.ts";

const PRINTED_RATE = "rounded to whole rounds per second, as in the table";
const PRINTED_TIME =
  "rounded to the table's 4 decimals; the published column is a Monte Carlo estimate and ours uses quadrature, so the last digit is sampling noise";
/**
 * Tolerance of half a Paxos round per second. The data file asks for an exact match, but its values are
 * rounded to whole rounds per second.
 */
const ROUNDING = { absolute: 0.5 };
const SIMULATION_NOTE =
  "the data file asks for an exact match but prints whole rounds per second, so a simulated value agrees if its confidence interval is within half a round per second of the published value. The paper charges CPU time for two serializations per round. The simulator charges for every copy of a message, so that cost is spread over all sends of a round";

const build = systemBuilder(multiPaxos);

/** Reads the authors' parameters from their table and converts them to SI units. */
function parameters(): Readonly<Record<string, number>> {
  const rows = publishedTable("paxos_model_parameters").rows;
  const value = (name: string): number => {
    const row = rows.find((r) => r.parameter === name);
    const dimension = ({ ms: "time", bytes: "size", "bit/s": "bandwidth" } as const)[String(row?.unit)];
    const unit = dimension === "size" ? "B" : String(row?.unit);
    return dimension === undefined
      ? Number(row?.value)
      : parseQuantity(name, `${row?.value} ${unit}`, dimension);
  };
  return {
    rtt: value("rtt_mean_lan"),
    rttSpread: value("rtt_sd_lan"),
    serialise: value("msg_serialise_mean"),
    deserialise: value("msg_deserialise_mean"),
    messageSize: value("message_size"),
    bandwidth: value("net_speed"),
  };
}

export const paxosLanMaxThroughput: Reproduction = {
  table: "paxos_lan_max_throughput",
  tried:
    "the maximum throughput, computed with the model and also measured on a saturated Multi-Paxos simulation; the mean quorum round-trip time, computed by numerical integration",
  async run(context) {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact");
    const { rtt, rttSpread, serialise, deserialise, messageSize, bandwidth } = parameters();
    const roundTrip = normalTruncated({ mean: rtt, sd: rttSpread });
    for (const [i, row] of cases.table.rows.entries()) {
      const nodes = Number(row.N);
      const name = `N ${nodes}`;
      const published = Number(row.Rmax_rounds_per_s);
      const leader = models.paxosLeader({ nodes, serialise, deserialise, messageSize, bandwidth });
      const { maxThroughput, transmission, roundTime } = leader;
      cases.formula(
        name,
        "maximum throughput, formula [1/s]",
        published,
        asPrinted(maxThroughput, 0),
        exact,
        PRINTED_RATE,
      );
      const system = build({
        headerBytes: messageSize,
        network: network.lan({ nodes, rtt }),
        cpu: cpu({ receive: deserialise + transmission, send: (2 * (serialise + transmission)) / nodes }),
      });
      // Use just enough clients to keep the leader busy. Extra clients would only queue and leave work
      // unfinished at the end.
      const clients = Math.ceil((rtt + roundTime) / roundTime) + 2;
      const throughput = await saturate(system, workload.closed(clients), 100_000, context);
      const measure = "maximum throughput, Multi-Paxos simulated [1/s]";
      cases.simulated(name, measure, published, throughput, ROUNDING, SIMULATION_NOTE);
      const round = models.quorumLatency({ nodes, roundTrip }).latency * 1000;
      const time = Number(row.DQ_majority_ms);
      cases.formula(
        name,
        "mean quorum round trip, quadrature [ms]",
        time,
        asPrinted(round, 4),
        exact,
        PRINTED_TIME,
      );
      context.progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};
