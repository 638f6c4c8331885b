/** Declares the commands that take one scenario: `simulate`, `day`, `size`, `sensitivity`, and `difference`. */
import type { Command } from "commander";
import { settingsHelp } from "../../../lib/scenario/settings/help.ts";
import type { ImportFlags } from "./import.ts";
import {
  type Add,
  type Choose,
  CONTROL_VARIATE_OPTION,
  collect,
  JOURNAL_OPTION,
  JSON_OPTION,
  ON_OPTION,
  QUIET_OPTION,
  type ScenarioFlags,
  WORKERS_OPTION,
} from "./shared-options.ts";
import type { Terminal } from "./terminal.ts";
import type { CrossoverFlags } from "./validity.ts";

type Run<Flags> = (terminal: Terminal, name: string, flags: Flags) => Promise<number>;

/** The commands whose runs can go to remote workers and into a journal, as those of a sweep do. */
const ANALYSES = ["size", "sensitivity", "difference", "holds", "crossover", "best"];

function withScenarioFlags(command: Command): Command {
  const listed = command.name() === "simulate" ? "listed below" : "listed in simulate --help";
  command
    .option(
      "--set <key=value>",
      `a setting (${listed}); repeatable; key=value and --key value also work`,
      collect,
      [],
    )
    .option(
      "--fault <fault>",
      'inject a fault, such as "crash node=leader at=5s lasts=2s"; repeatable',
      collect,
      [],
    );
  if (command.name() !== "explain")
    command.option("--print-script", "print the equivalent TypeScript program and exit");
  if (ANALYSES.includes(command.name())) command.option(...ON_OPTION).option(...JOURNAL_OPTION);
  return command
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION);
}

/** Adds the shared flags and the action to a command. */
function withScenario<Flags extends ScenarioFlags>(
  command: Command,
  choose: Choose,
  load: () => Promise<Run<Flags>>,
): Command {
  return withScenarioFlags(command).action((name: string, more: readonly string[], flags: Flags) =>
    choose(async (terminal) => (await load())(terminal, name, { ...flags, set: [...flags.set, ...more] })),
  );
}

const questions = () => import("./questions.ts");

export function addSimulation(add: Add, choose: Choose): void {
  const simulate = add(
    "simulate <protocol> [settings...]",
    "simulate a protocol, product, protocol file, or .json file of services, and compare it with its analytical model",
    "simulate raft nodes=5 rtt=10ms fsync=1ms rate=2000/s",
    "simulate raft testbed=regions load=50%",
    "simulate raft measure=capacity",
  )
    .option("--verbose", "print all settings and metrics, and the utilization and messages of the first run")
    .option(...CONTROL_VARIATE_OPTION);
  withScenario(simulate, choose, async () => (await import("./simulate.ts")).simulate).addHelpText(
    "after",
    () => settingsHelp(),
  );
}

export function addExplain(add: Add, choose: Choose): void {
  const command = add(
    "explain <protocol> [settings...]",
    "show the events, message contents, and node states of one request",
    "explain raft rtt=10ms --request slowest",
  )
    .option(
      "--request <which>",
      "slowest, unanswered, or an ID (default: the first unanswered, or else the slowest)",
    )
    .option("--diagram <file>", "draw the request (.svg, .png, .pdf, or .html)");
  withScenario(command, choose, async () => (await import("./explain.ts")).explain);
}

export function addImport(add: Add, choose: Choose): void {
  add(
    "import <kind> <files...>",
    'build a model of your services from distributed traces (OpenTelemetry, Jaeger, Zipkin, or Tempo); <kind> is "traces"',
    "import traces data/traces/shop.otlp.jsonl.gz --facts data/traces/shop-facts.json",
  )
    .option("--facts <file>", "each service's replicas and limits, as JSON (default: write a template)")
    .option("--rate <rate>", "the real request rate, such as 180/s, if the traces are a sample")
    .option("--out <file>", "write the description to this .json file, which other commands take as a system")
    .option("--seed <number>", "seed of the simulation that checks the model (default: 1)")
    .option(...WORKERS_OPTION)
    .option(...JSON_OPTION)
    .action((kind: string, files: readonly string[], flags: ImportFlags) =>
      choose(async (terminal) => (await import("./import.ts")).importFiles(terminal, kind, files, flags)),
    );
}

