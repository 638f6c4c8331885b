/**
 * Protolab's command line: declares the commands and their flags, and reports errors.
 *
 * Commands are imported on demand, so that `--help` does not wait for the models or charts to load.
 * `EXIT_CODES` documents the exit codes.
 */
import { Command, CommanderError, Help, type Option } from "commander";
import { DataError, SeveralValuesError } from "../../lib/core/errors.ts";
import type { FileSource } from "../../lib/files/file-source.ts";
import { useKillable } from "../../lib/runs/killable.ts";
import type { ModelQuery } from "../../lib/scenario/model-query.ts";
import { protolabVersion } from "../../lib/views/export/version.ts";
import { groupItems, groupOf } from "./command-groups.ts";
import type { CheckFlags } from "./commands/check.ts";
import { toUsageError } from "./commands/command-errors.ts";
import { describeError } from "./commands/describe-error.ts";
import { JSON_SHAPES } from "./commands/json-shapes.ts";
import { addLab } from "./commands/lab-commands.ts";
import { addNotebooks } from "./commands/notebook-commands.ts";
import {
  type Action,
  type Add,
  type Choose,
  collect,
  examplesHelp,
  JSON_OPTION,
  ON_OPTION,
  QUIET_OPTION,
  type RunFlags,
  WORKERS_OPTION,
} from "./commands/shared-options.ts";
import {
  addComparisons,
  addDay,
  addDerive,
  addExplain,
  addImport,
  addSimulation,
  addSizing,
  addValidity,
} from "./commands/simulate-commands.ts";
import { addSweeps } from "./commands/sweep-commands.ts";
import { interruptionCode, killable, processTerminal, type Terminal } from "./commands/terminal.ts";
import type { McpFlags } from "./mcp/server.ts";
import { asMeant, helpTopic } from "./normalize-arguments.ts";

/** Runs the command line of this process and sets its exit code. */
export async function main(): Promise<void> {
  const terminal = processTerminal();
  useKillable((work) => killable(terminal, work));
  process.exitCode = await runCli(process.argv.slice(2), terminal);
  // After an interruption, give remaining work one second to stop, and then exit.
  if (terminal.signal.aborted) setTimeout(() => process.exit(), 1000).unref();
}

/**
 * Runs one command line and returns its exit code. Never throws.
 *
 * @param argv the arguments after `protolab`
 * @param build builds the command tree
 */
export async function runCli(
  argv: readonly string[],
  terminal: Terminal,
  build = buildProgram,
): Promise<number> {
  let chosen: Action | undefined;
  let source: FileSource | undefined;
  const program = build(terminal, (action) => {
    chosen = action;
  }).hook("preAction", ({ args: [name] }, { args: [subject = ""] }) => {
    source = { path: subject, detail: name };
  });
  try {
    if (argv.length === 0) {
      terminal.err(program.helpInformation());
      return 2;
    }
    const words = asMeant(program, argv);
    const topic = helpTopic(program, words);
    if (topic !== undefined && (await (await import("./commands/catalog.ts")).describe(terminal, topic)))
      return 0;
    // With --help, Commander would print the general help instead of rejecting an unknown topic.
    program.parse(topic === undefined ? words : [topic], { from: "user" });
    if (source !== undefined) (await import("../../lib/files/file-source.ts")).useFileSource(source);
    const run = async (): Promise<number> => (await chosen?.(terminal)) ?? 0;
    const code = await (mayBlock(program.args) ? killable(terminal, run) : run());
    return terminal.signal.aborted ? interruptionCode(terminal.signal) : code;
  } catch (error) {
    return report(error, terminal);
  }
}

/** Commands that may call a protocol's handlers on the main thread, and have no partial results to keep. */
const ALL_OR_NOTHING =
  "size sensitivity difference day derive explain place holds crossover best protocols site mcp".split(" ");

/** Whether a command line runs a user's code in a way that only the default action of a signal can stop. */
const mayBlock = ([command, ...words]: readonly string[]): boolean =>
  ALL_OR_NOTHING.includes(command) && words.some((word) => /\.[cm]?[jt]s\b/.test(word));

const isAboutList = (error: unknown): boolean =>
  error instanceof SeveralValuesError || (error instanceof Error && isAboutList(error.cause));

/** Prints an error on one line and returns the exit code. */
function report(error: unknown, terminal: Terminal): number {
  if (terminal.signal.aborted) {
    // Errors are expected after an interruption. Report only a DataError, which means that results were not
    // saved.
    terminal.err(
      `protolab: ${error instanceof DataError ? error.message : "stopped before it had a result"}\n`,
    );
    return interruptionCode(terminal.signal);
  }
  // Commander has already printed the help or version. It exits nonzero if a subcommand is missing.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const { message, code } = describeError(error);
  const advice = isAboutList(error) ? " (to sweep it, give it its own --over)" : "";
  terminal.err(`protolab: ${message.trim().replace(/\s*\n\s*/g, "; ")}${advice}\n`);
  if (terminal.debug && error instanceof Error) terminal.err(`${error.stack ?? ""}\n`);
  return code;
}

