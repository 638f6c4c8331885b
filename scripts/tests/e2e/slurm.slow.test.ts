/** Tests sweeps against fake Slurm programs, checking both the calls made and the errors reported. */

import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../../lib/files/package-paths.ts";
import { arrayOf, wordsOf } from "../../../lib/runs/slurm.ts";
import { costly } from "../../../lib/slow.fixture.ts";
import {
  type PartsJob,
  recordedJobs,
  type Submission,
  stateOfJobs,
  submitParts,
} from "../../../lib/study/backends/slurm-jobs.ts";
import { runCli } from "../../cli/cli.ts";
import { PROGRAM } from "../../cli/commands/program-path.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { writeStudy } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab slurm "));
after(() => rmSync(folder, { recursive: true }));
process.env["PROTOLAB_BROWSER"] = "none";

const at = (...names: readonly string[]): string => join(folder, ...names);
const study = writeStudy(at("study.mts"), "[10, 20, 30]", "operations: 500, workers: 1");

async function ran(...words: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  const terminal = recordingTerminal();
  return { code: await runCli(["sweep", study, ...words, "--quiet"], terminal), ...terminal.written };
}

/** Replaces PATH with these fake programs, so that a real Slurm is never called. */
function play(programs: Readonly<Record<string, string>>): void {
  const bin = mkdtempSync(at("bin-"));
  for (const [name, lines] of Object.entries(programs)) {
    writeFileSync(join(bin, name), `#!/bin/sh\n${lines}\n`);
    chmodSync(join(bin, name), 0o755);
  }
  symlinkSync("/bin/rm", join(bin, "rm"));
  process.env["PATH"] = bin;
}

const FORGOTTEN = 'echo "slurm_load_jobs error: Invalid job id specified" >&2; exit 1';
/** Returns a fake `sbatch` that logs its arguments and then runs `does` in the job script's folder. */
const sbatch = (does: string): string => `for script; do echo "$script" >> '${at("words")}'; done
cd "\${script%/*}"; ${does}
echo 41`;

costly(
  "a failed part is reported with its last log line, and rerunning the command resubmits only that part",
  async () => {
    const out = at("was swept");
    const words = [
      "--on",
      "slurm",
      "--slurm",
      "--partition=debug --comment='a b'",
      "--parts",
      "2",
      "--out",
      out,
    ];
    assert.equal((await ran("--seed", "7", "--part", "1/2", "--out", out)).code, 0);
    play({ sbatch: sbatch('echo "no luck" > 2.log'), squeue: FORGOTTEN });
    const first = await ran(...words);
    assert.equal(first.code, 1);
    assert.match(
      first.err,
      /swept: 1 of 3 points are missing at least 5 runs, in part 2 of 2; part 2 ended with "no luck"; to simulate them on this machine, run: npx protolab collect ".*was swept" --finish\n$/,
    );
    assert.deepEqual(readFileSync(at("words"), "utf8").split("\n").slice(0, -1), [
      "--parsable",
      "--array=2",
      "--job-name=three",
      `--output=${out}/parts/%a.log`,
      "--open-mode=append",
      "--requeue",
      "--partition=debug",
      "--comment=a b",
      `${out}/parts/slurm.sh`,
    ]);
    const runs = 'SLURM_ARRAY_JOB_ID=41 SLURM_ARRAY_TASK_ID=2 SLURM_JOB_ID=41 /bin/sh "$script" > 2.log 2>&1';
    play({ sbatch: sbatch(runs), squeue: FORGOTTEN });
    assert.equal((await ran(...words)).code, 0, readFileSync(join(out, "parts", "2.log"), "utf8"));
    assert.equal((await ran("--seed", "7", "--out", at("whole"))).code, 0);
    for (const name of ["rows.csv", "rows.parquet", "result.json"])
      assert.deepEqual(readFileSync(join(out, name)), readFileSync(at("whole", name)), name);
    // All parts are finished, so Slurm is not called.
    play({});
    assert.equal((await ran(...words)).code, 0);

    for (const part of [1, 2]) makeForeign(join(out, "parts", `${part}.journal`));
    const terminal = recordingTerminal();
    assert.equal(await runCli(["collect", out, "--quiet"], terminal), 1);
    assert.match(
      terminal.written.err,
      /: 3 of 3 points are missing at least 15 runs, in parts 1, 2 of 2; 15 recorded runs come from a different simulator version, .* with Protolab \S+\); /,
    );
  },
);

/**
 * Makes a journal look as if another version wrote it. Uses format 1, whose lines carry no version of their
 * own.
 */
function makeForeign(journal: string): void {
  const text = readFileSync(journal, "latin1").replace("journal 2, code ", "journal 1, code other-");
  writeFileSync(journal, text.replaceAll(/^(\S{43}) [0-9a-f]{8} /gm, "$1 "));
}

