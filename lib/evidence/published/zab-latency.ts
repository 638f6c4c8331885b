/**
 * Zab's unloaded latency by number of servers. The latency barely changes with the number of servers, because
 * the leader waits only for the fastest majority.
 *
 * The cost outside the broadcast round (clients, JVM, and disk) is unknown, so it is fitted to the 3-server
 * row. The model and the simulation then predict the other rows.
 */
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { zab } from "../../protocols/consensus/zab/zab.ts";
import { systemBuilder } from "../../protocols/system.ts";
import type { Interval } from "../../statistics/interval.ts";
import { study } from "../../study/study.ts";
import { Cases, type ReproduceContext, type Reproduction, shifted } from "./case.ts";

const COLUMNS = ["net_only_ms", "net_disk_ms", "net_disk_nocache_ms"] as const;
const MS = 1000;
const build = systemBuilder(zab);

export const zabLatency: Reproduction = {
  table: "zab_latency",
  tried:
    "the change in latency from 3 to 13 servers is compared with the model and with a simulation of Zab; the fixed part of the latency is fitted at 3 servers",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1 ms timer resolution");
    const [base, ...others] = cases.table.rows;
    const first = await latency(Number(base.servers), context);
    for (const [i, row] of others.entries()) {
      const here = await latency(Number(row.servers), context);
      for (const column of COLUMNS) {
        const published = Number(row[column]);
        const level = Number(base[column]);
        const name = `${row.servers} servers, ${column.replace(/_ms$/, "")}`;
        const predicted = level + (here.predicted - first.predicted) * MS;
        const simulated = shifted(here.simulated, level - first.simulated.mean * MS, MS);
        const uncached = column === "net_disk_nocache_ms";
        const note = uncached ? UNCACHED_NOTE : undefined;
        cases.formula(name, "latency, model [ms]", published, predicted, tolerance, note);
        if (!uncached) cases.simulated(name, "latency, Zab simulated [ms]", published, simulated, tolerance);
      }
      context.progress((i + 1) / others.length);
    }
    return cases.list;
  },
};

const UNCACHED_NOTE =
  "like the model, the measurements show no trend with the number of servers. Without a write cache, they vary from 44 to 67 ms because of disk seeks, for which no distribution is published. The 1 ms tolerance is the timer's resolution and does not cover that variation";

/**
 * Returns the modeled and simulated unloaded latency on the table's network: 1 Gbit/s, 0.1 ms ping, and 1 kB
 * values.
 */
async function latency(
  nodes: number,
  context: ReproduceContext,
): Promise<{ readonly predicted: number; readonly simulated: Interval }> {
  const system = build({
    network: network.lan({ nodes, rtt: "0.1 ms", bandwidth: "1 Gbit/s" }),
    cpu: cpu({ receive: "10 us", send: "10 us" }),
  });
  const load = workload.poisson(10, { clients: "leader", payload: 1024 });
  const result = await study({ name: "zab", system, workload: load }).run({
    seed: context.seed,
    minRuns: 5,
    maxRuns: 5,
    operations: 500,
    warmUp: { rule: "fixed", operations: 50 },
    workers: 1,
    signal: context.signal,
    progress: false,
  });
  context.signal.throwIfAborted();
  const inputs = models.zabCommitLatency.fromSystem?.(system, load);
  const predicted = inputs === undefined ? Number.NaN : models.zabCommitLatency(inputs).commitLatency;
  return { predicted, simulated: result.rows[0].measures.commitLatency as Interval };
}
