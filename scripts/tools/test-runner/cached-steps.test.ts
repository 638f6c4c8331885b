import assert from "node:assert/strict";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { cached } from "./cached-steps.ts";

test("a step is repeated only if a file that matters has changed, also while it ran", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-steps-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [cache, input, minor, output, other] = [..."abcde"].map((name) => join(folder, name));
  /** Writes a file, and waits for the next tick of the file system's clock. */
  const edit = (path: string): void => {
    writeFileSync(path, "text");
    do writeFileSync(other, "text");
    while (statSync(other).ctimeMs <= statSync(path).ctimeMs);
  };
  let runs = 0;
  const step = (meanwhile = output): Promise<string> => {
    const make = async () => {
      edit(meanwhile);
      return { text: `${++runs}`, inputs: [input, minor], outputs: [output] };
    };
    return cached(cache, make, (path) => path !== minor);
  };
  const texts: string[] = [];
  for (const path of [input, minor, input, output, cache]) {
    edit(path);
    texts.push(await step());
  }
  assert.deepEqual(texts, ["1", "1", "2", "3", "4"]);
  rmSync(output);
  assert.deepEqual([await step(input), await step(), await step()], ["5", "6", "6"]);
});
