/**
 * Compares demand with capacity before a run, using only the description of the system.
 *
 * A queue has no steady state at exactly 100% utilization (Kleinrock, "Queueing Systems" vol. 1, 1975, §3.2).
 * Its backlog then grows with the square root of time, which is too slow for a run to detect.
 */

import { distributionFrom } from "../../core/distributions.ts";
import { orElse, UsageError } from "../../core/errors.ts";
import type { NodeId, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { percent } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";
import type { RunSummary } from "../estimation/task.ts";
import type { During } from "../planning/offered-load.ts";
import { offeredLoad } from "../planning/offered-load.ts";
import { repliesItself } from "./replying-node.ts";

/** Allowance for rounding in products of rates and times. */
export const ROUNDING = 1e-9;
/**
 * Ratio of demand to capacity at which a system is too overloaded to simulate. A run would do nothing but
 * fill memory with waiting requests.
 */
const FLOOD_UTILIZATION = 1000;

/**
 * Returns a lower bound on the demand for each resource, highest first. The list is empty for closed-loop and
 * time-varying loads.
 */
export function demandsOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  during: During = "whole run",
): Demand[] {
  const load = offeredLoad(system, workload, during);
  if (load === null) return [];
  const { demands, leastUtilisation } = protocolNamed(system.protocol);
  const { settings } = system;
  const utilization = leastUtilisation?.(settings, load) ?? 0;
  const isConstant = Number(settings.serviceScv ?? 0) === 0;
  const own = demands?.(settings, load, system) ?? [{ resource: "busiest server", utilization, isConstant }];
  return [...own, ...entryCpu(system, workload, load)]
    .filter((demand) => demand.utilization > 0)
    .sort((a, b) => b.utilization - a.utilization);
}

/** Returns the resource whose backlog must grow without bound, or null if the description proves no overload. */
export function provenOverload(system: SystemSpec, workload: WorkloadSpec, during?: During): Demand | null {
  const isEvenlySpaced = workload.arrivals.process === "deterministic" && workload.clients.length === 1;
  const overflows = ({ utilization, isBounded, isConstant, isEstimate }: Demand): boolean =>
    isBounded !== true &&
    isEstimate !== true &&
    (isEvenlySpaced && isConstant ? utilization > 1 + ROUNDING : utilization >= 1 - ROUNDING);
  return demandsOf(system, workload, during).find(overflows) ?? null;
}

/** Ratio of measured demand to capacity that the sampling noise of a default run, about 2%, cannot explain. */
const CLEAR_EXCESS = 1.1;

/**
 * Whether a run's measured demand clearly exceeds the capacity of a resource. By the utilization law, the demand
 * per request is the utilization divided by the throughput.
 */
export const exceedsCapacity = ({ load, scalars }: RunSummary, rate: number): boolean =>
  (load?.resources ?? []).some(({ utilization }) => utilization * rate >= CLEAR_EXCESS * scalars.throughput);

export const overloadText = ({ resource, utilization }: Demand): string =>
  `demand on the ${resource} is at least ${percent(utilization)} of its capacity, so the backlog grows without bound`;

/** Returns a resource that is too overloaded to be worth simulating, or null. */
export function floodOf(system: SystemSpec, workload: WorkloadSpec): Demand | null {
  // The run reports an invalid workload, and says at which point of the study it occurred.
  const overload = orElse([UsageError], null, () => provenOverload(system, workload));
  return Number(overload?.utilization) >= FLOOD_UTILIZATION ? overload : null;
}

/** Below this utilization, no conclusion depends on which node replies. */
const NOTABLE_UTILIZATION = 0.5;

/**
 * Returns the CPU demand at the node with the highest request rate. That node receives each request, makes
 * the protocol's calls, and usually replies.
 */
function entryCpu(system: SystemSpec, workload: WorkloadSpec, load: OfferedLoad): Demand[] {
  const { protocol, settings, cpu, machines } = system;
  const node = load.rates.reduce((best, rate, at) => (rate > load.rates[best] ? at : best), 0);
  if (machines?.some(({ nodes }) => nodes.includes(node))) return [];
  const { callsPerRequest, role } = protocolNamed(protocol);
  const calls = callsPerRequest?.(settings) ?? 0;
  const [request, reply, send, receive] = [
    cpu.request ?? cpu.receive,
    cpu.reply ?? cpu.send,
    cpu.send,
    cpu.receive,
  ].map((spec) => distributionFrom(spec));
  const seconds = request.mean + reply.mean + calls * (send.mean + receive.mean) + cpu.perByte * load.payload;
  const variance = request.variance + reply.variance + (calls > 0 ? send.variance + receive.variance : 0);
  const resource = `CPU of ${nodeText(node, role?.(node, settings) ?? null)}`;
  const utilizationOf = (time: number): number => (time * load.rates[node]) / cpu.cores;
  const replies = utilizationOf(seconds) < NOTABLE_UTILIZATION || repliesItself(system, workload, node);
  return [
    {
      resource,
      utilization: utilizationOf(replies ? seconds : seconds - reply.mean),
      isConstant: variance === 0,
    },
  ];
}

export const nodeText = (node: NodeId, role: string | null): string =>
  role === null ? `node ${node}` : `node ${node} (${role})`;
