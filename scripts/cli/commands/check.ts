/** `protolab check [PROTOCOL…]`: fuzzes protocols or their mutants with random walks and fault schedules. */

import { availableParallelism } from "node:os";
import { eventLines, readRequestChoice } from "../../../lib/analyses/sweep/explanation.ts";
import { spaceTime } from "../../../lib/charts/space-time/space-time.ts";
import { UsageError } from "../../../lib/core/errors.ts";
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import type { SpaceTime } from "../../../lib/core/trace.ts";
import { hasExtension } from "../../../lib/core/words.ts";
import { saveFile } from "../../../lib/files/output-folder.ts";
import { type CampaignResult, reportWalk } from "../../../lib/fuzzing/campaign.ts";
import { type CampaignTask, runCampaigns } from "../../../lib/fuzzing/run-campaigns.ts";
import { readFileText } from "../../../lib/input/file-text.ts";
import { protocolIndex, protocolNamed } from "../../../lib/protocols/index.ts";
import { mutantNamed } from "../../../lib/protocols/mutants.ts";
import { explainSchedule } from "../../../lib/scenario/check/explain.ts";
import {
  faultFreeLines,
  replayLines,
  scheduleOf,
  scheduleText,
  systemUnderTest,
} from "../../../lib/scenario/check/replay.ts";
import { nameOf, resultText } from "../../../lib/scenario/check/report.ts";
import { type CheckSettings, readInteger, tasksOf } from "../../../lib/scenario/check/tasks.ts";
import { protocolOf, protocolTexts } from "../../../lib/scenario/systems.ts";
import { NO_FAULTS } from "../../../lib/simulation/timed/faults/fault-schedule.ts";
import {
  fallen,
  type MutantRow,
  mutantRow,
  mutantTable,
  parseMutantTable,
} from "../../tools/fuzzing/mutant-table.ts";
import { fileLines } from "./file-list.ts";
import { checkOutputFile } from "./output-paths.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import { readOn, readWorkers } from "./run-flags.ts";
import { killable, print, type Terminal } from "./terminal.ts";

