/** `protolab day NAME --set schedule=FILE`: latencies, losses, and costs of a whole day. */

import { UsageError } from "../../lib/core/errors.ts";
import { readSettings } from "../../lib/core/setting-texts.ts";
import { columns, significant } from "../../lib/core/text-table.ts";
import { parseQuantity, SI_UNIT } from "../../lib/core/units.ts";
import { RUN_SETTINGS } from "../../lib/scenario/names.ts";
import { readWorkers } from "../../lib/scenario/simulation/report.ts";
import { readSystem } from "../../lib/scenario/systems.ts";
import { boundedText } from "../../lib/study/day/day-answer.ts";
import { clockText, countText } from "../../lib/study/day/day-warnings.ts";
import { type DayAnswer, type DayPartAnswer, simulateDay } from "../../lib/study/day/simulate-day.ts";
import { columnUnit, headed } from "../../lib/study/results/result-table.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import type { RunFlags } from "./shared-options.ts";
import type { Terminal } from "./terminal.ts";

export interface DayFlags extends RunFlags {
  readonly set: readonly string[];
  readonly requests?: string;
  readonly within?: string;
  readonly piece?: string;
  readonly before?: string;
  readonly effort?: string;
}

const WHERE = "day";

/** Simulates a day and prints its result. */
export async function day(terminal: Terminal, given: string, flags: DayFlags): Promise<number> {
  checkSettings(flags.set);
  const input = readSystem(WHERE, await protocolArgument(given), flags.set);
  const progress = progressOf(terminal, flags.quiet ?? false);
  if (input.seedChosen) progress.note(`seed ${input.seed} (chosen)`);
  for (const note of input.notes) progress.note(note);
  const { system, workload, seed } = input;
  const workers = readWorkers(WHERE, flags.workers);
  const number = (option: "requests" | "effort") =>
    flags[option] === undefined
      ? {}
      : { [option]: parseQuantity(`${WHERE}: --${option}`, flags[option] as string, "one") };
  const time = (option: "within" | "piece" | "before") =>
    flags[option] === undefined ? {} : { [option]: flags[option] };
  const answer = await simulateDay({
    system,
    workload,
    seed,
    signal: terminal.signal,
    ...number("requests"),
    ...number("effort"),
    ...time("within"),
    ...time("piece"),
    ...time("before"),
    ...(workers === undefined ? {} : { workers }),
    onProgress: ({ done, total }) =>
      progress.update(done / total, `${input.protocol.name}: run ${done} of ${total}`),
  }).finally(() => progress.end());
  if (flags.json) terminal.out(`${JSON.stringify(jsonOf(input.protocol.name, answer), null, 2)}\n`);
  else terminal.out(`${textOf(input.protocol.name, answer).join("\n")}\n`);
  return 0;
}

/** How long and how often to simulate follows from the day. */
function checkSettings(set: readonly string[]): void {
  const settings = readSettings(WHERE, "--set", set);
  if (settings["schedule"] === undefined)
    throw new UsageError(
      `${WHERE}: schedule is missing: the load of the day, such as --set schedule=load_llm_day#chat`,
    );
  const idle = Object.keys(settings).find((key) => key !== "seed" && Object.hasOwn(RUN_SETTINGS, key));
  if (idle !== undefined)
    throw new UsageError(
      `${WHERE}: ${idle} has no effect here, use --effort to simulate more or fewer requests`,
    );
}

function jsonOf(protocol: string, answer: DayAnswer): object {
  const shown = Object.entries(answer.measures).map(([name, { dimension, ...rest }]) => [
    name,
    { unit: SI_UNIT[dimension], ...rest },
  ]);
  return { protocol, ...answer.toJSON(), measures: Object.fromEntries(shown) };
}

function textOf(protocol: string, answer: DayAnswer): string[] {
  const { requests, length, simulated, pieceLength, runs, isFull, parts, seed } = answer;
  const pieces = parts.reduce((sum, part) => sum + part.simulated, 0);
  const all = parts.reduce((sum, part) => sum + part.pieces, 0);
  const covered = isFull
    ? "the whole day"
    : `${pieces} of ${all} pieces of ${significant(pieceLength / 60, 2)} min`;
  const { cells, notes } = answer.table();
  return [
    `${protocol}: ${countText(requests)} requests in ${significant(length / 3600, 3)} h`,
    `${covered} simulated in ${runs} runs, with ${countText(simulated)} requests; seed ${seed}`,
    "",
    ...columns(cells),
    ...(notes.length === 0 ? [] : ["", ...notes]),
    "",
    ...partLines(parts),
    "99% prediction intervals for one full simulation of the day, which starts with empty queues and caches",
  ];
}

function partLines(parts: readonly DayPartAnswer[]): string[] {
  const latency = columnUnit(
    "time",
    parts.map(({ p99 }) => p99),
  );
  const rows = parts.map((part) => [
    part.name,
    `${significant(100 * part.share, 2)} %`,
    `${part.simulated} of ${part.pieces}`,
    significant(part.rate, 4),
    boundedText(part.clientLatency, latency),
    Number.isNaN(part.p99) ? "" : significant(part.p99 / latency.factor, 3),
    part.lostShare > 0 ? `${significant(100 * part.lostShare, 2)} %` : "none",
    clockText(part.busiestAt),
  ]);
  const latencies = [headed("mean", latency), headed("p99", latency)];
  const header = [
    "part of the day",
    "requests",
    "simulated",
    "rate [1/s]",
    ...latencies,
    "lost",
    "busiest at",
  ];
  return columns([header, ...rows], [1, 2, 3]);
}
