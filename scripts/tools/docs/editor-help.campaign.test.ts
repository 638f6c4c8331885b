/**
 * Checks the hover help in editors: a summary sentence, an example, one line per setting, and a short type.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import ts from "typescript";
import { codePath } from "../../../lib/files/package-paths.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";

const root = codePath();
const file = `${root}user-of-the-editor.ts`;
let text = "";

/** Creates a TypeScript language service for one user file, as an editor does. */
function editor(): ts.LanguageService {
  const { config } = ts.readConfigFile(`${root}tsconfig.json`, ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent({ ...config, include: [], files: [] }, ts.sys, root);
  const read = (path: string): string | undefined => (path === file ? text : ts.sys.readFile(path));
  return ts.createLanguageService({
    getScriptFileNames: () => [file],
    getScriptVersion: (path) => (path === file ? String(text.length) : "1"),
    getScriptSnapshot: (path) => {
      const source = read(path);
      return source === undefined ? undefined : ts.ScriptSnapshot.fromString(source);
    },
    getCurrentDirectory: () => root,
    getCompilationSettings: () => options,
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    fileExists: (path) => path === file || ts.sys.fileExists(path),
    readFile: read,
    readDirectory: ts.sys.readDirectory,
    directoryExists: ts.sys.directoryExists,
    getDirectories: ts.sys.getDirectories,
  });
}

const camel = (name: string): string =>
  name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
const PROTOCOLS = [...protocolIndex.keys()].map(camel);
const OTHERS = ["study", "workload", "workload.poisson", "network", "network.lan", "network.fromRttMatrix"];
const MORE = ["fault", "fault.crash", "disk", "disk.fsync", "cpu", "popularity", "popularity.zipf", "ms"];
const asked = [...PROTOCOLS, ...OTHERS, ...MORE];

test("hover help starts with a sentence and an example, and its type is short", () => {
  const imports = [...new Set(asked.map((name) => name.split(".")[0]))];
  const lines = asked.map((name) => `${name};`);
  text = `import { ${imports.join(", ")} } from "protolab";\n${lines.join("\n")}\nraft({ quo });\n`;
  const service = editor();
  for (const name of asked) {
    const help = service.getQuickInfoAtPosition(file, text.indexOf(`\n${name};`) + name.length);
    const type = ts.displayPartsToString(help?.displayParts);
    assert.ok(type.length > 0 && type.length < 250, `${name}: ${type}`);
    assert.match(
      ts.displayPartsToString(help?.documentation),
      /^\S(?:.+\n)*.*[.:)]/,
      `${name} has no sentence`,
    );
    if (!PROTOCOLS.includes(name)) continue;
    const [example, settings] = (help?.tags ?? []).map((tag) => [
      tag.name,
      ts.displayPartsToString(tag.text),
    ]);
    assert.equal(example[0], "example", name);
    assert.match(settings[1], /^Settings, as `name: unit = default`:\n- `network`/, name);
    assert.doesNotMatch(settings[1], /\(means /, name);
  }
  const at = text.indexOf("quo ") + 3;
  const completion = service.getCompletionEntryDetails(file, at, "quorum", {}, undefined, {}, undefined);
  assert.match(
    ts.displayPartsToString(completion?.documentation),
    /^Number of nodes, including the leader, that must store an entry.* Default 0, an integer/,
  );
});
