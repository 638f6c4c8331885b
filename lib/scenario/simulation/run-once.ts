/** Simulates one run of a scenario, for analyses that need its history or trace. */
import { hasClients } from "../../core/spec/no-clients.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import type { ScenarioDefinition } from "../../study/scenario-study.ts";

/**
 * Simulates one run of a scenario, and keeps the history of its requests. The options are those of `simulateRun`,
 * and they alone set the length of the run.
 *
 * @example runOnce(scenario("raft"), { seed: 1, operations: 10 }).history[0].outcome; // => "ok"
 */
export function runOnce(
  described: ScenarioDefinition<unknown>,
  options: Parameters<typeof simulateRun>[3],
): RunResult {
  const [system, workload] = [described.system(), described.workload()];
  return simulateRun(protocolNamed(system.protocol), system, hasClients(workload) ? workload : null, {
    history: "keep",
    ...options,
  });
}
