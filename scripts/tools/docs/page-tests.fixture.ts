/** Registers the tests that run the manual's examples. */
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { type Example, sectionText } from "./examples.ts";
import { reader, runExample } from "./reader.fixture.ts";
import type { CommandLine } from "./snippets.ts";

/** Asserts that an example printed the output that its page shows, and wrote its pictures into `folder`. */
function assertShown(example: Example, printed: string, folder: string): void {
  const [path] = example.where.split(":");
  for (const section of example.sections) {
    const { text, picture } = section;
    if (picture === null) assert.equal(text, sectionText(path, example, section, printed));
    else assert.ok(existsSync(join(folder, picture.source)), `${picture.source} was not written`);
  }
}

/** Runs examples of one page in order, in an empty project. */
export function testExamples(examples: readonly Example[], wanted: (command: CommandLine) => boolean): void {
  if (examples.length === 0) return;
  const project = reader();
  after(project.leave);
  for (const example of examples)
    test(`${example.where}: ${example.code.split("\n", 1)[0]}`, async () => {
      assertShown(example, await runExample(project, example, wanted), project.folder);
    });
}

/** Runs independent `ts` blocks in one process, because startup takes longer than most of them. */
export function testScriptsTogether(scripts: readonly Example[]): void {
  test("every other TypeScript example runs and prints output", async (context) => {
    const { folder, type, leave } = reader();
    context.after(leave);
    const imports = scripts.map(({ code }, i) => {
      writeFileSync(join(folder, `snippet-${i}.ts`), code);
      return `console.log("\\n=== next");\nawait import("./snippet-${i}.ts");\n`;
    });
    writeFileSync(join(folder, "all.ts"), imports.join(""));
    const { code, out, err } = await type("npx tsx all.ts");
    const shown = out.split("\n=== next\n").slice(1);
    assert.equal(code, 0, `${scripts[shown.length - 1]?.where}: exited with ${code}: ${err.slice(-2000)}`);
    for (const [i, script] of scripts.entries())
      await context.test(script.where, () => {
        assert.ok(shown[i].trim() !== "" || /^export /m.test(script.code), "printed nothing");
        assertShown(script, shown[i].replaceAll(`${folder}/`, ""), folder);
      });
  });
}