// No trailing newline, because Commander appends one.
const EXIT_CODES =
  "Exit codes: 0 success; 1 invalid value or file, or a failed run or check; 2 unknown name or\noption, or incorrect usage; 130 after Ctrl-C; 143 after SIGTERM.";

const FIRST_EXAMPLES = [
  "lab",
  "sweep raft --over nodes=3,5,9 --over rate=1000/s,5000/s --model derived",
  "simulate raft nodes=5 rtt=10ms",
];

/** Builds the command tree. Parsing a command line passes the selected action to `choose`. */
export function buildProgram(terminal: Terminal, choose: Choose): Command {
  const program = new Command("protolab")
    .description("Simulate distributed systems and compare them with analytical models.")
    .version(protolabVersion(), "--version", "print the version")
    .helpOption("--help", "print this help")
    .helpCommand(false)
    .addHelpText("before", examplesHelp(FIRST_EXAMPLES))
    .addHelpText("after", `\n${EXIT_CODES}`);
  const add: Add = (usage, summary, ...examples) => {
    const [name] = usage.split(" ");
    const fields = `\nThe manual lists the fields of --json, in docs/reference/commands.md#${name}.`;
    return program
      .command(usage)
      .description(summary)
      .helpGroup(groupOf(name))
      .helpOption("--help", "print this help")
      .addHelpText("before", examplesHelp(examples))
      .addHelpText("after", Object.hasOwn(JSON_SHAPES, name) ? fields : "");
  };
  addSimulation(add, choose);
  addSweeps(add, choose);
  addSizing(add, choose);
  addComparisons(add, choose);
  addDerive(add, choose);
  addExplain(add, choose);
  addValidity(add, choose);
  addDay(add, choose);
  addImport(add, choose);
  addCatalog(add, choose);
  addModelCommands(add, choose);
  addLab(add, choose);
  addMcp(add, choose);
  addNotebooks(add, choose);
  addNew(add, choose);
  addChecks(add, choose);
  return onTerminal(program, terminal).configureHelp({ optionDescription, groupItems });
}

/** Makes a command tree write to a terminal, and throw its errors instead of exiting. */
export function onTerminal(program: Command, terminal: Terminal): Command {
  for (const command of [program, ...program.commands, ...program.commands.flatMap((c) => [...c.commands])]) {
    command.exitOverride((error) => {
      throw toUsageError(command, error);
    });
    command.configureOutput({ writeOut: terminal.out, writeErr: terminal.err, outputError: () => {} });
    command.configureHelp({ optionDescription });
  }
  return program;
}

/**
 * Returns a flag's help text. For a repeatable flag, omits the empty default value that Commander would
 * print.
 */
const optionDescription = (option: Option): string =>
  new Help().optionDescription(option).replace(" (default: [])", "");

function addCatalog(add: Add, choose: Choose): void {
  add(
    "models [name]",
    "list the analytical models, search them by keyword, or show one with its equations",
    "models mm1",
  )
    .option(...JSON_OPTION)
    .action((name: string | undefined, options: { readonly json?: boolean }) =>
      choose(async (t) => (await import("./commands/catalog.ts")).list(t, "models", name, options)),
    );
  add(
    "protocols [name]",
    "list the protocols, search them by keyword, or show the settings of one protocol, given by name or as a file",
    "protocols raft",
  )
    .option(...JSON_OPTION)
    .action((name: string | undefined, options: { readonly json?: boolean }) =>
      choose(async (t) => (await import("./commands/catalog.ts")).list(t, "protocols", name, options)),
    );
  add(
    "products [name]",
    "list the real products, such as etcd, that can be simulated with their native settings, or describe one product",
    "products haproxy",
  )
    .option(...JSON_OPTION)
    .action((name: string | undefined, options: { readonly json?: boolean }) =>
      choose(async (t) => (await import("./commands/catalog.ts")).list(t, "products", name, options)),
    );
  add(
    "cite [names...]",
    "print BibTeX for Protolab and for the sources of models, protocols, and published tables",
    "cite mmc raft > references.bib",
  ).action((names: readonly string[]) =>
    choose(async (t) => {
      t.out(`${(await import("../../lib/views/export/references.ts")).bibtex(names)}\n`);
      return 0;
    }),
  );
}

