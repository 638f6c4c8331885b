/**
 * The benchmark workloads and the engines that run them. The main three are W1 (the hold model), W2 (an M/M/1
 * queue), and W3 (Multi-Paxos).
 *
 * To add an engine to a workload, give its name, its tool, its leading arguments, and its approximate
 * operations per second. That estimate only sets the length of a run.
 */
import { UsageError, unknownName } from "../../../lib/core/errors.ts";
import { cpp, ours, SIMPY } from "./engines.ts";
import type { BenchRow } from "./rows.ts";
import type { BenchOptions } from "./run-bench.ts";
import { FUZZING, ONE_STUDY, W3_SETTINGS } from "./shared-settings.ts";
import { answers } from "./workloads-answers.ts";
import {
  balancing,
  decisions,
  memoryBalancing,
  placement,
  placementBuild,
  recursions,
} from "./workloads-balancing.ts";
import { validatorMessages, validators } from "./workloads-ledger.ts";
import { messages } from "./workloads-messages.ts";
import { processes, sleepers, wholeScript } from "./workloads-processes.ts";
import { reuse } from "./workloads-reuse.ts";
import { chain, recordedDay } from "./workloads-services.ts";
import { sizings } from "./workloads-sizing.ts";
import { notebookStart, start } from "./workloads-start.ts";
import { motion, pageSimulation, redraw, workbench } from "./workloads-workbench.ts";

/** How a benchmark program is built and run. `tools.ts` locates the tool or reports that it is missing. */
export type Tool =
  | { readonly kind: "c++"; readonly source: string }
  | { readonly kind: "ns-3" }
  | { readonly kind: "python"; readonly module: string; readonly script: string; readonly install: string }
  | { readonly kind: "typescript"; readonly script: string; readonly inBrowser?: true };

/**
 * A program that runs a workload. Its arguments are `first`, followed by the size, operation count, and seed.
 */
export interface Engine {
  readonly engine: string;
  readonly tool: Tool;
  readonly first: readonly string[];
  /** Approximate operations per second on a typical machine, used to choose the length of a run. */
  readonly pace: number;
  /** Approximate duration of a run in seconds. Defaults to 1. */
  readonly length?: number;
}

/** A workload that several engines run. */
export interface Workload {
  readonly name: string;
  readonly title: string;
  /**
   * Sentences that name every non-default setting and run option of the workload, in Markdown. `protolab
   * bench` and the manual print them with the results.
   */
  readonly settings: string;
  /** Unit of the result, such as `events/s`, `ms`, or `MB`. */
  readonly unit: string;
  /** Number of pending events, servers, nodes, or points, depending on the workload. */
  readonly size: number;
  /** Operations per run. Defaults to the engine's `pace` times its `length`. */
  readonly operations?: number;
  /**
   * The check that all engines compute the same result. `of` names the quantity that is averaged, and
   * `expected` is its expected mean. If `expected` is null, the baseline engine's mean is used.
   */
  readonly mean: { readonly of: string; readonly expected: number | null };
  /** The engines, in order of preference as a baseline. Ratios are relative to the first available one. */
  readonly engines: readonly Engine[];
  /**
   * The result to report: operations per second (the default), milliseconds per operation, or peak memory in
   * MB.
   */
  readonly reading?: "rate" | "time" | "peak";
  /** Whether a run's time is that of its whole process, instead of the one that the program reports. */
  readonly includesStartup?: true;
  /** A fixed target. If set, ratios are relative to it instead of to a baseline engine. */
  readonly limit?: { readonly name: string; readonly value: number };
  /** A target for the result itself. Unlike with `limit`, ratios stay relative to the baseline engine. */
  readonly goal?: number;
  /** Measures a workload that has a procedure of its own instead of `engines`. */
  readonly measure?: (runs: number, options: BenchOptions) => Promise<BenchRow[]>;
}

const NS3: Tool = { kind: "ns-3" };

/**
 * Returns the C++, SimPy, and ns-3 engines for a workload. `paces` gives each engine's approximate operations
 * per second, in the order in which this function lists the engines.
 */
