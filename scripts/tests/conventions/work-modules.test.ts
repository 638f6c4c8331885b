/**
 * Checks that every function run on workers is in `WORK_MODULES`. Otherwise, remote workers and the built
 * package would lack it.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { modulePath } from "../../../lib/files/package-paths.ts";
import { WORK_MODULES } from "../../../lib/runs/code/work-modules.ts";
import { bundle } from "../../../lib/runs/code/worker-bundle.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { sources } from "./sources.ts";

test("the modules that define worker tasks match WORK_MODULES", () => {
  const named = sources("lib")
    .filter(({ path }) => !path.endsWith(".test.ts"))
    .flatMap(({ text }) => [...text.matchAll(/^ {2}module: "(lib\/[^"]+)",$/gm)].map(([, module]) => module));
  assert.deepEqual(new Set(named), new Set(WORK_MODULES));
});

slow("no worker loads mathjs, which would double the time to start it", () => {
  const { inputs } = bundle("all.cjs", WORK_MODULES.map((module) => `import "./${module}.ts";`).join("\n"));
  assert.ok(inputs.includes(modulePath("lib/derive/trace/jobs")));
  assert.deepEqual(
    inputs.filter((path) => path.includes("mathjs")),
    [],
  );
});