export function addDay(add: Add, choose: Choose): void {
  const day = add(
    "day <protocol> [settings...]",
    "estimate latency, failed requests, and cost over a full day of traffic",
    "day balancer schedule=load_llm_day#chat --requests 1e8 nodes=95 serviceTime=50ms",
  )
    .option("--requests <count>", "scale the load to this total number of requests (default: as recorded)")
    .option("--within <time>", "also report the fraction of requests that succeed within this time")
    .option(
      "--survive <machines>",
      'keep these machines down all day, such as "1 server" or "1 zone"',
      collect,
      [],
    )
    .option("--piece <time>", "length of each simulated sample of the day (default: at least 2 min)")
    .option("--before <time>", "unmeasured warm-up before each sample (default: at least 30 s)")
    .option("--effort <factor>", "multiplier for the number of simulated requests (default: 1)");
  withScenario(day, choose, async () => (await questions()).day);
}

export function addSizing(add: Add, choose: Choose): void {
  const size = add(
    "size <protocol> [settings...]",
    "find the fewest machines that meet an SLO, and their cost",
    'size balancer --find servers=1:200 --meet "clientLatency.p99 <= 100 ms" rate=900/s',
  )
    .option(
      "--find <parameter=from:to>",
      "setting to minimize and its range, such as servers=1:200; repeat to find the cheapest combination",
      collect,
      [],
    )
    .option("--meet <target>", 'a target, such as "clientLatency.p99 <= 100 ms"; repeatable', collect, [])
    .option(
      "--survive <machines>",
      'also meet the targets while these machines are down, such as "1 server", "1 zone", or "1 server within 30 s"',
      collect,
      [],
    )
    .option("--highest", "find the highest value that meets the targets, such as the highest rate")
    .option(
      "--during <period>",
      'with a time-varying load: "peak" meets the targets at the highest rate, and "day" meets them over the whole day',
    )
    .option("--confidence <probability>", "confidence level of the result (default: 0.95)")
    .option(
      "--effort <factor>",
      "multiplier for the number of operations simulated for candidates that are close to a target (default: 1)",
    );
  withScenario(size, choose, async () => (await questions()).size).addHelpText(
    "after",
    "\nExits with code 1 if no value meets the targets.",
  );
}

const validity = () => import("./validity.ts");

export function addDerive(add: Add, choose: Choose): void {
  const command = add(
    "derive <protocol> [settings...]",
    "derive formulas for latency, load, and capacity from a protocol's code; compare several, as in raft,chain",
    "derive raft nodes=5 fsync=1ms",
  )
    .option("--out <file>", "write the model to this file (.ts), for compareWith or --model")
    .option(
      "--per-request",
      "only the messages, bytes, and disk writes of each role, and the capacity, beside simulated values",
    )
    .option("--verbose", "also print the paths at other costs, and the work of every role")
    .option("--diagram <file>", "draw one request with its critical path (.svg, .png, .pdf, or .html)")
    .option("--table <file>", "write the table of formulas to this file (.tex, .md, or .csv)");
  withScenario(command, choose, async () => (await import("./derive.ts")).derive);
  const place = add(
    "place <protocol> [settings...]",
    "find the best regions for the replicas and the leader; compare several protocols, as in raft,epaxos",
    "place raft nodes=3 rttMatrix=ibm-cloud-regions-2026 clients=Frankfurt=2,Dallas=1",
  )
    .option("--minimize <statistic>", "mean, p50, or p99 of the latency over all clients (default: mean)")
    .option("--survive <failure>", 'with "1 region", minimize the latency after the worst regional failure')
    .option("--require <sites>", "sites that must have a node; repeatable", collect, [])
    .option("--exclude <sites>", "sites that must not have a node; repeatable", collect, [])
    .option("--min-regions <count>", "the fewest regions to use (default: one per node)")
    .option("--top <count>", "placements to simulate per protocol (default: 3)")
    .option("--out <file>", "chart the latency per client site (.svg, .png, .pdf, or .html)");
  withScenario(place, choose, async () => (await import("./derive.ts")).place);
}

