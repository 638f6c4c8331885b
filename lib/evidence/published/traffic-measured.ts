/** The bytes that the leaders of real etcd, NATS, PostgreSQL, and Redis clusters sent, compared with simulation. */
import { networks } from "../../core/spec/networks.ts";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { products } from "../../products/system.ts";
import type { Interval } from "../../statistics/interval.ts";
import { study } from "../../study/study.ts";
import { Cases, type ReproduceContext, type Reproduction, shifted } from "./case.ts";
import type { Row } from "./measured-latency.ts";

const NOTE =
  "where it differs: TCP acknowledgments, packets shared on an idle link, and a product's background messages are not simulated";

/** Clients contact node 0, so another node leads if they use a follower. */
const leaderOf = (row: Row): number => (row["via"] === "follower" ? 1 : 0);

function systemOf(row: Row): SystemSpec {
  const servers = Number(row["servers"]);
  const lan = (nodes: number) => networks.lan({ nodes, rtt: ms(0.1), transport: "tcp" });
  if (row["system"] === "redis-sentinel") return products.redisSentinel({ network: lan(2 * servers) });
  const standbys = row["synchronous_standby_names"];
  return products[row["system"] as "etcd" | "nats" | "postgres"]({
    network: lan(servers),
    initialLeader: leaderOf(row),
    ...(standbys ? { synchronous_standby_names: standbys } : {}),
  });
}

/** Simulates the bytes per second that a row's leader sends. */
export async function leaderTraffic(
  row: Row,
  { seed, workers, signal }: Pick<ReproduceContext, "seed" | "workers" | "signal">,
): Promise<Pick<Interval, "mean" | "low" | "high">> {
  const rate = Number(row["rate_per_s"]);
  const requests = {
    clients: "LAN",
    keys: 100,
    payload: Number(row["payload_bytes"]),
    reads: row["operation"] === "read" ? 1 : 0,
  };
  const isIdle = rate === 0;
  // The measurements are scaled to the exact rate, so bytes are counted per request.
  const measure = `${isIdle ? "sentDataRate" : "sentBytesPerOperation"}(node=${leaderOf(row)})`;
  const { rows } = await study({
    system: systemOf(row),
    workload: isIdle ? NO_CLIENTS : workload.poisson(rate, requests),
  }).run({
    seed,
    workers,
    signal,
    measure,
    progress: false,
    runs: 5,
    ...(isIdle ? { duration: 100 } : { operations: 500, warmUp: 50 }),
  });
  return shifted(rows[0].measures[measure] as Interval, 0, isIdle ? 1 / 8 : rate);
}

function nameOf({
  system,
  operation,
  via,
  payload_bytes,
  rate_per_s,
  synchronous_standby_names,
}: Row): string {
  if (operation === "idle") return `${system}, idle`;
  const waits = synchronous_standby_names ? ", synchronous" : "";
  return `${system}, ${operation} at a ${via}, ${rate_per_s}/s, ${payload_bytes} B${waits}`;
}

export const trafficMeasured: Reproduction = {
  table: "traffic_measured",
  onlySimulated: true,
  tried: "the leader's sent bytes of every row are simulated with transport=tcp",
  async run(context) {
    const cases = new Cases(this.table);
    const { rows } = cases.table;
    const tolerance = cases.tolerance("25% of the leader's sent bytes");
    for (const [i, row] of rows.entries()) {
      const measured = Number(row["leader_sent_bytes_per_s"]);
      const ours = await leaderTraffic(row, context);
      cases.simulated(nameOf(row), "sent by the leader [B/s]", measured, ours, tolerance, NOTE);
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
