/**
 * Measures the overhead of correctness checks. See `checks-run.ts` for the variants.
 *
 * The code is bundled and run with the same JIT settings as a study. The benchmark measures CPU time, so
 * other load on the machine has little effect.
 */
import { fileURLToPath } from "node:url";
import { raiseUsualBudget } from "../../../lib/runs/long-runs.ts";
import { bundledCode } from "../../../lib/runs/worker-bundle.ts";
import { childArguments, report } from "../child.ts";

const given = childArguments();
raiseUsualBudget();
const source = fileURLToPath(new URL("./checks-run.ts", import.meta.url));
const { seconds, right } = bundledCode<typeof import("./checks-run.ts")>("bench", source).runChecks(given);
report("checks", given.variant, given.operations, seconds, right);