function baselineEngines(program: string, paces: readonly number[]): Engine[] {
  const tools: readonly (readonly [engine: string, tool: Tool, first: readonly string[]])[] = [
    ["C++ std::priority_queue", cpp(`${program}.cpp`), ["standard"]],
    ["SimPy", SIMPY, [program]],
    ["C++ 4-ary heap", cpp(`${program}.cpp`), ["four-ary"]],
    ["ns-3 map scheduler", NS3, ["Map", program]],
    ["ns-3 priority queue scheduler", NS3, ["PriorityQueue", program]],
  ];
  return tools.map(([engine, tool, first], i) => ({
    engine,
    tool,
    first,
    pace: paces[i],
    // Run the baseline longer, because noise in its timing would affect every ratio.
    length: i === 0 ? 5 : 1,
  }));
}

function hold(name: string, pending: number, paces: readonly number[]): Workload {
  return {
    name,
    title: `event loop speed with ${pending.toLocaleString("en-US")} pending events (the hold model)`,
    settings:
      "The engine `protolab` bounces messages between two nodes, without clients. In `protolab study`, " +
      `closed-loop clients call a \`station\` that replies at once. ${ONE_STUDY}`,
    unit: "events/s",
    size: pending,
    mean: { of: "increments", expected: 1 },
    engines: [
      ...baselineEngines("hold", paces),
      // Run for 10 s so that startup and JIT compilation are negligible compared with the event loop.
      ours("protolab", "hold.ts", "messages", 1e7, 10),
      ours("protolab study", "hold.ts", "study", 8e6, 10),
    ],
  };
}

function mmc(name: string, servers: number, wait: number): Workload {
  return {
    name,
    title: `simulating an M/M/${servers} queue at 80% load`,
    settings: `A \`station\` has exponential service times with a mean of 1 s and no network delay. ${ONE_STUDY}`,
    unit: "customers/s",
    size: servers,
    mean: { of: "waiting times, in units of the mean service time", expected: wait },
    engines: [
      ...baselineEngines("mmc", [1e7, 1e5, 1e7, 4e6, 5e6]),
      // Run for 10 s. Starting a thread and JIT compilation would take up half of a 1.5 s run.
      ours("protolab", "mmc.ts", "study", 1e7, 10),
      // Simulates the same queue with Lindley's recursion, which needs no event queue.
      ours("protolab queues", "queues.ts", "mmc", 1e7),
    ],
  };
}

/**
 * Returns the mean wait in an M/M/c queue with service rate 1 at 80% load: C(c, a)/(c − a), where C is Erlang
 * C.
 */
function erlangWait(servers: number): number {
  const load = 0.8 * servers;
  // Compute Erlang B by recursion over the number of servers, then derive Erlang C from it.
  let blocked = 1;
  for (let c = 1; c <= servers; c++) blocked = (load * blocked) / (c + load * blocked);
  const delayed = (servers * blocked) / (servers - load * (1 - blocked));
  return delayed / (servers - load);
}

const multiPaxos: Workload = {
  name: "W3",
  title: "simulating Multi-Paxos on five nodes",
  settings: W3_SETTINGS.study,
  unit: "operations/s",
  size: 5,
  mean: { of: "commit latencies in seconds", expected: null },
  engines: [
    ...baselineEngines("multi-paxos", [1e6, 2e4, 1e6, 3.5e5, 4e5]),
    // Run for 20 s to amortize the startup cost of the study and its five runs.
    ours("protolab", "multi-paxos.ts", "study", 1e6, 20),
    ours("protolab, histories off", "multi-paxos.ts", "bare", 1e6, 20),
  ],
};

const overTcp: Workload = {
  name: "W3-tcp",
  title: "the same Multi-Paxos over TCP",
  settings: `${W3_SETTINGS.study} Over TCP, links have 1 Gbit/s and keep their order, and writes have 1 KiB and a million keys.`,
  unit: "operations/s",
  size: 5,
  mean: { of: "the fraction of requests that succeeded", expected: 1 },
  engines: [
    ours("datagrams", "multi-paxos.ts", "datagrams", 5e5, 6),
    ours("TCP", "multi-paxos.ts", "tcp", 2e5, 6),
  ],
};

