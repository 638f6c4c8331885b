/** Interleaves exports with a user's own changes and with failures, and checks the folder after each step. */
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { after } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { BACKUPS, saveFile } from "../../files/output-folder.ts";
import { WRITTEN_FILES } from "../../files/written-files.ts";
import { slow } from "../../slow.fixture.ts";
import { ResultFolder } from "./result-folder.ts";

const root = fs.mkdtempSync(join(tmpdir(), "protolab-no-loss-"));
after(() => fs.rmSync(root, { recursive: true }));

const DATA = ["rows.csv", "result.json", "table.tex"];
const CHARTS = ["figures/a.svg", "figures/a.caption.tex", "figures/b.pdf", "figures/c.svg"];
const NAMES = [...DATA, ...CHARTS];
const name = fc.constantFrom(...NAMES, "unfinished/rows.csv", "unfinished/figures/a.svg", "notes.txt");
const result = fc.constantFrom("A", "B", "C");

const step = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      does: fc.constant("export" as const),
      result,
      names: fc.subarray(NAMES, { minLength: 1 }),
      isFull: fc.boolean(),
      trouble: fc.constantFrom("none", "none", "none", "incomplete", "abort", "disk full", "cannot draw"),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ does: fc.constantFrom(...(["edit", "save", "block"] as const)), name }),
  },
  fc.record({
    does: fc.constant("older export" as const),
    result,
    names: fc.subarray(NAMES, { minLength: 1 }),
    list: fc.constantFrom("none", "untouched", "unversioned"),
  }),
);
type Step = typeof step extends fc.Arbitrary<infer One> ? One : never;

/** Returns the contents of a folder's files by their names. */
function contentsOf(folder: string): Map<string, string> {
  const files = fs
    .readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((one) => one.isFile());
  const paths = files.map((one) => join(one.parentPath, one.name));
  return new Map(paths.map((path) => [relative(folder, path), fs.readFileSync(path, "utf8")]));
}

const isFolder = (path: string): boolean =>
  fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;

function put(path: string, text: string): void {
  fs.mkdirSync(dirname(path), { recursive: true });
  if (!isFolder(path)) fs.writeFileSync(path, text);
}

function* fillsDisk(): Generator<string> {
  yield "half of a fi";
  throw Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });
}

/** Exports a made-up result, and returns its messages and whether it failed. */
async function exported(
  folder: string,
  { result, names, isFull, trouble }: Extract<Step, { does: "export" }>,
  time: number,
): Promise<{ readonly said: string; readonly failed: boolean }> {
  const lines: string[] = [];
  const author = { result, ...(isFull && { fullExport: "study" }) };
  const into = new ResultFolder(folder, author, { warn: (line) => lines.push(line) });
  const complete = trouble !== "incomplete";
  const filled = into.fill(complete, async () => {
    await into.write("provenance.json", () => JSON.stringify({ complete, time }));
    for (const [i, one] of names.entries()) {
      const fault = i === names.length - 1 ? trouble : "none";
      if (fault === "abort") throw new Error("stopped");
      await into.write(one, () => {
        if (fault === "cannot draw") throw new Error("no data");
        return fault === "disk full"
          ? fillsDisk()
          : `${result} ${isFull ? "full" : "partial"} ${one} ${time}`;
      });
    }
  });
  const failed = await filled.then(
    () => false,
    () => true,
  );
  return { said: lines.join("\n"), failed };
}

async function play(steps: readonly Step[]): Promise<void> {
  const folder = fs.mkdtempSync(join(root, "case-"));
  for (const [time, one] of steps.entries()) {
    const before = contentsOf(folder);
    if (one.does === "older export") {
      for (const file of one.names) put(join(folder, file), `${one.result} older ${file} ${time}`);
      put(join(folder, "provenance.json"), JSON.stringify({ complete: true, time }));
      if (one.list === "none") fs.rmSync(join(folder, WRITTEN_FILES), { force: true });
      const files = Object.fromEntries(NAMES.map((file) => [file, null]));
      if (one.list === "unversioned")
        put(join(folder, WRITTEN_FILES), JSON.stringify({ result: "x", files }));
    } else if (one.does === "export") check(one, before, await exported(folder, one, time), folder, time);
    else if (one.does === "edit") put(join(folder, one.name), `mine ${before.get(one.name)} ${time}`);
    else if (one.does === "block" && !before.has(one.name))
      put(join(folder, one.name, "inside"), `mine ${time}`);
    else if (one.does === "save" && !isFolder(join(folder, one.name))) {
      saveFile(join(folder, one.name), `saved ${time}`, () => {});
      const kept = [...contentsOf(folder).values()];
      for (const text of before.values()) if (text.startsWith("mine")) assert.ok(kept.includes(text), text);
    }
  }
}

function check(
  step: Extract<Step, { does: "export" }>,
  before: ReadonlyMap<string, string>,
  { said, failed }: Awaited<ReturnType<typeof exported>>,
  folder: string,
  time: number,
): void {
  const now = contentsOf(folder);
  const isNamed = (file: string): boolean => said.split(/[ ,\n]/).includes(file);
  for (const [file, text] of before) {
    if (now.get(file) === text || [WRITTEN_FILES, "provenance.json"].includes(file.split("/").at(-1) ?? ""))
      continue;
    assert.ok(!file.includes(BACKUPS), `the copy ${file} changed`);
    const [shown, kind] = text.split(" ");
    const isReplaceable = kind === "full" && step.isFull;
    if (!now.has(file)) assert.ok(isReplaceable && !failed && isNamed(file), `${file} was removed`);
    else if (!isReplaceable && !(shown === step.result && kind !== "older")) {
      const [copy] = [...now].find(([path, kept]) => kept === text && path.startsWith(BACKUPS)) ?? [];
      assert.ok(copy !== undefined, `${file} was overwritten without a copy`);
      assert.ok(isNamed(file) && said.includes(join(folder, ...copy.split("/", 2))), `${copy} is not named`);
    }
  }
  assert.deepEqual(
    [...now.keys()].filter((file) => /\.tmp$|\.protolab-new/.test(file)),
    [],
  );
  assert.ok(![...now.values()].includes("half of a fi"));
  const isInPlace = now.get("provenance.json")?.endsWith(`"time":${time}}`);
  for (const [file, text] of isInPlace ? now : []) {
    const [shown, kind] = text.split(" ");
    const isStale = /^[ABC]$/.test(shown) && shown !== step.result && !file.includes(BACKUPS);
    if (isStale) assert.ok(isNamed(file), `${file} is stale, but unnamed: ${said}`);
    if (isStale && kind === "full" && step.isFull && !failed && !said.includes("possibly stale"))
      assert.fail(`${file} was not removed`);
  }
  if (!isInPlace) for (const file of NAMES) assert.equal(now.get(file), before.get(file));
}

slow("exports lose no byte that the user wrote, and name every stale file", async () => {
  const property = fc.property(fc.array(step, { minLength: 4, maxLength: 10 }), play);
  await fc.assert(property, { seed: 1, numRuns: cases(1000) });
});
