/** Windows does not replace a file that a viewer holds open. The folder must still show one result. */
import assert from "node:assert/strict";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ResultFolder } from "./result-folder.ts";

const NAMES = ["provenance.json", "result.json", "open.pdf", "last.svg"];

for (const hasLinks of [true, false])
  test(`a locked file leaves the earlier result whole, ${hasLinks ? "with" : "without"} hard links`, async (t) => {
    const folder = fs.mkdtempSync(join(tmpdir(), "protolab-locked-"));
    const unlock = (): void => {
      t.mock.restoreAll();
      syncBuiltinESMExports();
    };
    t.after(() => {
      unlock();
      fs.rmSync(folder, { recursive: true });
    });
    const write = (result: string, names: readonly string[]): Promise<unknown> => {
      const into = new ResultFolder(folder, { result, fullExport: "study" }, { warn: () => {} });
      return into.fill(true, async () => {
        for (const name of names) await into.write(name, () => JSON.stringify({ complete: true, result }));
      });
    };
    const resultsIn = (inner = ""): string =>
      NAMES.map((name) => JSON.parse(fs.readFileSync(join(folder, inner, name), "utf8")).result).join("");
    const others = (): string[] =>
      fs.readdirSync(folder).filter((name) => ![...NAMES, ".protolab-files.json"].includes(name));
    const reject = (): never => {
      throw Object.assign(new Error("EPERM: operation not permitted"), { code: "EPERM" });
    };
    await write("a", NAMES);
    const { renameSync } = fs;
    t.mock.method(fs, "renameSync", (from: string, to: string) =>
      [from, to].includes(join(folder, "open.pdf")) ? reject() : renameSync(from, to),
    );
    if (!hasLinks) t.mock.method(fs, "linkSync", reject);
    syncBuiltinESMExports();
    await assert.rejects(
      write("b", ["new.csv", ...NAMES]),
      /open.pdf: cannot be written.*previous complete result;/,
    );
    assert.deepEqual([resultsIn(), resultsIn("unfinished"), others()], ["aaaa", "bbbb", ["unfinished"]]);
    unlock();
    await write("b", NAMES);
    assert.deepEqual([resultsIn(), others()], ["bbbb", []]);
  });
