/**
 * Protolab's command line: declares the commands and their flags, and reports errors.
 *
 * Commands are imported on demand, so that `--help` does not wait for the models or charts to load.
 * `EXIT_CODES` documents the exit codes.
 */
import { Command, CommanderError } from "commander";
import { DataError, UsageError } from "../lib/core/errors.ts";
import type { ModelQuery } from "../lib/scenario/model-query.ts";
import { protolabVersion } from "../lib/study/version.ts";
import { asMeant } from "./as-meant.ts";
import type { CheckFlags } from "./commands/check.ts";
import { inOurWords } from "./commands/command-errors.ts";
import type { CoverageFlags } from "./commands/coverage.ts";
import { describeError } from "./commands/describe-error.ts";
import { jsonHelp } from "./commands/json-shapes.ts";
import type { LabFlags } from "./commands/lab.ts";
import type { PolicyFlags } from "./commands/policies.ts";
import {
  type Action,
  type Add,
  type Choose,
  collect,
  JSON_OPTION,
  ON_OPTION,
  QUIET_OPTION,
  type RunFlags,
  WORKERS_OPTION,
} from "./commands/shared-options.ts";
import { addComparisons, addDay, addSimulation, addSizing } from "./commands/simulate-commands.ts";
import type { SiteFlags } from "./commands/site.ts";
import { addSweeps } from "./commands/sweep-commands.ts";
import { interruptionCode, processTerminal, type Terminal } from "./commands/terminal.ts";
import type { McpFlags } from "./mcp/server.ts";

/** Runs the command line of this process and sets its exit code. */
export async function main(): Promise<void> {
  const terminal = processTerminal();
  process.exitCode = await runCli(process.argv.slice(2), terminal);
  // After an interruption, give remaining work one second to stop, and then exit.
  if (terminal.signal.aborted) setTimeout(() => process.exit(), 1000).unref();
}

/**
 * Runs one command line and returns its exit code. Never throws.
 *
 * @param argv the arguments after `protolab`
 */
export async function runCli(argv: readonly string[], terminal: Terminal): Promise<number> {
  let chosen: Action | undefined;
  const program = buildProgram(terminal, (action) => {
    chosen = action;
  });
  try {
    if (argv.length === 0) {
      terminal.err(program.helpInformation());
      return 2;
    }
    program.parse(asMeant(program, argv), { from: "user" });
    const code = (await chosen?.(terminal)) ?? 0;
    return terminal.signal.aborted ? interruptionCode(terminal.signal) : code;
  } catch (error) {
    return report(error, terminal);
  }
}

/** Prints an error on one line and returns the exit code. */
function report(error: unknown, terminal: Terminal): number {
  if (terminal.signal.aborted) {
    // Errors are expected after an interruption. Report only a DataError, which means that results were not
    // saved.
    if (error instanceof DataError) terminal.err(`protolab: ${error.message}\n`);
    return interruptionCode(terminal.signal);
  }
  // Commander has already printed the help or version. It exits nonzero if a subcommand is missing.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const { message, code } = describeError(error);
  terminal.err(`protolab: ${message.trim().replace(/\s*\n\s*/g, "; ")}\n`);
  if (terminal.debug && error instanceof Error) terminal.err(`${error.stack ?? ""}\n`);
  return code;
}

// No trailing newline, because Commander appends one. `scripts/record/command-lines.ts` parses this string.
const EXIT_CODES =
  "Exit codes: 0 success; 1 a wrong value or file, or a failed run or check; 2 an unknown name or\noption, or a wrong call; 130 and 143 after Ctrl-C and SIGTERM.";

const FOR_MAINTAINERS = ["policies", "coverage", "bench"];

