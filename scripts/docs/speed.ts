/** Generates the tables in `docs/speed.md` from `data/golden/bench.json`. */
import { readFileSync } from "node:fs";
import { WORKLOADS } from "../bench/workloads.ts";
import { plain, table } from "./markdown.ts";

interface Speed {
  readonly workload: string;
  readonly engine: string;
  readonly rate: number;
  readonly unit: string;
  readonly ratio: number;
  readonly ratioSpread: readonly number[];
  readonly baseline: string;
}

const speeds = (): Speed[] =>
  JSON.parse(readFileSync(new URL("../../data/golden/bench.json", import.meta.url), "utf8")) as Speed[];

const digits = (value: number): string =>
  value >= 1000 ? Number(value.toPrecision(3)).toLocaleString("en-US") : `${Number(value.toPrecision(3))}`;

/** Generates a table for each workload, with one row per engine. */
export function speedTables(): string {
  const rows = speeds();
  return [...new Set(rows.map(({ workload }) => workload))]
    .map((name) => {
      const of = rows.filter(({ workload }) => workload === name);
      const [{ unit, baseline }] = of;
      const cells = of.map(({ engine, rate, ratio, ratioSpread }) => [
        plain(engine),
        digits(rate),
        digits(ratio),
        engine === baseline ? "" : ratioSpread.map(digits).join(" to "),
      ]);
      const title = WORKLOADS.find((workload) => workload.name === name)?.title ?? name;
      const head = ["engine", `>${unit}`, `>ratio to ${baseline}`, ">range of ratios"];
      const description = plain(title[0].toUpperCase() + title.slice(1));
      return `## ${name}\n\n${description} (\`npx protolab bench ${name}\`).\n\n${table(head, cells)}`;
    })
    .join("\n\n");
}

/** Returns an engine's measured ratio to the workload's baseline, to two significant digits. */
export function ratioOf(workload: string, engine: string): string {
  const found = speeds().find((row) => row.workload === workload && row.engine === engine);
  if (found === undefined) throw new Error(`docs: bench.json has no result for ${engine} on ${workload}`);
  return `${Number(found.ratio.toPrecision(2))}`;
}
