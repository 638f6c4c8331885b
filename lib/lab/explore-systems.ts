/** What the sliders state: a system and its formula. */
import { lognormal } from "../core/distributions.ts";
import { cpu, disk } from "../core/machines.ts";
import { networks } from "../core/networks.ts";
import type { NetworkSpec, SystemSpec } from "../core/system.ts";
import { parseQuantity } from "../core/units.ts";
import { balancedLatency } from "../models/balancing/balanced-latency.ts";
import { retryThreshold } from "../models/balancing/retry-threshold.ts";
import { fastPaxosCommitLatency } from "../models/consensus/fast-paxos-commit-latency.ts";
import { leaderCommitLatency } from "../models/consensus/leader-commit-latency.ts";
import { leaderlessCommitLatency } from "../models/consensus/leaderless-commit-latency.ts";
import { menciusCommitLatency } from "../models/consensus/mencius-commit-latency.ts";
import { pigPaxosCommitLatency } from "../models/consensus/pig-paxos-commit-latency.ts";
import { zabCommitLatency } from "../models/consensus/zab-commit-latency.ts";
import { mmc } from "../models/queueing/mmc.ts";
import { abdCommitLatency } from "../models/replication/abd-commit-latency.ts";
import { chainCommitLatency, craqCommitLatency } from "../models/replication/chain-commit-latency.ts";
import { primaryBackupLatency } from "../models/replication/primary-backup-latency.ts";
import * as builders from "../protocols/builders.ts";
import type { ComparableModel, CompareOptions } from "../study/estimation/comparison.ts";
import type { NumericPoint } from "../study/points.ts";
import { DISK_SCV, type ExploredSystem, placement, TOLERANCE, type Values } from "./explore-table.ts";
import { measuredRoundTrips } from "./measured-regions.ts";

/** The formulas, which the page's worker has ready: it can read no other. */
export const EXPLORED_MODELS: readonly ComparableModel[] = [
  leaderCommitLatency,
  leaderlessCommitLatency,
  fastPaxosCommitLatency,
  menciusCommitLatency,
  pigPaxosCommitLatency,
  zabCommitLatency,
  mmc,
  abdCommitLatency,
  chainCommitLatency,
  craqCommitLatency,
  primaryBackupLatency,
  balancedLatency,
  retryThreshold,
];

/** A system with what is asked of its formula. */
export interface Stated {
  readonly system: SystemSpec;
  readonly model: ComparableModel;
  readonly options: CompareOptions<NumericPoint>;
  /** The formula's output that is drawn. */
  readonly output: string;
  /** Operations a second that it can serve, where that is plain; else null, and the formula tells. */
  readonly capacity: number | null;
}

type Build = (given: object) => SystemSpec;

/** What some values of a system's sliders state. */
export function stated({ builder, model: id }: ExploredSystem, values: Values): Stated {
  const build = (builders as unknown as Record<string, Build>)[builder];
  const tolerance = TOLERANCE;
  if (values["servers"] !== undefined) {
    const servers = Number(values["servers"]);
    const serviceTime = parseQuantity("explore: service", values["service"], "time");
    const capacity = servers / serviceTime;
    if (builder === "balancer") {
      const network = networks.lan({ nodes: servers + 1, rtt: 0 });
      const serviceScv = Number(values["spread"]);
      const system = build({ network, serviceTime, serviceScv, policy: values["policy"] });
      const isTail = values["shows"] === "p99";
      const output = isTail ? "commitLatencyQuantile" : "commitLatency";
      const options = isTail ? { tolerance, map: { "commitLatency.p99": output } } : { tolerance };
      return { system, model: balancedLatency, options, output, capacity };
    }
    const options = {
      tolerance,
      map: { commitLatency: "responseTime" },
      inputs: ({ rate }: NumericPoint) => ({ arrivalRate: rate, serviceTime, servers }),
    };
    const system = build({ network: networks.lan({ nodes: 1, rtt: 0 }), servers, serviceTime });
    return { system, model: mmc, options, output: "responseTime", capacity };
  }
  const model = EXPLORED_MODELS.find((one) => one.id === id);
  if (model === undefined) throw new Error(`explore: no model ${id}`);
  const system = build({
    network: networkOf(values),
    cpu: cpu({ receive: values["receive"] }),
    disk: disk.fsync(lognormal({ mean: values["fsync"], scv: DISK_SCV })),
  });
  return { system, model, options: { tolerance }, output: "commitLatency", capacity: null };
}

function networkOf(values: Values): NetworkSpec {
  const { nodes, rtt, bandwidth } = values;
  const place = placement(values);
  if (place === null) return networks.lan({ nodes: Number(nodes), rtt, bandwidth });
  const within = parseQuantity("explore: rtt", rtt, "time");
  const measured = measuredRoundTrips();
  const sites = Object.keys(place);
  const between = (a: string, b: string): number =>
    a === b ? within : measured.rtt[measured.sites.indexOf(a)][measured.sites.indexOf(b)];
  return networks.fromMatrix({
    sites,
    rtt: sites.map((a) => sites.map((b) => between(a, b))),
    place,
    bandwidth,
  });
}
