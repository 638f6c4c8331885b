/**
 * Replays one randomized fault schedule from its seed, and reports its faults, its outcome, and a hash of the
 * run.
 */

import type { WorkloadSpec } from "../core/spec/system.ts";
import { formatQuantity } from "../core/units.ts";
import { type CampaignOptions, campaignSystem, rowsJudge } from "../fuzzing/campaign.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { HEALED, runSchedule } from "../simulation/timed/faults/fault-schedule.ts";
import type { Violation } from "../simulation/untimed/walk-world.ts";
import { faultText } from "./fault-text.ts";

/** A description of a fault schedule, with enough information to reproduce it. */
export interface ScheduleReport {
  readonly seed: number;
  /**
   * Hash of every handler call and its time, and of the violation if there was one. Identical runs have the
   * same hash.
   */
  readonly hash: string;
  /** Descriptions of the faults that the seed generates. */
  readonly faults: readonly string[];
  /** Lines that describe the clients and their workload. */
  readonly clients: readonly string[];
  readonly violation: Violation | null;
  /** True if the consistency checker gave up before it could accept or reject the history. */
  readonly undecided: boolean;
  /** Clients that violated liveness: they were not served in time after all faults had healed. */
  readonly unserved: readonly number[];
}

/** Replays the fault schedule for a seed, checks it as a fuzzing run would, and returns a report. */
export function reportSchedule(
  protocol: AnyProtocol,
  seed: number,
  options: Pick<CampaignOptions, "nodes" | "settings" | "semantics"> = {},
): ScheduleReport {
  const steps = new StepHash();
  const plain = campaignSystem(protocol, options.nodes, options.settings);
  let undecided = false;
  const { system, workload, run, violation, progressed } = runSchedule(
    steps.instrument(protocol),
    plain,
    seed,
    rowsJudge(protocol, plain.settings, options.semantics, (isDecided) => {
      undecided = !isDecided;
    }),
    options.semantics,
  );
  const served = new Set(
    (run?.history ?? [])
      .filter(({ outcome, invoked }) => outcome === "ok" && invoked >= HEALED)
      .map(({ client }) => client),
  );
  const clients = workload.clients.map((_, client) => client);
  return {
    seed,
    hash: steps.digest(violation),
    faults: (system.faults ?? []).map(faultText),
    clients: describeClients(workload),
    violation,
    undecided: violation === null && undecided,
    unserved: violation !== null || progressed ? [] : clients.filter((client) => !served.has(client)),
  };
}

/**
 * Computes an FNV-1a hash of the node, name, and time of each handler call. It only wraps handlers, so it
 * does not affect the run.
 */
class StepHash {
  private hash = 0x811c9dc5;

  instrument(protocol: AnyProtocol): AnyProtocol {
    type Handler = (node: unknown, ...rest: unknown[]) => void;
    /**
     * Wraps each handler so that its calls are hashed. The context is the argument at `contextIndex`, not
     * counting the node.
     */
    const wrap = (handlers: object, contextIndex: number): Record<string, Handler> =>
      Object.fromEntries(
        Object.entries(handlers as Record<string, Handler>).map(([name, handler]) => [
          name,
          (node, ...rest) => {
            const context = rest[contextIndex] as { readonly self: number; localTime(): number };
            this.add(`${context.self} ${name} ${context.localTime()}\n`);
            handler(node, ...rest);
          },
        ]),
      );
    return {
      ...protocol,
      messages: wrap(protocol.messages, 2) as AnyProtocol["messages"],
      timers: wrap(protocol.timers, 0) as AnyProtocol["timers"],
      request: wrap({ request: protocol.request }, 1).request as AnyProtocol["request"],
    };
  }

  /** Adds the violation, if any, and returns the final hash. */
  digest(violation: Violation | null): string {
    this.add(violation === null ? "" : `${violation.name} ${violation.detail}`);
    return (this.hash >>> 0).toString(16).padStart(8, "0");
  }

  private add(text: string): void {
    for (let i = 0; i < text.length; i++) this.hash = Math.imul(this.hash ^ text.charCodeAt(i), 0x01000193);
  }
}

function describeClients(load: WorkloadSpec): string[] {
  const { arrivals, clients, reads, keys, timeout, retry } = load;
  const rate = arrivals.process === "poisson" ? `${arrivals.rate} operations per second, ` : "";
  return [
    `${clients.length}, at ${clients.map(({ at }) => at).join(", ")}`,
    `${rate}${100 * reads}% reads, on ${keys} keys`,
    retry === undefined
      ? "each client stays with one node, and all clients must be served"
      : `clients retry at the next node after ${formatQuantity(retry, "time")} without a reply`,
    ...(timeout === null ? [] : [`clients time out after ${formatQuantity(timeout, "time")}`]),
  ];
}
