/** The command lines of the tools that measure Protolab itself. They need a checkout. */
import { Command } from "commander";
import { onTerminal, runCli } from "../cli/cli.ts";
import {
  type Choose,
  JSON_OPTION,
  ON_OPTION,
  QUIET_OPTION,
  WORKERS_OPTION,
} from "../cli/commands/shared-options.ts";
import type { Terminal } from "../cli/commands/terminal.ts";
import type { BenchFlags } from "./bench/command.ts";
import type { CoverageFlags } from "./coverage/command.ts";
import type { PolicyFlags } from "./policies/command.ts";

function buildTools(terminal: Terminal, choose: Choose): Command {
  const program = new Command("npm run");
  program
    .command("policies [policies...]")
    .description("compare simulated load-balancing policies with their analytical models and with each other")
    .option("--servers <list>", "server counts to simulate", "2,10,100")
    .option("--loads <list>", "utilizations to simulate, between 0 and 1", "0.5,0.7,0.9,0.95")
    .option("--effort <factor>", "multiplier for the number of operations", "1")
    .option("--messages", "simulate every message instead of only the queues; about ten times slower")
    .option("--out <file>", "write the table to this CSV file")
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((names: readonly string[], flags: PolicyFlags) =>
      choose(async (t) => (await import("./policies/command.ts")).policies(t, names, flags)),
    );
  program
    .command("coverage")
    .description("measure how often confidence intervals contain the true value")
    .option("--seeds <count>", "number of studies to run for each load, kind of event, or difference", "400")
    .option("--loads <list>", "utilizations of the M/M/1 queue", "0.5,0.7,0.85,0.9,0.95")
    .option("--counted", "check the intervals for event fractions and rates instead of latencies")
    .option("--differences", "check the intervals for differences between two queues instead")
    .option("--out <file>", "write the table to this CSV file")
    .option("--resume", "keep the latency results in that file, and run only the seeds that it lacks")
    .option(...ON_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .action((flags: CoverageFlags) =>
      choose(async (t) => (await import("./coverage/command.ts")).coverage(t, flags)),
    );
  program
    .command("bench [workloads...]")
    .description("benchmark the simulator against other engines on this machine")
    .option("--runs <count>", "number of measured rounds (default: 5)")
    .option("--quick", "use shorter runs and fewer rounds")
    .option("--out <file>", "write the measurements to this JSON file")
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((workloads: readonly string[], flags: BenchFlags) =>
      choose(async (t) => (await import("./bench/command.ts")).bench(t, workloads, flags)),
    );
  return onTerminal(program, terminal);
}

/** Runs one tool, whose name is the first argument, and returns its exit code. */
export const runTool = (argv: readonly string[], terminal: Terminal): Promise<number> =>
  runCli(argv, terminal, buildTools);
