/** Checks that a protocol defined in a cell runs on worker threads with the values set by earlier cells. */
import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { KernelClient } from "./kernel/client.ts";
import { joined } from "./notebook-file.ts";
import { runNotebook } from "./notebook-run.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "protolab-own-cell-")));
after(() => rmSync(folder, { recursive: true, force: true }));
const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const STORE = readFileSync(path("../../scripts/cli/new-project/my-store.ts"), "utf8");
const CELLS = [
  "let copies = 2;",
  'import { disk, ms, network, study, workload } from "protolab";\nconst lan = network.lan({ nodes: 3, rtt: ms(10) });',
  // Workers must see the current value of a parameter, a mutated array, and a map derived from both.
  "const table: number[] = [];\nfor (const n of [1, 2]) table.push(n);\nconst sizes = new Map([[copies, table.length]]);",
  STORE.replace("default: 2", "default: sizes.get(3) === 2 ? copies : 1"),
  `const result = await study({ system: (p) => myStore({ network: lan, disk: disk.fsync(ms(p.fsync)) }), workload: workload.poisson(10) })
  .sweep({ fsync: [1, 2] }).run({ seed: 7, workers: 2, operations: 300, progress: false });
console.log(result.facts.workers, myStore({ network: lan }).settings.copies);
result.plot({ x: "fsync" });`,
  `const slip = defineProtocol({
  name: "slip", boot: () => ({}), messages: {},
  request() {
    throw new RangeError("too many");
  },
});
const load = { system: slip({ network: lan }), workload: workload.poisson(10) };
await study(load).run({ seed: 7, workers: 2 }).catch((error) => console.log(error.message));`,
];

test("a notebook defines a protocol in a cell, sweeps it on two workers, and shows the chart", async () => {
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(path("../"), join(folder, "node_modules", "protolab"), "junction");
  const file = join(folder, "own.ipynb");
  const cells = CELLS.map((source, i) => ({
    cell_type: "code",
    id: `c${i}`,
    metadata: i === 0 ? { tags: ["parameters"] } : {},
    source,
    execution_count: null,
    outputs: [],
  }));
  const kernelspec = { name: "protolab", display_name: "Protolab (TypeScript)", language: "typescript" };
  writeFileSync(file, JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: { kernelspec }, cells }));
  const { notebook, failedCell } = await runNotebook(file, { parameters: { copies: "3" } });
  assert.equal(failedCell, undefined);
  const outputs = notebook.cells.map((cell) => (cell.cell_type === "code" ? cell.outputs : []));
  const printed = outputs.map((list) =>
    list.map((output) => (output.output_type === "stream" ? joined(output.text) : "")).join(""),
  );
  // The injected parameters cell shifts the later indexes by one.
  assert.equal(printed[5], "2 3\n");
  assert.ok(outputs[5].some((output) => "data" in output && "image/svg+xml" in (output.data as object)));
  assert.match(printed[6], /^cell 7:4: request must not throw, got RangeError: too many \(point /);
});

test("a rerun cell replaces its protocol, and a copied cell does not", async (t) => {
  const kernel = await KernelClient.start({ folder });
  t.after(() => kernel.shutdown());
  const run = async (cell: string, code: string): Promise<string> => {
    let printed = "";
    kernel.onMessage = ({ content }) => {
      printed += content["text"] ?? "";
    };
    const reply = await kernel.execute(code, () => {}, cell);
    assert.equal(reply["status"], "ok", JSON.stringify(reply));
    return printed;
  };
  const define = (variable: string, ms: number): string => `const ${variable} = P.defineProtocol({
    name: "store", answers: "none", boot: () => ({}), messages: {},
    request(_node, operation, context) {
      for (const factor of factors.values()) context.compute(P.ms(${ms}) * factor);
      context.reply(operation, served++);
    },
  });`;
  const show = `for (const one of [first, second]) {
    const { rows } = await P.study(P.scenario(one, { nodes: 1, rate: 0.01, hardware: "ideal" }))
      .run({ seed: 1, runs: 5, operations: 100, workers: 2, progress: false });
    console.log(rows[0].system.protocol, Math.round(1000 * rows[0].measures.commitLatency.mean));
  }`;
  await run("setup", 'import * as P from "protolab"; const factors = new Map([["a", 1]]); let served = 0;');
  await run("first", define("first", 1));
  assert.match(await run("second", define("second", 5)), /is named store-2/);
  assert.equal(await run("show", show), "store 1\nstore-2 5\n");
  assert.equal(await run("first", define("first", 2)), "");
  await run("more", 'factors.set("b", 2);');
  assert.equal(await run("show", show), "store 6\nstore-2 15\n");
});