export function addValidity(add: Add, choose: Choose): void {
  const holds = add(
    "holds <protocol> [settings...]",
    "find where an analytical model agrees with the simulation, and what it misses elsewhere",
    "holds raft --over rate --model rttPlusFsync rtt=10ms",
  )
    .option(
      "--over <parameter[=from:to]>",
      "a setting and its range, such as payload=1KiB:1MiB; rate alone is searched up to capacity; give one or two",
      collect,
      [],
    )
    .option(
      "--model <name|file>",
      "a shipped model, a file that exports one, or an equation (default: as in simulate)",
    )
    .option("--tolerance <fraction>", "largest error that counts as agreement (default: 5%)")
    .option(
      "--grid <count>",
      "values per setting that are always simulated (default: 9, or 7 for two settings)",
    )
    .option("--out <file>", "write the map to this file (.svg, .png, .pdf, or .html)");
  withScenario(holds, choose, async () => (await validity()).holds);
  const crossover = add(
    "crossover <protocol> <other> [settings...]",
    "find the point where one system or design overtakes another, from their models and by simulation",
    "crossover raft chain --over payload=1KiB:1MiB nodes=5",
  )
    .option("--over <parameter[=from:to]>", "the setting to search and its range, as in holds", collect, [])
    .option(
      "--capacity",
      "compare capacity instead of client latency; measure=NAME compares any other metric",
    )
    .option(
      "--better <direction>",
      "whether the lower or the higher value wins (default: the direction of the metric)",
    )
    .option(
      "--model <system=name|file>",
      "the model of one system, such as raft=./my-model.ts, or of both, such as derived (default: as in simulate); repeatable",
      collect,
      [],
    )
    .option("--grid <count>", "values across the range that are always simulated (default: 5)")
    .option("--out <file>", "write the chart to this file (.svg, .png, .pdf, or .html)");
  withScenarioFlags(crossover).action(
    (name: string, other: string, more: readonly string[], flags: CrossoverFlags) =>
      choose(async (terminal) =>
        (await validity()).crossover(terminal, [name, other], { ...flags, set: [...flags.set, ...more] }),
      ),
  );
  addBest(add, choose);
}

function addBest(add: Add, choose: Choose): void {
  const best = add(
    "best <protocol> [settings...]",
    "find the best value of a setting from a formula, and confirm it by simulation",
    "best pig-paxos --find groups --over nodes=9,17 payload=4kB",
  )
    .option("--find <setting[=from:to]>", "the setting to choose; a count needs no range", collect, [])
    .option("--over <key=values>", "a setting to sweep, as in sweep; repeatable", collect, [])
    .option(
      "--model <name|file|equation>",
      "the formula of the capacity, or of measure=NAME (default: derived)",
    )
    .option("--better <direction>", "lower or higher (default: the direction of the metric)")
    .option("--tolerance <fraction>", "by how much a simulated neighbor may be better (default: 0.03)")
    .option("--out <file>", "write the chart to this file (.svg, .png, .pdf, or .html)");
  withScenario(best, choose, async () => (await validity()).best);
}

export function addComparisons(add: Add, choose: Choose): void {
  const sensitivity = add(
    "sensitivity <protocol> [settings...]",
    "rank uncertain settings by their effect on a metric",
    'sensitivity balancer --vary "rate=±20%" --vary "serviceTime=±20%" measure=clientLatency.p99',
  )
    .option(
      "--vary <parameter=range>",
      'an uncertain setting and its range, such as "rate=±20%" or servers=8:12; repeatable',
      collect,
      [],
    )
    .option("--no-simulate", "use the analytical model instead of simulation, which takes only milliseconds")
    .option(
      "--interactions",
      "also estimate interactions between settings; needs thousands of runs unless --no-simulate is given",
    )
    .option("--out <file>", "write a tornado chart to this file (.svg, .png, .pdf, or .html)");
  withScenario(sensitivity, choose, async () => (await questions()).sensitivity);
  const difference = add(
    "difference <protocol> [settings...]",
    "compare designs under the same load to see which is faster, and by how much",
    "difference balancer --design policy=random --design policy=d-choices",
  ).option(
    "--design <settings>",
    'settings of one design, such as "policy=d-choices choices=3" or "Five: zab nodes=5"; give at least two',
    collect,
    [],
  );
  withScenario(difference, choose, async () => (await questions()).difference);
}
