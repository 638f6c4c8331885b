/**
 * Measurements of HAProxy and nginx in front of eight servers, compared with simulations that use their
 * documented settings.
 */
import { exponential, mixture } from "../../core/distributions.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { products } from "../../products/system.ts";
import { Cases, type Reproduction } from "./case.ts";
import { clientLatency, runRanges } from "./client-latency.ts";

const SERVERS = 8;

/** Maps the table's policy names to each product's setting. */
const POLICIES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  haproxy: { roundrobin: "roundrobin", leastconn: "leastconn", "random(2)": "random(2)" },
  nginx: { roundrobin: "round_robin", leastconn: "least_conn", "random(2)": "random two" },
};

type Row = Readonly<Record<string, string | number>>;

/**
 * Builds the system and workload for a row of the table. The measured run drew its arrivals and service times
 * at random, so this uses the load and mean service time that actually occurred, not the nominal values.
 */
function measuredSystem(row: Row) {
  const mean = Number(row["service_drawn_mean_ms"]) / 1000;
  const slots = Number(row["slots"]);
  const serviceTime =
    row["service_law"] === "exp"
      ? exponential(mean)
      : mixture([
          { weight: 95, of: (mean * 27.586) / 40 },
          { weight: 5, of: (mean * 275.86) / 40 },
        ]);
  const policy = POLICIES[String(row["proxy"])][String(row["policy"])];
  const more = { network: networks.lan({ nodes: SERVERS + 1, rtt: 0 }), workers: slots };
  const system =
    row["proxy"] === "haproxy"
      ? products.haproxy({ ...more, balance: policy, serviceTime: serviceTime })
      : products.nginx({ ...more, upstream: policy, serviceTime: serviceTime });
  return { system, load: workload.poisson((SERVERS * slots * Number(row["load_drawn"])) / mean) };
}

const SINGLE_RUN_NOTE =
  "where it differs: each row comes from a single run of about a minute, so its p99 is noisy. At load 0.84, for example, the measured p99 is 567 ms. Of 100 simulated runs of the same length, 90 have a p99 between 527 and 931 ms, and 17 have a p99 below 567 ms";

export const loadBalancersMeasured: Reproduction = {
  table: "load_balancers_measured",
  onlySimulated: true,
  tried:
    "the mean, median, and p99 latency of all rows are compared, each at the load that actually occurred in the measured run",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10% of mean, median and p99");
    const { rows } = cases.table;
    for (const [i, row] of rows.entries()) {
      const { system, load } = measuredSystem(row);
      const latency = await clientLatency(system, load, context, 20_000 * context.effort);
      const ranges = await runRanges(system, load, context, Number(row.n));
      const times = `${row.slots} slot${row.slots === 1 ? "" : "s"}, ${row.service_law}`;
      const name = `${row.proxy} ${row.policy}, load ${Number(row.load_drawn).toFixed(2)}, ${times}`;
      for (const [measure, column] of [
        ["mean", "mean_ms"],
        ["median", "p50_ms"],
        ["p99", "p99_ms"],
      ] as const) {
        cases.simulated(
          name,
          `${measure} [ms]`,
          Number(row[column]),
          { ...latency[measure], runRange: ranges?.[measure] },
          tolerance,
          column === "p99_ms" ? SINGLE_RUN_NOTE : undefined,
        );
      }
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