const memory: Workload = {
  name: "memory-W3",
  title: "peak memory for 10^7 Multi-Paxos operations",
  settings: W3_SETTINGS.study,
  unit: "MB",
  size: 5,
  operations: 1e7,
  mean: { of: "commit latencies in seconds", expected: null },
  engines: [ours("protolab", "multi-paxos.ts", "study", 4e5)],
  reading: "peak",
  limit: { name: "limit of 600 MB", value: 600 },
};

const workers: Workload = {
  name: "workers",
  title: "a ten-second study on one thread and on two, including startup",
  settings: W3_SETTINGS.workers,
  unit: "operations/s",
  size: 8,
  operations: 1e7,
  mean: { of: "commit latencies in seconds", expected: null },
  engines: [
    ours("one thread", "workers.ts", "1", 3e5),
    ours("two threads", "workers.ts", "2", 6e5),
    ours("two processes at once", "side-by-side.ts", "2", 6e5),
  ],
};

const formulas: Workload = {
  name: "formulas",
  title: "evaluating one equation at 10^6 points",
  settings: "The equation has about 15 operations on one column and ten constants.",
  unit: "points/s",
  size: 1e6,
  mean: { of: "values", expected: null },
  engines: [
    ours("hand-written JavaScript", "formulas.ts", "hand", 4e7),
    ours("protolab model", "formulas.ts", "model", 4e7),
    ours("mathjs compiled", "formulas.ts", "mathjs", 3e5),
  ],
};

const formulasColumns: Workload = {
  name: "formulas-columns",
  title: "evaluating an equation of seven operations on four columns of 10^6 points",
  settings: "The columns are unsorted, and the model validates every input.",
  unit: "points/s",
  size: 1e6,
  mean: { of: "values", expected: null },
  engines: [
    ours("hand-written JavaScript", "formulas.ts", "hand-columns", 1.5e8),
    ours("protolab model", "formulas.ts", "model-columns", 1.5e8),
    ours("mathjs compiled", "formulas.ts", "mathjs-columns", 1e6),
  ],
};

const random: Workload = {
  name: "random",
  title: "sampling from the exponential distribution",
  settings: "Timing starts after a warm-up of one tenth of the draws.",
  unit: "draws/s",
  size: 1,
  mean: { of: "draws", expected: 1 },
  engines: [
    ours("-log(1 - u)", "random.ts", "inversion", 5e7),
    ours("protolab ziggurat", "random.ts", "ziggurat", 1e8),
  ],
};

const ALL_CORRECT = { of: "the fraction of correct results", expected: 1 } as const;

const checks: Workload = {
  name: "checks",
  title:
    "Multi-Paxos (W3) with no checks, with claims and invariants, and with linearizability checking as well",
  settings: W3_SETTINGS.checks,
  unit: "operations/s",
  size: 5,
  mean: ALL_CORRECT,
  engines: [
    // Give each variant the same operation count, so that JIT compilation affects all of them equally.
    ours("no checks", "checks.ts", "none", 5e5, 6),
    ours("claims and invariants", "checks.ts", "claims", 5e5, 6),
    ours("and histories judged", "checks.ts", "all", 5e5, 6),
  ],
};

const raftOnW3: Workload = {
  name: "raft-W3",
  title: "full Raft compared with Multi-Paxos on workload W3, both with all checks enabled",
  settings: W3_SETTINGS.raft,
  unit: "operations/s",
  size: 5,
  mean: ALL_CORRECT,
  engines: [
    ours("Multi-Paxos", "checks.ts", "all", 5e5, 6),
    ours("Raft", "checks.ts", "raft", 5e5, 6), //
  ],
};

const linearizability: Workload = {
  name: "linearizability",
  title: "simulating 10^5 operations on 1,000 keys, compared with checking their history for linearizability",
  settings: W3_SETTINGS.linearizability,
  unit: "operations/s",
  size: 5,
  operations: 1e5,
  mean: ALL_CORRECT,
  engines: [
    ours("the run itself", "checks.ts", "run", 1e5),
    ours("judging its history", "checks.ts", "judged", 1e5),
  ],
};

/**
 * Protocols for the fuzzing benchmarks, with their approximate random walks and fault schedules per second.
 */