/** Builds the command tree. Parsing a command line passes the selected action to `choose`. */
export function buildProgram(terminal: Terminal, choose: Choose): Command {
  const program = new Command("protolab")
    .description("How fast is this distributed protocol, and how good is the formula for it?")
    .version(protolabVersion(), "--version", "print the version")
    .helpOption("--help", "print this help")
    .helpCommand(false)
    .addHelpText(
      "after",
      `\n${EXIT_CODES}\n\nExample:\n  npx protolab simulate raft --set nodes=5 --set rtt="10 ms"`,
    );
  const add: Add = (name, summary, example) =>
    program
      .command(name)
      .description(summary)
      .helpGroup(FOR_MAINTAINERS.includes(name.split(" ")[0]) ? "Commands for maintainers:" : "Commands:")
      .helpOption("--help", "print this help")
      .addHelpText("after", `${jsonHelp(name.split(" ")[0])}\nExample:\n  npx protolab ${example}`);
  addSimulation(add, choose);
  addSweeps(add, choose);
  addSizing(add, choose);
  addComparisons(add, choose);
  addDay(add, choose);
  addCatalogue(add, choose);
  addLab(add, choose);
  addAssistants(add, choose);
  addNotebooks(add, choose);
  addNew(add, choose);
  addChecks(add, choose);
  for (const command of [program, ...program.commands, ...program.commands.flatMap((c) => [...c.commands])]) {
    command.exitOverride((error) => {
      throw inOurWords(command, error);
    });
    command.configureOutput({ writeOut: terminal.out, writeErr: terminal.err, outputError: () => {} });
  }
  return program;
}

function addCatalogue(add: Add, choose: Choose): void {
  add(
    "models [name]",
    "list the closed-form models, search them by keyword, or show one with its equations",
    "models mm1",
  )
    .option(...JSON_OPTION)
    .action((name: string | undefined, options: { readonly json?: boolean }) =>
      choose(async (t) => (await import("./commands/catalog.ts")).list(t, "models", name, options)),
    );
  add(
    "protocols [name]",
    "list the protocols, search them by keyword, or show the parameters of one (a name, or a file with your own)",
    "protocols raft",
  )
    .option(...JSON_OPTION)
    .action((name: string | undefined, options: { readonly json?: boolean }) =>
      choose(async (t) => (await import("./commands/catalog.ts")).list(t, "protocols", name, options)),
    );
  add(
    "products [name]",
    "list products such as etcd that can be simulated by their own settings",
    "products haproxy",
  )
    .option(...JSON_OPTION)
    .action((name: string | undefined, options: { readonly json?: boolean }) =>
      choose(async (t) => (await import("./commands/catalog.ts")).list(t, "products", name, options)),
    );
  add(
    "cite [names...]",
    "print how to cite Protolab and the works behind formulas, protocols and published tables, as BibTeX",
    "cite mmc raft > references.bib",
  ).action((names: readonly string[]) =>
    choose(async (t) => {
      t.out(`${(await import("../lib/study/results/references.ts")).bibtex(names)}\n`);
      return 0;
    }),
  );
  const model = 'model mm1 --set arrivalRate="800 1/s" --set serviceTime="1 ms"';
  add("model <name> [settings...]", "evaluate a closed-form model", model)
    .option("--set <key=value>", "an input; may be repeated; values take units", collect, [])
    .option("--over <key=values>", "an input to sweep, written as for sweep; may be repeated", collect, [])
    .option("--grid <key=from:to:count[log]>", "the same as --over, by a count of values", collect, [])
    .option("--out <file>", "with --over: draw a chart there, as .svg, .png, .pdf, or .html")
    .option("--plot <output>", "with --out: the output to draw (default: the first)")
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
    "fit <law> <file> [others...]",
    "fit a distribution to latencies (latency), the universal scalability law to throughputs (usl), or the costs of a product to your benchmarks of it",
    "fit latency ping.txt",
  )
    .option(...JSON_OPTION)
    .action((law: string, file: string, others: readonly string[], options: { readonly json?: boolean }) =>
      choose(async (t) => (await import("./commands/catalog.ts")).fit(t, law, [file, ...others], options)),
    );
}

function addLab(add: Add, choose: Choose): void {
  add("lab [folder]", "the workbench in the browser: sliders, notebooks, reports", "lab")
    .option("--port <number>", "port on this machine (default: each folder has its own)")
    .option("--no-open", "print the address, do not open the browser")
    .option("--app", "open a notebook, given in place of the folder, as an app: sliders and results, no code")
    .action((folder: string | undefined, options: LabFlags) =>
      choose(async (t) => (await import("./commands/lab.ts")).lab(t, folder ?? ".", options)),
    );
  add("site <folder>", "write Explore and notebooks as web pages that need no server", "site public")
    .option("--notebook <file>", "also publish this notebook, with its outputs; may be repeated", collect, [])
    .action((folder: string, options: SiteFlags) =>
      choose(async (t) => (await import("./commands/site.ts")).site(t, folder, options)),
    );
}

