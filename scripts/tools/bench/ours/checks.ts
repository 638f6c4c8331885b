import { codePath } from "../../../../lib/files/package-paths.ts";
import { bundledCode } from "../../../../lib/runs/code/worker-bundle.ts";
import { useUsualFlags } from "../../../../lib/runs/long-runs.ts";
import { childArguments, report } from "../child.ts";

const given = childArguments();
useUsualFlags();
const source = codePath("scripts/tools/bench/ours/checks-run.ts");
const { seconds, right } = bundledCode<typeof import("./checks-run.ts")>("bench", source).runChecks(given);
report("checks", given.variant, given.operations, seconds, right);
