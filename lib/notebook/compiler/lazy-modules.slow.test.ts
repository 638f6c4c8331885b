import assert from "node:assert/strict";
import { test } from "node:test";
import { codePath } from "../../files/package-paths.ts";
import { loadCompiler } from "../../runs/code/compiler.ts";
import { LazyModules } from "./lazy-modules.ts";

test("a misspelled setting is found without reading the other protocols or the models", () => {
  const compiler = loadCompiler();
  const options = { lib: ["lib.es2022.d.ts"], types: [], allowImportingTsExtensions: true };
  const host = compiler.createIncrementalCompilerHost(options);
  const cell = codePath("cell.ts");
  const code =
    'import { scenario } from "./lib/index.ts"; scenario("raft", { batchMax: 2 }); scenario("raft", { batchMix: 2 });';
  host.readFile = (path) => (path === cell ? code : compiler.sys.readFile(path));
  const modules = new LazyModules(compiler, options);
  const program = modules.createProgram([cell], host, undefined);
  const errors = program.getSemanticDiagnostics(program.getSourceFile(cell));
  assert.deepEqual(
    errors.map(({ start }) => start),
    [code.indexOf("batchMix")],
  );
  const read = [...modules.paths, ...program.getSourceFiles().map(({ fileName }) => fileName)];
  assert.deepEqual(
    read.filter((path) => /lib\/models\/queueing|hotstuff/.test(path)),
    [],
  );
});
