/** Replays failures that `protolab check` found, and formats the commands that replay them. */

import { quoted } from "../../core/shell-word.ts";
import { type CampaignResult, campaignSystem, walkJudge } from "../../fuzzing/campaign.ts";
import type { CampaignTask } from "../../fuzzing/run-campaigns.ts";
import { withErrorLocations } from "../../protocols/handler-error.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { mutantNamed } from "../../protocols/mutants.ts";
import { ownProtocol } from "../../protocols/registry.ts";
import { reportSchedule, type ScheduleReport } from "../../results/schedule-report.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { NO_FAULTS } from "../../simulation/timed/faults/fault-schedule.ts";
import { recordWalk } from "../../simulation/untimed/walk.ts";
import { argumentOf } from "../source.ts";

/** Returns the protocol and system that a task tests. A mutant may supply its own node count and settings. */
export function systemUnderTest(task: CampaignTask): {
  readonly protocol: AnyProtocol;
  readonly system: Pick<CampaignTask, "nodes" | "settings" | "semantics">;
} {
  const mutant = task.mutant === null ? null : mutantNamed(task.protocol, task.mutant);
  const protocol = mutant?.protocol ?? protocolNamed(task.protocol);
  const file = ownProtocol(task.protocol)?.place?.file;
  return {
    protocol: file === undefined ? protocol : withErrorLocations(protocol, file),
    system: {
      nodes: mutant?.nodes ?? task.nodes,
      settings: { ...mutant?.settings, ...task.settings },
      semantics: task.semantics,
    },
  };
}

/**
 * Returns the commands that replay a fuzzing task's failures, each with its trace hash. There are up to three
 * commands, which replay:
 * - the first random walk that failed
 * - the first fault schedule that failed
 * - the first fault schedule after which the system made no progress
 */
export function replayLines(
  task: CampaignTask,
  { walks, schedules }: CampaignResult,
  settings: readonly string[],
): string[] {
  const line = (option: "seed" | "schedule", seed: number, hash: string): string =>
    `replay: ${commandOf(task, settings)} --${option} ${seed}  # trace ${hash}`;
  const failed = [schedules.first, schedules.firstStuck].filter((seed): seed is number => seed !== null);
  return [
    ...(walks.first === null ? [] : [line("seed", walks.first, walkHash(task, walks.first))]),
    ...failed.map((seed) => line("schedule", seed, scheduleOf(task, seed).hash)),
  ];
}

/** Runs a task without faults. Returns lines that describe its failure, or none if it passes. */
export function faultFreeLines(task: CampaignTask, settings: readonly string[]): string[] {
  const { violation } = scheduleOf(task, NO_FAULTS);
  if (violation === null) return [];
  return [
    `${task.protocol} fails without faults: ${violation.detail.split("\n")[0]}`,
    `explain: ${commandOf(task, settings)} --schedule none --explain`,
  ];
}

function commandOf({ protocol, mutant, nodes }: CampaignTask, settings: readonly string[]): string {
  const set = settings.map((text) => ` --set ${quoted(text)}`);
  return `npx protolab check ${quoted(argumentOf(protocol))}${mutant === null ? "" : ` --mutant ${mutant}`} --nodes ${nodes}${set.join("")}`;
}

function walkHash(task: CampaignTask, seed: number): string {
  const { protocol, system } = systemUnderTest(task);
  const { network, settings } = campaignSystem(protocol, system.nodes, system.settings);
  const { semantics } = system;
  const judge = walkJudge(protocol, settings, semantics);
  return recordWalk(protocol, { nodes: network.placement.length, settings }, seed, { judge, semantics }).hash;
}

/** Replays the fault schedule with the given seed. */
export function scheduleOf(task: CampaignTask, seed: number): ScheduleReport {
  const { protocol, system } = systemUnderTest(task);
  return reportSchedule(protocol, seed, system);
}

/** Formats a fault schedule: its outcome, its faults, and its clients. */
export function scheduleText(name: string, report: ScheduleReport): string {
  const { seed, hash, faults, clients, violation, undecided, unserved } = report;
  const end =
    violation !== null
      ? `${violation.kind} ${violation.name}: ${violation.detail}`
      : unserved.length > 0
        ? `stuck: no node served client ${unserved.join(", ")} after the last fault ended`
        : undecided
          ? "undecided: the linearizability check reached its step limit"
          : "no violation found";
  const list = (title: string, lines: readonly string[]): string[] => [
    `${title}:${lines.length === 0 ? " none" : ""}`,
    ...lines.map((line) => `  ${line}`),
  ];
  return [
    `${name}, schedule ${seed === NO_FAULTS ? "none" : seed}, trace ${hash}`,
    end,
    "",
    ...list("faults", faults),
    ...list("clients", clients),
  ].join("\n");
}
