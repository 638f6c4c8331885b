/** Explains runs in which no request succeeded, so that there is no latency to report. */
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { RunSummary } from "../estimation/task.ts";
import { isPermanent } from "../planning/fault-cycles.ts";
import { CLIENTS } from "./regime.ts";
import { HALF_BUSY } from "./resources.ts";
import type { Rule } from "./rule.ts";

/** Some run had no success, and no machine was busy enough for an overload to explain that. */
export const silence: Rule = {
  code: "no-answers",
  regimes: CLIENTS,
  effect: "no answers",
  check({ summaries, system, workload }) {
    const silent = summaries.findIndex(({ ok }) => ok === 0);
    const machines = summaries.flatMap(({ scalars }) => [
      scalars.cpuUtilisationMax,
      scalars.egressUtilisationMax,
      scalars.diskUtilisationMax,
    ]);
    if (silent < 0 || Math.max(...machines) >= HALF_BUSY) return null;
    const ends = endsOf(summaries[silent], workload);
    return [`no request succeeded in run ${silent} (${ends})`, summaries[silent].hung, ...causes(system)]
      .filter(Boolean)
      .join("; ");
  },
};

/** Describes the outcomes of a run's unsuccessful requests. */
export function endsOf({ ok, failed, unknown }: RunSummary, { timeout }: WorkloadSpec): string {
  const deadline =
    timeout === null ? "in time" : `within the clients' timeout of ${formatQuantity(timeout, "time")}`;
  return [
    ...(unknown > 0 ? [`${unknown} got no reply ${deadline}`] : []),
    ...(failed > 0 ? [`${failed} were rejected`] : []),
    ...(ok + unknown + failed === 0 ? ["none completed"] : []),
  ].join(", ");
}

/** Lists likely causes of unavailability that are evident from the system's description. */
export function causes(system: SystemSpec): string[] {
  const { settings, network, faults = [] } = system;
  const lasting = faults.filter(isPermanent);
  const nodes = network.placement.length;
  const down = new Set(lasting.flatMap((fault) => downBy(fault, nodes)));
  const { electionTimeoutMin: least, electionTimeoutMax: most } = settings;
  return [
    ...(lasting.some((fault) => fault.fault === "loss" && fault.links === null && fault.probability === 1)
      ? ["every message is lost"]
      : []),
    ...(2 * down.size >= nodes ? [`${down.size} of ${nodes} nodes are down from the start`] : []),
    ...(typeof least === "number" && least === most
      ? ["electionTimeoutMin equals electionTimeoutMax, so every election may end in a split vote"]
      : []),
  ];
}

/** Returns the nodes that a fault crashes or isolates. */
function downBy(fault: FaultSpec, nodes: number): readonly number[] {
  if (fault.fault !== "crash" && fault.fault !== "isolation") return [];
  if (typeof fault.node === "number") return [fault.node];
  return fault.node === "each" ? (fault.nodes ?? Array.from({ length: nodes }, (_, i) => i)) : [];
}
