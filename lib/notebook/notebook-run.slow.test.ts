/**
 * Runs whole notebooks on the real kernel. The tests run concurrently, because each starts its own kernel.
 */
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { readNotebook } from "./notebook-file.ts";
import { folder, project, texts, topic, write } from "./notebook-run.fixture.ts";
import { failedFile, type NotebookProgress, runNotebook } from "./notebook-run.ts";

describe("running a notebook", { concurrency: 3, timeout: 600_000 }, () => {
  test("runs in the project root with the given parameters, and writes an executed copy", async () => {
    const path = write(
      join(topic, "good.ipynb"),
      "",
      '#pimport { halved, metres } from "typed-package";\nlet nodes = 5; let long = metres(4); let mode: "a" | "b" = "a"; const quorum = () => Math.floor(nodes / 2) + 1;',
      'import { readFileSync } from "node:fs";\nconsole.log(readFileSync("data/rtt.csv", "utf8").trim(), process.cwd());',
      "for (let i = 0; i < 2000; i++) console.log(i);\nconsole.error('one'); console.error('two');",
      "[nodes, mode, halved(long), quorum()]",
      'import { progressDisplay } from "typed-package";\nconst line = progressDisplay(); line.update("1 of 2");',
      '#rline.done("2 of 2"); const half = nodes / 2, verdict = "agrees", p99 = { mean: 1, n: 3, of: "x" }, list = [1];',
    );
    const before = readFileSync(path, "utf8");
    const output = join(folder, "out", "good.ipynb");
    const progress: NotebookProgress[] = [];
    const run = await runNotebook(path, {
      parameters: { nodes: "7", mode: "b" },
      output,
      onProgress: (at) => progress.push(at),
    });
    assert.equal(run.ok, true, JSON.stringify(run.failedCell));
    assert.deepEqual(
      [run.folder, run.parameters, run.interrupted],
      [project, { nodes: 7, mode: "b" }, false],
    );
    assert.deepEqual(run.results, { half: 3.5, verdict: "agrees", p99_mean: 1, p99_n: 3 });
    assert.equal(readFileSync(path, "utf8"), before, "the input notebook is unchanged");

    const copy = readNotebook(output);
    assert.deepEqual(
      copy.cells.map((cell) => [cell.id, cell.cell_type === "code" ? cell.execution_count : -1]),
      [
        ["c1", null],
        ["c2", 1],
        ["injected-parameters", 2],
        ["c3", 3],
        ["c4", 4],
        ["c5", 5],
        ["c6", 6],
        ["c7", 7],
      ],
    );
    const numbers = Array.from({ length: 2000 }, (_, i) => `${i}\n`).join("");
    assert.deepEqual(texts(copy), [
      "",
      "",
      "",
      `a,b,12 ${project}\n`,
      `${numbers}|one\ntwo\n`,
      "execute_result",
      "display_data",
      "",
    ]);
    const [, , , , , result, shown] = copy.cells;
    assert.ok(result?.cell_type === "code" && result.outputs[0]?.output_type === "execute_result");
    assert.deepEqual(result.outputs[0].data, { "text/plain": ["[ 7, 'b', 2, 4 ]"] });
    assert.ok(shown?.cell_type === "code" && shown.outputs[0]?.output_type === "display_data");
    assert.deepEqual(
      shown.outputs[0].data,
      { "text/plain": ["2 of 2"] },
      "a later cell updated this display",
    );

    assert.deepEqual(copy.metadata["protolab"], { format: 1 });
    const record = copy.metadata["papermill"] as Record<string, unknown>;
    assert.deepEqual(record["parameters"], { nodes: 7, mode: "b" });
    assert.deepEqual([record["input_path"], record["exception"]], ["notebooks/topic/good.ipynb", false]);

    assert.deepEqual(
      progress.filter(({ state }) => state === "started").map(({ index, total, id }) => [index, total, id]),
      ["c2", "injected-parameters", "c3", "c4", "c5", "c6", "c7"].map((id, i) => [i + 1, 7, id]),
    );
    const told = progress.filter(({ state }) => state === "printed");
    assert.deepEqual(
      told.filter(({ id }) => id === "c6" || id === "c7").map(({ text }) => text),
      ["1 of 2", "2 of 2"],
    );
    assert.ok(progress.every(({ elapsed }, i) => i === 0 || elapsed >= progress[i - 1]!.elapsed));
    assert.deepEqual(run.cells.map(({ id, ok }) => [id, ok]).slice(-2), [
      ["c6", true],
      ["c7", true],
    ]);
  });

  test("stops at an error, keeps its outputs, and clears later cells", async () => {
    const path = write(
      join(topic, "error.ipynb"),
      "console.log('before')",
      "throw new RangeError('nope')",
      "'never'",
    );
    const output = join(folder, "error.ipynb");
    writeFileSync(output, "a whole run");
    const run = await runNotebook(path, { output });
    assert.equal(run.ok, false);
    assert.equal(
      readFileSync(output, "utf8"),
      "a whole run",
      "the last successful output is not overwritten",
    );
    assert.deepEqual(
      { ...run.failedCell, traceback: [] },
      {
        index: 2,
        id: "c2",
        ename: "RangeError",
        evalue: "nope",
        traceback: [],
        line: 1,
      },
    );
    const copy = readNotebook(failedFile(output));
    assert.deepEqual(texts(copy), ["before\n", "error", ""]);
    assert.deepEqual(
      copy.cells.map((cell) => (cell.cell_type === "code" ? cell.execution_count : -1)),
      [1, 2, null],
    );
    assert.equal((copy.metadata["papermill"] as Record<string, unknown>)["exception"], true);
  });

  test("reports a type error before any cell runs, using the types of the file next to the notebook", async () => {
    writeFileSync(join(topic, "sizes.ts"), "export const nodes = 3;");
    const cells = ["console.log('ran')", 'import { nodes } from "./sizes.ts"; nodes.length', "'never'"];
    const run = await runNotebook(write(join(topic, "types.ipynb"), ...cells));
    const evalue = "Property 'length' does not exist on type '3'.";
    const traceback = [`cell:1:43 ${evalue}`, `    ${cells[1]}`, `${" ".repeat(46)}^`];
    assert.deepEqual(run.failedCell, {
      index: 2,
      id: "c2",
      ename: "TypeScriptError",
      evalue,
      traceback,
      line: 1,
    });
    assert.deepEqual(texts(run.notebook), ["", "error", ""]);
  });

  test("stops on abort and keeps the finished outputs", async () => {
    const stop = new AbortController();
    const path = write(
      join(topic, "stop.ipynb"),
      "console.log('done')",
      "console.log('waiting'); await new Promise(() => setInterval(() => {}, 1000));",
      "1",
    );
    const output = join(folder, "stop.ipynb");
    const run = await runNotebook(path, {
      output,
      signal: stop.signal,
      onProgress: ({ text }) => {
        if (text === "waiting") stop.abort();
      },
    });
    assert.deepEqual(
      [run.ok, run.interrupted, run.failedCell?.id, run.failedCell?.ename],
      [false, true, "c2", "Interrupted"],
    );
    assert.deepEqual(texts(readNotebook(failedFile(output))), ["done\n", "waiting\n|error", ""]);
  });

  test("rejects invalid files, parameters, and options before starting a kernel", async () => {
    const path = write(join(topic, "bad.ipynb"), "#pconst nodes = 5;");
    const output = join(folder, "bad.ipynb");
    await assert.rejects(runNotebook(path, { output, parameters: { nodes: 1 } }), { name: "UsageError" });
    await assert.rejects(runNotebook(path, { output, parameters: { node: 1 } }), {
      name: "UsageError",
      message: `${path}: unknown parameter "node" (known: none)`, // Its only declaration is a constant.
    });
    await assert.rejects(runNotebook(join(topic, "none.ipynb"), { output }), { name: "DataError" });
    await assert.rejects(runNotebook(path, { cellTimeout: 0 }), {
      name: "DomainError",
      message: "runNotebook: cellTimeout must be > 0 s and <= 2000000 s, got 0",
    });
    assert.equal(existsSync(output), false);
  });
});
