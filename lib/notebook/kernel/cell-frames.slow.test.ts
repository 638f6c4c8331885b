/** Tests that a run-time error names its cell and the line of its TypeScript. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { topic } from "../notebook-run.fixture.ts";
import { KernelClient } from "./client.ts";

let kernel: KernelClient;
before(async () => {
  kernel = await KernelClient.start({ folder: topic });
});
after(() => kernel.shutdown());

/** Lines that compile to no JavaScript, or to more lines than they have. */
const PADDING = `interface Shape {
  readonly size: number;
}

type Other = Shape; // a comment
for (const step of [1, 2]) void step;
`;
/** The line and text of each frame that a traceback should have, by the cell's execution count. */
const marked = new Map<string, string>();

/** Runs a cell, and remembers each line that ends with a label such as `// A`. Returns the traceback. */
async function run(code: string): Promise<string> {
  const source = PADDING + code;
  const { execution_count: count, traceback = [] } = await kernel.execute(source);
  for (const [i, text] of source.split("\n").entries()) {
    const label = /\/\/ ([A-Z])$/.exec(text)?.[1];
    if (label !== undefined) marked.set(label, `cell ${count}, line ${i + 1}: ${text.trim()}`);
  }
  return (traceback as string[]).join("\n");
}

/** Asserts that a cell fails with the frames of the labeled lines, innermost first, and with no others. */
async function assertFrames(code: string, labels: string): Promise<string> {
  const traceback = await run(code);
  const frames = [...traceback.matchAll(/^ {4}at .*?(cell \d+, line \d+)\)?\n +(.*)/gm)];
  assert.deepEqual(
    frames.map(([, where, text]) => `${where}: ${text}`),
    [...labels].map((label) => marked.get(label)),
    traceback,
  );
  assert.doesNotMatch(traceback, /evalmachine|exports\.|__tslab__/);
  return traceback;
}

test("an error names the line of its expression, also within a statement of several lines", async () => {
  const traceback = await assertFrames("const none: Shape = null;\nnone.size; // A\nvoid 0;", "A");
  assert.match(traceback, /^TypeError: Cannot read properties of null/);
  await assertFrames("Math.max(\n  1,\n  none.size, // A\n  3,\n)", "A");
  await assertFrames("[1]\n  .map(() => 2)\n  .map((n) => n.toFixed(1000)) // A\n  .join()", "A");
});

test("a function of an earlier cell is named with its own cell, also after that cell is replaced", async () => {
  await run('function check(n: number): void {\n  if (n < 0)\n    throw new RangeError("negative"); // A\n}');
  await run("const viaOld = ((old) => (n: number) =>\n  old(n) // B\n)(check);");
  assert.match(await assertFrames("check(1);\ncheck(-1); // C", "AC"), /at check \(cell/);
  await run("function check(): void {}");
  await assertFrames("viaOld(-1); // C", "ABC");
});

test("an error after an await names every await that it passes", async () => {
  await run(`async function later(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 1));
  throw new Error("late"); // A
}
async function outer(): Promise<void> {
  await later(); // B
}`);
  await assertFrames('await 1;\nthrow new Error("after"); // C', "C");
  await assertFrames("await 1;\nawait outer(); // C\nvoid 0;", "ABC");
  await assertFrames("await Promise.all([1, later()]); // C", "AC");
  await assertFrames("for await (const one of [later()]) // C\n  void one;", "AC");
  const file = JSON.stringify(join(topic, "absent.txt"));
  const reading = `import { readFile } from "node:fs/promises";\nconst text = await readFile(${file}); // A`;
  assert.match(await assertFrames(reading, "A"), /\n\{\n[\s\S]*code: 'ENOENT'/);
});

test("an error of the library names the call, whether it is thrown at once or during a study", async () => {
  await run('import { scenario, simulation, study } from "protolab";');
  await assertFrames('study(scenario("raft", { rtt: "5 kg" })).systemAt({}); // A', "A");
  const running =
    'const few = study(scenario("raft")).sweep({ nodes: [3, -1] });\nawait few.run({ seed: 1 }); // A';
  assert.match(await assertFrames(running, "A"), /nodes must be/);
  const process =
    'simulation("s", {}, function* (sim) { // A\n  yield* sim.sleep(1);\n  JSON.parse("{"); // B\n});';
  const [, cell, line] = /^DomainError: cell (\d+):(\d+): /.exec(await assertFrames(process, "A")) ?? [];
  assert.equal(`cell ${cell}, line ${line}`, marked.get("B")?.split(":")[0]);
  const shown = 'const odd = { [Symbol.for("Jupyter.display")]: () =>\n  JSON.parse("{") }; // A\nodd // B';
  await assertFrames(shown, "AB");
});

test("endless recursion lists its frame once", async () => {
  const traceback = await run("const down = (n: number): number =>\n  1 + down(n + 1);\ndown(0)");
  assert.ok(/^RangeError: Maximum call stack/.test(traceback) && traceback.split("\n").length < 8, traceback);
});