function addModelCommands(add: Add, choose: Choose): void {
  const model = "model mm1 --set arrivalRate=800/s --set serviceTime=1ms";
  add("model <name> [settings...]", "evaluate an analytical model", model)
    .option("--set <key=value>", "an input and its value, with a unit; repeatable", collect, [])
    .option(
      "--over <key=values>",
      "an input to sweep and its values, written as for the sweep command; repeatable",
      collect,
      [],
    )
    .option(
      "--grid <key=from:to:count[log]>",
      "like --over, but with the given number of values, spaced linearly or logarithmically",
      collect,
      [],
    )
    .option("--out <file>", "with --over: write a chart to this file (.svg, .png, .pdf, or .html)")
    .option("--plot <output>", "with --out: the model output to plot (default: the model's first output)")
    .option(...JSON_OPTION)
    .action((name: string, more: readonly string[], options: ModelQuery) =>
      choose(async (t) =>
        (await import("./commands/catalog.ts")).model(t, name, {
          ...options,
          set: [...options.set, ...more],
        }),
      ),
    );
  add(
    "fit <kind> <file> [others...]",
    'fit a model to measurements; <kind> is "latency" (fits a distribution), "usl" (fits the universal scalability law), or a product name (fits its processing costs; also takes large=FILE, sizes=SMALL,LARGE, and stalls=FILE); with --to, the arguments are any system, its costs, and further settings',
    "fit latency ping.txt",
    "fit multi-paxos cpuSend,cpuReceive --to capacity=40200/s payload=16B",
  )
    .option("--to <metric=value>", "fit the costs, which get one common value, to this measurement")
    .option(...JSON_OPTION)
    .action(
      (law: string, file: string, others: readonly string[], options: { json?: boolean; to?: string }) =>
        choose(async (t) =>
          options.to === undefined
            ? (await import("./commands/catalog.ts")).fit(t, law, [file, ...others], options)
            : (await import("./commands/sweep.ts")).fitCosts(t, [law, file, ...others], options),
        ),
    );
}

function addMcp(add: Add, choose: Choose): void {
  add(
    "mcp",
    "run a Model Context Protocol server, so that AI assistants can use Protolab",
    "mcp --print-config",
  )
    .option(
      "--folder <folder>",
      "let the assistant save results in this folder (default: no files are written)",
    )
    .option("--allow <file>", "let the assistant run the protocol in this file; repeatable", collect, [])
    .option("--time-limit <time>", "stop a tool call after this time (default: 5 min)")
    .option("--print-config", "print the MCP client configuration, with absolute paths, and exit")
    .action((options: McpFlags) => choose(async (t) => (await import("./mcp/server.ts")).mcp(t, options)));
}

function addNew(add: Add, choose: Choose): void {
  add(
    "new <folder>",
    "create a starter project with a protocol, its model, a notebook, and a paper",
    "new my-study",
  ).action((folder: string) =>
    choose(async (t) => (await import("./commands/new.ts")).newProject(t, folder)),
  );
}

function addFuzzing(add: Add, choose: Choose): void {
  add(
    "check [protocols...]",
    "fuzz protocols or protocol files with random walks and random faults to find bugs",
    "check raft --walks 200000 --schedules 2000",
  )
    .option("--walks <count>", "number of untimed random walks, of 200 actions each", "20000")
    .option(
      "--schedules <count>",
      "number of runs with random fault schedules, of 10 simulated seconds each",
      "500",
    )
    .option("--from <seed>", "first seed, for splitting a long fuzzing run into parts", "0")
    .option(
      "--nodes <count>",
      "cluster size; for BFT protocols, the default is raised to tolerate one Byzantine node",
      "3",
    )
    .option("--set <key=value>", "a protocol setting; repeatable", collect, [])
    .option(
      "--mutants",
      "fuzz the protocol's mutants (variants with known bugs) instead of the protocol itself",
    )
    .option("--mutant <id>", "fuzz one mutant")
    .option(
      "--seed <number>",
      "replay the random walk with this seed, and print a minimized script that causes the same failure",
    )
    .option("--schedule <seed>", "replay the fault schedule with this seed, or the fault-free run (none)")
    .option(
      "--explain [request]",
      "with --seed or --schedule: print the events of the failure, or of a schedule's request (slowest, unanswered, or an ID)",
    )
    .option(
      "--diagram <file>",
      "with --seed or --schedule: write a space-time diagram of the failure to this file (.svg or .html)",
    )
    .option("--out <file>", "write the mutants' detection counts to this CSV file")
    .option("--against <file>", "fail if a mutant is detected less than half as often as in this CSV file")
    .option(...ON_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .addHelpText(
      "after",
      "\nExits with code 1 if an unmodified protocol fails, or if the comparison with --against fails.",
    )
    .action((protocols: readonly string[], options: CheckFlags, command: Command) => {
      const flags = { ...options, hasDefaultNodes: command.getOptionValueSource("nodes") === "default" };
      choose(async (t) => (await import("./commands/check.ts")).check(t, protocols, flags));
    });
}

function addChecks(add: Add, choose: Choose): void {
  addFuzzing(add, choose);
  add(
    "reproduce [tables...]",
    "compare models and simulations with published measurements and other reference numbers",
    "reproduce queue_erlang_c --json",
  )
    .option("--list", "list the reference tables and the numbers compared in each")
    .option(
      "--effort <factor>",
      'multiplier for the number of simulated operations; raise it if some verdicts are "undecided"',
      "1",
    )
    .option("--out <file>", "write every case to this CSV file")
    .option(
      "--update <file>",
      "update this CSV file, written earlier with --out, by replacing only the cases of the selected tables",
    )
    .option(...ON_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((tables: readonly string[], options: RunFlags & { list?: boolean; effort: string }) =>
      choose(async (t) => (await import("./commands/reproduce.ts")).reproduce(t, tables, options)),
    );
}
