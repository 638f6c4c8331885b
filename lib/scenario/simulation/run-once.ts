/** Simulates one run of a scenario, for analyses that need its history or trace. */

import { checkNames, UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { currentCode } from "../../runs/code/protocol-code.ts";
import { profileOf } from "../../simulation/profile.ts";
import { type RunResult, type SimulateOptions, simulateRun } from "../../simulation/timed/run.ts";
import type { ScenarioDefinition } from "../../study/scenario-study.ts";
import { type EventRange, eventsOf, type ProcessEvents, RANGE_KEYS } from "../../views/replay/events.ts";
import { withSummary } from "./run-summary.ts";

function optionsOf(
  where: string,
  described: ScenarioDefinition<unknown>,
  { protocol }: SystemSpec,
  options: Parameters<typeof runOnce>[1],
): SimulateOptions {
  if (options?.seed === undefined)
    throw new UsageError(`${where} needs a seed and a length, as in { seed: 1, operations: 1000 }`);
  const duration =
    options.duration === undefined
      ? undefined
      : parseQuantity(`${where}: duration`, options.duration, "time");
  // Processes without arrivals may never end by themselves, so their own duration applies.
  const isOneOff = !profileOf(protocolNamed(protocol)).hasArrivals;
  const maxSeconds = isOneOff && (duration ?? described.presets?.at([{}], options.seed).run.duration);
  return { history: "keep", ...(maxSeconds && { maxSeconds: Number(maxSeconds) }), ...options, duration };
}

/**
 * Simulates one run of processes, and returns what each waited for and held, as rows. Their `plot()` draws a timeline.
 * The seed defaults to 1.
 *
 * @example traceOnce(simulation("nap", {}, function* (sim) { yield* sim.sleep(2); }))[0].until; // => 2
 */
export function traceOnce(
  described: ScenarioDefinition<unknown>,
  options: EventRange & {
    readonly seed?: number;
    readonly operations?: number;
    readonly duration?: TimeInput;
  } = {},
): ProcessEvents {
  checkNames("traceOnce", "option", Object.keys(options), [...RANGE_KEYS, "seed", "operations", "duration"]);
  const { seed = 1, operations = 1e5, duration } = options;
  const system = described.system();
  const workload = described.workload();
  const code = currentCode(system.protocol);
  const run = optionsOf("traceOnce", described, system, { seed, operations, duration });
  return eventsOf("traceOnce", { system, workload, ...(code && { code }) }, run, options);
}

/**
 * Simulates one run of a scenario, and keeps the history of its requests. The options are those of `simulateRun`,
 * and they alone set the length of the run. The result displays as the utilization of each node.
 *
 * @example runOnce(scenario("raft"), { seed: 1, operations: 10 }).history[0].outcome; // => "ok"
 */
export function runOnce(
  described: ScenarioDefinition<unknown>,
  options: Omit<SimulateOptions, "duration"> & { readonly duration?: TimeInput | undefined },
): RunResult {
  const system = described.system();
  const workload = described.workload();
  const protocol = protocolNamed(system.protocol);
  const run = simulateRun(
    protocol,
    system,
    hasClients(workload) ? workload : null,
    optionsOf("runOnce", described, system, options),
  );
  return withSummary(run, profileOf(protocol).hasNodes);
}
