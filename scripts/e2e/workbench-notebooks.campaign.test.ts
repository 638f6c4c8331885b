/** Opens each shipped notebook from the Home page, runs it, and saves it. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { joined, readNotebook } from "../../lib/notebook/notebook-file.ts";
import { notebookFiles } from "../test-runner/test-files.ts";
import { skip, withLab } from "./lab.fixture.ts";

/** The timeout for one notebook. The slowest take several minutes. */
const SLOWEST = 20 * 60_000;

for (const file of notebookFiles())
  test(file, { skip }, () =>
    withLab(async (lab) => {
      const page = await lab.open(lab.address);
      const name = encodeURIComponent(file.replace("notebooks/", ""));
      await page.click(`a[href="/notebook?path=${name}"]`);
      await page.waitForSelector(".cell");
      await page.click("text=Run all");
      await page.waitForSelector('.state:text-is("All cells ran"), .error', { timeout: SLOWEST });
      assert.equal(await page.locator("pre.error").count(), 0);
      await page.click("text=Save");
      await page.waitForSelector('.state:text-is("Saved")');
      const copy = new URL(page.url()).searchParams.get("path") ?? "";
      const code = (path: string): string[] => readNotebook(path).cells.map(({ source }) => joined(source));
      assert.deepEqual(code(join(lab.folder, copy)), code(file));
    }),
  );