const FUZZED_PROTOCOLS = [
  ["paxos", 3e4, 500],
  ["raft", 2e4, 400],
  ["multi-paxos", 2e4, 300],
  ["epaxos", 1e4, 150],
  ["zab", 2e4, 400],
  ["mencius", 6e3, 200],
] as const;

// The reference timings below come from an early prototype that ran 200,000 Raft walks and 10,000 Raft fault
// schedules. Use the same counts here, so that JIT compilation is amortized equally.
const walks: Workload = {
  name: "walks",
  title: "untimed random walks of 200 actions on 3 nodes, checked after every action",
  settings: FUZZING,
  unit: "walks/s",
  size: 3,
  mean: ALL_CORRECT,
  engines: FUZZED_PROTOCOLS.map(([name, pace]) =>
    ours(name, "campaigns.ts", `walks ${name}`, pace, name === "raft" ? 10 : undefined),
  ),
  limit: { name: "prototype, 0.02 ms a walk", value: 50_000 },
};

const schedules: Workload = {
  name: "schedules",
  title: "fault schedules of 10 simulated seconds on 3 nodes, including history checks",
  settings: FUZZING,
  unit: "schedules/s",
  size: 3,
  mean: ALL_CORRECT,
  engines: FUZZED_PROTOCOLS.map(([name, , pace]) =>
    ours(name, "campaigns.ts", `schedules ${name}`, pace, name === "raft" ? 25 : undefined),
  ),
  limit: { name: "prototype, 1.6 ms a Raft schedule", value: 625 },
};

function queues(name: string, pending: number): Workload {
  return {
    name,
    title: `event queues in isolation: the hold model with ${pending} pending events`,
    settings: "The queues run without the simulator, with exponential increments.",
    unit: "events/s",
    size: pending,
    mean: { of: "increments", expected: 1 },
    engines: [
      { engine: "C++ std::priority_queue", tool: cpp("hold.cpp"), first: ["standard"], pace: 1e7 },
      {
        engine: "protolab EventQueue",
        tool: { kind: "typescript", script: "event-queue.ts" },
        first: ["ladder"],
        pace: 2e7,
      },
    ],
  };
}

/** All workloads. `bench` runs the first three by default. */
export const WORKLOADS: readonly Workload[] = [
  hold("W1", 10_000, [1e7, 5e5, 1e7, 4e6, 6e6]),
  mmc("W2", 1, erlangWait(1)),
  multiPaxos,
  overTcp,
  hold("W1-100", 100, [1.8e7, 1e6, 1.7e7, 6e6, 8e6]),
  mmc("W2-8", 8, erlangWait(8)),
  processes(erlangWait(4)),
  wholeScript("script-short", 1e5, erlangWait(1)),
  wholeScript("script-long", 1e6, erlangWait(1)),
  sleepers,
  balancing,
  memory,
  memoryBalancing,
  chain,
  recordedDay,
  validators,
  validatorMessages,
  messages,
  start,
  notebookStart,
  reuse,
  decisions,
  placement,
  placementBuild,
  recursions,
  workers,
  formulas,
  formulasColumns,
  random,
  checks,
  raftOnW3,
  linearizability,
  ...answers,
  walks,
  schedules,
  ...sizings,
  queues("event-queue", 10_000),
  queues("event-queue-30", 30),
  workbench,
  redraw,
  motion,
  pageSimulation,
];

/** The workloads that run if none is named. */
export const DEFAULT_WORKLOADS: readonly string[] = ["W1", "W2", "W3"];

/**
 * Returns the named workloads in the order of `WORKLOADS`. `all` selects every workload, and an empty list
 * selects the defaults.
 *
 * @throws UsageError if a name is unknown
 */
export function workloadsNamed(names: readonly string[]): Workload[] {
  const known = WORKLOADS.map((workload) => workload.name);
  const wanted = names.length === 0 ? DEFAULT_WORKLOADS : names.includes("all") ? known : names;
  for (const name of wanted) {
    if (typeof name !== "string") throw new UsageError(`bench: workload must be a name, got ${String(name)}`);
    if (!known.includes(name)) throw unknownName("bench", "workload", name, ["all", ...known]);
  }
  return WORKLOADS.filter((workload) => wanted.includes(workload.name));
}
