/** Checks the types of the shipped notebooks, which run without that check. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { codeOf } from "../../../scripts/conventions/notebook-code.ts";
import { notebookFiles } from "../../../scripts/test-runner/test-files.ts";
import { KernelClient } from "../kernel/client.ts";
import { readNotebook } from "../notebook-file.ts";

const kernel = await KernelClient.start({ folder: process.cwd() });
after(() => kernel.shutdown());

/** Checks cells together with a further one, so that they are no shipped notebook. */
const failureOf = async (cells: readonly string[], last = "0"): Promise<unknown> =>
  (await kernel.request("expect_request", { cells: [...cells, last] }))["failure"];

for (const file of notebookFiles())
  test(`the types of ${file} are correct`, async () => {
    assert.equal(await failureOf(codeOf(readNotebook(file))), undefined);
  });

test("an edited notebook is checked", async () => {
  const failure = await failureOf(codeOf(readNotebook("notebooks/start-here.ipynb")), 'const no: 1 = "1";');
  assert.match(JSON.stringify(failure), /not assignable/);
});
