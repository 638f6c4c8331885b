/**
 * `protolab simulate NAME key=value`: simulates one system under one workload and compares it with its model.
 */
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import { withinTime } from "../../../lib/runs/within-time.ts";
import { withFewerRequests } from "../../../lib/scenario/rare-requests.ts";
import { briefText, simulateJson, simulateText } from "../../../lib/scenario/simulation/report.ts";
import { simulateOnce } from "../../../lib/scenario/simulation/simulate.ts";
import { scriptOf } from "../../../lib/scenario/source.ts";
import { readSystem } from "../../../lib/scenario/systems.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import { defined, readWorkers } from "./run-flags.ts";
import type { ScenarioFlags } from "./shared-options.ts";
import { killable, print, type Terminal } from "./terminal.ts";

export interface SimulateFlags extends ScenarioFlags {
  readonly controlVariate?: true;
  readonly verbose?: true;
}

/** Milliseconds for which an interrupted simulation may keep running to complete its report. */
const REPORT_WAIT_MS = 2000;

export async function simulate(terminal: Terminal, given: string, flags: SimulateFlags): Promise<number> {
  const { set, fault, controlVariate } = flags;
  const name = await killable(terminal, () => protocolArgument(given));
  const asked = await killable(terminal, () => withFewerRequests(readSystem("simulate", name, set, fault)));
  const settings = readSettings("simulate", "--set", set);
  if (flags.printScript) {
    const described = { systems: [name], settings, faults: fault };
    terminal.out(scriptOf(described, { method: "run", options: { seed: asked.seed, controlVariate } }));
    return 0;
  }
  const options = defined({ workers: readWorkers("simulate", flags.workers), controlVariate });
  const progress = progressOf(terminal, flags.quiet ?? false);
  // Print the seed first, so that a run can be repeated even if it is stopped.
  if (asked.seedChosen) progress.note(`seed ${asked.seed} (chosen)`);
  for (const note of asked.notes) progress.note(note);
  const { input, outcome } = await simulateOnce(asked, {
    ...options,
    signal: terminal.signal,
    progress: progress.update,
    note: progress.note,
    // After a signal, the report of the finished runs is worth only a short wait.
    blocking: async (work) =>
      (terminal.signal.aborted ? withinTime(REPORT_WAIT_MS, work) : undefined) ?? killable(terminal, work),
  }).finally(progress.end);
  if (outcome !== null)
    return print(terminal, flags, simulateJson(input, outcome), () =>
      flags.verbose ? simulateText(input, outcome) : briefText(name, settings, input, outcome),
    );
  terminal.err("protolab: simulate: stopped before there were any results\n");
  return 1;
}
