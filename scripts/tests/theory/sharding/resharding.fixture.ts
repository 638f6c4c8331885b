/** Helpers that simulate a sharded store with a single move, a resize, or automatic rebalancing. */
import { fault } from "../../../../lib/core/spec/faults.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import type { WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { shardedStore } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import type { HistoryRow } from "../../../../lib/simulation/timed/history.ts";
import { type RunResult, simulateRun } from "../../../../lib/simulation/timed/run.ts";

type Given = Omit<Parameters<typeof shardedStore>[0], "network">;

/** Simulates a store on a fast LAN. `nodes` includes the router. */
export function runStore(
  nodes: number,
  given: Given,
  load: WorkloadSpec,
  run: {
    readonly operations: number;
    readonly bandwidth?: number;
    readonly seed?: number;
    readonly order?: readonly [string, number, number];
  },
): RunResult {
  const egress = run.bandwidth === undefined ? {} : { egress: run.bandwidth };
  const [command, argument, at] = run.order ?? ["", 0, 0];
  const system = shardedStore({
    network: networks.lan({ nodes, rtt: 1e-4, ...egress }),
    ...given,
    ...(run.order === undefined ? {} : { faults: [fault.command({ node: 0, command, argument, at })] }),
  });
  const { operations, seed = 11 } = run;
  return simulateRun(protocolNamed("sharded-store"), system, load, { seed, operations, history: "keep" });
}

/** Returns the rate of successful operations between two times. */
export function rateBetween(history: readonly HistoryRow[], from: number, to: number): number {
  let answered = 0;
  for (const { completed, outcome } of history)
    if (outcome === "ok" && completed >= from && completed < to) answered++;
  return answered / (to - from);
}
