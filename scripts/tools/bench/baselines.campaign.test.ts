/** Checks that the C++ baselines agree with the closed-form results and with Protolab. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runProgram } from "./program.ts";
import { type Report, readReport } from "./report.ts";
import { runWorkload, type World } from "./run-bench.ts";
import { commandOf, compiler, ROOT } from "./tools.ts";
import { type Workload, workloadsNamed } from "./workloads.ts";

const noCompiler = compiler() === null ? "no g++" : false;

async function runCpp(source: string, words: readonly (string | number)[]): Promise<Report> {
  const command = await commandOf({ kind: "c++", source });
  assert.ok(!("missing" in command), JSON.stringify(command));
  const result = await runProgram(command.file, words.map(String), { cwd: ROOT });
  assert.equal(result.code, 0, result.err);
  return readReport(source, result.out);
}

test("the C++ M/M/c baseline (W2) matches the closed-form waiting time with either queue", {
  skip: noCompiler,
}, async () => {
  const RUNS = 24;
  for (const [servers, expected] of [
    [1, 4],
    [8, 0.286028],
  ]) {
    const means: number[] = [];
    for (let seed = 1; seed <= RUNS; seed++) {
      const { mean, operations } = await runCpp("mmc.cpp", ["standard", servers, 50_000, seed]);
      assert.equal(operations, 50_000);
      means.push(mean);
    }
    const mean = means.reduce((sum, m) => sum + m, 0) / RUNS;
    const error = Math.sqrt(means.reduce((sum, m) => sum + (m - mean) ** 2, 0) / (RUNS - 1) / RUNS);
    assert.ok(Math.abs(mean - expected) < 5 * error, `${mean} ± ${error} is not ${expected}`);
    assert.ok(error < 0.03 * expected, `${error}`);
    // Both queues break ties in insertion order, so the same seed gives an identical run.
    assert.equal((await runCpp("mmc.cpp", ["four-ary", servers, 50_000, RUNS])).mean, means[RUNS - 1]);
  }
});

test("the C++ baselines and Protolab agree on W1 and W3", { skip: noCompiler }, async () => {
  for (const name of ["W1", "W3"]) {
    const whole = workloadsNamed([name])[0];
    const engines = whole.engines.filter(
      (one) => one.engine === "C++ std::priority_queue" || one.engine === "protolab",
    );
    const small: Workload = { ...whole, engines, operations: 20_000 };
    const rows = await runWorkload(small, { runs: 2 }, realWorld());
    assert.equal(rows.length, 2);
    assert.ok(rows[0].tolerance < 0.2 * rows[0].expected);
    if (name === "W3") assert.ok(Math.abs(rows[0].mean - 622e-6) < 5e-6, `${rows[0].mean} is not 622 us`);
  }
});

function realWorld(): World {
  return {
    command: (one) => commandOf(one.tool),
    async run(one, command, { size }, operations, seed) {
      const words = [...command.first, ...one.first, ...[size, operations, seed].map(String)];
      const result = await runProgram(command.file, words, { cwd: ROOT });
      assert.equal(result.code, 0, result.err);
      return readReport(one.engine, result.out);
    },
  };
}
