/** Exports a sweep of 100,000 points in every format within a memory limit. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { parquetReadObjects } from "hyparquet";

const folder = mkdtempSync(join(tmpdir(), "protolab long "));
after(() => rmSync(folder, { recursive: true }));

const POINTS = 100_000;
/** Includes about 190 MB for the TypeScript loader and V8's young generation. */
const MOST_MEGABYTES = 800;
/** With memory to spare, V8 lets garbage grow beyond the size of the live data. These show what the export needs. */
const HEAP_LIMITS = ["--max-old-space-size=620", "--max-semi-space-size=16"];

test("100,000 points are exported in less than 800 MB, including the rows", async () => {
  const printed = execFileSync(
    process.execPath,
    [...HEAP_LIMITS, "--import", "tsx", "lib/study/backends/long-result.fixture.ts", folder, String(POINTS)],
    { encoding: "utf8", env: { ...process.env, PROTOLAB_BROWSER: "none" } },
  );
  const { files, megabytes, lastLatency } = JSON.parse(printed.slice(printed.indexOf("{")));
  assert.ok(megabytes < MOST_MEGABYTES, `${Math.round(megabytes)} MB`);
  for (const file of files) assert.ok(statSync(file).size > 0, file);
  const { buffer } = new Uint8Array(readFileSync(join(folder, "rows.parquet")));
  const [last] = await parquetReadObjects({ file: buffer, rowStart: POINTS - 1, rowEnd: POINTS });
  assert.deepEqual([last["rate"], last["clientLatency_mean"]], [POINTS, lastLatency]);
});