function addAssistants(add: Add, choose: Choose): void {
  add(
    "mcp",
    "tools for AI assistants (Model Context Protocol): simulate, size, compare, check",
    "mcp --print-config",
  )
    .option("--folder <folder>", "let the assistant save answers in this folder (default: it writes nothing)")
    .option("--allow <file>", "let the assistant run the protocol in this file; may be repeated", collect, [])
    .option("--time-limit <time>", "stop a tool call after this time (default: 5 min)")
    .option("--print-config", "print the assistant's configuration, with absolute paths, and exit")
    .action((options: McpFlags) => choose(async (t) => (await import("./mcp/server.ts")).mcp(t, options)));
}

function addNotebooks(add: Add, choose: Choose): void {
  const notebook = "notebook notebooks/start-here.ipynb -p nodes=7 --report report/start-here";
  add("notebook <files...>", "run notebooks from top to bottom, without Python", notebook)
    .option(
      "-p, --parameter <key=value>",
      "set a parameter of the notebook, or name a table to run it once per row; may be repeated",
      collect,
      [],
    )
    .option(
      "--out <file>",
      "write the executed notebook to this file; if a cell fails, to NAME.failed.ipynb next to it (one notebook only)",
    )
    .option("--in-place", "write the outputs into the notebook itself, if every cell ran")
    .option(
      "--report <folder>",
      "write a self-contained HTML report there; if a cell fails, as NAME.failed.html",
    )
    .option("--timeout <time>", "time limit of a cell", "10 min")
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((files: readonly string[], options: NotebookFlags) =>
      choose(async (t) => (await import("./commands/notebook.ts")).notebook(t, files, options)),
    );
  add(
    "export <path>",
    "write a stored result again, as charts and tables",
    "export report/my-study --formats svg,pdf",
  )
    .option(
      "--formats <list>",
      "any of svg, png, pdf, html, csv, parquet, tex",
      "svg,png,pdf,html,csv,parquet",
    )
    .option("--out <folder>", "write them there (default: next to the result)")
    .option(...JSON_OPTION)
    .action((path: string, options: { formats: string; out?: string; json?: boolean }) =>
      choose(async (t) => (await import("./commands/export.ts")).exportResult(t, path, options)),
    );
  addKernel(add, choose);
}

