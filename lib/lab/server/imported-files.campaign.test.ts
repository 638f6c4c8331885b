/** Checks that the workbench notices an edit to a file that a notebook imports. */
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { topic } from "../../notebook/notebook-run.fixture.ts";
import { Freshness } from "../freshness.ts";
import { LiveKernel } from "./live-kernel.ts";

test("an edit to an imported file marks only the dependent cells, and rerunning them uses it", async (t) => {
  writeFileSync(join(topic, "size.ts"), "export const size = 2;");
  const sources = ['import { size } from "./size";', "const other = 1;", "100 * size"];
  const cells = sources.map((source, i) => ({ id: `c${i + 1}`, source }));
  const freshness = new Freshness([]);
  const events = new EventEmitter();
  let shown = "";
  const live = new LiveKernel({ path: join(topic, "n.ipynb") }, (event) => {
    if ("files" in event) events.emit("files", event.files);
    if ("html" in event) shown = event.html;
    if ("cell" in event && event.is === "finished" && event.ran) freshness.ran(cells, event.ran);
  });
  t.after(() => live.end());
  await live.run({ cells });
  assert.match(shown, /200/);

  writeFileSync(join(topic, "size.ts"), "export const size = 30;");
  const [files] = await once(events, "files", { signal: AbortSignal.timeout(30_000) });
  freshness.filesChanged(files);
  assert.deepEqual(freshness.toRun(cells), ["c1", "c3"]);
  await live.run({ cells: [cells[0], cells[2]] });
  assert.match(shown, /3000/);
  assert.equal(freshness.outOfDate(cells).size, 0);
});
