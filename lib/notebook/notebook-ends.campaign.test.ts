/** Tests abnormal ends of notebook runs: late exceptions, cell timeouts, and kernel crashes. */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { folder, texts, topic, write } from "./notebook-run.fixture.ts";
import { runNotebook } from "./notebook-run.ts";

describe("abnormal ends of a run", { concurrency: 3, timeout: 600_000 }, () => {
  test("fails on a late exception, both mid-run and after the last cell", async () => {
    const middle = await runNotebook(
      write(
        join(topic, "middle.ipynb"),
        "setTimeout(() => void Promise.reject(new RangeError('floating')), 20); 1",
        "await new Promise((r) => setTimeout(r, 300))",
        "'never'",
      ),
    );
    assert.deepEqual(
      [middle.ok, middle.failedCell?.id, middle.failedCell?.ename, middle.failedCell?.evalue],
      [false, "c1", "UnhandledRejection", "RangeError: floating"],
      "the cell that set the timer fails, not the one running when it fired",
    );
    assert.ok(!texts(middle.notebook).join().includes("never"));
    const end = await runNotebook(
      write(join(topic, "end.ipynb"), "1", "setTimeout(() => { throw new Error('late'); }, 120); 1"),
    );
    assert.deepEqual(
      [end.ok, end.failedCell?.id, end.failedCell?.ename, end.failedCell?.evalue],
      [false, "c2", "UncaughtException", "Error: late"],
    );
    const busy =
      "setTimeout(() => { for (const end = Date.now() + 900; Date.now() < end; ); throw new Error('busy'); }, 50); 1";
    const slow = await runNotebook(write(join(topic, "busy.ipynb"), busy));
    assert.equal(slow.failedCell?.evalue, "Error: busy", "the grace period is measured in the kernel");
    const gone = await runNotebook(
      write(join(topic, "gone.ipynb"), "setTimeout(() => process.exit(4), 50); 1"),
    );
    assert.deepEqual([gone.failedCell?.id, gone.failedCell?.ename], ["c1", "KernelDied"]);
  });

  test("skips the grace period if no async work is pending", async () => {
    const run = await runNotebook(
      write(join(topic, "rest.ipynb"), "await new Promise((r) => setTimeout(r, 5))"),
      {
        grace: 1000,
      },
    );
    assert.equal(run.ok, true);
    assert.ok(run.seconds < 500, `took ${run.seconds} s`);
  });

  test("kills the kernel when a cell times out", async () => {
    const path = write(
      join(topic, "slow.ipynb"),
      "console.log(process.pid)",
      "console.log('in');\nfor (;;) {}",
      "1",
    );
    const run = await runNotebook(path, { cellTimeout: 5 });
    assert.deepEqual(
      [run.ok, run.failedCell?.id, run.failedCell?.ename, run.failedCell?.evalue],
      [false, "c2", "Timeout", "the cell timed out after 5 s"],
    );
    const [pid, printed] = texts(run.notebook);
    assert.equal(printed, "in\n|error");
    assert.throws(() => process.kill(Number(pid), 0), { code: "ESRCH" });
  });

  test("reports a kernel that exits", async () => {
    const run = await runNotebook(write(join(topic, "exit.ipynb"), "process.exit(3)", "1"));
    assert.deepEqual(
      [run.ok, run.failedCell?.ename, run.failedCell?.evalue],
      [false, "KernelDied", "the kernel exited (exit code 3)"],
    );
  });

  test("outside any project, runs in the notebook's folder and still finds this installation's packages", async () => {
    const elsewhere = join(folder, "elsewhere");
    const run = await runNotebook(
      write(
        join(elsewhere, "o.ipynb"),
        'import katex from "katex";\nconsole.log(process.cwd(), katex.renderToString("x").length > 9);',
      ),
      { record: false },
    );
    assert.equal(run.ok, true, JSON.stringify(run.failedCell));
    assert.deepEqual(texts(run.notebook), [`${elsewhere} true\n`]);
    assert.equal(run.notebook.metadata["papermill"], undefined);
    assert.deepEqual(readdirSync(elsewhere), ["o.ipynb"], "nothing is written without the output option");
  });
});
