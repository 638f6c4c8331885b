import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { FileSaver } from "../../files/output-folder.ts";
import { makeProtocol } from "../../protocols/define-protocol.ts";
import { protocolCode } from "../../runs/code/protocol-code.ts";
import { slow } from "../../slow.fixture.ts";
import { statesOf, watchReads } from "./read-files.ts";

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
