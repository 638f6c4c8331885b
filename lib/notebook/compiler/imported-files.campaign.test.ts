/** Checks that a notebook imports the files next to it, and that workers run a protocol imported that way. */

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { sized } from "../../cases.fixture.ts";
import { KernelClient } from "../kernel/client.ts";
import { folder, texts, write } from "../notebook-run.fixture.ts";
import { runNotebook } from "../notebook-run.ts";

const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const STORE = readFileSync(path("../../../scripts/cli/new-project/my-store.ts"), "utf8");
const LIBRARY = 'import { ms, network, raft, study, workload, zab } from "protolab";';

/** Creates a project and returns its folder for notebooks, which has a protocol and a file that it imports. */
function newProject(name: string, type: string): string {
  const paper = join(folder, name, "my paper");
  for (const made of [paper, join(folder, name, "node_modules")]) mkdirSync(made, { recursive: true });
  writeFileSync(join(folder, name, "package.json"), JSON.stringify({ type }));
  symlinkSync(path("../../"), join(folder, name, "node_modules", "protolab"), "junction");
  const store = STORE.replace("context.settings.copies", "COPIES");
  writeFileSync(join(paper, "mine.ts"), `import { COPIES } from "./copies.ts";\n${store}`);
  writeFileSync(join(paper, "copies.ts"), "export const COPIES: number = 2;");
  return paper;
}

/** Prints the number of workers and whether writes wait for a round trip between nodes. */
const STUDY = `const result = await study({
  system: (p) => myStore({ network: network.lan({ nodes: 3, rtt: ms(p.rtt) }) }),
  workload: workload.poisson(10),
}).sweep({ rtt: [100, 200] }).run({ seed: 7, workers: 2, operations: 300, progress: false });
console.log(result.facts.workers, result.rows[0].measures.commitLatency.mean > 0.09);`;

for (const type of sized(["commonjs"], ["commonjs", "module"]))
  test(`a notebook in a ${type} project imports a protocol with any extension and runs it on two workers`, async () => {
    const imports = ["./mine.ts", "./mine.js", "./mine", "./my paper/mine.js"].map(
      (specifier) => `import { myStore } from "${specifier}";`,
    );
    const file = join(newProject(type, type), "paper.ipynb");
    const run = await runNotebook(write(file, LIBRARY, ...imports.flatMap((cell) => [cell, STUDY])));
    assert.equal(run.failedCell, undefined);
    assert.deepEqual(texts(run.notebook), ["", ...imports.flatMap(() => ["", "2 true\n"])]);
  });

test("workers run the version of a protocol that was last imported", async (t) => {
  const paper = newProject("edited", "commonjs");
  const kernel = await KernelClient.start({ folder: paper });
  t.after(() => kernel.shutdown());
  const run = async (code: string): Promise<string> => {
    let printed = "";
    kernel.onMessage = ({ content }) => {
      printed += content["text"] ?? "";
    };
    const reply = await kernel.execute(code);
    assert.equal(reply["status"], "ok", JSON.stringify(reply));
    return printed;
  };
  const imports = `${LIBRARY} import { myStore } from "./mine";`;
  await run(imports);
  writeFileSync(join(paper, "copies.ts"), "export const COPIES: number = 1;");
  assert.equal(await run(STUDY), "2 true\n");
  await run(imports);
  assert.equal(await run(STUDY), "2 false\n");
});

test("a protocol in a cell uses a function from the file next to the notebook on two workers", async () => {
  const paper = newProject("in-cell", "module");
  writeFileSync(join(paper, "quorum.ts"), "export const quorum = (): number => 2;");
  const store = `import { quorum } from "./quorum.js";\n${STORE.replace("context.settings.copies", "quorum()")}`;
  const run = await runNotebook(write(join(paper, "paper.ipynb"), LIBRARY, store, STUDY));
  assert.equal(run.failedCell, undefined);
  assert.equal(texts(run.notebook)[2], "2 true\n");
});

test("a cell sweeps over strings and numbers without annotations", async () => {
  const sweep = `const load = study({
  system: (p) => (p.protocol === "Zab" ? zab : raft)({ network: network.lan({ nodes: 2 * p.f + 1, rtt: ms(1) }) }),
  workload: workload.poisson(100),
}).sweep({ protocol: ["Zab", "Raft"], f: [1] });`;
  const print = "console.log(load.points().map((p) => p.protocol.toLowerCase()).join())";
  const run = await runNotebook(
    write(join(newProject("strings", "module"), "a.ipynb"), LIBRARY, sweep, print),
  );
  assert.equal(run.failedCell, undefined);
  assert.equal(texts(run.notebook)[2], "zab,raft\n");
});

test("a cell imports a file that an earlier cell writes", async () => {
  const writes = 'import { writeFileSync } from "node:fs"; writeFileSync("my paper/made.json", "[4]");';
  const reads = 'import made from "./made.json"; console.log(made[0]);';
  const run = await runNotebook(write(join(newProject("made", "module"), "a.ipynb"), writes, reads));
  assert.deepEqual(texts(run.notebook), ["", "4\n"]);
});
