/**
 * Runs the manual's examples as a reader would, in a temporary folder that mirrors the project through
 * symlinks.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { commandLines, snippets, typeScriptSnippets } from "./snippets.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
const SEEN = ["node_modules", "package.json", "tsconfig.json", "lib", "scripts", "data", "notebooks"];

export interface Seen {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface Reader {
  readonly folder: string;
  /** Runs a command line in a shell. */
  readonly type: (line: string) => Promise<Seen>;
  readonly leave: () => void;
}

/** Creates the temporary project folder and a shell for it. */
export function reader(): Reader {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "protolab-manual-")));
  for (const name of SEEN) symlinkSync(join(root, name), join(folder, name));
  // Replace npx with a stub, which saves about half a second of package lookup per command.
  mkdirSync(join(folder, "bin"));
  writeFileSync(
    join(folder, "bin", "npx"),
    '#!/bin/sh\nname=$1\nshift\nexec "node_modules/.bin/$name" "$@"\n',
    {
      mode: 0o755,
    },
  );
  const type = (line: string): Promise<Seen> =>
    new Promise((resolve, reject) => {
      const child = spawn("sh", ["-c", line], {
        cwd: folder,
        env: { ...process.env, PATH: `${join(folder, "bin")}:${process.env["PATH"]}` },
        stdio: ["ignore", "pipe", "pipe"],
      });
      let [out, err] = ["", ""];
      child.stdout.setEncoding("utf8").on("data", (text: string) => {
        out += text;
      });
      child.stderr.setEncoding("utf8").on("data", (text: string) => {
        err += text;
      });
      child.on("error", reject);
      child.on("close", (code) => resolve({ code, out, err }));
    });
  return { folder, type, leave: () => rmSync(folder, { recursive: true }) };
}

/**
 * Registers tests for all examples that are not marked as slow. Each example must succeed and print output.
 */
export function typePages(): void {
  const { folder, type, leave } = reader();
  after(leave);
  const lines = snippets()
    .filter(({ language }) => language === "sh")
    .flatMap(commandLines);
  for (const { where, line, long } of lines) {
    if (long) continue;
    test(`${where}: ${line}`, async () => {
      // Each page must work alone, so remove any project that another page created.
      const made = /^npx protolab new (\S+)/.exec(line);
      if (made !== null) rmSync(join(folder, made[1]), { recursive: true, force: true });
      const { code, out, err } = await type(line);
      assert.equal(code, 0, `${where}: exited with ${code}: ${err.slice(-2000)}`);
      assert.notEqual(out.trim(), "", `${where}: printed nothing`);
    });
  }
  const files = typeScriptSnippets(false);
  test("every TypeScript example runs and prints output", async () => {
    const imports = files.map(({ code }, i) => {
      writeFileSync(join(folder, `snippet-${i}.ts`), code);
      return `console.log("\\n=== next");\nawait import("./snippet-${i}.ts");\n`;
    });
    // Run all snippets in one process, because startup takes longer than most of them.
    writeFileSync(join(folder, "all.ts"), imports.join(""));
    const { code, out, err } = await type("npx tsx all.ts");
    const shown = out.split("\n=== next\n").slice(1);
    assert.equal(code, 0, `${files[shown.length - 1]?.where}: exited with ${code}: ${err.slice(-2000)}`);
    // A snippet that exports something does not need to print output.
    for (const [i, { where, code: text }] of files.entries())
      assert.ok(shown[i].trim() !== "" || /^export /m.test(text), `${where}: printed nothing`);
  });
}
