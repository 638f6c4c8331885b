/** `protolab check [PROTOCOL…]`: protocols, and known bugs of theirs, under walks and fault schedules. */

import { availableParallelism } from "node:os";
import { type CampaignResult, campaignSystem, reportWalk, runsFor95 } from "../../lib/campaign/campaign.ts";
import { type CampaignTask, runCampaigns } from "../../lib/campaign/run-campaigns.ts";
import { writeAtomic } from "../../lib/charts/atomic-file.ts";
import { spaceTime } from "../../lib/charts/space-time.ts";
import { refuseUnknown, UsageError } from "../../lib/core/errors.ts";
import { readParameter } from "../../lib/core/parameters.ts";
import { readSettings } from "../../lib/core/setting-texts.ts";
import { columns } from "../../lib/core/text-table.ts";
import { readFileText } from "../../lib/input/file-text.ts";
import { protocolIndex, protocolNamed } from "../../lib/protocols/index.ts";
import { mutantNamed, mutantsOf } from "../../lib/protocols/mutants.ts";
import { requireCalls } from "../../lib/protocols/require-calls.ts";
import { checkAlone, scheduleOf, scheduleText, seeLines, triedBy } from "../../lib/scenario/check/replay.ts";
import { readOn, readWorkers } from "../../lib/scenario/simulation/report.ts";
import { protocolOf, protocolTexts } from "../../lib/scenario/systems.ts";
import {
  fallen,
  type MutantRow,
  mutantRow,
  mutantTable,
  parseMutantTable,
} from "../campaign/mutant-table.ts";
import { fileLines } from "./file-list.ts";
import { checkOutputFile } from "./output-place.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import type { Terminal } from "./terminal.ts";

export interface CheckFlags {
  readonly walks: string;
  readonly schedules: string;
  readonly from: string;
  readonly nodes: string;
  readonly hasDefaultNodes?: boolean;
  readonly set: readonly string[];
  readonly mutants?: boolean;
  readonly mutant?: string;
  readonly seed?: string;
  readonly schedule?: string;
  readonly diagram?: string;
  readonly out?: string;
  readonly against?: string;
  readonly on?: string;
  readonly workers?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

const whole = (name: string, text: string, min: number): number => {
  const rule = { dimension: "one", integer: true, min, meaning: name } as const;
  return readParameter("check", name, text, rule, true) as number;
};

/** Tries protocols; exit code 1 when a correct one goes wrong or a mutant is caught half as often as it was. */
export async function check(
  terminal: Terminal,
  names: readonly string[],
  stated: CheckFlags,
): Promise<number> {
  const given = await Promise.all(names.map(protocolArgument));
  const product = given.find((name) => protocolOf(name).name !== name);
  if (product !== undefined && given.length > 1)
    throw new UsageError(`check: ${product} has its own settings and must be checked alone`);
  const flags = product === undefined ? stated : { ...stated, set: protocolTexts(product, stated.set) };
  const protocols =
    given.length === 0
      ? [...protocolIndex.keys()].filter(recovers)
      : given.map((name) => protocolOf(name).name);
  if (flags.diagram !== undefined && flags.seed === undefined && flags.schedule === undefined)
    throw new UsageError("check: diagram needs --seed, whose walk it draws");
  checkOutputFile(flags.diagram);
  if (flags.schedule !== undefined) return reproduceSchedule(terminal, protocols, flags);
  if (flags.seed !== undefined) return reproduceWalk(terminal, protocols, flags);
  const known = readTable(flags.against);
  const tasks = protocols.flatMap((name) => tasksOf(name, flags));
  if (tasks.length === 0)
    throw new UsageError(`check: ${protocols.join(", ")} must have known bugs to hunt, got none`);
  checkOutputFile(flags.out);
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
      terminal.out(`${lineOf(task, result)}\n`);
    },
  }).finally(async () => {
    progress.end();
    // After Ctrl-C the counts that are complete are still given.
    const told = finished.map(([task, result]) => ({ ...task, ...result }));
    if (flags.json) terminal.out(`${JSON.stringify(told, null, 2)}\n`);
    else if (terminal.signal.aborted)
      terminal.out(`stopped: ${finished.length} of ${tasks.length} are finished\n`);
    await writeTable(terminal, finished, flags);
  });
  return verdict(terminal, tasks, results, flags, known);
}

/** The table to hold counts against, read before they are taken. */
function readTable(path: string | undefined): MutantRow[] | null {
  return path === undefined ? null : parseMutantTable(readFileText(path), path);
}

type Finished = readonly [task: CampaignTask, result: CampaignResult];

