/** Reads the costs of a graph's actions from a system, including its permanent faults. */
import { meanOf } from "../../core/distributions.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { ownHardware } from "../../core/spec/own-hardware.ts";
import { nodesAtSite } from "../../core/spec/real-sites.ts";
import type { CpuSpec, DiskSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Action, Trial } from "./replay.ts";

export interface Machine {
  readonly cpu: CpuSpec;
  readonly disk: DiskSpec | null;
  /** The bandwidths of the node's own link, if they differ from the network's. */
  readonly egress: number | undefined;
  readonly ingress: number | undefined;
  readonly isDown: boolean;
  readonly cpuFactor: number;
  readonly diskFactor: number;
}

/** Returns the nodes that a fault stops or slows for good. The list is empty for any other fault. */
export function lastingTargets({ network, settings }: SystemSpec, fault: FaultSpec): number[] {
  if (!("node" in fault) || !["crash", "pause", "slow disk", "slow node"].includes(fault.fault)) return [];
  const { when, node, nodes, site } = fault;
  if (when.times !== "scheduled" || (when.lasts ?? when.until) !== null || node === "random") return [];
  if (node !== "each")
    return [node === "leader" ? Math.max(0, Number(settings["initialLeader"] ?? 0)) : node];
  const there = site === undefined ? undefined : nodesAtSite(network, site);
  return [...(nodes ?? network.placement.keys())].filter((one) => there?.includes(one) ?? true);
}

export function machinesOf(system: SystemSpec): Machine[] {
  return system.network.placement.map((_, node) => {
    const {
      cpu = system.cpu,
      disk = system.disk,
      egress,
      ingress,
    } = ownHardware(system.machines ?? [], node);
    const faults = system.faults?.filter((fault) => lastingTargets(system, fault).includes(node)) ?? [];
    const factor = (kind: string): number =>
      faults.reduce((all, one) => all * (one.fault === kind && "factor" in one ? one.factor : 1), 1);
    const isDown = faults.some((one) => !("factor" in one));
    return {
      cpu,
      disk,
      egress,
      ingress,
      isDown,
      cpuFactor: factor("slow node"),
      diskFactor: factor("slow disk"),
    };
  });
}

/** The seconds that an action takes, apart from propagation and fsync. */
export interface ActionCost {
  /** CPU time at the node that starts it, and at the node where it completes. */
  readonly before: number;
  readonly after: number;
  /** Time on the link, disk, or worker. */
  readonly transfer: number;
}

/** Returns a function that gives the cost of each action of a read or write. */
export function costsOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  request: Trial["kind"],
  isRemote: boolean,
): (action: Action) => ActionCost {
  const machines = machinesOf(system);
  const { egress, ingress, framing } = system.network;
  const header = Number(system.settings["headerBytes"] ?? 0);
  const usesLink =
    isRemote || (request === "write" && workload.writesCrossLink === true && meanOf(workload.payload) > 0);
  return ({ kind, from, at, size, cpu }) => {
    const source = machines[from];
    const target = machines[at];
    const hasValue = (kind === "request") === (request === "write");
    const isFree = kind === "request" && !usesLink && !system.cpu.loopback;
    const bytes = kind === "send" ? size : isFree ? 0 : header + (hasValue ? meanOf(workload.payload) : 0);
    const framed = bytes + (framing ? Math.ceil(bytes / framing.payload) * framing.overhead : 0);
    const wire =
      (8 * framed) / Math.min(source.egress ?? egress ?? Infinity, target.ingress ?? ingress ?? Infinity);
    const sending =
      meanOf((kind === "reply" && source.cpu.reply) || source.cpu.send) + bytes * source.cpu.perByte;
    const receiving =
      meanOf((kind === "request" && target.cpu.request) || target.cpu.receive) + bytes * target.cpu.perByte;
    const [before, transfer, after] = {
      request: [0, usesLink ? wire : 0, receiving],
      send: [sending, wire, receiving],
      reply: [sending, wire, 0],
      disk: [0, (8 * size) / (source.disk?.bandwidth ?? Infinity), 0],
      work: [0, size * source.cpuFactor, 0],
    }[kind];
    return {
      before: (before + cpu.before) * source.cpuFactor,
      transfer,
      after: (after + cpu.after) * target.cpuFactor,
    };
  };
}

/** Lists the kinds of request in a workload, with their fractions. */
export const kindsOf = ({ reads }: WorkloadSpec): (readonly [kind: Trial["kind"], share: number])[] =>
  (
    [
      ["write", 1 - reads],
      ["read", reads],
    ] as const
  ).filter(([, share]) => share > 0);

/** Whether the nodes differ for good from those that the capacity formula assumes. */
export const breaksCapacity = (system: SystemSpec): boolean =>
  system.machines !== undefined ||
  (system.cpu.serialExecution === true && system.cpu.cores > 1) ||
  (system.faults ?? []).some((one) => lastingTargets(system, one).length > 0);
