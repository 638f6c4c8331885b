/**
 * Checks that the precompiled models match their sources, and need neither mathjs nor runtime code
 * generation.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import type { defineModel as DefineModel } from "../../../lib/formula/model.ts";
import type { models as Models } from "../../../lib/models/index.ts";
import { INCLUDED_MATHJS, writeFormulas } from "./formulas.ts";
import { modelAnswers } from "./model-answers.fixture.ts";

// Build outside the checkout, so that its `node_modules` cannot be resolved.
const folder = mkdtempSync(join(tmpdir(), "protolab-formulas-"));
after(() => rmSync(folder, { recursive: true, force: true }));

before(() => {
  const options =
    "--ignoreConfig --noCheck --noEmit false --allowImportingTsExtensions false --rewriteRelativeImportExtensions";
  const settings = "--target es2022 --module nodenext --types node --skipLibCheck --rootDir .";
  const file = "scripts/tools/pack/model-answers.fixture.ts";
  const compiler = "node_modules/typescript-7/bin/tsc";
  execFileSync(process.execPath, [
    compiler,
    ...`${options} ${settings}`.split(" "),
    "--outDir",
    folder,
    file,
  ]);
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  // Provide only the packages that the precompiled models need.
  mkdirSync(join(folder, "lib", "node_modules"));
  for (const name of ["yalps", "simple-statistics", "damerau-levenshtein", "@noble"])
    symlinkSync(resolve("node_modules", name), join(folder, "lib", "node_modules", name), "junction");
  writeFormulas(folder);
});

/** Runs module source in the build folder, in plain Node with `eval` and `new Function` disabled. */
function run(text: string): string {
  const flags = ["--disallow-code-generation-from-strings", "--input-type=module", "--eval", text];
  return execFileSync(process.execPath, flags, { cwd: folder, encoding: "utf8", maxBuffer: 1e8 });
}

test("every precompiled model gives bit-identical results without mathjs or code generation", () => {
  const built = JSON.parse(
    run(`import { modelAnswers } from "./scripts/tools/pack/model-answers.fixture.js";
      console.log(JSON.stringify(modelAnswers()));`),
  );
  const read = JSON.parse(JSON.stringify(modelAnswers()));
  assert.ok(Object.keys(read).length > 90);
  for (const [id, answers] of Object.entries(read)) assert.deepEqual(built[id], answers, id);
});

test("a changed definition is recompiled, and mathjs is loaded only then", async () => {
  const at = (path: string): Promise<unknown> => import(pathToFileURL(join(folder, path)).href);
  const { defineModel } = (await at("lib/formula/model.js")) as { defineModel: typeof DefineModel };
  const { mm1 } = ((await at("lib/models/index.js")) as { models: typeof Models }).models;
  const given = { arrivalRate: 800, serviceTime: 0.001 };
  const { id, title, cites, assumes, inputs, between, outputs, equations, stable } = mm1;
  const same = { id, title, cites, assumes, inputs, outputs, equations, stable, ...(between && { between }) };
  assert.deepEqual(defineModel(same as never)(given as never), mm1(given));
  const changed = {
    ...same,
    equations: equations.map((line) => line.replace("1 - utilisation", "2 - utilisation")),
  };
  assert.throws(() => defineModel(changed as never), /Cannot find module '.*mathjs/);

  cpSync(resolve("node_modules/mathjs/lib/browser/math.js"), join(folder, INCLUDED_MATHJS));
  assert.notEqual(defineModel(changed as never)(given as never).waitingTime, mm1(given).waitingTime);
  const dimension = { ...inputs, serviceTime: { ...inputs.serviceTime, dimension: "size" } };
  assert.throws(() => defineModel({ ...same, inputs: dimension } as never), /mm1: equation .* gives/);
  const tex = { ...inputs, serviceTime: { ...inputs.serviceTime, tex: "\\tau" } };
  assert.match(defineModel({ ...same, inputs: tex } as never).latex(), /\\tau/);
});

test("a new model is interpreted where code generation is disabled", () => {
  cpSync(resolve("node_modules/mathjs/lib/browser/math.js"), join(folder, INCLUDED_MATHJS));
  const text = `import { defineModel } from "./lib/formula/model.js";
    const one = { tex: "x", dimension: "one", meaning: "x" };
    const given = { id: "own", title: "", cites: [], assumes: [], inputs: { x: one }, outputs: { y: one } };
    console.log(defineModel({ ...given, equations: ["y = 2 * x"] })({ x: 21 }).y);`;
  assert.equal(run(text), "42\n");
});

test("a derivative is made on demand, and is evaluated by differences where code generation is disabled", () => {
  cpSync(resolve("node_modules/mathjs/lib/browser/math.js"), join(folder, INCLUDED_MATHJS));
  const [kind, slope] = JSON.parse(
    run(`import { models } from "./lib/models/index.js";
      const one = models.mm1.derivative("responseTime", "arrivalRate");
      console.log(JSON.stringify([one.kind, one.at({ arrivalRate: 500, serviceTime: 0.001 })]));`),
  );
  // The response time is 1/(μ − λ), whose derivative is 1/(μ − λ)².
  assert.equal(kind, "symbolic");
  assert.ok(Math.abs(slope * 500 ** 2 - 1) < 1e-8, String(slope));
});
