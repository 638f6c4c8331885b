import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { batchTable, checkSets, readParameters, runName } from "../../../lib/notebook/notebook-batch.ts";
import { slow } from "../../../lib/slow.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-batch-"));
after(() => rmSync(folder, { recursive: true }));
const written = (name: string, content: string): string => {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
};
const book = written(
  "n.ipynb",
  JSON.stringify({
    nbformat: 4,
    nbformat_minor: 5,
    metadata: { language_info: { name: "typescript" } },
    cells: [
      {
        cell_type: "code",
        id: "a",
        metadata: { tags: ["parameters"] },
        source: 'let nodes = 5; let load = 0.5; let site = "a";',
        execution_count: null,
        outputs: [],
      },
    ],
  }),
);

slow("a table given to -p yields one run per row, combined with the other parameters", () => {
  const table = written("sets.csv", "nodes;load\r\n3;0,5\r\n7;\r\n");
  const given = readParameters(["site=b", table]);
  assert.deepEqual(
    given.sets.map(({ parameters }) => parameters),
    [
      { site: "b", nodes: "3", load: "0.5" },
      { site: "b", nodes: "7" },
    ],
  );
  checkSets(book, given);
  assert.deepEqual(readParameters(["nodes=3"]), {
    table: undefined,
    sets: [{ line: 0, parameters: { nodes: "3" } }],
  });
  assert.deepEqual([runName(book, 0, 12), runName(book, 11, 12)], ["n-01", "n-12"]);
});

test("an invalid row is rejected with its line number before the first run", () => {
  const message = (path: string): string => {
    try {
      checkSets(book, readParameters([path]));
    } catch (error) {
      return (error as Error).message.replace(`${folder}/`, "");
    }
    return "";
  };
  assert.equal(
    message(written("bad.csv", "nodes,load\n3,0.5\nmany,0.5\n")),
    'bad.csv:3: parameter nodes must be a finite number, got "many"',
  );
  assert.match(message(written("name.csv", "node,load\n3,0.5\n")), /^name\.csv:2: unknown parameter "node"/);
  assert.match(message(join(folder, "none.csv")), /^none\.csv.*no such file/);
  const sets = written("sets.csv", "nodes\n3\n");
  assert.throws(() => readParameters(["nodes=5", sets]), {
    message: `notebook: nodes must be set once, got it by -p and in ${sets}`,
  });
  assert.throws(() => readParameters([sets, sets]), { name: "UsageError" });
  assert.throws(() => readParameters(["nodes"]), { message: 'notebook: -p must be key=value, got "nodes"' });
});

test("the batch table has a row for every run, including failed ones", () => {
  const row = { notebook: book, seconds: 1.5, error: null };
  const { lines, file } = batchTable(
    [
      { ...row, parameters: { nodes: "3", site: "a" }, results: { p99: 0.25, verdict: "agrees" } },
      { ...row, parameters: { nodes: "7", site: "a" }, results: {}, error: "cell 2: Error: x" },
    ],
    folder,
  );
  assert.equal(
    readFileSync(file!, "utf8"),
    "nodes,site,p99,verdict,seconds,error\r\n3,a,0.25,agrees,1.5,\r\n7,a,,,1.5,cell 2: Error: x\r\n",
  );
  assert.equal(lines[0], "nodes  site  p99   verdict  seconds  error");
});
