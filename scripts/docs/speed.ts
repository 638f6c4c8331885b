/** Generates the tables in `docs/speed.md` from `data/golden/bench.json`. */
import { readFileSync } from "node:fs";
import { packagePath } from "../../lib/files/package-paths.ts";
import { WORKLOADS, type Workload } from "../bench/workloads.ts";
import { code, plain, table } from "./markdown.ts";

interface Speed {
  readonly workload: string;
  readonly engine: string;
  readonly rate: number;
  readonly unit: string;
  readonly ratio: number;
  readonly ratioSpread: readonly number[];
  readonly baseline: string;
  readonly note?: string;
}

const speeds = (): Speed[] =>
  JSON.parse(readFileSync(packagePath("data/golden/bench.json"), "utf8")) as Speed[];

const digits = (value: number): string =>
  value >= 1000 ? Number(value.toPrecision(3)).toLocaleString("en-US") : `${Number(value.toPrecision(3))}`;

/** Returns one sentence for each engine that misses the workload's limit. */
function misses({ limit, reading = "rate" }: Workload, rows: readonly Speed[]): string[] {
  if (limit === undefined) return [];
  return rows
    .filter(({ rate }) => (reading === "rate" ? rate < limit.value : rate > limit.value))
    .map(
      ({ engine, rate, unit }) =>
        `**${code(engine)} misses the target:** it measures ${digits(rate)} ${unit}, and the target is ` +
        `${reading === "rate" ? "at least" : "at most"} ${digits(limit.value)} ${unit}.`,
    );
}

/** Generates a table for each workload, with one row per engine. */
export function speedTables(): string {
  const rows = speeds();
  return [...new Set(rows.map(({ workload }) => workload))]
    .map((name) => {
      const of = rows.filter(({ workload }) => workload === name);
      const [{ unit, baseline }] = of;
      const cells = of.map(({ engine, rate, ratio, ratioSpread, note }) => [
        plain(engine),
        digits(rate),
        digits(ratio),
        engine === baseline ? "" : ratioSpread.map(digits).join(" to "),
        plain(note ?? ""),
      ]);
      const workload = WORKLOADS.find((one) => one.name === name);
      if (workload === undefined)
        throw new Error(`docs: bench.json has results for an unknown workload, ${name}`);
      const head = ["engine", `>${unit}`, `>ratio to ${baseline}`, ">range of ratios", "notes"];
      return [
        `## ${plain(workload.title[0].toUpperCase() + workload.title.slice(1))}`,
        `Measured with \`npx protolab bench ${name}\`. ${workload.settings}`,
        table(head, cells),
        ...misses(workload, of),
      ].join("\n\n");
    })
    .join("\n\n");
}

/** Returns an engine's measured ratio to the workload's baseline, to two significant digits. */
export function ratioOf(workload: string, engine: string): string {
  const found = speeds().find((row) => row.workload === workload && row.engine === engine);
  if (found === undefined) throw new Error(`docs: bench.json has no result for ${engine} on ${workload}`);
  return `${Number(found.ratio.toPrecision(2))}`;
}
