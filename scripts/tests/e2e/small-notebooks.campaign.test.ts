/**
 * Runs every cell of the shipped notebooks at a small size. They share a kernel, and skip the type check that
 * `checked-notebooks.campaign.test.ts` does.
 *
 * Claims may be false at that size. A digest of the output shows instead whether the numbers have changed, in which
 * case the stored outputs are probably stale too. `PROTOLAB_UPDATE=1` replaces the digests.
 */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { after, test } from "node:test";
import { type CellOutputs, OutputCollector } from "../../../lib/notebook/cell-outputs.ts";
import { codeOf } from "../../../lib/notebook/compiler/checked-notebooks.ts";
import { KernelClient } from "../../../lib/notebook/kernel/client.ts";
import { type MimeBundle, PLOTLY_MIME } from "../../../lib/notebook/mime.ts";
import { type Cell, joined, type Notebook, readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { keyChartOf } from "../../../lib/notebook/summary-outputs.ts";
import { notebookFiles } from "../../tools/test-runner/test-files.ts";
import { chartsOf, printedBy, RERUN } from "./notebook-outputs.fixture.ts";
import { AT_FULL_SIZE, SMALL_SIZES } from "./small-notebooks.fixture.ts";

const DIGESTS = "data/golden/small-notebooks.json";

const kernel = await KernelClient.start({
  folder: process.cwd(),
  environment: { PROTOLAB_LIVE_CHARTS: "off" },
});
after(() => kernel.shutdown());
await kernel.request("expect_request", { cells: [], isChecked: true });

async function executed(notebook: Notebook, edits: readonly [string, string][]): Promise<Notebook> {
  const collector = new OutputCollector();
  kernel.onMessage = collector.take;
  const cells: Cell[] = [];
  for (const cell of notebook.cells) {
    const code = edits.reduce((text, [full, small]) => text.replaceAll(full, small), joined(cell.source));
    let shown: CellOutputs | undefined;
    if (cell.cell_type === "code")
      await kernel.execute(code, (request) => {
        shown = collector.open(request);
      });
    assert.ok(shown?.failure() === undefined, `${JSON.stringify(shown?.failure())} in\n${code}`);
    cells.push({ ...cell, ...(shown && { outputs: shown.outputs }) });
  }
  return { ...notebook, cells };
}

/** Lists the points in a chart that have error bars. They are rounded, because last digits depend on Node's version. */
function pointsOf(chart: MimeBundle): string {
  const { data } = chart[PLOTLY_MIME] as { readonly data: readonly Readonly<Record<string, unknown>>[] };
  const points = data.filter(({ error_x, error_y }) => error_x ?? error_y).map(({ x, y }) => [x, y]);
  return JSON.stringify(points, (_, value) =>
    typeof value === "number" ? Number(value.toPrecision(3)) : value,
  );
}

function assertDigest(name: string, text: string): void {
  const digest = createHash("sha256").update(text).digest("hex").slice(0, 12);
  const known: Record<string, string> = JSON.parse(readFileSync(DIGESTS, "utf8"));
  if (process.env["PROTOLAB_UPDATE"])
    writeFileSync(DIGESTS, `${JSON.stringify({ ...known, [name]: digest }, Object.keys(SMALL_SIZES), 2)}\n`);
  else assert.equal(digest, known[name], `${RERUN}; then repeat this test with PROTOLAB_UPDATE=1\n${text}`);
}

for (const file of notebookFiles().filter((one) => !AT_FULL_SIZE.includes(one)))
  test(file, async () => {
    const name = basename(file, ".ipynb");
    const shipped = readNotebook(file);
    const edits = Object.entries(SMALL_SIZES[name] ?? {});
    for (const [full] of edits)
      assert.ok(codeOf(shipped).join().includes(full), `SMALL_SIZES replaces "${full}", which no cell has`);
    const notebook = await executed(shipped, edits);
    const charts = chartsOf(notebook);
    assert.ok(keyChartOf(notebook));
    assert.equal(charts.length, chartsOf(shipped).length);
    for (const chart of charts) assert.match(`${chart["image/svg+xml"]}`, /^<svg(?![\s\S]*\bNaN\b)/);
    if (edits.length === 0) assert.deepEqual(printedBy(notebook), printedBy(shipped), RERUN);
    else assertDigest(name, [...printedBy(notebook), ...charts.map(pointsOf)].join("\n"));
  });
