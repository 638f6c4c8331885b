/** Formats a day's result for the command line. */
import { columns, significant } from "../../core/terminal-text.ts";
import { SI_UNIT } from "../../core/units.ts";
import { columnUnit, headed } from "../../views/tables/text-table.ts";
import { boundedText, type DayAnswer, type DayPartAnswer } from "./result.ts";
import { clockText, countText } from "./warnings.ts";

export function dayJson(protocol: string, result: DayAnswer): object {
  const shown = Object.entries(result.measures).map(([name, { dimension, ...rest }]) => [
    name,
    { unit: SI_UNIT[dimension], ...rest },
  ]);
  return { protocol, ...result.toJSON(), measures: Object.fromEntries(shown) };
}

export function dayLines(protocol: string, result: DayAnswer): string[] {
  const { requests, length, simulated, pieceLength, runs, isFull, parts, seed } = result;
  const pieces = parts.reduce((sum, part) => sum + part.simulated, 0);
  const all = parts.reduce((sum, part) => sum + part.pieces, 0);
  const covered = isFull
    ? "the whole schedule"
    : `${pieces} of ${all} pieces of ${significant(pieceLength / 60, 2)} min`;
  const { cells, notes } = result.table();
  return [
    `${protocol}: ${countText(requests)} requests in ${significant(length / 3600, 3)} h`,
    `${covered} simulated in ${runs} runs, with ${countText(simulated)} requests; seed ${seed}`,
    "",
    ...columns(cells),
    ...(notes.length === 0 ? [] : ["", ...notes]),
    "",
    ...partLines(
      parts.map((part) => (part.main ? { ...part, clientLatency: part.main, p99: part.main.p99 } : part)),
    ),
    "Intervals are 99% prediction intervals for one full simulation of the day, starting with empty queues and caches.",
  ];
}

function partLines(parts: readonly DayPartAnswer[]): string[] {
  const latency = columnUnit(
    "time",
    parts.map(({ p99 }) => p99),
  );
  const rows = parts.map((part) => [
    part.name,
    `${significant(100 * part.share, 2)}%`,
    `${part.simulated} of ${part.pieces}`,
    significant(part.rate, 4),
    boundedText(part.clientLatency, latency),
    Number.isNaN(part.p99) ? "" : significant(part.p99 / latency.factor, 3),
    part.lostShare > 0 ? `${significant(100 * part.lostShare, 2)}%` : "none",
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
