/** Declares the commands that take one scenario: `simulate`, `day`, `size`, `sensitivity`, and `difference`. */
import { type Command, Option } from "commander";
import { settingsHelp } from "../../lib/scenario/names.ts";
import {
  type Add,
  type Choose,
  CONTROL_VARIATE_OPTION,
  collect,
  JSON_OPTION,
  QUIET_OPTION,
  type ScenarioFlags,
  WORKERS_OPTION,
} from "./shared-options.ts";
import type { Terminal } from "./terminal.ts";

type Run<Flags> = (terminal: Terminal, name: string, flags: Flags) => Promise<number>;

/** Adds the shared flags and the action to a command. */
function withScenario<Flags extends ScenarioFlags>(
  command: Command,
  choose: Choose,
  load: () => Promise<Run<Flags>>,
): Command {
  const listed = command.name() === "simulate" ? "listed below" : "as for simulate";
  return command
    .option(
      "--set <key=value>",
      `a setting, ${listed}; may be repeated; also as key=value alone, or --key value`,
      collect,
      [],
    )
    .option("--fault <what>", 'a fault; may be repeated: "crash node=leader at=5s lasts=2s"', collect, [])
    .option("--print-script", "print the equivalent TypeScript program, and exit")
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((name: string, more: readonly string[], flags: Flags) =>
      choose(async (terminal) => (await load())(terminal, name, { ...flags, set: [...flags.set, ...more] })),
    );
}

const questions = () => import("./questions.ts");

export function addSimulation(add: Add, choose: Choose): void {
  const simulate = add(
    "simulate <protocol> [settings...]",
    "simulate a protocol, a product, or your own protocol file, and compare it with its model",
    "simulate raft nodes=5 rtt=10ms fsync=1ms rate=2000/s",
  ).option(...CONTROL_VARIATE_OPTION);
  withScenario(simulate, choose, async () => (await import("./simulate.ts")).simulate).addHelpText(
    "after",
    () => settingsHelp(),
  );
}

export function addDay(add: Add, choose: Choose): void {
  const day = add(
    "day <protocol> [settings...]",
    "estimate the latencies, losses, and costs of a whole day",
    "day balancer schedule=load_llm_day#chat --requests 1e8 nodes=95 serviceTime=50ms",
  )
    .option("--requests <count>", "scale the load to this many requests in all (default: as recorded)")
    .option("--within <time>", "also count the requests that succeed within this time")
    .option("--survive <machines>", 'keep these machines down all day: "1 server", "1 zone"', collect, [])
    .option("--piece <time>", "length of the pieces that are simulated (default: 2 min, or more)")
    .option("--before <time>", "unmeasured lead-in before each piece (default: 30 s, or more)")
    .option("--effort <factor>", "multiply the number of simulated requests by this (default: 1)");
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
      "setting to minimize, with its range: servers=1:200; if repeated, find the cheapest combination",
      collect,
      [],
    )
    .option("--meet <target>", 'a target; may be repeated: "clientLatency.p99 <= 100 ms"', collect, [])
    .option(
      "--survive <machines>",
      'meet the targets also while these are down: "1 server", "1 zone", "1 server within 30 s"',
      collect,
      [],
    )
    .option("--highest", "find the highest value that meets the target, such as the highest rate")
    .option("--during <period>", "with a changing load: meet the targets at its peak, or over the whole day")
    .addOption(new Option("--machine <name>", "the same as the setting price").hideHelp())
    .option("--confidence <probability>", "probability that the result is right (default: 0.95)")
    .option(
      "--effort <factor>",
      "multiply the operations by this for candidates close to a target (default: 1)",
    );
  withScenario(size, choose, async () => (await questions()).size).addHelpText(
    "after",
    "\nExit code 1: no value meets the targets.",
  );
}

export function addComparisons(add: Add, choose: Choose): void {
  const sensitivity = add(
    "sensitivity <protocol> [settings...]",
    "rank uncertain settings by their effect, to see which one to measure better",
    'sensitivity balancer --vary "rate=±20%" --vary "serviceTime=±20%" measure=clientLatency.p99',
  )
    .option(
      "--vary <parameter=range>",
      'an uncertain setting and its range; may be repeated: "rate=±20%", servers=8:12',
      collect,
      [],
    )
    .option("--no-simulate", "use the system's analytical model instead, which takes milliseconds")
    .option(
      "--interactions",
      "also show how settings act together; takes thousands of runs, unless a model is used",
    )
    .option("--out <file>", "write a tornado chart there, as .svg, .png, .pdf, or .html");
  withScenario(sensitivity, choose, async () => (await questions()).sensitivity);
  const difference = add(
    "difference <protocol> [settings...]",
    "find out which design is faster under the same load, and by how much",
    "difference balancer --design policy=random --design policy=d-choices",
  ).option(
    "--design <settings>",
    'the settings of one design; needed at least twice: "policy=d-choices choices=3", "zab nodes=5"',
    collect,
    [],
  );
  withScenario(difference, choose, async () => (await questions()).difference);
}