/** The table of the mutants that are counted, where one was asked for. */
async function writeTable(
  terminal: Terminal,
  finished: readonly Finished[],
  flags: CheckFlags,
): Promise<void> {
  const rows = finished.flatMap(([task, result]) => rowOf(task, result));
  if (flags.out === undefined || rows.length === 0) return;
  await writeAtomic(flags.out, mutantTable(rows));
  if (!flags.json) terminal.out(`${fileLines([flags.out]).join("\n")}\n`);
}

/** The row of a mutant; none of the correct protocol. */
function rowOf({ protocol, mutant }: CampaignTask, result: CampaignResult): MutantRow[] {
  return mutant === null ? [] : [mutantRow(mutantNamed(protocol, mutant), protocol, result)];
}

/** Protocols whose nodes can come back after a crash. */
const recovers = (name: string): boolean => protocolNamed(name).durable !== undefined;

/** By default, a protocol that bears lying nodes gets the smallest group in which one may lie. */
function nodesOf(name: string, flags: CheckFlags): number {
  const nodes = whole("nodes", flags.nodes, 1);
  const protocol = protocolNamed(name);
  const { liars } = protocol;
  if (!flags.hasDefaultNodes || liars === undefined) return nodes;
  const given = settingsOf(name, flags);
  const bearsOne = (size: number): boolean => liars(size, campaignSystem(protocol, size, given).settings) > 0;
  return [0, 1, 2, 3].map((more) => nodes + more).find(bearsOne) ?? nodes;
}

function tasksOf(protocol: string, flags: CheckFlags): CampaignTask[] {
  const counts = ["walks", "schedules"] as const;
  if (counts.every((name) => whole(name, flags[name], 0) === 0))
    throw new UsageError("check: walks or schedules must be > 0, got 0 of both");
  const base = {
    protocol,
    nodes: nodesOf(protocol, flags),
    settings: settingsOf(protocol, flags),
    ...semanticsIn(flags),
    walks: whole("walks", flags.walks, 0),
    schedules: whole("schedules", flags.schedules, 0),
    from: whole("from", flags.from, 0),
  };
  const mutants = flags.mutant !== undefined ? [mutantNamed(protocol, flags.mutant)] : mutantsOf(protocol);
  // Settings that cannot be are refused here: an error that crosses a thread has lost its kind.
  if (flags.mutant !== undefined || flags.mutants) {
    for (const { nodes, settings, semantics } of mutants)
      refuseEarly(
        protocol,
        nodes ?? base.nodes,
        { ...settings, ...base.settings },
        base.semantics ?? semantics,
      );
    return mutants.map(({ id, semantics }) => ({
      ...(semantics === undefined ? {} : { semantics }),
      ...base,
      mutant: id,
    }));
  }
  refuseEarly(protocol, base.nodes, base.settings, base.semantics);
  return [{ ...base, mutant: null }];
}

function refuseEarly(
  name: string,
  nodes: number,
  given: CampaignTask["settings"],
  semantics: CampaignTask["semantics"],
): void {
  const protocol = protocolNamed(name);
  const { settings } = campaignSystem(protocol, nodes, given);
  requireCalls("check", protocol, settings, { semantics });
}

/** Settings as values: a command line gives all of them as text. */
function settingsOf(protocol: string, flags: CheckFlags): CampaignTask["settings"] {
  const { parameters } = protocolNamed(protocol);
  const { semantics: _, ...texts } = readSettings("check", "--set", flags.set);
  refuseUnknown(`check ${protocol}`, "setting", Object.keys(texts), [
    ...Object.keys(parameters),
    "semantics",
  ]);
  return Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [
      key,
      readParameter(protocol, key, text, parameters[key], true),
    ]),
  );
}

/** What clients ask for, which is no setting of the protocol. */
function semanticsIn(flags: CheckFlags): Pick<CampaignTask, "semantics"> {
  const { semantics } = readSettings("check", "--set", flags.set);
  return semantics === undefined ? {} : { semantics };
}

const nameOf = ({ protocol, mutant }: CampaignTask): string =>
  mutant === null ? protocol : `${protocol} ${mutant}`;

function lineOf(task: CampaignTask, { walks, schedules }: CampaignResult): string {
  const name = task.mutant === null ? null : mutantNamed(task.protocol, task.mutant).name;
  const label = name === task.mutant ? "" : ` ${name}`;
  const count = (tally: CampaignResult["walks"], what: string): string[] => [
    `  ${tally.tried} ${what}`,
    `${tally.violations} violations`,
    tally.first === null
      ? ""
      : `first with seed ${tally.first}; ${runsFor95(tally.violations / tally.tried)} runs show it with 95 %`,
    tally.violation === null ? "" : `${tally.violation.kind} ${tally.violation.name}`,
  ];
  const rows = [
    ...(walks.tried > 0 ? [count(walks, "walks")] : []),
    ...(schedules.tried > 0
      ? [
          [
            ...count(schedules, "fault schedules"),
            schedules.stuck === 0 ? "" : `${schedules.stuck} stuck, first ${schedules.firstStuck}`,
          ],
        ]
      : []),
  ];
  const result = { walks, schedules };
  return [
    `${nameOf(task)}${label}`,
    ...columns(rows),
    ...undecidedLines(result),
    ...rareLines(task, result),
  ].join("\n");
}

