/** Generates the table of injected bugs in `docs/reference/comparisons.md` from `data/golden/mutants.csv`. */
import { type Cells, readCells } from "./cells.ts";
import { table } from "./markdown.ts";

/** Tabulates each protocol's injected bugs and how many of them each kind of check catches. */
export function knownBugs(): string {
  const all = readCells("data/golden/mutants.csv");
  const rows = [...new Set(all.map(({ protocol }) => protocol))].map((protocol) => {
    const bugs = all.filter((row) => row.protocol === protocol);
    const caught = (...rates: readonly string[]): Cells[] =>
      bugs.filter((row) => rates.some((rate) => Number(row[rate]) > 0));
    const missed = bugs.filter((row) => !caught("walk_rate", "schedule_rate", "stuck_rate").includes(row));
    return [
      `\`${protocol}\``,
      bugs.length,
      caught("walk_rate").length,
      caught("schedule_rate", "stuck_rate").length,
      missed.filter((row) => row.class === "scripted").length || "",
      missed.filter((row) => row.class === "equivalent").length || "",
    ].map(String);
  });
  return table(
    [
      "protocol",
      ">known bugs",
      ">caught by random walks",
      ">caught by fault schedules",
      ">caught only by a script",
      ">no observable effect",
    ],
    rows,
  );
}
