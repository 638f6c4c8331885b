/** The law "independent": an answer is the same in a fresh process, and after unrelated reads, definitions, and studies. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { sized } from "../../../lib/cases.fixture.ts";
import { scratchFolder } from "./laws.fixture.ts";

const SCRIPT = resolve("scripts/tests/laws/independent.fixture.ts");

/** Returns each question's answer in a process of its own. Without a seed, that process makes no other calls. */
function answersAfter(folder: string, seed?: number): Record<string, unknown> {
  const main = join(folder, "main.mjs");
  writeFileSync(
    main,
    `const { answers } = await import(${JSON.stringify(pathToFileURL(SCRIPT))});
console.log(JSON.stringify(await answers(${JSON.stringify(folder)}, ${seed})));`,
  );
  const printed = execFileSync(process.execPath, ["--import", "tsx", main], {
    encoding: "utf8",
    stdio: "pipe",
  });
  return JSON.parse(printed);
}

test("answers are the same in a fresh process, and after unrelated calls with the same names and values", (t) => {
  const folder = scratchFolder(t);
  const fresh = answersAfter(folder);
  for (const [question, answer] of Object.entries(fresh))
    assert.ok(!Reflect.has(Object(answer), "error"), `${question}: ${JSON.stringify(answer)}`);
  for (let seed = 0; seed < sized(1, 12); seed++) {
    const later = answersAfter(folder, seed);
    for (const question of Object.keys(fresh))
      assert.deepEqual(later[question], fresh[question], `seed ${seed}: ${question}`);
  }
});
