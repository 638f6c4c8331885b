/** Times a sweep that stores its results. With `rerun`, all points except the middle one are already stored. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { scenario } from "../../../../lib/scenario/scenario.ts";
import { study } from "../../../../lib/study/study.ts";
import { childArguments, report } from "../child.ts";
import { latencyOf } from "./run-study.ts";

const { variant, size, seed } = childArguments();
const rates = Array.from({ length: size }, (_, i) => 100 * (i + 1));

async function meanLatency(rate: readonly number[], sweepSeed: number): Promise<number> {
  const { rows } = await study(scenario("raft", { runs: 10 }))
    .sweep({ rate })
    .run({ seed: sweepSeed, workers: 1, progress: false });
  return rows.reduce((sum, row) => sum + latencyOf(row), 0) / rows.length;
}

const home = process.cwd();
const folder = mkdtempSync(join(tmpdir(), "protolab-reuse-"));
process.chdir(folder);
process.env["PROTOLAB_REUSE"] = "on";
try {
  // Both variants start with a warm JIT compiler. Runs with another seed cannot be reused.
  await meanLatency(
    rates.filter((_, i) => i !== size >> 1),
    variant === "rerun" ? seed : seed + 1,
  );
  const begun = performance.now();
  const mean = await meanLatency(rates, seed);
  report("reuse", variant, 1, (performance.now() - begun) / 1000, mean);
} finally {
  process.chdir(home);
  rmSync(folder, { recursive: true });
}