export interface CheckFlags extends CheckSettings {
  readonly seed?: string;
  readonly schedule?: string;
  readonly diagram?: string;
  readonly explain?: string | true;
  readonly out?: string;
  readonly against?: string;
  readonly on?: string;
  readonly workers?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/**
 * Fuzzes the protocols. Returns 1 if an unmodified protocol fails, or if a mutant's detection rate has fallen
 * below half the rate in the `--against` table.
 */
export async function check(
  terminal: Terminal,
  words: readonly string[],
  options: CheckFlags,
): Promise<number> {
  const names = words.filter((word) => !word.includes("="));
  const stated = withSettings(
    options,
    words.filter((word) => word.includes("=")),
  );
  const given = await killable(terminal, () => Promise.all(names.map(protocolArgument)));
  const product = given.find((name) => protocolOf(name).name !== name);
  if (product !== undefined && given.length > 1)
    throw new UsageError(`check: ${product} has its own settings and must be checked alone`);
  const flags = product === undefined ? stated : { ...stated, set: protocolTexts(product, stated.set) };
  const protocols =
    given.length === 0
      ? [...protocolIndex.keys()].filter(recovers)
      : given.map((name) => protocolOf(name).name);
  for (const flag of ["diagram", "explain"] as const)
    if (flags[flag] !== undefined && (flags.seed ?? flags.schedule) === undefined)
      throw new UsageError(`check: --${flag} needs --seed or --schedule, to select the run`);
  checkOutputFile(flags.diagram);
  if (flags.schedule !== undefined)
    return killable(terminal, () => reproduceSchedule(terminal, protocols, flags));
  if (flags.seed !== undefined) return killable(terminal, () => reproduceWalk(terminal, protocols, flags));
  const baseline = readTable(flags.against);
  const tasks = protocols.flatMap((name) => tasksOf(name, flags));
  if (tasks.length === 0)
    throw new UsageError(`check: no known bugs (mutants) are defined for ${protocols.join(", ")}`);
  checkOutputFile(flags.out);
  const faultFree = await killable(terminal, () =>
    tasks.map((task) => (task.mutant === null ? faultFreeLines(task, flags.set) : [])),
  );
  for (const line of faultFree.flat()) terminal.err(`${line}\n`);
  const progress = progressOf(terminal, flags.quiet ?? false);
  const finished: Finished[] = [];
  const results = await runCampaigns(tasks, {
    workers: readWorkers("check", flags.workers) ?? availableParallelism(),
    on: readOn("check", flags.on),
    signal: terminal.signal,
    progress: (fraction, task) => progress.update(fraction, nameOf(task)),
    done(task, result) {
      finished.push([task, result]);
      if (flags.json) return;
      progress.end();
      terminal.out(`${resultText(task, result)}\n`);
    },
  }).finally(async () => {
    progress.end();
    // Report the finished tasks even after Ctrl-C.
    const rows = finished.map(([task, result], i) => ({
      ...task,
      ...result,
      faultFreeFailure: faultFree[i][0],
    }));
    if (flags.json) terminal.out(`${JSON.stringify(rows, null, 2)}\n`);
    else if (terminal.signal.aborted)
      terminal.out(`stopped: ${finished.length} of ${tasks.length} checks are finished\n`);
    writeTable(terminal, finished, flags);
  });
  return verdict(terminal, tasks, results, flags, baseline) || Number(faultFree.flat().length > 0);
}

/** Adds settings that were given without `--set`. The setting `nodes` is the same as `--nodes`. */
function withSettings(flags: CheckFlags, bare: readonly string[]): CheckFlags {
  const { nodes, ...others } = readSettings("check", "--set", [...flags.set, ...bare]);
  const set = Object.entries(others).map((pair) => pair.join("="));
  if (nodes === undefined) return { ...flags, set };
  if (!flags.hasDefaultNodes) throw new UsageError("check: nodes must be set once, got it twice");
  return { ...flags, set, nodes, hasDefaultNodes: false };
}

/** Reads the baseline table for `--against`. It is called before fuzzing, so that a bad file fails early. */
function readTable(path: string | undefined): MutantRow[] | null {
  return path === undefined ? null : parseMutantTable(readFileText(path), path);
}

type Finished = readonly [task: CampaignTask, result: CampaignResult];

/** Writes the mutants' detection counts to `--out`, if it was given. */
function writeTable(terminal: Terminal, finished: readonly Finished[], flags: CheckFlags): void {
  const rows = finished.flatMap(([task, result]) => rowOf(task, result));
  if (flags.out === undefined || rows.length === 0) return;
  saveFile(flags.out, mutantTable(rows));
  if (!flags.json) terminal.out(`${fileLines([flags.out]).join("\n")}\n`);
}

/** Returns a mutant's table row, or no row for an unmodified protocol. */
function rowOf({ protocol, mutant }: CampaignTask, result: CampaignResult): MutantRow[] {
  return mutant === null ? [] : [mutantRow(mutantNamed(protocol, mutant), protocol, result)];
}

/** Whether the protocol's nodes can recover after a crash. */
const recovers = (name: string): boolean => protocolNamed(name).durable !== undefined;

function verdict(
  terminal: Terminal,
  tasks: readonly CampaignTask[],
  results: readonly CampaignResult[],
  flags: CheckFlags,
  baseline: readonly MutantRow[] | null,
): number {
  const rows = tasks.flatMap((task, i) => rowOf(task, results[i]));
  let failed = false;
  if (baseline !== null) {
    for (const line of fallen(baseline, rows)) {
      terminal.err(`protolab: check: ${line}\n`);
      failed = true;
    }
  }
  for (const [i, task] of tasks.entries()) {
    // With `--mutants`, every task is expected to fail, so do not print the commands that replay each
    // failure.
    if (task.mutant !== null && flags.mutant === undefined) continue;
    const lines = replayLines(task, results[i], flags.set);
    for (const line of lines) terminal.err(`${line}\n`);
    if (task.mutant === null && lines.length > 0) failed = true;
  }
  return failed ? 1 : 0;
}

/** Returns the task to replay. Replaying needs exactly one protocol. */
function taskToReplay(
  what: "seed" | "schedule",
  protocols: readonly string[],
  flags: CheckFlags,
): CampaignTask {
  if (protocols.length !== 1)
    throw new UsageError(`check: --${what} needs exactly one protocol, got ${protocols.length}`);
  return tasksOf(protocols[0], flags)[0];
}

/** Replays one fault schedule and prints its faults, outcome, and trace hash. */
async function reproduceSchedule(
  terminal: Terminal,
  protocols: readonly string[],
  flags: CheckFlags,
): Promise<number> {
  rejectConflictingFlags("schedule", flags);
  const task = taskToReplay("schedule", protocols, flags);
  const seed = flags.schedule === "none" ? NO_FAULTS : readInteger("schedule", flags.schedule as string, 0);
  const choice = readRequestChoice("check", flags.explain === true ? undefined : flags.explain);
  const report = scheduleOf(task, seed);
  const explanation = flags.explain || flags.diagram ? explainSchedule(task, seed, choice) : undefined;
  if (explanation) writeDiagram(flags, explanation.trace);
  return print(terminal, flags, { ...report, explanation }, () => [
    scheduleText(nameOf(task), report),
    ...(explanation ? ["", String(explanation)] : []),
  ]);
}

function writeDiagram({ diagram: file }: CheckFlags, trace: SpaceTime): void {
  if (file !== undefined) saveFile(file, spaceTime(trace)[hasExtension(file, ".svg") ? "svg" : "html"]());
}

/** Replays one random walk and prints its trace hash and a minimized script that has the same failure. */
async function reproduceWalk(
  terminal: Terminal,
  protocols: readonly string[],
  flags: CheckFlags,
): Promise<number> {
  rejectConflictingFlags("seed", flags);
  if (typeof flags.explain === "string")
    throw new UsageError("check: --explain takes a request only with --schedule");
  const task = taskToReplay("seed", protocols, flags);
  const seed = readInteger("seed", flags.seed as string, 0);
  const { protocol, system } = systemUnderTest(task);
  const report = reportWalk(protocol, seed, system);
  const { trace, events = [], ...summary } = report;
  writeDiagram(flags, trace);
  if (flags.json) {
    terminal.out(`${JSON.stringify(flags.explain ? { ...summary, events } : summary, null, 2)}\n`);
    return 0;
  }
  const { hash, violation, actions } = report;
  terminal.out(
    `${[`${nameOf(task)}, walk ${seed}, trace ${hash}`, `${violation.kind} ${violation.name}: ${violation.detail}`, "", ...actions].join("\n")}\n`,
  );
  if (flags.explain) terminal.out(`\n${eventLines(events, (step) => `action ${step}`).join("\n")}\n`);
  return 0;
}

/** Rejects flags that do not apply when replaying a single walk or schedule. */
function rejectConflictingFlags(what: "seed" | "schedule", flags: CheckFlags): void {
  const others = what === "seed" ? [] : (["seed"] as const);
  for (const other of [...others, "mutants", "out", "against"] as const)
    if (flags[other] !== undefined)
      throw new UsageError(`check: --${what} cannot be combined with --${other}`);
}