test("Slurm errors, a missing Slurm, and another study's folder each give a one-line error", async () => {
  const refusal = async (...words: readonly string[]): Promise<string> => {
    const { code, out, err } = await ran("--on", "slurm", ...words);
    assert.deepEqual([code > 0, out], [true, ""]);
    return err;
  };
  const out = at("refused");
  play({});
  assert.equal(
    await refusal("--out", out, "--seed", "1"),
    "protolab: slurm: sbatch was not found on PATH; submit from a machine that has Slurm installed\n",
  );
  play({
    sbatch: `echo "sbatch: error: invalid partition specified: nope" >&2
echo "sbatch: error: Batch job submission failed: Invalid partition name specified" >&2; exit 1`,
  });
  assert.equal(
    await refusal("--out", out),
    "protolab: slurm: sbatch failed: invalid partition specified: nope; Batch job submission failed: Invalid partition name specified\n",
  );
  play({
    sbatch: `echo "sbatch: error: QOSMaxSubmitJobPerUserLimit" >&2
echo "sbatch: error: Batch job submission failed: Job violates accounting/QOS policy" >&2; exit 1`,
  });
  assert.equal(
    await refusal("--out", out),
    "protolab: slurm: sbatch failed: QOSMaxSubmitJobPerUserLimit; Batch job submission failed: Job violates accounting/QOS policy\n",
  );
  play({ sbatch: "echo 41", squeue: 'echo "1|PENDING|launch failed requeued held"' });
  assert.equal(
    await refusal("--out", out),
    'protolab: slurm: job 41 is held (launch failed requeued held); release it with "scontrol release 41", and then rerun this command\n',
  );
  assert.equal(
    await refusal("--out", out, "--seed", "2"),
    `protolab: ${out}: already contains parts of a study with seed 1; choose another folder, or delete ${out}/parts\n`,
  );
  const before = readFileSync(study, "utf8");
  writeFileSync(study, before.replace("10 ms", "11 ms"));
  assert.equal(
    await refusal("--out", out),
    `protolab: ${out}: already contains parts of a different study, or an earlier version of study.mts; choose another folder, or delete ${out}/parts\n`,
  );
  writeFileSync(study, before);
  mkdirSync(at("empty"));
  const terminal = recordingTerminal();
  assert.equal(await runCli(["collect", at("empty")], terminal), 1);
  assert.equal(
    terminal.written.err,
    `protolab: ${at("empty")}: must contain a study that was split into parts, but ${at("empty", "parts", "asked.json")} is missing\n`,
  );
});

/**
 * Configuration of the fake Slurm. It logs its invocations to `calls` and the tasks that it runs to `runs`.
 */
interface PlayedSlurm {
  /** The lines that successive `squeue` calls print, by job ID. */
  readonly listed?: Readonly<Record<string, readonly (readonly string[])[]>>;
  /** Number of earlier preemptions, by task. */
  readonly preempted?: Readonly<Record<string, number>>;
  /** Whether submitted tasks actually run. */
  readonly runs?: boolean;
  /** Maximum number of jobs that the user may submit. */
  readonly maxJobs?: number;
}

/** Puts the fake Slurm from `played-slurm.fixture.mjs` on PATH. */
function playSlurm(settings: PlayedSlurm): { readonly lines: (name: "calls" | "runs") => string[] } {
  const played = mkdtempSync(at("slurm-"));
  writeFileSync(join(played, "slurm.json"), JSON.stringify({ maxArraySize: 1001, jobs: [], ...settings }));
  const program = codePath("scripts/tests/e2e/played-slurm.fixture.mjs");
  const line = (name: string): string =>
    `PLAYED_SLURM='${played}' exec '${process.execPath}' '${program}' ${name} "$@"`;
  play(Object.fromEntries(["sbatch", "squeue", "scontrol"].map((name) => [name, line(name)])));
  return { lines: (name) => readFileSync(join(played, name), "utf8").split("\n").slice(0, -1) };
}

test("only the failed part is requeued, and earlier preemptions do not count as failures", async () => {
  const failed = at("failed once");
  const failing = at("failing.mts");
  writeFileSync(
    failing,
    `import { existsSync, writeFileSync } from "node:fs";
if (process.env.SLURM_ARRAY_TASK_ID === "2" && !existsSync(${JSON.stringify(failed)})) {
  writeFileSync(${JSON.stringify(failed)}, "");
  throw new Error("no luck");
}
${readFileSync(study, "utf8")}`,
  );
  const slurm = playSlurm({ runs: true, preempted: { 2: 2 } });
  const out = at("last part fails");
  const terminal = recordingTerminal();
  const words = ["sweep", failing, "--seed", "7", "--on", "slurm", "--parts", "2", "--out", out, "--quiet"];
  assert.equal(await runCli(words, terminal), 0, terminal.written.err);
  assert.deepEqual(slurm.lines("runs"), ["1", "2", "2"]);
  assert.deepEqual(
    slurm.lines("calls").filter((line) => line.startsWith("scontrol")),
    ["scontrol requeue 41_2"],
  );
});

