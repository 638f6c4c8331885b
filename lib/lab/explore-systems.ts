/** Builds a system and selects its model from the slider values. */

import type { SystemSpec } from "../core/system.ts";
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
import { scenario } from "../scenario/scenario.ts";
import type { ComparableModel, CompareOptions } from "../study/estimation/comparison.ts";
import type { PointShape } from "../study/points.ts";
import { type StudyDefinition, study } from "../study/study.ts";
import { protocolName, settingsOf } from "./explore-settings.ts";
import { type ExploredSystem, TOLERANCE, type Values } from "./explore-table.ts";

/** The models that are precompiled into Explore's web worker. The worker cannot compile other models. */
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

/** A system, its model, and the options for comparing the two. */
export interface ModeledSystem {
  readonly described: StudyDefinition<PointShape>;
  readonly system: SystemSpec;
  readonly model: ComparableModel;
  readonly options: CompareOptions<PointShape>;
  /** The name of the model output to plot. */
  readonly output: string;
  /**
   * Capacity in requests per second, if the capacity follows directly from the settings. Null if the model
   * must compute the capacity.
   */
  readonly capacity: number | null;
}

/** Returns the system that the sliders describe, and how it is compared with its model. */
export function modeledSystem(explored: ExploredSystem, values: Values): ModeledSystem {
  const described = scenario(protocolName(explored), settingsOf(explored, values));
  const system = study(described).systemAt({});
  const model = EXPLORED_MODELS.find(({ id }) => id === explored.model) as ComparableModel;
  const tolerance = TOLERANCE;
  if (values["servers"] === undefined)
    return { described, system, model, options: { tolerance }, output: "commitLatency", capacity: null };
  const [servers, serviceTime] = [Number(values["servers"]), Number(system.settings["serviceTime"])];
  const known = { described, system, model, capacity: servers / serviceTime };
  if (explored.builder === "station") {
    const inputs = ({ rate }: PointShape) => ({ arrivalRate: rate, serviceTime, servers });
    return {
      ...known,
      options: { tolerance, map: { commitLatency: "responseTime" }, inputs },
      output: "responseTime",
    };
  }
  if (values["shows"] !== "p99") return { ...known, options: { tolerance }, output: "commitLatency" };
  const output = "commitLatencyQuantile";
  return { ...known, options: { tolerance, map: { "commitLatency.p99": output } }, output };
}
