/**
 * Runs the manual's examples that are marked as slow, except for the commands that `.ci/run` already runs.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { reader } from "./reader.fixture.ts";
import { commandLines, snippets, typeScriptSnippets } from "./snippets.ts";

const { folder, type, leave } = reader();
after(leave);

const ofChecks = readFileSync(fileURLToPath(new URL("../../.ci/run", import.meta.url)), "utf8").split("\n");

for (const { where, line, long } of snippets()
  .filter(({ language }) => language === "sh")
  .flatMap(commandLines)) {
  if (!long) continue;
  for (const command of line.split(" && ")) {
    if (ofChecks.some((text) => `${text} `.startsWith(`${command} `))) continue;
    test(`${where}: ${command}`, async () => {
      const { code, out, err } = await type(command);
      assert.equal(code, 0, `${where}: exited with ${code}: ${err.slice(-2000)}`);
      assert.notEqual(out.trim(), "", `${where}: printed nothing`);
    });
  }
}

for (const { where, code } of typeScriptSnippets(true)) {
  test(where, async () => {
    writeFileSync(join(folder, "piece.ts"), code);
    const seen = await type("npx tsx piece.ts");
    assert.equal(seen.code, 0, seen.err.slice(-2000));
    assert.notEqual(seen.out.trim(), "", "printed nothing");
  });
}