test("a running job is polled on its own cluster, regardless of Slurm environment variables", async () => {
  const listed = { 41: [["1|RUNNING|None"], ["2|RUNNING|None"], []] };
  const slurm = playSlurm({ listed });
  const variables = {
    SQUEUE_STATES: "PENDING",
    SQUEUE_USERS: "somebody",
    SBATCH_WAIT: "1",
    SBATCH_ERROR: "elsewhere",
    SLURM_RESTART_COUNT: "2",
    SLURM_EXIT_ERROR: "0",
  };
  Object.assign(process.env, variables);
  try {
    const words = ["--on", "slurm", "--slurm", "--clusters=alpha", "--out", at("on alpha")];
    await ran(...words);
  } finally {
    for (const name of Object.keys(variables)) delete process.env[name];
  }
  const calls = slurm.lines("calls");
  assert.equal(calls.filter((line) => line.startsWith("sbatch")).length, 1);
  assert.equal(calls.filter((line) => /^squeue .*--clusters=alpha --jobs=41 /.test(line)).length, 3);
  assert.equal(readFileSync(at("on alpha", "parts", "job"), "utf8"), "41;alpha\n");
});

test("parts that exceed the array size limit are split across several job arrays", async () => {
  const submit = (name: string, most: number, more: Partial<Submission> = {}): Promise<PartsJob[]> => {
    mkdirSync(at(name, "parts"), { recursive: true });
    const unfinished = Array.from({ length: most }, (_, i) => i + 1);
    return submitParts({
      folder: at(name),
      program: PROGRAM,
      name: "many",
      unfinished,
      parts: most,
      atOnce: undefined,
      words: [],
      warn: assert.fail,
      ...more,
    });
  };
  const arrays = (lines: readonly string[]): string[] =>
    lines.map((line) =>
      [...line.matchAll(/--(?:array|dependency)=\S+|\S+\.(?:log|sh)/g)]
        .map(([word]) => word.replace(/.*\//, ""))
        .join(" "),
    );
  let slurm = playSlurm({});
  assert.deepEqual(await submit("1000", 1000), [{ id: "41", offset: 0 }]);
  assert.deepEqual(arrays(slurm.lines("calls")), ["--array=1-1000 %a.log slurm.sh"]);

  slurm = playSlurm({ listed: { 41: [["1|RUNNING|None"]], 1040: [["2|PENDING|Resources"]] } });
  const jobs = await submit("2001", 2001, { atOnce: 5 });
  assert.deepEqual(jobs, recordedJobs(at("2001")));
  assert.deepEqual(arrays(slurm.lines("calls").slice(1)), [
    "--array=1-999%5 %a.log slurm.sh",
    "--array=0-999%5 1%3a.log --dependency=afterany:41 slurm-1000.sh",
    "--array=0-1%5 2%3a.log --dependency=afterany:1040 slurm-2000.sh",
  ]);
  assert.deepEqual(await stateOfJobs(jobs), { running: [1], waiting: [1002], reasons: ["Resources"] });
  assert.match(readFileSync(at("2001", "parts", "slurm-2000.sh"), "utf8"), /^part=\$\(\(2000 \+ SLURM_/m);

  playSlurm({ maxJobs: 1 });
  const said: string[] = [];
  assert.equal((await submit("refused in part", 1500, { warn: (line) => said.push(line) })).length, 1);
  assert.match(said.join("\n"), /Job violates .*; 501 parts were not submitted, so run the same command/);
});

test("the part count can change after Slurm rejects it, and options that Protolab sets itself are rejected", async () => {
  playSlurm({ maxJobs: 0 });
  const words = ["--on", "slurm", "--seed", "3", "--out", at("too many")];
  assert.match((await ran(...words, "--parts", "3")).err, /^protolab: slurm: sbatch failed: .*Job violates/);
  const slurm = playSlurm({});
  assert.match((await ran(...words, "--parts", "2", "--max-running", "1")).err, /part 1 has no log/);
  assert.match(slurm.lines("calls")[0], /--array=1-2%1 /);
  assert.match((await ran(...words, "--parts", "3")).err, /a study with parts 2;/);
  assert.equal(
    (await ran(...words, "--slurm", "--array=1-5")).err.split(":").slice(0, 3).join(":"),
    "protolab: sweep: --slurm must not include --array, got --array=1-5",
  );
});

test("arrayOf formats Slurm ranges, and wordsOf splits arguments like a shell", () => {
  assert.equal(arrayOf([1, 2, 3, 7, 9, 10]), "1-3,7,9-10");
  assert.deepEqual(wordsOf(` --a=1  --b="x y"z '--c=d "e"' `), ["--a=1", "--b=x yz", '--c=d "e"']);
  assert.deepEqual(wordsOf(""), []);
});
