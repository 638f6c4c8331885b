/** Checks that Protolab reads back what it writes. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { quoted } from "../core/shell-word.ts";
import { dataTable, formula, loadResult, readRows, scenario, study } from "../index.ts";
import { readDataFile } from "../input/data-file.ts";
import { slow } from "../slow.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "round-trips-"));
after(() => rmSync(folder, { recursive: true }));

slow("a loaded result shows the user's formula, also after it is saved again", async () => {
  const result = await study(scenario("raft"))
    .sweep({ rate: [50, 200] })
    .compareWith(formula("Mine", "commitLatency = rtt + payload / bandwidth"))
    .run({ seed: 1, runs: 5, operations: 20, warmUp: 0, workers: 1 });
  assert.match(String(result.overview()), /payload \/ bandwidth/);
  let loaded: Pick<typeof result, "export" | "overview"> = result;
  for (const name of ["first", "second"]) {
    await loaded.export(join(folder, name), { formats: ["json"] });
    loaded = loadResult(join(folder, name)) as never;
    assert.equal(String(loaded.overview()), String(result.overview()));
  }
});

test("the cells and headings of a saved CSV are read as they were, and no spreadsheet executes them", async () => {
  const texts = [
    "-O2",
    "+TLS",
    "=1+2",
    "@home",
    "-a,b",
    "'-O2",
    "''=x",
    "'tis",
    "'",
    "'-",
    "'-5",
    "-5",
    "# x",
  ];
  const rows = texts.map((text, i) => ({ "-flag": text, "'+time": i }));
  const path = join(folder, "flags.csv");
  await dataTable(rows).save(path);
  assert.doesNotMatch(readFileSync(path, "utf8"), /^"?[=+@-](?!5)/m);
  assert.deepEqual([...readRows(path)], rows);
  const { columns, rows: strict } = readDataFile(path);
  assert.deepEqual([columns, strict.map(({ cells }) => cells[0])], [["-flag", "'+time"], texts]);
});

test("a shell reads a quoted path as one word", { skip: process.platform === "win32" }, () => {
  const paths = ["a/b.ts", "my run", "it's", 'a "b"', "$HOME", "~", "a;b", "*", "a\\b", "#1", ""];
  const script = `printf '%s\\n' ${paths.map(quoted).join(" ")}`;
  assert.equal(execFileSync("sh", ["-c", script], { encoding: "utf8" }), `${paths.join("\n")}\n`);
});
