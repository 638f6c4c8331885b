/** Tests imports of the user's files and the "Out of date" line, on one kernel that is driven as Jupyter does. */

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { costly } from "../../slow.fixture.ts";
import { KernelClient } from "../kernel/client.ts";
import type { WireContent } from "../kernel/jupyter-wire.ts";
import type { MimeBundle } from "../mime.ts";
import { project, topic } from "../notebook-run.fixture.ts";

let kernel: KernelClient;
let value: unknown;
/** The current text of the "Out of date" line. */
let notice: unknown = "";

before(async () => {
  writeFileSync(join(project, "mine.ts"), 'export const twice = "from the root";');
  writeFileSync(join(project, "shared.ts"), "export const shared = 7;");
  writeFileSync(join(topic, "mine.ts"), 'import { n } from "./n.js";\nexport const twice = n.repeat(2);');
  writeFileSync(join(topic, "n.ts"), 'export const n: string = "a";');
  kernel = await KernelClient.start({ folder: topic });
  kernel.onMessage = ({ header, content }) => {
    const text = (content["data"] as MimeBundle | undefined)?.["text/plain"];
    if (header.msg_type === "execute_result") value = text;
    if (header.msg_type.endsWith("display_data")) notice = text;
  };
});
after(() => kernel.shutdown());

function run(cellId: string, code: string, deletedCells: readonly string[] = []): Promise<WireContent> {
  value = undefined;
  return kernel.request("execute_request", { code, silent: false }, () => {}, { cellId, deletedCells });
}

const marked = (...replies: readonly WireContent[]): string =>
  `Out of date: ${replies.map((reply) => `[${reply["execution_count"]}]`).join(", ")}`;

test("imports resolve from the notebook's folder with any extension, and otherwise from the root", async () => {
  const reply = await run(
    "spellings",
    `import * as ts from "./mine.ts"; import * as js from "./mine.js"; import { shared } from "./shared";
[ts.twice, js.twice, (await import("./mine")).twice, require("../topic/mine").twice, shared].join()`,
  );
  assert.equal(value, "aa,aa,aa,aa,7", JSON.stringify(reply));
  const files = ["notebooks/topic/mine.ts", "notebooks/topic/n.ts", "shared.ts"];
  assert.deepEqual(Object.keys(reply["files"] as object), files);
});

test("an edit to an indirect import marks the dependent cells, and takes effect when they are rerun", async () => {
  const imports = 'import { twice } from "./mine";';
  const cells = [await run("import", imports, ["spellings"]), await run("use", "twice")];
  writeFileSync(join(topic, "n.ts"), 'export const n: string = "b"; export const added = 1;');
  await run("other", "1");
  assert.equal(notice, marked(...cells));
  await run("import", imports);
  assert.equal(notice, marked(cells[1]));
  await run("use", "twice");
  assert.deepEqual([value, notice], ["bb", ""]);
  await run("other", 'import { added } from "./n.ts"; added');
  assert.equal(value, "1", "the compiler sees the edit too");
});

test("a failed import works once the missing file exists, or once the file that it imports is fixed", async () => {
  const code = 'import { checked } from "./late.ts"; checked';
  assert.match(String((await run("late", code))["evalue"]), /^Cannot find module '\.\/late\.ts'/);
  writeFileSync(join(topic, "digits.ts"), "export const digits = -1;");
  const late = 'import { digits } from "./digits.ts"; export const checked = (1).toFixed(digits);';
  writeFileSync(join(topic, "late.ts"), late);
  assert.equal((await run("late", code))["ename"], "RangeError");
  writeFileSync(join(topic, "digits.ts"), "export const digits = 1;");
  await run("late", code);
  assert.equal(value, "1.0");
});

test("a deleted cell loses its mark", async () => {
  await run("n", "const n = 3;");
  const reader = await run("q", "const q = n * 2; q");
  await run("n", "const n = 5;");
  assert.equal(notice, marked(reader));
  await run("other", "1", ["q"]);
  assert.equal(notice, "");
});

test("a cell that assigns a name and then throws marks its readers, unlike one that does not compile", async () => {
  await run("r", "let r = 1;");
  const reader = await run("reader", "r + 1");
  await run("r", "let r = 2; nope();");
  assert.equal(notice, "");
  await run("r", 'let r = 2; throw new Error("x");');
  assert.equal(notice, marked(reader));
});

test("data that a module read while loading marks every importer, and is read again", async () => {
  writeFileSync(join(project, "cost.txt"), "1");
  const reader =
    'import { readFileSync } from "node:fs"; export const cost = readFileSync("cost.txt", "utf8");';
  writeFileSync(join(topic, "costs.ts"), reader);
  writeFileSync(join(topic, "prices.ts"), 'export { cost as price } from "./costs.ts";');
  const direct = 'import { cost } from "./costs"; cost';
  const indirect = 'import { price } from "./prices"; price';
  const cells = [await run("cost", direct, ["reader"]), await run("price", indirect)];
  writeFileSync(join(project, "cost.txt"), "7");
  await run("other", "1");
  assert.equal(notice, marked(...cells));
  await run("price", indirect);
  assert.deepEqual([value, notice], ["7", marked(cells[0])]);
  await run("cost", direct);
  assert.deepEqual([value, notice], ["7", ""]);
});

test("a file that changes while its reader runs marks that cell, unless the cell wrote it", async () => {
  const read = 'require("fs").readFileSync("cost.txt");';
  const edit = 'require("child_process").execSync("echo 8 > cost.txt");';
  const reply = await run("long", read + edit, ["reader", "cost", "price"]);
  assert.equal(notice, marked(reply));
  await run("long", `${read} require("fs").writeFileSync("cost.txt", "9");`);
  assert.equal(notice, "");
});

test("a rarely used module of Node has its types once a cell or a file imports it", async () => {
  writeFileSync(join(topic, "debug.ts"), 'export { url } from "inspector";');
  await run("zlib", 'import { gzipSync } from "node:zlib"; const packed = gzipSync("a");');
  for (const code of ["packed", '(await import("./debug")).url()', '(await import("node:test")).mock'])
    assert.match(
      String((await run("rare", `const wrong: number = ${code};`))["evalue"]),
      /not assignable/,
      code,
    );
});

costly("a package that is installed after a failed import loads without a restart", async () => {
  writeFileSync(join(topic, "needs.ts"), 'export { seven } from "needed";');
  const uses = {
    imported: 'import { seven } from "imported"; seven',
    "@scope/awaited": '(await import("@scope/awaited")).seven',
    required: 'require("required").seven',
    needed: 'import * as needs from "./needs.ts"; needs.seven',
  };
  for (const [name, code] of Object.entries(uses)) {
    assert.match(String((await run(name, code))["evalue"]), /^Cannot find module/, name);
    const folder = join(project, "node_modules", name);
    mkdirSync(join(folder, "dist"), { recursive: true });
    writeFileSync(join(folder, "package.json"), JSON.stringify({ name, main: "dist/main.js" }));
    writeFileSync(join(folder, "dist", "main.js"), "exports.seven = 7;");
    writeFileSync(join(folder, "dist", "main.d.ts"), "export const seven: number;");
    const { evalue } = await run(name, code);
    assert.equal(evalue ?? value, "7", name);
  }
});
