/** Recognizes a load tester's report, and splits it into its runs. People append the steps of a load ramp to one file. */
import { DataError } from "../../core/errors.ts";
import type { TextSource } from "../text-source.ts";
import { withoutParts } from "./run-parts.ts";
import { loadTesterOfJson } from "./tool-json.ts";
import { REDIS_QUIET } from "./tool-texts.ts";

/** The part of a file that one run printed. */
export interface RunText {
  /** The load tester. Absent if the text is no report of one. */
  readonly tool?: string | undefined;
  readonly text: string;
  readonly line: number;
}

/** Matches the start of a line, with any indentation or quote marks. A comment above a table starts no run. */
const line = (pattern: RegExp): RegExp => new RegExp(`^[^\\w#\\r\\n]{0,40}${pattern.source}`, "gm");

/** The lines that each tool prints once in a run. Lines whose captures differ are different lines. */
const LANDMARKS: Readonly<Record<string, readonly RegExp[]>> = {
  wrk: [/Running \S+ test @/, /\d+ threads and \d+ connections/, /Thread Stats +Avg/].map(line),
  bombardier: [/Bombarding \S+ (?:for|with) /, /Statistics +Avg +Stdev/].map(line),
  // oha, ghz, and etcd's benchmark print the same summary.
  hey: [/Summary:\s+(?:Total|Count|Success rate|Slowest):/, /Slowest:\s+\d/].map(line),
  vegeta: [/(Requests|Latencies|Success) +\[(?:total|min|mean|ratio)\b/].map(line),
  k6: [/(checks\w*|data_\w+|(?:http|grpc)_req\w+|iteration\w+|vus\w*)\.{2,}: /].map(line),
  YCSB: [
    line(/(?<=\[)([\w-]+)\], (RunTime\(ms\)|Operations), \d/),
    /"metric"\s*:\s*"([\w-]+)"\s*,\s*"measurement"\s*:\s*"(RunTime\(ms\)|Operations)"/g,
    // go-ycsb repeats its totals during a run.
    /^\*+ properties \*+/gm,
    line(/(?:Run finished, takes \d)/),
  ],
  ApacheBench: [
    /This is ApacheBench/,
    /(Concurrency Level|Complete requests): +\d/,
    /Percentage of the requests served within/,
  ].map(line),
  pgbench: [/^(transaction type:|number of clients:|latency average =) /gm],
  "redis-benchmark": [/^[^\w#\r\n]{0,40}?====== .* ======/gm, new RegExp(REDIS_QUIET, "gm")],
  memtier: [/Type +Ops\/sec +Hits/].map(line),
  "kafka-producer-perf-test": [/\d+ (?:steady state )?records sent, .* 50th/].map(line),
  "cockroach workload": [/^_elapsed_+errors_+ops\(total\)\S*_([a-z]+)\r?\n[\d\s.]+s[\d .]+(\w*)/gm],
};

/** Returns the tool and the offset of each run. A run ends where a landmark repeats, or another tool's begins. */
function startsInText(text: string): (readonly [tool: string, offset: number])[] {
  const landmarks = Object.entries(LANDMARKS).flatMap(([tool, patterns]) =>
    patterns.flatMap((pattern, i) =>
      Array.from(text.matchAll(pattern), (found) => ({
        tool,
        at: found.index,
        key: [i, ...found.slice(1)].join(),
      })),
    ),
  );
  const starts: [string, number][] = [];
  const seen = new Set<string>();
  for (const { tool, at, key } of landmarks.sort((a, b) => a.at - b.at)) {
    if (tool !== starts.at(-1)?.[0] || seen.has(key)) {
      starts.push([tool, at]);
      seen.clear();
    }
    seen.add(key);
  }
  return starts;
}

/** Like `startsInText`, for JSON documents that each start on a new line. */
function startsInJson(path: string, text: string): (readonly [tool: string, offset: number])[] {
  const [first, second] = text.split(/^(?=\{)/m).filter((part) => part.startsWith("{"));
  const tool = first === undefined ? undefined : loadTesterOfJson(path, second === undefined ? text : first);
  return tool === undefined ? [] : Array.from(text.matchAll(/^\{/gm), ({ index }) => [tool, index]);
}

/** Splits a text into the runs of load testers. Any other text is one part without a tool. */
export function runsOf(path: string, report: string): RunText[] {
  const text = withoutParts(report);
  const inJson = startsInJson(path, text);
  const starts = inJson.length > 0 ? inJson : startsInText(text);
  if (starts.length === 0) return [{ text, line: 1 }];
  let line = 1;
  return starts.map(([tool, offset], i) => {
    line += text.slice(starts[i - 1]?.[1] ?? 0, offset).split("\n").length - 1;
    return { tool, line, text: text.slice(i === 0 ? 0 : offset, starts[i + 1]?.[1]) };
  });
}

/** Throws a `DataError` if a file is a load tester's report, for readers that need a table of something else. */
export function rejectReport({ path, start }: Pick<TextSource, "path" | "start">, needed: string): void {
  const [{ tool }] = runsOf(path, start);
  if (tool !== undefined) throw new DataError(`${path}: file must be ${needed}, got a report of ${tool}`);
}
