/** Tests reading request rates: time units, column selection, missing rows, and errors. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { recordedRates } from "./rate-file.ts";

test("request counts per interval are converted to rates", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-rates-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "load.csv");
  const read = (text: string, column = "") => {
    writeFileSync(path, text);
    return recordedRates(`${path}${column}`);
  };
  const hours = read("hour,requests\n0,3600\n1,7200\n2,0\n4,36000\n");
  // The missing hour leaves a gap, and the recording ends one hour after its last row.
  assert.deepEqual(hours.points, [
    { at: 0, rate: 1 },
    { at: 3600, rate: 2 },
    { at: 7200, rate: 0 },
    { at: 14_400, rate: 10 },
  ]);
  assert.equal(hours.every, 18_000);
  const dated = read("time;web;api\n2026-03-01 10:00:00;60;600\n2026-03-01 10:01:00;120;1200\n", "#api");
  assert.deepEqual([dated.points[1], dated.every], [{ at: 60, rate: 20 }, 120]);
  assert.throws(() => read("minute,web,api\n0,1,2\n1,1,2\n"), /one column must be chosen for requests/);
  assert.throws(
    () => read("minute,web\n1,5\n0,5\n"),
    /times must increase from row to row, got 0 s after 60 s/,
  );
});
