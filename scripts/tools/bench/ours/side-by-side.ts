import { codePath } from "../../../../lib/files/package-paths.ts";
import { childArguments, report } from "../child.ts";
import { runProgram } from "../program.ts";
import { NODE, ROOT } from "../tools.ts";

const { variant, size, operations, seed } = childArguments();
const program = codePath("scripts/tools/bench/ours/workers.ts");

async function half(number: number): Promise<{ operations: number; seconds: number; mean: number }> {
  const settings = ["1", size, operations / 2, 2 * seed + number].map(String);
  const { code, out, err } = await runProgram(NODE.file, [...NODE.first, program, ...settings], {
    cwd: ROOT,
  });
  if (code !== 0) {
    console.error(err);
    process.exit(1);
  }
  return JSON.parse(out);
}

const halves = await Promise.all([half(0), half(1)]);
const [a, b] = halves;
const seconds = Math.max(a.seconds, b.seconds);
report("workers", variant, a.operations + b.operations, seconds, (a.mean + b.mean) / 2);
