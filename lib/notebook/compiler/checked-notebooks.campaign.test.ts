/** Checks the types of the shipped notebooks, which run without that check. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { notebookFiles } from "../../../scripts/tools/test-runner/test-files.ts";
import { KernelClient } from "../kernel/client.ts";
import { readNotebook } from "../notebook-file.ts";
import { codeOf, isChecked } from "./checked-notebooks.ts";

const kernel = await KernelClient.start({ folder: process.cwd() });
after(() => kernel.shutdown());

const failureOf = async (cells: readonly string[]): Promise<unknown> =>
  (await kernel.request("expect_request", { cells }))["failure"];

for (const file of notebookFiles())
  test(`the types of ${file} are correct`, async () => {
    assert.equal(await failureOf(codeOf(readNotebook(file))), undefined);
  });

test("a notebook with an edit or with other parameters is checked", async () => {
  const shipped = readNotebook("notebooks/start-here.ipynb");
  const cells = shipped.cells.map((cell) => ({ ...cell, source: 'const no: 1 = "1";' }));
  assert.deepEqual(
    [
      isChecked(shipped, { reportFolder: "out" }),
      isChecked(shipped, { seed: 2 }),
      isChecked({ ...shipped, cells }),
    ],
    [true, false, false],
  );
  assert.match(JSON.stringify(await failureOf(codeOf({ ...shipped, cells }))), /not assignable/);
});
