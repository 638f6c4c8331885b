/**
 * Splits the study in `workers.ts` across two concurrent processes. The processes share nothing, so their
 * speedup is an upper bound on the speedup of two threads on this machine.
 */
import { fileURLToPath } from "node:url";
import { childArguments, report } from "../child.ts";
import { runProgram } from "../program.ts";
import { NODE, ROOT } from "../tools.ts";

const { variant, size, operations, seed } = childArguments();
const program = fileURLToPath(new URL("workers.ts", import.meta.url));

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
