import assert from "node:assert/strict";
import fs, { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runInThisContext } from "node:vm";
import { FileSaver } from "../../files/output-folder.ts";
import { makeProtocol } from "../../protocols/define-protocol.ts";
import { protocolCode } from "../../runs/code/protocol-code.ts";
import { slow } from "../../slow.fixture.ts";
import { CellInputs } from "./cell-inputs.ts";
import { fileState, statesOf, watchLookups, watchReads } from "./read-files.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-reads-"));
after(() => rmSync(folder, { recursive: true }));
const read: string[] = [];
watchReads(
  (path) => read.push(path),
  () => {},
);

test("saving a new file does not count as reading its folder's list", () => {
  new FileSaver().write(join(folder, "a.txt"), "a");
  const inFolder = (): string[] => read.filter((path) => path.startsWith(folder));
  assert.deepEqual(statesOf(inFolder(), folder), {});
  readFileSync(join(folder, "a.txt"));
  assert.deepEqual(Object.keys(statesOf(inFolder(), folder)), ["a.txt"]);
});

test("a cell depends on the folders that it lists and the files that it looks for, but not on the library's", () => {
  const inputs = new CellInputs();
  const runs = mkdtempSync(join(folder, "runs"));
  watchLookups((path) => inputs.lookedUp.add(path));
  fs.readdirSync(folder);
  runInThisContext('(fs, at) => [fs.readdirSync(at), fs.existsSync(at), fs.existsSync(at + "/a.csv")]')(
    fs,
    runs,
  );
  const library = (): boolean => fs.existsSync(join(runs, "output.svg"));
  runInThisContext("(call) => call()")(library);
  const before = inputs.states(runs);
  assert.deepEqual(Object.keys(before), ["*", "a.csv"]);
  fs.writeFileSync(join(runs, "a.csv"), "1");
  for (const [path, state] of Object.entries(before)) assert.notEqual(fileState(join(runs, path)), state);
});

slow("the note on a handler that reads a file names the function that it calls", () => {
  const request = (): unknown => readFileSync("sizes.json");
  const code = protocolCode(
    makeProtocol({ name: "reads", boot: () => ({}), request, messages: {} } as never),
  );
  // The bundle of the tests may number the name.
  assert.match(
    "reason" in code ? code.reason : "",
    /^readFileSync\d* uses the native function readFileSync$/,
  );
});

test("checking an earlier output before it is replaced does not make it an input", () => {
  const output = join(folder, "chart.svg");
  new FileSaver().write(output, "first");
  new FileSaver().write(output, "second");
  assert.ok(!read.includes(output));
});

test("saving counts as a write in the project, even with the same content, but a cache does not", () => {
  const inputs = new CellInputs();
  const ignore = (): void => {};
  watchReads(ignore, ignore, (path) => inputs.written.add(path));
  const wrote = (name: string, project = folder): boolean => {
    inputs.written.clear();
    new FileSaver().write(join(folder, name), "a");
    return inputs.wroteIn(project);
  };
  assert.deepEqual(
    [wrote("b.svg"), wrote("b.svg"), wrote(".cache/b"), wrote("c.svg", tmpdir())],
    [true, true, false, false],
  );
});