interface NotebookFlags {
  readonly parameter: readonly string[];
  readonly timeout: string;
  readonly out?: string;
  readonly inPlace?: boolean;
  readonly report?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

function addNew(add: Add, choose: Choose): void {
  add(
    "new <folder>",
    "make a folder with two studies, a notebook and a protocol for you to edit",
    "new my-study",
  ).action((folder: string) =>
    choose(async (t) => (await import("./commands/new.ts")).newProject(t, folder)),
  );
}

function addKernel(add: Add, choose: Choose): void {
  const kernel = add("kernel", "the TypeScript kernel for Jupyter and VS Code", "kernel install").helpCommand(
    false,
  );
  const part = (name: "install" | "uninstall" | "spec", summary: string): void => {
    kernel
      .command(name)
      .description(summary)
      .helpOption("--help", "print this help")
      .addHelpText("after", `\nExample:\n  npx protolab kernel ${name}`)
      .option("--folder <folder>", "folder of the kernel (default: this user's Jupyter folder)")
      .action((options: { readonly folder?: string }) =>
        choose(async (t) => (await import("./commands/kernel.ts")).kernel(t, name, options)),
      );
  };
  part("install", "add the kernel to Jupyter and VS Code");
  part("uninstall", "remove the kernel from Jupyter and VS Code");
  part("spec", "print the kernelspec that install writes");
}

function addCampaigns(add: Add, choose: Choose): void {
  add(
    "check [protocols...]",
    "search for bugs in protocols (names, or files with your own) by random walks and random faults",
    "check raft --walks 200000 --schedules 2000",
  )
    .option("--walks <count>", "random walks of 200 actions each, without time", "20000")
    .option("--schedules <count>", "runs of 10 simulated seconds each, with random faults", "500")
    .option("--from <seed>", "first seed, to split a long campaign into parts", "0")
    .option("--nodes <count>", "nodes of the group; unless given, as many more as let one lie", "3")
    .option("--set <key=value>", "a setting of the protocol; may be repeated", collect, [])
    .option("--mutants", "search for the known bugs instead of checking the correct protocol")
    .option("--mutant <id>", "search for one known bug")
    .option(
      "--seed <number>",
      "repeat the walk of this seed, and print the shortest script with the same failure",
    )
    .option("--schedule <seed>", "repeat the fault schedule of this seed, and print its faults and clients")
    .option("--diagram <file>", "with --seed: draw that script as a space-time diagram, .svg or .html")
    .option("--out <file>", "write the table of known bugs as CSV there")
    .option("--against <file>", "fail if a known bug is caught less than half as often as in this table")
    .option(...ON_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .addHelpText(
      "after",
      "\nExit code 1: a correct protocol failed, or a known bug is caught less than half as often as before.",
    )
    .action((protocols: readonly string[], options: CheckFlags, command: Command) => {
      const flags = { ...options, hasDefaultNodes: command.getOptionValueSource("nodes") === "default" };
      choose(async (t) => (await import("./commands/check.ts")).check(t, protocols, flags));
    });
}

/**
 * Explains a failed import of `bench`. The published package omits it, because it needs the other engines'
 * sources and development dependencies.
 */
function inCheckout(error: NodeJS.ErrnoException): never {
  if (error.code !== "ERR_MODULE_NOT_FOUND") throw error;
  throw new UsageError("bench: must run in a checkout of Protolab, which has the other engines' sources");
}

interface BenchFlags {
  readonly runs?: string;
  readonly quick?: boolean;
  readonly out?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

function addCoverage(add: Add, choose: Choose): void {
  add("coverage", "measure how often the intervals of studies contain the true value", "coverage --seeds 100")
    .option("--seeds <count>", "number of studies per load, or per kind of event", "400")
    .option("--loads <list>", "loads of the queue", "0.5,0.9,0.95")
    .option(
      "--counted",
      "check intervals of shares and rates of events, from rare to common, instead of latencies",
    )
    .option("--out <file>", "write the table as CSV there")
    .option(...ON_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .action((options: CoverageFlags) =>
      choose(async (t) => (await import("./commands/coverage.ts")).coverage(t, options)),
    );
}

function addChecks(add: Add, choose: Choose): void {
  addCampaigns(add, choose);
  add(
    "reproduce [tables...]",
    "compare models and simulations with measurements and other reference numbers",
    "reproduce queue_erlang_c --json",
  )
    .option("--list", "list the tables, and which numbers of each are compared")
    .option("--effort <factor>", "multiply the number of operations by this for undecided verdicts", "1")
    .option("--out <file>", "write every case as CSV there")
    .option("--update <file>", "replace only these tables' cases in a CSV file that --out wrote")
    .option(...ON_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((tables: readonly string[], options: RunFlags & { list?: boolean; effort: string }) =>
      choose(async (t) => (await import("./commands/reproduce.ts")).reproduce(t, tables, options)),
    );
  add(
    "policies [policies...]",
    "compare load-balancing policies with their formulas and with each other",
    "policies random d-choices --servers 10 --loads 0.5,0.9",
  )
    .option("--servers <list>", "numbers of servers to compare at", "2,10,100")
    .option("--loads <list>", "loads to compare at, between 0 and 1", "0.5,0.7,0.9,0.95")
    .option("--effort <factor>", "multiply the number of operations by this", "1")
    .option("--messages", "simulate every message, not only the queues; takes ten times as long")
    .option("--out <file>", "write the table as CSV there")
    .option(...ON_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((names: readonly string[], options: PolicyFlags) =>
      choose(async (t) => (await import("./commands/policies.ts")).policies(t, names, options)),
    );
  addCoverage(add, choose);
  add(
    "bench [workloads...]",
    "measure the simulator against other engines on this machine",
    "bench W1 --json",
  )
    .option("--runs <count>", "measured rounds (default: 5)")
    .option("--quick", "shorter runs, fewer rounds")
    .option("--out <file>", "write the measurements as JSON there")
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((workloads: readonly string[], options: BenchFlags) =>
      choose(async (t) =>
        (await import("./commands/bench.ts").catch(inCheckout)).bench(t, workloads, options),
      ),
    );
}
