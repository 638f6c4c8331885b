/** A folder holds one whole result, and an export says truly where the other one is. */
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../../../scripts/tests/laws/laws.fixture.ts";
import { loadResult, scenario, study } from "../../index.ts";
import { slow } from "../../slow.fixture.ts";
import { ResultFolder } from "./result-folder.ts";

const NAMES = ["rows.csv", "result.json"];

/** Exports a made-up result, whose files hold its name. */
function exported(
  folder: string,
  result: string,
  { between = async (): Promise<void> => {}, content = (): string | Iterable<string> => result } = {},
): Promise<unknown> {
  const into = new ResultFolder(
    folder,
    { result, fullExport: "study", source: { path: result } },
    { warn() {} },
  );
  return into.fill(true, async () => {
    await into.write(NAMES[0], content);
    await between();
    await into.write(NAMES[1], content);
    await into.write("provenance.json", () =>
      typeof content() === "string" ? '{"complete":true}' : content(),
    );
  });
}

const contentsOf = (folder: string): string[] =>
  NAMES.map((name) => fs.readFileSync(join(folder, name), "utf8"));

test("exports that overlap leave one whole result in a new folder, and the other in the backups", async (t) => {
  const folder = join(scratchFolder(t), "new");
  await exported(folder, "A", { between: async () => void (await exported(folder, "B")) });
  assert.deepEqual(contentsOf(folder), ["A", "A"]);
  assert.deepEqual(contentsOf(join(folder, "protolab-backups", "1")), ["B", "B"]);
});

slow("an export waits for the folder's lock, and saves its result aside if the lock stays", async (t) => {
  const folder = scratchFolder(t);
  const lock = join(folder, ".protolab-lock");
  fs.mkdirSync(lock);
  const aside = join(folder, "protolab-backups", "1");
  await assert.rejects(exported(folder, "A"), {
    message: `${folder}: another export is writing to this folder, so the new result is in ${aside}; if none is running, delete ${lock}`,
  });
  assert.deepEqual([contentsOf(aside), fs.existsSync(join(folder, NAMES[0]))], [["A", "A"], false]);
  await exported(folder, "B", { between: async () => void setTimeout(() => fs.rmdirSync(lock), 300) });
  assert.deepEqual([contentsOf(folder), fs.existsSync(lock)], [["B", "B"], false]);
});

test("an export leaves no signal handler, which would keep Ctrl-C from ending a loop", async (t) => {
  await exported(scratchFolder(t), "A");
  assert.deepEqual(process.listeners("SIGQUIT"), []);
});

test("on a full disk, an export says that it saved nothing", async (t) => {
  function* content(): Generator<string> {
    yield "half";
    throw new Error("ENOSPC: no space left on device");
  }
  const folder = scratchFolder(t);
  await assert.rejects(exported(folder, "A", { content }), /device\); nothing of the new result was saved/);
  await exported(folder, "A");
  await assert.rejects(
    exported(folder, "B", { content }),
    /keeps its previous complete result; nothing of the new result was saved; export it again, or repeat/,
  );
  assert.deepEqual([contentsOf(folder), fs.existsSync(join(folder, "unfinished"))], [["A", "A"], false]);
});

test("an export writes through a linked file, and keeps a copy of the target", async (t) => {
  const folder = scratchFolder(t);
  const target = join(scratchFolder(t), "paper.csv");
  fs.writeFileSync(target, "mine");
  fs.symlinkSync(target, join(folder, NAMES[0]));
  await exported(folder, "A");
  assert.deepEqual(
    [target, join(folder, "protolab-backups", "1", NAMES[0])].map((path) => fs.readFileSync(path, "utf8")),
    ["A", "mine"],
  );
  assert.ok(fs.lstatSync(join(folder, NAMES[0])).isSymbolicLink());
});

slow("a result of other settings keeps its result.json, and one of another seed does not", async (t) => {
  const folder = scratchFolder(t);
  const saidBy = async (serviceTime: string, seed: number, operations = 50): Promise<string[]> => {
    const lines: string[] = [];
    const run = { seed, operations, warmUp: 0, runs: 2, workers: 1, progress: false, warn() {} };
    const result = await study(scenario("station", { serviceTime, rate: 10 })).run(run);
    await result.export(folder, { warn: (line) => lines.push(line), onFile() {} });
    return lines.filter((line) => line.includes("previous"));
  };
  const copy = (number: string): string => join(folder, "protolab-backups", number, "result.json");
  assert.deepEqual([await saidBy("1 ms", 1), await saidBy("1 ms", 2)], [[], []]);
  const before = loadResult(folder).rows;
  assert.deepEqual(await saidBy("2 ms", 2), [`export: the previous result.json is now ${copy("1")}`]);
  assert.deepEqual(loadResult(copy("1")).rows, before);
  assert.deepEqual(await saidBy("2 ms", 2, 60), [`export: the previous result.json is now ${copy("2")}`]);
});
