/**
 * Measures Raft's latency across three regions as the write rate grows, and compares it with an analytical
 * model.
 */
import { disk, KiB, Mbps, models, ms, network, perSecond, raft, study, workload } from "protolab";

// To use your own round-trip times, replace the table name with the path of a CSV file that has the columns
// from, to, and rtt_ms.
const regions = network.fromRttMatrix("ibm-cloud-regions-2026", {
  place: { Frankfurt: 1, London: 1, "Washington DC": 1 },
  egress: Mbps(100),
});

export const writes = study({
  title: "Writes across three regions",
  system: raft({ network: regions, leaderIn: "Frankfurt", disk: disk.fsync(ms(1)) }),
  workload: (point) => workload.poisson(point.rate, { payload: KiB(10) }),
})
  .sweep({ rate: perSecond.linspace(50, 550, 6) })
  .compareWith(models.leaderCommitLatency, { tolerance: 0.05 });

export const run = { seed: 7 };
