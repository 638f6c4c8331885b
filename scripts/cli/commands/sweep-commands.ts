/** Declares `sweep` and the commands that distribute, merge, and archive sweeps. */
import type { CollectFlags } from "./collect.ts";
import {
  type Add,
  type Choose,
  CONTROL_VARIATE_OPTION,
  collect,
  JOURNAL_OPTION,
  JSON_OPTION,
  QUIET_OPTION,
  type RunFlags,
  WORKERS_OPTION,
} from "./shared-options.ts";
import type { SweepFlags } from "./sweep.ts";
import type { WorkerFlags } from "./worker.ts";

const WORKER_HELP = `
Start a worker on each machine, all with the same version of Protolab. Then run a study from any machine
with --on and the same Redis address.

Anyone who can write to the Redis server can run code on its workers. Set a password, allow connections only
from your own machines, and use rediss:// (TLS) on shared networks.`;

const MEASUREMENT_FLAGS = {
  "--measurements <file>": "a CSV file with measurements of a real system, to show beside the results",
  "--select <headers>": "with --measurements: the columns of metrics to read, such as tput,p99_ms",
  "--skip <headers>": "with --measurements: columns to leave out; rows that differ only there are averaged",
  "--rename <header=name>":
    'with --measurements: the parameter or metric in a column, such as "lat=clientLatency (us)"',
  "--where <header=values>":
    "with --measurements: read only the rows with one of these values, such as db=etcd",
  "--at <key=value>": "with --measurements: the value of a swept setting that has no column",
};

/** Prepends an empty target if there is none. Designs name their systems, so a setting may come first. */
const withTarget = (words: readonly string[], { design = [] }: SweepFlags): readonly string[] =>
  words.length === 0 || (design.length > 0 && words[0].includes("=")) ? ["", ...words] : words;

function addModelOptions(command: ReturnType<Add>): void {
  command
    .option(
      "--model <model>",
      'derived for closed forms of latency, load, and capacity; or a shipped model such as mm1 or "quorumLatency(quorum=2)", a file, or an equation such as "commitLatency = rtt + k; k = ? us", where ? is fitted; SYSTEM=MODEL limits it to one system; repeatable',
      collect,
      [],
    )
    .option("--tolerance <fraction>", "with --model: largest error that counts as agreement (default: 10%)")
    .option("--why", "explain a model's largest error, by turning off each feature that the model omits");
}

function addBackendOptions(command: ReturnType<Add>): void {
  command
    .option(...JOURNAL_OPTION)
    .option(
      "--part <3/8>",
      "run only one part of the sweep, such as part 3 of 8; with --out, the collect command can merge the parts",
    )
    .option(
      "--on <backend>",
      "where to simulate: threads on this machine, redis://HOST:PORT for remote workers, or slurm (default: threads)",
    )
    .option(
      "--slurm <options>",
      'with --on slurm: options for sbatch, such as "--partition=debug --time=1:00:00"',
    )
    .option(
      "--parts <count>",
      "with --on slurm: number of tasks in the job array (default: one per point, at most 100)",
    )
    .option("--max-running <count>", "with --on slurm: maximum number of parts that run at once");
}

function addSweep(add: Add, choose: Choose): void {
  const command = add(
    "sweep [target] [settings...]",
    "simulate systems, such as raft,etcd,./mine.ts, over a range of settings, or run a study file",
    'sweep raft --over nodes=3,5,7 --over "rate=log(100/s,20000/s,6)" --seed 7 --out report/raft',
    "sweep raft,epaxos testbed=regions --over nodes=3,5",
    "sweep raft --over load=10%,50%,90%",
    "sweep raft,chain --over nodes=3,5,7 measure=capacity",
  )
    .option(
      "--over <key=values>",
      "a setting to sweep and its values: 3,5,7 or 3..9 or FROM:TO:STEP or log(FROM,TO,COUNT) or lin(FROM,TO,COUNT); repeatable",
      collect,
      [],
    )
    .option(
      "--design <design>",
      'a system with its own name and settings, such as "Leases: raft reads=lease"; repeatable',
      collect,
      [],
    )
    .option(
      "--set <key=value>",
      "a fixed setting (listed in simulate --help), or a fixed value for a parameter that the study file sweeps; repeatable",
      collect,
      [],
    )
    .option("--fault <fault>", "with --over: inject a fault, as for simulate; repeatable", collect, [])
    .option("--by <groups>", "split the latencies by site, kind, or role; site,kind combines two")
    .option("--print-script", "with --over: print the equivalent study file and exit")
    .option("--seed <number>", "random seed, from 0 to 2^53 - 1 (default: picked at random and printed)")
    .option(
      "--precision <fraction>",
      "target half-width of each confidence interval, relative to its mean (default: 0.05)",
    )
    .option(...CONTROL_VARIATE_OPTION);
  addModelOptions(command);
  for (const [flag, help] of Object.entries(MEASUREMENT_FLAGS))
    command.option(flag, `${help}; repeatable`, collect, []);
  command
    .option(
      "--calibrate <fit>",
      'fit costs to a measured value and give them to all systems, as in "cpuSend,cpuReceive to capacity=40200/s at system=raft nodes=3"; repeatable',
      collect,
      [],
    )
    .option(
      "--score",
      "with --measurements: print each beside the model and the simulation, and their mean errors",
    )
    .option("--no-simulate", "with --measurements: score only the model")
    .option("--unit <unit>", "with --measurements: the unit of times that state none, such as ms")
    .option("--out <folder>", "write tables, charts, and provenance to this folder");
  addBackendOptions(command);
  command
    .option("--verbose", "print all notes and settings below the table")
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((first: string | undefined, more: readonly string[], options: SweepFlags & RunFlags) => {
      const [target, ...settings] = withTarget([first ?? [], more].flat(), options);
      const set = [...(options.set ?? []), ...settings, ...(options.by ? [`by=${options.by}`] : [])];
      choose(async (t) => (await import("./sweep.ts")).sweep(t, target, { ...options, set }));
    });
}

/** Adds `sweep`, `collect`, `archive`, and `worker`. */
export function addSweeps(add: Add, choose: Choose): void {
  addSweep(add, choose);
  add("collect <folder>", "merge the parts of a split sweep into one result", "collect report/my-study")
    .option("--finish", "simulate any missing runs on this machine")
    .option(
      "--out <folder>",
      "write tables, charts, and provenance to this folder (default: the input folder)",
    )
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((folder: string, options: CollectFlags) =>
      choose(async (t) => (await import("./collect.ts")).collect(t, folder, options)),
    );
  add(
    "archive <file> [results...]",
    "package a study, script, or notebook with its data, its results, and Protolab, so that others can reproduce it",
    "archive my-study.ts report/my-study",
  )
    .option("--out <file>", "zip file to write (default: the study's name with .zip)")
    .action((file: string, results: readonly string[], options: { readonly out?: string }) =>
      choose(async (t) => (await import("./archive.ts")).archive(t, file, results, options)),
    );
  add(
    "worker",
    "run simulations on this machine for studies submitted through Redis",
    "worker --redis redis://127.0.0.1:6379",
  )
    .requiredOption("--redis <address>", "Redis address: redis://:PASSWORD@HOST:PORT, or rediss:// for TLS")
    .option("--workers <count>", "number of threads (default: all cores)")
    .option(...QUIET_OPTION)
    .addHelpText("after", WORKER_HELP)
    .action((options: WorkerFlags) => choose(async (t) => (await import("./worker.ts")).worker(t, options)));
}
