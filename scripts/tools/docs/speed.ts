/** Generates the tables in `docs/speed.md` and `docs/reference/benchmarks.md` from `data/golden/bench.json`. */
import { readFileSync } from "node:fs";
import { packagePath } from "../../../lib/files/package-paths.ts";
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

const targetOf = ({ limit, goal }: Workload): number => limit?.value ?? goal ?? Number.NaN;

const targetText = (workload: Workload): string =>
  `${(workload.reading ?? "rate") === "rate" ? "at least" : "at most"} ${digits(targetOf(workload))} ${workload.unit}`;

/** Returns the results that miss a workload's target. */
function missing(workload: Workload): Speed[] {
  const { name, reading = "rate" } = workload;
  const target = targetOf(workload);
  return speeds().filter(
    (row) => row.workload === name && (reading === "rate" ? row.rate < target : row.rate > target),
  );
}

/** Generates the table of missed targets. */
export function missTable(): string {
  const rows = WORKLOADS.flatMap((workload) =>
    missing(workload).map(({ engine, rate, unit }) => [
      code(workload.name),
      plain(engine),
      `${digits(rate)} ${unit}`,
      targetText(workload),
    ]),
  );
  return table(["benchmark", "case", ">measured", "goal"], rows);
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
        // A ratio to itself or to one unit says nothing, and a single round has no range.
        ratio === rate || (of.length === 1 && engine === baseline) ? "" : digits(ratio),
        engine === baseline || new Set(ratioSpread.map(digits)).size === 1
          ? ""
          : ratioSpread.map(digits).join(" to "),
        plain(note ?? ""),
      ]);
      const workload = WORKLOADS.find((one) => one.name === name);
      if (workload === undefined) throw new Error(`bench.json has results for an unknown workload, ${name}`);
      const head = ["engine", `>${unit}`, `>ratio to ${baseline}`, ">range of ratios", "notes"];
      return [
        `## ${plain(workload.title[0].toUpperCase() + workload.title.slice(1))}`,
        `Measured with \`npm run bench ${name}\`. ${workload.settings}`,
        table(head, cells),
        ...missing(workload).map(
          ({ engine }) => `**${code(engine)} misses the target** of ${targetText(workload)}.`,
        ),
      ].join("\n\n");
    })
    .join("\n\n");
}

function speedOf(workload: string, engine: string): Speed {
  const found = speeds().find((row) => row.workload === workload && row.engine === engine);
  if (found === undefined) throw new Error(`bench.json has no result for ${engine} on ${workload}`);
  return found;
}

const roughly = (value: number): string => `${Number(value.toPrecision(2))}`;

/** Returns an engine's measured ratio to the workload's baseline, to two significant digits. */
export const ratioOf = (workload: string, engine: string): string => roughly(speedOf(workload, engine).ratio);

/** The waits that users meet. If the benchmark measures a rate, `count` is the number of items. */
const WAITS: readonly (readonly [task: string, workload: string, engine: string, count?: number])[] = [
  ["Evaluate a model in the shell", "start", "protolab model mm1"],
  ["Start a script that imports Protolab", "start", "a script that imports the library"],
  ["Simulate three-node Raft in the shell", "start", "protolab simulate raft"],
  [
    "See Raft's first simulated point after moving a slider",
    "workbench",
    "Raft: slider to first interval",
    1,
  ],
  ["Rerun a notebook of one cell", "notebook", "one cell that imports the library"],
  ["Sweep Raft over 13 rates", "reuse", "first run"],
  ["Rerun that sweep with one new rate, reusing the others", "reuse", "rerun with one more point"],
  [
    "Simulate a million writes of five-node Multi-Paxos, without disks or heartbeats (scaled from longer runs)",
    "W3",
    "protolab",
    1e6,
  ],
  ["Size a cluster of about 1,000 servers", "size-large", "protolab size"],
  ["Simulate a minute of Mysticeti with 100 validators", "validators", "mysticeti"],
  ["Run `npm start` again, with its report", "notebook", "npm start"],
  ["Sample a day of 10^8 requests, with an autoscaler", "day", "Kubernetes' autoscaler"],
];

/** Generates the table of common waits. */
export function waitTable(): string {
  const rows = WAITS.map(([task, workload, engine, count]) => {
    const { rate } = speedOf(workload, engine);
    return [task, `${roughly(count === undefined ? rate / 1000 : count / rate)} s`, code(workload)];
  });
  return table(["task", ">wait", "benchmark"], rows);
}

/** Generates the comparison with other simulators. */
export function engineTable(): string {
  const engines = [
    "C++ std::priority_queue",
    "protolab",
    "ns-3 3.37 priority queue scheduler",
    "SimPy 4.1.2",
  ];
  const rows = engines.map((engine) => [engine, ...["W1", "W2", "W3"].map((name) => ratioOf(name, engine))]);
  const scripts = ["script-short", "script-long"].map((name) => ratioOf(name, "protolab processes"));
  return [
    table(["engine", ">event loop (`W1`)", ">M/M/1 queue (`W2`)", ">Multi-Paxos (`W3`)"], rows),
    `\`W3\` has ideal links and one key. Over TCP, with 1 KiB writes and a million keys, it runs at ${ratioOf("W3-tcp", "TCP")} times that speed (\`W3-tcp\`).`,
    `With startup, a script that has an M/M/1 queue as processes runs at ${scripts[0]} times SimPy's speed for 100,000 customers, and at ${scripts[1]} times for a million (\`script-short\`, \`script-long\`).`,
  ].join("\n\n");
}
