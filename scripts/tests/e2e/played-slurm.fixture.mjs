/**
 * A fake of Slurm's `sbatch`, `squeue`, and `scontrol` for tests, based on their manual pages. It runs
 * locally.
 *
 * The first argument names the program to imitate. `PLAYED_SLURM` is a folder whose `slurm.json` holds the
 * settings and jobs. Tasks run sequentially. As in Slurm, the last task of an array has the array's own ID as
 * its `SLURM_JOB_ID`, and `scontrol requeue` with that ID requeues every task.
 */
import { spawn, spawnSync } from "node:child_process";
import { appendFileSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const { env } = process;
const folder = env.PLAYED_SLURM;
const file = join(folder, "slurm.json");
const read = () => JSON.parse(readFileSync(file, "utf8"));
const write = (state) => {
  writeFileSync(`${file}.new`, JSON.stringify(state));
  renameSync(`${file}.new`, file);
};
const fail = (line) => {
  console.error(line);
  process.exit(1);
};
const [program, ...words] = process.argv.slice(2);
const optionOf = (name) =>
  words
    .filter((word) => word.startsWith(`--${name}=`))
    .at(-1)
    ?.slice(name.length + 3);
appendFileSync(join(folder, "calls"), `${[program, ...words].join(" ")}\n`);

/** Expands a list of ranges such as `1-3,7`. */
const numbers = (text) =>
  text.split(",").flatMap((range) => {
    const [from, to = from] = range.split("-").map(Number);
    return Array.from({ length: to - from + 1 }, (_, i) => from + i);
  });

/** Expands `%a` (the task index, zero-padded as in `%3a`) and `%%` in a log file name. */
const nameOfLog = (pattern, task) =>
  pattern.replace(/%(\d*)([a%])/g, (_, width, what) =>
    what === "%" ? "%" : String(task).padStart(Number(width), "0"),
  );

function sbatch() {
  const state = read();
  const cluster = optionOf("clusters") ?? env.SBATCH_CLUSTERS ?? env.SLURM_CLUSTERS;
  const [list, limit] = (optionOf("array") ?? env.SBATCH_ARRAY_INX).split("%");
  const tasks = numbers(list);
  if (Math.max(...tasks) >= state.maxArraySize)
    fail("sbatch: error: Batch job submission failed: Invalid job array specification");
  if (state.jobs.length >= (state.maxJobs ?? 1e9))
    fail(
      "sbatch: error: AssocMaxSubmitJobLimit\nsbatch: error: Batch job submission failed: Job violates accounting/QOS policy (job submit limit, user's size and/or time limits)",
    );
  const id = 41 + state.jobs.reduce((sum, job) => sum + job.tasks.length, 0);
  const task = { script: words.at(-1), output: optionOf("output"), env };
  const job = { id, cluster, limit, tasks, task, todo: [...tasks], restarts: state.preempted ?? {} };
  write({ ...state, jobs: [...state.jobs, job] });
  if (env.SBATCH_WAIT !== undefined) fail("played sbatch: it would wait for the end of the job");
  if (state.runs)
    spawn(process.execPath, [process.argv[1], "run", String(id)], {
      detached: true,
      stdio: "ignore",
    }).unref();
  console.log(cluster === undefined ? id : `${id};${cluster}`);
}

const jobIn = (state, id) => state.jobs.find((job) => job.id === id);

/** Runs a job's tasks, in a process that outlives `sbatch`. */
function run() {
  const id = Number(words[0]);
  while (jobIn(read(), id).todo.length > 0) {
    runFirst(id);
    const state = read();
    jobIn(state, id).todo.shift();
    write(state);
  }
}

/** Runs the job's first pending task. The caller removes it from `todo` only after it finishes. */
function runFirst(id) {
  const { tasks, task: submitted, todo, restarts } = jobIn(read(), id);
  const [task] = todo;
  const out = openSync(nameOfLog(submitted.output, task), "a");
  const own = task === tasks.at(-1) ? id : id + 1 + tasks.indexOf(task);
  const given = { SLURM_JOB_ID: own, SLURM_ARRAY_JOB_ID: id, SLURM_ARRAY_TASK_ID: task };
  const again = restarts[task] === undefined ? {} : { SLURM_RESTART_COUNT: restarts[task] };
  appendFileSync(join(folder, "runs"), `${task}\n`);
  const inside = { ...submitted.env, ...given, ...again };
  spawnSync("/bin/sh", [submitted.script], { env: inside, stdio: ["ignore", out, out] });
}

function scontrol() {
  const state = read();
  const [command, ...rest] = words;
  if (command !== "requeue") fail(`invalid keyword: ${command}`);
  const [number, index] = rest.at(-1).split("_").map(Number);
  const job = state.jobs.find(({ id, tasks }) => number >= id && number < id + tasks.length);
  if (job === undefined) fail("Invalid job id specified");
  const all = index === undefined && number === job.id;
  const asked = all ? job.tasks : [index ?? job.tasks[number - job.id - 1]];
  for (const task of asked) job.restarts[task] = (job.restarts[task] ?? 0) + 1;
  job.todo.push(...asked);
  write(state);
}

function squeue() {
  const { jobs, runs, listed = {} } = read();
  const cluster = optionOf("clusters") ?? env.SLURM_CLUSTERS;
  const id = Number(optionOf("jobs"));
  const job = jobs.find((one) => one.id === id && one.cluster === cluster);
  if (runs && job?.todo.length > 0) {
    const state = (i) => (i === 0 ? "RUNNING" : "PENDING");
    return console.log(job.todo.map((task, i) => `${task}|${state(i)}|None`).join("\n"));
  }
  const lines = job === undefined ? undefined : listed[id]?.shift();
  if (lines === undefined) fail("slurm_load_jobs error: Invalid job id specified");
  write({ ...read(), listed });
  const states = env.SQUEUE_STATES?.split(",");
  for (const line of lines) if (states?.includes(line.split("|")[1]) ?? true) console.log(line);
}

({ sbatch, squeue, scontrol, run })[program]();
