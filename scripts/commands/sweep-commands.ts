/** Declares `sweep` and the commands that distribute, merge, and archive sweeps. */
import type { CollectFlags } from "./collect.ts";
import {
  type Add,
  type Choose,
  CONTROL_VARIATE_OPTION,
  collect,
  JSON_OPTION,
  QUIET_OPTION,
  type RunFlags,
  WORKERS_OPTION,
} from "./shared-options.ts";
import type { SweepFlags } from "./sweep.ts";
import type { WorkerFlags } from "./worker.ts";

const WORKER_HELP = `
Start one on each machine, with the same version of Protolab, then a study anywhere with --on and the
same address. Anyone who can write to that Redis can run code on its workers: give it a password, let only
your machines reach it, and use rediss:// across networks that others share.`;

function addSweep(add: Add, choose: Choose): void {
  add(
    "sweep <file> [settings...]",
    "sweep systems (raft,etcd,./mine.ts) over settings and compare each with its model, or run the study that a file exports",
    'sweep raft --over nodes=3,5,7 --over "rate=log(100/s,20000/s,6)" --seed 7 --out report/raft',
  )
    .option(
      "--over <key=values>",
      "a setting to sweep; may be repeated: 3,5,7 or 2:10:2 or log(FROM,TO,COUNT) or lin(FROM,TO,COUNT)",
      collect,
      [],
    )
    .option(
      "--set <key=value>",
      "a fixed setting, as for simulate, or the value of a parameter that a study file sweeps; may be repeated",
      collect,
      [],
    )
    .option("--fault <what>", "with --over: a fault, as for simulate; may be repeated", collect, [])
    .option("--print-script", "with --over: print the sweep as a TypeScript file, and exit")
    .option("--seed <number>", "whole number from 0 to 2^53 - 1 (default: chosen and printed)")
    .option("--precision <share>", "half-width of every interval relative to its mean (default: 0.05)")
    .option(...CONTROL_VARIATE_OPTION)
    .option("--out <folder>", "write tables, charts and provenance there")
    .option(
      "--journal <file>",
      "save each replication when it is finished; a killed study then continues from there",
    )
    .option("--part <3/8>", "run only part 3 of 8; with --out, the command collect merges the parts")
    .option(
      "--on <place>",
      "where to simulate: threads, redis://HOST:PORT for its workers, or slurm (default: threads)",
    )
    .option("--slurm <options>", 'with --on slurm: options of sbatch, "--partition=debug --time=1:00:00"')
    .option("--parts <count>", "with --on slurm: tasks of the job (default: as many as points, at most 100)")
    .option("--max-running <count>", "with --on slurm: largest number of parts that run at the same time")
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((file: string, more: readonly string[], options: RunFlags & Omit<SweepFlags, keyof RunFlags>) =>
      choose(async (t) =>
        (await import("./sweep.ts")).sweep(t, file, { ...options, set: [...(options.set ?? []), ...more] }),
      ),
    );
}

/** Adds `sweep`, `collect`, `archive`, and `worker`. */
export function addSweeps(add: Add, choose: Choose): void {
  addSweep(add, choose);
  add(
    "collect <folder>",
    "merge the parts of a sweep into one table and its files",
    "collect report/my-study",
  )
    .option("--finish", "simulate missing replications here")
    .option("--out <folder>", "write tables, charts and provenance there (default: the folder itself)")
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((folder: string, options: CollectFlags) =>
      choose(async (t) => (await import("./collect.ts")).collect(t, folder, options)),
    );
  add(
    "archive <file> [results...]",
    "make one zip from which others repeat a study or notebook: its code, data, results and Protolab itself",
    "archive my-study.ts report/my-study",
  )
    .option("--out <file>", "the zip (default: named like the study)")
    .action((file: string, results: readonly string[], options: { readonly out?: string }) =>
      choose(async (t) => (await import("./archive.ts")).archive(t, file, results, options)),
    );
  add(
    "worker",
    "simulate on this machine for all studies that use the same Redis",
    "worker --redis redis://127.0.0.1:6379",
  )
    .requiredOption("--redis <address>", "redis://:PASSWORD@HOST:PORT, or rediss:// for a connection by TLS")
    .option("--workers <count>", "number of threads (default: all cores)")
    .option(...QUIET_OPTION)
    .addHelpText("after", WORKER_HELP)
    .action((options: WorkerFlags) => choose(async (t) => (await import("./worker.ts")).worker(t, options)));
}