/** Histories of which nobody knows whether they are right. */
function undecidedLines({ walks, schedules }: CampaignResult): string[] {
  const parts = [
    ...(walks.undecided > 0 ? [`${walks.undecided} walks`] : []),
    ...(schedules.undecided > 0 ? [`${schedules.undecided} fault schedules`] : []),
  ];
  if (parts.length === 0) return [];
  return [
    `  undecided: ${parts.join(" and ")}, an order of whose calls was neither found in time nor ruled out`,
  ];
}

/** Events that ought to happen now and then, and hardly did: what was not reached was not checked. */
function rareLines(task: CampaignTask, { walks, schedules }: CampaignResult): string[] {
  if (task.mutant !== null) return [];
  return Object.keys(schedules.sometimes).flatMap((name) => {
    const most = Math.max(share(walks, name), share(schedules, name));
    if (most === 0) return [`  ${name} never happened: not checked under these settings`];
    return most < 0.01 ? [`  ${name} happened in less than 1 % of the runs`] : [];
  });
}

const share = ({ sometimes, tried }: CampaignResult["walks"], name: string): number =>
  tried === 0 ? 0 : (sometimes[name] ?? 0) / tried;

function verdict(
  terminal: Terminal,
  tasks: readonly CampaignTask[],
  results: readonly CampaignResult[],
  flags: CheckFlags,
  known: readonly MutantRow[] | null,
): number {
  const rows = tasks.flatMap((task, i) => rowOf(task, results[i]));
  let wrong = false;
  if (known !== null) {
    for (const line of fallen(known, rows)) {
      terminal.err(`protolab: check: ${line}\n`);
      wrong = true;
    }
  }
  for (const [i, task] of tasks.entries()) {
    // Of a whole list of known bugs, all of which fail, nobody wants to see each.
    if (task.mutant !== null && flags.mutant === undefined) continue;
    const lines = seeLines(task, results[i], flags.set);
    for (const line of lines) terminal.err(`${line}\n`);
    if (task.mutant === null && lines.length > 0) wrong = true;
  }
  return wrong ? 1 : 0;
}

/** The one task whose failure is to be seen again. */
function oneTask(what: "seed" | "schedule", protocols: readonly string[], flags: CheckFlags): CampaignTask {
  if (protocols.length !== 1)
    throw new UsageError(`check: ${what} must be of one protocol, got ${protocols.length}`);
  return tasksOf(protocols[0], flags)[0];
}

/** Runs the fault schedule of one seed again: what it draws, what goes wrong, and the same trace hash. */
function reproduceSchedule(terminal: Terminal, protocols: readonly string[], flags: CheckFlags): number {
  checkAlone("schedule", flags);
  const task = oneTask("schedule", protocols, flags);
  const report = scheduleOf(task, whole("schedule", flags.schedule as string, 0));
  terminal.out(`${flags.json ? JSON.stringify(report, null, 2) : scheduleText(nameOf(task), report)}\n`);
  return 0;
}

/** Walks one seed again: the same trace hash, and the shortest script that goes wrong in the same way. */
async function reproduceWalk(
  terminal: Terminal,
  protocols: readonly string[],
  flags: CheckFlags,
): Promise<number> {
  checkAlone("seed", flags);
  const task = oneTask("seed", protocols, flags);
  const seed = whole("seed", flags.seed as string, 0);
  const { protocol, system } = triedBy(task);
  const report = reportWalk(protocol, seed, system);
  const { trace, ...told } = report;
  if (flags.diagram !== undefined) {
    const diagram = spaceTime(trace);
    await writeAtomic(flags.diagram, flags.diagram.endsWith(".svg") ? diagram.svg() : diagram.html());
  }
  if (flags.json) {
    terminal.out(`${JSON.stringify(told, null, 2)}\n`);
    return 0;
  }
  const { hash, violation, actions } = report;
  terminal.out(
    `${[`${nameOf(task)}, walk ${seed}, trace ${hash}`, `${violation.kind} ${violation.name}: ${violation.detail}`, "", ...actions].join("\n")}\n`,
  );
  return 0;
}
